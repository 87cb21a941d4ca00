//! A page for each error that people search for. What to check and how to fix it comes from the catalogue, so
//! that a page says what the doctor says. `content/errors.md` adds an introduction and a figure.

pub(super) mod index;
pub(super) mod prose;

use std::collections::BTreeMap;

use maud::{Markup, html};
use prose::{bullets, inline, message_text, paragraphs, rating_badge};
use ringside::base::text::join_sentences;
use ringside::doctor::logs::catalogue::{Catalogue, CatalogueEntry};

use super::glossary::legend_popover;
use super::html::{anchor_id, heading_text, render_inline, render_plain};
use super::lesson::Lesson;
use super::lesson::scene::{FigureAttributes, LessonScene, figure_element};
use super::page_layout::{PageHead, PageLayout};
use super::source::{BlockKind, LessonSource, LessonStep, split_key_value, texts};
use crate::pictures::find_quote;

const RING_COMMAND: &str = "kubectl get --raw \\\n  /api/v1/namespaces/loki/pods/POD:3100/proxy/ring |\n  jq -r '.shards[]? | .id + \" \" + .state + \" \" + .timestamp'";
const MAX_REPORTS: usize = 4;

#[derive(Debug)]
pub(super) struct ErrorPage {
    name: String,
    /// The error as people search for it.
    pub(super) message: String,
    /// The heading under which the index lists it.
    group: String,
    /// The entry that the page is about, and then its other wordings and companions.
    pub(super) entries: Vec<&'static CatalogueEntry>,
    /// What the error comes down to, in a sentence.
    summary: String,
    /// These two are Markdown.
    meaning: String,
    single_process: String,
    /// Whether the check needs the ring, so that the page begins with how to fetch it.
    needs_ring: bool,
    /// The name of the lesson that explains the background.
    lesson: String,
    /// Settings that fix it, as Markdown.
    example: String,
    /// The figure, and a line on how it relates to the error; `None` if the simulator lacks this fault.
    figure: Option<(FigureAttributes, Markup)>,
}

/// Builds the pages of `content/errors.md`, which must be those that the catalogue names.
pub(super) fn build_pages(source: &LessonSource) -> Result<Vec<ErrorPage>, String> {
    let build =
        |step: &LessonStep| ErrorPage::build(step).map_err(|error| format!("\"{}\": {error}", step.heading));
    let pages = source.steps.iter().map(build).collect::<Result<Vec<_>, _>>()?;
    match Catalogue::embedded().pages().find(|(name, _)| pages.iter().all(|page| page.name != *name)) {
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
            Ok::<_, String>((scene.to_attributes()?, note))
        };
        let text: String = texts(&step.parts).collect();
        let (text, example) = text.split_at(text.find("```yaml").unwrap_or(text.len()));
        let (meaning, single_process) = text
            .trim()
            .rsplit_once("\n\n")
            .ok_or("it needs a paragraph on its meaning, and one on a single process")?;
        let entries: Vec<_> =
            ids.iter().filter_map(|id| Some(&catalogue.entries[catalogue.index_of(id)?])).collect();
        Ok(Self {
            summary: field("summary")
                .unwrap_or_else(|_| format!("{}.", entries[0].title.trim_end_matches('.'))),
            message: heading_text(&step.heading).to_owned(),
            group: field("group")?,
            entries,
            meaning: meaning.to_owned(),
            single_process: single_process.to_owned(),
            needs_ring: head.contains_key("ring"),
            lesson: field("lesson")?,
            example: example.to_owned(),
            figure: step.block(BlockKind::Figure).map(build_figure).transpose()?,
            name,
        })
    }

    pub(super) fn file_name(&self) -> String {
        format!("{}.html", self.name)
    }

    pub(super) fn render_page(&self, layout: &PageLayout, lessons: &[Lesson]) -> String {
        let entry = self.entries[0];
        let fix = join_sentences([entry.fix.as_str()].into_iter().chain(entry.avoid.as_deref()));
        let main_html = html! {
            main class="lesson error-page" id="main" tabindex="-1" {
                header {
                    p class="note" { a href={ "../learn/" (index::MESSAGES_FILE) } { "Errors" } " · " (self.group) }
                    h1 { (self.message) }
                    p class="lead" { (rating_badge(entry.verdict)) " " (inline(&self.summary)) }
                }
                section id="meaning" { h2 { "What it means" } (render_plain(&self.meaning)) }
                section id="check" {
                    h2 { "What to check" }
                    @if self.needs_ring {
                        p { "Get the ring from the pod that logged the error:" }
                        pre { code class="language-sh" { (RING_COMMAND) } }
                    }
                    (paragraphs(&entry.check))
                }
                section id="fix" { h2 { "How to fix it" } (bullets(&fix)) (render_plain(&self.example)) }
                section id="single-process" { h2 { "If Loki is a single process" } (render_plain(&self.single_process)) }
                @if let Some((attributes, note)) = &self.figure {
                    div class="beside" { (figure_element(attributes)) p class="quote" { (note) } (legend_popover()) }
                }
                (self.related_messages())
                (self.further_reading(lessons))
            }
        };
        let head = PageHead {
            file: &self.file_name(),
            title: &format!("{}: what it means in Loki, and how to fix it", self.message),
            description: &format!("{}. {}", entry.title.trim_end_matches('.'), entry.why).replace('`', ""),
            scripts: &["ringside.js", "copy.js"],
        };
        layout.render_page(&head, &main_html)
    }

    fn related_messages(&self) -> Markup {
        html! {
            @if self.entries.len() > 1 {
                section id="related" {
                    h2 { "Related messages" }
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
