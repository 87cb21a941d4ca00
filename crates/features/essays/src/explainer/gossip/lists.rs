//! Two copies of the ring differ in one row, and one sends its row to the other.

use std::cmp::Ordering;
use std::time::Duration;

use maud::html;
use ringside_draw::geometry::Point;

use super::table::{
    self, HEARTBEAT_PERIOD, Merge, ROW_HEIGHT, SUBJECT_Y, Table, after_noon, format_heartbeat,
};
use crate::explainer::drawing::{Drawing, progress};
use crate::explainer::query::Query;
use crate::explainer::{SettingsError, ingester_name};

const ANIMATION: Duration = Duration::from_millis(1_800);

pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let direction =
        query.choice("send", &[("nothing", None), ("newer", Some((0, 1))), ("older", Some((1, 0)))])?;
    let (sender, receiver) = direction.unwrap_or((0, 1));
    let progress = if direction.is_some() { progress(query.elapsed()?, ANIMATION) } else { 0.0 };
    // The latest heartbeat of ingester-2 has only reached ingester-0.
    let heartbeats = [10, 10 - HEARTBEAT_PERIOD.as_secs() as i64];
    let sent = heartbeats.map(|heartbeat| table::ring([8, 9, heartbeat].map(after_noon)));
    let mut copies = sent.clone();
    if query.values("earlier").any(|button| button == "newer") {
        copies[1] = Merge::new(&sent[1], &sent[0], after_noon(10)).result;
    }
    let merge = Merge::new(&copies[receiver], &sent[sender], after_noon(10));

    let (width, flight) = (table::picture_width(width), table::Flight::at(progress));
    let tables = Table::pair(width);
    let (from, to) = (tables[sender], tables[receiver]);
    let trail_start = Point::new(from.x + from.width / 2.0, SUBJECT_Y + ROW_HEIGHT + 10.0);
    let shapes = html! {
        (from.copy(sender, &copies[sender], 0.0))
        (to.copy(receiver, &copies[receiver], if merge.is_accepted { flight.outcome } else { 0.0 }))
        (to.incoming_row(&merge, &flight, Point::new(from.x, SUBJECT_Y), trail_start))
    };
    let theirs = format_heartbeat(&merge.theirs);
    let ours = format_heartbeat(&merge.ours);
    let name = ingester_name(receiver);
    let caption = match merge.theirs.timestamp.cmp(&merge.ours.timestamp) {
        _ if direction.is_none() => {
            format!("The copies disagree about ingester-2’s heartbeat: {theirs} or {ours}.")
        }
        Ordering::Greater => format!(
            "The newer heartbeat wins. {theirs} is newer than {ours}, so {name} replaces its whole row."
        ),
        Ordering::Equal => format!("{name} already has this row, so nothing changes."),
        Ordering::Less => {
            let lead = if copies[sender] == sent[sender] {
                "The newer heartbeat wins."
            } else {
                "A delayed message still has the old row."
            };
            format!("{lead} {theirs} is older than {ours}, so {name} keeps its own row.")
        }
    };
    Ok(Drawing {
        is_animating: direction.is_some() && progress < 1.0,
        ..table::drawing(width, &shapes, caption)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn draw_at(query: &str) -> Drawing {
        draw(&Query::parse(query), 720.0).unwrap()
    }

    #[test]
    fn only_the_newer_row_replaces_the_other() {
        let [newer, older] = ["send=newer", "send=older"].map(|query| draw_at(query).explanation);
        assert!(
            newer.caption.ends_with("12:00:10 is newer than 12:00:05, so ingester-1 replaces its whole row.")
        );
        assert!(older.caption.ends_with("12:00:05 is older than 12:00:10, so ingester-0 keeps its own row."));
        assert!(newer.svg.contains("5 s newer") && older.svg.contains("5 s older"));
    }

    #[test]
    fn the_animation_ends_in_the_still_picture() {
        assert!(draw_at("send=newer&elapsed=500").is_animating);
        assert_eq!(draw_at("send=newer&elapsed=5000"), draw_at("send=newer"));
    }

    #[test]
    fn a_copy_that_got_the_newer_row_never_goes_back() {
        let old_row_count = |query| draw_at(query).explanation.svg.matches(">12:00:05<").count();
        assert_eq!(old_row_count("send=older"), 2);
        assert_eq!(old_row_count("earlier=newer&send=older"), 1, "only the message has it");
    }
}
