//! A page for each error that people search for. The catalogue supplies its rating and related messages, and
//! `content/errors.md` its steps and its figure.

pub(super) mod cards;
pub(super) mod index;
pub(super) mod prose;

use std::collections::BTreeMap;

use maud::{Markup, html};
use prose::{inline, message_text, rating_badge};
use ringside_doctor::logs::catalogue::{Catalogue, CatalogueEntry};
use ringside_doctor::runbook::Runbook;

use super::glossary::legend_popover;
use super::html::{anchor_id, heading_text, render_inline, render_plain};
use super::lesson::Lesson;
use super::lesson::explainer::Explainer;
use super::lesson::scene::{LessonScene, figure_element};
use super::moved;
use super::page_layout::{PageHead, PageLayout};
use super::source::{BlockKind, LessonSource, LessonStep, split_key_value, texts};
use crate::pictures::find_quote;

const MAX_REPORTS: usize = 4;
const ABOUT: &str = "Related messages, the lesson, and others who met it.";

#[derive(Debug)]
pub(super) struct ErrorPage {
    name: String,
    /// The error as people search for it.
    message: String,
    /// The heading under which the index lists it.
    group: String,
    /// The entry that the page is about, and then its other wordings and companions.
    entries: Vec<&'static CatalogueEntry>,
    /// What the error comes down to, in a sentence.
    summary: String,
    meaning: Markup,
    runbook: &'static Runbook,
    /// The name of the lesson that explains the background.
    lesson: String,
    /// The wide diagram below the steps, or else the one beside the heading. A fault that the simulator lacks
    /// has neither.
    below: Option<Markup>,
    beside: Option<Markup>,
    /// The script that runs the diagram.
    script: &'static str,
}

/// The address of a page that the catalogue names, from `learn/`. An essay may have taken its place.
pub(super) fn address_of(page: &str) -> String {
    let address = format!("../errors/{page}.html");
    moved::new_address(&address).map_or(address, str::to_owned)
}

/// Builds the pages of `content/errors.md`, which must be those that the catalogue names.
pub(super) fn build_pages(source: &LessonSource) -> Result<Vec<ErrorPage>, String> {
    let has_moved = |name: &str| moved::new_address(&format!("../errors/{name}.html")).is_some();
    let build =
        |step: &LessonStep| ErrorPage::build(step).map_err(|error| format!("\"{}\": {error}", step.heading));
    let steps = source.steps.iter().filter(|step| !has_moved(&anchor_id(&step.heading)));
    let pages = steps.map(build).collect::<Result<Vec<_>, _>>()?;

    let is_missing = |name: &str| !has_moved(name) && pages.iter().all(|page| page.name != name);
    match Catalogue::embedded().pages().find(|(name, _)| is_missing(name)) {
        Some((name, _)) => Err(format!("the catalogue names the page `{name}`, which is missing")),
        None => Ok(pages),
    }
}

impl ErrorPage {
    fn build(step: &LessonStep) -> Result<Self, String> {
        let (name, catalogue) = (anchor_id(&step.heading), Catalogue::embedded());
        let (_, ids) =
            catalogue.pages().find(|(page, _)| *page == name).ok_or("`pages` in the catalogue lacks it")?;
        let head = step.block(BlockKind::Error).ok_or("it has no `error` block")?;
        let head = head.iter().map(|line| split_key_value(line)).collect::<Result<BTreeMap<_, _>, _>>()?;
        let field = |key: &str| {
            head.get(key).map(|value| (*value).to_owned()).ok_or(format!("it has no line `{key}: …`"))
        };
        let build_figure = |lines| {
            let scene = LessonScene::from_lines(lines)?;
            let note = match head.get("quote") {
                Some(text) => {
                    let quote = find_quote(scene.figure(), text);
                    html! { "In this cluster: " code { (quote.ok_or(format!("nothing in its figure says {text:?} by then"))?) } }
                }
                None => render_inline(&field("note")?),
            };
            let figure = figure_element(&scene.to_attributes());
            Ok::<_, String>(html! { (figure) p class="quote" { (note) } (legend_popover()) })
        };
        let explainer = step.block(BlockKind::Explainer);
        let build_explainer = |lines: &[String]| Explainer::parse(lines)?.to_html();
        let (below, beside) = match explainer {
            Some(lines) if head.contains_key("beside") => (None, Some(build_explainer(lines)?)),
            Some(lines) => (Some(build_explainer(&[lines, &["wide: yes".into()]].concat())?), None),
            None => (None, step.block(BlockKind::Figure).map(build_figure).transpose()?),
        };
        let entries: Vec<_> =
            ids.iter().filter_map(|id| Some(&catalogue.entries[catalogue.index_of(id)?])).collect();
        let text: String = texts(&step.parts).collect();
        Ok(Self {
            summary: field("summary")
                .unwrap_or_else(|_| format!("{}.", entries[0].title.trim_end_matches('.'))),
            message: heading_text(&step.heading).to_owned(),
            group: field("group")?,
            entries,
            meaning: render_plain(text.split_once("### Check").ok_or("it has no `### Check`")?.0),
            runbook: Runbook::find(&name).ok_or("it has no runbook")?,
            lesson: field("lesson")?,
            below,
            beside,
            script: if explainer.is_some() { "error-page.js" } else { "ringside.js" },
            name,
        })
    }

