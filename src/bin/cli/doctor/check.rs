//! `ringside check`: diagnoses a cluster from files, folders and live addresses.

use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use clap::Args;
use ringside::base::document::Document;
use ringside::base::redact::{redact, split_user_info};
use ringside::cluster::access::address::without_scheme;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside::doctor::case::{ClusterInputs, DetectedInput, UnusableInput};
use ringside::doctor::config;
use ringside::doctor::rings::ProcessEvidence;
use ringside::doctor::rings::facts::gather;

use super::report::Diagnosed;
use crate::CommandOutcome;
use crate::input::{self, InputError};

/// Check whether a cluster is healthy, from its pages, logs and configurations (files or folders), or by asking its
/// processes.
#[derive(Args)]
pub(crate) struct CheckCommand {
    /// Saved pages (with or without HTTP headers), logs, configurations, folders and archives of these, the output of
    /// `kubectl cluster-info dump`, addresses such as http://loki-0:3100, or `-` for standard input
    #[arg(value_name = "FILE|DIR|URL", required = true)]
    inputs: Vec<String>,
    /// Print one JSON object: verdict, headline, since, do_first, findings, and contradictions between the inputs
    #[arg(long)]
    json: bool,
}

/// Everything that was read from the command's inputs.
#[derive(Default)]
struct CheckInputs {
    cluster_inputs: ClusterInputs<'static>,
    /// Files in folders and archives that are not endpoint responses, logs or configurations.
    skipped_files: Vec<String>,
    unusable_inputs: Vec<InputError>,
    /// The endpoints that failed on a process that was otherwise reachable, each as `host/path (reason)`.
    failed_endpoints: Vec<String>,
}

/// The timeout for one request.
const FETCH_TIMEOUT: Duration = Duration::from_secs(3);
/// The endpoints that are fetched from each process.
const ENDPOINT_PATHS: [&str; 5] = ["/ring", "/ready", "/memberlist", "/metrics", "/partition-ring"];

/// For each endpoint path, the status and body of the response, or the error.
type EndpointResults = Vec<(&'static str, Result<(u16, String), String>)>;

impl CheckCommand {
    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let mut inputs = CheckInputs::default();
        let is_address = |input: &&String| input.starts_with("http://") || input.starts_with("https://");
        let (addresses, files) = self.inputs.iter().partition::<Vec<_>, _>(is_address);
        inputs.fetch_all(
            &addresses.into_iter().map(|address| address.trim_end_matches('/')).collect::<Vec<_>>(),
        );
        for input in files {
            if Path::new(input).is_dir() {
                for path in input::list_files(Path::new(input))? {
                    inputs.add_file(&path, false)?;
                }
            } else {
                inputs.add_file(Path::new(input), true)?;
            }
        }
        let CheckInputs {
            cluster_inputs,
            skipped_files,
            unusable_inputs: mut unusable,
            failed_endpoints: failed_pages,
        } = inputs;
        if cluster_inputs.is_empty() && !unusable.is_empty() {
            return Err(unusable.swap_remove(0));
        }
        let has_only_configs = cluster_inputs.has_only_configs();
        let (result, report) = cluster_inputs.diagnose_in_full(input::system_now());
        let diagnosed = Diagnosed { result, report, has_only_configs, skipped_files, failed_pages, unusable };
        Ok(diagnosed.format(self.json))
    }
}

impl CheckInputs {
    /// Adds a file. `is_explicit` means that it was named on the command line, so it is reported as an error
    /// if it is unusable. Unusable files from a folder are only skipped.
    fn add_file(&mut self, path: &Path, is_explicit: bool) -> Result<(), InputError> {
        let name = input::display_name(path);
        match self.cluster_inputs.add_input(&name, input::open(path)?) {
            Ok(DetectedInput::One(_)) => {}
            Ok(DetectedInput::Archive { passed_over: skipped_files }) => {
                self.skipped_files.extend(skipped_files)
            }
            Err(error @ UnusableInput::Read(_)) => return Err(InputError::unusable(name, error)),
            Err(error) if is_explicit || matches!(error, UnusableInput::Archive(_)) => {
                self.add_unusable(name, error)
            }
            Err(_) => self.skipped_files.push(name),
        }
        Ok(())
    }

