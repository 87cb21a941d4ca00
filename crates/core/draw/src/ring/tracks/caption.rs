//! Says in the centre of the ring what its tracks show.

use ringside_engine::base::text::plural;

use super::coverage::{Coverage, share_of};
use super::{TrackKind, TrackPainter};
use crate::palette::Role;
use crate::timeline::format_share;

impl TrackPainter<'_> {
    /// Three lines, and the colour of the middle one.
    pub(crate) fn caption(&self) -> ([String; 3], Role) {
        let Coverage { min_copies, min_copies_share, failing_share, .. } = *self.coverage;
        let about_streams = |lead: String, share: f64, role: Role| {
            let streams = if share < 1.0 {
                format!("{} of streams", format_share(share))
            } else {
                "every stream".into()
            };
            ([lead, streams, String::new()], role)
        };
        if self.has_failures() {
            return about_streams("Pushes fail for".into(), failing_share, Role::Bad);
        }

        let selected_share: f64 = self.coverage.selected.iter().map(|ranges| share_of(ranges)).sum();
        if let Some(index) = self.selected
            && selected_share > 0.0
        {
            return about_streams(
                format!("{} keeps", self.view.ingesters[index].name),
                selected_share,
                Role::Ink,
            );
        }

        let copies = format!("{min_copies} {}", if min_copies == 1 { "copy" } else { "copies" });
        if min_copies < self.tracks.ring.config().replication_factor {
            return about_streams(format!("Only {copies} of"), min_copies_share, Role::Warn);
        }

        let is_one_per_zone = self.tracks.kind == TrackKind::Zone && self.tracks.count() == min_copies;
        let spread = if is_one_per_zone { "one in each zone" } else { "of every stream" };
        ([plural(self.view.tokens.len() as u64, "token"), copies, spread.into()], Role::Ink)
    }
}
