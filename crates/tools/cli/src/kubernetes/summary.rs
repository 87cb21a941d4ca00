//! Turns a survey into files for the diagnosis, and into one line for each thing that was checked.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::text::{format_short_list, plural};

use super::client::{Client, LogRange, RECENT_SECS};
use super::objects::{Event, Pod, StatefulSet};
use super::role::{self, Right};
use super::server::{Product, find_container};
use super::survey::{Config, ConfigSource, LocatedPods, Survey};
use super::upgrade;
use crate::remote::{
    CONFIG_LABEL, Endpoint, Failure, Obstacle, ProcessResponses, RING_LABEL, Snapshot, check_endpoint,
    check_readiness, group_by_reason,
};
use crate::terminal::check_list::{CheckLine, CheckStatus};

const GRANT_STEP: &str = "Ask an administrator to apply the Role below, and check again";

pub(super) fn snapshot(client: &Client, mut survey: Survey) -> Snapshot {
    let obstacle = survey.find_obstacle();
    let (rights, user) = survey.missing_rights();
    let namespace = &survey.installation.id.namespace;
    // A check is complete without Services, so their right alone is no reason to ask an administrator.
    let missing_role = rights
        .iter()
        .any(|right| *right != Right::ListServices)
        .then(|| role::manifest(&rights, namespace, user));
    let access = survey.installation.access(client, &survey.located.pods);
    // Without any response, the lines about other endpoints would only repeat that about the ring.
    let has_response = survey.has_response();
    let place = format!("{}, {}", survey.installation.name(), client.description);
    let checks = [
        Some(CheckLine::new(CheckStatus::Passed, "Cluster", place)),
        Some(survey.check_pods()),
        survey.check_stateful_sets(),
        survey.services.as_ref().err().map(|failure| not_read("Services", failure)),
        Some(survey.check_events()),
        check_endpoint(RING_LABEL, Endpoint::RING, &survey.processes),
        survey.check_other_rings(),
        check_endpoint("Memberlist", Endpoint::MEMBERLIST, &survey.processes).filter(|_| has_response),
        check_readiness(&survey.processes).filter(|_| has_response),
        survey.check_unasked(),
        survey.check_config(),
        survey.check_logs(),
    ];
    let is_rolling_out = survey.stateful_sets.iter().flatten().any(|set| !set.is_settled())
        || survey.located.pods.iter().any(|pod| pod.is_running && !pod.is_ready);
    Snapshot {
        name: survey.installation.name(),
        files: survey.take_files(client),
        checks: checks.into_iter().flatten().collect(),
        is_from_kubernetes: true,
        access: Some(access),
        obstacle,
        missing_role,
        is_rolling_out,
    }
}

/// What can be said if the pods may not even be listed.
pub(super) fn snapshot_without_rights(client: &Client, user: Option<&str>) -> Snapshot {
    let who = user.unwrap_or("your user");
    let place =
        client.namespace.as_ref().map_or("all namespaces".to_owned(), |name| format!("namespace {name}"));
    let role_namespace = client.namespace.as_deref().filter(|_| user != Some(role::ANONYMOUS));
    let step = match role_namespace {
        Some(_) => GRANT_STEP,
        None if user == Some(role::ANONYMOUS) => "Log in: this context sends no credentials",
        None => "Name Loki’s namespace with -n",
    };
    Snapshot {
        checks: vec![
            CheckLine::new(CheckStatus::Passed, "Cluster", &client.description),
            CheckLine::new(
                CheckStatus::Failed,
                "Pods",
                format!("{who} may not list pods in {place} (403 Forbidden)"),
            ),
        ],
        obstacle: Some(Obstacle {
            headline: "Loki wasn’t checked, because you may not list its pods.".to_owned(),
            step: step.to_owned(),
        }),
        missing_role: role_namespace.map(|namespace| role::manifest(&Right::ALL.into(), namespace, user)),
        is_from_kubernetes: true,
        ..Snapshot::default()
    }
}

