//! Renders the manual in `docs/`, and the files in `examples/`, as pages of the site.

use std::path::Path;

use maud::{PreEscaped, html};
use pulldown_cmark::{CowStr, Event, HeadingLevel, Options, Parser, Tag, TagEnd};

use super::OutputFile;
use super::page_layout::{PageHead, PageLayout};
use super::published::published_files;
use crate::pack::{self, SiteError};

/// The page that opens the manual, on the site and on a git host.
const OVERVIEW: &str = "README";
/// The page that is made from `examples/`.
const EXAMPLES: &str = "reference/examples";

/// The navigation: each heading with its pages below `docs/`.
const GROUPS: [(&str, &[&str]); 6] = [
    ("Manual", &[OVERVIEW, "install"]),
    ("Try a failure or a change", &["simulator", "what-if", "before-you-merge", "simple-scalable"]),
    ("Check a cluster", &["my-cluster", "connecting", "configuration", "command-line"]),
    ("Share with your team", &["embedding", "hosting"]),
    ("Know what to expect", &["limits", "accuracy", "benchmarks"]),
    (
        "Look it up",
        &[
            "reference/commands",
            "reference/settings",
            "reference/figures",
            "reference/steps",
            "reference/diagnosis",
            "reference/rules",
            "reference/scenarios",
            EXAMPLES,
        ],
    ),
];

fn page_names() -> impl Iterator<Item = &'static str> {
    GROUPS.into_iter().flat_map(|(_, pages)| pages).copied()
}

pub(super) struct Manual {
    pages: Vec<ManualPage>,
    /// The pictures and the JSON schemas.
    attachments: Vec<OutputFile>,
}

struct ManualPage {
    name: &'static str,
    file_name: String,
    /// The first section is the page's title and introduction.
    sections: Vec<ManualSection>,
    html: String,
    has_figures: bool,
}

#[derive(Default)]
struct ManualSection {
    heading: String,
    anchor: String,
    /// The prose without code blocks, for the page's description.
    text: String,
}

impl Manual {
    /// `root` is the repository's folder, and `repository` its address.
    pub(super) fn build(root: &Path, repository: Option<&str>) -> Result<Self, SiteError> {
        let mut pages = Vec::new();
        for page in page_names() {
            let markdown = if page == EXAMPLES {
                examples_markdown(root)?
            } else {
                let markdown = pack::read(&root.join(format!("docs/{page}.md")))?;
                repository.map(|address| with_remote_commands(&markdown, address)).unwrap_or(markdown)
            };
            pages.push(ManualPage::render(page, &markdown, repository));
        }

        let mut attachments = Vec::new();
        for picture in ["degraded.svg", "pods.svg", "scale-down.svg", "story.svg", "tracks.svg", "worst.svg"]
        {
            let content = pack::read(&root.join("docs").join(picture))?;
            attachments.push(OutputFile { path: format!("manual/{picture}"), content });
        }
        for file in published_files(root, "docs/reference/schemas")? {
            let path = format!("manual/schemas/{}", file.file_name().unwrap_or_default().display());
            attachments.push(OutputFile { path, content: pack::read(&file)? });
        }
        Ok(Self { pages, attachments })
    }

    pub(super) fn output_files(&self, layout: &PageLayout) -> impl Iterator<Item = OutputFile> {
        let pages = self.pages.iter().map(|page| OutputFile {
            path: format!("manual/{}", page.file_name),
            content: page.render_page(layout, &self.pages),
        });
        pages.chain(self.attachments.iter().cloned())
    }
}

