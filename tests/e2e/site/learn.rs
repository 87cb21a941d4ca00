//! Tests the lessons: each step has its own figure, and the user's predictions are checked against the run.

use std::collections::BTreeSet;

use serde_json::json;

use super::accessibility::assert_no_violation;
use crate::page::{Page, Screen};
use crate::server::{Site, fetch_text, serve_as_static_host};

const VISIBLE_WORDS: &str =
    "return document.querySelector('main').innerText.split(/\\s+/).filter((word) => /\\w/.test(word)).length";

fn open_lesson(address: &str, lesson: &str, screen: Screen) -> Page {
    Page::open(&format!("{address}learn/{lesson}.html"), screen)
}

fn scroll_to_step(page: &Page, step: &str) {
    page.eval("document.getElementById(arguments[0]).scrollIntoView({ block: 'center' })", &[json!(step)]);
}

#[test]
fn an_old_address_opens_the_new_place_of_its_section() {
    let page = Page::open(&serve_as_static_host("/a/b"), Screen::PHONE);
    for (address, heading) in [
        ("remember.html", "R-A-T-E"),
        ("../errors/failed-to-fast-join.html#fix", "real"),
        ("remember.html#no-such-section", "R-A-T-E"),
        ("ingester-states.html#who-gets-pushes-who-is-asked", "states"),
        ("rolling-out.html#leaving-simple-scalable-mode", "Leaving simple scalable"),
        ("restarting-a-pod.html#draining-nodes", "drain several nodes"),
        ("restarting-a-pod.html", "One of three"),
        ("restarting-a-pod.html#a-stop-that-never-ends", "A stop that never ends"),
        ("what-can-i-lose.html#sending-again", "Hidden lines return"),
        ("what-can-i-lose.html#and-a-second-one", "Forget ends the error"),
        ("who-uses-which-ring.html#a-lost-node", "machine is really off"),
        ("what-can-i-lose.html#lines-show-twice", "A live tail can show a line twice"),
    ] {
        page.navigate(&format!("learn/{address}"));
        page.wait_for_text(
            "h1:target, h2:target, [open] > h4:target, :target > h2, [open]:target > p",
            heading,
        );
    }
}

#[test]
fn the_main_buttons_lead_through_the_six_parts_and_a_new_browser_shows_each_as_read() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.click(".home-tour .primary");
    page.wait_until("the tour", |page| page.count("#picture canvas") == 1);
    page.navigate("tour/index.html#step=end");
    page.wait_for_text("#ending", "Gossip tells every pod.");
    page.click("#ending .primary");

    let mut word_count = 0;
    for place in 2..=4 {
        page.wait_for_text("main > header > .note", &format!("{place} of 6"));
        let script = "const { top } = document.querySelector('.explainer-picture').getBoundingClientRect();
            return innerHeight - top";
        let shown_height = page.eval(script, &[]).as_f64().unwrap();
        assert!(shown_height > 100.0, "part {place} shows {shown_height} px of its first figure");

        word_count += page.eval(VISIBLE_WORDS, &[]).as_u64().unwrap();
        page.click(".next-part .primary");
    }
    assert!(word_count <= 5_600, "{word_count}");

    page.wait_until("the first drill", |page| page.count(".drill-calls") == 1);
    page.click("[data-call]:not([data-call=Act])");
    page.wait_for_text(".drill-onward .primary", "Next: tour your cluster");
    page.click(".drill-onward .primary");
    page.wait_until("What if", |page| page.count("#tour a.plays") == 1);
    page.click("#tour a.plays");
    page.wait_until("the player", |page| page.count("#steps button") > 1);
    page.click("#steps li:last-child button");
    page.wait_until("the last step", |page| page.count("#steps li:last-child [aria-current]") == 1);

    page.navigate("learn/index.html");
    page.wait_until("both tours are ticked", |page| page.count("a.read[data-tour]") == 2);

    // The driver deletes a browser's profile when it ends, so another browser gets what a restart would keep.
    let stored = page.eval("return { ...localStorage }", &[]);
    let restarted = Page::open(&site.address, Screen::DESKTOP);
    restarted.eval("Object.assign(localStorage, arguments[0])", &[stored]);
    restarted.navigate("learn/index.html");
    restarted.wait_until("every part is ticked", |page| page.count(".path .read") == 6);
    restarted.wait_for_text(".path-finished:not([hidden])", "You have finished all six parts.");
    assert_eq!(restarted.count(".path .primary"), 0);
    assert_no_violation(&restarted, "the finished path");
}

