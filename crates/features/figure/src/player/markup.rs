//! The player's elements, which `public/scripts/player.js` fills and `style/pages/player.css` lays out.

/// What the site's pages put into the player, so that the tour's first step shows before any script has run. All are HTML.
#[derive(Debug, Default)]
pub struct PageParts<'a> {
    pub brand: &'a str,
    pub title: &'a str,
    pub tools: &'a str,
    pub headline: &'a str,
    pub caption: &'a str,
    pub below_caption: &'a str,
    pub picture: &'a str,
    pub verdicts: &'a str,
    pub button: &'a str,
}

const FIGURE_TOOLS: &str = r#"<a id="open" part="link" target="_blank" rel="noopener">Open in Ringside</a>"#;
const ENLARGE_BUTTON: &str =
    r#"<button type="button" id="enlarge" part="button"><span>Full window</span></button>"#;

/// Without `page`, it is for a figure. That has no heading and no landmark, because those belong to its host.
pub fn render_markup(page: Option<&PageParts<'_>>) -> String {
    let figure = PageParts { tools: FIGURE_TOOLS, ..PageParts::default() };
    let PageParts { brand, title, tools, headline, caption, below_caption, picture, verdicts, button } =
        page.unwrap_or(&figure);
    let (heading, enlarge) = if page.is_some() { ("h1", "") } else { ("p", ENLARGE_BUTTON) };
    format!(
        r#"<div id="bar">
<div id="name">{brand}<bdi id="title" part="title">{title}</bdi><bdi id="when"></bdi>
<button type="button" id="simulated" aria-expanded="false" aria-controls="notes"><span>simulated</span></button></div>
<div id="progress"><ol id="steps" aria-label="Steps"></ol><select id="choice" aria-label="Step"></select></div>
<div id="tools">{tools}</div>{enlarge}
</div>
<div id="notes" role="group" aria-label="About this simulation" tabindex="0" hidden></div>
<div id="stage" role="group" aria-label="This step">
<div id="words" part="caption" role="group" aria-label="Caption"><div><{heading} id="headline" class="headline">{headline}</{heading}><p id="caption" class="caption">{caption}</p>{below_caption}</div></div>
<div id="picture" part="picture">{picture}</div>
</div>
<button type="button" id="quotes" aria-expanded="false" aria-controls="notes" hidden></button>
<ul id="verdicts" part="verdicts" aria-label="What works">{verdicts}</ul>
<button type="button" id="back" part="button" aria-keyshortcuts="ArrowLeft" disabled>Back</button>
<button type="button" id="go" part="button" class="primary" aria-keyshortcuts="ArrowRight">{button}</button>
<p id="announcement" class="unseen" role="status"></p>
<p id="outcome" class="unseen" role="status"></p>"#
    )
}
