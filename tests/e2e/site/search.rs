//! Tests the search in the header, and the ways from an error to its page.

use serde_json::json;

use super::accessibility::assert_no_violation;
use crate::page::{Page, Screen};
use crate::server::{Site, serve_as_static_host};

/// What people type, and the end of the address that must come first.
const SEARCHES: [(&str, &str); 41] = [
    ("too many unhealthy", "too-many-unhealthy-instances-in-the-ring.html"),
    ("to many unhelthy instances", "too-many-unhealthy-instances-in-the-ring.html"),
    ("empty ring", "errors/empty-ring.html"),
    ("at least 2 live replicas", "at-least-2-live-replicas-required.html"),
    ("could only find 1", "at-least-2-live-replicas-required.html"),
    ("fast-join", "learn/failed-to-fast-join.html"),
    ("no private ip", "no-private-ip-address-found.html"),
    ("existing instance with a problem", "found-an-existing-instance-with-a-problem-in-the-ring.html"),
    ("waiting for 15s after being ready", "ingester-not-ready.html"),
    ("no usable address found", "no-useable-address-found-for-interfaces.html"),
    ("failed to resolve", "failed-to-resolve-no-such-host.html"),
    ("no acks received", "suspect-has-failed-no-acks-received.html"),
    ("failing healthcheck", "removing-ingester-failing-healthcheck.html"),
    ("8500 connection refused", "consul-8500-connection-refused.html"),
    (
        "level=warn ts=2026-01-01T00:00:01Z caller=logging.go:128 msg=\"POST /loki/api/v1/push (500) Response: empty ring\"",
        "errors/empty-ring.html",
    ),
    ("err=\"dial tcp 127.0.0.1:8500: connect: connection refused\"", "consul-8500-connection-refused.html"),
    ("handler queue full", "messages.html#b24"),
    ("drill", "level=1&seed=1-5"),
    ("who keeps my logs", "who-keeps-my-logs.html"),
    ("tombstone", "words.html#tombstone"),
    ("incarnation", "words.html#incarnation"),
    ("data loss", "missing-logs.html"),
    ("429", "why-do-i-get-429.html"),
    ("cardinality", "why-do-i-get-429.html#streams"),
    ("uneven load", "whatif/hot-stream.html#picture"),
    ("sizing", "steps.html#load-and-size"),
    ("How many ingesters for 2 TB a day?", "compare.html#size"),
    ("Can I run multiple compactors?", "who-uses-which-ring.html#compactors"),
    ("does a replica catch up", "what-can-i-lose.html#one-is-gone"),
    ("what if I merge", "whatif/plan.html"),
    ("embed", "embed/index.html"),
    ("R-A-T-E", "is-my-ring-healthy.html#rate"),
    ("What happens if the object store goes down?", "#event-6"),
    ("RF-REPLICAS", "manual/rules.html#rf-replicas"),
    ("exit status", "manual/command-line.html#exit-statuses"),
    ("LokiRingSplit", "alerts.html#split"),
    ("loki 4", "manual/simple-scalable.html"),
    ("Loki 4 upgrade", "manual/simple-scalable.html"),
    ("tour", "tour/index.html"),
    ("what if", "whatif/index.html"),
    ("metrics.go", "why-is-my-query-slow.html#yours"),
];

#[test]
fn a_fragment_a_typo_or_a_whole_line_finds_its_page_first() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/index.html", site.address), Screen::DESKTOP);
    let script = "return (async () => {
        const { buildIndex, rank } = await import(new URL('../ranking.js', location.href));
        const index = buildIndex(await (await fetch('../learn/search.json')).json());
        return arguments[0].map(([text, end]) => [text, end, rank(index, text)[0]?.address]).filter(([, end, first]) => !first?.endsWith(end));
    })()";
    assert_eq!(page.eval(script, &[json!(SEARCHES[..])]), json!([]));
}

#[test]
fn a_question_about_a_setup_or_a_symptom_is_answered_within_three_hits() {
    const QUESTIONS: [(&str, &str); 12] = [
        ("slow query", "why-is-my-query-slow.html"),
        ("boltdb", "tsdb-or-boltdb-shipper.html"),
        ("invalid tsdb path", "tsdb-or-boltdb-shipper.html#switch"),
        ("What do three containers need to be one cluster, without Kubernetes?", "#three-containers"),
        ("How do more replicas show the same data?", "#one-cluster"),
        ("Why does nothing work until both of my two replicas run?", "#two-replicas"),
        ("Which ports do the pods use among themselves?", "#ports"),
        ("Does factor 3 triple my disk use, and what spreads the load?", "#cost"),
        ("Why do I only see the last three hours?", "#only-the-last-hours"),
        ("Why does each restart cost me half an hour of logs?", "#each-restart-loses-logs"),
        ("Why are accepted lines with old timestamps invisible?", "#old-timestamps"),
        ("Why do lines show twice?", "#lines-show-twice"),
    ];

    let site = Site::start();
    let page = Page::open(&format!("{}whatif/index.html", site.address), Screen::DESKTOP);
    let script = "return (async () => {
        const { buildIndex, rank } = await import(new URL('../ranking.js', location.href));
        const index = buildIndex(await (await fetch('../learn/search.json')).json());
        return arguments[0].filter(([text, end]) => !rank(index, text).slice(0, 3).some(({ address }) => address.endsWith(end)));
    })()";
    assert_eq!(page.eval(script, &[json!(QUESTIONS)]), json!([]));
}

