//! Uses a figure's controls at random.

#[path = "../../../simulator/src/tests/walks.rs"]
mod walks;

use std::time::Duration;

use ringside_draw::scene::Scene;
use ringside_engine::base::time::Instant;
use ringside_simulator::share::RunLink;
use walks::{MAX_SEEK_SECS, SIZE, run_walks};

use crate::{Figure, FigureProbe, FigureSpec};

#[test]
fn a_figure_always_renders_and_has_a_caption() {
    run_walks(|scenario, prng, actions| {
        let options = FigureSpec::from_permalink(RunLink::new(scenario), |_| None).unwrap();
        let mut figure = Figure::new(options).unwrap();
        let mut scene = Scene::default();
        for _ in 0..12 {
            let names: Vec<_> =
                figure.ring_view().ingesters.iter().map(|ingester| ingester.name.to_string()).collect();
            let target = names.get(prng.index(names.len().max(1))).cloned().unwrap_or_default();
            let choice = prng.index(10);
            actions.push(format!("{choice} with {target}"));
            match choice {
                0..=2 => names.iter().for_each(|name| figure.kill_or_start(name).unwrap_or_default()),
                3 => figure.seek(Instant::START),
                4 | 5 => figure.seek(Instant::START + Duration::from_secs(prng.index(MAX_SEEK_SECS) as u64)),
                6 => figure.toggle_partition().unwrap_or_default(),
                7 => figure.follow_heartbeat(&target),
                8 => figure.toggle_freeze(&target).unwrap_or_default(),
                _ => figure.restart().unwrap(),
            }
            figure.look.node = Some(prng.index(9) as u32);
            figure.finish_pending_work();
            figure.set_playing(true);
            figure.advance_frame(Duration::from_millis(100), || true);
            let _ = figure.hit_test(SIZE.center(), 300.0);
            figure.paint(SIZE, &mut scene);
            assert!(!figure.narration().is_empty());
            for probe_name in ["pushes", "queries", "rings", "copies", "key"] {
                let probe: FigureProbe = probe_name.parse().unwrap();
                figure.evaluate(&probe);
            }
            let _ = (
                figure.text_alternative(),
                figure.badges(),
                figure.line_badge(),
                figure.pod_to_kill(),
                figure.selected_pod_name().cloned(),
            );
        }
    });
}
