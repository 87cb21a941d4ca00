//! Reads the processes at the addresses that the user gave.

use std::panic::resume_unwind;
use std::sync::Arc;

use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use futures_util::future::join_all;
use ringside_cluster::access::served_configs::ServedConfigs;
use ringside_cluster::endpoints::ready;
use ringside_engine::base::text::format_short_list;

use super::configs::RunningConfigs;
use super::gateway;
use super::traffic::MAX_WAIT_FOR_FLUSH;
use super::{
    Address, Budget, Endpoint, Failure, HttpClient, Obstacle, ProcessResponses, RING_LABEL, Response,
    Snapshot, TrafficReader, check_endpoint, check_readiness,
};

pub(crate) struct Addresses {
    pub(crate) addresses: Vec<Address>,
    pub(crate) client: Arc<HttpClient>,
}

impl Addresses {
    /// Asks all processes at once, so that the times in their responses can be compared.
    pub(crate) async fn read(&self, budget: &Budget) -> Snapshot {
        let mut processes =
            join_all(self.addresses.iter().map(|address| self.read_process(address, budget))).await;
        let mut recording = None;
        if let ([address], [process]) = (&self.addresses[..], &mut processes[..]) {
            let get = async || budget.run(self.get_json(address, Endpoint::RING)).await;
            recording = gateway::watch(process, get).await;
        }
        let has_response = processes.iter().any(ProcessResponses::has_usable_response);
        // The name of a pod that is gone doesn't resolve. If none resolves, the fault is on this side.
        let is_evidence = |process: &&ProcessResponses| {
            process.has_usable_response()
                || process.seems_down()
                || has_response && process.failure() == Some(&Failure::UnknownHost)
        };
        let mut secrets = self.client.secrets();
        let metrics_budget = budget.extended_by(MAX_WAIT_FOR_FLUSH);
        let get_metrics = async |address| {
            metrics_budget.run(self.client.get(address, Endpoint::METRICS, "", HeaderMap::new())).await
        };
        let responding =
            processes.iter().zip(&self.addresses).filter(|(process, _)| process.has_usable_response());
        let responding = responding.map(|(process, address)| (&*process.name, address));
        let configs = self.read_configs(responding.clone().map(|(_, address)| address), budget);
        let mut reader = TrafficReader::for_check();
        // The news of an outage mustn't wait for that.
        reader.waits_for_flush = processes.iter().all(ProcessResponses::has_usable_response);
        // Behind a gateway, each reading would be of another pod.
        let counted = responding.clone().take(if recording.is_some() { 0 } else { usize::MAX });
        let traffic = reader.read(counted, &processes, get_metrics);
        let (configs, traffic) = tokio::join!(configs, traffic);
        if processes.iter().any(|process| process.has_read(Endpoint::RING)) {
            for process in &mut processes {
                if configs.read.iter().any(|config| config.process == process.name && !config.uses_ring()) {
                    process.forget_missing_pages();
                }
            }
        }
        let config_check = configs.check_line();
        let configs = configs.into_files(&mut secrets);
        let files = processes.iter().filter(is_evidence).enumerate().map(|(index, process)| {
            // The doctor takes the name from the folder; the number keeps apart processes with the same name.
            match &recording {
                Some(recording) => ("answers.json".to_owned(), secrets.mask(recording)),
                None => {
                    (format!("{}/{}/ring.http", index + 1, process.name), secrets.mask(&process.transcript()))
                }
            }
        });
        let checks = [
            check_endpoint(RING_LABEL, Endpoint::RING, &processes),
            check_endpoint("Memberlist", Endpoint::MEMBERLIST, &processes),
            check_readiness(&processes),
            check_endpoint("Metrics", Endpoint::METRICS, &processes),
            config_check,
        ];
        Snapshot {
            files: files.chain(configs).chain(traffic.to_file()).collect(),
            // Without any response, the other lines would only repeat the first.
            checks: checks.into_iter().flatten().take(if has_response { usize::MAX } else { 1 }).collect(),
            obstacle: find_obstacle(&processes),
            ..Snapshot::default()
        }
    }

    /// Asks all of them, because each one's wait begins with a request.
    pub(crate) async fn is_any_counting_down(&self, budget: &Budget) -> bool {
        let get = |address| budget.run(self.client.get(address, Endpoint::READY, "", HeaderMap::new()));
        let responses = join_all(self.addresses.iter().map(get)).await;
        responses.iter().flatten().any(|response| ready::is_counting_down(&response.text()))
    }

    pub(crate) async fn read_masked_configs(&self, budget: &Budget) -> ServedConfigs {
        let configs = self.read_configs(self.addresses.iter(), budget).await;
        configs.into_files(&mut self.client.secrets())
    }

