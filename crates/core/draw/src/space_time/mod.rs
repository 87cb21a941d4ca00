//! The space-time diagram: a lane for each pod, messages as arrows between the lanes, a band for what one pod
//! believes, and log lines pinned to their moment. Time runs to the right, and quiet time is compressed.

pub mod axis;
pub mod band;
mod explain;
mod from_trace;
mod paint;
#[cfg(test)]
mod tests;

use band::Segment;
pub use explain::explain_line;
pub use from_trace::{Focus, Subject};
use ringside_engine::base::logfmt::Level;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::trace::{Peer, ProcessChange};

use super::palette::Role;

/// What a space-time diagram shows. Arrows, timers and pins refer to their lane by its index.
#[derive(Debug, Clone)]
pub struct SpaceTime {
    /// The axis counts seconds from here.
    pub(crate) start: Instant,
    pub(crate) end: Instant,
    lanes: Vec<Lane>,
    band: Option<Band>,
    arrows: Vec<Arrow>,
    /// Messages that led to nothing in the diagram.
    routine: Vec<Arrow>,
    timers: Vec<Timer>,
    pub pins: Vec<Pin>,
    /// What had to be left out, in words.
    omissions: Vec<String>,
    /// On the simulator's stage, the lanes spread over this height, and the axis shows the run's clock.
    pub stage_height: Option<f64>,
}

#[derive(Debug, Clone)]
struct Lane {
    /// Set if a ring beside the diagram has another colour for the pod than that of its number.
    hue: Option<u32>,
    peer: Peer,
    name: String,
    /// Starts with the state at the diagram's start, if the pod ran then.
    changes: Vec<(Instant, ProcessChange)>,
}

/// What the pod of the first lane believes.
#[derive(Debug, Clone)]
struct Band {
    title: [String; 2],
    segments: Vec<Segment>,
    /// When each deadline of a suspicion was set, and the deadline.
    countdown: Vec<(Instant, Instant)>,
}

#[derive(Debug, Clone)]
struct Arrow {
    from: usize,
    to: usize,
    sent_at: Instant,
    arrives_at: Instant,
    fate: Fate,
    is_reply: bool,
    role: Role,
    label: String,
    /// Whether a log line is chosen, and this didn't lead to it.
    is_faded: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Read,
    /// It arrived while the receiver was paused.
    Waiting,
    Lost,
}

#[derive(Debug, Clone)]
struct Timer {
    lane: usize,
    from: Instant,
    to: Instant,
    is_faded: bool,
}

/// A log line.
#[derive(Debug, Clone)]
pub struct Pin {
    /// The index in the trace.
    pub event: usize,
    lane: usize,
    pub at: Instant,
    level: Level,
    text: String,
    /// Whether the text is shown in the diagram, if there is room.
    has_callout: bool,
    is_faded: bool,
}

impl SpaceTime {
    pub fn use_colours_of(&mut self, view: &super::ring::RingView) {
        for lane in &mut self.lanes {
            if let Peer::Pod(pod) = lane.peer
                && let Some(Role::Owner { hue }) = view.ingester_index(pod).map(|index| view.colour(index))
            {
                lane.hue = Some(hue.into());
            }
        }
    }
}
