//! Words what is wrong with the entries of a ring.

use std::time::Duration;

use super::{Class, finding};
use crate::base::text::{capitalize, format_short_percent, is_or_are, plural, plural_without_separators};
use crate::base::time::format_age;
use crate::cluster::command::Action;
use crate::doctor::rings::pods::next_step::progress_step;
use crate::doctor::rings::problem::structure::StructureProblem;
use crate::doctor::rings::wording::{fetch_command, fetch_ring_command, format_names};
use crate::doctor::rings::{Finding, NextStep, ProcessEvidence};
use crate::dskit::lifecycle::RingKind;

impl From<StructureProblem<'_>> for Finding {
    fn from(problem: StructureProblem<'_>) -> Self {
        use StructureProblem as P;

        let class = problem.classify();
        match problem {
            P::EmptyWhileStarting(names) => empty_while_starting(class, &names),
            P::Empty { name, process } => empty(class, name, process),
            P::StaleCopy { age, process } => stale_copy(class, age, process),
            P::Foreign { ids, product, main_product, process } => {
                foreign(class, &ids, [product, main_product].map(capitalize), process)
            }
            P::SharedAddress { ids, address } => shared_address(class, ids, address),
            P::ReusedAddress { ids, address, silent_for, .. } => {
                reused_address(class, ids, address, silent_for)
            }
            P::MissingTokens(id) => missing_tokens(class, id),
            P::ContestedTokens { ids, count, process, .. } => contested_tokens(class, ids, count, process),
            P::Zoneless(ids) => zoneless(class, &ids),
            P::TooFewZones { count, replication_factor, spare_zones } => {
                too_few_zones(class, count, replication_factor, spare_zones)
            }
            P::UnevenZones(extremes) => uneven_zones(class, extremes),
            P::UnevenOwnership { id, percent, ratio } => uneven_ownership(class, id, percent, ratio),
            P::ReadOnly { ids, ring, since, age } => Self { since, ..read_only(class, &ids, ring, age) },
        }
    }
}

fn empty_while_starting(class: Class, names: &[&str]) -> Finding {
    finding(
        class,
        format!(
            "{} {} starting, and no ingester is in the ring yet.",
            format_names(names),
            is_or_are(names.len())
        ),
        "An ingester replays its write-ahead log before it registers, which can take minutes. Until then, pushes and \
         queries fail.",
        progress_step(names[0]),
    )
}

fn empty(class: Class, name: &str, process: &ProcessEvidence) -> Finding {
    finding(
        class,
        format!("{name} sees an empty ring, so pushes and queries through it fail."),
        "Either no ingester has registered yet, for example because all are replaying their write-ahead log, or this \
         process hasn’t heard of them.",
        NextStep::with_command(
            "See whether it has found the others",
            fetch_command(Some(process), Action::Memberlist),
        ),
    )
}

fn stale_copy(class: Class, age: Duration, process: &ProcessEvidence) -> Finding {
    finding(
        class,
        format!(
            "The last heartbeat was {} ago: all ingesters are down, or this page is that old.",
            format_age(age)
        ),
        "The page doesn’t have its own time, so its heartbeats are compared with this machine’s clock.",
        NextStep::with_command("Get the ring together with its time", fetch_ring_command(Some(process))),
    )
    .with_warning("Leave all entries in the ring.")
}

fn foreign(
    class: Class,
    ids: &[&str],
    [product, main_product]: [String; 2],
    process: &ProcessEvidence,
) -> Finding {
    let verb_phrase = match ids.len() {
        1 => format!("is in {main_product}’s ring but has the name of a {product} pod"),
        _ => format!("are in {main_product}’s ring but have the names of {product} pods"),
    };
    finding(
        class,
        format!("{} {verb_phrase}.", format_names(ids)),
        "2 clusters have merged through gossip: a pod of one got an address that the other still knew, and neither \
         has a memberlist.cluster_label. Pushes to streams with copies on the foreign pods fail.",
        NextStep::with_command(
            "See which processes are in memberlist",
            fetch_command(Some(process), Action::MemberNames),
        ),
    )
    .with_instances(ids)
}

fn list_addresses_step() -> NextStep {
    NextStep::with_command("List the pods with their addresses", Action::ListPods)
}

fn shared_address(class: Class, ids @ [old_id, new_id]: [&str; 2], address: &str) -> Finding {
    finding(
        class,
        format!("{old_id} and {new_id} have the same address, {address}."),
        "Both send heartbeats, so requests for one reach the other. Give each its own address.",
        list_addresses_step(),
    )
    .with_instances(ids)
}

