use std::collections::BTreeSet;

use ringside_engine::base::prng::Prng;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::described::{to_query_string, write_lines};
use ringside_simulator::setup::tab_cluster::TabCluster;
use ringside_testing::sweep;
use serde_json::{Value, json};

use super::{apply, text};
use crate::cluster::carry::{decode, encode};
use crate::cluster::examples::EXAMPLES;
use crate::compare::comparison_query;
use crate::survives::table::QueryTable;
use crate::{QUESTIONS, WhatIfQuery, respond};

const VALUES: &str = include_str!("../../../../../examples/simple-scalable/values.yaml");
const ZONES: &str = include_str!("../../../../../tests/fixtures/tab/zones.yaml");
const ONE_POD: &str = include_str!("../../../../../tests/fixtures/clusters/one-pod.yaml");
const ONE_CONTAINER: &str = include_str!("../../../../../tests/fixtures/tab/one-container.yaml");

/// A browser tab: its page's state, with what `public/scripts/file-box.js` keeps in the storage.
#[derive(Default, Clone)]
struct Tab(Value);

fn without_version() -> String {
    VALUES.replace("# helm.sh/chart: loki-6.55.0", "")
}

impl Tab {
    fn with_files(values: &str) -> Self {
        let mut tab = Self::default();
        tab.open("survives", "").drop_file(values);
        tab
    }

    fn send(&mut self, edit: Value) -> &mut Self {
        let mut next = apply(&self.0, &[edit]).unwrap();
        if next.get("tab").is_none() {
            next["tab"] = self.0["tab"].take();
        }
        self.0 = next;
        self
    }

    fn open(&mut self, name: &str, link: &str) -> &mut Self {
        let settings = WhatIfQuery::new(name).unwrap().to_query_string();
        let [cluster, outline, tab] = ["cluster", "outline", "tab"].map(|key| self.0[key].clone());
        self.0 =
            json!({ "name": name, "settings": settings, "cluster": cluster, "outline": outline, "tab": tab });
        self.send(json!({ "open": link }))
    }

    fn address(&self) -> (String, String) {
        let mark = if self.0["isAside"] == true { "&example=" } else { "" };
        (self.get("name").to_owned(), format!("{}{mark}", self.get("settings")))
    }

    fn reload(&mut self) -> &mut Self {
        let (name, link) = self.address();
        self.open(&name, &link)
    }

    fn drop_file(&mut self, values: &str) -> &mut Self {
        self.send(json!({ "change": { "add": [{ "name": "values.yaml", "text": values }] } }))
    }

    fn set(&mut self, name: &str, value: &str) -> &mut Self {
        self.send(json!({ "name": name, "value": value }))
    }

    fn answer(&mut self, name: &str, value: &str) -> &mut Self {
        self.send(json!({ "answer": name, "value": value }))
    }

    fn undo(&mut self) -> &mut Self {
        self.send(json!({ "undo": true }))
    }

    fn get(&self, key: &str) -> &str {
        text(&self.0[key])
    }

    fn part(&self, id: &str) -> &str {
        text(&self.0["strip"][id])
    }

    fn cluster(&self) -> TabCluster {
        TabCluster::parse(self.get("cluster"))
    }

    /// The response of the page's other worker.
    fn ask(&self, mut request: Value) -> Value {
        request["name"] = self.0["name"].clone();
        request["settings"] = json!(decode(self.get("settings")));
        request["files"] = self.0["files"].clone();
        serde_json::from_str(&respond(&request.to_string())).unwrap()
    }
}

#[track_caller]
fn assert_has(text: &str, expected: &str) {
    assert!(text.contains(expected), "{text}");
}

#[track_caller]
fn assert_shows_files(tab: &Tab) {
    assert_eq!((tab.get("whose"), tab.part("trial")), ("files", ""), "{:?}", tab.address());
}

fn link_to_table_after_second_gateway(tab: &mut Tab) -> String {
    let table = WhatIfQuery::from_link(&format!("survives.html?{}", tab.get("settings"))).unwrap();
    let steps = format!("{}&after_gateway=2", comparison_query(&table));
    let answer = tab.open("compare", &steps).ask(json!({}));
    assert_shows_files(tab);

    let (_, link) = text(&answer["html"]["trade"]).split_once("survives.html?").unwrap();
    link.split('"').next().unwrap().replace("&amp;", "&")
}

#[test]
fn the_table_after_a_change_is_a_trial_on_every_page_until_it_is_undone() {
    let mut tab = Tab::with_files(VALUES);
    let files = tab.0["settings"].clone();
    let link = link_to_table_after_second_gateway(&mut tab);

    assert_has(tab.open("survives", &link).reload().part("trial"), "2 gateway pods instead of 1");
    for name in ["compare", "restart", "lose-a-zone", "survives"] {
        assert_has(tab.open(name, "").reload().part("trial"), "2 gateway pods instead of 1");
    }
    assert_eq!(tab.undo().reload().0["settings"], files);
    assert_shows_files(&tab);
}

