use std::collections::BTreeMap;

use ringside::base::go::strconv::format_3g;
use ringside::doctor::rings::Witness;
use ringside::draw::real::partitions::PartitionsView;
use ringside::dskit::lifecycle::RingKind;
use ringside::dskit::ring::{NoActivePartition, Partition, PartitionRing, ownership_percent};
use ringside::loki::partitions::{Ingesters, Reader, readers, unread};
use serde_json::{Value, json};

use super::{Copy, time};
use crate::terminal::table;

/// The partitions that a process shows, with the newest ring of the ingesters.
pub(super) struct Partitions<'w> {
    by: &'w str,
    all: &'w [Partition],
    ingesters: Option<Ingesters<'w>>,
}

impl<'w> Partitions<'w> {
    pub(super) fn of(witnesses: &'w [Witness], copies: &'w [Copy<'_>]) -> Vec<Self> {
        let rings = copies.iter().filter(|copy| copy.of == Some(RingKind::Ingester));
        let ingesters = rings.max_by_key(|copy| copy.now).map(|copy| (&copy.ring, copy.now));
        let shown = witnesses.iter().filter_map(|witness| {
            let all = witness.answer.as_ref().ok()?.partitions.as_deref()?;
            Some(Self { by: &witness.name, all, ingesters })
        });
        shown.collect()
    }

    pub(super) fn view(&self) -> PartitionsView {
        PartitionsView::new(self.all, self.ingesters)
    }

    /// How many keys each partition owns.
    fn owned(&self) -> BTreeMap<i32, u64> {
        let ring = PartitionRing::new(self.all.iter().cloned());
        ring.partitions().iter().map(|partition| partition.id).zip(ring.owned_keys()).collect()
    }

    pub(super) fn json(&self) -> Value {
        let all_owned = self.owned();
        let partition = |partition: &Partition| {
            let owned = all_owned.get(&partition.id).copied().unwrap_or(0);
            json!({
                "id": partition.id,
                "state": partition.state.name(),
                "since": time(partition.state_timestamp),
                "locked": partition.state_change_locked,
                "owners": Vec::from_iter(readers(partition, self.ingesters).iter().map(reader)),
                "tokens": partition.tokens.len(),
                "owned": owned,
                "percent": ownership_percent(owned),
            })
        };
        let unread = self.ingesters.map(|ingesters| unread(self.all, ingesters));
        let is_written = self.all.iter().any(Partition::is_active);
        json!({
            "by": self.by,
            "partitions": Vec::from_iter(self.all.iter().map(partition)),
            "reads": unread.map(|unread| json!({
                "ok": unread.is_empty(),
                "unread": unread,
                "error": unread.first().map(|id| format!("partition {id}: too many unhealthy instances in the ring")),
            })),
            "writes": {
                "ok": is_written,
                "error": (!is_written).then(|| NoActivePartition.to_string()),
            },
        })
    }

    fn table(&self) -> String {
        let owned = self.owned();
        let heads = ["PARTITION", "STATE", "OWNERS", "TOKENS", "OWNS"].map(str::to_owned);
        let row = |partition: &Partition| {
            let locked = if partition.state_change_locked { ", locked" } else { "" };
            let owners = Vec::from_iter(readers(partition, self.ingesters).iter().map(Reader::to_string));
            let owned = owned.get(&partition.id).copied().unwrap_or(0);
            [
                partition.id.to_string(),
                format!("{}{locked}", partition.state),
                if owners.is_empty() { "none".to_owned() } else { owners.join(", ") },
                partition.tokens.len().to_string(),
                format!("{}%", format_3g(ownership_percent(owned))),
            ]
        };
        table(&Vec::from_iter(std::iter::once(heads).chain(self.all.iter().map(row))))
    }
}

/// One table for all processes that show the same partitions.
pub(super) fn tables(shown: &[Partitions<'_>]) -> String {
    let is_first = |place: &usize| !shown[..*place].iter().any(|one| one.all == shown[*place].all);
    let table = |place: usize| {
        let one = &shown[place];
        let by =
            if shown.len() > 1 { format!("Partitions, according to {}\n", one.by) } else { String::new() };
        format!("\n{by}{}", one.table())
    };
    (0..shown.len()).filter(is_first).map(table).collect()
}

/// An owner, and whether queriers ask it: null without a ring of the ingesters.
pub(crate) fn reader(reader: &Reader) -> Value {
    json!({
        "id": reader.id,
        "ok": reader.health.map(|health| health.is_ok()),
        "error": reader.health.and_then(Result::err).map(|why| why.to_string()),
    })
}
