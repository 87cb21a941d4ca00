//! Renders a plan as HTML fragments for the web UI. The site build uses this code for the example plan and
//! the web worker uses it for all other plans, so that they look the same.

use std::time::Duration;

use maud::{Markup, PreEscaped, html};
use ringside_change::upgrade::Upgrade;
use ringside_draw::rollout::RolloutLanes;
use ringside_draw::svg::replace_forbidden_chars;
use ringside_engine::base::text::capitalize;
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RequestKind};
use serde_json::{Value, json};

use super::output::{Assumption, Plan, PlanFailurePeriod, PlanFile, RolloutSummary, ValueChange};
use super::table::PlanRow;
use crate::Remedy;

/// The parts of the page "Before you merge" that depend on the plan.
#[derive(Debug, Clone)]
pub struct PlanHtml {
    pub headline: Markup,
    pub reason: Markup,
    pub old_summary: Markup,
    pub new_summary: Markup,
    /// List items, one for each changed value.
    pub changes: Markup,
    pub assumptions: Markup,
    /// Everything below the reason: the fix, the rollout, the table and the buttons.
    pub findings: Markup,
}

impl PlanHtml {
    /// The fragments, keyed by the ID of the element that holds each.
    pub(crate) fn to_json(&self) -> Value {
        json!({
            "headline": self.headline.0,
            "reason": self.reason.0,
            "old-what": self.old_summary.0,
            "new-what": self.new_summary.0,
            "changes": self.changes.0,
            "assumed": self.assumptions.0,
            "found": self.findings.0,
        })
    }
}

impl Plan {
    /// Renders the plan as HTML fragments. `site_url` must end with a slash; it is used for the links in
    /// texts that the user copies.
    pub fn to_html(&self, site_url: &str) -> PlanHtml {
        self.render(site_url, None)
    }

    pub(crate) fn render(&self, site_url: &str, upgrade: Option<&Upgrade>) -> PlanHtml {
        // maud lets control characters through, and an input file may contain them.
        let sanitize = |markup: Markup| PreEscaped(replace_forbidden_chars(&markup.0));
        PlanHtml {
            headline: sanitize(html! { (self.headline) }),
            reason: sanitize(html! { (self.reason) }),
            old_summary: sanitize(html! { @if let Some(file) = self.files.first() { (file.what) } }),
            new_summary: sanitize(new_file_summary(&self.files)),
            changes: sanitize(render_changes(&self.files)),
            assumptions: sanitize(render_assumptions(&self.assumed)),
            findings: sanitize(render_findings(self, site_url, upgrade)),
        }
    }
}

fn render_findings(plan: &Plan, site_url: &str, upgrade: Option<&Upgrade>) -> Markup {
    html! {
        (render_advice(plan.fix.as_ref(), &plan.order))
        @if let Some(rollout) = plan.rollout.as_ref().filter(|rollout| rollout.seconds > 0) {
            (render_timeline(rollout, upgrade))
        }
        (render_comparison_table(plan))
        @if let [file] = plan.files.as_slice() { (render_key_settings(&file.changes)) }
        @if !plan.unknown.is_empty() { p class="note" { "Not checked: " (plan.unknown.join(" ")) } }
        @if !plan.is_first { (render_action_buttons(plan, site_url)) }
    }
}

/// Summarizes the new file: a description of its cluster if that differs from the old file's, and otherwise
/// the number of changes.
fn new_file_summary(files: &[PlanFile]) -> Markup {
    let [old, new] = files else { return html! {} };
    html! {
        @if old.what == new.what {
            @match new.changes.len() {
                0 => { "no change" }
                1 => { "1 change" }
                count => { (count) " changes" }
            }
        } @else { (new.what) }
    }
}

fn render_changes(files: &[PlanFile]) -> Markup {
    let [_, new] = files else { return html! {} };
    html! {
        @for change in &new.changes { li { (line_button(change.line, None, describe_change(change))) } }
    }
}

fn describe_change(ValueChange { key, was, is, .. }: &ValueChange) -> Markup {
    match (was, is) {
        (Some(was), Some(is)) if was == is => html! { (key) " " span { "changed" } },
        (Some(was), Some(is)) => html! { (key) ": " (is) " " span { "(was " (was) ")" } },
        (None, Some(is)) => html! { (key) ": " (is) " " span { "(new)" } },
        (was, None) => html! { (key) " " span { "removed (was " (was.as_deref().unwrap_or_default()) ")" } },
    }
}

