//! Renders the page around a lesson's steps: its place among the lessons, and the way onward.

use maud::{Markup, html};

use super::Lesson;
use crate::learn::html::{anchor_id, heading_text, render_inline};
use crate::learn::moved::FIGURE_PREFIX;
use crate::learn::page_layout::{PageHead, PageLayout};
use crate::learn::path;

impl Lesson {
    pub(in crate::learn) fn render_page(&self, layout: &PageLayout) -> String {
        let position = path::position_of(&self.name);
        let main_html = html! {
            main class="lesson" id="main" tabindex="-1" data-lesson=(self.name) {
                header {
                    p class="note" {
                        a href="index.html" { "Learn" }
                        " · "
                        @if let Some(index) = position { (path::describe_place(index)) } @else { "Fix or set up" }
                    }
                    h1 { (render_inline(&self.heading)) }
                    (self.forwarding_links())
                    (self.intro_html)
                    (self.contents())
                }
                (self.steps_html)
                footer {
                    p class="take-home" { (render_inline(&self.takeaway)) }
                    p class="note" {
                        "Applies to " (render_inline(&self.loki_versions)) ". "
                        a href="words.html#the-picture" { "How to read a figure" }
                    }
                    @if let Some(index) = position { (path::render_onward(index)) }
                }
            }
        };
        let mut assets = Vec::new();
        if main_html.0.contains("<ringside-figure") {
            assets.push("ringside.js");
        }
        assets.extend(["lesson.js", "copy.js"]);
        if main_html.0.contains("class=\"language-sh") {
            // `copy.js` rewrites a command that has the site's address, so the fields are added afterwards.
            assets.push("lesson-commands.js");
        }
        if main_html.0.contains("class=\"story") {
            assets.push("story.css");
        }
        if main_html.0.contains("class=\"runbook") {
            assets.push("runbook.js");
        }
        if main_html.0.contains("class=\"query-line") {
            assets.push("query-line.css");
        }
        let head = PageHead {
            file: &self.file_name(),
            title: &self.title,
            description: &self.description,
            assets: &assets,
        };
        layout.render_page(&head, &main_html)
    }

    fn contents(&self) -> Markup {
        html! {
            nav aria-label="Contents" {
                details class="box" {
                    summary { "Contents" }
                    ol {
                        @for heading in &self.step_headings {
                            li { a href={ "#" (anchor_id(heading)) } { (render_inline(heading_text(heading))) } }
                        }
                    }
                }
            }
        }
    }

    /// `anchors.js` follows the one that the address names.
    fn forwarding_links(&self) -> Markup {
        html! {
            @for (name, page) in &self.moved {
                @match name.strip_prefix(FIGURE_PREFIX) {
                    Some(figure) => a data-figure=(figure) href=(page) hidden {},
                    None => a id=(name) data-moved href={ (page) "#" (name) } hidden {},
                }
            }
        }
    }
}
