//! Simulates the clusters of a lesson at build time, so that the lesson's numbers, log lines and correct
//! answers come from a simulation run.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use maud::{Markup, html};
use ringside::base::go::duration;
use ringside::doctor::logs::LogAnalyzer;
use ringside::doctor::logs::catalogue::Catalogue;
use ringside::figure::{Figure, FigureOptions, FigureProbe};
use ringside::sim::Command;
use serde_json::json;

use super::html::render_plain;

/// The attributes of `<ringside-figure>` that a permalink doesn't encode. They must be set in addition to the
/// `state` attribute, which holds the permalink.
const NON_LINK_ATTRIBUTES: [&str; 3] = ["stream", "follow", "speed"];
/// The default `tokens` attribute: the number of tokens per ingester, low enough that individual tokens are
/// visible.
const DEFAULT_TOKENS_ATTRIBUTE: (&str, &str) = ("tokens", "8");

/// The attributes of a `<ringside-figure>` element, by name.
pub(super) type FigureAttributes = BTreeMap<String, String>;

/// A cluster in the state that a step of a lesson shows.
#[derive(Debug)]
pub(super) struct LessonScene {
    figure: Figure,
    /// The attributes of the `<ringside-figure>` element, from the lines of the Markdown block.
    attributes: Vec<(String, String)>,
    /// Whether the block has `do` or `wait` actions, which change the simulation after it starts.
    has_actions: bool,
}

/// Splits `key: value`.
fn split_key_value(line: &str) -> Result<(&str, &str), String> {
    let (key, value) = line.split_once(':').ok_or_else(|| format!("`{line}` is not a `key: value` line"))?;
    Ok((key.trim(), value.trim()))
}

impl LessonScene {
    /// Builds the scene from the `key: value` lines of a `figure` block. `do` (a command) and `wait` (a
    /// duration) are actions, which run in order; all other keys are attributes of the element.
    pub(super) fn from_lines(lines: &[String]) -> Result<Self, String> {
        let pairs = lines.iter().map(|line| split_key_value(line)).collect::<Result<Vec<_>, _>>()?;
        let is_action = |(key, _): &&(&str, &str)| ["do", "wait"].contains(key);
        let attributes =
            [DEFAULT_TOKENS_ATTRIBUTE].iter().chain(pairs.iter().filter(|pair| !is_action(pair)));
        let attributes: Vec<_> =
            attributes.map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
        let attribute =
            |name: &str| attributes.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone());
        let options = FigureOptions::from_attributes(attribute).map_err(|error| error.to_string())?;
        let figure = Figure::new(options).map_err(|error| error.to_string())?;
        let mut scene = Self { figure, attributes, has_actions: pairs.iter().any(|pair| is_action(&pair)) };
        scene.figure.finish_pending_work();
        pairs.iter().filter(is_action).try_for_each(|(key, value)| scene.apply_action(key, value))?;
        Ok(scene)
    }

    fn apply_action(&mut self, key: &str, value: &str) -> Result<(), String> {
        if key == "do" {
            let command = Command::parse(value).map_err(|error| error.to_string())?;
            return self.figure.apply(command).map_err(|error| error.to_string());
        }
        let wait = duration::parse(value).map_err(|error| error.to_string())?;
        self.figure.seek(self.figure.now() + wait);
        self.figure.finish_pending_work();
        Ok(())
    }

    /// Returns the attributes that reproduce this scene in a `<ringside-figure>` element. If the scene has
    /// actions, it is encoded as a permalink in the `state` attribute.
    pub(super) fn to_attributes(&self) -> Result<FigureAttributes, String> {
        let mut attributes = FigureAttributes::new();
        if self.has_actions {
            let link = self.figure.permalink_query().ok_or("this state has too many commands for a link")?;
            attributes.insert("state".into(), link);
        }
        let is_needed = |name: &str| !self.has_actions || NON_LINK_ATTRIBUTES.contains(&name);
        attributes.extend(self.attributes.iter().filter(|(name, _)| is_needed(name)).cloned());
        Ok(attributes)
    }

    pub(super) fn figure_mut(&mut self) -> &mut Figure {
        &mut self.figure
    }

    /// Replaces the placeholders in a text with values from the run: `{=owns ingester-1}` becomes `17.9`.
    pub(super) fn fill_placeholders(&self, text: &str) -> Result<String, String> {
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

    fn evaluate_probe(&self, probe: &str) -> Result<String, String> {
        let parsed: FigureProbe = probe.parse().map_err(|error| format!("{error}"))?;
        self.figure.evaluate(&parsed).ok_or_else(|| format!("the cluster has no answer to `{probe}`"))
    }
}

/// A multiple-choice question that the user answers before the simulation shows the result.
#[derive(Debug)]
pub(super) struct Prediction {
    question: String,
    button_label: String,
    /// The probe whose result decides the correct choice, from the `ask` line.
    probe: String,
    /// The `do` and `wait` actions that run before the probe is evaluated, as key and value.
    actions: Vec<(String, String)>,
    choices: Vec<Choice>,
}

