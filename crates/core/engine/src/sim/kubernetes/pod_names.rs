//! Resolves the names that commands use: pods, groups, zones, rings and pod selectors.

use crate::dskit::lifecycle::RingKind;
use crate::sim::{Command, CommandError, Simulation, TimedCommand};

impl Simulation {
    /// The index of the pod with this name. If several share the name, the newest wins.
    pub fn find_pod(&self, name: &str) -> Result<u32, CommandError> {
        let found = self.pods.iter().rev().find(|pod| *pod.name == *name).map(|pod| pod.index);
        found.ok_or_else(|| {
            let mut examples: Vec<_> = self.pods.iter().take(5).map(|pod| pod.name.to_string()).collect();
            if self.pods.len() > examples.len() {
                examples.push(format!("{} more", self.pods.len() - examples.len()));
            }
            CommandError::UnknownPod { name: name.into(), known: examples.join(", ") }
        })
    }

    /// Checks that a pod has this name, or gets it from a past or scheduled command.
    pub(crate) fn check_pod_name(&self, name: &str) -> Result<(), CommandError> {
        let creates_name = |step: &TimedCommand| match &step.command {
            Command::Start { rename, .. } => rename.as_deref() == Some(name),
            Command::Scale { group, count } => self.is_in_scaled_group(name, group, *count),
            _ => false,
        };
        if self.steps.iter().any(creates_name) { Ok(()) } else { self.find_pod(name).map(drop) }
    }

    /// Whether the group `group_name` contains a pod called `name` once it is scaled to `pod_count` pods.
    fn is_in_scaled_group(&self, name: &str, group_name: &str, pod_count: usize) -> bool {
        let Ok(group_index) = self.find_group(group_name) else { return false };
        let group = &self.world.options.groups[group_index];
        if group.names.iter().take(pod_count).any(|pod_name| pod_name == name) {
            return true;
        }
        let number = name.strip_prefix(&*group.name).and_then(|rest| rest.strip_prefix('-'));
        let ordinal = number.and_then(|number| number.parse::<usize>().ok()?.checked_sub(group.first));
        ordinal.is_some_and(|ordinal| ordinal < pod_count && group.pod_name(ordinal) == name)
    }

    pub(crate) fn find_group(&self, name: &str) -> Result<usize, CommandError> {
        let groups = &self.world.options.groups;
        groups.iter().position(|group| group.name == name).ok_or_else(|| CommandError::UnknownGroup {
            name: name.into(),
            known: groups.iter().map(|group| group.name.clone()).collect::<Vec<_>>().join(", "),
        })
    }

    fn check_zone(&self, name: &str) -> Result<(), CommandError> {
        let mut zones: Vec<&str> = Vec::new();
        let later_zones = self.steps.iter().filter_map(|step| match &step.command {
            Command::Configure { set, .. } => set.zone.as_ref(),
            _ => None,
        });
        for zone in self.world.options.groups.iter().flat_map(|group| &group.zones).chain(later_zones) {
            if !zones.contains(&zone.as_str()) {
                zones.push(zone);
            }
        }
        if zones.contains(&name) || name.is_empty() {
            return Ok(());
        }
        let zone_list = if zones.is_empty() { "none".into() } else { zones.join(", ") };
        Err(CommandError::UnknownZone { name: name.into(), known: zone_list })
    }

    /// The ring with this name, if it is enabled.
    pub fn find_ring(&self, name: &str) -> Result<RingKind, CommandError> {
        let rings = &self.world.rings;
        rings.iter().copied().find(|ring| ring.name() == name).ok_or_else(|| CommandError::UnknownRing {
            name: name.into(),
            known: rings.iter().map(|ring| ring.name()).collect::<Vec<_>>().join(", "),
        })
    }

    /// Checks that `zone:NAME`, `group:NAME` or a pod name refers to pods that exist or will exist.
    pub(crate) fn check_selector(&self, selector: &str) -> Result<(), CommandError> {
        match parse_selector(selector) {
            PodSelector::Zone(zone) => self.check_zone(zone),
            PodSelector::Group(group) => self.find_group(group).map(drop),
            PodSelector::Pod(pod) => self.check_pod_name(pod),
        }
    }

    /// The indices of the pods that `zone:NAME`, `group:NAME` or a pod name currently matches.
    pub fn select_pods(&self, selector: &str) -> Result<Vec<u32>, CommandError> {
        match parse_selector(selector) {
            PodSelector::Zone(zone) => {
                self.check_zone(zone)?;
                Ok(self.pods.iter().filter(|pod| *pod.zone == *zone).map(|pod| pod.index).collect())
            }
            PodSelector::Group(group) => self.find_group(group).map(|group| self.groups[group].pods.clone()),
            PodSelector::Pod(pod) => self.find_pod(pod).map(|pod| vec![pod]),
        }
    }
}

enum PodSelector<'a> {
    Zone(&'a str),
    Group(&'a str),
    Pod(&'a str),
}

fn parse_selector(selector: &str) -> PodSelector<'_> {
    let parse_group_or_pod =
        || selector.strip_prefix("group:").map_or(PodSelector::Pod(selector), PodSelector::Group);
    selector.strip_prefix("zone:").map_or_else(parse_group_or_pod, PodSelector::Zone)
}

/// Whether a selector names a zone or a group, and so may match several pods.
pub(crate) fn is_multi_pod_selector(selector: &str) -> bool {
    !matches!(parse_selector(selector), PodSelector::Pod(_))
}

#[cfg(test)]
mod tests {

    use crate::sim::{Scenario, SimulationError};

    fn check_steps(steps: &str) -> Result<(), String> {
        let options = r#"{"groups": [{"name": "loki", "first": 1, "count": 3}]}"#;
        let json = format!(r#"{{"name": "t", "until": "2m", "options": {options}, "steps": [{steps}]}}"#);
        match Scenario::parse(&json).unwrap().start() {
            Ok(_) => Ok(()),
            Err(SimulationError::Command { index, error }) => Err(format!("{index}: {error}")),
            Err(error) => Err(error.to_string()),
        }
    }

    #[test]
    fn commands_can_name_pods_that_earlier_commands_create() {
        let scale_step = r#"{"at": "10s", "do": {"scale": {"group": "loki", "count": 6}}}"#;
        let kill_step = |name: &str| format!(r#"{{"at": "60s", "do": {{"kill": {{"pod": "{name}"}}}}}}"#);
        assert_eq!(check_steps(&format!("{scale_step}, {}", kill_step("loki-4"))), Ok(()));
        assert_eq!(check_steps(&format!("{scale_step}, {}", kill_step("loki-6"))), Ok(()));
        let unknown_pod_error =
            |name: &str| Err(format!("1: there is no pod {name:?}; pods are loki-1, loki-2, loki-3"));
        for invalid_name in ["loki-0", "loki-7", "loki-04", "loki-+4", "loki-", "other-4"] {
            assert_eq!(
                check_steps(&format!("{scale_step}, {}", kill_step(invalid_name))),
                unknown_pod_error(invalid_name)
            );
        }
        let without_scale = check_steps(&kill_step("loki-4"));
        assert_eq!(
            without_scale,
            Err("0: there is no pod \"loki-4\"; pods are loki-1, loki-2, loki-3".into())
        );
        let rename_step = r#"{"at": "10s", "do": {"start": {"pod": "loki-1", "rename": "loki-x"}}}"#;
        assert_eq!(check_steps(&format!("{rename_step}, {}", kill_step("loki-x"))), Ok(()));
    }
}
