//! Turns the files and folders of a command line into the files of one Loki, or into a question.

mod scope;
pub(crate) mod walk;

use std::path::{Path, PathBuf};

use ringside_cluster::command::quote;
use ringside_config::finder::{
    self, FileQuestion, FileRole, Found, Installation, MAX_INSTALLATIONS, Need, Origin,
};
use ringside_engine::base::text::{format_list, format_short_list, join_sentences, plural};
use ringside_whatif::cluster::reading::ClusterReading;

use self::scope::Scope;
use self::walk::Walk;
use crate::input::{self, InputError, Limit};
use crate::question::FilesQuestion;

const MAX_LISTED: usize = 5;

/// How to give files to the command that is running.
#[derive(Clone, Copy)]
pub(crate) struct Usage<'a> {
    pub(crate) command: &'a str,
    /// It comes before each file.
    pub(crate) flag: Option<&'a str>,
}

pub(crate) struct ClusterFiles {
    pub(crate) found: Found,
    pub(crate) walk: Walk,
    named: Vec<String>,
}

impl Usage<'_> {
    pub(crate) fn with<'p>(self, paths: impl Iterator<Item = &'p str>) -> String {
        let mut words = vec![format!("ringside {}", self.command)];
        for path in paths {
            words.extend(self.flag.map(str::to_owned));
            let is_like_flag = path.starts_with('-') && path != "-";
            words.push(quote(&if is_like_flag { format!("./{path}") } else { path.to_owned() }).to_string());
        }
        words.join(" ")
    }
}

impl ClusterFiles {
    pub(crate) fn read(paths: &[PathBuf]) -> Result<Self, InputError> {
        Self::read_after(Walk::default(), paths)
    }

    /// `walk` has the files that come first, and were read already.
    pub(crate) fn read_after(mut walk: Walk, paths: &[PathBuf]) -> Result<Self, InputError> {
        for path in paths {
            if path.is_dir() {
                walk.add_folder(path)?;
            } else {
                walk.add_named(path, input::read(path, Limit::ClusterFiles)?)?;
            }
        }
        Ok(Self::find(walk))
    }

    pub(crate) fn find(mut walk: Walk) -> Self {
        let sources = std::mem::take(&mut walk.sources);
        let named: Vec<_> = sources
            .iter()
            .filter(|file| file.origin == Origin::Named)
            .map(|file| file.path.clone())
            .collect();

        let found = match &walk.folders[..] {
            [folder]
                if named.is_empty()
                    && let Some(scope) = Scope::new(folder) =>
            {
                scope.find(sources, &walk)
            }
            _ => finder::find_with(sources, "", &|path| walk.load(path.as_ref())),
        };
        Self { found, walk, named }
    }

    pub(crate) fn is_named(&self, path: &str) -> bool {
        self.named.iter().any(|name| name == path)
    }

    /// The only installation, if its files are complete.
    pub(crate) fn choose(&self, usage: Usage<'_>) -> Result<&Installation, FilesQuestion> {
        match &self.found.installations[..] {
            [] => Err(FilesQuestion {
                headline: "No file that Ringside can read sets up Loki here.".to_owned(),
                detail: join_sentences([
                    "It looks for Compose files, manifests, Helm values and Loki’s configuration. If a tool \
                     generates yours, give its output, or that of `helm get manifest`.",
                    &self.describe_others(),
                ]),
                commands: Vec::new(),
            }),
            [only] => match &only.question {
                None => Ok(only),
                Some(question) => Err(FilesQuestion {
                    headline: question.headline(),
                    detail: join_sentences([&*question.detail(), &self.describe_others()]),
                    commands: vec![(String::new(), command_for(only, usage))],
                }),
            },
            _ => Err(self.ask_which(&|it| command_for(it, usage))),
        }
    }