fn not_read(label: &'static str, failure: &Failure) -> CheckLine {
    CheckLine::new(CheckStatus::Skipped, label, format!("not read: {failure}"))
}

const fn passed_if(is_fine: bool) -> CheckStatus {
    if is_fine { CheckStatus::Passed } else { CheckStatus::Warning }
}

impl Survey {
    fn has_response(&self) -> bool {
        self.processes.iter().any(ProcessResponses::has_usable_response)
    }

    /// Takes the responses, so that large rings aren't in memory twice.
    fn take_files(&mut self, client: &Client) -> Vec<(String, String)> {
        let has_response = self.has_response();
        let LocatedPods { pods, upstreams, secrets, .. } = &self.located;
        let sets = self.stateful_sets.iter().flatten().map(StatefulSet::to_json);
        let upgrade = upgrade::find(
            &self.installation.pods,
            self.stateful_sets.as_deref().unwrap_or_default(),
            self.now,
        );
        let selection =
            self.installation.selection(client, pods, upstreams, self.services.as_deref().ok(), upgrade);
        let others =
            sets.chain(self.events.iter().flatten().map(Event::to_json)).chain([selection]).collect();
        let pods = format!("{:#}\n", self.installation.to_json(others, self.now));
        let mut files = vec![("pods.json".to_owned(), secrets.mask(&pods))];
        // If no pod can be reached, the way from the API server is more likely closed than all of them hung.
        let is_evidence = |process: &ProcessResponses| {
            process.has_usable_response() || has_response && process.seems_down()
        };
        for process in self.processes.drain(..).filter(is_evidence) {
            files.push((format!("endpoints/{}.http", process.name), secrets.mask(&process.transcript())));
        }
        files.extend(self.traffic.to_file());
        files.extend(self.located.unread_config_files());
        for Config { source, text } in self.configs.drain(..) {
            let name = match source {
                ConfigSource::Pod(pod) => format!("{pod}/config"),
                ConfigSource::ConfigMap(name) => format!("configmap/{name}"),
            };
            files.push((name, text));
        }
        for log in self.logs.drain(..) {
            let folder = if log.range == LogRange::Previous { "logs-before-restart" } else { "logs" };
            // As `kubectl logs --prefix` writes it, so that each line is known to be of that pod.
            let prefix = format!("[pod/{}/loki] ", log.pod);
            let text =
                log.result.map(|response| secrets.mask_log(&prefix, &response.text())).unwrap_or_default();
            if !text.trim().is_empty() {
                files.push((format!("{folder}/{}.log", log.pod), text));
            }
        }
        files
    }

    fn find_obstacle(&self) -> Option<Obstacle> {
        let (_, result) = self.processes.first().filter(|_| !self.has_response())?.results.first()?;
        let server = self.located.pods.first()?.server_for(Endpoint::RING);
        let forward = format!(
            "Forward a pod’s port with `kubectl -n {} port-forward POD {}`, and check that address",
            self.installation.id.namespace, server.port
        );
        let (reason, step) = match result {
            Err(Failure::Forbidden { .. }) => ("you may not ask the pods".to_owned(), GRANT_STEP.to_owned()),
            Err(Failure::NeedsClientCertificate) => (
                "the pods require a client certificate, and Kubernetes can’t send one"
                    .to_owned(),
                "Forward a pod’s port, fetch /ring with `curl --cert FILE --key FILE`, and pipe it into \
                 `ringside check -`"
                    .to_owned(),
            ),
            // Pods that aren't ready may well be down, and the diagnosis says what to do about those.
            Err(failure) if failure.suggests_down() && !self.located.pods.iter().any(|pod| pod.is_ready) => {
                return None;
            }
            Err(failure) if failure.suggests_down() => (
                "no pod responds to the API server. Either all are down or hung, or a firewall, a NetworkPolicy or \
                 a service mesh keeps it from them"
                    .to_owned(),
                forward,
            ),
            Err(failure) => (failure.to_string(), forward),
            Ok(response) => (
                format!("port {} answered {} for {}/ring", server.port, response.status, server.prefix),
                "Check `server.http_listen_port`, `server.http_path_prefix` and TLS in the configuration. Then \
                 forward that port, and check its address"
                    .to_owned(),
            ),
        };
        Some(Obstacle { headline: format!("The ring wasn’t read: {reason}."), step })
    }

