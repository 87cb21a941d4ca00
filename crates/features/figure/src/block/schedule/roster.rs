//! What the steps up to an instant have done to each pod. It reads the steps, and doesn't run them.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, PodGroup, Simulation, Supervisor, Target, TimedCommand};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Process {
    Running,
    Paused,
    Killed,
    /// It got SIGTERM at that time.
    Stopped(Instant),
    /// It only starts when an action says so.
    NotStarted,
    /// It is being started, and only a run shows when it is up.
    Recovering,
    /// It is down, and only a run shows whether it comes back by itself.
    Unknown,
}

/// What one action begins, and another ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    FullDisk,
    Slowness,
    BlockedPort,
    WrongClock,
    Network,
    Dns,
    CentralStore,
    ObjectStore,
}

/// How much of each fault there is. None is 0.
#[derive(Debug, Default)]
pub(super) struct Faults([i64; Fault::ObjectStore as usize + 1]);

impl Faults {
    pub(super) const fn level(&self, fault: Fault) -> i64 {
        self.0[fault as usize]
    }

    const fn set(&mut self, fault: Fault, level: i64) {
        self.0[fault as usize] = level;
    }
}

/// An action that sets a fault of some pods, or of the whole cluster.
pub(super) struct FaultChange<'a> {
    pub(super) selector: Option<&'a str>,
    pub(super) fault: Fault,
    pub(super) level: i64,
}

impl<'a> FaultChange<'a> {
    pub(super) fn of(action: &'a Command) -> Option<Self> {
        let (selector, fault, level) = match action {
            Command::Disk { pod, full } => (Some(pod), Fault::FullDisk, i64::from(*full)),
            Command::BlockPort { pod, blocked } => (Some(pod), Fault::BlockedPort, i64::from(*blocked)),
            Command::Slow { pod, delay } => (Some(pod), Fault::Slowness, delay.0.as_nanos() as i64),
            Command::Dns { down } => (None, Fault::Dns, i64::from(*down)),
            Command::Store { down } => (None, Fault::CentralStore, i64::from(*down)),
            Command::ObjectStore { fails } => (None, Fault::ObjectStore, *fails as i64),
            Command::Heal {} => (None, Fault::Network, 0),
            _ => return None,
        };
        Some(Self { selector: selector.map(String::as_str), fault, level })
    }
}

#[derive(Debug)]
pub(super) struct Member {
    /// Every name that it has had, and so also those of the pods that it replaced.
    names: Vec<String>,
    group: String,
    ordinal: usize,
    zone: String,
    pub(super) target: Target,
    pub(super) is_foreign: bool,
    pub(super) process: Process,
    pub(super) faults: Faults,
}

impl Member {
    fn new(group: &PodGroup, ordinal: usize, process: Process) -> Self {
        Self {
            names: vec![group.pod_name(ordinal)],
            group: group.name.clone(),
            ordinal,
            zone: group.zones.get(ordinal % group.zones.len().max(1)).cloned().unwrap_or_default(),
            target: group.target,
            is_foreign: group.foreign,
            process,
            faults: Faults::default(),
        }
    }

    pub(super) fn name(&self) -> &str {
        &self.names[self.names.len() - 1]
    }

    pub(super) fn first_name(&self) -> &str {
        &self.names[0]
    }

    pub(super) fn is_ingester(&self) -> bool {
        !self.is_foreign && self.target.has_ingester()
    }

    pub(super) fn is_down(&self) -> bool {
        matches!(self.process, Process::Killed | Process::Stopped(_) | Process::NotStarted)
    }

    pub(super) const fn may_respond(&self) -> bool {
        matches!(self.process, Process::Running | Process::Recovering)
    }

    pub(super) fn has_had(&self, name: &str) -> bool {
        self.names.iter().any(|other| other == name)
    }

    pub(super) fn matches(&self, selector: &str) -> bool {
        match selector.split_once(':') {
            Some(("zone", zone)) => self.zone == zone,
            Some(("group", group)) => self.group == group,
            _ => self.name() == selector,
        }
    }
}

pub(super) struct Roster {
    pub(super) members: Vec<Member>,
    pub(super) faults: Faults,
    /// How many pods each group should have. Its last item counts.
    sizes: Vec<(String, usize)>,
    applied_count: usize,
}

impl Roster {
    pub(super) fn new(simulation: &Simulation) -> Self {
        let groups = &simulation.world.options.groups;
        let members = groups.iter().flat_map(|group| {
            let process = move |ordinal| match group.started {
                Some(count) if ordinal >= count => Process::NotStarted,
                _ if group.start_at.0.is_zero() => Process::Running,
                _ => Process::Recovering,
            };
            (0..group.count).map(move |ordinal| Member::new(group, ordinal, process(ordinal)))
        });
        Self {
            members: members.collect(),
            faults: Faults::default(),
            sizes: groups.iter().map(|group| (group.name.clone(), group.count)).collect(),
            applied_count: 0,
        }
    }

    /// Steps are only ever added at or after the last `at`, so those that were applied stay the first.
    pub(super) fn advance(&mut self, simulation: &Simulation, at: Instant) {
        let steps = simulation.steps();
        let pending = TimedCommand::in_order(steps).skip(self.applied_count);
        for step in pending.take_while(|step| step.instant() <= at) {
            self.apply_to_processes(simulation, step);
            self.apply_to_faults(&step.command);
            self.applied_count += 1;
        }
    }

