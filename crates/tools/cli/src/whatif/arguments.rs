//! Sorts the arguments of `whatif` into a question and the files of a cluster.

use std::path::{Path, PathBuf};

use ringside_cluster::command::quote;
use ringside_doctor::input::kind::{self, InputKind};
use ringside_doctor::input::unsupported::UnsupportedInput;
use ringside_whatif::{QUESTIONS, WhatIfQuery};

use super::questions::SURVIVES;
use crate::files::ClusterFiles;
use crate::files::walk::Walk;
use crate::input::{self, InputError, Limit};
use crate::question::FilesQuestion;
use crate::remote::is_address;
use crate::suggest::did_you_mean;

pub(super) struct Request {
    pub(super) query: WhatIfQuery,
    /// As it has to be typed.
    pub(super) question: String,
    pub(super) paths: Vec<PathBuf>,
    pub(super) files: Option<ClusterFiles>,
}

enum FirstArgument {
    Question(Box<WhatIfQuery>),
    Folder,
    /// With its text, because a pipe can only be read once.
    File(String),
}

impl Request {
    /// `values` were given with `-f`, and come last.
    pub(super) fn read(inputs: &[String], values: &[PathBuf]) -> Result<Self, InputError> {
        let mut paths: Vec<_> = inputs.iter().map(PathBuf::from).chain(values.iter().cloned()).collect();
        let mut query = WhatIfQuery::new(SURVIVES).map_err(InputError::scenario)?;
        let mut question = SURVIVES.to_owned();
        let mut walk = Walk::default();
        match inputs.first().map(|first| identify(first)).transpose()? {
            Some(FirstArgument::Question(asked)) => {
                query = *asked;
                question.clone_from(&inputs[0]);
                paths.remove(0);
            }
            Some(FirstArgument::File(text)) => walk.add_named(&paths[0], text)?,
            Some(FirstArgument::Folder) | None => {}
        }

        let unread = &paths[walk.sources.len()..];
        let files = if paths.is_empty() { None } else { Some(ClusterFiles::read_after(walk, unread)?) };
        Ok(Self { query, question, paths, files })
    }
}

/// Whatever can be a question is one.
fn identify(argument: &str) -> Result<FirstArgument, InputError> {
    let path = Path::new(argument);
    let to_question = |query| FirstArgument::Question(Box::new(query));
    if let Ok(query) = WhatIfQuery::new(argument) {
        return Ok(to_question(query));
    }
    if argument.contains(".html") {
        match WhatIfQuery::from_link(argument) {
            Ok(query) => return Ok(to_question(query)),
            Err(error) if !path.exists() => return Err(InputError::scenario(error)),
            Err(_) => {}
        }
    }
    if path.is_dir() {
        return Ok(FirstArgument::Folder);
    }
    if argument != "-" && path.extension().is_none() && !path.exists() && !is_address(argument) {
        return Err(InputError::scenario(format!(
            "there is no question, file or folder {:?}.{} For the questions, run `ringside whatif`",
            input::display_name(path),
            did_you_mean(argument, QUESTIONS.iter().map(|question| question.name))
        )));
    }

    let text = input::read(path, Limit::ClusterFiles)?;
    let error = match WhatIfQuery::from_json(&text) {
        Ok(query) => return Ok(to_question(query)),
        Err(error) => InputError::in_file(path, error),
    };
    let is_json = text.trim_start().starts_with('{') && !text.trim_start().starts_with("{{");
    let is_for_other_command = kind::wrong_input_hint(&text, Ok(InputKind::Config)).is_some();
    if kind::detect(text.as_bytes(), true) == InputKind::Config || !is_json && !is_for_other_command {
        return Ok(FirstArgument::File(text));
    }
    Err(input::wrong_command_or(path, &text, Err(UnsupportedInput::Whatif), error))
}

pub(super) fn quote_path(path: &Path) -> String {
    let path = path.to_string_lossy();
    let is_like_flag = path.starts_with('-') && path != "-";
    quote(&if is_like_flag { format!("./{path}") } else { path.into_owned() }).to_string()
}

pub(super) fn suggest_plan(paths: &[PathBuf]) -> String {
    match paths {
        [old, new] => format!("ringside plan {} {}", quote_path(old), quote_path(new)),
        _ => "ringside plan OLD NEW".to_owned(),
    }
}

pub(super) fn refuse_namespace(namespace: &str) -> FilesQuestion {
    let namespace = quote(namespace);
    FilesQuestion {
        headline: "whatif reads files, and not a running cluster.".to_owned(),
        detail: "Helm can print those of your release.".to_owned(),
        commands: vec![
            ("Find the release’s name:".to_owned(), format!("helm list -n {namespace}")),
            (
                "Get its table:".to_owned(),
                format!("helm get manifest -n {namespace} RELEASE | ringside whatif -"),
            ),
        ],
    }
}
