//! The time axis of a run. A position counts the simulated seconds since the fault, and a fixed number for each skipped wait.

use std::ops::Range;
use std::time::Duration;

use maud::{Markup, html};
use ringside_draw::rollout::RolloutLanes;
use ringside_engine::sim::{Command, Scenario};

const SKIP_WIDTH: u64 = 60;

pub(super) struct Axis {
    pub(super) start: i64,
    pub(super) end: i64,
    skips: Vec<Range<u64>>,
    last_second: u64,
}

impl Axis {
    pub(super) fn of(lanes: &RolloutLanes) -> Self {
        let mut axis = Self { start: 0, end: 0, skips: lanes.skips.clone(), last_second: lanes.end };
        axis.end = axis.position(lanes.end + 1);
        axis.start = -axis.end / 5;
        axis
    }

    pub(super) fn position(&self, second: u64) -> i64 {
        let mut position = second;
        for skip in &self.skips {
            let passed = second.clamp(skip.start, skip.end) - skip.start;
            position = position + passed * SKIP_WIDTH / (skip.end - skip.start) - passed;
        }
        position as i64
    }

    pub(super) fn percent(&self, position: f64) -> f64 {
        100.0 * (position - self.start as f64) / (self.end - self.start) as f64
    }

    pub(super) fn x(&self, position: i64) -> String {
        format!("{:.1}%", self.percent(position as f64))
    }

    pub(super) fn render_ticks(&self) -> Markup {
        let step = [20, 30, 60, 120, 300, 600]
            .into_iter()
            .find(|step| 4 * step >= self.end as usize)
            .unwrap_or(1_200);
        let is_skipped = |second: &u64| self.skips.iter().any(|skip| skip.contains(second));
        let ticks = (0..self.last_second).step_by(step).filter(|second| !is_skipped(second));
        html! {
            svg class="ticks" aria-hidden="true" {
                @for second in ticks {
                    text x=(self.x(self.position(second) + 1)) y="14" { (format!("{}:{:02}", second / 60, second % 60)) }
                }
                @for skip in &self.skips { text x=(self.x(self.position(skip.start.midpoint(skip.end)))) y="14" { "⋯" } }
            }
        }
    }
}

/// The second on the simulator's clock that a position stands for, and the time that was skipped until then.
pub(super) fn simulated_second(spec: &Scenario, position: i64) -> (u64, Duration) {
    let fault_second = spec.steps.first().map_or(0, |step| step.at.0.as_secs());
    // A lane has the state at the end of each second, so it is still calm at 0.
    let mut second = fault_second.saturating_add_signed(if position > 0 { position } else { -1 });
    let mut skipped = Duration::ZERO;
    for step in &spec.steps {
        if let Command::Skip { time } = step.command {
            let passed = second.saturating_sub(step.at.0.as_secs()).min(SKIP_WIDTH);
            second -= passed;
            skipped += Duration::from_secs(time.0.as_secs() * passed / SKIP_WIDTH);
        }
    }
    (second.min(spec.until.0.as_secs()), skipped)
}
