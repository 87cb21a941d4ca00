//! Renders the Embed page: a block beside its figure, and the ways to put that into other docs. `public/scripts/editor.js` runs it.

use std::path::Path;

use maud::{Markup, PreEscaped, html};

use crate::files_bar::file_buttons;
use crate::learn::page_layout::{PageHead, PageLayout, Section, SiteAddresses};
use crate::pack::{self, SiteError};

struct Template {
    name: &'static str,
    title: &'static str,
    detail: &'static str,
    sketch: &'static str,
}

const TEMPLATES: [Template; 6] = [
    Template {
        name: "incident",
        title: "An incident",
        detail: "step by step",
        sketch: r#"<g stroke-width="4"><circle cx="18" cy="20" r="8" stroke="var(--owner-1)"/><circle cx="42" cy="20" r="8" stroke="var(--owner-2)"/></g>
            <circle cx="66" cy="20" r="6" stroke="var(--bad)" stroke-dasharray="3 2"/><path d="M22 43h40" stroke="var(--line-strong)"/>
            <path d="M22 43h.1m13 0h.1m14 0h.1m13 0h.1" stroke="var(--ink)" stroke-width="6" stroke-linecap="round"/>"#,
    },
    Template {
        name: "tour",
        title: "A tour of your cluster",
        detail: "in three chapters",
        sketch: r#"<g stroke-width="4"><path d="M24 13a14 14 0 0 1 12.1 21" stroke="var(--owner-1)"/><path d="M36.1 34a14 14 0 0 1-24.2 0" stroke="var(--owner-2)"/>
            <path d="M11.9 34A14 14 0 0 1 24 13" stroke="var(--owner-3)"/></g><path d="M56 17v20l17-10z" fill="var(--ink)"/>"#,
    },
    Template {
        name: "survives",
        title: "What we survive",
        detail: "a table of events",
        sketch: r#"<path d="M10 14h22M10 27h22M10 40h22" stroke="var(--mute)" stroke-width="4" stroke-linecap="round"/>
            <path d="M42 14l3 3 5-6M55 14l3 3 5-6M68 14l3 3 5-6M68 27l3 3 5-6" stroke="var(--good)" stroke-width="1.5"/>
            <path d="M43 24l6 6m0-6-6 6M56 24l6 6m0-6-6 6M43 37l6 6m0-6-6 6M56 37l6 6m0-6-6 6M69 37l6 6m0-6-6 6" stroke="var(--bad)" stroke-width="1.5"/>"#,
    },
    Template {
        name: "pods",
        title: "Our cluster",
        detail: "a push and a query",
        sketch: r#"<path d="M14 27 42 11l28 16-28 16zh56" stroke="var(--line-strong)"/><path d="M14 27h.1M70 27h.1" stroke="var(--ink)" stroke-width="8" stroke-linecap="round"/>
            <circle cx="42" cy="11" r="6" fill="var(--owner-1)"/><circle cx="42" cy="27" r="6" fill="var(--owner-2)"/><circle cx="42" cy="43" r="6" fill="var(--owner-3)"/>"#,
    },
    Template {
        name: "zone",
        title: "A lost zone",
        detail: "step by step",
        sketch: r#"<g fill="var(--surface)" stroke="var(--mute)"><rect x="10" y="7" width="18" height="40" rx="4"/><rect x="56" y="7" width="18" height="40" rx="4"/></g>
            <rect x="33" y="7" width="18" height="40" rx="4" stroke="var(--bad)" stroke-dasharray="3 2"/><g stroke-width="8" stroke-linecap="round">
            <path d="M19 16h.1M19 27h.1M19 38h.1" stroke="var(--owner-1)"/><path d="M42 16h.1M42 27h.1M42 38h.1" stroke="var(--mute)"/>
            <path d="M65 16h.1M65 27h.1M65 38h.1" stroke="var(--owner-3)"/></g>"#,
    },
    Template {
        name: "ring",
        title: "The ring",
        detail: "for readers to break",
        sketch: r#"<g stroke-width="5" stroke-dasharray="11 24.6"><circle cx="42" cy="27" r="17" stroke="var(--owner-1)"/>
            <circle cx="42" cy="27" r="17" stroke="var(--owner-2)" stroke-dashoffset="-11.9"/>
            <circle cx="42" cy="27" r="17" stroke="var(--owner-3)" stroke-dashoffset="-23.8"/></g>"#,
    },
];

