//! Creating, hiding and positioning the elements of a figure.

use wasm_bindgen::JsCast;
use web_sys::{Document, Element, HtmlElement};

use crate::draw::geometry::Point;

pub(super) fn create_element(document: &Document, tag: &str, class: &str) -> Option<Element> {
    let element = document.create_element(tag).ok()?;
    element.set_class_name(class);
    // Expose the class name without its prefix as a shadow part, so that host pages can style
    // `::part(button)`.
    let _ = element.set_attribute("part", &class.replace("figure-", ""));
    Some(element)
}

/// Creates an element at the end of `parent`.
pub(super) fn append_element<T: JsCast>(parent: &Element, tag: &str, class: &str) -> Option<T> {
    let element = create_element(&parent.owner_document()?, tag, class)?;
    parent.append_child(&element).ok()?;
    element.dyn_into().ok()
}

/// Sets an element's text, and hides the element if the text is empty.
pub(super) fn set_text_or_hide(element: &Element, text: &str) {
    element.set_text_content(Some(text));
    let _ = element.toggle_attribute_with_force("hidden", text.is_empty());
}

/// Sets a CSS property to a length. A page’s content security policy may forbid the `style` attribute.
pub(super) fn set_pixels(element: &HtmlElement, property: &str, pixels: f64) {
    let _ = element.style().set_property(property, &format!("{}px", pixels.round() as i32));
}

/// Anchors `element` at a point of `canvas`. The style sheet keeps it inside the figure.
pub(super) fn place_over(element: &HtmlElement, canvas: &HtmlElement, point: Point) {
    set_pixels(element, "--x", f64::from(canvas.offset_left()) + point.x);
    set_pixels(element, "--y", f64::from(canvas.offset_top()) + point.y);
}
