//! What goes on in a run, in two or three sentences: what has happened, what the ring makes of it, what it means for users, and
//! what comes next. All of it is computed from the run, so that the same moment always has the same words.

pub mod ending;
pub mod event_list;
mod outlook;

use std::time::Duration;

use outlook::{WELL, cut_off, next_loss, outlook};

use super::health::reachability::unattended;
use super::health::verdicts::Streams;
use super::run::branch::Branch;
use super::story::ingester_names::{begin, ingesters};
use super::story::phrases::{clause, in_words, span, store_name};
use super::story::{events, ingester_names};
use super::view::cluster_picture::ClusterPicture;
use super::view::ring_view::Services;
use crate::base::text::{are, ascii_capital, sentences};
use crate::base::time::Instant;
use crate::draw::ring::{COLOURED, Ingester, Link, RingEntry, RingView, Trouble};
use crate::draw::snapshot::{Phase, ProcessState};
use crate::dskit::ring::InstanceState;
use crate::loki::service::Service;
use crate::sim::{Command, Exit, Pod, Simulation};

/// For so long it is told that requests work again, or that something was done which does not show in the picture.
const LATELY: Duration = Duration::from_secs(15);
/// An event is announced so long before.
const SOON: Duration = Duration::from_secs(10);
/// Help explains a recovery if it came no longer before.
const HELPED: Duration = Duration::from_secs(120);
/// Processes that end within this time ended together.
const TOGETHER: Duration = Duration::from_secs(2);
/// What there is to see in a picture of so many ingesters while nothing happens.
pub const fn legend(ingesters: usize) -> &'static str {
    match ingesters {
        0..=COLOURED => "Grey dots are their messages; a dial fills with each heartbeat.",
        _ => "Grey dots are their messages.",
    }
}

/// What a reader can do while nothing happens. After the first step it is known, and the picture is explained.
pub const fn invitation(ingesters: usize, has_acted: bool) -> &'static str {
    /// More than that are dots, and what they do together tells more than the loss of one.
    const MANY: usize = 31;

    match (ingesters, has_acted) {
        (MANY.., _) => "Follow one heartbeat to see how it reaches them all.",
        (_, true) => legend(ingesters),
        (_, false) => "Click one and kill it, or draw a line between them to cut the network.",
    }
}

/// The present moment of a run, as its picture shows it. While nothing happens, the cluster in a few words, and `hint`.
pub fn narrate(run: &Branch, picture: &ClusterPicture, hint: &str) -> String {
    let told = news(run, picture);
    match told.is_empty() {
        true => format!("{}, simulated on this page. {hint}", ingesters(picture.view().ingesters.len())),
        false => told,
    }
}

/// What there is to tell; empty while all is well and nothing is about to happen.
fn news(run: &Branch, picture: &ClusterPicture) -> String {
    let view = picture.view();
    if run.simulation().world.network.is_partitioned() {
        return parted(run, picture);
    }
    match picture.rings() {
        0 | 1 => {}
        _ if run.record().is_starting(run.now()) => {
            return "The cluster is starting: its pods haven\u{2019}t found each other yet. Pushes and queries work once they \
                    have."
                .to_owned();
        }
        rings => {
            let apart = format!("{rings} rings instead of 1: these pods haven\u{2019}t found each other.");
            return sentences([&*apart, &outlook(run, picture)]);
        }
    }
    if let Some(news) = picture.news() {
        return news;
    }
    let moment = Moment { run, picture, view };
    let told = [
        Moment::recovered,
        Moment::lost,
        Moment::left_behind,
        Moment::store_is_down,
        Moment::misjudged,
        Moment::moving,
        Moment::refused,
        Moment::cut_off,
        Moment::link_is_cut,
        Moment::done_lately,
    ];
    let told = told.into_iter().find_map(|tell| tell(&moment));
    match (told, moment.next()) {
        (told, None) => told.unwrap_or_default(),
        (Some(told), Some(next)) => sentences([&*told, &next]),
        (None, Some(next)) => {
            let count = view.ingesters.len();
            let running = format!("{} {} running.", ingesters(count), are(count));
            sentences([&*running, &outlook(run, picture), &next])
        }
    }
}

