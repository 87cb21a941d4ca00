//! Options for embedding a run in a third-party web page. Every embed format, and the preview, is generated
//! from the same `<ringside-figure>` attributes, so they all show the same thing.

use std::fmt::Write as _;

use ringside_draw::svg::escape_xml;
use ringside_engine::base::query;

use super::{LinkTooLong, RunLink};
use crate::run::ownership::CloudMode;

/// How a run is embedded. Different sites allow different formats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum EmbedFormat {
    /// An `<iframe>`.
    Frame,
    /// A `<ringside-figure>` custom element.
    Element,
    /// A fenced code block in Markdown.
    Block,
    /// A static image.
    Picture,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EmbedTheme {
    Light,
    Dark,
    /// Inherits the theme of the surrounding page. An iframe can't see that page, so it uses the system
    /// theme.
    Around,
}

/// The choices that a page's author makes for an embedded figure.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct EmbedOptions {
    /// A line of text below the figure.
    pub caption: String,
    /// A suggestion for what readers can try.
    pub hint: String,
    /// A challenge for the page's readers: a condition to bring about, such as `queries fail`.
    pub goal: String,
    /// Whether the figure waits for a click before it plays.
    pub waits: bool,
    /// `None` for the format's default theme.
    pub theme: Option<EmbedTheme>,
    /// The height in pixels; `None` for a height that suits the width.
    pub height: Option<u32>,
}

impl EmbedOptions {
    pub fn theme(&self, format: EmbedFormat) -> EmbedTheme {
        self.theme.unwrap_or(match format {
            // Most documentation sites are light, regardless of the reader's system theme.
            EmbedFormat::Frame | EmbedFormat::Picture => EmbedTheme::Light,
            EmbedFormat::Element | EmbedFormat::Block => EmbedTheme::Around,
        })
    }

    /// The non-empty lines of text above and below the figure, each with the name of its attribute.
    fn text_attributes(&self) -> impl Iterator<Item = (&'static str, String)> {
        let lines = [("caption", &self.caption), ("hint", &self.hint), ("goal", &self.goal)];
        let lines = lines.map(|(name, text)| (name, text.replace(char::is_control, " ").trim().to_owned()));
        lines.into_iter().filter(|(_, text)| !text.is_empty())
    }

    /// The height in pixels that an iframe needs in addition to the ring diagram.
    pub(super) fn extra_height(&self) -> u32 {
        150 + 32 * self.text_attributes().count() as u32
    }
}

/// The height in pixels of the ring diagram in an iframe, provided that the iframe is wide enough.
const RING_HEIGHT: u32 = 410;

/// The opening `<ringside-figure>` tag with these attributes.
pub(super) fn opening_tag<'a>(attributes: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let mut tag = "<ringside-figure".to_owned();
    for (name, value) in attributes {
        let _ = write!(tag, " {name}=\"{}\"", escape_xml(value));
    }
    tag + ">"
}

/// The attributes of an element that shows `permalink` with these options. For an image, they are the
/// attributes of its preview.
pub fn figure_attributes(
    permalink: &RunLink,
    options: &EmbedOptions,
    format: EmbedFormat,
) -> Result<Vec<(String, String)>, LinkTooLong> {
    // Drop the state that figures don't support: only the simulator shows a second diagram and compares
    // fingerprints.
    let figure_permalink = RunLink {
        picture: CloudMode::from_view_name(&permalink.picture).map_or("", CloudMode::view_name).into(),
        second: None,
        selected: None,
        position: None,
        fingerprint: None,
        ..permalink.clone()
    };
    let mut attributes = if figure_permalink.is_built_in() {
        let link = figure_permalink.to_query_string()?;
        let attribute_name = |name: &str| if name == "view" { "show" } else { name }.to_owned();
        let pairs =
            query::decode(&link).map(|(name, value)| (attribute_name(name), value.unwrap_or_default()));
        pairs.filter(|(name, value)| name != "seed" || value != "1").collect()
    } else {
        vec![("state".to_owned(), figure_permalink.to_query_string()?)]
    };
    let mut add = |name: &str, value: String| attributes.push((name.to_owned(), value));
    add("controls", "time".into());
    if options.waits {
        add("play", "click".into());
    }
    options.text_attributes().for_each(|(name, text)| add(name, text));
    match options.theme(format) {
        EmbedTheme::Light => add("theme", "light".into()),
        EmbedTheme::Dark => add("theme", "dark".into()),
        EmbedTheme::Around if format == EmbedFormat::Frame => add("theme", "system".into()),
        EmbedTheme::Around => {}
    }
    let default_height = (format == EmbedFormat::Frame).then(|| RING_HEIGHT + options.extra_height());
    if let Some(height) = options.height.or(default_height) {
        add("height", height.to_string());
    }
    Ok(attributes)
}
