//! Snippets that embed a run in a third-party web page: as an iframe, a custom element, a fenced code block,
//! or a linked image.

use ringside_draw::svg::escape_xml;
use ringside_engine::base::markdown::{code_block, escape};
use ringside_engine::base::query;

use super::embed::{EmbedFormat, EmbedOptions, EmbedTheme, figure_attributes, opening_tag};
use super::{LinkTooLong, RunLink};

impl EmbedFormat {
    /// The snippet that embeds a run in this format. `site` is the
    /// web UI's URL, with a trailing slash. The images are `{image_name}.svg` and, for dark pages,
    /// `{image_name}-dark.svg`.
    pub fn snippet(
        self,
        site: &str,
        permalink: &RunLink,
        options: &EmbedOptions,
        image_name: &str,
    ) -> Result<String, LinkTooLong> {
        let title = embed_title(permalink, options);
        let element_attributes = || figure_attributes(permalink, options, self);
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