#[test]
fn the_main_button_of_learn_moves_to_the_first_unread_part() {
    let site = Site::start();
    let page = open_lesson(&site.address, "index", Screen::DESKTOP);
    page.wait_for_text("[data-tour=tour] .primary", "Start here");

    // This is how a page that the Back button restores finds the storage.
    let come_back = "localStorage.setItem(arguments[0], arguments[1]);
        dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }))";
    let essays = r#"["tour", "who-keeps-my-logs", "how-gossip-spreads", "what-can-i-lose"]"#;
    for (key, stored, next) in [
        ("ringside-read", r#"["tour", "how-gossip-spreads"]"#, "[data-lesson=who-keeps-my-logs]"),
        ("ringside-read", essays, "[data-drill]"),
        (
            "ringside-drills",
            include_str!("../../stored/688dd13/drill-progress.txt"),
            "[data-tour=your-cluster]",
        ),
    ] {
        page.eval(come_back, &[json!(key), json!(stored)]);
        page.wait_for_text(&format!("{next} .primary"), "Continue");
    }
    assert_eq!(page.count(".path .primary, .path-finished:not([hidden])"), 1);
    page.assert_console_is_clean();
}

#[test]
fn a_link_to_the_end_of_an_essay_does_not_mark_it_as_read() {
    let site = Site::start();
    let page = open_lesson(&site.address, "why-is-my-query-slow", Screen::DESKTOP);
    page.wait_for_explainer("#reading");
    let is_read_after_two_frames =
        "return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))
        .then(() => (localStorage.getItem('ringside-read') ?? '').includes('slow'))";

    page.click("main > header a[href='#errors']:not(nav *)");
    assert_eq!(page.eval(is_read_after_two_frames, &[]), false);

    for step in ["yours", "ingesters", "workers", "reading"] {
        scroll_to_step(&page, step);
        page.eval(is_read_after_two_frames, &[]);
    }
    page.wait_until("every step was seen", |page| page.eval(is_read_after_two_frames, &[]) == true);
}

#[test]
fn the_table_of_failing_streams_does_not_widen_a_phones_page() {
    let site = Site::start();
    let page = open_lesson(&site.address, "who-keeps-my-logs", Screen::PHONE);
    let script =
        "document.querySelector('.losses-table').open = true; return document.documentElement.scrollWidth";

    assert_eq!(page.eval(script, &[]), Screen::PHONE.width);
}

#[test]
fn the_figures_about_limits_follow_their_controls_and_answer_a_guess() {
    let site = Site::start();
    let page = open_lesson(&site.address, "why-do-i-get-429", Screen::PHONE);
    page.wait_for_explainer("#streams");
    page.eval("document.querySelector('#streams [name=users]').focus()", &[]);
    page.press("End");
    page.wait_for_text("#streams figcaption", "all new streams are refused");

    page.click("#streams .predict label:last-of-type");
    page.click("#streams .predict button");
    page.wait_for_text("#streams .predict [role=status]", "You were right.");
    // The answer scrolls the figure into view smoothly, and a click during that scroll would miss its control.
    let has_arrived = "const previous = window.previousScrollY; window.previousScrollY = scrollY;
        const { top, bottom } = document.querySelector('#streams .explainer-picture').getBoundingClientRect();
        return previous === scrollY && top > -1 && bottom < innerHeight + 1";
    page.wait_until("the figure is in view", |page| page.eval(has_arrived, &[]) == true);

    page.click("#metadata [value=moved]");
    page.wait_for_text("#metadata figcaption", "still hold every place");
    page.click("#rate [value=spread]");
    page.wait_for_text("#rate figcaption", "All 36 pushes are accepted.");
    assert_no_violation(&page, "the page on limits");
    page.assert_console_is_clean();
}

