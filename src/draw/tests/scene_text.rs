//! Renders a scene as text, for snapshot tests of whole diagrams.

use std::fmt::Write;

use crate::base::kept::assert_kept;
use crate::draw::scene::Scene;

/// The limit for each layer, for the image and for the labels. Further lines are only hashed.
const MAX_LINES: usize = 24;

/// Lists every layer with its role, style, opacity and shapes, then every label. Coordinates are rounded to
/// whole pixels.
fn to_text(scene: &Scene) -> String {
    let mut text = String::new();
    if let Some(image) = scene.current_image() {
        let rows = image.texels.len() / image.columns;
        let _ = writeln!(text, "image {:.0},{:.0} {}x{rows}", image.at.x, image.at.y, image.columns);
        write_lines(&mut text, image.texels.chunks(image.columns).map(encode_runs));
    }
    for layer in scene.layers() {
        let (role, style, opacity) = (layer.role, layer.style, layer.opacity);
        let _ = writeln!(text, "{role:?} {style:?} {opacity:.2}");
        let lines = layer.lines().map(|line| {
            let points: Vec<String> =
                line.iter().map(|point| format!("{:.0},{:.0}", point.x, point.y)).collect();
            format!("line {}", points.join(" "))
        });
        let discs = layer.discs.iter();
        let discs = discs.map(|(center, radius)| format!("disc {:.0},{:.0} {radius:.1}", center.x, center.y));
        write_lines(&mut text, lines.chain(discs));
    }
    text.push_str("texts\n");
    let labels = scene.labels().map(|(label, content)| {
        let strong = if label.strong { " strong" } else { "" };
        let upwards = if label.upwards { " upwards" } else { "" };
        let (at, role, anchor) = (label.at, label.role, label.anchor);
        format!("{:.0},{:.0} {role:?} {anchor:?}{strong}{upwards} {content}", at.x, at.y)
    });
    write_lines(&mut text, labels);
    text
}

/// Writes the first `MAX_LINES` lines, then the count and an FNV-1a hash of the rest.
fn write_lines(text: &mut String, lines: impl Iterator<Item = String>) {
    let (mut omitted, mut hash) = (0, 0xcbf2_9ce4_8422_2325_u64);
    for (index, line) in lines.enumerate() {
        if index < MAX_LINES {
            let _ = writeln!(text, "  {line}");
            continue;
        }
        omitted += 1;
        hash = line.bytes().fold(hash, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3));
    }
    if omitted > 0 {
        let _ = writeln!(text, "  and {omitted} more, {hash:016x}");
    }
}

/// Run-length encodes one row of an image.
fn encode_runs(line: &[u8]) -> String {
    let runs = line.chunk_by(|a, b| a == b).map(|run| format!("{}x{}", run.len(), run[0]));
    runs.into_iter().collect::<Vec<_>>().join(" ")
}

/// Compares a scene with `tests/fixtures/scenes/<name>.txt`; with `RINGSIDE_WRITE_SCENES` set, writes that
/// file instead.
#[track_caller]
pub(crate) fn assert_scene(scene: &Scene, name: &str) {
    assert_kept(&to_text(scene), &format!("scenes/{name}"), "RINGSIDE_WRITE_SCENES", "draw");
}
