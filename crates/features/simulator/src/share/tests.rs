//! Tests for writing and parsing links and files.

use std::time::Duration;

use proptest::prelude::*;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::{catalog, swarm};

use super::*;

fn built_in_permalink() -> RunLink {
    let scenario = Scenario { seed: 7, ..catalog::find("final-sleep").unwrap() };
    RunLink {
        at: Instant::START + Duration::from_millis(42_180),
        picture: "mesh".into(),
        observer: Some("loki-2".into()),
        fingerprint: Some(0x0123_4567_89ab_cdef),
        ..RunLink::new(scenario)
    }
}

#[test]
fn a_built_in_scenario_gives_a_readable_link() {
    let permalink = built_in_permalink();
    let link = permalink.to_query_string().unwrap();
    assert_eq!(link, "scenario=final-sleep&seed=7&t=42.18s&view=mesh&observer=loki-2&fp=0123456789abcdef");
    assert_eq!(RunLink::from_query_string(&link), Ok(Some(permalink)));
    let name_only = RunLink::from_query_string("scenario=final-sleep").unwrap().unwrap();
    assert_eq!(name_only, RunLink::new(catalog::find("final-sleep").unwrap()));
}

#[test]
fn a_modified_scenario_is_embedded_in_the_link() {
    let mut permalink = built_in_permalink();
    permalink.scenario.options.memberlist.cluster_label = "prod µ&=".into();
    permalink.second = Some("a&b=c#d %".into());
    permalink.selected = Some("ü".into());
    permalink.at = Instant::from_nanos(1_500);
    let link = permalink.to_query_string().unwrap();
    assert!(link.starts_with("s=") && link.contains("&t=1.5us&"), "{link}");
    assert!(link.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'"' && byte != b'#'), "{link}");
    assert!(link.len() < 1_500, "{}", link.len());
    assert_eq!(RunLink::from_query_string(&link), Ok(Some(permalink)));
}

#[test]
fn a_link_without_a_scenario_is_none_and_unknown_parameters_are_ignored() {
    assert_eq!(RunLink::from_query_string(""), Ok(None));
    assert_eq!(RunLink::from_query_string("utm_source=%zz&t=never&&"), Ok(None));
    let link = "scenario=final-sleep&utm_source=%zz&seed=3&seed=9";
    assert_eq!(RunLink::from_query_string(link).unwrap().unwrap().scenario.seed, 9);
}

#[test]
fn the_instant_can_be_removed_from_a_link() {
    let link = built_in_permalink().to_query_string().unwrap();
    assert!(RunLink::has_instant(&link));
    let without_instant = RunLink::without_instant(&link);
    assert_eq!(without_instant, "scenario=final-sleep&seed=7&view=mesh&observer=loki-2&fp=0123456789abcdef");
    assert!(!RunLink::has_instant(&without_instant));
}

