//! The modules of a process, and the order in which they start and stop.
//!
//! Models loki pkg/loki/{loki,modules}.go as far as rings are concerned, and dskit modules/module_service.go:
//! a module starts when its direct and indirect dependencies are running, and stops when the modules that
//! depend on it have stopped. Difference from Loki: modules without a ring are only included if a target's
//! `/services` endpoint lists them.

use std::time::Duration;

use crate::base::prng::Prng;
use crate::dskit::lifecycle::RingKind;
use crate::sim::Target;

/// A Loki module.
#[derive(Debug, PartialEq, Eq)]
pub struct Module {
    /// The module's name in `/services`.
    pub name: &'static str,
    /// The module's dependencies, which are included along with it.
    pub needs: &'static [&'static str],
    /// Optional dependencies, which are waited for only if the process includes them.
    pub after: &'static [&'static str],
    /// Whether the module depends on Loki's anonymous usage reporting. In a process with an ingester, that
    /// makes the module wait for the ingester ring (loki pkg/loki/loki.go:960-965).
    pub reports: bool,
    /// The module's role in the rings.
    pub work: RingRole,
    /// How long the module takes to stop, not counting the time to leave its ring.
    pub stopping: Duration,
}

/// What a module does with rings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingRole {
    None,
    /// Runs the memberlist client.
    Memberlist,
    /// Watches a ring without joining it.
    Client(RingKind),
    /// Joins a ring. If the flag is true, the module also watches that ring.
    Member(RingKind, bool),
    /// Replays its write-ahead log, then joins the ingester ring.
    Ingester,
}

/// The state of a module's service (dskit services), as its manager sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ServiceState {
    /// Waiting for its dependencies to run.
    Waiting,
    Starting,
    /// Asked to stop before it was running.
    Aborting,
    Running,
    /// Asked to stop, and waiting for its dependents to stop first.
    Lingering,
    Stopping,
    Terminated,
    Failed,
}

impl ServiceState {
    /// The name that Loki's status endpoints print.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Waiting | Self::Starting | Self::Aborting => "Starting",
            Self::Running => "Running",
            Self::Lingering | Self::Stopping => "Stopping",
            Self::Terminated => "Terminated",
            Self::Failed => "Failed",
        }
    }

    pub const fn is_terminal(self) -> bool {
        matches!(self, Self::Terminated | Self::Failed)
    }
}

const fn module(name: &'static str, dependencies: &'static [&'static str], role: RingRole) -> Module {
    Module { name, needs: dependencies, after: &[], reports: false, work: role, stopping: Duration::ZERO }
}

/// A module that depends on the anonymous usage reporting.
const fn reporting_module(
    name: &'static str,
    dependencies: &'static [&'static str],
    role: RingRole,
) -> Module {
    Module { reports: true, ..module(name, dependencies, role) }
}

/// All modules, each listed after its dependencies.
const MODULES: [Module; 21] = [
    module("server", &[], RingRole::None),
    module("memberlist-kv", &["server"], RingRole::Memberlist),
    module("query-scheduler-ring", &["memberlist-kv"], RingRole::Member(RingKind::Scheduler, true)),
    module("ring", &["memberlist-kv"], RingRole::Client(RingKind::Ingester)),
    module("index-gateway-ring", &["memberlist-kv"], RingRole::Member(RingKind::IndexGateway, true)),
    module("ingester-querier", &["ring"], RingRole::None),
    reporting_module("pattern-ring-client", &["memberlist-kv"], RingRole::Client(RingKind::PatternIngester)),
    reporting_module("compactor", &["memberlist-kv"], RingRole::Member(RingKind::Compactor, true)),
    module("cache-generation-loader", &[], RingRole::None),
    module("query-frontend-tripperware", &["server"], RingRole::None),
    reporting_module("pattern-ingester-tee", &["pattern-ring-client"], RingRole::None),
    reporting_module(
        "pattern-ingester",
        &["pattern-ingester-tee"],
        RingRole::Member(RingKind::PatternIngester, false),
    ),
    reporting_module(
        "distributor",
        &["ring", "pattern-ingester-tee"],
        RingRole::Member(RingKind::Distributor, false),
    ),
    module("store", &["index-gateway-ring"], RingRole::None),
    reporting_module("index-gateway", &["store"], RingRole::None),
    reporting_module("ingester", &["store", "ring"], RingRole::Ingester),
    reporting_module("rule-evaluator", &["ring", "store", "ingester-querier"], RingRole::None),
    reporting_module("ruler", &["rule-evaluator"], RingRole::Member(RingKind::Ruler, false)),
    reporting_module("query-scheduler", &["query-scheduler-ring"], RingRole::None),
    Module {
        after: &["query-scheduler"],
        ..reporting_module(
            "querier",
            &[
                "ingester-querier",
                "store",
                "pattern-ring-client",
                "cache-generation-loader",
                "query-scheduler-ring",
            ],
            RingRole::None,
        )
    },
    Module {
        after: &["query-scheduler"],
        stopping: Duration::from_millis(500),
        ..reporting_module(
            "query-frontend",
            &["query-frontend-tripperware", "cache-generation-loader", "query-scheduler-ring"],
            RingRole::None,
        )
    },
];

