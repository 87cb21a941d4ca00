//! The lines about lost ingesters and a lost zone. Both follow from the ring's tokens, without a simulation.

use std::collections::BTreeSet;

use ringside_change::tolerance::{LossImpact, Rings};
use ringside_engine::base::sort;
use ringside_engine::base::text::plural;
use ringside_engine::sim::Command;
use ringside_simulator::story::ingester_names::zone_label;

use super::cluster::RealCluster;
use super::line::{Fault, Line, OPENS_AFTER, Outlook, describe_impact, fails};

/// The number of zones that a cluster without zones is assumed to run in.
const USUAL_ZONE_COUNT: usize = 3;

/// The impact of losing `victims` as well as the ingesters that are already lost.
pub(super) fn impact_with(cluster: &RealCluster, rings: &Rings, victims: &[&str]) -> LossImpact {
    let [lost, down] = [cluster.lost(), cluster.down()].map(|mut names| {
        names.extend(victims);
        names
    });
    let impact = rings.exact_impact_of_losing(|name, _| lost.contains(name));
    LossImpact {
        queries_fail: rings.query_spare(|index| down.contains(&**rings.ring().id(index))).is_none(),
        ..impact
    }
}

pub(super) fn killing_zone(zone: &str) -> Fault {
    Fault {
        title: "loses a zone".into(),
        commands: vec![Command::Kill { pod: format!("zone:{zone}"), dark: true }],
        ..killing(&[])
    }
}

pub(super) fn killing(victims: &[&str]) -> Fault {
    Fault {
        title: format!("loses {}", plural(victims.len() as u64, "ingester")),
        commands: victims.iter().map(|name| Command::Kill { pod: (*name).to_owned(), dark: false }).collect(),
        opens_after: OPENS_AFTER,
        ..Fault::default()
    }
}

/// How many ingesters may be lost in the worst case. The fault is the smallest loss that breaks requests.
pub(super) fn lose_ingesters(cluster: &RealCluster, rings: &Rings) -> Line {
    let (lost, total) = (cluster.lost(), cluster.ingesters.len());
    let options = cluster.options();
    let mut impact = impact_with(cluster, rings, &[]);
    if fails(impact) {
        let reason = match lost.len() {
            0 => {
                let has_few_zones = options.zone_awareness_enabled && total >= options.replication_factor;
                let unit = if has_few_zones { "zones" } else { "ingesters" };
                format!("It has too few {unit} for replication factor {}", options.replication_factor)
            }
            _ => cluster.describe_lost(),
        };
        return Line {
            answer: "requests already fail".into(),
            detail: format!("{reason}, so {}.", describe_impact(impact)),
            outlook: Outlook::Broken,
            fault: Fault::default(),
        };
    }
    let candidates = worst_victims(cluster, rings);
    let mut count = 0;
    while !fails(impact) && count < candidates.len() {
        count += 1;
        impact = impact_with(cluster, rings, &candidates[..count]);
    }
    let answer = match (count.saturating_sub(1), lost.len()) {
        (0, _) if total == 1 => "it can’t lose its only ingester".into(),
        (0, 0) => format!("it can’t lose any of its {total} ingesters"),
        (0, _) => "it has no spare ingester left".into(),
        (spare, 0) => format!("it can lose {spare} of {total} ingesters"),
        (spare, _) => format!("it can lose {}", plural(spare as u64, "more ingester")),
    };
    let loss = match (lost.is_empty(), options.zone_awareness_enabled) {
        (true, true) if count > 1 => format!("With {count} down in different zones"),
        (true, _) => format!("With {count} down"),
        (false, true) => format!("{}. With {count} more down in another zone", cluster.describe_lost()),
        (false, false) => format!("{}. With {count} more down", cluster.describe_lost()),
    };
    let reason = if options.replication_factor == 1 { " Each stream has only 1 copy." } else { "" };
    Line {
        answer,
        detail: format!("{loss}, {}.{reason}", describe_impact(impact)),
        outlook: if count > 1 { Outlook::Holds } else { Outlook::Breaks },
        fault: killing(&candidates[..count]),
    }
}

