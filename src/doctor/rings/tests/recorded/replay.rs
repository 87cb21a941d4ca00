//! The judge against real clusters: what their pages showed, second by second, and what pushes and queries met.
//!
//! `tests/fixtures/replays/README.md` says what the files have, and how to try others.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde_json::json;

use super::capture::{Entry, Life, Page, Pod, Replay, extract, read};
use crate::base::time::WallTime;
use crate::doctor::rings::facts::instances::{Known, Silence};
use crate::doctor::rings::facts::overview::{Overview, with_queriers};
use crate::doctor::rings::facts::{gather, process_outcome};
use crate::doctor::rings::{Assumed, Situation, Verdict, Witness, judge};
use crate::loki::service::Service;

/// What is told wrongly, and why it can't be told better: situation, second, reason.
const EXPLAINED: [(&str, &str, &str); 2] = [
    ("24_heartbeat", "222.2", "a second ingester joined while the query waited"),
    ("27_duplicate_id", "55.6", "the second process had started a second before, and no page showed it yet"),
];

/// Of each situation: how many instants are told right at least, how many can't be told at most, and a finding that names the cause.
const TOLD: [(&str, u32, u32, &str); 8] = [
    ("21_sigstop_90s", 64, 11, "hanging"),
    ("22_clock_offset", 149, 3, "clock"),
    ("23_cluster_label", 26, 0, "split"),
    ("24_heartbeat", 60, 0, "time-out"),
    ("24b_heartbeat_0", 19, 0, "time-out"),
    ("27_duplicate_id", 89, 0, "duplicate-id"),
    ("33_zones_kill_two", 59, 3, "forget"),
    ("39_autoforget", 67, 2, "service"),
];

/// Pages are only kept when something but a heartbeat changed. So this is the newest that a page would show at `at`.
fn heartbeat(replay: &Replay, pod: &Pod, page: &Page, entry: &Entry, at: f64) -> i64 {
    let writer = replay.pods.values().find(|pod| entry.addr.starts_with(&format!("{}:", pod.ip)));
    let Some(writer) = writer else { return entry.heartbeat };
    // How far the writer's clock is from the captures'.
    let offset = |page: &Page| page.now as f64 - page.at;
    let own = writer.pages.iter().rev().find(|own| own.at <= at).or(writer.pages.first());
    let offset = own.map_or(offset(page), offset);
    let written = entry.heartbeat as f64 - offset;
    let until = writer.wrote_until(at).min(at) - 0.5;
    let beats = if writer.period > 0.0 { ((until - written) / writer.period).floor().max(0.0) } else { 0.0 };
    let newest = entry.heartbeat + (beats * writer.period) as i64;
    // The next page has a later one, or this one still.
    let next = pod.pages.iter().find(|next| next.at > page.at);
    let next =
        next.and_then(|next| next.entries.iter().find(|next| next.id == entry.id && next.addr == entry.addr));
    match next {
        // What has brought it back had not arrived.
        Some(next) if entry.state == "UNHEALTHY" && next.state != entry.state => entry.heartbeat,
        Some(next) if next.heartbeat >= entry.heartbeat => newest.min(next.heartbeat),
        _ => newest,
    }
}

