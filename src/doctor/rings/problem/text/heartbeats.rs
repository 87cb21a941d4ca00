//! Words the problems that make running processes look dead.

use std::time::Duration;

use super::{Class, KEEP_ENTRY_WARNING, finding};
use crate::base::go::duration;
use crate::base::text::{is_or_are, join_sentences};
use crate::base::time::{WallTime, format_age};
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::{DownEvidence, InstanceEvidence};
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::heartbeats::clock::{ClockSkew, Isolation};
use crate::doctor::rings::problem::HeartbeatFault;
use crate::doctor::rings::wording::{
    agree, fetch_all_rings_step, fetch_command, format_names, not_responding_text,
};
use crate::doctor::rings::{Finding, NextStep, Readiness};

pub(super) fn format_secs(seconds: i64) -> String {
    duration::format(Duration::from_secs(seconds.unsigned_abs()))
}

pub(super) fn clocks_differ(class: Class, skew: &ClockSkew, other: &str) -> Finding {
    let offset = format_secs(skew.offset_secs);
    let headline = format!("The clocks of {} and {other} are {offset} apart.", skew.id);
    let why = format!(
        "With only 2 clocks, it’s unclear which one is wrong. The one that is ahead marks the other ingester UNHEALTHY {offset} \
         too early. Compare the time on both nodes with that of a third machine, and fix NTP on the wrong one."
    );
    finding(class, headline, why, fetch_all_rings_step())
        .with_instances([&*skew.id, other])
        .with_warning("Leave all entries in the ring.")
}

pub(super) fn short_timeout(class: Class, view: &ProcessView<'_>, age: Duration) -> Finding {
    let (name, age) = (&view.name, format_age(age));
    let headline = format!(
        "The heartbeat_timeout of {name} is too short: {name} marks running ingesters UNHEALTHY after {age} or less."
    );
    let why = "Heartbeats come every heartbeat_period. If heartbeat_timeout is close to that, running ingesters show as UNHEALTHY \
               until their next heartbeat, and requests may fail. Set heartbeat_timeout to at least 4 times heartbeat_period, and \
               to the same value everywhere.";
    let command = fetch_command(Some(view.process), Action::IngesterHeartbeats);
    let step = NextStep::with_command(format!("See the heartbeat_timeout of {name}"), command);
    finding(class, headline, why, step).with_instances([name])
}

