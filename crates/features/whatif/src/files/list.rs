//! The list of files with the reason for each, and the questions that take the place of the table.

use maud::{Markup, html};
use ringside_engine::base::text::{format_short_list, plural_without_separators as plural};

use super::tab::{KeptInstallation, TabFiles};
use crate::WhatIfQuery;
use crate::cluster::open::describe_setting;
use crate::cluster::reading::ClusterReading;
use crate::cluster::strip::describe_value;
use crate::notes::text;
use crate::survives::SURVIVES;

fn list_names(installation: &KeptInstallation) -> String {
    let names: Vec<_> = installation.files.iter().map(|file| file.name.clone()).collect();
    if names.len() > 3 { format_short_list(&names, 2) } else { names.join(", ") }
}

pub(super) fn render_button(tab: &TabFiles) -> Markup {
    let skipped = tab.unused.len() + tab.unopened.len() + tab.other_count;
    html! {
        span { (tab.current().map(list_names).unwrap_or_default()) }
        @if skipped > 0 { small { "· " (skipped) " skipped" } }
    }
}

fn render_row(class: &str, name: &str, status: &str, action: &Markup) -> Markup {
    html! { li class=(class) { bdi { (name) } span { (text(status)) } (action) } }
}

/// `unread` names what could change the answer, although the reader of the files didn't use it.
pub(super) fn render_list(tab: &TabFiles, unread: &[String]) -> Markup {
    const UNREAD: &str = "Not read: it could change the answer";

    let none = html! {};
    let Some(KeptInstallation { files, question, .. }) = tab.current() else { return none };
    let is_given = |name: &str| files.iter().any(|file| file.name == name);
    html! {
        @for file in files {
            @let remove = html! {
                button type="button" class="line" name="remove" value=(file.name) aria-label={ "Remove " (file.name) } { "Remove" }
            };
            @match question {
                Some(question) if question.path == file.name => (render_row("needed", &file.name, &question.status, &remove)),
                _ if unread.contains(&file.name) => (render_row("needed", &file.name, UNREAD, &remove)),
                _ => (render_row("used", &file.name, &format!("Used: {}", file.reason), &remove)),
            }
        }
        @if let Some(question) = question.as_ref().filter(|question| !is_given(&question.path)) {
            (render_row("needed", &question.path, &question.status, &none))
        }
        @for name in unread.iter().filter(|name| !is_given(name)) { (render_row("needed", name, UNREAD, &none)) }
        @for (index, other) in tab.installations.iter().enumerate().filter(|(index, _)| Some(*index) != tab.chosen) {
            @let switch = html! {
                button type="button" class="line" name="choose" value=(index) aria-label={ "Switch to " (other.name) } { "Switch" }
            };
            (render_row("skipped", &other.name, "Another installation", &switch))
        }
        @for name in &tab.unused { (render_row("skipped", name, "Skipped: nothing mounts or names it", &none)) }
        @for name in &tab.unopened { (render_row("skipped", name, "Not read: too large, or can’t be opened", &none)) }
        @if let [name] = &tab.others[..] {
            (render_row("skipped", name, "Skipped: it doesn’t set up Loki", &none))
        } @else if tab.other_count > 0 {
            @let names = html! {
                button type="button" class="line" name="show" aria-expanded="false" { "Show" }
                p { (tab.others.join(", ")) @if tab.other_count > tab.others.len() { ", …" } }
            };
            (render_row("skipped", &plural(tab.other_count, "other file"), "Skipped: they don’t set up Loki", &names))
        }
    }
}

pub(super) fn render_command(command: Option<&str>) -> Markup {
    html! {
        @if let Some(command) = command {
            code { (command) }
            button type="button" class="line" data-copy=(command) aria-live="polite" { "Copy" }
        }
    }
}

pub(super) fn render_question(headline: &str, detail: &str) -> Markup {
    html! { h1 tabindex="-1" { (text(headline)) } p class="lead" { (text(detail)) } }
}

pub(super) fn render_choice(tab: &TabFiles) -> Markup {
    let count = plural(tab.installations.len(), "installation");
    html! {
        (render_question("Which Loki do you mean?", &format!("These files describe {count}. You can switch later.")))
        ul {
            @for (index, installation) in tab.installations.iter().enumerate() {
                li {
                    strong { (installation.name) }
                    span { (summarize(installation).unwrap_or_default()) }
                    small { (list_names(installation)) }
                    button type="button" name="choose" value=(index) aria-label={ "Use this one: " (installation.name) } { "Use this one" }
                }
            }
        }
        button type="button" class="line" name="clear" { "Start over" }
    }
}

fn summarize(installation: &KeptInstallation) -> Option<String> {
    if let Some(question) = &installation.question {
        return Some(format!("Needs {}", question.command.as_ref().unwrap_or(&question.path)));
    }
    let mut query = WhatIfQuery::new(SURVIVES.name).ok()?;
    ClusterReading::of_files(&installation.texts()).ok()?.apply(&mut query, &[]).ok()?;

    let mut facts = vec![describe_value(&query, "chart"), describe_value(&query, "mode")];
    if query.cluster.ingesters.known().is_some() {
        facts.push(describe_setting("ingesters", query.text_value("ingesters")));
    }
    Some(facts.join(" · "))
}