    /// The rights whose lack kept something from being read, and the user who lacks them.
    fn missing_rights(&self) -> (BTreeSet<Right>, Option<&str>) {
        let proxy_failures = self.processes.iter().filter_map(ProcessResponses::failure);
        let log_failures = self.logs.iter().filter_map(|log| log.result.as_ref().err());
        let config_file = self.located.config_file.as_ref().filter(|_| self.configs.is_empty());
        let failures = proxy_failures
            .map(|failure| (Right::AskPods, failure))
            .chain(log_failures.map(|failure| (Right::ReadLogs, failure)))
            .chain(self.events.as_ref().err().map(|failure| (Right::ListEvents, failure)))
            .chain(self.stateful_sets.as_ref().err().map(|failure| (Right::ListStatefulSets, failure)))
            .chain(self.services.as_ref().err().map(|failure| (Right::ListServices, failure)))
            .chain(config_file.and_then(|(_, file)| Some((Right::ReadConfigMaps, file.as_ref().err()?))));
        let (mut rights, mut name) = (BTreeSet::new(), None);
        for (right, failure) in failures {
            if let Failure::Forbidden { user } = failure {
                rights.insert(right);
                name = name.or(user.as_deref());
            }
        }
        (rights, name)
    }

    fn check_pods(&self) -> CheckLine {
        let pods = &self.installation.pods;
        let loki_pods = || pods.iter().filter(|pod| find_container(pod).is_some());
        let is_fine = |pod: &&Pod| pod.is_ready() && pod.metadata.deletion_timestamp.is_none();
        let problems: Vec<_> = pods
            .iter()
            .filter(|pod| !is_fine(pod))
            .map(|pod| (&*pod.metadata.name, pod.status_word().into()))
            .collect();
        let status = passed_if(problems.is_empty());
        let text = format!(
            "{} of {} {} pods ready{}",
            loki_pods().filter(is_fine).count(),
            loki_pods().count(),
            self.installation.id.product.name(),
            group_by_reason(problems),
        );
        CheckLine::new(status, "Pods", text)
    }

    fn check_stateful_sets(&self) -> Option<CheckLine> {
        let sets = match &self.stateful_sets {
            Ok(sets) if sets.is_empty() => return None,
            Ok(sets) => sets,
            Err(failure) => return Some(not_read("StatefulSets", failure)),
        };
        let describe = |set: &StatefulSet| {
            let updated = if set.is_updating() {
                format!(" ({} updated)", set.status.updated_replicas)
            } else {
                String::new()
            };
            format!(
                "{} has {} of {} ready{updated}",
                set.metadata.name, set.status.ready_replicas, set.spec.replicas
            )
        };
        let unsettled: Vec<_> = sets.iter().filter(|set| !set.is_settled()).map(describe).collect();
        let text = match &sets[..] {
            [set] => describe(set),
            _ if unsettled.is_empty() => format!("all {} have their pods ready", sets.len()),
            _ => format_short_list(&unsettled, 3),
        };
        Some(CheckLine::new(passed_if(unsettled.is_empty()), "StatefulSets", text))
    }

