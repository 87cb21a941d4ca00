//! The steps of a diagnosis as cards: what to do, why, and the commands to copy. It arranges the texts that the
//! findings and the catalogue have.

use ringside_cluster::command::{Action, Command, Environment};
use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Inline, Style};
use ringside_engine::base::text::capitalize;
use ringside_finding::prose::{split_into_passages, words_before_command};
use ringside_finding::{FindingKind, Verdict};

use crate::logs::catalogue::Catalogue;
use crate::logs::{Incident, OpenCauses};
use crate::rings::ClusterDiagnosis;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Steps {
    /// The explanation of the headline, without what the cards say.
    pub reason: String,
    /// What to wait for. The cards are then for the case that it doesn't happen.
    pub wait: Option<Wait>,
    pub cards: Vec<StepCard>,
    /// What not to do in the meantime.
    pub avoid: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Wait {
    /// It completes "Wait until …".
    Until(String),
    Sentence(String),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StepCard {
    pub title: String,
    pub note: String,
    pub work: Vec<Work>,
    /// Whether the output of its command moves the diagnosis on.
    pub takes_output: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Work {
    Words(String),
    /// `lead` may be empty.
    Command {
        lead: String,
        command: String,
    },
    /// What the step before may have shown, and what to do then.
    Case {
        sign: String,
        fix: String,
    },
}

/// What the steps are made from, besides the diagnosis.
#[derive(Clone, Copy)]
pub struct StepInputs<'a> {
    pub environment: &'a Environment,
    /// The most urgent incident in the logs.
    pub incident: Option<&'a Incident>,
    /// Of that incident.
    pub causes: &'a OpenCauses,
    pub has_ring: bool,
    /// The entries that are UNHEALTHY, and whose pods aren't known to respond.
    pub unhealthy: &'a [&'a str],
}

impl StepCard {
    fn new(title: &str, work: Vec<Work>) -> Self {
        Self { title: title.to_owned(), work, ..Self::default() }
    }

    pub fn has_command(&self) -> bool {
        self.work.iter().any(|work| matches!(work, Work::Command { .. }))
    }

    fn add_to(&self, document: &mut Document) {
        document.add_prose(BlockRole::Task, &[Inline::styled(Style::Strong, &self.title)]);
        document.add_paragraph(&self.note);
        for work in &self.work {
            match work {
                Work::Words(words) => document.add_paragraph(words),
                Work::Case { sign, fix } => document.add_paragraph(&format!("If {sign}, {fix}.")),
                Work::Command { lead, command } => {
                    document.add_paragraph(lead);
                    document.add_listing("sh", command);
                }
            }
        }
    }
}

fn command(command: String) -> Work {
    Work::Command { lead: String::new(), command }
}

/// Sets the commands in a text apart from its sentences.
fn to_work(text: &str) -> Vec<Work> {
    let passages = split_into_passages(text).into_iter().map(|passage| match passage.command {
        Some(command) => Work::Command { lead: passage.words, command: command.to_owned() },
        None => Work::Words(passage.words),
    });
    passages.collect()
}

impl Steps {
    pub fn new(diagnosis: &ClusterDiagnosis, inputs: StepInputs<'_>) -> Self {
        let top = diagnosis.findings.first();
        let is_from_log =
            top.is_some_and(|top| top.kind() == FindingKind::Log && top.verdict.needs_attention());
        let incident = if is_from_log { inputs.incident } else { None };
        let reason = top.map(|top| diagnosis.explanation_for(top)).unwrap_or_default();
        let mut steps = Self { reason, avoid: diagnosis.avoid.clone(), ..Self::default() };

        let first = &diagnosis.first;
        let mut fix = diagnosis.follow_up().map_or("", |(_, fix)| fix);
        let mut check = match &first.command {
            Some(line) => StepCard::new(&first.what, vec![command(line.clone())]),
            None => StepCard::new("Check", to_work(&first.what)),
        };
        if let Some(incident) = incident {
            if !inputs.has_ring {
                fix = &incident.fix;
                steps.avoid = steps.avoid.or_else(|| incident.avoid.clone());
            }
            if diagnosis.verdict == Verdict::Wait {
                steps.wait = incident.until.clone().map(Wait::Until);
            }
            describe_check(&mut check, incident, first.command.is_some(), inputs);
        } else if diagnosis.verdict == Verdict::Wait && !check.has_command() && !check.work.is_empty() {
            steps.wait = Some(Wait::Sentence(first.what.clone()));
            check.work.clear();
        }
        check.takes_output = check.has_command();

        let OpenCauses { cases, reason } = inputs.causes;
        let fix = match cases[..] {
            [_, _, ..] if incident.is_some() && !fix.is_empty() => {
                steps.reason.clone_from(reason);
                let cases = cases.iter().cloned().map(|(sign, fix)| Work::Case { sign, fix });
                StepCard::new("Fix what you find", cases.collect())
            }
            _ => StepCard::new("Fix", to_work(fix)),
        };
        steps.cards = vec![check, fix];
        if let Some(top) = top
            && matches!(top.kind(), FindingKind::Requests | FindingKind::ZoneAwarenessUnknown)
            && !top.about.is_empty()
            && top.about.iter().all(|id| inputs.unhealthy.contains(&id.as_str()))
        {
            steps.cards.extend(forget_and_read_again(&top.about, inputs.environment));
        }
        steps.cards.retain(|card| !card.work.is_empty());
        steps
    }

    pub fn is_empty(&self) -> bool {
        self.wait.is_none() && self.cards.is_empty() && self.avoid.is_none()
    }

    /// As Markdown, with a box to tick for each card.
    pub fn to_checklist(&self, headline: &str) -> String {
        let mut document = Document::default();
        document.add_prose(BlockRole::Plain, &[Inline::Literal(Style::Strong.span(headline))]);
        if let Some(wait) = &self.wait {
            let text = match wait {
                Wait::Until(what) => &format!("Wait until {what}"),
                Wait::Sentence(sentence) => sentence,
            };
            document.add_prose(BlockRole::Task, &[Inline::words(text)]);
        }
        for card in &self.cards {
            card.add_to(&mut document);
        }
        document.add_paragraph(self.avoid.as_deref().unwrap_or_default());
        document.to_markdown()
    }
}

/// `has_own_command` says whether the diagnosis has put a step of its own in the place of the incident's check.
fn describe_check(check: &mut StepCard, incident: &Incident, has_own_command: bool, inputs: StepInputs<'_>) {
    let catalogue = Catalogue::embedded();
    if !has_own_command {
        let when = catalogue.index_of(&incident.id).map(|entry| &catalogue.entries[entry].when);
        check.note = when.map(|when| capitalize(when)).unwrap_or_default();
    } else if !inputs.has_ring && (incident.asks_rings || incident.waits_for_rings) {
        check.title = "Read every ring".to_owned();
        // The check's own command reads only one of them.
        check.note = if incident.asks_rings { words_before_command(&incident.check) } else { String::new() };
    }
}

fn forget_and_read_again(ids: &[String], environment: &Environment) -> Vec<StepCard> {
    let forget = match ids {
        [only] => Command::from(Action::Forget).with_instance(only),
        _ => Action::Forget.into(),
    };
    let (Some(forget), Some(ring)) =
        (forget.render(environment), Command::from(Action::Ring).render(environment))
    else {
        return Vec::new();
    };
    let lead = "Run this only if the pod is gone for good, as after scaling down".to_owned();
    // The finding's warning says what that costs.
    let forget =
        StepCard::new("Forget pods that won’t return", vec![Work::Command { lead, command: forget }]);
    let read = vec![command(ring), Work::Words("It worked if every entry is ACTIVE.".to_owned())];
    vec![forget, StepCard { takes_output: true, ..StepCard::new("Read the ring again", read) }]
}

#[cfg(test)]
mod tests {
    use ringside_cluster::command::Runtime;
    use ringside_engine::base::time::WallTime;

    use super::*;
    use crate::case::ClusterInputs;
    use crate::case::config_causes::render_with_configs;
    use crate::logs::LogAnalyzer;
    use crate::rings::facts::background::PodCensus;
    use crate::rings::facts::gather;

    fn steps_for(log: &str, ring: &str, runtime: Runtime, unhealthy: &[&str]) -> Steps {
        let environment = Environment::from(runtime);
        let mut analyzer = LogAnalyzer::new();
        analyzer.begin_file("paste");
        analyzer.feed(log.as_bytes());
        let draft = analyzer.finish_draft().0;
        let report = render_with_configs(draft.clone(), &environment, &[]);
        let mut processes = Vec::new();
        gather::add_pages(&mut processes, "ring", ring);
        let mut census = PodCensus::default();
        census.chosen_runtime = Some(runtime);
        let inputs =
            ClusterInputs::new(processes, &[], (!log.is_empty()).then_some(&report)).with_census(census);
        let diagnosis = inputs.diagnose(WallTime::from_unix_secs(0)).situation;

        let causes = draft.open_causes(&report, &environment, &[]);
        let incident = report.incidents.first();
        let inputs = StepInputs {
            environment: &environment,
            incident,
            causes: &causes,
            has_ring: !ring.is_empty(),
            unhealthy,
        };
        Steps::new(&diagnosis, inputs)
    }

    fn titles(steps: &Steps) -> Vec<&str> {
        steps.cards.iter().map(|card| &*card.title).collect()
    }

    fn commands(steps: &Steps) -> Vec<&str> {
        let work = steps.cards.iter().flat_map(|card| &card.work);
        work.filter_map(|work| if let Work::Command { command, .. } = work { Some(&**command) } else { None })
            .collect()
    }

    #[test]
    fn a_line_that_asks_for_rings_gets_one_command_for_the_platform_and_a_row_for_each_cause() {
        for (runtime, tool) in
            [(Runtime::Kubernetes, "kubectl"), (Runtime::Docker, "docker"), (Runtime::Systemd, "curl")]
        {
            let steps = steps_for("too many unhealthy instances in the ring", "", runtime, &[]);

            assert_eq!(titles(&steps), ["Read every ring", "Fix what you find"]);
            assert!(matches!(commands(&steps)[..], [only] if only.contains(tool)), "{steps:#?}");
            assert!(matches!(
                steps.cards[1].work[..],
                [Work::Case { .. }, Work::Case { .. }, Work::Case { .. }]
            ));
            assert!(!steps.reason.is_empty() && !steps.reason.contains("Likely causes"), "{}", steps.reason);
            assert_eq!(steps.to_checklist("Headline").matches("- [ ]").count(), 2);
        }
    }

    #[test]
    fn a_message_without_commands_gets_a_check_and_a_fix() {
        let steps = steps_for("ingestion rate limit exceeded", "", Runtime::Kubernetes, &[]);

        assert_eq!(titles(&steps), ["Check", "Fix"]);
        assert!(commands(&steps).is_empty() && !steps.cards[0].takes_output);
    }

    #[test]
    fn a_wait_comes_first_and_a_harmless_message_has_nothing_to_fix() {
        let damaged = steps_for("Got invalid checksum for UDP packet: 1a, 2b", "", Runtime::Docker, &[]);
        let moved = "Updating address for left or failed node loki-1 from 10.0.0.1:7946 to 10.0.0.2:7946";

        assert!(matches!(damaged.wait, Some(Wait::Until(_))), "{damaged:#?}");
        assert!(!titles(&steps_for(moved, "", Runtime::Docker, &[])).contains(&"Fix"));
    }

    #[test]
    fn dead_ingesters_in_zones_get_all_three_steps_and_one_warning_about_forgetting() {
        let entry = |index: usize| {
            let (state, heartbeat) = if index < 3 { ("ACTIVE", 1_000) } else { ("UNHEALTHY", 900) };
            let zone = ["a", "b", "c", "a", "c"][index];
            let token = |n: usize| n * 33_000_000 + (index * 7 + n * index) % 23 * 1_000_000 + index;
            let tokens: Vec<_> = (0..128).map(token).collect();
            format!(
                r#"{{"id":"loki-{index}","zone":"{zone}","state":"{state}","timestamp":{heartbeat},"tokens":{tokens:?}}}"#
            )
        };
        let ring = format!(r#"{{"shards":[{}],"now":1001}}"#, [0, 1, 2, 3, 4].map(entry).join(","));
        let steps = steps_for("", &ring, Runtime::Kubernetes, &["loki-3", "loki-4"]);

        assert_eq!(titles(&steps)[1..], ["Forget pods that won’t return", "Read the ring again"]);
        assert_eq!(steps.to_checklist("").matches(ringside_finding::FORGET_COST).count(), 1);
    }

    #[test]
    fn forgetting_is_only_offered_for_an_entry_whose_pod_may_be_gone() {
        let ring = include_str!("../../../../public/samples/one-unhealthy.json");
        let rings = &format!("==> loki-1 <==\n{ring}\n==> loki-2 <==\n{ring}\n");
        let is_forget = |command: &&str| command.contains("forget=loki-3");

        assert!(commands(&steps_for("", rings, Runtime::Kubernetes, &["loki-3"])).iter().any(is_forget));
        assert!(!commands(&steps_for("", rings, Runtime::Kubernetes, &[])).iter().any(is_forget));
    }
}
