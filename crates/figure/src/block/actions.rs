//! Actions in words, such as `kill ingester-1; wait 1m`.
//!
//! What an action means only depends on the steps before it, and not on the state of a run. So it is the same
//! whether it is scheduled before a figure starts or while it runs.

use std::time::Duration;

use ringside_change::cluster::POD_REPLACEMENT;
use ringside_engine::base::time::Instant;
use ringside_engine::internal::{Change, ObjectStoreFault, RunAction, RunStep, run_steps};
use ringside_engine::sim::{Command, GoDuration, Pod, Simulation};
use ringside_simulator::actions::menu::SLOW_DELAY;

const CHOICES: &str = "kill POD, stop POD, start POD, restart POD, recover POD, pause POD, resume POD, forget POD, lose zone ZONE, \
lose the disk of POD, fill the disk of POD, free the disk of POD, slow down POD, speed up POD, cut POD, cut POD from POD, \
heal, roll out, scale to NUMBER, stop the store, start the store, stop the object store, start the object store";
const OTHER_CHOICES: &str =
    "or a command as JSON; in place of a POD, “zone ZONE” and “group GROUP” also work";

pub(super) struct Context<'a> {
    /// The cluster at the start of the run, with all steps so far.
    pub(super) simulation: &'a Simulation,
    pub(super) at: Instant,
    /// Like `is_strict`, it is that of the `Script`.
    pub(super) restart: &'a [Command],
    pub(super) is_strict: bool,
}

