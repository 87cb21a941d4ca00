//! The displayed cluster, the pod or zone that the user has chosen, and what its loss would do.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_doctor::rings::Verdict;
use ringside_draw::RealRingDiagram;
use ringside_draw::palette::Role;
use ringside_draw::ring::Outlook;
use ringside_draw::snapshot::ProcessState;
use ringside_draw::table::natural_cmp;
use ringside_engine::base::sort;
use ringside_engine::base::text::{common_prefix, ellipsize};
use ringside_finding::FindingKind;
use ringside_simulator::setup::from_ring::{FromRingError, RealIngester};
use ringside_whatif::real_cluster::{KnownSettings, LossModel, RealCluster, StateAfterLoss, Victim};

use super::session::ClusterSession;
use super::verdict::diagnosis::DiagnosisMemo;

/// `None` unless the displayed ring decides whether pushes and queries work.
type Observed = Option<Result<Arc<RealCluster>, FromRingError>>;

/// Which pods can restart while others are unavailable.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Restarts {
    NeedSettings,
    Only(Vec<String>),
}

#[derive(Clone, Copy)]
pub(super) struct Losses {
    pub(super) observed: Memo<Observed>,
    pub(super) model: Memo<Option<Arc<LossModel>>>,
    pub(super) victim: Memo<Option<Victim>>,
    /// The cluster without the victim, or else as it is.
    pub(super) shown: Memo<Option<StateAfterLoss>>,
    pub(super) restarts: Memo<Option<Restarts>>,
    /// The model counts these ingesters as down, because they take no copies.
    pub(super) full_disks: Memo<Vec<String>>,
}

impl Losses {
    pub(super) fn new(session: ClusterSession, diagnosis: DiagnosisMemo) -> Self {
        let full_disks = diagnosis.select(|result| result.full_disks.clone());
        let full_disks = Memo::new(move |_| full_disks.get().unwrap_or_default());
        let observed = observe(session, diagnosis, full_disks);
        let model = Memo::new(move |_| Some(Arc::new(LossModel::new(observed.get()?.ok()?))));
        let victim = Memo::new(move |_| {
            let victim = match session.focus.get().instance {
                Some(index) => {
                    Victim::Pod(session.with_ring(|shown| Some(shown.rows.get(index as usize)?.id.clone()))??)
                }
                None => Victim::Zone(session.selected_zone.get()?),
            };
            model.get()?.cluster.ingesters.iter().any(|ingester| victim.includes(ingester)).then_some(victim)
        });
        let by_ring = Memo::new(move |_| Some(model.get()?.outcome(None)));
        let top_finding = diagnosis
            .select(|result| Some((result.diagnosis.findings.first()?.kind(), result.diagnosis.verdict)));
        // The cluster as it is. `None` if the diagnosis knows more about requests than this ring shows.
        let present = Memo::new(move |_| {
            let (FindingKind::Requests | FindingKind::Unverified, verdict) = top_finding.get()?? else {
                return None;
            };
            let outcome = by_ring.get()?;
            let fails = outcome.impact.queries_fail || outcome.impact.unwritable_share > 0.0;
            (fails == (verdict == Verdict::Act)).then_some(outcome)
        });
        let shown = Memo::new(move |_| match victim.get() {
            Some(victim) => Some(model.get()?.outcome(Some(&victim))),
            None => by_ring.get(),
        });
        let restarts = Memo::new(move |_| {
            let model =
                model.get().filter(|model| model.cluster.ingesters.iter().any(RealIngester::is_lost))?;
            let Some(mut pods) = model.restartable() else { return Some(Restarts::NeedSettings) };
            present.get()?;
            sort::by(&mut pods, |a, b| natural_cmp(a, b));
            Some(Restarts::Only(pods.into_iter().map(str::to_owned).collect()))
        });
        Self { observed, model, victim, shown, restarts, full_disks }
    }

