use super::*;
use crate::draw::adaptive_svg::render_adaptive_svg;
use crate::draw::geometry::Size;
use crate::figure::Figure;
use crate::figure::views::paint_still;

const OURS: &str = "ingesters: 9\nzones: eu-1a, eu-1b, eu-1c\nnames: logs-{zone}-{n}\n";

fn open(text: &str, file: Option<&str>) -> Result<Figure, BlockError> {
    let attributes = parse_block(text)?;
    let attribute = |name: &str| Some(attributes.iter().find(|(key, _)| key == name)?.1.clone());
    let mut figure = Figure::from_spec(resolve_options(&attribute, file)?).unwrap();
    figure.finish_pending_work();
    Ok(figure)
}

fn ask(figure: &Figure, question: &str) -> String {
    figure.evaluate(&question.parse().unwrap()).unwrap()
}

#[test]
fn a_zone_aware_cluster_survives_a_lost_zone_and_another_does_not() {
    let text = format!("{OURS}do: lose zone eu-1b\nwait: 70s\n");
    let figure = open(&format!("# Runbook\r\n\r\n```ringside\r\n{text}```\r\nMore."), None).unwrap();
    assert_eq!(ask(&figure, "state logs-eu-1b-2"), "UNHEALTHY");
    assert_eq!(ask(&figure, "queries"), "works, no spare");
    assert_eq!(ask(&open(&(text + "zone-awareness: false"), None).unwrap(), "queries"), "fails");
}

#[test]
fn a_cut_goes_both_ways() {
    let figure = open("ingesters: 3\ndo: cut ingester-0 from ingester-2", None).unwrap();
    assert_eq!(figure.simulation().world.network.cuts().collect::<Vec<_>>(), [(0, 2), (2, 0)]);
}

#[test]
fn a_mistake_gives_its_line_and_the_choices() {
    for (text, place, choice) in [
        ("ingesters: 3\n\ndo: kil ingester-1", "Line 3", "kill POD"),
        ("ingesters: 3\ndo: kill ingester-7", "Line 2", "ingester-0"),
        ("ingesters: 3\nzones: a b c\ndo: lose zone d", "Line 3", "zones are"),
        ("ingester: 3", "Line 1", "ingesters"),
        ("wait: soon", "Line 1", "1m30s"),
        ("ingesters: 99999999999999999999", "ingesters: 9", "1,000"),
        ("ingesters: 2\nzones: 3", "zones: 3", "2 zones"),
        ("ingesters: 3\nnames: loki", "names: loki", "{n}"),
        ("zones: 3", "zones: 3", "ingesters"),
    ] {
        let error = open(text, None).map(drop).unwrap_err().to_string();
        assert!(error.contains(place) && error.contains(choice), "{error}");
    }
}

#[test]
fn a_ring_page_gives_its_tokens_and_opens_at_the_given_time() {
    let entry = |id: &str, token: u32| serde_json::json!({ "id": id, "state": "ACTIVE", "address": "10.0.0.1:9095", "timestamp": "2026-01-01T00:00:00Z", "tokens": [token] });
    let page = serde_json::json!({ "shards": [entry("a-0", 0), entry("a-1", 1 << 30)] });
    let figure = open("t: 30s", Some(&scenario_from_ring_page(&page.to_string()).unwrap())).unwrap();
    assert!(ask(&figure, "owns a-1").starts_with("25"));
    assert_eq!(figure.now().since(Instant::START).as_secs(), 30);
}

#[test]
fn every_view_has_its_own_picture_in_which_names_stay_text() {
    let text = "ingesters: 3\nzones: <b>, &, c\nnames: <b>{n}\ndo: kill <b>1\nwait: 20s";
    let pictures = ["ring", "messages", "beliefs", "wave", "lanes", "outage"].map(|view| {
        let size = Size { width: 640.0, height: 400.0 };
        let picture = paint_still(view, &mut open(text, None).unwrap(), size).unwrap();
        let svg = render_adaptive_svg(&picture.scene, picture.size, &picture.title);
        assert!(svg.contains("<text") && !svg.contains("<b>"), "{view}: {svg}");
        svg
    });
    assert_eq!(std::collections::BTreeSet::from(pictures).len(), 6);
}
