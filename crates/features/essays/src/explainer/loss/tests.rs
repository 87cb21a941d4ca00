use ringside_engine::sim::Command;
use serde_json::json;

use super::rollouts::{Stop, schedule_restarts};
use super::run::{LINE_COUNT, Run};
use crate::explainer::ideas::draw_simulated;

#[test]
fn each_figure_opens_whole_and_then_shows_what_its_caption_says() {
    let whole = "0 sometimes hidden, 0 hidden and 0 lost";
    let openings =
        ["memory", "wal", "hole", "quorum", "rollout", "index", "filesystem"].map(|idea| (idea, whole));
    let outcomes = [
        ("memory&sent=24", "13 safe, 0 sometimes hidden, 0 hidden and 11 lost"),
        ("wal&moment=starting", "(replaying): 6 flushed; 11 only on its disk"),
        ("wal&moment=back", "24 safe"),
        ("wal&moment=back&disk=lost", "13 safe, 0 sometimes hidden, 0 hidden and 11 lost"),
        ("hole&sent=24", "6 in memory; 5 not received; 7 in memory"),
        ("hole&sent=24", "24 safe"),
        ("quorum&down=1", "24 safe"),
        ("quorum&down=1&then=forget", "19 safe, 5 sometimes hidden"),
        ("quorum&down=2", "too many unhealthy instances in the ring"),
        ("quorum&down=2&then=forget", "13 sometimes hidden, 5 hidden and 0 lost"),
        ("quorum&down=2&then=start", "24 safe"),
        ("rollout&restarted=1", whole),
        ("rollout&restarted=3", "4 sometimes hidden, 0 hidden and 7 lost"),
        ("rollout&restarted=3&volumes=on", "24 safe"),
        ("index&minutes=4", "4 sometimes hidden, 7 hidden and 0 lost"),
        ("index&minutes=5", "24 safe"),
        ("index&minutes=5&stop=lost", "7 lost"),
        ("filesystem", "Chunk folder: 6 stored"),
        ("filesystem&sent=24", "Chunk folder (has none of these): 6 gone"),
        ("filesystem&sent=24", "7 safe, 0 sometimes hidden, 0 hidden and 17 lost"),
        ("filesystem&sent=24&chunks=store", "13 safe, 0 sometimes hidden, 0 hidden and 11 lost"),
    ];
    for (settings, expected) in openings.into_iter().chain(outcomes) {
        let svg = draw_simulated(&format!("idea={settings}"), 720.0).unwrap().explanation.svg;
        let (description, _) = svg.split_once("</title>").unwrap();
        assert!(description.contains(expected), "{settings}: {description}");
    }
}

#[test]
fn no_request_fails_in_the_rollout_that_loses_lines() {
    let mut run = Run::new(3, json!({}), false);
    let workload = json!({ "workload": { "pushes_per_second": 5, "queries_per_second": 5 } });
    run.after(1, serde_json::from_value::<Command>(workload).unwrap());
    schedule_restarts(&mut run, Stop::Clean);
    run.go_to_line(LINE_COUNT);
    let ledger = &run.simulation.world.ledger;
    assert!(ledger.errors.is_empty() && ledger.tally.lines_lost > 0, "{:?}", ledger.errors);
}
