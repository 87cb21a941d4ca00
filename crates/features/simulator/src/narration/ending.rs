//! The texts that the web UI shows for a scenario: its description, and the conclusion at the end of each
//! built-in one.

use std::sync::LazyLock;

use ringside_engine::sim::experiment::catalog;
use serde::Deserialize;

use crate::run::branch::Branch;

/// A scenario's conclusion and the related lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ScenarioEnding {
    /// The concluding sentence.
    pub shown: &'static str,
    /// The lesson's URL slug.
    pub lesson: Option<&'static str>,
}

/// A row of `endings.json`. Its conclusion also answers the question in the scenario's title.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct EndingRow {
    scenario: String,
    conclusion: String,
    lesson: Option<String>,
}

static ENDINGS: LazyLock<Vec<EndingRow>> =
    LazyLock::new(|| serde_json::from_str(include_str!("endings.json")).expect("endings.json is valid"));

/// The ending of the built-in scenario with this name.
pub fn for_scenario(scenario_name: &str) -> Option<ScenarioEnding> {
    let row = ENDINGS.iter().find(|row| row.scenario == scenario_name)?;
    Some(ScenarioEnding { shown: &row.conclusion, lesson: row.lesson.as_deref() })
}

/// The ending to show for a run; `None` unless the run has finished and its built-in scenario is unmodified.
pub fn for_finished_run(branch: &Branch) -> Option<ScenarioEnding> {
    let scenario = branch.is_over().then(|| branch.scenario())?;
    let ending = for_scenario(&scenario.name)?;
    catalog::contains(&scenario).then_some(ending)
}

/// The scenario's description. It is empty for a built-in scenario whose commands or settings were changed,
/// because it may be inaccurate then.
pub fn description(branch: &Branch) -> String {
    let scenario = branch.scenario();
    let is_accurate = catalog::find(&scenario.name).is_none() || catalog::contains(&scenario);
    if is_accurate { scenario.about } else { String::new() }
}

#[cfg(test)]
mod tests {
    use ringside_engine::base::time::Instant;
    use ringside_engine::sim::Command;
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::Simulator;
    use crate::tests::go_to;

    #[test]
    fn every_scenario_has_an_ending_and_every_lesson_exists() {
        let names: Vec<_> = ENDINGS.iter().map(|row| row.scenario.as_str()).collect();
        assert_eq!(names, catalog::names().collect::<Vec<_>>());
        let lessons_dir = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../content/lessons");
        let files = std::fs::read_dir(lessons_dir).unwrap().map(|file| file.unwrap().file_name());
        let files: Vec<_> = files.map(|file| file.into_string().unwrap()).collect();
        for EndingRow { scenario: name, conclusion, lesson } in ENDINGS.iter() {
            assert!(conclusion.len() < 100, "{name} needs more than a caption");
            let exists = |lesson: &str| files.iter().any(|file| file.ends_with(&format!("-{lesson}.md")));
            assert!(lesson.as_deref().is_none_or(exists), "{name}");
        }
    }

    #[test]
    fn a_finished_run_has_an_ending_unless_it_was_changed() {
        let mut simulator = Simulator::new(catalog::find("single-replica-rf3").unwrap()).unwrap();
        let ending_at = |simulator: &mut Simulator, seconds: u64| {
            go_to(simulator, Instant::from_nanos(seconds * 1_000_000_000));
            for_finished_run(simulator.current())
        };
        assert_eq!(ending_at(&mut simulator, 119), None);
        assert_eq!(ending_at(&mut simulator, 120).unwrap().lesson, Some("failed-to-fast-join"));
        simulator.apply_commands(vec![Command::Kill { pod: "loki-0".into(), dark: false }]).unwrap();
        assert_eq!(ending_at(&mut simulator, 130), None, "that was not the scenario");
    }
}
