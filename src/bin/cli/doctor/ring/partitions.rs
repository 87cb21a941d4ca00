use std::collections::BTreeMap;

use ringside::base::go::strconv::format_3g;
use ringside::doctor::rings::ProcessEvidence;
use ringside::draw::real::partitions::PartitionsView;
use ringside::dskit::lifecycle::RingKind;
use ringside::dskit::ring::{NoActivePartition, Partition, PartitionRing, ownership_percent};
use ringside::loki::partitions::{IngesterRingAt, PartitionReader, readers, unreadable_partitions};
use serde_json::{Value, json};

use super::{RingCopy, format_optional_time};
use crate::terminal::format_table;

/// The partitions that one process shows, with the newest copy of the ingester ring.
pub(super) struct PartitionsCopy<'w> {
    source_name: &'w str,
    partitions: &'w [Partition],
    ingesters: Option<IngesterRingAt<'w>>,
}

impl<'w> PartitionsCopy<'w> {
    pub(super) fn collect(sources: &'w [ProcessEvidence], copies: &'w [RingCopy<'_>]) -> Vec<Self> {
        let rings = copies.iter().filter(|copy| copy.kind == Some(RingKind::Ingester));
        let ingesters = rings.max_by_key(|copy| copy.now).map(|copy| (&copy.ring, copy.now));
        let found = sources.iter().filter_map(|source| {
            let partitions = source.answer.as_ref().ok()?.partitions.as_deref()?;
            Some(Self { source_name: &source.name, partitions, ingesters })
        });
        found.collect()
    }

    pub(super) fn view(&self) -> PartitionsView {
        PartitionsView::new(self.partitions, self.ingesters)
    }

    /// How many keys each partition owns.
    fn owned_keys(&self) -> BTreeMap<i32, u64> {
        let ring = PartitionRing::new(self.partitions.iter().cloned());
        ring.partitions().iter().map(|partition| partition.id).zip(ring.owned_keys()).collect()
    }

    pub(super) fn to_json(&self) -> Value {
        let all_owned = self.owned_keys();
        let partition = |partition: &Partition| {
            let owned = all_owned.get(&partition.id).copied().unwrap_or(0);
            json!({
                "id": partition.id,
                "state": partition.state.name(),
                "since": format_optional_time(partition.state_timestamp),
                "locked": partition.state_change_locked,
                "owners": readers(partition, self.ingesters).iter().map(reader_json).collect::<Vec<_>>(),
                "tokens": partition.tokens.len(),
                "owned": owned,
                "percent": ownership_percent(owned),
            })
        };
        let unread = self.ingesters.map(|ingesters| unreadable_partitions(self.partitions, ingesters));
        let is_writable = self.partitions.iter().any(Partition::is_active);
        json!({
            "by": self.source_name,
            "partitions": self.partitions.iter().map(partition).collect::<Vec<_>>(),
            "reads": unread.map(|unread| json!({
                "ok": unread.is_empty(),
                "unread": unread,
                "error": unread.first().map(|id| format!("partition {id}: too many unhealthy instances in the ring")),
            })),
            "writes": {
                "ok": is_writable,
                "error": (!is_writable).then(|| NoActivePartition.to_string()),
            },
        })
    }

    fn format_table(&self) -> String {
        let owned = self.owned_keys();
        let header = ["PARTITION", "STATE", "OWNERS", "TOKENS", "OWNS"].map(str::to_owned);
        let row = |partition: &Partition| {
            let locked = if partition.state_change_locked { ", locked" } else { "" };
            let owners: Vec<_> =
                readers(partition, self.ingesters).iter().map(PartitionReader::to_string).collect();
            let owned = owned.get(&partition.id).copied().unwrap_or(0);
            [
                partition.id.to_string(),
                format!("{}{locked}", partition.state),
                if owners.is_empty() { "none".to_owned() } else { owners.join(", ") },
                partition.tokens.len().to_string(),
                format!("{}%", format_3g(ownership_percent(owned))),
            ]
        };
        format_table(&std::iter::once(header).chain(self.partitions.iter().map(row)).collect::<Vec<_>>())
    }
}

/// One table for each distinct set of partitions that the processes show.
pub(super) fn format_tables(copies: &[PartitionsCopy<'_>]) -> String {
    let is_first =
        |index: &usize| !copies[..*index].iter().any(|other| other.partitions == copies[*index].partitions);
    let table = |index: usize| {
        let copy = &copies[index];
        let heading = if copies.len() > 1 {
            format!("Partitions, according to {}\n", copy.source_name)
        } else {
            String::new()
        };
        format!("\n{heading}{}", copy.format_table())
    };
    (0..copies.len()).filter(is_first).map(table).collect()
}

/// An owner as JSON. `ok` says whether queriers use it, and is null without an ingester ring.
pub(crate) fn reader_json(reader_json: &PartitionReader) -> Value {
    json!({
        "id": reader_json.id,
        "ok": reader_json.health.map(|health| health.is_ok()),
        "error": reader_json.health.and_then(Result::err).map(|reason| reason.to_string()),
    })
}
