//! Diagnoses all inputs once, and shares the result with every part of the page.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::follow::{Coverage, contemporaries};
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::rhythm;
use ringside_cluster::settings::RingSettings;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_config as config;
use ringside_doctor::case::{ClusterInputs, followed};
use ringside_doctor::rings;
use ringside_doctor::rings::facts::background::PodCensus;
use ringside_doctor::rings::facts::gather;
use ringside_doctor::rings::{ClusterDiagnosis, NextStep, ProcessEvidence, RingAssumptions, Verdict};
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::go::duration;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_finding::FindingKind;

use crate::live::hold::VerdictHold;
use crate::session::{
    ClusterSession, FileContent, InputFile, LogReadState, may_be_unrelated, split_followed,
};

/// The cluster's diagnosis, with the additional results that the My cluster page shows.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PageDiagnosis {
    pub(crate) diagnosis: ClusterDiagnosis,
    /// Contradictions between rings, logs and configurations.
    pub(crate) contradictions: Vec<config::ConfigFinding>,
    /// The ring settings behind the verdict.
    pub(crate) assumptions: RingAssumptions,
    /// The state of each instance's process.
    pub(crate) process_states: BTreeMap<Arc<str>, ProcessState>,
    /// The ingesters that refuse writes for lack of disk space.
    pub(crate) full_disks: Vec<String>,
    pub(crate) has_wrong_clock: bool,
    /// Whether the files that were tried as logs turned out to be about something else.
    pub(crate) skips_logs: bool,
    /// Whether the latest responses look better than `diagnosis`, but haven't done so for long.
    pub(crate) is_held: bool,
    pub(crate) watches_only_rings: bool,
}

impl PageDiagnosis {
    pub(crate) fn has_headline_from(&self, kind: FindingKind) -> bool {
        self.diagnosis.findings.first().is_some_and(|finding| finding.kind() == kind)
    }
}

/// The diagnosis of all inputs; `None` if there are none, or while they are being opened.
#[derive(Clone, Copy)]
pub(crate) struct DiagnosisMemo(Memo<Option<PageDiagnosis>>);

impl DiagnosisMemo {
    pub(crate) fn new(session: ClusterSession) -> Self {
        let have_logs_stopped = Memo::new(move |_| {
            matches!(session.log_state.get(), LogReadState::Cancelled | LogReadState::Failed(_))
        });
        let hold = VerdictHold::new(session);
        Self(Memo::new(move |_| {
            // Wait until all files are open, because a subset of them could lead to the opposite verdict.
            if session.opening_count.get() > 0 {
                None
            } else {
                session.diagnose(have_logs_stopped.get(), hold)
            }
        }))
    }

    pub(crate) fn get_untracked(self) -> Option<PageDiagnosis> {
        self.0.get_untracked()
    }

    pub(crate) fn is_available(self) -> Memo<bool> {
        Memo::new(move |_| self.0.with(Option::is_some))
    }

    /// A memo of one part of the diagnosis, so that a view only re-renders when that part changes. This
    /// matters because a polled cluster is diagnosed every second, and users can't select the text of a
    /// command that keeps being re-rendered.
    pub(crate) fn select<T>(self, read: fn(&PageDiagnosis) -> T) -> Memo<Option<T>>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| self.0.with(|diagnosis| diagnosis.as_ref().map(read)))
    }
}

impl ClusterSession {
    fn diagnose(self, have_logs_stopped: bool, hold: VerdictHold) -> Option<PageDiagnosis> {
        let (log_report, configs) = (self.log_report.get(), self.configs.get());
        let (mut evidence, mut census) = (self.collect_evidence(), self.saved_pages.read().census.clone());
        self.add_followed_evidence(&mut evidence, &mut census);
        self.add_polled_counters(&evidence, &mut census);
        for (_, text) in self.watched_configs.read().iter() {
            census.add_served_config(text);
        }
        let at = self.cursor.get().or_else(|| Some(self.recorded_range()?.1));
        self.with_sources(|sources| {
            census.is_polled = sources.iter().any(|source| source.kind == SourceKind::Polled);
            let watched = sources.iter().copied().filter(|source| source.kind != SourceKind::Given);
            census.heartbeat_period = at.and_then(|at| rhythm::cluster_period(watched, at));
        });
        self.raw_log_report
            .with(|draft| draft.as_ref().map(|draft| census.add_environment(&draft.environment)));
        let requests = census.request_counts();
        let watches_only_rings = census.watches_only_rings();
        let mut inputs = ClusterInputs::new(evidence, &configs, log_report.as_deref()).with_census(census);
        for file in &*self.files.read() {
            if let FileContent::Excerpt(excerpt) = &file.content {
                inputs.add_excerpt(excerpt.clone());
            }
        }
        if inputs.is_empty() {
            return None;
        }
        inputs.unread = self.unread_files(have_logs_stopped);
        inputs.are_logs_unrelated =
            self.raw_log_report.read().as_ref().is_some_and(|draft| draft.is_unrelated(may_be_unrelated));
        inputs.identify_processes();
        let assumptions = self.with_user_settings(inputs.assumptions());
        let process_states = inputs.process_states(&assumptions);
        let full_disks = inputs.full_disks();
        let has_wrong_clock = inputs.witnesses.len() > 1 && rings::has_wrong_clock(&inputs.witnesses);
        let skips_logs = inputs.skips_logs();
        let result = inputs.diagnose_with(&assumptions, browser::wall_clock());
        let (mut diagnosis, contradictions) = (result.situation, result.together);
        if let Some(coverage) = self.coverage() {
            wait_for_unasked_pods(&mut diagnosis, coverage);
        }
        let latest_verdict = diagnosis.verdict;
        let diagnosis = hold.update(diagnosis, requests);
        Some(PageDiagnosis {
            is_held: diagnosis.verdict.is_more_urgent_than(latest_verdict),
            diagnosis,
            watches_only_rings,
            contradictions,
            assumptions: self.with_factor_to_draw(assumptions),
            process_states,
            full_disks,
            has_wrong_clock,
            skips_logs,
        })
    }