/// The ingesters whose loss, in this order, breaks requests soonest. Pushes fail first for the stream that
/// has already lost the most replicas, and zone-aware queries count the zones with a loss.
fn worst_victims<'a>(cluster: &'a RealCluster, rings: &Rings) -> Vec<&'a str> {
    let lost = cluster.lost();
    let replicas = rings.weakest_replica_set(|name| lost.contains(name));
    let (down, up): (Vec<_>, Vec<_>) = cluster.ingesters.iter().partition(|ingester| ingester.is_lost());
    let hit_zones: BTreeSet<_> = down.iter().map(|ingester| &ingester.zone).collect();
    let mut victims: Vec<_> = up.into_iter().filter(|ingester| replicas.contains(&&*ingester.name)).collect();
    sort::by_key(&mut victims, |ingester| hit_zones.contains(&ingester.zone));
    victims.into_iter().map(|ingester| &*ingester.name).collect()
}

/// What the loss of the zone that matters most does.
pub(super) fn lose_a_zone(cluster: &RealCluster, rings: &Rings) -> Line {
    let (zones, lost, total) = (cluster.zones(), cluster.lost(), cluster.ingesters.len());
    let available_in = |zone: &str| {
        let members = cluster.ingesters.iter().filter(|member| member.zone == zone && !member.is_lost());
        members.map(|member| &*member.name).collect::<Vec<_>>()
    };
    let harm = |zone: &&str| {
        let impact = rings.impact_of_losing(|name, its_zone| its_zone == *zone || lost.contains(name));
        // The bits of a share, which is never negative, sort like the share.
        (impact.queries_fail, impact.unwritable_share.to_bits(), available_in(zone).len())
    };
    let Some(zone) = zones.iter().copied().rev().max_by_key(harm) else {
        return without_zones(cluster, rings);
    };
    let impact = impact_with(cluster, rings, &available_in(zone));
    let size = cluster.ingesters.iter().filter(|member| member.zone == zone).count();
    let loss = format!("Losing {} takes {size} of {}", zone_label(zone), plural(total as u64, "ingester"));
    let detail = match (zones.len(), cluster.shape().is_zone_aware) {
        (1, _) => format!("{loss}. The ring has no other zone."),
        _ if cluster.doubt().is_some() => format!("{loss}."),
        (count, false) => format!("{loss}. The ring has {count} zones, but isn’t zone-aware."),
        (_, true) if !lost.is_empty() => format!("{loss}, while {}.", cluster.describe_lost()),
        (count, true) if !fails(impact) => {
            format!(
                "It can lose any 1 of its {count} zones, such as {} with {size} of {total} ingesters.",
                zone_label(zone)
            )
        }
        (count, true) => format!(
            "{loss}. With replication factor {} and {count} zones, no zone is spare.",
            cluster.shape().replication_factor
        ),
    };
    Line {
        answer: describe_impact(impact),
        detail,
        outlook: if fails(impact) { Outlook::Breaks } else { Outlook::Holds },
        fault: killing_zone(zone),
    }
}

/// The pods still run somewhere, so the line shows the loss of an even share of them.
fn without_zones(cluster: &RealCluster, rings: &Rings) -> Line {
    let total = cluster.ingesters.len();
    let available = cluster.ingesters.iter().filter(|ingester| !ingester.is_lost());
    let victims: Vec<_> =
        available.take(total.div_ceil(USUAL_ZONE_COUNT)).map(|victim| &*victim.name).collect();
    let impact = impact_with(cluster, rings, &victims);
    let loss = match (total, victims.len()) {
        (_, 0) => "No ingester is available, so".to_owned(),
        (1, _) => "If the zone of its ingester goes down,".to_owned(),
        (_, count) => format!(
            "Spread evenly over {USUAL_ZONE_COUNT} zones, it would lose {count} of {total} ingesters:"
        ),
    };
    Line {
        answer: "it has no zones".into(),
        detail: format!("{loss} {}.", describe_impact(impact)),
        outlook: if fails(impact) { Outlook::Breaks } else { Outlook::Holds },
        fault: if victims.is_empty() { Fault::default() } else { killing(&victims) },
    }
}
