//! A real kube-apiserver and etcd, with simulated Loki processes as pods. The tests and the benchmark share it.
//!
//! There is no scheduler, controller or container engine: the harness writes the objects that those would.

pub(crate) mod api;
pub(crate) mod kubelet;
mod loki;
mod objects;
pub(crate) mod situation;

use std::cell::Cell;
use std::env;
use std::ffi::{OsStr, OsString};
use std::path::{self, PathBuf};
use std::process::Command;
use std::sync::{Mutex, MutexGuard, Once, PoisonError};

pub(crate) use loki::Loki;
use situation::Situation;

/// Every planted secret contains this word.
pub(crate) const SECRET_MARKER: &str = "PLANTED";

/// The cluster, for one test at a time, so that `-A` and the audit log show only what that test did.
pub(crate) struct Cluster {
    _turn: MutexGuard<'static, ()>,
    earlier_request_count: usize,
    last_subnet: Cell<u8>,
}

impl Cluster {
    /// Waits for its turn.
    pub(crate) fn lock() -> Self {
        static TURN: Mutex<()> = Mutex::new(());

        let turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
        start();
        Self { _turn: turn, earlier_request_count: api::audit_log().len(), last_subnet: Cell::new(0) }
    }

    /// Runs Loki in a new namespace, until the result is dropped.
    pub(crate) fn install(&self, namespace: &str, situation: &Situation) -> Loki {
        self.last_subnet.set(self.last_subnet.get() + 1);
        Loki::install(namespace, self.last_subnet.get(), situation)
    }

    /// The requests that the API server got during this turn from users other than the administrator.
    pub(crate) fn requests(&self) -> Vec<api::AuditedRequest> {
        api::audit_log().split_off(self.earlier_request_count)
    }
}

/// The first call empties the folder and sets up the addresses. It refuses to go on outside a network namespace.
pub(crate) fn prepare() {
    static PREPARE: Once = Once::new();

    PREPARE.call_once(api::prepare_network);
}

/// The first call starts the servers, which end with this process.
pub(crate) fn start() {
    static START: Once = Once::new();

    prepare();
    START.call_once(|| {
        api::start();
        kubelet::start();
    });
}

/// A file in the folder that has the kubeconfig and the servers' logs. The next run empties that folder.
pub(crate) fn file(name: &str) -> PathBuf {
    path::absolute("target").unwrap().join(env!("CARGO_CRATE_NAME")).join(name)
}

/// A command that knows only the test cluster, and none of the developer's credentials or proxies.
pub(crate) fn command(program: impl AsRef<OsStr>) -> Command {
    let mut path = env::var_os("PATH").unwrap();
    path.push(":/usr/sbin");
    let mut command = Command::new(program);
    command.env_clear().env("PATH", path).env("HOME", file("")).env("KUBECONFIG", file("kubeconfig"));
    command.current_dir(file(""));
    command
}

/// The CLI under test. `RINGSIDE_BIN` names another build by its absolute path.
pub(crate) fn cli_path() -> OsString {
    env::var_os("RINGSIDE_BIN").unwrap_or_else(|| env!("CARGO_BIN_EXE_ringside").into())
}
