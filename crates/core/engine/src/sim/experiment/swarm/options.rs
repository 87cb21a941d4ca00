//! Generates random options for small clusters of every kind. Every option sometimes differs from its
//! default.

use super::ScenarioGenerator;
use crate::sim::{GoDuration, MemberlistOptions, Options, PodGroup, PodManagement, StoreKind, Target};

impl ScenarioGenerator {
    pub(super) fn random_options(&mut self) -> Options {
        let mut options = Options::default();
        let zones = match self.up_to(3) {
            0 => vec!["zone-a".to_owned(), "zone-b".to_owned(), "zone-c".to_owned()],
            1 => vec!["zone-a".to_owned()],
            _ => Vec::new(),
        };
        options.groups = self.random_groups(&zones);
        options.replication_factor = 1 + self.up_to(2) as usize;
        options.zone_awareness_enabled = zones.len() == 3 && self.one_in(2);
        if self.one_in(7) {
            options.store = self.one_of(&[StoreKind::Consul, StoreKind::Etcd, StoreKind::Inmemory]);
        }
        options.memberlist = self.random_memberlist_options(&options);
        self.randomize_lifecycler(&mut options);
        self.randomize_infrastructure(&mut options);
        self.randomize_deployment_and_load(&mut options);
        options.journal = 200;
        options.journal_packets = self.one_in(20);
        options
    }

    fn random_groups(&mut self, zones: &[String]) -> Vec<PodGroup> {
        let new_group = |name: &str, count: u64, target| PodGroup {
            name: name.into(),
            count: count as usize,
            target,
            zones: zones.to_vec(),
            ..PodGroup::default()
        };
        let mut groups = match self.up_to(5) {
            0..=2 => vec![new_group("loki", 1 + self.up_to(6), Target::All)],
            3..=4 => vec![
                new_group("ingester", 1 + self.up_to(5), Target::Ingester),
                new_group("distributor", 1 + self.up_to(1), Target::Distributor),
                new_group("querier", self.up_to(1), Target::Querier),
                new_group("rest", 1, self.one_of(&AUXILIARY_TARGETS)),
            ],
            _ => vec![
                new_group("write", 1 + self.up_to(3), Target::Write),
                new_group("read", 1, Target::Read),
                new_group("backend", self.up_to(2), Target::Backend),
            ],
        };
        if self.one_in(4) {
            groups[0].started = Some(self.up_to(groups[0].count as u64) as usize);
        }
        if self.one_in(6) {
            groups[0].start_at = GoDuration::secs(self.up_to(30));
        }
        if self.one_in(8) {
            groups[0].address = "10.88.0.250".into();
            groups[0].first = self.one_of(&[0, 0, 1]);
        }
        if self.one_in(10) {
            let mut foreign_group = new_group("other", 1 + self.up_to(2), Target::All);
            foreign_group.foreign = true;
            foreign_group.cluster_label = self.one_of(&[None, Some("other".into())]);
            foreign_group.join_members =
                self.one_of(&[None, Some(Vec::new()), Some(vec!["10.244.0.10".into()])]);
            groups.push(foreign_group);
        }
        groups
    }

