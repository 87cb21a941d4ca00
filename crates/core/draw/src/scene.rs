//! A diagram as plain shapes in painting order, grouped by colour and style so that each group takes one draw
//! call. A scene is refilled for every animation frame and reuses its allocations.

use std::f64::consts::FRAC_PI_2;

use super::geometry::{Point, Size};
use super::palette::{Role, Tint};

/// How a layer's shapes are drawn.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Style {
    Fill,
    /// Lines of this width with square ends.
    Stroke(f64),
    /// Dashed lines of this width.
    Dashed(f64),
    /// Dotted lines of this width.
    Dotted(f64),
}

/// Shapes of one role and one style.
#[derive(Debug, Clone)]
pub struct Layer {
    pub role: Role,
    pub style: Style,
    /// From 0 to 1.
    pub opacity: f64,
    /// The vertices of all lines and outlines.
    pub points: Vec<Point>,
    /// Where in `points` each line or outline begins.
    pub starts: Vec<u32>,
    /// Circles: centre and radius.
    pub discs: Vec<(Point, f64)>,
}

/// A bitmap inside the scene, in screen pixels. It is below all layers and hides the background.
#[derive(Debug, Clone, Default)]
pub struct Image {
    /// The upper left corner, rounded to a screen pixel.
    pub at: Point,
    /// The width in screen pixels.
    pub columns: usize,
    /// The palette, with at most 256 entries.
    pub tints: Vec<Tint>,
    /// The pixels as indices into `tints`, row by row.
    pub texels: Vec<u8>,
}

/// The horizontal alignment of a text relative to its anchor point.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Anchor {
    /// To the right of the point.
    Start,
    /// Centred on the point.
    Middle,
    /// To the left of the point.
    End,
}

/// A line of text, vertically centred on its anchor point.
#[derive(Debug, Clone, PartialEq)]
pub struct Label {
    /// The anchor point.
    pub at: Point,
    pub role: Role,
    pub anchor: Anchor,
    /// The font size in pixels.
    pub size: f64,
    /// Whether the text is bold.
    pub strong: bool,
    /// Whether the font is monospaced, as for text quoted from Loki.
    pub mono: bool,
    /// Whether the text has a soft background, to stay legible over shapes.
    pub halo: bool,
    /// Whether the text runs from bottom to top, as column names do.
    pub upwards: bool,
    /// Whether the text begins where that of the previous label ends, whatever its anchor point.
    pub continues: bool,
    /// The label's byte range in `Scene::text`.
    text_range: (u32, u32),
}

/// A diagram as plain shapes, ready for any canvas.
#[derive(Debug, Clone)]
pub struct Scene {
    /// Screen pixels per CSS pixel; only [`Image`]s need it.
    pub pixel_ratio: f64,
    /// The background colour.
    pub ground: Role,
    image: Image,
    /// Only the first `used_layer_count` layers are in use; the rest are kept for their allocations.
    layers: Vec<Layer>,
    used_layer_count: usize,
    labels: Vec<Label>,
    /// The texts of all labels, concatenated.
    text: String,
}

impl Default for Scene {
    fn default() -> Self {
        Self {
            pixel_ratio: 1.0,
            ground: Role::Surface,
            image: Image::default(),
            layers: Vec::new(),
            used_layer_count: 0,
            labels: Vec::new(),
            text: String::new(),
        }
    }
}

impl Scene {
    /// Empties the scene but keeps its allocations.
    pub fn clear(&mut self) {
        self.ground = Role::Surface;
        self.used_layer_count = 0;
        self.image.columns = 0;
        self.image.texels.clear();
        self.image.tints.clear();
        self.labels.clear();
        self.text.clear();
    }

    /// Adds a new layer above all others.
    pub fn add_layer(&mut self, role: Role, style: Style) -> &mut Layer {
        if self.used_layer_count == self.layers.len() {
            let (points, starts, discs) = Default::default();
            self.layers.push(Layer { role, style, opacity: 1.0, points, starts, discs });
        }
        let layer = &mut self.layers[self.used_layer_count];
        self.used_layer_count += 1;
        layer.points.clear();
        layer.starts.clear();
        layer.discs.clear();
        (layer.role, layer.style, layer.opacity) = (role, style, 1.0);
        layer
    }

    /// Sets the scene's only image, `columns` by `rows` screen pixels, filled with tint 0.
    pub(crate) fn new_image(&mut self, top_left: Point, columns: usize, rows: usize) -> &mut Image {
        (self.image.at, self.image.columns) = (top_left, columns);
        self.image.texels.clear();
        self.image.texels.resize(columns * rows, 0);
        self.image.tints.clear();
        &mut self.image
    }

