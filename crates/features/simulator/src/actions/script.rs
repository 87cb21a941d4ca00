//! A run's commands as an editable list: parsing, JSON fields, and a template for each kind of command.

use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{
    Command, GoDuration, ObjectStoreFault, PodSettings, ScenarioError, Simulation, TimedCommand,
    WorkloadChange,
};
use serde_json::Value;

use super::menu::SLOW_DELAY;

/// Why the input fields don't form a valid command.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ScriptError {
    /// The time is invalid.
    #[error("instant: {0}")]
    At(#[from] duration::DurationError),
    #[error(transparent)]
    Command(#[from] ScenarioError),
}

/// How many of the commands have run by `now`.
pub fn executed_count(steps: &[TimedCommand], now: Instant) -> usize {
    steps.iter().filter(|step| step.instant() <= now).count()
}

/// Parses a command from its input fields. `time_text` is an instant or a duration since the start.
pub fn parse(time_text: &str, command_json: &str, note: &str) -> Result<TimedCommand, ScriptError> {
    Ok(TimedCommand {
        at: parse_time(time_text)?,
        command: Command::parse(command_json)?,
        note: note.trim().to_owned(),
    })
}

fn parse_time(text: &str) -> Result<GoDuration, ScriptError> {
    let since_start = Instant::parse(text).map(|at| at.since(Instant::START));
    Ok(GoDuration(since_start.map_or_else(|| duration::parse(text), Ok)?))
}

pub fn to_json(command: &Command) -> String {
    serde_json::to_string(command).unwrap_or_default()
}

/// The string, number and boolean fields of a command's JSON, with their values as text.
pub fn scalar_fields(json: &str) -> Vec<(String, String)> {
    let Ok(Value::Object(command)) = serde_json::from_str(json) else { return Vec::new() };
    let Some(Value::Object(fields)) = command.into_iter().next().map(|(_, fields)| fields) else {
        return Vec::new();
    };
    let scalar_text = |value: Value| match value {
        Value::String(text) => Some(text),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        _ => None,
    };
    fields.into_iter().filter_map(|(name, value)| Some((name, scalar_text(value)?))).collect()
}

/// Sets a scalar field in a command's JSON. A value of the wrong type is stored anyway, for [`parse`] to
/// reject.
pub fn with_field(json: &str, name: &str, text: &str) -> String {
    let Ok(mut value) = serde_json::from_str::<Value>(json) else { return json.to_owned() };
    let slot = value.as_object_mut().and_then(|command| command.values_mut().next()?.get_mut(name));
    if let Some(slot) = slot {
        *slot = match slot {
            Value::String(_) => text.into(),
            _ => serde_json::from_str(text.trim()).unwrap_or_else(|_| text.into()),
        };
    }
    value.to_string()
}

/// A labelled template for every kind of command, filled in with this cluster's pod and group names.
pub fn templates(simulation: &Simulation) -> Vec<(&'static str, Command)> {
    let pod_name = |index: usize| {
        simulation.pods.get(index).map_or_else(|| "loki-0".to_owned(), |pod| pod.name.to_string())
    };
    let (first_pod, last_pod) = (pod_name(0), pod_name(simulation.pods.len().saturating_sub(1)));
    let group = simulation.world.options.groups.first().map(|group| group.name.clone()).unwrap_or_default();
    let count = simulation.world.options.groups.first().map_or(3, |group| group.count + 1);
    let (pod, from, to, via) = (last_pod.clone(), first_pod.clone(), last_pod.clone(), first_pod);
    let ingester = simulation.pods.iter().rfind(|pod| pod.is_ingester());
    let ingester = ingester.map(|pod| pod.name.to_string()).unwrap_or_default();
    let set = PodSettings { flush_on_shutdown: Some(true), ..PodSettings::default() };
    let one_second = GoDuration::secs(1);
    vec![
        ("Kill (SIGKILL)", Command::Kill { pod: pod.clone(), dark: false }),
        ("Stop (SIGTERM)", Command::Terminate { pod: pod.clone() }),
        ("Start", Command::Start { pod: pod.clone(), rename: None, address: None }),
        ("Pause (SIGSTOP)", Command::Pause { pod: pod.clone() }),
        ("Resume (SIGCONT)", Command::Resume { pod: pod.clone() }),
        ("Change a clock", Command::Clock { pod: pod.clone(), step_ms: 60_000 }),
        ("Partition", Command::Partition { parts: vec![vec![from.clone()], vec![to.clone()]] }),
        ("Cut a link", Command::Cut { from: from.clone(), to: to.clone() }),
        ("Slow a link", Command::Clog { from: from.clone(), to: to.clone(), delay: one_second }),
        (
            "Lose traffic on a link",
            Command::LinkLoss { from: from.clone(), to: to.clone(), millionths: 100_000 },
        ),
        ("Heal a link", Command::Mend { from, to }),
        ("Block port 7946", Command::BlockPort { pod: pod.clone(), blocked: true }),
        ("Lose traffic everywhere", Command::Loss { millionths: 20_000 }),
        ("Heal the network", Command::Heal {}),
        (
            "Change the network",
            Command::Network {
                latency_min: None,
                latency_max: Some(GoDuration::millis(50)),
                latency_between_zones: None,
                duplication: None,
            },
        ),
        (
            "Change the workload",
            Command::Workload(WorkloadChange { pushes_per_second: Some(10), ..WorkloadChange::default() }),
        ),
        ("DNS down or up", Command::Dns { down: true }),
        ("Ring store down or up", Command::Store { down: true }),
        ("Disk full or not", Command::Disk { pod: pod.clone(), full: true }),
        (
            "Length of the next WAL replay",
            Command::WalReplay { pod: pod.clone(), takes: GoDuration::secs(30) },
        ),
        (
            "Length of the next start",
            Command::Init { pod: pod.clone(), takes: one_second, modules: one_second },
        ),
        (
            "final_sleep from the next start on",
            Command::FinalSleep { pod: pod.clone(), takes: GoDuration::secs(30) },
        ),
        (
            "Addresses of the next start",
            Command::Bind {
                pod: pod.clone(),
                bind: String::new(),
                advertise: "127.0.0.1".into(),
                taken: false,
            },
        ),
        ("Forget an entry", Command::Forget { via: via.clone(), ring: "ingester".into(), id: pod.clone() }),
        ("Push", Command::Push { via: via.clone(), labels: r#"{app="checkout"}"#.into(), lines: 1 }),
        ("Query", Command::Query { via }),
        ("Ask /ready", Command::Ready { pod }),
        ("Rollout", Command::Rollout { group: group.clone() }),
        (
            "Rollout by the rollout operator",
            Command::OperatorRollout { groups: vec![group.clone()], max_unavailable: None },
        ),
        ("Scale", Command::Scale { group, count }),
        ("Lose a disk", Command::LoseDisk { pod: ingester.clone() }),
        ("Flush", Command::Flush { pod: ingester.clone() }),
        ("Prepare a shutdown", Command::PrepareShutdown { pod: ingester.clone() }),
        (
            "Shut down without terminating",
            Command::Shutdown { pod: ingester.clone(), flush: true, delete_ring_tokens: false },
        ),
        ("Settings from the next start on", Command::Configure { pod: ingester.clone(), set }),
        ("Slow ingester", Command::Slow { pod: ingester.clone(), delay: SLOW_DELAY }),
        ("Object store down or up", Command::ObjectStore { fails: ObjectStoreFault::Everything }),
    ]
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;

    use super::*;

    #[test]
    fn every_template_is_valid_and_round_trips_through_json() {
        for scenario in catalog::all() {
            let simulation = scenario.start().unwrap();
            for (label, command) in templates(&simulation) {
                simulation.check(&command).unwrap_or_else(|error| panic!("{label}: {error}"));
                assert_eq!(parse("1s", &to_json(&command), "").unwrap().command, command);
            }
        }
    }

    #[test]
    fn editing_a_field_keeps_its_type() {
        let json = r#"{"kill":{"dark":false,"pod":"loki-1"}}"#;
        assert_eq!(scalar_fields(json), [("dark".into(), "false".into()), ("pod".into(), "loki-1".into())]);
        let changed = with_field(&with_field(json, "dark", "true"), "pod", "7");
        assert_eq!(parse("1s", &changed, "").unwrap().command, Command::Kill { pod: "7".into(), dark: true });
        assert_eq!(with_field(json, "age", "1"), json);
        assert!(parse("1s", &with_field(r#"{"loss":{"millionths":1}}"#, "millionths", "much"), "").is_err());
    }

    #[test]
    fn the_error_for_an_invalid_command_names_the_field_and_the_allowed_values() {
        let error = |at: &str, json: &str| parse(at, json, "").unwrap_err().to_string();
        assert!(error("soon", "{}").starts_with("instant: \"soon\" is not a duration"));
        assert!(
            error("1s", r#"{"kil":{"pod":"a"}}"#)
                .starts_with("command: unknown variant `kil`, expected one of `kill`")
        );
        let text = error("1s", r#"{"scale":{"group":"loki","count":"many"}}"#);
        assert!(text.contains("count") && text.contains("expected usize"), "{text}");
        assert!(error("1s", r#"{"heal":{}} x"#).contains("trailing characters"));
        assert!(error("1s", "").contains("EOF"));
    }

    #[test]
    fn commands_run_in_order_of_time_then_index() {
        let step = |at: u64| TimedCommand {
            at: GoDuration::secs(at),
            command: Command::Heal {},
            note: String::new(),
        };
        let steps = [step(5), step(1), step(5)];
        assert_eq!(TimedCommand::execution_order(&steps), [1, 0, 2]);
        assert_eq!(
            [0, 1, 5].map(|secs| executed_count(&steps, Instant::START + GoDuration::secs(secs).0)),
            [0, 1, 3]
        );
    }
}