fn render_key_settings(settings: &[ValueChange]) -> Markup {
    html! {
        @if !settings.is_empty() {
            table class="decisions" {
                caption { "What makes the cluster" }
                tbody {
                    @for setting in settings {
                        tr {
                            th scope="row" { code { (setting.key) } }
                            td { code { (setting.is.as_deref().unwrap_or_default()) } }
                            td { @if let Some(line) = setting.line { (line_number_button(line, None)) } @else { "default" } }
                        }
                    }
                }
            }
        }
    }
}

/// A button that jumps to a line of the new file, or just its label if the line is unknown.
fn line_button(line: Option<usize>, title: Option<&str>, label: Markup) -> Markup {
    match line {
        Some(line) => html! { button type="button" class="line" value=(line) title=[title] { (label) } },
        None => label,
    }
}

fn line_number_button(line: usize, title: Option<&str>) -> Markup {
    line_button(Some(line), title, html! { "line " (line) })
}

/// Renders the lines of the fix, and the manual steps to take.
fn render_advice(fix: Option<&Remedy>, steps: &[String]) -> Markup {
    let steps_list = html! { @if !steps.is_empty() { ol { @for step in steps { li { (step) } } } } };
    html! {
        @if let Some(fix) = fix {
            section class="fix" {
                h2 { (fix.headline) }
                pre tabindex="0" { code { (fix.lines.join("\n")) } }
                (steps_list)
                p class="row" {
                    button type="button" id="apply-fix" { "Apply the fix" }
                    (copy_button("copy-patch", "Copy the patch", &fix.patch))
                }
            }
        } @else if !steps.is_empty() {
            section class="fix" { h2 { "What to do, in this order" } (steps_list) }
        }
    }
}

fn copy_button(id: &str, label: &str, text: &str) -> Markup {
    html! { button type="button" class="copy" id=(id) value=(text) { (label) } }
}

fn render_timeline(rollout: &RolloutSummary, upgrade: Option<&Upgrade>) -> Markup {
    let recorded = upgrade.and_then(|upgrade| upgrade.sample().script().record(&mut |_| {}).ok());
    let drawn_secs =
        recorded.as_ref().map_or(rollout.seconds, |recorded| recorded.run.outcome.lasts.as_secs());
    let mut lanes =
        recorded.map_or_else(|| RolloutLanes { end: drawn_secs, ..RolloutLanes::default() }, |run| run.lanes);
    // The plan also knows of requests that fail before they reach the ring.
    let to_period = |period: &PlanFailurePeriod| FailurePeriod {
        what: if period.what == "pushes" { RequestKind::Pushes } else { RequestKind::Queries },
        from: Duration::from_secs(period.from),
        to: Duration::from_secs(period.to),
        share: period.share,
    };
    lanes.failures =
        rollout.failing.iter().filter(|period| period.from < drawn_secs).map(to_period).collect();
    html! {
        div class="rollout" {
            @for request_kind in ["queries", "pushes"] {
                @let failing = rollout.failing.iter().filter(|period| period.what == request_kind).collect::<Vec<_>>();
                @if !failing.is_empty() { p class="bad" { (describe_failures(request_kind, &failing)) } }
            }
            @if rollout.failing.is_empty() { p { "Nothing fails during the rollout." } }
            (PreEscaped(lanes.to_html("The rollout over time")))
            @if upgrade.is_some_and(|upgrade| upgrade.sample() != *upgrade) {
                p {
                    "Drawn with only " (lanes.pods.len()) " ingesters. With all of them, it takes about "
                    (DurationStyle::Words.format(Duration::from_secs(rollout.seconds))) "."
                }
            }
        }
    }
}

/// Describes how often and for how long one kind of request fails. The share of requests that fail is left to
/// the comparison table.
fn describe_failures(request_kind: &str, failing: &[&PlanFailurePeriod]) -> String {
    let seconds: u64 = failing.iter().map(|period| period.to.saturating_sub(period.from)).sum();
    let subject = capitalize(request_kind);
    match failing.len() {
        1 => format!("{subject} fail for {seconds}\u{a0}s."),
        count => format!("{subject} fail {count} separate times, for {seconds}\u{a0}s in total."),
    }
}

