//! The clusters of a lesson. Every state that a text shows is run here first, so its numbers, log lines and right
//! answers come from the run.

use std::fmt::Write as _;

use ringside::base::go::duration;
use ringside::doctor::logs::Decoder;
use ringside::doctor::logs::catalogue::Catalogue;
use ringside::figure::{Figure, Opening, Question};
use ringside::sim::Command;
use serde_json::{Value, json};

use super::html::{escaped, paragraph};

/// Attributes of the element that a link does not carry.
const BESIDE: [&str; 3] = ["stream", "follow", "speed"];
/// Tokens per ingester: few enough that readers see their owners.
const TOKENS: (&str, &str) = ("tokens", "8");

/// A cluster in the state that a step of a lesson shows.
#[derive(Debug)]
pub(super) struct Scene {
    figure: Figure,
    /// The lines that are attributes of the element.
    attributes: Vec<(String, String)>,
    /// Whether a command has changed the run.
    has_changed: bool,
}

/// Splits `key: value`.
fn pair(line: &str) -> Result<(&str, &str), String> {
    let (key, value) = line.split_once(':').ok_or_else(|| format!("`{line}` is not a `key: value` line"))?;
    Ok((key.trim(), value.trim()))
}

impl Scene {
    /// Runs what the lines of a block say: attributes of the element, then `do` with a command and `wait` with a time, in
    /// their order.
    pub(super) fn open(lines: &[String]) -> Result<Self, String> {
        let pairs = lines.iter().map(|line| pair(line)).collect::<Result<Vec<_>, _>>()?;
        let is_action = |(key, _): &&(&str, &str)| ["do", "wait"].contains(key);
        let attributes = [TOKENS].iter().chain(pairs.iter().filter(|pair| !is_action(pair)));
        let attributes =
            Vec::from_iter(attributes.map(|(key, value)| ((*key).to_owned(), (*value).to_owned())));
        let attribute =
            |name: &str| attributes.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone());
        let opening = Opening::read(attribute).map_err(|error| error.to_string())?;
        let figure = Figure::new(opening).map_err(|error| error.to_string())?;
        let mut scene = Self { figure, attributes, has_changed: pairs.iter().any(|pair| is_action(&pair)) };
        scene.figure.finish();
        pairs.iter().filter(is_action).try_for_each(|(key, value)| scene.act(key, value))?;
        Ok(scene)
    }

    fn act(&mut self, key: &str, value: &str) -> Result<(), String> {
        if key == "do" {
            let command = Command::parse(value).map_err(|error| error.to_string())?;
            return self.figure.apply(command).map_err(|error| error.to_string());
        }
        let time = duration::parse(value).map_err(|error| error.to_string())?;
        self.figure.seek(self.figure.now() + time);
        self.figure.finish();
        Ok(())
    }

    /// The state as attributes of the element. Commands only fit into a link.
    pub(super) fn state(&self) -> Result<Value, String> {
        let mut state = json!({});
        if self.has_changed {
            state["state"] = json!(self.figure.link().ok_or("this state has too many commands for a link")?);
        }
        let is_beside = |name: &str| !self.has_changed || BESIDE.contains(&name);
        for (name, value) in self.attributes.iter().filter(|(name, _)| is_beside(name)) {
            state[name] = json!(value);
        }
        Ok(state)
    }

    /// The cluster, to be drawn.
    pub(super) fn figure(&mut self) -> &mut Figure {
        &mut self.figure
    }

    /// Puts answers into a text: `{=owns ingester-1}` becomes `17.9`.
    pub(super) fn fill(&self, text: &str) -> Result<String, String> {
        let mut filled = String::with_capacity(text.len());
        let mut rest = text;
        while let Some((before, after)) = rest.split_once("{=") {
            let (question, after) = after.split_once('}').ok_or("`{=` has no `}`")?;
            filled.push_str(before);
            filled.push_str(&self.ask(question)?);
            rest = after;
        }
        Ok(filled + rest)
    }

    fn ask(&self, question: &str) -> Result<String, String> {
        let asked: Question = question.parse().map_err(|error| format!("{error}"))?;
        self.figure.ask(&asked).ok_or_else(|| format!("the cluster has no answer to `{question}`"))
    }
}

/// A question that readers answer before the run does.
#[derive(Debug)]
pub(super) struct Prediction {
    question: String,
    button: String,
    ask: String,
    /// The commands and waits between the question and its answer.
    actions: Vec<(String, String)>,
    options: Vec<Choice>,
}

