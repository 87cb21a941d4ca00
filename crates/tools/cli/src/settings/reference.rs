//! The reference of settings: all of them, or those of one question.

use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::facts::times::SETTINGS_IN_SECONDS;
use ringside_engine::base::document::{Document, DocumentWriter as _, Style};
use ringside_engine::base::table::Table;
use ringside_plan::settings::list_settings;
use ringside_whatif::{AllowedValues, Parameter, Question};

use super::AFTER;
use super::meanings::{GROUPS, meaning_of};

const SYNTAX: &str = "`ringside whatif --set`, `ringside plan --set` and blocks take the same names and values. Write a \
    name with underscores or with hyphens. A switch is `on` or `off`, or also `true` or `false`. A time is in seconds, or \
    has a unit, such as `2m`. `mode` and `storage` also take the chart’s words, such as `SingleBinary` and `s3`.";
const SWITCH: &str = "on, off";

/// `questions` begins with those whose limits apply to a cluster.
pub(crate) fn describe_all(questions: &[&Question]) -> Document {
    let plan_names: Vec<_> = list_settings().into_iter().map(|(name, _)| format!("`{name}`")).collect();
    let mut document = Document::default();
    document.add_paragraph(SYNTAX);
    document.add_paragraph(&format!(
        "In `compare`, a name that begins with `after_` is the same setting after the change. \
         `ringside whatif QUESTION --help` shows a question’s defaults and limits. `plan` reads the cluster from your \
         files, so it only takes {}. A block takes no setting of traffic, or for single questions.",
        plan_names.join(", ")
    ));
    for (heading, settings) in GROUPS {
        let mut table = Table::new(&["Setting", "Values", "Meaning"]);
        for (name, meaning) in *settings {
            table.add_texts(&[&format!("`{name}`"), &describe_values(name, questions), meaning]);
        }
        document.add_heading(heading);
        document.add_table(table);
    }
    document
}

pub(crate) fn add_settings_of(document: &mut Document, question: &Question) {
    let width = question.knobs.iter().map(|parameter| parameter.name.len()).max().unwrap_or(0);
    for parameter in question.knobs {
        let meaning = match parameter.name.strip_prefix(AFTER) {
            Some(name) => &format!("{name} after the change."),
            None => meaning_of(parameter.name).unwrap_or(parameter.label),
        };
        let default = if parameter.default.is_empty() {
            String::new()
        } else {
            format!("; default: {}", parameter.default)
        };
        let values = Style::Faint.span(format!(" [{}{default}]", describe_parameter(parameter)));
        document.styled(
            [Style::Strong.span(format!("{:width$}  ", parameter.name))],
            [Style::Plain.span(meaning), values],
        );
    }
}

fn describe_parameter(parameter: &Parameter) -> String {
    let name = parameter.name.strip_prefix(AFTER).unwrap_or(parameter.name);
    match parameter.choice {
        AllowedValues::Number(min, max) if SETTINGS_IN_SECONDS.contains(&name) => format!("{min} to {max} s"),
        AllowedValues::Number(min, max) => format!("{min} to {max}"),
        AllowedValues::OneOf(["off", "on"]) => SWITCH.to_owned(),
        AllowedValues::OneOf(values) => values.join(", "),
        AllowedValues::Text { .. } => "text".to_owned(),
    }
}

fn describe_values(name: &str, questions: &[&Question]) -> String {
    let is_of_cluster = ClusterFacts::is_setting(name);
    let asking = if is_of_cluster { &questions[..1] } else { questions };
    if let Some(parameter) = asking.iter().flat_map(|question| question.knobs).find(|it| it.name == name) {
        return describe_parameter(parameter);
    }
    if SETTINGS_IN_SECONDS.contains(&name) {
        return "a time".to_owned();
    }

    // The reader names what it takes when it gets something else.
    let read = |value: &'static str| ClusterFacts::read(&|other| if other == name { value } else { "" });
    match read("?") {
        Err(_) if read("true").is_ok() => SWITCH.to_owned(),
        Err(error) => error.allowed.replace(" and ", ", "),
        Ok(_) if name.ends_with("_version") => "such as 6.55.0".to_owned(),
        Ok(_) => "text".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ringside_whatif::cluster::open::CHART_VERSION;

    use super::*;

    #[test]
    fn exactly_the_settings_that_are_read_have_a_meaning() {
        let parameters = ringside_whatif::QUESTIONS.into_iter().flat_map(|question| question.knobs);
        let mut read: BTreeSet<_> = parameters.map(|it| it.name.trim_start_matches(AFTER)).collect();
        read.extend(ClusterFacts::written_names().chain([CHART_VERSION]));
        read.extend(list_settings().into_iter().map(|(name, _)| name));

        let mut explained: Vec<_> = GROUPS.iter().flat_map(|(_, it)| *it).map(|(name, _)| *name).collect();
        explained.sort_unstable();
        assert_eq!(explained, read.into_iter().collect::<Vec<_>>());
    }
}