#[test]
fn a_wrong_prediction_by_keyboard_is_explained_and_the_essay_is_marked_as_read() {
    let site = Site::start();
    let page = open_lesson(&site.address, "how-gossip-spreads", Screen::DESKTOP);
    page.wait_for_explainer("#forget");
    // The question starts from the state in the text, whatever the reader has done to the figure.
    page.click("#forget [name=state][value=dead]");
    page.eval("document.querySelector('.predict input').focus()", &[]);
    page.press("Space");
    page.press("Enter");
    page.wait_for_text(".predict .right", "ACTIVE as before");
    page.wait_for_text(".predict .chosen + .reason", "Nothing bans it");
    assert_eq!(page.eval("return document.activeElement.role", &[]), "status");
    assert_no_violation(&page, "an answered question");
    scroll_to_step(&page, "the-first-pod");
    page.wait_until("the end was read", |page| {
        page.eval("return (localStorage.getItem('ringside-read') ?? '').includes('gossip')", &[]) == true
    });
    page.eval("location.href = new URL('index.html', location.href)", &[]);
    page.wait_for_text(".path .read", "How do they agree?");
    page.assert_console_is_clean();
}

#[test]
fn the_share_of_failing_streams_follows_the_size_of_the_cluster() {
    let site = Site::start();
    let page = open_lesson(&site.address, "who-keeps-my-logs", Screen::PHONE);
    let slide_script = "const slider = document.querySelector('.losses [name=ingesters]'); slider.value = 10;
        slider.dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(slide_script, &[]);
    page.wait_for_text(".losses [role=status]", "6.67");
}

#[test]
fn the_essays_figures_follow_their_controls_and_answer_a_guess() {
    let page =
        Page::open(&format!("{}learn/who-keeps-my-logs.html", serve_as_static_host("/a/b")), Screen::DESKTOP);
    page.wait_until("the figures run", |page| page.count("#a-ring figcaption[aria-live=off]") == 1);
    assert_eq!(page.count(".explainer :disabled"), 0);
    scroll_to_step(&page, "one-more-ingester");
    page.eval("document.querySelector('#one-more-ingester [name=ingesters]').focus()", &[]);
    page.press("ArrowLeft");
    page.wait_for_text("#one-more-ingester figcaption", "From 5 to 4 ingesters");
    page.click("#one-more-ingester .predict label:last-of-type");
    page.click("#one-more-ingester .predict button");
    page.wait_for_text("#one-more-ingester .predict [role=status]", "You were right.");
    page.wait_for_text("#one-more-ingester figcaption", "From 5 to 6 ingesters");
    scroll_to_step(&page, "a-ring");
    page.wait_for_text("#a-ring figcaption", "next to 0");
    page.click("#an-ingester-dies [name=dead][value='5']");
    page.wait_for_text("#an-ingester-dies figcaption.bad", "its push fails");
    page.wait_for_text("#why-two-deaths-are-too-many figcaption.bad", "is only on");
    page.click("#why-two-deaths-are-too-many [name=dead][value='1']");
    page.wait_for_text("#why-two-deaths-are-too-many figcaption", "the answer is complete");
    page.assert_console_is_clean();
}

#[test]
fn the_readers_labels_carry_through_the_essay_unless_they_are_invalid() {
    let site = Site::start();
    let page = Page::open(&format!("{}learn/who-keeps-my-logs.html", site.address), Screen::PHONE);
    page.wait_until("the figures run", |page| page.count("#zones figcaption[aria-live=off]") == 1);
    let (field, labels) = ("#divide-by-the-number-of-ingesters [name=labels]", "{app=\"<api>\"}");
    page.fill(field, labels);
    page.fill(field, "{app=");
    page.wait_for_text("#divide-by-the-number-of-ingesters .error", "Write labels like");
    for place in ["#a-ring p code", "#from-labels-to-ingesters svg", "#three-copies svg"] {
        page.wait_for_text(place, labels);
    }
    assert_eq!(page.count("figcaption[aria-live=polite]"), 1, "one caption is announced");
    page.assert_console_is_clean();
}

#[test]
fn lesson_shows_its_answers_and_static_diagrams_without_scripts() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": true }));
    page.navigate("learn/who-keeps-my-logs.html");
    page.wait_for_text(".answer", "Show the answer");
    let visibility_script = "return [...document.querySelectorAll('ringside-figure > svg, #tokens svg, #zones svg')].filter(one => one.checkVisibility()).length";
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": false }));
    assert_eq!(page.eval(visibility_script, &[]), 3);
}

