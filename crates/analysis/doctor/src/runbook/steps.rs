//! Steps as cards: what to do, why, and the commands to copy.

use ringside_cluster::command::Runtime;
use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Inline, Style};
use ringside_engine::base::text::join_sentences;
use ringside_finding::NextStep;

/// The platforms that a reader can choose from.
pub const PLATFORMS: [(Runtime, &str); 3] =
    [(Runtime::Kubernetes, "Kubernetes"), (Runtime::Docker, "Docker"), (Runtime::Systemd, "Hosts")];

/// The words that stand in a command for a name that no input gives.
pub const PLACEHOLDERS: [&str; 15] = [
    "NAMESPACE",
    "POD",
    "CONTAINER",
    "UNIT",
    "LOKI",
    "INGESTER",
    "INSTANCE",
    "SUSPECT",
    "SERVICE",
    "NAME",
    "ADDRESS",
    "HOST",
    "PORT",
    "CLAIM",
    "SIZE",
];

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Steps {
    /// The explanation of the headline, without what the cards say.
    pub reason: String,
    /// What to wait for. The cards are then for the case that it doesn't happen.
    pub wait: Option<Wait>,
    pub cards: Vec<StepCard>,
    /// Rarer cases, and what prevents the fault. Their notes say what is inside.
    pub folds: Vec<StepCard>,
    /// What not to do, unless a card says so.
    pub avoid: Option<String>,
    /// The name of the runbook that the cards are from.
    pub runbook: Option<&'static str>,
    /// A pod that would do for `POD`.
    pub likely_pod: Option<String>,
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
    /// Whether that output is a ring that takes the place of the earlier ones.
    pub takes_new_ring: bool,
    /// Whether that output was given.
    pub is_done: bool,
    /// Whether its commands are for different platforms, so that only one of them is run.
    pub has_alternative: bool,
    /// Its address on the error's page.
    pub anchor: Option<&'static str>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Work {
    /// It stands above the commands that it is about.
    Warning(String),
    /// One command on each line. `lead` may be empty.
    Command {
        lead: String,
        command: String,
    },
    Words(String),
    /// How to read the command's output without Ringside.
    Hint(String),
    /// `address` leads from the root of the site.
    Link {
        title: String,
        address: String,
    },
}

impl Wait {
    pub fn sentence(&self) -> String {
        match self {
            Self::Until(what) => format!("Wait until {what}."),
            Self::Sentence(sentence) => sentence.clone(),
        }
    }
}

impl StepCard {
    pub fn commands(&self) -> impl Iterator<Item = &str> {
        self.work.iter().flat_map(|work| match work {
            Work::Command { command, .. } => command.lines(),
            _ => "".lines(),
        })
    }

    pub fn has_command(&self) -> bool {
        self.commands().next().is_some()
    }

    pub fn has_warning(&self) -> bool {
        self.work.iter().any(|work| matches!(work, Work::Warning(_)))
    }

    /// As one paragraph, with its commands in backticks.
    pub(crate) fn to_text(&self) -> String {
        let work = self.work.iter().map(|work| match work {
            Work::Warning(words) | Work::Words(words) => words.clone(),
            Work::Command { lead, command } => {
                join_sentences([&**lead, &format!("`{}`", command.replace('\n', "` `"))])
            }
            Work::Hint(_) | Work::Link { .. } => String::new(),
        });
        let parts: Vec<_> = [format!("{}:", self.title), self.note.clone()].into_iter().chain(work).collect();

        join_sentences(parts.iter().map(String::as_str))
    }

    /// Its commands stand apart, so its warning comes before all of them.
    pub(crate) fn to_next_step(&self) -> NextStep {
        let commands: Vec<_> = self.commands().collect();
        if let (true, [kubectl, plain]) = (self.has_alternative, &commands[..]) {
            let what =
                format!("{}: {} Without Kubernetes, run `{plain}`. On Kubernetes", self.title, self.note);
            return NextStep { what, command: Some((*kubectl).to_owned()) };
        }

        let words = self.work.iter().map(|work| match work {
            Work::Warning(words) | Work::Command { lead: words, .. } => &**words,
            Work::Words(words) if !self.has_command() => words,
            _ => "",
        });
        let title = format!("{}:", self.title);
        let what = join_sentences([&*title, &self.note].into_iter().chain(words));

        NextStep {
            what: what.trim_end_matches(['.', ':']).to_owned(),
            command: (!commands.is_empty()).then(|| commands.join("; ")),
        }
    }

    fn add_to(&self, document: &mut Document, role: BlockRole) {
        document.add_prose(role, &[Inline::styled(Style::Strong, &self.title)]);
        document.add_paragraph(&self.note);
        for work in &self.work {
            match work {
                Work::Warning(words) | Work::Words(words) | Work::Hint(words) => {
                    document.add_paragraph(words)
                }
                Work::Command { lead, command } => {
                    document.add_paragraph(lead);
                    document.add_listing("sh", command);
                }
                Work::Link { .. } => {}
            }
        }
    }
}

impl Steps {
    pub fn is_empty(&self) -> bool {
        self.wait.is_none() && self.cards.is_empty() && self.avoid.is_none()
    }

    pub fn open_cards(&self) -> impl Iterator<Item = &StepCard> {
        self.cards.iter().filter(|card| !card.is_done)
    }

    /// The index of the card to show if there is room for only one. That mustn't hide the first warning.
    pub fn lead(&self) -> Option<usize> {
        let first = self.cards.iter().position(|card| !card.is_done)?;
        // Until the first step is done, it is too early for a fix.
        let warned =
            self.cards.iter().skip(first).take(2).position(StepCard::has_warning).filter(|_| first > 0);

        Some(first + warned.unwrap_or(0))
    }

    /// The first step and the others, each as a paragraph.
    pub(crate) fn to_check_and_fix(&self) -> (String, String) {
        let mut texts = self.open_cards().chain(&self.folds).map(StepCard::to_text);
        let check = texts.next().unwrap_or_default();

        (check, texts.collect::<Vec<_>>().join(" "))
    }

    /// The words that the user still has to replace.
    pub fn placeholders(&self) -> Vec<&'static str> {
        let commands = self.open_cards().chain(&self.folds).flat_map(StepCard::commands);
        let words: Vec<_> =
            commands.flat_map(|it| it.split(|c: char| !c.is_alphanumeric() && c != '_')).collect();

        PLACEHOLDERS.into_iter().filter(|name| words.contains(name)).collect()
    }

    /// As Markdown, with a box to tick for each card that isn't done.
    pub fn to_checklist(&self, headline: &str) -> String {
        let mut document = Document::default();
        document.add_prose(BlockRole::Plain, &[Inline::Literal(Style::Strong.span(headline))]);
        if let Some(wait) = &self.wait {
            document.add_prose(BlockRole::Task, &[Inline::words(&wait.sentence())]);
        }
        document.add_paragraph(self.avoid.as_deref().unwrap_or_default());

        self.open_cards().for_each(|card| card.add_to(&mut document, BlockRole::Task));
        self.folds.iter().for_each(|fold| fold.add_to(&mut document, BlockRole::Plain));
        document.to_markdown()
    }
}
