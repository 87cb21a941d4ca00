//! Lists the questions, and explains one.

use ringside_engine::base::document::{Document, DocumentWriter as _, Style};
use ringside_whatif::experiment::PAGE;
use ringside_whatif::{QUESTIONS, WhatIfQuery};

use crate::settings::reference;

pub(super) const SURVIVES: &str = "survives";
pub(super) const COMPARE: &str = "compare";

pub(super) fn list() -> Document {
    let mut document = Document::default();
    for question in QUESTIONS {
        let name = Style::Strong.span(format!("{:20} ", question.name));
        document.styled([name], [Style::Plain.span(format!("What if {}", question.title))]);
    }
    document.add_paragraph("To see what your own Loki survives, give its folder or its files:");
    document.command(2, "ringside whatif .");
    document
        .add_paragraph("To run the same events with and without a change, give a page with an experiment:");
    document.command(2, "ringside whatif try PAGE.md");
    document.add_paragraph("To see the settings of a question:");
    document.command(2, "ringside whatif lose-ingesters --help");
    document
}

/// The help for `ringside whatif NAME --help`. `words` are the arguments.
pub(crate) fn explain_named(words: &[String]) -> Option<Document> {
    let question = match words {
        [command, name, ..] if command == "whatif" && name == PAGE => {
            return Some(super::experiment::explain());
        }
        [command, name, ..] if command == "whatif" => WhatIfQuery::new(name).ok()?.question,
        _ => return None,
    };
    let mut document = Document::default();
    document.heading(format!("What if {}", question.title));
    document.blank_line();
    document.command(2, format!("ringside whatif {} [FILE|DIR]... [--set KEY=VALUE]...", question.name));
    document.blank_line();
    reference::add_settings_of(&mut document, question);
    document.add_paragraph(
        "`ringside whatif --settings` lists the further settings of a cluster, and `ringside whatif --help` the options.",
    );
    Some(document)
}