    /// A name such as `a-1`, unless only a number would be left.
    pub(super) fn short_name(self, name: &str) -> String {
        let model = self.model.get();
        let prefix =
            common_prefix(model.iter().flat_map(|model| &model.cluster.ingesters).map(|it| &*it.name));
        let short = name.strip_prefix(prefix).filter(|rest| rest.contains('-'));
        ellipsize(short.unwrap_or(name), 40).to_string()
    }

    pub(super) fn victim_name(self) -> Option<String> {
        let (Victim::Pod(name) | Victim::Zone(name)) = self.victim.get()?;
        Some(self.short_name(&name))
    }

    /// What to mark on the displayed ring.
    pub(super) fn outlook(self, diagram: &RealRingDiagram) -> Option<Outlook> {
        let view = diagram.painter().view;
        let place = |name: &str| view.ingester_index(diagram.ring().index_of(name)?);
        let model = self.model.get()?;
        let victim = self.victim.get();
        let full_disks = self.full_disks.get();
        if let Some(first) = full_disks.first() {
            let count = full_disks.len();
            let pods = if count == 1 { self.short_name(first) } else { format!("{count} ingesters") };
            let caption = Some((["A full disk keeps".into(), pods, "from taking lines".into()], Role::Bad));
            let lost = full_disks.iter().filter_map(|name| place(name)).collect();
            return Some(Outlook { lost, zone: None, restartable: Vec::new(), caption });
        }
        let lost = model
            .cluster
            .ingesters
            .iter()
            .filter(|it| victim.as_ref().is_some_and(|victim| victim.includes(it)));
        let lost: Vec<_> = lost.filter_map(|ingester| place(&ingester.name)).collect();
        let zone = match (&victim, lost.first()) {
            (Some(Victim::Zone(_)), Some(index)) => Some(view.ingesters[*index as usize].zone),
            _ => None,
        };
        let restartable = match self.restarts.get() {
            Some(Restarts::Only(pods)) => pods.iter().filter_map(|pod| place(pod)).collect(),
            _ => Vec::new(),
        };
        let caption = match (self.victim_name(), self.shown.get()?.unwritable_streams()) {
            (Some(name), Some(streams)) => {
                Some(([format!("If {name} goes,"), streams, "would take no pushes".into()], Role::Bad))
            }
            (Some(name), None) => Some((
                [format!("If {name} goes,"), "all streams".into(), "would take pushes".into()],
                Role::Ink,
            )),
            (None, Some(streams)) => {
                Some((["By this ring, pushes to".into(), streams, "fail".into()], Role::Bad))
            }
            (None, None) => None,
        };
        Some(Outlook { lost, zone, restartable, caption })
    }
}

fn observe(
    session: ClusterSession,
    diagnosis: DiagnosisMemo,
    full_disks: Memo<Vec<String>>,
) -> Memo<Observed> {
    let assumptions = diagnosis.select(|result| result.assumptions.clone());
    let process_states = diagnosis.select(|result| result.process_states.clone());
    let configured = Memo::new(move |_| {
        let configs = session.configs.get();
        let reports: Vec<_> = configs.iter().map(|config| &config.examined).collect();
        let assumptions = assumptions.get()?;
        let known = KnownSettings {
            replication_factor: assumptions.is_factor_known,
            zone_awareness: assumptions.is_awareness_known,
        };
        let mut cluster =
            RealCluster::configured(&assumptions.ring, known, &reports, session.facts.read().as_ref())?;
        if session.confirmed.get().zone_awareness {
            cluster.confirm_awareness();
        }
        Some(cluster)
    });
    // A poll that only brings new heartbeats gives an equal cluster, so nothing after this memo runs again.
    Memo::new(move |_| {
        if session.with_sources(|sources| sources.iter().any(|source| source.partitions.is_some())) {
            return None;
        }
        let cluster = configured.get()?;
        let mut states = process_states.get()?;
        for name in full_disks.get() {
            states.insert(name.into(), ProcessState::Down);
        }
        session.with_ring(|shown| cluster.with_ring(shown.ring(), shown.now, &states).map(Arc::new))
    })
}
