//! Records three processes behind the example for nginx, which takes them in turn on one port, and at random on
//! another. With `UPDATE_EXPECT=1`, the runs replace the recordings on which `make test` tries the page's verdicts.

use std::ffi::OsString;
use std::fs;
use std::process::Child;
use std::sync::Arc;

use serde_json::json;

use super::network::Network;
use super::recorder::Recorder;
use super::{check, clock};
use crate::client::Client;
use crate::faults::disk::Disk;
use crate::plain::processes::Processes;
use crate::{harness, loki_path, mortal_command, wait, wait_until};

const EXAMPLE: &str = include_str!("../../../examples/proxy/nginx.conf");
const COUNT: usize = 3;
/// The process that gets each fault.
const VICTIM: usize = 2;
const GRACE_SECS: u32 = 30;
/// About as long as Kubernetes takes to replace a pod.
const REPLACE_SECS: u64 = 10;
const FAULT_SECS: u64 = 180;

struct Run {
    name: &'static str,
    processes: Processes,
    network: Network,
    proxies: Vec<Child>,
    /// In turn, and at random.
    gateways: Vec<String>,
    _disks: Vec<Disk>,
}

impl Run {
    fn start(name: &'static str) -> Self {
        harness::prepare();
        let folder = harness::file(name);
        fs::create_dir(&folder).unwrap();
        let network = Network::new(COUNT);
        let mut processes = Processes::new(&folder, include_str!("../plain/loki.yaml"), &["all"; COUNT]);
        processes.subnet.clone_from(&network.subnet);
        let disks = (0..COUNT).map(|index| Disk::mount(folder.join(format!("loki-{index}")))).collect();

        let mut run =
            Self { name, processes, network, proxies: Vec::new(), gateways: Vec::new(), _disks: disks };
        (0..COUNT).for_each(|index| run.spawn(index, loki_path(), &[]));
        run.start_proxy("", 3101);
        run.start_proxy("random;", 3102);
        wait_until("all are ready", || {
            (0..COUNT).filter(|index| run.processes.is_ready(*index)).count() == COUNT
        });
        run
    }

    fn spawn(&mut self, index: usize, binary: OsString, flags: &[&str]) {
        let name = format!("loki-{index}");
        // Chunks are cut early, so that there is something to flush.
        let own_flags = [&format!("-querier.id={name}"), "-ingester.max-chunk-age=40s"];
        self.processes.variables =
            vec![("NAME", name), ("FACTOR", "3".into()), ("ZONED", "false".into()), ("ZONE", String::new())];
        self.processes.spawn_with(self.network.command(index, binary), index, &[&own_flags, flags].concat());
    }

    /// Like a Service, it also sends requests to a dead process, and doesn't retry them.
    fn start_proxy(&mut self, method: &str, port: u16) {
        let address = format!("{}.254:{port}", self.network.subnet);
        let servers: Vec<_> = (0..COUNT)
            .map(|index| format!("server {}:3100 max_fails=0;", self.processes.ip(index)))
            .collect();
        let example = EXAMPLE
            .replace("127.0.0.1:3101", &address)
            .replace("localhost 127.0.0.1", &format!("{}.254", self.network.subnet))
            .replace("http://127.0.0.1:3100", "http://pods");
        let temporary =
            ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|it| format!("{it}_temp_path tmp;"));
        let config = format!(
            "daemon off; master_process off; user root; pid {port}.pid; events {{}}\n\
             http {{ access_log off; proxy_next_upstream off; {}\nupstream pods {{ {method} {} }}\n{example} }}",
            temporary.join(" "),
            servers.join(" ")
        );