#[derive(Debug)]
struct Choice {
    /// The probe result that makes this choice correct: a word, or a range of numbers such as `5..25`.
    expected: String,
    /// The `figure` lines for this choice, if it is checked against its own scenario instead of the step's
    /// scene.
    scene_lines: Option<Vec<String>>,
    text: String,
    explanation: String,
}

/// Whether a probe's result equals `expected`, or lies in it if `expected` is an inclusive range such as
/// `5..25`.
fn answer_matches(expected: &str, answer: &str) -> bool {
    let range = expected.split_once("..").and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)));
    match (range, answer.parse::<f64>()) {
        (Some((from, to)), Ok(answer)) => (from..=to).contains(&answer),
        _ => expected == answer,
    }
}

impl Prediction {
    /// Parses a `predict` block: the question, then `button`, `ask`, `do` and `wait` lines, then the choices.
    /// A choice is `- expected: text` or `- expected in scenario at time: text`, with its explanation in the
    /// lines below.
    pub(super) fn parse(lines: &[String]) -> Result<Self, String> {
        let mut lines = lines.iter().filter(|line| !line.trim().is_empty());
        let question = lines.next().ok_or("a prediction begins with its question")?.clone();
        let mut prediction = Self {
            question,
            button_label: "See".into(),
            probe: String::new(),
            actions: Vec::new(),
            choices: Vec::new(),
        };
        for line in lines {
            if let Some(choice) = line.strip_prefix("- ") {
                let (expected, text) = split_key_value(choice)?;
                let (expected, scene_lines) = match expected.split_once(" in ") {
                    Some((expected, location)) => {
                        let (scenario, at) =
                            location.split_once(" at ").ok_or("`in SCENARIO at TIME` has no time")?;
                        (expected, Some(vec![format!("scenario: {scenario}"), format!("t: {at}")]))
                    }
                    None => (expected, None),
                };
                let (expected, text) = (expected.to_owned(), text.to_owned());
                prediction.choices.push(Choice { expected, scene_lines, text, explanation: String::new() });
            } else if let Some(choice) = prediction.choices.last_mut() {
                let _ = write!(choice.explanation, "{} ", line.trim());
            } else {
                let (key, value) = split_key_value(line)?;
                match key {
                    "button" => value.clone_into(&mut prediction.button_label),
                    "ask" => value.clone_into(&mut prediction.probe),
                    "do" | "wait" => prediction.actions.push((key.to_owned(), value.to_owned())),
                    _ => return Err(format!("a prediction can't have a line `{key}`")),
                }
            }
        }
        Ok(prediction)
    }

    /// Runs the simulation, and returns the index of the correct choice. Fails unless exactly one choice is
    /// correct.
    fn correct_choice(&self, scene_lines: &[String]) -> Result<usize, String> {
        let run_and_probe = |lines: &[String]| {
            let mut scene = LessonScene::from_lines(lines)?;
            self.actions.iter().try_for_each(|(key, value)| scene.apply_action(key, value))?;
            scene.evaluate_probe(&self.probe)
        };
        // Choices without a scene of their own share one run.
        let shared_answer = if self.choices.iter().all(|choice| choice.scene_lines.is_some()) {
            None
        } else {
            Some(run_and_probe(scene_lines)?)
        };
        let answer_for = |choice: &Choice| match (&choice.scene_lines, &shared_answer) {
            (None, Some(answer)) => Ok(answer.clone()),
            (own_scene, _) => run_and_probe(own_scene.as_deref().unwrap_or(scene_lines)),
        };
        let answers = self.choices.iter().map(answer_for).collect::<Result<Vec<_>, String>>()?;
        let is_correct = |index: &usize| answer_matches(&self.choices[*index].expected, &answers[*index]);
        let correct: Vec<_> = (0..answers.len()).filter(is_correct).collect();
        match correct[..] {
            [index] => Ok(index),
            _ => Err(format!(
                "`{}`: {} choices are right, the run answers {answers:?}",
                self.question,
                correct.len()
            )),
        }
    }

    /// Renders the question as a form, followed by the answer for browsers without JavaScript. `scene_lines`
    /// describe the figure that the question starts from, and `prediction_number` makes the radio group's
    /// name unique on the page.
    pub(super) fn to_html(&self, scene_lines: &[String], prediction_number: usize) -> Result<Markup, String> {
        let correct = &self.choices[self.correct_choice(scene_lines)?];
        Ok(html! {
            form class="predict" data-plan=(self.plan_json()?) {
                fieldset {
                    legend { (self.question) }
                    @for choice in &self.choices {
                        label { input type="radio" name={ "predict-" (prediction_number) }; " " span { (choice.text) } }
                        div class="reason" hidden { (render_plain(&choice.explanation)) }
                    }
                }
                button type="submit" class="primary" disabled { (self.button_label) }
                p role="status" {}
            }
            details class="answer" {
                summary { "What the run says" }
                p { strong { (correct.text) "." } }
                (render_plain(&correct.explanation))
            }
        })
    }

