//! Property tests: evidence is ordered by its own time, however the logs of an incident are cut up and handed in.

use std::collections::BTreeMap;
use std::fs;

use ringside_doctor::input::{PASTE_NAME, archive};
use ringside_doctor::logs::LogReport;
use ringside_engine::base::prng::Prng;
use ringside_finding::Verdict;

use crate::captures::{capture_files, gunzip};
use crate::clients::{CLIENTS, Format};
use crate::{analyze_in_chunks, fixture_path, seeds};

const MAX_CUTS: usize = 4;

/// The lines of each pod, in order of time.
type PodLogs = BTreeMap<String, Vec<String>>;

fn add_log(logs: &mut PodLogs, pod: &str, text: &str) {
    for line in text.lines() {
        let line = if line.starts_with("[pod/") {
            format!("{line}\n")
        } else {
            format!("[pod/{pod}/loki] {line}\n")
        };
        logs.entry(line.split('/').nth(1).unwrap().to_owned()).or_default().push(line);
    }
}

fn sorted_names(folder: &str) -> Vec<String> {
    let entries = fs::read_dir(fixture_path(folder)).unwrap();
    let mut names: Vec<_> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

fn recorded_incidents() -> BTreeMap<String, PodLogs> {
    let mut incidents = BTreeMap::<String, PodLogs>::new();
    for capture in sorted_names("captures") {
        for (file, bytes) in capture_files(&capture, "") {
            let pod = file.trim_start_matches("log-").split('.').next().unwrap();
            add_log(incidents.entry(capture.clone()).or_default(), pod, &gunzip(&bytes));
        }
    }
    for name in sorted_names("monolithic-logs") {
        let text = gunzip(&fs::read(fixture_path("monolithic-logs").join(&name)).unwrap());
        add_log(incidents.entry(name).or_default(), "loki-0", &text);
    }
    for folder in ["../chart-outages", "../chart-outages/kubelet"] {
        for name in sorted_names(folder).into_iter().filter(|name| name.ends_with(".tar.gz")) {
            let mut files = archive::unpack(&fs::read(fixture_path(folder).join(&name)).unwrap()).unwrap();
            files.sort_by_key(|file| !file.name.contains("previous"));
            for file in files {
                let Some((_, log)) = file.name.split_once("logs/") else { continue };
                let logs = incidents.entry(format!("{folder}/{name}")).or_default();
                add_log(logs, log.split('.').next().unwrap(), &String::from_utf8_lossy(&file.bytes));
            }
        }
    }
    incidents
}

/// Cuts each log before some of its lines with a time, since the others only make sense after their predecessor.
fn cut_and_shuffle(logs: &PodLogs, prng: &mut Prng) -> Vec<String> {
    let mut pieces = Vec::new();
    for lines in logs.values() {
        let mut cuts: Vec<_> = (0..prng.index(MAX_CUTS + 1)).map(|_| prng.index(lines.len())).collect();
        cuts.retain(|cut| ["ts=2", "2026"].iter().any(|time| lines[*cut].contains(time)));
        cuts.extend([0, lines.len()]);
        cuts.sort_unstable();
        cuts.dedup();
        pieces.extend(cuts.windows(2).map(|range| lines[range[0]..range[1]].concat()));
    }
    prng.shuffle(&mut pieces);
    pieces
}

/// Each piece is a file, or those of different pods are pasted together.
fn analyze_pieces(pieces: &[String], prng: &mut Prng) -> LogReport {
    let are_pastes = prng.index(2) == 0;
    let mut texts = Vec::<(String, String)>::new();
    for piece in pieces {
        let prefix = piece.split_inclusive(']').next().unwrap();
        match texts.last_mut() {
            Some((_, text)) if are_pastes && !text.contains(prefix) => text.push_str(piece),
            _ => texts.push((
                format!("{} {}", if are_pastes { PASTE_NAME } else { "piece" }, texts.len() + 1),
                piece.clone(),
            )),
        }
    }
    let files: Vec<_> = texts.iter().map(|(name, text)| (name.as_str(), text.as_bytes())).collect();
    analyze_in_chunks(&files, usize::MAX).0
}

fn analyze_whole(logs: &PodLogs) -> LogReport {
    let texts: Vec<_> = logs.iter().map(|(pod, lines)| (pod, lines.concat())).collect();
    let files: Vec<_> = texts.iter().map(|(pod, text)| (pod.as_str(), text.as_bytes())).collect();
    analyze_in_chunks(&files, usize::MAX).0
}

fn verdict_of(report: &LogReport) -> Verdict {
    report.incidents.first().map_or(Verdict::Harmless, ringside_doctor::logs::Incident::verdict)
}

/// A gateway's line about a push that succeeded at the end of the logs, or a little later.
fn later_success(report: &LogReport, prng: &mut Prng) -> String {
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

    let delay_secs = [1, 20, 200, 2_000][prng.index(4)];
    let time = ringside_doctor::logs::LogTime(report.totals.last.unwrap().0 + delay_secs * 1_000_000_000);
    let date = time.to_rfc3339();
    let month = MONTHS[date[5..7].parse::<usize>().unwrap() - 1];
    let time = format!("{}/{month}/{}:{}", &date[8..10], &date[..4], time.time_of_day());
    format!("[pod/gateway-0/nginx] 10.2.0.4 - - [{time} +0000]  204 \"POST /loki/api/v1/push HTTP/1.1\" 0\n")
}

/// Returns what is wrong with the reports for one way of cutting the logs.
fn find_violation(logs: &PodLogs, whole: &LogReport, prng: &mut Prng) -> Option<String> {
    let mut pieces = cut_and_shuffle(logs, prng);
    let shuffled = analyze_pieces(&pieces, prng);
    if shuffled.verdict != whole.verdict {
        return Some(format!("in pieces, {:?}: {}", shuffled.verdict, shuffled.headline));
    }

    pieces.insert(prng.index(pieces.len() + 1), later_success(whole, prng));
    let later = analyze_pieces(&pieces, prng);
    let has_loss = |report: &LogReport| {
        let mut incidents = report.incidents.iter().filter(|it| it.verdict().needs_attention());
        incidents
            .any(|it| it.id == "H70" || it.reasons.iter().chain(&it.symptoms).any(|lines| lines.id == "H70"))
    };
    let is_wrong =
        verdict_of(&later).is_more_urgent_than(verdict_of(whole)) || has_loss(whole) && !has_loss(&later);
    is_wrong.then(|| format!("after a success, {:?}: {}", later.verdict, later.headline))
}

fn assert_no_violation(incidents: BTreeMap<String, PodLogs>, seed_count: u64) {
    let mut violations = Vec::new();
    for (name, logs) in incidents {
        let whole = analyze_whole(&logs);
        for seed in seeds(seed_count).filter(|_| whole.totals.last.is_some()) {
            let violation = find_violation(&logs, &whole, &mut Prng::stream(seed, &name, 0));
            violations.extend(violation.map(|it| {
                format!("{name}, seed {seed}: {:?}: {}\n  but {it}", whole.verdict, whole.headline)
            }));
        }
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

#[test]
fn a_recorded_incident_keeps_its_verdict_in_any_order_and_a_later_success_never_worsens_it() {
    let incidents = recorded_incidents();

    assert!(incidents.len() >= 40, "{}", incidents.len());
    assert_no_violation(incidents, 4);
}

/// The recordings have no logs of clients, so these are random: retries, drops and successes with any pauses.
#[test]
fn the_logs_of_clients_and_gateways_keep_their_verdict_and_their_losses_in_any_order() {
    let incident = |number| {
        let mut prng = Prng::stream(number, "clients", 0);
        let mut logs = PodLogs::new();
        for (pod, format) in [("agent-0", CLIENTS[prng.index(2)]), ("gateway-0", Format::Gateway)] {
            let mut seconds = 0;
            for _ in 0..prng.index(20) {
                seconds += [1, 10, 50, 200, 700][prng.index(5)];
                let line = match prng.index(8) {
                    0 => format.write(seconds, 400, "entry too far behind"),
                    1 => format.write(seconds, 500, "empty ring"),
                    2..5 => format.write(seconds, 502, ""),
                    _ if format == Format::Gateway => format.write(seconds, 204, ""),
                    _ => format.write_routine(seconds),
                };
                add_log(&mut logs, pod, &line);
            }
        }
        (format!("incident {number}"), logs)
    };

    assert_no_violation((0..60).map(incident).collect(), 16);
}
