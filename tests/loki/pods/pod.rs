//! A pod: a Loki process with its own network interface, host name and mounts.

use std::fs::{self, File};
use std::io::Read as _;
use std::net::Ipv4Addr;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, UNIX_EPOCH};

use ringside_engine::base::time::WallTime;
use serde_json::{Value, json};

use super::chart::IMAGE;
use crate::client::agent;
use crate::harness::api::{self, run};
use crate::harness::file;
use crate::harness::kubelet::log_file;
use crate::{loki_path, mortal_command};

pub(super) const BRIDGE: &str = "pods";
pub(super) const BRIDGE_IP: Ipv4Addr = Ipv4Addr::new(10, 245, 0, 1);

/// A pod is no longer ready after this many failed probes in a row.
const FAILURE_THRESHOLD: u32 = 3;

/// Runs in the pod's folder. The WAL has a small disk, so that it doesn't depend on this machine's free space.
const SANDBOX: &str = r#"
    hostname "$0"
    mkdir -p config wal storage ../storage
    mount --bind ../storage storage
    mount -t tmpfs -o size=32m tmpfs wal
    mount --bind resolv.conf /etc/resolv.conf
    mount --rbind . /srv
    echo
    exec sleep infinity"#;

pub(super) struct Pod {
    namespace: String,
    pub(super) name: String,
    pub(super) ip: Ipv4Addr,
    /// Keeps the namespaces while the container restarts.
    sandbox: Child,
    container: Option<Child>,
    start_count: u32,
    /// When the container last started or ended.
    changed_at: i64,
    last_state: Value,
    failed_probe_count: u32,
    is_terminating: bool,
    /// Whether the container is killed a few seconds after each start.
    pub(super) is_out_of_memory: bool,
}

fn now() -> i64 {
    UNIX_EPOCH.elapsed().unwrap().as_secs().cast_signed()
}

fn timestamp(seconds: i64) -> String {
    WallTime::from_unix_secs(seconds).to_rfc3339()
}

