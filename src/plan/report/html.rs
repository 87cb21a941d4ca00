//! Renders a plan as HTML fragments for the web UI. The site build renders the example with this code and the
//! worker renders every other plan, so that both look the same.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::base::text::capitalize;
use crate::draw::svg::escape_xml;

/// The HTML of each fragment, keyed by the ID of the element that holds it. `site` is the URL that copied
/// texts link to.
pub(crate) fn render_fragments(plan: &Value, site: &str) -> Value {
    let sections = [
        render_advice(&plan["fix"], &plan["order"]),
        rollout(&plan["rollout"]),
        render_table(plan),
        render_key_settings(&plan["files"]),
        unknowns(&plan["unknown"]),
        render_actions(plan, site),
    ];
    json!({
        "headline": escaped_text(&plan["headline"]),
        "reason": escaped_text(&plan["reason"]),
        "old-what": escaped_text(&plan["files"][0]["what"]),
        "new-what": new_file_summary(&plan["files"]),
        "changes": render_changes(&plan["files"]),
        "assumed": assumptions(&plan["assumed"]),
        "found": sections.concat(),
    })
}

/// Escapes a string from the plan, since it may come from an input file.
fn escaped_text(value: &Value) -> String {
    escape_xml(value.as_str().unwrap_or_default())
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Summarizes the new file: the cluster that it deploys if that differs, and otherwise the number of changes.
fn new_file_summary(files: &Value) -> String {
    let [old, new] = items(files) else { return String::new() };
    if old["what"] != new["what"] {
        return escaped_text(&new["what"]);
    }
    match items(&new["changes"]).len() {
        0 => "no change".into(),
        1 => "1 change".into(),
        count => format!("{count} changes"),
    }
}

fn render_changes(files: &Value) -> String {
    let [_, new] = items(files) else { return String::new() };
    let change = |change: &Value| {
        let (key, was, is) =
            (escaped_text(&change["key"]), escaped_text(&change["was"]), escaped_text(&change["is"]));
        let html = match (change["was"].is_null(), change["is"].is_null()) {
            (false, false) if was == is => format!("{key} <span>changed</span>"),
            (false, false) => format!("{key}: {is} <span>(was {was})</span>"),
            (true, false) => format!("{key}: {is} <span>(new)</span>"),
            (_, true) => format!("{key} <span>removed (was {was})</span>"),
        };
        format!("<li>{}</li>", line_button(&change["line"], &html, ""))
    };
    items(&new["changes"]).iter().map(change).collect()
}

/// Renders the key settings of a single file.
fn render_key_settings(files: &Value) -> String {
    let [file] = items(files) else { return String::new() };
    let render_row = |value: &Value| {
        let source =
            value["line"].as_u64().map_or_else(|| "default".to_owned(), |line| format!("line {line}"));
        format!(
            "<tr><th scope=\"row\"><code>{}</code></th><td><code>{}</code></td><td>{}</td></tr>",
            escaped_text(&value["key"]),
            escaped_text(&value["is"]),
            line_button(&value["line"], &source, "")
        )
    };
    let rows = items(&file["changes"]).iter().map(render_row).collect::<String>();
    if rows.is_empty() {
        rows
    } else {
        format!(
            "<table class=\"decisions\"><caption>What makes the cluster</caption><tbody>{rows}</tbody></table>"
        )
    }
}

/// A button that jumps to a line of the new file, or just `html` if the line is unknown.
fn line_button(line: &Value, html: &str, title: &str) -> String {
    match line.as_u64() {
        Some(line) => {
            format!("<button type=\"button\" class=\"line\" value=\"{line}\"{title}>{html}</button>")
        }
        None => html.to_owned(),
    }
}

/// Renders the lines of the fix and the steps to take.
fn render_advice(fix: &Value, order: &Value) -> String {
    let steps =
        items(order).iter().map(|step| format!("<li>{}</li>", escaped_text(step))).collect::<String>();
    let steps = if steps.is_empty() { steps } else { format!("<ol>{steps}</ol>") };
    if fix.is_null() {
        return if steps.is_empty() {
            steps
        } else {
            format!("<section class=\"fix\"><h2>What to do, in this order</h2>{steps}</section>")
        };
    }
    let lines = items(&fix["lines"]).iter().map(escaped_text).collect::<Vec<_>>().join("\n");
    format!(
        "<section class=\"fix\"><h2>{}</h2><pre tabindex=\"0\"><code>{lines}</code></pre>{steps}{}</section>",
        escaped_text(&fix["headline"]),
        copy_button("patch", "Copy the patch", &escaped_text(&fix["patch"])),
    )
}

/// A button that copies `value`, which must already be escaped.
fn copy_button(id: &str, label: &str, value: &str) -> String {
    format!("<button type=\"button\" class=\"copy\" id=\"copy-{id}\" value=\"{value}\">{label}</button>")
}

/// Formats seconds as `m:ss` or `h:mm:ss`.
fn format_clock(seconds: f64) -> String {
    let seconds = seconds.round() as u64;
    match seconds / 3600 {
        0 => format!("{}:{:02}", seconds / 60, seconds % 60),
        hours => format!("{hours}:{:02}:{:02}", seconds / 60 % 60, seconds % 60),
    }
}

/// Renders a timeline of the rollout for each kind of request that fails.
fn rollout(rollout: &Value) -> String {
    let Some(total_secs) = rollout["seconds"].as_f64().filter(|seconds| *seconds > 0.0) else {
        return String::new();
    };
    let mut lanes = String::new();
    for requests in ["queries", "pushes"] {
        let failing: Vec<_> =
            items(&rollout["failing"]).iter().filter(|period| period["what"] == requests).collect();
        if !failing.is_empty() {
            let html = format!("<p class=\"bad\">{}</p>", describe_failures(requests, &failing));
            lanes += &(html + &render_bar(total_secs, &failing));
        }
    }
    if lanes.is_empty() {
        lanes = format!("<p>Nothing fails during the rollout.</p>{}", render_bar(total_secs, &[]));
    }
    format!(
        "<div class=\"rollout\">{lanes}<p class=\"ends\"><span>0:00</span><span>{}</span></p></div>",
        format_clock(total_secs)
    )
}

/// The bar is as wide as the page, so positions are in percent.
fn render_bar(total_secs: f64, failing: &[&Value]) -> String {
    let mut bar =
        "<svg width=\"100%\" height=\"12\" aria-hidden=\"true\"><rect width=\"100%\" height=\"12\" rx=\"3\" fill=\"var(--line)\"/>"
            .to_owned();
    for period in failing {
        let percent = |name: &str| {
            period[name].as_f64().unwrap_or_default().clamp(0.0, total_secs) / total_secs * 100.0
        };
        // Even one second of an hour must be visible.
        let width = (percent("to") - percent("from")).max(0.6);
        let from = percent("from").min(100.0 - width);
        let _ = write!(
            bar,
            "<rect x=\"{from:.2}%\" width=\"{width:.2}%\" height=\"12\" rx=\"3\" fill=\"var(--bad)\"/>"
        );
    }
    bar + "</svg>"
}

/// Describes how often and for how long one kind of request fails. The table gives the share that fails.
fn describe_failures(requests: &str, failing: &[&Value]) -> String {
    let number = |period: &Value, name: &str| period[name].as_f64().unwrap_or_default();
    let seconds =
        failing.iter().map(|period| number(period, "to") - number(period, "from")).sum::<f64>().round();
    let subject = capitalize(requests);
    match failing.len() {
        1 => format!("{subject} fail for {seconds}\u{a0}s."),
        times => format!("{subject} fail {times} times, {seconds}\u{a0}s in all."),
    }
}

fn render_table(plan: &Value) -> String {
    let is_empty = |row: &Value| row["now"].is_null() && row["after"].is_null();
    // A preliminary plan keeps the rows that the simulation will fill.
    let is_preliminary = plan["is_first"] == true;
    let rows: Vec<_> = items(&plan["rows"]).iter().filter(|row| is_preliminary || !is_empty(row)).collect();
    if rows.is_empty() {
        return String::new();
    }
    // A single file only has one column of values.
    let columns =
        ["now", "after"].map(|name| (name, rows.iter().any(|row| !escaped_text(&row[name]).is_empty())));
    let columns: Vec<_> = columns.into_iter().filter(|(_, is_used)| *is_used).map(|(name, _)| name).collect();
    let is_single = items(&plan["files"]).len() == 1;
    let header_cell =
        |name: &&str| format!("<th scope=\"col\">{}</th>", if is_single { "now" } else { name });
    let header = columns.iter().map(header_cell).collect::<String>();
    let row = |row: &&Value| {
        let placeholder = if is_preliminary && is_empty(row) { "…" } else { "–" };
        let cell = |name: &&str| {
            let class = match *name {
                "now" => "",
                _ if row["is_worse"] == true => " class=\"bad\"",
                _ if row["now"] == row["after"] => " class=\"same\"",
                _ => "",
            };
            let value = Some(escaped_text(&row[*name])).filter(|value| !value.is_empty());
            format!("<td{class}>{}</td>", value.unwrap_or_else(|| placeholder.into()))
        };
        format!(
            "<tr><th scope=\"row\">{}</th>{}<td>{}</td></tr>",
            escaped_text(&row["what"]),
            columns.iter().map(cell).collect::<String>(),
            render_source(row)
        )
    };
    format!(
        "<table><thead><tr><td></td>{header}<td></td></tr></thead><tbody>{}</tbody></table>",
        rows.iter().map(row).collect::<String>()
    )
}

/// Renders where a row comes from: the line that decides it, and the run that demonstrates it.
fn render_source(row: &Value) -> String {
    let because = escaped_text(&row["because"]);
    let line = match row["line"].as_u64() {
        Some(line) => line_button(&row["line"], &format!("line {line}"), &format!(" title=\"{because}\"")),
        // The key of a setting is too long for a column.
        None if because.ends_with("default") => format!("<span title=\"{because}\">default</span>"),
        None => because,
    };
    let watch_link = row["watch"].as_str().map(|query| {
        format!(
            "<a href=\"../#/simulate?{}\" aria-label=\"watch: {}\">watch</a>",
            escape_xml(query),
            escaped_text(&row["what"])
        )
    });
    let parts = [Some(line).filter(|line| !line.is_empty()), watch_link];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

/// Renders the assumptions that can be edited in place, followed by the others.
fn assumptions(assumptions: &Value) -> String {
    let (editable, others): (Vec<_>, Vec<_>) =
        items(assumptions).iter().partition(|assumption| assumption["key"].is_string());
    let render_input = |assumption: &&Value| {
        let (value, label) = (escaped_text(&assumption["value"]), escaped_text(&assumption["label"]));
        let field = format!(
            "<input name=\"{0}\" id=\"assume-{0}\" value=\"{value}\" size=\"{1}\" placeholder=\"?\" autocomplete=\"off\">",
            escaped_text(&assumption["key"]),
            value.chars().count().max(1),
        );
        // A number goes before its label (30 seconds), and anything else after it (release 18.11.0).
        let is_number = value.chars().all(|c| c.is_ascii_digit());
        let html = if is_number { format!("{field} {label}") } else { format!("{label} {field}") };
        format!("<label>{html}</label>")
    };
    let inputs = editable.iter().map(render_input).collect::<Vec<_>>().join(", ");
    let others = others.iter().map(|assumption| escaped_text(&assumption["label"]));
    let inputs = Some(inputs).filter(|inputs| !inputs.is_empty()).map(|inputs| format!("{inputs}."));
    let html = inputs.into_iter().chain(others).collect::<Vec<_>>().join(" ");
    if html.is_empty() { html } else { format!("Assumed: {html}") }
}

fn unknowns(unknowns: &Value) -> String {
    let html = items(unknowns).iter().map(escaped_text).collect::<Vec<_>>().join(" ");
    if html.is_empty() { html } else { format!("<p class=\"note\">{html}</p>") }
}

/// Renders the buttons for a complete plan: watch the rollout, copy as Markdown, copy a link.
fn render_actions(plan: &Value, site: &str) -> String {
    if plan["is_first"] == true {
        return String::new();
    }
    let watch_link = plan["rollout"]["watch"].as_str().map(|query| {
        format!(
            "<a class=\"button primary\" href=\"../#/simulate?{}\">Watch the rollout</a>",
            escape_xml(query)
        )
    });
    let markdown = plan["markdown"].as_str().filter(|markdown| !markdown.is_empty());
    let markdown =
        markdown.map(|markdown| copy_button("markdown", "Copy as Markdown", &escape_xml(markdown)));
    let link = plan["link"].as_str();
    let link = link.map(|link| {
        copy_button("link", "Copy a link", &escape_xml(&format!("{site}whatif/plan.html#{link}")))
    });
    let html = [watch_link, markdown, link].into_iter().flatten().collect::<String>();
    if html.is_empty() { html } else { format!("<p class=\"row actions\">{html}</p>") }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SITE: &str = "https://x.example/";

    fn sample_plan() -> Value {
        json!({
            "headline": "Don't merge yet: this upgrade stops all queries for 76 seconds.",
            "reason": "One ingester of each zone restarts at the same time.",
            "files": [
                { "name": "values.yaml", "what": "Distributed · 6 ingesters", "changes": [] },
                { "name": "new.yaml", "what": "Distributed · 6 ingesters",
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

    fn fragment(plan: &Value, name: &str) -> String {
        render_fragments(plan, SITE)[name].as_str().unwrap().to_owned()
    }

    #[test]
    fn every_part_of_a_plan_is_rendered() {
        let plan = sample_plan();
        assert_eq!(fragment(&plan, "new-what"), "1 change");
        assert!(
            fragment(&plan, "changes").contains("value=\"4\">loki.image.tag: 3.7.6 <span>(was 3.7.2)</span>")
        );
        assert!(
            fragment(&plan, "assumed")
                .ends_with("seconds to replay the WAL</label>. The cluster is healthy now.")
        );
        let html = fragment(&plan, "found");
        for text in [
            "Queries fail 2 times, 76\u{a0}s in all.",
            "Pushes fail for 38\u{a0}s.",
            "<td>–</td><td class=\"bad\">76 s</td>",
            "title=\"enabled: false\">line 7</button> · <a href=\"../#/simulate?s=abc\"",
            "<td><span title=\"heartbeat_timeout: 1m0s, by default\">default</span></td>",
            "<span>2:08</span>",
            "value=\"https://x.example/whatif/plan.html#eJx\"",
        ] {
            assert!(html.contains(text), "{text}: {html}");
        }
    }

    #[test]
    fn text_from_files_is_escaped() {
        let html = fragment(&sample_plan(), "found");
        assert!(html.contains("a: &lt;b&gt;") && html.contains("value=\"-a\n+&quot;b&quot;\""), "{html}");
    }

    #[test]
    fn missing_parts_render_nothing() {
        let mut plan = sample_plan();
        for name in ["fix", "rollout", "markdown", "link", "unknown", "assumed"] {
            plan[name] = Value::Null;
        }
        plan["files"].as_array_mut().unwrap().remove(0);
        for row in plan["rows"].as_array_mut().unwrap() {
            row["now"] = Value::Null;
        }
        let html = fragment(&plan, "found");
        assert!(html.starts_with("<table><thead>") && html.ends_with("</table>"), "{html}");
        assert!(html.contains("<code>loki.image.tag</code></th><td><code>3.7.6</code>"), "{html}");
        assert_eq!((fragment(&plan, "changes"), fragment(&plan, "new-what")), (String::new(), String::new()));
        assert!(!html.contains("\"col\">after"), "a single file has no change: {html}");
        assert_eq!(fragment(&plan, "assumed"), "");
        assert_eq!(fragment(&json!({ "headline": "x" }), "found"), "");
    }

    #[test]
    fn a_row_that_awaits_the_simulation_gets_a_placeholder() {
        let mut plan = sample_plan();
        plan["rows"][0]["after"] = Value::Null;
        assert!(!fragment(&plan, "found").contains("Failing during"));
        plan["is_first"] = true.into();
        assert!(fragment(&plan, "found").contains("Failing during the rollout</th><td>…</td>"));
        assert!(
            !fragment(&plan, "found").contains("Copy as Markdown"),
            "a first answer is not for a pull request"
        );
    }

    #[test]
    fn a_rollout_without_failures_says_so() {
        let rollout = rollout(&json!({ "seconds": 3700, "failing": [] }));
        assert!(rollout.contains("Nothing fails") && rollout.contains(">1:01:40<"), "{rollout}");
    }
}
