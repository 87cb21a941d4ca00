//! What can't be said yet: it takes pages of processes that were not asked, or settings that no page shows.

use std::collections::BTreeSet;
use std::time::Duration;

use super::facts::instances::Known;
use super::facts::overview::Overview;
use super::facts::process_outcome;
use super::facts::process_outcome::Outcome;
use super::membership::transient::LEAVES;
use super::pods::next_step::look_for;
use super::requests::service::{FORGETTING, are_stopping};
use super::wording::{all_of, ask_all, died_since, get, names_of, no_answer, requests, span};
use super::{Finding, First, Verdict, Witness};
use crate::base::text::{sentences, short_percent};
use crate::base::time::age_text;
use crate::doctor::finding::Headline;
use crate::dskit::ring::RingConfig;
use crate::loki::service::Service;

impl Overview<'_> {
    /// Rings of one ingester.
    pub(super) fn too_few(&self) -> Option<Finding> {
        match self.known.as_slice() {
            [known] if !self.assumed.is_factor_known => {
                Some(only_one(known, self.views.first().map(|view| view.witness)))
            }
            _ => None,
        }
    }

    /// Whether there are zones, and it isn't known whether copies are spread over them.
    pub(super) fn zones_may_count(&self) -> bool {
        let zones = self.views.iter().flat_map(|view| view.page.zones());
        !self.assumed.is_awareness_known && BTreeSet::from_iter(zones).len() > 1
    }

    /// Losses that matter or not, depending on a setting that isn't known.
    pub(super) fn zones(&self) -> Option<Finding> {
        if !self.zones_may_count() {
            return None;
        }
        // What comes with zone awareness, and without it, if that is not the same.
        let differs = |is_lost: fn(&Known) -> bool| {
            let with = |zone_awareness_enabled: bool| {
                let config = RingConfig { zone_awareness_enabled, ..self.assumed.ring.clone() };
                let worst =
                    self.worst_of(|view| process_outcome::if_gone(view, &config, &self.known, is_lost));
                worst.map(|worst| worst.outcome)
            };
            let (aware, unaware) = (with(true)?, with(false)?);
            // A difference that no percentage shows is none.
            let is_same = (aware.push, aware.query) == (unaware.push, unaware.query)
                && (aware.refused - unaware.refused).abs() < 0.000_5;
            (!is_same).then_some((aware, unaware))
        };
        let gone = self.those(Known::is_gone);
        let Some((aware, unaware)) = differs(Known::is_gone).filter(|_| !gone.is_empty()) else {
            let (aware, unaware) = differs(Known::may_be_missed)?;
            return self.zones_in_doubt(&gone, &aware, &unaware);
        };
        let lost = self.lost(&gone);
        let (with, without) = (requests(&aware), requests(&unaware));
        let follows = match aware.worst().max(unaware.worst()) {
            Service::Fails
                if aware.query == unaware.query
                    && let Some(share) = streams_of_both(&aware, &unaware) =>
            {
                match aware.query {
                    Service::Fails => format!("Queries fail, and pushes fail for {share}."),
                    Service::NoSpare => {
                        format!("Pushes fail for {share}. Queries work, but one more loss breaks them.")
                    }
                    Service::Works => format!("Pushes fail for {share}, but queries work."),
                }
            }
            _ => format!("If zone awareness is on, {with}. If it\u{2019}s off, {without}."),
        };
        let open = Finding::new(
            "zones-or-not",
            aware.worst().min(unaware.worst()).into(),
            Headline::of_sentences([lost, follows]),
            format!(
                "{} To see whether zone awareness is on, check zone_awareness_enabled on /config.",
                self.why(&gone)
            ),
            look_for(gone[0]),
        );
        Some(open.about(&gone).warn(FORGETTING))
    }

    /// The same of ingesters that only may be down.
    fn zones_in_doubt(&self, gone: &[&Known], aware: &Outcome, unaware: &Outcome) -> Option<Finding> {
        let maybe = self.those(|known| !known.is_gone() && known.is_doubtful());
        let fails = aware.worst().min(unaware.worst()) == Service::Fails;
        let first = maybe.first().filter(|_| fails && !maybe.iter().all(|known| known.starts()))?;
        let says = match streams_of_both(aware, unaware) {
            Some(share) if aware.query == Service::Fails && unaware.query == Service::Fails => {
                format!("queries fail, and pushes fail for {share}")
            }
            _ => format!(
                "what works depends on zone awareness. If it\u{2019}s on, {}. If it\u{2019}s off, {}",
                requests(aware),
                requests(unaware)
            ),
        };
        let lost = Vec::from_iter(gone.iter().chain(&maybe).copied());
        let open = Finding::new(
            "zones-or-not",
            Verdict::Act,
            self.doubt(gone, &maybe, &says),
            format!("{} To see which applies, check zone_awareness_enabled on /config.", self.why(&lost)),
            look_for(first),
        );
        Some(open.about(&lost).warn(FORGETTING))
    }

    /// Says so if ingesters that were not asked may be down, and if that would matter: requests would fail, or one more loss would
    /// break them.
    pub(super) fn unasked(&self, service: Service) -> Option<Finding> {
        let unasked = self.those(Known::is_unasked);
        if unasked.is_empty() {
            return None;
        }
        let without = self.worst(|known| !known.answers)?.outcome.worst();
        if without >= service {
            return None;
        }
        let seen = match self.views.as_slice() {
            [view] => format!("according to {}", view.name),
            views => format!("according to {} ring pages", views.len()),
        };
        let (missing, others) =
            self.known.iter().partition::<Vec<_>, _>(|known| known.is_gone() || known.silence().is_some());
        let oldest = others.iter().filter_map(|known| self.age(known)).max()?;
        let oldest = age_text(Duration::from_secs(oldest.max(0) as u64));
        let count = others.len();
        let so_many = match (missing.is_empty(), count) {
            (true, _) => all_of(count, "ingester", "ingesters"),
            (false, 1) => "The other".to_owned(),
            (false, _) => "The others".to_owned(),
        };
        let was = if count == 1 { "was" } else { "were" };
        let alive = format!("{so_many} {was} alive {oldest} ago, {seen}.");
        let ids = names_of(&unasked);
        let they_are = if unasked.len() == 1 { "it is" } else { "they are" };
        let no_page = match ids.rsplit_once(" and ") {
            Some((first, last)) if unasked.len() > 1 => {
                format!("There are no ring pages from {first} or {last}")
            }
            _ => format!("There\u{2019}s no ring page from {ids}"),
        };
        let (gone, silent) = missing.into_iter().partition::<Vec<_>, _>(|known| known.is_gone());
        let leaves = if silent.is_empty() && are_stopping(&gone) { LEAVES } else { "" };
        let (verdict, what, first) = match gone.first().or(silent.first()) {
            None if without != Service::Fails => {
                let what = Headline::new(
                    "Pushes and queries work.",
                    &format!("{no_page}. If {they_are} down, one more loss breaks pushes and queries."),
                );
                (Verdict::CantTell, what, ask_all())
            }
            None => {
                // If most have shown a page, those without one are the news.
                let is_news = unasked.len() * 2 < self.known.len();
                let unseen = is_news.then(|| format!("{no_page}, which may be down."));
                let then = [alive, died_since(count, "ingester")];
                (Verdict::CantTell, Headline::of_sentences(unseen.into_iter().chain(then)), ask_all())
            }
            Some(first) => {
                let lost = (!gone.is_empty()).then(|| self.lost(&gone));
                let silent = (!silent.is_empty()).then(|| self.some(&silent, no_answer(silent.len())));
                let what = Headline::of_sentences(lost.into_iter().chain(silent).chain([alive]));
                (if leaves.is_empty() { Verdict::NoSpare } else { Verdict::Wait }, what, look_for(first))
            }
        };
        // Else that is the first step.
        let ask_too = match verdict {
            Verdict::CantTell => String::new(),
            _ => format!(" To be sure, also paste /ring of {ids}."),
        };
        let finding = Finding::new(
            "unasked",
            verdict,
            what,
            sentences([
                leaves,
                &*format!(
                    "A ring takes {} to notice that an ingester is down. Pushes and queries may fail before that.{ask_too}",
                    span(self.assumed.ring.heartbeat_timeout)
                ),
            ]),
            first,
        );
        Some(finding.about(gone.iter().chain(&silent)))
    }
}

/// The streams for which pushes fail with zone awareness and without it, if some do in both cases.
fn streams_of_both(aware: &Outcome, unaware: &Outcome) -> Option<String> {
    let shares = [aware.refused.min(unaware.refused), aware.refused.max(unaware.refused)];
    let [least, most] = shares.map(|share| short_percent(share * 100.0));
    (shares[0] > 0.0).then(|| format!("{least} to {most} of the streams"))
}

fn only_one(known: &Known, witness: Option<&Witness>) -> Finding {
    Finding::new(
        "only-one",
        Verdict::CantTell,
        Headline::new(
            format!("{} is the only ingester.", known.id),
            "That\u{2019}s fine with replication_factor 1. With 3, all pushes and queries fail.",
        ),
        "A ring page doesn\u{2019}t show the replication factor.",
        First::look(
            "See the replication factor",
            format!("{} | grep replication_factor", get(witness, "config", "")),
        ),
    )
}
