//! What another replication factor tolerates, and what it costs.

use crate::base::text::{are, plain_plural};
use crate::whatif::counting::independent_failures::Unsteady;
use crate::whatif::counting::multi_stream_pushes::{OFTEN, STREAMS};
use crate::whatif::counting::zone_sizes::{ZONES, even};
use crate::whatif::example_runs::Cluster;
use crate::whatif::unit::{MONTH, spoken};
use crate::whatif::{Answer, Asked, Choice, Estimate, Knob, Point, Question, Unit};

pub(crate) static REPLICATION_FACTOR: Question = Question {
    name: "replication-factor",
    title: "I change the replication factor?",
    knobs: &[
        Knob::new("replication_factor", "replication factor", Choice::Number(1, 7), "3"),
        Knob::new("ingesters", "ingesters", Choice::Number(3, 100), "10"),
        ZONES,
        Knob::new("down_minutes", "minutes a month that one ingester is down", Choice::Number(1, 1440), "60")
            .offering(&["10", "60", "600"]),
        STREAMS,
    ],
    runs: 0,
    jobs: |_| Ok(Vec::new()),
    conclude: |asked, _| conclude(asked),
};

fn conclude(asked: &Asked) -> Answer {
    let (ingesters, zones) = (asked.number("ingesters"), asked.number(ZONES.name));
    let (copies, streams) = (asked.number("replication_factor"), asked.number(STREAMS.name));
    let sizes = if zones > 1 { even(ingesters, zones) } else { Vec::new() };
    let with = |copies: usize| Unsteady {
        ingesters,
        zones: &sizes,
        replication_factor: copies,
        down: asked.number("down_minutes") as f64 / MONTH,
    };
    let point = |copies: usize| {
        let cluster = with(copies);
        let exact = |number: Option<usize>| Estimate::exact(number.unwrap_or(0) as f64);
        Point {
            at: copies.to_string(),
            metrics: vec![
                ("pushes_may_lose", exact(cluster.pushes_may_lose())),
                ("queries_may_lose", exact(cluster.queries_may_lose())),
                ("push_minutes", Estimate::exact(cluster.push_fails(streams) * MONTH)),
                ("query_minutes", Estimate::exact(cluster.query_fails() * MONTH)),
                ("bytes_stored", exact(Some(cluster.held()))),
            ],
        }
    };
    let points = Vec::from_iter((1..=7).map(point));
    let (here, cluster) = (&points[copies - 1], with(copies));
    let is_short = cluster.pushes_may_lose().is_none();
    let may = cluster.queries_may_lose().min(cluster.pushes_may_lose()).unwrap_or(0);
    let loss = match (may, sizes.len()) {
        (_, 0) if is_short => format!("{} {} too few", plain_plural(ingesters, "ingester"), are(ingesters)),
        (_, zones) if is_short => format!("{} {} too few", plain_plural(zones, "zone"), are(zones)),
        // Each ingester has a copy of every stream.
        (0, _) if cluster.held() == ingesters => "losing 1 ingester makes every push fail".to_owned(),
        (0, _) => "losing 1 ingester makes some pushes fail".to_owned(),
        (may, 0) => format!("you can lose {} and nothing fails", plain_plural(may, "ingester")),
        (1, _) => "you can lose a whole zone and nothing fails".to_owned(),
        (may, _) => format!("you can lose {may} whole zones and nothing fails"),
    };
    let fail = |minutes: f64| match minutes {
        MONTH.. => "always fail".to_owned(),
        0.02.. => format!("fail for {} a month", spoken(minutes * 60.0)),
        _ => "practically never fail".to_owned(),
    };
    let more = cluster.queries_may_lose().map_or(0, |may| may + 1);
    let queries = match (here.get("query_minutes"), sizes.len()) {
        (MONTH.., _) => "Queries for recent logs always fail.".to_owned(),
        (minutes, zones) => {
            let down = match zones {
                0 => format!("{more} or more are down"),
                _ => format!("ingesters are down in {more} or more zones"),
            };
            let time = match minutes {
                0.02.. => format!("{} a month", spoken(minutes * 60.0)),
                _ => "practically never".to_owned(),
            };
            match more {
                1 => format!("Queries fail while any ingester is down: {time}."),
                _ => format!("Queries fail only while {down}: {time}."),
            }
        }
    };
    let own = fail(here.get("push_minutes"));
    let pushes = match (streams, fail(cluster.push_fails(OFTEN) * MONTH)) {
        (1, often) if often == own => format!("Pushes {own}."),
        (1, often) => {
            format!("On average, pushes with 1 stream {own}, and pushes with {OFTEN} streams {often}.")
        }
        _ => format!("On average, pushes with {streams} streams {own}."),
    };
    let to_watch = Cluster {
        ingesters,
        replication_factor: copies,
        zones,
        is_aware: zones > 1,
        streams_per_push: streams,
    };
    // As many as can be lost, or one if even that is too many.
    let lost = (0..if is_short { 0 } else { may.max(1) }).map(|one| match (may, sizes.len()) {
        (0, _) | (_, 0) => format!("loki-{one}"),
        _ => format!("zone:zone-{one}"),
    });
    let lost = Vec::from_iter(lost);
    Answer {
        headline: format!("With replication factor {copies}, {loss}. {queries}"),
        detail: format!(
            "{pushes} With an even replication factor, pushes tolerate no more losses than with the odd one below it, but \
             you pay for one more copy. These times assume that ingesters fail one by one. A rollout or the loss of a zone \
             stops several at once."
        ),
        method: "Exact, for ingesters that are down independently of each other".into(),
        axis: "replication_factor",
        axis_words: "replication factor",
        points,
        marked: copies - 1,
        charted: &[("query_minutes", "queries fail"), ("push_minutes", "pushes fail")],
        grid: None,
        unit: Unit::Minutes,
        link: to_watch.losing(&format!("{} lost with replication factor {copies}", lost.len()), &lost),
    }
}
