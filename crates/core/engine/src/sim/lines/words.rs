//! The account of log lines as text and as JSON.

use serde_json::{Value, json};

use super::account::LineAccount;
use super::fate::{Cause, LineState};
use super::shares::LineGap;
use crate::base::text::{format_short_list, format_short_percent};
use crate::base::time::Instant;
use crate::sim::{GoDuration, Simulation};

impl LineState {
    pub const fn label(self) -> &'static str {
        match self {
            Self::Safe => "safe",
            Self::SometimesHidden => "sometimes hidden",
            Self::Hidden => "hidden",
            Self::Lost => "lost",
        }
    }
}

impl LineGap {
    /// Why the lines are missing, and what brings them back.
    fn explain(&self, simulation: &Simulation) -> String {
        let pods = format_short_list(&self.pod_names(simulation), 3);
        let reason = match self.cause {
            Cause::ObjectStoreDown => "they are flushed, and return with the object store.".into(),
            Cause::IndexPending => format!("{pods} flushed them, but not all queries have the index yet."),
            Cause::IngesterStopped => {
                format!(
                    "copies are on disk, where no query looks. They return with {pods}, so keep the volumes."
                )
            }
            Cause::IngesterUnreached => format!("they return when all queriers use {pods} again."),
            Cause::IncompleteReplay => {
                format!("{pods} received pushes during a WAL replay, which then skips some lines.")
            }
            Cause::TooFewCopies => "they have so few copies that a query can skip them all.".into(),
            Cause::IndexLost => format!("they were flushed, but {pods} lost the index before its upload."),
            Cause::OwnDirectory => format!("only queries that run on {pods} look at the disk that has them."),
            Cause::ChunksLost => format!("{pods} flushed them to a disk that was lost."),
            Cause::DiskLost => format!("{pods} lost the WAL before a flush."),
            Cause::NoWal => format!("{pods} had no WAL, and stopped before a flush had ended."),
        };
        match self.safe_at {
            Some(at) => format!("{reason} If nothing else happens, they are safe at {}.", round_up(at)),
            None => reason,
        }
    }

    fn pod_names<'a>(&self, simulation: &'a Simulation) -> Vec<&'a str> {
        self.pods.iter().map(|pod| &*simulation.pods[*pod as usize].name).collect()
    }
}

impl LineAccount<'_> {
    pub(crate) fn to_text(&self) -> String {
        let shares = self.shares();
        let states = LineState::ALL.into_iter().filter(|state| shares.of(*state) > 0.0);
        let parts: Vec<_> =
            states.map(|state| format!("{} {}", percent(shares.of(state)), state.label())).collect();
        let mut lines = vec![match parts[..] {
            _ if self.seconds().is_empty() => "log lines: not followed until an ingester is ready".to_owned(),
            [] => "log lines: no stream was accepted".to_owned(),
            _ => format!("streams by their worst log line: {}", parts.join(", ")),
        }];
        for gap in &shares.gaps {
            lines.push(format!(
                "{} in {}: {}",
                gap.state.label(),
                percent(gap.share),
                gap.explain(self.simulation)
            ));
        }
        if shares.waiting > 0.0 {
            lines.push(format!("refused in {}: their clients are still trying.", percent(shares.waiting)));
        }
        if shares.dropped > 0.0 {
            let share = percent(shares.dropped);
            lines.push(format!(
                "refused for over 4 minutes in {share}: their clients may have dropped lines."
            ));
        }
        if self.do_queries_fail && !parts.is_empty() {
            lines.push("All queries fail, so even safe lines can't be read.".to_owned());
        }
        lines.join("\n  ")
    }

    pub(crate) fn to_json(&self) -> Value {
        let shares = self.shares();
        let gaps = shares.gaps.iter().map(|gap| {
            json!({
                "state": gap.state,
                "cause": gap.cause,
                "share": gap.share,
                "pods": gap.pod_names(self.simulation),
                "safe_at": gap.safe_at.map(round_up),
            })
        });
        json!({
            "safe": shares.of(LineState::Safe),
            "sometimes_hidden": shares.of(LineState::SometimesHidden),
            "hidden": shares.of(LineState::Hidden),
            "lost": shares.of(LineState::Lost),
            "gaps": gaps.collect::<Vec<_>>(),
            "waiting": shares.waiting,
            "dropped": shares.dropped,
            "queries_fail": self.do_queries_fail,
        })
    }
}

/// Never rounds a part up to the whole.
fn percent(share: f64) -> String {
    format_short_percent(if share < 1.0 { (share * 100.0).min(99.9) } else { 100.0 })
}

fn round_up(at: Instant) -> GoDuration {
    GoDuration::secs(at.nanos().div_ceil(1_000_000_000))
}
