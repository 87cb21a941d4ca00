//! The result of a drill in words: whether the answer was right, and how all alternatives compare.

use ringside_draw::Interaction;
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::text::plural;
use ringside_engine::loki::Labels;
use ringside_simulator::view::cluster_picture::ClusterDiagram;
use ringside_simulator::view::ring_view::StreamSelection;

use super::evidence::format_pods;
use super::review::describe_outcome;
use super::{Action, Assessment, Drill, DrillReview, TrialOutcome};

/// A user’s answer, compared with the others.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrillResult<'r> {
    pub is_right: bool,
    /// Says right or wrong first.
    pub headline: String,
    pub detail: String,
    /// From the best to the worst.
    pub alternatives: Vec<Alternative<'r>>,
}

/// An action, or several of one kind whose outcomes hardly differ.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Alternative<'r> {
    pub label: String,
    pub outcome: &'r TrialOutcome,
    pub is_chosen: bool,
    pub is_best: bool,
}

impl<'r> DrillResult<'r> {
    /// `None` if the review has no outcome for the action, or for doing nothing.
    pub fn new(review: &'r DrillReview, assessment: Assessment, action: &Action) -> Option<Self> {
        let (chosen, baseline) = (review.outcome_of(action)?, review.outcome_of(&Action::Leave)?);
        let best = review.best_outcome()?;
        let is_right = review.is_handled_well(assessment, action);
        let needs_action = review.correct_assessment() == Assessment::Act;
        let headline = match (is_right, needs_action, assessment) {
            (true, true, _) => "Right: no first step would have been better",
            (true, false, _) => "Right: it needed no help",
            (false, true, Assessment::Act) => "Wrong step: another one would have helped more",
            (false, true, _) => "Wrong: it needed your help",
            (false, false, Assessment::Act) => "Wrong: it needed no help",
            (false, false, _) => "Wrong: waiting was right, but it wasn’t harmless",
        };
        let mut detail = format!("{}.", describe_outcome(chosen, baseline));
        if needs_action && !is_right {
            detail = format!("{detail} {}", review.advice(assessment, action));
        }
        let alternatives = alternatives(review, [chosen, best, baseline]);
        Some(Self { is_right, headline: headline.into(), detail, alternatives })
    }

    /// The result as plain text for a chat. It leaves out the cause and the steps, so that those who read it
    /// can still try the drill at `link`.
    pub fn to_chat_text(&self, drill: &Drill, link: &str) -> String {
        let (mark, verdict) = if self.is_right { ("✓", "Solved") } else { ("✗", "Not solved") };
        let seconds_of = |is_wanted: fn(&&Alternative<'_>) -> bool| {
            self.alternatives.iter().find(is_wanted).map_or(0, |row| row.outcome.failed_seconds())
        };
        format!(
            "Loki on-call drill, level {}: “{}”\n{mark} {verdict}. Failed requests: {} s with my answer, {} s with the best.\nTry it: {link}",
            drill.level,
            drill.alert().text,
            seconds_of(|row| row.is_chosen),
            seconds_of(|row| row.is_best),
        )
    }
}

impl Alternative<'_> {
    /// For example, `requests fail for 81 seconds`.
    pub fn describe_failures(&self) -> String {
        match self.outcome.failed_seconds() {
            0 => "nothing fails".to_owned(),
            _ if self.outcome.is_still_failing() => "still fails after 5 minutes".to_owned(),
            seconds => format!("fails for {}", plural(seconds as u64, "second")),
        }
    }
}

