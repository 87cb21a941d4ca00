//! Diagnoses all inputs once, and shares the result with every part of the page.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::follow::contemporaries;
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::settings::RingSettings;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_doctor::case::assessment::{Assessment, UserChoices, majority_source};
use ringside_doctor::case::steady::SteadyVerdict;
use ringside_doctor::case::{ClusterInputs, followed};
use ringside_doctor::rings::ProcessEvidence;
use ringside_doctor::rings::facts::background::PodCensus;
use ringside_doctor::rings::facts::gather;
use ringside_engine::base::go::duration;
use ringside_engine::base::time::WallTime;

use crate::live::hold::VerdictHold;
use crate::session::{
    ClusterSession, FileContent, InputFile, LogReadState, may_be_unrelated, split_followed,
};

/// The diagnosis of all inputs; `None` if there are none, or while they are being opened.
#[derive(Clone, Copy)]
pub(crate) struct DiagnosisMemo(Memo<Option<Assessment>>);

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
                hold.with_steady(|steady| session.diagnose(have_logs_stopped.get(), steady))
            }
        }))
    }

    pub(crate) fn get_untracked(self) -> Option<Assessment> {
        self.0.get_untracked()
    }

    pub(crate) fn is_available(self) -> Memo<bool> {
        Memo::new(move |_| self.0.with(Option::is_some))
    }

    /// A memo of one part of the diagnosis, so that a view only re-renders when that part changes. This
    /// matters because a polled cluster is diagnosed every second, and users can't select the text of a
    /// command that keeps being re-rendered.
    pub(crate) fn select<T>(self, read: fn(&Assessment) -> T) -> Memo<Option<T>>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| self.0.with(|diagnosis| diagnosis.as_ref().map(read)))
    }
}

impl ClusterSession {
    fn diagnose(self, have_logs_stopped: bool, steady: Option<&mut SteadyVerdict>) -> Option<Assessment> {
        let (log_report, configs) = (self.log_report.get(), self.configs.get());
        let (mut evidence, mut census) = (self.collect_evidence(), self.saved_pages.read().census.clone());
        self.add_followed_evidence(&mut evidence, &mut census);
        if self.cursor.get().is_none() {
            self.add_unread_pages(&evidence, &mut census);
        }
        for (_, text) in self.watched_configs.read().iter() {
            census.add_served_config(text);
        }
        self.raw_log_report
            .with(|draft| draft.as_ref().map(|draft| census.add_environment(&draft.environment)));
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
        self.tracked_sources.with(|tracked| {
            let sources = split_followed(tracked).1.into_iter().map(|tracked| &tracked.source);
            let watched: Vec<_> = sources.filter(|source| source.kind != SourceKind::Given).collect();
            inputs.add_histories(&watched, self.evidence_time(&watched));
        });
        Some(inputs.assess(&self.user_choices(), self.coverage(), steady, browser::wall_clock()))
    }

    /// Polled sources count as of the current time, and pasted and recorded ones as of their last response.
    fn evidence_time(self, sources: &[&Source]) -> WallTime {
        let at = self.cursor.get().unwrap_or_else(browser::wall_clock);
        if sources.iter().any(|source| source.kind == SourceKind::Polled) {
            self.tick.track();
            return at;
        }
        if self.is_following() {
            return at;
        }
        let ends = sources.iter().filter_map(|source| source.history.last_poll_at());
        ends.max().map_or(at, |last| last.min(at))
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

    pub(crate) fn source_evidence(self, is_wanted: fn(&Source) -> bool) -> Vec<ProcessEvidence> {
        let selected = self.selected_source_id.get();
        self.tracked_sources.with(|sources| {
            let (_, mut sources) = split_followed(sources);
            sources.retain(|tracked| is_wanted(&tracked.source));
            let at = self.evidence_time(&sources.iter().map(|tracked| &tracked.source).collect::<Vec<_>>());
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

pub(crate) fn describe_settings(Assessment { assumptions, .. }: &Assessment) -> String {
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
