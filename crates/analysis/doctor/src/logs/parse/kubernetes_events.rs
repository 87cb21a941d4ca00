//! Parses Kubernetes events, as printed by `kubectl get events` and at the end of `kubectl describe pod`.

use ringside_cluster::platform::{is_valid_namespace, is_valid_pod_name};

/// The pod that an event is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PodEvent<'l> {
    pub(crate) pod: &'l str,
    pub(crate) namespace: Option<&'l str>,
}

/// Parses an unstructured line as an event.
pub(crate) fn parse(line: &str) -> Option<PodEvent<'_>> {
    // `Back-off restarting failed container loki in pod loki-0_logs(3d1f)`
    if let Some((_, rest)) = line.split_once(" in pod ")
        && let Some((pod, namespace)) = rest.split('(').next().and_then(|name| name.rsplit_once('_'))
        && is_valid_pod_name(pod)
        && is_valid_namespace(namespace)
    {
        return Some(PodEvent { pod, namespace: Some(namespace) });
    }
    // `logs   2m   Warning   Unhealthy   pod/loki-0   Readiness probe failed`
    let mut words = line.split_whitespace().take(8);
    let (first, second) = (words.next()?, words.next()?);
    let name = [first, second].into_iter().chain(words).find_map(|word| word.strip_prefix("pod/"));
    let is_age = |word: &str| word.starts_with(|c: char| c.is_ascii_digit());
    let namespace = Some(first).filter(|name| is_age(second) && !is_age(name) && is_valid_namespace(name));
    Some(PodEvent { pod: name.filter(|name| is_valid_pod_name(name))?, namespace })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_names_its_pod_and_maybe_the_namespace() {
        for (line, pod, namespace) in [
            (
                "Warning  BackOff  2m (x9 over 10m)  kubelet  Back-off restarting failed container loki in pod loki-0_logs(3d-1f)",
                "loki-0",
                Some("logs"),
            ),
            ("2m13s   Warning   Unhealthy   pod/loki-1   Readiness probe failed", "loki-1", None),
            (
                "obs   5m   Normal   Killing   pod/loki-write-2   Stopping container loki",
                "loki-write-2",
                Some("obs"),
            ),
        ] {
            assert_eq!(parse(line), Some(PodEvent { pod, namespace }), "{line}");
        }
        for line in ["", "pod", "level=info msg=x", "failed in pod somewhere", "x y pod/$(z)"] {
            assert_eq!(parse(line), None, "{line}");
        }
    }
}
