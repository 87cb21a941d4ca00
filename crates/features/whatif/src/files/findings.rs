//! What the rules find in the tab's files, as cards below the table and as Markdown.

use maud::{Markup, html};
use ringside_cluster::facts::ClusterFacts;
use ringside_config::setup::{SetupFile, examine_setup};
use ringside_config::upgrade_loss::is_upgrade_loss;
use ringside_config::{ConfigFinding, NamedConfigReport, Severity, SitePage, ValueOrigin, check_manifests};
use ringside_engine::base::document::{BlockRole, DocumentWriter, Inline, Markdown, Style};
use ringside_engine::base::markdown::TextSpan;
use ringside_engine::base::sort;
use ringside_engine::base::text::plural_without_separators as plural;
use ringside_finding::Verdict;
use ringside_finding::prose::parse_sources;

use super::tab::TabFiles;
use crate::notes::text;

#[derive(Default)]
pub(super) struct Findings {
    /// The worst first.
    problems: Vec<Card>,
    notes: Vec<Card>,
    /// Deploying any fix is an upgrade, so this goes above them all.
    warning: Option<String>,
    reports: Vec<NamedConfigReport>,
}

struct Card {
    file: String,
    finding: ConfigFinding,
}

fn examine(tab: &TabFiles) -> Vec<NamedConfigReport> {
    // At the end, it leaves the lines their numbers.
    let label =
        if tab.chart.is_empty() { String::new() } else { format!("\n# helm.sh/chart: {}\n", tab.chart) };
    let files = tab.current().into_iter().flat_map(|installation| &installation.files);
    let files: Vec<_> =
        files.filter_map(|it| SetupFile::read(&it.name, &[&*it.text, &label].concat()).ok()).collect();
    examine_setup(&files)
}

impl Findings {
    pub(super) fn of(tab: &TabFiles, facts: Option<&ClusterFacts>) -> Self {
        let mut reports = examine(tab);
        let mut cards = Vec::new();
        for NamedConfigReport { name, examined } in &mut reports {
            cards.extend(examined.findings.drain(..).map(|finding| Card { file: name.clone(), finding }));
        }
        reports.retain(|report| !report.examined.effective.is_empty());
        let of_manifests = facts.filter(|facts| !facts.files.workloads.is_empty()).map(check_manifests);
        for finding in of_manifests.unwrap_or_default() {
            if cards.iter().all(|card| card.finding.rule != finding.rule) {
                cards.push(Card {
                    file: "Your manifests".to_owned(),
                    finding: ConfigFinding { line: None, ..finding },
                });
            }
        }
        sort::by_key(&mut cards, |card| Verdict::from(card.finding.severity));

        let loss = cards.iter().find(|card| is_upgrade_loss(&card.finding));
        let warning = loss.map(|card| format!("Deploying a fix counts as an upgrade. {}", card.finding.what));
        let has_table = facts.is_some_and(|facts| facts.stopped_by.is_none());
        if has_table {
            cards.retain(|card| !is_upgrade_loss(&card.finding));
        }
        let (notes, problems) = cards.into_iter().partition(|card| card.finding.severity == Severity::Note);
        Self { problems, notes, warning, reports }
    }

    pub(super) const fn has_problems(&self) -> bool {
        !self.problems.is_empty()
    }

    fn title(&self) -> String {
        format!("{} in your files", plural(self.problems.len(), "finding"))
    }

    pub(super) fn render_count(&self) -> Markup {
        html! {
            @if let Some(worst) = self.problems.first() { (worst.render_badge()) a href="#findings" { (self.title()) } }
        }
    }

    pub(super) fn render(&self) -> Markup {
        let warning = html! {
            @if let Some(warning) = &self.warning { p class="caution" { strong id="first-fix" {} " " (text(warning)) } }
        };
        html! {
            @if self.has_problems() {
                h2 { (self.title()) }
                (warning)
                ul { @for card in &self.problems { (card.render()) } }
            }
            @if !self.notes.is_empty() || !self.reports.is_empty() {
                div class="folds" {
                    @if !self.notes.is_empty() {
                        details id="good-to-know" {
                            summary { strong { "Good to know" } span { (plural(self.notes.len(), "note")) } }
                            @if !self.has_problems() { (warning) }
                            ul { @for card in &self.notes { (card.render()) } }
                        }
                    }
                    @if !self.reports.is_empty() { (self.render_values()) }
                }
            }
        }
    }

