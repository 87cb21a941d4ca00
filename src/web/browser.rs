//! Small wrappers for browser APIs. If an API is missing, its wrapper returns `None` or does nothing, and the
//! web UI works without it.

use wasm_bindgen::prelude::*;
use web_sys::{
    Blob, BlobPropertyBag, CustomEvent, CustomEventInit, Element, EventTarget, HtmlCanvasElement,
    HtmlElement, Url, Window,
};

use crate::base::time::WallTime;

pub(super) fn window() -> Option<Window> {
    web_sys::window()
}

pub(super) fn element(id: &str) -> Option<Element> {
    window()?.document()?.get_element_by_id(id)
}

/// Dispatches a `CustomEvent` whose `detail` property is `detail`.
pub(super) fn dispatch_custom_event(target: &EventTarget, name: &str, detail: &JsValue) {
    let options = CustomEventInit::new();
    options.set_detail(detail);
    if let Ok(event) = CustomEvent::new_with_event_init_dict(name, &options) {
        let _ = target.dispatch_event(&event);
    }
}

pub(super) fn focus(id: &str) {
    if let Some(element) = element(id).and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}

pub(super) fn has_focus(id: &str) -> bool {
    let active = window().and_then(|window| window.document()).and_then(|document| document.active_element());
    active.is_some_and(|active| active.id() == id)
}

/// Scrolls just far enough to show the focused element with its `scroll-margin`.
pub(super) fn reveal_focused_element() {
    let scroll = || {
        let element = window()?.document()?.active_element()?;
        let scroll_into_view = js_sys::Reflect::get(&element, &"scrollIntoView".into()).ok()?;
        let options = js_sys::JSON::parse(r#"{"block": "nearest"}"#).ok()?;
        scroll_into_view.dyn_into::<js_sys::Function>().ok()?.call1(&element, &options).ok()
    };
    let _: Option<JsValue> = scroll();
}

/// Scrolls an element into view if it begins above the viewport.
pub(super) fn scroll_up_to(id: &str) {
    let is_above = |element: &Element| element.get_bounding_client_rect().top() < 0.0;
    if let Some(element) = element(id).filter(is_above) {
        element.scroll_into_view();
    }
}

/// Scrolls down until the end of an element is visible, if the viewport has space for all of it.
pub(super) fn scroll_down_to_end(element: &Element) {
    /// The space to keep below the element, in pixels. Dialogs end this far above the viewport's edge.
    const BOTTOM_MARGIN: f64 = 24.0;

    let rect = element.get_bounding_client_rect();
    let viewport_height =
        window().and_then(|window| window.inner_height().ok()?.as_f64()).unwrap_or_default();
    if rect.bottom() > viewport_height - BOTTOM_MARGIN && rect.height() < viewport_height - BOTTOM_MARGIN {
        element.scroll_into_view_with_bool(false);
    }
}

/// Copies text to the clipboard. Returns whether that worked.
pub(super) async fn copy_to_clipboard(text: String) -> bool {
    let start_write = || {
        let clipboard = js_sys::Reflect::get(&window()?.navigator(), &"clipboard".into()).ok()?;
        let write_text = js_sys::Reflect::get(&clipboard, &"writeText".into()).ok()?;
        let promise = write_text.dyn_into::<js_sys::Function>().ok()?.call1(&clipboard, &text.into()).ok()?;
        promise.dyn_into::<js_sys::Promise>().ok()
    };
    match start_write() {
        Some(promise) => wasm_bindgen_futures::JsFuture::from(promise).await.is_ok(),
        None => false,
    }
}

/// The page's URL without its query and hash.
pub(super) fn base_url() -> String {
    let location = window().map(|window| window.location());
    let or_empty = |part: Option<Result<String, JsValue>>| part.and_then(Result::ok).unwrap_or_default();
    let origin = or_empty(location.as_ref().map(|location| location.origin()));
    origin + &or_empty(location.as_ref().map(|location| location.pathname()))
}

/// The URL of the page's directory, with a trailing slash.
pub(super) fn site_url() -> String {
    let url = base_url();
    let end = url.rfind('/').map_or(url.len(), |slash| slash + 1);
    url[..end].to_owned()
}

/// The page's own origin, such as `https://docs.example`.
pub(super) fn origin() -> String {
    window().and_then(|window| window.location().origin().ok()).unwrap_or_default()
}

/// The part of the URL after `#`.
pub(super) fn hash() -> String {
    let hash = window().and_then(|window| window.location().hash().ok()).unwrap_or_default();
    hash.trim_start_matches('#').to_owned()
}

/// Navigates to the top of another hash route.
pub(super) fn navigate(hash: &str) {
    if let Some(window) = window() {
        let _ = window.location().set_hash(hash);
        window.scroll_to_with_x_and_y(0.0, 0.0);
    }
}

/// Changes the URL's hash without adding a history entry.
pub(super) fn replace_hash(hash: &str) {
    if let Some(history) = window().and_then(|window| window.history().ok()) {
        let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&format!("#{hash}")));
    }
}

/// Stores text in the current history entry, for when the user navigates back to it.
pub(super) fn set_history_state(text: &str) {
    if let Some(history) = window().and_then(|window| window.history().ok()) {
        let _ = history.replace_state(&text.into(), "");
    }
}

pub(super) fn history_state() -> Option<String> {
    window()?.history().ok()?.state().ok()?.as_string()
}

/// With `bench=1` in the URL, creates a global array called `name` for frame times in milliseconds. Its
/// `memory` property is the WASM module's memory.
pub(super) fn frame_time_recorder(name: &str) -> Option<js_sys::Array> {
    if !has_url_param("bench=1") {
        return None;
    }
    let frame_times = js_sys::Array::new();
    js_sys::Reflect::set(&frame_times, &"memory".into(), &wasm_bindgen::memory()).ok()?;
    js_sys::Reflect::set(window()?.as_ref(), &name.into(), &frame_times).ok()?;
    Some(frame_times)
}

