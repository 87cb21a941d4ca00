//! A 2D canvas with its context, colours and pixel ratio, and a scene that is reused between frames.

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette;
use ringside_draw::scene::Scene;
use wasm_bindgen::prelude::*;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, MouseEvent, PointerEvent};

use super::{browser, canvas2d};

/// The attribute that marks a canvas on which nothing has been drawn yet.
const BLANK_ATTRIBUTE: &str = "data-blank";

pub struct Surface {
    canvas: HtmlCanvasElement,
    is_blank: bool,
    context: CanvasRenderingContext2d,
    /// One CSS colour per `Role`.
    pub(super) colours: Vec<String>,
    size: Size,
    scene: Scene,
    /// A reusable buffer for the pixels of the scene's bitmap image.
    pixel_buffer: Vec<u8>,
    /// A copy of the last picture, while marks move above it.
    backdrop: Option<HtmlCanvasElement>,
    /// Records the duration of each frame in milliseconds, if the URL has `bench=1`.
    frame_times: Option<js_sys::Array>,
}

impl Surface {
    pub fn new(canvas: HtmlCanvasElement) -> Option<Self> {
        let options = js_sys::Object::new();
        js_sys::Reflect::set(&options, &"alpha".into(), &JsValue::FALSE).ok()?;
        let context = canvas.get_context_with_context_options("2d", &options).ok()??.dyn_into().ok()?;
        // The canvas is opaque and stays black until the first paint, so the stylesheet hides it until then.
        let _ = canvas.set_attribute(BLANK_ATTRIBUTE, "");
        Some(Self {
            canvas,
            is_blank: true,
            context,
            colours: theme_colours(),
            size: Size::default(),
            scene: Scene::default(),
            pixel_buffer: Vec::new(),
            backdrop: None,
            frame_times: browser::frame_time_recorder("__ringside_frames"),
        })
    }

    pub fn load_theme_colours(&mut self) {
        self.colours = theme_colours();
    }

    /// Resizes the canvas to match its element. Returns `None` if the element is hidden or too small to draw
    /// on.
    pub fn fit_to_element(&mut self) -> Option<Size> {
        let rect = self.canvas.get_bounding_client_rect();
        let size = Size { width: rect.width(), height: rect.height() };
        let pixel_ratio = browser::pixel_ratio();
        if size.width < 8.0 || size.height < 8.0 {
            return None;
        }
        if size != self.size || pixel_ratio != self.scene.pixel_ratio {
            (self.size, self.scene.pixel_ratio) = (size, pixel_ratio);
            self.canvas.set_width((size.width * pixel_ratio).round() as u32);
            self.canvas.set_height((size.height * pixel_ratio).round() as u32);
        }
        Some(size)
    }

    /// Calls `build_scene` to populate the scene, then draws the scene on the canvas.
    pub fn paint(&mut self, build_scene: impl FnOnce(&mut Scene)) {
        let started_at = self.frame_times.as_ref().map(|_| browser::performance_now());
        self.backdrop = None;
        build_scene(&mut self.scene);
        canvas2d::draw(&self.context, &self.scene, &self.colours, &mut self.pixel_buffer, self.size);
        if std::mem::take(&mut self.is_blank) {
            let _ = self.canvas.remove_attribute(BLANK_ATTRIBUTE);
        }
        if let (Some(frame_times), Some(started_at)) = (&self.frame_times, started_at) {
            frame_times.push(&JsValue::from_f64(browser::performance_now() - started_at));
        }
    }

    /// Draws marks above the last picture, in place of earlier ones. That is far quicker than painting it again.
    pub(crate) fn paint_marks(&mut self, build_scene: impl FnOnce(&mut Scene)) {
        if self.backdrop.is_none() {
            self.backdrop = self.copy_canvas();
        }
        let Some(backdrop) = &self.backdrop else { return };
        let _ = self.context.reset_transform();
        let _ = self.context.draw_image_with_html_canvas_element(backdrop, 0.0, 0.0);

        self.scene.clear();
        build_scene(&mut self.scene);
        let _ = self.context.scale(self.scene.pixel_ratio, self.scene.pixel_ratio);
        canvas2d::draw_shapes(&self.context, &self.scene, &self.colours);
    }

    fn copy_canvas(&self) -> Option<HtmlCanvasElement> {
        let copy = browser::new_canvas(self.canvas.width().into(), self.canvas.height().into(), 1.0)?;
        let context: CanvasRenderingContext2d = copy.get_context("2d").ok()??.dyn_into().ok()?;
        context.draw_image_with_html_canvas_element(&self.canvas, 0.0, 0.0).ok()?;
        Some(copy)
    }
}

/// The pointer's position relative to the canvas.
pub(crate) fn pointer_position(event: &MouseEvent) -> Point {
    Point::new(f64::from(event.offset_x()), f64::from(event.offset_y()))
}

/// Routes all events of this pointer to the pressed element until the pointer is released, even outside the
/// element.
pub(super) fn capture_pointer(event: &PointerEvent) {
    if let Some(element) = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok()) {
        let _ = element.set_pointer_capture(event.pointer_id());
    }
}

/// The CSS colour of every `Role` in the current theme.
pub fn theme_colours() -> Vec<String> {
    palette::theme_colours(browser::is_dark_theme())
}
