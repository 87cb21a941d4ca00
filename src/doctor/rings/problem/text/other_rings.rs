//! Words the state of a ring that holds no streams.

use std::sync::LazyLock;

use serde::Deserialize;

use super::finding;
use crate::base::text::{format_short_percent, is_or_are, join_sentences, plural_without_separators};
use crate::base::time::{DurationStyle, format_age};
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::problem::other_rings::{AuxiliaryRing, AuxiliaryState, Impairment};
use crate::doctor::rings::wording::{all_instances_subject, format_names, staleness_caveat};
use crate::doctor::rings::{Finding, NextStep};
use crate::dskit::lifecycle::RingKind;

const RINGS_JSON: &str = include_str!("rings.json");

/// Describes what a ring is for. The texts are in `rings.json`, so that they can be edited without touching
/// Rust.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct RingPurpose {
    /// The names of the rings that this entry describes. `unknown` is for a response that doesn't say which
    /// ring it shows.
    rings: Vec<String>,
    /// The singular noun for a member.
    one: String,
    /// The plural noun for members.
    many: String,
    /// What users lose when the members are down.
    loss: String,
    /// What keeps working without the members.
    spared: String,
    /// Why the ring may be empty in a healthy cluster.
    empty: Option<String>,
}

static PURPOSES: LazyLock<Vec<RingPurpose>> =
    LazyLock::new(|| serde_json::from_str(RINGS_JSON).expect("rings.json is valid"));

fn purpose_of(kind: Option<RingKind>) -> &'static RingPurpose {
    static FALLBACK: LazyLock<RingPurpose> = LazyLock::new(RingPurpose::default);

    let name = kind.map_or("unknown", RingKind::name);
    PURPOSES.iter().find(|purpose| purpose.rings.iter().any(|ring| ring == name)).unwrap_or(&FALLBACK)
}

/// Whether a healthy cluster may have no member in this ring.
pub(crate) fn may_be_unused(kind: Option<RingKind>) -> bool {
    purpose_of(kind).empty.is_some()
}

impl From<AuxiliaryRing<'_>> for Finding {
    fn from(ring: AuxiliaryRing<'_>) -> Self {
        let RingPurpose { one, many, loss, spared, empty, .. } = purpose_of(ring.kind);
        // While requests fail, don't reassure the user about what keeps working.
        let purpose =
            join_sentences([loss.as_str(), if ring.do_requests_fail { "" } else { spared.as_str() }]);
        let (name, count) = (ring.process_name, ring.active_count);
        let state = if ring.are_unhealthy { "UNHEALTHY" } else { "not ACTIVE" };
        let inactive = format!("{} {} {state}", format_names(&ring.inactive), is_or_are(ring.inactive.len()));
        let (subject, recovery) = (all_instances_subject(count, one, many), describe_recovery(&ring));
        let (headline, explanation): (Headline, _) = match &ring.state {
            AuxiliaryState::Unused => {
                (format!("No {one} is in the ring.").into(), empty.clone().unwrap_or_default())
            }
            AuxiliaryState::Empty => (
                format!("No {one} is in the ring, according to {name}.").into(),
                format!("None has registered, or this process hasn’t heard of any. {purpose}"),
            ),
            AuxiliaryState::NoneActive => {
                (format!("{inactive}, so there is no healthy {one}.").into(), purpose)
            }
            AuxiliaryState::Impaired(impairment) if ring.inactive.is_empty() => {
                (describe(impairment, 0).into(), purpose)
            }
            AuxiliaryState::Impaired(impairment) => (
                Headline::from_sentences([format!("{inactive}."), describe(impairment, ring.inactive.len())]),
                format!("{purpose} {recovery}"),
            ),
            AuxiliaryState::Enough => {
                let others = if count == 1 { format!("{one} is") } else { format!("{many} are") };
                (
                    format!("{inactive}, but the other {others} enough.").into(),
                    format!("{purpose} {recovery}"),
                )
            }
            AuxiliaryState::Healthy => (format!("{subject} {} ACTIVE.", is_or_are(count)).into(), purpose),
            AuxiliaryState::Unverified(age) => {
                let verb = if count == 1 { "was" } else { "were" };
                (
                    format!("{subject} {verb} alive {} ago, according to {name}.", format_age(*age)).into(),
                    format!("{} {purpose}", staleness_caveat(count, one)),
                )
            }
        };
        let step = ring.inactive.first().map_or_else(NextStep::default, |id| {
            NextStep::with_command(format!("See why {id} isn’t coming back"), Action::Describe.on(id))
        });
        finding(ring.classify(), headline, explanation, step).with_instances(&ring.inactive)
    }
}

fn describe(impairment: &Impairment, down_count: usize) -> String {
    match *impairment {
        Impairment::NoActiveCompactor => {
            let subject = if down_count > 1 { "One of them" } else { "It" };
            format!("{subject} was the active compactor, and no other one has taken over yet.")
        }
        Impairment::NoScheduler => "That includes both query schedulers in use, so queries fail.".to_owned(),
        Impairment::OneScheduler => "Only 1 of the 2 query schedulers in use is left.".to_owned(),
        Impairment::IndexGateways { replication_factor, needed, remaining, is_sharded, is_certain } => {
            let requirement = format!(
                "With replication_factor {replication_factor}, a tenant needs {}",
                plural_without_separators(needed, "index gateway")
            );
            let too_few = format!("{requirement}, but there {} only {remaining}", is_or_are(remaining));
            let scope = if is_sharded { " for some tenants" } else { "" };
            match (remaining >= needed, is_sharded) {
                (true, _) => format!("{requirement}. One more loss breaks queries for stored logs{scope}."),
                (_, true) if replication_factor == 1 => {
                    "Each tenant has only 1 index gateway. For some tenants it’s \
                                                         down, so their queries for stored logs fail."
                        .to_owned()
                }
                (_, true) => {
                    format!("{requirement}. Some tenants have fewer, so their queries for stored logs fail.")
                }
                _ if is_certain => format!("{too_few}, so queries for stored logs fail."),
                _ => format!("{too_few}."),
            }
        }
        Impairment::RuleGroups(percent) => {
            format!("{} of the rule groups aren’t evaluated.", format_short_percent(percent))
        }
        Impairment::Patterns(percent) => {
            format!("Patterns are missing for {} of the streams.", format_short_percent(percent))
        }
    }
}

/// Says when the entries of dead members are removed and others take over.
fn describe_recovery(ring: &AuxiliaryRing<'_>) -> String {
    let Some(forget_after) = ring.forget_after else {
        return "An entry stays until its pod is back or the entry is forgotten.".to_owned();
    };
    // All distributors are active at once, so none has to take over.
    let takeover =
        if ring.kind == Some(RingKind::Distributor) { "" } else { " Then another instance takes over." };
    format!(
        "An entry is removed {} after its last heartbeat.{takeover}",
        DurationStyle::Exact.format(forget_after)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_ring_kind_has_a_built_in_purpose() {
        let purposes: Vec<RingPurpose> = serde_json::from_str(RINGS_JSON).unwrap();
        let is_known =
            |name: &str| purposes.iter().any(|purpose| purpose.rings.iter().any(|ring| ring == name));
        let unknown =
            RingKind::ALL.into_iter().map(RingKind::name).chain(["unknown"]).find(|name| !is_known(name));
        assert_eq!(unknown, None);
    }
}
