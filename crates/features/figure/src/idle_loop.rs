//! What a figure with `play="loop"` shows while it rests. No simulated time passes, so its memory can't grow.

use std::time::Duration;

use ringside_draw::heartbeat::Hop;
use ringside_draw::ring::ROUND_TIME;
use ringside_draw::scene::Scene;

use crate::Figure;

#[derive(Debug, Default)]
pub struct IdleLoop {
    /// Since the start of this round.
    elapsed: Duration,
    /// The ingester whose heartbeat this round shows.
    origin: Option<u32>,
    hops: Vec<Hop>,
}

impl IdleLoop {
    /// Moves on by this much real time.
    pub fn advance(&mut self, figure: &Figure, elapsed: Duration) {
        self.elapsed += elapsed;
        if self.origin.is_some() && self.elapsed < ROUND_TIME {
            return;
        }

        let mut running =
            figure.simulation().pods.iter().filter(|pod| pod.is_ingester() && pod.is_responsive());
        let next = running.clone().find(|pod| Some(pod.index) > self.origin).or_else(|| running.next());
        *self = Self {
            elapsed: Duration::ZERO,
            origin: next.map(|pod| pod.index),
            hops: next.map(|pod| figure.trace_hops_between_ingesters(pod)).unwrap_or_default(),
        };
    }

    /// Only paints what moves, for the ring as the figure painted it last.
    pub fn paint(&self, figure: &Figure, scene: &mut Scene) {
        if let Some(round) = figure.diagram.painted_round(self.origin) {
            round.paint(self.elapsed, self.origin, &self.hops, scene);
        }
    }
}

impl Figure {
    /// Leaves out the messages that are under way, which would hang in the air.
    pub fn hide_traffic(&mut self) {
        self.diagram.hide_traffic();
    }
}

#[cfg(test)]
mod tests {
    use ringside_draw::geometry::Size;
    use ringside_draw::palette::Role;

    use super::*;
    use crate::block::FigureBlock;

    const FRAME: Duration = Duration::from_millis(100);

    fn open(text: &str) -> Figure {
        let mut figure = Figure::new(FigureBlock::parse(text).unwrap().resolve(None).unwrap()).unwrap();
        figure.finish_pending_work();
        figure.paint(Size { width: 640.0, height: 640.0 }, &mut Scene::default());
        figure
    }

    /// The colours of the marks in the first seconds of a round, in the order in which they appear.
    fn list_colours(figure: &Figure, secs: u32) -> Vec<Role> {
        let mut idle = IdleLoop::default();
        let mut colours = vec![Role::Ground];
        for _ in 0..secs * 10 {
            idle.advance(figure, FRAME);
            let mut scene = Scene::default();
            idle.paint(figure, &mut scene);
            assert_eq!(scene.labels().count(), 0);
            for layer in scene.layers() {
                colours.extend((!colours.contains(&layer.role)).then_some(layer.role));
            }
        }
        colours.split_off(1)
    }

    #[test]
    fn a_line_reaches_each_of_its_owners_unless_that_is_dead() {
        let figure = open("ingesters: 6");
        let view = figure.ring_view();
        let owners = view
            .stream
            .as_ref()
            .unwrap()
            .copies
            .iter()
            .map(|(index, _)| Role::owner(view.colours[*index as usize]));
        let expected: Vec<_> = [Role::Ink].into_iter().chain(owners).collect();
        assert_eq!(list_colours(&figure, 3), expected);

        let victim = figure.pod_to_kill().unwrap();
        assert_eq!(
            list_colours(&open(&format!("ingesters: 6\ndo: kill {victim}\nwait: 5s")), 3),
            expected[..3]
        );
    }

    #[test]
    fn each_round_takes_the_heartbeat_of_the_next_running_ingester() {
        let figure = open("ingesters: 3\nwait: 30s\ndo: kill ingester-1\nwait: 70s");
        let mut idle = IdleLoop::default();

        for (origin, listener) in [(0, 2), (2, 0), (0, 2)] {
            idle.advance(&figure, ROUND_TIME);
            assert_eq!(
                idle.hops.iter().map(|hop| (hop.from, hop.to)).collect::<Vec<_>>(),
                [(origin, listener)]
            );
        }
    }
}
