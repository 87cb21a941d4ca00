//! The tour's second chapter: a heartbeat, the states of a ring entry, and the error “failed to fast-join”.
//!
//! Each step is rehearsed, and lasts until the run shows what its caption says.

use std::time::Duration;

use ringside_change::words::{describe_any, pod_noun};
use ringside_cluster::facts::OTHER_TARGETS;
use ringside_draw::gossip::RingList;
use ringside_draw::pods::unit::Unit;
use ringside_engine::base::text::{capitalize, join_sentences, spell_number};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::StoreKind;
use ringside_figure::block::rows::{Subject, write_wait};
use ringside_figure::rehearsal::Rehearsal;
use ringside_simulator::narration::quotes::QuoteKind;
use ringside_simulator::pods::gossip::{list_own_ring, list_rings};

use super::event_captions::plural_noun;
use super::{Stage, StepTopic, Tour};

const CHAPTER: &str = "chapter: Gossip\n";
/// With Loki's defaults, a pod passes through LEAVING and JOINING too fast to be seen, or skips them.
const SLOW_RESTART: &str =
    "observe-period=10s, final-sleep=10s, persist-tokens=off, unregister-on-shutdown=on";
/// A step goes on for this long after its state has appeared.
const LINGER_SECS: u64 = 5;
const MIN_HEALING_SECS: u64 = 40;
const MAX_STEP_SECS: u64 = 600;

/// What a step shows at its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sight {
    /// The others list the pod in this state.
    State(DisplayedState),
    /// It has failed to fast-join, and only lists itself.
    OwnRing,
    /// There is one ring again, in which it lists all ingesters.
    MergedRings,
    /// There are still two rings.
    LastingSplit,
    /// The only pod has failed to fast-join, and requests fail.
    LoneStart,
}

/// A step whose length isn't known yet.
struct Scene {
    sight: Sight,
    caption: String,
    lines: String,
}

/// The steps that share one run.
struct Act<'a> {
    pod: &'a str,
    /// What is left of the longest time that a run may take.
    remaining_secs: u64,
    rehearsal: Option<Rehearsal>,
}

impl Sight {
    fn is_shown(self, pod: &str, rehearsal: &Rehearsal) -> bool {
        let simulation = rehearsal.simulation();
        let state_in = |list: &RingList| list.entries.iter().find(|it| *it.name == *pod).map(|it| it.state);
        let own_list = || list_own_ring(simulation.pod(pod)?, simulation);
        let has_failed_to_join = || {
            rehearsal.quote().is_some_and(|quote| quote.kind == QuoteKind::FailedJoin && quote.label == pod)
        };

        match self {
            Self::State(state) => list_rings(simulation).first().and_then(state_in) == Some(state),
            Self::OwnRing => {
                own_list().is_some_and(|list| {
                    list.entries.len() == 1 && state_in(&list) == Some(DisplayedState::ACTIVE)
                }) && has_failed_to_join()
            }
            Self::MergedRings => {
                let ingester_count = simulation.pods.iter().filter(|pod| pod.is_ingester()).count();
                let is_whole = |list: &RingList| {
                    list.entries.iter().filter(|it| it.state == DisplayedState::ACTIVE).count()
                        == ingester_count
                };
                own_list().is_some_and(|list| is_whole(&list))
                    && matches!(&list_rings(simulation)[..], [list] if is_whole(list))
            }
            Self::LastingSplit => list_rings(simulation).len() > 1,
            Self::LoneStart => has_failed_to_join() && rehearsal.failures() == [true; 2],
        }
    }
}

impl Act<'_> {
    /// How long the last step of `story` has to last. `None` if its sight doesn't appear.
    fn time_last_step(&mut self, story: &str, sight: Sight) -> Option<u64> {
        match &mut self.rehearsal {
            Some(rehearsal) => rehearsal.extend(story).ok()?,
            None => self.rehearsal = Rehearsal::new(story).ok(),
        }
        let rehearsal = self.rehearsal.as_mut()?;

        let first = match sight {
            Sight::MergedRings | Sight::LastingSplit => MIN_HEALING_SECS - LINGER_SECS,
            Sight::State(_) | Sight::OwnRing | Sight::LoneStart => 1,
        };
        let mut shown_secs = 0;
        let secs = (first..=MAX_STEP_SECS.min(self.remaining_secs)).find(|secs| {
            shown_secs = if sight.is_shown(self.pod, rehearsal.at(*secs)) { shown_secs + 1 } else { 0 };
            shown_secs > LINGER_SECS
        })?;
        self.remaining_secs -= secs;
        Some(secs)
    }
}