#[test]
fn lessons_and_error_pages_are_small_before_their_figures_load() {
    let site = Site::start();
    for page in [
        "learn/failed-to-fast-join.html",
        "learn/runbooks.html",
        "learn/why-is-my-query-slow.html",
        "learn/who-uses-which-ring.html",
        "learn/who-keeps-my-logs.html",
        "learn/messages.html",
        "errors/empty-ring.html",
    ] {
        let html = fetch_text(&format!("{}{page}", site.address));
        let linked = html.split('"').filter_map(|part| part.strip_prefix("../"));
        let mut pending: Vec<_> = linked
            .filter(|file| file.ends_with(".css") || file.ends_with(".js"))
            .map(str::to_owned)
            .collect();
        let mut files = BTreeSet::from([page.to_owned()]);
        while let Some(file) = pending.pop() {
            let text = fetch_text(&format!("{}{file}", site.address));
            let imports = text
                .lines()
                .filter(|line| line.starts_with("import "))
                .filter_map(|line| line.split('"').nth(1));
            pending.extend(imports.map(|import| import.trim_start_matches("./").to_owned()));
            files.insert(file);
        }
        let total_bytes: u32 = files.iter().map(|file| site.transfer_size(file, "gzip")).sum();
        assert!((5_000..70_000).contains(&total_bytes), "{page}: {total_bytes}");
    }
}

#[test]
fn examples_and_rule_files_have_the_address_of_the_site() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("learn/alerts.html");
    page.wait_until("the rule files are rewritten", |page| page.count("a[download][href^=blob]") == 3);
    for path in ["learn/about.html", "manual/embedding.html"] {
        page.navigate(path);
        page.wait_for_text("code.language-html", &format!("{}ringside.js", site.address));
    }
    page.navigate("manual/examples.html");
    let origin = page.eval("return location.origin", &[]);
    page.wait_for_text("main", &format!("Access-Control-Allow-Origin {}", origin.as_str().unwrap()));
    page.assert_console_is_clean();
}

/// Other sites embed a figure by its name, which depends on the figures before it.
#[test]
fn every_released_figure_keeps_its_name() {
    const FIGURES: [(&str, &str); 7] = [
        (
            "failed-to-fast-join",
            "intro story finding-the-others the-first-pod all-at-once when-it-is-real fixed-and-still-apart \
             different-answers the-other-pods",
        ),
        (
            "who-keeps-my-logs",
            "capacity hash modulo bend walk growth shares many-tokens from-labels-to-ingesters three-copies zones \
             pushes queries lines how-everybody-knows",
        ),
        ("how-gossip-spreads", "lists forget wave probe clocks first-pod"),
        ("what-can-i-lose", "memory wal hole rollout index filesystem"),
        ("why-do-i-get-429", "cardinality metadata rate"),
        ("is-my-ring-healthy", "pods"),
        ("who-uses-which-ring", "pods rings where-the-ring-lives"),
    ];

    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let script = "return import(new URL('../figure-links.js', location.href))
        .then(({ figures }) => arguments[0].split(' ').filter((name) => !figures.has(name)))";
    for (lesson, names) in FIGURES {
        page.navigate(&format!("learn/{lesson}.html"));
        assert_eq!(page.eval(script, &[json!(names)]), json!([]), "{lesson}");
    }
}

#[test]
fn a_released_figure_that_has_moved_still_opens_at_its_old_address() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (lesson, name, setting) in [
        ("what-can-i-lose", "quorum", "idea=quorum"),
        ("restarting-a-pod", "only-pod", "idea=only-pod"),
        ("restarting-a-pod", "story", "show=steps"),
        ("restarting-a-pod", "a-pod-that-crashes", "do=lose"),
        ("restarting-a-pod", "same-name-new-tokens", "show=tokens"),
        ("restarting-a-pod", "a-stop-that-never-ends", "show=flush"),
        ("restarting-a-pod", "pace", "idea=pace"),
        ("restarting-a-pod", "zone-rollouts", "idea=zone-rollouts"),
        ("restarting-a-pod", "scale-down", "idea=scale-down"),
    ] {
        page.navigate(&format!("learn/{lesson}.html?figure={name}"));
        page.wait_until(name, |page| {
            page.count(&format!(".figure-alone main > [data-settings*='{setting}']")) == 1
        });
    }
}
