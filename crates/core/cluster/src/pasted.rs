//! Parses the text that users paste or drop into the My cluster view: a single endpoint response (called a
//! page here), a response saved with its headers, or the bookmarklet's output, which has several pages of one
//! process.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::redact::redact;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::lifecycle::RingKind;
use serde::{Deserialize, Serialize};

use super::access::masked::MaskedAddress;
use super::endpoints::memberlist::MemberlistPage;
use super::endpoints::metrics::MetricsPage;
use super::endpoints::partition_ring::Partition;
use super::endpoints::response::SavedResponse;
use super::endpoints::ring::{PageError, RingPage};
use super::endpoints::{memberlist, metrics, partition_ring, ring};
use super::pod_list::ListedPod;
use super::ring_kind;
use super::ring_kind::OtherRing;

/// The parsed responses of one process's status endpoints.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ProcessPages {
    /// The origin that the pages came from, if known: `http://10.0.0.1:3100`.
    pub origin: Option<String>,
    /// The browser's clock when the pages were copied, if known.
    pub at: Option<WallTime>,
    /// The ingester ring.
    pub ring: Option<RingPage>,
    /// The rings of components other than ingesters, such as compactors or rulers.
    pub others: Vec<OtherRing>,
    /// The partition ring, if Loki runs with Kafka.
    pub partitions: Option<Vec<Partition>>,
    pub memberlist: Option<MemberlistPage>,
    /// Whether the process reports that it doesn't use memberlist.
    pub has_no_memberlist: bool,
    pub metrics: Option<MetricsPage>,
    /// Flapping instances: those that this process repeatedly showed as UNHEALTHY soon after a heartbeat.
    /// Each value is the smallest heartbeat age, in seconds, at which that happened. Only set for processes
    /// that are polled.
    pub wavering: BTreeMap<Arc<str>, i64>,
    /// The pod's status from Kubernetes or Docker, if the process itself hasn't responded.
    pub pod: Option<ListedPod>,
}

impl ProcessPages {
    /// Adds a ring page that was fetched from `address`, as the ingester ring or as another ring.
    pub fn add_ring(&mut self, address: &str, page: RingPage) {
        match ring_kind::detect(address, &page) {
            Some(RingKind::Ingester) => self.ring = Some(page),
            kind => self.others.push(OtherRing { kind, page }),
        }
    }

    /// Applies the user's choice of whether a ring is the ingester ring.
    pub fn override_ring_kind(&mut self, is_ingester_ring: bool) {
        if is_ingester_ring {
            if self.ring.is_none() {
                self.ring = self.others.pop().map(|other| other.page)
            }
        } else {
            self.others.extend(self.ring.take().map(|page| OtherRing { kind: None, page }))
        }
    }

    /// Re-evaluates the rings as they would look at `now`.
    pub fn evaluate_at(&mut self, now: WallTime, heartbeat_timeout: Duration) {
        let others = self.others.iter_mut().map(|other| &mut other.page);
        self.ring.iter_mut().chain(others).for_each(|page| page.evaluate_at(now, heartbeat_timeout));
    }

    /// Notes the reader's clock, which can confirm that of a process. It never dates a ring, because that may have
    /// been saved long ago.
    pub fn note_local_time(&mut self, now: WallTime) {
        let mut rings = self.ring.iter().chain(self.others.iter().map(|other| &other.page));
        if rings.all(|page| page.now.is_some()) {
            self.at.get_or_insert(now);
        }
    }

    /// Whether no endpoint of the process has returned a usable response.
    pub fn is_empty(&self) -> bool {
        let has_ring = self.ring.is_some() || !self.others.is_empty() || self.partitions.is_some();
        let has_memberlist_page = self.memberlist.is_some() || self.has_no_memberlist;
        !has_ring && !has_memberlist_page && self.metrics.is_none()
    }
}

/// The JSON that the bookmarklet copies to the clipboard.
#[derive(Debug, Serialize, Deserialize)]
struct BookmarkletCapture {
    /// Version of the bookmarklet's format.
    ringside_capture: u32,
    #[serde(default)]
    origin: String,
    #[serde(default)]
    at: String,
    pages: Vec<CapturedPage>,
}

