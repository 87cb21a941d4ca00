//! Faults in words, such as `kill ingester-1`.

use std::time::Duration;

use ringside_engine::internal::{RunAction, RunStep, schedule_step};

use super::BlockError;
use crate::base::go::duration;
use crate::base::time::Instant;
use crate::sim::{Command, GoDuration};
use crate::simulator::share::RunLink;

const CHOICES: &str = "expected kill POD, stop POD, start POD, pause POD, resume POD, lose zone ZONE, cut POD, \
cut POD from POD, heal, or a command as JSON; in place of a POD, “zone ZONE” works too";
const MAX_WAIT: Duration = Duration::from_secs(3600);

/// Parses an action in words, or a command as JSON.
pub(crate) fn parse_commands(text: &str) -> Result<Vec<RunAction>, String> {
    if text.starts_with('{') {
        return RunAction::parse(text).map(|command| vec![command]).map_err(|error| error.to_string());
    }
    let text = text.split_ascii_whitespace().collect::<Vec<_>>().join(" ").replace(" zone ", " zone:");
    let cut = |from: &str, to: &str| Command::Cut { from: from.into(), to: to.into() }.into();
    let command = match text.split(' ').collect::<Vec<_>>()[..] {
        [verb @ ("kill" | "lose"), pod] => Command::Kill { pod: pod.into(), dark: verb == "lose" },
        ["stop", pod] => Command::Terminate { pod: pod.into() },
        ["start", pod] => Command::Start { pod: pod.into(), rename: None, address: None },
        ["pause", pod] => Command::Pause { pod: pod.into() },
        ["resume", pod] => Command::Resume { pod: pod.into() },
        ["cut", pod] => Command::Partition { parts: vec![Vec::new(), vec![pod.into()]] },
        ["cut", one, "from" | "and", other] | ["cut", one, other] => {
            return Ok(vec![cut(one, other), cut(other, one)]);
        }
        ["heal"] => Command::Heal {},
        _ => return Err(CHOICES.to_owned()),
    };
    Ok(vec![command.into()])
}

/// Adds the actions to the scenario, and moves the permalink to their end.
pub(super) fn schedule(lines: &str, permalink: &mut RunLink) -> Result<(), BlockError> {
    if lines.trim().is_empty() {
        return Ok(());
    }
    // An invalid scenario is reported when the figure starts.
    let Ok(mut simulation) = permalink.scenario.start() else { return Ok(()) };
    for (index, line) in lines.lines().map(str::trim).enumerate() {
        let actions = line.split(|letter| letter == ';' && !line.starts_with('{'));
        for text in actions.map(str::trim).filter(|text| !text.is_empty()) {
            let error = |reason| BlockError::Line { number: index + 1, text: text.to_owned(), reason };
            if let Some(time) = text.strip_prefix("wait ") {
                let time = duration::parse(time.trim()).ok().filter(|time| *time <= MAX_WAIT);
                permalink.at = permalink.at
                    + time.ok_or_else(|| error("expected a time such as 1m30s, up to 1h".into()))?;
                continue;
            }
            permalink.at = permalink.at + Duration::from_nanos(1);
            for command in parse_commands(text).map_err(error)? {
                let step = RunStep::new(GoDuration(permalink.at.since(Instant::START)), command);
                schedule_step(&mut simulation, step.clone()).map_err(|reason| error(reason.to_string()))?;
                permalink.scenario.steps.push(step);
            }
        }
    }
    Ok(())
}