/// What is still wrong, in a line; empty if all is well.
pub fn damage(run: &Branch, picture: &ClusterPicture) -> String {
    let losses = Moment { run, picture, view: picture.view() }.losses();
    let told = match picture.rings() {
        _ if run.simulation().world.network.is_partitioned() => "The network is still cut.".to_owned(),
        2.. => format!("There are still {} rings.", picture.rings()),
        _ if losses.is_empty() => String::new(),
        _ => format!("{}.", begin(&still(&Vec::from_iter(&losses), run.simulation()))),
    };
    match (&*told, &*outlook(run, picture)) {
        ("", WELL) => String::new(),
        (told, outlook) => sentences([told, outlook]),
    }
}

/// What a cut network means. Its parts may fare differently.
fn parted(run: &Branch, picture: &ClusterPicture) -> String {
    let has_noticed = picture.view().ingesters.iter().any(|one| one.process == ProcessState::Unknown);
    let (cut, noticed) = match (picture.rings(), has_noticed) {
        (0..=2, true) => ("in two".to_owned(), "Each side believes that the other is gone."),
        (0..=2, false) => ("in two".to_owned(), "Neither ring shows it yet."),
        (parts, true) => (format!("into {parts} parts"), "Each part believes that the others are gone."),
        (parts, false) => (format!("into {parts} parts"), "No ring shows it yet."),
    };
    sentences([&*format!("The network is cut {cut}."), noticed, &outlook(run, picture)])
}

/// A run and its picture at an instant.
struct Moment<'r> {
    run: &'r Branch,
    picture: &'r ClusterPicture,
    view: &'r RingView,
}

/// An ingester that doesn't run, or doesn't respond to the observer.
struct Loss<'r> {
    ingester: &'r Ingester,
    how: How,
    at: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum How {
    Killed,
    Stopped,
    Crashed,
    Frozen,
    /// Only the observer says so.
    Silent,
    /// Its end was not seen.
    Down,
}

impl<'r> Moment<'r> {
    fn now(&self) -> Instant {
        self.run.now()
    }

