//! Snippets that embed a run in a third-party web page: as an iframe, a custom element, a fenced code block,
//! or a linked image.

use super::embed::{EmbedFormat, EmbedOptions, EmbedTheme, link_attributes, opening_tag};
use super::{LinkTooLong, Permalink, RunLink};
use crate::base::markdown::{code_block, escape};
use crate::base::query;
use crate::draw::svg::escape_xml;

/// The snippets that a page's author can copy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EmbedSnippets {
    /// An `<iframe>`, for pages that allow no scripts from other sites.
    pub frame: String,
    /// A `<ringside-figure>` element, for pages that allow scripts. The figure becomes part of the host page.
    pub element: String,
    /// A linked image in Markdown, for sites that allow neither iframes nor scripts.
    pub picture: String,
}

impl EmbedSnippets {
    /// Builds the snippets for the run at `link`. `site` is the web UI's URL, with a trailing slash.
    /// `image_file` is the name of the image that the author saves next to the text.
    pub fn new(site: &str, permalink: &Permalink, link: &str, image_file: &str) -> Self {
        let options = EmbedOptions::default();
        let attributes =
            [("state", link), ("controls", "time")].map(|(name, value)| (name.into(), value.into()));
        let permalink = permalink.clone().into();
        let title = embed_title(&permalink, &options);
        Self {
            frame: iframe_snippet(site, title, &attributes, &options),
            element: element_snippet(site, title, &attributes, link),
            picture: format!("[![{}]({image_file})]({site}#/simulate?{link})", escape(title)),
        }
    }
}

impl EmbedFormat {
    /// The snippet that embeds a run in this format; empty for `File`, which isn't a snippet. `site` is the
    /// web UI's URL, with a trailing slash. The images are `{image_name}.svg` and, for dark pages,
    /// `{image_name}-dark.svg`.
    pub fn snippet(
        self,
        site: &str,
        permalink: &Permalink,
        options: &EmbedOptions,
        image_name: &str,
    ) -> Result<String, LinkTooLong> {
        self.snippet_of_link(site, &permalink.clone().into(), options, image_name)
    }

    /// Like [`Self::snippet`], for a run of any version.
    pub(crate) fn snippet_of_link(
        self,
        site: &str,
        permalink: &RunLink,
        options: &EmbedOptions,
        image_name: &str,
    ) -> Result<String, LinkTooLong> {
        let title = embed_title(permalink, options);
        let element_attributes = || link_attributes(permalink, options, self);
        Ok(match self {
            Self::Frame => iframe_snippet(site, title, &element_attributes()?, options),
            Self::Element => {
                element_snippet(site, title, &element_attributes()?, &permalink.to_query_string()?)
            }
            Self::Block => {
                let lines = element_attributes()?.into_iter().map(|(name, value)| block_line(&name, &value));
                code_block(&lines.collect::<String>(), "ringside")
            }
            Self::Picture => image_snippet(site, title, &permalink.to_query_string()?, options, image_name),
            Self::File => String::new(),
        })
    }
}

/// A value gets quotes if a block would take a part of it for a quote or a comment.
fn block_line(name: &str, value: &str) -> String {
    if value.starts_with(['"', '\'', '|', '>']) || value.contains('#') {
        format!("{name}: {}\n", serde_json::Value::from(value))
    } else {
        format!("{name}: {value}\n")
    }
}

fn embed_title<'a>(permalink: &'a RunLink, options: &'a EmbedOptions) -> &'a str {
    let titles = [&options.caption, &permalink.scenario.title, &permalink.scenario.name];
    titles.into_iter().find(|title| !title.trim().is_empty()).map_or("", |title| title.trim())
}

/// Builds the `<iframe>`. Its URL carries the element's attributes as query parameters.
fn iframe_snippet(
    site: &str,
    title: &str,
    attributes: &[(String, String)],
    options: &EmbedOptions,
) -> String {
    let attribute_value =
        |key: &str| attributes.iter().find(|(name, _)| name == key).map(|(_, value)| &**value);
    let defaults = [("controls", "time"), ("theme", "light")];
    let pairs = attributes.iter().map(|(name, value)| (&**name, &**value));
    let pairs = pairs.filter(|pair| !defaults.contains(pair) && !["state", "height"].contains(&pair.0));
    let encoded_pairs = query::encode(pairs);
    let query_parts: Vec<_> = attribute_value("state")
        .into_iter()
        .chain([&*encoded_pairs])
        .filter(|part| !part.is_empty())
        .collect();
    let (extra_height, height) = (options.extra_height(), attribute_value("height").unwrap_or("560"));
    format!(
        "<iframe src=\"{}embed.html?{}\" title=\"{}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
         style=\"border: 0; height: min(100vw + {extra_height}px, {height}px)\"></iframe>",
        escape_xml(site),
        escape_xml(&query_parts.join("&")),
        escape_xml(title)
    )
}

