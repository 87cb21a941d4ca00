use super::*;

fn draw(query: &str) -> Explanation {
    explain(query, 640.0).unwrap()
}

fn count(query: &str) -> usize {
    draw(query).answer.parse().unwrap()
}

#[test]
fn a_new_ingester_moves_most_streams_by_modulo_and_few_on_a_ring() {
    assert!(count("idea=modulo&from=5&ingesters=6") > 40);
    assert!((1..20).contains(&count("idea=growth&from=5&ingesters=6&tokens=128")));
    assert_eq!(count("idea=growth&from=6&ingesters=6"), 0);
}

#[test]
fn zone_awareness_leaves_no_stream_with_two_copies_in_a_zone() {
    assert!(count("idea=zones&copies=3&tokens=4") > 0);
    assert_eq!(count("idea=zones&copies=3&tokens=4&zone_awareness=on"), 0);
}

#[test]
fn the_second_dead_ingester_stops_queries() {
    assert!(!draw("idea=queries&copies=3&dead=1").has_failures);
    assert!(draw("idea=queries&copies=3&dead=1&dead=4").has_failures);
}

#[test]
fn a_line_can_only_go_missing_when_the_query_fails() {
    let mut hole_count = 0;
    for (first, second) in (0..6).flat_map(|first| (first..6).map(move |second| (first, second))) {
        let lines = draw(&format!("idea=lines&copies=3&tokens=4&dead={first}&dead={second}"));
        assert_eq!(lines.has_failures, first != second);
        let has_hole = lines.svg.contains(">missing<");
        assert!(lines.has_failures || !has_hole);
        hole_count += usize::from(has_hole);
    }
    assert_eq!(hole_count, 3, "one for each pair of the stream’s three ingesters");
}

#[test]
fn the_line_stays_in_the_picture_while_it_bends() {
    for percent in 0..=100 {
        let svg = explain(&format!("idea=bend&bend={percent}"), 320.0).unwrap().svg;
        let centers = svg.split(" cx=\"").skip(1).chain(svg.split(" cy=\"").skip(1));
        let mut centers = centers.map(|rest| rest.split('"').next().unwrap().parse::<f64>().unwrap());
        assert!(centers.all(|center| (9.0..=311.0).contains(&center)), "{percent}");
    }
}

#[test]
fn labels_stay_text() {
    for idea in ["hash", "bend", "walk"] {
        let labels = ringside_engine::base::query::encode([("labels", "{a=\"<b>\"}")]);
        let svg = draw(&format!("idea={idea}&{labels}")).svg;
        assert!(svg.contains("&lt;b&gt;") && !svg.contains("<b>"), "{svg}");
    }
}

#[test]
fn every_idea_is_drawn_at_the_limits_of_its_settings() {
    let all_dead = "ingesters=3&copies=3&dead=0&dead=1&dead=2&dead=7";
    for idea in "capacity hash modulo bend growth shares walk zones pushes queries lines".split(' ') {
        for settings in [
            "ingesters=1&from=8&copies=8&bend=0",
            "ingesters=8&from=1&tokens=512&position=4294967295",
            all_dead,
        ] {
            for width in [0.0, 350.0, 5_000.0] {
                let svg = explain(&format!("idea={idea}&{settings}"), width).unwrap().svg;
                assert!(!svg.contains("NaN") && !svg.contains("inf"), "{idea} {settings} {width}");
            }
        }
    }
}

#[test]
fn an_invalid_setting_is_named() {
    assert_eq!(explain("colour=red", 640.0), Err(SettingsError::Unknown("colour".into())));
    let too_many = SettingsError::Value { name: "ingesters".into(), value: "9".into() };
    assert_eq!(explain("ingesters=9", 640.0), Err(too_many));
}