impl Tour {
    pub(super) fn add_gossip_chapter(&mut self, stage: &Stage) {
        let subject = &stage.subject;
        if subject.options.store != StoreKind::Memberlist {
            return;
        }
        let Some(pod) = &subject.last_ingester() else { return };
        let words = Words { subject, pod, possessive: self.possessive() };
        let new_act = |used_secs| Act {
            pod,
            remaining_secs: subject.max_secs.saturating_sub(used_secs),
            rehearsal: None,
        };
        if words.member_count() == 1 {
            self.add_scenes(&mut new_act(0), [words.lone_start()]);
            return;
        }

        // The picture follows a heartbeat from two periods before.
        let secs = (3 * subject.options.lifecycler.heartbeat_period.0).as_secs().max(15);
        if secs > MAX_STEP_SECS.min(subject.max_secs) {
            return;
        }
        let lines = format!(
            "{CHAPTER}button: See how they keep in touch\nreset: {SLOW_RESTART}\n{}",
            write_wait(secs)
        );
        let parts = format!("gossip, heartbeat of {pod}");
        self.add_drawn_step(StepTopic::Heartbeat, &words.describe_heartbeat(), &parts, &lines);
        self.add_scenes(&mut new_act(secs), [words.leaving(), words.joining()]);
        let crash = &mut new_act(0);
        if self.add_scenes(crash, [words.unhealthy(), words.own_ring()]).is_some() {
            self.add_healing(crash, &words);
        }
    }

    /// A scene that doesn't come about is left out, and so are those after it. The result is then `None`.
    fn add_scenes(&mut self, act: &mut Act<'_>, scenes: impl IntoIterator<Item = Scene>) -> Option<()> {
        for scene in scenes {
            let secs = act.time_last_step(&self.draft_with(&scene.lines), scene.sight)?;
            self.add_scene(scene, secs);
        }
        Some(())
    }

    /// A pod whose join has reached the pod itself counts that as a success, and doesn't try again.
    fn add_healing(&mut self, act: &mut Act<'_>, words: &Words<'_>) -> Option<()> {
        const LINES: &str = "button: Heal the network\ndo: heal\n";

        let story = self.draft_with(LINES);
        let unit = words.unit();
        let (sight, secs, outcome) = if let Some(secs) = act.time_last_step(&story, Sight::MergedRings) {
            let has_joined =
                act.rehearsal.as_ref()?.quote().is_some_and(|it| it.kind == QuoteKind::SuccessfulJoin);
            let cause =
                if has_joined { format!("The {unit} keeps trying") } else { "The network heals".to_owned() };
            (Sight::MergedRings, secs, format!("{cause}, and the rings merge."))
        } else if words.subject.options.memberlist.rejoin_interval.0.is_zero() {
            let outcome = format!(
                "The network heals, but the rings stay apart. This {unit} has stopped trying to join."
            );
            (Sight::LastingSplit, act.time_last_step(&story, Sight::LastingSplit)?, outcome)
        } else {
            return None;
        };
        self.add_scene(
            Scene { sight, caption: format!("{outcome} {}", words.advise()), lines: LINES.to_owned() },
            secs,
        );
        Some(())
    }

    /// The story so far, and a step with these lines.
    fn draft_with(&self, lines: &str) -> String {
        format!("{}\nstep: The next step\n{lines}", self.block)
    }

    fn add_scene(&mut self, Scene { sight, caption, lines }: Scene, secs: u64) {
        self.add_drawn_step(StepTopic::Gossip(sight), &caption, "gossip", &(lines + &write_wait(secs)));
    }
}

struct Words<'a> {
    subject: &'a Subject,
    pod: &'a str,
    possessive: &'static str,
}

