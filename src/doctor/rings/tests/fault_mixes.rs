//! What is said of three ingesters in every mix of troubles, of other rings, and of every count in metrics: tables to read,
//! where an error in the arithmetic shows.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use super::situations::{Row, WELL, answer, shows, shows_at, shows_ring, silent, with_members};
use super::snapshots::{assert_said, plain, reason};
use crate::doctor::rings::{Assumed, Situation, Verdict, Witness, judge};

/// A state in which an ingester can be.
struct Trouble {
    name: &'static str,
    /// Why it does not answer, if it does not.
    silence: Option<&'static str>,
    /// Its state in the ring; `None` if it has no entry.
    state: Option<&'static str>,
    /// Seconds since its last heartbeat, and by how many its clock is ahead.
    age: i64,
    ahead: i64,
    is_member: bool,
}

impl Trouble {
    const fn new(name: &'static str, silence: Option<&'static str>, state: &'static str, age: i64) -> Self {
        Self { name, silence, state: Some(state), age, ahead: 0, is_member: silence.is_none() }
    }
}

const REFUSED: Option<&str> = Some("connection refused");
const HANGS: Option<&str> = Some("timed out");

const TROUBLES: [Trouble; 12] = [
    Trouble::new("well", None, "ACTIVE", 4),
    Trouble { is_member: true, ..Trouble::new("just killed", REFUSED, "ACTIVE", 9) },
    Trouble::new("dead for 40 s", REFUSED, "ACTIVE", 40),
    Trouble::new("dead for 5 min", REFUSED, "ACTIVE", 300),
    Trouble { is_member: true, ..Trouble::new("hanging", HANGS, "ACTIVE", 25) },
    Trouble::new("unheard", None, "ACTIVE", 70),
    Trouble::new("leaving", None, "LEAVING", 4),
    Trouble::new("gone while leaving", REFUSED, "LEAVING", 50),
    Trouble::new("joining", None, "JOINING", 2),
    Trouble { ahead: 90, ..Trouble::new("90 s ahead", None, "ACTIVE", 4) },
    Trouble { ahead: -50, ..Trouble::new("50 s behind", None, "ACTIVE", 4) },
    Trouble { state: None, ..Trouble::new("in no ring", REFUSED, "", 0) },
];

const NAMES: [&str; 3] = ["loki-1", "loki-2", "loki-3"];

/// What the three answer when the first `asked` of them are asked.
fn ask(three: [&Trouble; 3], asked: usize) -> Vec<Witness> {
    let witness = |(name, own): (&str, &Trouble)| {
        if let Some(why) = own.silence {
            return silent(name, why);
        }
        let rows = NAMES.into_iter().zip(three).filter_map(|(id, one)| {
            let (state, age) = (one.state?, one.age + own.ahead - one.ahead);
            Some((id, if age > 60 { "UNHEALTHY" } else { state }, age))
        });
        let members = NAMES.into_iter().zip(three).filter(|(_, one)| one.is_member).map(|(name, _)| name);
        with_members(shows_at(name, own.ahead, &Vec::<Row>::from_iter(rows)), &Vec::from_iter(members))
    };
    NAMES.into_iter().zip(three).take(asked).map(witness).collect()
}

/// A table with the reasons below it, which many of its lines share.
#[derive(Default)]
struct Table {
    text: String,
    reasons: BTreeSet<String>,
}

impl Table {
    fn title(&mut self, title: impl std::fmt::Display) {
        let _ = writeln!(self.text, "\n{title}");
    }

    fn add(&mut self, what: impl std::fmt::Display, told: &Situation) {
        let keys = Vec::from_iter(told.findings.iter().map(|finding| finding.key)).join(" ");
        let _ = writeln!(self.text, "  {what}: {}, {} [{keys}]", told.verdict.key(), told.headline);
        // What not to do is no part of a reason.
        let warns = |why: &str| ["Don\u{2019}t ", "Forgetting "].iter().any(|word| why.contains(word));
        assert!(!told.findings.iter().any(|found| warns(&found.why)), "{told:?}");
        let reasons = told.findings.iter().map(|found| (found.key, reason(found)));
        self.reasons.extend(reasons.map(|(key, reason)| plain(&format!("[{key}] {reason}"))));
    }

