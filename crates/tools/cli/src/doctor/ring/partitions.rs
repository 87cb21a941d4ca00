//! Formats the partition ring for the `ring` command, as a table or as JSON.

use std::collections::BTreeMap;

use ringside_doctor::rings::ProcessEvidence;
use ringside_draw::real::partitions::PartitionsView;
use ringside_engine::base::document::{Document, DocumentWriter as _};
use ringside_engine::base::go::strconv::format_3g;
use ringside_engine::base::table::Table;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{NoActivePartition, Partition, PartitionRing, ownership_percent};
use ringside_engine::loki::partitions::{
    IngesterRingAt, PartitionReader, partition_readers, unreadable_partitions,
};
use serde_json::{Value, json};

use super::{RingCopy, format_optional_time};
/// One process's copy of the partition ring, with the newest copy of the ingester ring from any process.
pub(super) struct PartitionsCopy<'w> {
    source_name: &'w str,
    partitions: &'w [Partition],
    ingester_ring: Option<IngesterRingAt<'w>>,
}

impl<'w> PartitionsCopy<'w> {
    /// Builds a `PartitionsCopy` for each process that reports partitions.
    pub(super) fn from_sources(sources: &'w [ProcessEvidence], copies: &'w [RingCopy<'_>]) -> Vec<Self> {
        let rings = copies.iter().filter(|copy| copy.kind == Some(RingKind::Ingester));
        let ingester_ring = rings.max_by_key(|copy| copy.now).map(|copy| (&copy.ring, copy.now));
        let partition_copies = sources.iter().filter_map(|source| {
            let partitions = source.answer.as_ref().ok()?.partitions.as_deref()?;
            Some(Self { source_name: &source.name, partitions, ingester_ring })
        });
        partition_copies.collect()
    }

    pub(super) fn view(&self) -> PartitionsView {
        PartitionsView::new(self.partitions, self.ingester_ring)
    }

    /// The number of hash keys that each partition owns, by partition ID.
    fn owned_key_counts(&self) -> BTreeMap<i32, u64> {
        let ring = PartitionRing::new(self.partitions.iter().cloned());
        ring.partitions().iter().map(|partition| partition.id).zip(ring.owned_key_counts()).collect()
    }

    pub(super) fn to_json(&self) -> Value {
        let owned_by_partition = self.owned_key_counts();
        let partition_json = |partition: &Partition| {
            let owned_count = owned_by_partition.get(&partition.id).copied().unwrap_or(0);
            json!({
                "id": partition.id,
                "state": partition.state.name(),
                "since": format_optional_time(partition.state_timestamp),
                "locked": partition.state_change_locked,
                "owners": partition_readers(partition, self.ingester_ring).iter().map(reader_json).collect::<Vec<_>>(),
                "tokens": partition.tokens.len(),
                "owned": owned_count,
                "percent": ownership_percent(owned_count),
            })
        };
        let unreadable_ids =
            self.ingester_ring.map(|ingesters| unreadable_partitions(self.partitions, ingesters));
        let is_writable = self.partitions.iter().any(Partition::is_active);
        json!({
            "by": self.source_name,
            "partitions": self.partitions.iter().map(partition_json).collect::<Vec<_>>(),
            "reads": unreadable_ids.map(|unreadable_ids| json!({
                "ok": unreadable_ids.is_empty(),
                "unread": unreadable_ids,
                "error": unreadable_ids.first().map(|id| format!("partition {id}: too many unhealthy instances in the ring")),
            })),
            "writes": {
                "ok": is_writable,
                "error": (!is_writable).then(|| NoActivePartition.to_string()),
            },
        })
    }

    fn to_table(&self) -> Table {
        let owned_by_partition = self.owned_key_counts();
        let mut table = Table::new(&["PARTITION", "STATE", "OWNERS", "TOKENS", "OWNS"]);
        let build_row = |partition: &Partition| {
            let locked_suffix = if partition.state_change_locked { ", locked" } else { "" };
            let owners: Vec<_> = partition_readers(partition, self.ingester_ring)
                .iter()
                .map(PartitionReader::to_string)
                .collect();
            let owned_count = owned_by_partition.get(&partition.id).copied().unwrap_or(0);
            [
                partition.id.to_string(),
                format!("{}{locked_suffix}", partition.state),
                if owners.is_empty() { "none".to_owned() } else { owners.join(", ") },
                partition.tokens.len().to_string(),
                format!("{}%", format_3g(ownership_percent(owned_count))),
            ]
        };
        self.partitions.iter().for_each(|partition| table.add_row(build_row(partition)));
        table
    }
}

/// Adds one table for each distinct set of partitions that the processes report.
pub(super) fn add_tables(document: &mut Document, copies: &[PartitionsCopy<'_>]) {
    for (index, copy) in copies.iter().enumerate() {
        if copies[..index].iter().any(|other| other.partitions == copy.partitions) {
            continue;
        }
        if copies.len() > 1 {
            document.add_paragraph(&format!("Partitions, according to {}", copy.source_name));
        }
        document.add_table(copy.to_table());
    }
}

/// Converts a partition's reader (an ingester that owns it) to JSON. `ok` says whether queriers use the
/// reader, and is null if there is no ingester ring to check.
pub(crate) fn reader_json(reader: &PartitionReader) -> Value {
    json!({
        "id": reader.id,
        "ok": reader.health.map(|health| health.is_ok()),
        "error": reader.health.and_then(Result::err).map(|reason| reason.to_string()),
    })
}
