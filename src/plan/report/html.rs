//! The answer as a page shows it: HTML for each of its parts. The built page holds an example, and the worker sends the
//! parts of every other answer, so that both look alike.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::base::text::capital;
use crate::draw::svg::escaped;

/// The HTML of each part of the page, by the ID of the element that holds it. `site` is the address that copied texts link to.
pub(crate) fn parts(answer: &Value, site: &str) -> Value {
    let found = [
        advice(&answer["fix"], &answer["order"]),
        rollout(&answer["rollout"]),
        table(answer),
        decisions(&answer["files"]),
        unknown(&answer["unknown"]),
        copies(answer, site),
    ];
    json!({
        "headline": text(&answer["headline"]),
        "reason": text(&answer["reason"]),
        "old-what": text(&answer["files"][0]["what"]),
        "new-what": changed(&answer["files"]),
        "changes": changes(&answer["files"]),
        "assumed": assumed(&answer["assumed"]),
        "found": found.concat(),
    })
}

/// A text of the answer; it may have come from a file.
fn text(value: &Value) -> String {
    escaped(value.as_str().unwrap_or_default())
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// What the second file is: its cluster if that is another one, or else how much differs.
fn changed(files: &Value) -> String {
    let [old, new] = list(files) else { return String::new() };
    if old["what"] != new["what"] {
        return text(&new["what"]);
    }
    match list(&new["changes"]).len() {
        0 => "no change".into(),
        1 => "1 change".into(),
        count => format!("{count} changes"),
    }
}

fn changes(files: &Value) -> String {
    let [_, new] = list(files) else { return String::new() };
    let change = |change: &Value| {
        let (key, was, is) = (text(&change["key"]), text(&change["was"]), text(&change["is"]));
        let words = match (change["was"].is_null(), change["is"].is_null()) {
            (false, false) if was == is => format!("{key} <span>changed</span>"),
            (false, false) => format!("{key}: {is} <span>(was {was})</span>"),
            (true, false) => format!("{key}: {is} <span>(new)</span>"),
            (_, true) => format!("{key} <span>removed (was {was})</span>"),
        };
        format!("<li>{}</li>", to_line(&change["line"], &words, ""))
    };
    list(&new["changes"]).iter().map(change).collect()
}

/// What makes the cluster of a single file what it is.
fn decisions(files: &Value) -> String {
    let [file] = list(files) else { return String::new() };
    let decision = |value: &Value| {
        let from = value["line"].as_u64().map_or_else(|| "default".to_owned(), |line| format!("line {line}"));
        format!(
            "<tr><th scope=\"row\"><code>{}</code></th><td><code>{}</code></td><td>{}</td></tr>",
            text(&value["key"]),
            text(&value["is"]),
            to_line(&value["line"], &from, "")
        )
    };
    let rows = list(&file["changes"]).iter().map(decision).collect::<String>();
    if rows.is_empty() {
        rows
    } else {
        format!(
            "<table class=\"decisions\"><caption>What makes the cluster</caption><tbody>{rows}</tbody></table>"
        )
    }
}

/// A button that shows a line of the new file, or only the words if no line is known.
fn to_line(line: &Value, words: &str, title: &str) -> String {
    match line.as_u64() {
        Some(line) => {
            format!("<button type=\"button\" class=\"line\" value=\"{line}\"{title}>{words}</button>")
        }
        None => words.to_owned(),
    }
}

/// The lines that fix it, and the steps in their order.
fn advice(fix: &Value, order: &Value) -> String {
    let steps = list(order).iter().map(|step| format!("<li>{}</li>", text(step))).collect::<String>();
    let steps = if steps.is_empty() { steps } else { format!("<ol>{steps}</ol>") };
    if fix.is_null() {
        return if steps.is_empty() {
            steps
        } else {
            format!("<section class=\"fix\"><h2>What to do, in this order</h2>{steps}</section>")
        };
    }
    let lines = Vec::from_iter(list(&fix["lines"]).iter().map(text)).join("\n");
    format!(
        "<section class=\"fix\"><h2>{}</h2><pre tabindex=\"0\"><code>{lines}</code></pre>{steps}{}</section>",
        text(&fix["headline"]),
        copy("patch", "Copy the patch", &text(&fix["patch"])),
    )
}

/// A button that copies its value, which is HTML already.
fn copy(what: &str, words: &str, value: &str) -> String {
    format!("<button type=\"button\" class=\"copy\" id=\"copy-{what}\" value=\"{value}\">{words}</button>")
}

/// Seconds as a stopwatch shows them.
fn watch(seconds: f64) -> String {
    let seconds = seconds.round() as u64;
    match seconds / 3600 {
        0 => format!("{}:{:02}", seconds / 60, seconds % 60),
        hours => format!("{hours}:{:02}:{:02}", seconds / 60 % 60, seconds % 60),
    }
}

/// What fails when, on a bar for each kind of request that lasts as long as the rollout.
fn rollout(rollout: &Value) -> String {
    let Some(whole) = rollout["seconds"].as_f64().filter(|seconds| *seconds > 0.0) else {
        return String::new();
    };
    let mut lanes = String::new();
    for what in ["queries", "pushes"] {
        let failing = Vec::from_iter(list(&rollout["failing"]).iter().filter(|one| one["what"] == what));
        if !failing.is_empty() {
            let words = format!("<p class=\"bad\">{}</p>", failing_words(what, &failing));
            lanes += &(words + &bar(whole, &failing));
        }
    }
    if lanes.is_empty() {
        lanes = format!("<p>Nothing fails during the rollout.</p>{}", bar(whole, &[]));
    }
    format!(
        "<div class=\"rollout\">{lanes}<p class=\"ends\"><span>0:00</span><span>{}</span></p></div>",
        watch(whole)
    )
}

/// Its width is that of the page, so places on it are in percent.
fn bar(whole: f64, failing: &[&Value]) -> String {
    let mut bar =
        "<svg width=\"100%\" height=\"12\" aria-hidden=\"true\"><rect width=\"100%\" height=\"12\" rx=\"3\" fill=\"var(--line)\"/>"
            .to_owned();
    for one in failing {
        let percent = |name: &str| one[name].as_f64().unwrap_or_default().clamp(0.0, whole) / whole * 100.0;
        // A second of an hour must be seen as well.
        let width = (percent("to") - percent("from")).max(0.6);
        let from = percent("from").min(100.0 - width);
        let _ = write!(
            bar,
            "<rect x=\"{from:.2}%\" width=\"{width:.2}%\" height=\"12\" rx=\"3\" fill=\"var(--bad)\"/>"
        );
    }
    bar + "</svg>"
}

/// When one kind of requests fails, in words. The table says how many of them.
fn failing_words(what: &str, failing: &[&Value]) -> String {
    let number = |one: &Value, name: &str| one[name].as_f64().unwrap_or_default();
    let seconds = failing.iter().map(|one| number(one, "to") - number(one, "from")).sum::<f64>().round();
    let what = capital(what);
    match failing.len() {
        1 => format!("{what} fail for {seconds}\u{a0}s."),
        times => format!("{what} fail {times} times, {seconds}\u{a0}s in all."),
    }
}

fn table(answer: &Value) -> String {
    let is_empty = |row: &Value| row["now"].is_null() && row["after"].is_null();
    // What is still simulated has its row already.
    let is_first = answer["is_first"] == true;
    let rows = Vec::from_iter(list(&answer["rows"]).iter().filter(|row| is_first || !is_empty(row)));
    if rows.is_empty() {
        return String::new();
    }
    // A single file has no change.
    let columns = ["now", "after"].map(|name| (name, rows.iter().any(|row| !text(&row[name]).is_empty())));
    let columns = Vec::from_iter(columns.into_iter().filter(|(_, is_used)| *is_used).map(|(name, _)| name));
    let is_single = list(&answer["files"]).len() == 1;
    let head = |name: &&str| format!("<th scope=\"col\">{}</th>", if is_single { "now" } else { name });
    let heads = columns.iter().map(head).collect::<String>();
    let row = |row: &&Value| {
        let nothing = if is_first && is_empty(row) { "\u{2026}" } else { "\u{2013}" };
        let cell = |name: &&str| {
            let class = match *name {
                "now" => "",
                _ if row["is_worse"] == true => " class=\"bad\"",
                _ if row["now"] == row["after"] => " class=\"same\"",
                _ => "",
            };
            let value = Some(text(&row[*name])).filter(|value| !value.is_empty());
            format!("<td{class}>{}</td>", value.unwrap_or_else(|| nothing.into()))
        };
        format!(
            "<tr><th scope=\"row\">{}</th>{}<td>{}</td></tr>",
            text(&row["what"]),
            columns.iter().map(cell).collect::<String>(),
            source(row)
        )
    };
    format!(
        "<table><thead><tr><td></td>{heads}<td></td></tr></thead><tbody>{}</tbody></table>",
        rows.iter().map(row).collect::<String>()
    )
}

/// Where a row comes from: the line that decides it, and the run that shows it.
fn source(row: &Value) -> String {
    let because = text(&row["because"]);
    let line = match row["line"].as_u64() {
        Some(line) => to_line(&row["line"], &format!("line {line}"), &format!(" title=\"{because}\"")),
        // The key of a setting is too long for a column.
        None if because.ends_with("default") => format!("<span title=\"{because}\">default</span>"),
        None => because,
    };
    let watch = row["watch"].as_str().map(|query| {
        format!(
            "<a href=\"../#/simulate?{}\" aria-label=\"watch: {}\">watch</a>",
            escaped(query),
            text(&row["what"])
        )
    });
    let parts = [Some(line).filter(|line| !line.is_empty()), watch];
    Vec::from_iter(parts.into_iter().flatten()).join(" \u{b7} ")
}

/// Values that can be changed in place, then what else was assumed.
fn assumed(assumed: &Value) -> String {
    let (knobs, others): (Vec<_>, Vec<_>) = list(assumed).iter().partition(|one| one["key"].is_string());
    let knob = |one: &&Value| {
        let (value, label) = (text(&one["value"]), text(&one["label"]));
        let field = format!(
            "<input name=\"{0}\" id=\"assume-{0}\" value=\"{value}\" size=\"{1}\" placeholder=\"?\" autocomplete=\"off\">",
            text(&one["key"]),
            value.chars().count().max(1),
        );
        // 30 seconds, but release 18.11.0.
        let is_number = value.chars().all(|c| c.is_ascii_digit());
        let words = if is_number { format!("{field} {label}") } else { format!("{label} {field}") };
        format!("<label>{words}</label>")
    };
    let knobs = Vec::from_iter(knobs.iter().map(knob)).join(", ");
    let others = others.iter().map(|one| text(&one["label"]));
    let knobs = Some(knobs).filter(|knobs| !knobs.is_empty()).map(|knobs| format!("{knobs}."));
    let all = Vec::from_iter(knobs.into_iter().chain(others)).join(" ");
    if all.is_empty() { all } else { format!("Assumed: {all}") }
}

fn unknown(unknown: &Value) -> String {
    let all = Vec::from_iter(list(unknown).iter().map(text)).join(" ");
    if all.is_empty() { all } else { format!("<p class=\"note\">{all}</p>") }
}

/// What to do with the answer once it is complete.
fn copies(answer: &Value, site: &str) -> String {
    if answer["is_first"] == true {
        return String::new();
    }
    let watch = answer["rollout"]["watch"].as_str().map(|query| {
        format!("<a class=\"button primary\" href=\"../#/simulate?{}\">Watch the rollout</a>", escaped(query))
    });
    let markdown = answer["markdown"].as_str().filter(|markdown| !markdown.is_empty());
    let markdown = markdown.map(|markdown| copy("markdown", "Copy as Markdown", &escaped(markdown)));
    let link = answer["link"].as_str();
    let link =
        link.map(|link| copy("link", "Copy a link", &escaped(&format!("{site}whatif/plan.html#{link}"))));
    let all = [watch, markdown, link].into_iter().flatten().collect::<String>();
    if all.is_empty() { all } else { format!("<p class=\"row actions\">{all}</p>") }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SITE: &str = "https://x.example/";

    fn answer() -> Value {
        json!({
            "headline": "Don't merge yet: this upgrade stops all queries for 76 seconds.",
            "reason": "One ingester of each zone restarts at the same time.",
            "files": [
                { "name": "values.yaml", "what": "Distributed \u{b7} 6 ingesters", "changes": [] },
                { "name": "new.yaml", "what": "Distributed \u{b7} 6 ingesters",
                  "changes": [{ "key": "loki.image.tag", "was": "3.7.2", "is": "3.7.6", "line": 4 }] },
            ],
            "fix": { "headline": "With this line nothing fails.", "lines": ["a: <b>"], "patch": "-a\n+\"b\"" },
            "rollout": { "seconds": 128.0, "watch": "scenario=rolling-restart", "failing": [
                { "what": "queries", "from": 12, "to": 50, "share": 1.0 },
                { "what": "queries", "from": 70, "to": 108, "share": 1.0 },
                { "what": "pushes", "from": 12, "to": 50, "share": 0.5 },
            ] },
            "rows": [
                { "key": "failing", "what": "Failing during the rollout", "now": null, "after": "76 s", "is_worse": true,
                  "line": 7, "because": "enabled: false", "watch": "s=abc" },
                { "key": "noticed", "what": "A dead ingester is noticed after", "now": "60 s", "after": "60 s",
                  "is_worse": false, "line": null, "because": "heartbeat_timeout: 1m0s, by default", "watch": null },
            ],
            "assumed": [
                { "key": "wal_replay", "label": "seconds to replay the WAL", "value": "30" },
                { "key": null, "label": "The cluster is healthy now.", "value": null },
            ],
            "unknown": ["Limits of machines are not in the values."],
            "markdown": "**Don't merge yet**", "link": "eJx",
        })
    }

    fn part(answer: &Value, name: &str) -> String {
        parts(answer, SITE)[name].as_str().unwrap().to_owned()
    }

    #[test]
    fn every_part_of_an_answer_has_its_place() {
        let answer = answer();
        assert_eq!(part(&answer, "new-what"), "1 change");
        assert!(
            part(&answer, "changes").contains("value=\"4\">loki.image.tag: 3.7.6 <span>(was 3.7.2)</span>")
        );
        assert!(
            part(&answer, "assumed")
                .ends_with("seconds to replay the WAL</label>. The cluster is healthy now.")
        );
        let found = part(&answer, "found");
        for text in [
            "Queries fail 2 times, 76\u{a0}s in all.",
            "Pushes fail for 38\u{a0}s.",
            "<td>\u{2013}</td><td class=\"bad\">76 s</td>",
            "title=\"enabled: false\">line 7</button> \u{b7} <a href=\"../#/simulate?s=abc\"",
            "<td><span title=\"heartbeat_timeout: 1m0s, by default\">default</span></td>",
            "<span>2:08</span>",
            "value=\"https://x.example/whatif/plan.html#eJx\"",
        ] {
            assert!(found.contains(text), "{text}: {found}");
        }
    }

    #[test]
    fn texts_of_files_stay_texts() {
        let found = part(&answer(), "found");
        assert!(found.contains("a: &lt;b&gt;") && found.contains("value=\"-a\n+&quot;b&quot;\""), "{found}");
    }

    #[test]
    fn what_an_answer_does_not_have_leaves_no_trace() {
        let mut answer = answer();
        for name in ["fix", "rollout", "markdown", "link", "unknown", "assumed"] {
            answer[name] = Value::Null;
        }
        answer["files"].as_array_mut().unwrap().remove(0);
        for row in answer["rows"].as_array_mut().unwrap() {
            row["now"] = Value::Null;
        }
        let found = part(&answer, "found");
        assert!(found.starts_with("<table><thead>") && found.ends_with("</table>"), "{found}");
        assert!(found.contains("<code>loki.image.tag</code></th><td><code>3.7.6</code>"), "{found}");
        assert_eq!((part(&answer, "changes"), part(&answer, "new-what")), (String::new(), String::new()));
        assert!(!found.contains("\"col\">after"), "a single file has no change: {found}");
        assert_eq!(part(&answer, "assumed"), "");
        assert_eq!(part(&json!({ "headline": "x" }), "found"), "");
    }

    #[test]
    fn a_row_that_is_still_simulated_has_its_place() {
        let mut answer = answer();
        answer["rows"][0]["after"] = Value::Null;
        assert!(!part(&answer, "found").contains("Failing during"));
        answer["is_first"] = true.into();
        assert!(part(&answer, "found").contains("Failing during the rollout</th><td>\u{2026}</td>"));
        assert!(
            !part(&answer, "found").contains("Copy as Markdown"),
            "a first answer is not for a pull request"
        );
    }

    #[test]
    fn a_rollout_without_failures_says_so() {
        let rollout = rollout(&json!({ "seconds": 3700, "failing": [] }));
        assert!(rollout.contains("Nothing fails") && rollout.contains(">1:01:40<"), "{rollout}");
    }
}
