//! Tests the generated pages as a whole.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use ringside_drill::LessonLink;
use ringside_engine::sim::experiment::catalog;

use ringside_cluster::command::{Environment, Runtime};
use ringside_doctor::runbook::Runbook;

use super::*;

const HOME_HTML: &str = include_str!("../../../../../index.html");

fn layouts() -> [PageLayout; 3] {
    [Section::Learn, Section::Errors, Section::Manual]
        .map(|section| PageLayout::from_index("", &SiteAddresses::default(), section))
}

const PRIVATE_TEXT: &str = "made-up-private-key";

/// Copies the site's sources, and leaves a user's own files in each folder.
fn write_used_working_copy(copy: &Path) {
    let root = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."));
    for folder in ["content", "docs", "examples"] {
        for file in pack::list_files(&root.join(folder)).unwrap() {
            let path = copy.join(file.strip_prefix(root).unwrap());
            pack::write(&path, pack::read_bytes(&file).unwrap()).unwrap();
            pack::write(&path.with_file_name(".DS_Store"), b"\0\xff").unwrap();
            for name in [".env", "secrets.yaml", "9-notes.md", "keys.json", "own/compose.yaml"] {
                pack::write(&path.with_file_name(name), PRIVATE_TEXT).unwrap();
            }
        }
    }
}

static SITE: LazyLock<(Content, Vec<OutputFile>)> = LazyLock::new(|| {
    let layouts = layouts();
    let copy = std::env::temp_dir().join(format!("ringside-sources-{}", std::process::id()));
    write_used_working_copy(&copy);
    let content = Content::build(&copy.join("content"), &layouts[0]);
    std::fs::remove_dir_all(copy).unwrap();

    let content = content.unwrap();
    let mut files = content.output_files(&layouts);
    files.extend(moved::pages(&layouts));
    files.push(OutputFile { path: "index.html".into(), content: layouts[0].complete_home_page(HOME_HTML) });
    (content, files)
});

/// Returns every substring of `text` that lies between `from` and a double quote.
fn values_after<'t>(text: &'t str, from: &str) -> Vec<&'t str> {
    text.split(from).skip(1).filter_map(|rest| Some(rest.split_once('"')?.0)).collect()
}

fn page(path: &str) -> &'static str {
    &SITE.1.iter().find(|file| file.path == path).unwrap().content
}

/// Every file, and every anchor in one.
fn targets() -> BTreeSet<String> {
    let anchors_of = |file: &'static OutputFile| {
        values_after(&file.content, " id=\"")
            .into_iter()
            .map(|id| format!("{}#{id}", file.path))
            .chain([file.path.clone()])
    };
    SITE.1.iter().flat_map(anchors_of).collect()
}

/// The path from the site's root of a link on the page at `path`.
fn resolve(path: &str, link: &str) -> String {
    match (link.strip_prefix("../"), path.rsplit_once('/')) {
        (Some(from_root), _) => from_root.to_owned(),
        (None, Some(_)) if link.starts_with('#') => format!("{path}{link}"),
        (None, Some((folder, _))) if !link.contains("://") => format!("{folder}/{link}"),
        (None, _) => link.to_owned(),
    }
}

#[test]
fn a_users_own_files_are_not_published() {
    for OutputFile { path, content } in &SITE.1 {
        assert!(!content.contains(PRIVATE_TEXT) && !path.contains(".DS_Store"), "{path}");
    }
}

#[test]
fn every_link_to_a_lesson_an_error_or_a_scenario_resolves() {
    let targets = targets();
    for OutputFile { path, content } in SITE.1.iter().filter(|file| file.path.ends_with(".html")) {
        let links = values_after(content, " href=\"").into_iter().chain(values_after(content, " src=\""));
        // An example of HTML has a placeholder for the site's address.
        for link in links.map(|link| resolve(path, link)) {
            let is_generated_here =
                ["learn/", "errors/", "manual/"].iter().any(|folder| link.starts_with(folder));
            assert!(!is_generated_here || targets.contains(&link), "{path}: there is no {link}");
        }
        for scenario in values_after(content, "simulate?scenario=") {
            assert!(catalog::find(scenario.split('&').next().unwrap()).is_some(), "{path}: {scenario}");
        }
    }
    for (address, _) in search::search_titles() {
        assert!(targets.contains(address), "the search has a title for {address}");
    }
    for page in ringside_config::SitePage::ALL {
        assert!(targets.contains(page.address()), "a finding links to {page:?}");
    }
    for LessonLink { address, .. } in LessonLink::ALL {
        assert!(targets.contains(&format!("learn/{address}")), "a drill links to {address}");
    }
}

