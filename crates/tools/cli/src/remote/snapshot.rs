//! What was read from a running cluster, as files. The diagnosis reads the same files that `--save` writes, so
//! an archive holds all that a verdict rests on.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::Path;
use std::time::UNIX_EPOCH;

use flate2::Compression;
use flate2::write::GzEncoder;
use ringside_cluster::access::discovery::LiveAccess;
use ringside_doctor::rings::Verdict;

use crate::terminal::check_list::{CheckLine, CheckStatus};

/// The label of the line about the ring of the ingesters.
pub(crate) const RING_LABEL: &str = "Ring";

#[derive(Default)]
pub(crate) struct Snapshot {
    /// Which Loki this is, if there may be several.
    pub(crate) name: String,
    /// The name and the text of each file, with secrets masked.
    pub(crate) files: Vec<(String, String)>,
    pub(crate) checks: Vec<CheckLine>,
    pub(crate) is_from_kubernetes: bool,
    /// `None` unless pods were found.
    pub(crate) access: Option<LiveAccess>,
    pub(crate) obstacle: Option<Obstacle>,
    /// A manifest with the rights that were missing.
    pub(crate) missing_role: Option<String>,
    /// Whether Kubernetes has yet to start or replace some pods.
    pub(crate) is_rolling_out: bool,
}

/// Why no ring could be read, if the cause is on the way to Loki.
pub(crate) struct Obstacle {
    pub(crate) headline: String,
    pub(crate) step: String,
}

impl Snapshot {
    /// Marks the line about the ring by what the ring shows. A tick there would be read as "the ring is fine".
    pub(crate) fn mark_ring(&mut self, verdict: Verdict) {
        let was_read = |check: &&mut CheckLine| {
            check.label == RING_LABEL && matches!(check.status, CheckStatus::Passed | CheckStatus::Warning)
        };
        if let Some(check) = self.checks.iter_mut().find(was_read).filter(|_| verdict.needs_attention()) {
            check.status = if verdict == Verdict::Act { CheckStatus::Failed } else { CheckStatus::Warning };
            check.text.push_str("; see below");
        }
    }

    /// Writes the files as a .tar.gz.
    pub(crate) fn save(&self, path: &Path) -> io::Result<()> {
        let mut archive = tar::Builder::new(GzEncoder::new(File::create(path)?, Compression::fast()));
        let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        for (name, text) in &self.files {
            let mut header = tar::Header::new_gnu();
            header.set_size(text.len() as u64);
            header.set_mode(0o644);
            header.set_mtime(now);
            archive.append_data(&mut header, format!("ringside/{name}"), text.as_bytes())?;
        }
        archive.into_inner()?.finish()?.flush()
    }
}