    #[track_caller]
    fn compare(mut self, name: &str) {
        self.title("Reasons and first steps, without their numbers");
        self.reasons.iter().for_each(|reason| self.text.extend(["  ", reason, "\n"]));
        assert_said(name, &self.text);
    }
}

#[test]
fn of_three_ingesters_in_every_mix_of_troubles_the_same_is_said_as_before() {
    let mut table = Table::default();
    for (place, one) in TROUBLES.iter().enumerate() {
        for (next, other) in TROUBLES.iter().enumerate().skip(place) {
            for third in &TROUBLES[next..] {
                let three = [one, other, third];
                table.title(format_args!("{}, {}, {}", one.name, other.name, third.name));
                for asked in [3, 2, 1] {
                    let witnesses = ask(three, asked);
                    let told = judge(&witnesses, &Assumed::of([].iter(), &witnesses));
                    table.add(format_args!("{asked} asked"), &told);
                }
            }
        }
    }
    table.compare("mixes");
}

#[test]
fn of_every_count_in_metrics_the_same_is_said_as_before() {
    let mut table = Table::default();
    for (factor, is_aware) in [(1, false), (2, false), (3, false), (3, true), (5, false)] {
        let mut assumed = Assumed { is_factor_known: true, is_awareness_known: true, ..Assumed::default() };
        (assumed.ring.replication_factor, assumed.ring.zone_awareness_enabled) = (factor, is_aware);
        table
            .title(format_args!("replication factor {factor}{}", if is_aware { ", with zones" } else { "" }));
        for active in 0..=4 {
            for (unhealthy, joining) in [(0, 0), (0, 1), (1, 0), (1, 1), (2, 0), (3, 0)] {
                let counts = [("ACTIVE", active), ("Unhealthy", unhealthy), ("JOINING", joining)];
                let counts = counts.map(|(state, count)| {
                    format!("loki_ring_members{{name=\"ingester\",state=\"{state}\"}} {count}\n")
                });
                let told = judge(&[answer("loki-1", "/metrics", "200 OK", &counts.concat())], &assumed);
                if told.verdict != Verdict::CantTell {
                    table.add(
                        format_args!("{active} ACTIVE, {unhealthy} Unhealthy, {joining} JOINING"),
                        &told,
                    );
                }
            }
        }
    }
    table.compare("metrics");
}

#[test]
fn of_other_rings_alone_and_beside_ingesters_the_same_is_said_as_before() {
    const NAMES: [&str; 4] = ["other-1", "other-2", "other-3", "other-4"];

    let mut table = Table::default();
    let rings = ["compactor", "scheduler", "indexgateway", "ruler", "distributor", "pattern"];
    for (ring, factor) in rings.map(|ring| (ring, 3)).into_iter().chain([("indexgateway", 1)]) {
        table.title(format_args!("{ring}, replication factor {factor}"));
        let mut assumed = Assumed { is_factor_known: true, ..Assumed::default() };
        assumed.ring.replication_factor = factor;
        for (alive, dead) in [(0, 0), (1, 0), (3, 0), (0, 1), (1, 1), (2, 1), (3, 1), (1, 2), (2, 2)] {
            let rows = (0..alive + dead).map(|place| match place < dead {
                true => (NAMES[place], "UNHEALTHY", 300),
                false => (NAMES[place], "ACTIVE", 5),
            });
            let other = shows_ring("loki-1", &format!("/{ring}/ring"), 0, &Vec::<Row>::from_iter(rows));
            let mut beside = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL));
            beside[0].answer.as_mut().unwrap().others = other.answer.clone().unwrap().others;
            for (witnesses, what) in [(&[other][..], "alone"), (&beside, "beside ingesters")] {
                let told = judge(witnesses, &assumed);
                table.add(format_args!("{alive} alive, {dead} dead, {what}"), &told);
            }
        }
    }
    table.compare("other-rings");
}