    pub(super) fn select(&self, selector: &str) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(move |member| member.matches(selector))
    }

    pub(super) fn size_of(&self, group: &str) -> Option<usize> {
        self.sizes.iter().rfind(|(name, _)| name == group).map(|(_, size)| *size)
    }

    /// An author may go on using the name of a pod that was replaced.
    pub(super) fn successor_of(&self, selector: &str) -> String {
        let member = self.select(selector).next();
        match (member, self.members.iter().find(|member| member.has_had(selector))) {
            (None, Some(successor)) => successor.name().to_owned(),
            _ => selector.to_owned(),
        }
    }

    pub(super) fn replacement_count(&self) -> usize {
        self.members.iter().map(|member| member.names.len() - 1).sum()
    }

    fn update(&mut self, selector: &str, change: &mut dyn FnMut(&mut Member)) {
        self.members.iter_mut().filter(|member| member.matches(selector)).for_each(change);
    }

    fn apply_to_processes(&mut self, simulation: &Simulation, step: &TimedCommand) {
        let world = &simulation.world;
        let killed = if world.options.deployment.restart_backoff.0.is_zero() {
            Process::Killed
        } else {
            Process::Unknown
        };
        let is_deployment = simulation.settings().supervisor.is_some_and(Supervisor::is_deployment);
        if let Command::Kill { pod, dark: true } = &step.command
            && simulation.settings().one_machine
            && self.select(pod).any(Member::is_ingester)
        {
            self.members.iter_mut().filter(|it| it.is_ingester()).for_each(|member| member.process = killed);
        }
        let mut set = |selector: &str, next: &dyn Fn(&Member) -> Process| {
            self.update(selector, &mut |member| member.process = next(member));
        };
        let rolled = |member: &Member| match member.process {
            Process::Running => Process::Running,
            _ => Process::Unknown,
        };
        match &step.command {
            Command::Kill { pod, dark: true } if is_deployment => {
                set(pod, &|_| Process::Unknown);
            }
            Command::Kill { pod, .. } | Command::LoseDisk { pod } => {
                set(pod, &|_| killed);
            }
            Command::Terminate { pod } => set(pod, &|_| Process::Stopped(step.instant())),
            Command::Pause { pod } => {
                set(pod, &|member| if member.is_down() { member.process } else { Process::Paused });
            }
            Command::Resume { pod } => {
                set(pod, &|member| {
                    if member.process == Process::Paused { Process::Running } else { member.process }
                });
            }
            Command::Recover { pod } | Command::Shutdown { pod, .. } => {
                set(pod, &|_| Process::Recovering);
            }
            Command::Restart { pod } => set(pod, &|_| Process::Running),
            Command::Rollout { group } => set(&format!("group:{group}"), &rolled),
            Command::OperatorRollout { groups, .. } => {
                groups.iter().for_each(|group| set(&format!("group:{group}"), &rolled));
            }
            Command::Start { pod, rename, .. } => self.update(pod, &mut |member| {
                if !matches!(member.process, Process::Running | Process::Paused) {
                    member.process = Process::Running;
                    member.names.extend(rename.clone());
                }
            }),
            Command::Scale { group, count } => {
                self.scale(simulation, group, *count, step.instant());
            }
            _ => {}
        }
    }

    fn scale(&mut self, simulation: &Simulation, name: &str, count: usize, at: Instant) {
        let Some(group) = simulation.world.options.groups.iter().find(|group| group.name == name) else {
            return;
        };
        let selector = format!("group:{name}");
        let old_count = self.size_of(name).unwrap_or(0);
        self.sizes.push((name.to_owned(), count));
        // Without a supervisor, scaling also starts the pods that were killed.
        let first_started = if simulation.settings().supervisor.is_some() { old_count } else { 0 };
        self.update(&selector, &mut |member| {
            if member.ordinal >= count && !member.is_down() {
                member.process = Process::Stopped(at);
            } else if (first_started..count).contains(&member.ordinal) && member.process != Process::Running {
                member.process = Process::Recovering;
            }
        });
        let known_count = self.select(&selector).count();
        self.members
            .extend((known_count..count).map(|ordinal| Member::new(group, ordinal, Process::Running)));
    }

    fn apply_to_faults(&mut self, action: &Command) {
        match FaultChange::of(action) {
            Some(FaultChange { selector: Some(selector), fault, level }) => {
                self.update(selector, &mut |member| member.faults.set(fault, level));
            }
            Some(FaultChange { selector: None, fault, level }) => self.faults.set(fault, level),
            None => {}
        }
        match action {
            Command::Clock { pod, step_ms } => self.update(pod, &mut |member| {
                let offset = member.faults.level(Fault::WrongClock).saturating_add(*step_ms);
                member.faults.set(Fault::WrongClock, offset);
            }),
            Command::Heal {} => {
                self.members.iter_mut().for_each(|member| member.faults.set(Fault::BlockedPort, 0));
            }
            Command::Partition { .. }
            | Command::Cut { .. }
            | Command::Clog { .. }
            | Command::LinkLoss { .. }
            | Command::Loss { .. }
            | Command::BlockPort { blocked: true, .. } => self.faults.set(Fault::Network, 1),
            _ => {}
        }
    }
}
