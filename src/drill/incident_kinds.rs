//! The kinds of incidents. Each is a cluster and what happens to it; what should be done about it, only the run says.

use super::incident_builder::{BEGINS, Sketch};
use super::link::Level;
use crate::base::text::list;
use crate::sim::{Command, Span};

/// Puts an incident together.
pub(super) type Kind = fn(&mut Sketch);

/// The kinds of a level. They are part of what a link means: a change needs a new version of links.
pub(super) fn of(level: Level) -> [Kind; 5] {
    match level {
        Level::One => [started, rollout, replay, hung, removed],
        Level::Two => [starved, cut, address, rollout, alone],
        Level::Three => [parted, healed, isolated, removed_while_starved, rollout_while_starved],
    }
}

impl Sketch {
    /// The number of pods where it makes no difference.
    fn usual(&mut self) -> usize {
        let (low, high) = match self.level {
            Level::One => (3, 4),
            Level::Two => (4, 6),
            Level::Three => (6, 8),
        };
        self.between(low, high) as usize
    }

    /// Cuts one half of the pods off from the other.
    fn halve(&mut self, second: u64) {
        let count = self.usual() & !1;
        self.pods(count);
        self.part(second, count / 2, count);
    }

    /// Cuts some pods off from all others.
    fn part(&mut self, second: u64, some: usize, of: usize) -> Vec<String> {
        let some = self.some(some, of);
        let others =
            Vec::from_iter((0..of).map(|pod| format!("loki-{pod}")).filter(|pod| !some.contains(pod)));
        let note = format!("The network was cut: {} couldn\u{2019}t reach {}.", list(&some), list(&others));
        self.at(second, Command::Partition { parts: vec![others, some.clone()] }, &note);
        some
    }

    /// Gives a pod CPU time for only 4 of 18 seconds. The alert comes while it runs.
    fn starve(&mut self, of: usize) {
        const ROUND: u64 = 18;

        let pod = self.some(1, of).remove(0);
        let rounds = self.between(4, 7);
        for round in 0..rounds + 17 {
            let at = BEGINS + ROUND * round;
            let note = match round {
                0 => format!("{pod} got CPU time for only 4 of {ROUND} seconds from here on."),
                _ => String::new(),
            };
            self.at(at, Command::Pause { pod: pod.clone() }, &note);
            self.at(at + 14, Command::Resume { pod: pod.clone() }, "");
        }
        self.alert = BEGINS + ROUND * rounds - 1;
    }

    /// Pods are removed, and their entries stay.
    fn remove(&mut self, count: usize) -> usize {
        let left = self.usual();
        self.pods(left + count);
        self.options.lifecycler.unregister_on_shutdown = false;
        let note = format!("The cluster was scaled from {} pods to {left}.", left + count);
        self.at(BEGINS, Command::Scale { group: "loki".into(), count: left }, &note);
        left
    }
}

/// All pods start together, and none finds another one at first.
fn started(it: &mut Sketch) {
    let count = it.usual();
    it.pods(count);
    it.options.settled = false;
    it.options.memberlist.join_members = vec!["gossip-ring".into()];
    it.options.dns.publish_not_ready_addresses = false;
    it.alert = it.between(150, 200);
    it.title = "The pods had just been started".into();
    it.about = "None was ready yet, so none found another one to join, and each said so at level error. They tried again: \
                the errors are over, and `/ring` lists all ingesters as ACTIVE."
        .into();
}

/// A rollout restarts one pod after the other.
fn rollout(it: &mut Sketch) {
    let count = it.usual();
    it.pods(count);
    it.options.ingester.wal_replay = Span::secs(it.between(40, 70));
    it.options.deployment.replacement = Span::secs(5);
    it.at(BEGINS, Command::Rollout { group: "loki".into() }, "A rollout began: 1 pod after the other.");
    it.alert = BEGINS + it.between(35, 150);
    it.title = "A rollout was under way".into();
    it.about = "Only 1 pod is away at a time, and the youngest pod is the one that isn\u{2019}t ready. Another restart \
                now would take away a second ingester."
        .into();
}

/// Two of three are killed, and replay their logs.
fn replay(it: &mut Sketch) {
    it.pods(3);
    it.options.ingester.wal_replay = Span::secs(it.between(90, 150));
    let killed = it.some(2, 3);
    let second = BEGINS + it.between(2, 9);
    for (pod, at) in killed.iter().zip([BEGINS, second]) {
        let note = format!("{pod} ran out of memory and was killed.");
        it.at(at, Command::Kill { pod: pod.clone(), dark: false }, &note);
    }
    it.alert = second + it.between(30, 50);
    it.title = format!("{} replayed their write-ahead logs", list(&killed));
    it.about =
        "Their own logs say `recovering from checkpoint`. They reject pushes until that is done. A restart \
                would begin it again. Afterwards, give them more memory."
            .into();
}

/// Two of three hang.
fn hung(it: &mut Sketch) {
    it.pods(3);
    let hung = it.some(2, 3);
    for pod in &hung {
        it.at(BEGINS, Command::Pause { pod: pod.clone() }, &format!("{pod} hung: it got no CPU time."));
    }
    it.alert = BEGINS + it.between(75, 120);
    it.title = format!("{} hung", list(&hung));
    it.about = "Both are Running but not ready, their logs have ended, and their pages don\u{2019}t answer. With 1 of \
                them back, 2 of 3 ingesters respond, and that is enough."
        .into();
}