    pub fn current_image(&self) -> Option<&Image> {
        (self.image.columns > 0 && !self.image.texels.is_empty()).then_some(&self.image)
    }

    /// Creates a layer for each role, in this order. Returns the index of the first, for [`Self::layer_at`].
    pub fn add_layers(&mut self, roles: impl Iterator<Item = Role>, style: Style) -> usize {
        let first_index = self.used_layer_count;
        for role in roles {
            self.add_layer(role, style);
        }
        first_index
    }

    /// Adds a layer that is filled later, and returns its index.
    pub(crate) fn reserve_layer(&mut self, role: Role, style: Style) -> usize {
        self.add_layers([role].into_iter(), style)
    }

    /// The layer at an index from `add_layers`.
    pub(crate) fn layer_at(&mut self, index: usize) -> &mut Layer {
        &mut self.layers[index]
    }

    /// Adds a label with the default style, and returns it for further styling.
    pub fn add_label(
        &mut self,
        anchor_point: Point,
        role: Role,
        anchor: Anchor,
        text: std::fmt::Arguments<'_>,
    ) -> &mut Label {
        let start = self.text.len() as u32;
        // Writing to a String cannot fail.
        let _ = std::fmt::Write::write_fmt(&mut self.text, text);
        let range = (start, self.text.len() as u32);
        self.labels.push_mut(Label {
            at: anchor_point,
            role,
            anchor,
            size: 12.0,
            strong: false,
            mono: false,
            halo: false,
            upwards: false,
            continues: false,
            text_range: range,
        })
    }

    /// Like [`Self::add_label`], for a text that needs no formatting.
    pub fn add_text(&mut self, at: Point, role: Role, anchor: Anchor, text: &str) -> &mut Label {
        self.add_label(at, role, anchor, format_args!("{text}"))
    }

    /// Adds the background, layers and labels of another scene of this size, moved to `corner`.
    pub fn insert(&mut self, other: &Self, corner: Point, size: Size) {
        let moved = |point: Point| Point::new(point.x + corner.x, point.y + corner.y);
        self.add_layer(other.ground, Style::Fill).rect(corner, size.width, size.height);
        for layer in other.layers() {
            let copy = self.add_layer(layer.role, layer.style);
            copy.clone_from(layer);
            let centers = copy.discs.iter_mut().map(|(center, _)| center);
            copy.points.iter_mut().chain(centers).for_each(|point| *point = moved(*point));
        }
        for (label, text) in other.labels() {
            let copy = self.add_label(label.at, label.role, label.anchor, format_args!("{text}"));
            *copy = Label { at: moved(label.at), text_range: copy.text_range, ..*label };
        }
    }

    /// Scales the layers and labels about the origin. Lines keep their width.
    pub fn scale(&mut self, factor: f64) {
        let scale = |point: &mut Point| *point = Point::new(point.x * factor, point.y * factor);
        for layer in &mut self.layers[..self.used_layer_count] {
            layer.points.iter_mut().for_each(scale);
            for (center, radius) in &mut layer.discs {
                scale(center);
                *radius *= factor;
            }
        }
        for label in &mut self.labels {
            scale(&mut label.at);
            label.size *= factor;
        }
    }

    /// The layers, lowest first.
    pub fn layers(&self) -> impl Iterator<Item = &Layer> {
        self.layers[..self.used_layer_count].iter().filter(|layer| !layer.is_empty())
    }

    /// The labels with their texts. Labels are drawn above all layers.
    pub fn labels(&self) -> impl Iterator<Item = (&Label, &str)> {
        self.labels
            .iter()
            .map(|label| (label, &self.text[label.text_range.0 as usize..label.text_range.1 as usize]))
    }
}

impl Layer {
    pub fn is_empty(&self) -> bool {
        self.points.is_empty() && self.discs.is_empty()
    }

    pub fn with_opacity(&mut self, opacity: f64) -> &mut Self {
        self.opacity = opacity;
        self
    }

    /// Starts a line or an outline.
    pub fn move_to(&mut self, point: Point) {
        self.starts.push(self.points.len() as u32);
        self.points.push(point);
    }

    /// Extends the current line to `point`.
    pub fn line_to(&mut self, point: Point) {
        self.points.push(point);
    }

    pub fn line(&mut self, from: Point, to: Point) {
        self.move_to(from);
        self.line_to(to);
    }

    /// Draws a diagonal cross that extends `half_size` from its centre along both axes.
    pub fn cross(&mut self, Point { x, y }: Point, half_size: f64) {
        self.line(Point::new(x - half_size, y - half_size), Point::new(x + half_size, y + half_size));
        self.line(Point::new(x - half_size, y + half_size), Point::new(x + half_size, y - half_size));
    }