/// All processes that were there, asked at this instant.
pub(crate) fn ask_all(replay: &Replay, at: f64) -> Vec<Witness> {
    let mut witnesses = Vec::new();
    for (name, pod) in &replay.pods {
        let host = format!("{}:3100", pod.ip);
        let mut add = |path: &str, status: &str, body: &str| {
            let text = format!(
                "### request\nGET {path} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 {status}\n\n{body}"
            );
            assert!(gather::add(&mut witnesses, name, &text));
        };
        match pod.life(at) {
            None => continue,
            Some(Life::Answers) => {}
            Some(Life::Refuses) => {
                add("/ring", "502 connection refused", "");
                continue;
            }
            Some(Life::Hangs) => {
                add("/ring", "504 timed out", "");
                continue;
            }
        }
        let Some(page) = pod.pages.iter().rev().find(|page| page.at <= at) else { continue };
        let now = page.now as f64 + (at - page.at);
        let time = |seconds: i64| WallTime::from_unix_secs(seconds).to_rfc3339();
        let shards = page.entries.iter().map(|entry| {
            let tokens = (0..entry.tokens).map(|token| {
                let seed = entry.id.bytes().chain(token.to_le_bytes());
                seed.fold(2_166_136_261_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(16_777_619))
            });
            let beat = heartbeat(replay, pod, page, entry, at);
            json!({
                "id": entry.id, "state": entry.state, "address": entry.addr, "zone": entry.zone,
                "timestamp": time(beat), "registered_timestamp": time(entry.registered),
                "tokens": Vec::from_iter(tokens),
            })
        });
        let ring = json!({ "shards": Vec::from_iter(shards), "now": time(now as i64) });
        add("/ring", "200 OK", &ring.to_string());
        let members = Vec::from_iter(page.members.iter().map(|name| {
            let pod =
                replay.pods.iter().filter(|(pod, _)| name.starts_with(*pod)).max_by_key(|(pod, _)| pod.len());
            json!({ "Name": name, "Addr": pod.map_or("", |(_, pod)| &pod.ip), "Port": 7946 })
        }));
        add("/memberlist", "200 OK", &json!({ "SortedMembers": members }).to_string());
        add("/metrics", "200 OK", &format!("loki_distributor_replication_factor {}", pod.factor));
        match pod.readiness(at) {
            Some("ready") => add("/ready", "200 OK", "ready"),
            Some("stopping") => add("/ready", "503 x", "Application is stopping"),
            Some("starting") => {
                add("/ready", "503 x", "Some services are not Running:\nStarting: 1\nRunning: 19")
            }
            Some("waiting") => add("/ready", "503 x", "Ingester not ready: x"),
            _ => {}
        }
    }
    witnesses
}

/// What becomes of requests through one process, as far as the witnesses carry it.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Fate {
    Works,
    Fails,
    /// It depends on something that isn't known.
    Open,
}

impl Fate {
    fn of(fails: bool) -> Self {
        if fails { Self::Fails } else { Self::Works }
    }

    /// The same for all, or open.
    fn common(fates: impl Iterator<Item = Self>) -> Self {
        fates.reduce(|one, other| if one == other { one } else { Self::Open }).unwrap_or(Self::Open)
    }
}

/// The fate of pushes and of queries through a witness.
fn foretold(overview: &Overview<'_>, via: &str) -> Option<(Fate, Fate)> {
    let view = overview.views.iter().find(|view| view.witness.name == via)?;
    let outcomes = [Known::is_gone, Known::is_doubtful].map(|is_gone: fn(&Known) -> bool| {
        let of = |view| process_outcome::if_gone(view, &overview.assumed.ring, &overview.known, is_gone);
        with_queriers(view, of(view), &Vec::from_iter(overview.views.iter().map(|view| (view, of(view)))))
    });
    let push = Fate::common(outcomes.iter().map(|outcome| Fate::of(outcome.refused > 0.0)));
    let query = Fate::common(outcomes.iter().map(|outcome| Fate::of(outcome.query == Service::Fails)));
    // A hung process keeps the queries that it has taken.
    let hangs = overview.known.iter().any(|known| {
        known.silence() == Some(Silence::Hangs)
            && !view.gives_up(&known.id, overview.assumed.ring.heartbeat_timeout)
    });
    let query = match overview.skews.iter().find_map(|skew| overview.drops_schedulers(skew)) {
        Some(true) => Fate::Fails,
        Some(false) => Fate::Open,
        None if hangs && query == Fate::Works => Fate::Open,
        None => query,
    };
    Some((push, query))
}

/// Whether all entries that it advises to forget are those of dead processes.
fn forgets_only_the_dead(replay: &Replay, at: f64, situation: &Situation) -> bool {
    let mut advice = situation.findings.iter().filter(|finding| finding.key == "forget");
    let lives = |name: &String| {
        replay.pods.get(name).and_then(|pod| pod.life(at)).is_some_and(|life| life != Life::Refuses)
    };
    advice.all(|finding| !finding.about.iter().any(lives))
}

#[derive(Default)]
struct Tally {
    instants: u32,
    right: u32,
    open: u32,
    /// How often each finding was told.
    found: BTreeMap<&'static str, u32>,
    /// The second, and what was said and met.
    wrong: Vec<(String, String)>,
}