    fn simulation(&self) -> &'r Simulation {
        self.run.simulation()
    }

    fn pod(&self, ingester: &Ingester) -> Option<&'r Pod> {
        self.simulation().pod(&ingester.name)
    }

    /// A text, and what users meet.
    fn with_outlook(&self, told: &str) -> String {
        sentences([told, &outlook(self.run, self.picture)])
    }

    fn ago(&self, at: Instant) -> String {
        match &*span(self.now().since(at)) {
            "0 s" => "just now".into(),
            since => format!("{since} ago"),
        }
    }

    /// All ingesters that are missing. Those that were scaled away are not.
    fn losses(&self) -> Vec<Loss<'r>> {
        let all = self.view.ingesters.iter();
        let gone = all.filter(|one| !matches!(one.process, ProcessState::Up | ProcessState::Waiting));
        let loss = |ingester: &'r Ingester| {
            let pod = self.pod(ingester);
            if pod.is_some_and(|pod| self.simulation().is_scaled_away(pod)) {
                return None;
            }
            let record = self.run.record();
            let ended = pod.and_then(|pod| record.exit(pod.index, self.now()));
            let (how, at) = match (ingester.process, ended) {
                (ProcessState::Paused, _) => (How::Frozen, self.since(ingester, Phase::Paused)),
                (ProcessState::Unknown, _) => (How::Silent, None),
                (_, None) => (How::Down, None),
                (_, Some((at, Exit::Killed))) => (How::Killed, Some(at)),
                (_, Some((at, Exit::Stopped))) => (How::Stopped, Some(at)),
                (_, Some((at, Exit::Failed))) => (How::Crashed, Some(at)),
            };
            Some(Loss { ingester, how, at })
        };
        gone.filter_map(loss).collect()
    }

    /// When an ingester last entered a phase.
    fn since(&self, ingester: &Ingester, phase: Phase) -> Option<Instant> {
        let lanes = &self.run.record().history.lanes;
        let phases = lanes.get(self.pod(ingester)?.index as usize)?.phases().iter().rev();
        phases
            .filter(|(since, _)| *since <= self.now())
            .find(|(_, one)| *one == phase)
            .map(|(since, _)| *since)
    }

    /// Requests work again.
    fn recovered(&self) -> Option<String> {
        let recovery = self.run.record().course.recovery(self.now())?;
        let losses = self.losses();
        let fails_again = |side: &Services| {
            recovery.pushes && side.failing != Streams::None
                || recovery.queries && side.query.service == Service::Fails
        };
        let is_news = self.now().since(recovery.at) <= LATELY
            && losses.iter().all(|loss| loss.at.is_none_or(|at| at <= recovery.at))
            && !self.picture.services().any(fails_again);
        if !is_news {
            return None;
        }
        let what = match (recovery.pushes, recovery.queries) {
            (true, true) => "Pushes and queries",
            (true, false) => "Pushes",
            (false, _) => "Queries",
        };
        let when = match self.help_before(recovery.at) {
            Some((at, help)) if recovery.at.since(at) < Duration::from_secs(1) => {
                format!(", right after {help}")
            }
            Some((at, help)) => format!(", {} after {help}", span(recovery.at.since(at))),
            None => String::new(),
        };
        let so = next_loss(self.picture).map_or(String::new(), |breaks| format!(", so {breaks}"));
        let down = match losses.is_empty() {
            true => String::new(),
            false => {
                let still = still(&Vec::from_iter(&losses), self.simulation());
                format!("{}{so}.", begin(&still))
            }
        };
        let rest = if self.picture.services().any(Services::fails) {
            outlook(self.run, self.picture)
        } else {
            String::new()
        };
        Some(sentences([&*format!("{what} work again{when}."), &down, &rest]))
    }

    /// What was done last to help before an instant, as a clause: `ingester-0 started`.
    fn help_before(&self, end: Instant) -> Option<(Instant, String)> {
        let is_recent = |at: Instant| at <= end && end.since(at) <= HELPED;
        let lanes = &self.run.record().history.lanes;
        let starts = self.view.ingesters.iter().filter_map(|one| {
            let phases = lanes.get(self.pod(one)?.index as usize)?.phases().windows(2).rev();
            let starts = phases.filter(|pair| pair[0].1 == Phase::Down && pair[1].1 == Phase::Up);
            let at = starts.map(|pair| pair[1].0).find(|at| is_recent(*at))?;
            Some((at, format!("{} started", one.name)))
        });
        let commands =
            events(self.run.steps()).filter(|(at, _)| is_recent(*at)).filter_map(|(at, command)| {
                let help = match command {
                    Command::Heal {}
                    | Command::Resume { .. }
                    | Command::Forget { .. }
                    | Command::Store { down: false }
                    | Command::Dns { down: false }
                    | Command::Mend { .. }
                    | Command::BlockPort { blocked: false, .. } => clause(command, true, self.store())?,
                    _ => return None,
                };
                Some((at, help))
            });
        starts.chain(commands).max_by_key(|(at, _)| *at)
    }

    /// Ingesters are missing: the latest loss, what the ring says of it, and what comes of all of them.
    fn lost(&self) -> Option<String> {
        let losses = self.losses();
        let latest = losses.iter().max_by_key(|loss| loss.at)?;
        let is_with_it = |loss: &&Loss<'_>| {
            let apart = latest.at.zip(loss.at).map(|(latest, at)| latest.since(at));
            loss.how == latest.how && apart.is_none_or(|apart| apart <= TOGETHER)
        };
        let (new, old): (Vec<_>, Vec<_>) = losses.iter().partition(is_with_it);
        let one = new.len() == 1;
        let when = latest.at.map(|at| self.ago(at)).unwrap_or_default();
        let happened = match (latest.how, one) {
            (How::Killed, true) => format!("was killed {when}"),
            (How::Killed, false) => format!("were killed {when}"),
            (How::Stopped, _) => format!("stopped {when}"),
            (How::Crashed, _) => format!("crashed {when}"),
            (How::Frozen, true) => format!("was paused {when}"),
            (How::Frozen, false) => format!("were paused {when}"),
            (How::Silent, true) => "isn\u{2019}t responding".into(),
            (How::Silent, false) => "aren\u{2019}t responding".into(),
            (How::Down, _) => format!("{} down", are(new.len())),
        };
        let others = match old.is_empty() {
            true => String::new(),
            false => format!(", and {}", still(&old, self.simulation())),
        };
        let names = named(&new, self.simulation());
        let first = format!("{} {happened}{others}.", begin(&names));
        if losses.len() == self.view.ingesters.len() {
            return Some(format!("{first} No ingester is left, so pushes and queries fail."));
        }
        // With others in the sentence before, it would not be clear who is meant.
        let them = match (old.is_empty(), one) {
            (true, true) => "it".to_owned(),
            (true, false) => "them".to_owned(),
            (false, _) => names,
        };
        Some(self.with_outlook(&sentences([&*first, &self.in_ring(&new, &them)])))
    }

    /// Pods were scaled away, and their entries stayed.
    fn left_behind(&self) -> Option<String> {
        let is_left = |one: &&Ingester| {
            let is_away = || self.pod(one).is_some_and(|pod| self.simulation().is_scaled_away(pod));
            one.process == ProcessState::Down && one.entry.is_some() && is_away()
        };
        let left = Vec::from_iter(self.view.ingesters.iter().filter(is_left));
        let (is, them) = match left.len() {
            0 => return None,
            1 => ("is", "it"),
            _ => ("are", "them"),
        };
        let names = names(&left, self.simulation());
        let told = format!("{} {is} gone, but the ring still lists {them}.", begin(&names));
        Some(self.with_outlook(&told))
    }

    /// What the ring says of some that were lost together; `them` is how they are called.
    fn in_ring(&self, lost: &[&Loss<'_>], them: &str) -> String {
        let entries = Vec::from_iter(lost.iter().filter_map(|loss| Some((loss, loss.ingester.entry?))));
        let Some((loss, entry)) = entries.iter().find(|(_, entry)| !entry.is_unhealthy()) else {
            let was_listed = |loss: &&Loss<'_>| self.since(loss.ingester, Phase::Active).is_some();
            return match entries.is_empty() {
                true if lost.iter().all(was_listed) => format!("The ring no longer lists {them}."),
                true => format!("The ring doesn\u{2019}t list {them}."),
                false => format!("The ring marks {them} as UNHEALTHY."),
            };
        };
        // The heartbeat of a clock that is ahead may count for very long. If it is younger than the loss, it came from one.
        let gone = loss.at.map_or(Duration::ZERO, |at| self.now().since(at));
        let is_ahead = entry.silent + TOGETHER < gone
            || self.pod(loss.ingester).is_some_and(|pod| pod.clock_offset > TOGETHER.as_nanos() as i64);
        let left = if is_ahead { None } else { self.left(entry) };
        let left = left.map_or(String::new(), |left| format!(" for another {}", span(left)));
        match entries.iter().all(|(_, other)| other.state == entry.state) {
            true => format!("The ring still shows {them} as {}{left}.", entry.state),
            false => format!("The ring still lists {them}."),
        }
    }

    /// How long the ring still counts on an entry without another heartbeat; `None` if it always does.
    fn left(&self, entry: &RingEntry) -> Option<Duration> {
        let timeout = self.simulation().world.options.lifecycler.heartbeat_timeout.0;
        let left = timeout.saturating_sub(entry.silent).max(Duration::from_secs(1));
        (timeout > Duration::ZERO).then_some(left)
    }

    fn store(&self) -> &'static str {
        store_name(self.simulation())
    }

    /// The ring is kept in a store that is down.
    fn store_is_down(&self) -> Option<String> {
        if !self.simulation().world.is_store_down() {
            return None;
        }
        let entries = Vec::from_iter(self.view.ingesters.iter().filter_map(|one| one.entry));
        let fresh = entries.iter().filter(|entry| !entry.is_unhealthy());
        let then = match (entries.len(), fresh.clone().count()) {
            (0, _) => String::new(),
            (_, 0) => "The ring marks all ingesters as UNHEALTHY, although they are running.".into(),
            _ => fresh.filter_map(|entry| self.left(entry)).max().map_or(String::new(), |left| {
                format!("In {} the ring marks all ingesters as UNHEALTHY.", span(left))
            }),
        };
        let down = format!("{} is down, so no heartbeat gets into the ring.", ascii_capital(self.store()));
        let outlook = outlook(self.run, self.picture);
        // Without heartbeats, that is a matter of time.
        let outlook = if outlook == WELL { "Nothing fails yet." } else { &outlook };
        Some(sentences([&*down, &then, outlook]))
    }

    /// The ring is wrong about some that run.
    fn misjudged(&self) -> Option<String> {
        let is_misjudged = |one: &&Ingester| {
            one.process == ProcessState::Up && one.entry.is_some_and(|entry| entry.is_unhealthy())
        };
        let misjudged = Vec::from_iter(self.view.ingesters.iter().filter(is_misjudged));
        let they = match misjudged.len() {
            0 => return None,
            1 => "it is",
            _ => "they are",
        };
        if let [one] = misjudged[..]
            && let Some(at) = self.since(one, Phase::Up).filter(|at| self.now().since(*at) <= LATELY)
        {
            let (name, ago) = (&one.name, self.ago(at));
            let told =
                format!("{name} started {ago}. The ring marks it as UNHEALTHY until its first heartbeat.");
            return Some(self.with_outlook(&told));
        }
        let names = names(&misjudged, self.simulation());
        let wrong = format!("The ring marks {names} as UNHEALTHY, although {they} running.");
        Some(self.with_outlook(&wrong))
    }

    /// Ingesters come or go.
    fn moving(&self) -> Option<String> {
        let all = &self.view.ingesters;
        let in_state = |is: fn(Option<InstanceState>) -> bool| {
            let running = all.iter().filter(|one| one.process == ProcessState::Up);
            Vec::from_iter(running.filter(|one| is(one.entry.map(|entry| entry.state))))
        };
        let leaving = in_state(|state| state == Some(InstanceState::Leaving));
        let mut joining =
            in_state(|state| !matches!(state, Some(InstanceState::Active | InstanceState::Leaving)));
        // A pod that shuts down has no entry any more in its last moments.
        let process = |one: &Ingester| self.pod(one).and_then(|pod| pod.process.as_ref());
        joining.retain(|one| process(one).is_none_or(|process| !process.stop_received));
        // The entry is that of the process before.
        let replays = |one: &Ingester| {
            one.entry.is_some()
                && process(one).is_some_and(|process| !process.stop_received && !process.answers_queries())
        };
        let replaying = Vec::from_iter(all.iter().filter(|one| replays(one)));
        if !replaying.is_empty() {
            let is = are(replaying.len());
            let they_have = match replaying.len() {
                1 => "it has replayed its write-ahead log",
                _ => "they have replayed their write-ahead logs",
            };
            let names = names(&replaying, self.simulation());
            let told = format!("{} {is} starting and won\u{2019}t respond until {they_have}.", begin(&names));
            return Some(self.with_outlook(&told));
        }
        let waiting = all.iter().filter(|one| one.process == ProcessState::Waiting).count();
        if !leaving.is_empty() {
            let (is, it) = (are(leaving.len()), if leaving.len() == 1 { "it" } else { "them" });
            let names = names(&leaving, self.simulation());
            let told = format!("{} {is} shutting down. The ring shows {it} as LEAVING.", begin(&names));
            return Some(self.with_outlook(&told));
        }
        let running = all.len() - joining.len() - waiting;
        match (running, joining.len(), waiting) {
            (_, 0, 0) => self.restarting(),
            (0, 0, _) => Some("No ingester is running yet.".into()),
            (0, count, _) => Some(format!("{} {} starting.", ingesters(count), are(count))),
            (_, 0, waiting) => {
                let have = if waiting == 1 { "hasn\u{2019}t" } else { "haven\u{2019}t" };
                let told = format!("{waiting} of {} {have} started yet.", ingesters(all.len()));
                Some(self.with_outlook(&told))
            }
            (_, count, _) => {
                let names = names(&joining, self.simulation());
                let told = format!("{} {} joining the ring.", begin(&names), are(count));
                Some(self.with_outlook(&told))
            }
        }
    }

    /// A rolling restart waits for a pod.
    fn restarting(&self) -> Option<String> {
        if !self.simulation().is_rolling() {
            return None;
        }
        let is_awaited = |one: &&Ingester| self.pod(one).is_some_and(|pod| pod.is_up() && !pod.ready);
        let awaited = self.view.ingesters.iter().find(is_awaited)?;
        let since = self.since(awaited, Phase::Up).map(|at| self.ago(at)).unwrap_or_default();
        let name = &awaited.name;
        let told =
            format!("{name} started {since} and isn\u{2019}t ready yet; the rolling restart waits for it.");
        Some(self.with_outlook(&told))
    }

    /// All ingesters run, and requests fail.
    fn refused(&self) -> Option<String> {
        let count = self.view.ingesters.len();
        let side = self.picture.services().find(|side| side.fails())?;
        let error = side.push.error.as_ref().or(side.query.error.as_ref());
        let answer = match (error, unattended(self.simulation())) {
            (Some(error), _) => format!("Loki answers: {error}."),
            (None, [true, _]) => "No pod is left to take pushes.".to_owned(),
            (None, [_, true]) => "No pod is left to answer queries.".to_owned(),
            (None, _) => String::new(),
        };
        let running = format!("{} {} running.", ingesters(count), are(count));
        Some(sentences([&*running, &outlook(self.run, self.picture), &answer]))
    }

    fn cut_off(&self) -> Option<String> {
        cut_off(self.run, self.picture)
    }

    fn link_is_cut(&self) -> Option<String> {
        let [Link { from, to, trouble: Trouble::Cut }] = self.view.links[..] else { return None };
        let ingester = |place: u32| &self.view.ingesters[place as usize];
        let (one, other) = (ingester(from), ingester(to));
        let is_cut = |from: &Ingester, to: &Ingester| {
            let link = self.pod(from).map(|pod| pod.index).zip(self.pod(to).map(|pod| pod.index));
            self.simulation().world.network.cuts().any(|cut| Some(cut) == link)
        };
        let who = match (is_cut(one, other), is_cut(other, one)) {
            (true, true) => format!("{} and {} can\u{2019}t reach each other.", one.name, other.name),
            (true, false) => format!("{} can\u{2019}t reach {}.", one.name, other.name),
            (false, _) => format!("{} can\u{2019}t reach {}.", other.name, one.name),
        };
        let around = if self.view.ingesters.len() > 2 { "Gossip gets there through the others." } else { "" };
        Some(sentences([&*who, around]))
    }

    /// Something was done that changes nothing in the picture.
    fn done_lately(&self) -> Option<String> {
        let past = events(self.run.steps()).filter(|(at, _)| *at <= self.now());
        let (at, command) = past.max_by_key(|(at, _)| *at)?;
        if self.now().since(at) > LATELY {
            return None;
        }
        let ago = self.ago(at);
        let told = match clause(command, true, self.store()) {
            // Two lengths of time in a row are hard to read.
            Some(clause) if matches!(command, Command::Clock { .. }) => {
                format!("{}, {clause}.", ascii_capital(&ago))
            }
            Some(clause) => format!("{} {ago}.", begin(&clause)),
            None => format!("{} ({ago}).", ascii_capital(&command.describe())),
        };
        let told = self.with_outlook(&told);
        Some(match command {
            // One that is used was told of before.
            Command::Store { down: true } => told.replace("fails.", "fails, because no ring is kept there."),
            _ => told,
        })
    }

    /// What happens within the next seconds.
    fn next(&self) -> Option<String> {
        let groups = &self.simulation().world.options.groups;
        let changes = |command: &Command| match command {
            Command::Scale { group, count } => {
                let number = groups.iter().position(|known| known.name == *group);
                number.is_none_or(|number| self.simulation().wanted(number) != *count)
            }
            _ => true,
        };
        let coming = events(self.run.steps()).filter(|(at, command)| *at > self.now() && changes(command));
        let next = coming.min_by_key(|(at, _)| *at);
        let (at, command) = next.filter(|(at, _)| at.since(self.now()) <= SOON)?;
        let seconds = at.since(self.now()).as_nanos().div_ceil(1_000_000_000);
        Some(format!("In {seconds} s, {}.", in_words(command, false, self.store())))
    }
}

fn names(all: &[&Ingester], simulation: &Simulation) -> String {
    ingester_names::named(&Vec::from_iter(all.iter().map(|one| &*one.name)), simulation)
}

fn named(lost: &[&Loss<'_>], simulation: &Simulation) -> String {
    names(&Vec::from_iter(lost.iter().map(|loss| loss.ingester)), simulation)
}

/// `ingester-4 is still down`
fn still(lost: &[&Loss<'_>], simulation: &Simulation) -> String {
    let state = if lost.iter().any(|loss| loss.how == How::Silent) {
        "not responding"
    } else if lost.iter().all(|loss| loss.how == How::Frozen) {
        "paused"
    } else {
        "down"
    };
    format!("{} {} still {state}", named(lost, simulation), are(lost.len()))
}

#[cfg(test)]
mod tests;
