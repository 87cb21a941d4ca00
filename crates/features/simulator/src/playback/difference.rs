//! What differs between two compared runs, in the lanes and the words of "Try a change".

use maud::html;
use ringside_change::experiment::rule::find_differences;
use ringside_change::experiment::run::RunSummary;
use ringside_change::experiment::words::sum_up;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;

use super::Simulator;
use super::compare::titles;
use crate::view::lanes::ComparedRun;

impl Simulator {
    /// As HTML, up to the cursor. `None` unless two runs are compared.
    pub fn render_difference(&self) -> Option<String> {
        let runs = [self.current(), self.compared()?];
        let titles = titles(runs[0], runs[1]);
        let now = runs[0].now().min(runs[1].now());
        let summaries = runs.map(|run| RunSummary::of_course(&run.record().moments, Instant::START..=now));
        let differences = find_differences([&[&summaries[1]], &[&summaries[0]]]);

        let html = html! {
            p {
                @if differences.is_empty() { "So far, both runs fare the same." } @else {
                    "In the run “" (titles[0]) "”, " (sum_up(&differences, true)) "."
                }
                " " small { "That rests on one run of each, so luck may play a part." }
            }
            @for ((run, summary), title) in runs.iter().zip(&summaries).zip(&titles) {
                @let has_spare = ClusterShape::of(&run.scenario()).spare() > Some(0);
                (ComparedRun { summary, has_spare }.render_lanes(title, summary.end.max(1)))
            }
        };
        Some(html.0)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ringside_engine::sim::Command;

    use super::*;
    use crate::setup::own_cluster::default_run;
    use crate::tests::go_to;

    #[test]
    fn the_sentence_names_the_run_that_fares_worse_once_it_does() {
        let mut simulator = Simulator::new(default_run().unwrap()).unwrap();
        go_to(&mut simulator, Instant::START + Duration::from_secs(30));
        assert_eq!(simulator.render_difference(), None);

        simulator.fork();
        simulator.compare(Some(0));
        assert!(simulator.render_difference().unwrap().contains("both runs fare the same"));

        simulator
            .apply_commands(
                ["ingester-0", "ingester-1"].map(|pod| Command::Kill { pod: pod.into(), dark: false }).into(),
            )
            .unwrap();
        go_to(&mut simulator, Instant::START + Duration::from_secs(60));
        let html = simulator.render_difference().unwrap();

        assert!(
            html.contains("is killed at 0:30”, requests fail.") && html.contains("rests on one run"),
            "{html}"
        );
        assert_eq!(html.matches("class=\"lane\"").count(), 6);
    }
}