impl Pod {
    pub(super) fn create(namespace: &str, name: &str) -> Self {
        static NUMBERS: AtomicU32 = AtomicU32::new(1);

        let number = NUMBERS.fetch_add(1, Ordering::Relaxed);
        let ip = Ipv4Addr::from_bits(BRIDGE_IP.to_bits() + number);
        let folder = file(namespace).join(name);
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("resolv.conf"), format!("nameserver {BRIDGE_IP}\n")).unwrap();
        let mut unshare = mortal_command("unshare");
        unshare.args(["--net", "--mount", "--uts", "sh", "-ec", SANDBOX, name]);
        let mut pod = Self {
            namespace: namespace.to_owned(),
            name: name.to_owned(),
            ip,
            sandbox: unshare.current_dir(folder).stdout(Stdio::piped()).spawn().unwrap(),
            container: None,
            start_count: 0,
            changed_at: 0,
            last_state: json!({}),
            failed_probe_count: FAILURE_THRESHOLD,
            is_terminating: false,
            is_out_of_memory: false,
        };
        pod.sandbox.stdout.take().unwrap().read_exact(&mut [0]).expect("the sandbox is set up");
        let _ = fs::remove_file(log_file(&pod.container_path(), true));
        let id = pod.sandbox.id();
        run(&format!("ip link add name pod{number} up master {BRIDGE} type veth peer name eth0 netns {id}"));
        pod.exec(&format!("ip link set lo up; ip address add {ip}/16 dev eth0; ip link set eth0 up"));
        pod
    }

    fn container_path(&self) -> String {
        format!("{}/{}/loki", self.namespace, self.name)
    }

    fn enter(&self) -> Command {
        let mut command = mortal_command("nsenter");
        command.args(["--net", "--mount", "--uts", "--target", &self.sandbox.id().to_string()]);
        command
    }

    pub(super) fn exec(&self, script: &str) {
        let output = self.enter().args(["sh", "-ec", script]).output().unwrap();
        assert!(output.status.success(), "{script}: {output:?}");
    }

    /// Runs a command as a container of the image `busybox` would, and returns all that it printed.
    pub(super) fn run_busybox<'w>(&self, command: impl Iterator<Item = &'w str>) -> String {
        const SCRIPT: &str = r#"mkdir -p /srv/bin; busybox --install -s /srv/bin; PATH=/srv/bin exec "$@""#;

        let output = self.enter().args(["sh", "-ec", SCRIPT, "sh"]).args(command).output().unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    }

    pub(super) fn signal(&self, signal: &str) {
        if let Some(container) = &self.container {
            run(&format!("kill -{signal} {}", container.id()));
        }
    }

    pub(super) const fn is_ready(&self) -> bool {
        self.failed_probe_count < FAILURE_THRESHOLD && !self.is_terminating
    }

    pub(super) const fn has_terminated(&self) -> bool {
        self.is_terminating && self.container.is_none()
    }

    /// Starts, probes or stops the container, as a kubelet does for this object.
    pub(super) fn sync(&mut self, object: &Value) {
        self.reap();
        let age = now() - self.changed_at;
        if let Some(deadline) = object["metadata"]["deletionTimestamp"].as_str() {
            if !self.is_terminating {
                self.is_terminating = true;
                self.signal("TERM");
            } else if now() > WallTime::parse_rfc3339(deadline).unwrap().unix_secs() {
                self.signal("KILL");
            }
        } else if self.container.is_none() {
            if age >= 5 << self.start_count.min(6) {
                self.start(object);
            }
        } else if self.is_out_of_memory {
            self.signal("KILL");
        } else {
            let probe = agent().get(format!("http://{}:3100/ready", self.ip));
            let result = probe.config().timeout_global(Some(Duration::from_secs(2))).build().call();
            self.failed_probe_count = if result.is_ok() { 0 } else { self.failed_probe_count + 1 };
        }
    }

    fn start(&mut self, object: &Value) {
        let config_map = api::get(&format!("/api/v1/namespaces/{}/configmaps/loki", self.namespace));
        let config_file = file(&self.namespace).join(&self.name).join("config/config.yaml");
        fs::write(config_file, config_map["data"]["config.yaml"].as_str().unwrap()).unwrap();
        let args =
            object["spec"]["containers"][0]["args"].as_array().unwrap().iter().filter_map(Value::as_str);
        let log = File::create(log_file(&self.container_path(), false)).unwrap();
        self.container = Some(self.enter().arg(loki_path()).args(args).stderr(log).spawn().unwrap());
        self.start_count += 1;
        self.changed_at = now();
    }

    fn reap(&mut self) {
        let Some(exit) = self.container.as_mut().and_then(|child| child.try_wait().unwrap()) else { return };
        self.last_state = json!({ "terminated": {
            "exitCode": exit.code().unwrap_or(137), "reason": if self.is_out_of_memory { "OOMKilled" } else { "Error" },
            "startedAt": timestamp(self.changed_at), "finishedAt": timestamp(now()),
        }});
        (self.container, self.changed_at, self.failed_probe_count) = (None, now(), FAILURE_THRESHOLD);
        fs::copy(log_file(&self.container_path(), false), log_file(&self.container_path(), true)).unwrap();
    }

    pub(super) fn status(&self) -> Value {
        let state = match self.container {
            Some(_) => json!({ "running": { "startedAt": timestamp(self.changed_at) } }),
            None => json!({ "waiting": { "reason": "CrashLoopBackOff" } }),
        };
        let ready = if self.is_ready() { "True" } else { "False" };
        json!({
            "phase": "Running", "podIP": self.ip, "podIPs": [{ "ip": self.ip }],
            "conditions": [{ "type": "Ready", "status": ready, "lastTransitionTime": timestamp(now()) }],
            "containerStatuses": [{
                "name": "loki", "image": IMAGE, "imageID": "", "ready": self.is_ready(),
                "restartCount": self.start_count.saturating_sub(1), "state": state, "lastState": self.last_state,
            }],
        })
    }
}

impl Drop for Pod {
    fn drop(&mut self) {
        for child in self.container.iter_mut().chain([&mut self.sandbox]) {
            let _ = child.kill().and_then(|()| child.wait());
        }
    }
}
