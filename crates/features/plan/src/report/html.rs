//! Renders a plan as HTML fragments, in the markup of a comparison's panels and steps.

use maud::{Markup, PreEscaped, html};
use ringside_draw::svg::replace_forbidden_chars;
use ringside_engine::base::text::capitalize;
use serde_json::{Value, json};

use super::costs::complete_costs;
use super::details::RolloutPictures;
use super::output::{Assumption, Plan, PlanFile, ValueChange};
use super::page_details::Cost;
use super::review::PlanReview;
use crate::Remedy;
use crate::impact::table::PlanRow;
use crate::step::{Step, StepCheck};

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
    /// Everything below the reason: what changes, what it costs, and the steps.
    pub findings: Markup,
}

impl Plan {
    /// Renders the plan as HTML fragments. `site_url` must end with a slash; it is used for the links in
    /// texts that the user copies.
    pub fn to_html(&self, site_url: &str) -> PlanHtml {
        let steps: Vec<_> = self.order.iter().cloned().map(Step::Words).collect();
        let findings = html! {
            (render_panels(self, &[], &RolloutPictures::draw(self, None).requests))
            (render_steps(self, &steps, site_url))
            @if !self.unknown.is_empty() { p class="note" { "Not checked: " (self.unknown.join(" ")) } }
        };
        self.fragments(&self.reason, findings)
    }

    fn fragments(&self, reason: &str, findings: Markup) -> PlanHtml {
        PlanHtml {
            headline: sanitize(html! { (self.headline) }),
            reason: sanitize(html! { (reason) }),
            old_summary: sanitize(html! { @if let Some(file) = self.files.first() { (file.what) } }),
            new_summary: sanitize(count_changes(&self.files)),
            changes: sanitize(html! { @if let [_, new] = &self.files[..] { (render_values(new, true)) } }),
            assumptions: sanitize(render_assumptions(&self.assumed)),
            findings: sanitize(findings),
        }
    }
}

impl PlanReview {
    /// The fragments, keyed by the ID of the element that holds each.
    pub(crate) fn render_page(&self, site_url: &str) -> Value {
        let Self { plan, steps, .. } = self;
        let details = &plan.details;
        let pictures = RolloutPictures::draw(plan, details.upgrade.as_ref());
        let findings = html! {
            (render_panels(plan, &details.costs, &pictures.requests))
            (render_steps(plan, steps, site_url))
        };
        let parts = plan.fragments(details.reason.as_ref().unwrap_or(&plan.reason), findings);
        let reason = html! {
            (parts.reason)
            @for page in self.pages() { " " a href={ "../" (page.address()) } { (page.title()) } }
        };
        json!({
            "headline": parts.headline.0,
            "reason": reason.0,
            "old-what": parts.old_summary.0,
            "new-what": parts.new_summary.0,
            "changes": parts.changes.0,
            "assumed": parts.assumptions.0,
            "found": parts.findings.0,
            "runs": sanitize(pictures.pods).0,
            "unchecked": sanitize(html! { @for part in &plan.unknown { p { (part) } } }).0,
        })
    }
}

/// maud lets control characters through, and an input file may contain them.
fn sanitize(markup: Markup) -> Markup {
    PreEscaped(replace_forbidden_chars(&markup.0))
}

fn count_changes(files: &[PlanFile]) -> Markup {
    let [_, new] = files else { return html! {} };
    match new.changes.len() {
        0 => html! { "no change found" },
        1 => html! { "1 change" },
        count => html! { (count) " changes" },
    }
}

fn render_panels(plan: &Plan, costs: &[Cost], picture: &Markup) -> Markup {
    let Some(file) = plan.files.last() else { return html! {} };
    let is_change = plan.files.len() > 1;
    let answers = plan.rows.iter().filter(|row| !row.is_about_rollout());
    let (same, changed): (Vec<_>, Vec<_>) = answers.partition(|row| is_change && row.is_unchanged());
    let costs = complete_costs(plan, costs);
    if file.changes.is_empty() && plan.rows.is_empty() {
        return html! {};
    }

    html! {
        div id="trade" {
            section class="differences" {
                div class="heads" {
                    @if is_change { h2 { "What changes" } span { "Now" } span { "After" } } @else { h2 { "What it runs" } }
                }
                @if !file.changes.is_empty() { ul id="changes" tabindex="0" { (render_values(file, is_change)) } }
                @if !changed.is_empty() { (render_answers(&changed, is_change)) }
                @if !picture.0.is_empty() { figure { strong { "During the rollout" } (picture) } }
                @if !same.is_empty() {
                    details {
                        summary {
                            @if same.len() == 1 { "One other answer stays the same." }
                            @else { (same.len()) " other answers stay the same." }
                            u { "Show" }
                        }
                        (render_answers(&same, is_change))
                    }
                }
            }
            @if !costs.is_empty() {
                section class="costs" {
                    div class="heads" { h2 { @if is_change { "What it costs" } @else { "What an upgrade costs" } } }
                    @for Cost { subject, value, note, is_failure } in &costs {
                        div { span { (subject.label()) } p { strong class=[is_failure.then_some("bad")] { (value) } small { (note) } } }
                    }
                }
            }
        }
    }
}

