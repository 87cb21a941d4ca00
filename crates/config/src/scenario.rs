//! The released `build_scenario`. It adds to a cluster's run what only a first start needs: how its pods find each
//! other. No page uses it.

use ringside_cluster::facts::tuning::{Tunable, Tuned, Tuning};
use ringside_cluster::facts::{Fact, Named};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::format_list;
use ringside_engine::dskit::settings::{MEMBERLIST, RingSection};
use ringside_engine::sim::{GoDuration, LifecyclerOptions, Options, OptionsError, Scenario, StoreKind};

use super::facts::effective::rings_in_use;
use super::facts::settings::STORE_KEY;
use super::layout::{Layout, member_ip};
use super::value::{ConfigValue, display_value};
use super::{ConfigReport, FACTOR_KEY};

/// A scenario built from a configuration, with notes on where it may differ from the real cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct ConfigScenario {
    pub scenario: Scenario,
    /// The assumptions that were made for missing information, one sentence each.
    pub assumed: Vec<String>,
    /// Settings that the simulator does not model, one sentence each.
    pub left_out: Vec<String>,
}

/// The name of the simulated headless service that lists all pods.
const GOSSIP_SERVICE: &str = "gossip-ring";

/// Builds a scenario that starts the cluster and runs it for five minutes with some pushes and queries.
///
/// # Errors
///
/// Fails if the simulator rejects a value, such as more than 10,000 pods.
pub fn build_scenario(report: &ConfigReport) -> Result<ConfigScenario, OptionsError> {
    let mut builder = ScenarioBuilder { report, assumptions: Vec::new(), omissions: Vec::new() };
    // Its pods are new, so they have no WAL to replay.
    let mut shape = shape_of(report);
    shape.replay_secs = 0;
    shape.flush_secs = Options::default().ingester.flush_duration.0.as_secs();
    if builder.value(FACTOR_KEY).as_int().is_none() {
        if builder.may_be_alone() {
            shape.replication_factor = 1;
        }
        builder.assume(format!("Replication factor {}, because none is set.", shape.replication_factor));
    }
    if shape.tuning.get(Tunable::PublishNotReadyAddresses) == Tuned::Usual {
        shape.tuning.set(Tunable::PublishNotReadyAddresses, Tuned::switch(true));
        builder.assume(
            "The service lists pods before they are ready (publishNotReadyAddresses), because it isn’t set.",
        );
    }
    // Here, the layout gives every pod a zone for it.
    let routes_by_zone = shape.tuning.get(Tunable::ZoneAwareRouting) == Tuned::switch(true);
    shape.tuning.set(Tunable::ZoneAwareRouting, Tuned::Usual);

    let Layout { groups, assumptions, .. } = Layout::of(report, shape.replication_factor);
    builder.assumptions.splice(..0, assumptions);
    let mut options = Options { groups, ..Options::default() };
    shape.configure(&mut options);
    options.memberlist.zone_aware_routing = routes_by_zone;
    builder.apply_names(&mut options);
    builder.apply_join_members(&mut options);
    options.workload.pushes_per_second = 2;
    options.workload.queries_per_second = 1;
    options.workload.streams = 20;
    options.check()?;

    builder.note_memberlist();
    builder.note_stores();
    builder.note_heartbeat_periods(&options);
    builder.note_tuning(&shape.tuning);
    let (assumptions, omissions) = (builder.assumptions, builder.omissions);
    let scenario = Scenario {
        name: "your-configuration".into(),
        title: "The cluster in your configuration".into(),
        about: assumptions.iter().chain(&omissions).cloned().collect::<Vec<_>>().join(" "),
        seed: 1,
        until: GoDuration::secs(300),
        options,
        steps: Vec::new(),
        watch: Vec::new(),
        expect: Vec::new(),
    };
    Ok(ConfigScenario { scenario, assumed: assumptions, left_out: omissions })
}

