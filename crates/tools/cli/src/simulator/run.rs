//! The `run` and `scenarios` commands, and the scenario loading that other commands share.

use std::path::Path;
use std::time::Duration;

use clap::{Args, ValueEnum};
use ringside_engine::base::document::{Document, DocumentWriter as _};
use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::{ScenarioReport, catalog};
use ringside_engine::sim::{JournalEvent, Scenario, Simulation};
use ringside_figure::block::BlockKind;
use ringside_figure::storyboard::Storyboard;
use ringside_simulator::narration::retelling::Retelling;
use serde_json::{Value, json};

use super::story;
use crate::CommandOutcome;
use crate::figure::source::{Expected, Source, load_permalink, read_named_file};
use crate::files::Usage;
use crate::input::InputError;
use crate::settings::parse_setting;
use crate::terminal::{Progress, is_stdout_terminal, to_paragraphs};

/// Run a scenario: a whole cluster in virtual time.
#[derive(Args)]
pub(crate) struct RunCommand {
    /// The name of a built-in scenario (see `ringside scenarios`), a scenario's file, or a page with a story block
    scenario: String,
    /// Seed to use instead of the scenario's
    #[arg(long)]
    seed: Option<u64>,
    /// When to stop instead, such as 2m
    #[arg(long, value_parser = duration::parse)]
    until: Option<Duration>,
    /// Change a setting, such as replication_factor=1 or memberlist.rejoin_interval=1m; repeatable
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = parse_setting)]
    settings: Vec<(String, String)>,
    /// What to print
    #[arg(long, value_enum, default_value_t = OutputFormat::Summary)]
    format: OutputFormat,
    /// Show only this pod
    #[arg(long)]
    node: Option<String>,
}

/// What `run` prints.
#[derive(Clone, Copy, ValueEnum)]
enum OutputFormat {
    /// What happens, and what it does to requests
    Summary,
    /// Each pod's last state, every error and every expectation
    Report,
    /// One JSON object per event, then the summary
    Jsonl,
    /// The log lines of all processes
    Logfmt,
}

pub(crate) fn show_simulating(time: Duration) -> Progress {
    Progress::showing(&format!("Simulating {} of virtual time", duration::format(time)))
}

/// Reads a scenario from a file, or returns the built-in one with this name.
pub(crate) fn load_scenario(name: &str) -> Result<Scenario, InputError> {
    Ok(load_permalink(name)?.scenario)
}

impl RunCommand {
    /// Also returns a block's own story, unless the options make it another run.
    fn load(&self) -> Result<(Scenario, Option<Retelling>), InputError> {
        let (path, block) = match Source::read(&self.scenario, Expected::Scenario)? {
            Source::Run(link) => return Ok((link.scenario, None)),
            Source::Block(path, block) => (path, block),
            Source::Cluster(_) => {
                let command = Usage { command: "whatif", flag: None }.with([&*self.scenario].into_iter());
                let reason =
                    format!("this is no scenario or story. To see what a cluster survives, run `{command}`");
                return Err(InputError::in_file(Path::new(&self.scenario), reason));
            }
        };
        let in_file = |error| InputError::in_file(&path, error);
        if block.kind() == BlockKind::Table {
            return Err(InputError::in_file(&path, "its block is a table: give it to `ringside figure`"));
        }
        if block.kind() == BlockKind::Experiment {
            return Err(InputError::in_file(
                &path,
                "its block is an experiment: give it to `ringside whatif try`",
            ));
        }
        let file = read_named_file(&path, &block)?;
        let mut scenario = block.resolve(file.as_deref()).map_err(in_file)?.shared.scenario;
        let title = block.get("caption").unwrap_or_else(|| crate::input::display_name(&path));
        scenario.title.clone_from(&title);
        if block.kind() != BlockKind::Story {
            return Ok((scenario, None));
        }

        let _progress = Progress::showing("Simulating the story");
        let storyboard =
            Storyboard::new(&block, file.as_deref()).and_then(Storyboard::finish).map_err(in_file)?;
        scenario.until.0 = storyboard.simulation().now().since(Instant::START);
        scenario.expect.clear();
        let is_unchanged = self.settings.is_empty() && self.seed.is_none() && self.until.is_none();
        Ok((scenario, is_unchanged.then(|| story::retell_block(title, &storyboard))))
    }