impl ManualPage {
    fn render(page: &'static str, markdown: &str, repository: Option<&str>) -> Self {
        // The reference quotes flags, whose hyphens must not become dashes.
        let is_reference = page.starts_with("reference/");
        let punctuation = if is_reference { Options::empty() } else { Options::ENABLE_SMART_PUNCTUATION };
        let mut events: Vec<_> = Parser::new_ext(markdown, Options::ENABLE_TABLES | punctuation).collect();
        let sections = collect_sections(&events);
        let (mut anchors, mut is_link_dropped) =
            (sections.iter().map(|section| section.anchor.clone()), false);
        events.retain_mut(|event| match event {
            Event::Start(Tag::Heading { id, .. }) => {
                *id = anchors.next().map(CowStr::from);
                true
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                let address = site_address(dest_url, repository);
                is_link_dropped = address.is_none();
                *dest_url = address.unwrap_or_default().into();
                !is_link_dropped
            }
            Event::End(TagEnd::Link) => !is_link_dropped,
            _ => true,
        });
        let mut html = String::new();
        pulldown_cmark::html::push_html(&mut html, with_live_examples(events).into_iter());
        // A git host has no address for the site's own pages, and shows such a link as text.
        let html = html.replace("<a data-site=\"", "<a href=\"../");
        // Wide tables and texts scroll by themselves, also from the keyboard.
        let html = html.replace("<table>", "<table tabindex=\"0\">");
        let html = html.replace("class=\"language-text\"", "class=\"language-text\" tabindex=\"0\"");
        Self {
            name: page,
            file_name: file_name(page),
            sections,
            html,
            has_figures: markdown.contains(FIGURE_FENCE),
        }
    }

    fn title(&self) -> &str {
        &self.sections[0].heading
    }

    fn render_page(&self, layout: &PageLayout, all_pages: &[Self]) -> String {
        let main_html = html! {
            div class="manual" {
                main id="main" tabindex="-1" {
                    (PreEscaped(&self.html))
                }
                nav aria-label="Manual" {
                    @for (heading, names) in GROUPS {
                        strong { (heading) }
                        @for page in all_pages.iter().filter(|page| names.contains(&page.name)) {
                            a href=(page.file_name) aria-current=[(page.name == self.name).then_some("page")] { (page.title()) }
                        }
                    }
                }
            }
        };
        let description = self.sections[0].text.split_inclusive(". ").next().unwrap_or_default().trim();
        let assets =
            &[&["anchors.js", "copy.js"][..], if self.has_figures { &["blocks.js"] } else { &[] }].concat();
        let head = PageHead { file: &self.file_name, title: self.title(), description, assets };
        layout.render_page(&head, &main_html)
    }
}

const FIGURE_FENCE: &str = "```ringside";

