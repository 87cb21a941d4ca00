//! Findings about running processes that look dead: clock skew, timeouts that are too short, and heartbeats
//! that don't arrive.

use std::time::Duration;

use super::clock::{ClockSkew, Isolation, has_third_clock};
use crate::base::go::duration;
use crate::base::text::{is_or_are, join_sentences};
use crate::base::time::{WallTime, format_age};
use crate::cluster::access::request_error::RequestError;
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::{DownEvidence, InstanceEvidence};
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::wording::{fetch_all_rings_step, fetch_command, format_names, not_responding_text};
use crate::doctor::rings::{Finding, FindingKind, NextStep, Readiness, Verdict};
use crate::loki::service::Availability;

/// The rings of schedulers and compactors auto-forget an instance after this many heartbeat timeouts without
/// a heartbeat.
const AUTO_FORGET_TIMEOUTS: i64 = 10;

/// Reports two clocks that differ, when there is no third clock to show which one is wrong.
fn two_clocks_finding(first_id: &str, second_id: &str, offset_text: &str, is_harmful: bool) -> Finding {
    Finding::new(
        FindingKind::ClockSkew,
        if is_harmful { Verdict::Act } else { Verdict::Harmless },
        format!("The clocks of {first_id} and {second_id} are {offset_text} apart."),
        format!(
            "With only 2 clocks, it’s unclear which one is wrong. The one that is ahead marks the other ingester UNHEALTHY {offset_text} \
             too early. Compare the time on both nodes with that of a third machine, and fix NTP on the wrong one."
        ),
        fetch_all_rings_step(),
    )
    .with_instances([first_id, second_id])
    .with_warning("Leave all entries in the ring.")
}

