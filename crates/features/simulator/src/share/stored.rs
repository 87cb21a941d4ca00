//! The run that a browser tab keeps while the user is on another page, or reloads this one.

use ringside_engine::base::query;

use super::RunLink;

/// Browsers allow about 5 MB for everything that a site stores in a tab.
const MAX_STORED_BYTES: usize = 2_000_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredRun {
    pub permalink: RunLink,
    pub is_playing: bool,
    /// Whether a featured scenario keeps its answer back.
    pub is_guided: bool,
    /// The query string of the link that was opened last; empty if there was none.
    pub link: String,
    /// From `Simulator::write_history`. It is left out if only the run fits.
    pub history: String,
}

impl StoredRun {
    /// A line of parameters, followed by the run in the format of a saved file. `None` if that is too long.
    pub fn to_text(&self) -> Option<String> {
        let file = self.permalink.to_file();
        let write = |history| {
            let header = query::encode([
                ("link", &*self.link),
                ("playing", &*self.is_playing.to_string()),
                ("guided", &*self.is_guided.to_string()),
                ("history", history),
            ]);
            Some(format!("{header}\n{file}")).filter(|text| text.len() <= MAX_STORED_BYTES)
        };
        write(&self.history).or_else(|| write(""))
    }

    /// `None` if the text is damaged or too long.
    pub fn from_text(text: &str) -> Option<Self> {
        let (header, file) = text.split_once('\n').filter(|_| text.len() <= MAX_STORED_BYTES)?;
        let value = |name: &str| query::decode(header).find(|(key, _)| *key == name)?.1;
        Some(Self {
            permalink: RunLink::from_file(file).ok()?,
            is_playing: value("playing")?.parse().ok()?,
            is_guided: value("guided").is_some_and(|value| value == "true"),
            link: value("link")?,
            history: value("history").unwrap_or_default(),
        })
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;

    use super::*;

    #[test]
    fn a_stored_run_comes_back_whole_or_not_at_all() {
        let scenario = catalog::find("second-ghost").unwrap();
        let permalink = RunLink { selected: Some("loki-1".into()), ..RunLink::new(scenario) };
        let mut run = StoredRun {
            permalink,
            is_playing: true,
            is_guided: true,
            link: "scenario=second-ghost&t=1m\n".into(),
            history: "{}".into(),
        };
        let text = run.to_text().unwrap();
        assert_eq!(StoredRun::from_text(&text).as_ref(), Some(&run));
        let padded = text.clone() + &" ".repeat(MAX_STORED_BYTES);
        for broken in ["", "\n", &text[..text.len() / 2], &text[5..], &padded] {
            assert_eq!(StoredRun::from_text(broken), None);
        }
        run.permalink.scenario.about = "x".repeat(MAX_STORED_BYTES);
        assert_eq!(run.to_text(), None);
    }
}
