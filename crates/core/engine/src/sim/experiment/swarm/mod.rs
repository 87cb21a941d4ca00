//! Swarm testing: runs random clusters with random faults, and checks every invariant.
//!
//! A seed defines a scenario. All faults are repaired at the end of the scenario, and the cluster then has to
//! converge.

pub mod changes;
mod options;

use std::time::Duration;

use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::sim::{
    Command, GoDuration, InvariantChecker, Options, PodGroup, SETTLE_TIME, Scenario, Simulation,
    SimulationError, StoreKind, TimedCommand,
};

/// The result of one seed.
#[derive(Debug, Clone)]
pub struct SwarmOutcome {
    pub seed: u64,
    /// The number of events that were simulated.
    pub events: u64,
    pub fingerprint: u64,
    /// A description of the violated invariant, or `None` if all invariants held.
    pub failure: Option<String>,
}

/// Runs the scenario that `seed` generates, and checks every invariant.
pub fn run_seed(seed: u64) -> SwarmOutcome {
    match run_scenario(&generate_scenario(seed)) {
        Ok((outcome, _)) => outcome,
        Err(error) => {
            SwarmOutcome { seed, events: 0, fingerprint: 0, failure: Some(format!("no scenario: {error}")) }
        }
    }
}

/// Runs a scenario whose last steps repair all faults, and checks every invariant. Returns the outcome and
/// the simulation in its final state.
pub fn run_scenario(scenario: &Scenario) -> Result<(SwarmOutcome, Simulation), SimulationError> {
    let mut simulation = scenario.start()?;
    let mut checker = InvariantChecker::default();
    let result = checker
        .run(&mut simulation, Instant::START + scenario.until.0)
        .map_err(|violation| violation.to_string());
    let failure = result.and_then(|()| await_convergence(&mut simulation, &mut checker)).err();
    let (event_count, fingerprint) = (simulation.event_count(), simulation.fingerprint());
    Ok((SwarmOutcome { seed: scenario.seed, events: event_count, fingerprint, failure }, simulation))
}

/// Waits for the processes to agree on the ring. The check is retried, because it may fail while heartbeats
/// are in flight.
fn await_convergence(simulation: &mut Simulation, checker: &mut InvariantChecker) -> Result<(), String> {
    const MAX_ATTEMPTS: usize = 60;
    const RETRY_DELAY: Duration = Duration::from_secs(1);

    let mut result = Ok(());
    for _ in 0..MAX_ATTEMPTS {
        result = simulation.check_convergence();
        if result.is_ok() {
            return Ok(());
        }
        let until = simulation.now() + RETRY_DELAY;
        checker.run(simulation, until).map_err(|violation| violation.to_string())?;
    }
    result.map_err(|error| format!("the cluster did not settle after the network was repaired: {error}"))
}

/// Generates the scenario for a seed.
pub fn generate_scenario(seed: u64) -> Scenario {
    let mut generator = ScenarioGenerator(Prng::stream(seed, "swarm", 0));
    let options = generator.random_options();
    let fault_period = generator.0.between(Duration::from_secs(40), Duration::from_secs(150));
    let mut steps = generator.random_commands(&options, fault_period);
    let repaired_at = GoDuration(Duration::from_secs(5) + fault_period);
    let repairs = repair_commands(&options, &steps);
    steps.extend(repairs.into_iter().map(|command| TimedCommand {
        at: repaired_at,
        command,
        note: String::new(),
    }));
    Scenario {
        name: format!("swarm-{seed}"),
        title: "A random cluster".into(),
        seed,
        until: GoDuration(repaired_at.0 + SETTLE_TIME),
        options,
        steps,
        ..Scenario::default()
    }
}

/// The commands that repair everything: network, DNS, store, disks, and pods that were paused or down.
fn repair_commands(options: &Options, steps: &[TimedCommand]) -> Vec<Command> {
    let global_repairs = [Command::Heal {}, Command::Dns { down: false }, Command::Store { down: false }];
    // A pod with a wrong address keeps it until it restarts.
    let misbound_pods = steps.iter().filter_map(|step| match &step.command {
        Command::Bind { pod, .. } => Some(pod.clone()),
        _ => None,
    });
    let bind_repairs = misbound_pods.into_iter().collect::<Vec<_>>().into_iter().flat_map(|pod| {
        let (bind, advertise) = (String::new(), String::new());
        [
            Command::Bind { pod: pod.clone(), bind, advertise, taken: false },
            Command::Kill { pod, dark: false },
        ]
    });
    let new_names = steps.iter().filter_map(|step| match &step.command {
        Command::Start { rename, .. } => rename.clone(),
        _ => None,
    });
    let names: Vec<_> = pod_names(options).into_iter().chain(new_names).collect();
    let pod_repairs = names.into_iter().flat_map(|pod| {
        [
            Command::Disk { pod: pod.clone(), full: false },
            Command::Resume { pod: pod.clone() },
            Command::Start { pod, rename: None, address: None },
        ]
    });
    global_repairs.into_iter().chain(bind_repairs).chain(pod_repairs).collect()
}