fn reused_address(
    class: Class,
    ids @ [old_id, new_id]: [&str; 2],
    address: &str,
    silent_for: Option<Duration>,
) -> Finding {
    let reason = match silent_for {
        Some(age) => format!(
            "{old_id} has been silent for {}, so its entry is probably a leftover: its pod came back as {new_id}.",
            format_age(age)
        ),
        None => format!(
            "Either {old_id} is moving to another address and will correct its entry, or its pod came back as \
             {new_id} and the old entry stays."
        ),
    };
    finding(
        class,
        format!("{new_id} now has the old address of {old_id}, {address}."),
        format!("{reason} Forget the old entry only if you know that its process is gone for good."),
        list_addresses_step(),
    )
    .with_instances(ids)
}

fn missing_tokens(class: Class, id: &str) -> Finding {
    finding(
        class,
        format!("{id} is ACTIVE but has no tokens."),
        "It gets no streams, so the other ingesters have more to do. Queries ask it like any other. That happens if \
         it starts with a copy of another ingester’s token file.",
        NextStep::with_command("See what happened to its tokens", Action::TokenLines.on(id)),
    )
    .with_instances([id])
}

fn contested_tokens(
    class: Class,
    ids @ [id, owner]: [&str; 2],
    count: usize,
    process: &ProcessEvidence,
) -> Finding {
    finding(
        class,
        format!("{id} and {owner} claim the same {}.", if count == 1 { "token" } else { "tokens" }),
        format!(
            "{} {} claimed twice. Processes may disagree on the owner until the ring changes again. That’s normal \
             for seconds after 2 ingesters start at once. If it stays, they started with copies of one token file.",
            plural(count as u64, "token"),
            is_or_are(count)
        ),
        NextStep::with_command("Look again in a minute", fetch_ring_command(Some(process))),
    )
    .with_instances(ids)
}

/// Each process only knows its own zone.
fn list_zones_step() -> NextStep {
    NextStep::with_command("See which zone each ingester has been given", Action::AllZones)
}

fn zoneless(class: Class, ids: &[&str]) -> Finding {
    let verb = if ids.len() == 1 { "has" } else { "have" };
    finding(
        class,
        format!("Zone awareness is on, but {} {verb} no zone.", format_names(ids)),
        "For queries, all ingesters without a zone are one zone, and the first loss takes it out. All copies of a \
         stream may be in one place.",
        list_zones_step(),
    )
    .with_instances(ids)
}

fn too_few_zones(
    class: Class,
    count: usize,
    replication_factor: usize,
    spare_zones: Option<usize>,
) -> Finding {
    let outcome = match spare_zones {
        None => "fail",
        Some(0) => "work, but one more loss breaks them",
        Some(_) => "work, but survive fewer losses",
    };
    let (verb, zones) = (is_or_are(count), plural_without_separators(count, "zone"));
    finding(
        class,
        format!("There {verb} only {zones} for replication factor {replication_factor}: pushes {outcome}."),
        "With zone awareness, a stream gets only 1 copy in each zone, so it has fewer copies than configured. Either \
         a whole zone is down, or there should be more zones.",
        list_zones_step(),
    )
}

fn uneven_zones(class: Class, [(fewest, smallest), (most, largest)]: [(usize, &str); 2]) -> Finding {
    let ratio = most as f64 / fewest as f64;
    finding(
        class,
        format!("{smallest} has {}, {largest} has {most}.", plural_without_separators(fewest, "ingester")),
        format!(
            "Every zone holds a copy of all streams, so an ingester in {smallest} has {ratio:.1} times as much to do."
        ),
        NextStep::default(),
    )
}

fn uneven_ownership(class: Class, id: &str, percent: f64, ratio: f64) -> Finding {
    finding(
        class,
        format!("{id} owns {} of the ring, {ratio:.1} times its fair share.", format_short_percent(percent)),
        "Tokens are random, and with few of them the shares differ more. The load depends more on how big the \
         streams are.",
        NextStep::default(),
    )
    .with_instances([id])
}

fn read_only(class: Class, ids: &[&str], ring: Option<RingKind>, age: Option<Duration>) -> Finding {
    let names = format_names(ids);
    let headline = match age {
        Some(age) if ids.len() == 1 => format!("{names} has been read-only for {}.", format_age(age)),
        _ => format!("{names} {} read-only.", is_or_are(ids.len())),
    };
    let explanation = if ring == Some(RingKind::Ingester) {
        "For ingesters that changes nothing. A read-only instance gets no new tenants where each tenant uses only \
         some instances, but Loki’s tenants use all ingesters."
    } else {
        "Where each tenant uses only some instances, no tenant uses a read-only one. Loki itself never sets this flag."
    };
    finding(class, headline, explanation, NextStep::default())
}
