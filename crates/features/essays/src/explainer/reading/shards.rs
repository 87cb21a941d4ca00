//! Each subquery of a split is a jar. boltdb-shipper's 16 jars are nearly empty or overflow, while TSDB adds jars.
//!
//! Models loki pkg/querier/queryrange/shard_resolver.go and pkg/storage/stores/shipper/indexshipper/tsdb/sharding.

use ringside_draw::palette::Role;
use ringside_engine::base::text::format_count;

use super::day::DAY;
use super::picture::{BOLTDB_SHIPPER, Block, Label, Picture, TSDB};
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::query::Query;
use crate::megabytes::format_megabytes;

/// Loki's default for `tsdb_max_bytes_per_shard`, which is 600 MiB.
const MAX_SHARD_MB: f64 = 600.0 * 1.048_576;
const JARS_PER_ROW: u64 = 16;

/// The settings, in gigabytes, with their megabytes.
const SPLIT_SIZES: [(&str, f64); 8] = [
    ("0.5", 500.0),
    ("0.01", 10.0),
    ("0.1", 100.0),
    ("1", 1e3),
    ("2", 2e3),
    ("4", 4e3),
    ("8", 8e3),
    ("16", 16e3),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum IndexType {
    BoltdbShipper,
    Tsdb,
}

impl IndexType {
    pub(super) fn count_shards(self, split_mb: f64) -> u64 {
        match self {
            Self::BoltdbShipper => 16,
            Self::Tsdb => ((split_mb / MAX_SHARD_MB).ceil() as u64).next_power_of_two(),
        }
    }
}

/// Its answer is the number of shards with TSDB.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "logs", "elapsed"])?;
    let split_mb = query.choice("logs", &SPLIT_SIZES)?;

    let mut picture = Picture::new(width);
    let (shelf_width, jar_height) = (picture.pick(width, (width - 120.0) / 2.0), picture.pick(40.0, 60.0));
    let floor = 2.0 * jar_height + 8.0;
    let old = Shelf { left: picture.pick(0.0, 40.0), floor, width: shelf_width, jar_height };
    let new = Shelf {
        left: picture.pick(0.0, 80.0 + shelf_width),
        floor: picture.pick(2.0 * floor + 68.0, floor),
        ..old
    };
    old.draw(&mut picture, IndexType::BoltdbShipper, split_mb);
    new.draw(&mut picture, IndexType::Tsdb, split_mb);

    let in_week = |index: IndexType| format_count(7 * DAY.len() as u64 * index.count_shards(split_mb));
    let caption = format!(
        "A week of such splits makes {} subqueries with boltdb-shipper, and {} with TSDB.",
        in_week(IndexType::BoltdbShipper),
        in_week(IndexType::Tsdb)
    );
    Ok(picture.finish(new.floor + 56.0, caption, IndexType::Tsdb.count_shards(split_mb)))
}

#[derive(Clone, Copy)]
struct Shelf {
    left: f64,
    floor: f64,
    width: f64,
    jar_height: f64,
}

impl Shelf {
    fn draw(self, picture: &mut Picture, index: IndexType, split_mb: f64) {
        let (name, rule, role) = match index {
            IndexType::BoltdbShipper => ("boltdb-shipper", "always 16", BOLTDB_SHIPPER),
            IndexType::Tsdb => ("TSDB", "as many as it needs", TSDB),
        };
        let count = index.count_shards(split_mb);
        let shard_mb = split_mb / count as f64;
        let level = (self.jar_height * shard_mb / MAX_SHARD_MB).max(1.0);
        let pitch = self.width / JARS_PER_ROW as f64;

        for jar in 0..count {
            let (left, width) = (self.left + (jar % JARS_PER_ROW) as f64 * pitch + 1.0, pitch - 5.0);
            let floor = self.floor - (jar / JARS_PER_ROW) as f64 * (self.jar_height + 5.0);
            let rim = floor - self.jar_height;
            picture.add(Block::new(left, rim, width, self.jar_height, role).rounded(0.0).faded(0.13));
            picture.add(Block::new(left, floor - level, width, level, role).rounded(0.0));
            if level > self.jar_height {
                picture.add(
                    Block::new(left, floor - level, width, level - self.jar_height, Role::Warn).rounded(0.0),
                );
            }
            let outline = [(left, rim), (left, floor), (left + width, floor), (left + width, rim)];
            picture.add_line(&outline, Role::LineStrong, 1.2);
        }
        if index == IndexType::Tsdb && count < 8 {
            let (x, y) = (self.left + count as f64 * pitch + 6.0, self.floor - self.jar_height + 5.0);
            picture.add(Label::new(x, y, "← TSDB’s limit: 600 MB").left_aligned());
        }

        let y = self.floor + 22.0;
        picture.add(Label::strong(self.left, y, format!("{name}: {rule}")).left_aligned());

        let noun = if count == 1 { "subquery" } else { "subqueries" };
        let text = format!("{count} {noun} of {}", format_megabytes(shard_mb));
        let total = Label::strong(self.left, y + 26.0, text).left_aligned().size(if self.width < 300.0 {
            17.0
        } else {
            20.0
        });
        picture.add(if level > self.jar_height { total.role(Role::Warn) } else { total });
    }
}