        let folder = &self.processes.folder;
        let file = format!("nginx-{port}.conf");
        fs::write(folder.join(&file), config).unwrap();
        let nginx =
            mortal_command("nginx").arg("-p").arg(folder).args(["-e", "nginx.log", "-c", &file]).spawn();
        self.proxies.push(nginx.unwrap());
        self.gateways.push(format!("http://{address}"));
    }

    /// It also polls each process, which tells when a fault began to show.
    fn record(&self) -> Arc<Recorder> {
        let urls = (0..COUNT).map(|index| self.processes.url(index));
        let recorder = Recorder::start(urls.chain(self.gateways.clone()).collect());
        wait(30);
        recorder
    }

    fn stop(&mut self, index: usize, signal: &str) {
        self.processes.signal(index, signal);
        let mut child = self.processes.children.remove(&index).unwrap();
        for _ in 0..GRACE_SECS {
            if child.try_wait().unwrap().is_some() {
                return;
            }
            wait(1);
        }
        child.kill().and_then(|()| child.wait()).unwrap();
    }

    fn restart(&mut self, index: usize, binary: OsString, flags: &[&str]) {
        self.stop(index, "TERM");
        wait(REPLACE_SECS);
        self.spawn(index, binary, flags);
    }

    /// `check` must give that key through both gateways. It runs after the recording, whose turns it would change.
    fn expect_key(&self, key: &str) {
        for gateway in &self.gateways {
            let (answer, output) = check(std::slice::from_ref(gateway));
            assert!(answer["findings"][0]["key"] == key && !output.status.success(), "{gateway}: {answer:#}");
        }
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        for proxy in &mut self.proxies {
            let _ = proxy.kill().and_then(|()| proxy.wait());
        }
    }
}

fn record_fault(name: &'static str, key: &str, inject: impl FnOnce(&mut Run)) {
    let mut run = Run::start(name);
    let recorder = run.record();

    recorder.add(json!({"fault": name}));
    inject(&mut run);
    wait(FAULT_SECS);

    recorder.save_run(run.name);
    drop(recorder);
    run.expect_key(key);
}

#[test]
fn a_failed_join_shows_through_a_gateway() {
    record_fault("gateway-failed-join", "split", |run| {
        run.restart(VICTIM, loki_path(), &["-memberlist.cluster-label=other"]);
    });
}

#[test]
fn a_process_that_is_cut_off_shows_through_a_gateway() {
    record_fault("gateway-cut-off", "split", |run| run.network.block_gossip(VICTIM, true));
}

#[test]
fn a_wrong_clock_shows_through_a_gateway() {
    record_fault("gateway-wrong-clock", "clock", |run| {
        let binary = run.processes.folder.join("loki-ahead");
        clock::write_loki_with_offset(&binary, 180);
        run.restart(VICTIM, binary.into(), &[]);
    });
}

#[test]
fn a_dead_process_shows_through_a_gateway() {
    record_fault("gateway-dead", "unasked", |run| run.stop(VICTIM, "KILL"));
}

#[test]
fn ten_healthy_minutes_are_recorded_through_a_gateway() {
    let run = Run::start("gateway-healthy");
    let recorder = Recorder::start(run.gateways.clone());
    wait(600);

    recorder.save_run(run.name);
    drop(recorder);
    run.expect_key("unasked");
}

/// The client only uses ready processes, and each process keeps its disk.
#[test]
fn a_rolling_restart_is_recorded_through_a_gateway() {
    let mut run = Run::start("gateway-rollout");
    let client = Client::start();
    let urls: Vec<_> = (0..COUNT).map(|index| run.processes.url(index)).collect();
    client.route([urls.clone(), urls.clone()]);
    let recorder = run.record();

    let ((), outcomes) = client.measure(|| {
        for index in (0..COUNT).rev() {
            let mut others = urls.clone();
            others.remove(index);
            client.route([others.clone(), others]);
            wait(2);
            recorder.add(json!({"restart": format!("loki-{index}")}));
            run.restart(index, loki_path(), &[]);
            wait_until("it is ready", || run.processes.is_ready(index));
            client.route([urls.clone(), urls.clone()]);
        }
    });
    recorder.add(json!({"requests": format!("{outcomes:?}")}));
    wait(70);

    recorder.save_run(run.name);
    assert_eq!(check(&urls).0["verdict"], "healthy");
}
