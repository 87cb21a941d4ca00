//! What `kubectl describe pod` prints, for one pod after the other.

use std::net::IpAddr;

use super::pod::ListedPod;
use super::termination::Container;
use super::{FIRST_LINES, termination};
use crate::cluster::platform::is_namespace;

/// A description that is being read.
#[derive(Default)]
struct Reader {
    pods: Vec<ListedPod>,
    containers: Vec<Container>,
    /// What the next lines are about: a section, and in it the state of a container.
    section: String,
    state: String,
}

pub(super) fn parse(text: &str) -> Option<Vec<ListedPod>> {
    let is_start = |line: &str| line.strip_prefix("Name:").is_some_and(|name| !name.trim().is_empty());
    let start = text.lines().take(FIRST_LINES).position(is_start)?;
    let has = |key: &str| text.lines().any(|line| line.starts_with(key));
    if !has("Namespace:") || !has("Containers:") {
        return None;
    }
    let mut reader = Reader::default();
    text.lines().skip(start).for_each(|line| reader.take(line));
    reader.end_pod();
    Some(reader.pods)
}

impl Reader {
    fn take(&mut self, line: &str) {
        if line.trim().is_empty() {
            return;
        }
        let depth = line.len() - line.trim_start().len();
        let (key, value) = line.trim().split_once(':').unwrap_or((line.trim(), ""));
        let value = value.trim();
        match depth {
            0 if key == "Name" => {
                self.end_pod();
                self.pods.push(ListedPod {
                    name: value.to_owned(),
                    is_described: true,
                    ..ListedPod::default()
                });
            }
            0 => {
                key.clone_into(&mut self.section);
                self.of_pod(key, value);
            }
            _ if self.section == "Events" => self.of_event(line),
            // A container begins with its name alone.
            2 if self.section.ends_with("Containers") && value.is_empty() => {
                self.containers.push(Container { name: key.to_owned(), ..Container::default() });
            }
            _ if self.section.ends_with("Containers") => self.of_container(key, value),
            _ => {}
        }
    }

    fn of_pod(&mut self, key: &str, value: &str) {
        let Some(pod) = self.pods.last_mut() else { return };
        match key {
            "Namespace" => pod.place.namespace = Some(value.to_owned()).filter(|name| is_namespace(name)),
            "IP" => pod.ip = Some(value.to_owned()).filter(|ip| ip.parse::<IpAddr>().is_ok()),
            "Status" if value != "Running" => {
                pod.is_down = Some(value.split_whitespace().next().unwrap_or("down").to_owned());
            }
            // Such as that its node has evicted it.
            "Reason" if !value.is_empty() => pod.is_down = Some(value.to_owned()),
            _ => {}
        }
    }

    fn of_container(&mut self, key: &str, value: &str) {
        let Some(container) = self.containers.last_mut() else { return };
        match key {
            "State" | "Last State" => {
                // Also counts an init container that has finished; `end_pod` leaves it out.
                container.is_down |= key == "State" && value != "Running";
                key.clone_into(&mut self.state);
            }
            "Reason" if self.state == "State" => container.reason = Some(value.to_owned()),
            "Reason" if self.state == "Last State" => container.last_reason = Some(value.to_owned()),
            "Exit Code" if !self.state.is_empty() => container.exit_code = Some(value.to_owned()),
            "Ready" => {
                container.is_ready = value == "True";
                self.state.clear();
            }
            _ => {}
        }
    }

    fn of_event(&mut self, line: &str) {
        let Some((before, _)) = line.split_once(" failed liveness probe") else { return };
        let name = before.rsplit(' ').next().unwrap_or_default();
        let killed = self.containers.iter_mut().filter(|container| container.name == name);
        killed.for_each(|container| container.is_killed_by_probe = true);
    }

    /// Puts together what was said of the last pod.
    fn end_pod(&mut self) {
        let containers = std::mem::take(&mut self.containers);
        self.section.clear();
        let Some(pod) = self.pods.last_mut() else { return };
        // A container that has prepared the pod is ready when it has ended.
        let containers = containers.into_iter().filter(|one| !(one.is_down && one.is_ready));
        let containers = Vec::from_iter(containers);
        termination::explain(pod, &containers);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod(name: &str, state: &str, last: &str) -> String {
        format!(
            "Name:         {name}\nNamespace:    loki\nStatus:       Running\nIP:           10.0.0.2\nContainers:\n  loki:\n    \
             Image:       x\n    State:       {state}\n{last}    Ready:       False\nConditions:\n  Type   Status\n\n\n"
        )
    }

    const WAITS: &str = "Waiting\n      Reason:    CrashLoopBackOff";

    #[test]
    fn a_description_tells_what_ended_a_container() {
        let killed = "    Last State:  Terminated\n      Reason:    OOMKilled\n      Exit Code: 137\n";
        let failed = "    Last State:  Terminated\n      Reason:    Error\n      Exit Code: 1\n";
        let all =
            [pod("loki-1", WAITS, killed), pod("loki-2", WAITS, failed), pod("loki-3", "Running", killed)];
        let pods = parse(&all.concat()).unwrap();
        let told = Vec::from_iter(pods.iter().map(|pod| (&*pod.name, pod.is_down.as_deref())));
        assert_eq!(
            told,
            [("loki-1", Some("OOMKilled")), ("loki-2", Some("Error with exit code 1")), ("loki-3", None)]
        );
        assert_eq!((pods[2].is_unready, pods[2].ended.as_deref()), (true, Some("OOMKilled")));
        assert_eq!(parse("Name: x\nimage: y\n"), None);
    }

    #[test]
    fn of_several_containers_the_one_that_is_down_is_named() {
        let text = pod("loki-0", WAITS, "").replace(
            "Containers:\n",
            "Init Containers:\n  setup:\n    State:  Terminated\n      Reason:  Completed\n    Ready:  True\nContainers:\n  \
             rules:\n    State:  Running\n    Ready:  True\n",
        );
        let events = "Events:\n  Normal  Killing  2m  kubelet  Container loki failed liveness probe, will be restarted\n";
        let pods = parse(&(text + events)).unwrap();
        let [pod] = &pods[..] else { panic!("{pods:?}") };
        assert_eq!(
            (pod.is_down.as_deref(), pod.container.as_deref()),
            (Some("CrashLoopBackOff"), Some("loki"))
        );
        assert!(pod.is_killed_by_probe);
    }

    #[test]
    fn a_pod_that_its_node_has_evicted_says_so() {
        let text = "Name: loki-0\nNamespace: logs\nStatus: Failed\nReason: Evicted\nMessage: The node was low on resource: \
                    ephemeral-storage.\nContainers:\n  loki:\n    Image: x\n";
        assert_eq!(parse(text).unwrap()[0].is_down.as_deref(), Some("Evicted"));
    }
}
