//! Simulates the clusters of a lesson at build time, so that its tables and quotes come from a run.

use std::collections::BTreeMap;

use maud::{Markup, PreEscaped, html};
use ringside_figure::Figure;
use ringside_figure::block::FigureBlock;

/// The attributes of a `<ringside-figure>` element, by name.
pub(in crate::learn) type FigureAttributes = BTreeMap<String, String>;

/// A cluster in the state that a step of a lesson shows.
#[derive(Debug)]
pub(in crate::learn) struct LessonScene {
    figure: Figure,
    block: FigureBlock,
}

/// Adds what differs between a lesson's figure and one in other pages.
fn set_lesson_defaults(block: &mut FigureBlock) {
    // With few tokens, each of them is visible.
    block.set_default("tokens", "8");
    // A figure stays at the moment that the text describes, until the reader starts it.
    let is_about_motion = block.get("follow").is_some();
    block.set_default("play", if is_about_motion { "visible" } else { "click" });
}

impl LessonScene {
    /// Builds the scene from the lines of a `figure` block.
    pub(in crate::learn) fn from_lines(lines: &[String]) -> Result<Self, String> {
        let mut block = FigureBlock::parse(&lines.join("\n")).map_err(|error| error.to_string())?;
        set_lesson_defaults(&mut block);
        let spec = block.resolve(None).map_err(|error| error.to_string())?;
        let mut figure = Figure::new(spec).map_err(|error| error.to_string())?;
        figure.finish_pending_work();
        Ok(Self { figure, block })
    }

    /// Returns the attributes that reproduce this scene in a `<ringside-figure>` element.
    pub(in crate::learn) fn to_attributes(&self) -> FigureAttributes {
        self.block.attributes().into_iter().collect()
    }

    pub(in crate::learn) fn figure(&self) -> &Figure {
        &self.figure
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
    use ringside_engine::base::prng::Prng;
    use ringside_figure::block::quiz::Quiz;
    use ringside_figure::block::{resolve_options, schedule_actions};
    use ringside_figure::spec::FigureSpec;
    use ringside_simulator::share::run_link::RunLink;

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
            let mut figure = Figure::new(spec).unwrap();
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
            let end = schedule_actions(&mut asked.figure, quiz.actions()).unwrap();
            asked.figure.seek(end);
            asked.figure.finish_pending_work();
            assert_eq!(run_of(&asked.figure), expected, "{text}");
        }
    }
}
