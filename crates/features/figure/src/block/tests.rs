use ringside_draw::adaptive_svg::render_adaptive_svg;
use ringside_draw::geometry::Size;

use super::*;
use crate::Figure;
use crate::still::paint_still;

const OURS: &str = "ingesters: 9\nzones: eu-1a, eu-1b, eu-1c\nnames: logs-{zone}-{n}\n";

fn open(text: &str, file: Option<&str>) -> Result<Figure, BlockError> {
    let mut figure = Figure::new(FigureBlock::find_in(text)?.resolve(file)?).unwrap();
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
        ("ingesters: 3\nzones: [a, b", "Line 2", "]"),
        ("ingesters: 6\nzones: a, b# ours", "Line 2", "comment"),
        ("ingesters: 6\nzones: a, b and c", "Line 2", "commas"),
        ("ingesters: 6\nzones: a and b", "Line 2", "commas"),
        ("ingesters: 6\nzones: a & b", "Line 2", "commas"),
        ("ingesters: 6\nzones: a; b; c", "Line 2", "commas"),
        ("ingesters: 6\nzones: 3 zones", "Line 2", "a number"),
        ("ingesters: 6\nzones: Old Hall, New Wing, Cellar", "Line 2", "spaces"),
        ("ingesters: 6\nzones:\n- Old Hall\n- Cellar", "Line 2", "spaces"),
        ("ingesters: 3\n\ndo: scale to 5000", "Line 3", "1,000"),
        ("ingesters: 3\n\ndo: scale ingester to 50000", "Line 3", "1,000"),
        ("ingesters: 3\ndo: {\"scale\": {\"group\": \"ingester\", \"count\": 5000}}", "Line 2", "1,000"),
        ("<!--\n```ringside\ningesters: 3\n```\n-->", "no ringside block", "```ringside"),
        ("> Ours:\n> ```ringside\n> ingesters: none\n> ```", "Line 3", "1,000"),
        ("ingesters: 3\nvolumes: some", "Line 2", "true or false"),
        ("ingesters: 3\n- kill ingester-1", "Line 2", "do:"),
        ("ingesters: 3\ndo: forget ingester-7", "Line 2", "ingester-0"),
        ("ingesters: 3\nobserver: loki-0", "Line 2", "ingester-0"),
        ("t: 1m\nscenario: nope", "Line 2", "healthy-3"),
        ("t: 1m\nspeed: fast", "Line 2", "1000"),
        ("t: 1m\ntheme: drak", "Line 2", "dark"),
        ("# Runbook\n\nThe figure comes here.", "no ringside block", "```ringside"),
        ("```yaml\ningesters: 3\n```", "no ringside block", "```ringside"),
        ("", "no ringside block", "```ringside"),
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
fn a_ring_page_keeps_its_states_and_gets_no_history() {
    let open_with = |states: [&str; 3]| {
        let entry = |index: usize| serde_json::json!({ "id": format!("ingester-{index}"), "state": states[index], "timestamp": 1, "tokens": [index << 30] });
        let page = serde_json::json!({ "shards": ([0, 1, 2].map(entry)) });
        open("t: 5m", Some(&scenario_from_ring_page(&page.to_string()).unwrap())).unwrap()
    };
    let leaving = open_with(["ACTIVE", "LEAVING", "LEAVING"]);
    let dead = open_with(["ACTIVE", "ACTIVE", "UNHEALTHY"]);

    assert!(leaving.narration().contains("LEAVING"), "{}", leaving.narration());
    assert!(ask(&leaving, "queries").starts_with("works"));
    assert!(dead.narration().starts_with("ingester-2 is down."), "{}", dead.narration());
    assert!(dead.caption_with_assumptions("").contains("replication factor 3 and zone awareness off"));
}

#[test]
fn every_view_has_its_own_picture_in_which_names_stay_text() {
    let text = "ingesters: 3\nzones: <b>, &, c\nnames: <b>{n}\ndo: kill <b>1\nwait: 20s";
    let pictures = ["ring", "pods", "copies", "messages", "beliefs", "wave", "lanes", "outage"].map(|view| {
        let size = Size { width: 640.0, height: 400.0 };
        let picture = paint_still(view, &mut open(text, None).unwrap(), size).unwrap();
        let svg = render_adaptive_svg(&picture.scene, picture.size, &picture.title);
        assert!(svg.contains("<text") && !svg.contains("<b>"), "{view}: {svg}");
        svg
    });
    assert_eq!(std::collections::BTreeSet::from(pictures).len(), 8);
}

#[test]
fn a_block_means_the_same_however_its_yaml_and_its_fence_are_typed() {
    let spec_of = |text: &str| FigureBlock::find_in(text).unwrap().resolve(None).unwrap();
    let plain = spec_of("ingesters: 6\nzones: a, b\nvolumes: false\ndo: kill ingester-1\nwait: 5s");
    for text in [
        "# ours\ningesters: 6 # six\nzones: a, b  # as in production\nvolumes: no\ndo: kill ingester-1 # it's gone\nwait: 5 s",
        "---\r\n'ingesters': \"6\"\r\nzones: [\"a\", 'b']\r\nvolumes: False\r\ndo: [kill ingester-1, wait 5s]\r\n",
        "ingesters:\t6\nzones:\n- a\n- b\nvolumes:\u{a0}off\ndo: # then\n  - \"kill ingester-1\"\n\n  - wait: 5s",
        "```ringside title=\"Ours\"\ningesters: 6\nzones: a b\nvolumes: false\ndo: |\n  kill ingester-1\n  wait 5s\n```",
        "  ~~~ {.ringside}\n  ingesters: 6\n  zones: a,b\n  volumes: false\n  do: kill ingester-1; wait 5s\n  ~~~\nt: 1h",
    ] {
        assert_eq!(spec_of(text), plain, "{text}");
    }
}

#[test]
fn a_caption_keeps_its_hashes_colons_and_inner_quotes() {
    for (written, expected) in [
        ("Incident #42: the # of [pods]", "Incident #42: the # of [pods]"),
        ("\"a\" isn't \"b\"  # note", "\"a\" isn't \"b\""),
        ("'it''s # 1' # note", "it's # 1"),
        (">\n  Two\n  lines", "Two lines"),
    ] {
        assert_eq!(
            FigureBlock::parse(&format!("caption: {written}")).unwrap().get("caption").unwrap(),
            expected
        );
    }
}

#[test]
fn a_second_cut_adds_to_the_first_until_the_network_heals() {
    let cuts = "ingesters: 6\ndo: cut ingester-1\ndo: cut ingester-2\n";
    assert_eq!(ask(&open(cuts, None).unwrap(), "rings"), "3");
    assert_eq!(ask(&open(&format!("{cuts}do: heal; cut ingester-3"), None).unwrap(), "rings"), "2");
}

#[test]
fn forget_goes_through_a_pod_that_still_runs() {
    let text =
        "ingesters: 6\ndo: kill ingester-0; kill ingester-1\nwait: 70s\ndo: forget ingester-1\nwait: 30s";
    let figure = open(text, None).unwrap();
    assert_eq!([ask(&figure, "state ingester-1"), ask(&figure, "queries")], ["no entry", "works, no spare"]);
    assert!(figure.narration().contains("marks ingester-0 as UNHEALTHY"), "{}", figure.narration());
}

#[test]
fn a_rollout_without_volumes_and_lost_disks_lose_lines() {
    for (lines, is_lost) in [
        ("do: roll out", false),
        ("volumes: false\ndo: roll out", true),
        ("do: lose the disks of group ingester", true),
    ] {
        let figure = open(&format!("ingesters: 3\n{lines}\nwait: 3m"), None).unwrap();
        assert_eq!(figure.simulation().world.ledger.tally.lines_lost > 0, is_lost, "{lines}");
    }
}

#[test]
fn faults_that_the_ring_does_not_show_are_in_the_story_until_they_end() {
    for (fault, repair, pushes, sentence) in [
        ("fill the disks of group ingester", "free the disks of group ingester", "fails", "have full disks"),
        ("slow down group ingester", "speed up group ingester", "fails", "are slow"),
        ("stop the object store", "start the object store", "works", "The object store is down"),
    ] {
        let text = format!("ingesters: 3\ndo: {fault}\nwait: 20s");
        let figure = open(&text, None).unwrap();
        assert_eq!(ask(&figure, "pushes"), pushes, "{fault}");
        assert!(figure.narration().contains(sentence), "{}", figure.narration());
        let repaired = open(&format!("{text}\ndo: {repair}\nwait: 40s"), None).unwrap();
        assert_eq!(ask(&repaired, "pushes"), "works", "{repair}");
        assert!(!repaired.narration().contains(sentence), "{}", repaired.narration());
    }
}

#[test]
fn a_mistake_in_a_quiz_or_a_log_block_has_its_line() {
    let figure = open("ingesters: 3", None).unwrap();
    for lines in ["ask: rigs", "do: kill loki-0\nask: rings", "- 3 in nowhere: Three"] {
        let result = quiz::Quiz::parse(&format!("Why?\n{lines}\n- 1: One\n- 2: Two"))
            .and_then(|quiz| quiz.check(&figure));
        assert!(matches!(result, Err(BlockError::Line { number: 2, .. })), "{lines}: {result:?}");
    }
    let result = log::LogBlock::parse("ingesters: 3\npod: loki-9").unwrap().select(&figure);
    assert!(matches!(result, Err(BlockError::Line { number: 2, .. })), "{result:?}");
}

#[test]
fn the_messages_view_stays_on_one_pod_of_the_lost_zone() {
    let mut subjects = vec!["logs-eu-1b-0", "logs-eu-1b-1", "logs-eu-1b-2"];
    for wait in [10, 20, 45, 70, 200] {
        let mut figure = open(&format!("{OURS}do: lose zone eu-1b\nwait: {wait}s"), None).unwrap();
        let title = paint_still("messages", &mut figure, Size { width: 800.0, height: 400.0 }).unwrap().title;
        subjects.retain(|pod| title.contains(pod));
        assert!(!subjects.is_empty(), "after {wait} s: {title}");
    }
}
