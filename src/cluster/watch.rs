//! The sources a reader is watching, usually pods of one cluster, each with its own copy of the ring.

use std::sync::Arc;
use std::time::Duration;

use super::access::failure::host_of;
use super::endpoints::memberlist::MemberlistPage;
use super::endpoints::metrics::MetricsPage;
use super::endpoints::partition_ring::Partition;
use super::endpoints::ready::Readiness;
use super::history::{Frame, History};
use super::pod_list::ListedPod;
use super::recording::Recorded;
use super::ring_kind;
use crate::base::time::WallTime;
use crate::dskit::lifecycle::RingKind;

/// Where the pages of a source come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourceKind {
    /// An address that is polled.
    Polled,
    /// Pasted or dropped pages.
    Given,
    Recorded,
}

/// A process, or whatever answers at an address.
#[derive(Debug, Clone)]
pub struct Source {
    pub name: Arc<str>,
    /// Its address; empty for pasted pages.
    pub address: Arc<str>,
    /// Where its pages come from.
    pub kind: SourceKind,
    /// Its copies of the ring.
    pub history: History,
    /// Its members, if requested.
    pub memberlist: Option<MemberlistPage>,
    /// Its metrics, if requested.
    pub metrics: Option<MetricsPage>,
    /// Whether it says that it doesn't use memberlist.
    pub has_no_memberlist: bool,
    /// The partitions that it has shown, with Kafka.
    pub partitions: Option<Vec<Partition>>,
    /// Its saved answer to the question whether it is ready.
    pub readiness: Option<Readiness>,
    /// What was saved instead of a page; empty if it returned nothing.
    pub refusal: Option<Arc<str>>,
    /// What Kubernetes says of its pod, if there is neither a page nor a refusal.
    pub pod: Option<ListedPod>,
}

impl Source {
    /// A source without any pages yet.
    pub fn new(name: &str, address: &str, kind: SourceKind) -> Self {
        Self {
            name: name.into(),
            address: address.into(),
            kind,
            history: History::default(),
            memberlist: None,
            has_no_memberlist: false,
            metrics: None,
            partitions: None,
            readiness: None,
            refusal: None,
            pod: None,
        }
    }

    /// Takes what the process returned instead of a page.
    pub fn refuse(&mut self, why: &str) {
        (self.refusal, self.pod) = (Some(why.into()), None);
    }

    /// Takes what Kubernetes says of its pod. That the pod runs says less than anything else, but it replaces an older state.
    pub fn list(&mut self, pod: ListedPod) {
        if pod.is_down.is_some() {
            (self.refusal, self.pod) = (None, Some(pod));
        } else if self.refusal.is_none() {
            let has_ring = self.history.latest().is_some() || self.partitions.is_some();
            let has_page = has_ring || self.memberlist.is_some() || self.metrics.is_some();
            self.pod = (!has_page && self.readiness.is_none()).then_some(pod);
        }
    }

    /// Forgets why there was no page, as there is one now.
    pub fn answer(&mut self) {
        (self.refusal, self.pod) = (None, None);
    }

    /// Why there is no page, in a sentence, and whether the process may be down.
    pub fn obstacle(&self) -> Option<(bool, String)> {
        match (self.refusal.as_deref(), &self.pod) {
            (Some(""), _) => Some((true, "It returned nothing.".to_owned())),
            (Some(why), _) => Some((is_silence(why), format!("It returned no ring: {why}"))),
            (None, Some(ListedPod { is_down: Some(why), .. })) => {
                Some((true, format!("Its pod isn\u{2019}t running: {why}.")))
            }
            _ => None,
        }
    }

    /// Whether it shows another ring than that of the ingesters.
    pub fn has_other_ring(&self) -> bool {
        ring_kind::at(&self.address).is_some_and(|ring| ring != RingKind::Ingester)
    }

    /// What to call it: an address says less than the instance that answers there.
    pub fn called(&self, frame: Option<&Frame>) -> Arc<str> {
        let frame = frame.filter(|_| self.address.contains(&*self.name));
        let id = frame.and_then(|frame| Some(&frame.roster.entries()[self.own_place(frame)?].id));
        Arc::clone(id.unwrap_or(&self.name))
    }