    /// The JSON that `lesson.js` needs to run the prediction and to check each choice.
    fn plan_json(&self) -> Result<String, String> {
        let mut choices_json = Vec::new();
        for choice in &self.choices {
            let scene_attributes = choice
                .scene_lines
                .as_deref()
                .map(|lines| LessonScene::from_lines(lines)?.to_attributes())
                .transpose()?;
            choices_json.push(json!({ "is": choice.expected, "scene": scene_attributes }));
        }
        let action_values = |kind: &str| {
            let actions = self.actions.iter().filter(|(key, _)| key == kind);
            actions.map(|(_, value)| value.clone()).collect::<Vec<_>>()
        };
        let total_wait = action_values("wait")
            .iter()
            .filter_map(|wait| duration::parse(wait).ok())
            .sum::<std::time::Duration>();
        let plan = json!({ "ask": self.probe, "do": action_values("do"), "wait": total_wait.as_secs_f64(), "claims": choices_json });
        Ok(plan.to_string())
    }
}

/// Renders a `log` block: the lines that a simulated pod logs, each with its explanation from the catalogue.
pub(super) fn render_log(lines: &[String]) -> Result<Markup, String> {
    let mut scene_lines = Vec::new();
    let (mut pod, mut filters) = ("", Vec::new());
    for line in lines {
        match split_key_value(line)? {
            ("pod", name) => pod = name,
            ("only", list) => filters = list.split(", ").collect(),
            _ => scene_lines.push(line.clone()),
        }
    }
    let scene = LessonScene::from_lines(&scene_lines)?;
    let log_lines = scene.figure.log_lines(pod).ok_or_else(|| format!("there is no pod `{pod}`"))?;
    let matching: Vec<_> =
        log_lines.filter(|(_, text)| filters.iter().any(|filter| text.contains(filter))).collect();
    if matching.is_empty() {
        return Err(format!("{pod} logs nothing with {filters:?}"));
    }
    let mut catalogue_indices = vec![None; matching.len()];
    let mut analyzer = LogAnalyzer::with_observer(|line_match| {
        catalogue_indices[line_match.line as usize - 1] = line_match.entry
    });
    matching.iter().for_each(|(_, text)| analyzer.feed(format!("{text}\n").as_bytes()));
    analyzer.finish();
    Ok(html! {
        ol class="log" {
            @for ((at, text), index) in matching.iter().zip(catalogue_indices) {
                li {
                    time { (format!("{:.1} s", at.as_secs_f64())) }
                    code { (strip_time_and_caller(text)) }
                    @if let Some(index) = index { p { (Catalogue::embedded().entries[index as usize].title) } }
                }
            }
        }
    })
}

/// Removes the `ts` and `caller` fields from a log line.
fn strip_time_and_caller(line: &str) -> String {
    let fields = line.split_inclusive(' ');
    fields.filter(|field| !field.starts_with("ts=") && !field.starts_with("caller=")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str) -> Vec<String> {
        text.lines().map(str::to_owned).collect()
    }

    #[test]
    fn actions_are_applied_and_placeholders_are_filled() {
        let text =
            "scenario: six-ingesters\nt: 61s\ndo: {\"kill\": {\"pod\": \"ingester-4\"}}\nwait: 70s\nspeed: 2";
        let scene = LessonScene::from_lines(&lines(text)).unwrap();
        assert_eq!(scene.fill_placeholders("It is {=state ingester-4}.").unwrap(), "It is UNHEALTHY.");
        assert_eq!(scene.to_attributes().unwrap()["speed"], "2");
        assert!(scene.fill_placeholders("{=state loki-9}").unwrap_err().contains("loki-9"));
        assert!(scene.fill_placeholders("{=what}").unwrap_err().contains("ask for"));
    }

    #[test]
    fn the_run_must_confirm_exactly_one_choice() {
        let text = "Queries?\nask: queries\ndo: {\"kill\": {\"pod\": \"ingester-1\"}}\n- works: all\n  Why.\n- works, no spare: barely\n";
        let scene = lines("scenario: six-ingesters\nt: 61s");
        let prediction = Prediction::parse(&lines(text)).unwrap();
        assert_eq!(prediction.correct_choice(&scene), Ok(1));
        let ambiguous = Prediction::parse(&lines(&text.replace("works:", "works, no spare:"))).unwrap();
        assert!(ambiguous.correct_choice(&scene).unwrap_err().contains("2 choices"));
        assert!(
            answer_matches("5..25", "14.2")
                && !answer_matches("5..10", "14.2")
                && answer_matches("fails", "fails")
        );
    }

    #[test]
    fn log_lines_come_from_the_simulation_and_are_explained() {
        let html = render_log(&lines("scenario: healthy-3\nt: 20s\npod: loki-1\nonly: fast-join")).unwrap().0;
        assert!(
            html.contains("failed to fast-join the memberlist cluster at startup") && html.contains("<p>"),
            "{html}"
        );
        assert!(!html.contains("caller="), "{html}");
        assert!(render_log(&lines("scenario: healthy-3\nt: 20s\npod: loki-1\nonly: nonsense")).is_err());
    }
}
