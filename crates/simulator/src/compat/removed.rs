//! Released items that have no successor of the same shape.

use ringside_engine::loki::service::Availability;

use crate::health::verdicts::RequestVerdict;

impl RequestVerdict {
    /// Overrides the verdict because some requests failed in the last 30 s although the ring looks healthy.
    /// `request_kind` is "pushes" or "queries".
    #[deprecated = "set `service`, `word` and `sentence`"]
    pub fn mark_recent_failures(&mut self, request_kind: &str) {
        let summary =
            format!("Some clients’ {request_kind} failed in the last 30 s, although by the ring they work.");
        self.override_ring_verdict(
            self.service.min(Availability::NoSpare),
            format!("some {request_kind} failed"),
            summary,
        );
    }

    /// Overrides the verdict because cut links make some requests fail although the ring looks healthy.
    /// `reason` says which pod can't reach which ingesters.
    #[deprecated = "set `service`, `word` and `sentence`"]
    pub fn mark_cut_off(&mut self, request_kind: &str, reason: &str) {
        let summary = format!("Some {request_kind} fail, although by the ring they work: {reason}.");
        self.override_ring_verdict(Availability::Fails, format!("some {request_kind} fail"), summary);
    }

    /// Overrides the verdict because no process is left to accept the requests.
    #[deprecated = "set `service`, `word` and `sentence`"]
    pub fn mark_no_entry_point(&mut self, request_kind: &str) {
        self.override_ring_verdict(
            Availability::Fails,
            format!("{request_kind} fail"),
            format!("No pod is left to take {request_kind}."),
        );
    }

    fn override_ring_verdict(&mut self, availability: Availability, label: String, summary: String) {
        let ring_summary = std::mem::replace(&mut self.sentence, summary);
        self.arithmetic.insert(0, ring_summary);
        (self.service, self.word) = (availability, label);
    }
}
