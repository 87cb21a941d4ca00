//! A step of a story, and the lines that only a step has.

use ringside_engine::base::text::{capitalize, format_list};

use super::caption::Caption;
use super::error::BlockError;
use super::parts::{Drawing, Parts, StepPicture, read_drawing};
use super::reset::Reset;
use super::syntax::Entry;

const MAX_CAPTION_CHARS: usize = 1_000;
const MAX_BUTTON_CHARS: usize = 60;
const MAX_LABEL_CHARS: usize = 20;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoryStep {
    /// The number of the line on which it begins.
    pub line: usize,
    pub caption: Caption,
    /// The caption as it is written.
    pub source: String,
    /// The name of the chapter that it begins.
    pub chapter: Option<String>,
    pub drawing: Option<Drawing>,
    /// The author's label for its time, such as “14:02”. It changes no run.
    pub when: Option<String>,
    /// The only ones that the player draws.
    pub parts: Option<Parts>,
    /// It is read once all lines of the step are known, because a line `picture` adds to it.
    pub(super) draw: Option<Entry>,
    pub(super) reset: Option<Reset>,
    button: Option<String>,
    /// As they are written, without the waits.
    pub(super) actions: Vec<String>,
}

impl StoryStep {
    pub(super) fn new(entry: &Entry) -> Self {
        let text: String = entry.value().chars().take(MAX_CAPTION_CHARS).collect();
        Self {
            line: entry.line,
            caption: Caption::parse(&text),
            source: text,
            chapter: None,
            drawing: None,
            when: None,
            parts: None,
            draw: None,
            reset: None,
            button: None,
            actions: Vec::new(),
        }
    }

    pub(super) fn check_caption(entry: &Entry) -> Result<(), BlockError> {
        match entry.value().chars().count() {
            0 => Err(entry.error("Write the step’s caption after the colon.")),
            1..=MAX_CAPTION_CHARS => Ok(()),
            _ => Err(entry.error("A caption has at most 1,000 characters.")),
        }
    }

    /// The label of the button that leads to this step.
    pub fn button(&self) -> String {
        match (&self.button, &self.actions[..]) {
            (Some(label), _) => label.clone(),
            (None, [action]) if !action.starts_with('{') && action.chars().count() <= MAX_BUTTON_CHARS => {
                capitalize(action)
            }
            (None, _) => "Next".to_owned(),
        }
    }

    pub(crate) fn has_actions(&self) -> bool {
        !self.actions.is_empty()
    }

    pub fn is_reset(&self) -> bool {
        self.reset.is_some()
    }

    /// The settings of its reset, such as `gateway=2`.
    pub(crate) fn describe_changes(&self) -> Option<String> {
        let settings = self.reset.as_ref()?.settings.iter();
        let settings: Vec<_> = settings.map(|entry| format!("{}={}", entry.key, entry.value())).collect();
        (!settings.is_empty()).then(|| format_list(&settings))
    }

    /// The pod whose heartbeat it shows.
    pub(crate) fn heartbeat(&self) -> Option<&str> {
        self.parts.as_ref()?.heartbeat.as_deref()
    }

    pub(super) fn read_parts(&mut self) -> Result<(), BlockError> {
        if let Some(entry) = &self.draw {
            let (drawing, parts) = read_drawing(entry, self.drawing.map(|it| it.picture))?;
            (self.drawing, self.parts) = (Some(drawing), parts);
        }
        Ok(())
    }

    /// `entry` has one of `keys::STEP_KEYS`.
    pub(super) fn set(&mut self, entry: &Entry) -> Result<(), BlockError> {
        let was_set = match &*entry.key {
            "button" => {
                self.button.replace(read_label(entry, MAX_BUTTON_CHARS, "Start both pods")?).is_some()
            }
            "chapter" => self.chapter.replace(read_label(entry, MAX_LABEL_CHARS, "The outage")?).is_some(),
            "draw" => self.draw.replace(entry.clone()).is_some(),
            "reset" => std::mem::replace(&mut self.reset, Reset::read(entry)?).is_some(),
            "when" => self.when.replace(read_label(entry, MAX_LABEL_CHARS, "a week later")?).is_some(),
            // Stored blocks name a step's picture in a line of its own.
            _ => {
                let picture = StepPicture::named(&entry.value());
                let picture = picture.ok_or_else(|| entry.error("Enter pods, ring or gossip."))?;
                self.drawing.replace(Drawing { picture, is_named: true }).is_some()
            }
        };
        if was_set { Err(entry.error(format!("This step has {} twice.", entry.key))) } else { Ok(()) }
    }
}

fn read_label(entry: &Entry, max_chars: usize, example: &str) -> Result<String, BlockError> {
    let label = entry.value().trim().to_owned();
    if (1..=max_chars).contains(&label.chars().count()) {
        Ok(label)
    } else {
        Err(entry.error(format!("Enter 1 to {max_chars} characters, such as “{example}”.")))
    }
}
