//! All that is known of a real cluster, and the way from there to a verdict: for the page, the command line and tests.

pub mod config_causes;
pub mod cross_check;
mod diagnosis;
pub mod report;

use std::borrow::Cow;
use std::io::Read;

pub use diagnosis::Judged;

use super::config::{self, ConfigPart, Examined};
use super::input::file;
use super::input::file::Opened;
pub use super::input::file::Unusable;
use super::input::kind::Kind;
use super::logs::{Decoder, Reading};
use super::rings::facts::gather;
use super::rings::{Assumed, Witness};
use crate::base::time::WallTime;
use crate::cluster::{pasted, recording};

/// Pages, logs and configurations of one cluster.
#[derive(Default)]
pub struct Case<'a> {
    /// Processes, and what they answered.
    pub witnesses: Vec<Witness>,
    configs: Cow<'a, [ConfigPart]>,
    /// Logs that are read here. More of them may follow.
    logs: Option<Decoder<'static>>,
    /// Logs that were read elsewhere.
    reading: Option<&'a Reading>,
}

/// What an input was recognised as.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TakenFor {
    One(Kind),
    /// Several files, of which these say nothing of a cluster.
    Archive {
        passed_over: Vec<String>,
    },
}

/// Only a case that borrows nothing takes more: logs that were read elsewhere are at their end.
impl Case<'static> {
    /// Takes a file of any kind, or all that is in an archive. A log is read piece by piece.
    pub fn take(&mut self, name: &str, content: impl Read) -> Result<TakenFor, Unusable> {
        let mut passed_over = Vec::new();
        for file in file::open(name, content)? {
            let inner = file.name.clone();
            match (file.is_packed, self.take_file(file)) {
                (false, taken) => return taken.map(TakenFor::One),
                (true, Ok(_)) => {}
                (true, Err(_)) => passed_over.push(inner),
            }
        }
        Ok(TakenFor::Archive { passed_over })
    }

    fn take_file(&mut self, mut file: Opened<'_>) -> Result<Kind, Unusable> {
        let kind = file.kind()?;
        match kind {
            Kind::Log => file.feed(self.logs.get_or_insert_with(Decoder::new))?,
            Kind::Config => {
                let examined = config::examine(&file.text()?)?;
                self.take_config(file.name, examined);
            }
            Kind::Page => {
                let text = file.text()?;
                self.take_page(&file.name, &text)?;
            }
        }
        Ok(kind)
    }

    /// Takes a text that is known to be a page, several of them, or a recording.
    pub fn take_page(&mut self, name: &str, text: &str) -> Result<(), Unusable> {
        if recording::is_one(text) {
            gather::add_recording(&mut self.witnesses, text)?;
        } else if !gather::add(&mut self.witnesses, name, text) {
            pasted::parse(text)?;
        }
        Ok(())
    }

    /// Takes a configuration that was examined already.
    pub fn take_config(&mut self, name: String, examined: Examined) {
        self.configs.to_mut().push(ConfigPart { name, examined });
    }
}

impl<'a> Case<'a> {
    /// What is known where logs were read already, and [explained](report::explained) by these configurations.
    pub fn of(witnesses: Vec<Witness>, configs: &'a [ConfigPart], reading: Option<&'a Reading>) -> Self {
        Self { witnesses, configs: configs.into(), logs: None, reading }
    }

    pub fn is_empty(&self) -> bool {
        let has_log = self.logs.is_some() || self.reading.is_some();
        self.witnesses.is_empty() && self.configs.is_empty() && !has_log
    }

    pub fn configs(&self) -> &[ConfigPart] {
        &self.configs
    }

    /// What configurations and metrics say of settings that no page shows, else Loki's defaults.
    pub fn assumed(&self) -> Assumed {
        Assumed::of(self.configs.iter().map(|part| &part.examined), &self.witnesses)
    }

    /// Gives the verdict. A page that doesn't tell its time counts as one of `now`.
    pub fn judge(mut self, now: WallTime) -> Judged {
        for pages in self.witnesses.iter_mut().filter_map(|witness| witness.answer.as_mut().ok()) {
            pages.at.get_or_insert(now);
        }
        let assumed = self.assumed();
        self.judge_as(&assumed, now)
    }

