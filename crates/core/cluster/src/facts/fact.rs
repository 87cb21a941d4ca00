//! `Fact`: a value together with how it is known.

use std::fmt;

use serde::{Deserialize, Serialize};

/// It has no `unwrap_or`, so that an unknown can't quietly become the hopeful value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fact<T> {
    /// With its line, if it is in a file.
    Stated(T, Option<usize>),
    /// Loki's default, or that of every chart that fits.
    Default(T),
    /// With the values that are worth trying. A run takes the first.
    Unknown(Reason, Vec<T>),
}

/// Why a fact is unknown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    NotInFiles,
    Chart,
    Autoscaler,
    /// This key has a variable, or something else that the reader can't evaluate.
    Key(String),
    /// A layer of values is missing. The only candidate is what the other layers give.
    UnreadValues,
    /// The ingesters of two deployment modes run side by side.
    TwoModes,
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotInFiles => f.write_str("the files don’t say"),
            Self::Chart => {
                f.write_str("it depends on the chart and its exact version, which the files don’t give")
            }
            Self::Autoscaler => f.write_str("an autoscaler decides"),
            Self::Key(key) => write!(f, "it depends on {key}, which Ringside can’t evaluate"),
            Self::TwoModes => f.write_str("the values run two modes side by side, as during a migration"),
            Self::UnreadValues => f.write_str("some values weren’t read"),
        }
    }
}

impl<T: Clone + PartialEq> Fact<T> {
    /// Nothing says what it is, or what it could be.
    pub const ABSENT: Self = Self::Unknown(Reason::NotInFiles, Vec::new());

    pub fn known(&self) -> Option<T> {
        match self {
            Self::Stated(value, _) | Self::Default(value) => Some(value.clone()),
            Self::Unknown(..) => None,
        }
    }

    /// The value if the layers that weren't read leave it alone. The caller has to name those.
    pub fn as_read(&self) -> Option<T> {
        match self {
            Self::Unknown(Reason::UnreadValues, candidates) => candidates.first().cloned(),
            _ => self.known(),
        }
    }

    /// The value that a run takes. The caller has to name it unless it is known.
    pub fn assumed(&self) -> Option<T> {
        self.candidates().first().cloned()
    }

    /// Keeps its source if it has this value already.
    pub fn update(&mut self, value: T) {
        if self.candidates().first() != Some(&value) {
            *self = Self::Stated(value, None);
        }
    }

    pub fn candidates(&self) -> &[T] {
        match self {
            Self::Stated(value, _) | Self::Default(value) => std::slice::from_ref(value),
            Self::Unknown(_, candidates) => candidates,
        }
    }

    pub const fn reason(&self) -> Option<&Reason> {
        match self {
            Self::Unknown(reason, _) => Some(reason),
            _ => None,
        }
    }

    pub const fn line(&self) -> Option<usize> {
        match self {
            Self::Stated(_, line) => *line,
            _ => None,
        }
    }

    pub fn map<U: PartialEq>(&self, convert: &dyn Fn(T) -> U) -> Fact<U> {
        match self.clone() {
            Self::Stated(value, line) => Fact::Stated(convert(value), line),
            Self::Default(value) => Fact::Default(convert(value)),
            Self::Unknown(reason, candidates) => {
                Fact::Unknown(reason, distinct(candidates.into_iter().map(convert)))
            }
        }
    }

    /// Allows for `other` as well. If the two differ, `reason` is why the fact is unknown.
    pub(crate) fn widen(&mut self, other: &Self, reason: &Reason) {
        if self.known().is_some() && self.known() == other.known() {
            return;
        }
        let reason = self.reason().or(other.reason()).unwrap_or(reason).clone();
        *self = Self::Unknown(reason, distinct(self.candidates().iter().chain(other.candidates()).cloned()));
    }

    /// A missing layer can replace any default, and the stated values of the layers below it.
    pub(crate) fn doubt(&mut self, is_on_top: bool) {
        if let Some(value) = self.known()
            && (is_on_top || matches!(self, Self::Default(_)))
        {
            *self = Self::Unknown(Reason::UnreadValues, vec![value]);
        }
    }
}

pub(super) fn distinct<T: PartialEq>(values: impl Iterator<Item = T>) -> Vec<T> {
    let mut distinct = Vec::new();
    for value in values {
        if !distinct.contains(&value) {
            distinct.push(value);
        }
    }
    distinct
}
