//! The first step fits the platform, the namespace and the pod that the input shows.

use ringside_doctor::case::ClusterInputs;
use ringside_engine::base::time::WallTime;

const DNS_TIMEOUT: &str = "level=warn ts=2026-12-26T05:00:00Z msg=\"failed to resolve members\" addrs=loki-memberlist \
    err=\"lookup loki-memberlist on 10.96.0.10:53: read udp 10.0.0.1:41234->10.96.0.10:53: i/o timeout\"";
const NO_INTERFACE: &str = "level=error ts=2026-12-26T05:00:00Z msg=\"error running loki\" \
    err=\"no useable address found for interfaces [eth0 en0]\"";
const FULL_DISK: &str = "level=warn ts=2026-03-04T09:00:00Z msg=\"disk usage exceeded threshold, throttling writes\" \
    usage_percent=92.10% threshold_percent=90.00% component=wal";
const FAILED_SERVICE: &str = "ingester => Failed";

const OC_PODS: &str = "$ oc get pods -n logs\nNAME READY STATUS RESTARTS AGE\nloki-0 1/1 Running 0 5d\n";
const DOCKER_PS: &str = "$ docker ps -a\n\
    CONTAINER ID   IMAGE                COMMAND   CREATED      STATUS      PORTS      NAMES\n\
    1a2b3c4d5e6f   grafana/loki:3.7.6   \"loki\"    5 days ago   Up 5 days   3100/tcp   loki-0\n";

/// The first steps of all findings, with their commands.
fn first_steps(texts: &[&str]) -> String {
    let mut inputs = ClusterInputs::default();
    for (index, text) in texts.iter().enumerate() {
        inputs.add_input(&format!("input{index}"), text.as_bytes()).unwrap();
    }
    let findings = inputs.diagnose(WallTime::from_unix_secs(1_798_261_260)).situation.findings;
    let steps = findings.into_iter().flat_map(|finding| [Some(finding.first.what), finding.first.command]);
    steps.flatten().collect::<Vec<_>>().join("\n")
}

#[track_caller]
fn assert_suggests(texts: &[&str], command: &str) {
    let steps = first_steps(texts);
    assert!(steps.contains(command) && !steps.contains("run:"), "no {command:?} in {steps:?}");
}

#[test]
fn a_list_of_pods_gives_the_platform_to_the_steps_for_a_log() {
    assert_suggests(
        &[OC_PODS, NO_INTERFACE],
        "\nkubectl -n logs debug POD -it --image=busybox --profile=restricted -- ip addr\n",
    );
    assert_suggests(&["Last State: Terminated Reason: OOMKilled", OC_PODS], "`oc -n logs adm top pod`");
    assert_suggests(&[DOCKER_PS, FAILED_SERVICE], "`docker logs CONTAINER 2>&1 | grep level=error | head`");
}

#[test]
fn a_log_shows_its_platform_by_its_prompt_or_its_prefixes() {
    for (prefix, command) in [
        ("$ kubectl logs write-1 -n tools\n", "\nkubectl -n tools debug write-1 "),
        ("$ podman logs loki\n", "\npodman run --rm --network container:loki "),
        ("[pod/write-1/loki] ", "\nkubectl -n NAMESPACE debug write-1 "),
        ("loki-1  | ", "--network container:$(docker ps -lq -f 'name=loki-1$') "),
        ("Dec 26 05:00:00 host loki[12]: ", "\nip addr"),
    ] {
        assert_suggests(&[&format!("{prefix}{NO_INTERFACE}")], command);
    }
    assert_suggests(&[&format!("loki-1  | {FULL_DISK}")], "docker run --rm --network container:");
}

#[test]
fn a_step_is_said_in_words_if_the_platform_is_unknown() {
    let steps = first_steps(&[NO_INTERFACE]);
    assert!(steps.contains("interface") && !steps.contains('`'), "{steps}");
}

#[test]
fn busybox_gets_the_full_name_of_a_service() {
    assert_suggests(&[DNS_TIMEOUT], ".svc.cluster.local`");
}

#[test]
fn kubectl_is_made_to_show_why_a_pod_is_not_ready() {
    let pods = "$ kubectl -n logs get pods\nNAME READY STATUS RESTARTS AGE\nloki-0 0/1 Running 0 9m\n";
    assert_suggests(&[pods], "/namespaces/logs/pods/loki-0:3100/proxy/ready -v=8 2>&1 | grep");
}
