//! Both kinds of index find the same chunks, but only TSDB knows their sizes.

use std::ops::Range;

use ringside_draw::palette::Role;
use ringside_engine::base::text::{format_count, plural};

use super::day::{Chunk, Fetch, Quarter, STREAMS, Stream, format_clock};
use super::picture::{BOLTDB_SHIPPER, Block, Label, Picture, READ, TSDB};
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::query::Query;
use crate::megabytes::format_megabytes;

const LABELS: [(&str, &str); 5] =
    [("app", "blog"), ("app", "shop"), ("app", "mail"), ("env", "prod"), ("env", "test")];
/// From 12:00 to 14:00.
const RANGE: Range<Quarter> = 48..56;
/// Each line has 250 bytes.
const LINES_PER_MB: f64 = 4_000.0;

const GRID_TOP: f64 = 52.0;
const ROW_PITCH: f64 = 25.0;
const GRID_BOTTOM: f64 = GRID_TOP + LABELS.len() as f64 * ROW_PITCH;
const CARDS_TOP: f64 = GRID_BOTTOM + 56.0;
const CARD_HEIGHT: f64 = 152.0;

/// Its answer is the number of chunks that are found.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "app", "env", "elapsed"])?;
    let first_row = query.choice("app", &[("shop", 2), ("blog", 0), ("mail", 4)])?;
    let stream = STREAMS[first_row + query.choice("env", &[("prod", 0), ("test", 1)])?];
    let chunks = Fetch::new(&[stream], RANGE).chunks;

    let mut picture = Picture::new(width);
    picture.add(Label::strong(width / 2.0, 14.0, "1. Which stream has both labels?"));
    draw_grid(&mut picture, stream);
    let question = Label::strong(width / 2.0, GRID_BOTTOM + 42.0, "2. Which chunks cover 12:00 to 14:00?");
    picture.add(question.size(picture.pick(13.0, 14.0)));

    let card_width = ((width - 12.0) / 2.0).min(300.0);
    let card = |left, name, role, chunk_mb| Card { left, width: card_width, name, role, chunk_mb };
    card(width / 2.0 - 5.0 - card_width, "boltdb-shipper", BOLTDB_SHIPPER, None).draw(&mut picture, &chunks);
    card(width / 2.0 + 5.0, "TSDB", TSDB, Some(stream.chunk_mb)).draw(&mut picture, &chunks);

    let caption = "Both formats find the same chunks. Only TSDB knows how big they are.".to_owned();
    Ok(picture.finish(CARDS_TOP + CARD_HEIGHT + 2.0, caption, chunks.len()))
}

/// Draws a row for each label, with a dot for each stream that has the label.
fn draw_grid(picture: &mut Picture, chosen: Stream) {
    const NAME_WIDTH: f64 = 104.0;

    let pitch = ((picture.width - NAME_WIDTH - 2.0) / 6.0).min(52.0);
    let grid_width = NAME_WIDTH + 6.0 * pitch;
    let left = (picture.width - grid_width) / 2.0;
    let column = |stream: Stream| left + NAME_WIDTH + (stream.row as f64 + 0.5) * pitch;

    picture.add(Label::new(left + 7.0, GRID_TOP - 7.0, "stream").left_aligned());
    for stream in STREAMS {
        let number = Label::new(column(stream), GRID_TOP - 7.0, stream.row + 1);
        picture.add(if stream == chosen { number.role(READ).bold(true) } else { number });
    }

    for (row, label @ (name, value)) in LABELS.into_iter().enumerate() {
        let has_label = |stream: &Stream| [("app", stream.app), ("env", stream.env)].contains(&label);
        let (top, is_asked) = (GRID_TOP + row as f64 * ROW_PITCH, has_label(&chosen));
        if is_asked {
            picture.add(
                Block::new(left, top + 1.0, grid_width, ROW_PITCH - 2.0, Role::Mute).rounded(6.0).faded(0.3),
            );
        }
        let text = Label::new(left + 7.0, top + 17.0, format!("{name}=\"{value}\"")).left_aligned().code();
        picture.add(if is_asked { text.role(Role::Ink).bold(true) } else { text });

        for stream in STREAMS.into_iter().filter(has_label) {
            let role = match (is_asked, stream == chosen) {
                (true, true) => READ,
                (true, false) => Role::Ink,
                (false, _) => Role::Mute,
            };
            picture.add_dot(column(stream), top + ROW_PITCH / 2.0, 5.0, role);
        }
    }

    let frame = Block::new(column(chosen) - 14.0, GRID_TOP - 23.0, 28.0, GRID_BOTTOM - GRID_TOP + 25.0, READ);
    picture.add(frame.rounded(8.0).hollow(1.5));
    picture.add_arrow_down(column(chosen), GRID_BOTTOM + 4.0, GRID_BOTTOM + 22.0);
}

/// What one kind of index says about the chunks.
struct Card {
    left: f64,
    width: f64,
    name: &'static str,
    role: Role,
    /// `None` if the index doesn't know the size of a chunk.
    chunk_mb: Option<f64>,
}

impl Card {
    fn draw(&self, picture: &mut Picture, chunks: &[Chunk]) {
        let padding = picture.pick(7.0, 16.0);
        let (left, right) = (self.left + padding, self.left + self.width - padding);
        let outline = Block::new(self.left, CARDS_TOP, self.width, CARD_HEIGHT, Role::Surface).rounded(10.0);
        picture.add(outline);
        picture.add(
            Block::new(self.left, CARDS_TOP, self.width, CARD_HEIGHT, Role::Line).rounded(10.0).hollow(1.0),
        );
        picture.add_dot(left + 5.0, CARDS_TOP + 19.0, 5.0, self.role);
        picture.add(Label::strong(left + 16.0, CARDS_TOP + 24.0, self.name).left_aligned());
        picture.add_line(&[(left, CARDS_TOP + 122.0), (right, CARDS_TOP + 122.0)], Role::Line, 1.0);

        let mut add_row = |y: f64, text: String, chunk_count: usize, is_total: bool| {
            let label = |x, text: String| {
                Label::new(x, CARDS_TOP + y, text).size(if self.width < 150.0 { 12.0 } else { 13.0 })
            };
            picture.add(label(left, text).left_aligned().role(Role::Ink).bold(is_total));
            let Some(megabytes) = self.chunk_mb.map(|size| size * chunk_count as f64) else {
                return picture.add(label(right, "? MB".to_owned()).right_aligned());
            };

            let size_end = picture.pick(right, right - 100.0);
            picture
                .add(label(size_end, format_megabytes(megabytes)).right_aligned().role(Role::Ink).bold(true));
            if !picture.is_narrow {
                let lines = format!("{} lines", format_count((megabytes * LINES_PER_MB) as u64));
                picture.add(label(right, lines).right_aligned());
            }
        };
        for (row, chunk) in chunks.iter().enumerate() {
            let time = format!("{}–{}", format_clock(chunk.time.start), format_clock(chunk.time.end));
            add_row(48.0 + row as f64 * 21.0, time, 1, false);
        }
        add_row(140.0, plural(chunks.len() as u64, "chunk"), chunks.len(), true);
    }
}