/// What the report doesn't know gets Loki's default, which the scenario's notes say.
fn shape_of(report: &ConfigReport) -> ClusterShape {
    let mut facts = report.to_facts();
    if facts.tuning.get(Tunable::PersistTokens) == Tuned::Usual {
        facts.tuning.set(Tunable::PersistTokens, Tuned::switch(false));
    }
    let usual = Options::default();
    let grace_secs =
        report.topology.as_ref().and_then(|it| it.updates.grace_seconds.value.as_int()?.try_into().ok());
    facts.durability.grace_secs =
        Fact::Default(grace_secs.unwrap_or(usual.deployment.termination_grace_period.0.as_secs() as usize));

    ClusterShape {
        replication_factor: report
            .value(FACTOR_KEY)
            .and_then(ConfigValue::as_int)
            .map_or(usual.replication_factor, |it| it.try_into().unwrap_or(0)),
        is_zone_aware: facts.zone_awareness.known() == Some(true),
        flushes_on_shutdown: facts.durability.flush_on_shutdown.known() == Some(true),
        // The layout may change the defaults.
        tuning: facts.tuning,
        ..ClusterShape::settle(&facts)
    }
}

struct ScenarioBuilder<'a> {
    report: &'a ConfigReport,
    assumptions: Vec<String>,
    omissions: Vec<String>,
}

