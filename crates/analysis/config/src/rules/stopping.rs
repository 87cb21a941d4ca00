//! Tells the urgent findings that stop Loki or its requests from those that leave it running.

use ringside_cluster::facts::{FindingWords, StoppingFinding};
use ringside_engine::base::text::join_sentences;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::settings::RingSection;

use crate::source::file::ConfigFile;
use crate::{ConfigFinding, ConfigFlavour, ConfigReport, Severity};

impl ConfigReport {
    /// The first finding that stops Loki or its requests.
    pub fn stopping_finding(&self) -> Option<StoppingFinding> {
        self.findings.iter().find(|finding| self.is_stopped_by(finding)).map(summarize)
    }

    /// Every urgent finding counts unless it is listed here, so that a new rule can't pass as harmless.
    fn is_stopped_by(&self, finding: &ConfigFinding) -> bool {
        if finding.severity != Severity::Act || matches!(self.flavour, ConfigFlavour::Sibling(_)) {
            return false;
        }
        match finding.rule {
            "CHART-IGNORED" | "CHART-TOO-OLD" | "HEALTH-TOOLS" | "RF-PLACE" => false,
            "HEARTBEAT-OFF" | "HEARTBEAT-TIMEOUT" => self.has_expiring_request_ring(),
            _ => true,
        }
    }

    /// Whether heartbeats come too late in a ring through which requests find their pods.
    fn has_expiring_request_ring(&self) -> bool {
        let kinds = [RingKind::Ingester, RingKind::Scheduler, RingKind::IndexGateway];
        kinds.into_iter().filter_map(RingSection::for_kind).any(|ring| {
            let duration = |field| self.value(&ring.key_path(field))?.as_duration();
            let times = duration("heartbeat_period").zip(duration("heartbeat_timeout"));
            times.is_some_and(|(period, timeout)| period.is_zero() || timeout <= period)
        })
    }
}

/// The same for a report whose findings aren't yet lowered for the values that weren't read.
pub(crate) fn find(file: &ConfigFile<'_>, report: &ConfigReport) -> Option<StoppingFinding> {
    let has_unread_values = file.layering.unread.iter().any(|unread| unread.field.is_some());
    let misnamed_schema_line = file.entry_at("loki.schema_config").map(|entry| entry.line);

    let stops = |finding: &&ConfigFinding| match finding.line {
        // What is missing here may be in the other values.
        None if has_unread_values => false,
        // Helm refuses values whose schema the chart ignores.
        Some(line) if Some(line) == misnamed_schema_line => finding.severity == Severity::Act,
        _ => report.is_stopped_by(finding),
    };
    report.findings.iter().find(stops).map(summarize)
}

pub(crate) fn summarize(finding: &ConfigFinding) -> StoppingFinding {
    let explanation = join_sentences([&*finding.why, &*finding.advice]);
    StoppingFinding {
        rule: finding.rule.to_owned(),
        words: FindingWords { what: finding.what.clone(), explanation },
    }
}
