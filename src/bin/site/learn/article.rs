//! Renders a page of plain sections: `content/about.md` and `content/alerts.md`.

use maud::html;

use super::alerts;
use super::html::{anchor_id, heading_text, render_plain};
use super::page_layout::{PageHead, PageLayout};
use super::source::{BlockKind, ContentPart, LessonSource, texts};

pub(super) fn render_page(layout: &PageLayout, name: &str, source: &LessonSource) -> Result<String, String> {
    let addresses = layout.addresses();
    let source_text = match &addresses.repository {
        Some(repository) => format!("The source is at <{repository}>."),
        None => {
            "This copy of the site doesn’t link to its source repository. Ask the people who host it for the URL."
                .to_owned()
        }
    };
    let render = |text: &str| {
        let text = text.replace("{=source}", &source_text);
        let hint = |address: &Option<String>, hint| if address.is_some() { "" } else { hint };
        let text = text
            .replace("{=site hint}", hint(&addresses.site, "Replace `SITE` with the address of this site."));
        let text = text.replace(
            "{=repository hint}",
            hint(&addresses.repository, "Replace `REPOSITORY` with the address of [the source](#source)."),
        );
        let text = text.replace("{=repository}", addresses.repository.as_deref().unwrap_or("REPOSITORY"));
        render_plain(&text.replace("{=site}", addresses.site_root().as_deref().unwrap_or("SITE/")))
    };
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
        &PageHead { file: &format!("{name}.html"), title, description, scripts: &["ringside.js", "copy.js"] },
        &main_html,
    ))
}