fn alternatives<'r>(
    review: &'r DrillReview,
    [chosen, best, baseline]: [&TrialOutcome; 3],
) -> Vec<Alternative<'r>> {
    let is_marked = |outcome: &TrialOutcome| outcome.deed == chosen.deed || outcome.deed == best.deed;
    let mut groups: Vec<Vec<&TrialOutcome>> = Vec::new();
    for outcome in review.outcomes() {
        let is_alike = |other: &TrialOutcome| {
            !is_marked(outcome)
                && !is_marked(other)
                && outcome.resembles(other, baseline)
                && review.worst_line_level(&outcome.deed) == review.worst_line_level(&other.deed)
        };
        match groups.iter_mut().find(|group| is_alike(group[0])) {
            Some(group) => group.push(outcome),
            None => groups.push(vec![outcome]),
        }
    }
    let to_alternative = |group: Vec<&'r TrialOutcome>| Alternative {
        label: group_label(&group, review),
        outcome: group[0],
        is_chosen: group[0].deed == chosen.deed,
        is_best: group[0].deed == best.deed,
    };
    let mut alternatives: Vec<_> = groups.into_iter().map(to_alternative).collect();
    alternatives.sort_by_key(|row| (!row.is_best, row.outcome.failed_seconds()));
    alternatives
}

fn group_label(group: &[&TrialOutcome], review: &DrillReview) -> String {
    let targets: Vec<_> = group.iter().filter_map(|outcome| outcome.deed.target()).collect();
    let action = &group[0].deed;
    let total = review.outcomes().iter().filter(|outcome| outcome.deed.kind() == action.kind()).count();
    match (action, targets.len()) {
        (Action::Restart(_), count @ 2..) if count == total => "Restart any one pod".into(),
        // Only one row can have the majority, so the other rows name their pods.
        (Action::Restart(_), count @ 3..) if count * 2 > total => "Restart any other pod".into(),
        (Action::Restart(_), 2..) => format!("Restart {}", format_pods(&targets, "or")),
        (Action::Forget { .. }, 2..) => format!("Forget {}", format_pods(&targets, "or")),
        _ => action.label(),
    }
}

impl Drill {
    /// The cluster at the time of the alert, as SVG in the colours of the page.
    pub fn ring_svg(&self, size: Size) -> String {
        let stream = StreamSelection { tenant: "fake".into(), labels: Labels::from_pairs([("app", "blog")]) };
        let (mut diagram, mut scene) = (ClusterDiagram::new(stream), Scene::default());
        diagram.update(&self.simulation, None, std::time::Duration::ZERO);
        diagram.hide_stream();
        diagram.paint(&Interaction { reduced_motion: true, ..Interaction::default() }, size, &mut scene);
        render_svg(&scene, size, &diagram.descriptions().join(" "), SvgColours::OfPage)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn review(outcomes: &[(Action, usize)]) -> DrillReview {
        let to_outcome = |(action, seconds): &(Action, usize)| TrialOutcome {
            deed: action.clone(),
            failing: (0..300).map(|second| second < *seconds).collect(),
            line_levels: Vec::new(),
            commands: Vec::new(),
        };
        DrillReview::new(outcomes.iter().map(to_outcome).collect(), false)
    }

    fn restart(pod: u8) -> Action {
        Action::Restart(format!("loki-{pod}"))
    }

    #[test]
    fn similar_alternatives_share_a_row_but_the_chosen_and_the_best_have_their_own() {
        let outcomes =
            [(Action::Leave, 300), (restart(0), 298), (restart(1), 300), (restart(2), 300), (restart(3), 40)];
        let review = review(&outcomes);
        let result = DrillResult::new(&review, Assessment::Act, &restart(1)).unwrap();
        let rows =
            result.alternatives.iter().map(|row| (row.outcome.deed.clone(), row.is_best, row.is_chosen));
        assert_eq!(
            rows.collect::<Vec<_>>(),
            [
                (restart(3), true, false),
                (restart(0), false, false),
                (Action::Leave, false, false),
                (restart(1), false, true)
            ]
        );
        assert!(!result.is_right && result.alternatives[1].label == "Restart loki-0 or 2");
    }

    #[test]
    fn waiting_is_right_although_requests_fail_if_nothing_ends_that_sooner() {
        let review = review(&[(Action::Leave, 81), (restart(0), 150)]);
        assert!(DrillResult::new(&review, Assessment::Wait, &Action::Leave).unwrap().is_right);
    }
}