#[test]
fn every_line_of_keywords_reaches_the_index() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/index.html", site.address), Screen::DESKTOP);
    let script = "return (async () => {
        const items = await (await fetch('../learn/search.json')).json();
        const used = items.flatMap(([title, address, , , , keywords]) => [title, address.replace('../', '')].map((target) => `${target} -> ${keywords}`));
        return arguments[0].filter((line) => line && !used.includes(line));
    })()";
    let lines: Vec<_> = include_str!("../../../content/search-keywords.txt").lines().collect();
    assert_eq!(page.eval(script, &[json!(lines)]), json!([]));
}

#[test]
fn a_preview_is_the_opening_of_its_section_and_never_a_fix_from_further_down() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/index.html", site.address), Screen::DESKTOP);
    let script = "return (async () => {
        const { buildIndex, rank } = await import(new URL('../ranking.js', location.href));
        const index = buildIndex(await (await fetch('../learn/search.json')).json());
        const results = arguments[0].flatMap((text) => rank(index, text));
        return results.filter(({ text, excerpt }) => !text.startsWith(excerpt)).map(({ excerpt }) => excerpt);
    })()";
    let searches =
        ["memberlist join members", "remove join_members", "inmemory replication factor 1", "forget"];
    assert_eq!(page.eval(script, &[json!(searches)]), json!([]));
}

#[test]
fn the_slash_key_and_enter_lead_from_any_page_to_the_fix() {
    let page = Page::open(&format!("{}learn/words.html", serve_as_static_host("/a/b")), Screen::DESKTOP);
    page.press("/");
    assert_eq!(page.eval("return document.activeElement.id", &[]), "search");
    page.fill("#search", "xyzzy");
    page.wait_for_text("#search-status", "Nothing found");
    page.fill("#search", "empty ring");
    page.wait_for_text("#search-results [aria-selected=true]", "empty ring");
    assert_no_violation(&page, "the results of a search");
    page.press("Enter");
    page.wait_for_text(".step-cards", "kvstore");
    page.assert_console_is_clean();
}

#[test]
fn the_home_field_searches_for_words_and_traces_labels() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.fill("#home-paste", "{app=\"api\"}");
    page.click("#home-check");
    page.wait_for_text("#home-status", "goes to ingester-");
    page.fill("#home-paste", "failed to fast-join");
    page.press("Enter");
    page.wait_for_text("#home-results a", "failed to fast-join the memberlist cluster");
    // With suggestions showing, the button opens the best one. A whole message needs no suggestions.
    page.click("#home-check");
    page.wait_for_text("main h1", "The error you saw");
    page.navigate("");
    page.fill("#home-paste", "too many unhealthy instances in the ring");
    page.click("#home-check");
    page.wait_for_text("main h1", "too many unhealthy instances");
    page.navigate("");
    page.fill("#home-paste", "level=error msg=\"failed to fast-join the memberlist cluster at startup\"");
    page.click("#home-check");
    page.wait_until("the finding links to the error's page", |page| {
        page.count("[data-testid=error-page][href='errors/failed-to-fast-join.html']") == 1
    });
    page.assert_console_is_clean();
}

#[test]
fn the_home_field_leads_from_the_line_of_a_query_to_the_essay_that_explains_it() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for text in ["level=info caller=metrics.go:285 latency=slow query_type=filter duration=12s", "metrics.go"]
    {
        page.fill("#home-paste", text);
        page.click("#home-check");
        page.wait_for_text("#home-results a:first-child[href$='slow.html#yours']", "time go?");
    }
}

#[test]
fn an_old_link_opens_its_message_and_the_filter_narrows_the_list() {
    let site = Site::start();
    let page = Page::open(&format!("{}learn/messages.html#b24", site.address), Screen::DESKTOP);
    let visible_count = |selector: &str| {
        let script =
            "return [...document.querySelectorAll(arguments[0])].filter(row => row.checkVisibility()).length";
        page.eval(script, &[json!(selector)])
    };
    page.wait_until("the message is open", |_| visible_count("#b24") == 1);
    page.fill("#message-filter", "packet digest mismatch");
    page.wait_until("one message is left", |_| visible_count(".filtered") == 1);
    for (text, entry) in [("time range exceeds", "#h87"), ("429", "#h86")] {
        page.fill("#message-filter", text);
        page.wait_until(text, |_| visible_count(&format!(".filtered:has({entry})")) == 1);
    }
}
