//! Simulates the clusters of a lesson at build time, so that the lesson's numbers, log lines and correct
//! answers come from a simulation run.

use std::collections::BTreeMap;

use maud::{Markup, PreEscaped, html};
use ringside::base::go::duration;
use ringside::figure::{Figure, FigureOptions, FigureProbe};
use ringside::sim::Command;

use crate::learn::source::split_key_value;

/// The attributes of `<ringside-figure>` that a permalink in the `state` attribute replaces.
const LINK_ATTRIBUTES: [&str; 6] = ["state", "scenario", "seed", "t", "observer", "tokens"];
/// The default `tokens` attribute: the number of tokens per ingester, low enough that individual tokens are
/// visible.
const DEFAULT_TOKENS_ATTRIBUTE: (&str, &str) = ("tokens", "8");

/// The attributes of a `<ringside-figure>` element, by name.
pub(in crate::learn) type FigureAttributes = BTreeMap<String, String>;

/// A cluster in the state that a step of a lesson shows.
#[derive(Debug)]
pub(in crate::learn) struct LessonScene {
    figure: Figure,
    /// The attributes of the `<ringside-figure>` element, from the lines of the Markdown block.
    attributes: Vec<(String, String)>,
    /// Whether the block has `do` or `wait` actions, which change the simulation after it starts.
    has_actions: bool,
}

impl LessonScene {
    /// Builds the scene from the `key: value` lines of a `figure` block. `do` (a command) and `wait` (a
    /// duration) are actions, which run in order; all other keys are attributes of the element.
    pub(in crate::learn) fn from_lines(lines: &[String]) -> Result<Self, String> {
        let pairs = lines.iter().map(|line| split_key_value(line)).collect::<Result<Vec<_>, _>>()?;
        let is_action = |(key, _): &&(&str, &str)| ["do", "wait"].contains(key);
        let attributes =
            [DEFAULT_TOKENS_ATTRIBUTE].iter().chain(pairs.iter().filter(|pair| !is_action(pair)));
        let attributes: Vec<_> =
            attributes.map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
        let attribute =
            |name: &str| attributes.iter().rfind(|(key, _)| key == name).map(|(_, value)| value.clone());
        let options = FigureOptions::from_attributes(attribute).map_err(|error| error.to_string())?;
        let figure = Figure::new(options).map_err(|error| error.to_string())?;
        let mut scene = Self { figure, attributes, has_actions: pairs.iter().any(|pair| is_action(&pair)) };
        scene.figure.finish_pending_work();
        pairs.iter().filter(is_action).try_for_each(|(key, value)| scene.apply_action(key, value))?;
        Ok(scene)
    }

    pub(super) fn apply_action(&mut self, key: &str, value: &str) -> Result<(), String> {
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
    pub(in crate::learn) fn to_attributes(&self) -> Result<FigureAttributes, String> {
        // A figure stays at the moment that the text describes, until the reader starts it.
        let is_about_motion = self.attributes.iter().any(|(name, _)| name == "follow");
        let play = if is_about_motion { "visible" } else { "click" };
        let mut attributes = FigureAttributes::from([("play".into(), play.into())]);
        if self.has_actions {
            let link = self.figure.permalink_query().ok_or("this state has too many commands for a link")?;
            attributes.insert("state".into(), link);
        }
        let is_needed = |name: &str| !self.has_actions || !LINK_ATTRIBUTES.contains(&name);
        attributes.extend(self.attributes.iter().filter(|(name, _)| is_needed(name)).cloned());
        Ok(attributes)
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
        assert_eq!(scene.to_attributes().unwrap()["play"], "click");
        assert!(scene.fill_placeholders("{=state loki-9}").unwrap_err().contains("loki-9"));
        assert!(scene.fill_placeholders("{=what}").unwrap_err().contains("ask for"));
    }
}
