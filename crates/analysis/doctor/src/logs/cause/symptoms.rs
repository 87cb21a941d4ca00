//! Narrows down the causes of a symptom. `symptoms.json` lists them, the most common first, each with the facts
//! that speak for it or against it; docs/dev/extending.md has the steps.

use std::cmp::Reverse;
use std::sync::LazyLock;

use ringside_cluster::command::Runtime;
use ringside_cluster::version::Version;
use ringside_config::NamedConfigReport;
use ringside_engine::base::sort;
use ringside_engine::base::text::capitalize;
use serde::Deserialize;

use crate::logs::model::{Incident, LogReport};
use crate::runbook::{self, Case};

const MAX_SHOWN_CAUSES: usize = 3;

static SYMPTOMS: LazyLock<Vec<Symptom>> =
    LazyLock::new(|| serde_json::from_str(include_str!("symptoms.json")).expect("symptoms.json is valid"));

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Symptom {
    /// IDs of catalogue entries, and names in `causes.json`.
    of: Vec<String>,
    causes: Vec<PossibleCause>,
    /// With a configuration that breaks one of these rules, a fault that Loki usually bears gives this symptom.
    #[serde(default)]
    worsened_by: Vec<String>,
}

/// How much of an incident a finding in the files explains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Share {
    Whole,
    /// It takes another fault as well, such as a pod that is down.
    Part,
}

/// In each list, one fact that holds is enough.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct PossibleCause {
    what: String,
    /// The steps of the symptom's runbook that are for this cause.
    cases: Vec<Case>,
    /// A rare cause is dropped unless one of these holds. A fact about an input that wasn't given never does.
    needs: Vec<Fact>,
    /// Any of these drops all other causes.
    proved_by: Vec<Fact>,
    /// The more of these hold, the earlier the cause is listed.
    supported_by: Vec<Fact>,
    /// Any of these drops the cause.
    ruled_out_by: Vec<Fact>,
}

/// A fact only holds if an input shows it, so a missing input rules nothing out.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Fact {
    /// One of the symptom's own lines contains this text.
    Line(String),
    /// One of its pods logged this catalogue entry, before or after.
    Logged(String),
    /// A configuration breaks this rule.
    Finding(String),
    /// All configurations give this key this value.
    Setting(String, String),
    /// All logged versions are at least this one.
    Since(u32, u32),
    OutsideKubernetes,
}

pub(crate) struct Evidence<'a> {
    pub(crate) incident: &'a Incident,
    pub(crate) log: &'a LogReport,
    pub(crate) configs: &'a [NamedConfigReport],
    pub(crate) runtime: Option<Runtime>,
}

impl Evidence<'_> {
    fn shows(&self, fact: &Fact) -> bool {
        let mut configs = self.configs.iter().map(|config| &config.examined);
        match fact {
            Fact::Line(text) => self.incident.evidence.iter().any(|line| line.text.contains(text)),
            Fact::Logged(id) => self.log.incidents.iter().any(|other| {
                let mut related = other.symptoms.iter().chain(&other.reasons);
                let is_same_pod = self.log.totals.pods.len() == 1
                    || other.pods.iter().any(|pod| self.incident.pods.contains(pod));
                is_same_pod && (other.id == *id || related.any(|lines| lines.id == *id))
            }),
            Fact::Finding(rule) => configs.flat_map(|config| &config.findings).any(|it| it.rule == rule),
            Fact::Setting(key, value) => {
                !self.configs.is_empty()
                    && configs.all(|config| config.value(key).is_some_and(|it| it.to_string() == *value))
            }
            Fact::Since(major, minor) => {
                let oldest = self.log.totals.versions.iter().map(|tag| Version::from_image_tag(tag)).min();
                oldest.flatten() >= Some(Version::new(*major, *minor, 0))
            }
            Fact::OutsideKubernetes => {
                !matches!(self.runtime, None | Some(Runtime::Kubernetes | Runtime::OpenShift))
            }
        }
    }
}