    fn render_values(&self) -> Markup {
        html! {
            details id="effective" {
                summary { strong { "Effective values" } span { "What Loki uses, and where each value comes from" } }
                div class="choices" role="radiogroup" aria-label="Values to show" {
                    label { input type="radio" name="values" checked; span { "Set or derived" } }
                    label { input type="radio" name="values" id="all-values"; span { "All" } }
                }
                @for NamedConfigReport { name, examined } in &self.reports {
                    div class="scroller" tabindex="0" role="region" aria-label={ "Effective values of " (name) } {
                        table {
                            thead { tr { th { "Key" } th { "Value" } th { "From, in " (name) } } }
                            tbody {
                                @for value in &examined.effective {
                                    tr class=[(value.origin == ValueOrigin::Default).then_some("default")] {
                                        th scope="row" class="mono" { (value.key) }
                                        td class="mono" { bdi { (value.value.to_string()) } }
                                        td { (value.describe_origin()) }
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
    }

    /// It follows the table's Markdown.
    pub(super) fn to_markdown(&self) -> String {
        let mut markdown = Markdown::default();
        let mut warning = self.warning.as_ref();
        for (title, cards) in [(&*self.title(), &self.problems), ("Good to know", &self.notes)] {
            if cards.is_empty() {
                continue;
            }
            markdown.add_heading(title);
            if let Some(warning) = warning.take() {
                markdown.add_prose(BlockRole::Caution, &[Inline::words(warning)]);
            }
            for card in cards {
                card.add_to(&mut markdown);
            }
        }
        if markdown.text.is_empty() { markdown.text } else { format!("\n{}", markdown.text) }
    }
}

impl Card {
    fn place(&self) -> String {
        self.finding.line.map_or_else(|| self.file.clone(), |line| format!("{}, line {line}", self.file))
    }

    fn render_badge(&self) -> Markup {
        let tone = match self.finding.severity {
            Severity::Note => return html! {},
            Severity::Act => "bad",
            _ => "warn",
        };
        html! { span class={ "verdict-badge " (tone) } { (Verdict::from(self.finding.severity).title()) } }
    }

    fn render(&self) -> Markup {
        let ConfigFinding { rule, what, why, advice, source, fix, .. } = &self.finding;
        html! {
            li data-finding=(rule) {
                div class="reason" {
                    p class="row" { (self.render_badge()) bdi { (self.place()) } }
                    h3 { (text(what)) }
                    p { (text(why)) }
                }
                div class="work" {
                    div class="paste" {
                        @if !advice.is_empty() { p { (text(advice)) } }
                        @if let Some(fix) = fix {
                            button type="button" class="line copy" data-copy=(fix.diff(&self.file)) aria-live="polite" { "Copy" }
                            (render_diff(fix.hunks()))
                        }
                    }
                    p class="sources" {
                        a href={ "../manual/rules.html#" (rule.to_ascii_lowercase()) } { "About this rule" }
                        @if let Some(page) = SitePage::of_rule(rule) { a href={ "../" (page.address()) } { (page.title()) } }
                        @if let Some(name) = self.finding.scenario() { a href={ "../#/simulate?scenario=" (name) } { "Open in Simulate" } }
                        @for TextSpan::Code(place) | TextSpan::Words(place) in parse_sources(source) {
                            small {
                                @if let Some(label) = place.strip_prefix("https://") { a href=(place) rel="noreferrer" { (label) } } @else { (place) }
                            }
                        }
                    }
                }
            }
        }
    }

    fn add_to(&self, document: &mut impl DocumentWriter) {
        let ConfigFinding { rule, what, why, advice, fix, .. } = &self.finding;
        let text = format!("({}, {rule}) {why} {advice}", self.place());
        document.add_lead(BlockRole::Plain, Style::Strong, what, &text);
        if let Some(fix) = fix {
            document.add_listing("diff", fix.hunks());
        }
    }
}

/// Only `patch` needs the first header, and Copy includes it.
fn render_diff(hunks: &str) -> Markup {
    html! {
        pre class="diff" tabindex="0" {
            @for line in hunks.lines().skip(1) {
                @match line.chars().next() {
                    Some('-') => del { (line) },
                    Some('+') => ins { (line) },
                    Some('@') => span { "…" },
                    _ => span { (line) },
                }
            }
        }
    }
}