    async fn read_configs(
        &self,
        addresses: impl Iterator<Item = &Address>,
        budget: &Budget,
    ) -> RunningConfigs {
        let mut names = Vec::new();
        let mut requests = Vec::new();
        for address in addresses {
            names.push(self.name_and_host(address).0);
            requests.push(budget.run(self.client.get(address, Endpoint::CONFIG, "", HeaderMap::new())));
        }
        let results = names.into_iter().zip(join_all(requests).await);
        // Parsing takes long enough to make other requests time out.
        let parsing = tokio::task::spawn_blocking(|| RunningConfigs::parse(results));
        parsing.await.unwrap_or_else(|error| resume_unwind(error.into_panic()))
    }

    fn name_and_host(&self, address: &Address) -> (String, Option<String>) {
        let shares_origin = |other: &Address| {
            other.origin == address.origin && other.last_segment() != address.last_segment()
        };
        let segment = if self.addresses.iter().any(shares_origin) { address.last_segment() } else { None };
        match address.pod().or(segment) {
            Some(pod) => (pod.to_owned(), None),
            None => (address.host_and_port(), Some(address.host_and_port())),
        }
    }

    async fn read_process(&self, address: &Address, budget: &Budget) -> ProcessResponses {
        let mut endpoints = vec![
            Endpoint::RING,
            Endpoint::READY,
            Endpoint::MEMBERLIST,
            Endpoint::METRICS,
            Endpoint::PARTITION_RING,
            Endpoint::COMPACTOR_RING,
            Endpoint::SCHEDULER_RING,
            Endpoint::INDEX_GATEWAY_RING,
        ];
        if !endpoints.contains(&address.ring()) {
            endpoints.push(address.ring());
        }
        let (name, host) = self.name_and_host(address);
        let get = async |endpoint| budget.run(self.get_json(address, endpoint)).await;
        ProcessResponses::read(name, host, &endpoints, get).await
    }

    async fn get_json(&self, address: &Address, endpoint: Endpoint) -> Result<Response, Failure> {
        let headers = [(header::ACCEPT, HeaderValue::from_static("application/json"))].into_iter().collect();
        self.client.get(address, endpoint, "", headers).await
    }
}

/// What kept the ring from being read, unless a process sent one or seems to be down.
fn find_obstacle(processes: &[ProcessResponses]) -> Option<Obstacle> {
    if processes.iter().any(|process| process.has_usable_response() || process.seems_down()) {
        return None;
    }
    let result = processes.first()?.result(Endpoint::RING)?;
    let reason = |result: &Result<Response, Failure>| match result {
        Ok(response) if response.status.is_success() => "the response isn’t a ring".to_owned(),
        Ok(response) => format!("it answered {}", response.status),
        Err(failure) => failure.to_string(),
    };
    let alike =
        processes.iter().filter(|process| process.result(Endpoint::RING).map(reason) == Some(reason(result)));
    let names = format_short_list(&alike.map(|process| &process.name).collect::<Vec<_>>(), 3);
    let step = match result.as_ref().map(|response| response.status) {
        Ok(StatusCode::UNAUTHORIZED) => {
            "Log in: set RINGSIDE_USERNAME and RINGSIDE_PASSWORD, or RINGSIDE_BEARER_TOKEN. If you did, they were \
             refused. A gateway may also want -H 'X-Scope-OrgID: TENANT'"
        }
        Ok(StatusCode::FORBIDDEN) => {
            "Use a login that may read /ring, or the address of a Loki process itself"
        }
        Ok(StatusCode::PROXY_AUTHENTICATION_REQUIRED) | Err(Failure::Proxy(_)) => {
            "Check http_proxy and https_proxy, or add the host to NO_PROXY"
        }
        Ok(StatusCode::BAD_REQUEST) => "Check whether this port expects https://",
        Ok(_) => {
            "Check that this is Loki’s HTTP port (3100; Mimir has 8080, Tempo 3200), and add its http_path_prefix to \
             the address if it has one"
        }
        Err(Failure::Untrusted(_)) => {
            "Use the name in the certificate, and give its authority with --cacert FILE"
        }
        Err(Failure::Redirect { .. }) => {
            "If that is a login page, send a token or a cookie with -H, or use the address of a Loki process itself"
        }
        Err(Failure::UnknownHost) => {
            "Check the name. From outside Kubernetes, use `ringside check -n NAMESPACE`"
        }
        Err(Failure::NeedsClientCertificate) => {
            "Fetch /ring with `curl --cert FILE --key FILE`, and pipe it into `ringside check -`"
        }
        Err(_) => "Check the scheme, the host and the port of the address",
    };
    Some(Obstacle {
        headline: format!("The ring of {names} wasn’t read: {}.", reason(result)),
        step: step.to_owned(),
    })
}
