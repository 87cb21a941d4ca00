//! Short answers beside the main one, such as what becomes of log lines.

use std::time::Duration;

use maud::{Markup, html};
use ringside_change::route::step::Wait;
use ringside_cluster::facts::Storage;
use ringside_cluster::shape::ClusterShape;
use ringside_draw::timeline::format_share;
use ringside_engine::base::markdown::{TextSpan, parse_spans};
use ringside_engine::base::numbers::format_whole_percent;
use ringside_engine::base::text::format_count;
use ringside_engine::base::time::DurationStyle;
use ringside_simulator::health::lines::{REPLAY_EXCEPTION, REPLAY_PAGE};
use serde::Serialize;

use super::counting::replica_sets::ReplicaMap;

pub(super) const DISKS_KEPT: &str = "Log lines, if the disks are kept";
pub(super) const DISKS_LOST: &str = "Log lines, if the disks are lost";
pub(super) const SKIPPED_LINES: &str = "A crashed pod that is still ACTIVE in the ring gets pushes during its replay, which then skips some lines.";
pub(super) const NO_WAL: &str =
    "A pod that crashes has no WAL to replay, so it loses its copies of unflushed lines.";
/// It follows any word that lines are safe while pushes fail.
pub(super) const REFUSED_LINES: &str = "Promtail and Alloy drop refused lines after 4 to 9 minutes.";
pub(super) const SKIPPED_WAITS: &str =
    "Long waits are skipped: log lines age, but the clock doesn’t count that time.";

/// Comes before the address of a page in a terminal, which doesn't know where the site is hosted.
pub(super) const SITE_IN_WORDS: &str = "Ringside’s site, at ";
pub(super) const RUNBOOKS_PAGE: &str = "learn/runbooks.html";
/// The same page for a reader who only has the binary.
pub(super) const SERVED_RUNBOOKS_PAGE: &str = "Ringside’s site, at learn/runbooks.html";

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AnswerNote {
    pub title: &'static str,
    /// Text between backticks is code.
    pub text: String,
}

pub(super) fn text(text: &str) -> Markup {
    html! {
        @for span in parse_spans(text) {
            @match span {
                TextSpan::Words(words) => (words),
                TextSpan::Code(code) => code { (code) },
            }
        }
    }
}

pub(super) fn render_replay_exception() -> Markup {
    html! { " " (REPLAY_EXCEPTION) " " a href={ "../" (REPLAY_PAGE) } { "See when that happens." } }
}

pub(super) fn describe_replay_exception(runbooks_address: &str) -> String {
    format!("{REPLAY_EXCEPTION} See {runbooks_address}#what-a-wal-replay-can-miss.")
}

/// For a cluster that only loses lines in a restart because its last flush is cut short.
pub(super) fn describe_short_grace(shape: ClusterShape) -> String {
    format!(
        "Pods are killed after {}\u{202f}s, but a flush is assumed to take {}\u{202f}s. Raise \
         terminationGracePeriodSeconds. That change restarts the pods, so send POST /flush first, check that it worked, \
         and wait {} for the index.",
        shape.grace_secs(),
        shape.flush_secs,
        Wait::IndexAfterFlush.describe_default()
    )
}

/// For how long a line can stay unflushed. A chunk can reach its age first, and then stay idle.
pub(super) fn describe_unflushed_time(shape: ClusterShape) -> String {
    let (age, idle) = (shape.max_chunk_age_secs, shape.chunk_idle_secs);
    let format = |secs: u64| match secs {
        ..3_600 => DurationStyle::Words.format(Duration::from_secs(secs)),
        3_600 => "1 hour".to_owned(),
        _ => format!("{} hours", secs.div_ceil(360) as f64 / 10.0),
    };
    if 4 * idle <= age {
        format!("up to {}", format(age + idle))
    } else {
        format!("about {}, or up to {} in a quiet stream", format(age), format(age + idle))
    }
}

/// Shares vary with the tokens.
pub(super) fn describe_streams(share: f64) -> String {
    match share {
        0.995.. => "all streams".into(),
        0.01.. => format!("about {} of streams", format_share(share)),
        _ => "a few streams".into(),
    }
}

/// Whether some stream has all its copies on the `lost` ingesters.
pub(super) fn loses_every_copy(map: &ReplicaMap, lost: u128) -> bool {
    map.share_with_copies_up_to(0, lost | map.already_down).is_some()
}

/// What becomes of the unflushed lines of the `lost` ingesters. `mean_lost_share` is that of all rings, if it is known.
pub(super) fn describe_lost_lines(
    map: &ReplicaMap,
    lost: u128,
    mean_lost_share: Option<f64>,
    shape: ClusterShape,
) -> Vec<AnswerNote> {
    let lost = lost | map.already_down;
    if lost == 0 {
        return Vec::new();
    }
    let mut kept = "No accepted line is lost: each pod replays its WAL when it returns.".to_owned();
    if !shape.replays_after_crash() {
        kept = NO_WAL.to_owned();
    } else if shape.ingesters > 1 && loses_every_copy(map, lost) {
        kept = format!("Each pod replays its WAL when it returns. {SKIPPED_LINES} Those can be lost.");
    }
    if let Some(share) =
        map.query_spare_without(lost).and_then(|spare| map.share_with_copies_up_to(spare, lost))
    {
        kept += &format!(
            " If you press Forget, queries can lack recent lines of {} until then.",
            describe_streams(share)
        );
    }

    let gone = map.share_with_copies_up_to(0, lost);
    let mut destroyed = match gone {
        Some(share) if shape.storage() != Storage::ObjectStore => format!(
            "All lines of {} are lost, even the flushed ones, because the chunks were on those disks.",
            describe_streams(mean_lost_share.unwrap_or(share))
        ),
        Some(share) => {
            format!("The unflushed lines of {} are lost.", describe_streams(mean_lost_share.unwrap_or(share)))
        }
        None => "No accepted line is lost, unless it already lacked a copy.".to_owned(),
    };
    if let Some(share) = map.query_spare_without(0).and_then(|spare| map.share_with_copies_up_to(spare, lost))
        && Some(share) > gone
    {
        destroyed += &format!(
            " Queries can lack lines of {} until the last copies are flushed, which takes {}.",
            describe_streams(share),
            describe_unflushed_time(shape)
        );
    }
    if map.unwritable_share(lost) > 0.0 {
        for text in [&mut kept, &mut destroyed] {
            *text += &format!(" Meanwhile, pushes fail, and {REFUSED_LINES}");
        }
    }
    vec![AnswerNote { title: DISKS_KEPT, text: kept }, AnswerNote { title: DISKS_LOST, text: destroyed }]
}

/// Unlike [`describe_streams`], this counts a small share, because one stream is enough to fail a push.
pub(super) fn describe_failing_streams(share: f64) -> String {
    match share {
        0.995.. => "nearly all streams".into(),
        0.02.. => format!("{} of streams", format_whole_percent(share * 100.0)),
        _ => format!("1 stream in {}", format_count((1.0 / share).round() as u64)),
    }
}
