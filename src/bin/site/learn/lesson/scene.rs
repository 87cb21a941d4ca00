//! Simulates the clusters of a lesson at build time, so that the lesson's numbers, log lines and correct
//! answers come from a simulation run.

use std::collections::BTreeMap;

use maud::{Markup, PreEscaped, html};
use ringside::figure::{Figure, FigureProbe};
use ringside::internal::{FigureBlock, schedule_actions};

/// The attributes of a `<ringside-figure>` element, by name.
pub(in crate::learn) type FigureAttributes = BTreeMap<String, String>;

/// A cluster in the state that a step of a lesson shows.
#[derive(Debug)]
pub(in crate::learn) struct LessonScene {
    figure: Figure,
    block: FigureBlock,
}

/// Adds what differs between a lesson's figure and one in other pages.
pub(super) fn set_lesson_defaults(block: &mut FigureBlock) {
    // With few tokens, each of them is visible.
    block.set_default("tokens", "8");
    // A figure stays at the moment that the text describes, until the reader starts it.
    let is_about_motion = block.get("follow").is_some();
    block.set_default("play", if is_about_motion { "visible" } else { "click" });
}

impl LessonScene {
    /// Builds the scene from the lines of a `figure` block.
    pub(in crate::learn) fn from_lines(lines: &[String]) -> Result<Self, String> {
        Self::from_block(FigureBlock::parse(&lines.join("\n")).map_err(|error| error.to_string())?)
    }

    pub(super) fn from_block(mut block: FigureBlock) -> Result<Self, String> {
        set_lesson_defaults(&mut block);
        let spec = block.resolve(None).map_err(|error| error.to_string())?;
        let mut figure = spec.start().map_err(|error| error.to_string())?;
        figure.finish_pending_work();
        Ok(Self { figure, block })
    }

    /// Carries out what the attribute `do` takes.
    pub(super) fn apply(&mut self, actions: &str) -> Result<(), String> {
        let end = schedule_actions(&mut self.figure, actions).map_err(|error| error.to_string())?;
        self.figure.seek(end);
        self.figure.finish_pending_work();
        Ok(())
    }

    /// Returns the attributes that reproduce this scene in a `<ringside-figure>` element.
    pub(in crate::learn) fn to_attributes(&self) -> FigureAttributes {
        self.block.attributes().into_iter().collect()
    }

    pub(in crate::learn) fn figure(&self) -> &Figure {
        &self.figure
    }

    pub(in crate::learn) fn figure_mut(&mut self) -> &mut Figure {
        &mut self.figure
    }

    /// Replaces the placeholders in a text with values from the run: `{=owns ingester-1}` becomes `17.9`.
    pub(in crate::learn) fn fill_placeholders(&self, text: &str) -> Result<String, String> {
        let mut filled = String::with_capacity(text.len());
        let mut rest = text;
        while let Some((before, after)) = rest.split_once("{=") {
            let (probe, after) = after.split_once('}').ok_or("`{=` has no `}`")?;
            filled.push_str(before);
            filled.push_str(&self.evaluate_probe(probe)?);
            rest = after;
        }
        Ok(filled + rest)
    }

    pub(super) fn evaluate_probe(&self, probe: &str) -> Result<String, String> {
        let parsed: FigureProbe = probe.parse().map_err(|error| format!("{error}"))?;
        self.figure.evaluate(&parsed).ok_or_else(|| format!("the cluster has no answer to `{probe}`"))
    }
}

/// Renders a `<ringside-figure>` element. The tag is written as raw text because the attribute names come from
/// the lesson, and maud only supports names that are known at compile time.
pub(in crate::learn) fn figure_element(attributes: &FigureAttributes) -> Markup {
    html! {
        (PreEscaped("<ringside-figure controls=\"time\""))
        @for (name, value) in attributes { " " (name) (PreEscaped("=\"")) (value) (PreEscaped("\"")) }
        (PreEscaped("></ringside-figure>"))
    }
}

