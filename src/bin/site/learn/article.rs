//! Renders a page of plain sections: `content/about.md` and `content/alerts.md`.

use maud::html;

use super::alerts;
use super::html::{anchor_id, heading_text, render_plain};
use super::page_layout::{PageHead, PageLayout};
use super::source::{BlockKind, ContentPart, LessonSource, texts};

pub(super) fn render_page(layout: &PageLayout, name: &str, source: &LessonSource) -> Result<String, String> {
    let source_text = match &layout.addresses().repository {
        Some(repository) => format!("The source is at <{repository}>."),
        None => {
            "This copy of the site doesn’t link to its source repository. Ask the people who host it for the URL."
                .to_owned()
        }
    };
    let render = |text: &str| render_plain(&text.replace("{=source}", &source_text));
    let main_html = html! {
        main class="lesson" id="main" tabindex="-1" {
            header {
                h1 { (source.required_field("heading")?) }
                @for part in &source.intro {
                    @match part {
                        ContentPart::Text(text) => (render(text)),
                        ContentPart::Block { kind: BlockKind::Alerts, .. } => (alerts::render_rules()),
                        ContentPart::Block { .. } => {}
                    }
                }
            }
            @for step in &source.steps {
                section class="lesson-step" id=(anchor_id(&step.heading)) {
                    h2 { (heading_text(&step.heading)) }
                    @for text in texts(&step.parts) { (render(text)) }
                }
            }
        }
    };
    let (title, description) = (source.required_field("title")?, source.required_field("description")?);
    Ok(layout.render_page(
        &PageHead { file: &format!("{name}.html"), title, description, assets: &["ringside.js", "copy.js"] },
        &main_html,
    ))
}
