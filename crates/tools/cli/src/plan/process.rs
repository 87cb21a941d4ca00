//! Runs other programs, with a deadline and a private folder for their files.

use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
use std::process::{Command, ExitStatus, Stdio};
use std::time::Duration;

use crate::input::{self, Limit};
use crate::terminal::Progress;

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// A temporary folder, which is deleted with this value.
pub(super) struct Scratch(pub(super) PathBuf);

pub(super) struct Output {
    pub(super) status: ExitStatus,
    pub(super) stdout: String,
    pub(super) stderr: String,
}

impl Scratch {
    pub(super) fn new() -> io::Result<Self> {
        let nanos = std::time::UNIX_EPOCH.elapsed().unwrap_or_default().subsec_nanos();
        let folder = std::env::temp_dir().join(format!("ringside-{}-{nanos}", std::process::id()));
        let builder = &mut fs::DirBuilder::new();
        // Values and manifests hold credentials.
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(builder, 0o700);
        builder.create(&folder).map(|()| Self(folder))
    }

    /// The output goes to files, because a full pipe would block the program.
    pub(super) fn run(&self, command: &mut Command, timeout: Duration) -> io::Result<Output> {
        let [stdout, stderr] = ["output", "messages"].map(|name| self.0.join(name));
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

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
