//! Lays out what `run` tells: what was done, what that did to requests and log lines, and the totals.

use ringside_draw::sheet::{RequestError, Tone, Verdict};
use ringside_engine::base::document::{Document, DocumentWriter as _, Style};
use ringside_engine::base::table::{Mark, Table, TableCell};
use ringside_engine::base::text::{capitalize, join_sentences, plural};
use ringside_engine::sim::experiment::ScenarioReport;
use ringside_figure::storyboard::{Panel, Storyboard};
use ringside_simulator::narration::retelling::{Chapter, Retelling};

const COLUMNS: [&str; 3] = ["Pushes", "Queries", "Log lines"];
const MAX_EVENTS: usize = 10;

pub(super) fn retell_block(title: String, storyboard: &Storyboard) -> Retelling {
    let to_chapter = |Panel { clock, shown, .. }: &Panel| Chapter {
        time: clock.clone(),
        caption: shown.caption.iter().map(|span| &*span.text).collect(),
        verdicts: shown.verdicts.clone(),
        errors: shown.errors.clone(),
    };
    let scope = storyboard
        .last_reset()
        .map(|step| format!("The totals only cover the last run, from step {step} on."));
    Retelling {
        title,
        cluster: storyboard.describe_cluster(),
        chapters: storyboard.panels.iter().map(to_chapter).collect(),
        events: Vec::new(),
        notes: [storyboard.notes()].into_iter().chain(scope).collect(),
    }
}

pub(super) fn to_document(story: &Retelling, report: &ScenarioReport) -> Document {
    let mut document = Document::default();
    document.heading(&story.title);
    document.styled([], [Style::Faint.span(capitalize(&story.cluster))]);

    let mut table = Table::new(&["", "", COLUMNS[0], COLUMNS[1], COLUMNS[2]]);
    for Chapter { time, caption, verdicts, .. } in &story.chapters {
        let cells = verdicts.iter().map(to_cell);
        table.add_row([time.clone().into(), caption.clone().into()].into_iter().chain(cells));
    }
    document.add_table(table);

    add_events(&mut document, &story.events);
    add_errors(&mut document, &story.chapters);
    document.add_paragraph(story.notes.join(" ").trim());
    let loses_lines = |it: &Chapter| it.verdicts.get(2).is_some_and(|lines| lines.tone == Tone::Fails);
    add_totals(&mut document, report, story.chapters.iter().any(loses_lines));
    document
}

fn to_cell(verdict: &Verdict) -> TableCell {
    let mut text = verdict.short.clone();
    let note = verdict.full_note();
    if !note.is_empty() {
        text += &format!(" ({note})");
    }
    let mark = match verdict.tone {
        Tone::Works | Tone::NoSpare => Mark::Good,
        Tone::Warns => Mark::Warning,
        Tone::Fails => Mark::Bad,
    };
    mark.cell(text)
}

fn add_events(document: &mut Document, events: &[(String, String)]) {
    if !events.is_empty() {
        document.blank_line();
    }
    for (time, text) in events.iter().take(MAX_EVENTS) {
        document.item(format!("{time}  "), text);
    }
    if events.len() > MAX_EVENTS {
        document.paragraph(format!("{} follow.", plural((events.len() - MAX_EVENTS) as u64, "more event")));
    }
}

/// The first error of each kind of request.
fn add_errors(document: &mut Document, chapters: &[Chapter]) {
    let mut errors: Vec<&RequestError> = Vec::new();
    for error in chapters.iter().flat_map(|chapter| &chapter.errors) {
        if errors.iter().all(|earlier| earlier.label != error.label) {
            errors.push(error);
        }
    }
    let lines = match errors[..] {
        [] => return,
        [first, second] if first.text == second.text => vec![("Error", &first.text)],
        _ => errors.iter().map(|error| (error.label, &error.text)).collect(),
    };
    document.blank_line();
    for (label, text) in lines {
        document.styled([Style::Faint.span(format!("{label}: "))], [Style::Plain.span(text)]);
    }
}

/// The totals leave out lines that are lost outside the run, such as those in MinIO.
fn add_totals(document: &mut Document, report: &ScenarioReport, has_loss: bool) {
    let summary = report.to_json();
    let totals = &report.simulation.world.ledger.tally;
    let pushes = totals.pushes_ok + totals.pushes_failed;
    let queries = totals.queries_ok + totals.queries_failed;
    document.blank_line();
    if pushes + queries > 0 {
        let lines = match totals.lines_lost {
            0 if has_loss => String::new(),
            0 => "No accepted line was lost.".to_owned(),
            lost => format!("Accepted lines lost: {lost} of {}.", totals.lines_accepted),
        };
        let requests = format!(
            "{} of {pushes} pushes and {} of {queries} queries failed.",
            totals.pushes_failed, totals.queries_failed
        );
        document.paragraph(join_sentences([&*requests, &lines]));
    }

    let expectations = summary["expectations"].as_array().map_or(&[][..], Vec::as_slice);
    for failed in expectations.iter().filter(|expectation| expectation["held"] == false) {
        let [at, found] = ["at", "found"].map(|key| failed[key].as_str().unwrap_or_default());
        // Spaces let the condition wrap.
        let condition = failed["that"].to_string().replace(",\"", ", \"");
        document.styled(
            [Style::Bad.span("FAILED ")],
            [Style::Plain.span(format!("at {at}: {condition}: {found}"))],
        );
    }
    let held_count = expectations.iter().filter(|expectation| expectation["held"] == true).count();
    let held = match expectations.len() {
        0 => String::new(),
        count => format!(" {held_count} of {} held.", plural(count as u64, "expectation")),
    };
    let until = report.simulation.now().format_stopwatch(0);
    document.styled(
        [],
        [Style::Faint.span(format!("Simulated until {until} (seed {}).{held}", summary["seed"]))],
    );
    document.styled([], [Style::Faint.span(format!("fingerprint {:016x}", report.simulation.fingerprint()))]);
}