    /// Fills the rectangle from `top_left` to `bottom_right` with diagonal lines, `spacing` apart. They rise
    /// to the right unless `is_descending` is set.
    pub(crate) fn hatch(&mut self, top_left: Point, bottom_right: Point, spacing: f64, is_descending: bool) {
        let height = bottom_right.y - top_left.y;
        let stroke_count = ((bottom_right.x - top_left.x + height) / spacing) as u32;
        for stroke in 1..=stroke_count {
            // Clip the line at the left and right edges of the rectangle.
            let end_x = top_left.x + f64::from(stroke) * spacing;
            let (left_overhang, right_overhang) =
                ((top_left.x - (end_x - height)).max(0.0), (end_x - bottom_right.x).max(0.0));
            let (lower_y, upper_y) = (bottom_right.y - left_overhang, top_left.y + right_overhang);
            let (start_y, end_y) = if is_descending {
                (top_left.y + bottom_right.y - lower_y, top_left.y + bottom_right.y - upper_y)
            } else {
                (lower_y, upper_y)
            };
            self.line(
                Point::new(end_x - height + left_overhang, start_y),
                Point::new(end_x - right_overhang, end_y),
            );
        }
    }

    /// Draws a closed outline through the points.
    pub fn outline<const N: usize>(&mut self, points: [Point; N]) {
        self.starts.push(self.points.len() as u32);
        self.points.extend(points);
        self.points.extend(points.first());
    }

    /// Draws an axis-aligned rectangle.
    pub fn rect(&mut self, top_left: Point, width: f64, height: f64) {
        let Point { x, y } = top_left;
        let (right, bottom) = (x + width, y + height);
        self.outline([top_left, Point::new(right, y), Point::new(right, bottom), Point::new(x, bottom)]);
    }

    pub(crate) fn rounded_rect(&mut self, top_left: Point, width: f64, height: f64) {
        self.rect_with_radius(top_left, width, height, 4.0);
    }

    pub fn rect_with_radius(&mut self, top_left: Point, width: f64, height: f64, radius: f64) {
        let radius = (width.min(height) / 2.0).min(radius);
        let first = top_left.offset(radius, radius);
        let last = Point::new(top_left.x + width - radius, top_left.y + height - radius);
        let centers = [last, Point::new(first.x, last.y), first, Point::new(last.x, first.y)];
        self.outline::<16>(std::array::from_fn(|index| {
            let angle = ((index / 4) as f64 + (index % 4) as f64 / 3.0) * FRAC_PI_2;
            centers[index / 4].offset(radius * angle.cos(), radius * angle.sin())
        }));
    }

    pub fn disc(&mut self, center: Point, radius: f64) {
        self.discs.push((center, radius));
    }

    /// The lines and outlines.
    pub fn lines(&self) -> impl Iterator<Item = &[Point]> {
        let ends = self.starts.iter().skip(1).copied().chain([self.points.len() as u32]);
        self.starts.iter().zip(ends).map(|(&from, to)| &self.points[from as usize..to as usize])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clearing_the_scene_removes_its_layers_and_labels() {
        let mut scene = Scene::default();
        scene.add_layer(Role::Ink, Style::Fill).outline([Point::new(0.0, 0.0), Point::new(1.0, 0.0)]);
        scene.add_layer(Role::Bad, Style::Fill);
        scene.add_label(Point::default(), Role::Ink, Anchor::Middle, format_args!("{}", 7)).strong = true;
        assert_eq!(scene.layers().count(), 1, "an empty layer is not drawn");
        assert_eq!(scene.layers().next().unwrap().lines().next().unwrap().len(), 3);
        assert_eq!(scene.labels().map(|(_, text)| text).collect::<Vec<_>>(), ["7"]);
        scene.clear();
        assert_eq!((scene.layers().count(), scene.labels().count()), (0, 0));
        assert!(scene.add_layer(Role::Good, Style::Stroke(1.0)).is_empty());
    }

    #[test]
    fn clearing_the_scene_removes_its_image() {
        let mut scene = Scene::default();
        assert!(scene.current_image().is_none());
        let image = scene.new_image(Point::default(), 3, 2);
        image.tints.push(Tint([(Role::Good, 1.0), (Role::Ink, 0.5)]));
        image.texels[5] = 1;
        assert_eq!(scene.current_image().unwrap().texels, [0, 0, 0, 0, 0, 1]);
        scene.clear();
        assert!(scene.current_image().is_none());
        assert_eq!(scene.new_image(Point::default(), 1, 1).texels, [0], "nothing of the last one is left");
    }
}