fn render_comparison_table(plan: &Plan) -> Markup {
    let is_pending = |row: &PlanRow| row.now.is_none() && row.after.is_none();
    // A preliminary plan keeps the rows that the simulation will fill.
    let rows: Vec<_> = plan.rows.iter().filter(|row| plan.is_first || !is_pending(row)).collect();
    if rows.is_empty() {
        return html! {};
    }
    // A single file only has one column of values.
    let has_now = rows.iter().any(|row| row.now.is_some());
    let has_after = rows.iter().any(|row| row.after.is_some());
    html! {
        table {
            thead {
                tr {
                    td {}
                    @if has_now { th scope="col" { "now" } }
                    @if has_after { th scope="col" { @if plan.files.len() == 1 { "now" } @else { "after" } } }
                    td {}
                }
            }
            tbody {
                @for row in rows {
                    @let placeholder = if is_pending(row) { "…" } else { "–" };
                    tr {
                        th scope="row" { (row.what) }
                        @if has_now { td { (row.now.as_deref().unwrap_or(placeholder)) } }
                        @if has_after { td class=[after_cell_class(row)] { (row.after.as_deref().unwrap_or(placeholder)) } }
                        td { (render_cause_cell(row)) }
                    }
                }
            }
        }
    }
}

fn after_cell_class(row: &PlanRow) -> Option<&'static str> {
    if row.is_worse {
        Some("bad")
    } else if row.now == row.after {
        Some("same")
    } else {
        None
    }
}

/// Renders the last cell of a row: the line of the file that causes the row's value, and a link to the
/// simulation that demonstrates it.
fn render_cause_cell(row: &PlanRow) -> Markup {
    let cause = match row.line {
        Some(line) => line_number_button(line, Some(&row.because)),
        None if row.because.is_empty() => html! {},
        // A default's key is too long for the column, so it goes into the tooltip.
        None => html! { span title=(row.because) { "implied" } },
    };
    html! {
        (cause)
        @if let Some(query) = &row.watch {
            @if !cause.0.is_empty() { " · " }
            a href={ "../#/simulate?" (query) } aria-label={ "watch: " (row.what) } { "watch" }
        }
    }
}

/// Renders the assumptions: first those that the user can edit in place, then the fixed ones.
fn render_assumptions(assumptions: &[Assumption]) -> Markup {
    let fields: Vec<_> = assumptions.iter().filter_map(assumption_field).collect();
    html! {
        @if !assumptions.is_empty() { "Assumed:" }
        @for (index, field) in fields.iter().enumerate() {
            " " (field) @if index + 1 < fields.len() { "," } @else { "." }
        }
        @for assumption in assumptions.iter().filter(|assumption| assumption.key.is_none()) {
            " " (assumption.label)
        }
    }
}

fn assumption_field(assumption: &Assumption) -> Option<Markup> {
    let key = assumption.key?;
    let value = assumption.value.as_deref().unwrap_or_default();
    let input = html! {
        input name=(key) id={ "assume-" (key) } value=(value) size=(value.chars().count().max(1))
            placeholder="?" autocomplete="off";
    };
    // A number goes before its label ("30 seconds"), and any other value after it ("version 18.11.0").
    let is_number = value.chars().all(|c| c.is_ascii_digit());
    Some(html! {
        label { @if is_number { (input) " " (assumption.label) } @else { (assumption.label) " " (input) } }
    })
}