#[cfg(test)]
mod tests {
    use ringside::base::prng::Prng;
    use ringside::internal::{FigureSpec, Quiz, RunLink, resolve_options};

    use super::*;

    fn lines(text: &str) -> Vec<String> {
        text.lines().map(str::to_owned).collect()
    }

    /// The lines of a cluster, and the actions for it.
    fn random_block(prng: &mut Prng) -> (String, Vec<String>) {
        const ACTIONS: [&str; 14] = [
            "kill POD",
            "stop POD",
            "start POD",
            "pause POD",
            "cut POD",
            "forget POD",
            "lose the disk of POD",
            "heal",
            "roll out",
            "scale to 5",
            r#"{"kill": {"pod": "POD"}}"#,
            "wait 3s",
            "wait 20s",
            "wait 1m1s",
        ];

        let cluster = format!("ingesters: {}\ntokens: 4\nvolumes: {}", 4 + prng.below(3), prng.below(2) == 0);
        let action =
            |_| ACTIONS[prng.index(ACTIONS.len())].replace("POD", &format!("ingester-{}", prng.below(3)));
        (cluster, (0..6).map(action).collect())
    }

    #[test]
    fn a_random_block_gives_the_same_run_as_an_element_as_a_quiz_in_a_lesson_and_in_the_cli() {
        let run_of = |figure: &Figure| RunLink::from_branch(figure.branch());
        let start = |spec: FigureSpec| {
            let mut figure = spec.start().unwrap();
            figure.finish_pending_work();
            run_of(&figure)
        };
        for seed in 0..25 {
            let mut prng = Prng::stream(seed, "blocks", 0);
            let (cluster, actions) = random_block(&mut prng);
            let action_lines = match seed % 3 {
                0 => format!("do: [{}]", actions.join(", ")),
                1 => format!("do:\n  - {}", actions.join(" # why\n  - ")),
                _ => format!("do: {}", actions.join("\ndo: ")).replace("do: wait", "wait:"),
            };
            let text = format!("{cluster}\n{action_lines}");
            let lesson = LessonScene::from_lines(&lines(&text)).unwrap();
            let expected = run_of(&lesson.figure);

            let mut attributes = lesson.to_attributes();
            attributes.insert("do".into(), actions.join("; "));
            assert_eq!(
                start(resolve_options(&|key| attributes.get(key).cloned(), None).unwrap()),
                expected,
                "{text}"
            );

            let page = format!("# Runbook\n```ringside title=\"Ours\"\n{text}\n```\n").replace('\n', "\r\n");
            assert_eq!(
                start(FigureBlock::find_in(&page).unwrap().resolve(None).unwrap()),
                expected,
                "{text}"
            );

            let quiz = Quiz::parse(&format!("Why?\nask: rings\n{action_lines}\n- 1: One\n- 2: Two")).unwrap();
            let mut asked = LessonScene::from_lines(&lines(&cluster)).unwrap();
            asked.apply(quiz.actions()).unwrap();
            assert_eq!(run_of(&asked.figure), expected, "{text}");
        }
    }

    #[test]
    fn actions_are_applied_and_placeholders_are_filled() {
        let text =
            "scenario: six-ingesters\nt: 61s\ndo: {\"kill\": {\"pod\": \"ingester-4\"}}\nwait: 70s\nspeed: 2";
        let scene = LessonScene::from_lines(&lines(text)).unwrap();
        assert_eq!(scene.fill_placeholders("It is {=state ingester-4}.").unwrap(), "It is UNHEALTHY.");
        assert_eq!(scene.to_attributes()["speed"], "2");
        assert_eq!(scene.to_attributes()["play"], "click");
        assert!(scene.fill_placeholders("{=state loki-9}").unwrap_err().contains("loki-9"));
        assert!(scene.fill_placeholders("{=what}").unwrap_err().contains("ask for"));
    }
}