    fn check_events(&self) -> CheckLine {
        let events = match &self.events {
            Ok(events) => events,
            Err(failure) => return not_read("Events", failure),
        };
        let warnings = events.iter().filter(|event| event.r#type == "Warning");
        let warnings: BTreeSet<_> =
            warnings.map(|it| (&*it.involved_object.name, it.reason.clone())).collect();
        let (status, lead) = match warnings.len() {
            0 => (CheckStatus::Passed, "no warnings"),
            _ => (CheckStatus::Warning, "warnings"),
        };
        let text = format!("{lead} in the last {} minutes{}", RECENT_SECS / 60, group_by_reason(warnings));
        CheckLine::new(status, "Events", text)
    }

    /// A ring that isn't in use has no page, so only those that were read are named.
    fn check_other_rings(&self) -> Option<CheckLine> {
        let rings = [
            (Endpoint::PARTITION_RING, "partitions"),
            (Endpoint::COMPACTOR_RING, "compactors"),
            (Endpoint::SCHEDULER_RING, "query schedulers"),
            (Endpoint::INDEX_GATEWAY_RING, "index gateways"),
        ];
        let was_read = |ring: Endpoint| self.processes.iter().any(|process| process.has_read(ring));
        let names: Vec<_> =
            rings.into_iter().filter(|(ring, _)| was_read(*ring)).map(|(_, name)| name).collect();
        let text = || format!("read: {}", format_short_list(&names, rings.len()));
        (!names.is_empty()).then(|| CheckLine::new(CheckStatus::Passed, "Other rings", text()))
    }

    fn check_unasked(&self) -> Option<CheckLine> {
        let running = self.located.pods.iter().filter(|pod| pod.is_running).count();
        let text = match running - self.processes.len() {
            _ if running == 0 => "no pod is running, so no ring was read".to_owned(),
            0 => return None,
            omitted => format!("{omitted} pods weren’t asked; the limit is {}", self.processes.len()),
        };
        Some(CheckLine::new(CheckStatus::Skipped, "Endpoints", text))
    }

    fn check_config(&self) -> Option<CheckLine> {
        if self.installation.id.product != Product::Loki {
            return None;
        }
        let missing = &self.located.missing_configs;
        let status = passed_if(missing.is_empty());
        let source = self.configs.first().map(|config| &config.source);
        let mut line = match (source, &self.located.config_file) {
            (Some(ConfigSource::Pod(_)), _) => {
                let pods: Vec<_> = self.configs.iter().filter_map(Config::pod).collect();
                CheckLine::new(status, CONFIG_LABEL, format!("read from {}", format_short_list(&pods, 2)))
            }
            (Some(ConfigSource::ConfigMap(name)), _) => {
                let text = format!("read from ConfigMap {name}; the pods may run an earlier one");
                CheckLine::new(status, CONFIG_LABEL, text)
            }
            (None, Some((_, Err(failure)))) => not_read(CONFIG_LABEL, failure),
            (None, _) => CheckLine::new(
                CheckStatus::Skipped,
                CONFIG_LABEL,
                "not read: no pod or ConfigMap gave valid YAML",
            ),
        };
        line.text += &group_by_reason(missing.iter().map(|(pod, reason)| (&**pod, reason.to_string())));
        Some(line)
    }

    fn check_logs(&self) -> Option<CheckLine> {
        let mut failures_by_pod = BTreeMap::new();
        for log in self.logs.iter().filter(|log| log.range != LogRange::Previous) {
            failures_by_pod.insert(&*log.pod, log.result.as_ref().err());
        }
        let problems: Vec<_> = failures_by_pod
            .iter()
            .filter_map(|(pod, failure)| Some((*pod, (*failure)?.to_string())))
            .collect();
        let (read, total) = (failures_by_pod.len() - problems.len(), self.located.pods.len());
        if read == 0 {
            return failures_by_pod.into_values().flatten().next().map(|failure| not_read("Logs", failure));
        }
        let status = passed_if(problems.is_empty());
        let pods = plural(total as u64, "pod");
        let text = format!(
            "read the last {} minutes of {read} of {pods}{}",
            RECENT_SECS / 60,
            group_by_reason(problems)
        );
        Some(CheckLine::new(status, "Logs", text))
    }
}
