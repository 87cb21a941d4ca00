//! The steps for one container.

use super::own_files_tests::{BUCKET, COMPOSE, CONFIG, IMAGE_ALONE, VOLUME, assert_steps_have, query};
use super::{compare, comparison_steps};
use crate::WhatIfQuery;

fn image_with(lines: &str, change: &str) -> WhatIfQuery {
    let compose = format!("services:\n  loki:\n    image: grafana/loki:3.5.3\n    {lines}\n");
    query(&[("compose.yaml", &compose)], change)
}

#[test]
fn no_step_stops_a_container_whose_logs_go_with_it() {
    for (lines, setting) in [
        ("tmpfs: /loki", "chunk_lifetime"),
        ("tmpfs: ['/run', '/loki:size=1g']", "chunk_lifetime"),
        ("volumes: [{type: tmpfs, target: /loki}]", "chunk_lifetime"),
        (
            "volumes: ['data:/loki']\nvolumes: {data: {driver_opts: {type: tmpfs, device: tmpfs}}}",
            "chunk_lifetime",
        ),
        ("volumes: ['data:/loki']\n    tmpfs: /loki/wal", "wal_lifetime"),
        ("deploy: {placement: {constraints: [node.role == manager]}}", "chunk_lifetime"),
    ] {
        for change in [VOLUME, BUCKET] {
            let query = image_with(lines, change);

            assert_eq!(query.cluster.get(setting).candidates(), ["process"], "{lines}");
            assert_eq!(comparison_steps(&query), "", "{lines}");
            assert!(compare(&query).describe_obstacle().unwrap().contains("Don’t stop"), "{lines}");
        }
    }
}

#[test]
fn a_tmpfs_without_logs_is_no_obstacle() {
    assert_steps_have(&image_with("tmpfs: [/tmp, /loki-cache]", VOLUME), &["loki-kept:/loki\n"]);
    assert_steps_have(
        &image_with("tmpfs: /loki\n    volumes: ['a:/loki/wal', 'b:/loki/chunks']", BUCKET),
        &[],
    );
}

#[test]
fn a_service_of_swarm_gets_no_commands_of_compose() {
    let query = image_with("volumes: ['data:/loki']\n    deploy: {endpoint_mode: dnsrr}", BUCKET);

    assert_eq!(comparison_steps(&query), "");
}

#[test]
fn the_archive_has_to_hold_the_chunks_and_the_wal() {
    assert_steps_have(&image_with("", VOLUME), &["tar -tf loki-kept.tar loki/chunks loki/wal\n"]);
}

#[test]
fn clients_that_are_stopped_for_the_copy_are_started_again() {
    assert_steps_have(&image_with("", VOLUME), &["compose stop YOUR_CLIENT", "compose start YOUR_CLIENT"]);
}

#[test]
fn beside_mounted_chunks_the_index_gets_a_volume_too() {
    let query = image_with("volumes: ['./chunks:/loki/chunks']", VOLUME);

    assert_steps_have(&query, &[":/loki/tsdb-shipper-active\n", ":/loki/wal\n"]);
}

#[test]
fn a_volume_at_a_folder_that_the_image_lacks_comes_with_the_command_for_its_owner() {
    let query = query(&[("compose.yaml", COMPOSE), ("loki.yaml", CONFIG)], VOLUME);

    assert_steps_have(&query, &["permission denied", "chown 10001:10001 /srv/lines"]);
    assert!(!comparison_steps(&image_with("", VOLUME)).contains("chown"));
}

#[test]
fn requests_go_to_the_published_port_or_else_into_the_containers_network() {
    for (lines, expected) in [
        ("ports: ['9095:9095', '3200:3100']", "\ncurl -fsS \"http://localhost:3200/ready"),
        ("ports: ['10.0.0.5:3200:3100/tcp']", "\ncurl -fsS \"http://10.0.0.5:3200/ready"),
        ("ports: [{target: 3100, published: '3200'}]", "\ncurl -fsS \"http://localhost:3200/ready"),
        (
            "ports: ['81:8080']\n    command: -server.http-listen-port=8080",
            "\ncurl -fsS \"http://localhost:81/ready",
        ),
        ("ports: ['${PORT:-3200}:3100']", "--network container:"),
        ("ports: ['3100']", "--network container:"),
        ("", "--network container:"),
    ] {
        assert_steps_have(&image_with(lines, VOLUME), &[expected]);
    }
}

#[test]
fn the_configuration_of_the_image_replaces_no_file() {
    let with_file = |name| query(&[("compose.yaml", IMAGE_ALONE), (name, CONFIG)], BUCKET);

    assert_steps_have(&with_file("loki.yaml"), &["test ! -e loki-from-image.yaml &&"]);
    assert_steps_have(&with_file("loki-from-image.yaml"), &["local-config.yaml loki-from-image-2.yaml"]);
}

#[test]
fn odd_names_keep_their_quotes() {
    let compose = COMPOSE.replace("logs:", "'007':");
    for prefix in ["007", "on", "No", "1e3", "0x1f", "null"] {
        let config = CONFIG.replace("idx_", &format!("'{prefix}'"));
        let query = query(&[("loki stack.yaml", &compose), ("loki.yaml", &config)], BUCKET);

        assert_steps_have(
            &query,
            &["-f 'loki stack.yaml' stop", "  \"007\":\n", &format!("prefix: \"{prefix}\"")],
        );
    }
}
