//! `Tuning`: the settings that no page asks about, and that go to the run as they are.

mod table;

use std::time::Duration;

use ringside_engine::base::text::{format_list, join_sentences};
use ringside_engine::sim::{GoDuration, Options, RunSettings};
use table::{Fields, Number};
pub use table::{Tunable, Unit};

use super::times::parse_time;

/// With the value `unread`, it stands for all settings that aren't given.
const OTHERS: &str = "other_settings";
const UNREAD: &str = "unread";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tuned {
    /// The default of the chart, or else Loki's.
    Usual,
    /// In the setting's `Unit`.
    To(u32),
    /// The files set it, but to a variable or to something that isn't a value of it.
    Unread,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tuning {
    values: [Tuned; Tunable::ALL.len()],
    /// Whether Loki's configuration is in a template or a Secret.
    pub are_others_unread: bool,
}

impl Tuned {
    pub fn switch(is_on: bool) -> Self {
        Self::To(is_on.get())
    }

    pub fn time(time: Duration) -> Self {
        Self::To(GoDuration(time).get())
    }
}

impl Tunable {
    /// The engine's, which is Loki's.
    pub(crate) fn default_number(self) -> u32 {
        let mut fields = Fields::new(Options::default());
        (self.row().field)(&mut fields).get()
    }

    /// Whether the default depends on how Loki is installed. See `ClusterShape::usual_tuning`.
    const fn has_several_defaults(self) -> bool {
        matches!(
            self,
            Self::RejoinInterval
                | Self::AbortIfClusterJoinFails
                | Self::PublishNotReadyAddresses
                | Self::PersistTokens
                | Self::GatewayBudget
        )
    }

    /// Whether it only adds the fraction of a second that a fact can't hold.
    const fn refines_a_fact(self) -> bool {
        matches!(self, Self::ExactHeartbeatPeriod | Self::ExactHeartbeatTimeout)
    }

    pub fn format(self, number: u32) -> String {
        match self.row().unit {
            Unit::Switch if number == 0 => "off".to_owned(),
            Unit::Switch => "on".to_owned(),
            Unit::Count => number.to_string(),
            Unit::Milliseconds if !number.is_multiple_of(1_000) => format!("{number}ms"),
            Unit::Milliseconds if number > 0 && number.is_multiple_of(60_000) => {
                format!("{}m", number / 60_000)
            }
            Unit::Milliseconds => format!("{}s", number / 1_000),
        }
    }

    /// The error says what is allowed.
    fn parse(self, text: &str) -> Result<Tuned, &'static str> {
        match (self.row().unit, text) {
            (_, "" | "default" | "unknown") => Ok(Tuned::Usual),
            (_, UNREAD) => Ok(Tuned::Unread),
            (Unit::Switch, "on" | "true") => Ok(Tuned::switch(true)),
            (Unit::Switch, "off" | "false") => Ok(Tuned::switch(false)),
            (Unit::Switch, _) => Err("on or off"),
            (Unit::Count, _) => text.parse().map(Tuned::To).map_err(|_| "a whole number"),
            (Unit::Milliseconds, _) => {
                let time = text.parse().ok().map(Duration::from_secs).or_else(|| parse_time(text));
                time.map(Tuned::time).ok_or("a time, such as 30s")
            }
        }
    }

    /// The nearest number that a run can take.
    fn limit(self, number: u32) -> u32 {
        let range = &self.row().range;
        match (self, number) {
            (Self::RejoinInterval | Self::PullPushInterval, 0) => 0,
            // To dskit, that means without end.
            (Self::MaxJoinRetries, 0) => *range.end(),
            // Elsewhere it mostly means "off", which the least value is nothing like.
            (_, 0) if !range.contains(&0) => self.default_number(),
            _ => number.clamp(*range.start(), *range.end()),
        }
    }
}

impl Tuning {
    pub(crate) const USUAL: Self =
        Self { values: [Tuned::Usual; Tunable::ALL.len()], are_others_unread: false };

    pub fn from_fn(read: &dyn Fn(Tunable) -> Tuned) -> Self {
        let mut tuning = Self::USUAL;
        for &setting in Tunable::ALL {
            tuning.set(setting, read(setting));
        }
        tuning
    }

    pub fn of_run(options: &Options, settings: RunSettings) -> Self {
        let mut fields = Fields::new(options.clone());
        (fields.index, fields.surges) = (settings.index, settings.surges);
        fields.recreates_gateways = settings.recreates_gateways;
        // A single process has no frontend that could try again.
        if options.groups.iter().map(|group| group.count).sum::<usize>() > 1 {
            fields.query_tries = settings.query_tries;
        }

        let mut tuning = Self::USUAL;
        for &setting in Tunable::ALL {
            tuning.set(setting, Tuned::To((setting.row().field)(&mut fields).get()));
        }
        tuning
    }

    pub const fn get(&self, setting: Tunable) -> Tuned {
        self.values[setting as usize]
    }

    pub fn set(&mut self, setting: Tunable, value: Tuned) {
        let says_nothing = match value {
            Tuned::To(millis) if setting.refines_a_fact() => millis.is_multiple_of(1_000),
            Tuned::To(number) => !setting.has_several_defaults() && number == setting.default_number(),
            Tuned::Unread => setting.refines_a_fact(),
            Tuned::Usual => true,
        };
        self.values[setting as usize] = if says_nothing { Tuned::Usual } else { value };
    }