impl Context<'_> {
    /// What an action does, and when. Only a restart takes time.
    pub(super) fn parse_timed(&self, text: &str) -> Result<Vec<(Instant, RunAction)>, String> {
        let at =
            |time: Instant, actions: Vec<RunAction>| actions.into_iter().map(move |action| (time, action));
        if let Some(pod) = text.strip_prefix("restart ") {
            let stop = at(self.at, self.parse(&format!("stop {pod}"))?);
            let start =
                at(self.at + self.longest_stop() + POD_REPLACEMENT.0, self.parse(&format!("start {pod}"))?);
            return Ok(stop.chain(start).collect());
        }
        let actions = self.parse(text)?;
        if self.is_strict {
            actions.iter().try_for_each(|action| self.check_start(action))?;
        }
        Ok(at(self.at, actions).collect())
    }

    fn parse(&self, text: &str) -> Result<Vec<RunAction>, String> {
        if text.starts_with('{') {
            return RunAction::parse(text).map(|action| vec![action]).map_err(|error| error.to_string());
        }
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut text = text.replace(" zone ", " zone:").replace(" group ", " group:");
        // The chart's zone `zone-b` is also just “zone b”.
        for zone in &self.simulation.world.zones {
            if let Some(letter) = zone.strip_prefix("zone-")
                && self.select(&format!("zone:{letter}")).is_empty()
            {
                text = format!("{text} ").replace(&format!("zone:{letter} "), &format!("zone:{zone} "));
                text.pop();
            }
        }
        let cut = |from: &str, to: &str| Command::Cut { from: from.into(), to: to.into() }.into();
        let change = |change: Change| Ok(vec![change.into()]);
        let command = match text.split(' ').collect::<Vec<_>>()[..] {
            [verb @ ("kill" | "lose"), pod] => Command::Kill { pod: pod.into(), dark: verb == "lose" },
            ["stop", pod] => Command::Terminate { pod: pod.into() },
            ["start", pod] => Command::Start { pod: pod.into(), rename: None, address: None },
            ["recover", pod] => return change(Change::Recover { pod: pod.into() }),
            ["pause", pod] => Command::Pause { pod: pod.into() },
            ["resume", pod] => Command::Resume { pod: pod.into() },
            ["forget", pod] => return self.forget(pod),
            ["lose", "the", "disk" | "disks", "of", pod]
            | ["lose", "disk", "of", pod]
            | ["lose", "disk", pod] => return Ok(self.lose_disk(pod)),
            [verb @ ("fill" | "free"), "the", "disk" | "disks", "of", pod]
            | [verb @ ("fill" | "free"), "disk", "of", pod]
            | [verb @ ("fill" | "free"), "disk", pod] => {
                Command::Disk { pod: pod.into(), full: verb == "fill" }
            }
            ["slow", "down", pod] | ["slow", pod] => {
                return change(Change::Slow { pod: pod.into(), delay: SLOW_DELAY });
            }
            ["speed", "up", pod] => return change(Change::Slow { pod: pod.into(), delay: GoDuration::ZERO }),
            ["stop", "the", "object", "store"] => {
                return change(Change::ObjectStore { fails: ObjectStoreFault::Everything });
            }
            ["start", "the", "object", "store"] => {
                return change(Change::ObjectStore { fails: ObjectStoreFault::Nothing });
            }
            ["cut", pod] => Command::Partition { parts: [self.partition(), vec![vec![pod.into()]]].concat() },
            ["cut", one, "from" | "and", other] | ["cut", one, other] => {
                return Ok(vec![cut(one, other), cut(other, one)]);
            }
            ["heal"] => Command::Heal {},
            ["roll", "out"] | ["rollout"] if !self.restart.is_empty() => {
                return Ok(self.restart.iter().cloned().map(RunAction::from).collect());
            }
            ["roll", "out", ref group @ ..] | ["rollout", ref group @ ..] => {
                Command::Rollout { group: self.group(group)? }
            }
            ["scale", ref group @ .., "to", count] => {
                let count = count.parse().map_err(|_| "expected a whole number of pods")?;
                Command::Scale { group: self.group(group)?, count }
            }
            [verb @ ("stop" | "start"), "the", "store"] => Command::Store { down: verb == "stop" },
            _ => return Err(list_choices(&text)),
        };
        Ok(vec![command.into()])
    }

    /// For how long a pod flushes when it is stopped.
    fn flush_time(&self) -> Duration {
        let options = &self.simulation.world.options;
        let flushes = options.ingester.flush_on_shutdown || !options.ingester.wal;
        let flush = if flushes { options.ingester.flush_duration.0 } else { Duration::ZERO };
        flush.min(options.deployment.termination_grace_period.0)
    }

    /// By then, a pod that is stopped now has ended.
    fn longest_stop(&self) -> Duration {
        const LEAVING_TIME: Duration = Duration::from_secs(3);

        let options = &self.simulation.world.options;
        let last_fault = self.past_actions().rev().find_map(|action| match action {
            RunAction::Change(Change::ObjectStore { fails }) => Some(*fails),
            _ => None,
        });
        if last_fault.is_some_and(|fault| fault != ObjectStoreFault::Nothing) && !self.flush_time().is_zero()
        {
            return options.deployment.termination_grace_period.0;
        }
        self.flush_time() + options.lifecycler.final_sleep.0 + LEAVING_TIME
    }

    /// The simulator ignores the start of a pod that is still stopping.
    fn check_start(&self, action: &RunAction) -> Result<(), String> {
        let RunAction::Command(Command::Start { pod, .. }) = action else { return Ok(()) };
        let last_exit = run_steps(self.simulation).iter().rfind(|step| match &step.action {
            RunAction::Command(Command::Terminate { pod: other } | Command::Kill { pod: other, .. })
            | RunAction::Change(Change::LoseDisk { pod: other }) => other == pod && step.instant() <= self.at,
            _ => false,
        });
        match last_exit {
            Some(step @ RunStep { action: RunAction::Command(Command::Terminate { .. }), .. })
                if self.at.since(step.instant()) <= self.flush_time() + Duration::from_millis(500) =>
            {
                let secs = self.longest_stop().as_secs();
                Err(format!(
                    "It is still stopping then. Wait {secs}s after “stop”, or use “restart” in place of both."
                ))
            }
            _ => Ok(()),
        }
    }

    fn lose_disk(&self, pod: &str) -> Vec<RunAction> {
        let mut actions = vec![Change::LoseDisk { pod: pod.into() }.into()];
        let was_filled =
            |action: &RunAction| matches!(action, RunAction::Command(Command::Disk { full: true, .. }));
        if self.is_strict && self.past_actions().any(was_filled) {
            actions.push(Command::Disk { pod: pod.into(), full: false }.into());
        }
        actions
    }

    /// The steps up to now, in the order in which they run.
    fn past_actions(&self) -> impl DoubleEndedIterator<Item = &RunAction> {
        let steps = run_steps(self.simulation);
        let ordered = RunStep::execution_order(steps).into_iter().map(|index| &steps[index]);
        ordered.filter(|step| step.instant() <= self.at).map(|step| &step.action)
    }

    /// The parts of the network. The first also has the pods that none names.
    fn partition(&self) -> Vec<Vec<String>> {
        let whole = || vec![Vec::new()];
        let latest = self.past_actions().rev().find_map(|action| match action {
            RunAction::Command(Command::Partition { parts }) if !parts.is_empty() => Some(parts.clone()),
            RunAction::Command(Command::Partition { .. } | Command::Heal {}) => Some(whole()),
            _ => None,
        });
        latest.unwrap_or_else(whole)
    }

    /// The named group, or else the only one with ingesters.
    fn group(&self, words: &[&str]) -> Result<String, String> {
        let groups = self.simulation.world.options.groups.iter();
        let with_ingesters = groups.filter(|group| !group.foreign && group.target.has_ingester());
        let names: Vec<_> = with_ingesters.map(|group| group.name.as_str()).collect();
        match (words, &names[..]) {
            ([name], _) | ([], [name]) => Ok(name.trim_start_matches("group:").to_owned()),
            _ => Err(format!("expected the name of one group: {}", names.join(", "))),
        }
    }

    fn forget(&self, selector: &str) -> Result<Vec<RunAction>, String> {
        let pods = &self.simulation.pods;
        self.simulation
            .check(&Command::Resume { pod: selector.into() })
            .map_err(|error| error.to_string())?;
        let ids: Vec<_> = match self.simulation.select_pods(selector) {
            Ok(selected) => selected
                .iter()
                .map(|pod| &pods[*pod as usize])
                .filter(|pod| pod.is_ingester())
                .map(|pod| &*pod.name)
                .collect(),
            // A later step adds this pod.
            Err(_) => vec![selector],
        };
        let is_down = self.stopped_pods();
        let cut_off: Vec<_> =
            self.partition()[1..].iter().flatten().flat_map(|part| self.select(part)).collect();
        let shows_ring =
            |pod: &Pod| pod.target.has_ingester() || pod.target.has_distributor() || pod.target.has_querier();
        let candidates =
            pods.iter().filter(|pod| !pod.foreign && shows_ring(pod) && !is_down[pod.index as usize]);
        let via = candidates
            .min_by_key(|pod| (cut_off.contains(&pod.index), ids.contains(&&*pod.name), pod.is_ingester()));
        let via = via.ok_or("no pod is running on whose /ring page you could click Forget")?;
        let forget = |id: &&str| {
            Command::Forget { via: via.name.to_string(), ring: "ingester".into(), id: (*id).into() }.into()
        };
        Ok(ids.iter().map(forget).collect())
    }

    /// For each pod, whether a step has stopped or paused it.
    fn stopped_pods(&self) -> Vec<bool> {
        let pods = &self.simulation.pods;
        let mut is_down: Vec<_> =
            pods.iter().map(|pod| pod.ordinal >= self.simulation.desired_count(pod.group as usize)).collect();
        for action in self.past_actions() {
            let (selector, running_count) = match action {
                RunAction::Command(
                    Command::Kill { pod, .. } | Command::Terminate { pod } | Command::Pause { pod },
                )
                | RunAction::Change(Change::LoseDisk { pod }) => (pod.clone(), 0),
                RunAction::Command(Command::Start { pod, .. } | Command::Resume { pod })
                | RunAction::Change(Change::Recover { pod }) => (pod.clone(), usize::MAX),
                RunAction::Command(Command::Scale { group, count }) => (format!("group:{group}"), *count),
                _ => continue,
            };
            for pod in self.select(&selector) {
                is_down[pod as usize] = pods[pod as usize].ordinal >= running_count;
            }
        }
        is_down
    }

    fn select(&self, selector: &str) -> Vec<u32> {
        self.simulation.select_pods(selector).unwrap_or_default()
    }
}

/// Only those whose verb was probably meant, if there are any.
fn list_choices(text: &str) -> String {
    let verb_of = |action: &str| action.split(' ').next().unwrap_or_default().to_ascii_lowercase();
    let typed = verb_of(text);
    let is_near = |choice: &&str| typed.len() < 12 && strsim::osa_distance(&verb_of(choice), &typed) <= 1;
    let near: Vec<_> = CHOICES.split(", ").filter(is_near).collect();
    if near.is_empty() {
        format!("expected {CHOICES}, {OTHER_CHOICES}")
    } else {
        format!("expected {}", near.join(", or "))
    }
}