/// What each generator needs once, and where. `{}` is the address of `blocks.js`.
const SETUPS: [(&str, &str, &str); 7] = [
    ("MkDocs", "mkdocs.yml", MKDOCS),
    ("Docusaurus", "its configuration", r#"scripts: [{ src: "{}", type: "module" }]"#),
    ("VitePress", "its configuration", r#"head: [["script", { src: "{}", type: "module" }]]"#),
    ("Starlight", "its options", r#"head: [{ tag: "script", attrs: { src: "{}", type: "module" } }]"#),
    ("Hugo", "your layout’s head", SCRIPT),
    ("mdBook", "theme/head.hbs", SCRIPT),
    (
        "Sphinx",
        "conf.py",
        "html_js_files = [(\"{}\", {\"type\": \"module\"})]\nsuppress_warnings = [\"misc.highlighting_failure\"]",
    ),
];
const SCRIPT: &str = r#"<script type="module" src="{}"></script>"#;
const MKDOCS: &str = r#"extra_javascript:
  - { path: "{}", type: module }
# Only Material for MkDocs needs the rest.
markdown_extensions:
  - pymdownx.superfences:
      custom_fences:
        - name: ringside
          class: ringside
          format: !!python/name:pymdownx.superfences.fence_code_format"#;

pub(crate) fn write(dist: &Path, addresses: &SiteAddresses) -> Result<(), SiteError> {
    let layout = PageLayout::from_index(&pack::read(&dist.join("index.html"))?, addresses, Section::Embed);
    let head = PageHead {
        file: "index.html",
        title: "Put a figure in your docs",
        description: "Show your own Loki cluster and your own incident in MkDocs, GitHub, Confluence or Notion, as a figure or an image.",
        assets: &["editor.js"],
    };
    let main_html = html! {
        main class="editor" id="main" tabindex="-1" data-shown="figure" {
            header {
                h1 { (head.title) }
                div class="row" {
                    button type="button" class="line" value="link" { "Copy the link" }
                    a id="present" class="button" hidden { "Present" }
                }
            }
            div id="templates" role="group" aria-label="Templates" { @for template in &TEMPLATES { (template.render()) } }
            div id="panes" class="choices" role="group" aria-label="Show" {
                button type="button" value="figure" aria-pressed="true" { "Figure" }
                button type="button" value="block" aria-pressed="false" { "Block" }
            }
            (render_source())
            div id="result" {
                section id="preview" aria-label="Preview" {
                    p id="outdated" class="verdict-badge" hidden {}
                    p id="loading" class="note" role="status" { "Loading…" }
                    noscript { "This page needs JavaScript and WebAssembly. " a href="../manual/embedding.html" { "The manual" } " describes the block." }
                }
                (render_destinations())
            }
        }
    };
    pack::write(&dist.join("embed/index.html"), layout.render_page(&head, &main_html))
}

impl Template {
    fn render(&self) -> Markup {
        html! {
            a href={ "#template=" (self.name) } data-name=(self.name) {
                svg viewBox="0 0 84 54" fill="none" aria-hidden="true" { (PreEscaped(self.sketch)) }
                span { strong { (self.title) } " " small { (self.detail) } }
            }
        }
    }
}

fn render_source() -> Markup {
    html! {
        section id="source" {
            div class="head" {
                label for="block" { "Your block" }
                button type="button" id="use-mine" aria-expanded="false" aria-controls="mine" disabled { "Use my cluster" }
            }
            div id="mine" hidden {
                div id="carried" class="head" hidden {
                    p { strong { "From What if" } small {} }
                    button type="button" value="carried" { "Use this one" }
                }
                textarea id="values" rows="3" spellcheck="false" aria-label="Helm values" placeholder="Paste Helm values, manifests, a Compose file or Loki’s configuration" {}
                (file_buttons())
                p class="error" role="alert" {}
                p class="note" { "Steps that you wrote stay as they are, so check their captions." }
            }
            p id="read" class="note" role="status" {}
            div id="ask" class="ask" aria-live="polite" {}
            div id="lines" {
                div id="mirror" aria-hidden="true" {}
                textarea id="block" maxlength="20000" spellcheck="false" autocapitalize="off" autocomplete="off" autocorrect="off" aria-describedby="remarks" {}
            }
            div id="remarks" {
                div id="mistake" role="alert" {}
                div id="warnings" role="status" {}
            }
            dl {
                dt { "step:" } dd { "starts a step, and gives its caption" }
                dt { "do:" } dd { "kill, stop, start, restart, replace or crash-loop POD · cut POD, heal · fill, free or lose the disk of POD · stop or start DNS or the object store · roll out" }
                dt { "when:" } dd { "labels a step’s time: 14:02 · a week later" }
                dt { "wait:" } dd { "30s · 2m · 1h" a href="../manual/figures.html#lines-and-actions" { "All lines and actions" } }
            }
        }
    }
}

fn render_destinations() -> Markup {
    let action = |value: &str, class: &str, text: &str| html! { button type="button" class=(class) value=(value) { (text) } };
    html! {
        section id="export" data-destination="docs" {
            div class="row" {
                h2 { "Put it in" }
                div id="destinations" class="choices" role="group" aria-label="Destination" {
                    @for (value, text) in [("docs", "Docs site"), ("github", "GitHub"), ("wiki", "Confluence or Notion")] {
                        button type="button" value=(value) aria-pressed=(value == "docs") { (text) }
                    }
                }
            }
            fieldset disabled {
                div data-for="docs" {
                    p { "Readers get the live figure. Paste the block into your Markdown." }
                    p class="row" { (action("block", "primary", "Copy the block")) (action("html", "line", "Copy as HTML")) (action("frame", "line", "Copy as an iframe")) }
                }
                div data-for="github" class="as-image" {
                    p { "Readers get one image, light or dark. Commit it beside your page. The Markdown links it to this figure." }
                    p class="row" { (action("svg", "primary", "Download the SVG")) (action("markdown", "", "Copy the Markdown")) }
                }
                div data-for="wiki" class="as-image" {
                    p { "Readers get one image. Paste it into your page, and put the link below it, so that you can edit the figure later." }
                    p class="row" { (action("image", "primary", "Copy the image")) (action("link", "", "Copy the link")) (action("png", "line", "Download the PNG")) }
                }
                div data-for="github" class="as-table" {
                    p { "Readers get a Markdown table, with its assumptions and a link to this figure." }
                    p class="row" { (action("table", "primary", "Copy the table")) }
                }
                div data-for="wiki" class="as-table" {
                    p { "Readers get a table, with a link to this figure. Paste it into your page." }
                    p class="row" { (action("rich-table", "primary", "Copy the table")) }
                }
                div data-for="github wiki" class="as-image" id="thumbnail" { div aria-hidden="true" {} (action("preview", "line", "Preview")) }
            }
            p id="exported" class="note" role="status" {}
            textarea id="to-copy" class="mono" rows="4" readonly aria-label="Text to copy" hidden {}
            p id="local" class="note warn" hidden {
                "This site’s address only works on your computer, so your readers can’t open its links or load its script. "
                a href="../manual/hosting.html" { "Host Ringside" } " where they can. Images and tables work without that."
            }
            div data-for="docs" id="setup" {
                p {
                    label for="generator" { "Once for a site made with " }
                    select id="generator" { @for (name, place, lines) in SETUPS { option value=(lines) data-place=(place) { (name) } } }
                    " add this to " span id="place" {} ":"
                }
                div { pre tabindex="0" aria-label="Lines to add" {} (action("setup", "line", "Copy")) }
            }
            dialog aria-label="Preview of the image" closedby="any" { (action("close", "", "Close")) div {} }
        }
    }
}
