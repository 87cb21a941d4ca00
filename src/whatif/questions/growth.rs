//! How much new ingesters get, and what stays where it is. Every run draws a new ring.

use serde_json::json;

use crate::base::prng::Prng;
use crate::dskit::ring::{RingConfig, token_distance};
use crate::whatif::counting::random_ring;
use crate::whatif::counting::zone_sizes::{ZONES, dealt, even, unequal};
use crate::whatif::parameter::MEGABYTES;
use crate::whatif::{
    Answer, Asked, Choice, Estimate, Job, Knob, Point, Question, Samples, Unit, Work, example_runs,
};

/// The most ingesters to add.
const MOST_ADDED: usize = 10;

pub(crate) static ADD_INGESTERS: Question = Question {
    name: "add-ingesters",
    title: "I add ingesters?",
    knobs: &[
        Knob::new("ingesters", "ingesters now", Choice::Number(3, 60), "6"),
        Knob::new("added", "added", Choice::Number(1, MOST_ADDED), "1"),
        Knob::new("replication_factor", "replication factor", Choice::Number(1, 7), "3")
            .offering(&["1", "3", "5"]),
        ZONES,
        MEGABYTES,
    ],
    runs: 20,
    jobs: |asked| {
        let (from, copies) = (asked.number("ingesters"), asked.number("replication_factor"));
        let zones = asked.number(ZONES.name);
        let job = |added| Job { run: Work::Grown(Growth { from, to: from + added, copies, zones }) };
        Ok((1..=MOST_ADDED).map(job).collect())
    },
    conclude: |asked, samples| add_ingesters(asked, samples),
};

/// A ring that grows.
#[derive(Debug)]
pub(crate) struct Growth {
    pub(crate) from: usize,
    pub(crate) to: usize,
    /// The replication factor.
    pub(crate) copies: usize,
    /// The zones that ingesters are added to in turn.
    pub(crate) zones: usize,
}

impl Growth {
    /// One ring before and after: the share of streams of which any copy goes to another ingester, the share of copies that do, and
    /// the share of streams that the busiest ingester has before and after.
    pub(crate) fn draw(&self, seed: u64, run: u32) -> Vec<f64> {
        // The old ones keep their tokens: both rings are drawn from the same numbers.
        let seed = seed.wrapping_mul(1_000_003).wrapping_add(u64::from(run));
        let (before, after) = (self.holders(self.from, seed), self.holders(self.to, seed));
        let (mut streams, mut copies_moved) = (0.0, 0.0);
        let mut old = 0;
        let mut at = 0_u64;
        for (token, now) in &after {
            while before.get(old).is_some_and(|(end, _)| u64::from(*end) <= at) {
                old += 1;
            }
            // The range after the last token belongs to the first one.
            let was = &before.get(old).unwrap_or(&before[0]).1;
            let share = u64::from(*token).saturating_sub(at) as f64 / ALL_KEYS;
            let moved = now.iter().filter(|one| !was.contains(one)).count();
            if moved > 0 {
                streams += share;
            }
            copies_moved += share * moved as f64 / now.len() as f64;
            at = u64::from(*token);
        }
        vec![streams, copies_moved, busiest(&before, self.from), busiest(&after, self.to)]
    }

    /// The ingesters with the copies of the range before each token of a random ring, which is cut at 0.
    fn holders(&self, ingesters: usize, seed: u64) -> Vec<(u32, Vec<u32>)> {
        let tokens = |ingester| {
            let mut prng = Prng::stream(seed, "tokens", ingester);
            (0..128).map(|_| prng.next_u64() as u32).collect()
        };
        let config = RingConfig {
            replication_factor: self.copies,
            zone_awareness_enabled: self.zones > 1,
            ..RingConfig::default()
        };
        let zones = dealt(&even(ingesters, self.zones));
        random_ring::copies(&random_ring::ring((0..ingesters as u64).map(tokens), &zones, config))
    }
}

const ALL_KEYS: f64 = 4_294_967_296.0;

