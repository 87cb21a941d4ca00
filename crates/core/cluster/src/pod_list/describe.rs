//! Parses the output of `kubectl describe pod`, for one or more pods.

use std::net::IpAddr;

use super::pod::ListedPod;
use super::termination::ContainerInfo;
use super::{MAX_PREAMBLE_LINES, termination};
use crate::platform::is_valid_namespace;

/// The state of the line-by-line parser.
#[derive(Default)]
struct DescribeParser {
    pods: Vec<ListedPod>,
    containers: Vec<ContainerInfo>,
    /// The heading of the current top-level section, such as `Containers` or `Events`.
    section: String,
    /// The heading of the container's current state block: `State`, `Last State`, or empty outside these
    /// blocks.
    state_heading: String,
}

pub(super) fn parse(text: &str) -> Option<Vec<ListedPod>> {
    let is_name_line = |line: &str| line.strip_prefix("Name:").is_some_and(|name| !name.trim().is_empty());
    let start_line = text.lines().take(MAX_PREAMBLE_LINES).position(is_name_line)?;
    let has_key = |key: &str| text.lines().any(|line| line.starts_with(key));
    if !has_key("Namespace:") || !has_key("Containers:") {
        return None;
    }
    let mut parser = DescribeParser::default();
    text.lines().skip(start_line).for_each(|line| parser.parse_line(line));
    parser.finish_pod();
    Some(parser.pods)
}

impl DescribeParser {
    fn parse_line(&mut self, line: &str) {
        if line.trim().is_empty() {
            return;
        }
        let indent = line.len() - line.trim_start().len();
        let (key, value) = line.trim().split_once(':').unwrap_or((line.trim(), ""));
        let value = value.trim();
        match indent {
            0 if key == "Name" => {
                self.finish_pod();
                self.pods.push(ListedPod {
                    name: value.to_owned(),
                    is_described: true,
                    ..ListedPod::default()
                });
            }
            0 => {
                key.clone_into(&mut self.section);
                self.parse_pod_field(key, value);
            }
            _ if self.section == "Events" => self.parse_event(line),
            // A container starts with a line that has only its name.
            2 if self.section.ends_with("Containers") && value.is_empty() => {
                self.containers.push(ContainerInfo { name: key.to_owned(), ..ContainerInfo::default() });
            }
            _ if self.section.ends_with("Containers") => self.parse_container_field(key, value),
            _ => {}
        }
    }

    fn parse_pod_field(&mut self, key: &str, value: &str) {
        let Some(pod) = self.pods.last_mut() else { return };
        match key {
            "Namespace" => {
                pod.place.namespace = Some(value.to_owned()).filter(|name| is_valid_namespace(name))
            }
            "IP" => pod.ip = Some(value.to_owned()).filter(|ip| ip.parse::<IpAddr>().is_ok()),
            "Status" if value != "Running" => {
                pod.is_down = Some(value.split_whitespace().next().unwrap_or("down").to_owned());
            }
            // A reason such as `Evicted` is more specific than the status, so it replaces the status.
            "Reason" if !value.is_empty() => pod.is_down = Some(value.to_owned()),
            _ => {}
        }
    }

    fn parse_container_field(&mut self, key: &str, value: &str) {
        let Some(container) = self.containers.last_mut() else { return };
        match key {
            "State" | "Last State" => {
                // This also marks a completed init container as down; `finish_pod` filters such containers
                // out.
                container.is_down |= key == "State" && value != "Running";
                key.clone_into(&mut self.state_heading);
            }
            "Reason" if self.state_heading == "State" => container.reason = Some(value.to_owned()),
            "Reason" if self.state_heading == "Last State" => {
                container.last_termination_reason = Some(value.to_owned())
            }
            "Exit Code" if !self.state_heading.is_empty() => container.exit_code = Some(value.to_owned()),
            "Ready" => {
                container.is_ready = value == "True";
                self.state_heading.clear();
            }
            _ => {}
        }
    }

    fn parse_event(&mut self, line: &str) {
        let Some((before, _)) = line.split_once(" failed liveness probe") else { return };
        let name = before.rsplit(' ').next().unwrap_or_default();
        let killed = self.containers.iter_mut().filter(|container| container.name == name);
        killed.for_each(|container| container.is_killed_by_probe = true);
    }

    /// Derives the last pod's status from its containers.
    fn finish_pod(&mut self) {
        let containers = std::mem::take(&mut self.containers);
        self.section.clear();
        let Some(pod) = self.pods.last_mut() else { return };
        // An init container that has completed is both terminated and ready.
        let containers =
            containers.into_iter().filter(|container| !(container.is_down && container.is_ready));
        let containers: Vec<_> = containers.into_iter().collect();
        termination::apply_container_states(pod, &containers);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod_description(name: &str, state: &str, last_state: &str) -> String {
        format!(
            "Name:         {name}\nNamespace:    loki\nStatus:       Running\nIP:           10.0.0.2\nContainers:\n  loki:\n    \
             Image:       x\n    State:       {state}\n{last_state}    Ready:       False\nConditions:\n  Type   Status\n\n\n"
        )
    }

    const CRASH_LOOP_STATE: &str = "Waiting\n      Reason:    CrashLoopBackOff";

    #[test]
    fn reports_why_a_container_terminated() {
        let oom_killed = "    Last State:  Terminated\n      Reason:    OOMKilled\n      Exit Code: 137\n";
        let failed = "    Last State:  Terminated\n      Reason:    Error\n      Exit Code: 1\n";
        let descriptions = [
            pod_description("loki-1", CRASH_LOOP_STATE, oom_killed),
            pod_description("loki-2", CRASH_LOOP_STATE, failed),
            pod_description("loki-3", "Running", oom_killed),
        ];
        let pods = parse(&descriptions.concat()).unwrap();
        let summaries: Vec<_> = pods.iter().map(|pod| (&*pod.name, pod.is_down.as_deref())).collect();
        assert_eq!(
            summaries,
            [("loki-1", Some("OOMKilled")), ("loki-2", Some("Error (1)")), ("loki-3", None)]
        );
        assert_eq!((pods[2].is_unready, pods[2].ended.as_deref()), (true, Some("OOMKilled")));
        assert_eq!(parse("Name: x\nimage: y\n"), None);
    }

    #[test]
    fn names_the_container_that_is_down() {
        let text = pod_description("loki-0", CRASH_LOOP_STATE, "").replace(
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
    fn reports_an_eviction() {
        let text = "Name: loki-0\nNamespace: logs\nStatus: Failed\nReason: Evicted\nMessage: The node was low on resource: \
                    ephemeral-storage.\nContainers:\n  loki:\n    Image: x\n";
        assert_eq!(parse(text).unwrap()[0].is_down.as_deref(), Some("Evicted"));
    }
}
