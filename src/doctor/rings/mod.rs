//! Judges a real cluster by everything that its processes say, and by which of them are silent.
//!
//! A ring page is one process's copy, read with that process's clock: an ingester that died a moment ago still looks
//! ACTIVE on it, and one whose clock is off looks dead. So each source is a [`Witness`], what they say of each instance is
//! put together ([`known`]), clocks are compared ([`clock`]), and only then is counted whether pushes and queries work
//! ([`outcome`]). The [`Situation`] names the cause before its consequences, and never says more than the witnesses show.
//!
//! To follow a verdict, read [`gather`] (from saved pages to witnesses), [`overview`] (what they know together), [`cause`] (what is
//! wrong, in order) and [`Rings::conclude`] (what comes first, and so gives the headline). Each of the other files finds one kind
//! of trouble.

pub mod facts;
mod from_logs;
mod heartbeats;
mod membership;
mod other_rings;
mod pods;
mod priority;
mod requests;
#[cfg(test)]
mod tests;
mod undecided;
mod wording;

use std::time::Duration;

use facts::names::Names;
use facts::overview::Overview;
pub use facts::overview::processes;
pub use wording::ask_all;

use super::config::{Examined, Severity};
use super::finding::scenarios;
pub use super::finding::{Finding, First, Part, Verdict};
use super::logs::Reading;
use crate::base::text::{list, short_list};
use crate::base::time::WallTime;
pub use crate::cluster::endpoints::ready::Readiness;
use crate::cluster::pasted::Pages;
use crate::cluster::platform::{Place, Tool};
use crate::cluster::pod_list::ListedPod;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::RingConfig;

/// A process, and what it answered.
#[derive(Debug, Clone)]
pub struct Witness {
    /// What the reader calls it: `loki-1`, or an address.
    pub name: String,
    /// Whom the request went to, if that is known: `10.0.0.1:3100`.
    pub host: Option<String>,
    /// Its pages, or what Kubernetes says of its pod; or the error that it returned instead, if it was asked just now.
    pub answer: Result<Pages, String>,
    /// What `/ready` says, if it was asked.
    pub readiness: Option<Readiness>,
    /// What only its earlier pages tell.
    pub over_time: Vec<Finding>,
}

/// Settings that no page shows.
#[derive(Debug, Clone, PartialEq)]
pub struct Assumed {
    pub ring: RingConfig,
    /// Whether the replication factor is known, and not only the default.
    pub is_factor_known: bool,
    /// The same for zone awareness.
    pub is_awareness_known: bool,
    /// How often ingesters write a heartbeat.
    pub heartbeat_period: Duration,
}

impl Default for Assumed {
    fn default() -> Self {
        Self {
            ring: RingConfig::default(),
            is_factor_known: false,
            is_awareness_known: false,
            heartbeat_period: Duration::from_secs(15),
        }
    }
}

/// The verdict on a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Situation {
    pub verdict: Verdict,
    /// One sentence or two: what is wrong, and whether requests work.
    pub headline: String,
    pub since: Option<WallTime>,
    pub first: First,
    /// What not to do meanwhile: a sentence.
    pub avoid: Option<String>,
    /// All that was found, causes first. The first one is the headline's.
    pub findings: Vec<Finding>,
    /// Whose pages it rests on.
    pub rests_on: String,
}

impl Situation {
    /// The headline: what is so, and what follows from it.
    pub fn parts(&self) -> (&str, &str) {
        self.findings.first().map_or((self.headline.as_str(), ""), Finding::parts)
    }

    /// What to do after the first step, with the word before it.
    pub fn then(&self) -> Option<(&'static str, &str)> {
        let has_step = |finding: &&Finding| finding.verdict == self.verdict && finding.first == self.first;
        self.findings.iter().find(has_step)?.then()
    }

    /// Why one of its findings is believed, without [`Self::then`] and the warning in [`Self::avoid`], which are told before.
    pub fn reason(&self, finding: &Finding) -> String {
        finding.reason_after(self.avoid.as_ref())
    }

    /// Whether nothing is known to be wrong. An ingester that died a moment ago isn't known yet.
    pub fn is_calm(&self) -> bool {
        are_calm(&self.findings)
    }
}

fn are_calm(findings: &[Finding]) -> bool {
    let is_calm = |finding: &Finding| match finding.verdict {
        Verdict::Harmless | Verdict::Healthy => true,
        verdict => verdict == Verdict::CantTell && finding.key == "unasked",
    };
    !findings.is_empty() && findings.iter().all(is_calm)
}

/// Whether the clock of a process is off, as far as pages tell.
pub fn has_wrong_clock(witnesses: &[Witness]) -> bool {
    !heartbeats::clock::skews(witnesses, &facts::view::views(witnesses)).is_empty()
}

