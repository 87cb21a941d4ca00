//! A comparison for one screen of a terminal: the verdict, what changes, and the titles of the steps.

use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Style};
use ringside_engine::base::text::{capitalize, join_sentences};

use super::model::{Comparison, Trend};
use super::verdict::{Cost, CostKind};
use super::views::with_steps;

/// The first form explains every cost, the second only the alarming ones, and the third also leaves out the steps.
pub(super) fn write_forms(comparison: &Comparison) -> Vec<Document> {
    [(true, true), (false, true), (false, false)]
        .map(|(has_notes, has_steps)| write(comparison, has_notes, has_steps))
        .into()
}

fn write(comparison: &Comparison, has_notes: bool, has_steps: bool) -> Document {
    let mut document = Document::default();
    document.add_lead(BlockRole::Plain, Style::Strong, &comparison.headline(), &comparison.detail());

    let of_events = comparison.gains().into_iter().map(|gain| {
        let now = gain.now.as_ref().map_or("", |cell| &cell.short);
        format!("{}. {}: {now} → {}.", capitalize(&gain.event), gain.columns, gain.after.short)
    });
    let further = comparison.further_changes(Trend::Better).into_iter();
    let gains: Vec<_> =
        of_events.chain(further.map(|[label, now, after]| format!("{label}: {now} → {after}."))).collect();
    add_list(&mut document, "Gains: ", gains.into_iter().map(|gain| (Style::Plain, gain)));

    let describe_cost = |Cost { kind, value, note, is_alarming }| {
        // For these, the value only names the event or the number, and the note says what happens.
        let needs_note = is_alarming
            || matches!(
                kind,
                CostKind::Setback | CostKind::NewRisk | CostKind::NewWarning | CostKind::Upkeep
            );
        let note = if has_notes || needs_note { &*note } else { "" };
        let text = join_sentences([&*format!("{}: {value}.", kind.label()), note]);
        (if is_alarming { Style::Bad } else { Style::Plain }, text)
    };
    add_list(&mut document, "Costs: ", comparison.costs().into_iter().map(describe_cost));

    if has_steps && comparison.has_steps() {
        let titles = with_steps(comparison, |steps| {
            (1..)
                .zip(steps)
                .map(|(number, step)| format!("{number}.\u{202f}{}.", step.title))
                .collect::<Vec<_>>()
        });
        add_list(&mut document, "Steps: ", [(Style::Plain, titles.join(" "))].into_iter());
    }
    document.blank_line();
    document
}

/// Only the first item has the label, and the others are indented by as much.
fn add_list(document: &mut Document, label: &str, items: impl Iterator<Item = (Style, String)>) {
    for (index, (style, text)) in items.enumerate() {
        if index == 0 {
            document.blank_line();
        }
        let prefix = if index == 0 { label.to_owned() } else { " ".repeat(label.len()) };
        document.styled([Style::Strong.span(prefix)], [style.span(text)]);
    }
}
