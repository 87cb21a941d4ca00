//! Renders a `fate` block: the label that says what becomes of recent log lines in a run.

use maud::{Markup, html};
use ringside_engine::sim::lines::{LineAccount, LineState};

use super::scene::LessonScene;

/// `lines` are those of a figure.
pub(super) fn render(lines: &[String]) -> Result<Markup, String> {
    let scene = LessonScene::from_lines(&[lines, &["tokens: 128".to_owned()]].concat())?;
    let shares = LineAccount::new(scene.figure().simulation()).shares();
    let (class, verdict) = match shares.gaps.first().map(|gap| gap.state) {
        Some(LineState::Lost) if shares.of(LineState::Lost) >= 1.0 => ("lost", "Lost"),
        Some(LineState::Lost) => ("lost", "Some lost"),
        Some(_) => ("hidden", "Some hidden"),
        None if shares.waiting > 0.0 => ("refused", "Refused"),
        None => ("safe", "Safe"),
    };
    Ok(html! { b data-fate=(class) { (verdict) } })
}
