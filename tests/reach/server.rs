//! Runs the CLI and its servers, `relay` and `serve`.

use std::io::{BufRead as _, BufReader, Read as _};
use std::process::{Child, Command, Stdio};

/// A running server, which is killed on drop.
pub(crate) struct Server {
    process: Child,
    /// The server's `HOST:PORT`, without a scheme.
    pub(crate) address: String,
}

impl Server {
    /// Starts the CLI, and also returns the first line that it prints. The server's address follows `marker`
    /// in that line.
    pub(crate) fn start(arguments: &[&str], marker: &str) -> (Self, String) {
        let mut process = Command::new(env!("CARGO_BIN_EXE_ringside"))
            .args(arguments)
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut line = String::new();
        BufReader::new(process.stdout.take().unwrap()).read_line(&mut line).unwrap();
        let address = line.split_once(marker).and_then(|(_, rest)| rest.split_once('/'));
        let address = address.unwrap_or_else(|| panic!("{line:?}")).0.to_owned();
        (Self { process, address }, line)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Checks that a server doesn't start, and that its error contains `message`.
pub(crate) fn assert_refuses_to_start(arguments: &[&str], message: &str) {
    let mut child = Command::new(env!("CARGO_BIN_EXE_ringside"))
        .args(arguments)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut line = String::new();
    BufReader::new(child.stdout.take().unwrap()).read_line(&mut line).unwrap();
    let _ = child.kill();
    let mut error = String::new();
    child.stderr.take().unwrap().read_to_string(&mut error).unwrap();
    assert_eq!(line, "", "it starts");
    assert!(error.contains(message), "{error}");
    assert_eq!(child.wait().unwrap().code(), Some(2));
}

/// Runs the CLI with only these environment variables, and returns its exit status and all that it printed.
pub(crate) fn run(arguments: &[&str], variables: &[(&str, &str)]) -> (i32, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    let output = command.args(arguments).env_clear().envs(variables.iter().copied()).output().unwrap();
    (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}