fn removed(it: &mut Sketch) {
    it.remove(2);
    it.alert = BEGINS + it.between(85, 150);
    it.title = "2 pods were removed, and their entries stayed in the ring".into();
    it.about = "`/ring` lists 2 ingesters that have no pod. They never come back, but queries still count on them. With 1 \
                entry forgotten, the ring tolerates the other. Forget both."
        .into();
}

/// An ingester gets too little CPU time, and says so each time that it gets some.
fn starved(it: &mut Sketch) {
    let count = it.usual();
    it.pods(count);
    it.starve(count);
    it.title = "An ingester got too little CPU time, and nothing failed".into();
    it.about = "The others suspect it, and it refutes that each time. Its heartbeats come often enough, and 1 slow ingester \
                stops no request. Raise its CPU limit in the morning."
        .into();
}

/// The network is cut between two halves.
fn cut(it: &mut Sketch) {
    it.options.memberlist.rejoin_interval = Span::secs(30);
    it.halve(BEGINS);
    it.alert = BEGINS + it.between(70, 95);
    it.title = "The network was cut in 2".into();
    it.about = "Every pod is running, but each half has the other one as UNHEALTHY on `/ring`. Connections between them \
                time out, so the cut goes on. Restarts don\u{2019}t repair a network."
        .into();
}

/// All pods restart with an address that they don't have.
fn address(it: &mut Sketch) {
    let count = it.usual();
    it.pods(count);
    it.at(BEGINS, Command::Scale { group: "loki".into(), count: 0 }, "All pods were stopped for an upgrade.");
    for pod in 0..count {
        let bind = Command::Bind {
            pod: format!("loki-{pod}"),
            bind: "198.51.100.7".into(),
            advertise: String::new(),
            taken: false,
        };
        let note = if pod == 0 {
            "`memberlist.bind_addr` was changed to 198.51.100.7, which no pod has."
        } else {
            ""
        };
        it.at(BEGINS + 1, bind, note);
    }
    it.at(BEGINS + 45, Command::Scale { group: "loki".into(), count }, "They were started again.");
    it.alert = BEGINS + 45 + it.between(50, 90);
    it.title = "The new configuration had a wrong address".into();
    it.about = "Every pod logs `cannot assign requested address` and exits. Only the setting can change that, not another \
                restart."
        .into();
}

/// A pod restarts while DNS is down, gives up, and stays alone.
fn alone(it: &mut Sketch) {
    let count = it.usual();
    it.pods(count);
    it.options.memberlist.max_join_retries = 1;
    let pod = it.some(1, count).remove(0);
    it.at(BEGINS, Command::Dns { down: true }, "DNS failed.");
    it.at(BEGINS + 3, Command::Terminate { pod: pod.clone() }, &format!("{pod} was moved to another node."));
    it.at(BEGINS + 40, Command::Start { pod: pod.clone(), rename: None, address: None }, "");
    it.at(BEGINS + 200, Command::Dns { down: false }, "DNS worked again.");
    it.alert = BEGINS + 205 + it.between(0, 40);
    it.title = format!("{pod} was alone in a ring of its own");
    it.about = format!(
        "Every pod is ready, but `/ring` on {pod} lists only {pod}. Its log says `joining memberlist cluster failed`: it \
         gave up while DNS was down. After a restart it tries again."
    );
}

/// The network was cut, and works again; the rings stay apart.
fn parted(it: &mut Sketch) {
    it.halve(BEGINS);
    let healed = BEGINS + it.between(150, 180);
    it.at(healed, Command::Heal {}, "The network worked again. Neither half noticed.");
    it.alert = healed + it.between(75, 110);
    it.title = "The network worked again, but there were still 2 rings".into();
    it.about = "Each half has the other one as UNHEALTHY on `/ring`, but port 7946 is open between them. Each half had given \
                the other one up, and stopped trying. A pod that restarts joins both; `memberlist.rejoin_interval` does that \
                by itself."
        .into();
}

/// The same, but the pods rejoin by themselves.
fn healed(it: &mut Sketch) {
    it.options.memberlist.rejoin_interval = Span::secs(30);
    it.halve(BEGINS);
    let healed = BEGINS + it.between(100, 130);
    it.at(healed, Command::Heal {}, "The network worked again, and the pods rejoined.");
    it.alert = healed + it.between(75, 110);
    it.title = "The network had been cut, and all was well again".into();
    it.about = "The errors are more than a minute old, and `/ring` is the same on every pod: all ingesters are ACTIVE. \
                `memberlist.rejoin_interval` brought them together."
        .into();
}

/// A pod is cut off from all others.
fn isolated(it: &mut Sketch) {
    it.options.memberlist.rejoin_interval = Span::secs(30);
    let count = it.usual();
    it.pods(count);
    let pod = it.part(BEGINS, 1, count).remove(0);
    it.alert = BEGINS + it.between(70, 95);
    it.title = format!("{pod} was cut off from all others");
    it.about = format!(
        "{pod} is ready and still takes requests, but its `/ring` has all others as UNHEALTHY. Its log still says `i/o \
         timeout`. A restart doesn\u{2019}t repair a network."
    );
}

fn removed_while_starved(it: &mut Sketch) {
    let left = it.remove(1);
    it.starve(left);
    it.title = "1 pod was removed, and its entry stayed in the ring".into();
    it.about = "`/ring` lists an ingester that has no pod. A ring tolerates 1 such entry, but another ingester is slow at \
                times, and then queries fail. Forget the entry now, and raise the CPU limit in the morning."
        .into();
}

fn rollout_while_starved(it: &mut Sketch) {
    rollout(it);
    // The last pods restart first.
    let count = it.options.groups[0].count;
    it.starve(count - 3);
    it.about += " Messages about another ingester, which is suspected and refutes that, are a matter for the morning.";
}
