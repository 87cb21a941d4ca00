//! Renders a `fates` block: a table of faults, in which a run of each says what becomes of recent log lines.

use maud::{Markup, html};
use ringside_engine::internal::{LineAccount, LineState};

use super::scene::LessonScene;
use crate::learn::html::render_inline;

/// Each line has what happened, the advice, and the lines of a figure, separated by ` | `.
pub(super) fn render(lines: &[String]) -> Result<Markup, String> {
    Ok(html! {
        table class="fates" {
            thead { tr { @for heading in ["What happened", "Recent lines", "How to get them back"] { th scope="col" { (heading) } } } }
            tbody { @for line in lines { (render_row(line)?) } }
        }
    })
}

fn render_row(line: &str) -> Result<Markup, String> {
    let parts: Vec<_> = line.split(" | ").map(str::to_owned).collect();
    let [fault, advice, figure @ ..] = &parts[..] else { return Err(format!("`{line}` lacks its advice")) };
    let cluster = ["ingesters: 6", "tokens: 128"].map(str::to_owned);
    let scene = LessonScene::from_lines(&[&cluster, figure].concat())?;
    let shares = LineAccount::new(scene.figure().simulation()).shares();
    let (class, verdict) = match shares.gaps.first().map(|gap| gap.state) {
        Some(LineState::Lost) if shares.of(LineState::Lost) >= 1.0 => ("lost", "Lost"),
        Some(LineState::Lost) => ("lost", "Some lost"),
        Some(_) => ("hidden", "Some hidden"),
        None if shares.waiting > 0.0 => ("refused", "Refused"),
        None => ("safe", "Safe"),
    };
    Ok(
        html! { tr { th scope="row" { (fault) } td { b data-fate=(class) { (verdict) } } td { (render_inline(advice)) } } },
    )
}