impl Words<'_> {
    fn member_count(&self) -> usize {
        self.subject.options.groups.iter().map(|group| group.count).sum()
    }

    /// What runs any part of Loki.
    const fn unit(&self) -> Unit {
        if self.subject.shape.platform.is_kubernetes() { Unit::Pod } else { Unit::Container }
    }

    fn describe_heartbeat(&self) -> String {
        let Subject { shape, options, .. } = self.subject;
        let simulated =
            |target| options.groups.iter().filter(|it| it.target == target).map(|it| it.count).sum::<usize>();
        // A run only has a few of each of the other pods.
        let has_more = OTHER_TARGETS
            .into_iter()
            .zip(shape.other_pods)
            .any(|(target, count)| count.is_some_and(|count| usize::from(count) > simulated(target)));
        let members = match self.member_count() {
            _ if has_more => format!("All Loki {}s", self.unit()),
            2 => format!("Both Loki {}s", self.unit()),
            count => format!("All {} Loki {}s", spell_number(count), self.unit()),
        };
        let period = match options.lifecycler.heartbeat_period.0 {
            period if period == Duration::from_secs(60) => "minute".to_owned(),
            period if period == Duration::from_secs(1) => "second".to_owned(),
            period => DurationStyle::Exact.format(period),
        };
        let news = match self.member_count() {
            2 => "sends the other a **heartbeat**, which says that it is **ACTIVE**",
            _ => "tells a few others that it is **ACTIVE**, and they pass this **heartbeat** on",
        };
        format!("{members} share the ring by gossip. Every {period}, {} {news}.", self.pod)
    }

    fn leaving(&self) -> Scene {
        Scene {
            sight: Sight::State(DisplayedState::LEAVING),
            caption: format!(
                "{} that shuts down is LEAVING. It gets no new lines, but it still answers queries.",
                capitalize(&describe_any(self.subject.shape))
            ),
            lines: format!("button: Restart {0}\ndo: restart {0}\n", self.pod),
        }
    }

    fn joining(&self) -> Scene {
        let state = format!(
            "{} that starts is JOINING. It has picked its tokens, but gets no lines until it is ACTIVE.",
            capitalize(&describe_any(self.subject.shape))
        );
        let really = if self.subject.options.lifecycler.observe_period.0.is_zero() {
            format!(
                "{} real {}s skip this wait, because `observe_period` is 0.",
                self.possessive,
                self.unit()
            )
        } else {
            String::new()
        };
        Scene {
            sight: Sight::State(DisplayedState::JOINING),
            caption: join_sentences([&*state, &really]),
            lines: "button: See it come back\n".to_owned(),
        }
    }

    fn unhealthy(&self) -> Scene {
        Scene {
            sight: Sight::State(DisplayedState::Unhealthy),
            caption: format!(
                "{} that crashes turns UNHEALTHY. It can’t tell the others, so its entry stays ACTIVE until its last \
                 heartbeat is {} old.",
                capitalize(&describe_any(self.subject.shape)),
                DurationStyle::Exact.format(self.subject.options.lifecycler.heartbeat_timeout.0)
            ),
            lines: format!("button: Crash {0}\nreset: yes\ndo: kill {0}\n", self.pod),
        }
    }

    fn own_ring(&self) -> Scene {
        Scene {
            sight: Sight::OwnRing,
            caption: format!(
                "A {} that finds no others logs “failed to fast-join”. Here {} starts while its network is cut, so it \
                 begins a ring of its own.",
                self.unit(),
                self.pod
            ),
            lines: format!("button: Start it without a network\ndo: cut {0}\ndo: start {0}\n", self.pod),
        }
    }

    fn advise(&self) -> String {
        let shape = self.subject.shape;
        let unit = self.unit();
        let check = match shape.ingesters {
            1 => format!("the other {unit}s’ `/ring` pages list it"),
            2 => format!("the {unit}’s `/ring` page lists both {}", plural_noun(shape)),
            count => {
                format!("the {unit}’s `/ring` page lists all {} {}", spell_number(count), plural_noun(shape))
            }
        };
        format!(
            "At a normal start, a {unit} finds the others within seconds, so the error is usually harmless. To be sure, \
             check that {check}."
        )
    }

    fn lone_start(&self) -> Scene {
        let noun = pod_noun(self.subject.shape);
        Scene {
            sight: Sight::LoneStart,
            caption: format!(
                "{} only {noun} logs “failed to fast-join” when it starts. There is no other {noun} to find, so the \
                 error is harmless. Requests fail until the {noun} is Ready.",
                self.possessive
            ),
            lines: format!("{CHAPTER}button: Restart {0}\nreset: yes\ndo: restart {0}\n", self.pod),
        }
    }
}
