//! Tests the blocks with which an author starts. `whatif` holds each row's story to that row's cells.

use ringside_change::event::Event;
use ringside_change::outcome::EventOutcome;
use ringside_cluster::shape::ClusterShape;
use ringside_draw::sheet::Tone;

use super::stories::{ONE_POD, draw, tones};
use crate::block::FigureBlock;
use crate::block::described::{read_cluster, write_lines};
use crate::block::templates::{EXAMPLE, write_row, write_template};

fn first_story(cluster: &str) -> String {
    let shape = ClusterShape::settle(&read_cluster(&FigureBlock::parse(cluster).unwrap()).unwrap());
    let judge = |event: Event| event.is_possible(shape).then(|| event.judge(shape).unwrap().outcome);
    write_template("incident", cluster, &Event::of_table(shape).map(judge)).unwrap()
}

#[test]
fn the_example_is_the_first_story_of_its_cluster() {
    use Tone::{Fails, Warns, Works};

    let story = write_template("incident", "", &[]).unwrap();
    assert_eq!(story, first_story(EXAMPLE));
    assert_eq!(tones(&story), [[Works, Works, Works], [Fails, Fails, Works], [Works, Works, Warns]]);
}

#[test]
fn one_pod_loses_its_logs_with_its_disk_or_already_in_an_upgrade() {
    for (lines, title) in [("", "its node and disk are lost"), ("volumes: off\n", "you run helm upgrade")] {
        let story = first_story(&format!("{ONE_POD}{lines}"));
        assert!(story.contains(&format!("caption: If {title}\n")), "{story}");
        assert_eq!(tones(&story).pop().unwrap()[2], Tone::Fails, "{story}");
    }
}

#[test]
fn a_container_is_never_called_a_pod() {
    let svg = draw(&first_story(&format!("{ONE_POD}platform: compose\n")));
    assert!(svg.contains("The container is running.") && svg.contains("that container’s copy"), "{svg}");
    assert!(
        !svg.to_lowercase().contains("pod") && !svg.contains("Kubernetes") && !svg.contains("ode "),
        "{svg}"
    );
}

#[test]
fn every_row_and_every_template_fits_into_a_block_on_every_kind_of_cluster() {
    let zoned =
        write_lines("ingesters=3&zones=3&storage=object-store", Some("logs-ingester-{zone}-{n}")).unwrap();
    for cluster in [ONE_POD, &zoned, "mode: distributed\ningesters: 100\nwal-replay: 10m\n"] {
        let shape = ClusterShape::settle(&read_cluster(&FigureBlock::parse(cluster).unwrap()).unwrap());
        let events = Event::of_table(shape).into_iter().filter(|event| event.is_possible(shape));
        let rows = events.map(|event| write_row(cluster, (event, EventOutcome::default())));
        let templates = ["incident", "pods", "zone", "ring"].map(|name| write_template(name, cluster, &[]));

        for text in rows.chain(templates).map(Result::unwrap) {
            FigureBlock::parse(&text).unwrap().resolve(None).expect(&text);
        }
    }
}

#[test]
fn a_block_that_is_written_for_distributed_mode_has_a_line_for_its_volumes() {
    for volumes in ["on", "off"] {
        let lines = write_lines(&format!("mode=distributed&ingesters=3&volumes={volumes}"), None).unwrap();
        assert!(lines.contains(&format!("volumes: {volumes}\n")), "{lines}");
    }
    assert!(write_template("zone", "", &[]).unwrap().contains("volumes: on\n"));
}