    /// A lone ingester under the default factor would be drawn as an outage, on a mere guess.
    fn with_factor_to_draw(self, mut assumptions: RingAssumptions) -> RingAssumptions {
        let is_alone = self.with_sources(|sources| {
            let frames = sources.iter().filter_map(|source| source.history.latest_frame());
            frames.map(|frame| frame.roster.entries().len()).max() == Some(1)
        });
        if is_alone && !assumptions.is_factor_known {
            assumptions.ring.replication_factor = 1;
        }
        assumptions
    }

    /// Counters have no history, so they only count for the present, and while their process responds.
    fn add_polled_counters(self, evidence: &[ProcessEvidence], census: &mut PodCensus) {
        if self.cursor.get().is_some() {
            return;
        }
        for tracked in self.tracked_sources.read().iter().filter(|tracked| tracked.poller.is_some()) {
            census.add_watched(
                &tracked.source,
                tracked.extra_pages.counters.ingester(),
                browser::wall_clock(),
            );
            let name = tracked.source.display_name(tracked.source.history.latest_frame());
            if evidence.iter().any(|process| *process.name == *name && process.answer.is_ok()) {
                tracked.extra_pages.add_to(census.traffic.get_or_insert_default(), &name);
            }
        }
    }

    fn unread_files(self, have_logs_stopped: bool) -> Vec<String> {
        let draft = self.raw_log_report.read();
        let logs = draft.as_ref().map_or(&[][..], |draft| &draft.unread_files);
        let is_unread = |file: &&InputFile| match &file.content {
            FileContent::Log => {
                have_logs_stopped || logs.contains(&file.name) && !may_be_unrelated(&file.name)
            }
            FileContent::Config(_) | FileContent::Excerpt(_) => false,
            FileContent::Unreadable(failure) => failure.may_matter,
        };
        self.files.with(|files| files.iter().filter(is_unread).map(|file| file.name.clone()).collect())
    }

    /// Saved pages are diagnosed as the CLI does it. Anything that involves time needs the sources' histories.
    fn collect_evidence(self) -> Vec<ProcessEvidence> {
        let has_overrides =
            self.settings.with(|settings| !settings.now.is_empty() || settings.ignore_unhealthy.is_some());
        let are_all_saved =
            self.with_sources(|all| all.iter().all(|source| source.kind == SourceKind::Given));
        if has_overrides || !are_all_saved || self.cursor.get().is_some() {
            return self.source_evidence(|_| true);
        }
        let mut processes = self.saved_pages.read().processes.clone();
        for pages in processes.iter_mut().filter_map(|process| process.answer.as_mut().ok()) {
            pages.at.get_or_insert_with(browser::wall_clock);
        }
        processes
    }

    /// The evidence of the sources: polled ones as of the current time, pasted and recorded ones as of their
    /// last response.
    pub(crate) fn source_evidence(self, is_wanted: fn(&Source) -> bool) -> Vec<ProcessEvidence> {
        let (cursor, selected) = (self.cursor.get(), self.selected_source_id.get());
        self.tracked_sources.with(|sources| {
            let (_, mut sources) = split_followed(sources);
            sources.retain(|tracked| is_wanted(&tracked.source));
            let mut at = cursor.unwrap_or_else(browser::wall_clock);
            if sources.iter().any(|tracked| tracked.source.kind == SourceKind::Polled) {
                self.tick.track();
            } else if !self.is_following() {
                let ends = sources.iter().filter_map(|tracked| tracked.source.history.last_poll_at());
                at = ends.max().map_or(at, |last| last.min(at));
            }
            let mut evidence = Vec::new();
            let (other_rings, ingester_rings) =
                sources.into_iter().partition::<Vec<_>, _>(|tracked| tracked.source.has_other_ring());
            for tracked in ingester_rings.into_iter().chain(other_rings) {
                let Some(mut process) = ProcessEvidence::from_source(&tracked.source, at) else { continue };
                if let Ok(pages) = &mut process.answer {
                    self.apply_overrides(pages, selected == Some(tracked.id));
                }
                gather::add_source(&mut evidence, process);
            }
            evidence
        })
    }

