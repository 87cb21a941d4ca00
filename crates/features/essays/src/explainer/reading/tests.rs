//! Tests the figures against recordings of a real Loki 3.7.6, which held the same day of logs.

use serde_json::Value;

use super::chunks::{LineFilter, Search, Selector};
use super::day::{Fetch, Quarter};
use super::periods::find_hidden;
use super::shards::IndexType;
use super::workers::Deal;
use crate::explainer::{Explanation, explain};

fn read_cases(recording: &str) -> Vec<Value> {
    let cases: Vec<_> = serde_json::from_str(recording).unwrap();
    assert!(!cases.is_empty());
    cases
}

fn count(case: &Value, field: &str) -> usize {
    case[field].as_u64().unwrap() as usize
}

fn index_type(case: &Value) -> IndexType {
    if case["store"] == "tsdb" { IndexType::Tsdb } else { IndexType::BoltdbShipper }
}

fn split_length(case: &Value) -> Quarter {
    let length = ringside_engine::base::go::duration::parse(case["split"].as_str().unwrap()).unwrap();
    (length.as_secs() / 900) as Quarter
}

fn draw(query: &str) -> Explanation {
    explain(query, 640.0).unwrap()
}

#[test]
fn a_search_downloads_and_finds_what_it_did_in_a_real_loki() {
    for case in read_cases(include_str!("../../../../../../tests/fixtures/read-path/day.json")) {
        let query = case["query"].as_str().unwrap();
        let (selector, word) = query.split_once(" |= ").unzip();
        let selector = match selector.unwrap_or(query) {
            r#"{env="prod"}"# => Selector::Prod,
            r#"{app="mail"}"# => Selector::Mail,
            _ => Selector::Any,
        };
        let filter =
            word.map(|word| if word.contains("order") { LineFilter::Order } else { LineFilter::Timeout });

        let search = Search::new(selector, count(&case, "hours") as Quarter, filter);
        let splits = Fetch::split(&search.streams, &search.fetch.time, split_length(&case));

        let downloads: usize = splits.iter().map(|split| split.chunks.len()).sum();
        assert_eq!(downloads, count(&case, "downloads"), "{case}");
        assert_eq!(
            splits.len() * index_type(&case).count_shards(1.0) as usize,
            count(&case, "shards"),
            "{case}"
        );
        // The recording has a hundredth of the lines and of the limit.
        let found = if filter.is_some() { search.found_count() } else { search.found_count() / 100 };
        assert_eq!(found, count(&case, "found"), "{case}");
        // Loki also unpacks the rest of a block at each edge, and stops early if it has no filter.
        let lines = count(&case, "lines") as f64 / (search.fetch.read_mb * 40.0);
        assert!(lines <= 1.75 && (lines >= 1.0 || filter.is_none()), "{case}");
    }
}

#[test]
fn workers_share_the_subqueries_as_they_did_in_a_real_loki() {
    for case in read_cases(include_str!("../../../../../../tests/fixtures/read-path/workers.json")) {
        let deal = Deal::new(split_length(&case), count(&case, "pods"));
        let busy_count = deal.worker_count().min(deal.subqueries.len());

        assert_eq!(deal.subqueries.len(), count(&case, "subqueries"), "{case}");
        assert_eq!(deal.download_count(), count(&case, "downloads"), "{case}");
        assert!((busy_count - 1..=busy_count).contains(&count(&case, "at_once")), "{case}");
    }
}

#[test]
fn a_split_has_as_many_shards_as_in_a_real_loki() {
    for case in read_cases(include_str!("../../../../../../tests/fixtures/read-path/shards.json")) {
        let shards = index_type(&case).count_shards(case["megabytes"].as_f64().unwrap());
        assert_eq!(shards as usize, count(&case, "shards"), "{case}");
    }
}

#[test]
fn a_date_hides_the_same_logs_as_in_a_real_loki() {
    let mut cases = read_cases(include_str!("../../../../../../tests/fixtures/read-path/periods.json"));
    // The other cases change the date again afterwards, which the figure doesn't show.
    cases.retain(|case| case["written_with"] == case["read_with"]);
    assert!(cases.len() >= 6);

    for case in cases {
        let hidden = find_hidden(2 * count(&case, "read_with") as u32, case["prefix"] == "index_");
        let found: Vec<_> = (0..12).map(|time| if hidden.contains(&time) { 0 } else { 40 }).collect();
        assert_eq!(Value::from(found), case["found"], "{case}");
    }
}

#[test]
fn each_figure_gives_the_numbers_that_its_page_states() {
    for (query, answer) in [
        ("idea=chunks", "384"),
        ("idea=chunks&filter=order", "384"),
        ("idea=chunks&filter=order&labels=mail&hours=5", "13"),
        ("idea=workers&split=6h", "1"),
        ("idea=slow-ingester", "9"),
        ("idea=slow-ingester&ingester=dead", "0"),
        ("idea=slow-ingester&day=yesterday", "0"),
        ("idea=lookup", "4"),
        ("idea=shards&logs=16", "32"),
        ("idea=periods&from=Thu", "12"),
        ("idea=periods&from=Thu&prefix=same", "24"),
        ("idea=periods&from=Fri&prefix=same", "0"),
    ] {
        assert_eq!(draw(query).answer, answer, "{query}");
    }
}

#[test]
fn a_figure_keeps_its_height_and_stays_in_its_width_while_a_control_moves() {
    let variants = [
        ["idea=chunks&filter=none&hours=1", "idea=chunks&labels=all&hours=24"],
        ["idea=workers&pods=2", "idea=workers&split=6h&pods=6"],
        ["idea=slow-ingester", "idea=slow-ingester&ingester=dead&day=yesterday"],
        ["idea=lookup&app=blog", "idea=lookup&app=mail&env=test"],
        ["idea=shards&logs=0.01", "idea=shards&logs=16"],
        ["idea=periods&from=Mon&prefix=same", "idea=periods&from=Sat"],
    ];
    let numbers_after = |svg: &str, attribute: &str| -> Vec<f64> {
        svg.split(attribute).skip(1).map(|rest| rest.split('"').next().unwrap().parse().unwrap()).collect()
    };

    for queries in variants {
        for width in [280.0, 328.0, 560.0, 720.0] {
            let [first, second] = queries.map(|query| explain(query, width).unwrap().svg);
            assert_eq!(numbers_after(&first, " height=\"")[0], numbers_after(&second, " height=\"")[0]);

            let both = first + &second;
            let xs = [numbers_after(&both, " x=\""), numbers_after(&both, " cx=\"")].concat();
            // The first term of a sum has an empty sign before it.
            assert!(xs.iter().all(|x| (-14.0..=width).contains(x)), "{queries:?} at {width}");
        }
    }
}