#[test]
fn another_tab_names_a_linked_trial_and_can_undo_it() {
    let mut tab = Tab::with_files(VALUES);
    let files = tab.0["settings"].clone();
    let (name, link) = tab.set("volumes", "off").set("ingesters", "5").address();

    for mut other in [Tab::default(), Tab::with_files(ONE_POD)] {
        let own = other.cluster().own_facts();
        assert_has(other.open(&name, &link).part("trial"), "5 ingesters instead of 3 and no volumes");
        assert_eq!(other.get("whose"), "link");
        assert_eq!(other.undo().0["settings"], files);
        assert_eq!(other.cluster().own_facts(), own);
    }
}

#[test]
fn a_link_that_only_differs_in_a_setting_that_the_strip_lacks_is_not_the_readers_cluster() {
    for change in ["gateway=2", "read=5", "grace_period=10", "pinned=on", "num_tokens=16"] {
        let mut tab = Tab::with_files(VALUES);
        let link = format!("{}&{change}", tab.get("settings"));

        for name in ["survives", "compare"] {
            assert_has(tab.open(name, &link).part("trial"), "not the cluster in your files");
            assert_shows_files(tab.send(json!({ "own": true })));
        }
    }
}

#[test]
fn the_zone_page_gives_a_cluster_without_zones_no_zone_awareness_and_no_zones() {
    let mut tab = Tab::with_files(&VALUES.replace("replicas: 3", "replicas: 4"));
    let files = tab.0["settings"].clone();

    tab.open("lose-a-zone", "").reload().set("zones", "4").reload();
    assert_has(text(&tab.ask(json!({}))["headline"]), "without zone awareness");
    assert_has(tab.part("fact-cluster"), "assumed");
    assert_has(tab.get("carried"), "Loki knows no zones");
    assert_eq!(tab.clone().open("survives", "").0["settings"], files);

    assert_has(tab.set("zone_awareness", "on").reload().part("trial"), "4 zones");
    assert_has(tab.clone().open("survives", "").part("fact-mode"), "you changed it");
    assert_shows_files(tab.set("zone_awareness", "off"));
}

#[test]
fn three_pods_only_survive_a_zone_if_they_happen_to_be_spread() {
    let mut tab = Tab::with_files(VALUES);
    tab.open("lose-a-zone", "");

    assert_has(text(&tab.ask(json!({}))["headline"]), "Only if the ingesters run in 3 different zones: ");
    assert!(!tab.get("carried").contains("By default: 3 zones"), "{}", tab.get("carried"));
}

#[test]
fn what_a_question_assumes_in_place_of_the_files_stays_on_its_page() {
    let large = VALUES.replace("replicas: 3", "replicas: 40");
    for values in [&*large, &without_version(), ZONES, ONE_POD, ONE_CONTAINER] {
        let mut tab = Tab::with_files(values);
        for question in
            QUESTIONS.into_iter().filter(|it| it.knobs.iter().any(|knob| knob.name == "ingesters"))
        {
            assert_shows_files(tab.open(question.name, "").reload());
            assert_shows_files(tab.open("survives", ""));
        }
    }
}

#[test]
fn the_links_of_a_tour_and_of_a_recommendation_lead_back_to_the_readers_cluster() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures/clusters");
    let mut strangers = Vec::new();
    let paths = BTreeSet::from_iter(std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()));
    for path in sweep::one_in(8, paths) {
        let tab = Tab::with_files(&std::fs::read_to_string(&path).unwrap());
        let query = WhatIfQuery::from_link(&format!("survives.html?{}", tab.get("settings")));
        let Some(query) =
            query.ok().filter(|it| tab.get("whose") == "files" && it.cluster.stopped_by.is_none())
        else {
            continue;
        };

        let table = QueryTable::new(&query);
        for variant in &table.variants {
            let lines = write_lines(&String::from(variant.cluster.clone()), None).unwrap();
            let assumed = variant.setting.map(|name| table.query.with(&[(name, &variant.value(name))]));
            let links = [
                ("survives", to_query_string(&FigureBlock::parse(&lines).unwrap()).unwrap()),
                ("compare", comparison_query(assumed.as_ref().unwrap_or(&table.query))),
            ];
            for (name, link) in links {
                if !tab.clone().open(name, &link).part("trial").is_empty() {
                    strangers.push(format!(
                        "{}: {name}.html?{link} isn’t {}",
                        path.display(),
                        tab.get("settings")
                    ));
                }
            }
        }
    }
    assert!(strangers.is_empty(), "{strangers:#?}");
}

#[test]
fn an_example_in_a_link_is_not_the_readers_cluster_even_after_an_edit_and_a_reload() {
    for (name, link) in
        [("lose-ingesters", "lost=1"), ("compare", "after_zones=3"), ("restart", "example=&ingesters=4")]
    {
        let mut tab = Tab::with_files(VALUES);
        tab.open(name, link).reload().set("ingesters", "7").reload();

        assert_has(tab.part("trial"), "not the cluster in your files");
        assert_eq!(tab.0["files"], Value::Null);
        assert_shows_files(tab.open("survives", ""));
    }
}

