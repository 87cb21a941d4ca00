//! The first caption of a tour: where the log lines go, and what the tour takes for granted.

use ringside_change::words::pod_noun;
use ringside_cluster::facts::{LeftoverKind, Machines, Minio, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::{format_list, join_sentences, spell_number};
use ringside_simulator::setup::tab_cluster::ClusterSource;

use super::event_captions::plural_noun;
use crate::cluster::open::{describe_choice, name_setting};
use crate::cluster::ring_state::NOT_ACTIVE;
use crate::survives::table::QueryTable;

impl QueryTable {
    pub(super) fn write_title(&self) -> String {
        let changed = if self.query.trial.is_empty() { "" } else { "changes to " };
        format!("A tour of {changed}{}", self.name_cluster())
    }

    /// A tour is made to be shared, so it doesn't say how another cluster came into this tab.
    const fn name_cluster(&self) -> &'static str {
        match self.query.source {
            ClusterSource::Files => "your cluster",
            ClusterSource::Sample | ClusterSource::Example => "an example cluster",
            ClusterSource::Link | ClusterSource::Form | ClusterSource::Simulate => "a Loki cluster",
        }
    }

    pub(super) fn introduce(&self) -> String {
        let cluster = match &self.query.list_changes()[..] {
            [] => self.name_cluster().to_owned(),
            changes => format!("a trial: {} with {}", self.name_cluster(), format_list(changes)),
        };
        let is_degraded = self.query.number_value(NOT_ACTIVE.name) > 0;
        format!("This is {cluster}{}.", if is_degraded { ", once its ring is repaired" } else { "" })
    }

    pub(super) fn write_opening(&self, variant: usize) -> String {
        let shape = self.variants[variant].shape;
        let leftover = match self.query.cluster.main_leftover() {
            Some(LeftoverKind::Ring) => "Its pods may not form one ring, but this tour assumes that they do.",
            Some(LeftoverKind::Base) => {
                "Your base values are missing, so this tour assumes that they change nothing."
            }
            Some(LeftoverKind::Values) => {
                "Some of your values weren’t read, so this tour assumes that they change nothing."
            }
            None => "",
        };

        join_sentences([
            &*self.introduce(),
            &format!(
                "Each new log line goes to {}, and later to {}.",
                name_ingesters(shape),
                name_storage(shape)
            ),
            &describe_shared_machine(shape),
            &describe_gateways(shape),
            &self.describe_open_settings(variant),
            leftover,
        ])
    }

    /// Leaves out the settings that change no outcome.
    fn describe_open_settings(&self, variant: usize) -> String {
        let has_other_rows = |index: usize| self.rows.iter().any(|row| row.get(index) != row.first());
        let differing = self.variants.iter().enumerate().filter(|(index, _)| has_other_rows(*index));
        let mut names: Vec<_> =
            differing.filter_map(|(_, it)| it.setting).chain(self.untried.clone()).collect();
        names.dedup();

        let variant = &self.variants[variant];
        names.retain(|name| !variant.value(name).is_empty());
        if names.is_empty() {
            return String::new();
        }
        let settings: Vec<_> = names.iter().map(|name| name_setting(name)).collect();
        let values: Vec<_> =
            names.iter().map(|name| describe_choice(name, &variant.value(name), variant.shape)).collect();
        format!(
            "Your files leave {} open, so this tour assumes {}.",
            format_list(&settings),
            format_list(&values)
        )
    }
}

fn name_ingesters(shape: ClusterShape) -> String {
    let (noun, plural, copies) = (pod_noun(shape), plural_noun(shape), shape.replica_count());
    let zones = match copies {
        _ if !shape.is_zone_aware || copies == 1 => "",
        _ if copies == shape.zones => ", one in each zone",
        _ => " in different zones",
    };

    match shape.ingesters {
        1 => format!("one {noun}"),
        count if count == copies => format!("{count} **{plural}**{zones}"),
        count => format!("{copies} of its {count} **{plural}**{zones}"),
    }
}

fn name_storage(shape: ClusterShape) -> String {
    match (shape.storage(), shape.ingesters) {
        (Storage::ObjectStore, _) if shape.minio != Minio::Off => {
            "MinIO, which is your object store".to_owned()
        }
        (Storage::ObjectStore, _) => "an object store".to_owned(),
        (_, 1) => format!("that {}’s disk", pod_noun(shape)),
        _ => "their disks".to_owned(),
    }
}

fn describe_shared_machine(shape: ClusterShape) -> String {
    if shape.machines() != Machines::One || shape.ingesters == 1 {
        return String::new();
    }
    let node = if shape.platform.is_kubernetes() { "node" } else { "machine" };
    format!("All {} run on one {node}.", plural_noun(shape))
}

fn describe_gateways(shape: ClusterShape) -> String {
    match shape.simulated_gateways() {
        0 => String::new(),
        1 => "Every request passes through one **gateway** pod.".to_owned(),
        count => {
            format!("Every request passes through one of {} **gateway** pods.", spell_number(count.into()))
        }
    }
}