impl ClusterEvidence<'_> {
    pub(super) fn clock_off(&self, class: Class, skew: &ClockSkew, is_down: bool) -> Finding {
        let ClockSkew { id, offset_secs: seconds, .. } = skew;
        let offset_text = format_secs(*seconds);
        let direction = if *seconds > 0 { "ahead" } else { "behind" };
        let consequence = self.skew_consequence(skew, &offset_text, is_down);
        let scheduler_note = if self.forgets_schedulers(skew) {
            format!(
                " Because its clock is so far ahead, it also removes all other query schedulers from their ring. Queries then \
                 depend on the scheduler of {id} alone, and hang while {id} is down."
            )
        } else {
            String::new()
        };
        let hang_note = match self.is_sole_scheduler_down(skew) {
            Some(true) => format!("{id} is down, so queries hang."),
            Some(false) => format!("If {id} is down, queries hang."),
            None => String::new(),
        };
        // The heartbeat of a dead process keeps ageing, so the measured skew is a lower bound.
        let verb = if is_down { "was at least" } else { "is" };
        finding(
            class,
            Headline::new(format!("The clock of {id} {verb} {offset_text} {direction}."), &hang_note),
            format!("{consequence}{scheduler_note}"),
            match self.views.len() {
                1 => fetch_all_rings_step(),
                _ => NextStep::with_command(
                    format!("Find the node of {id}, and fix NTP there"),
                    Action::Locate.on(id),
                ),
            },
        )
        .with_instances([id])
        .with_warning(if is_down {
            "Fix its clock before you start it again."
        } else {
            "Leave its entry in the ring, and don’t restart it."
        })
    }

    fn skew_consequence(&self, skew: &ClockSkew, offset_text: &str, is_down: bool) -> String {
        let ClockSkew { id, offset_secs: seconds, .. } = skew;
        let timeout_secs = self.assumptions.ring.heartbeat_timeout.as_secs() as i64;
        // If the skew exceeds the timeout, the side whose clock is ahead always sees the other side's
        // heartbeats as expired.
        let exceeds_timeout = seconds.abs() > timeout_secs;
        let is_unready = self.views.iter().any(|view| {
            view.own_id.as_ref() == Some(id) && view.process.readiness == Some(Readiness::NotYet)
        });
        let impact = match (exceeds_timeout, is_unready) {
            (true, true) => {
                format!("{id} sees the others as UNHEALTHY, so it isn’t ready and gets no pushes.")
            }
            (true, false) => format!("{id} sees the others as UNHEALTHY. Pushes through it fail."),
            (false, _) => {
                format!(
                    "{id} marks the others UNHEALTHY {offset_text} too early. Pushes through it then fail."
                )
            }
        };
        let stale_entry_note = format!(
            "its entry shows as ACTIVE for {offset_text} longer than usual, and can’t be forgotten before that."
        );
        if *seconds > 0 {
            if is_down {
                format!("{id} is down, but its last heartbeat is in the future: {stale_entry_note}")
            } else {
                format!("{impact} If it crashes, {stale_entry_note}")
            }
        } else {
            let effect = if exceeds_timeout {
                format!("The others see {id} as UNHEALTHY, although it is running.")
            } else {
                format!("The others mark {id} UNHEALTHY {offset_text} too early.")
            };
            format!("{effect} After a restart it may not get back into the ring.")
        }
    }

    pub(super) fn isolated(&self, class: Class, skew: &ClockSkew) -> Finding {
        let ClockSkew { id, offset_secs: seconds, isolation } = skew;
        let explanation = match isolation {
            Isolation::HeartbeatsMissing => {
                "Either its clock is ahead, or the heartbeats of the others aren’t reaching it."
            }
            Isolation::Confirmed => "Either it’s cut off, or all others are down.",
            _ => "Either its clock is ahead, or it’s cut off, or all others are down.",
        };
        // A log may be newer than the `/ring` response.
        let others = self.instances.iter().filter(|instance| instance.id != *id);
        let silent_secs = others
            .filter_map(|instance| self.heartbeat_age(instance))
            .min()
            .map_or(*seconds, |age| age.max(*seconds));
        let silence_text = format_secs(silent_secs);
        let has_own_view = self.views.iter().any(|view| view.own_id.as_ref() == Some(id));
        let headline = if has_own_view {
            Headline::new(
                format!("{id} hasn’t heard from any other ingester for {silence_text}."),
                explanation,
            )
        } else {
            // What the page shows is sure, so it comes before the possible causes.
            let timeout = self.assumptions.ring.heartbeat_timeout;
            let unhealthy = self.instances_where(|instance| {
                self.views.iter().all(|view| view.marks_unhealthy(&instance.id, timeout))
            });
            let state = format!("{} UNHEALTHY", is_or_are(unhealthy.len()));
            let state_text =
                if unhealthy.is_empty() { String::new() } else { self.describe_subset(&unhealthy, &state) };
            Headline::new(
                join_sentences([
                    &*state_text,
                    &format!("Only {id} has sent a heartbeat in the last {silence_text}."),
                ]),
                if *isolation == Isolation::HeartbeatsMissing {
                    explanation
                } else {
                    "If this is its own page, either its clock is ahead, or it’s cut off. Otherwise all others are \
                         down."
                },
            )
        };
        let observer_name = if has_own_view { &**id } else { "The process that shows this ring" };
        let why = format!(
            "{observer_name} lost contact with all others at the same time. If they are running, requests through them may work."
        );
        let warning =
            "Don’t restart pods or remove ring entries until you know whether the others are running.";
        finding(class, headline, why, fetch_all_rings_step()).with_instances([id]).with_warning(warning)
    }

    pub(super) fn missing_heartbeats(
        &self,
        class: Class,
        affected: &[&InstanceEvidence],
        fault: &HeartbeatFault,
    ) -> Finding {
        let (first, timeout) = (affected[0], self.assumptions.ring.heartbeat_timeout);
        let late_heartbeat_age = first.down_evidence.iter().find_map(|evidence| match evidence {
            DownEvidence::LateHeartbeat(age) => Some(*age),
            _ => None,
        });
        let ids = format_names(affected);
        let verb = is_or_are(affected.len());
        let (possessive, pronoun) = if affected.len() == 1 { ("its", "it") } else { ("their", "them") };
        let is_expired_everywhere = |instance: &InstanceEvidence| {
            self.views.iter().all(|view| view.marks_unhealthy(&instance.id, timeout))
        };
        let are_all_expired = self.instances.len() > 1 && self.instances.iter().all(is_expired_everywhere);
        let headline = match late_heartbeat_age {
            Some(age) => Headline::new(
                format!("{ids} {verb} running, but {possessive} heartbeats are late."),
                &format!(
                    "The ring marks {pronoun} UNHEALTHY in {}.",
                    format_age(timeout.saturating_sub(age))
                ),
            ),
            None if are_all_expired && affected.len() < self.instances.len() => {
                format!("{ids} {verb} running, but all {} ingesters show as UNHEALTHY.", self.instances.len())
                    .into()
            }
            None => Headline::new(
                format!("{ids} {verb} running, but the ring has no recent heartbeat from {pronoun}."),
                &format!("The ring shows {pronoun} as UNHEALTHY."),
            ),
        };
        let explanation = match fault {
            HeartbeatFault::NeverSent => {
                "None has arrived since the ingester registered: either its heartbeat_period is 0, or it’s longer than \
                 the heartbeat_timeout."
            }
            HeartbeatFault::NotDelivered => {
                "The ingester sends heartbeats, but gossip doesn’t deliver them to the others. Check port 7946."
            }
            HeartbeatFault::NotSentLately => {
                "The ingester hasn’t sent a heartbeat lately. Either its heartbeat_period is too long for the \
                 heartbeat_timeout, or it was paused, is short of CPU or has only just started."
            }
        };
        let are_all_affected =
            are_all_expired || affected.len() > 1 && affected.len() == self.instances.len();
        let store_hint =
            "All ingesters are affected, so check whether the store of the ring (Consul, etcd) is up.";
        let why = join_sentences([explanation, if are_all_affected { store_hint } else { "" }]);
        let step = self.gossip_port_step().unwrap_or_else(|| {
            let command = Action::HeartbeatLines.on(&first.id);
            NextStep::with_command(format!("See what {} logs about heartbeats", first.id), command)
        });
        let finding =
            finding(class, headline, why, step).with_instances(affected).with_warning(KEEP_ENTRY_WARNING);
        Finding { since: Some(WallTime::from_unix_secs(first.heartbeat_at)), ..finding }
    }

    pub(super) fn hung(&self, class: Class, hung: &[&InstanceEvidence], do_pushes_fail: bool) -> Finding {
        let (ids, id, count) = (format_names(hung), &hung[0].id, hung.len());
        let reasons =
            agree(count, "it is hung, or its node is down", "they are hung, or their nodes are down");
        // Without further evidence, the problem may be the connection from this machine.
        let doubt = if hung.iter().all(|instance| instance.is_down()) {
            ""
        } else {
            agree(count, ", or it can’t be reached from here", ", or they can’t be reached from here")
        };
        let headline = format!("{ids} {}: either {reasons}{doubt}.", not_responding_text(count));
        let is_entry_point = hung.iter().any(|instance| self.is_hung_entry_point(instance));
        let effect =
            is_entry_point.then(|| format!("Requests that reach {} hang.", agree(count, "it", "them")));
        let headline = Headline::new(headline, &effect.unwrap_or_default());
        let sentences = [
            (!do_pushes_fail && !is_entry_point)
                .then(|| format!("Pushes don’t wait for {}.", agree(count, "it", "them"))),
            Some(format!(
                "If {ids} also {} queries, those wait until they time out.",
                agree(count, "runs", "run")
            )),
            self.format_time_to_unhealthy(hung[0])
                .map(|time| format!("The ring marks {id} UNHEALTHY in {time}.")),
        ];
        let why = join_sentences(sentences.iter().flatten().map(String::as_str));
        let commands = [Action::Describe.on(id), Action::Usage.on(id)];
        let step = NextStep::with_commands(format!("See what {id} is doing"), commands);
        let since = Some(WallTime::from_unix_secs(hung[0].heartbeat_at));
        Finding { since, ..finding(class, headline, why, step).with_instances(hung) }
    }

    /// How much longer the ring shows a lost ingester as ACTIVE, formatted as a duration.
    pub(crate) fn format_time_to_unhealthy(&self, instance: &InstanceEvidence) -> Option<String> {
        let remaining_secs =
            self.assumptions.ring.heartbeat_timeout.as_secs() as i64 - self.heartbeat_age(instance)?;
        let is_predictable = self.skews.is_empty() && !instance.is_marked_unhealthy();
        (is_predictable && remaining_secs > 0).then(|| format_age(Duration::from_secs(remaining_secs as u64)))
    }
}
