//! Diagnoses all inputs once, and shares the result with every part of the page.

use std::ops::Deref;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::command::Environment;
use ringside_cluster::follow::contemporaries;
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::settings::RingSettings;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_doctor::case::assessment::{Assessment, UserChoices, majority_source};
use ringside_doctor::case::steady::SteadyVerdict;
use ringside_doctor::case::{ClusterInputs, followed};
use ringside_doctor::rings::facts::background::PodCensus;
use ringside_doctor::rings::facts::earlier_ring::EarlierRing;
use ringside_doctor::rings::facts::gather;
use ringside_doctor::rings::{ProcessEvidence, RingAssumptions, detect_environment};
use ringside_engine::base::go::duration;
use ringside_engine::base::time::WallTime;

use crate::live::hold::VerdictHold;
use crate::session::{
    ClusterSession, DEFAULT_PLATFORM, FileContent, InputFile, LogReadState, may_be_unrelated, split_followed,
};

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PageDiagnosis {
    pub(crate) assessment: Assessment,
    /// What its commands are written for.
    pub(crate) environment: Environment,
}

impl Deref for PageDiagnosis {
    type Target = Assessment;

    fn deref(&self) -> &Assessment {
        &self.assessment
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
                hold.with_steady(|steady| {
                    session.diagnose(session.cursor.get(), have_logs_stopped.get(), steady)
                })
            }
        }))
    }

    pub(crate) fn get_untracked(self) -> Option<PageDiagnosis> {
        self.0.get_untracked()
    }

    pub(crate) fn with<T>(self, read: impl FnOnce(Option<&PageDiagnosis>) -> T) -> T {
        self.0.with(|diagnosis| read(diagnosis.as_ref()))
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
    /// `cursor` is `None` for the present.
    pub(crate) fn diagnose(
        self,
        cursor: Option<WallTime>,
        have_logs_stopped: bool,
        steady: Option<&mut SteadyVerdict>,
    ) -> Option<PageDiagnosis> {
        let log_report = self.log_report.get();
        let configs = self.configs.get();
        let mut evidence = self.collect_evidence(cursor);
        let mut census = self.saved_pages.read().census.clone();
        self.add_followed_evidence(cursor, &mut evidence, &mut census);
        if cursor.is_none() {
            self.add_unread_pages(&evidence, &mut census);
        }
        for (_, text) in self.watched_configs.read().iter() {
            census.add_served_config(text);
        }
        if let Some(draft) = self.raw_log_report.read().as_ref() {
            census.add_environment(&draft.environment);
        }
        let at = cursor.or_else(|| untrack(|| self.shown_time())).unwrap_or_else(browser::wall_clock);
        if log_report.is_some() {
            let (watched_ring, rings_at) = self.newest_rings(at);
            census.earlier_ring = watched_ring.or(census.earlier_ring);
            let files = self.files.read();
            let later = files.iter().filter(|file| Some(file.added_at) > rings_at);
            census.logs_after_rings = later.map(|file| file.name.clone()).collect();
        }
        census.chosen_runtime = self.platform.get();
        let mut environment = detect_environment(&evidence, &census, log_report.as_deref());
        // The commands for an address work without a platform.
        if environment.runtime.is_none() && evidence.iter().all(|process| process.host.is_none()) {
            census.chosen_runtime = Some(DEFAULT_PLATFORM);
            environment.runtime = census.chosen_runtime;
        }

        let mut inputs = ClusterInputs::new(evidence, &configs, log_report.as_deref()).with_census(census);
        for file in &*self.files.read() {
            if let FileContent::Excerpt(excerpt) = &file.content {
                inputs.add_excerpt(excerpt.clone());
            }
        }
        if inputs.is_empty() {
            return None;
        }
        if let Some((draft, report)) = self.raw_log_report.read().as_ref().zip(log_report.as_deref()) {
            inputs.faults = draft.faults(report, &environment, &configs);
        }
        inputs.unread = self.unread_files(have_logs_stopped);
        inputs.are_logs_unrelated =
            self.raw_log_report.read().as_ref().is_some_and(|draft| draft.is_unrelated(may_be_unrelated));
        self.tracked_sources.with(|sources| {
            let sources = split_followed(sources).1.into_iter().map(|tracked| &tracked.source);
            inputs.add_histories(&sources.filter(|it| it.kind != SourceKind::Given).collect::<Vec<_>>(), at);
        });
        let coverage = if cursor.is_none() { self.coverage() } else { None };
        let assessment = inputs.assess(&self.user_choices(), coverage, steady, browser::wall_clock());
        Some(PageDiagnosis { assessment, environment })
    }

    /// The last broken ring that a watch has seen until `at`, and when the page got the rings that came after it.
    pub(crate) fn newest_rings(self, at: WallTime) -> (Option<EarlierRing>, Option<WallTime>) {
        let watched = self.with_sources(|sources| {
            let watched: Vec<_> = sources.iter().copied().filter(|it| it.kind != SourceKind::Given).collect();
            EarlierRing::watched(&watched, at)
        });
        let (ring, recovered_at) = watched.unzip();
        (ring, recovered_at.max(self.saved_pages.read().ring_added_at))
    }

    /// Adds the endpoints that have failed, although their process responds.
    fn add_unread_pages(self, evidence: &[ProcessEvidence], census: &mut PodCensus) {
        for tracked in self.tracked_sources.read().iter().filter(|tracked| tracked.poller.is_some()) {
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
    fn collect_evidence(self, cursor: Option<WallTime>) -> Vec<ProcessEvidence> {
        let has_overrides =
            self.settings.with(|settings| !settings.now.is_empty() || settings.ignore_unhealthy.is_some());
        let are_all_saved =
            self.with_sources(|all| all.iter().all(|source| source.kind == SourceKind::Given));
        if has_overrides || !are_all_saved || cursor.is_some() {
            return self.source_evidence(cursor, |_| true);
        }
        let mut processes = self.saved_pages.read().processes.clone();
        for pages in processes.iter_mut().filter_map(|process| process.answer.as_mut().ok()) {
            pages.note_local_time(browser::wall_clock());
        }
        processes
    }

    /// The evidence of the sources: polled ones as of the current time, pasted and recorded ones as of their
    /// last response.
    pub(crate) fn source_evidence(
        self,
        cursor: Option<WallTime>,
        is_wanted: fn(&Source) -> bool,
    ) -> Vec<ProcessEvidence> {
        let selected = self.selected_source_id.get();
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
    fn add_followed_evidence(
        self,
        cursor: Option<WallTime>,
        evidence: &mut Vec<ProcessEvidence>,
        census: &mut PodCensus,
    ) {
        self.tracked_sources.with(|sources| {
            let (sources, _) = split_followed(sources);
            self.with_followed(|cluster| match cursor {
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

    /// The ring settings that the user has changed or confirmed.
    fn user_choices(self) -> UserChoices {
        let settings = self.settings.read();
        let (config, _, errors) = settings.to_config();
        let defaults = RingSettings::default();
        let confirmed = self.confirmed.get();
        let has_factor =
            confirmed.replication_factor || settings.replication_factor != defaults.replication_factor;
        let has_awareness = confirmed.zone_awareness || settings.zone_awareness != defaults.zone_awareness;
        let has_timeout = settings.heartbeat_timeout != defaults.heartbeat_timeout;
        UserChoices {
            replication_factor: (has_factor && errors.replication_factor.is_none())
                .then_some(config.replication_factor),
            zone_awareness: has_awareness.then_some(config.zone_awareness_enabled),
            heartbeat_timeout: has_timeout.then_some(config.heartbeat_timeout),
        }
    }

    /// Selects the source whose ring most sources agree on. Does nothing if any source is polled.
    pub(crate) fn select_majority_ring(self) {
        let majority_id = self.tracked_sources.with_untracked(|tracked| {
            if tracked.iter().any(|tracked| tracked.poller.is_some()) {
                return None;
            }
            let sources: Vec<_> = tracked.iter().map(|tracked| &tracked.source).collect();
            Some(tracked[majority_source(&sources)?].id)
        });
        if majority_id.is_some() {
            self.selected_source_id.set(majority_id);
        }
    }
}

pub(crate) fn describe_settings(assumptions: &RingAssumptions) -> String {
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
