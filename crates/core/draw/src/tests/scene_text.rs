//! Renders a scene as text, for snapshot tests of whole diagrams.

use std::collections::BTreeMap;
use std::fmt::Write;

use ringside_testing::snapshots::assert_snapshot;

use crate::scene::{Image, Scene};

/// Lists every layer with its role, style, opacity and shapes, then every label. Coordinates are rounded to
/// whole pixels.
fn to_text(scene: &Scene) -> String {
    let mut text = String::new();
    if let Some(image) = scene.current_image() {
        let row_count = image.texels.len() / image.columns;
        let _ = writeln!(text, "image {:.0},{:.0} {}x{row_count}", image.at.x, image.at.y, image.columns);
        write_lines(&mut text, summarize_tints(image));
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

fn write_lines(text: &mut String, lines: impl Iterator<Item = String>) {
    for line in lines {
        let _ = writeln!(text, "  {line}");
    }
}

/// For each colour, describes how many pixels have it, their bounds and their centroid. The centroid is
/// printed precisely enough to change when two cells swap their colours.
fn summarize_tints(image: &Image) -> impl Iterator<Item = String> {
    let mut coordinates_by_tint = BTreeMap::<u8, (Vec<usize>, Vec<usize>)>::new();
    for (index, tint) in image.texels.iter().enumerate() {
        let (xs, ys) = coordinates_by_tint.entry(*tint).or_default();
        xs.push(index % image.columns);
        ys.push(index / image.columns);
    }
    let describe_extent = |values: &[usize]| {
        let (min, max) = (values.iter().min().unwrap(), values.iter().max().unwrap());
        format!("{min}..={max} around {:.4}", values.iter().sum::<usize>() as f64 / values.len() as f64)
    };
    coordinates_by_tint.into_iter().map(move |(tint, (xs, ys))| {
        let colour = image.tints[usize::from(tint)].0.map(|(role, opacity)| format!("{role:?} {opacity:.2}"));
        format!(
            "{}: {} pixels, x {}, y {}",
            colour.join(" + "),
            xs.len(),
            describe_extent(&xs),
            describe_extent(&ys)
        )
    })
}

pub(crate) fn assert_scene_snapshot(scene: &Scene, name: &str) {
    assert_snapshot("scenes", name, &to_text(scene));
}