    /// Records an unusable input. A configuration with a syntax error becomes a finding instead, because Loki
    /// would also reject it.
    fn add_unusable(&mut self, name: String, error: UnusableInput) {
        let syntax_report = match &error {
            UnusableInput::Config(error) => config::syntax_error_report(&name, error),
            _ => None,
        };
        match syntax_report {
            Some(report) => self.cluster_inputs.add_config(name, report),
            None => self.unusable_inputs.push(InputError::unusable(name, error)),
        }
    }

    /// Fetches the endpoints of all processes concurrently, so that the times in their responses can be
    /// compared.
    fn fetch_all(&mut self, addresses: &[&str]) {
        let results = std::thread::scope(|scope| {
            let handles: Vec<_> =
                addresses.iter().map(|address| scope.spawn(|| fetch_endpoints(address))).collect();
            handles.into_iter().map(|handle| handle.join().unwrap_or_default()).collect::<Vec<_>>()
        });
        for (address, endpoint_results) in addresses.iter().zip(results) {
            let address = redact(&split_user_info(address).1).into_owned();
            let host = without_scheme(&address);
            let is_reachable = endpoint_results.iter().any(|(_, result)| result.is_ok());
            let processes = &mut self.cluster_inputs.witnesses;
            for (path, result) in endpoint_results {
                match result {
                    Ok((status, body)) => {
                        let saved_response = format!(
                            "### request\nGET {path} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 {status}\n\n{body}"
                        );
                        gather::add_pages(processes, host, &saved_response);
                    }
                    Err(reason) if is_reachable => {
                        self.failed_endpoints.push(format!("{host}{path} ({reason})"))
                    }
                    // An unreachable process is recorded only once, with its first error.
                    Err(_) if processes.iter().any(|process| process.host.as_deref() == Some(host)) => {}
                    Err(reason) => processes.push(ProcessEvidence {
                        name: host.to_owned(),
                        host: Some(host.to_owned()),
                        answer: Err(reason),
                        readiness: None,
                        over_time: Vec::new(),
                    }),
                }
            }
        }
    }
}

/// Fetches the endpoints of one process, but gives up if the first two requests fail.
fn fetch_endpoints(address: &str) -> EndpointResults {
    let config = ureq::Agent::config_builder().max_redirects(0).max_redirects_will_error(false);
    let agent = config.http_status_as_error(false).timeout_global(Some(FETCH_TIMEOUT)).build().new_agent();
    // Split off the credentials first: the HTTP client would misparse a password that contains a slash as a
    // host and a path, and quote it in errors.
    let (user_info, address) = split_user_info(address);
    let get = |path: &str| {
        let mut request = agent.get(format!("{address}{path}")).header("Accept", "application/json");
        if let Some(user_info) = user_info {
            let colon = if user_info.contains(':') { "" } else { ":" };
            let credentials = BASE64_STANDARD.encode(format!("{user_info}{colon}"));
            request = request.header("Authorization", format!("Basic {credentials}"));
        }
        let mut response = request.call().map_err(|error| error.to_string())?;
        let body = response.body_mut().with_config().limit(MAX_PAGE_BYTES as u64).read_to_string();
        body.map(|body| (response.status().as_u16(), body)).map_err(|error| error.to_string())
    };
    let mut results = EndpointResults::new();
    for path in ENDPOINT_PATHS {
        results.push((path, get(path)));
        // One endpoint may fail by itself. If the first two both fail, the process is assumed to be
        // unreachable.
        if results.len() == 2 && results.iter().all(|(_, result)| result.is_err()) {
            break;
        }
    }
    results
}