impl Symptom {
    pub(crate) fn find(name: &str) -> Option<&'static Self> {
        SYMPTOMS.iter().find(|symptom| symptom.of.iter().any(|it| it == name))
    }

    /// The symptoms of an incident's own message, and of the errors inside it.
    fn all_of(incident: &Incident) -> impl Iterator<Item = &'static Self> {
        let ids = std::iter::once(&incident.id).chain(incident.reasons.iter().map(|reason| &reason.id));
        ids.flat_map(|id| {
            SYMPTOMS.iter().filter(move |it| it.of.iter().any(|name| name.split('/').next() == Some(id)))
        })
    }

    /// The causes that are left, the likeliest first.
    fn rank(&self, evidence: &Evidence<'_>) -> Vec<&PossibleCause> {
        let count = |facts: &[Fact]| facts.iter().filter(|fact| evidence.shows(fact)).count();
        let mut left: Vec<_> = self.causes.iter().filter(|cause| count(&cause.ruled_out_by) == 0).collect();
        left.retain(|cause| cause.needs.is_empty() || count(&cause.needs) > 0);
        if let Some(proved) = left.iter().find(|cause| count(&cause.proved_by) > 0) {
            return vec![*proved];
        }
        sort::by_key(&mut left, |cause| Reverse(count(&cause.supported_by)));
        left.truncate(MAX_SHOWN_CAUSES);
        left
    }

    /// Tells the runbook which of its cases are proven, and which are ruled out.
    pub(crate) fn weigh_cases(&self, evidence: &Evidence<'_>, known: &mut runbook::Evidence) {
        // A runbook knows by itself which steps a platform has.
        let holds = |facts: &[Fact]| {
            facts.iter().any(|it| !matches!(it, Fact::OutsideKubernetes) && evidence.shows(it))
        };
        let ranked = self.rank(evidence);
        let proved = ranked.first().filter(|cause| holds(&cause.proved_by));

        for cause in &self.causes {
            if holds(&cause.ruled_out_by) || proved.is_some_and(|it| it.cases != cause.cases) {
                known.ruled_out.extend(&cause.cases);
            } else if proved.is_some() || holds(&cause.needs) {
                known.proven.extend(&cause.cases);
            }
        }
    }

    /// The incident's explanation, with the causes that are left.
    pub(crate) fn explain(&self, evidence: &Evidence<'_>) -> String {
        let why = &evidence.incident.why;
        match &self.rank(evidence)[..] {
            [only] => format!("{}. {why}", capitalize(&only.what)),
            causes => format!("{why} {}", list_causes(causes)),
        }
    }

    pub(crate) fn has_one_cause(&self, evidence: &Evidence<'_>) -> bool {
        self.rank(evidence).len() == 1
    }
}

/// How much of an incident a configuration that breaks this rule explains, whichever line carried the error.
pub(crate) fn share_in(rule: &str, incident: &Incident) -> Option<Share> {
    let is_proof = |fact: &Fact| matches!(fact, Fact::Finding(own) if own == rule);
    Symptom::all_of(incident).find_map(|symptom| {
        if symptom.causes.iter().flat_map(|cause| &cause.proved_by).any(is_proof) {
            Some(Share::Whole)
        } else {
            symptom.worsened_by.iter().any(|own| own == rule).then_some(Share::Part)
        }
    })
}

fn list_causes(causes: &[&PossibleCause]) -> String {
    let list: Vec<_> = causes.iter().zip(1..).map(|(it, n)| format!("({n}) {}", it.what)).collect();
    format!("Likely causes: {}.", list.join("; "))
}

#[cfg(test)]
mod tests {
    use ringside_config::{build_finding, examine};

    use super::*;
    use crate::logs::LogAnalyzer;
    use crate::logs::catalogue::Catalogue;
    use crate::logs::cause::kind::CauseCase;
    use crate::logs::cause::template::CauseTemplate;
    use crate::runbook::Runbook;

    const UNHEALTHY: &str = "level=error msg=failed err=\"too many unhealthy instances in the ring\"";

    /// The positions in the symptom's list of the causes that the report names, in its order.
    fn named_causes(symptom: &str, log: &str, config: Option<&str>) -> Vec<usize> {
        let mut analyzer = LogAnalyzer::new();
        analyzer.feed(log.as_bytes());
        let config =
            config.map(|text| NamedConfigReport { name: "a".into(), examined: examine(text).unwrap() });
        let why = analyzer.finish_draft().0.render(&Default::default(), config.as_slice()).why;
        let causes = Symptom::find(symptom).unwrap().causes.iter().enumerate();
        let mut found: Vec<_> =
            causes.filter_map(|(index, it)| Some((why.find(&it.what[1..])?, index))).collect();
        found.sort_unstable();
        found.into_iter().map(|(_, index)| index).collect()
    }