/// After each example of a fenced block, adds that block itself, which `blocks.js` turns into a figure.
fn with_live_examples(events: Vec<Event<'_>>) -> Vec<Event<'_>> {
    let mut result = Vec::new();
    for event in events {
        let mut live = String::new();
        let mut class = "live-example";
        if let (Event::End(TagEnd::CodeBlock), Some(Event::Text(code))) = (&event, result.last())
            && code.starts_with(FIGURE_FENCE)
        {
            pulldown_cmark::html::push_html(&mut live, Parser::new(code));
            if code.contains("\nstep:") {
                class = "live-example live-story";
            }
        }
        result.push(event);
        if !live.is_empty() {
            result.push(Event::Html(format!("<div class=\"{class}\">{live}</div>").into()));
        }
    }
    result
}

/// The manual's commands use local files, because it can't know the address of its repository.
fn with_remote_commands(markdown: &str, repository: &str) -> String {
    let markdown = markdown.replace(
        "\ncargo install ",
        &format!("\ngit clone {repository} ringside && cd ringside\ncargo install "),
    );
    // Releases only exist there.
    if !repository.starts_with("https://github.com/") {
        return markdown;
    }
    markdown.replace(
        "sh ringside-installer.sh",
        &format!("curl -fsSL {repository}/releases/latest/download/ringside-installer.sh | sh"),
    )
}

fn file_name(page: &str) -> String {
    let name = page.trim_start_matches("reference/");
    format!("{}.html", if name == OVERVIEW { "index" } else { name })
}

fn collect_sections(events: &[Event<'_>]) -> Vec<ManualSection> {
    let (mut sections, mut is_heading, mut is_code) = (Vec::<ManualSection>::new(), false, false);
    for event in events {
        if let Event::Start(Tag::Heading { level, .. }) = event {
            assert_eq!(*level == HeadingLevel::H1, sections.is_empty(), "a page has one title");
            sections.push(ManualSection::default());
            is_heading = true;
        }
        let Some(section) = sections.last_mut() else { continue };
        match event {
            Event::End(TagEnd::Heading(_)) => {
                (section.anchor, is_heading) = (anchor(&section.heading), false)
            }
            Event::Start(Tag::CodeBlock(_)) | Event::End(TagEnd::CodeBlock) => is_code = !is_code,
            Event::Text(text) | Event::Code(text) if is_heading => section.heading.push_str(text),
            Event::Text(text) | Event::Code(text) if !is_code => section.text.push_str(text),
            Event::End(TagEnd::Paragraph | TagEnd::TableCell | TagEnd::Item) => section.text.push(' '),
            _ => {}
        }
    }
    sections
}

/// The anchor that GitHub gives a heading, so that one link works in both places.
fn anchor(heading: &str) -> String {
    heading.to_lowercase().replace(' ', "-").replace(|c: char| !c.is_alphanumeric() && !"-_".contains(c), "")
}

/// Where a link of the manual leads on the site. Other files of the repository have no address until that is known.
fn site_address(link: &str, repository: Option<&str>) -> Option<String> {
    if link.starts_with('#') || link.contains("://") {
        return Some(link.to_owned());
    }
    let (path, fragment) = link.split_at(link.find('#').unwrap_or(link.len()));
    let is_page = |page: &&str| page_names().any(|name| file_name(name) == file_name(page));
    if let Some(page) = path.trim_start_matches("../").strip_suffix(".md").filter(is_page) {
        Some(file_name(page) + fragment)
    } else if let Some(example) = path.strip_prefix("../examples/") {
        Some(format!("examples.html#{}", anchor(example)))
    } else if let Some(schema) = path.strip_prefix("reference/schemas/") {
        Some(format!("schemas/{schema}"))
    } else if let Some(page) = path.strip_prefix("../content/").and_then(|file| file.strip_suffix(".md")) {
        let page = page
            .strip_prefix("lessons/")
            .and_then(|file| file.split_once('-'))
            .map_or(page, |(_, name)| name);
        Some(format!("../learn/{page}.html{fragment}"))
    } else {
        let from_root = link.strip_prefix("../").map_or_else(|| format!("docs/{link}"), str::to_owned);
        repository.map(|repository| format!("{repository}/blob/HEAD/{from_root}"))
    }
}

/// One page with every example as a block of code.
fn examples_markdown(root: &Path) -> Result<String, SiteError> {
    let mut markdown =
        "# Examples\n\nConfigurations to copy, for a cluster, proxies, hosting and CI.\n".to_owned();
    for file in published_files(root, "examples")? {
        let name = file.strip_prefix(root.join("examples")).unwrap_or(&file).display();
        markdown.push_str(&format!("\n## {name}\n\n````text\n{}````\n", pack::read(&file)?));
    }
    Ok(markdown)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_lead_to_pages_of_the_site_or_to_the_repository_or_become_text() {
        let markdown =
            "# T\n\n## What's `a b`?\n\n[1](README.md#x) [2](../examples/proxy/a.conf) [3](dev/model.md)";
        let html = ManualPage::render("limits", markdown, None).html;
        assert!(html.contains("id=\"whats-a-b\"") && html.contains("href=\"index.html#x\""), "{html}");
        assert!(html.contains("href=\"examples.html#proxyaconf\">2</a> 3</p>"), "{html}");
        let html = ManualPage::render("limits", markdown, Some("https://git.example/r")).html;
        assert!(html.contains("https://git.example/r/blob/HEAD/docs/dev/model.md"), "{html}");
    }

    #[test]
    fn a_link_that_only_the_site_can_follow_gets_its_address() {
        let html = ManualPage::render("limits", "# T\n\nThe <a data-site=\"tour/\">tour</a>", None).html;

        assert!(html.contains("The <a href=\"../tour/\">tour</a>"), "{html}");
    }

    #[test]
    fn commands_download_from_the_repository_once_it_is_known() {
        let pages = concat!(
            include_str!("../../../../../docs/install.md"),
            include_str!("../../../../../docs/before-you-merge.md")
        );
        let text = with_remote_commands(pages, "https://github.com/a/b");
        for command in [
            "git clone https://github.com/a/b ",
            "curl -fsSL https://github.com/a/b/releases/",
            "uses: ./ringside",
        ] {
            assert_eq!(text.matches(command).count(), 1, "{command}");
        }
        assert!(!with_remote_commands(pages, "https://git.example/a/b").contains("curl"));
    }
}
