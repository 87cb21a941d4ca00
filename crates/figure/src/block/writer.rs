//! Writes a run from Simulate as a block that people can read and edit.

use std::time::Duration;

use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::internal::{Change, ObjectStoreFault, RunAction, RunSpec, RunStep};
use ringside_engine::sim::{Command, GoDuration};
use ringside_simulator::actions::menu::SLOW_DELAY;
use ringside_simulator::share::{LinkError, RunLink};

use super::FigureBlock;
use super::described::write_lines;

/// `state` is the query string of a link, and `cluster` the written form of the cluster that it may have come from.
/// Waits are rounded to seconds. A run that the lines can't express stays a `state` line.
pub fn write_block(state: &str, cluster: &str) -> Result<String, LinkError> {
    let Some(link) = RunLink::from_query_string(state)? else { return Ok(String::new()) };
    let starts = [
        write_lines(cluster, None).ok().filter(|_| !cluster.is_empty()),
        RunSpec::built_in(&link.scenario.name).map(|spec| format!("scenario: {}\n", spec.name)),
        Some(write_numbers(&link.scenario)),
    ];
    let readable = starts.into_iter().flatten().find_map(|start| write_run(&link, start));
    let mut text = readable.unwrap_or_else(|| format!("state: {state}\n"));

    let is_view =
        |name: &&str| matches!(*name, "pods" | "copies" | "messages" | "beliefs" | "streams" | "modulo");
    let view = link.second.as_deref().filter(is_view).or(Some(&*link.picture).filter(is_view));
    for (key, value) in
        [("view", view), ("observer", link.observer.as_deref()), ("stream", link.stream.as_deref())]
    {
        if let Some(value) = value {
            text += &format!("{key}: {}\n", quote_if_needed(value));
        }
    }
    Ok(text)
}

fn quote_if_needed(value: &str) -> String {
    let is_plain = !value.contains(['#', '\n', '\r']) && !value.starts_with(['"', '\'', '[', '|', '>']);
    if is_plain { value.to_owned() } else { serde_json::Value::from(value).to_string() }
}

fn write_numbers(spec: &RunSpec) -> String {
    let shape = ClusterShape::of(&spec.base());
    let mut lines =
        format!("ingesters: {}\nreplication-factor: {}\n", shape.ingesters, shape.replication_factor);
    let tokens = spec.options.lifecycler.num_tokens;
    let usual_tokens = shape.preset().map(|preset| preset.options.lifecycler.num_tokens).ok();
    for (applies, line) in [
        (shape.zones > 1, format!("zones: {}", shape.zones)),
        (shape.zones > 1 && !shape.is_zone_aware, "zone-awareness: off".into()),
        (!spec.settings.volumes, "volumes: off".into()),
        (spec.options.ingester.flush_on_shutdown, "flush-on-shutdown: on".into()),
        (usual_tokens != Some(tokens), format!("tokens: {tokens}")),
    ] {
        if applies {
            lines.extend([&line, "\n"]);
        }
    }
    lines
}

/// `None` unless `start` gives the run's cluster, and the actions give its steps.
fn write_run(link: &RunLink, mut text: String) -> Option<String> {
    let resolve = |text: &str| Some(FigureBlock::parse(text).ok()?.resolve(None).ok()?.shared);
    let start = resolve(&text)?;
    let spec = &link.scenario;
    let is_same_cluster = start.scenario.options == spec.options && start.scenario.settings == spec.settings;
    if !is_same_cluster || !start.scenario.steps.iter().all(|step| spec.steps.contains(step)) {
        return None;
    }
    let in_order = RunStep::execution_order(&spec.steps).into_iter().map(|index| &spec.steps[index]);
    let own: Vec<_> = in_order.filter(|step| !start.scenario.steps.contains(step)).collect();
    if own.iter().any(|step| step.instant() > link.at) {
        return None;
    }

    let to_secs = |at: Instant| (at.since(Instant::START) + Duration::from_millis(500)).as_secs();
    if spec.seed != start.scenario.seed {
        text += &format!("seed: {}\n", spec.seed);
    }
    let mut now = to_secs(own.first().map_or(link.at, |step| step.instant()));
    text += &format!("t: {}\n", write_time(now));
    let mut wait_until = |at, text: &mut String| {
        let secs = to_secs(at) - now;
        now += secs;
        if secs > 0 {
            *text += &format!("wait: {}\n", write_time(secs));
        }
    };
    for step in &own {
        wait_until(step.instant(), &mut text);
        text += &format!("do: {}\n", write_action(&step.action)?);
    }
    wait_until(link.at, &mut text);

    let written = resolve(&text)?.scenario;
    let actions = written.steps[start.scenario.steps.len()..].iter().map(|step| &step.action);
    actions.eq(own.iter().map(|step| &step.action)).then_some(text)
}

fn write_time(secs: u64) -> String {
    GoDuration::secs(secs).to_string().replace("m0s", "m")
}

fn write_action(action: &RunAction) -> Option<String> {
    let (verb, target) = match action {
        RunAction::Command(Command::Kill { pod, dark }) => (if *dark { "lose" } else { "kill" }, &**pod),
        RunAction::Command(Command::Terminate { pod }) => ("stop", &**pod),
        RunAction::Command(Command::Start { pod, rename: None, address: None }) => ("start", &**pod),
        RunAction::Command(Command::Pause { pod }) => ("pause", &**pod),
        RunAction::Command(Command::Resume { pod }) => ("resume", &**pod),
        RunAction::Command(Command::Disk { pod, full: true }) => ("fill the disk of", &**pod),
        RunAction::Command(Command::Disk { pod, full: false }) => ("free the disk of", &**pod),
        RunAction::Command(Command::Rollout { group }) => ("roll out", &**group),
        RunAction::Command(Command::Scale { group, count }) => {
            return Some(format!("scale {group} to {count}"));
        }
        RunAction::Command(Command::Heal {}) => return Some("heal".to_owned()),
        RunAction::Command(Command::Store { down }) => (if *down { "stop" } else { "start" }, "the store"),
        RunAction::Command(Command::Dns { down }) => (if *down { "stop" } else { "start" }, "DNS"),
        RunAction::Command(Command::BlockPort { pod, blocked: true }) => ("block the port of", &**pod),
        RunAction::Command(Command::BlockPort { pod, blocked: false }) => ("unblock the port of", &**pod),
        RunAction::Change(Change::Recover { pod }) => ("recover", &**pod),
        RunAction::Change(Change::LoseDisk { pod }) => ("lose the disk of", &**pod),
        RunAction::Change(Change::Slow { pod, delay: SLOW_DELAY }) => ("slow down", &**pod),
        RunAction::Change(Change::Slow { pod, delay: GoDuration::ZERO }) => ("speed up", &**pod),
        RunAction::Change(Change::ObjectStore { fails: ObjectStoreFault::Everything }) => {
            ("stop", "the object store")
        }
        RunAction::Change(Change::ObjectStore { fails: ObjectStoreFault::Writes }) => ("fail", "the flushes"),
        RunAction::Change(Change::ObjectStore { fails: ObjectStoreFault::Nothing }) => {
            ("start", "the object store")
        }
        _ => return serde_json::to_string(action).ok(),
    };
    Some(format!("{verb} {}", target.replace("zone:", "zone ").replace("group:", "group ")))
}
