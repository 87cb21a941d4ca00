//! Reads `--set` for `whatif` and `plan`, which take the same names and values as a block.

mod meanings;
pub(crate) mod reference;

use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::facts::spelling::{parse_switch, to_written_word};
use ringside_plan::stored::current_name;
use ringside_whatif::cluster::open::CHART_VERSION;
use ringside_whatif::{WhatIfQuery, WhatifError};

use crate::input::InputError;
use crate::suggest::did_you_mean;

/// A name and a value.
pub(crate) type Setting = (String, String);

const AFTER: &str = "after_";

pub(crate) fn parse_setting(text: &str) -> Result<Setting, String> {
    let (key, value) = text.split_once('=').ok_or_else(|| format!("{text:?} is not KEY=VALUE"))?;
    Ok((key.to_owned(), value.to_owned()))
}

/// Blocks write a name with hyphens.
fn common_name(name: &str) -> String {
    name.replace('-', "_")
}

pub(crate) fn for_plan((name, value): &Setting) -> Setting {
    let name = common_name(name);
    let value = if name.contains("chart") { value.strip_prefix("loki-").unwrap_or(value) } else { value };
    (current_name(&name).to_owned(), value.to_owned())
}

/// The setting as the question spells it.
pub(crate) fn for_question(query: &WhatIfQuery, (name, value): &Setting) -> Result<Setting, InputError> {
    let name = common_name(name);
    if name == CHART_VERSION {
        return Ok((name, value.clone()));
    }
    let try_value = |value: &str| query.clone().set(&name, value);
    let Err(error) = try_value(value) else { return Ok((name, value.clone())) };

    let word = to_written_word(name.strip_prefix(AFTER).unwrap_or(&name), value).map(str::to_owned);
    // One question takes a switch as true or false.
    let mut spellings = word.into_iter().chain(parse_switch(value).map(|is_on| is_on.to_string()));
    match (spellings.find(|spelling| try_value(spelling).is_ok()), error) {
        (Some(value), _) => Ok((name, value)),
        (None, WhatifError::Setting { question, name }) => {
            let own_names = query.question.knobs.iter().map(|parameter| parameter.name);
            let known = own_names.chain(ClusterFacts::written_names()).filter(|known| *known != name);
            Err(InputError::scenario(format!(
                "{question} has no setting {name:?}.{} For its settings, run `ringside whatif {question} --help`",
                did_you_mean(&name, known)
            )))
        }
        (None, error) => Err(InputError::scenario(error)),
    }
}
