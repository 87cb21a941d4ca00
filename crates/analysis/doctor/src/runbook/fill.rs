//! Turns a runbook and evidence into steps.

use std::cell::Cell;

use ringside_cluster::command::{Action, Command, Environment, Runtime};
use ringside_engine::base::text::{capitalize, fill_template, format_short_list};
use ringside_finding::{DiagnosticStep, NextStep, RESTART_COST};

use super::evidence::{AffectedPod, Case, Evidence, Output};
use super::source::{Line, Part, Passage, Platform, Runbook, Subject};
use super::steps::{PLACEHOLDERS, StepCard, Steps, Work};

/// More pods than this have one cause, which the first ones show.
const MAX_PODS_WITH_COMMANDS: usize = 12;
const MAX_NAMES_IN_TEXT: usize = 3;

impl Runbook {
    pub fn steps(&self, evidence: &Evidence) -> Steps {
        let writer = Writer::new(evidence);
        let passages: Vec<_> = self.passages.iter().filter(|passage| writer.applies(passage)).collect();
        let is_proven = |passage: &Passage| passage.case.is_some_and(|case| evidence.proven.contains(&case));
        let in_part = |part| passages.iter().copied().filter(move |passage| passage.part == part);
        let (unfolded, folded): (Vec<_>, Vec<_>) = in_part(Part::Otherwise).partition(|it| is_proven(it));

        let mut cards: Vec<_> = in_part(Part::Check).map(|passage| writer.card(passage, false)).collect();
        let check_count = cards.len();
        cards.extend(unfolded.iter().map(|passage| writer.card(passage, passage.restarts)));
        // The fixes are read in order, so only the first one that restarts a pod says what that costs.
        let mut has_warned = false;
        for passage in in_part(Part::Fix) {
            cards.extend(writer.confirmation(passage));
            cards.push(writer.card(passage, passage.restarts && !has_warned));
            has_warned |= passage.restarts;
        }
        for (index, anchor) in [(0, "check"), (check_count, "fix")] {
            if let Some(card) = cards.get_mut(index) {
                card.anchor = Some(anchor);
            }
        }

        let folds = folded.iter().map(|passage| writer.card(passage, passage.restarts)).collect();
        Steps { cards, folds, runbook: Some(self.name), ..Steps::default() }
    }

    /// The step for one ingester that is down, for a finding that has no runbook.
    pub(crate) fn step_to_bring_back(pod: &str) -> DiagnosticStep {
        let passages = &Self::for_dead_ingesters().passages;
        let Some(passage) = passages.iter().find(|passage| passage.case == Some(Case::Down)) else {
            return DiagnosticStep::default();
        };
        let title = fill_template(passage.title, |_| Some(pod.to_owned()));

        passage.lines.iter().fold(DiagnosticStep::in_words(title), |step, line| match line {
            Line::Run { command, .. } => step.then(command.clone().with_pod(pod)),
            _ => step,
        })
    }
}

struct Writer<'e> {
    evidence: &'e Evidence,
    environment: Environment,
    /// Whether nothing shows the platform, so that the commands are for the most common one.
    assumes_kubernetes: bool,
    /// Only the first command that goes through the API server says what to do if that way is blocked.
    has_named_detour: Cell<bool>,
}

impl<'e> Writer<'e> {
    fn new(evidence: &'e Evidence) -> Self {
        let mut environment = evidence.environment.clone();
        // The commands for an address work without a platform.
        let assumes_kubernetes = environment.runtime.is_none() && evidence.pod_address.is_none();
        if assumes_kubernetes {
            environment.runtime = Some(Runtime::Kubernetes);
        }
        Self { evidence, environment, assumes_kubernetes, has_named_detour: Cell::new(false) }
    }

    fn applies(&self, passage: &Passage) -> bool {
        let platform = match self.environment.runtime {
            None | Some(Runtime::Kubernetes | Runtime::OpenShift) => Platform::Kubernetes,
            Some(_) => Platform::Other,
        };
        let Evidence { proven, ruled_out, followed, .. } = self.evidence;
        let is_proven = |case: Option<Case>| case.is_some_and(|case| proven.contains(&case));

        passage.platform.is_none_or(|only| only == platform)
            && passage.case.is_none_or(|case| !ruled_out.contains(&case))
            && (!passage.needs_proof || is_proven(passage.case))
            && passage.unless.iter().all(|case| !proven.contains(case))
            && passage.advice.is_none_or(|advice| !followed.contains(&advice))
    }

