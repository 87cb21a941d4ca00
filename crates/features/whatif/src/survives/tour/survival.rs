//! The tour's last chapter: some rows of the table, and then the change that helps most.

use ringside_change::event::Event;
use ringside_cluster::facts::Minio;
use ringside_engine::base::text::join_sentences;
use ringside_figure::block::caption::Caption;
use ringside_figure::block::described::write_reset;
use ringside_figure::block::rows::Row;
use ringside_survival::remedy::list_completions;

use super::change_captions::Gain;
use super::stage::Play;
use super::{Stage, StepTopic, Tour};
use crate::survives::remedy::Recommendation;
use crate::survives::table::QueryTable;

/// The first of these rows that isn't the worst comes before it: the upgrade, a crash, or the loss of more pods.
const EVERYDAY_ROWS: [usize; 3] = [0, 1, 3];
/// No run shows that MinIO is lost, so only the caption of a lost node can warn of it.
const EVERYDAY_ROWS_WITH_MINIO: [usize; 3] = [2, 0, 1];

/// The change that helps most, with the row that gains most from it.
struct Change<'a> {
    best: &'a Recommendation,
    /// The value of its line `reset`.
    reset: String,
    stage: Stage,
    /// As the table has it. Only the advice counts MinIO as lost with a node.
    before: Row,
    after: Row,
    gain: Gain,
}

/// Whether the tour has played the gaining event without the change.
enum Before {
    JustShown(Play),
    NotShown,
}

impl<'a> Change<'a> {
    /// `None` if the event that gains most can't happen after the change.
    fn new(table: &QueryTable, best: &'a Recommendation) -> Option<Self> {
        let variant = table.worst_variant();
        let cluster = &table.variants[variant].cluster;
        let own = best.remedy.settings(best.now).into_iter().map(|(name, value)| (name, value.to_owned()));
        let settings = own.chain(list_completions(best.now, best.after));
        let changed = settings.fold(cluster.clone(), |changed, (name, value)| changed.with(name, &value));
        let row = best.main_gain.row;
        let run = best.runs[row].as_ref()?;
        Some(Self {
            best,
            stage: Stage::new(&changed)?,
            reset: write_reset(&String::from(cluster.clone()), &String::from(changed)).ok()?,
            before: (Event::of_table(table.given().shape)[row], table.outcomes(variant)[row]?),
            gain: Gain::between(best.before[row]?, run.outcome),
            after: (run.event, run.outcome),
        })
    }
}

impl Tour {
    pub(super) fn add_survival_chapter(
        &mut self,
        table: &QueryTable,
        stage: &Stage,
        worst: Row,
        best: Option<&Recommendation>,
    ) {
        let [headline, _] = table.verdict();
        let lead = if !self.trial.is_empty() {
            // The table's button skips the first step, which says so too.
            &table.introduce()
        } else if Caption::parse(&headline).claims_failure() {
            // Nothing fails in this step, so its first sentence must not say so.
            "This is what you survive."
        } else {
            ""
        };
        let opening = join_sentences([
            lead,
            &headline,
            "The next steps show what happens to your requests and your logs.",
        ]);
        self.add_step(
            StepTopic::Healthy,
            &opening,
            "chapter: What you survive\nbutton: See what you survive\nreset: yes\n",
        );

        let variant = table.worst_variant();
        let change = best.and_then(|best| Change::new(table, best));
        // A gain needs its “before”, which then takes the place of the everyday event.
        let gains_elsewhere = change.as_ref().is_some_and(|change| change.before.0 != worst.0);
        if !gains_elsewhere {
            let (events, outcomes) = (Event::of_table(table.given().shape), table.outcomes(variant));
            let rows = if stage.subject.shape.minio == Minio::Off {
                EVERYDAY_ROWS
            } else {
                EVERYDAY_ROWS_WITH_MINIO
            };
            let mut everyday = rows.into_iter().filter_map(|row| Some((events[row], outcomes[row]?)));
            if let Some(row) = everyday.find(|row| *row != worst) {
                let words = stage.words(row);
                self.add_event(
                    StepTopic::Onset(row),
                    &words.describe_onset(),
                    &words.button(),
                    &stage.play(row).write_onset(),
                );
            }
        }

        let play = stage.play(worst);
        let caption = stage.words(worst).describe_onset();
        self.add_event(StepTopic::Onset(worst), &caption, "See the worst event", &play.write_onset());
        self.add_end(stage, worst, &play);
        match change {
            Some(change) if gains_elsewhere => self.add_change(stage, &change, Before::NotShown),
            Some(change) => self.add_change(stage, &change, Before::JustShown(play)),
            None => {}
        }
    }

    /// A healthy step takes no time, so the event after it starts at the same moment as in the table.
    pub(super) fn add_event(&mut self, topic: StepTopic, caption: &str, button: &str, actions: &str) {
        let reset = if self.steps.last() == Some(&StepTopic::Healthy) { "" } else { "reset: yes\n" };
        self.add_step(topic, caption, &format!("button: {button}\n{reset}{actions}"));
    }

    pub(super) fn add_end(&mut self, stage: &Stage, row: Row, play: &Play) {
        let caption = if stage.subject.outlasts_story(row.0) {
            let noun = if row.0 == Event::Drain { "drain" } else { "upgrade" };
            format!("The {noun} goes on for longer than a story can show. {}", stage.words(row).sum_up())
        } else {
            stage.words(row).describe_end(stage.subject.describe_repair(row))
        };
        self.add_step(
            StepTopic::End(row),
            &caption,
            &format!("button: See how it ends\n{}", play.write_rest()),
        );
    }

    fn add_change(&mut self, stage: &Stage, change: &Change<'_>, shown: Before) {
        let &Change { best, before, after, gain, .. } = change;
        let is_new = matches!(shown, Before::NotShown);
        let mut earlier = match shown {
            Before::JustShown(play) => play,
            Before::NotShown => stage.play(before),
        };
        let is_same = before.0 == after.0;
        let retry = if is_same {
            let subject = &change.stage.subject;
            earlier.align_with(subject.script(after), stage.subject.max_secs.min(subject.max_secs))
        } else {
            change.stage.play(after)
        };
        let stops_early = gain.shows_at_onset(after.0);
        let write = if stops_early { Play::write_onset } else { Play::write_whole };

        let old_words = stage.words(before);
        if is_new {
            let topic = if stops_early { StepTopic::Onset(before) } else { StepTopic::Whole(before) };
            self.add_event(topic, &old_words.describe_onset(), &old_words.button(), &write(&earlier));
        }
        let lines = format!("button: See what helps\nreset: {}\n", change.reset);
        self.add_step(StepTopic::Healthy, &best.introduce(), &lines);

        let words = change.stage.words(after);
        let button = if is_same { "Try the same event again".to_owned() } else { words.button() };
        let caption = best.describe_gain(gain, &old_words, &words);
        self.add_event(StepTopic::Retry(after, gain), &caption, &button, &write(&retry));
    }
}
