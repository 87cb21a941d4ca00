//! The band of a ring with too many tokens to tell apart. It is grey, tinted where the ingesters in question have a
//! copy, and red where pushes fail.

use std::sync::Arc;

use ringside_engine::internal::push_replicas;

use super::band::{Slice, draw_key_range, drawn_slices, paint_plain, shows_tokens};
use super::colours::{LayerCache, Shade};
use super::layout::RingLayout;
use super::view::RingView;
use crate::draw::palette::Role;
use crate::draw::scene::{Scene, Style};
use crate::dskit::ring::{LookupBuffer, Ring, push_quorum};

const MAX_COLOURED_TOKENS_EACH: usize = 16;
pub(super) const TINT: Shade = Shade { role: Role::owner(0), opacity: 0.3 };
pub(super) const FAILING: Shade = Shade::solid(Role::Bad);

/// What it takes to find the replicas of a range.
#[derive(Debug, Clone)]
pub(crate) struct Replication {
    pub ring: Arc<Ring>,
    /// The index in the view of each of the ring's instances.
    pub places: Vec<u32>,
}

/// The part that an ingester plays in the picture.
#[derive(Clone, Copy)]
pub(super) struct Part {
    pub takes_pushes: bool,
    pub is_in_question: bool,
}

/// Magnified far enough, any ring shows its tokens.
pub(super) fn is_dense(view: &RingView, layout: &RingLayout) -> bool {
    let owner_count = view.ingesters.iter().filter(|ingester| ingester.entry.is_some()).count();
    view.tokens.len() > MAX_COLOURED_TOKENS_EACH * owner_count
        && (layout.seen.is_all() || !shows_tokens(view, layout))
}

impl Replication {
    /// Returns the shades that it has used.
    pub(super) fn paint(
        &self,
        view: &RingView,
        parts: &[Part],
        layout: &RingLayout,
        scene: &mut Scene,
    ) -> Vec<Shade> {
        paint_plain(layout, scene);
        let quorum = push_quorum(self.ring.config().replication_factor);
        let mut buffer = LookupBuffer::default();
        let shade_of = |slice: Slice| {
            let replicas = push_replicas(&self.ring, slice.from as u32, &mut buffer).iter();
            let mut replicas =
                replicas.filter_map(|instance| parts.get(*self.places.get(*instance as usize)? as usize));
            if replicas.clone().filter(|part| part.takes_pushes).count() < quorum {
                (slice, Some(FAILING))
            } else {
                (slice, replicas.any(|part| part.is_in_question).then_some(TINT))
            }
        };
        let slices: Vec<_> = drawn_slices(view, layout).into_iter().map(shade_of).collect();

        let mut layers = LayerCache::default();
        // One arc for each run of a shade, because seams would show.
        for run in slices.chunk_by(|a, b| a.1 == b.1) {
            let (first, Some(shade)) = run[0] else { continue };
            let key_count = run.iter().map(|(slice, _)| slice.key_count).sum();
            let layer = layers.get(shade, Style::Stroke(layout.band), scene);
            draw_key_range(layer, layout, layout.radius - layout.band / 2.0, first.from, key_count);
        }
        [TINT, FAILING]
            .into_iter()
            .filter(|shade| slices.iter().any(|(_, used)| *used == Some(*shade)))
            .collect()
    }
}
