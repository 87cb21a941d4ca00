//! Tests what an on-call engineer sees first: the verdict with the names of the affected pods, one command,
//! and a warning. The reason and a picture of the ring are also open.

use serde_json::{Value, json};

use super::ring_json_at;
use crate::doctor::reader::{ClusterPage, from_json};
use crate::page::Screen;
use crate::server::Site;

/// 2026-09-21T14:13:20Z, in Unix seconds.
const NOW: i64 = 1_790_000_000;
const FAST_JOIN_LOG: &str = include_str!("../../../../public/samples/doctor/fast-join.log");

/// A row of a ring page: ID, state, and heartbeat age in seconds.
type RingRow = (&'static str, &'static str, i64);

const HEALTHY_RING: [RingRow; 3] =
    [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 1)];

/// The files that a user has during an incident, and what the web UI must show.
struct IncidentCase {
    name: &'static str,
    files: Vec<(&'static str, String)>,
    verdict: &'static str,
    /// Text that the headline must contain.
    headline_parts: &'static [&'static str],
    /// Text that the first command must contain. Empty if no action is needed.
    command_part: &'static str,
    has_warning: bool,
}

/// The name and content of the file that the suggested kubectl loop produces: each pod's ring, or its error.
fn kubectl_output(pods: [Result<String, &str>; 3]) -> (&'static str, String) {
    let sections = pods.into_iter().enumerate().map(|(number, response)| {
        let body = response.unwrap_or_else(|error| {
            format!("Error from server (ServiceUnavailable): error trying to reach service: {error}")
        });
        format!("==> pod/loki-{number} <==\n{body}\n\n")
    });
    ("rings.txt", sections.collect())
}

/// Ten log lines of a distributor that can't reach two ingesters.
fn connection_refused_log(ring: &str) -> String {
    let ring: Value = serde_json::from_str(ring).unwrap();
    let format_line = |second: usize| {
        let address = ring["shards"][1 + second % 2]["address"].as_str().unwrap();
        format!(
            "level=warn ts=2026-09-21T14:13:{:02}.5Z caller=logging.go:144 orgID=prod msg=\"POST /loki/api/v1/push (500) 1.5ms \
             Response: rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial \
             tcp {address}: connect: connection refused\\\"\\n\"\n",
            second + 8
        )
    };
    (0..10).map(format_line).collect()
}

/// An incident with a command and a warning, and one with neither.
fn incidents() -> [IncidentCase; 2] {
    let ring_of = |rows: &[RingRow]| Ok(ring_json_at(NOW, rows));
    let two_dead = [HEALTHY_RING[0], ("loki-1", "UNHEALTHY", 80), ("loki-2", "UNHEALTHY", 75)];
    [
        IncidentCase {
            name: "two of three ingesters are dead",
            files: vec![
                kubectl_output([
                    ring_of(&two_dead),
                    Err("dial tcp 10.0.0.2:3100: connect: connection refused"),
                    Err("dial tcp 10.0.0.3:3100: connect: connection refused"),
                ]),
                ("loki.log", connection_refused_log(&ring_json_at(NOW, &two_dead))),
            ],
            verdict: "act",
            headline_parts: &["loki-1", "loki-2"],
            command_part: "kubectl -n loki describe pod loki-",
            has_warning: true,
        },
        IncidentCase {
            name: "a failed first join did no harm",
            files: vec![
                kubectl_output([ring_of(&HEALTHY_RING), ring_of(&HEALTHY_RING), ring_of(&HEALTHY_RING)]),
                ("loki-0.log", FAST_JOIN_LOG.to_owned()),
            ],
            verdict: "healthy",
            headline_parts: &["ACTIVE"],
            command_part: "",
            has_warning: false,
        },
    ]
}

/// Opens My cluster and drops all files of an incident on it.
#[track_caller]
fn open_incident(site: &Site, incident: &IncidentCase, screen: Screen) -> ClusterPage {
    let page = ClusterPage::visit(site, "#/cluster", screen);
    let files: Vec<_> = incident.files.iter().map(|(name, text)| (*name, text.as_str())).collect();
    page.drop_files("#main", &files);
    page.wait_until("all is read", |page| {
        let is_done_script = "return !!document.querySelector('#verdict-word') && !document.querySelector('#doctor-progress, #doctor-reading')";
        page.eval(is_done_script, &[]) == true
    });
    page.wait_for_paint();
    page
}