/// A module's state in one process.
#[derive(Debug, Clone, Copy)]
pub struct ModuleInstance {
    pub module: &'static Module,
    /// The module's ring role in this process. It differs from the module's default role if the ring is
    /// disabled, or if this process only watches it.
    pub work: RingRole,
    pub state: ServiceState,
    /// A bit set of the indices of all direct and indirect dependencies.
    dependency_mask: u32,
}

/// The modules of `target`, given the enabled `rings`.
pub(crate) fn modules_for(target: Target, rings: &[RingKind]) -> Vec<ModuleInstance> {
    let mut included = vec![false; MODULES.len()];
    for name in root_modules(target) {
        include_with_dependencies(name, &mut included);
    }
    let has_pattern_ring = rings.contains(&RingKind::PatternIngester);
    if has_pattern_ring && matches!(target, Target::All | Target::Write) {
        include_with_dependencies("pattern-ingester", &mut included);
    }
    let mut modules: Vec<ModuleInstance> = Vec::new();
    let has_ingester =
        MODULES.iter().zip(&included).any(|(module, included)| *included && module.name == "ingester");
    for module in MODULES.iter().zip(&included).filter(|(_, included)| **included).map(|(module, _)| module) {
        if module.name.starts_with("pattern-") && !has_pattern_ring {
            continue;
        }
        let usage_report_deps: &[&str] = if module.reports && has_ingester { &["ring"] } else { &[] };
        let is_direct_dependency = |other: &ModuleInstance| {
            [module.needs, module.after, usage_report_deps]
                .iter()
                .any(|names| names.contains(&other.module.name))
        };
        let dependency_mask = modules
            .iter()
            .enumerate()
            .filter(|(_, other)| is_direct_dependency(other))
            .fold(0, |mask, (index, other)| mask | 1 << index | other.dependency_mask);
        let role = ring_role(module, target, rings);
        modules.push(ModuleInstance { module, work: role, state: ServiceState::Waiting, dependency_mask });
    }
    modules
}

/// The modules that a target asks for directly, without their dependencies.
fn root_modules(target: Target) -> &'static [&'static str] {
    match target {
        Target::All => &[
            "cache-generation-loader",
            "compactor",
            "distributor",
            "ingester",
            "querier",
            "query-frontend",
            "query-scheduler",
            "ruler",
        ],
        Target::Distributor => &["distributor"],
        Target::Ingester => &["ingester"],
        Target::Querier => &["querier", "cache-generation-loader"],
        Target::QueryFrontend => &["query-frontend"],
        Target::QueryScheduler => &["query-scheduler"],
        Target::IndexGateway => &["index-gateway"],
        Target::Compactor => &["compactor"],
        Target::Ruler => &["ruler"],
        Target::Read => &["querier", "query-frontend", "cache-generation-loader"],
        Target::Write => &["distributor", "ingester"],
        Target::Backend => &["query-scheduler", "ruler", "compactor", "index-gateway"],
    }
}

fn include_with_dependencies(name: &str, included: &mut [bool]) {
    let Some(index) = MODULES.iter().position(|module| module.name == name) else { return };
    if !std::mem::replace(&mut included[index], true) {
        MODULES[index].needs.iter().for_each(|dependency| include_with_dependencies(dependency, included));
    }
}

