//! Creating and hiding the elements of a figure.

use wasm_bindgen::JsCast;
use web_sys::{Element, Node};

/// Creates an element at the end of `parent`. `T` must be the type of `tag`.
pub(super) fn append_element<T: JsCast>(parent: &Node, tag: &str, class: &str) -> Option<T> {
    let element = parent.owner_document()?.create_element(tag).ok()?;
    element.set_class_name(class);
    // Expose the class name without its prefix as a shadow part, so that host pages can style
    // `::part(button)`.
    let _ = element.set_attribute("part", &class.replace("figure-", ""));
    Some(parent.append_child(&element).ok()?.unchecked_into())
}

/// Sets an element's text, and hides the element if the text is empty.
pub(super) fn set_text_or_hide(element: &Element, text: &str) {
    element.set_text_content(Some(text));
    let _ = element.toggle_attribute_with_force("hidden", text.is_empty());
}
