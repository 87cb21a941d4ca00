//! Chooses the few rows of the short picture.

use ringside_engine::base::sort;

use crate::pods::picture::{Area, PodCard, PodsPicture, RequestKind, Tile};

const MAX_ROWS: usize = 4;

pub(super) struct Row<'p> {
    pub(super) area: &'p Area,
    /// Whether the row above belongs to another area.
    pub(super) begins_area: bool,
    pub(super) tile: Tile,
}

pub(super) fn has_ingesters(area: &Area) -> bool {
    area.workloads.iter().any(|workload| workload.target.has_ingester())
}

/// An area without ingesters still needs a row, or its cut wouldn't show.
fn list_tiles(area: &Area) -> impl Iterator<Item = &Tile> {
    let shows_all = !has_ingesters(area);
    let workloads = area.workloads.iter().filter(move |workload| shows_all || workload.target.has_ingester());
    workloads.flat_map(|workload| &workload.tiles)
}

pub(super) fn choose_rows(picture: &PodsPicture) -> Vec<Row<'_>> {
    let mut candidates = Vec::new();
    for (index, area) in picture.areas.iter().enumerate() {
        let mut tiles: Vec<_> = list_tiles(area).collect();
        sort::by_key(&mut tiles, |tile| rank(tile));
        // Each area keeps its first tile.
        candidates.extend(
            tiles.into_iter().enumerate().map(|(place, tile)| ((place > 0, rank(tile)), index, tile)),
        );
    }
    if candidates.len() > MAX_ROWS {
        sort::by_key(&mut candidates, |(rank, ..)| *rank);
        candidates.truncate(MAX_ROWS - 1);
    }

    let mut rows = Vec::new();
    for (index, area) in picture.areas.iter().enumerate() {
        let is_kept = |tile: &&Tile| {
            !matches!(tile, Tile::Folded(_))
                && candidates.iter().any(|(_, own, kept)| *own == index && kept == tile)
        };
        let (kept, others): (Vec<_>, Vec<_>) = list_tiles(area).partition(is_kept);
        let rest: Vec<_> = others.into_iter().flat_map(Tile::cards).cloned().collect();
        let tiles = kept.into_iter().cloned().chain((!rest.is_empty()).then_some(Tile::Folded(rest)));
        rows.extend(tiles.enumerate().map(|(place, tile)| Row {
            area,
            begins_area: index > 0 && place == 0,
            tile,
        }));
    }
    rows
}

/// Troubled pods come first, and then those that get the push.
fn rank(tile: &Tile) -> [bool; 3] {
    [
        matches!(tile, Tile::Folded(_)),
        !tile.cards().any(PodCard::is_troubled),
        tile.mark(RequestKind::Push).is_none(),
    ]
}
