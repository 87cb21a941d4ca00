//! A step as the reader gets it, on the page and in a document. Text between backticks is code.

use maud::{Markup, html};
use ringside_cluster::facts::ResourceNames;
use ringside_engine::base::document::{BlockRole, DocumentWriter, Inline, Style};

use crate::notes::text;

#[derive(Debug, Default)]
pub(super) struct StepText {
    pub(super) title: String,
    pub(super) reason: String,
    pub(super) caveats: Vec<Caveat>,
    /// What it costs while it runs.
    pub(super) cost: &'static str,
    pub(super) pastes: Vec<Paste>,
    pub(super) check: Option<Check>,
    /// What comes between it and the next step.
    pub(super) pauses: Vec<Pause>,
}

/// It only concerns some readers, so the page folds it.
#[derive(Debug)]
pub(super) struct Caveat {
    pub(super) question: &'static str,
    pub(super) answer: String,
}

#[derive(Debug)]
pub(super) struct Paste {
    pub(super) place: String,
    pub(super) language: &'static str,
    pub(super) text: String,
}

#[derive(Debug)]
pub(super) struct Check {
    /// What follows "It worked if".
    pub(super) sign: String,
    pub(super) command: Option<String>,
    /// What follows "If not,".
    pub(super) remedy: String,
}

#[derive(Debug)]
pub(super) struct Pause {
    pub(super) heading: String,
    pub(super) reason: String,
    /// For the reader who ends here.
    pub(super) pastes: Vec<Paste>,
}

/// Replaces the placeholders for which the reader's files have a name.
pub(super) fn fill_in_names(steps: &mut [StepText], names: &ResourceNames) {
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
    pub(super) fn new(question: &'static str, answer: impl Into<String>) -> Self {
        Self { question, answer: answer.into() }
    }
}

impl Paste {
    pub(super) fn yaml(place: impl Into<String>, text: &str) -> Self {
        Self { place: place.into(), language: "yaml", text: text.trim_end().to_owned() }
    }

    pub(super) fn shell(place: impl Into<String>, text: impl Into<String>) -> Self {
        Self { place: place.into(), language: "sh", text: text.into() }
    }

    pub(super) fn command(text: impl Into<String>) -> Self {
        Self::shell("Run in your terminal", text)
    }

    fn add_to(&self, document: &mut impl DocumentWriter) {
        document.add_paragraph(&format!("{}:", self.place));
        document.add_listing(self.language, &self.text);
    }

    fn render(&self, copy: &Markup) -> Markup {
        html! {
            div class="paste" { p { (text(&self.place)) } (copy) pre class=(self.language) tabindex="0" { (self.text) } }
        }
    }
}

impl Check {
    pub(super) fn new(sign: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { sign: sign.into(), command: None, remedy: remedy.into() }
    }

    pub(super) fn with(self, command: impl Into<String>) -> Self {
        Self { command: Some(command.into()), ..self }
    }
}

impl Pause {
    pub(super) fn new(heading: impl Into<String>, reason: impl Into<String>) -> Self {
        Self { heading: heading.into(), reason: reason.into(), pastes: Vec::new() }
    }
}

impl StepText {
    pub(super) fn new(title: impl Into<String>, reason: impl Into<String>) -> Self {
        Self { title: title.into(), reason: reason.into(), ..Self::default() }
    }

    /// An indent would keep the shell from finding the end of a here-document, so nothing is nested in a list.
    pub(super) fn add_to(&self, document: &mut impl DocumentWriter, number: usize) {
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

    #[cfg(test)]
    pub(super) fn to_markdown(&self, number: usize) -> String {
        let mut markdown = ringside_engine::base::document::Markdown::default();
        self.add_to(&mut markdown, number);
        markdown.text
    }

    pub(super) fn render(&self) -> Markup {
        let copy = html! { button type="button" class="line copy" aria-live="polite" { "Copy" } };
        html! {
            li {
                div class="reason" {
                    h3 { (self.title) }
                    p { (text(&self.reason)) }
                    @for Caveat { question, answer } in &self.caveats {
                        details { summary { (question) } p { (text(answer)) } }
                    }
                    @if !self.cost.is_empty() { p class="cost" { (self.cost) } }
                }
                div class="work" {
                    @for paste in &self.pastes { (paste.render(&copy)) }
                    @if let Some(Check { sign, command, remedy }) = &self.check {
                        div class="check" {
                            p { strong { "It worked if" } " " (text(sign)) "." }
                            @if let Some(command) = command { div { pre tabindex="0" { (command) } (copy) } }
                            p { "If not, " (text(remedy)) "." }
                        }
                    }
                }
                @for Pause { heading, reason, pastes } in &self.pauses {
                    p class="pause" { strong { (heading) "." } " " (text(reason)) }
                    @if !pastes.is_empty() {
                        div class="work" { @for paste in pastes { (paste.render(&copy)) } }
                    }
                }
            }
        }
    }
}
