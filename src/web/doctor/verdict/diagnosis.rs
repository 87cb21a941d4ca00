//! Has everything judged that was given, once for all parts of the page.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;

use crate::base::go::duration;
use crate::cluster::pasted::Pages;
use crate::cluster::settings::Settings;
use crate::cluster::watch::SourceKind;
use crate::doctor::case::Case;
use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{Assumed, Finding, Situation, Witness};
use crate::doctor::{config, rings};
use crate::draw::snapshot::ProcessState;
use crate::dskit::ring::ShownState;
use crate::web::browser;
use crate::web::doctor::session::ClusterSession;

/// The judge's answer, as the page needs it.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Judged {
    pub(crate) situation: Situation,
    /// Contradictions between rings, logs and configurations.
    pub(crate) together: Vec<config::Finding>,
    /// The settings that the verdict rests on, in a sentence; empty without rings.
    pub(crate) read_with: String,
    /// The state of each instance's process.
    pub(crate) processes: BTreeMap<Arc<str>, ProcessState>,
    pub(crate) has_wrong_clock: bool,
}

/// The judge's answer to all inputs; nothing if there are none, or while they are being opened.
#[derive(Clone, Copy)]
pub(crate) struct Judgement(Memo<Option<Judged>>);

impl Judgement {
    pub(crate) fn new(session: ClusterSession) -> Self {
        Self(Memo::new(move |_| {
            // Half of the files may lead to the opposite verdict.
            if session.opening.get() > 0 { None } else { session.judge() }
        }))
    }

    pub(crate) fn get_untracked(self) -> Option<Judged> {
        self.0.get_untracked()
    }

    /// Whether there is an answer.
    pub(crate) fn is_there(self) -> Memo<bool> {
        Memo::new(move |_| self.0.with(Option::is_some))
    }

    /// A part of the answer, which is only drawn again when it has changed. A watched cluster is judged every second, and you
    /// can't select a command that keeps being replaced.
    pub(crate) fn part<T>(self, read: fn(&Judged) -> T) -> Memo<Option<T>>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| self.0.with(|judged| judged.as_ref().map(read)))
    }

    /// Whether any finding matches. The answer shows them, so other parts of the page need not.
    pub(crate) fn tells(self, is_one: impl Fn(&Finding) -> bool) -> bool {
        self.0.with(|judged| judged.iter().flat_map(|judged| &judged.situation.findings).any(is_one))
    }
}

impl ClusterSession {
    fn judge(self) -> Option<Judged> {
        let (log, configs) = (self.log.get(), self.configs.get());
        let case = Case::of(self.witnesses(), &configs, log.as_deref());
        if case.is_empty() {
            return None;
        }
        let assumed = self.assumed(case.assumed());
        let read_with = if case.witnesses.is_empty() { String::new() } else { read_with(&assumed) };
        let processes = rings::processes(&case.witnesses, &assumed);
        let has_wrong_clock = case.witnesses.len() > 1 && rings::has_wrong_clock(&case.witnesses);
        let judged = case.judge_as(&assumed, browser::clock());
        let (situation, together) = (judged.situation, judged.together);
        Some(Judged { situation, together, read_with, processes, has_wrong_clock })
    }

    /// What all sources say: those that are watched now, pasted and recorded ones as of their last page.
    fn witnesses(self) -> Vec<Witness> {
        let (cursor, selected) = (self.cursor.get(), self.selected.get());
        self.watched.with(|all| {
            let at = if all.iter().any(|one| one.source.kind == SourceKind::Polled) {
                self.tick.track();
                cursor.unwrap_or_else(browser::clock)
            } else {
                let last = all.iter().filter_map(|one| one.source.history.latest()).map(|last| last.at).max();
                let at = cursor.unwrap_or_else(browser::clock);
                last.map_or(at, |last| last.min(at))
            };
            let mut witnesses = Vec::new();
            let (others, own) = all.iter().partition::<Vec<_>, _>(|one| one.source.has_other_ring());
            for one in own.into_iter().chain(others) {
                let Some(mut witness) = Witness::of_source(&one.source, at) else { continue };
                if let Ok(pages) = &mut witness.answer {
                    self.read_as_set(pages, selected == Some(one.id));
                }
                gather::add_source(&mut witnesses, witness);
            }
            witnesses
        })
    }

    /// Reads pages as the reader has set it: at which time, and as which ring, if they are those shown.
    fn read_as_set(self, pages: &mut Pages, is_shown: bool) {
        self.settings.with(|settings| {
            let (config, now, _) = settings.config();
            if let Some(now) = now {
                pages.read_at(now, config.heartbeat_timeout);
            }
            if let Some(one_is_enough) = settings.ignore_unhealthy.filter(|_| is_shown) {
                pages.insist(!one_is_enough);
            }
        });
    }

    /// Settings that no page shows: those that the reader has changed, else the known ones.
    fn assumed(self, mut known: Assumed) -> Assumed {
        self.settings.with(|settings| {
            let (own, unset) = (settings.config().0, Settings::default());
            if settings.replication_factor != unset.replication_factor {
                (known.ring.replication_factor, known.is_factor_known) = (own.replication_factor, true);
            }
            if settings.zone_awareness != unset.zone_awareness {
                let is_aware = own.zone_awareness_enabled;
                (known.ring.zone_awareness_enabled, known.is_awareness_known) = (is_aware, true);
            }
            if settings.heartbeat_timeout != unset.heartbeat_timeout {
                known.ring.heartbeat_timeout = own.heartbeat_timeout;
            }
            known
        })
    }

    /// Of pages that were given together, selects the ring that most agree on, else the newest: a process that is cut off, or has a
    /// wrong clock, accuses the others.
    pub(crate) fn select_what_most_say(self) {
        let found = self.watched.with_untracked(|all| {
            if all.iter().any(|one| one.poller.is_some()) {
                return None;
            }
            let rings = all.iter().filter(|one| !one.source.has_other_ring()).filter_map(|one| {
                let frame = one.source.history.latest()?;
                let page = frame.page();
                let well = page.desc.ingesters.keys().filter(|id| page.shown_state(id) == ShownState::ACTIVE);
                Some((one.id, frame.at, Vec::from_iter(well.cloned())))
            });
            let rings = Vec::from_iter(rings);
            let votes = |well: &Vec<_>| rings.iter().filter(|(.., other)| other == well).count();
            Some(rings.iter().max_by_key(|(_, at, well)| (votes(well), *at))?.0)
        });
        if found.is_some() {
            self.selected.set(found);
        }
    }
}

fn read_with(assumed: &Assumed) -> String {
    let config = &assumed.ring;
    let zones = match (config.zone_awareness_enabled, assumed.is_awareness_known) {
        (true, _) => "on",
        (false, true) => "off",
        (false, false) => "unknown",
    };
    let timeout = duration::format(config.heartbeat_timeout);
    format!(
        "Settings used: replication factor {}, heartbeat timeout {timeout}, zone awareness {zones}. You can change them below.",
        config.replication_factor
    )
}