impl<'a> ScenarioBuilder<'a> {
    fn value(&self, key: &str) -> &'a ConfigValue {
        self.report.value(key).unwrap_or(&ConfigValue::Unknown)
    }

    fn assume(&mut self, sentence: impl Into<String>) {
        self.assumptions.push(sentence.into());
    }

    fn omit(&mut self, sentence: impl Into<String>) {
        self.omissions.push(sentence.into());
    }

    /// Lists the enabled rings for which `differs` holds; `None` if there are none.
    fn list_rings(&self, differs: impl Fn(&&RingSection) -> bool) -> Option<String> {
        let names: Vec<_> = rings_in_use(|key| self.value(key))
            .into_iter()
            .filter(differs)
            .map(|it| it.kind.name())
            .collect();
        (!names.is_empty()).then(|| names.join(", "))
    }

    /// Such as a container with the image's own configuration.
    fn may_be_alone(&self) -> bool {
        self.report.topology.is_none()
            && self.report.effective.iter().all(|setting| !setting.is_explicit() || setting.key == "target")
            && self.value("target").as_text().is_none_or(|target| target == "all")
    }

    fn apply_names(&self, options: &mut Options) {
        let rings = rings_in_use(|key| self.value(key));
        options.lifecycler.rings =
            rings.iter().map(|ring| ring.kind.name().to_owned()).filter(|name| name != "ingester").collect();
        options.memberlist.cluster_label =
            self.value("memberlist.cluster_label").as_text().unwrap_or_default().to_owned();
    }

    fn apply_join_members(&mut self, options: &mut Options) {
        options.memberlist.join_members = vec![format!("dns+{GOSSIP_SERVICE}:7946")];
        let Some(members) = self.value("memberlist.join_members").as_list() else {
            self.assume(format!("join_members is dns+{GOSSIP_SERVICE}:7946, because it isn’t set."));
            return;
        };
        options.dns.service = GOSSIP_SERVICE.into();
        let addresses: Vec<_> = members.iter().filter_map(|member| member_ip(member)).collect();
        let are_consecutive =
            addresses.windows(2).all(|pair| u32::from(pair[1]) == u32::from(pair[0]).wrapping_add(1));
        let pod_count = options.groups.first().map_or(0, |group| group.count);
        if let Some(first) = addresses.first().filter(|_| addresses.len() == members.len()) {
            if are_consecutive && addresses.len() <= pod_count && options.groups.len() == 1 {
                options.groups[0].address = first.to_string();
                options.memberlist.join_members =
                    addresses.iter().map(|address| format!("{address}:7946")).collect();
                self.assume(format!("The pods have the addresses in join_members, starting with {first}."));
            } else {
                self.assume("join_members lists the addresses of all pods.");
            }
            return;
        }
        let mut names = Vec::new();
        for member in members.iter().take(16) {
            let (dns_prefix, address) = member.split_once('+').unwrap_or(("", member.as_str()));
            if dns_prefix.starts_with("dnssrv") {
                self.omit(format!(
                    "{}: SRV records aren’t modelled, so the addresses of the name are used.",
                    display_value(member)
                ));
            }
            let name = match dns_prefix {
                "" if address.rsplit_once(':').is_some() => format!("{GOSSIP_SERVICE}:7946"),
                "" => GOSSIP_SERVICE.to_owned(),
                _ => format!("dns+{GOSSIP_SERVICE}:7946"),
            };
            if !names.contains(&name) {
                names.push(name);
            }
        }
        if let Some(first) = members.first() {
            self.assume(format!(
                "{} is the service for all pods; the simulator calls it {GOSSIP_SERVICE}.",
                display_value(first)
            ));
        }
        options.memberlist.join_members = names;
    }

    fn note_tuning(&mut self, tuning: &Tuning) {
        let unknown = Tunable::ALL.iter().filter(|setting| tuning.get(**setting) == Tuned::Usual);
        let mut keys: Vec<_> = unknown.map(|setting| setting.row().key).collect();
        keys.retain(|key| self.report.value(key) == Some(&ConfigValue::Unknown));
        match &keys[..] {
            [] => {}
            [key] => self.assume(format!("{key} isn’t set, so it has its default.")),
            keys => self.assume(format!(
                "These keys aren’t set, so they have their defaults: {}.",
                format_list(keys)
            )),
        }

        let omissions = tuning.describe_omissions();
        if !omissions.is_empty() {
            self.omit(omissions);
        }
    }

    fn note_memberlist(&mut self) {
        for setting in MEMBERLIST {
            let key = format!("memberlist.{}", setting.name);
            let is_covered = match setting.name {
                "join_members" | "rejoin_seed_nodes" | "node_name" | "cluster_label" => true,
                "advertise_addr" => !self.report.get(&key).is_some_and(|effective| effective.is_explicit()),
                name => name.starts_with("zone_aware_routing") || Tunable::NAMES.contains(&name),
            };
            let value = self.value(&key);
            if !is_covered && *value != ConfigValue::Unknown && *value != ConfigValue::from_default(setting) {
                self.omit(format!("{key} ({value}) isn’t modelled."));
            }
        }
    }

    fn note_stores(&mut self) {
        let store = self.value(STORE_KEY).as_text();
        if store.and_then(StoreKind::named).is_none() {
            let store = display_value(store.unwrap_or("not set"));
            self.omit(format!("The ring store ({store}): memberlist is used instead."));
        }
        if let Some(names) =
            self.list_rings(|it| self.value(&it.key_path("kvstore.store")).as_text() != store)
        {
            self.omit(format!("Rings in other stores ({names}): all use the ingesters’ store."));
        }
    }

    /// Records an omission for heartbeat periods that can't be modelled. The simulator has one period for all
    /// rings, except for rings whose default is 15 s.
    fn note_heartbeat_periods(&mut self, options: &Options) {
        let period = options.lifecycler.heartbeat_period;
        let has_different_period = |ring: &&RingSection| {
            let simulated = match period {
                LifecyclerOptions::DEFAULT_HEARTBEAT_PERIOD => {
                    GoDuration(ring.kind.preset(false).heartbeat_period)
                }
                _ => period,
            };
            let configured = self.value(&ring.key_path("heartbeat_period"));
            configured.as_duration().is_some_and(|configured| GoDuration(configured) != simulated)
        };
        if let Some(differing_rings) = self.list_rings(has_different_period) {
            self.omit(format!("Different heartbeat periods ({differing_rings})."));
        }
    }
}