fn ring_role(module: &Module, target: Target, rings: &[RingKind]) -> RingRole {
    let target_joins_ring = |kind| match kind {
        RingKind::Scheduler => matches!(target, Target::All | Target::QueryScheduler | Target::Backend),
        RingKind::IndexGateway => matches!(target, Target::IndexGateway | Target::Backend),
        _ => true,
    };
    match module.work {
        RingRole::Member(kind, _) | RingRole::Client(kind)
            if kind != RingKind::Ingester && !rings.contains(&kind) =>
        {
            RingRole::None
        }
        RingRole::Member(kind, true) if !target_joins_ring(kind) => RingRole::Client(kind),
        role => role,
    }
}

impl ModuleInstance {
    /// Whether the module is waiting and all its dependencies are running.
    pub(crate) fn can_start(&self, modules: &[Self]) -> bool {
        self.state == ServiceState::Waiting
            && self.dependency_indices(modules).all(|index| modules[index].state == ServiceState::Running)
    }

    /// Whether the module has been told to stop and all its dependents have ended.
    pub(crate) fn can_stop(&self, modules: &[Self]) -> bool {
        let is_dependent = |other: &&Self| {
            other.dependency_indices(modules).any(|index| modules[index].module == self.module)
        };
        self.state == ServiceState::Lingering
            && modules.iter().filter(is_dependent).all(|other| other.state.is_terminal())
    }

    /// The index of the dependency that blocks this module's start. dskit checks dependencies in the random
    /// order of a Go map, and waits for the first one that is not running.
    pub(crate) fn blocking_dependency(&self, modules: &[Self], prng: &mut Prng) -> Option<usize> {
        let pending: Vec<_> = self
            .dependency_indices(modules)
            .filter(|index| modules[*index].state != ServiceState::Running)
            .collect();
        (!pending.is_empty()).then(|| pending[prng.index(pending.len())])
    }

    fn dependency_indices(&self, modules: &[Self]) -> impl Iterator<Item = usize> {
        let mask = self.dependency_mask;
        (0..modules.len()).filter(move |index| mask & 1 << index != 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RINGS: [RingKind; 6] = [
        RingKind::Ingester,
        RingKind::Distributor,
        RingKind::Compactor,
        RingKind::Scheduler,
        RingKind::IndexGateway,
        RingKind::PatternIngester,
    ];

    #[test]
    fn single_binary_has_the_modules_that_its_services_endpoint_lists() {
        let names: Vec<_> =
            modules_for(Target::All, &RINGS).iter().map(|instance| instance.module.name).collect();
        assert_eq!(names.len(), 20, "{names:?}");
        assert!(!names.contains(&"index-gateway"));
    }

    #[test]
    fn modules_are_listed_after_their_dependencies() {
        for (index, module) in MODULES.iter().enumerate() {
            for dependency in module.needs.iter().chain(module.after) {
                assert!(
                    MODULES[..index].iter().any(|other| other.name == *dependency),
                    "{} waits for {dependency}",
                    module.name
                );
            }
        }
    }

    #[test]
    fn a_querier_watches_the_ingesters_and_joins_no_ring() {
        let modules = modules_for(Target::Querier, &RINGS);
        let roles: Vec<_> =
            modules.iter().map(|instance| instance.work).filter(|role| *role != RingRole::None).collect();
        assert_eq!(
            roles,
            [
                RingRole::Memberlist,
                RingRole::Client(RingKind::Scheduler),
                RingRole::Client(RingKind::Ingester),
                RingRole::Client(RingKind::IndexGateway),
                RingRole::Client(RingKind::PatternIngester),
            ]
        );
    }

    #[test]
    fn dependencies_are_transitive() {
        let dependency_names = |target, name: &str| {
            let modules = modules_for(target, &RINGS);
            let instance = modules.iter().find(|instance| instance.module.name == name).unwrap();
            instance.dependency_indices(&modules).map(|index| modules[index].module.name).collect::<Vec<_>>()
        };
        assert_eq!(dependency_names(Target::Compactor, "compactor"), ["server", "memberlist-kv"]);
        assert_eq!(dependency_names(Target::All, "compactor"), ["server", "memberlist-kv", "ring"]);
        let frontend_dependencies = dependency_names(Target::All, "query-frontend");
        assert!(
            frontend_dependencies.contains(&"query-scheduler") && frontend_dependencies.contains(&"ring"),
            "{frontend_dependencies:?}"
        );
        assert!(!dependency_names(Target::QueryFrontend, "query-frontend").contains(&"query-scheduler"));
    }
}
