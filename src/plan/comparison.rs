//! The cluster before and after a change, and what the two rings can bear.

use super::deployment::{AWARE, Deployed, FACTOR, members_of, resized};
use super::restarts::Effect;
use super::rollout::{How, Simulated, Upgrade};
use super::settings::Settings;
use super::tolerance::{Exact, Loss, Member};
use super::{PlanError, restarts};
use crate::cluster::endpoints::ring::RingPage;
use crate::doctor::config::{Change, EffectiveValue, Value, changes, unread_change};

/// Everything that the answer is made of.
#[derive(Debug)]
pub(crate) struct Compared {
    /// Nothing if a single file is to be explained.
    pub(super) old: Option<Deployed>,
    pub(super) new: Deployed,
    pub(super) changes: Vec<Change>,
    /// The first part of the texts that differs but wasn’t read.
    pub(super) unread: Option<String>,
    pub(super) settings: Settings,
    pub(super) page: Option<RingPage>,
    pub(super) upgrade: Upgrade,
    /// The ring as it is.
    pub(super) before: Exact,
    /// The ring when the upgrade is over.
    pub(super) after: Exact,
    /// The same while entries of removed ingesters are still in it, if they leave any.
    pub(super) left: Option<Exact>,
    /// The ingesters that go away for good.
    pub(super) removed: Vec<Member>,
    /// Whether all ingesters have other tokens afterwards.
    pub(super) draws_again: bool,
    pub(super) simulated: Option<Simulated>,
}

impl Compared {
    pub(super) fn new(
        old: Option<Deployed>,
        new: Deployed,
        settings: Settings,
        page: Option<RingPage>,
    ) -> Result<Self, PlanError> {
        let mut changes = old
            .as_ref()
            .map_or_else(Vec::new, |old| changes((&old.text, &old.examined), (&new.text, &new.examined)));
        let release = |side: &Deployed| side.updates().map(|updates| updates.release.clone());
        let (was, is) = (old.as_ref().and_then(release), release(&new));
        if was.is_some() && was != is {
            changes.insert(0, Change { key: "chart".into(), was, is, line: None });
        }
        let unread = old.as_ref().and_then(|old| unread_change(&old.text, &new.text, &changes));
        let upgrade = Upgrade::of(old.as_ref(), &new, &changes);
        let now = old.as_ref().unwrap_or(&new);
        let known = page.as_ref().map(members_of);
        if known.as_ref().is_some_and(|known| known.iter().all(|member| member.tokens.is_empty())) {
            return Err(PlanError::NoTokens);
        }
        let first = known.clone().unwrap_or_else(|| now.members());
        let before = now.ring(&first);
        let mut later = match known.filter(|_| upgrade.how != How::Replaced) {
            Some(known) if now.has_sets_of(&new) => resized(&known, upgrade.counts.0, upgrade.counts.1),
            Some(known) => {
                let own = |member: Member| {
                    known.iter().find(|known| known.name == member.name).cloned().unwrap_or(member)
                };
                new.members().into_iter().map(own).collect()
            }
            None => new.members(),
        };
        let draws_again = upgrade.how == How::Rolling && old.is_some() && new.gets_new_tokens();
        if draws_again {
            later.iter_mut().for_each(Member::draw_again);
        }
        let after = new.ring(&later);
        let is_removed = |member: &Member| later.iter().all(|later| later.name != member.name);
        let removed = first.into_iter().filter(is_removed).collect::<Vec<_>>();
        let mut entries = Vec::from_iter(removed.iter().filter(|member| now.leaves_entry(member)).cloned());
        entries.iter_mut().for_each(|member| member.is_healthy = false);
        let left = (!entries.is_empty()).then(|| new.ring(&[later, entries].concat()));
        Ok(Self {
            old,
            new,
            changes,
            unread,
            settings,
            page,
            upgrade,
            before,
            after,
            left,
            removed,
            draws_again,
            simulated: None,
        })
    }

    /// The cluster as it is.
    pub(super) fn now(&self) -> &Deployed {
        self.old.as_ref().unwrap_or(&self.new)
    }

    /// What fails at the worst moment of the upgrade, with the settings of one side.
    pub(super) fn during(&self, side: &Deployed) -> Loss {
        let is_away = self.upgrade.is_away(side);
        let members = side.members();
        let stopped = side.ring(&members).without(&is_away);
        if !side.options.lifecycler.unregister_on_shutdown {
            return stopped;
        }
        // The others no longer count those that left. Before that, an ingester that flushes answers queries only.
        let left = members.into_iter().filter(|member| !is_away(&member.name, &member.zone));
        let left = side.ring(&Vec::from_iter(left)).without(|_, _| false);
        Loss {
            streams: if side.flushes() { left.streams.max(stopped.streams) } else { left.streams },
            ..left
        }
    }

    /// Why ingesters restart, if that is only because of a setting; else nothing.
    pub(super) fn why_restart(&self) -> String {
        let all =
            self.changes.iter().filter(|change| restarts::on(self.new.kind(), [*change]) > Effect::Nothing);
        let all = Vec::from_iter(all.map(|change| change.key.as_str()));
        let restarts = matches!(self.upgrade.how, How::Rolling | How::Operator);
        match all.first() {
            Some(key) if restarts && all.iter().all(|key| restarts::is_configuration(key)) => {
                format!("Every change of Loki\u{2019}s configuration restarts all pods, also that of {key}.")
            }
            _ => String::new(),
        }
    }

    /// The ring right after the upgrade.
    pub(super) fn right_after(&self) -> &Exact {
        self.left.as_ref().unwrap_or(&self.after)
    }

    /// Whether logs that are not in object storage yet go away with the volume of an ingester that restarts.
    pub(super) fn loses_volumes(&self) -> bool {
        let now = self.now();
        !(now.flushes() || now.is_persistent() && self.new.is_persistent())
    }

    /// The first of these values that the change is about, else the first one.
    pub(super) fn decides(&self, keys: &[&str]) -> Option<&EffectiveValue> {
        let is_new = |key: &&&str| {
            let value = |side: &Deployed| side.get(key).map(|known| known.value.clone());
            self.old.as_ref().is_some_and(|old| value(old) != value(&self.new))
        };
        let key = keys.iter().find(is_new).or(keys.first())?;
        match self.new.updates() {
            // The chart has a value of its own for it.
            Some(updates) if *key == AWARE && self.new.kind() == "ingester" => Some(&updates.zones),
            _ => self.new.get(key),
        }
    }

    /// What decides how many ingesters may be lost.
    pub(super) fn decides_losses(&self) -> Option<&EffectiveValue> {
        self.decides(&[FACTOR, AWARE, self.replicas()])
    }

    /// The key with the number of ingesters.
    pub(super) fn replicas(&self) -> &'static str {
        self.new.examined.topology.as_ref().map_or("replicas", |topology| topology.ingesters_key)
    }

    /// Values of the new file that decide something here and that only a template knows.
    pub(super) fn hidden(&self) -> Vec<&str> {
        let keys = [FACTOR, AWARE, super::deployment::TIMEOUT, "ingester.lifecycler.ring.kvstore.store"];
        let of_loki = keys.iter().filter_map(|key| self.new.get(key));
        let updates =
            self.new.updates().into_iter().flat_map(|updates| [&updates.strategy, &updates.operator]);
        let all = of_loki.chain(updates);
        all.filter(|known| known.value == Value::Unknown).map(|known| known.key.as_str()).collect()
    }
}
