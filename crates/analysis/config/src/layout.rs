//! The pods that values deploy, or a guess at those that run with a configuration.

use std::net::Ipv4Addr;

use ringside_engine::sim::{PodGroup, Target};

use crate::{ConfigReport, ConfigValue, Topology};

const ZONES: [&str; 3] = ["zone-a", "zone-b", "zone-c"];

pub struct Layout<'a> {
    report: &'a ConfigReport,
    pub groups: Vec<PodGroup>,
    /// One sentence each.
    pub(crate) assumptions: Vec<String>,
}

impl<'a> Layout<'a> {
    pub fn of(report: &'a ConfigReport, replication_factor: usize) -> Self {
        let mut layout = Self { report, groups: Vec::new(), assumptions: Vec::new() };
        layout.groups = match &report.topology {
            Some(topology) => layout.groups_from_topology(topology),
            None => layout.guess_groups(replication_factor),
        };
        layout.add_zones();
        layout
    }

    fn value(&self, key: &str) -> &'a ConfigValue {
        self.report.value(key).unwrap_or(&ConfigValue::Unknown)
    }

    fn assume(&mut self, sentence: impl Into<String>) {
        self.assumptions.push(sentence.into());
    }

    fn is_true(&self, key: &str) -> bool {
        self.value(key).as_bool() == Some(true)
    }

    fn groups_from_topology(&mut self, topology: &Topology) -> Vec<PodGroup> {
        if topology.pods.is_empty() {
            self.assume("3 single binaries: the values deploy no pods, or do not say which.");
            return vec![new_group("loki", Target::All, 3)];
        }
        for pods in topology.pods.iter().filter(|pods| pods.count.is_none()) {
            self.assume(format!("3 {} pods, because no number is given.", pods.name));
        }
        list_groups(topology)
    }

    /// Guesses the pod groups for a plain configuration, which doesn't say how many pods run.
    fn guess_groups(&mut self, replication_factor: usize) -> Vec<PodGroup> {
        let listed_address_count = self
            .value("memberlist.join_members")
            .as_list()
            .map_or(0, |members| members.iter().filter(|member| member_ip(member).is_some()).count());
        let is_alone = self.value("ingester.lifecycler.ring.kvstore.store").as_text() == Some("inmemory");
        let count = if is_alone { 1 } else { replication_factor.max(listed_address_count).clamp(1, 100) };
        let target = self.value("target").as_text().unwrap_or("all");
        match target.split(',').next().unwrap_or("all").trim() {
            "all" => {
                self.assume(format!(
                    "{} with target all, because no number is given.",
                    if count == 1 { "1 process".to_owned() } else { format!("{count} processes") }
                ));
                vec![new_group("loki", Target::All, count)]
            }
            "read" | "write" | "backend" => {
                self.assume("3 pods each of write, read and backend, of which this is one.");
                [("write", Target::Write), ("read", Target::Read), ("backend", Target::Backend)]
                    .map(|(name, target)| new_group(name, target, 3))
                    .into()
            }
            _ => {
                self.assume(format!(
                    "{count} ingesters and one pod of each other target, of which this is one."
                ));
                [
                    ("ingester", Target::Ingester, count),
                    ("distributor", Target::Distributor, 1),
                    ("querier", Target::Querier, 1),
                    ("query-frontend", Target::QueryFrontend, 1),
                    ("query-scheduler", Target::QueryScheduler, 1),
                    ("compactor", Target::Compactor, 1),
                ]
                .map(|(name, target, count)| new_group(name, target, count))
                .into()
            }
        }
    }

    fn add_zones(&mut self) {
        let is_zone_aware = self.is_true("ingester.lifecycler.ring.zone_awareness_enabled");
        let has_chart_zones = self.report.topology.as_ref().is_some_and(|topology| topology.has_zones);
        let has_zone_routing = self.is_true("memberlist.zone_aware_routing.enabled");
        let has_zone_name = match self.value("ingester.lifecycler.availability_zone") {
            ConfigValue::Text(zone) => !zone.is_empty(),
            // A template means that each pod has its own zone.
            _ => true,
        };
        if !(has_zone_name && is_zone_aware || has_chart_zones || has_zone_routing) {
            return;
        }
        // Assign zones to the groups that need them. The chart's ingesters already have theirs, because each
        // zone is a StatefulSet of its own.
        let unzoned = self.groups.iter_mut().filter(|group| group.zones.is_empty());
        for group in
            unzoned.filter(|group| has_zone_routing || !has_chart_zones && group.target.has_ingester())
        {
            group.zones = ZONES.map(String::from).into();
        }
        if !has_chart_zones {
            self.assume(
                "3 zones with the pods spread over them: the configuration names the zone of at most one pod.",
            );
        }
    }
}

/// A group whose size isn't known gets 3 pods.
pub(crate) fn list_groups(topology: &Topology) -> Vec<PodGroup> {
    let prefix = &topology.updates.prefix;
    let mut groups = Vec::new();
    for pods in &topology.pods {
        let name = match pods.name {
            "singleBinary" => prefix.clone(),
            // The chart always uses these names, whatever the prefix is.
            name @ ("write" | "read" | "backend") => format!("loki-{name}"),
            name => format!("{prefix}-{}", to_kebab_case(name)),
        };
        let count = pods.count.unwrap_or(3);
        if topology.has_zones && pods.target == Target::Ingester {
            groups.extend(ZONES.map(|zone| PodGroup {
                zones: vec![zone.to_owned()],
                ..new_group(format!("{name}-{zone}"), pods.target, count.div_ceil(ZONES.len()))
            }));
            groups.extend(topology.updates.migration.map(|migration| PodGroup {
                zones: vec!["zone-default".to_owned()],
                ..new_group(name, pods.target, migration.old.unwrap_or(count))
            }));
        } else {
            groups.push(new_group(name, pods.target, count));
        }
    }
    groups
}

fn new_group(name: impl Into<String>, target: Target, count: usize) -> PodGroup {
    PodGroup { name: name.into(), target, count, ..PodGroup::default() }
}

/// Returns the IP address in an item of `join_members`, if it has one.
pub(crate) fn member_ip(member: &str) -> Option<Ipv4Addr> {
    member.split_once(':').map_or(member, |(host, _)| host).parse().ok()
}

/// Converts a component name such as `queryFrontend` to the form used in pod names: `query-frontend`.
fn to_kebab_case(name: &str) -> String {
    let letters = name.chars().flat_map(|c| c.is_ascii_uppercase().then_some('-').into_iter().chain([c]));
    letters.collect::<String>().to_ascii_lowercase()
}