    fn random_memberlist_options(&mut self, options: &Options) -> MemberlistOptions {
        let mut memberlist = MemberlistOptions::default();
        memberlist.join_members = match self.up_to(5) {
            0 | 1 => vec!["gossip-ring".into()],
            2 => vec!["10.244.0.10:7946".into(), "10.244.0.11:7946".into()],
            3 => vec!["dns+gossip-ring".into(), "nowhere:7946".into(), "gossip-ring.loki.svc".into()],
            _ => memberlist.join_members,
        };
        memberlist.rejoin_interval =
            self.one_of(&[GoDuration::ZERO, GoDuration::secs(20), GoDuration::secs(60)]);
        memberlist.randomize_node_name = !self.one_in(5);
        memberlist.gossip_nodes = self.one_of(&[3, 3, 3, 1, 6]);
        memberlist.pull_push_interval =
            self.one_of(&[GoDuration::secs(30), GoDuration::secs(30), GoDuration::secs(10)]);
        memberlist.left_ingesters_timeout =
            self.one_of(&[GoDuration::secs(300), GoDuration::secs(300), GoDuration::secs(30)]);
        memberlist.cluster_label = self.one_of(&[String::new(), "prod".to_owned()]);
        memberlist.zone_aware_routing = options.groups[0].zones.len() == 3 && self.one_in(3);
        memberlist.cluster_label_verification_disabled = self.one_in(10);
        memberlist.abort_if_cluster_fast_join_fails = self.one_in(12);
        memberlist.abort_if_cluster_join_fails = self.one_in(12);
        self.maybe_override(&mut memberlist.abort_if_cluster_fast_join_fails_min_nodes, &[0, 2]);
        self.maybe_override(
            &mut memberlist.min_join_backoff,
            &[GoDuration::millis(100), GoDuration::secs(5)],
        );
        self.maybe_override(&mut memberlist.max_join_backoff, &[GoDuration::secs(5), GoDuration::secs(20)]);
        self.maybe_override(&mut memberlist.max_join_retries, &[1, 3, 30]);
        self.maybe_override(&mut memberlist.leave_timeout, &[GoDuration::millis(200), GoDuration::secs(5)]);
        let broadcast_timeout = &mut memberlist.broadcast_timeout_for_local_updates_on_shutdown;
        self.maybe_override(broadcast_timeout, &[GoDuration::ZERO, GoDuration::millis(1)]);
        self.maybe_override(&mut memberlist.gossip_interval, &[GoDuration::millis(50), GoDuration::secs(1)]);
        self.maybe_override(
            &mut memberlist.gossip_to_dead_nodes_time,
            &[GoDuration::ZERO, GoDuration::secs(90)],
        );
        self.maybe_override(&mut memberlist.dead_node_reclaim_time, &[GoDuration::secs(5)]);
        self.maybe_override(&mut memberlist.retransmit_factor, &[1, 2, 8]);
        self.maybe_override(&mut memberlist.stream_timeout, &[GoDuration::secs(10)]);
        self.maybe_override(
            &mut memberlist.packet_dial_timeout,
            &[GoDuration::millis(500), GoDuration::secs(5)],
        );
        self.maybe_override(&mut memberlist.max_concurrent_writes, &[1, 20]);
        self.maybe_override(&mut memberlist.acquire_writer_timeout, &[GoDuration::ZERO, GoDuration::secs(1)]);
        memberlist
    }

    fn randomize_lifecycler(&mut self, options: &mut Options) {
        let lifecycler = &mut options.lifecycler;
        lifecycler.num_tokens = self.one_of(&[1, 4, 16, 64]);
        lifecycler.heartbeat_period =
            self.one_of(&[GoDuration::secs(5), GoDuration::secs(5), GoDuration::secs(15)]);
        self.maybe_override(&mut lifecycler.heartbeat_timeout, &[GoDuration::secs(120)]);
        lifecycler.join_after = self.one_of(&[GoDuration::ZERO, GoDuration::ZERO, GoDuration::secs(3)]);
        lifecycler.observe_period =
            self.one_of(&[GoDuration::ZERO, GoDuration::ZERO, GoDuration::ZERO, GoDuration::secs(4)]);
        self.maybe_override(&mut lifecycler.min_ready_duration, &[GoDuration::ZERO, GoDuration::secs(30)]);
        lifecycler.final_sleep = self.one_of(&[GoDuration::ZERO, GoDuration::ZERO, GoDuration::secs(10)]);
        lifecycler.unregister_on_shutdown = !self.one_in(4);
        lifecycler.persist_tokens = self.one_in(3);
        lifecycler.readiness_check_ring_health = !self.one_in(4);
        lifecycler.rings = match self.up_to(3) {
            0 | 1 => Vec::new(),
            2 => OPTIONAL_RINGS.map(String::from).into(),
            _ => std::mem::take(&mut lifecycler.rings),
        };
        options.ingester.autoforget_unhealthy = self.one_in(3);
        options.ingester.wal = !self.one_in(3);
        options.ingester.wal_replay =
            self.one_of(&[GoDuration::ZERO, GoDuration::ZERO, GoDuration::secs(20)]);
        options.ingester.flush_on_shutdown = self.one_in(4);
        self.maybe_override(&mut options.ingester.flush_duration, &[GoDuration::ZERO, GoDuration::secs(30)]);
        self.maybe_override(&mut options.ingester.flush_after, &[GoDuration::secs(20)]);
    }

