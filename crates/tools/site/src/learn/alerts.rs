//! The Prometheus rules of `content/alerts/`: the files to download, and the blocks that show them and their rehearsal.

use maud::{Markup, html};
use serde::Deserialize;

/// How the rules and the manual refer to the site. `copy.js` replaces it with the address of the page.
const DEFAULT_ROOT: &str = "http://localhost:8080/";
/// The only source of the rules.
const RULES: &str = include_str!("../../../../../content/alerts/rules.yaml");
/// `tests/alerts` writes the results, and fails if promtool gives others.
const OUTAGES: &str = include_str!("../../../../../content/alerts/outages.json");

pub(super) const PAGE_FILE: &str = "alerts.html";
const NAME_PREFIX: &str = "LokiRing";

#[derive(Deserialize)]
struct Outage {
    title: String,
    scenario: String,
    result: Outcome,
}

/// Times are in seconds since the fault.
#[derive(Deserialize)]
struct Outcome {
    first_error: Option<u64>,
    page: Option<(String, u64)>,
    warning: Option<u64>,
    loki_alert: Option<u64>,
}

fn indent(text: &str, width: usize) -> String {
    let indent_line =
        |line: &str| if line.is_empty() { "\n".to_owned() } else { format!("{:width$}{line}\n", "") };
    text.lines().map(indent_line).collect()
}

/// The name and content of each download: a rule file, a `PrometheusRule`, and values for Loki's chart.
pub(super) fn files(site_root: Option<&str>) -> [(&'static str, String); 3] {
    let rules = RULES.replace(DEFAULT_ROOT, site_root.unwrap_or(DEFAULT_ROOT));
    let head =
        "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata:\n  name: loki-ring\nspec:\n";
    let resource = format!("{head}{}", indent(&rules, 2));
    let values = format!("extraObjects:\n  - {}", indent(&resource, 4).trim_start());
    [
        ("loki-ring-rules.yaml", rules),
        ("loki-ring-prometheusrule.yaml", resource),
        ("loki-ring-values.yaml", values),
    ]
}

/// Lists the alerts, with the rule file folded below.
pub(super) fn render_rules() -> Markup {
    let field = |rule: &'static str, key: &str| {
        rule.lines().find_map(|line| line.trim().strip_prefix(key)).unwrap_or_default()
    };
    html! {
        dl class="alerts" {
            @for rule in RULES.split("- alert: ").skip(1) {
                dt {
                    a href=(field(rule, &format!("runbook_url: {DEFAULT_ROOT}learn/"))) { (rule.lines().next().unwrap_or_default()) }
                    " " small { (field(rule, "severity: ")) ", for " (field(rule, "for: ")) }
                }
                dd { (field(rule, "summary: ")) }
            }
        }
        details class="rule-file" {
            summary { "Show the rule file" }
            pre { code class="language-yaml" { (RULES) } }
        }
    }
}

pub(super) fn render_outages() -> Result<Markup, String> {
    let outages: Vec<Outage> =
        serde_json::from_str(OUTAGES).map_err(|error| format!("outages.json: {error}"))?;
    let time = |seconds: Option<u64>| {
        seconds.map_or_else(|| "never".to_owned(), |at| format!("{}:{:02}", at / 60, at % 60))
    };
    Ok(html! {
        table class="outages" {
            caption { "Minutes and seconds after the fault" }
            thead {
                tr { @for name in ["Fault", "First error", "These rules", "Loki’s alert"] { th scope="col" { (name) } } }
            }
            tbody {
                @for Outage { title, scenario, result } in &outages {
                    tr {
                        th scope="row" { a href={ "../#/simulate?scenario=" (scenario) } { (title) } }
                        td { (time(result.first_error)) }
                        td {
                            @if let Some((alert, at)) = &result.page {
                                strong { (time(Some(*at))) } " " small { (alert.trim_start_matches(NAME_PREFIX)) }
                            } @else {
                                (time(result.warning)) @if result.warning.is_some() { " " small { "warning" } }
                            }
                        }
                        td { (time(result.loki_alert)) }
                    }
                }
            }
        }
    })
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn all_three_files_have_the_same_rules() {
        let [rules, resource, values] =
            files(None).map(|(_, text)| serde_saphyr::from_str::<Value>(&text).unwrap());
        assert_eq!(resource["spec"], rules);
        assert_eq!(values["extraObjects"][0], resource);
        assert!(!RULES.contains("{{"), "the chart renders extraObjects as a template");
    }

    #[test]
    fn every_alert_links_to_the_site_once_its_address_is_known() {
        let [(_, rules), ..] = files(Some("https://x.example/"));
        let url_count = rules.matches("runbook_url: https://x.example/learn/alerts.html#").count();
        assert_eq!(url_count, RULES.matches("- alert: ").count());
    }
}
