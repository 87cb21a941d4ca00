//! Explainers: diagrams that each show one idea of the ring, of gossip, of log lines, of limits or of queries, for the
//! lessons.
//!
//! An explainer is a function from a few settings to an SVG and a caption, so
//! the site generator and the browser draw the same picture. Tokens and lookups are those of `dskit`.

mod bend;
mod deployment;
pub mod drawing;
mod gossip;
pub mod ideas;
mod lanes;
mod limits;
mod lines;
mod loss;
mod marks;
mod memo;
mod piles;
mod query;
mod reading;
mod rings;
mod settings;
mod story;
#[cfg(test)]
mod tests;

pub use query::SettingsError;
use ringside_draw::geometry::Point;

/// An explainer, drawn.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Explanation {
    pub svg: String,
    /// What the diagram shows, in a sentence or two.
    pub caption: String,
    pub has_failures: bool,
    /// The value that a question about this diagram is checked against; empty if there is none.
    pub answer: String,
    /// `None` for a diagram in which the reader can’t handle anything.
    pub ring: Option<RingTargets>,
}

/// Where the parts of a ring that the reader can handle were drawn.
#[derive(Debug, Clone, PartialEq)]
pub struct RingTargets {
    pub center: Point,
    /// The centre of each ingester’s disc.
    pub discs: Vec<Point>,
    pub disc_radius: f64,
    /// The traced stream’s key, and the centre of the handle by which it is dragged.
    pub stream: Option<(u32, Point)>,
    /// Whether the walk’s arrow is still on its way.
    pub is_walking: bool,
}

/// Draws the explainer that a query string describes, such as `idea=modulo&ingesters=4&from=3`, at a width in
/// CSS pixels.
pub fn explain(query: &str, width: f64) -> Result<Explanation, SettingsError> {
    Ok(ideas::draw_static(query, width)?.explanation)
}

fn ingester_name(index: usize) -> String {
    format!("ingester-{index}")
}

/// The caption of a diagram in which streams changed owner because the number of ingesters did.
fn describe_moves(from: usize, to: usize, moved_count: usize, stream_count: usize) -> String {
    format!(
        "From {from} to {to} ingesters, {moved_count} of {stream_count} streams change owner. They are outlined."
    )
}
