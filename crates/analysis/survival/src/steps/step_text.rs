//! A step as the reader gets it, on the page and in a document. Text between backticks is code.

use ringside_cluster::facts::ResourceNames;
use ringside_engine::base::document::{BlockRole, DocumentWriter, Inline, Markdown, Style};

#[derive(Debug, Default)]
pub struct StepText {
    pub title: String,
    pub reason: String,
    pub caveats: Vec<Caveat>,
    /// What it costs while it runs.
    pub cost: &'static str,
    pub pastes: Vec<Paste>,
    pub check: Option<Check>,
    /// What comes between it and the next step.
    pub pauses: Vec<Pause>,
}

/// It only concerns some readers, so the page folds it.
#[derive(Debug)]
pub struct Caveat {
    pub question: &'static str,
    pub answer: String,
}

#[derive(Debug)]
pub struct Paste {
    pub place: String,
    pub language: &'static str,
    pub text: String,
}

#[derive(Debug)]
pub struct Check {
    /// What follows "It worked if".
    pub sign: String,
    pub command: Option<String>,
    /// What follows "If not,".
    pub remedy: String,
}

#[derive(Debug)]
pub struct Pause {
    pub heading: String,
    pub reason: String,
    /// For the reader who ends here.
    pub pastes: Vec<Paste>,
}

/// Replaces the placeholders for which the reader's files have a name.
pub fn fill_in_names(steps: &mut [StepText], names: &ResourceNames) {
    // A folder of the reader's may have the bare word.
    let mut replacements = Vec::new();
    if let Some(name) = &names.namespace {
        replacements.push(("-n NAMESPACE", format!("-n {name}")));
        replacements.push(("/namespaces/NAMESPACE", format!("/namespaces/{name}")));
        replacements.push(("namespace: NAMESPACE", format!("namespace: \"{name}\"")));
    }
    for (placeholder, name) in [
        ("YOUR_WORKLOAD", &names.workload),
        ("YOUR_RELEASE", &names.release),
        ("YOUR_APPLICATION", &names.release),
        ("YOUR_OBJECTNS", &names.release_namespace),
    ] {
        replacements.extend(name.clone().map(|name| (placeholder, name)));
    }

    for step in steps {
        let mut texts = vec![&mut step.reason];
        texts.extend(step.caveats.iter_mut().map(|caveat| &mut caveat.answer));
        texts.extend(step.pastes.iter_mut().map(|paste| &mut paste.text));
        if let Some(check) = &mut step.check {
            texts.push(&mut check.remedy);
            texts.extend(&mut check.command);
        }
        for text in texts {
            for (placeholder, name) in &replacements {
                *text = text.replace(placeholder, name);
            }
        }
    }
}

impl Caveat {
    pub fn new(question: &'static str, answer: impl Into<String>) -> Self {
        Self { question, answer: answer.into() }
    }
}

impl Paste {
    pub fn yaml(place: impl Into<String>, text: &str) -> Self {
        Self { place: place.into(), language: "yaml", text: text.trim_end().to_owned() }
    }

    pub fn shell(place: impl Into<String>, text: impl Into<String>) -> Self {
        Self { place: place.into(), language: "sh", text: text.into() }
    }

    pub fn command(text: impl Into<String>) -> Self {
        Self::shell("Run in your terminal", text)
    }

    fn add_to(&self, document: &mut impl DocumentWriter) {
        document.add_paragraph(&format!("{}:", self.place));
        document.add_listing(self.language, &self.text);
    }
}

impl Check {
    pub fn new(sign: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { sign: sign.into(), command: None, remedy: remedy.into() }
    }

    pub fn with(self, command: impl Into<String>) -> Self {
        Self { command: Some(command.into()), ..self }
    }
}

impl Pause {
    pub fn new(heading: impl Into<String>, reason: impl Into<String>) -> Self {
        Self { heading: heading.into(), reason: reason.into(), pastes: Vec::new() }
    }
}

impl StepText {
    pub fn new(title: impl Into<String>, reason: impl Into<String>) -> Self {
        Self { title: title.into(), reason: reason.into(), ..Self::default() }
    }

    /// An indent would keep the shell from finding the end of a here-document, so nothing is nested in a list.
    pub fn add_to(&self, document: &mut impl DocumentWriter, number: usize) {
        document.add_prose(BlockRole::Subheading, &[Inline::words(&format!("{number}. {}", self.title))]);
        document.add_paragraph(&self.reason);
        if !self.cost.is_empty() {
            document.add_paragraph(&format!("{}.", self.cost));
        }
        for Caveat { question, answer } in &self.caveats {
            document.add_lead(BlockRole::Plain, Style::Faint, question, answer);
        }
        for paste in &self.pastes {
            paste.add_to(document);
        }
        if let Some(Check { sign, command, remedy }) = &self.check {
            document.add_lead(
                BlockRole::Task,
                Style::Strong,
                "It worked if",
                &format!("{sign}. If not, {remedy}."),
            );
            if let Some(command) = command {
                document.add_listing("sh", command);
            }
        }
        for Pause { heading, reason, pastes } in &self.pauses {
            document.add_lead(BlockRole::Plain, Style::Strong, &format!("{heading}."), reason);
            for paste in pastes {
                paste.add_to(document);
            }
        }
    }

    pub fn to_markdown(&self, number: usize) -> String {
        let mut markdown = Markdown::default();
        self.add_to(&mut markdown, number);
        markdown.text
    }
}