impl ClusterEvidence<'_> {
    pub(crate) fn clock_findings(&self) -> impl Iterator<Item = Finding> {
        self.skews.iter().map(|skew| self.clock_finding(skew))
    }

    fn clock_finding(&self, skew: &ClockSkew) -> Finding {
        let ClockSkew { id, offset_secs: seconds, isolation } = skew;
        let offset_text = duration::format(Duration::from_secs(seconds.unsigned_abs()));
        let ambiguity = match isolation {
            Isolation::Connected => None,
            Isolation::Possible => Some((
                FindingKind::ClockSkew,
                "Either its clock is ahead, or it’s cut off, or all others are down.",
            )),
            Isolation::HeartbeatsMissing => Some((
                FindingKind::ClockSkew,
                "Either its clock is ahead, or the heartbeats of the others aren’t reaching it.",
            )),
            Isolation::Confirmed => {
                Some((FindingKind::Isolated, "Either it’s cut off, or all others are down."))
            }
        };
        let timeout_secs = self.assumptions.ring.heartbeat_timeout.as_secs() as i64;
        let is_harmful = seconds.abs() * 2 >= timeout_secs;
        if let Some((kind, explanation)) = ambiguity {
            return self.isolation_finding(skew, kind, explanation, is_harmful);
        }
        let is_down = self.instances.iter().any(|instance| instance.id == *id && instance.is_down());
        let others = self.instances_where(|instance| {
            instance.id != *id && !instance.is_down() && instance.connection_failure().is_none()
        });
        if let ([other], false, false) = (&others[..], is_down, has_third_clock(&self.views)) {
            return two_clocks_finding(id, &other.id, &offset_text, is_harmful);
        }
        let direction = if *seconds > 0 { "ahead" } else { "behind" };
        let consequence = self.skew_consequence(skew, &offset_text, is_down);
        let scheduler_note = if *seconds > AUTO_FORGET_TIMEOUTS * timeout_secs {
            format!(
                " Because its clock is so far ahead, it also removes all other query schedulers from their ring. Queries then \
                 depend on the scheduler of {id} alone, and hang while {id} is down."
            )
        } else {
            String::new()
        };
        let hang_note = match self.is_sole_scheduler_down(skew) {
            Some(true) => format!("{id} is down, so queries hang."),
            Some(false) => format!("If {id} is down, queries hang."),
            None => String::new(),
        };
        // The heartbeat of a dead process keeps ageing, so the measured skew is a lower bound.
        let verb = if is_down { "was at least" } else { "is" };
        Finding::new(
            FindingKind::ClockSkew,
            if is_harmful { Verdict::Act } else { Verdict::Harmless },
            Headline::new(format!("The clock of {id} {verb} {offset_text} {direction}."), &hang_note),
            format!("{consequence}{scheduler_note}"),
            match self.views.len() {
                1 => fetch_all_rings_step(),
                _ => NextStep::with_command(
                    format!("Find the node of {id}, and fix NTP there"),
                    Action::Locate.on(id),
                ),
            },
        )
        .with_instances([id])
        .with_warning(if is_down {
            "Fix its clock before you start it again."
        } else {
            "Leave its entry in the ring, and don’t restart it."
        })
    }

    /// Reports a process that seems to be ahead of all others, and may be cut off from them instead.
    fn isolation_finding(
        &self,
        skew: &ClockSkew,
        kind: FindingKind,
        explanation: &str,
        is_harmful: bool,
    ) -> Finding {
        let ClockSkew { id, offset_secs: seconds, .. } = skew;
        let are_heartbeats_missing = skew.isolation == Isolation::HeartbeatsMissing;
        // A log may be newer than the `/ring` response.
        let others = self.instances.iter().filter(|instance| instance.id != *id);
        let silent_secs = others
            .filter_map(|instance| self.heartbeat_age(instance))
            .min()
            .map_or(*seconds, |age| age.max(*seconds));
        let silence_text = duration::format(Duration::from_secs(silent_secs.unsigned_abs()));
        let has_own_view = self.views.iter().any(|view| view.own_id.as_ref() == Some(id));
        let headline = if has_own_view {
            Headline::new(
                format!("{id} hasn’t heard from any other ingester for {silence_text}."),
                explanation,
            )
        } else {
            // What the page shows is sure, so it comes before the possible causes.
            let timeout = self.assumptions.ring.heartbeat_timeout;
            let unhealthy = self.instances_where(|instance| {
                self.views.iter().all(|view| view.marks_unhealthy(&instance.id, timeout))
            });
            let state = format!("{} UNHEALTHY", is_or_are(unhealthy.len()));
            let state_text =
                if unhealthy.is_empty() { String::new() } else { self.describe_subset(&unhealthy, &state) };
            Headline::new(
                join_sentences([
                    &*state_text,
                    &format!("Only {id} has sent a heartbeat in the last {silence_text}."),
                ]),
                if are_heartbeats_missing {
                    explanation
                } else {
                    "If this is its own page, either its clock is ahead, or it’s cut off. Otherwise all others are \
                         down."
                },
            )
        };
        let observer_name = if has_own_view { &**id } else { "The process that shows this ring" };
        Finding::new(
                kind,
                if are_heartbeats_missing && !is_harmful { Verdict::Harmless } else { Verdict::Act },
                headline,
                format!(
                    "{observer_name} lost contact with all others at the same time. If they are running, requests through them may work."
                ),
                fetch_all_rings_step(),
            )
            .with_instances([id])
            .with_warning("Don’t restart pods or remove ring entries until you know whether the others are running.")
    }

    fn skew_consequence(&self, skew: &ClockSkew, offset_text: &str, is_down: bool) -> String {
        let ClockSkew { id, offset_secs: seconds, .. } = skew;
        let timeout_secs = self.assumptions.ring.heartbeat_timeout.as_secs() as i64;
        // If the skew exceeds the timeout, the side whose clock is ahead always sees the other side's
        // heartbeats as expired.
        let exceeds_timeout = seconds.abs() > timeout_secs;
        let is_unready = self.views.iter().any(|view| {
            view.own_id.as_ref() == Some(id) && view.process.readiness == Some(Readiness::NotYet)
        });
        let impact = match (exceeds_timeout, is_unready) {
            (true, true) => {
                format!("{id} sees the others as UNHEALTHY, so it isn’t ready and gets no pushes.")
            }
            (true, false) => format!("{id} sees the others as UNHEALTHY. Pushes through it fail."),
            (false, _) => {
                format!(
                    "{id} marks the others UNHEALTHY {offset_text} too early. Pushes through it then fail."
                )
            }
        };
        let stale_entry_note = format!(
            "its entry shows as ACTIVE for {offset_text} longer than usual, and can’t be forgotten before that."
        );
        if *seconds > 0 {
            if is_down {
                format!("{id} is down, but its last heartbeat is in the future: {stale_entry_note}")
            } else {
                format!("{impact} If it crashes, {stale_entry_note}")
            }
        } else {
            let effect = if exceeds_timeout {
                format!("The others see {id} as UNHEALTHY, although it is running.")
            } else {
                format!("The others mark {id} UNHEALTHY {offset_text} too early.")
            };
            format!("{effect} After a restart it may not get back into the ring.")
        }
    }

    /// Whether a process is down that is the only remaining query scheduler, because its clock was so far
    /// ahead that it removed all others from their ring. Returns `Some(true)` if it is certainly down, and
    /// `Some(false)` if it may be down. Returns `None` if it is running, or if its clock wasn't that far
    /// ahead.
    pub(crate) fn is_sole_scheduler_down(&self, skew: &ClockSkew) -> Option<bool> {
        let timeout_secs = self.assumptions.ring.heartbeat_timeout.as_secs() as i64;
        let instance =
            self.instances.iter().find(|instance| instance.id == skew.id && instance.may_be_down())?;
        (skew.offset_secs > AUTO_FORGET_TIMEOUTS * timeout_secs).then(|| instance.is_down())
    }

    /// Reports a process that marks running ingesters UNHEALTHY because its timeout is no longer than the
    /// time between heartbeats.
    pub(crate) fn check_short_timeout(&self) -> Option<Finding> {
        let has_skew =
            |view: &&ProcessView<'_>| self.skews.iter().any(|skew| Some(&skew.id) == view.own_id.as_ref());
        let unskewed_views = self.views.iter().filter(|view| !has_skew(view));
        let timeout = self.assumptions.ring.heartbeat_timeout;
        // An instance times out prematurely if the view shows it as UNHEALTHY although it is running and its
        // heartbeat is younger than the assumed timeout.
        let period_secs = self.assumptions.heartbeat_period.as_secs() as i64;
        let premature_age = |view: &ProcessView<'_>, instance: &InstanceEvidence| {
            let age = view.unhealthy_after_secs(&instance.id, timeout)?;
            ((instance.is_responding || age < period_secs) && age < timeout.as_secs() as i64).then_some(age)
        };
        let min_premature_age = |view| {
            Some((self.instances.iter().filter_map(|instance| premature_age(view, instance)).min()?, view))
        };
        let (age, view) = unskewed_views.filter_map(min_premature_age).min_by_key(|(age, _)| *age)?;
        let name = &view.name;
        let age_text = format_age(Duration::from_secs(age.max(0) as u64));
        let finding = Finding::new(
            FindingKind::ShortTimeout,
            Verdict::Act,
            format!(
                "The heartbeat_timeout of {name} is too short: {name} marks running ingesters UNHEALTHY after {age_text} or less."
            ),
            "Heartbeats come every heartbeat_period. If heartbeat_timeout is close to that, running ingesters show as UNHEALTHY \
             until their next heartbeat, and requests may fail. Set heartbeat_timeout to at least 4 times heartbeat_period, and \
             to the same value everywhere.",
            NextStep::with_command(
                format!("See the heartbeat_timeout of {name}"),
                fetch_command(Some(view.process), Action::IngesterHeartbeats),
            ),
        );
        Some(finding.with_instances([name]))
    }

    /// Reports processes that respond but whose heartbeats don't reach the others.
    pub(crate) fn check_missing_heartbeats(&self) -> Option<Finding> {
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let is_expired_in_own_ring = |instance: &InstanceEvidence| {
            let mut own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id));
            own_views.any(|view| view.marks_unhealthy(&instance.id, timeout))
        };
        let lacks_heartbeats = |instance: &InstanceEvidence| {
            instance.is_responding
                && !self.is_rejoining(instance)
                && (is_expired_in_own_ring(instance)
                    || instance.down_evidence.iter().any(|evidence| match evidence {
                        DownEvidence::Unhealthy(age) => *age >= timeout,
                        DownEvidence::LateHeartbeat(_) => true,
                        _ => false,
                    }))
        };
        let affected = self.instances_where(lacks_heartbeats);
        let first_affected = affected.first()?;
        let late_heartbeat_age = first_affected.down_evidence.iter().find_map(|evidence| match evidence {
            DownEvidence::LateHeartbeat(age) => Some(*age),
            _ => None,
        });
        let ids = format_names(&affected);
        let verb = is_or_are(affected.len());
        let (possessive, pronoun) = if affected.len() == 1 { ("its", "it") } else { ("their", "them") };
        let is_expired_everywhere = |instance: &InstanceEvidence| {
            self.views.iter().all(|view| view.marks_unhealthy(&instance.id, timeout))
        };
        let are_all_expired = self.instances.len() > 1 && self.instances.iter().all(is_expired_everywhere);
        let headline = match late_heartbeat_age {
            Some(age) => Headline::new(
                format!("{ids} {verb} running, but {possessive} heartbeats are late."),
                &format!(
                    "The ring marks {pronoun} UNHEALTHY in {}.",
                    format_age(timeout.saturating_sub(age))
                ),
            ),
            None if are_all_expired && affected.len() < self.instances.len() => {
                format!("{ids} {verb} running, but all {} ingesters show as UNHEALTHY.", self.instances.len())
                    .into()
            }
            None => Headline::new(
                format!("{ids} {verb} running, but the ring has no recent heartbeat from {pronoun}."),
                &format!("The ring shows {pronoun} as UNHEALTHY."),
            ),
        };
        let explanation = self.explain_missing_heartbeats(first_affected);
        let store_hint = if are_all_expired || affected.len() > 1 && affected.len() == self.instances.len() {
            "All ingesters are affected, so check whether the store of the ring (Consul, etcd) is up."
        } else {
            ""
        };
        let next_step = self.blocked_gossip_port().map_or_else(
            || {
                NextStep::with_command(
                    format!("See what {} logs about heartbeats", first_affected.id),
                    Action::HeartbeatLines.on(&first_affected.id),
                )
            },
            |(_, step)| step,
        );
        let finding = Finding::new(
            FindingKind::MissingHeartbeats,
            Verdict::Act,
            headline,
            join_sentences([explanation, store_hint]),
            next_step,
        )
        .with_instances(&affected)
        .with_warning("Never remove the entry of a running process from the ring.");
        Some(Finding { since: Some(WallTime::from_unix_secs(first_affected.heartbeat_at)), ..finding })
    }

    fn explain_missing_heartbeats(&self, instance: &InstanceEvidence) -> &'static str {
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let never_sent_heartbeat = instance.heartbeat_at - instance.registered_at < 5;
        // A process's own copy of the ring has every heartbeat that it wrote.
        let mut own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id));
        let has_recent_own_heartbeat = own_views
            .any(|view| view.heartbeat_age(&instance.id).is_some_and(|age| age < timeout.as_secs() as i64));
        match (never_sent_heartbeat, has_recent_own_heartbeat) {
            (true, _) => {
                "None has arrived since the ingester registered: either its heartbeat_period is 0, or it’s longer than \
                 the heartbeat_timeout."
            }
            (false, true) => {
                "The ingester sends heartbeats, but gossip doesn’t deliver them to the others. Check port 7946."
            }
            (false, false) => {
                "The ingester hasn’t sent a heartbeat lately. Either its heartbeat_period is too long for the \
                 heartbeat_timeout, or it was paused, is short of CPU or has only just started."
            }
        }
    }

    /// Whether the instance has just restarted. Its entry keeps the old heartbeat until it joins again.
    pub(crate) fn is_rejoining(&self, instance: &InstanceEvidence) -> bool {
        let is_late = instance
            .down_evidence
            .iter()
            .any(|evidence| matches!(evidence, DownEvidence::LateHeartbeat(_) | DownEvidence::Unhealthy(_)));
        let mut own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id));
        is_late && own_views.any(|view| view.process.readiness == Some(Readiness::NotYet))
    }

    /// Reports processes that accept connections but don't respond: paused, short of CPU, or stuck. A lost
    /// node looks the same.
    pub(crate) fn check_hung_processes(&self) -> Option<Finding> {
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let still_gets_requests = |instance: &InstanceEvidence| {
            self.views.iter().any(|view| {
                view.page.desc.ingesters.contains_key(&instance.id)
                    && !view.marks_unhealthy(&instance.id, timeout)
            })
        };
        let is_hung = |instance: &InstanceEvidence| {
            instance.connection_failure() == Some(RequestError::TimedOut) && still_gets_requests(instance)
        };
        let hanging = self.instances_where(is_hung);
        let first_hanging = hanging.first()?;
        let ids = format_names(&hanging);
        let (pronoun, hung_clause, node_down_clause, blocked_clause) = match hanging.len() {
            1 => ("it", "it is hung", "its node is down", "it can’t be reached from here"),
            _ => ("them", "they are hung", "their nodes are down", "they can’t be reached from here"),
        };
        let worst = self.worst_outcome(|view| {
            process_outcome::outcome_if_down(
                view,
                &self.assumptions.ring,
                &self.instances,
                InstanceEvidence::may_be_down,
            )
        })?;
        let do_pushes_fail = worst.outcome.push == Availability::Fails || self.log_failures.requests.pushes;
        let push_note =
            if do_pushes_fail { String::new() } else { format!("Pushes don’t wait for {pronoun}. ") };
        let time_to_unhealthy = self.format_time_to_unhealthy(first_hanging);
        let expiry_note = time_to_unhealthy.map_or(String::new(), |time_left| {
            format!(" The ring marks {} UNHEALTHY in {time_left}.", first_hanging.id)
        });
        // Without further evidence, the problem may be the connection from this machine.
        let reasons = if hanging.iter().all(|instance| instance.is_down()) {
            format!("either {hung_clause}, or {node_down_clause}")
        } else {
            format!("either {hung_clause}, or {node_down_clause}, or {blocked_clause}")
        };
        let finding = Finding::new(
            FindingKind::Hung,
            Verdict::Act,
            format!("{ids} {}: {reasons}.", not_responding_text(hanging.len())),
            format!(
                "{push_note}If {ids} also {} queries, those wait until they time out.{expiry_note}",
                if hanging.len() == 1 { "runs" } else { "run" }
            ),
            NextStep::with_commands(
                format!("See what {} is doing", first_hanging.id),
                [Action::Describe.on(&first_hanging.id), Action::Usage.on(&first_hanging.id)],
            ),
        );
        let since = Some(WallTime::from_unix_secs(first_hanging.heartbeat_at));
        Some(Finding { since, ..finding.with_instances(&hanging) })
    }

    /// How much longer the ring shows a lost ingester as ACTIVE, formatted as a duration.
    pub(crate) fn format_time_to_unhealthy(&self, instance: &InstanceEvidence) -> Option<String> {
        let remaining_secs =
            self.assumptions.ring.heartbeat_timeout.as_secs() as i64 - self.heartbeat_age(instance)?;
        let is_predictable = self.skews.is_empty() && !instance.is_marked_unhealthy();
        (is_predictable && remaining_secs > 0).then(|| format_age(Duration::from_secs(remaining_secs as u64)))
    }
}
