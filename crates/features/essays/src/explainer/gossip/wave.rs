//! One heartbeat spreads through hundreds of pods, beside another cluster to compare it with.

use std::rc::Rc;
use std::time::Duration;

use ringside_draw::scene::Scene;
use ringside_draw::wave::{self, Wave};
use ringside_engine::base::text::format_count;
use ringside_engine::dskit::memberlist::Config;
use ringside_engine::sim::experiment::convergence::spread::{Arrival, trace_update};

use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::memo::memoized;
use crate::explainer::query::Query;

/// Each size, with the run that What if finds to be the median for it. Finding it here would take 20 runs.
const SIZES: [(&str, (usize, u32)); 5] =
    [("100", (100, 12)), ("200", (200, 16)), ("300", (300, 10)), ("500", (500, 4)), ("1000", (1_000, 10))];

pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let default_fan_out = Config::dskit().gossip_nodes;
    let size = query.choice("pods", &SIZES)?;
    let fan_out = query.number("fan_out", 1..=8)?.map_or(default_fan_out, |fan_out| fan_out as usize);
    let now = query.number("time", 0..=60_000)?.map_or(Duration::MAX, Duration::from_millis);

    // The comparison differs in one thing: in the fan-out if the reader has changed it, and otherwise in size.
    let [(_, smallest), .., (_, largest)] = SIZES;
    let describe_size = |(pod_count, _)| format!("{} pods", format_count(pod_count as u64));
    let (other_size, names) = if fan_out == default_fan_out {
        let other_size = if size == smallest { largest } else { smallest };
        (other_size, [size, other_size].map(describe_size))
    } else {
        (size, [fan_out, default_fan_out].map(|fan_out| format!("fan-out {fan_out}")))
    };
    let runs = [simulate(size, fan_out), simulate(other_size, default_fan_out)];
    let [shown, other] = [0, 1].map(|index| Wave {
        name: &names[index],
        arrivals: &runs[index],
        pod_count: runs[index].len(),
    });

    let mut scene = Scene::default();
    let picture_size = wave::paint(shown, other, 2, now, width, &mut scene);
    let [seconds, other_seconds] = [shown, other].map(|wave| format!("{:.1}", wave.duration().as_secs_f64()));
    let caption = if now < shown.duration().max(other.duration()) {
        format!(
            "After {}\u{a0}ms, {} of {} have heard the heartbeat. With {}, the count is {}. Each pod that has it \
             tells {fan_out} more, some of which pass it on in the same round.",
            format_count(now.as_millis() as u64),
            format_count(shown.heard_by(now) as u64),
            describe_size(size),
            other.name,
            format_count(other.heard_by(now) as u64),
        )
    } else {
        format!(
            "All {} have heard the heartbeat {seconds}\u{a0}s after it was sent; with {}, after \
         {other_seconds}\u{a0}s. Each pod that has it tells {fan_out} more, again and again, so the news multiplies: \
         it takes {:.1} hops on average, against {:.1}.",
            describe_size(size),
            other.name,
            shown.mean_hops(),
            other.mean_hops(),
        )
    };
    let mut drawing = Drawing::from_scene(&scene, picture_size, caption);
    drawing.explanation.answer = seconds;
    Ok(drawing)
}

fn simulate((pod_count, run): (usize, u32), fan_out: usize) -> Rc<Vec<Arrival>> {
    let config = Config { gossip_nodes: fan_out, ..Config::dskit() };
    memoized(&format!("wave {pod_count} {fan_out}"), || trace_update(&config, pod_count, 1, run))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_size_shows_the_median_of_twenty_runs() {
        let median_run = |pod_count| {
            let mut runs: Vec<u32> = (0..20).collect();
            runs.sort_by_cached_key(|run| {
                trace_update(&Config::dskit(), pod_count, 1, *run).last().unwrap().after
            });
            runs[10]
        };
        assert_eq!(SIZES, SIZES.map(|(name, (pod_count, _))| (name, (pod_count, median_run(pod_count)))));
    }

    #[test]
    fn the_wave_only_counts_the_rounds_that_are_over() {
        let svg_at =
            |time| draw(&Query::parse(&format!("pods=1000&time={time}")), 1_040.0).unwrap().explanation.svg;
        assert!(!svg_at(200).contains(">1,000<") && !svg_at(200).contains("all in"));
        assert!(svg_at(1_000).contains(">1,000<") && svg_at(1_000).contains("all in"));
    }

    #[test]
    fn the_wave_is_drawn_at_the_limits_of_its_settings() {
        for settings in ["pods=100&fan_out=8&time=0", "pods=1000&fan_out=1"] {
            for width in [280.0, 1_200.0] {
                let svg = draw(&Query::parse(settings), width).unwrap().explanation.svg;
                assert!(!svg.contains("NaN") && !svg.contains("inf"), "{settings} {width}");
            }
        }
    }
}
