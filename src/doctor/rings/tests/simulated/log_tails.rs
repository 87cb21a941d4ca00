//! Simulated clusters of which people have the last lines of a log, and the rings of those who still answer.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use super::{ask, assumed, harmless_advice, meet};
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::doctor::logs::{Decoder, Reading};
use crate::doctor::rings::{Situation, Verdict, judge_all};
use crate::sim::{Command, JournalEvent, Simulation};

/// Lines that people copy, and how old they may be.
const LINES: usize = 10;
const RECENT: Duration = Duration::from_secs(60);

/// The last warnings and errors of a pod.
fn last_lines(simulation: &Simulation, pod: u32) -> String {
    let recent = simulation
        .world
        .journal
        .entries()
        .rev()
        .take_while(|entry| simulation.now().since(entry.at) <= RECENT);
    let lines = recent.filter(|entry| entry.pod == Some(pod)).filter_map(|entry| match &entry.what {
        JournalEvent::Log { line, clock } => Some(line.logfmt(*clock)),
        _ => None,
    });
    let lines = lines.filter(|line| !line.contains("level=info") && !line.contains("level=debug"));
    let mut lines = Vec::from_iter(lines.take(LINES));
    lines.reverse();
    lines.iter().fold(String::new(), |mut text, line| {
        let _ = writeln!(text, "{line}");
        text
    })
}

/// What a client logs of the pushes that these lines refuse.
fn as_client(lines: &str) -> String {
    let line = |line: &str| {
        let at = line.split_once("ts=")?.1.split(' ').next()?;
        let error = line.split_once("Response: ")?.1.trim_end_matches("\\n\"");
        Some(format!(
            "level=warn ts={at} caller=client.go:419 component=client host=loki msg=\"error sending batch, will retry\" status=500 \
             tenant= error=\"server returned HTTP status 500 Internal Server Error (500): {error}\"\n"
        ))
    };
    lines.lines().filter_map(line).collect()
}

fn read(name: &str, lines: &str) -> Reading {
    let mut log = Decoder::new();
    log.begin_file(name);
    log.feed(lines.as_bytes());
    log.finish()
}

/// A sentence that says that pushes work.
fn comfort(told: &Situation) -> Option<&str> {
    let texts = told.findings.iter().flat_map(|finding| [finding.what.as_str(), finding.why.as_str()]);
    let sentences = texts.flat_map(|text| text.split(". "));
    let says_so = |sentence: &&str| {
        [
            "ushes work",
            "ushes and queries work",
            "ushes don\u{2019}t need",
            "ushes and queries don\u{2019}t need",
        ]
        .iter()
        .any(|words| sentence.contains(words))
    };
    sentences.into_iter().find(says_so)
}

#[test]
fn while_pushes_fail_and_lines_show_it_nothing_says_that_they_work() {
    const SEEDS: u64 = 40;
    /// When all are up, and how long after the deaths people copy lines.
    const UP: u64 = 100;
    const LATER: u64 = 8;

    let (mut wrong, mut said) = (Vec::new(), BTreeMap::<&str, u32>::new());
    for seed in 0..SEEDS {
        let mut scenario = harmless_advice::scenario(seed, false);
        scenario.steps.clear();
        let Ok(mut simulation) = Simulation::of(&scenario) else { continue };
        let mut prng = Prng::stream(seed, "lines", 0);
        simulation.run_until(Instant::START + Duration::from_secs(UP));
        let before = ask(&mut simulation, |_| true);
        let mut pods = Vec::from_iter(0..simulation.pods.len() as u32);
        let logger = pods.swap_remove(prng.index(pods.len()));
        while pods.len() > 1 {
            let dead = simulation.pods[pods.swap_remove(prng.index(pods.len())) as usize].name.to_string();
            simulation.apply(Command::Kill { pod: dead, dark: false }).unwrap();
            let mut then = simulation.clone();
            then.run_until(then.now() + Duration::from_secs(LATER));
            let lines = last_lines(&then, logger);
            let survivors = ask(&mut then, |pod| pod == logger || pods.contains(&pod));
            let name = then.pods[logger as usize].name.to_string();
            let shows_it = lines.lines().last().is_some_and(|line| line.contains("/push (500)"));
            if !shows_it || meet(&mut then).lasting(|via| via == name).is_none() {
                continue;
            }
            // The rings of all are from a moment before; or only those who still answer were asked.
            for (whose, witnesses) in [("all", &before), ("survivors", &survivors)] {
                for (file, lines) in [(name.as_str(), lines.clone()), ("client", as_client(&lines))] {
                    let told = judge_all(witnesses, &assumed(&scenario), Some(&read(file, &lines)), &[]);
                    *said.entry(told.verdict.key()).or_default() += 1;
                    if told.verdict != Verdict::Act || comfort(&told).is_some() {
                        let (verdict, comfort) = (told.verdict.key(), comfort(&told).unwrap_or_default());
                        wrong.push(format!(
                            "seed {seed}, rings of {whose}, lines of {file}: {verdict}, {} {comfort}\n{lines}",
                            told.headline
                        ));
                    }
                }
            }
        }
    }
    println!("{said:?}");
    assert!(wrong.is_empty(), "{said:?}, {} wrong\n{}", wrong.len(), wrong[..wrong.len().min(12)].join("\n"));
    assert!(said.values().sum::<u32>() > 80, "{said:?}: too few to prove anything");
}
