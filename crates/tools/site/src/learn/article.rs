//! Renders a page of plain sections: `content/about.md` and `content/alerts.md`.

use maud::{PreEscaped, html};

use super::lesson::steps::StepRenderer;
use super::page_layout::{PageHead, PageLayout};
use super::source::LessonSource;

pub(super) fn render_page(layout: &PageLayout, name: &str, source: &LessonSource) -> Result<String, String> {
    let source_text = match &layout.addresses().repository {
        Some(repository) => html! { "The source is at " a href=(repository) { (repository) } "." }.0,
        None => {
            "This copy of the site doesn’t link to its source repository. Ask the people who host it for the URL."
                .to_owned()
        }
    };
    let mut renderer = StepRenderer::default();
    let main_html = html! {
        main class="lesson" id="main" tabindex="-1" {
            header { h1 { (source.required_field("heading")?) } (renderer.render_intro(&source.intro)?) }
            (PreEscaped(renderer.render_steps(&source.steps)?.0.replace("{=source}", &source_text)))
        }
    };
    let (title, description) = (source.required_field("title")?, source.required_field("description")?);
    Ok(layout.render_page(
        &PageHead { file: &format!("{name}.html"), title, description, assets: &["ringside.js", "copy.js"] },
        &main_html,
    ))
}
