//! Tests that any CSV cell or JSON string with a level and a message is a log line, whichever tool exported it.

use ringside_doctor::logs::LogReport;
use serde_json::{Value, json};

use crate::pasted::pasted;
use crate::{analyze_in_chunks, analyze_log};

/// Asserts that an export of `plain.log` gives the same answer as that file, in chunks of any size.
#[track_caller]
fn assert_reads_like_plain(export: &str, pod: &str) {
    let answer = |report: &LogReport| (report.verdict, report.headline.clone(), report.totals.warnings);
    let expected = answer(&analyze_log(&pasted("plain.log")));
    for chunk_size in [1, 7, usize::MAX] {
        let report = analyze_in_chunks(&[("log", export.as_bytes())], chunk_size).0;
        assert_eq!(
            (answer(&report), &report.totals.pods[..]),
            (expected.clone(), &[pod.to_owned()][..]),
            "{export}"
        );
    }
}

#[test]
fn exports_of_real_tools_read_like_the_plain_log() {
    for (name, pod) in [("cloudwatch.csv", "log"), ("gcp.json", "loki-0"), ("loki-api.json", "loki-0")] {
        assert_reads_like_plain(&pasted(name), pod);
    }
}

#[test]
fn a_line_is_found_in_any_json_string_with_its_pod_beside_it() {
    let plain = pasted("plain.log");
    let records = |wrap: fn(&str) -> Value| plain.lines().map(wrap).collect::<Vec<_>>();
    let nested = records(|line| json!({"_source": {"any": line, "kubernetes": {"pod": {"name": "loki-0"}}}}));
    let tagged = records(|line| json!({"a": line, "tags": [{"x": "\\"}], "pod_name": "loki-0"}));
    let bare = records(|line| json!({"entry": line}));
    let lines: Vec<_> = plain.lines().collect();
    for document in [
        json!({"hits": {"hits": nested}}),
        json!(tagged),
        json!([{"pod": "loki-0", "rows": bare}]),
        json!([{"lines": lines, "pod": "loki-0"}]),
    ] {
        assert_reads_like_plain(&document.to_string(), "loki-0");
        assert_reads_like_plain(&serde_json::to_string_pretty(&document).unwrap(), "loki-0");
    }
    for records in [nested, tagged] {
        assert_reads_like_plain(
            &records.iter().map(|record| format!("{record}\n")).collect::<String>(),
            "loki-0",
        );
    }
}

#[test]
fn a_document_may_be_huge_cut_off_or_followed_by_plain_lines() {
    let plain = pasted("plain.log");
    let mut values = vec![["1", "level=info msg=\"a routine line\""]; 40_000];
    values.extend(plain.lines().map(|line| ["1", line]));
    let huge = json!({"result": [{"stream": {"pod": "loki-0"}, "values": values}]}).to_string();
    let report = analyze_log(&huge);
    assert_eq!((report.totals.lines, report.totals.warnings), (40_003, 3));
    assert_reads_like_plain(pasted("loki-api.json").trim_end_matches([']', '}']), "loki-0");
    assert_reads_like_plain(&format!("{{\n \"a\": 1\n}}\n{plain}"), "log");
}

#[test]
fn a_line_is_found_in_any_csv_cell_with_its_pod_beside_it() {
    let plain = pasted("plain.log");
    for (header, cells, pod) in [
        ("when,resource.labels.pod_name,Payload\n", "1,loki-0", "loki-0"),
        ("log,PodName,Entry\n", "group,loki-0", "loki-0"),
        ("Time,labels,Line\n", "1,\"{\"\"pod\"\":\"\"loki-0\"\"}\"", "loki-0"),
        ("", "1,x", "log"),
        ("Host,Content\n", "\"\"\"loki-0\"\"\"", "loki-0"),
    ] {
        let rows = plain.lines().map(|line| format!("{cells},\"{}\"\n", line.replace('"', "\"\"")));
        assert_reads_like_plain(&format!("{header}{}", rows.collect::<String>()), pod);
    }
}

#[test]
fn no_line_is_lost_in_an_unusual_or_broken_export() {
    for export in [
        "Time;Text\n1;\"level=error msg=\"\"a b\"\"\"\n2;\"level=error msg=c\"",
        "a,b\n1,level=error msg=a\n2,level=error msg=b",
        r#"{"lines":["level=error msg=a","level=error msg=b"]}"#,
        "{\"tags\":[],\"log\":\"cut o\n{\"log\":\"level=error msg=a\"}\nlevel=error msg=b",
        "Hello, all\nlevel=error msg=a err=\"x, y\"\nlevel=error msg=b",
    ] {
        assert_eq!(analyze_log(export).totals.errors, 2, "{export}");
    }
}

#[test]
fn the_labels_that_logcli_prints_name_the_pod() {
    let expected = analyze_log(&pasted("kubectl.log"));
    let logcli = pasted("logcli.txt");
    for text in [logcli.replace("{pod=", "{app=\"a b\", pod=").replace("\"} ", "\"}   "), logcli] {
        let report = analyze_log(&text);
        assert_eq!((report.verdict, &report.headline), (expected.verdict, &expected.headline));
    }
}
