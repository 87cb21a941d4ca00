//! The gossip picture.

use ringside_draw::gossip::MAX_MEMBERS;
use ringside_draw::ring::Rect;
use ringside_draw::text_width::text_width;
use ringside_simulator::pods::gossip::make_gossip_picture;

use super::*;

const SIMPLE_SCALABLE: &str = "mode: simple-scalable\ningesters: 3\nread: 3\nbackend: 3\nunready-pods: on\n";
const IN_ZONES: &str = "mode: distributed\ningesters: 6\nzones: 3\nvolumes: on\nunready-pods: on\n";
const ROOMS: [Size; 3] = [LAPTOP, Size { width: 656.0, height: 320.0 }, Size { width: 342.0, height: 300.0 }];

#[test]
fn a_heartbeat_reaches_every_pod_and_not_only_the_ingesters() {
    let story = format!("{SIMPLE_SCALABLE}step: a\ndraw: gossip, heartbeat of loki-write-2\nwait: 15s");
    let mut player = open_at(&story, 1);
    assert!(labels(&mut player, LAPTOP).contains(&"1 of 9".to_owned()));

    player.set_reduced_motion(true);
    assert!(labels(&mut player, LAPTOP).contains(&"9 of 9".to_owned()));
}

#[test]
fn each_side_of_a_cut_has_its_own_list() {
    let story = format!("{SIMPLE_SCALABLE}step: a\ndraw: gossip\ndo: cut loki-write-2\nwait: 70s");
    let labels = labels(&mut open_at(&story, 1), LAPTOP);

    let words = labels
        .iter()
        .filter(|text| text.starts_with("/ring") || ["ACTIVE", "UNHEALTHY"].contains(&text.as_str()));
    assert_eq!(
        words.collect::<Vec<_>>(),
        [
            "/ring on loki-write-0",
            "ACTIVE",
            "ACTIVE",
            "UNHEALTHY",
            "/ring on loki-write-2",
            "UNHEALTHY",
            "UNHEALTHY",
            "ACTIVE"
        ]
    );
}

#[test]
fn on_a_phone_a_list_of_one_entry_shortens_its_name_as_the_other_list_does() {
    let pod = "loki-ingester-zone-c-1";
    let steps = format!(
        "step: a\ndraw: gossip\ndo: kill {pod}\nwait: 70s\ndo: cut {pod}\ndo: start {pod}\nwait: 70s"
    );
    let labels = labels(&mut open_at(&format!("{IN_ZONES}{steps}"), 1), ROOMS[2]);

    let own_list = labels.iter().rposition(|text| text.starts_with("/ring on")).unwrap();
    assert_eq!(labels[own_list + 1..][..2], ["ACTIVE", "c-1"], "{labels:?}");
}

#[test]
fn a_large_cluster_keeps_its_troubled_pods_and_counts_the_rest() {
    let mut player = open_at(
        "mode: simple-scalable\ningesters: 40\nstep: a\ndraw: gossip\ndo: kill loki-write-33\nwait: 70s",
        1,
    );
    let picture = make_gossip_picture(player.figure.simulation(), None);

    assert_eq!(picture.groups.iter().map(|group| group.members.len()).sum::<usize>(), MAX_MEMBERS);
    assert!(picture.groups[0].members.iter().any(|member| member.label == "33" && !member.is_running));
    for (room, rest) in [(LAPTOP, "34 more"), (PHONE, "37 more")] {
        let labels = labels(&mut player, room);
        assert!(
            ["loki-write-33", rest].iter().all(|text| labels.contains(&(*text).to_owned())),
            "{labels:?}"
        );
    }
}

#[test]
fn no_label_covers_another_or_leaves_the_picture() {
    let pods = [
        (SIMPLE_SCALABLE, "loki-write-2"),
        (IN_ZONES, "loki-ingester-zone-c-1"),
        ("ingesters: 1\n", "ingester-0"),
    ];
    for (cluster, pod) in pods {
        let steps = format!(
            "step: a\ndraw: gossip, heartbeat of {pod}\nwait: 15s\nstep: b\ndraw: gossip\ndo: cut {pod}\nwait: 70s"
        );
        for (step, room) in [1, 2].into_iter().flat_map(|step| ROOMS.map(|room| (step, room))) {
            let mut player = open_at(&format!("{cluster}{steps}"), step);
            player.set_reduced_motion(true);
            let mut scene = Scene::default();
            let size = player.paint(room, &mut scene).size;

            let mut taken: Vec<Rect> = Vec::new();
            for (label, text) in scene.labels().filter(|(_, text)| !text.is_empty()) {
                // The estimate is for the widest font.
                let width = text_width(text, label.size, label.strong) * 0.8;
                let bounds = Rect::from_text(label.at, label.anchor, width, label.size * 0.7);
                let is_inside = size.contains(bounds.from, 0.0) && size.contains(bounds.to, 0.0);
                assert!(
                    is_inside && !taken.iter().any(|other| other.overlaps(&bounds)),
                    "{text} in {room:?}, {pod}, step {step}"
                );
                taken.push(bounds);
            }
        }
    }
}