/// Judges what the witnesses say.
pub fn judge(witnesses: &[Witness], assumed: &Assumed) -> Situation {
    judge_all(witnesses, assumed, None, &[])
}

/// The same with what logs and configurations say. [`super::case`] also compares them with each other.
pub fn judge_all(
    witnesses: &[Witness],
    assumed: &Assumed,
    log: Option<&Reading>,
    configs: &[&Examined],
) -> Situation {
    let configs_say =
        configs.iter().filter_map(|config| config.findings.first()?.to_judge("config", Severity::Act));
    Rings::judge(witnesses, assumed, log).conclude(configs.len(), configs_say)
}

/// What pages say, before anything else is heard.
pub(super) struct Rings<'w> {
    overview: Overview<'w>,
    log: Option<&'w Reading>,
    findings: Vec<Finding>,
}

impl<'w> Rings<'w> {
    pub(super) fn judge(witnesses: &'w [Witness], assumed: &'w Assumed, log: Option<&'w Reading>) -> Self {
        let overview = Overview::of(witnesses, assumed, log);
        Self { findings: of_pages(&overview), overview, log }
    }

    /// Whether they show nothing wrong, and no log of just now says that requests fail.
    pub(super) fn are_calm(&self) -> bool {
        are_calm(&self.findings) && !self.overview.heard.fails()
    }

    /// Puts everything in order, the most urgent first, which gives the headline. `others` is what the configurations say, and
    /// `configs` how many there are.
    pub(super) fn conclude(self, configs: usize, others: impl IntoIterator<Item = Finding>) -> Situation {
        let Self { overview, log, mut findings } = self;
        if let Some(log) = log {
            from_logs::add(log, &overview, &mut findings);
        }
        findings.extend(others);
        // What makes living ingesters look dead comes before them, and failing requests before anything that is about one ring of
        // several.
        let is_cause =
            |finding: &Finding| finding.key == "log" && log.is_some_and(from_logs::hides_ingesters);
        let is_later = |finding: &Finding| overview.heard.fails() && other_rings::is_about_one(finding);
        findings.sort_by_key(|finding| (finding.verdict, !is_cause(finding), is_later(finding)));
        // What rings call well is not well if something else says that requests fail.
        let is_outage = findings.first().is_some_and(|worst| worst.verdict == Verdict::Act);
        if is_outage {
            findings.retain(|finding| finding.key != "service" || finding.verdict != Verdict::Healthy);
        }
        let place = place(overview.witnesses, log);
        let rests_on = rests_on(&overview, &place, log, configs);
        let findings = Vec::from_iter(findings.into_iter().map(|finding| {
            let scenario = finding.scenario.clone().or_else(|| scenarios::of(&finding));
            Finding { scenario, ..finding.fit(&place) }
        }));
        let Some(Finding { verdict, what, since, .. }) = findings.first() else {
            return Situation {
                verdict: Verdict::CantTell,
                headline: "No ring page yet.".into(),
                since: None,
                first: ask_all().fit(&place),
                avoid: None,
                findings,
                rests_on,
            };
        };
        // What has no first step of its own leaves it to what is as urgent.
        let mut steps = findings.iter().filter(|finding| finding.verdict == *verdict);
        let first = steps.find(|finding| !finding.first.what.is_empty()).map(|finding| &finding.first);
        Situation {
            verdict: *verdict,
            headline: what.clone(),
            since: *since,
            first: first.cloned().unwrap_or_default(),
            avoid: avoid(&findings),
            findings,
            rests_on,
        }
    }
}

/// Where the cluster runs, as far as lists of its pods or its logs tell.
pub(super) fn place(witnesses: &[Witness], log: Option<&Reading>) -> Place {
    let places = witnesses.iter().filter_map(Witness::pod).map(ListedPod::place);
    // Texts are written for that namespace, and fit any pod in it.
    let place = places.min_by_key(|place| place.namespace.as_deref() != Some("loki"));
    let log = log.map(|log| log.totals.place.clone()).unwrap_or_default();
    place.unwrap_or_default().or(&log)
}

/// The warning that goes with the headline; else that of whether requests work, which concerns every ingester.
fn avoid(findings: &[Finding]) -> Option<String> {
    let service = findings.iter().skip(1).filter(|finding| finding.key == "service");
    findings.iter().take(1).chain(service).find_map(|finding| finding.avoid.first()).cloned()
}