    /// Position in `frame` of the instance that belongs to this source: with the same name, with a name that this one
    /// starts with (`loki-1.json`), or with the same host.
    pub fn own_place(&self, frame: &Frame) -> Option<usize> {
        let entries = frame.roster.entries();
        let begins = |id: &str| {
            let rest = self.name.strip_prefix(id);
            rest.is_some_and(|rest| !rest.starts_with(|c: char| c.is_alphanumeric() || c == '-'))
        };
        let named = (0..entries.len()).filter(|&place| begins(&entries[place].id));
        named.max_by_key(|&place| entries[place].id.len()).or_else(|| {
            let host = host_of(&self.address);
            entries.iter().position(|entry| !host.is_empty() && host == host_of(&entry.addr))
        })
    }
}

impl From<Recorded> for Source {
    fn from(Recorded { name, address, history, partitions }: Recorded) -> Self {
        Self { history, partitions, ..Self::new(&name, &address, SourceKind::Recorded) }
    }
}

/// Whether a process may be down that returned this instead of a page. One that refuses a request, or has no such page, is running.
pub fn is_silence(why: &str) -> bool {
    let status = why.split(' ').next().and_then(|word| word.parse::<u16>().ok());
    !status.is_some_and(|status| (400..500).contains(&status))
}

/// The first and the last instant with data from any source.
pub fn extent(sources: &[&Source]) -> Option<(WallTime, WallTime)> {
    let first = sources.iter().filter_map(|source| Some(source.history.frames().next()?.at)).min()?;
    let last = sources.iter().filter_map(|source| Some(source.history.latest()?.at)).max()?;
    Some((first, last))
}

/// The frames of all sources at an instant; `None` for sources without data by then.
pub fn frames_at<'s>(sources: &[&'s Source], at: WallTime) -> Vec<Option<&'s Frame>> {
    sources.iter().map(|source| source.history.at(at).filter(|frame| frame.at <= at)).collect()
}

/// How long a heartbeat may be missing before its return counts as a change: half the heartbeat timeout.
pub fn gap_for(heartbeat_timeout: Duration) -> Duration {
    (heartbeat_timeout / 2).max(Duration::from_secs(2))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;

    fn frame(entries: &[(&str, &str)]) -> Frame {
        let shard = |(id, address): &(&str, &str)| {
            format!(r#"{{"id":"{id}","state":"ACTIVE","address":"{address}"}}"#)
        };
        let shards = entries.iter().map(shard).collect::<Vec<_>>().join(",");
        let page = ring::parse(&format!(r#"{{"shards":[{shards}],"now":1000}}"#)).unwrap();
        Frame::new(WallTime::from_unix_secs(1000), &page, None)
    }

    #[test]
    fn a_running_pod_never_hides_its_pages_and_replaces_what_was_listed_before() {
        let pod = |why: Option<&str>| ListedPod { is_down: why.map(str::to_owned), ..ListedPod::default() };
        let (runs, killed) = (pod(None), pod(Some("OOMKilled")));
        let mut source = Source::new("loki-1", "", SourceKind::Given);
        for listed in [&runs, &killed, &runs] {
            source.list(listed.clone());
            assert_eq!(source.pod.as_ref(), Some(listed));
            assert_eq!(source.obstacle().is_some(), listed.is_down.is_some());
        }
        source.refuse("timed out");
        source.list(runs.clone());
        assert_eq!((source.refusal.as_deref(), &source.pod), (Some("timed out"), &None));
        let mut shown = Source { readiness: Some(Readiness::Ready), refusal: None, ..source };
        shown.list(runs);
        assert_eq!(shown.pod, None);
        assert_eq!(["403 Forbidden", "timed out", ""].map(is_silence), [false, true, true]);
    }

    #[test]
    fn a_source_is_the_instance_of_its_name_or_at_its_host() {
        let frame = frame(&[
            ("loki-1", "10.0.0.1:9095"),
            ("loki-10", "10.0.0.10:9095"),
            ("loki-2", "[fd00::2]:9095"),
        ]);
        let own = |name: &str, address: &str| {
            let place = Source::new(name, address, SourceKind::Polled).own_place(&frame)?;
            Some(frame.roster.entries()[place].id.to_string())
        };
        assert_eq!(own("loki-10.ring.json", ""), Some("loki-10".into()));
        assert_eq!(own("loki-1", "http://10.0.0.10:3100/ring"), Some("loki-1".into()));
        assert_eq!(own("write pod", "http://10.0.0.10:3100/ring"), Some("loki-10".into()));
        assert_eq!(own("x", "http://[fd00::2]:3100/ring"), Some("loki-2".into()));
        assert_eq!(own("gateway", "http://gateway/ring"), None);
        assert_eq!(own("loki-11", ""), None);
    }
}
