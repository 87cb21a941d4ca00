//! Adds to a cluster's `Tuning` what the ingesters' settings don't decide.

use ringside_cluster::facts::Reason;
use ringside_cluster::facts::tuning::{Tunable, Tuned, Tuning};
use ringside_cluster::version::Version;
use ringside_engine::base::go::duration;
use ringside_engine::sim::Target;

use super::effective::Settings;
use super::lookup::{Deployer, Reader};
use crate::Topology;
use crate::value::parse_int;

/// An older query frontend tries again at once, which bridges no gap.
const RETRIES_WAIT_SINCE: (u32, u32) = (3, 0);
/// From this chart version on, the default image is Loki 3.
const LOKI_3_SINCE: Version = Version::new(6, 0, 0);

/// Values without any querier are an excerpt.
fn lacks_frontend(topology: &Topology) -> bool {
    let has = |target| topology.pods.iter().any(|pods| pods.target == target);
    has(Target::Querier) && ![Target::All, Target::Read, Target::QueryFrontend].into_iter().any(has)
}

impl Reader<'_> {
    pub(super) fn complete_tuning(
        self,
        tuning: &mut Tuning,
        settings: &Settings,
        topology: Option<&Topology>,
    ) {
        // No configuration has this key, so what hides it hides them all.
        let hidden_by = self.setting_entry("none.none").err();
        let unread =
            |reason: &Reason| if Some(reason) == hidden_by.as_ref() { Tuned::Usual } else { Tuned::Unread };
        let read = |setting: Tunable, parse: fn(&str) -> Option<Tuned>| {
            self.parsed_setting(setting.row().key, parse, Tuned::Usual)
                .map_or_else(|it| unread(&it), |it| it.value)
        };

        tuning.are_others_unread = matches!(hidden_by, Some(Reason::Key(_)));
        for (key, reason) in &settings.reasons {
            if let Some(&setting) = Tunable::ALL.iter().find(|setting| setting.row().key == key)
                && tuning.get(setting) == Tuned::Usual
            {
                tuning.set(setting, unread(reason));
            }
        }

        let tries = if self.retries_at_once() || topology.is_some_and(lacks_frontend) {
            Tuned::To(1)
        } else {
            // Without retries, there is still the first try.
            read(Tunable::QueryTries, |text| Some(Tuned::To(u32::try_from(parse_int(text)?).ok()?.max(1))))
        };
        tuning.set(Tunable::QueryTries, tries);
        for setting in [Tunable::RemoteTimeout, Tunable::ResyncInterval] {
            tuning.set(setting, read(setting, |text| duration::parse(text).ok().map(Tuned::time)));
        }

        if self.deployer != Deployer::Other {
            let setting = Tunable::PublishNotReadyAddresses;
            tuning.set(
                setting,
                self.switch(setting.row().key, false).map_or(Tuned::Unread, |it| Tuned::switch(it.value)),
            );
        }
    }

    fn retries_at_once(self) -> bool {
        match self.file.loki_version {
            Some(version) => version < RETRIES_WAIT_SINCE,
            None => self.file.retired_chart.is_some() || self.file.chart_version < LOKI_3_SINCE,
        }
    }
}