    /// The same with settings that the reader has corrected, of pages as they are.
    pub fn judge_as(self, assumed: &Assumed, now: WallTime) -> Judged {
        let Self { witnesses, configs, logs, reading } = self;
        let own = logs.map(|logs| report::explained(logs.finish(), &configs));
        diagnosis::judge(&witnesses, assumed, own.as_ref().or(reading), &configs, now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::rings::Verdict;

    const ALONE: &str = include_str!("../../../tests/fixtures/pages/05_single_rf3/loki-1.ring.json.http");
    const DEAD_LIST: &str = include_str!("../../../public/samples/doctor/dead-join-list.log");
    const THREE: &str = "common: {replication_factor: 3}\nmemberlist: {join_members: [a]}\n";

    fn now() -> WallTime {
        WallTime::from_unix_secs(1_800_000_000)
    }

    #[test]
    fn inputs_of_every_kind_are_recognised_judged_and_compared() {
        let mut case = Case::default();
        assert!(case.is_empty());
        for (name, text, kind) in [
            ("loki-1", ALONE, Kind::Page),
            ("loki.yaml", THREE, Kind::Config),
            ("a.log", DEAD_LIST, Kind::Log),
        ] {
            assert_eq!(case.take(name, text.as_bytes()).unwrap(), TakenFor::One(kind), "{name}");
        }
        assert!(matches!(case.take("shot.png", &b"\x89PNG\r\n"[..]), Err(Unusable::Foreign(_))));
        assert!(matches!(case.take("cut.json", &b"{\"shards\":["[..]), Err(Unusable::Page(_))));
        let Judged { situation, together } = case.judge(now());
        assert_eq!(situation.verdict, Verdict::Act);
        assert!(situation.rests_on.contains("loki-1"), "{situation:?}");
        assert!(together.iter().any(|found| found.rule == "RING-FACTOR"), "{together:?}");
    }

    #[test]
    fn every_configuration_is_compared_with_the_others_and_with_the_ring() {
        let config = |factor: usize, label: &str| {
            format!(
                "common: {{replication_factor: {factor}}}\nmemberlist: {{join_members: [a], cluster_label: {label}}}\n"
            )
        };
        let mut case = Case::default();
        case.take("a.yaml", config(1, "x").as_bytes()).unwrap();
        case.take("b.yaml", config(1, "y").as_bytes()).unwrap();
        let Judged { situation, .. } = case.judge(now());
        assert_eq!(situation.verdict, Verdict::Act);
        assert_eq!(situation.findings[0].key, "FILES-LABEL");

        let mut case = Case::default();
        case.take("loki-1", ALONE.as_bytes()).unwrap();
        case.take("a.yaml", config(1, "x").as_bytes()).unwrap();
        case.take("b.yaml", config(3, "x").as_bytes()).unwrap();
        let together = case.judge(now()).together;
        let is_its =
            |found: &config::Finding| found.rule == "RING-FACTOR" && found.what.starts_with("b.yaml ");
        assert!(together.iter().any(is_its), "{together:?}");

        // The log may be from before the label was set.
        let mut case = Case::default();
        case.take("a.yaml", config(1, "x").as_bytes()).unwrap();
        case.take("a.log", DEAD_LIST.as_bytes()).unwrap();
        let Judged { situation, together } = case.judge(now());
        assert_eq!((situation.findings[0].key, together[0].rule), ("log", "LOG-LABEL"));
    }

    #[test]
    fn a_configuration_of_another_program_is_called_that_unless_there_is_more() {
        let mimir = "activity_tracker:\n  filepath: /a\nmemberlist:\n  join_members: [mimir:7946]\n";
        let mut case = Case::default();
        case.take("mimir.yaml", mimir.as_bytes()).unwrap();
        let (witnesses, configs) = (Vec::new(), case.configs().to_vec());
        let Judged { situation, .. } = Case::of(witnesses, &configs, None).judge(now());
        assert_eq!(situation.verdict, Verdict::CantTell);
        assert!(situation.headline.contains("Mimir"), "{situation:?}");
        case.take("loki-1", ALONE.as_bytes()).unwrap();
        assert!(!case.judge(now()).situation.headline.contains("Mimir"));
    }

    #[test]
    fn what_was_read_elsewhere_is_judged_like_what_is_taken() {
        let mut taken = Case::default();
        taken.take("loki-1", ALONE.as_bytes()).unwrap();
        taken.take("loki.yaml", THREE.as_bytes()).unwrap();
        let (witnesses, configs) = (taken.witnesses.clone(), taken.configs().to_vec());
        taken.take("a.log", DEAD_LIST.as_bytes()).unwrap();

        let mut logs = Decoder::new();
        logs.begin_file("a.log");
        logs.feed(DEAD_LIST.as_bytes());
        let reading = report::explained(logs.finish(), &configs);
        let read = Case::of(witnesses, &configs, Some(&reading));
        assert_eq!(read.judge(now()), taken.judge(now()));
    }
}