#[test]
fn released_addresses_keep_working() {
    let targets = targets();
    let released = include_str!("released-addresses.txt");
    let missing: Vec<_> = released.lines().filter(|line| !targets.contains(*line)).collect();
    assert_eq!(missing, [""; 0]);
}

#[test]
fn every_error_page_has_its_runbook_for_each_platform() {
    for (runbook, path) in Runbook::all().iter().map(|it| (it, errors::address_of(it.name))) {
        let content = page(&resolve("learn/index.html", &path));
        let platforms: Vec<_> = content.split("class=\"platform-steps\"").skip(1).collect();
        assert_eq!(platforms.len(), 3, "{path}");

        for (html, runtime) in
            platforms.into_iter().zip([Runtime::Kubernetes, Runtime::Docker, Runtime::Systemd])
        {
            let steps = runbook.steps(&Environment::from(runtime).into());
            let cards = html.split_once("</ol>").unwrap().0;
            let titles =
                cards.split("<h3>").skip(1).map(|rest| rest.split_once("</h3>").unwrap().0.to_owned());

            assert!(titles.eq(steps.cards.iter().map(|card| errors::prose::inline(&card.title).0)), "{path}");
            assert!(cards.contains("step-command") || runtime != Runtime::Kubernetes, "{path}");
        }
        assert!(!content.contains("{=") && !content.contains(">run:"), "{path}");
    }
}

#[test]
fn the_right_answer_is_often_first_often_last_and_often_between() {
    let choices: Vec<_> = SITE.0.lessons.iter().flat_map(|lesson| &lesson.right_choices).collect();
    let first_count = choices.iter().filter(|(index, _)| *index == 0).count();
    let last_count = choices.iter().filter(|(index, count)| index + 1 == *count).count();
    for count in [first_count, last_count, choices.len() - first_count - last_count] {
        assert!((choices.len() / 5..=choices.len() / 2).contains(&count), "{choices:?}");
    }
}

#[test]
fn no_page_links_to_a_lesson_that_has_moved() {
    for moved in moved::pages(&layouts()) {
        for OutputFile { path, content } in SITE.1.iter().filter(|file| file.path != moved.path) {
            let mut links = values_after(content, " href=\"").into_iter();
            assert!(
                !links.any(|link| resolve(path, link).starts_with(&moved.path)),
                "{path}: {}",
                moved.path
            );
        }
    }
}

#[test]
fn the_search_has_every_step_of_every_lesson() {
    let index = search::build_index(SITE.1.iter(), &[], &SITE.0.gallery);
    for path in SITE.0.lessons.iter().map(|lesson| format!("learn/{}", lesson.file_name())) {
        let steps = values_after(page(&path), "class=\"lesson-step\" id=\"");
        assert!(!steps.is_empty(), "{path}");
        for step in steps {
            assert!(index.contains(&format!("{path}#{step}\"")), "{path}#{step}");
        }
    }
}

#[test]
fn the_preview_of_an_error_page_says_what_the_message_means() {
    let index = search::build_index(SITE.1.iter(), &[], &SITE.0.gallery);
    let items: Vec<[String; 6]> = serde_json::from_str(&index).unwrap();
    let preview_of = |page: &str| {
        let [_, _, _, text, ..] = items.iter().find(|[_, address, ..]| address.ends_with(page)).unwrap();
        text.lines().next().unwrap()
    };
    assert_eq!(
        preview_of("errors/empty-ring.html").replace('’', "'"),
        "This process doesn't know of any ingesters, so its pushes and queries fail."
    );
}

#[test]
fn the_search_has_each_event_that_can_happen_to_an_example() {
    let page = crate::survives::build_page(&layouts()[0], &EXAMPLES[0]).unwrap();
    let items = search::row_items(&EXAMPLES[0], &page);

    assert_eq!(items.len(), page.matches("<a class=\"cells plays\"").count());
    assert_eq!(items[0][1], "../whatif/survives.html#event-0");
}

#[test]
fn the_sitemap_lists_only_pages() {
    let xml = render_sitemap(
        "https://x.example/",
        ["learn/a.html", "learn/a-1.svg"].map(str::to_owned).into_iter(),
    );
    assert!(xml.contains("<loc>https://x.example/learn/a.html</loc>") && !xml.contains("svg"), "{xml}");
}