#[test]
fn invalid_links_give_specific_errors() {
    let error = |link: &str| RunLink::from_query_string(link).unwrap_err().to_string();
    assert!(error("scenario=nope").starts_with("there is no scenario \"nope\"; there are healthy-3, "));
    assert_eq!(
        error("scenario=final-sleep&t=soon"),
        "t: \"soon\" is not allowed; expected a duration such as 42.18s or 1m0s"
    );
    assert!(error("scenario=final-sleep&seed=-1").starts_with("seed: \"-1\""));
    assert!(error("scenario=final-sleep&fp=12").contains("16 hexadecimal digits"));
    assert!(error("scenario=final-sleep&fp=+123456789abcdef").contains("16 hexadecimal digits"));
    assert!(error("scenario=final-sleep&view=%e4").contains("view is damaged"));
    assert!(
        error(&format!("scenario=final-sleep&view={}", "x".repeat(301))).contains("view is too long: 301")
    );
    assert!(error(&"x".repeat(200_001)).contains("the link is too long"));
    assert!(error("s=AAAA").contains("damaged"));
    let packed = pack(r#"{"name":"x","until":"1m","options":{"replication_factor":0}}"#);
    assert!(error(&format!("s={packed}")).starts_with("options.replication_factor: 0 is not allowed"));
    assert!(error(&format!("s={}", pack("[]"))).starts_with("scenario: "));
    let deeply_nested = "[".repeat(100_000);
    assert!(error(&format!("s={}", pack(&deeply_nested))).contains("invalid type"));
    assert!(RunLink::from_file(&deeply_nested).unwrap_err().to_string().contains("recursion limit"));
}

#[test]
fn trailing_punctuation_after_a_link_is_ignored() {
    let mut modified = built_in_permalink();
    modified.scenario.options.replication_factor = 1;
    let ending_with_instant = |permalink: RunLink| RunLink {
        fingerprint: None,
        observer: None,
        picture: String::new(),
        ..permalink
    };
    for permalink in [built_in_permalink(), modified, ending_with_instant(built_in_permalink())] {
        let link = permalink.to_query_string().unwrap();
        for punctuation in [".", ")", "),", ">.", "%22", "%E2%80%9D", "**"] {
            assert_eq!(
                RunLink::from_query_string(&format!("{link}{punctuation}")),
                Ok(Some(permalink.clone())),
                "{punctuation}"
            );
        }
    }
}

#[test]
fn damaged_links_are_reported_and_links_without_a_checksum_still_open() {
    // Older links have no checksum after the deflated text.
    let pack_without_checksum = |text: &str| {
        use base64::Engine as _;
        let packed = base64::prelude::BASE64_URL_SAFE_NO_PAD.decode(pack(text)).unwrap();
        base64::prelude::BASE64_URL_SAFE_NO_PAD.encode(&packed[..packed.len() - 4])
    };
    let scenario = Scenario { seed: 7, ..catalog::find("second-ghost").unwrap() };
    let text = scenario.to_json();
    assert_eq!(
        RunLink::from_query_string(&format!("s={}", pack_without_checksum(&text))),
        Ok(Some(RunLink::new(scenario)))
    );
    for damaged in [
        format!("s={}", pack_without_checksum(&text.replacen("\"kill\"", "\"killcu0s\"", 1))),
        "scenario=final-sleep&fp=0123456789abcde".to_owned(),
    ] {
        let error = RunLink::from_query_string(&damaged).unwrap_err().to_string();
        assert!(error.contains("damaged") && error.ends_with("copy the whole link again"), "{error}");
        assert!(!error.contains("killcu0s"), "{error}");
    }
}

#[test]
fn a_scenario_too_long_for_a_link_fits_a_file() {
    let mut permalink = built_in_permalink();
    let scramble = |number: u64| number.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    permalink.scenario.watch = (0..800).map(|number| format!("{:x}", scramble(number))).collect();
    let error = permalink.to_query_string().unwrap_err();
    assert!(error.length > MAX_LINK_BYTES && error.to_string().contains("save a file"), "{error}");
    assert_eq!(RunLink::from_file(&permalink.to_file()), Ok(permalink));
}

#[test]
fn a_file_round_trips_and_a_bare_scenario_also_opens() {
    let permalink = RunLink { second: Some("beliefs".into()), ..built_in_permalink() };
    let text = permalink.to_file();
    assert!(text.contains("\n  \"at\": \"42.18s\","), "{text}");
    assert_eq!(RunLink::from_file(&text), Ok(permalink.clone()));
    assert_eq!(RunLink::from_file(&permalink.scenario.to_json()), Ok(RunLink::new(permalink.scenario)));
}

#[test]
fn invalid_files_give_specific_errors() {
    let error = |text: &str| RunLink::from_file(text).unwrap_err().to_string();
    assert!(error("{").starts_with("file: EOF while parsing"), "{}", error("{"));
    assert!(error("[]").starts_with("scenario: "));
    assert!(
        error(r#"{"ringside": 3}"#).starts_with("the file has version 3, but this Ringside reads versions 1")
    );
    for version in [r#""2""#, r#""v1""#, "2.0", "0", "null", "[1]"] {
        let error = error(&format!(r#"{{"ringside": {version}, "name": "quiet", "until": "30s"}}"#));
        assert!(error.starts_with("ringside: ") && error.contains("must be the number"), "{error}");
    }
    assert!(error(r#"{"ringside": 1, "at": "1s"}"#).starts_with("file: missing field `scenario`"));
    assert!(error(r#"{"ringside": 1, "at": 1}"#).starts_with("at: "));
    assert!(error(r#"{"ringside": 1, "at": "now", "scenario": {}}"#).starts_with("at: \"now\""));
    let scenario = r#"{"ringside": 1, "at": "1s", "scenario": {"name": "x", "until": 5}}"#;
    assert!(error(scenario).starts_with("until: "));
}

proptest! {
    #[test]
    fn parsing_arbitrary_text_never_panics(text in "\\PC{0,200}", tail in "[-_A-Za-z0-9%&=+]{0,200}") {
        let _ = RunLink::from_query_string(&text);
        let _ = RunLink::from_query_string(&format!("s={tail}"));
        let _ = RunLink::from_query_string(&format!("scenario=final-sleep&{tail}"));
        let _ = RunLink::from_file(&text);
        let _ = RunLink::from_file(&format!("{{\"ringside\": 1, {text}"));
    }

    #[test]
    fn unpacking_arbitrary_bytes_never_panics(bytes in prop::collection::vec(any::<u8>(), 0..300)) {
        use base64::Engine as _;
        let packed = base64::prelude::BASE64_URL_SAFE_NO_PAD.encode(bytes);
        let _ = RunLink::from_query_string(&format!("s={packed}"));
    }

    #[test]
    fn any_permalink_round_trips_as_a_link_and_as_a_file(
        seed in 0..100_000u64,
        nanos in any::<u64>(),
        names in prop::collection::vec(prop::option::of("\\PC{0,20}"), 5),
        picture in "\\PC{0,20}",
        fingerprint in any::<Option<u64>>(),
    ) {
        let permalink = RunLink {
            at: Instant::from_nanos(nanos >> 1),
            picture,
            second: names[0].clone(),
            observer: names[1].clone(),
            selected: names[2].clone(),
            follow: names[3].clone(),
            stream: names[4].clone(),
            fingerprint,
            ..RunLink::new(swarm::generate_scenario(seed))
        };
        prop_assert_eq!(RunLink::from_file(&permalink.to_file()), Ok(permalink.clone()));
        prop_assert_eq!(RunLink::from_query_string(&permalink.to_query_string().unwrap()), Ok(Some(permalink)));
    }
}

#[test]
fn links_and_files_keep_a_dragged_stream() {
    let dragged = RunLink { position: Some(u32::MAX), ..built_in_permalink() };

    assert_eq!(RunLink::from_query_string(&dragged.to_query_string().unwrap()).unwrap().unwrap(), dragged);
    assert_eq!(RunLink::from_file(&dragged.to_file()).unwrap(), dragged);
}