fn render_action_buttons(plan: &Plan, site_url: &str) -> Markup {
    html! {
        p class="row actions" {
            @if let Some(query) = plan.rollout.as_ref().and_then(|rollout| rollout.watch.as_ref()) {
                a class="button primary" href={ "../#/simulate?" (query) } { "Watch the rollout" }
            }
            (copy_button("copy-markdown", "Copy as Markdown", &plan.to_markdown(site_url)))
            @if let Some(link) = &plan.link {
                (copy_button("copy-link", "Copy a link", &format!("{site_url}whatif/plan.html#{link}")))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::PlanVerdict;

    const SITE: &str = "https://x.example/";

    fn sample_rows() -> Vec<PlanRow> {
        let failure_row = PlanRow {
            key: "failing",
            what: "Failing during the rollout",
            now: None,
            after: Some("76 s".into()),
            is_worse: true,
            line: Some(7),
            because: "enabled: false".into(),
            watch: Some("s=abc".into()),
        };
        let detection_row = PlanRow {
            key: "noticed",
            what: "A dead ingester is noticed after",
            now: Some("60 s".into()),
            after: Some("60 s".into()),
            is_worse: false,
            line: None,
            because: "heartbeat_timeout: 1m0s, by default".into(),
            watch: None,
        };
        vec![failure_row, detection_row]
    }

    fn sample_plan() -> Plan {
        let file = |changes| PlanFile { name: "values.yaml".into(), what: "6 ingesters".into(), changes };
        let change = ValueChange {
            key: "loki.image.tag".into(),
            was: Some("3.7.2".into()),
            is: Some("3.7.6".into()),
            line: Some(4),
        };
        let period = |what, from, to| PlanFailurePeriod { what, from, to, share: 1.0 };
        Plan {
            verdict: PlanVerdict::Worse,
            is_first: false,
            headline: "Don’t merge yet: this upgrade stops all queries for 76 seconds.".into(),
            reason: "One ingester in each zone restarts at the same time.".into(),
            files: vec![file(Vec::new()), file(vec![change])],
            fix: Some(Remedy {
                headline: "With this fix, nothing fails.".into(),
                lines: vec!["a: <b>\u{7}".into()],
                patch: "-a\n+\"b\"".into(),
                order: Vec::new(),
            }),
            order: Vec::new(),
            rollout: Some(RolloutSummary {
                seconds: 128,
                failing: vec![
                    period("queries", 12, 50),
                    period("queries", 70, 108),
                    period("pushes", 12, 50),
                ],
                watch: Some("scenario=rolling-restart".into()),
            }),
            rows: sample_rows(),
            assumed: vec![
                Assumption {
                    key: Some("wal_replay"),
                    label: "seconds to replay the WAL".into(),
                    value: Some("30".into()),
                },
                Assumption { key: None, label: "The cluster is healthy now.".into(), value: None },
            ],
            unknown: vec!["Limits of machines are not in the values.".into()],
            link: Some("eJx".into()),
        }
    }

    fn findings_of(plan: &Plan) -> String {
        plan.to_html(SITE).findings.0
    }

    #[test]
    fn every_part_of_a_plan_is_rendered() {
        let html = sample_plan().to_html(SITE);
        assert_eq!(html.new_summary.0, "1 change");
        assert!(html.changes.0.contains("value=\"4\">loki.image.tag: 3.7.6 <span>(was 3.7.2)</span>"));
        assert!(
            html.assumptions.0.ends_with("seconds to replay the WAL</label>. The cluster is healthy now.")
        );
        for text in [
            "Queries fail 2 separate times, for 76\u{a0}s in total.",
            "Pushes fail for 38\u{a0}s.",
            "<td>–</td><td class=\"bad\">76 s</td>",
            "title=\"enabled: false\">line 7</button> · <a href=\"../#/simulate?s=abc\"",
            "<td><span title=\"heartbeat_timeout: 1m0s, by default\">implied</span></td>",
            ">2 min<",
            "value=\"https://x.example/whatif/plan.html#eJx\"",
        ] {
            assert!(html.findings.0.contains(text), "{text}: {html:?}");
        }
    }

    #[test]
    fn text_from_files_is_escaped() {
        let html = findings_of(&sample_plan());
        assert!(html.contains("<code>a: &lt;b&gt;\u{fffd}</code>"), "{html}");
        assert!(html.contains("value=\"-a\n+&quot;b&quot;\""), "{html}");
    }

    #[test]
    fn missing_parts_render_nothing() {
        let (unknown, assumed) = (Vec::new(), Vec::new());
        let mut plan = Plan { is_first: true, fix: None, rollout: None, unknown, assumed, ..sample_plan() };
        plan.files.remove(0);
        for row in &mut plan.rows {
            row.now = None;
        }
        let html = findings_of(&plan);
        assert!(html.starts_with("<table><thead>") && html.ends_with("</table>"), "{html}");
        assert!(html.contains("<code>loki.image.tag</code></th><td><code>3.7.6</code>"), "{html}");
        assert!(!html.contains("\"col\">after"), "a single file has no change: {html}");
        let PlanHtml { changes, new_summary, assumptions, .. } = plan.to_html(SITE);
        assert_eq!([changes.0, new_summary.0, assumptions.0], ["", "", ""]);
        assert_eq!(findings_of(&Plan { files: Vec::new(), rows: Vec::new(), ..plan }), "");
    }

    #[test]
    fn pending_row_of_a_preliminary_plan_gets_a_placeholder() {
        let mut plan = sample_plan();
        plan.rows[0].after = None;
        assert!(!findings_of(&plan).contains("<th scope=\"row\">Failing during"));
        plan.is_first = true;
        assert!(findings_of(&plan).contains("Failing during the rollout</th><td>…</td>"));
        assert!(!findings_of(&plan).contains("Copy as Markdown"), "a first answer is not for a pull request");
    }

    #[test]
    fn rollout_without_failures_renders_a_note() {
        let html =
            render_timeline(&RolloutSummary { seconds: 3700, failing: Vec::new(), watch: None }, None).0;
        assert!(html.contains("Nothing fails") && html.contains(">60 min<"), "{html}");
    }
}
