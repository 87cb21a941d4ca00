//! A canvas with context, colours, pixel ratio, and a scene that is reused.

use leptos::prelude::*;
use wasm_bindgen::prelude::*;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, MouseEvent, PointerEvent, ResizeObserver};

use super::{browser, canvas2d};
use crate::draw::geometry::{Point, Size};
use crate::draw::palette;
use crate::draw::scene::Scene;

/// Marks a canvas on which nothing has been drawn.
const BLANK: &str = "data-blank";

pub(super) struct Surface {
    canvas: HtmlCanvasElement,
    is_blank: bool,
    context: CanvasRenderingContext2d,
    colours: Vec<String>,
    size: Size,
    scene: Scene,
    /// The pixels of the scene's image.
    buffer: Vec<u8>,
    /// Where the duration of each frame is recorded in milliseconds, if the address asks for it.
    frames: Option<js_sys::Array>,
}

impl Surface {
    pub(super) fn new(canvas: HtmlCanvasElement) -> Option<Self> {
        let options = js_sys::Object::new();
        js_sys::Reflect::set(&options, &"alpha".into(), &JsValue::FALSE).ok()?;
        let context = canvas.get_context_with_context_options("2d", &options).ok()??.dyn_into().ok()?;
        // It is opaque, and black until something is drawn: the page's style hides it until then.
        let _ = canvas.set_attribute(BLANK, "");
        let mut surface = Self {
            canvas,
            is_blank: true,
            context,
            colours: Vec::new(),
            size: Size::default(),
            scene: Scene::default(),
            buffer: Vec::new(),
            frames: browser::recorder("__ringside_frames"),
        };
        surface.restyle();
        Some(surface)
    }

    /// Reads the colours of the theme.
    pub(super) fn restyle(&mut self) {
        self.recolour(theme_colours());
    }

    /// Draws with other colours from now on, one for each role.
    pub(super) fn recolour(&mut self, colours: Vec<String>) {
        self.colours = colours;
    }

    /// Adopts the element's size on the page; `None` if it has none.
    pub(super) fn fit(&mut self) -> Option<Size> {
        let area = self.canvas.get_bounding_client_rect();
        let size = Size { width: area.width(), height: area.height() };
        let ratio = browser::pixel_ratio();
        if size.width < 8.0 || size.height < 8.0 {
            return None;
        }
        if size != self.size || ratio != self.scene.pixel_ratio {
            (self.size, self.scene.pixel_ratio) = (size, ratio);
            self.canvas.set_width((size.width * ratio).round() as u32);
            self.canvas.set_height((size.height * ratio).round() as u32);
        }
        Some(size)
    }

    /// Fills the scene and draws it.
    pub(super) fn paint(&mut self, fill: impl FnOnce(&mut Scene)) {
        let start = self.frames.as_ref().map(|_| browser::performance_now());
        fill(&mut self.scene);
        let Size { width, height } = self.size;
        canvas2d::draw(&self.context, &self.scene, &self.colours, &mut self.buffer, width, height);
        if std::mem::take(&mut self.is_blank) {
            let _ = self.canvas.remove_attribute(BLANK);
        }
        if let (Some(frames), Some(start)) = (&self.frames, start) {
            frames.push(&JsValue::from_f64(browser::performance_now() - start));
        }
    }
}

/// Where the pointer is on the canvas.
pub(super) fn point(event: &MouseEvent) -> Point {
    Point::new(f64::from(event.offset_x()), f64::from(event.offset_y()))
}

/// Sends all events of this pointer to the element that was pressed until it is released, wherever it goes.
pub(super) fn capture(event: &PointerEvent) {
    if let Some(element) = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok()) {
        let _ = element.set_pointer_capture(event.pointer_id());
    }
}

/// Reports every change of a canvas's size, including the first, for as long as the owner lives.
pub(super) fn watch_size(canvas: &HtmlCanvasElement, changed: impl FnMut() + 'static) {
    let changed = Closure::<dyn FnMut()>::new(changed);
    if let Ok(observer) = ResizeObserver::new(changed.as_ref().unchecked_ref()) {
        observer.observe(canvas);
        // The closure must live as long as its observer.
        let kept = StoredValue::new_local(Some((observer, changed)));
        on_cleanup(move || {
            if let Some(Some((observer, _))) = kept.try_update_value(Option::take) {
                observer.disconnect();
            }
        });
    }
}

/// The colour of every role in the current theme.
pub(super) fn theme_colours() -> Vec<String> {
    palette::of_theme(browser::is_dark())
}