    fn card(&self, passage: &Passage, warns_of_restart: bool) -> StepCard {
        let is_done = passage.done_by.is_some_and(|output| self.evidence.given.contains(&output));
        let mut card = StepCard { title: self.fill(passage.title, passage), is_done, ..StepCard::default() };
        if is_done {
            return card;
        }

        card.anchor = (passage.case == Some(Case::Single)).then_some("single-process");
        card.note = self.fill(passage.note, passage);
        card.work.extend(passage.avoid.map(|warning| Work::Warning(self.fill(warning, passage))));
        if warns_of_restart {
            card.work.push(Work::Warning(format!("This change restarts Loki. {RESTART_COST}")));
        }
        if passage.case == Some(Case::Down) {
            let (own, others): (Vec<_>, Vec<_>) = self.pods(passage).partition(|pod| pod.step.is_some());
            card.work.extend(own.iter().take(MAX_PODS_WITH_COMMANDS).flat_map(|pod| &pod.step).map(to_work));
            if others.is_empty() && !own.is_empty() {
                card.note.clear();
                card.work.extend(self.pods_left_out(passage));
                return card;
            }
        }

        for line in &passage.lines {
            self.add_line(&mut card, line, passage);
        }
        if passage.case == Some(Case::Down) && !card.has_command() {
            // Words stand in for the commands, and say the same as the note.
            card.note.clear();
        }
        card.work.extend(self.pods_left_out(passage));
        card.work.extend(self.detour(passage));
        card.takes_output = passage.takes_output && card.has_command();
        card.takes_new_ring = passage.takes_new_ring;
        card
    }

    fn detour(&self, passage: &Passage) -> Option<Work> {
        if self.has_named_detour.get() {
            return None;
        }
        let detour = passage.lines.iter().find_map(|line| match line {
            Line::Run { command, subject, .. } => {
                self.aim(command, *subject, passage)[0].detour(&self.environment)
            }
            _ => None,
        })?;
        self.has_named_detour.set(true);
        Some(Work::Words(detour))
    }

    fn pods_left_out(&self, passage: &Passage) -> Option<Work> {
        let is_for_each =
            |line: &Line| matches!(line, Line::Run { subject, .. } if *subject != Subject::Reporter);
        if !passage.lines.iter().any(is_for_each) {
            return None;
        }

        let (own, others): (Vec<_>, Vec<_>) =
            self.pods(passage).partition(|pod| passage.case == Some(Case::Down) && pod.step.is_some());
        let left_out =
            own.iter().skip(MAX_PODS_WITH_COMMANDS).chain(others.iter().skip(MAX_PODS_WITH_COMMANDS));
        let names: Vec<_> = left_out.map(|pod| &*pod.name).collect();

        (!names.is_empty()).then(|| {
            Work::Words(format!("Do the same for {}.", format_short_list(&names, MAX_NAMES_IN_TEXT)))
        })
    }

    /// A pod list shows that a pod was scaled away, but not that someone meant to do that.
    fn confirmation(&self, passage: &Passage) -> Option<StepCard> {
        let mut gone = self.evidence.affected.iter().filter(|pod| pod.is_gone);
        let NextStep { what, command } =
            gone.find_map(|pod| pod.step.clone()).filter(|_| passage.case == Some(Case::Gone))?;

        Some(StepCard {
            title: what,
            note: "If it wasn’t, scale it up again: the volumes may hold logs that weren’t flushed."
                .to_owned(),
            work: command.map(|command| Work::Command { lead: String::new(), command }).into_iter().collect(),
            ..StepCard::default()
        })
    }