#[derive(Debug)]
struct Choice {
    /// The answer of the run that makes this choice right: a word, or a range of numbers such as `5..25`.
    claim: String,
    /// The state that this choice is about, if each choice is about another one.
    scene: Option<Vec<String>>,
    text: String,
    reason: String,
}

/// Whether an answer confirms a claim.
fn holds(claim: &str, answer: &str) -> bool {
    let range = claim.split_once("..").and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)));
    match (range, answer.parse::<f64>()) {
        (Some((from, to)), Ok(answer)) => (from..=to).contains(&answer),
        _ => claim == answer,
    }
}

impl Prediction {
    /// Reads a block: the question, `button`, `ask`, `do` and `wait` lines, and choices: `- claim: text`, or `- claim in
    /// scenario at time: text`, each with its reason in the lines below.
    pub(super) fn read(lines: &[String]) -> Result<Self, String> {
        let mut lines = lines.iter().filter(|line| !line.trim().is_empty());
        let question = lines.next().ok_or("a prediction begins with its question")?.clone();
        let mut prediction = Self {
            question,
            button: "See".into(),
            ask: String::new(),
            actions: Vec::new(),
            options: Vec::new(),
        };
        for line in lines {
            if let Some(choice) = line.strip_prefix("- ") {
                let (claim, text) = pair(choice)?;
                let (claim, scene) = match claim.split_once(" in ") {
                    Some((claim, place)) => {
                        let (scenario, at) =
                            place.split_once(" at ").ok_or("`in SCENARIO at TIME` has no time")?;
                        (claim, Some(vec![format!("scenario: {scenario}"), format!("t: {at}")]))
                    }
                    None => (claim, None),
                };
                let (claim, text) = (claim.to_owned(), text.to_owned());
                prediction.options.push(Choice { claim, scene, text, reason: String::new() });
            } else if let Some(choice) = prediction.options.last_mut() {
                let _ = write!(choice.reason, "{} ", line.trim());
            } else {
                let (key, value) = pair(line)?;
                match key {
                    "button" => value.clone_into(&mut prediction.button),
                    "ask" => value.clone_into(&mut prediction.ask),
                    "do" | "wait" => prediction.actions.push((key.to_owned(), value.to_owned())),
                    _ => return Err(format!("a prediction can't have a line `{key}`")),
                }
            }
        }
        Ok(prediction)
    }

    /// The choice that the run confirms; an error unless it is exactly one.
    fn right(&self, scene: &[String]) -> Result<usize, String> {
        let run = |scene: &[String]| {
            let mut scene = Scene::open(scene)?;
            self.actions.iter().try_for_each(|(key, value)| scene.act(key, value))?;
            scene.ask(&self.ask)
        };
        // Most choices are about the same run.
        let shared =
            if self.options.iter().all(|choice| choice.scene.is_some()) { None } else { Some(run(scene)?) };
        let answer = |choice: &Choice| match (&choice.scene, &shared) {
            (None, Some(answer)) => Ok(answer.clone()),
            (own, _) => run(own.as_deref().unwrap_or(scene)),
        };
        let answers = self.options.iter().map(answer).collect::<Result<Vec<_>, String>>()?;
        let is_right = |place: &usize| holds(&self.options[*place].claim, &answers[*place]);
        let right = Vec::from_iter((0..answers.len()).filter(is_right));
        match right[..] {
            [right] => Ok(right),
            _ => Err(format!(
                "`{}`: {} choices are right, the run answers {answers:?}",
                self.question,
                right.len()
            )),
        }
    }

    /// The question as a form, with the answer for readers without JavaScript. `scene` is the state that it begins in.
    pub(super) fn html(&self, scene: &[String], number: usize) -> Result<String, String> {
        let right = &self.options[self.right(scene)?];
        let mut choices = String::new();
        let mut claims = Vec::new();
        for choice in &self.options {
            let state = choice.scene.as_deref().map(|lines| Scene::open(lines)?.state()).transpose()?;
            claims.push(json!({ "is": choice.claim, "scene": state }));
            let _ = write!(
                choices,
                "<label><input type=\"radio\" name=\"predict-{number}\"> <span>{}</span></label><div class=\"reason\" hidden>{}</div>",
                escaped(&choice.text),
                paragraph(&choice.reason),
            );
        }
        let actions = |wanted: &str| {
            let actions = self.actions.iter().filter(|(key, _)| key == wanted);
            Vec::from_iter(actions.map(|(_, value)| value.clone()))
        };
        let waits =
            actions("wait").iter().filter_map(|time| duration::parse(time).ok()).sum::<std::time::Duration>();
        let plan =
            json!({ "ask": self.ask, "do": actions("do"), "wait": waits.as_secs_f64(), "claims": claims });
        Ok(format!(
            "<form class=\"predict\" data-plan=\"{}\"><fieldset><legend>{}</legend>{choices}</fieldset>\
             <button type=\"submit\" class=\"primary\" disabled>{}</button><p role=\"status\"></p></form>\
             <details class=\"answer\"><summary>What the run says</summary><p><strong>{}.</strong></p>{}</details>",
            escaped(&plan.to_string()),
            escaped(&self.question),
            escaped(&self.button),
            escaped(&right.text),
            paragraph(&right.reason),
        ))
    }
}

