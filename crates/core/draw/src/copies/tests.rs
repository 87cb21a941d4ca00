use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::Scenario;
use ringside_engine::sim::lines::{LineAccount, LineState, LineWatcher};
use serde_json::json;

use super::grid::{COLUMN_COUNT, Cell};
use super::streams::Stream;
use super::view::{CopiesPicture, StreamChoice};
use crate::geometry::Size;
use crate::ring::RingView;
use crate::scene::Scene;

/// Three ingesters are killed at 10 s, and forgotten at 20 s.
fn picture_at(ingester_count: usize, seconds: u64) -> CopiesPicture {
    let steps = ["loki-1", "loki-2", "loki-3"].map(|pod| {
        [
            json!({ "at": "10s", "do": { "kill": { "pod": pod } } }),
            json!({ "at": "20s", "do": { "forget": { "via": "loki-0", "id": pod } } }),
        ]
    });
    let options = json!({ "groups": [{ "count": ingester_count }], "settled": true, "deployment": { "restart_backoff": "0s" } });
    let spec = json!({ "name": "test", "until": "1m", "options": options, "steps": steps.concat() });
    let mut simulation = Scenario::from_value(&spec).unwrap().start().unwrap();
    simulation.run_until(Instant::START + Duration::from_secs(seconds));
    let labels = Labels::parse("{app=\"api\"}").unwrap();
    let stream = Stream::new(&LineAccount::new(&simulation), &labels);
    CopiesPicture::new(
        &simulation,
        &mut LineWatcher::default(),
        StreamChoice::Worst(stream),
        &RingView::default(),
    )
}

#[test]
fn the_picture_opens_on_the_worst_stream_however_rare_it_is() {
    assert_eq!(picture_at(6, 5).stream.name, "{app=\"api\"}");
    for ingester_count in [6, 16] {
        let CopiesPicture { copies, groups, .. } = picture_at(ingester_count, 30);
        assert_eq!(copies.lines.len(), COLUMN_COUNT);
        assert!(copies.count(LineState::Hidden) > 0 && copies.count_cells(Cell::Resent) > 0);
        assert_eq!(copies.count(LineState::Hidden), copies.count_cells(Cell::Wal));
        assert_eq!(groups.iter().map(|group| group.streams.len()).sum::<usize>(), 100);
    }
}

#[test]
fn the_text_alternative_has_every_row_and_the_answer() {
    let failing = picture_at(6, 15).describe();
    assert!(failing.contains("Client (retrying)") && failing.contains("The query fails."), "{failing}");
    let forgotten = picture_at(6, 30).describe();
    for part in
        ["loki-2 (down, not in the ring): 16 only on its disk", "returns 8 of 24 lines", "always have a gap"]
    {
        assert!(forgotten.contains(part), "{part}: {forgotten}");
    }
}

#[test]
fn every_shape_stays_inside_the_picture_at_any_width() {
    let picture = picture_at(6, 30);
    for width in [0.0, 320.0, 619.0, 620.0, 5_000.0] {
        let mut scene = Scene::default();
        let (size, _) = picture.paint(Size { width, height: 400.0 }, &mut scene);
        let mut points =
            scene.layers().flat_map(|layer| &layer.points).chain(scene.labels().map(|(label, _)| &label.at));
        assert!(points.all(|point| size.contains(*point, 0.5)), "{width}");
    }
}