    /// It ignores other names, and what isn't a value of that setting.
    pub(crate) fn put(&mut self, name: &str, text: &str) {
        if let Some(&setting) = Tunable::ALL.iter().find(|setting| setting.name() == name)
            && let Ok(value) = setting.parse(text)
        {
            self.set(setting, value);
        }
    }

    /// Takes from `other` what this one leaves to a default.
    pub fn or(mut self, other: &Self) -> Self {
        for (value, other) in self.values.iter_mut().zip(other.values) {
            if *value == Tuned::Usual {
                *value = other;
            }
        }
        self
    }

    /// Keeps what differs from `usual`.
    pub(crate) fn without(mut self, usual: &Self) -> Self {
        for (value, usual) in self.values.iter_mut().zip(usual.values) {
            if *value == usual {
                *value = Tuned::Usual;
            }
        }
        self
    }

    /// Keeps what also holds for another reading of the same files. Where charts differ, none's default applies.
    pub(super) fn widen(&mut self, other: &Self) {
        self.are_others_unread |= other.are_others_unread;
        for &setting in Tunable::ALL {
            if self.get(setting) != other.get(setting) {
                self.set(setting, if setting.has_several_defaults() { Tuned::Usual } else { Tuned::Unread });
            }
        }
    }

    /// What a run takes. `None` leaves it as it is.
    fn simulated(&self, setting: Tunable) -> Option<u32> {
        let number = match (setting, self.get(setting)) {
            // Retries hide failures, so they only count if they are known.
            (Tunable::QueryTries, Tuned::Unread | Tuned::To(0)) => 1,
            (_, Tuned::To(number)) => setting.limit(number),
            (_, Tuned::Unread) => setting.default_number(),
            (_, Tuned::Usual) => return None,
        };
        Some(number)
    }

    /// What a run takes, for a setting that has one default.
    pub fn number(&self, setting: Tunable) -> u32 {
        self.simulated(setting).unwrap_or_else(|| setting.default_number())
    }

    pub fn is_on(&self, setting: Tunable) -> bool {
        self.get(setting) == Tuned::switch(true)
    }

    pub fn query_tries(&self) -> u8 {
        self.number(Tunable::QueryTries) as u8
    }

    pub(crate) fn apply(&self, options: &mut Options) {
        let mut fields = Fields::new(std::mem::take(options));
        for &setting in Tunable::ALL {
            if let Some(number) = self.simulated(setting) {
                (setting.row().field)(&mut fields).set(number);
            }
        }
        *options = fields.options;

        // dskit then always waits for the minimum.
        let memberlist = &mut options.memberlist;
        memberlist.max_join_backoff = memberlist.max_join_backoff.max(memberlist.min_join_backoff);
    }

    /// Names the settings that a run doesn't have as the cluster does.
    pub fn describe_omissions(&self) -> String {
        let mut unread = Vec::new();
        let mut replaced = Vec::new();
        for &setting in Tunable::ALL {
            let Some(simulated) = self.simulated(setting) else { continue };
            let taken = format!("{} {}", setting.name(), setting.format(simulated));
            match self.get(setting) {
                Tuned::Unread => unread.push(taken),
                Tuned::To(own) if own != simulated => {
                    replaced.push(format!("{taken} in place of {}", setting.format(own)));
                }
                _ => {}
            }
        }
        if self.are_others_unread {
            unread.push("the defaults for memberlist and the lifecycler".to_owned());
        }

        let sentence = |start: &str, items: &[String]| {
            if items.is_empty() { String::new() } else { format!("{start} {}.", format_list(items)) }
        };
        join_sentences([
            &*sentence("Ringside can’t read all your settings, so it assumes", &unread),
            &sentence("Ringside can’t simulate all your settings, so it uses", &replaced),
        ])
    }

    /// Those of the written form.
    pub fn names() -> impl Iterator<Item = &'static str> {
        Tunable::NAMES.iter().copied().chain([OTHERS])
    }

    pub(super) fn write(&self) -> Vec<(&'static str, String)> {
        let mut settings = Vec::new();
        for &setting in Tunable::ALL {
            match self.get(setting) {
                Tuned::Usual => {}
                Tuned::To(number) => settings.push((setting.name(), setting.format(number))),
                Tuned::Unread => settings.push((setting.name(), UNREAD.to_owned())),
            }
        }
        if self.are_others_unread {
            settings.push((OTHERS, UNREAD.to_owned()));
        }
        settings
    }

    /// The error has a setting's name, and what it allows.
    pub(super) fn read<'a>(lookup: &dyn Fn(&str) -> &'a str) -> Result<Self, (&'static str, &'static str)> {
        let mut tuning = Self::USUAL;
        for &setting in Tunable::ALL {
            let name = setting.name();
            tuning.set(setting, setting.parse(lookup(name)).map_err(|allowed| (name, allowed))?);
        }
        tuning.are_others_unread = match lookup(OTHERS) {
            "" | "default" | "unknown" => false,
            UNREAD => true,
            _ => return Err((OTHERS, "unread or default")),
        };
        Ok(tuning)
    }
}