    pub(crate) fn ask_which(&self, command_for: &dyn Fn(&Installation) -> String) -> FilesQuestion {
        let all = &self.found.installations;
        let bound = if all.len() < MAX_INSTALLATIONS { "" } else { "at least " };
        FilesQuestion {
            headline: "Which Loki do you mean?".to_owned(),
            detail: format!("These files describe {bound}{}.", plural(all.len() as u64, "installation")),
            commands: all.iter().map(|it| (it.label(), command_for(it))).collect(),
        }
    }

    pub(crate) fn read_cluster(&self, usage: Usage<'_>) -> Result<ClusterReading, InputError> {
        ClusterReading::of_files(&self.choose(usage)?.texts()).map_err(InputError::scenario)
    }

    /// Which files were used. Empty if the user named them all.
    pub(crate) fn describe(&self) -> String {
        let [installation] = &self.found.installations[..] else { return String::new() };
        if installation.files.iter().all(|file| self.is_named(&file.path)) {
            return String::new();
        }

        let used = installation.files.iter().map(|file| match &file.role {
            FileRole::Supports => file.path.clone(),
            role => format!("{} ({role})", file.path),
        });
        let used = format!("Used: {}.", format_list(&used.collect::<Vec<_>>()));
        let skipped =
            match self.walk.paths.len().saturating_sub(installation.files.len() + self.found.unused.len()) {
                0 => String::new(),
                count => format!("Skipped {}.", plural(count as u64, "other file")),
            };
        join_sentences([&*used, &self.describe_others(), &skipped])
    }

    /// Like `describe`, without the folders and the roles.
    pub(crate) fn describe_briefly(&self) -> String {
        let [installation] = &self.found.installations[..] else { return String::new() };
        if installation.files.iter().all(|file| self.is_named(&file.path)) {
            return String::new();
        }

        // The folder tells which of a repository's files this is, if there is room for it.
        let is_alone = installation.files.len() == 1 && !self.found.unused.is_empty();
        let paths = installation.files.iter().map(|file| &*file.path);
        let names: Vec<_> =
            paths.filter_map(|path| if is_alone { Some(path) } else { path.rsplit('/').next() }).collect();
        let others = match self.found.unused.len() + self.walk.unread.len() {
            0 => String::new(),
            count => format!(", without {} that --verbose names", plural(count as u64, "file")),
        };
        format!("From {}{others}.", format_short_list(&names, MAX_LISTED))
    }

    fn describe_others(&self) -> String {
        let list = |label: &str, names: &[String]| match names {
            [] => String::new(),
            names => format!("{label}: {}.", format_short_list(names, MAX_LISTED)),
        };
        join_sentences([
            &*list("Also about Loki, but not used", &self.found.unused),
            &list("Not read", &self.walk.unread),
        ])
    }
}

fn command_for(installation: &Installation, usage: Usage<'_>) -> String {
    let stdin = input::display_name(Path::new("-"));
    let excerpt = installation.script().zip(installation.script_lines.as_ref());
    let is_piped = |path: &str| path == stdin || excerpt.is_some_and(|(script, _)| script == path);
    let mut paths: Vec<_> =
        installation.files.iter().map(|file| if is_piped(&file.path) { "-" } else { &file.path }).collect();

    let Some((question, producer)) = installation.question.as_ref().and_then(|it| Some((it, it.command()?)))
    else {
        match installation.question {
            None | Some(FileQuestion::Missing { need: Need::Unmounted, .. }) => {}
            Some(FileQuestion::Base { .. }) => paths.insert(0, "BASE"),
            Some(_) => paths.push("FILE"),
        }
        let pipe = excerpt.map(|(script, lines)| {
            format!("sed -n {},{}p <{} | ", lines.start(), lines.end(), quote(script))
        });
        return pipe.unwrap_or_default() + &usage.with(paths.into_iter());
    };

    // An override may mount another configuration, so the output decides which is read.
    let consumer = usage.with(["-"].into_iter());
    match question.path().rsplit_once('/') {
        Some((folder, _))
            if !matches!(question, FileQuestion::Manifest { .. } | FileQuestion::Variants { .. }) =>
        {
            format!("(cd -- {} && {producer} | {consumer})", quote(folder))
        }
        _ => format!("{producer} | {consumer}"),
    }
}
