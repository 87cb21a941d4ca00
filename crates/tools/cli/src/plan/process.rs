//! Runs other programs, with a deadline and a private folder for their files.

use std::fs::File;
use std::io;
use std::path::Path;
use std::process::{Command, ExitStatus, Stdio};
use std::time::Duration;

use tempfile::TempDir;

use crate::input::{self, Limit};
use crate::terminal::Progress;

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// A temporary folder, which is deleted with this value.
pub(super) struct Scratch(TempDir);

pub(super) struct Output {
    pub(super) status: ExitStatus,
    pub(super) stdout: String,
    pub(super) stderr: String,
}

impl Scratch {
    pub(super) fn new() -> io::Result<Self> {
        let builder = &mut tempfile::Builder::new();
        // Values and manifests hold credentials.
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        builder.prefix("ringside-").tempdir().map(Self)
    }

    pub(super) fn path(&self) -> &Path {
        self.0.path()
    }

    /// The output goes to files, because a full pipe would block the program.
    pub(super) fn run(&self, command: &mut Command, timeout: Duration) -> io::Result<Output> {
        let [stdout, stderr] = ["output", "messages"].map(|name| self.path().join(name));
        command.stdin(Stdio::null()).stdout(File::create(&stdout)?).stderr(File::create(&stderr)?);
        let mut child = command.spawn()?;
        let (progress, mut waited) = (Progress::new(), Duration::ZERO);
        while child.try_wait()?.is_none() {
            if waited > timeout {
                let _ = child.kill().and_then(|()| child.wait());
                return Err(io::ErrorKind::TimedOut.into());
            }
            progress.set(&format!("Waiting for {}: {} s", command.get_program().display(), waited.as_secs()));
            std::thread::sleep(POLL_INTERVAL);
            waited += POLL_INTERVAL;
        }
        let read = |path| {
            input::read(path, Limit::ClusterFiles).map_err(|error| io::Error::other(error.to_string()))
        };
        Ok(Output { status: child.wait()?, stdout: read(&stdout)?, stderr: read(&stderr)? })
    }
}
