//! The `page` command: prints the response of a simulated process's HTTP endpoint at a given time.

use std::time::Duration;

use clap::Args;
use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;
use ringside_engine::sim;

use super::run::{load_scenario, show_simulating};
use crate::CommandOutcome;
use crate::input::InputError;
use crate::instant::parse_instant;

/// Show a page of a simulated process at a given time, as JSON where Loki has it.
#[derive(Args)]
pub(crate) struct PageCommand {
    /// A scenario file, or the name of a built-in scenario (see `scenarios`)
    scenario: String,
    /// The path, such as /ring, /memberlist?viewKey=collectors/ring&format=json, /metrics, /services or /ready
    path: String,
    /// The pod to ask
    #[arg(long)]
    node: String,
    /// When to ask, such as 30s; by default at the end of the scenario
    #[arg(long, value_parser = parse_instant)]
    at: Option<Duration>,
    /// Print the status line and content type first
    #[arg(long)]
    headers: bool,
}

impl PageCommand {
    pub(crate) fn run(self) -> Result<(String, CommandOutcome), InputError> {
        let scenario = load_scenario(&self.scenario)?;
        let mut simulation = scenario.start().map_err(InputError::scenario)?;
        let pod = simulation.find_pod(&self.node).map_err(InputError::scenario)?;
        let at = self.at.unwrap_or(scenario.until.0);
        let _progress = show_simulating(at);
        simulation.run_until(Instant::START + at);
        let response = sim::http_get(&mut simulation, pod, &self.path);
        // Status 0 means that the process didn't respond; the body has the reason.
        if response.status == 0 {
            let at = duration::format(at);
            return Err(InputError::scenario(format!(
                "{} does not respond at {at}: {}",
                self.node, response.body
            )));
        }
        let header_text = if self.headers {
            let (status, reason) = (response.status, response.reason());
            format!("HTTP/1.1 {status} {reason}\nContent-Type: {}\n\n", response.content_type)
        } else {
            String::new()
        };
        let outcome =
            if response.status == 200 { CommandOutcome::Healthy } else { CommandOutcome::Unhealthy };
        Ok((header_text + &response.body, outcome))
    }
}
