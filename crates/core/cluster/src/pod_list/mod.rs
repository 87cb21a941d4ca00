//! Parses the status of pods and containers from the output of Kubernetes, Docker or Podman: lists (with any
//! extra columns, or as JSON), and `kubectl describe pod`.

mod containers;
mod describe;
mod pod;
mod pod_json;
mod scheduler;
mod status;
mod table;
mod termination;

pub use pod::ListedPod;
use ringside_engine::base::time::WallTime;
pub use status::describe_status;

/// A list or a description must begin within this many lines. The lines before it may hold the command that
/// printed it.
const MAX_PREAMBLE_LINES: usize = 5;

/// The maximum length in bytes of a header line or a command line.
const MAX_HEADER_LEN: usize = 1_000;

/// A list or a description of pods. Only JSON has more than the pods.
#[derive(Debug, Default, PartialEq)]
pub struct PodList {
    /// If any pod's name or namespace contains `loki`, only those pods.
    pub pods: Vec<ListedPod>,
    /// The name and the replicas of each StatefulSet.
    pub stateful_sets: Vec<(String, u32)>,
    /// The pods that the kubelet was told to stop.
    pub stopping: Vec<String>,
    /// The pods that a StatefulSet has deleted, and when.
    pub deleted: Vec<(String, Option<WallTime>)>,
    /// When a container of each pod last exited.
    pub last_exits: Vec<(String, WallTime)>,
}

impl PodList {
    /// `None` if the text is something else.
    pub fn parse(text: &str) -> Option<Self> {
        if let Some(pods) = containers::parse(text) {
            return Some(Self { pods, ..Self::default() });
        }
        let mut list = match describe::parse(text).or_else(|| table::parse(text)) {
            Some(mut pods) => {
                scheduler::add_pasted_reasons(&mut pods, text);
                Self { pods, ..Self::default() }
            }
            None => pod_json::parse(text)?,
        };
        let is_loki = |pod: &ListedPod| {
            let namespace = pod.place.namespace.as_deref();
            pod.name.contains("loki") || namespace.is_some_and(|name| name.contains("loki"))
        };
        if list.pods.iter().any(is_loki) {
            list.pods.retain(is_loki);
        }
        Some(list)
    }
}

/// Only the pods of a [`PodList`].
pub fn parse(text: &str) -> Option<Vec<ListedPod>> {
    Some(PodList::parse(text)?.pods)
}

/// Whether `prefix`, the start of a text, looks like a list or a description of pods.
pub fn looks_like_pod_list(prefix: &str) -> bool {
    pod_json::looks_like_pod_json(prefix) || parse(prefix).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The name of each pod, why it isn't running, and its namespace.
    fn summarize(text: &str) -> Vec<(String, Option<String>, Option<String>)> {
        let pods = parse(text).unwrap_or_else(|| panic!("no list: {text}"));
        pods.into_iter().map(|pod| (pod.name, pod.is_down, pod.place.namespace)).collect()
    }

    fn pod(name: &str, down_reason: &str, namespace: &str) -> (String, Option<String>, Option<String>) {
        let non_empty = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
        (name.to_owned(), non_empty(down_reason), non_empty(namespace))
    }

    #[test]
    fn all_formats_give_the_same_status() {
        let json = r#"{"apiVersion": "v1", "items": [{"apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": "loki-1", "namespace": "logs"}, "status": {"phase": "Running", "containerStatuses": [
                {"name": "loki", "ready": false, "restartCount": 3, "state": {"waiting": {"reason": "CrashLoopBackOff"}},
                 "lastState": {"terminated": {"reason": "OOMKilled", "exitCode": 137}}}]}}], "kind": "List"}"#;
        let described = "Name:  loki-1\nNamespace:  logs\nStatus:  Running\nContainers:\n  loki:\n    State:  Waiting\n      \
                         Reason:  CrashLoopBackOff\n    Last State:  Terminated\n      Reason:  OOMKilled\n    Ready:  False\n";
        for list in [
            "NAMESPACE NAME READY STATUS RESTARTS AGE\nlogs loki-1 0/1 OOMKilled 3 (5s ago) 5d\n",
            "$ kubectl get pods -n logs\nNAME READY STATUS RESTARTS AGE\nloki-1 0/1 OOMKilled 3 5d\n",
            "$ kubectl get all --namespace logs\nNAME READY STATUS RESTARTS AGE\npod/loki-1 0/1 OOMKilled 3 5d\n\nNAME TYPE\n",
            "logs   loki-1   0/1   OOMKilled   3 (5s ago)   5d\n",
            json,
            described,
        ] {
            assert_eq!(summarize(list), [pod("loki-1", "OOMKilled", "logs")], "{list}");
        }
    }

    #[test]
    fn other_pods_are_dropped_if_there_are_loki_pods() {
        let list = "NAME READY STATUS RESTARTS AGE\ngrafana-5d 0/1 Error 9 5d\nloki-0 1/1 Running 0 5d\n";
        assert_eq!(summarize(list), [pod("loki-0", "", "")]);
        assert_eq!(summarize(&list.replace("loki-0", "write-0")).len(), 2);
    }

    #[test]
    fn logs_and_other_lists_are_rejected() {
        for text in [
            "",
            "No resources found in default namespace.\n",
            "level=info msg=\"1/1 Running 0\"\n",
            "NAME   READY   UP-TO-DATE   AVAILABLE   AGE\nloki-gateway   1/1   1   1   5d\n",
            "{\"shards\":[{\"id\":\"Pod\"}]}",
            "{\"apiVersion\":\"v1\",\"kind\":\"Service\"}",
            "Name: x\nimage: y\n",
        ] {
            assert_eq!(parse(text), None, "{text}");
            assert!(!looks_like_pod_list(text), "{text}");
        }
    }
}