#[derive(Debug, Serialize, Deserialize)]
struct CapturedPage {
    path: String,
    status: u16,
    body: String,
}

/// Parses pasted text. If no format matches, returns the error from parsing it as a ring.
pub fn parse(text: &str) -> Result<ProcessPages, PageError> {
    let text = &*redact(text);
    if let Some(capture) = parse_capture(text) {
        return pages_from_capture(capture);
    }
    let saved = SavedResponse::parse(text);
    if let Some(memberlist) = memberlist::parse(saved.body) {
        return Ok(ProcessPages { memberlist: Some(memberlist), ..ProcessPages::default() });
    }
    if memberlist::is_memberlist_unused(saved.body) {
        return Ok(ProcessPages { has_no_memberlist: true, ..ProcessPages::default() });
    }
    if let Some(partitions) = partition_ring::try_parse(saved.body) {
        return Ok(ProcessPages { partitions: Some(partitions?), ..ProcessPages::default() });
    }
    match ring::parse(text) {
        Ok(ring) => {
            let path = saved.request.and_then(|request| request.split_whitespace().nth(1));
            // A raw value from the KV store doesn't include the server's time, so the `Date` header is used
            // instead.
            let at = if ring.now.is_none() { saved.date() } else { None };
            let mut pages = ProcessPages { at, ..ProcessPages::default() };
            pages.add_ring(path.unwrap_or_default(), ring);
            Ok(pages)
        }
        Err(error) => match metrics::parse(saved.body) {
            Some(metrics) => Ok(ProcessPages { metrics: Some(metrics), ..ProcessPages::default() }),
            None => Err(error),
        },
    }
}

fn parse_capture(text: &str) -> Option<BookmarkletCapture> {
    // Look for the marker key near the start first, so that a large ring isn't parsed here and then again by
    // its own parser.
    let prefix: String = text.chars().take(400).collect();
    if !prefix.contains("\"ringside_capture\"") {
        return None;
    }
    serde_json::from_str(text.trim()).ok()
}

fn pages_from_capture(capture: BookmarkletCapture) -> Result<ProcessPages, PageError> {
    let mut pages = ProcessPages {
        origin: Some(MaskedAddress::new(&capture.origin).to_string()).filter(|origin| !origin.is_empty()),
        at: WallTime::parse_rfc3339(&capture.at).ok(),
        ..ProcessPages::default()
    };
    let mut error = None;
    for page in capture.pages {
        if page.status != 200 {
            error = error.or(Some(PageError::Status {
                status: format!("{} for {}", page.status, MaskedAddress::new(&page.path)),
            }));
            continue;
        }
        let path = page.path.split('?').next().unwrap_or_default().trim_end_matches('/').to_owned();
        if path.ends_with("/memberlist") {
            pages.memberlist = memberlist::parse(&page.body);
            pages.has_no_memberlist = memberlist::is_memberlist_unused(&page.body);
        } else if path.ends_with("/metrics") {
            pages.metrics = metrics::parse(&page.body);
        } else if let Some(partitions) = partition_ring::try_parse(&page.body) {
            match partitions {
                Ok(partitions) => pages.partitions = Some(partitions),
                Err(page_error) => error = Some(page_error),
            }
        } else {
            match ring::parse(&page.body) {
                Ok(ring) => pages.add_ring(&page.path, ring),
                Err(page_error) => error = Some(page_error),
            }
        }
    }
    if pages.is_empty() {
        Err(error.unwrap_or(PageError::Empty))
    } else {
        // A capture without a ring is still useful if it has the memberlist page.
        Ok(pages)
    }
}

