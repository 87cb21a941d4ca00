//! Examines the files of a release as one text, and hands each finding back to the file that it is about.

use super::documents::SourceFile;
use crate::examine::{Certainty, examine_with};
use crate::source::file::ConfigFile;
use crate::source::startup::Startup;
use crate::{ConfigError, ConfigFinding, ConfigReport, ValueOrigin};

pub(crate) struct JoinedFiles {
    text: String,
    startup: Startup,
    /// For each file, the number of lines before it.
    line_offsets: Vec<usize>,
}

impl JoinedFiles {
    /// Takes names and texts.
    pub(crate) fn new(files: &[(&str, &str)]) -> Self {
        let mut joined = Self { text: String::new(), startup: Startup::default(), line_offsets: Vec::new() };
        let mut line_count = 0;
        for (name, text) in files {
            let start = joined.text.len();
            joined.text.extend([text, "\n"]);
            joined
                .startup
                .files
                .push(SourceFile { name: (*name).to_owned(), range: start..start + text.len() });
            joined.line_offsets.push(line_count);
            line_count += text.matches('\n').count() + 1;
        }
        joined
    }

    pub(super) fn parse(&self) -> Result<ConfigFile<'_>, ConfigError> {
        ConfigFile::read(&self.text, &self.startup)
    }

    /// The index of the file with this line, and the line's number there.
    fn locate(&self, line: usize) -> (usize, usize) {
        let index = self.line_offsets.partition_point(|offset| *offset < line).saturating_sub(1);
        (index, line - self.line_offsets[index])
    }

    /// Returns a report for each file. That of the file which sets the most values describes the cluster.
    pub(crate) fn examine(&self) -> Result<Vec<ConfigReport>, ConfigError> {
        let mut whole = examine_with(&self.text, &self.startup, Certainty::Proven)?;
        let files = &self.startup.files;
        let owners: Vec<_> =
            whole.effective.iter().filter_map(|value| Some(self.locate(value.line()?).0)).collect();
        let weight = |index: &usize| {
            (owners.iter().filter(|owner| *owner == index).count(), files[*index].range.len())
        };
        let main = (0..files.len()).max_by_key(weight).unwrap_or(0);

        let findings = std::mem::take(&mut whole.findings);
        whole.place.clear();
        for value in &mut whole.effective {
            let Some((index, own_line)) = value.line().map(|line| self.locate(line)) else { continue };
            match &mut value.origin {
                ValueOrigin::Given { line } | ValueOrigin::Derived { line: Some(line), .. }
                    if index == main =>
                {
                    *line = own_line;
                }
                origin => *origin = ValueOrigin::derived(format!("{}:{own_line}", files[index].name), None),
            }
        }
        let mut reports =
            vec![
                ConfigReport { effective: Vec::new(), topology: None, facts: None, ..whole.clone() };
                files.len()
            ];
        reports[main] = whole;
        for finding in findings {
            let place = finding.line.map(|line| self.locate(line));
            let index = place.map_or(main, |(index, _)| index);
            let fix = finding.fix.and_then(|fix| fix.within(&self.text, files[index].range.clone()));
            reports[index].findings.push(ConfigFinding { line: place.map(|(_, line)| line), fix, ..finding });
        }
        Ok(reports)
    }
}