/// The lines that a pod logs, each with its explanation from the catalogue.
pub(super) fn lines_of_log(lines: &[String]) -> Result<String, String> {
    let mut scenario = Vec::new();
    let (mut pod, mut only) = ("", Vec::new());
    for line in lines {
        match pair(line)? {
            ("pod", name) => pod = name,
            ("only", words) => only = words.split(", ").collect(),
            _ => scenario.push(line.clone()),
        }
    }
    let scene = Scene::open(&scenario)?;
    let all = scene.figure.logged(pod).ok_or_else(|| format!("there is no pod `{pod}`"))?;
    let told = Vec::from_iter(all.filter(|(_, text)| only.iter().any(|word| text.contains(word))));
    if told.is_empty() {
        return Err(format!("{pod} logs nothing with {only:?}"));
    }
    let mut entries = vec![None; told.len()];
    let mut decoder = Decoder::with_observer(|seen| entries[seen.line as usize - 1] = seen.entry);
    told.iter().for_each(|(_, text)| decoder.feed(format!("{text}\n").as_bytes()));
    decoder.finish();
    let mut html = "<ol class=\"log\">".to_owned();
    for ((at, text), entry) in told.iter().zip(entries) {
        let known = entry.map(|entry| &Catalogue::embedded().entries[entry as usize]);
        let meaning = known.map(|known| format!("<p>{}</p>", escaped(&known.title))).unwrap_or_default();
        let time = format!("{:.1} s", at.as_secs_f64());
        let _ = write!(html, "<li><time>{time}</time><code>{}</code>{meaning}</li>", escaped(&short(text)));
    }
    Ok(html + "</ol>")
}

/// A line without its time and its place in the source.
fn short(line: &str) -> String {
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
    fn a_state_is_what_happened_in_it_and_texts_can_ask_it() {
        let text =
            "scenario: six-ingesters\nt: 61s\ndo: {\"kill\": {\"pod\": \"ingester-4\"}}\nwait: 70s\nspeed: 2";
        let scene = Scene::open(&lines(text)).unwrap();
        assert_eq!(scene.fill("It is {=state ingester-4}.").unwrap(), "It is UNHEALTHY.");
        assert_eq!(scene.state().unwrap()["speed"], "2");
        assert!(scene.fill("{=state loki-9}").unwrap_err().contains("loki-9"));
        assert!(scene.fill("{=what}").unwrap_err().contains("ask for"));
    }

    #[test]
    fn exactly_one_choice_is_right_and_the_run_says_which() {
        let text = "Queries?\nask: queries\ndo: {\"kill\": {\"pod\": \"ingester-1\"}}\n- works: all\n  Why.\n- works, no spare: barely\n";
        let scene = lines("scenario: six-ingesters\nt: 61s");
        let prediction = Prediction::read(&lines(text)).unwrap();
        assert_eq!(prediction.right(&scene), Ok(1));
        let both = Prediction::read(&lines(&text.replace("works:", "works, no spare:"))).unwrap();
        assert!(both.right(&scene).unwrap_err().contains("2 choices"));
        assert!(holds("5..25", "14.2") && !holds("5..10", "14.2") && holds("fails", "fails"));
    }

    #[test]
    fn log_lines_come_from_the_run_with_their_meaning() {
        let html = lines_of_log(&lines("scenario: healthy-3\nt: 20s\npod: loki-1\nonly: fast-join")).unwrap();
        assert!(
            html.contains("failed to fast-join the memberlist cluster at startup") && html.contains("<p>"),
            "{html}"
        );
        assert!(!html.contains("caller="), "{html}");
        assert!(lines_of_log(&lines("scenario: healthy-3\nt: 20s\npod: loki-1\nonly: nonsense")).is_err());
    }
}
