//! A period with TSDB is rolled out on Thursday at noon. Logs are hidden where queries look in another index than the one
//! that Loki wrote to.

use std::ops::Range;

use ringside_draw::palette::Role;

use super::picture::{BOLTDB_SHIPPER, Block, Label, Picture, TSDB};
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::query::Query;

/// Times are half days since Monday at 00:00 UTC.
type HalfDay = u32;

const DAYS: [(&str, HalfDay); 6] = [("Mon", 0), ("Tue", 2), ("Wed", 4), ("Thu", 6), ("Fri", 8), ("Sat", 10)];
const ROLLOUT: HalfDay = 7;
const END: HalfDay = 12;
const BAND_HEIGHT: f64 = 32.0;

/// The time whose logs no query finds, if the new period begins at `start`.
pub(super) fn find_hidden(start: HalfDay, has_old_prefix: bool) -> Range<HalfDay> {
    match (start < ROLLOUT, has_old_prefix) {
        (false, _) => start..start,
        (true, false) => start..ROLLOUT,
        // Thursday's folder then holds both formats, and Loki can't open it at all.
        (true, true) => start..ROLLOUT + 1,
    }
}

/// Its answer is the number of hours whose logs are hidden.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "from", "prefix", "elapsed"])?;
    let start = query.choice("from", &DAYS)?;
    let has_old_prefix = query.choice("prefix", &[("new", false), ("same", true)])?;
    let hidden = find_hidden(start, has_old_prefix);

    let mut picture = Picture::new(width);
    let week = Week::new(&picture);
    let [written_top, queried_top, logs_top] = week.tops;
    let (left, right) = (week.x(hidden.start), week.x(hidden.end));
    picture.add(
        Block::new(left, written_top - 6.0, right - left - 1.0, logs_top - written_top + 38.0, Role::Warn)
            .faded(0.16),
    );
    week.name_rows(&mut picture);
    week.draw_band(&mut picture, written_top, start.max(ROLLOUT));
    week.draw_band(&mut picture, queried_top, start);
    week.draw_logs(&mut picture, &hidden);
    week.draw_flags(&mut picture, start);

    let hours = 12 * hidden.len();
    let caption = match (hours, has_old_prefix) {
        (0, _) => "Queries look where Loki wrote, so they find every line.".to_owned(),
        (_, true) => format!(
            "{hours} hours of logs are hidden. Thursday’s folder has both formats, so the afternoon is hidden too."
        ),
        (_, false) => format!(
            "{hours} hours of logs are hidden. Queries look for them in TSDB, but Loki wrote them to boltdb-shipper."
        ),
    };
    Ok(picture.finish(logs_top + 60.0, caption, hours))
}

struct Week {
    left: f64,
    right: f64,
    /// Where the two bands and the logs begin.
    tops: [f64; 3],
}

impl Week {
    fn new(picture: &Picture) -> Self {
        let tops = if picture.is_narrow { [46.0, 124.0, 202.0] } else { [40.0, 106.0, 160.0] };
        Self { left: picture.pick(1.0, 148.0), right: picture.width - picture.pick(0.0, 30.0), tops }
    }

    fn x(&self, time: impl Into<f64>) -> f64 {
        self.left + time.into() / f64::from(END) * (self.right - self.left)
    }

    fn name_rows(&self, picture: &mut Picture) {
        for (top, name) in self.tops.into_iter().zip(["Loki wrote to", "Queries look in", "Your logs"]) {
            picture.add(if picture.is_narrow {
                Label::strong(0.0, top - 7.0, name).left_aligned().size(13.0)
            } else {
                Label::strong(self.left - 12.0, top + 21.0, name).right_aligned().bold(false)
            });
        }
    }

    /// Draws boltdb-shipper until `border`, and TSDB from then on.
    fn draw_band(&self, picture: &mut Picture, top: f64, border: HalfDay) {
        let parts =
            [(0, border, ["boltdb-shipper", "boltdb"], BOLTDB_SHIPPER), (border, END, ["TSDB"; 2], TSDB)];
        for (start, end, [name, short_name], role) in parts.into_iter().filter(|(start, end, ..)| start < end)
        {
            let (left, width) = (self.x(start), self.x(end) - self.x(start));
            picture.add(Block::new(left, top, width - 1.0, BAND_HEIGHT, role).rounded(4.0));
            let name =
                Label::strong(left + width / 2.0, top + 21.0, if width < 112.0 { short_name } else { name });
            picture.add(name.size(13.0).role(role.text_role()));
        }
    }

    fn draw_logs(&self, picture: &mut Picture, hidden: &Range<HalfDay>) {
        const BLOCKS_PER_HALF_DAY: u32 = 4;

        let [.., top] = self.tops;
        let pitch = (self.x(1) - self.x(0)) / f64::from(BLOCKS_PER_HALF_DAY);
        let width = pitch - picture.pick(2.5, 4.0);
        for index in 0..END * BLOCKS_PER_HALF_DAY {
            let block =
                |role| Block::new(self.left + f64::from(index) * pitch + 0.5, top, width, BAND_HEIGHT, role);
            let is_hidden = hidden.contains(&(index / BLOCKS_PER_HALF_DAY));
            picture.add(if is_hidden { block(Role::Warn).hollow(1.0) } else { block(Role::InkSoft) });
        }
        if !hidden.is_empty() {
            let middle = self.x(hidden.start).midpoint(self.x(hidden.end)).max(picture.pick(112.0, 0.0));
            picture.add(Label::strong(middle, top - 7.0, "hidden").size(13.0).role(Role::Warn));
        }

        for (name, start) in DAYS {
            picture.add(Label::new(self.x(start + 1), top + 52.0, name));
            picture.add_line(&[(self.x(start), top + 38.0), (self.x(start), top + 54.0)], Role::Mute, 1.0);
        }
    }

    /// Marks the rollout on the first band, and the date of the period on the second.
    fn draw_flags(&self, picture: &mut Picture, start: HalfDay) {
        let [written_top, queried_top, _] = self.tops;
        let rollout_x = self.x(ROLLOUT) - 0.5;
        picture.add_line(&[(rollout_x, 20.0), (rollout_x, written_top - 2.0)], Role::Ink, 2.0);
        picture.add(Label::strong(rollout_x, 14.0, "You roll out the change").size(13.0));

        // On a phone, the name of the band is in the way of an early date.
        let top = queried_top + if picture.is_narrow && start < 5 { 34.0 } else { -19.0 };
        let (x, day) = (self.x(start), DAYS[start as usize / 2].0);
        picture.add_line(&[(x, top), (x, top + 16.0)], Role::Ink, 2.0);
        let flag = |x| Label::strong(x, top + 13.0, format!("from: {day}")).size(13.0).code();
        let has_room = x + 80.0 < picture.width;
        picture.add(if has_room { flag(x + 6.0).left_aligned() } else { flag(x - 6.0).right_aligned() });
    }
}
