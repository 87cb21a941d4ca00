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
fn labels_stay_text() {
    for idea in ["hash", "walk"] {
        let labels = crate::base::query::encode([("labels", "{a=\"<b>\"}")]);
        let svg = draw(&format!("idea={idea}&{labels}")).svg;
        assert!(svg.contains("&lt;b&gt;") && !svg.contains("<b>"), "{svg}");
    }
}

#[test]
fn every_idea_is_drawn_at_the_limits_of_its_settings() {
    let all_dead = "ingesters=3&copies=3&dead=0&dead=1&dead=2&dead=7";
    for idea in ["capacity", "hash", "modulo", "growth", "shares", "walk", "zones", "pushes", "queries"] {
        for settings in
            ["ingesters=1&from=8&copies=8", "ingesters=8&from=1&tokens=512&position=4294967295", all_dead]
        {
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
