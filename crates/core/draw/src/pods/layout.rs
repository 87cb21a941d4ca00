//! Where the tiles of an area go, and how wires reach them. Columns are jobs, and a tile spans the jobs of its
//! pods. In a narrow picture, the columns become rows.

use ringside_engine::sim::Target;

use super::folded;
use super::parts::PodParts;
use super::picture::RequestKind::{self, Push, Query};
use super::picture::{Mark, PodsPicture, Request, RequestOutcome, Tile, Workload};
use super::shapes::{PILL_HEIGHT, PILL_WIDTH};
use super::wire::Wire;
use crate::geometry::Point;
use crate::ring::Rect;

pub(super) const MIN_WIDE_WIDTH: f64 = 900.0;
pub(super) const MIN_COMPACT_WIDTH: f64 = 600.0;
const GAP: f64 = 8.0;
const GUTTER: f64 = 62.0;
const TILES_ABREAST: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Arrangement {
    /// The client and Grafana are beside the columns.
    Wide,
    /// They are above the columns.
    Compact,
    Rows,
}

/// The sentences below a workload's name, and below an area.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Captions {
    Shown,
    Hidden,
    /// For a picture below a story’s caption, which also stands in for the legend.
    HiddenWithLegend,
}

pub(super) struct Grid {
    pub(super) captions: Captions,
    /// `None` for a picture with every detail.
    pub(super) parts: Option<PodParts>,
    pub(super) arrangement: Arrangement,
    pub(super) width: f64,
    /// The room on each side of the tiles.
    pub(super) margin: f64,
    /// The left and right edges of the distributors, ingesters and queriers.
    pub(super) columns: [[f64; 2]; 3],
    is_split: bool,
    /// Whether the picture also shows where the log lines are.
    pub(super) has_lines: bool,
    card_height: f64,
}

pub(super) struct Place<'p> {
    pub(super) tile: &'p Tile,
    pub(super) target: Target,
    pub(super) frame: Rect,
    /// The frame without the pills.
    pub(super) body: Rect,
}