    fn add_line(&self, card: &mut StepCard, line: &Line, passage: &Passage) {
        let commands = match line {
            Line::Words(words) => return card.work.push(Work::Words(self.fill(words, passage))),
            Line::Hint(hint) => return card.work.push(Work::Hint((*hint).to_owned())),
            Line::Link { title, address } => {
                return card
                    .work
                    .push(Work::Link { title: curl_quotes(title), address: (*address).to_owned() });
            }
            Line::Shell(command) => vec![(*command).to_owned()],
            Line::Kubectl(arguments) => Vec::from_iter(self.environment.kubectl(arguments)),
            Line::Run { command, subject, pipe } => {
                let commands = self.aim(command, *subject, passage).into_iter();
                commands.filter_map(|it| Some(it.render(&self.environment)? + pipe)).collect()
            }
        };

        for line in &commands {
            match card.work.last_mut() {
                Some(Work::Command { lead, command }) if lead.is_empty() => {
                    // Each host runs the same unit.
                    if command.lines().all(|earlier| earlier != line) {
                        command.extend(["\n", line]);
                    }
                }
                _ => card.work.push(Work::Command { lead: String::new(), command: line.clone() }),
            }
        }
        if let Line::Run { command, subject, pipe } = line {
            if commands.is_empty() {
                card.work
                    .extend(command.action.in_words().map(|it| Work::Words(format!("{}.", capitalize(it)))));
            } else if self.assumes_kubernetes && passage.done_by == Some(Output::Ring) {
                let plain = self.aim(command, *subject, passage)[0].render(&self.evidence.environment);
                let lead = "Without Kubernetes:".to_owned();
                card.has_alternative = true;
                card.work.extend(plain.map(|it| Work::Command { lead, command: it + pipe }));
            }
        }
    }

    /// The command for each pod that it is about.
    fn aim(&self, command: &Command, subject: Subject, passage: &Passage) -> Vec<Command> {
        let Evidence { pod, pod_address, peer, join_name, .. } = self.evidence;
        let mut command = command.clone();
        if let Some(pod) = pod.as_ref().filter(|_| subject != Subject::Affected) {
            command = command.with_pod(pod);
        }

        let address = match command.action {
            _ if subject == Subject::Affected => None,
            Action::Ring | Action::Forget | Action::Config | Action::Ready | Action::Stores => {
                pod_address.as_ref()
            }
            Action::ResolveJoinName => join_name.as_ref(),
            Action::FindAddress => peer.address.as_ref(),
            // A line about gossip may name the DNS server.
            Action::ConnectFromPod if command.port().is_none_or(|port| Some(port) == peer.port) => {
                command = command.with_port(peer.port);
                peer.address.as_ref()
            }
            _ => None,
        };
        if let Some(address) = address {
            command = command.with_address(address);
        }

        let pods = self.pods(passage).filter(|pod| passage.case != Some(Case::Down) || pod.step.is_none());
        let aimed = pods.take(MAX_PODS_WITH_COMMANDS).filter_map(|pod| match subject {
            Subject::Reporter => None,
            Subject::Affected => Some(command.clone().with_pod(&pod.name)),
            Subject::Gone => Some(command.clone().with_instance(&pod.name)),
        });
        let aimed: Vec<_> = aimed.collect();
        if aimed.is_empty() { vec![command] } else { aimed }
    }

    /// Only a pod that is known to be scaled away is named for forgetting.
    fn pods(&self, passage: &Passage) -> impl Iterator<Item = &'e AffectedPod> {
        self.evidence.affected.iter().filter(|pod| match passage.case {
            Some(Case::Gone) => pod.is_gone,
            Some(Case::Memory) => pod.ran_out_of_memory,
            Some(Case::Outdated) => pod.is_outdated,
            Some(_) => !pod.is_gone,
            None => true,
        })
    }

    fn fill(&self, text: &str, passage: &Passage) -> String {
        fill_template(&curl_quotes(text), |placeholder| {
            let (word, otherwise) = placeholder.split_once('|')?;
            let mut names: Vec<_> = match word {
                "POD" => self.evidence.pod.iter().map(String::as_str).collect(),
                "ADDRESS" => self.evidence.peer.address.iter().map(String::as_str).collect(),
                _ => self.pods(passage).map(|pod| &*pod.name).collect(),
            };
            names.retain(|name| !PLACEHOLDERS.contains(name));

            Some(if names.is_empty() {
                otherwise.to_owned()
            } else {
                format_short_list(&names, MAX_NAMES_IN_TEXT)
            })
        })
    }
}

fn to_work(NextStep { what, command }: &NextStep) -> Work {
    match command {
        Some(command) => Work::Command { lead: format!("{what}."), command: command.clone() },
        None => Work::Words(format!("{what}.")),
    }
}

/// The file has the quotes of a keyboard, which code keeps.
fn curl_quotes(text: &str) -> String {
    let (mut is_code, mut is_quote) = (false, false);
    let curl = |c| {
        is_code ^= c == '`';
        is_quote ^= c == '"' && !is_code;
        match c {
            '\'' if !is_code => '’',
            '"' if !is_code => {
                if is_quote {
                    '“'
                } else {
                    '”'
                }
            }
            _ => c,
        }
    };
    text.chars().map(curl).collect()
}
