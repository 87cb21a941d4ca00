//! Draws a scene on a canvas, with one path and one call per layer.

use ringside_draw::geometry::Size;
use ringside_draw::palette::{Role, tints_to_rgba};
use ringside_draw::scene::{Anchor, Image, Label, Layer, Scene, Style};
use wasm_bindgen::Clamped;
use web_sys::{CanvasRenderingContext2d as Context, ImageData};

/// The same list as `--face` in style/main.css, so that labels match the text around them.
pub const FONT_FAMILY: &str = "-apple-system, BlinkMacSystemFont, 'Segoe UI', Roboto, Inter, 'Noto Sans', 'Liberation Sans', sans-serif";

const MONO_FONT_FAMILY: &str = "ui-monospace, SFMono-Regular, Menlo, 'DejaVu Sans Mono', monospace";

/// Draws `scene` over the previous content. `buffer` is scratch memory for pixels, reused between calls.
pub fn draw(context: &Context, scene: &Scene, colours: &[String], buffer: &mut Vec<u8>, size: Size) {
    let pixel_ratio = scene.pixel_ratio;
    let _ = context.set_transform(pixel_ratio, 0.0, 0.0, pixel_ratio, 0.0, 0.0);
    context.set_fill_style_str(colour_of(scene.ground, colours));
    // Round up, because a partly covered pixel would keep some of the previous frame.
    context.fill_rect(0.0, 0.0, size.width.ceil(), size.height.ceil());
    if let Some(image) = scene.current_image() {
        put_image(context, image, colours, buffer, pixel_ratio);
    }
    draw_shapes(context, scene, colours);
}

/// Draws the layers and labels, without a background.
pub(crate) fn draw_shapes(context: &Context, scene: &Scene, colours: &[String]) {
    let colour = |role: Role| colour_of(role, colours);
    context.set_line_cap("butt");
    context.set_line_join("round");
    for layer in scene.layers() {
        context.set_global_alpha(layer.opacity);
        draw_layer(context, layer, colour(layer.role));
    }
    context.set_global_alpha(1.0);
    context.set_text_baseline("middle");
    let mut current_font = (0.0, false, false);
    let mut labels = scene.labels().peekable();
    let mut indent = 0.0;
    while let Some((label, text)) = labels.next() {
        if current_font != (label.size, label.strong, label.mono) {
            current_font = (label.size, label.strong, label.mono);
            let weight = if label.strong { 600 } else { 400 };
            let family = if label.mono { MONO_FONT_FAMILY } else { FONT_FAMILY };
            context.set_font(&format!("{weight} {}px {family}", label.size));
        }
        draw_label(context, label, indent, text, colour(label.role), colour(scene.ground));
        indent = if labels.peek().is_some_and(|(next, _)| next.continues) {
            indent + context.measure_text(text).map_or(0.0, |metrics| metrics.width())
        } else {
            0.0
        };
    }
}

fn colour_of(role: Role, colours: &[String]) -> &str {
    colours.get(role.index()).map_or("#808080", String::as_str)
}

/// Draws a raster image without scaling, so that it stays sharp.
fn put_image(context: &Context, image: &Image, colours: &[String], buffer: &mut Vec<u8>, pixel_ratio: f64) {
    let palette = tints_to_rgba(&image.tints, colours);
    let Some(&fallback) = palette.first() else { return };
    buffer.clear();
    buffer.resize(image.texels.len() * 4, 0);
    for (pixel, &texel) in buffer.chunks_exact_mut(4).zip(&image.texels) {
        pixel.copy_from_slice(palette.get(usize::from(texel)).unwrap_or(&fallback));
    }
    if let Ok(data) = ImageData::new_with_u8_clamped_array(Clamped(buffer), image.columns as u32) {
        let (x, y) = (image.at.x * pixel_ratio, image.at.y * pixel_ratio);
        let _ = context.put_image_data(&data, x.round(), y.round());
    }
}

fn draw_layer(context: &Context, layer: &Layer, colour: &str) {
    context.begin_path();
    for line in layer.lines() {
        let mut points = line.iter();
        let Some(first) = points.next() else { continue };
        context.move_to(first.x, first.y);
        for point in points {
            context.line_to(point.x, point.y);
        }
    }
    for &(center, radius) in &layer.discs {
        context.move_to(center.x + radius, center.y);
        let _ = context.arc(center.x, center.y, radius, 0.0, std::f64::consts::TAU);
    }
    let (width, dashes) = match layer.style {
        Style::Fill => {
            context.set_fill_style_str(colour);
            return context.fill();
        }
        Style::Stroke(width) => (width, None),
        Style::Dashed(width) => (width, Some([3.0, 3.0])),
        Style::Dotted(width) => (width, Some([width, width * 2.0])),
    };
    context.set_stroke_style_str(colour);
    context.set_line_width(width);
    dashes.iter().for_each(|lengths| set_line_dash(context, lengths));
    context.stroke();
    dashes.iter().for_each(|_| set_line_dash(context, &[]));
}

fn set_line_dash(context: &Context, lengths: &[f64]) {
    let array: js_sys::Array =
        lengths.iter().map(|&length| wasm_bindgen::JsValue::from_f64(length)).collect();
    let _ = context.set_line_dash(&array);
}

fn draw_label(context: &Context, label: &Label, indent: f64, text: &str, colour: &str, background: &str) {
    context.set_text_align(match label.anchor {
        Anchor::Start => "left",
        Anchor::Middle => "center",
        Anchor::End => "right",
    });
    let Label { at, upwards, .. } = *label;
    if upwards {
        context.save();
        let _ = context.translate(at.x, at.y);
        let _ = context.rotate(-std::f64::consts::FRAC_PI_2);
    }
    let (x, y) = if upwards { (0.0, 0.0) } else { (at.x + indent, at.y) };
    if label.halo {
        context.set_stroke_style_str(background);
        context.set_line_width(4.0);
        let _ = context.stroke_text(text, x, y);
    }
    context.set_fill_style_str(colour);
    let _ = context.fill_text(text, x, y);
    if upwards {
        context.restore();
    }
}
