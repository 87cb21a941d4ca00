//! What an engineer on call sees first: the verdict with its names, one command, and what not to do. Everything else is folded.

use serde_json::{Value, json};

use super::ring_at;
use crate::doctor::reader::{Reader, read};
use crate::page::Screen;
use crate::server::Site;

/// When all this happens: at 14:13:20 UTC.
const NOW: i64 = 1_790_000_000;
const FAST_JOIN: &str = include_str!("../../../../public/samples/doctor/fast-join.log");

/// An instance as a page has it: ID, state, seconds since its heartbeat.
type Row = (&'static str, &'static str, i64);

const WELL: [Row; 3] = [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 1)];

/// What people have at hand at such a moment, and what they must see.
struct Night {
    name: &'static str,
    files: Vec<(&'static str, String)>,
    verdict: &'static str,
    /// Names in the headline.
    headline: &'static [&'static str],
    /// Part of the first command; empty if nothing has to be done.
    command: &'static str,
    /// Whether there is a warning.
    warns: bool,
}

/// What asking all pods prints: for each its ring, or why there is none.
fn asked(pods: [Result<String, &str>; 3]) -> (&'static str, String) {
    let shown = pods.into_iter().enumerate().map(|(number, answer)| {
        let answer = answer.unwrap_or_else(|why| {
            format!("Error from server (ServiceUnavailable): error trying to reach service: {why}")
        });
        format!("==> pod/loki-{number} <==\n{answer}\n\n")
    });
    ("rings.txt", shown.collect())
}

/// Ten lines of a distributor that doesn't reach two ingesters.
fn refused(ring: &str) -> String {
    let ring: Value = serde_json::from_str(ring).unwrap();
    let line = |second: usize| {
        let address = ring["shards"][1 + second % 2]["address"].as_str().unwrap();
        format!(
            "level=warn ts=2026-09-21T14:13:{:02}.5Z caller=logging.go:144 orgID=prod msg=\"POST /loki/api/v1/push (500) 1.5ms \
             Response: rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial \
             tcp {address}: connect: connection refused\\\"\\n\"\n",
            second + 8
        )
    };
    (0..10).map(line).collect()
}

fn nights() -> [Night; 5] {
    let shows = |rows: &[Row]| Ok(ring_at(NOW, rows));
    let two_dead = [WELL[0], ("loki-1", "UNHEALTHY", 80), ("loki-2", "UNHEALTHY", 75)];
    let one_late = [WELL[0], WELL[1], ("loki-2", "UNHEALTHY", 75)];
    let ahead = [WELL[0], WELL[1], ("loki-2", "ACTIVE", -89)];
    let others_late = [("loki-0", "UNHEALTHY", 92), ("loki-1", "UNHEALTHY", 93), WELL[2]];
    [
        Night {
            name: "two of three ingesters are dead",
            files: vec![
                asked([
                    shows(&two_dead),
                    Err("dial tcp 10.0.0.2:3100: connect: connection refused"),
                    Err("dial tcp 10.0.0.3:3100: connect: connection refused"),
                ]),
                ("loki.log", refused(&ring_at(NOW, &two_dead))),
            ],
            verdict: "act",
            headline: &["loki-1", "loki-2"],
            command: "kubectl -n loki describe pod loki-",
            warns: true,
        },
        Night {
            name: "a failed first join did no harm",
            files: vec![
                asked([shows(&WELL), shows(&WELL), shows(&WELL)]),
                ("loki-0.log", FAST_JOIN.to_owned()),
            ],
            verdict: "healthy",
            headline: &["ACTIVE"],
            command: "",
            warns: false,
        },
        Night {
            name: "a pod is frozen",
            files: vec![asked([shows(&one_late), shows(&one_late), Err("context deadline exceeded")])],
            verdict: "no-spare",
            headline: &["loki-2"],
            command: "loki-2",
            warns: true,
        },
        Night {
            name: "the cluster is split",
            files: vec![asked([shows(&WELL[..2]), shows(&WELL[..2]), shows(&WELL[2..])])],
            verdict: "act",
            headline: &["loki-0", "loki-2"],
            command: "kubectl",
            warns: false,
        },
        Night {
            name: "a clock is wrong",
            files: vec![asked([shows(&ahead), shows(&ahead), Ok(ring_at(NOW + 90, &others_late))])],
            verdict: "act",
            headline: &["loki-2"],
            command: "get pod loki-2",
            warns: true,
        },
    ]
}

/// The page after all files of a night were dropped on it.
#[track_caller]
fn open(site: &Site, night: &Night, screen: Screen) -> Reader {
    let at = Reader::visit(site, "#/cluster", screen);
    let files = Vec::from_iter(night.files.iter().map(|(name, text)| (*name, text.as_str())));
    at.drop_all("#main", &files);
    at.wait_until("all is read", |at| {
        let is_read = "return !!document.querySelector('#verdict-word') && !document.querySelector('#doctor-progress, #doctor-reading')";
        at.eval(is_read, &[]) == true
    });
    at.painted();
    at
}

