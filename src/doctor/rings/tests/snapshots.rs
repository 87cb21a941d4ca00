//! All that is said of recorded, simulated and saved clusters, as a text to read. Its diff shows everything that a change of the judge
//! changes.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::recorded::capture::read;
use super::recorded::replay;
use super::simulated::{ask, assumed, harmless_advice};
use crate::base::kept::assert_kept;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::doctor::logs::Decoder;
use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{Assumed, Finding, First, Situation, Witness, judge, judge_all};
use crate::sim::{Simulation, WorkloadOptions};

/// What is said of one cluster after the other.
#[derive(Default)]
struct Told {
    text: String,
    /// What was said last, without its numbers.
    last: String,
    /// Reasons and advice that stand above already.
    known: BTreeSet<String>,
}

/// A text without its numbers, which change from second to second.
pub(super) fn plain(text: &str) -> String {
    text.replace(|c: char| c.is_ascii_digit(), "")
}

/// Why something is believed, and what to do first and then.
pub(super) fn reason(finding: &Finding) -> String {
    let (why, First { what, command }) = (finding.reason_after(None), &finding.first);
    let then = finding.then().map_or_else(String::new, |(word, fix)| format!(" > {word}: {fix}"));
    format!("{why} > {what}: {}{then}", command.as_deref().unwrap_or("-"))
}

impl Told {
    fn begin(&mut self, name: &str) {
        self.last.clear();
        let _ = writeln!(self.text, "\n## {name}");
    }

    /// Adds what is said at this moment, unless it is still the same.
    fn add(&mut self, at: impl std::fmt::Display, told: &Situation) {
        let findings = told.findings.iter();
        let all = findings.map(|found| format!("{} {:?} {}", found.key, found.verdict, found.what));
        let all = plain(&format!("{:?} {}", told.verdict, Vec::from_iter(all).join("\n")));
        if std::mem::replace(&mut self.last, all.clone()) == all {
            return;
        }
        let _ = writeln!(self.text, "{at} {}: {}", told.verdict.key(), told.headline);
        for finding in &told.findings {
            let Finding { key, verdict, what, since, .. } = finding;
            let what = if *what == told.headline { "" } else { what };
            let since = if since.is_some() { " since" } else { "" };
            let _ = writeln!(self.text, "  [{key}] {}{since} {what}", verdict.key());
            let more = reason(finding);
            if self.known.insert(plain(&more)) {
                let _ = writeln!(self.text, "    {more}");
            }
        }
        if self.known.insert(plain(&told.rests_on)) {
            let _ = writeln!(self.text, "  {}", told.rests_on);
        }
    }
}

pub(super) fn fixtures() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures"))
}

/// Compares with what was said before; with `RINGSIDE_WRITE_SAID` set, writes that instead.
#[track_caller]
pub(super) fn assert_said(name: &str, text: &str) {
    assert_kept(text, &format!("said/{name}"), "RINGSIDE_WRITE_SAID", "same_is_said");
}

#[test]
fn of_recorded_clusters_the_same_is_said_as_before() {
    let mut told = Told::default();
    for path in replay::replays(&fixtures().join("replays")) {
        told.begin(&path.file_stem().unwrap().to_string_lossy());
        let replay = read(&path);
        for probe in &replay.probes {
            let witnesses = replay::ask_all(&replay, probe.at);
            told.add(probe.at, &judge(&witnesses, &Assumed::of([].iter(), &witnesses)));
        }
    }
    assert_said("recorded", &told.text);
}

#[test]
fn of_simulated_clusters_the_same_is_said_as_before() {
    const SEEDS: u64 = 40;

    let mut told = [Told::default(), Told::default()];
    for seed in 0..SEEDS {
        let mut scenario = harmless_advice::scenario(seed, seed % 4 == 3);
        // Pages don't show requests.
        scenario.options.workload = WorkloadOptions::default();
        let Ok(mut simulation) = Simulation::of(&scenario) else { continue };
        let mut prng = Prng::stream(seed, "said", 0);
        let is_asked = Vec::from_iter(simulation.pods.iter().map(|_| prng.below(3) > 0));
        told.iter_mut().for_each(|told| told.begin(&format!("seed {seed}")));
        for at in (10..scenario.until.0.as_secs()).step_by(13) {
            simulation.run_until(Instant::START + Duration::from_secs(at));
            for (told, is_all) in told.iter_mut().zip([true, false]) {
                let is_asked =
                    |pod: u32| is_all || is_asked.get(pod as usize).is_some_and(|is_asked| *is_asked);
                let witnesses = ask(&mut simulation, is_asked);
                told.add(at, &judge(&witnesses, &assumed(&scenario)));
            }
        }
    }
    assert_said("simulated-all-asked", &told[0].text);
    assert_said("simulated-some-asked", &told[1].text);
}

pub(super) fn sorted(path: &Path) -> BTreeSet<PathBuf> {
    std::fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()).collect()
}

pub(super) fn name(path: &Path) -> &str {
    path.file_name().unwrap().to_str().unwrap()
}

/// All pages in a folder, as those of its processes.
fn pages_in(folder: &Path) -> Vec<Witness> {
    let mut all = Vec::new();
    for page in sorted(folder) {
        gather::add(&mut all, name(&page), &std::fs::read_to_string(&page).unwrap());
    }
    all
}

#[test]
fn of_saved_pages_the_same_is_said_as_before() {
    let mut told = Told::default();
    for folder in sorted(&fixtures().join("pages")).into_iter().filter(|path| path.is_dir()) {
        told.begin(name(&folder));
        for page in sorted(&folder) {
            let mut alone = Vec::new();
            gather::add(&mut alone, name(&page), &std::fs::read_to_string(&page).unwrap());
            if !alone.is_empty() {
                told.add(name(&page), &judge(&alone, &Assumed::of([].iter(), &alone)));
            }
        }
        let all = pages_in(&folder);
        told.add("all", &judge(&all, &Assumed::of([].iter(), &all)));
    }
    assert_said("saved", &told.text);
}

#[test]
fn of_logs_with_and_without_pages_the_same_is_said_as_before() {
    let mut told = Told::default();
    for folder in sorted(&fixtures().join("captures")).into_iter().filter(|path| path.is_dir()) {
        told.begin(name(&folder));
        let mut log = Decoder::new();
        for file in sorted(&folder).iter().filter(|file| name(file).starts_with("log-")) {
            log.begin_file(name(file));
            log.feed(&std::fs::read(file).unwrap());
        }
        let reading = log.finish();
        told.add("log", &judge_all(&[], &Assumed::default(), Some(&reading), &[]));
        // Saved in the same situation, which the number tells.
        let (number, _) = name(&folder).split_once('_').unwrap();
        let is_its = |path: &PathBuf| name(path).split_once('_').is_some_and(|(its, _)| its == number);
        for pages in sorted(&fixtures().join("pages")).into_iter().filter(is_its) {
            let all = pages_in(&pages);
            told.add(name(&pages), &judge_all(&all, &Assumed::of([].iter(), &all), Some(&reading), &[]));
        }
    }
    assert_said("logs", &told.text);
}