/// What pages say: of the ingesters first, then of rings that keep no streams.
fn of_pages(overview: &Overview<'_>) -> Vec<Finding> {
    let others = other_rings::rings(overview);
    if overview.views.is_empty() && !others.is_empty() {
        return others;
    }
    if let Some(finding) = membership::structure::instead(&overview.views, overview.assumed) {
        return std::iter::once(finding).chain(others).collect();
    }
    let mut findings = Vec::<Finding>::new();
    for found in overview.witnesses.iter().flat_map(|witness| &witness.over_time) {
        // Whether two processes share a name is judged together with what pages show now.
        if found.key != membership::duplicates::ONE_NAME
            && findings.iter().all(|known| known.key != found.key)
        {
            findings.push(found.clone());
        }
    }
    let lasts = findings.iter().any(heartbeats::history::is_lasting);
    findings.extend(membership::structure::faults(&overview.views, overview.assumed));
    let (notes, mut findings) =
        findings.into_iter().partition::<Vec<_>, _>(|one| one.verdict == Verdict::Healthy);
    findings.extend(priority::in_order(overview).into_iter().filter(|one| !lasts || one.key != "passing"));
    // Beside the ingesters, a ring that looks well or is not used is no news; in an outage, nor is what does no harm.
    let is_outage = findings.iter().any(|one| one.verdict == Verdict::Act);
    let is_news = |other: &Finding| match other.verdict {
        Verdict::Healthy => false,
        Verdict::Harmless if is_outage => false,
        _ => !["unasked", "unused"].contains(&other.key),
    };
    // An instance that is gone there is mostly gone here as well, and logs come before their patterns.
    let lesser = |other: Finding| match other.verdict {
        Verdict::Act if other.key == RingKind::PatternIngester.name() => {
            Finding { verdict: Verdict::NoSpare, ..other }
        }
        _ => other,
    };
    findings.extend(others.into_iter().filter(is_news).map(lesser));
    findings.extend(notes);
    // Once it is known whose clock is off, this machine's is no news.
    if findings.iter().any(|finding| finding.key == "clock") {
        findings.retain(|finding| finding.key != "clock-here");
    }
    // A part of a cluster that is split lacks the zones of the other. And while it is open whether pushes work at all, their
    // spare is no news.
    let is_open = |finding: &Finding| {
        finding.key == "service" && matches!(finding.verdict, Verdict::Wait | Verdict::CantTell)
            || overview.heard.fails()
    };
    if findings.iter().any(|finding| finding.key == "split" || is_open(finding)) {
        findings.retain(|finding| finding.key != "zones");
    }
    findings
}

fn rests_on(overview: &Overview<'_>, place: &Place, log: Option<&Reading>, configs: usize) -> String {
    let (witnesses, known) = (overview.witnesses, Names::of(overview));
    let names = |is_one: &dyn Fn(&Witness) -> bool| {
        let these = witnesses.iter().filter(|witness| is_one(witness));
        short_list(&Vec::from_iter(these.map(|witness| known.call(&witness.name))), 5)
    };
    let (answered, silent) = (
        names(&|witness| witness.pages().is_some()),
        names(&|witness| witness.is_silent() && !witness.is_said_down()),
    );
    let mut grounds = Vec::new();
    if !answered.is_empty() {
        let these = Vec::from_iter(witnesses.iter().filter_map(Witness::pages));
        let are_rings = these.iter().all(|pages| pages.ring.is_some() || !pages.others.is_empty());
        let of_rings = if are_rings { "ring " } else { "" };
        let page = if these.len() == 1 { "page" } else { "pages" };
        grounds.push(format!("the {of_rings}{page} of {answered}"));
    }
    // That pods run says little beside a page.
    let is_list = answered.is_empty() && witnesses.iter().any(Witness::is_listed);
    if is_list || witnesses.iter().any(Witness::is_said_down) {
        let tool = place.tool.unwrap_or_default();
        let pods = if matches!(tool, Tool::Docker | Tool::Podman) { "containers" } else { "pods" };
        grounds.push(format!("the {pods} that {} lists", tool.source()));
    }
    grounds.extend(log.map(|log| match log.totals.files.len() {
        0 | 1 => "1 log".to_owned(),
        files => format!("{files} logs"),
    }));
    grounds.extend(match configs {
        0 => None,
        1 => Some("the configuration".to_owned()),
        _ => Some("the configurations".to_owned()),
    });
    // Names come last: "1 log and the ring pages of a and b".
    grounds.reverse();
    match (grounds.is_empty(), silent.is_empty()) {
        (true, true) => "This input doesn\u{2019}t show the state of any ingester.".into(),
        (true, false) => format!("{silent} didn\u{2019}t respond."),
        (false, true) => format!("Based on {}.", list(&grounds)),
        (false, false) => format!("Based on {}. {silent} didn\u{2019}t respond.", list(&grounds)),
    }
}
