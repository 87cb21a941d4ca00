//! The line below the ring diagram that describes the hovered element, or else the selection.

use ringside_draw::{RealRingFocus, RealRingTarget, state_style};
use ringside_engine::base::text;

use super::instance_table::heartbeat_age;
use super::model::DisplayedRing;
use super::token_table::{format_key_range, format_key_share};

pub(super) fn describe_focus(displayed: &DisplayedRing, focus: RealRingFocus) -> Option<Vec<String>> {
    let selected = focus.token.map(RealRingTarget::Token).or(focus.instance.map(RealRingTarget::Instance));
    let (instance, arc) = match focus.hover.or(selected)? {
        RealRingTarget::Token(position) => {
            displayed.diagram.arc_at(position).map(|arc| (arc.owner, Some(arc)))?
        }
        RealRingTarget::Instance(instance) => (instance, None),
    };
    let row = displayed.rows.get(instance as usize)?;
    let mut parts = vec![format!("{} {} {}", state_style::state_symbol(row.state), row.id, row.state.name())];
    parts.extend((arc.is_none() && !row.zone.is_empty()).then(|| row.zone.clone()));
    parts.extend(match arc {
        Some(arc) => [
            format!("token {}", arc.token),
            format!("keys {}", format_key_range(arc)),
            format!("{} keys, {} of the ring", text::format_count(arc.keys), format_key_share(arc)),
        ],
        None => [
            format!("heartbeat {}", heartbeat_age(row)),
            format!("{} tokens", text::format_count(row.tokens as u64)),
            format!("owns {}", text::format_fixed_percent(row.percent)),
        ],
    });
    Some(parts)
}
