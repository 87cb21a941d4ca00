//! How the settings of a question are known. It travels with them as the setting `facts`, which has only names and
//! values of parameters, a grace period and a rule's ID, and so never any of the user's text.

use std::fmt;

use ringside_cluster::facts::{FindingWords, MAX_GRACE_SECS};
use ringside_config::find_rule;

use crate::{AllowedValues, Parameter, WhatifError};

pub(crate) const FACTS: &str = "facts";
const GRACE_PERIOD: &str = "grace-period";
const STOPPED_BY: &str = "stopped-by";
const MAX_ITEMS: usize = 32;
const MAX_CANDIDATES: usize = 6;

/// A setting that isn't listed was stated, in a file or in the form.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Sources {
    pub(super) defaults: Vec<&'static str>,
    /// Each with the values that are worth trying. The setting itself has the worst.
    pub(crate) unknown: Vec<(&'static str, Vec<String>)>,
    pub(super) caveats: Vec<Caveat>,
    /// `None` for the chart's default.
    pub(crate) grace_secs: Option<u64>,
    /// The rule of a finding that stops Loki or its requests.
    pub(crate) stopped_by: Option<&'static str>,
    /// What that finding says. It doesn't travel with the rest, so it is only known while the files are at hand.
    pub(crate) finding: Option<FindingWords>,
}

/// A fact for which no question has a setting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Caveat {
    UnreadValues,
    ManualUpdates,
    OwnStrategy,
    ClaimDeleted,
    ClaimKept,
    NoWal,
    UnreadableGrace,
    Minio,
    EphemeralMinio,
}

impl Caveat {
    const ALL: [Self; 9] = [
        Self::UnreadValues,
        Self::ManualUpdates,
        Self::OwnStrategy,
        Self::ClaimDeleted,
        Self::ClaimKept,
        Self::NoWal,
        Self::UnreadableGrace,
        Self::Minio,
        Self::EphemeralMinio,
    ];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::UnreadValues => "unread-values",
            Self::ManualUpdates => "manual-updates",
            Self::OwnStrategy => "own-strategy",
            Self::ClaimDeleted => "claim-deleted",
            Self::ClaimKept => "claim-kept",
            Self::NoWal => "no-wal",
            Self::UnreadableGrace => "unreadable-grace",
            Self::Minio => "minio",
            Self::EphemeralMinio => "ephemeral-minio",
        }
    }
}

impl Sources {
    /// Parses, for example, `zones,volumes:on:off,unread-values`, whose names are those of `parameters`.
    pub(crate) fn parse(text: &str, parameters: &'static [Parameter]) -> Result<Self, WhatifError> {
        let mut sources = Self::default();
        for (index, item) in text.split(',').filter(|item| !item.is_empty()).enumerate() {
            let invalid = || WhatifError::Value {
                name: FACTS.into(),
                value: item.chars().take(40).collect(),
                allowed: "the names of a cluster’s settings, as in a shared link".into(),
            };
            let (name, argument) = item.split_once(':').unwrap_or((item, ""));
            let mut parameters =
                parameters.iter().filter(|it| !matches!(it.choice, AllowedValues::Text { .. }));
            match parameters.find(|parameter| parameter.name == name) {
                _ if index >= MAX_ITEMS => return Err(invalid()),
                None if name == GRACE_PERIOD => {
                    let secs: u64 = argument.parse().map_err(|_| invalid())?;
                    sources.grace_secs = Some(secs.min(MAX_GRACE_SECS));
                }
                None if name == STOPPED_BY => {
                    sources.stopped_by = Some(find_rule(argument).ok_or_else(invalid)?)
                }
                None => sources
                    .caveats
                    .push(Caveat::ALL.into_iter().find(|it| it.name() == item).ok_or_else(invalid)?),
                Some(parameter) if name == item => sources.defaults.push(parameter.name),
                Some(parameter) => {
                    let values =
                        item.split(':').skip(1).filter(|value| !value.is_empty()).take(MAX_CANDIDATES);
                    let candidates = values.map(|value| parameter.parse(value)).collect::<Result<_, _>>()?;
                    sources.unknown.push((parameter.name, candidates));
                }
            }
        }
        Ok(sources)
    }

    /// The reader has stated this setting, or dismissed this caveat.
    pub(crate) fn settle(&mut self, name: &str) {
        self.defaults.retain(|other| *other != name);
        self.unknown.retain(|(other, _)| *other != name);
        self.caveats.retain(|caveat| match caveat {
            Caveat::ManualUpdates | Caveat::OwnStrategy => name != "how",
            Caveat::ClaimDeleted | Caveat::ClaimKept => !matches!(name, "chart" | "mode"),
            Caveat::NoWal => !matches!(name, "volumes" | "flush_on_shutdown"),
            Caveat::Minio | Caveat::EphemeralMinio => name != "storage",
            Caveat::UnreadValues | Caveat::UnreadableGrace => name != caveat.name(),
        });
    }

    pub(super) fn is_unknown(&self, name: &str) -> bool {
        self.unknown.iter().any(|(other, _)| *other == name)
    }

    pub(crate) fn has(&self, caveat: Caveat) -> bool {
        self.caveats.contains(&caveat)
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl fmt::Display for Sources {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut items: Vec<_> = self.defaults.iter().map(|name| (*name).to_owned()).collect();
        items
            .extend(self.unknown.iter().map(|(name, candidates)| format!("{name}:{}", candidates.join(":"))));
        items.extend(self.caveats.iter().map(|caveat| caveat.name().to_owned()));
        items.extend(self.grace_secs.map(|secs| format!("{GRACE_PERIOD}:{secs}")));
        items.extend(self.stopped_by.map(|rule| format!("{STOPPED_BY}:{rule}")));
        f.write_str(&items.join(","))
    }
}