    fn failed_push(error: &str) -> String {
        format!("level=warn msg=\"POST /loki/api/v1/push (500) 1ms Response: {error}\"")
    }

    #[test]
    fn the_built_in_symptoms_name_only_what_exists_and_always_leave_a_cause() {
        let is_entry = |id: &str| Catalogue::embedded().index_of(id).is_some();
        for Symptom { of, causes, worsened_by } in &*SYMPTOMS {
            assert!(worsened_by.iter().all(|rule| build_finding(rule, None, &[]).rule == rule), "{of:?}");
            assert!(of.iter().all(|it| is_entry(it) || CauseCase::NAMES.contains(&it.as_str())), "{of:?}");
            let page_of = |name: &str| {
                let case = CauseCase::NAMES.iter().position(|it| *it == name);
                Catalogue::embedded().page_of(name).or_else(|| CauseTemplate::all()[case?].runbook.as_deref())
            };
            for runbook in of.iter().map(|name| Runbook::find(page_of(name).unwrap()).unwrap()) {
                let has_step = |case: &Case| runbook.cases().any(|own| own == *case);
                assert!(causes.iter().flat_map(|it| &it.cases).all(has_step), "{}", runbook.name);
            }
            assert!(causes.iter().any(|it| it.needs.is_empty() && it.ruled_out_by.is_empty()), "{of:?}");
            for it in causes {
                assert!(!it.what.is_empty() && !it.cases.is_empty(), "{of:?}");
                for fact in
                    [&it.needs, &it.proved_by, &it.supported_by, &it.ruled_out_by].into_iter().flatten()
                {
                    match fact {
                        Fact::Logged(id) => assert!(is_entry(id), "{id}"),
                        Fact::Finding(rule) => assert_eq!(build_finding(rule, None, &[]).rule, rule),
                        Fact::Setting(key, _) => {
                            assert!(ringside_engine::dskit::settings::find(key).is_some(), "{key}")
                        }
                        _ => {}
                    }
                }
            }
        }
    }

    #[test]
    fn a_line_alone_leaves_three_causes_and_a_configuration_can_leave_one() {
        assert_eq!(named_causes("G01", UNHEALTHY, None), [0, 1, 2]);
        assert_eq!(named_causes("G01", UNHEALTHY, Some("common:\n  replication_factor: 1\n")), [0]);
    }

    #[test]
    fn another_line_moves_its_cause_to_the_front() {
        let log = format!("{UNHEALTHY}\nlevel=warn msg=\"failed to fast-join the memberlist cluster\"");
        assert_eq!(named_causes("G01", &log, None), [2, 0, 1]);
    }

    #[test]
    fn the_error_in_the_line_orders_the_causes() {
        let log = |error| format!("Failed to join 10.0.0.2:7946: dial tcp 10.0.0.2:7946: {error}");
        assert_eq!(named_causes("A18", &log("i/o timeout"), None), [3, 4]);
        assert_eq!(named_causes("A18", &log("connect: connection refused"), None), [4, 3]);
    }

    #[test]
    fn a_version_that_would_list_unhealthy_ingesters_rules_them_out() {
        let push = failed_push("at least 2 live replicas required, could only find 1");
        let log = |version| format!("level=info msg=\"Starting Loki\" version={version}\n{push}");
        assert_eq!(named_causes("few", &log("2.3.0"), None), [0, 1, 2]);
        assert_eq!(named_causes("few", &log("3.5.1"), None), [0, 1]);
    }

    #[test]
    fn a_ring_in_memory_is_only_a_cause_if_the_configuration_has_one() {
        let config = "common:\n  replication_factor: 1\n  ring:\n    kvstore:\n      store: inmemory\n";
        assert_eq!(named_causes("few/none", &failed_push("empty ring"), Some(config)), [0, 1]);
        assert_eq!(named_causes("few/none", &failed_push("empty ring"), None), [1, 2, 3]);
    }
}