    pub(crate) fn run(self) -> Result<(Document, CommandOutcome), InputError> {
        let (mut scenario, own_story) = self.load()?;
        if !self.settings.is_empty() {
            scenario = scenario.with_settings(&self.settings).map_err(InputError::scenario)?;
        }
        if let Some(seed) = self.seed {
            scenario.seed = seed;
        }
        if let Some(until) = self.until {
            scenario.until.0 = until;
            scenario.expect.retain(|expectation| expectation.at.is_some_and(|at| at.0 <= until));
        }
        if matches!(self.format, OutputFormat::Jsonl | OutputFormat::Logfmt) {
            // The output is rendered from the journal, so the journal must keep every entry.
            scenario.options.journal = usize::MAX;
        }
        let _progress = show_simulating(scenario.until.0);
        let report = scenario.run().map_err(InputError::scenario)?;
        let pod = self.node.as_ref().map(|name| report.simulation.find_pod(name));
        let pod = pod.transpose().map_err(InputError::scenario)?;
        let outcome =
            if report.is_as_expected() { CommandOutcome::Healthy } else { CommandOutcome::Unhealthy };
        let text = match self.format {
            OutputFormat::Summary => {
                let told =
                    own_story.map_or_else(|| Retelling::of(scenario), Ok).map_err(InputError::scenario)?;
                story::to_document(&told, &report)
            }
            OutputFormat::Report => to_paragraphs(&report.to_text()),
            OutputFormat::Jsonl => format_jsonl(&report, pod).into(),
            OutputFormat::Logfmt => format_logfmt(&report.simulation, pod).into(),
        };
        Ok((text, outcome))
    }
}

fn format_logfmt(simulation: &Simulation, pod: Option<u32>) -> String {
    let mut out = String::new();
    for entry in simulation.world.journal.entries() {
        if let JournalEvent::Log { line, clock } = &entry.what
            && (pod.is_none() || entry.pod == pod)
        {
            out.push_str(&line.to_logfmt(*clock));
            out.push('\n');
        }
    }
    out
}

fn format_jsonl(report: &ScenarioReport, pod: Option<u32>) -> String {
    let mut out = String::new();
    for entry in report.simulation.world.journal.entries() {
        if pod.is_some() && entry.pod != pod {
            continue;
        }
        let pod_name = entry.pod.map(|pod| report.simulation.pods[pod as usize].name.to_string());
        let mut object = json!({ "t": to_seconds(entry.at), "node": pod_name, "kind": entry.what.kind() });
        if let (Some(object), Value::Object(details)) =
            (object.as_object_mut(), event_details(&entry.what, report))
        {
            object.extend(details);
        }
        out.push_str(&object.to_string());
        out.push('\n');
    }
    out.push_str(&report.to_json().to_string());
    out.push('\n');
    out
}

fn event_details(event: &JournalEvent, report: &ScenarioReport) -> Value {
    let pod_name = |pod: u32| report.simulation.pods[pod as usize].name.to_string();
    match event {
        JournalEvent::Log { line, clock } => json!({
            "level": line.level.name(),
            "msg": line.message,
            "caller": line.caller,
            "line": line.to_logfmt(*clock),
        }),
        JournalEvent::Fault { text, .. } => json!({ "text": text }),
        JournalEvent::Started { run } => json!({ "run": run }),
        JournalEvent::Exited { reason } => json!({ "reason": format!("{reason:?}").to_lowercase() }),
        JournalEvent::Member { name, state } => {
            json!({ "member": name, "state": ringside_engine::sim::member_state_label(*state) })
        }
        JournalEvent::Instance { ring, id, state } => {
            json!({ "ring": ring, "id": id, "state": state.name() })
        }
        JournalEvent::Readiness { ready, body } => json!({ "ready": ready, "body": body }),
        JournalEvent::Push { error, written } => {
            json!({ "ok": error.is_none(), "error": error, "written": written })
        }
        JournalEvent::Query { error, asked } => {
            json!({ "ok": error.is_none(), "error": error, "asked": asked })
        }
        JournalEvent::Packet { id, to, arrives, kind, messages, bytes, .. } => json!({
            "id": id, "to": pod_name(*to), "arrives": arrives.map(to_seconds), "head": kind.name(), "messages": messages,
            "bytes": bytes,
        }),
        JournalEvent::PushPull { id, to, arrives, answer, join, bytes, .. } => json!({
            "id": id, "to": pod_name(*to), "arrives": arrives.map(to_seconds), "answer": answer, "join": join,
            "bytes": bytes,
        }),
    }
}

fn to_seconds(at: Instant) -> f64 {
    at.nanos() as f64 / 1e9
}

/// List the built-in scenarios.
#[derive(Args)]
pub(crate) struct ScenariosCommand {
    /// Print this scenario as JSON, as a starting point for your own
    name: Option<String>,
}

impl ScenariosCommand {
    pub(crate) fn run(self) -> Result<(Document, CommandOutcome), InputError> {
        if let Some(name) = self.name {
            return Ok((format!("{}\n", load_scenario(&name)?.to_json()).into(), CommandOutcome::Healthy));
        }
        let width = catalog::names().map(str::len).max().unwrap_or(0);
        let mut document = Document::default();
        for (heading, scenarios) in catalog::groups() {
            // Scripts take the first word of every line for a name.
            if is_stdout_terminal() {
                document.add_heading(heading);
            }
            for scenario in scenarios {
                document.item(format!("{:width$}  ", scenario.name), &scenario.title);
            }
        }
        if is_stdout_terminal() {
            document.add_paragraph("To see what happens in one, run `ringside run zone-outage`");
        }
        Ok((document, CommandOutcome::Healthy))
    }
}
