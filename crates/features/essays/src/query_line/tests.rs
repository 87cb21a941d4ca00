use ringside_engine::base::logfmt_parser::parse_logfmt;
use serde_json::{Map, Value, json};

use super::cause::{Cause, Shares};
use super::stats::{QueryStats, Slowest, Unusable};
use super::{EXAMPLE, explain};

const RECORDED: &str = include_str!("../../../../../tests/fixtures/read-path/causes.json");
const PUBLIC: &str = include_str!("../../../../../tests/fixtures/read-path/public.json");

fn find_slowest(pasted: &str) -> Result<QueryStats, Unusable> {
    Slowest::find(pasted).map(|slowest| slowest.stats)
}

fn line_with(recording: &str, field: &str) -> String {
    let cases: Vec<Value> = serde_json::from_str(recording).unwrap();
    cases
        .iter()
        .filter_map(|case| case["line"].as_str())
        .find(|line| line.contains(field))
        .unwrap()
        .to_owned()
}

fn name_cause(line: &str, worker_count: u32) -> &'static str {
    match find_slowest(line).map(|stats| Cause::of(&stats, &Shares::of(&stats, worker_count))) {
        Ok(Cause::Fast) => "fast",
        Ok(Cause::Ingesters) => "ingesters",
        Ok(Cause::ManyShards | Cause::ManySplits) => "subqueries",
        Ok(Cause::Queue) => "queue",
        Ok(Cause::SmallChunks) => "small chunks",
        Ok(Cause::Store) => "store",
        Ok(Cause::Index) => "index",
        Ok(Cause::Reading) => "reading",
        Ok(Cause::ReadingOrQueue) => "reading or queue",
        Ok(Cause::Unknown) => "unknown",
        Err(Unusable::Subquery) => "subquery",
        Err(_) => "no answer",
    }
}

/// The cause that a case was labelled with, and the rule's answer, wherever the two differ.
fn list_misses(recording: &str) -> Vec<(String, &'static str)> {
    let cases: Vec<Value> = serde_json::from_str(recording).unwrap();
    assert!(!cases.is_empty());
    let answers = cases.iter().filter_map(|case| {
        let answer = name_cause(case["line"].as_str().unwrap(), case["workers"].as_u64().unwrap() as u32);
        Some((case["cause"].as_str()?.to_owned(), answer))
    });
    answers.filter(|(cause, answer)| cause != answer).collect()
}

#[test]
fn the_rule_names_the_arranged_cause_of_all_recorded_queries_but_three() {
    let mut misses = list_misses(RECORDED);
    misses.sort();

    // One query never waited for the slow ingester. The others had more subqueries than there were workers.
    let expected = [("ingesters", "fast"), ("queue", "unknown"), ("queue", "unknown")];
    assert_eq!(misses, expected.map(|(cause, answer)| (cause.to_owned(), answer)));
}

#[test]
fn the_rule_names_the_cause_of_each_public_line() {
    assert_eq!(list_misses(PUBLIC), []);
}

#[test]
fn the_example_had_to_read_too_much() {
    let html = explain(EXAMPLE, 12).into_string();

    assert!(html.starts_with("<h3>It had to read 1\u{a0}GB.</h3>"), "{html}");
    assert!(html.contains("96 subqueries") && html.contains(">68\u{202f}%<"), "{html}");
    assert!(!html.contains("Other queries"), "it only queued behind itself: {html}");
}

#[test]
fn a_line_gets_the_same_answer_in_json_and_inside_wrappers() {
    let line = EXAMPLE.trim();
    let fields = parse_logfmt(line, 1_000).0.into_iter();
    let as_json =
        Value::from(fields.map(|(name, value)| (name.into_owned(), value.into())).collect::<Map<_, _>>());

    for text in [
        as_json.to_string(),
        format!("{as_json:#}\n{as_json:#}\n"),
        format!("{:#}", json!([{ "line": line, "timestamp": "1" }])),
        json!({ "log": as_json.to_string(), "stream": "stderr" }).to_string(),
        json!({ "body": line }).to_string(),
        format!("[pod/loki-read-0/loki] 2027-01-04T12:33:56Z {line}\r\n"),
        format!("\u{feff}\"{}\"", line.replace('"', "\"\"")),
        format!(
            "level=info msg=other\n{}\n{line}\nlevel=info caller=metrics.go",
            line.replace("=11.8", "=1.8")
        ),
    ] {
        assert_eq!(find_slowest(&text), find_slowest(line), "{text}");
    }
}

