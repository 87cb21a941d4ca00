//! What Kubernetes, Docker or Podman say of pods and containers: lists of them, with any option for more columns or as JSON, and
//! what `kubectl describe pod` prints.

mod containers;
mod describe;
mod pod;
mod pod_json;
mod table;
mod termination;

pub use pod::ListedPod;

/// How version 0.1.0 ended the reason for a pod that isn't running.
#[deprecated = "a `ListedPod` says whether it is down"]
pub const NOT_RUNNING: &str = ", says Kubernetes";

/// Number of lines in which a list or a description has to begin. The command may stand before it.
const FIRST_LINES: usize = 5;

/// Maximum length of these lines in bytes. No head of a list and no command is longer.
const LONGEST_HEAD: usize = 1_000;

/// The pods of a list, or those that are described; `None` if it is something else. Among others only Loki's, if any is called so.
pub fn parse(text: &str) -> Option<Vec<ListedPod>> {
    if let Some(containers) = containers::parse(text) {
        return Some(containers);
    }
    let pods = describe::parse(text).or_else(|| table::parse(text)).or_else(|| pod_json::parse(text))?;
    let is_lokis = |pod: &ListedPod| {
        let namespace = pod.place.namespace.as_deref();
        pod.name.contains("loki") || namespace.is_some_and(|name| name.contains("loki"))
    };
    let is_mixed = pods.iter().any(is_lokis);
    Some(pods.into_iter().filter(|pod| is_lokis(pod) || !is_mixed).collect())
}

/// Whether a text begins like one of them.
pub fn is_one(head: &str) -> bool {
    pod_json::is_one(head) || parse(head).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The name of each pod, why it does not run, and its namespace.
    fn told(text: &str) -> Vec<(String, Option<String>, Option<String>)> {
        let pods = parse(text).unwrap_or_else(|| panic!("no list: {text}"));
        pods.into_iter().map(|pod| (pod.name, pod.is_down, pod.place.namespace)).collect()
    }

    fn pod(name: &str, is_down: &str, namespace: &str) -> (String, Option<String>, Option<String>) {
        let some = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
        (name.to_owned(), some(is_down), some(namespace))
    }

    #[test]
    fn the_same_is_said_of_a_pod_however_it_was_listed() {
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
            assert_eq!(told(list), [pod("loki-1", "OOMKilled", "logs")], "{list}");
        }
    }

    #[test]
    fn of_pods_of_several_programs_only_those_of_loki_count() {
        let list = "NAME READY STATUS RESTARTS AGE\ngrafana-5d 0/1 Error 9 5d\nloki-0 1/1 Running 0 5d\n";
        assert_eq!(told(list), [pod("loki-0", "", "")]);
        assert_eq!(told(&list.replace("loki-0", "write-0")).len(), 2);
    }

    #[test]
    fn a_log_and_a_list_of_something_else_are_no_pods() {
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
            assert!(!is_one(text), "{text}");
        }
    }
}
