//! Every way in which asking can fail is told apart and explained, and the page recovers from each.

use std::net::{Ipv4Addr, TcpListener};

use super::pod::{Answer, Pod, Readers};
use super::ring;
use crate::doctor::reader::Reader;
use crate::server::Site;

fn good() -> String {
    ring(&[("a", "ACTIVE", 1), ("b", "ACTIVE", 1), ("c", "ACTIVE", 1)])
}

#[test]
fn every_failure_has_its_own_reason_and_the_page_recovers() {
    let site = Site::start();
    let pod = Pod::start(&good(), &site.address);
    let at = Reader::empty(&site);
    at.watch(&pod.address);
    at.says("cant-tell");
    let cut = good()[..900].to_owned();
    for (answer, key) in [
        (Answer::Status(401), "login"),
        (Answer::Status(403), "login"),
        (Answer::Status(404), "not-found"),
        (Answer::Status(405), "status"),
        (Answer::Status(500), "server-error"),
        (Answer::Status(503), "server-error"),
        (Answer::Html, "html"),
        (Answer::Json(cut), "truncated"),
        (Answer::Json("{\"shards\":[{\"id\":3}]}".into()), "no-ring"),
        (Answer::Json("hello".into()), "no-ring"),
        (Answer::BreaksOff(good()), "broke-off"),
        (Answer::TooLarge, "too-large"),
    ] {
        pod.answers(answer);
        at.click("[data-testid=source-refresh]");
        at.source_is(key);
        at.says_something("[data-testid=failure] p");
        assert_eq!(at.attributes("[data-testid=failure]", "data-failure"), [key]);
        // The last good ring stays.
        assert_eq!(at.states().len(), 3, "{key}");
        pod.shows(&good());
        at.ask_again();
        at.source_is("fine");
        at.wait_until("the panel goes", |at| at.texts("[data-testid=failure]").is_empty());
    }
    at.assert_console_tells_of_requests_only();
}

#[test]
fn a_missing_header_and_a_missing_server_have_different_reasons() {
    let site = Site::start();
    let pod = Pod::start(&good(), &site.address);
    let at = Reader::empty(&site);
    for readers in [Readers::Nobody, Readers::Origin("https://elsewhere.example".into())] {
        pod.is_read_by(readers);
        at.watch(&pod.address);
        at.source_is("cors");
        let snippets = at.attributes("[data-testid=snippet]", "data-snippet");
        assert_eq!(snippets.len(), 7, "{snippets:?}");
        pod.is_read_by(Readers::Origin(site.address.trim_end_matches('/').into()));
        at.ask_again();
        at.source_is("fine");
        at.click("[data-testid=source-remove]");
    }
    let closed_port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap();
    at.watch(&closed_port.to_string());
    at.source_is("unreachable");
    assert!(at.texts("[data-testid=snippet]").is_empty(), "no header helps there");
    at.assert_console_tells_of_requests_only();
}

#[test]
fn a_refused_preflight_has_its_own_reason_and_a_password_is_sent_where_allowed() {
    let site = Site::start();
    let origin = site.address.trim_end_matches('/');
    let pod = Pod::start(&good(), origin);
    let at = Reader::empty(&site);
    at.fill("#live-tenant", "team-a");
    at.fill("#live-user", "loki");
    at.fill("#live-secret", "secret");
    at.watch(&pod.address);
    at.source_is("preflight");
    pod.is_read_by(Readers::Nobody);
    at.click("[data-testid=failure-again]");
    at.source_is("cors");
    // "loki:secret" in base 64.
    pod.wants_password("Basic bG9raTpzZWNyZXQ=");
    pod.is_read_by(Readers::OriginWithHeaders(origin.into()));
    pod.asked();
    at.ask_again();
    at.source_is("fine");
    at.says("cant-tell");
    let asked = pod.asked();
    assert!(asked.iter().all(|asked| asked == "GET /ring" || asked == "OPTIONS /ring"), "{asked:?}");
    let kept =
        at.eval("return location.href + JSON.stringify(localStorage) + JSON.stringify(sessionStorage)", &[]);
    let kept = kept.as_str().unwrap();
    assert!(
        !kept.contains("secret") && !kept.contains("bG9raTpzZWNyZXQ") && !kept.contains("team-a"),
        "{kept}"
    );
    at.assert_console_tells_of_requests_only();
}

#[test]
fn a_missing_answer_times_out_and_repeated_failures_wait_longer() {
    let site = Site::start();
    let pod = Pod::start(&good(), &site.address);
    let at = Reader::empty(&site);
    pod.answers(Answer::Never);
    at.watch(&pod.address);
    at.source_is("slow");
    pod.answers(Answer::Status(500));
    at.click("[data-testid=failure-again]");
    at.source_is("server-error");
    pod.asked();
    std::thread::sleep(std::time::Duration::from_secs(8));
    let asked = pod.asked().len();
    assert!((1..=4).contains(&asked), "{asked} requests in 8 s, at an interval of 1 s");
    pod.shows(&good());
    at.ask_again();
    at.source_is("fine");
    at.assert_console_tells_of_requests_only();
}
