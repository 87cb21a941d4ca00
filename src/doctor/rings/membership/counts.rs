//! What can be said without any ring: which processes are in memberlist, and how many ingesters a process counts.

use std::cmp::Reverse;

use crate::base::text::{are, bytes, capital, plain_plural, sentences, short_list};
use crate::doctor::finding::Headline;
use crate::doctor::rings::wording::{ask, names_of, no_answer};
use crate::doctor::rings::{Assumed, Finding, First, Verdict, Witness, pods};
use crate::dskit::ring::{push_quorum, query_quorum};
use crate::loki::service::failing;

/// The one finding there is without a ring.
pub(crate) fn without_rings(witnesses: &[Witness], assumed: &Assumed) -> Option<Finding> {
    if let Some(finding) = witnesses.iter().find_map(|witness| short_of(witness, assumed)) {
        return Some(finding);
    }
    let silent = Vec::from_iter(witnesses.iter().filter(|witness| witness.is_silent()));
    let silent_ids = || silent.iter().map(|witness| witness.name.as_str());
    let not_responding = || format!("{} {}.", names_of(silent_ids()), no_answer(silent.len()));
    let members = witnesses.iter().filter_map(|witness| Some((witness, witness.memberlist()?)));
    let Some((witness, most)) = members.max_by_key(|(_, list)| list.members.len()) else {
        if let Some(finding) = pods::not_running(witnesses) {
            return Some(finding);
        }
        let Some(first) = silent.first() else {
            return find(witnesses).or_else(|| pods::running(witnesses));
        };
        // One address may be wrong; several are a cluster.
        let (verdict, follows, they_are, they) = match silent.len() {
            1 => (Verdict::CantTell, "", "it is", "it"),
            _ => (Verdict::Act, "If they are down, pushes and queries fail.", "they are", "they"),
        };
        let why = first.answer.as_ref().err().filter(|why| !why.is_empty());
        let why = why.map_or_else(String::new, |why| format!(" The error is: {why}."));
        let finding = Finding::new(
            "silence",
            verdict,
            Headline::new(not_responding(), follows),
            format!("Either {they_are} down, or {they} can\u{2019}t be reached from here.{why}"),
            First::look(format!("See whether {they_are} running"), "kubectl -n loki get pods -o wide"),
        );
        return Some(finding.about(silent_ids()));
    };
    let count = most.members.len();
    let factor = assumed.ring.replication_factor;
    let needed = push_quorum(factor);
    // All that are left, and fewer than a push needs.
    let lost = !silent.is_empty() && count < needed;
    let members = match count {
        1 => format!("{} sees no other process in memberlist.", witness.name),
        _ => format!("{count} processes are in memberlist."),
    };
    let then = match lost {
        true => format!(
            "{} If {}, {}.",
            not_responding(),
            if silent.len() == 1 { "it is an ingester" } else { "they are ingesters" },
            failing(true, count < query_quorum(count + silent.len(), factor))
        ),
        false => "No ring page yet.".to_owned(),
    };
    let mut sizes = Vec::from_iter(&most.sizes);
    sizes.sort_by_key(|(_, size)| Reverse(**size));
    let sizes = Vec::from_iter(sizes.iter().map(|(key, size)| format!("{key} ({})", bytes(**size as usize))));
    let keys = match sizes.is_empty() {
        true => String::new(),
        false => format!("Keys in memberlist: {}.", short_list(&sizes, 4)),
    };
    let why = format!(
        "Memberlist still lists a process for half a minute after it died, and not every process is in a ring. With replication \
         factor {factor}, pushes need {needed} ingesters."
    );
    Some(Finding::new(
        "no-ring",
        if lost { Verdict::Act } else { Verdict::CantTell },
        Headline::of_sentences([members, then]),
        sentences([&*why, &*keys]),
        First::look("Ask the same process for its ring", ask(Some(witness))),
    ))
}

/// What a process counts in its ring, if that proves that requests fail.
fn short_of(witness: &Witness, assumed: &Assumed) -> Option<Finding> {
    let page = witness.pages()?.metrics.as_ref()?;
    let count = |states: &[&str]| -> usize {
        let those = page.ring_members.iter().filter(|((ring, state), _)| {
            ring == "ingester" && states.iter().any(|wanted| wanted.eq_ignore_ascii_case(state))
        });
        those.map(|(_, count)| *count as usize).sum()
    };
    let factor = assumed.ring.replication_factor;
    let needed = push_quorum(factor);
    let (bad, active) = (count(&["Unhealthy"]), count(&["ACTIVE"]));
    let readable = active + count(&["LEAVING", "PENDING"]);
    let all = readable + bad + count(&["JOINING"]);
    // With zones, all of the bad may be in one.
    let do_queries_fail = match assumed.ring.zone_awareness_enabled {
        true => readable == 0,
        false => readable < query_quorum(all, factor),
    };
    let says = match () {
        () if all == 0 => return None,
        () if active < needed => format!("{}.", capital(failing(true, do_queries_fail))),
        () if do_queries_fail => {
            "If zone awareness is off, queries fail, and so do pushes to some streams.".to_owned()
        }
        () => return None,
    };
    let what = match active == all && active < needed {
        true => [
            format!("{} sees only {}.", witness.name, plain_plural(all, "ingester")),
            format!("Replication factor {factor} needs {needed}, so {}.", failing(true, do_queries_fail)),
        ],
        false if all == 1 => {
            [format!("The only ingester isn\u{2019}t ACTIVE, according to {}.", witness.name), says]
        }
        false => [
            format!("{active} of {all} ingesters {} ACTIVE, according to {}.", are(active), witness.name),
            says,
        ],
    };
    Some(Finding::new(
        "counted",
        Verdict::Act,
        Headline::of_sentences(what),
        format!(
            "Pushes need {needed} of them with replication factor {factor}. Metrics only have numbers; a ring page has the names."
        ),
        First::look("Ask the same process for its ring, which names them", ask(Some(witness))),
    ))
}

fn says_so(witness: &Witness) -> bool {
    witness.answer.as_ref().is_ok_and(|pages| pages.has_no_memberlist)
}

/// What there is to say if no ring was shown.
pub(crate) fn find(witnesses: &[Witness]) -> Option<Finding> {
    let all = Vec::from_iter(witnesses.iter().filter(|witness| says_so(witness)));
    let first = all.first()?;
    let (do_not, their) = if all.len() == 1 { ("doesn\u{2019}t", "its") } else { ("don\u{2019}t", "their") };
    let names = names_of(all.iter().map(|witness| &witness.name));
    Some(Finding::new(
        "no-memberlist",
        Verdict::CantTell,
        format!("{names} {do_not} use memberlist: {their} rings are in memory, in Consul or in etcd."),
        "kvstore.store on /config says which. Rings in memory only work for a single process: several wouldn\u{2019}t see each other.",
        First::look("Ask the same process for its ring", ask(Some(first))),
    ))
}
