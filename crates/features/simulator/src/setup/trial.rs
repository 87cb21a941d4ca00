//! How a link says that its cluster is a trial: `gateway=2&was_gateway=1`. Any tab can then name the changes and undo them.

use std::collections::BTreeMap;

use ringside_change::words::describe_setting;
use ringside_cluster::facts::{ClusterFacts, SOURCES};
use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::query;
use ringside_engine::base::text::format_list;

/// Values by the names of their parameters. Unlike a query, it can hold what a question refuses.
pub type Settings = BTreeMap<String, String>;

/// It comes before the name of a changed setting. The value is empty if the cluster didn't have that setting.
pub const WAS: &str = "was_";

pub fn decode(text: &str) -> Settings {
    // A value that can't be decoded becomes U+FFFD, which no parameter takes.
    query::decode(text)
        .map(|(name, value)| (name.to_owned(), value.unwrap_or("\u{fffd}".into())))
        .collect_tree()
}

pub fn encode(settings: &Settings) -> String {
    query::encode(settings.iter().map(|(name, value)| (&**name, &**value)))
}

pub fn value<'a>(settings: &'a Settings, name: &str) -> &'a str {
    settings.get(name).map_or("", String::as_str)
}

/// `None` if a value is invalid. Other parameters than a cluster's are ignored.
pub fn read_facts(settings: &Settings) -> Option<ClusterFacts> {
    ClusterFacts::read(&|name| value(settings, name)).ok()
}

pub fn write_facts(facts: &ClusterFacts) -> Settings {
    facts.write().into_iter().map(|(name, value)| (name.to_owned(), value)).collect_tree()
}

/// A link's settings without its trial changes.
pub fn undo(link: &Settings) -> Settings {
    let mut settings = link.clone();
    // A page with a switch shows a trial without zones by turning that switch off.
    if link.contains_key(&format!("{WAS}zones")) {
        settings.remove("zone_awareness");
    }
    for (name, earlier) in link {
        let Some(name) = name.strip_prefix(WAS) else { continue };
        // Only the sources of the changed settings are missing from the link.
        let kept = if name == SOURCES { format!(",{}", value(link, SOURCES)) } else { String::new() };
        settings.insert(name.to_owned(), format!("{earlier}{kept}"));
    }
    settings
}

/// Each change of a link, in words that follow "with". `cluster` is the one with the changes.
pub fn list_changes(link: &Settings, cluster: &ClusterFacts) -> Vec<String> {
    let written = write_facts(cluster);
    let mut changes = Vec::new();
    let mut removed = Vec::new();
    for name in ClusterFacts::written_names() {
        let Some(earlier) = link.get(&format!("{WAS}{name}")) else { continue };
        let now = cluster.get(name).assumed().or_else(|| written.get(name).cloned());
        match (name, now.as_deref()) {
            (SOURCES, _) => {}
            (_, None) => removed.push(format!("unknown {}", name.replace('_', " "))),
            ("disruption_budget", Some("one")) => changes.push("a disruption budget".to_owned()),
            ("ingesters" | "replication_factor" | "gateway", Some(now))
                if !earlier.is_empty() && earlier != now =>
            {
                changes.push(format!("{} instead of {earlier}", describe_setting(name, now)));
            }
            (_, Some(now)) => changes.push(describe_setting(name, now)),
        }
    }
    // A setting only disappears as the side effect of another change.
    if changes.is_empty() { removed } else { changes }
}

/// `None` without changes.
pub fn name_trial(changes: &[String]) -> Option<String> {
    (!changes.is_empty()).then(|| format!("Trial with {}", format_list(changes)))
}

/// What a link to Simulate says about the trial that its run belongs to: `trial=SETTINGS&from=QUESTION`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkedTrial {
    pub name: String,
    question: String,
    settings: Settings,
}

impl LinkedTrial {
    pub fn read(link: &str) -> Option<Self> {
        let link = decode(link);
        let settings = decode(link.get("trial")?);
        let name = name_trial(&list_changes(&settings, &read_facts(&settings)?))?;
        // It becomes part of an address, which must not lead to another folder or site.
        let question =
            link.get("from").filter(|it| it.bytes().all(|c| c.is_ascii_lowercase() || c == b'-'))?;
        Some(Self { name, question: question.clone(), settings })
    }

    /// The parameters for another link to the same run.
    pub fn to_query_string(&self) -> String {
        query::encode([("trial", &*encode(&self.settings)), ("from", &self.question)])
    }

    /// The same question without the trial, relative to the site.
    pub fn undo_address(&self) -> String {
        format!("whatif/{}.html?{}&undo=", self.question, encode(&self.settings))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TRIAL: &str = "s=abc&trial=ingesters%3D5%26was_ingesters%3D3";

    #[test]
    fn a_link_to_simulate_names_its_trial_and_leads_back_to_its_question() {
        let trial = LinkedTrial::read(&format!("{TRIAL}&from=lose-a-zone")).unwrap();
        assert_eq!(trial.name, "Trial with 5 ingesters instead of 3");
        assert_eq!(trial.undo_address(), "whatif/lose-a-zone.html?ingesters=5&was_ingesters=3&undo=");
        assert_eq!(LinkedTrial::read(&trial.to_query_string()), Some(trial));
    }

    #[test]
    fn undoing_a_trial_without_zones_also_turns_zone_awareness_back_on() {
        assert_eq!(encode(&undo(&decode("zones=3&zone_awareness=off&was_zones=3"))), "was_zones=3&zones=3");
        let was_off = decode("zones=4&zone_awareness=on&was_zones=3&was_zone_awareness=off");
        assert_eq!(value(&undo(&was_off), "zone_awareness"), "off");
    }

    #[test]
    fn a_link_without_changes_or_with_a_path_as_its_question_has_no_trial() {
        assert_eq!(LinkedTrial::read("s=abc&trial=ingesters%3D5&from=survives"), None);
        assert_eq!(LinkedTrial::read(&format!("{TRIAL}&from=../../elsewhere")), None);
    }
}