#[test]
fn answers_outlast_undo_an_older_link_and_an_edit_of_the_files() {
    let mut tab = Tab::with_files(&without_version());
    let (name, older_link) = tab.address();
    tab.set("ingesters", "5").answer("chart_version", "6.30.1");
    assert_has(tab.part("trial"), "5 ingesters");
    let answered = tab.undo().0["settings"].clone();

    assert_eq!(tab.open(&name, &older_link).0["settings"], answered);
    assert_shows_files(&tab);
    tab.drop_file(&format!("{}gateway:\n  replicas: 2\n", without_version()));
    assert_has(tab.get("carried"), "Read as values of chart 6.30.1");
    assert_has(tab.get("carried"), "You answered earlier");
    assert_eq!(tab.0["tab"]["chart"], "loki-6.30.1");
}

#[test]
fn an_answer_passes_to_no_other_cluster_and_overrules_no_file() {
    let other_version = VALUES.replace("6.55.0", "6.40.0");
    for values in [ONE_POD, &other_version] {
        let mut tab = Tab::with_files(&without_version());
        tab.answer("chart_version", "6.30.1").answer("flush_on_shutdown", "on").drop_file(values);

        assert_eq!(tab.0["settings"], Tab::with_files(values).0["settings"]);
    }
}

#[test]
fn an_answer_about_a_setting_is_part_of_the_readers_cluster() {
    let mut tab = Tab::with_files(&without_version());
    tab.answer("flush_on_shutdown", "on").undo().drop_file(&without_version()).reload();

    assert_shows_files(&tab);
    assert_has(tab.part("fact-flush_on_shutdown"), "On</strong><small class=\"solid\">your answer");
}

#[test]
fn a_value_that_a_question_refuses_makes_no_other_cluster_after_a_reload() {
    let mut tab = Tab::with_files(ONE_POD);
    tab.open("store", "").set("ingesters", "40").reload();

    assert_eq!(tab.get("whose"), "files");
    assert!(tab.get("settings").contains("ingesters=40"));
    assert_shows_files(tab.open("survives", ""));
}

#[test]
fn a_link_can_only_mark_a_trial_with_values_of_settings() {
    for mark in ["was_gateway=%3Cb%3E", "was_secret=1", "was_facts=%3Cb%3E"] {
        assert!(WhatIfQuery::from_link(&format!("survives.html?{mark}")).is_err(), "{mark}");
    }
}

#[test]
fn after_any_walk_through_the_pages_the_trial_is_named_and_undo_leads_to_the_files() {
    const EDITS: [(&str, &[&str]); 7] = [
        ("ingesters", &["1", "3", "6", "40"]),
        ("zones", &["0", "3"]),
        ("zone_awareness", &["on", "off"]),
        ("replication_factor", &["1", "3"]),
        ("volumes", &["on", "off"]),
        ("storage", &["object-store", "filesystem"]),
        ("heartbeat_timeout", &["60", "300"]),
    ];
    let questions: Vec<_> = QUESTIONS.into_iter().collect();

    for seed in sweep::seeds(5, 200) {
        let mut prng = Prng::stream(1, "trials", seed);
        let values =
            [VALUES, &without_version(), ZONES, ONE_POD, ONE_CONTAINER][seed as usize % 5].to_owned();
        let mut tab = Tab::with_files(&values);
        let (files, own) = (tab.0["settings"].clone(), tab.cluster().facts());
        let mut history = vec![tab.address()];

        for _ in 0..30 {
            let (name, choices) = EDITS[prng.index(EDITS.len())];
            let (earlier_page, earlier_link) = history[prng.index(history.len())].clone();
            let trial = tab.cluster().mark_trial();
            match prng.index(8) {
                0 | 1 => tab.open(questions[prng.index(questions.len())].name, ""),
                2 => tab.open(&earlier_page, &earlier_link),
                3 => {
                    assert_eq!(encode(&tab.reload().cluster().mark_trial()), encode(&trial), "{history:#?}");
                    &tab
                }
                4 => tab.undo(),
                _ if decode(tab.get("settings")).contains_key(name) => {
                    tab.set(name, choices[prng.index(choices.len())])
                }
                _ => continue,
            };
            history.push(tab.address());

            let cluster = tab.cluster();
            assert_eq!(cluster.own_facts().as_ref(), Some(&own), "{history:#?}");
            if tab.get("settings").contains("ingesters=") {
                assert_eq!(tab.get("whose"), "files", "{history:#?}");
                assert_eq!(tab.part("trial").is_empty(), cluster.facts() == own, "{history:#?}");
            }
        }
        tab.open("compare", EXAMPLES[3].settings).send(json!({ "own": true }));
        assert_eq!(tab.open("survives", "").0["settings"], files, "{history:#?}");
    }
}
