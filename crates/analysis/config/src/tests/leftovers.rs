//! What can touch Loki's rings, folders or processes is read, known to be harmless, or left over.

use ringside_cluster::facts::{ClusterFacts, Leftover, Machines, Recovery};

use crate::config_of_image;
use crate::setup::read_layers;

const VALUES: &str = include_str!("../../../../../examples/cluster/three-pods/values.yaml");
const COMPOSE: &str = "services:
  loki:
    image: grafana/loki:3.7.6
    command: -config.file=/etc/loki.yaml
    volumes: ['./loki.yaml:/etc/loki.yaml', 'data:/loki']
";

fn with_overlay(overlay: &str) -> ClusterFacts {
    read_layers(&[("values.yaml", VALUES), ("prod.yaml", overlay)]).unwrap()
}

fn of_compose(compose: &str) -> ClusterFacts {
    read_layers(&[("compose.yaml", compose), ("loki.yaml", &config_of_image(false))]).unwrap()
}

#[test]
fn a_flag_about_the_ring_is_left_over_unless_it_is_read() {
    let with = |flag| {
        with_overlay(&format!("singleBinary: {{extraArgs: [-config.expand-env=true, {flag}]}}")).unread
    };

    assert_eq!(with("-ring.something=1"), [Leftover::Flag("ring.something".into())]);
    assert_eq!(with("-target=read"), [Leftover::Flag("target".into())]);
    assert_eq!(with("-log.level=debug, -ingester.join-after=5s"), []);
}

#[test]
fn a_command_with_lokis_volume_is_left_over_unless_it_only_prepares_it() {
    for (command, count) in [("rm -r /d/wal", 1), ("mkdir -p /d/wal && chown -R 10001 /d", 0)] {
        let command = format!("command: [sh, -c, '{command}']");
        let container =
            format!("{{name: init, {command}, volumeMounts: [{{name: storage, mountPath: /d}}]}}");

        let in_pod = with_overlay(&format!("singleBinary: {{initContainers: [{container}]}}"));
        let beside =
            of_compose(&format!("{COMPOSE}  init: {{image: busybox, {command}, volumes: ['data:/d']}}\n"));

        assert_eq!([in_pod.unread.len(), beside.unread.len()], [count; 2], "{command}");
    }
}

#[test]
fn a_finding_about_the_rings_store_is_left_over() {
    let facts = with_overlay("loki: {commonConfig: {instance_addr: 127.0.0.1}}");

    assert!(matches!(facts.unread[..], [Leftover::SplitRing(_), ..]), "{:?}", facts.unread);
}

#[test]
fn a_loki_with_the_images_configuration_is_no_part_of_the_cluster() {
    let facts = of_compose(&format!("{COMPOSE}  spare: {{image: 'grafana/loki:3.7.6'}}\n"));

    assert_eq!(facts.unread, [Leftover::Process("the service spare".into())]);
    assert_eq!(facts.durability.has_volumes().known(), Some(true));
}

#[test]
fn the_hosts_temporary_folder_is_only_left_over_if_it_holds_logs() {
    assert_eq!(
        of_compose(&COMPOSE.replace("data:", "/tmp/a:")).unread,
        [Leftover::TemporaryFolder("/tmp/a".into())]
    );
    assert_eq!(of_compose(&COMPOSE.replace("'data:", "'/tmp/a:/rules', 'data:")).unread, []);
}

#[test]
fn only_a_real_overlay_network_means_swarm() {
    let recovery =
        |line| of_compose(&format!("{COMPOSE}networks:\n  default:\n    {line}\n")).recovery.assumed();

    assert_eq!(recovery("driver: overlay"), Some(Recovery::InPlace));
    assert_eq!(recovery("# driver: overlay"), Some(Recovery::ByHand));
}

#[test]
fn a_key_that_the_chart_drops_does_not_stop_loki() {
    assert_eq!(with_overlay("loki: {chunk_store_config: {max_look_back_period: 0s}}").stopped_by, None);
}

#[test]
fn a_ring_that_reaches_beyond_the_compose_file_has_unread_members() {
    for (host, is_outside) in [("192.0.2.7:8500", true), ("consul:8500", false), ("127.0.0.1:8500", false)] {
        let config = format!(
            "auth_enabled: false\ncommon: {{ring: {{kvstore: {{store: consul, consul: {{host: '{host}'}}}}}}}}\n"
        );
        let facts = read_layers(&[("compose.yaml", COMPOSE), ("loki.yaml", &config)]).unwrap();

        assert_eq!(facts.unread.contains(&Leftover::OutsideRing), is_outside, "{host}");
    }
}

#[test]
fn an_autoscaler_beside_the_values_is_left_over() {
    let facts = with_overlay(
        "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: a}\nspec: {scaleTargetRef: {name: loki}}\n",
    );

    assert_eq!(facts.unread_names(), ["the ScaledObject a"]);
}

#[test]
fn an_old_loki_has_no_wal_by_default() {
    let has_wal = |tag| of_compose(&COMPOSE.replace("3.7.6", tag)).durability.has_wal.known();

    assert_eq!(["2.2.1", "2.4.0"].map(has_wal), [Some(false), Some(true)]);
}

#[test]
fn a_copy_of_the_charts_values_without_its_affinity_may_let_pods_share_a_node() {
    let values = "deploymentMode: SimpleScalable\nwrite: {replicas: 3}\nloki: {config: 'auth_enabled: false', useTestSchema: true}\n";
    let machines = |more| {
        let facts = read_layers(&[("values.yaml", &format!("{values}{more}"))]).unwrap();
        facts.machines.known()
    };

    assert_eq!(machines("enterprise: {config: 'a: b'}"), Some(Machines::Either));
    assert_eq!(machines(""), None);
}
