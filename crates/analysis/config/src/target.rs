//! Which processes a configuration speaks for.

use super::{ConfigReport, ConfigValue};

/// A part of Loki that reads the settings of the ingesters' ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingUser {
    Distributor,
    Querier,
    Ingester,
}

impl RingUser {
    /// Those whose settings decide most about requests come first.
    pub(crate) const ALL: [Self; 3] = [Self::Distributor, Self::Querier, Self::Ingester];

    pub(super) fn is_in(self, target: &str) -> bool {
        let names: &[&str] = match self {
            Self::Distributor => &["all", "write", "distributor"],
            Self::Querier => &["all", "read", "querier", "backend", "ruler"],
            Self::Ingester => &["all", "write", "ingester"],
        };
        target.split(',').any(|name| names.contains(&name.trim()))
    }
}

/// Whether a process with this `-target` uses the ingesters' ring, unlike a frontend, a scheduler or a gateway.
pub fn uses_ingester_ring(target: &str) -> bool {
    RingUser::ALL.iter().any(|user| user.is_in(target))
}

impl ConfigReport {
    pub fn may_run(&self, user: RingUser) -> bool {
        self.value("target").and_then(ConfigValue::as_text).is_none_or(|target| user.is_in(target))
    }

    /// `None` for a backend: Loki reports `mode: ring` for it, whatever its file says.
    pub fn queries_through_gateway_ring(&self) -> Option<bool> {
        let text = |key| self.value(key).and_then(ConfigValue::as_text);
        let mut targets = text("target").unwrap_or("all").split(',');
        let has_ring = text("index_gateway.mode") == Some("ring");

        (!has_ring || targets.any(|name| matches!(name.trim(), "all" | "read" | "querier")))
            .then_some(has_ring)
    }

    /// Whether the setting has any effect on a process with this configuration.
    pub(crate) fn uses(&self, key: &str) -> bool {
        match key {
            "ingester.lifecycler.ring.zone_awareness_enabled" => {
                self.may_run(RingUser::Distributor) || self.may_run(RingUser::Querier)
            }
            _ if key.starts_with("ingester.lifecycler.ring.") => {
                RingUser::ALL.iter().any(|user| self.may_run(*user))
            }
            _ if key.starts_with("ingester.") => self.may_run(RingUser::Ingester),
            _ => true,
        }
    }
}

/// The value of the configuration that matters most for it, whatever their order is.
pub fn deciding_value<'a>(
    configs: impl Iterator<Item = &'a ConfigReport>,
    key: &str,
) -> Option<&'a ConfigValue> {
    let ranked = configs.filter_map(|config| {
        let setting = config.get(key)?;
        // A switch that is on where it isn't used comes from a file that all processes share.
        let is_telling = config.uses(key) || setting.value == ConfigValue::Bool(true);
        let user = RingUser::ALL.iter().position(|user| config.may_run(*user))?;
        is_telling.then(|| ((user, !setting.is_explicit(), setting.value.to_string()), &setting.value))
    });
    ranked.min_by(|(a, _), (b, _)| a.cmp(b)).map(|(_, value)| value)
}

/// Whether processes that take requests differ in a setting, as they do halfway through a migration. Rulers don't
/// count, because the chart never gives them zone awareness.
pub fn is_disputed<'a>(configs: impl Iterator<Item = &'a ConfigReport>, key: &str) -> bool {
    let takes_requests = |config: &&ConfigReport| {
        // A file without a target may be shared, and flags may override it.
        let setting = config.get("target").filter(|setting| setting.is_explicit());
        let target = setting.and_then(|setting| setting.value.as_text()).unwrap_or_default();
        target
            .split(',')
            .any(|name| matches!(name.trim(), "all" | "distributor" | "write" | "querier" | "read"))
    };
    let mut values = configs.filter(takes_requests).filter_map(|config| config.value(key));
    let Some(first) = values.next() else { return false };
    values.any(|value| value != first)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examine;

    #[test]
    fn only_a_querier_shows_that_the_ring_of_index_gateways_is_used() {
        let uses = [("backend", "ring"), ("read", "ring"), ("read", "simple")].map(|(target, mode)| {
            let text = format!("auth_enabled: false\ntarget: {target}\nindex_gateway: {{mode: {mode}}}\n");
            examine(&text).unwrap().queries_through_gateway_ring()
        });

        assert_eq!(uses, [None, Some(true), Some(false)]);
    }

    #[test]
    fn zone_awareness_is_disputed_while_only_the_queriers_lack_it() {
        let config = |target: &str, is_on: bool| {
            examine(&format!(
                "target: {target}\ningester:\n lifecycler:\n  ring:\n   zone_awareness_enabled: {is_on}"
            ))
            .unwrap()
        };
        for (target, is_on, expected) in
            [("querier", false, true), ("querier", true, false), ("ruler", false, false)]
        {
            let configs = [config("distributor", true), config(target, is_on)];
            assert_eq!(
                is_disputed(configs.iter(), "ingester.lifecycler.ring.zone_awareness_enabled"),
                expected
            );
        }
    }

    #[test]
    fn running_single_binaries_can_dispute_a_setting() {
        let running = include_str!("../../../../tests/fixtures/doctor/config/running-loki.yaml");
        let switched = running.replace("zone_awareness_enabled: false", "zone_awareness_enabled: true");
        let configs = [running, &switched].map(|text| examine(text).unwrap());
        assert!(is_disputed(configs.iter(), "ingester.lifecycler.ring.zone_awareness_enabled"));
    }

    #[test]
    fn the_distributor_decides_about_zone_awareness_in_any_order() {
        let mut configs =
            [("query-frontend", false), ("ingester", false), ("distributor", true)].map(|(target, is_on)| {
                let ring = format!("ingester:\n lifecycler:\n  ring:\n   zone_awareness_enabled: {is_on}");
                examine(&format!("target: {target}\n{ring}")).unwrap()
            });
        for _ in 0..configs.len() {
            configs.rotate_left(1);
            let value = deciding_value(configs.iter(), "ingester.lifecycler.ring.zone_awareness_enabled");
            assert_eq!(value, Some(&ConfigValue::Bool(true)));
        }
    }
}
