//! Masks the secrets in everything that a report can quote. Credentials in URLs are removed from each line as
//! it is read. The others are masked at the end, in the few lines that were kept.

use super::LogAnalysis;
use crate::logs::secrets::mask_line;

impl LogAnalysis<'_> {
    pub(crate) fn mask_secrets(&mut self) {
        let lines =
            self.groups.all.iter_mut().flat_map(|group| &mut group.evidence).map(|line| &mut line.text);
        let runs = self.processes.iter_mut().flat_map(|process| &mut process.runs);
        let exit_errors = runs.flat_map(|run| &mut run.exit_errors).map(|error| &mut error.text);
        let store_errors = self.observations.store_outages.values_mut().map(|outage| &mut outage.error);
        let unknown_lines = self.unknown_lines.by_kind.values_mut();
        let unknown_texts = unknown_lines.flat_map(|line| [&mut line.text, &mut line.example.text]);
        let examples = self.requests.series.values_mut().flat_map(|series| &mut series.examples);
        let requests = examples.flat_map(|example| [&mut example.error, &mut example.evidence.text]);
        for text in lines.chain(exit_errors).chain(store_errors).chain(unknown_texts).chain(requests) {
            *text = mask_line(text);
        }
    }
}
