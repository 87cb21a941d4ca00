//! The sources that a user is watching, usually pods of one cluster, each with its own copy of the ring.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::lifecycle::RingKind;

use super::access::address::process_host;
use super::access::failure::host_of;
use super::access::masked::MaskedAddress;
use super::access::request_error::RequestError;
use super::endpoints::memberlist::MemberlistPage;
use super::endpoints::metrics::MetricsPage;
use super::endpoints::partition_ring::Partition;
use super::endpoints::ready::Readiness;
use super::history::{RingFrame, SourceHistory};
use super::pod_list::{ListedPod, describe_status};
use super::recording::{RecordedSettings, RecordedSource};
use super::ring_kind;

/// Where a source's responses come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourceKind {
    /// An address that is polled.
    Polled,
    /// Responses that the user pasted or dropped.
    Given,
    /// A loaded recording.
    Recorded,
}

/// A source of status responses: a single process, or an address that may lead to any of several processes.
#[derive(Debug, Clone)]
pub struct Source {
    pub name: Arc<str>,
    /// The polled URL; empty for pasted responses.
    pub address: MaskedAddress,
    pub kind: SourceKind,
    /// The source's copies of the ring over time.
    pub history: SourceHistory,
    /// The source's `/memberlist` response, if it was requested.
    pub memberlist: Option<MemberlistPage>,
    /// The source's `/metrics` response, if it was requested.
    pub metrics: Option<MetricsPage>,
    /// Whether the source reports that it doesn't use memberlist.
    pub has_no_memberlist: bool,
    /// The partitions that the source last reported, if Loki runs with Kafka.
    pub partitions: Option<Vec<Partition>>,
    /// The source's saved response to `/ready`.
    pub readiness: Option<Readiness>,
    /// The error message of a failed request, saved instead of a response; empty if the source returned
    /// nothing.
    pub refusal: Option<Arc<str>>,
    /// The pod's status from Kubernetes or Docker. For a running pod it is only kept if there is neither a
    /// response nor an error.
    pub pod: Option<ListedPod>,
    pub recorded_settings: RecordedSettings,
}

impl Source {
    /// Creates a source that has no responses yet.
    pub fn new(name: &str, address: &str, kind: SourceKind) -> Self {
        Self {
            name: name.into(),
            address: MaskedAddress::new(address),
            kind,
            history: SourceHistory::default(),
            memberlist: None,
            has_no_memberlist: false,
            metrics: None,
            partitions: None,
            readiness: None,
            refusal: None,
            pod: None,
            recorded_settings: RecordedSettings::default(),
        }
    }

    /// Records the error message of a failed request, and clears the pod status.
    pub fn set_error(&mut self, reason: &str) {
        (self.refusal, self.pod) = (Some(reason.into()), None);
    }

    /// Records the pod's status from Kubernetes. The status of a running pod is less informative than any
    /// response or error, so it only replaces an older pod status.
    pub fn set_pod_status(&mut self, pod: ListedPod) {
        if pod.is_down.is_some() {
            (self.refusal, self.pod) = (None, Some(pod));
        } else if self.refusal.is_none() {
            let has_ring = self.history.latest_frame().is_some() || self.partitions.is_some();
            let has_page = has_ring || self.memberlist.is_some() || self.metrics.is_some();
            self.pod = (!has_page && self.readiness.is_none()).then_some(pod);
        }
    }

    /// Clears the saved error and pod status. Call this once a response has arrived.
    pub fn clear_error(&mut self) {
        (self.refusal, self.pod) = (None, None);
    }

    /// If the source has no response: whether the process may be down, and a sentence that gives the reason.
    pub fn missing_page_reason(&self) -> Option<(bool, String)> {
        match (self.refusal.as_deref(), &self.pod) {
            (Some(""), _) => Some((true, "It returned nothing.".to_owned())),
            (Some(reason), _) => Some((may_be_down(reason), format!("It returned no ring: {reason}"))),
            (None, Some(ListedPod { is_down: Some(reason), .. })) => {
                Some((true, format!("Its pod isn’t running: {}.", describe_status(reason))))
            }
            _ => None,
        }
    }

    /// Whether the source shows a ring other than the ingester ring.
    pub fn has_other_ring(&self) -> bool {
        ring_kind::from_address(&self.address).is_some_and(|ring| ring != RingKind::Ingester)
    }

    /// The name to display. If the source is only named after its address, this is the ID of the instance in
    /// `frame` that has this address.
    pub fn display_name(&self, frame: Option<&RingFrame>) -> Arc<str> {
        let frame = frame.filter(|_| self.address.contains(&*self.name));
        let id = frame.and_then(|frame| Some(&frame.roster.entries()[self.own_instance_index(frame)?].id));
        Arc::clone(id.unwrap_or(&self.name))
    }

    /// The ingester that has this source's name or address.
    pub fn own_id(&self, at: WallTime) -> Option<&Arc<str>> {
        // A pod that is on its way out or in is missing from its own ring.
        let frames = [self.history.frame_at(at), self.history.frames().next(), self.history.latest_frame()];
        frames
            .into_iter()
            .flatten()
            .find_map(|it| Some(&it.roster.entries()[self.own_instance_index(it)?].id))
    }