fn element_snippet(site: &str, title: &str, attributes: &[(String, String)], link: &str) -> String {
    let (site, title) = (escape_xml(site), escape_xml(title));
    let tag = opening_tag(attributes.iter().map(|(name, value)| (&**name, &**value)));
    format!(
        "<script type=\"module\" src=\"{site}ringside.js\"></script>\n\
         {tag}<a href=\"{site}#/simulate?{}\">{title}</a></ringside-figure>",
        escape_xml(link)
    )
}

/// Builds a linked image. Markdown is preferred, because documentation tools find images that Markdown
/// references. A pair of images for light and dark pages needs HTML, in the form that GitHub allows.
fn image_snippet(site: &str, title: &str, link: &str, options: &EmbedOptions, image_name: &str) -> String {
    let markdown =
        |suffix: &str| format!("[![{}]({image_name}{suffix}.svg)]({site}#/simulate?{link})", escape(title));
    let image = match options.theme(EmbedFormat::Picture) {
        EmbedTheme::Light => markdown(""),
        EmbedTheme::Dark => markdown("-dark"),
        EmbedTheme::Around => format!(
            "<a href=\"{}#/simulate?{}\"><picture>\n  <source media=\"(prefers-color-scheme: dark)\" srcset=\"{image_name}-dark.svg\">\n  \
             <img src=\"{image_name}.svg\" alt=\"{}\">\n</picture></a>",
            escape_xml(site),
            escape_xml(link),
            escape_xml(title)
        ),
    };
    match options.caption.trim() {
        "" => image,
        caption => format!("{image}\n\n{}", escape(caption)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::FigureOptions;
    use crate::sim::experiment::catalog;
    use crate::simulator::share::embed::figure_attributes;

    const SITE: &str = "https://x/";

    /// A built-in scenario with a custom view, and a modified scenario that has to be embedded in the link.
    fn sample_permalinks() -> [Permalink; 2] {
        let built_in = Permalink {
            at: crate::base::time::Instant::from_nanos(75_500_000_000),
            observer: Some("loki-1".into()),
            stream: Some("{app=\"a & b\"}".into()),
            fingerprint: Some(7),
            ..Permalink::new(catalog::find("healthy-3").unwrap())
        };
        let mut modified = built_in.clone();
        modified.scenario.options.replication_factor = 2;
        modified.scenario.seed = 9;
        [built_in, modified]
    }

    fn custom_options() -> EmbedOptions {
        EmbedOptions {
            caption: "\"><script>](x): 3 & more\n```".into(),
            hint: "Kill <b>2</b>.".into(),
            goal: "queries fail".into(),
            waits: true,
            theme: Some(EmbedTheme::Dark),
            height: Some(500),
        }
    }

    fn unescape(text: &str) -> String {
        text.replace("&quot;", "\"").replace("&gt;", ">").replace("&lt;", "<").replace("&amp;", "&")
    }

    fn html_attribute(html: &str, name: &str) -> Option<String> {
        let (_, value) = html.split_once(&format!(" {name}=\""))?;
        Some(unescape(value.split_once('"')?.0))
    }

    #[test]
    fn every_snippet_has_the_same_options_as_its_preview() {
        for permalink in sample_permalinks() {
            for format in [EmbedFormat::Frame, EmbedFormat::Element, EmbedFormat::Block, EmbedFormat::File] {
                let preview = figure_attributes(&permalink, &custom_options(), format).unwrap();
                let preview_attribute =
                    |key: &str| preview.iter().find(|(name, _)| name == key).map(|(_, value)| value.clone());
                let snippet = format.snippet(SITE, &permalink, &custom_options(), "x").unwrap();
                let snippet_attribute = |name: &str| match format {
                    EmbedFormat::Frame => {
                        let url = html_attribute(&snippet, "src")?;
                        let link = url.split_once('?')?.1;
                        let param = query::decode(link).find(|(key, _)| *key == name);
                        // `embed.html` adds these two attributes.
                        match name {
                            "state" => Some(link.to_owned()),
                            "controls" => Some("time".into()),
                            _ => param?.1,
                        }
                    }
                    EmbedFormat::Block => {
                        crate::figure::block::FigureBlock::find_in(&snippet).unwrap().get(name)
                    }
                    EmbedFormat::File => preview_attribute(name),
                    _ => html_attribute(snippet.split_once("<ringside-figure")?.1, name),
                };
                let (previewed, opened) = (
                    FigureOptions::from_attributes(preview_attribute).unwrap(),
                    FigureOptions::from_attributes(snippet_attribute).unwrap(),
                );
                assert_eq!(
                    (&previewed.stream, previewed.play, previewed.controls),
                    (&opened.stream, opened.play, opened.controls),
                    "{snippet}"
                );
                let run_identity = |figure_options: &FigureOptions| {
                    (
                        figure_options.shared.scenario.clone(),
                        figure_options.shared.at,
                        figure_options.shared.observer.clone(),
                    )
                };
                assert_eq!(run_identity(&previewed), run_identity(&opened), "{snippet}");
                assert_eq!(
                    run_identity(&previewed),
                    (permalink.scenario.clone(), permalink.at, permalink.observer.clone())
                );
                for name in ["caption", "hint", "goal", "theme"] {
                    assert_eq!(
                        preview_attribute(name),
                        snippet_attribute(name),
                        "{format:?} {name}: {snippet}"
                    );
                }
            }
        }
    }

    #[test]
    fn snippets_of_built_in_scenarios_are_readable() {
        let permalink = Permalink {
            at: sample_permalinks()[0].at,
            ..Permalink::new(catalog::find("healthy-3").unwrap())
        };
        let snippet = |format: EmbedFormat, options: &EmbedOptions| {
            format.snippet(SITE, &permalink, options, "three").unwrap()
        };
        let defaults = EmbedOptions::default();
        assert_eq!(
            snippet(EmbedFormat::Frame, &defaults),
            "<iframe src=\"https://x/embed.html?scenario=healthy-3&amp;t=1m15.5s\" title=\"What does a healthy ring look like?\" \
             width=\"100%\" height=\"560\" loading=\"lazy\" style=\"border: 0; height: min(100vw + 150px, 560px)\"></iframe>"
        );
        let with_goal = EmbedOptions { goal: "queries fail".into(), ..defaults.clone() };
        assert_eq!(
            snippet(EmbedFormat::Block, &with_goal),
            "```ringside\nscenario: healthy-3\nt: 1m15.5s\ncontrols: time\ngoal: queries fail\n```\n"
        );
        assert!(snippet(EmbedFormat::Frame, &with_goal).contains("min(100vw + 182px, 592px)"), "a line more");
        assert!(
            snippet(EmbedFormat::Picture, &defaults)
                .contains("](three.svg)](https://x/#/simulate?scenario=healthy-3&")
        );
        let both_themes =
            snippet(EmbedFormat::Picture, &EmbedOptions { theme: Some(EmbedTheme::Around), ..defaults });
        assert!(
            both_themes.contains("srcset=\"three-dark.svg\"")
                && both_themes.contains("<img src=\"three.svg\""),
            "{both_themes}"
        );
    }

    #[test]
    fn titles_cannot_escape_their_attributes_or_brackets() {
        let mut scenario = catalog::find("healthy-3").unwrap();
        scenario.title = "\"><script>](x)".into();
        let snippets = EmbedSnippets::new(SITE, &Permalink::new(scenario), "a=1&b=2", "x.svg");
        assert!(snippets.frame.contains("src=\"https://x/embed.html?a=1&amp;b=2\""), "{}", snippets.frame);
        assert!(snippets.frame.contains("title=\"&quot;&gt;&lt;script&gt;](x)\""), "{}", snippets.frame);
        assert!(snippets.element.contains(">&quot;&gt;&lt;script&gt;](x)</a>"), "{}", snippets.element);
        assert!(snippets.picture.starts_with("[![\"\\>\\<script\\>\\](x)](x.svg)]("), "{}", snippets.picture);
        for format in [EmbedFormat::Frame, EmbedFormat::Element, EmbedFormat::Block, EmbedFormat::Picture] {
            let snippet = format.snippet(SITE, &sample_permalinks()[0], &custom_options(), "x").unwrap();
            assert!(format == EmbedFormat::Block || !snippet.contains("<script>"), "{snippet}");
            assert!(
                format != EmbedFormat::Block
                    || snippet.lines().filter(|line| line.starts_with("````")).count() == 2,
                "{snippet}"
            );
        }
    }
}
