//! Judges all that is known at once: the verdict, and what contradicts in what was given.

use std::cmp::Reverse;

use super::cross_check;
use super::cross_check::{LogFacts, Seen};
use crate::base::time::WallTime;
use crate::doctor::config;
use crate::doctor::config::{ConfigPart, Severity};
use crate::doctor::logs::Reading;
use crate::doctor::rings::{Assumed, Finding, Rings, Situation, Verdict, Witness, place};

/// The verdict on a cluster, and what contradicts in its inputs.
#[derive(Debug, Clone, PartialEq)]
pub struct Judged {
    pub situation: Situation,
    /// What contradicts, most severe first.
    pub together: Vec<config::Finding>,
}

/// Judges what processes, logs and configurations say. Rings without a time of their own are compared as of `now`.
pub(crate) fn judge(
    witnesses: &[Witness],
    assumed: &Assumed,
    log: Option<&Reading>,
    configs: &[ConfigPart],
    now: WallTime,
) -> Judged {
    let rings = Rings::judge(witnesses, assumed, log);
    let (is_calm, facts, given) = (rings.are_calm(), log.map(LogFacts::of), cross_check::given(configs));

    // How files differ is a finding of its own. What a ring contradicts is among its findings, which count with these files; and a
    // log may be older than a label.
    let named = Vec::from_iter(configs.iter().map(|part| (part.name.as_str(), &part.examined)));
    let mut together = config::compare(&named);
    // Where nothing else is known, what should only be checked counts as well.
    let least = if witnesses.is_empty() && log.is_none() { Severity::Look } else { Severity::Act };
    let found = configs.iter().filter_map(|part| part.examined.findings.first()?.to_judge("config", least));
    let found = found.chain(together.iter().filter_map(|found| found.to_judge(found.rule, Severity::Act)));
    let situation = rings.conclude(configs.len(), found);
    together.extend(given.iter().filter_map(|config| cross_check::label(*config, facts.as_ref()?)));

    let pages = witnesses.iter().filter_map(|witness| witness.answer.as_ref().ok());
    for (pages, page) in pages.filter_map(|pages| Some((pages, pages.ring.as_ref()?))) {
        let seen = Seen { page, now: page.now.or(pages.at).unwrap_or(now), is_calm };
        for found in cross_check::with_ring(&given, seen, facts.as_ref()) {
            if !together.contains(&found) {
                together.push(found);
            }
        }
    }
    // Findings say once that a log is about the past.
    let is_past = |found: &Finding| found.key == "log" && found.verdict >= Verdict::Harmless;
    let is_told = situation.findings.iter().any(is_past);
    together.retain(|found| !is_told || found.rule != "LOG-PAST");
    together.sort_by_key(|found| Reverse(found.severity));
    let place = place(witnesses, log);
    Judged { situation, together: together.into_iter().map(|found| found.fit(&place)).collect() }
}