    /// The index in `frame` of this source's own instance. An instance matches if its ID is the source's name
    /// or a prefix of it (`loki-1` for `loki-1.json`), or else if it is the only one with the same host.
    pub fn own_instance_index(&self, frame: &RingFrame) -> Option<usize> {
        let entries = frame.roster.entries();
        let is_name_prefix = |id: &str| {
            let rest = self.name.strip_prefix(id);
            rest.is_some_and(|rest| !rest.starts_with(|c: char| c.is_alphanumeric() || c == '-'))
        };
        let candidates = (0..entries.len()).filter(|&index| is_name_prefix(&entries[index].id));
        candidates.max_by_key(|&index| entries[index].id.len()).or_else(|| {
            let host = host_of(process_host(&self.address));
            let mut on_host = (0..entries.len()).filter(|&index| host == host_of(&entries[index].addr));
            let first = on_host.next()?;
            (!host.is_empty() && on_host.next().is_none()).then_some(first)
        })
    }
}

impl From<RecordedSource> for Source {
    fn from(RecordedSource { name, address, history, partitions, settings }: RecordedSource) -> Self {
        Self {
            history,
            partitions,
            recorded_settings: settings,
            ..Self::new(&name, &address, SourceKind::Recorded)
        }
    }
}

/// Whether a request that failed with this message suggests that the process is down. A 4xx status doesn't,
/// because it comes from a running process.
pub fn may_be_down(reason: &str) -> bool {
    RequestError::classify(reason).may_be_down()
}

/// The times of the earliest and the latest frame across all sources.
pub fn time_range(sources: &[&Source]) -> Option<(WallTime, WallTime)> {
    let first = sources.iter().filter_map(|source| Some(source.history.frames().next()?.at)).min()?;
    let last = sources.iter().filter_map(|source| Some(source.history.latest_frame()?.at)).max()?;
    Some((first, last))
}

/// The longest gap between two heartbeats that isn't reported as a change: half the heartbeat timeout, but at
/// least 2 s.
pub fn max_heartbeat_gap_for(heartbeat_timeout: Duration) -> Duration {
    (heartbeat_timeout / 2).max(Duration::from_secs(2))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::endpoints::ring;

    fn frame(entries: &[(&str, &str)]) -> RingFrame {
        let shard_json = |(id, address): &(&str, &str)| {
            format!(r#"{{"id":"{id}","state":"ACTIVE","address":"{address}"}}"#)
        };
        let shards = entries.iter().map(shard_json).collect::<Vec<_>>().join(",");
        let page = ring::parse(&format!(r#"{{"shards":[{shards}],"now":1000}}"#)).unwrap();
        RingFrame::new(WallTime::from_unix_secs(1000), &page, None)
    }

    #[test]
    fn a_running_pod_status_replaces_an_older_status_but_not_a_page_or_error() {
        let pod =
            |reason: Option<&str>| ListedPod { is_down: reason.map(str::to_owned), ..ListedPod::default() };
        let (running, killed) = (pod(None), pod(Some("OOMKilled")));
        let mut source = Source::new("loki-1", "", SourceKind::Given);
        for listed in [&running, &killed, &running] {
            source.set_pod_status(listed.clone());
            assert_eq!(source.pod.as_ref(), Some(listed));
            assert_eq!(source.missing_page_reason().is_some(), listed.is_down.is_some());
        }
        source.set_error("timed out");
        source.set_pod_status(running.clone());
        assert_eq!((source.refusal.as_deref(), &source.pod), (Some("timed out"), &None));
        let mut with_page = Source { readiness: Some(Readiness::Ready), refusal: None, ..source };
        with_page.set_pod_status(running);
        assert_eq!(with_page.pod, None);
        assert_eq!(["403 Forbidden", "timed out", ""].map(may_be_down), [false, true, true]);
    }

    #[test]
    fn a_sources_own_instance_is_matched_by_name_or_host() {
        let frame = frame(&[
            ("loki-1", "10.0.0.1:9095"),
            ("loki-10", "10.0.0.10:9095"),
            ("loki-2", "[fd00::2]:9095"),
        ]);
        let own_id = |name: &str, address: &str| {
            let index = Source::new(name, address, SourceKind::Polled).own_instance_index(&frame)?;
            Some(frame.roster.entries()[index].id.to_string())
        };
        assert_eq!(own_id("loki-10.ring.json", ""), Some("loki-10".into()));
        assert_eq!(own_id("loki-1", "http://10.0.0.10:3100/ring"), Some("loki-1".into()));
        assert_eq!(own_id("write pod", "http://10.0.0.10:3100/ring"), Some("loki-10".into()));
        assert_eq!(own_id("x", "http://[fd00::2]:3100/ring"), Some("loki-2".into()));
        assert_eq!(own_id("gateway", "http://gateway/ring"), None);
        assert_eq!(own_id("loki-11", ""), None);
    }
}
