//! The settings of an explainer, read by name from a query string.

use std::ops::RangeInclusive;
use std::time::Duration;

use ringside_engine::base::query;
use ringside_engine::loki::LabelsError;

/// Why an explainer’s settings are invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SettingsError {
    #[error("there is no setting `{0}`")]
    Unknown(String),
    #[error("{name}: {value:?} is not allowed")]
    Value { name: String, value: String },
    #[error(transparent)]
    Labels(#[from] LabelsError),
}

#[derive(Debug, Clone)]
pub(super) struct Query(Vec<(String, String)>);

impl Query {
    pub(super) fn parse(query_string: &str) -> Self {
        let pairs = query::decode(query_string);
        Self(pairs.map(|(name, value)| (name.to_owned(), value.unwrap_or_default())).collect())
    }

    /// The last value of a setting. An empty one counts as missing.
    pub(super) fn text(&self, name: &str) -> Option<&str> {
        self.values(name).next_back().filter(|value| !value.is_empty())
    }

    pub(super) fn values<'q>(&'q self, name: &str) -> impl DoubleEndedIterator<Item = &'q str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// The values that apply. One that begins with a condition, such as `[link=2]` or `[ring=own store=own]`, only
    /// applies while those settings have those values.
    pub(super) fn lines<'q>(&'q self, name: &str) -> impl Iterator<Item = &'q str> {
        let holds = |condition: &str| {
            condition.split_once('=').is_some_and(|(name, value)| self.text(name) == Some(value))
        };
        self.values(name).filter_map(move |line| {
            match line.strip_prefix('[').and_then(|rest| rest.split_once("] ")) {
                Some((conditions, rest)) => conditions.split(' ').all(holds).then_some(rest),
                None => Some(line),
            }
        })
    }

    /// The query string of all other settings.
    pub(super) fn without(&self, name: &str) -> String {
        let others = self.0.iter().filter(|(key, _)| key != name);
        query::encode(others.map(|(key, value)| (key.as_str(), value.as_str())))
    }

    pub(super) fn allow_only(&self, names: &[&str]) -> Result<(), SettingsError> {
        let unknown = self.0.iter().find(|(key, _)| !key.is_empty() && !names.contains(&key.as_str()));
        unknown.map_or(Ok(()), |(key, _)| Err(SettingsError::Unknown(key.clone())))
    }

    pub(super) fn number(
        &self,
        name: &str,
        range: RangeInclusive<u64>,
    ) -> Result<Option<u64>, SettingsError> {
        let Some(text) = self.text(name) else { return Ok(None) };
        let number = text.parse().ok().filter(|number| range.contains(number));
        number.map(Some).ok_or_else(|| self.invalid(name))
    }

    /// What the setting's value stands for. The first choice is the default.
    pub(super) fn choice<T: Copy>(&self, name: &str, choices: &[(&str, T)]) -> Result<T, SettingsError> {
        let chosen = choices.iter().find(|(key, _)| self.text(name).is_none_or(|text| text == *key));
        chosen.map(|(_, choice)| *choice).ok_or_else(|| self.invalid(name))
    }

    /// How long the explainer's animation has run; `None` for the still picture at its end.
    pub(super) fn elapsed(&self) -> Result<Option<Duration>, SettingsError> {
        Ok(self.number("elapsed", 0..=60_000)?.map(Duration::from_millis))
    }

    pub(super) fn invalid(&self, name: &str) -> SettingsError {
        SettingsError::Value { name: name.to_owned(), value: self.text(name).unwrap_or_default().to_owned() }
    }
}
