//! The `page` command: prints the response of a simulated process's HTTP endpoint at a given time.

use std::error::Error;
use std::time::Duration;

use clap::Args;
use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;
use ringside_engine::sim;
use ringside_engine::sim::experiment::catalog;
use ringside_simulator::share::RunLink;

use crate::Report;

/// Show a page of a simulated process at a given time, as JSON where Loki has it.
#[derive(Args)]
pub(crate) struct PageCommand {
    /// A scenario file, or the name of a built-in scenario
    scenario: String,
    /// The path, such as /ring, /memberlist?viewKey=collectors/ring&format=json, /metrics, /services or /ready
    path: String,
    /// The pod to ask
    #[arg(long)]
    node: String,
    /// When to ask, such as 30s; by default at the end of the scenario
    #[arg(long, value_parser = duration::parse)]
    at: Option<Duration>,
    /// Print the status line and content type first
    #[arg(long)]
    headers: bool,
}

impl PageCommand {
    pub(crate) fn run(self) -> Result<Report, Box<dyn Error>> {
        let scenario = match catalog::find(&self.scenario) {
            Some(scenario) => scenario,
            None => RunLink::from_file(&crate::read(self.scenario.as_ref())?)?.scenario,
        };
        let mut simulation = scenario.start()?;
        let pod = simulation.find_pod(&self.node)?;
        let at = self.at.unwrap_or(scenario.until.0);
        simulation.run_until(Instant::START + at);
        let response = sim::http_get(&mut simulation, pod, &self.path);
        // Status 0 means that the process didn't respond; the body has the reason.
        if response.status == 0 {
            let at = duration::format(at);
            return Err(format!("{} does not respond at {at}: {}", self.node, response.body).into());
        }
        let header_text = if self.headers {
            let (status, reason) = (response.status, response.reason());
            format!("HTTP/1.1 {status} {reason}\nContent-Type: {}\n\n", response.content_type)
        } else {
            String::new()
        };
        Ok(Report { text: header_text + &response.body, has_passed: response.status == 200 })
    }
}