fn render_values(file: &PlanFile, is_change: bool) -> Markup {
    html! {
        @for ValueChange { key, was, is, line } in &file.changes {
            li {
                p {
                    strong { @for part in key.split_inclusive('.') { (part) wbr; } }
                    small { @if let Some(line) = line { (line_button(*line)) } @else if !is_change { "by default" } }
                }
                @if is_change { p { (was.as_deref().unwrap_or("not set")) } }
                // Values that may be secret look alike.
                p { strong { @if was == is { "changed" } @else { (is.as_deref().unwrap_or("removed")) } } }
            }
        }
    }
}

fn render_answers(rows: &[&PlanRow], is_change: bool) -> Markup {
    html! {
        ul {
            @for row in rows {
                li {
                    p {
                        strong { (row.what) }
                        small title=(row.because) {
                            @if let Some(line) = row.line { (line_button(line)) " " }
                            @if let Some(query) = &row.watch {
                                a href={ "../#/simulate?" (query) } aria-label={ "watch: " (row.what) } { "watch" }
                            }
                        }
                    }
                    @if is_change { p { (row.now.as_deref().unwrap_or("–")) } }
                    p { strong class=[row.is_worse.then_some("bad")] { (row.after.as_deref().unwrap_or("–")) } }
                }
            }
        }
    }
}

/// It selects that line of the new file.
fn line_button(line: usize) -> Markup {
    html! { button type="button" class="line" data-line=(line) { "line " (line) } }
}

fn render_steps(plan: &Plan, steps: &[Step], site_url: &str) -> Markup {
    html! {
        div id="steps" {
            h2 { "The steps" }
            @if !plan.is_first {
                button type="button" id="copy" aria-live="polite" data-copy=(plan.to_markdown(site_url)) { "Copy as Markdown" }
            }
        }
        section id="route" {
            @if let Some(fix) = &plan.fix { p class="assumes" { (fix.headline) } }
            @if plan.fix.is_some() || !steps.is_empty() {
                ol {
                    @if let Some(fix) = &plan.fix { li { (render_fix(fix)) } }
                    @for step in steps { li { (render_step(step)) } }
                }
            }
        }
    }
}

fn render_fix(fix: &Remedy) -> Markup {
    /// The two names of the file, and the place of the first hunk.
    const HEADER_LINES: usize = 3;

    html! {
        div class="reason" {
            h3 { "Add the fix" }
            p { "The button edits the values on this page, and checks them again." }
            button type="button" class="primary" id="apply-fix" { "Apply the fix" }
        }
        div class="work paste" {
            p { "Change in " strong { "your new values" } }
            (copy_button(&fix.patch))
            pre class="yaml" tabindex="0" {
                @for line in fix.patch.lines().skip(HEADER_LINES) {
                    @match line.chars().next() {
                        Some('+') => ins { (line) "\n" },
                        Some('-') => del { (line) "\n" },
                        Some('@') => " …\n",
                        _ => { (line) "\n" }
                    }
                }
            }
        }
    }
}

fn render_step(step: &Step) -> Markup {
    match step {
        Step::Words(words) => html! { p class="words" { (words) } },
        Step::Command { before, command, after } => {
            let after = after.trim_start_matches(['.', ',', ':', ' ']);
            html! {
                div class="work" {
                    div class="paste" { p { (before) ":" } (copy_button(command)) pre tabindex="0" { (command) } }
                    @if !after.is_empty() { p class="check" { (capitalize(after)) } }
                }
            }
        }
        Step::Checked(StepCheck { title, sign, command, remedy }, words) => html! {
            div class="reason" { h3 { (title) } p { (words) } }
            div class="work check" {
                p { strong { "It worked if" } " " (sign) "." }
                div { pre tabindex="0" { (command) } (copy_button(command)) }
                p { "If not, " (remedy) "." }
            }
        },
    }
}

fn copy_button(text: &str) -> Markup {
    html! { button type="button" class="line copy" aria-live="polite" data-copy=(text) { "Copy" } }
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