/// The bookmarklet's code. When run on a status page of a Loki process, it fetches the open ring page (or
/// `/ring`) and `/memberlist`, and copies both responses to the clipboard. It only sends these two GET
/// requests.
pub const BOOKMARKLET: &str = "javascript:(async()=>{const l=location,p=/ring\\/?$/.test(l.pathname)?l.pathname:'/ring',\
g=async u=>{try{const r=await fetch(u,{headers:{Accept:'application/json'}});return{path:u,status:r.status,body:await r.text()}}\
catch(e){return{path:u,status:0,body:''}}},\
t=JSON.stringify({ringside_capture:1,origin:l.origin,at:new Date().toISOString(),pages:[await g(p),await g('/memberlist')]});\
try{await navigator.clipboard.writeText(t)}catch(e){const a=document.createElement('textarea');a.value=t;\
document.body.append(a);a.select();document.execCommand('copy');a.remove()}\
alert('Copied '+Math.ceil(t.length/1024)+' kB: paste it into Ringside.')})()";

#[cfg(test)]
mod tests {
    use super::*;

    const RING: &str =
        r#"{"shards":[{"id":"a","state":"ACTIVE","tokens":[1,2]}],"now":"2026-11-22T10:11:36Z"}"#;
    const MEMBERLIST: &str = r#"{"SortedMembers":[{"Name":"a-0259e398","Addr":"10.0.0.1","Port":7946}]}"#;

    const PARTITIONS: &str = r#"{"partitions":[{"id":0,"state":2,"owner_ids":["a-0"]}]}"#;

    fn capture_json(pages: &[(&str, u16, &str)]) -> String {
        let pages = pages.iter().map(|&(path, status, body)| CapturedPage {
            path: path.into(),
            status,
            body: body.into(),
        });
        let capture = BookmarkletCapture {
            ringside_capture: 1,
            origin: "http://10.0.0.1:3100".into(),
            at: "2026-11-22T10:11:37Z".into(),
            pages: pages.collect(),
        };
        serde_json::to_string(&capture).unwrap()
    }

    #[test]
    fn each_kind_of_page_is_recognized() {
        assert!(parse(RING).unwrap().ring.is_some());
        assert!(parse(MEMBERLIST).unwrap().memberlist.is_some());
        assert!(parse("loki_distributor_replication_factor 3\n").unwrap().metrics.is_some());
        assert!(parse(PARTITIONS).unwrap().partitions.is_some());
        assert!(parse("This instance doesn't use memberlist.").unwrap().has_no_memberlist);
        assert_eq!(parse("hello"), Err(PageError::NotJson { start: "hello".into() }));
    }

    #[test]
    fn a_capture_has_several_pages_of_one_process() {
        let pages = parse(&capture_json(&[("/ring", 200, RING), ("/memberlist", 200, MEMBERLIST)])).unwrap();
        assert_eq!(pages.origin.as_deref(), Some("http://10.0.0.1:3100"));
        assert!(pages.ring.is_some() && pages.memberlist.is_some() && pages.at.is_some());
        let pages =
            parse(&capture_json(&[("/partition-ring", 200, PARTITIONS), ("/memberlist", 200, MEMBERLIST)]));
        assert!(pages.unwrap().partitions.is_some());
    }

    #[test]
    fn other_rings_are_not_mistaken_for_the_ingester_ring() {
        let pages = parse(&capture_json(&[("/compactor/ring", 200, RING)])).unwrap();
        assert_eq!((pages.ring, pages.others[0].kind), (None, Some(RingKind::Compactor)));
        let saved = format!("### request\nGET /ruler/ring HTTP/1.1\n### response\nHTTP/1.1 200 OK\n\n{RING}");
        assert_eq!(parse(&saved).unwrap().others[0].kind, Some(RingKind::Ruler));
    }

    #[test]
    fn a_capture_needs_a_ring_or_a_memberlist_page() {
        let pages = parse(&capture_json(&[("/ring", 404, ""), ("/memberlist", 200, MEMBERLIST)])).unwrap();
        assert!(pages.ring.is_none() && pages.memberlist.is_some());
        let error = parse(&capture_json(&[("/ring", 404, ""), ("/memberlist", 0, "")])).unwrap_err();
        assert_eq!(error, PageError::Status { status: "404 for /ring".into() });
    }

    #[test]
    fn the_bookmarklet_only_sends_get_requests() {
        assert_eq!(BOOKMARKLET.matches("fetch(").count(), 1);
        assert!(!BOOKMARKLET.contains("method") && !BOOKMARKLET.contains('\n') && !BOOKMARKLET.contains('"'));
    }
}