#[test]
fn the_verdict_comes_first_then_one_command_then_a_warning_and_all_else_is_folded() {
    let site = Site::start();
    for night in nights() {
        for screen in [Screen::DESK, Screen::PHONE.dark()] {
            let at = open(&site, &night, screen);
            let what = format!("{}, {screen:?}", night.name);
            assert_eq!(at.attributes("#verdict-word", "data-verdict"), [night.verdict], "{what}");
            let headline = at.texts("#verdict-headline").concat();
            assert!(night.headline.iter().all(|part| headline.contains(part)), "{what}: {headline}");
            // Each text, and how far down the screen it ends: 1 is the bottom.
            let script =
                "return ['#verdict-headline', '#verdict-first pre', '#verdict-avoid'].flatMap(part => {
                const it = document.querySelector(part);
                return it ? [[it.textContent, it.getBoundingClientRect().bottom / innerHeight]] : [];
            })";
            let told: Vec<(String, f64)> = read(at.eval(script, &[]));
            let command = Some(night.command).filter(|command| !command.is_empty());
            // Any warning will do.
            let warning = night.warns.then_some("");
            let wanted = Vec::from_iter([Some(night.headline[0]), command, warning].into_iter().flatten());
            assert_eq!(told.len(), wanted.len(), "{what}: {told:#?}");
            for ((text, _), part) in told.iter().zip(wanted) {
                assert!(text.contains(part), "{what}: no {part:?} in {text:?}");
            }
            assert!(told.is_sorted_by(|one, next| one.1 < next.1), "{what}: {told:#?}");
            assert!(told.iter().all(|(_, end)| *end <= 1.0), "{what} needs scrolling: {told:#?}");

            let script = "return [...document.querySelectorAll('#application details[open] > summary')]
                .filter(it => it.checkVisibility()).map(it => it.textContent)";
            assert_eq!(read::<Vec<String>>(at.eval(script, &[])), [""; 0], "{what}: nothing is open");
            let script = "return document.querySelector('#given').checkVisibility()";
            assert_eq!(at.eval(script, &[]), json!(true), "{what}: the next output can be pasted");
            at.assert_console_is_clean();
        }
    }
}

#[test]
fn a_list_of_running_pods_hides_no_ring_and_a_crashing_pod_is_reported() {
    let site = Site::start();
    let shows = || Ok(ring_at(NOW, &WELL));
    let (name, rings) = asked([shows(), shows(), shows()]);
    let at = Reader::visit(&site, "#/cluster", Screen::DESK);
    at.drop_all("#main", &[(name, &rings)]);
    at.says("healthy");
    let listed = |last: &str| {
        let row =
            |number: usize, state: &str| format!("loki-{number}  {state}  0  2d  10.1.0.{number}  node-a\n");
        format!(
            "NAME  READY  STATUS  RESTARTS  AGE  IP  NODE\n{}{}{}",
            row(0, RUNS),
            row(1, RUNS),
            row(2, last)
        )
    };
    at.drop_all("#main", &[("pods.txt", &listed(RUNS))]);
    at.painted();
    at.says("healthy");
    at.drop_all("#main", &[("pods.txt", &listed("0/1  CrashLoopBackOff"))]);
    at.says("no-spare");
    at.sees("#verdict-headline", "loki-2");
    assert_eq!(at.texts("[data-testid=source]").len(), 3, "they are the same pods");
    at.assert_console_is_clean();
}

/// How Kubernetes lists a pod that is well.
const RUNS: &str = "1/1  Running";

#[test]
fn folds_open_with_the_keyboard() {
    let site = Site::start();
    let at = open(&site, &nights()[0], Screen::DESK);
    at.eval("document.querySelector('#why > summary').focus()", &[]);
    at.press("Enter");
    let is_open = "return document.querySelector('#why').open && document.querySelector('#verdict-why').checkVisibility()";
    at.wait_until("the reasons are seen", |at| at.eval(is_open, &[]) == true);
    at.press("Tab");
    assert_eq!(
        at.eval("return document.activeElement.textContent", &[]),
        "Show me",
        "the scenario that shows it"
    );
    at.press("Tab");
    assert_eq!(at.eval("return document.activeElement.tagName", &[]), "SUMMARY", "the next title");
    at.assert_console_is_clean();
}

#[test]
#[ignore = "it counts for people who want the page shorter"]
fn how_many_words_each_night_shows() {
    let script = "const walker = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
        let words = 0;
        while (walker.nextNode()) {
            const its = walker.currentNode.parentElement;
            if (its.checkVisibility() && !its.closest('.unseen, select')) words += walker.currentNode.data.match(/\\S+/g)?.length ?? 0;
        }
        return words";
    let site = Site::start();
    for night in nights() {
        let at = open(&site, &night, Screen::DESK);
        println!("{:4} {}", at.eval(script, &[]), night.name);
    }
}
