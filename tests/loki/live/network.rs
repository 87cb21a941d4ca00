//! A network namespace for each process, inside that of the tests. On one interface, a connection has no source
//! address of its own, so nothing could cut one process off.

use std::ffi::OsStr;
use std::fs;
use std::process::{Child, Command};
use std::sync::atomic::{AtomicU8, Ordering};

use crate::harness::api::run;
use crate::{mortal_command, wait_until};

pub(super) struct Network {
    /// The first three numbers of the addresses.
    pub(super) subnet: String,
    /// Each keeps a namespace alive while its Loki restarts.
    holders: Vec<Child>,
}

impl Network {
    pub(super) fn new(count: usize) -> Self {
        static NUMBERS: AtomicU8 = AtomicU8::new(1);

        let number = NUMBERS.fetch_add(1, Ordering::Relaxed);
        let mut network = Self { subnet: format!("10.250.{number}"), holders: Vec::new() };
        let bridge = format!("live{number}");
        run(&format!("ip link add name {bridge} address 02:00:00:00:fa:{number:02x} up type bridge"));
        run(&format!("ip address add {}.254/24 dev {bridge}", network.subnet));

        for index in 0..count {
            let holder = mortal_command("unshare").args(["--net", "sleep", "3600"]).spawn().unwrap();
            let pid = holder.id();
            network.holders.push(holder);
            wait_until("the namespace exists", || {
                fs::read_link(format!("/proc/{pid}/ns/net")).ok() != fs::read_link("/proc/self/ns/net").ok()
            });
            run(&format!(
                "ip link add name {bridge}p{index} up master {bridge} type veth peer name eth0 netns {pid}"
            ));
            network.ip(index, &format!("address add {}.{}/24 dev eth0", network.subnet, index + 1));
            network.ip(index, "link set eth0 up");
            network.ip(index, "link set lo up");
        }
        network
    }

    pub(super) fn command(&self, index: usize, program: impl AsRef<OsStr>) -> Command {
        let mut command = mortal_command("nsenter");
        command.arg(format!("--net=/proc/{}/ns/net", self.holders[index].id())).arg(program);
        command
    }

    /// Blocks gossip to and from a process, and nothing else.
    pub(super) fn block_gossip(&self, index: usize, is_blocked: bool) {
        let verb = if is_blocked { "add" } else { "delete" };
        for other in (0..self.holders.len()).filter(|other| *other != index) {
            for (from, to) in [(index, other), (other, index)] {
                self.ip(
                    from,
                    &format!("rule {verb} to {}.{} ipproto tcp dport 7946 prohibit", self.subnet, to + 1),
                );
            }
        }
    }

    fn ip(&self, index: usize, arguments: &str) {
        assert!(
            self.command(index, "ip").args(arguments.split(' ')).status().unwrap().success(),
            "{arguments}"
        );
    }
}

impl Drop for Network {
    fn drop(&mut self) {
        for holder in &mut self.holders {
            let _ = holder.kill().and_then(|()| holder.wait());
        }
    }
}