#[test]
fn verdict_command_and_warning_come_first_and_the_reason_is_open() {
    let site = Site::start();
    for incident in incidents() {
        for screen in [Screen::DESKTOP, Screen::PHONE.dark()] {
            let page = open_incident(&site, &incident, screen);
            let context = format!("{}, {screen:?}", incident.name);
            assert_eq!(page.attributes("#verdict-word", "data-verdict"), [incident.verdict], "{context}");
            let headline = page.texts("#verdict-headline").concat();
            assert!(
                incident.headline_parts.iter().all(|part| headline.contains(part)),
                "{context}: {headline}"
            );
            // Each element's text, and the position of its bottom edge as a fraction of the screen's height.
            let script =
                "return ['#verdict-headline', '#verdict-first pre', '.step-warning'].flatMap(part => {
                const it = document.querySelector(part);
                return it ? [[it.textContent, it.getBoundingClientRect().bottom / innerHeight]] : [];
            })";
            let elements: Vec<(String, f64)> = from_json(page.eval(script, &[]));
            let command = Some(incident.command_part).filter(|command| !command.is_empty());
            // Any warning will do.
            let warning = incident.has_warning.then_some("");
            let expected: Vec<_> =
                [Some(incident.headline_parts[0]), command, warning].into_iter().flatten().collect();
            assert_eq!(elements.len(), expected.len(), "{context}: {elements:#?}");
            for ((text, _), part) in elements.iter().zip(expected) {
                assert!(text.contains(part), "{context}: no {part:?} in {text:?}");
            }
            assert!(
                elements[1..].iter().all(|(_, bottom)| *bottom > elements[0].1),
                "{context}: {elements:#?}"
            );
            assert!(
                elements.iter().all(|(_, bottom)| *bottom <= 1.0),
                "{context} needs scrolling: {elements:#?}"
            );

            let script = "return [...document.querySelectorAll(
                    '#verdict-why, #others, #ring-summary svg')]
                .filter(it => !it.checkVisibility()).map(it => it.outerHTML)";
            assert_eq!(
                from_json::<Vec<String>>(page.eval(script, &[])),
                [""; 0],
                "{context}: nothing is hidden"
            );
            let script = "return document.querySelector('#source-menu > summary').checkVisibility()";
            assert_eq!(page.eval(script, &[]), json!(true), "{context}: the next output can be pasted");
            page.assert_console_is_clean();
        }
    }
}

#[test]
fn a_list_of_running_pods_hides_no_ring_and_a_crashing_pod_is_reported() {
    let site = Site::start();
    let healthy_ring = || Ok(ring_json_at(NOW, &HEALTHY_RING));
    let (name, rings) = kubectl_output([healthy_ring(), healthy_ring(), healthy_ring()]);
    let page = ClusterPage::visit(&site, "#/cluster", Screen::DESKTOP);
    page.drop_files("#main", &[(name, &rings)]);
    page.wait_for_verdict("healthy");
    let pod_list = |last_status: &str| {
        let row = |number: usize, status: &str| format!("loki-{number}  {status}  0  2d\n");
        format!(
            "NAME  READY  STATUS  RESTARTS  AGE\n{}{}{}",
            row(0, RUNNING_COLUMNS),
            row(1, RUNNING_COLUMNS),
            row(2, last_status)
        )
    };
    page.drop_files("#main", &[("pods.txt", &pod_list(RUNNING_COLUMNS))]);
    page.wait_for_paint();
    page.wait_for_verdict("healthy");
    page.drop_files("#main", &[("pods.txt", &pod_list("0/1  CrashLoopBackOff"))]);
    page.wait_for_verdict("cant-tell");
    page.wait_for_text("#verdict-headline", "loki-2");
    // A later paste outdates the response of an earlier one.
    let (_, rings) = kubectl_output([healthy_ring(), healthy_ring(), Err("connect: connection refused")]);
    page.drop_files("#main", &[(name, &rings)]);
    page.wait_for_verdict("no-spare");
    assert_eq!(page.texts("[data-testid=source]").len(), 3, "they are the same pods");
    page.assert_console_is_clean();
}

/// The READY and STATUS columns of a healthy pod.
const RUNNING_COLUMNS: &str = "1/1  Running";

#[test]
fn the_settings_behind_a_verdict_are_reached_with_the_keyboard() {
    let site = Site::start();
    let page = open_incident(&site, &incidents()[0], Screen::DESKTOP);
    page.focus("#open-picture");
    page.press("Enter");
    page.wait_until("the picture", |page| page.count("[data-layout=live]") == 1);
    page.focus("#ring-settings > summary");
    page.press("Enter");
    page.press("Tab");
    assert_eq!(page.focused_element(), "confirm-settings");
    page.press("Tab");
    page.wait_until("the first setting has the focus", |page| page.focused_element() == "setting-rf");
    page.assert_console_is_clean();
}
