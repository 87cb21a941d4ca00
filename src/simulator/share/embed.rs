//! A run in a page of others. Whatever form it takes there is written from the same attributes of `<ringside-figure>`, and
//! so is the preview. So they show the same.

use std::fmt::Write as _;

use super::{Shared, TooLong};
use crate::base::query;
use crate::draw::svg::escaped;

/// How a run gets into a page: each place allows something else.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Form {
    Frame,
    Element,
    /// A fenced block of Markdown.
    Block,
    Picture,
    /// An HTML file that holds everything.
    File,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Theme {
    Light,
    Dark,
    /// That of the page around it. A frame can't see that page, and takes the theme of the reader's system.
    Around,
}

/// What the author of a page chooses for a figure.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Wish {
    /// A line below it.
    pub caption: String,
    /// What readers can try.
    pub hint: String,
    /// What the run has to say in the end, such as `queries fail`.
    pub goal: String,
    /// Whether it waits until the reader starts it.
    pub waits: bool,
    /// `None` for the usual one of the form.
    pub theme: Option<Theme>,
    /// In pixels; `None` for what suits the width.
    pub height: Option<u32>,
}

impl Wish {
    pub fn theme(&self, form: Form) -> Theme {
        self.theme.unwrap_or(match form {
            // Most handbooks are light, whatever the reader's system is.
            Form::Frame | Form::Picture => Theme::Light,
            Form::Element | Form::Block | Form::File => Theme::Around,
        })
    }

    /// The lines above and below the figure, by their attributes.
    fn lines(&self) -> impl Iterator<Item = (&'static str, String)> {
        let lines = [("caption", &self.caption), ("hint", &self.hint), ("goal", &self.goal)];
        let lines = lines.map(|(name, text)| (name, text.replace(char::is_control, " ").trim().to_owned()));
        lines.into_iter().filter(|(_, text)| !text.is_empty())
    }

    /// What a frame needs besides its ring, in pixels.
    pub(super) fn around(&self) -> u32 {
        150 + 32 * self.lines().count() as u32
    }
}

/// The height of the ring in a frame where its width sets no limit, in pixels.
const RING: u32 = 410;

/// The first tag of an element with these attributes.
pub(super) fn first_tag<'a>(attributes: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let mut tag = "<ringside-figure".to_owned();
    for (name, value) in attributes {
        let _ = write!(tag, " {name}=\"{}\"", escaped(value));
    }
    tag + ">"
}

/// The attributes of the element that shows a run as wished. A picture has those of its preview.
pub fn attributes(shared: &Shared, wish: &Wish, form: Form) -> Result<Vec<(String, String)>, TooLong> {
    // Only the simulator has a second picture, and compares runs.
    let run =
        Shared { picture: String::new(), second: None, selected: None, fingerprint: None, ..shared.clone() };
    let mut all = match form {
        Form::File => vec![("state".to_owned(), run.to_whole_link())],
        _ if run.is_built_in() => {
            let link = run.to_link()?;
            let pairs = query::read(&link).map(|(name, value)| (name.to_owned(), value.unwrap_or_default()));
            pairs.filter(|(name, value)| name != "seed" || value != "1").collect()
        }
        _ => vec![("state".to_owned(), run.to_link()?)],
    };
    let mut add = |name: &str, value: String| all.push((name.to_owned(), value));
    add("controls", "time".into());
    if wish.waits {
        add("play", "click".into());
    }
    wish.lines().for_each(|(name, text)| add(name, text));
    match wish.theme(form) {
        Theme::Light => add("theme", "light".into()),
        Theme::Dark => add("theme", "dark".into()),
        Theme::Around if form == Form::Frame => add("theme", "system".into()),
        Theme::Around => {}
    }
    let usual = (form == Form::Frame).then(|| RING + wish.around());
    if let Some(height) = wish.height.or(usual) {
        add("height", height.to_string());
    }
    Ok(all)
}
