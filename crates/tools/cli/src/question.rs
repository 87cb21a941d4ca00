//! What the user has to settle before files give an answer, with the commands that do so.

use ringside_engine::base::document::Document;

use crate::terminal::print_aside;

#[derive(Debug, thiserror::Error)]
#[error("{headline} {detail}")]
pub(crate) struct FilesQuestion {
    pub(crate) headline: String,
    pub(crate) detail: String,
    /// Each with its label, which may be empty.
    pub(crate) commands: Vec<(String, String)>,
}

impl FilesQuestion {
    pub(crate) fn print_commands(&self) {
        let mut document = Document::default();
        self.add_commands_to(&mut document);
        print_aside(&document);
    }

    pub(crate) fn add_commands_to(&self, document: &mut Document) {
        for (label, command) in &self.commands {
            document.blank_line();
            if !label.is_empty() {
                document.heading(label.replace('\n', "\\n"));
            }
            document.command(2, command.replace('\n', "\\n"));
        }
    }
}