    fn randomize_infrastructure(&mut self, options: &mut Options) {
        let network = &mut options.network;
        network.latency_max =
            self.one_of(&[GoDuration::millis(1), GoDuration::millis(20), GoDuration::millis(200)]);
        network.loss = self.one_of(&[0, 0, 0, 1_000, 20_000]);
        network.duplication = self.one_of(&[0, 0, 0, 10_000]);
        self.maybe_override(
            &mut network.latency_between_zones,
            &[GoDuration::millis(2), GoDuration::millis(80)],
        );
        options.dns.publish_not_ready_addresses = !self.one_in(3);
        options.dns.cache = self.one_of(&[GoDuration::ZERO, GoDuration::ZERO, GoDuration::secs(30)]);
        self.maybe_override(&mut options.dns.latency, &[GoDuration::ZERO, GoDuration::millis(300)]);
        self.maybe_override(&mut options.dns.update_delay, &[GoDuration::ZERO, GoDuration::secs(5)]);
        let central = &mut options.central;
        self.maybe_override(&mut central.latency_max, &[GoDuration::millis(1), GoDuration::millis(500)]);
        self.maybe_override(&mut central.watch_delay, &[GoDuration::ZERO, GoDuration::secs(1)]);
    }

    fn randomize_deployment_and_load(&mut self, options: &mut Options) {
        let deployment = &mut options.deployment;
        deployment.start_spread = self.one_of(&[GoDuration::ZERO, GoDuration::secs(3), GoDuration::secs(30)]);
        deployment.pod_management =
            self.one_of(&[PodManagement::Parallel, PodManagement::Parallel, PodManagement::OrderedReady]);
        deployment.restart_backoff = self.one_of(&[GoDuration::ZERO, GoDuration::secs(10)]);
        self.maybe_override(&mut deployment.readiness_period, &[GoDuration::ZERO, GoDuration::secs(1)]);
        self.maybe_override(&mut deployment.readiness_initial_delay, &[GoDuration::ZERO]);
        self.maybe_override(&mut deployment.init, &[GoDuration::ZERO, GoDuration::secs(2)]);
        self.maybe_override(&mut deployment.termination_grace_period, &[GoDuration::secs(3)]);
        let workload = &mut options.workload;
        workload.pushes_per_second = self.one_of(&[0, 1, 5]);
        workload.queries_per_second = self.one_of(&[0, 1]);
        workload.shards = self.one_of(&[1, 1, 4]);
        self.maybe_override(&mut workload.streams, &[1, 1000]);
        self.maybe_override(&mut workload.streams_per_push, &[5]);
        self.maybe_override(&mut workload.lines_per_stream, &[10]);
        self.maybe_override(&mut workload.skew, &[1, 3]);
        self.maybe_override(&mut workload.push_timeout, &[GoDuration::millis(100)]);
    }
}

/// Targets that run none of the ingester, the distributor and the querier.
const AUXILIARY_TARGETS: [Target; 5] =
    [Target::Compactor, Target::Ruler, Target::QueryScheduler, Target::QueryFrontend, Target::IndexGateway];

const OPTIONAL_RINGS: [&str; 6] =
    ["distributor", "compactor", "scheduler", "index-gateway", "ruler", "pattern-ingester"];