    /// Adds the followed cluster as of its last round. For a time in the past, only its rings are kept.
    fn add_followed_evidence(self, evidence: &mut Vec<ProcessEvidence>, census: &mut PodCensus) {
        self.tracked_sources.with(|sources| {
            let (sources, _) = split_followed(sources);
            self.with_followed(|cluster| match self.cursor.get() {
                None => followed::add_followed(evidence, census, cluster, &sources),
                Some(at) => evidence.extend(
                    contemporaries(&sources, at)
                        .into_iter()
                        .filter_map(|source| ProcessEvidence::from_source(source, at)),
                ),
            });
            let is_followed = |name: &str| sources.iter().any(|source| *source.name == *name);
            let processes = evidence.iter_mut().filter(|process| is_followed(&process.name));
            for pages in processes.filter_map(|process| process.answer.as_mut().ok()) {
                self.apply_overrides(pages, false);
            }
        });
    }

    /// Applies the user's overrides: the time of evaluation and, for the selected source, the kind of ring.
    fn apply_overrides(self, pages: &mut ProcessPages, is_selected: bool) {
        let settings = self.settings.read();
        let (config, now, _) = settings.to_config();
        if let Some(now) = now {
            pages.evaluate_at(now, config.heartbeat_timeout);
        }
        if let Some(ignores_unhealthy) = settings.ignore_unhealthy.filter(|_| is_selected) {
            pages.override_ring_kind(!ignores_unhealthy);
        }
    }

    /// Overrides the detected `assumptions` with each ring setting that the user has changed or confirmed.
    fn with_user_settings(self, mut assumptions: RingAssumptions) -> RingAssumptions {
        let settings = self.settings.read();
        let (user_config, defaults) = (settings.to_config().0, RingSettings::default());
        let confirmed = self.confirmed.get();
        let has_factor =
            confirmed.replication_factor || settings.replication_factor != defaults.replication_factor;
        if has_factor && settings.to_config().2.replication_factor.is_none() {
            assumptions.ring.replication_factor = user_config.replication_factor;
            assumptions.is_factor_known = true;
        }
        if confirmed.zone_awareness || settings.zone_awareness != defaults.zone_awareness {
            assumptions.ring.zone_awareness_enabled = user_config.zone_awareness_enabled;
            assumptions.is_awareness_known = true;
        }
        if settings.heartbeat_timeout != defaults.heartbeat_timeout {
            assumptions.ring.heartbeat_timeout = user_config.heartbeat_timeout;
        }
        assumptions
    }

    /// Selects the source whose ring most sources agree on, and on a tie the newest. A process that is cut
    /// off, or has a wrong clock, would wrongly show the others as unhealthy. Does nothing if any source is
    /// polled.
    pub(crate) fn select_majority_ring(self) {
        let majority_id = self.tracked_sources.with_untracked(|sources| {
            if sources.iter().any(|tracked| tracked.poller.is_some()) {
                return None;
            }
            let ingester_rings = sources.iter().filter(|tracked| !tracked.source.has_other_ring());
            let mut rings = Vec::new();
            for tracked in ingester_rings {
                let Some(frame) = tracked.source.history.latest_frame() else { continue };
                let page = frame.to_page();
                let active =
                    page.desc.ingesters.keys().filter(|id| page.shown_state(id) == DisplayedState::ACTIVE);
                rings.push((tracked.id, frame.at, active.cloned().collect::<Vec<_>>()));
            }
            let vote_count = |active: &Vec<_>| rings.iter().filter(|(.., other)| other == active).count();
            Some(rings.iter().max_by_key(|(_, at, active)| (vote_count(active), *at))?.0)
        });
        if majority_id.is_some() {
            self.selected_source_id.set(majority_id);
        }
    }
}

/// If all that the diagnosis lacks is the answers of pods whose turn is yet to come, there is nothing to do.
fn wait_for_unasked_pods(diagnosis: &mut ClusterDiagnosis, coverage: Coverage) {
    if coverage.unasked > 0 && diagnosis.is_all_clear() && diagnosis.verdict == Verdict::CantTell {
        let what = format!("Wait until all pods have been asked: {} to go.", coverage.unasked);
        diagnosis.first = NextStep { what, command: None };
    }
}

pub(crate) fn describe_settings(PageDiagnosis { assumptions, .. }: &PageDiagnosis) -> String {
    let config = &assumptions.ring;
    let zone_awareness = match (config.zone_awareness_enabled, assumptions.is_awareness_known) {
        (true, _) => "on",
        (false, true) => "off",
        (false, false) => "unknown",
    };
    let timeout = duration::format(config.heartbeat_timeout);
    let doubt = if assumptions.is_factor_known { "" } else { " (a guess)" };
    format!(
        "Replication factor {}{doubt}, heartbeat timeout {timeout}, zone awareness {zone_awareness}",
        config.replication_factor
    )
}