/// Whether the page is embedded: `?embed=1`, before or after the `#`.
pub(super) fn is_embedded() -> bool {
    has_url_param("embed=1")
}

fn has_url_param(param: &str) -> bool {
    let search = window().and_then(|window| window.location().search().ok()).unwrap_or_default();
    let hash = hash();
    let hash_query = hash.split_once('?').map_or("", |(_, query)| query);
    [search.trim_start_matches('?'), hash_query]
        .into_iter()
        .flat_map(|query| query.split('&'))
        .any(|pair| pair == param)
}

/// The URL of the same page without `embed=1`.
pub(super) fn standalone_url() -> String {
    let hash = hash();
    let (route, query) = hash.split_once('?').unwrap_or((&hash, ""));
    let params =
        query.split('&').filter(|pair| !pair.is_empty() && *pair != "embed=1").collect::<Vec<_>>().join("&");
    let path = window().and_then(|window| window.location().pathname().ok()).unwrap_or_default();
    let separator = if params.is_empty() { "" } else { "?" };
    format!("{path}#{route}{separator}{params}")
}

/// Whether the browser tab is hidden.
pub(super) fn is_tab_hidden() -> bool {
    let document = window().and_then(|window| window.document());
    document.is_some_and(|document| document.visibility_state() == web_sys::VisibilityState::Hidden)
}

pub(super) fn matches_media(query: &str) -> bool {
    let list = window().and_then(|window| window.match_media(query).ok()).flatten();
    list.is_some_and(|list| list.matches())
}

pub(super) fn prefers_reduced_motion() -> bool {
    matches_media("(prefers-reduced-motion: reduce)")
}

pub(super) fn is_dark_theme() -> bool {
    let root = window().and_then(|window| window.document()?.document_element());
    root.is_some_and(|root| root.get_attribute("data-theme").as_deref() == Some("dark"))
}

/// Milliseconds since the page was opened.
pub(super) fn performance_now() -> f64 {
    window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now())
}

/// Screen pixels per CSS pixel.
pub(super) fn pixel_ratio() -> f64 {
    window().map_or(1.0, |window| window.device_pixel_ratio()).clamp(0.5, 4.0)
}

/// Saves text as a file.
pub(super) fn download(file_name: &str, text: &str, mime_type: &str) {
    let options = BlobPropertyBag::new();
    options.set_type(mime_type);
    let parts = js_sys::Array::of1(&text.into());
    if let Ok(blob) = Blob::new_with_str_sequence_and_options(&parts, &options) {
        download_blob(file_name, &blob);
    }
}

/// A canvas that isn't attached to the document, with `pixel_ratio` pixels per CSS pixel.
pub(super) fn new_canvas(width: f64, height: f64, pixel_ratio: f64) -> Option<HtmlCanvasElement> {
    let canvas: HtmlCanvasElement = window()?.document()?.create_element("canvas").ok()?.dyn_into().ok()?;
    canvas.set_width((width * pixel_ratio) as u32);
    canvas.set_height((height * pixel_ratio) as u32);
    Some(canvas)
}

/// Saves a canvas as PNG.
pub(super) fn save_canvas(
    canvas: &HtmlCanvasElement,
    file_name: String,
    on_saved: impl FnOnce(&str) + 'static,
) {
    let save = Closure::once_into_js(move |blob: JsValue| {
        if let Ok(blob) = blob.dyn_into::<Blob>() {
            download_blob(&file_name, &blob);
            on_saved(&file_name);
        }
    });
    let _ = canvas.to_blob(save.unchecked_ref());
}

/// Saves bytes as a file.
pub(super) fn download_blob(file_name: &str, blob: &Blob) {
    let save = || {
        let url = Url::create_object_url_with_blob(blob).ok()?;
        let link = window()?.document()?.create_element("a").ok()?.dyn_into::<HtmlElement>().ok()?;
        link.set_attribute("href", &url).ok()?;
        link.set_attribute("download", file_name).ok()?;
        link.click();
        Url::revoke_object_url(&url).ok()
    };
    let _: Option<()> = save();
}

pub(super) fn wall_clock() -> WallTime {
    WallTime::from_unix_nanos(js_sys::Date::now() as i128 * 1_000_000)
}

/// Formats a time in the browser's time zone, such as `10:58:02`.
pub(super) fn format_time_of_day(at: WallTime) -> String {
    let date = js_sys::Date::new(&JsValue::from_f64(at.unix_nanos() as f64 / 1e6));
    format!("{:02}:{:02}:{:02}", date.get_hours(), date.get_minutes(), date.get_seconds())
}

pub(super) fn local_storage_get(key: &str) -> Option<String> {
    window()?.local_storage().ok()??.get_item(key).ok()?
}

pub(super) fn local_storage_set(key: &str, value: &str) {
    if let Some(storage) = window().and_then(|window| window.local_storage().ok()).flatten() {
        let _ = storage.set_item(key, value);
    }
}

pub(super) fn session_storage_get(key: &str) -> Option<String> {
    window()?.session_storage().ok()??.get_item(key).ok()?
}

/// Replaces or removes an entry. If the storage is full, the entry is removed rather than left outdated.
pub(super) fn session_storage_set(key: &str, value: Option<&str>) {
    if let Some(storage) = window().and_then(|window| window.session_storage().ok()).flatten()
        && value.is_none_or(|value| storage.set_item(key, value).is_err())
    {
        let _ = storage.remove_item(key);
    }
}