fn judge_replay(path: &Path) -> Tally {
    let replay = read(path);
    let mut tally = Tally::default();
    for probe in &replay.probes {
        let witnesses = ask_all(&replay, probe.at);
        let mut assumed = Assumed::of([].iter(), &witnesses);
        assumed.ring.zone_awareness_enabled = replay.pods.values().any(|pod| pod.zone_awareness);
        assumed.is_awareness_known = true;
        let situation = judge(&witnesses, &assumed);
        let Some(told) = foretold(&Overview::of(&witnesses, &assumed, None), &probe.via) else { continue };
        // Kubernetes sends no requests to a pod that isn't ready.
        if replay.pods[&probe.via].readiness(probe.at) != Some("ready") {
            continue;
        }
        let (pushed, of) = probe.pushed;
        let met = (Fate::of(pushed < of), Fate::of(!probe.queried));
        let is_told = |told: Fate, met: Fate| told == Fate::Open || told == met;
        let is_calm = matches!(situation.verdict, Verdict::Healthy | Verdict::Harmless | Verdict::NoSpare);
        let is_right = forgets_only_the_dead(&replay, probe.at, &situation)
            && is_told(told.0, met.0)
            && is_told(told.1, met.1)
            && (!is_calm || met == (Fate::Works, Fate::Works));
        let line = format!(
            "{:6.1} {} pushed {pushed}/{of}, query {} in {:.1} s; told {told:?}, {}: {}",
            probe.at,
            probe.via,
            if probe.queried { "answered" } else { "failed" },
            probe.took,
            situation.verdict.title(),
            situation.headline
        );
        if std::env::var_os("RINGSIDE_VERBOSE").is_some() {
            println!("{line}");
        }
        tally.instants += 1;
        for key in BTreeSet::from_iter(situation.findings.iter().map(|finding| finding.key)) {
            *tally.found.entry(key).or_default() += 1;
        }
        match (is_right, told.0 == Fate::Open || told.1 == Fate::Open) {
            (false, _) => tally.wrong.push((format!("{:.1}", probe.at), line)),
            (true, true) => tally.open += 1,
            (true, false) => tally.right += 1,
        }
    }
    tally
}

/// Extracts, or captures as they were recorded.
pub(crate) fn replays(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let is_one = |path: &PathBuf| {
        path.extension().is_some_and(|ending| ending == "txt") || path.join("probes.jsonl").exists()
    };
    let mut paths = Vec::from_iter(paths.filter(is_one));
    paths.sort();
    paths
}

#[test]
fn what_real_clusters_met_is_what_their_pages_foretold() {
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/replays");
    let others = std::env::var_os("RINGSIDE_REPLAYS").map(PathBuf::from);
    let mut faults = Vec::new();
    println!("{:<20} instants  right  wrong  can't tell  first wrong", "situation");
    for path in replays(others.as_ref().unwrap_or(&own)) {
        let name = path.file_stem().unwrap().to_string_lossy().into_owned();
        if path.is_dir() && std::env::var_os("RINGSIDE_WRITE_REPLAYS").is_some() {
            std::fs::write(own.join(&name).with_extension("txt"), extract(&path)).unwrap();
        }
        let Tally { instants, right, open, found, wrong } = judge_replay(&path);
        let first = wrong.first().map_or("", |(second, _)| second);
        println!("{name:<20} {instants:8} {right:6} {:6} {open:11}  {first:>11}  {found:?}", wrong.len());
        let is_explained =
            |second: &str| EXPLAINED.iter().any(|(file, at, _)| *file == name && *at == second);
        let unexplained = wrong.into_iter().filter(|(second, _)| !is_explained(second));
        faults.extend(unexplained.map(|(_, line)| format!("{name} {line}")));
        let Some((_, least, most, cause)) = TOLD.iter().find(|(file, ..)| *file == name) else { continue };
        if right < *least || open > *most || !found.contains_key(cause) {
            faults.push(format!(
                "{name}: {right} of {least} right, {open} of {most} open, {cause} in {found:?}"
            ));
        }
    }
    println!("{}", faults.join("\n"));
    assert!(faults.is_empty() || others.is_some());
}