    pub(super) fn file_name(&self) -> String {
        format!("{}.html", self.name)
    }

    pub(super) fn render_page(&self, layout: &PageLayout, lessons: &[Lesson]) -> String {
        let entry = self.entries[0];
        let about =
            html! { div class="folded" { (self.related_messages()) (self.further_reading(lessons)) } };
        let main_html = html! {
            main class="lesson error-page" id="main" tabindex="-1" {
                div class="error-top" {
                    header {
                        p class="note" { a href={ "../learn/" (index::MESSAGES_FILE) } { "Errors" } " · " (self.group) }
                        h1 { (self.message) }
                        p class="lead" { (rating_badge(entry.verdict)) " " (inline(&self.summary)) }
                        div id="meaning" { (self.meaning) }
                    }
                    @if let Some(diagram) = &self.beside { div class="beside" { (diagram) } }
                }
                (cards::render(self.runbook, &cards::render_fold("About this message", ABOUT, &about)))
                @if let Some(diagram) = &self.below { (diagram) }
            }
        };
        let head = PageHead {
            file: &self.file_name(),
            title: &format!("{}: what it means in Loki, and how to fix it", self.message),
            description: &format!("{}. {}", entry.title.trim_end_matches('.'), entry.why).replace('`', ""),
            assets: &[self.script, "runbook.js"],
        };
        layout.render_page(&head, &main_html)
    }

    fn related_messages(&self) -> Markup {
        html! {
            @if self.entries.len() > 1 {
                section id="related" {
                    h3 { "Related messages" }
                    ul class="related" {
                        @for entry in &self.entries[1..] {
                            li {
                                a href={ "../learn/" (index::MESSAGES_FILE) "#" (entry.id.to_lowercase()) } { code { (message_text(entry)) } }
                                span class="note" { (inline(&entry.title)) }
                            }
                        }
                    }
                }
            }
        }
    }

    fn further_reading(&self, lessons: &[Lesson]) -> Markup {
        let heading =
            lessons.iter().find(|lesson| lesson.name == self.lesson).map_or("", |lesson| &lesson.heading);
        let report_name = |link: &str| {
            let [_, project, _, number] =
                link.strip_prefix("https://github.com/")?.split('/').collect::<Vec<_>>()[..]
            else {
                return None;
            };
            Some(format!("{project} #{}", number.split('#').next()?))
        };
        let reports: Vec<_> =
            self.entries[0].links.iter().filter_map(|link| Some((link, report_name(link)?))).collect();
        html! {
            footer {
                nav class="onward" aria-label="Further help" {
                    a href="../#/cluster" { span class="note" { "Not sure?" } " Paste your log" }
                    a href={ "../learn/" (self.lesson) ".html" } { span class="note" { "Lesson" } " " (render_inline(heading)) }
                }
                @if !reports.is_empty() {
                    p class="note reports" {
                        "Others who met it:"
                        @for (link, name) in reports.iter().take(MAX_REPORTS) { " " a href=(link) { (name) } }
                    }
                }
            }
        }
    }
}