/// The share of streams that the busiest ingester has a copy of.
fn busiest(holders: &[(u32, Vec<u32>)], ingesters: usize) -> f64 {
    let mut shares = vec![0.0; ingesters];
    let mut before = holders.last().map_or(0, |(token, _)| *token);
    for (token, taken) in holders {
        let share = token_distance(before, *token) as f64 / ALL_KEYS;
        taken.iter().for_each(|one| shares[*one as usize] += share);
        before = *token;
    }
    shares.into_iter().fold(0.0, f64::max)
}

/// The share of copies that move if a hash modulo the number of ingesters places the first copy, and the next
/// ingesters have the others.
fn remainders_moved(from: usize, to: usize, copies: usize) -> f64 {
    let (all, held) = (from * to, copies.min(from));
    let is_new = |hash: usize, copy: usize| {
        let place = (hash + copy) % to;
        (0..held).all(|old| (hash + old) % from != place)
    };
    let moved = (0..all).flat_map(|hash| (0..held).map(move |copy| (hash, copy)));
    moved.filter(|(hash, copy)| is_new(*hash, *copy)).count() as f64 / (all * held) as f64
}

fn add_ingesters(asked: &Asked, samples: &[Samples]) -> Answer {
    let (from, added) = (asked.number("ingesters"), asked.number("added"));
    let (copies, zones) = (asked.number("replication_factor"), asked.number(ZONES.name));
    let all = asked.number(MEGABYTES.name) as f64 * 1e6;
    let busiest = |runs: &Samples, metric: usize| Estimate::spread(runs.iter().map(|run| run[metric] * all));
    let point = |(place, runs): (usize, &Samples)| {
        let of = |metric: usize| Estimate::spread(runs.iter().map(|run| run[metric]));
        Point {
            at: (place + 1).to_string(),
            metrics: vec![
                ("streams_moved", of(0)),
                ("copies_moved", of(1)),
                ("hash_mod_n_moved", Estimate::exact(remainders_moved(from, from + place + 1, copies))),
                ("busiest_bytes_per_second", busiest(runs, 3)),
            ],
        }
    };
    let points = Vec::from_iter(samples.iter().enumerate().map(point));
    let here = &points[added - 1];
    let moved = here.estimate("copies_moved");
    let ingester = if added == 1 { "ingester" } else { "ingesters" };
    let load = |estimate: Estimate| Unit::BytesPerSecond.text(estimate.rounded(estimate.value));
    let [before, after] = [2, 3].map(|metric| load(busiest(&samples[added - 1], metric)));
    let takes = match before == after {
        true => format!("still takes {after}"),
        false => format!("then takes {after} instead of {before}"),
    };
    let names = Vec::from_iter((0..zones).map(|zone| format!("zone-{zone}")));
    let uneven = unequal(&even(from + added, zones)).map_or_else(String::new, |sizes| {
        format!(
            " The zones then have {sizes} ingesters. Those in the smaller zones have more to do, so add the same number to each zone."
        )
    });
    Answer {
        headline: format!(
            "Add {added} {ingester} to {from}, and {} {} of all new logs.",
            if added == 1 { "it gets" } else { "they get" },
            Unit::Share.text(moved.rounded(moved.value))
        ),
        detail: format!(
            "At {} of new logs, the busiest ingester {takes}, copies included.{uneven} All other \
             new logs go to the same ingesters as before. With plain hash-mod-N, {:.0}\u{202f}% would move. Existing logs \
             stay where they are until they are in object storage, and queries ask every ingester.",
            Unit::BytesPerSecond.text(all),
            here.get("hash_mod_n_moved") * 100.0
        ),
        method: format!(
            "Median of {} random rings with 128 tokens per ingester; lines show 90\u{202f}% of the runs",
            asked.runs
        ),
        axis: "added",
        axis_words: "ingesters added",
        marked: added - 1,
        points,
        charted: &[("copies_moved", "hash ring"), ("hash_mod_n_moved", "hash-mod-N")],
        grid: None,
        unit: Unit::Share,
        link: example_runs::run(
            &format!("From {from} to {} ingesters", from + added),
            json!({
                "groups": [{ "name": "loki", "count": from, "zones": names }],
                "replication_factor": copies,
                "zone_awareness_enabled": zones > 1,
            }),
            &[(0, json!({ "scale": { "group": "loki", "count": from + added } }))],
            10,
        ),
    }
}
