//! Fills the placeholders in the catalogue's texts with what the lines say.

use ringside_engine::base::text::{capitalize, fill_template};

use super::program::UNKNOWN_PROGRAM;
use crate::logs::parse::fields::port_of;

/// Loki's gRPC port, for lines that name none.
const DEFAULT_PORT: u16 = 9095;

/// Whether a problem is going on, or is over.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tense {
    Present,
    Past,
}

/// The process that logged the lines.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Subject<'i> {
    #[default]
    Unnamed,
    Pod(&'i str),
    Several,
}

impl<'i> Subject<'i> {
    /// A process whose pod isn't known goes by the name of its file, which is no subject for a sentence.
    pub(crate) fn of(pods: &'i [String], files: &[String]) -> Self {
        let is_file = |pod: &String| files.iter().any(|file| file.rsplit(['/', '\\']).next() == Some(pod));
        match pods {
            _ if pods.is_empty() || pods.iter().any(is_file) => Self::Unnamed,
            [pod] => Self::Pod(pod),
            _ => Self::Several,
        }
    }

    /// Whether `template` will show the name of a pod.
    pub(crate) fn is_named_in(self, template: &str) -> bool {
        matches!(self, Self::Pod(_)) && ["{process}", "{Process}"].iter().any(|name| template.contains(name))
    }

    fn words(self) -> &'i str {
        match self {
            Self::Unnamed => UNKNOWN_PROGRAM,
            Self::Pod(name) => name,
            Self::Several => "each of these processes",
        }
    }
}

/// The values for a text. The default gives a text that is true of any line.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Placeholders<'i> {
    pub(crate) subject: Subject<'i>,
    /// The address of the other process.
    pub(crate) address: Option<&'i str>,
    /// The names that the lines are about, as a list.
    pub(crate) names: Option<&'i str>,
    pub(crate) count: u64,
}

impl Placeholders<'_> {
    pub(crate) fn fill(&self, template: &str) -> String {
        fill_template(template, |name| {
            Some(match name {
                "Process" if !matches!(self.subject, Subject::Pod(_)) => capitalize(self.subject.words()),
                "Process" | "process" => self.subject.words().to_owned(),
                "address" => self.address.unwrap_or("that address").to_owned(),
                "peer" => self.address.unwrap_or("another process").to_owned(),
                "port" => self.address.and_then(port_of).unwrap_or(DEFAULT_PORT).to_string(),
                "names" => self.names.unwrap_or("a name").to_owned(),
                "count" => self.count.to_string(),
                _ => return None,
            })
        })
    }
}