#[derive(Default)]
pub(super) struct AreaLayout<'p> {
    pub(super) headings: Vec<(&'p Workload, Rect)>,
    pub(super) places: Vec<Place<'p>>,
    /// Workloads that only get a dot for each pod, with the room for the name and the dots.
    pub(super) folded: Vec<(&'p Workload, Rect)>,
    pub(super) bottom: f64,
}

/// The first and last column of a target; `None` if no request passes through it.
fn span(target: Target) -> Option<(usize, usize)> {
    let jobs = [target.has_distributor(), target.has_ingester(), target.has_querier()];
    jobs.iter().position(|has_job| *has_job).zip(jobs.iter().rposition(|has_job| *has_job))
}

pub(super) fn has_pill(target: Target, kind: RequestKind) -> bool {
    target.has_ingester() && kind.is_taken_by(target)
}

impl Grid {
    pub(super) fn new(picture: &PodsPicture, width: f64, has_lines: bool, captions: Captions) -> Self {
        let (arrangement, margin) = match width {
            MIN_WIDE_WIDTH.. => (Arrangement::Wide, ((width - 700.0) / 2.0).max(148.0).round()),
            MIN_COMPACT_WIDTH.. => (Arrangement::Compact, 26.0),
            _ => (Arrangement::Rows, 17.0),
        };
        let workloads = || picture.areas.iter().flat_map(|area| &area.workloads);
        let [first, last] = [0, 2].map(|column| {
            if workloads().any(|workload| span(workload.target) == Some((column, column))) {
                // The piles need the room.
                let share = match (has_lines, column) {
                    (false, _) => 0.32,
                    (true, 0) => 0.29,
                    (true, _) => 0.26,
                };
                ((width - 2.0 * (margin + GUTTER)) * share).round()
            } else {
                PILL_WIDTH + 14.0
            }
        });
        let right = width - margin;
        let columns = [
            [margin, margin + first],
            [margin + first + GUTTER, right - last - GUTTER],
            [right - last, right],
        ];
        let is_split = picture.areas.len() > 1;
        let ingester_workloads = workloads().filter(|workload| workload.target.has_ingester());
        let is_crowded =
            is_split || ingester_workloads.flat_map(|workload| &workload.tiles).count() > TILES_ABREAST;
        Self {
            captions,
            parts: None,
            arrangement,
            width,
            margin,
            columns,
            is_split,
            has_lines,
            card_height: match (has_lines, is_crowded) {
                (true, true) => 88.0,
                (true, false) => 100.0,
                (false, true) => 58.0,
                (false, false) => 70.0,
            },
        }
    }

    pub(super) fn has_rows(&self) -> bool {
        self.arrangement == Arrangement::Rows
    }

    /// Rows have no room for both the query and the log lines.
    fn has_room_for(&self, kind: RequestKind) -> bool {
        kind == Push || !(self.has_rows() && self.has_lines)
    }

    pub(super) fn shows(&self, kind: RequestKind) -> bool {
        self.has_room_for(kind) && self.parts.is_none_or(|parts| parts.has(kind))
    }

    pub(super) fn shows_storage(&self) -> bool {
        self.parts.is_none_or(|parts| parts.storage)
    }

    pub(super) const fn has_details(&self) -> bool {
        self.parts.is_none()
    }

    pub(super) fn inner_width(&self) -> f64 {
        self.width - 2.0 * self.margin
    }

    /// Rows show no query, so in a pane the pods that no push passes make way for the object store.
    pub(super) fn is_below_store(&self, workload: &Workload) -> bool {
        let takes_pushes = workload.target.has_distributor() || workload.target.has_ingester();
        self.has_rows() && self.captions != Captions::Shown && !self.is_split && !takes_pushes
    }

    pub(super) fn lay_out<'p>(&self, workloads: &[&'p Workload], top: f64) -> AreaLayout<'p> {
        let mut layout = AreaLayout { bottom: top, ..AreaLayout::default() };
        let mut column_bottoms = [top; 3];
        let mut others = Vec::new();
        // Workloads that span columns go first, so that the columns below them start level.
        let (spanning, single): (Vec<_>, Vec<_>) = workloads
            .iter()
            .copied()
            .partition(|workload| !self.has_rows() && has_pill(workload.target, Push));
        for workload in spanning.into_iter().chain(single) {
            match span(workload.target) {
                _ if self.has_rows() => self.add_rows(workload, &mut layout),
                Some(span) => self.add_column(workload, span, &mut column_bottoms, &mut layout),
                None => others.push(workload),
            }
        }

        let has_querier_column = self.columns[2][1] - self.columns[2][0] > 1.5 * PILL_WIDTH;
        if !((self.is_split || self.has_lines) && has_querier_column) {
            self.add_bottom_rows(&others, &mut layout);
            return layout;
        }

        let mut below_queriers = AreaLayout::default();
        for workload in &others {
            self.add_column(workload, (2, 2), &mut column_bottoms, &mut below_queriers);
        }
        // Pods that no request passes must not make the picture higher, and so the ingesters smaller.
        if self.has_lines && below_queriers.bottom > layout.bottom + folded::HEIGHT {
            self.add_folded_line(&others, &mut layout);
        } else {
            layout.headings.append(&mut below_queriers.headings);
            layout.places.append(&mut below_queriers.places);
            layout.bottom = layout.bottom.max(below_queriers.bottom);
        }
        layout
    }

    /// Returns the y below it.
    fn add_heading<'p>(
        &self,
        layout: &mut AreaLayout<'p>,
        workload: &'p Workload,
        corner: Point,
        width: f64,
    ) -> f64 {
        let height = if self.captions == Captions::Shown { 48.0 } else { 30.0 };
        layout.headings.push_mut((workload, Rect::new(corner, width, height))).1.to.y
    }

    fn add_column<'p>(
        &self,
        workload: &'p Workload,
        (first, last): (usize, usize),
        bottoms: &mut [f64; 3],
        layout: &mut AreaLayout<'p>,
    ) {
        let target = workload.target;
        let left = self.columns[first][0];
        let width = self.columns[last][1] - left;
        let [body_left, body_right] = self.columns[if target.has_ingester() { 1 } else { first }];
        let top = bottoms[first..=last].iter().copied().fold(0.0, f64::max);
        let mut y = self.add_heading(layout, workload, Point::new(left, top), width);
        for tile in &workload.tiles {
            let height = match tile {
                // Equal heights keep the wires between columns straight.
                Tile::Pod(card) if card.has_pile || span(target).is_some() && !self.has_lines => {
                    self.card_height + card.storage_height()
                }
                _ => tile.height(body_right - body_left, false),
            };
            let body = Rect::new(Point::new(body_left, y), body_right - body_left, height);
            layout.places.push(Place {
                tile,
                target,
                frame: Rect::new(Point::new(left, y), width, height),
                body,
            });
            y += height + GAP;
        }
        bottoms[first..=last].fill(y);
        layout.bottom = layout.bottom.max(y);
    }

    fn add_folded_line<'p>(&self, workloads: &[&'p Workload], layout: &mut AreaLayout<'p>) {
        // Flushed lines pass between the ingesters and the queriers, and cut each line in two.
        let chute = self.columns[1][1];
        let whole_line = [[self.margin, chute - 2.0 * GAP], [chute + GAP, self.width - self.margin]];
        let (mut free, mut top) = (whole_line, layout.bottom - GAP / 2.0);
        for workload in workloads {
            let width = folded::width(workload);
            let part = free.iter().position(|[from, to]| from + width <= *to).unwrap_or_else(|| {
                (free, top) = (whole_line, top + folded::HEIGHT);
                0
            });

            layout.folded.push((workload, Rect::new(Point::new(free[part][0], top), width, folded::HEIGHT)));
            free[part][0] += width + GAP;
        }
        layout.bottom = top + folded::HEIGHT - GAP / 2.0;
    }

    fn add_bottom_rows<'p>(&self, workloads: &[&'p Workload], layout: &mut AreaLayout<'p>) {
        let pitch = (self.inner_width() + 2.0 * GAP) / TILES_ABREAST as f64;
        let width = pitch - 2.0 * GAP;
        let mut top = layout.bottom;
        let mut used_slots = 0;
        for workload in workloads {
            let slots = workload.tiles.len().min(TILES_ABREAST);
            if used_slots + slots > TILES_ABREAST {
                top = layout.bottom;
                used_slots = 0;
            }
            let left = self.margin + used_slots as f64 * pitch;
            let mut y =
                self.add_heading(layout, workload, Point::new(left, top), slots as f64 * pitch - 2.0 * GAP);
            for row in workload.tiles.chunks(TILES_ABREAST) {
                for (index, tile) in row.iter().enumerate() {
                    let frame = Rect::new(
                        Point::new(left + index as f64 * pitch, y),
                        width,
                        tile.height(width, false),
                    );
                    layout.places.push(Place { tile, target: workload.target, frame, body: frame });
                    layout.bottom = layout.bottom.max(frame.to.y + GAP);
                }
                y = layout.bottom;
            }
            used_slots += slots;
        }
    }

    fn add_rows<'p>(&self, workload: &'p Workload, layout: &mut AreaLayout<'p>) {
        let target = workload.target;
        let [above, below] = RequestKind::ALL.map(|kind| match span(target) {
            None => 3.0,
            Some(_) if target.has_ingester() && !self.has_room_for(kind) => 6.0,
            Some(_) if target.has_ingester() && !has_pill(target, kind) => 46.0,
            Some(_) => 22.0,
        });
        let [head, foot] = RequestKind::ALL
            .map(|kind| if has_pill(target, kind) && self.has_room_for(kind) { 84.0 } else { 0.0 });
        let width_for = |count: usize| ((self.inner_width() + 6.0) / count as f64).floor() - 6.0;
        let count = match workload.tiles.len() {
            // A row for one more tile would double the height.
            count if count == TILES_ABREAST + 1 && width_for(count) > PILL_WIDTH => count,
            count => count.clamp(1, TILES_ABREAST),
        };
        let width = width_for(count);
        let is_upright = target.has_ingester() || width < 150.0;
        layout.bottom = self.add_heading(
            layout,
            workload,
            Point::new(self.margin + 2.0, layout.bottom),
            self.inner_width(),
        ) - 4.0;
        for row in workload.tiles.chunks(count) {
            let height = row.iter().map(|tile| tile.height(width, is_upright)).fold(0.0, f64::max);
            for (index, tile) in row.iter().enumerate() {
                let corner = Point::new(self.margin + index as f64 * (width + 6.0), layout.bottom + above);
                let frame = Rect::new(corner, width, head + height + foot);
                layout.places.push(Place {
                    tile,
                    target,
                    frame,
                    body: Rect::new(corner.offset(0.0, head), width, height),
                });
            }
            layout.bottom += above + head + height + foot + below;
        }
    }

    /// The x that is `distance` from the picture's edge on the side of a request's sender.
    pub(super) fn x_on_side(&self, kind: RequestKind, distance: f64) -> f64 {
        if kind == Push { distance } else { self.width - distance }
    }

    /// The point `depth` inside the edge at which a request enters a rectangle.
    pub(super) fn inside(&self, rect: Rect, kind: RequestKind, depth: f64) -> Point {
        // A zone is higher than the card beside it, and a wire between their middles would have a kink.
        let y = rect.from.y + rect.height().min(self.card_height) / 2.0;
        match (self.has_rows(), kind) {
            (false, Push) => Point::new(rect.from.x + depth, y),
            (false, Query) => Point::new(rect.to.x - depth, y),
            (true, Push) => Point::new(rect.center().x, rect.from.y + depth),
            (true, Query) => Point::new(rect.center().x, rect.to.y - depth),
        }
    }

    /// The point at a share of a request's way through a pill.
    pub(super) fn in_pill(&self, place: &Place<'_>, kind: RequestKind, share: f64) -> Point {
        let depth = match (self.has_details(), self.has_rows()) {
            (true, true) => share * PILL_HEIGHT,
            (true, false) => share * PILL_WIDTH,
            // Without its pill, the wire runs through.
            (false, _) => PILL_WIDTH / 4.0,
        };
        self.inside(place.frame, kind, 10.0 + depth)
    }

    /// The wire from a request's sender, at `start`, to a pod that can get it.
    pub(super) fn wire_into(&self, place: &Place<'_>, kind: RequestKind, start: Point) -> Wire {
        let entry = if has_pill(place.target, kind) {
            self.in_pill(place, kind, 0.0)
        } else {
            self.inside(place.frame, kind, -1.0)
        };
        let approach = self.inside(place.frame, kind, if self.has_rows() { -15.0 } else { -9.0 });
        let x = self
            .x_on_side(kind, if self.arrangement == Arrangement::Wide { self.margin - 27.0 } else { 8.0 });
        Wire {
            points: vec![start, Point::new(x, start.y), Point::new(x, approach.y), approach, entry],
            mark: None,
        }
    }

    /// The wires from a request's sender, at `start`, to the pod that gets it, and on to the ingesters.
    pub(super) fn wires(&self, layout: &AreaLayout<'_>, request: &Request, start: Point) -> Vec<Wire> {
        let kind = request.kind;
        let Some(receiver) = layout.receiver(request) else { return Vec::new() };
        let trunk_before =
            |place: &Place<'_>| self.inside(place.body, kind, if self.has_rows() { -40.0 } else { -46.0 });
        let [exit, trunk] = if has_pill(receiver.target, kind) {
            [self.in_pill(receiver, kind, 1.0), trunk_before(receiver)]
        } else {
            let length = if self.has_rows() { receiver.frame.height() } else { receiver.frame.width() };
            [length, length + GUTTER - 46.0].map(|depth| self.inside(receiver.frame, kind, depth))
        };
        let detour = |from: Point, to: Point, distance| {
            [from, to].map(|end| Point::new(self.x_on_side(kind, distance), end.y))
        };

        let mut wires = vec![self.wire_into(receiver, kind, start)];
        if !matches!(request.outcome, RequestOutcome::Succeeded(_) | RequestOutcome::Failed(_)) {
            wires.push(Wire { points: vec![exit, trunk], mark: Some(Mark::Failed) });
            return wires;
        }
        for place in &layout.places {
            let Some(mark) = place.tile.mark(kind) else { continue };
            let fork = trunk_before(place);
            let mut points = vec![exit, trunk];
            if self.has_rows() && (fork.y - trunk.y).abs() > 1.0 {
                points.extend(detour(trunk, fork, 12.0));
            }
            points.extend([
                fork,
                self.inside(
                    place.body,
                    kind,
                    if kind == Push && has_pill(place.target, kind) { 4.0 } else { -1.0 },
                ),
            ]);
            wires.push(Wire { points, mark: Some(mark) });
        }
        wires
    }
}

impl<'p> AreaLayout<'p> {
    pub(super) fn receiver(&self, request: &Request) -> Option<&Place<'p>> {
        let via = request.via?;
        self.places.iter().find(|place| place.tile.cards().any(|card| card.pod == Some(via)))
    }
}