#[test]
fn the_text_of_a_query_is_never_taken_for_a_field_or_shown() {
    let line = EXAMPLE.replace("order=4711", "<b> component=querier duration=1ms total_bytes=1B");

    assert_eq!(explain(&line, 12).into_string(), explain(EXAMPLE, 12).into_string());
}

#[test]
fn a_line_that_is_cut_anywhere_gets_its_whole_answer_or_none() {
    let whole = find_slowest(EXAMPLE);
    let caller_end = EXAMPLE.find(" component=").unwrap();

    for (end, _) in EXAMPLE.char_indices().filter(|(end, _)| *end >= caller_end) {
        let start = find_slowest(&EXAMPLE[..end]);
        assert!(start == whole || start == Err(Unusable::CutOff), "{start:?} for {}", &EXAMPLE[..end]);

        let rest = find_slowest(&EXAMPLE[end..]);
        assert!(rest == whole || rest.is_err(), "{rest:?} for {}", &EXAMPLE[end..]);
    }
}

#[test]
fn a_line_that_is_wrapped_at_any_width_gets_its_whole_answer_or_none() {
    let public: Vec<Value> = serde_json::from_str(PUBLIC).unwrap();

    for line in public.iter().map(|case| case["line"].as_str().unwrap()).chain([EXAMPLE.trim()]) {
        let (whole, characters) = (name_cause(line, 12), Vec::from_iter(line.chars()));
        for width in 60..250 {
            let wrapped: Vec<_> = characters.chunks(width).map(String::from_iter).collect();
            let answer = name_cause(&wrapped.join("\n"), 12);

            assert!([whole, "no answer"].contains(&answer), "{answer} for {wrapped:#?}");
        }
    }
}

#[test]
fn other_text_gets_a_message_that_says_what_to_paste() {
    for (text, reason) in [
        (" \n", Unusable::Empty),
        ("level=error msg=\"failed to flush\"", Unusable::OtherText),
        (
            "caller=metrics.go:274 component=frontend query_type=labels duration=9s total_bytes=0B",
            Unusable::OtherText,
        ),
        (&"{\"a\":".repeat(100_000), Unusable::OtherText),
        (&EXAMPLE.replace("component=frontend", "component=querier"), Unusable::Subquery),
        (&EXAMPLE.repeat(1_000), Unusable::TooLong),
    ] {
        assert_eq!(find_slowest(text), Err(reason));
        assert!(explain(text, 12).into_string().contains("Paste"), "{reason:?}");
    }
}

#[test]
fn a_long_query_that_queued_behind_another_is_not_blamed_on_reading_alone() {
    let line = line_with(RECORDED, "queue_time=32.29").replace("total_bytes=28MB", "total_bytes=140MB");
    let html = explain(&line, 12).into_string();

    assert!(
        html.starts_with("<h3>It had to read 140\u{a0}MB, or waited behind other queries.</h3>"),
        "{html}"
    );
    assert!(html.contains("32.3\u{a0}s in the queue") && !html.contains("Reading, and the rest"), "{html}");
}

#[test]
fn the_answer_for_several_lines_says_which_query_it_is_about() {
    let faster = EXAMPLE.replace("=11.8", "=1.8");
    let cut_off = format!("{}\n", &EXAMPLE[..400]);

    for (text, note) in [
        (
            [faster.as_str(), "level=info msg=other\n", EXAMPLE, &faster].concat(),
            "query 2 of 3, which is the slowest.",
        ),
        ([cut_off.as_str(), &faster].concat(), "query 2 of 2. One line is cut off"),
        ([faster.as_str(), &cut_off, &cut_off].concat(), "query 1 of 3. 2 lines are cut off"),
    ] {
        let html = explain(&text, 12).into_string();
        assert!(html.contains(note), "{html}");
    }
}

#[test]
fn a_short_line_that_ends_before_its_counts_is_cut_off() {
    let line = line_with(PUBLIC, "splits=2873");
    let start = line.find("total_bytes").unwrap();

    for (end, _) in line.char_indices().filter(|(end, _)| *end >= start) {
        assert_eq!(find_slowest(&line[..end]), Err(Unusable::CutOff), "{}", &line[..end]);
    }
}

#[test]
fn no_bar_blames_reading_for_a_query_that_read_little() {
    let html = explain(&line_with(PUBLIC, "total_bytes=2.9kB"), 12).into_string();

    assert!(html.contains("Everything else") && !html.contains("Reading"), "{html}");
}