fn pod_names(options: &Options) -> Vec<String> {
    let names_in_group = |group: &PodGroup| {
        let numbers = group.first..group.first + group.count;
        numbers.map(|number| format!("{}-{number}", group.name)).collect::<Vec<_>>()
    };
    options.groups.iter().flat_map(names_in_group).collect()
}

/// Generates random options and commands.
pub(super) struct ScenarioGenerator(Prng);

impl ScenarioGenerator {
    /// Returns true with probability 1/`n`.
    fn one_in(&mut self, n: u64) -> bool {
        self.0.below(n) == 0
    }

    /// A random number from 0 to `max`, inclusive.
    fn up_to(&mut self, max: u64) -> u64 {
        self.0.below(max + 1)
    }

    fn one_of<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.0.index(items.len())].clone()
    }

    /// With probability 1/5, replaces `setting` with one of `alternatives`.
    fn maybe_override<T: Clone>(&mut self, setting: &mut T, alternatives: &[T]) {
        if self.one_in(5) {
            *setting = self.one_of(alternatives);
        }
    }

    fn random_commands(&mut self, options: &Options, fault_period: Duration) -> Vec<TimedCommand> {
        let pods = pod_names(options);
        let count = self.up_to(8);
        let mut steps: Vec<_> = (0..count)
            .map(|_| {
                let at = GoDuration(Duration::from_secs(5) + self.0.between(Duration::ZERO, fault_period));
                TimedCommand { at, command: self.random_command(options, &pods), note: String::new() }
            })
            .collect();
        steps.sort_by_key(|step| step.at);
        steps
    }

    fn random_command(&mut self, options: &Options, pods: &[String]) -> Command {
        let pod = self.one_of(pods);
        let other_pod = self.one_of(pods);
        if options.store != StoreKind::Memberlist && self.one_in(5) {
            return Command::Store { down: !self.one_in(4) };
        }
        match self.up_to(28) {
            0..=2 => Command::Kill { pod, dark: self.one_in(3) },
            3..=4 => Command::Terminate { pod },
            5..=6 => self.random_start(pod),
            7 => Command::Pause { pod },
            8 => Command::Resume { pod },
            // With a larger clock step, a ring entry from the future would take too long to be forgotten.
            9 => Command::Clock { pod, step_ms: self.up_to(20_000) as i64 - 10_000 },
            10 => self.random_partition(options, pods),
            11 => Command::Cut { from: pod, to: other_pod },
            12 => Command::Clog { from: pod, to: other_pod, delay: GoDuration::millis(self.up_to(3_000)) },
            13 => Command::BlockPort { pod, blocked: true },
            14 => Command::Loss { millionths: self.up_to(200_000) as u32 },
            15 => Command::Dns { down: true },
            16 => Command::Store { down: !self.one_in(4) },
            17 => {
                let mut rings = options.lifecycler.rings.clone();
                rings.extend(["ingester".to_owned(), "ingester".to_owned()]);
                let id = if self.one_in(8) { "no-such-pod".into() } else { other_pod };
                Command::Forget { via: pod, ring: self.one_of(&rings), id }
            }
            18 => Command::Disk { pod, full: true },
            19 => Command::WalReplay { pod, takes: GoDuration::secs(self.up_to(60)) },
            20 => Command::Rollout { group: options.groups[0].name.clone() },
            21 => Command::Heal {},
            22 => Command::Init {
                pod,
                takes: GoDuration::secs(self.up_to(20)),
                modules: GoDuration::secs(self.up_to(5)),
            },
            23 => Command::FinalSleep { pod, takes: GoDuration::secs(self.up_to(20)) },
            24 => Command::Push { via: pod, labels: "{app=\"one\"}".into(), lines: 1 + self.up_to(30) },
            25 => Command::Query { via: pod },
            26 => Command::Ready { pod },
            27 => {
                let count = self.up_to(options.groups[0].count as u64 + 2) as usize;
                Command::Scale { group: options.groups[0].name.clone(), count: count.max(1) }
            }
            _ => {
                let bind = self.one_of(&["", "0.0.0.0", "127.0.0.1", "10.99.0.2", "localhost"]).to_owned();
                let advertise = self.one_of(&["", "", "127.0.0.1", "10.99.0.1"]).to_owned();
                Command::Bind { pod, bind, advertise, taken: self.one_in(4) }
            }
        }
    }

    fn random_start(&mut self, pod: String) -> Command {
        let rename = self.one_in(5).then(|| format!("{pod}x"));
        let address = self.one_in(5).then(|| format!("10.250.0.{}", 1 + self.up_to(200)));
        Command::Start { pod, rename, address }
    }

    fn random_partition(&mut self, options: &Options, pods: &[String]) -> Command {
        if options.groups[0].zones.len() > 1 && self.one_in(2) {
            return Command::Partition { parts: vec![Vec::new(), vec!["zone:zone-b".into()]] };
        }
        let (left, right) = pods.split_at(self.up_to(pods.len() as u64) as usize);
        Command::Partition { parts: vec![left.to_vec(), right.to_vec()] }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_scenarios_round_trip_through_json() {
        for seed in 0..50 {
            let scenario = generate_scenario(seed);
            assert_eq!(Scenario::parse(&scenario.to_json()).unwrap(), scenario, "seed {seed}");
        }
    }
}