#[test]
fn no_page_has_a_placeholder_for_the_site_or_its_source() {
    for OutputFile { path, content } in &SITE.1 {
        for placeholder in [
            "SITE/",
            "OWNER/",
            "REPOSITORY/",
            " REPOSITORY ",
            "{=",
            "://ringside.example",
            "registry.example",
        ] {
            assert!(!content.contains(placeholder), "{path}: {placeholder}");
        }
    }
}

#[test]
fn each_essay_of_the_path_has_its_title_and_leads_to_the_next_part() {
    for (part, next) in path::PATH.iter().zip(&path::PATH[1..]) {
        let Some(name) = part.lesson() else { continue };
        let html = page(&format!("learn/{name}.html"));

        assert!(html.contains(&format!("<h1>{}</h1>", part.title)), "{name}");
        assert_eq!(values_after(html, "rel=\"next\" href=\""), [next.address().replace('&', "&amp;")]);
    }
}

#[test]
fn the_essays_of_the_path_define_each_term_once() {
    let mut terms = BTreeSet::new();
    for name in path::PATH.iter().filter_map(path::Part::lesson) {
        let (_, html) = page(&format!("learn/{name}.html")).split_once("<main").unwrap();
        let (html, _) = html.split_once("<footer").unwrap();
        for term in html.split("<strong>").skip(1).filter_map(|rest| Some(rest.split_once("</strong>")?.0)) {
            assert!(terms.insert(term.to_lowercase().trim_end_matches('s').to_owned()), "{name}: {term}");
        }
    }
    assert!(terms.contains("ingester"));
}

#[test]
fn no_forwarding_link_leads_to_another_one() {
    for OutputFile { path, content } in &SITE.1 {
        for link in values_after(content, " href=\"").into_iter().map(|link| resolve(path, link)) {
            let Some((file, anchor)) = link.split_once('#').filter(|(file, _)| file.starts_with("learn/"))
            else {
                continue;
            };
            assert!(!page(file).contains(&format!("id=\"{anchor}\" data-moved")), "{path}: {link}");
        }
    }
}

#[test]
fn learn_lists_every_lesson_once_and_only_those_of_the_path_have_a_next_one() {
    let listed = values_after(page("learn/index.html"), "data-lesson=\"");
    assert_eq!(listed.len(), SITE.0.lessons.len());

    for Lesson { name, .. } in &SITE.0.lessons {
        let has_next = page(&format!("learn/{name}.html")).contains("rel=\"next\"");

        assert!(listed.contains(&name.as_str()), "{name}");
        assert_eq!(has_next, path::position_of(name).is_some(), "{name}");
    }
}

#[test]
fn the_runs_behind_the_symptoms_fit_their_advice() {
    for (symptom, fate) in [
        ("all-logs-are-gone", "lost"),
        ("each-restart-loses-logs", "lost"),
        ("a-gap-during-an-outage", "refused"),
        ("one-ingester-died", "safe"),
        ("queries-fail-after-a-crash", "safe"),
        ("a-gap-after-forget", "hidden"),
        ("a-gap-after-a-flush", "hidden"),
        ("two-disks-were-lost", "hidden"),
        ("three-disks-were-lost", "lost"),
    ] {
        let (_, row) = page("learn/missing-logs.html").split_once(&format!(" id=\"{symptom}\"")).unwrap();
        assert_eq!(values_after(row, "<b data-fate=\"")[0], fate, "{symptom}");
    }
}

#[test]
fn every_symptom_has_one_check_and_its_own_place_in_the_search() {
    let index = search::build_index(SITE.1.iter(), &[], &SITE.0.gallery);
    let items: Vec<[String; 6]> = serde_json::from_str(&index).unwrap();
    let symptoms = values_after(page("learn/missing-logs.html"), "class=\"symptom\" id=\"");
    assert!(!symptoms.is_empty());

    for symptom in symptoms {
        let address = format!("../learn/missing-logs.html#{symptom}");
        let [_, _, _, text, ..] = items.iter().find(|item| item[1] == address).unwrap();
        assert_eq!(text.matches("\nCheck: ").count(), 1, "{symptom}");
        assert!(text.lines().next().unwrap().ends_with('.'), "the preview is the cause: {text}");
    }
}

#[test]
fn each_example_says_what_it_survives() {
    let cards = page("learn/who-uses-which-ring.html").split("class=\"example\"").skip(1);
    let headlines: Vec<_> =
        cards.filter_map(|card| Some(card.split_once("<strong>")?.1.split_once('<')?.0)).collect();
    assert_eq!(
        headlines,
        [
            "Stored logs survive a restart, but not a lost disk.",
            "A lost machine takes recent logs with it.",
            "You can lose one pod, but not two.",
        ]
    );
}
