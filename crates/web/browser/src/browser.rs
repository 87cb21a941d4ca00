//! Small wrappers for browser APIs. If an API is missing, its wrapper returns `None` or does nothing, and the
//! web UI works without it.

use js_sys::Reflect;
use ringside_draw::geometry::Point;
use ringside_engine::base::time::WallTime;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
pub use web_sys::window;
use web_sys::{
    Blob, BlobPropertyBag, CustomEvent, CustomEventInit, Element, Event, EventTarget, HtmlCanvasElement,
    HtmlElement, Location, Url,
};

pub fn element(id: &str) -> Option<Element> {
    window()?.document()?.get_element_by_id(id)
}

/// Listens for as long as the target exists. `handler` must not own the target, or neither is ever freed.
pub fn listen(target: &EventTarget, event_names: &[&str], handler: impl Fn(&Event) + 'static) {
    let listener = Closure::<dyn Fn(Event)>::new(move |event: Event| handler(&event)).into_js_value();
    for name in event_names {
        let _ = target.add_event_listener_with_callback(name, listener.unchecked_ref());
    }
}

pub(super) fn set_attributes(element: &Element, attributes: &[(&str, &str)]) {
    for (name, value) in attributes {
        let _ = element.set_attribute(name, value);
    }
}

/// Sets a CSS property to a length. A page’s content security policy may forbid the `style` attribute.
pub(super) fn set_pixels(element: &HtmlElement, property: &str, pixels: f64) {
    let _ = element.style().set_property(property, &format!("{}px", pixels.round() as i32));
}

/// Anchors `element` at a point of `canvas`. The style sheet keeps it in view.
pub(super) fn place_over(element: &HtmlElement, canvas: &HtmlElement, point: Point) {
    set_pixels(element, "--x", f64::from(canvas.offset_left()) + point.x);
    set_pixels(element, "--y", f64::from(canvas.offset_top()) + point.y);
}

/// Dispatches a `CustomEvent` whose `detail` property is `detail`.
pub(super) fn dispatch_custom_event(target: &EventTarget, name: &str, detail: &JsValue) {
    let options = CustomEventInit::new();
    options.set_detail(detail);
    if let Ok(event) = CustomEvent::new_with_event_init_dict(name, &options) {
        let _ = target.dispatch_event(&event);
    }
}

pub fn focus(id: &str) {
    if let Some(element) = element(id).and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}

pub fn focused_element() -> Option<Element> {
    window()?.document()?.active_element()
}

pub fn has_focus(id: &str) -> bool {
    focused_element().is_some_and(|focused| focused.id() == id)
}

/// Whether the user has clicked or typed on this page. Until then, browsers refuse to ask before it is left.
pub fn has_been_used() -> bool {
    let activation =
        window().and_then(|window| Reflect::get(&window.navigator(), &"userActivation".into()).ok());
    activation.and_then(|it| Reflect::get(&it, &"hasBeenActive".into()).ok()).is_some_and(|it| it.is_truthy())
}

/// Calls a method that `web_sys` doesn't offer; `None` if it is missing or throws.
fn call_method(object: &JsValue, name: &str, argument: &JsValue) -> Option<JsValue> {
    Reflect::get(object, &name.into()).ok()?.dyn_into::<js_sys::Function>().ok()?.call1(object, argument).ok()
}

/// Calls a method of one of the navigator's APIs, and waits for its promise; `None` if it is missing or fails.
pub async fn call_navigator(api: &str, method: &str, argument: Option<JsValue>) -> Option<JsValue> {
    let api = Reflect::get(&window()?.navigator(), &api.into()).ok()?;
    JsFuture::from(call_method(&api, method, &argument?)?.dyn_into::<js_sys::Promise>().ok()?).await.ok()
}

/// Scrolls just far enough to show the focused element with its `scroll-margin`.
pub fn reveal_focused_element() {
    if let (Some(element), Ok(options)) = (focused_element(), js_sys::JSON::parse(r#"{"block": "nearest"}"#))
    {
        call_method(&element, "scrollIntoView", &options);
    }
}

/// Scrolls an element into view if it begins above the viewport.
pub fn scroll_up_to(id: &str) {
    let is_above = |element: &Element| element.get_bounding_client_rect().top() < 0.0;
    if let Some(element) = element(id).filter(is_above) {
        element.scroll_into_view();
    }
}

#[wasm_bindgen]
extern "C" {
    /// `writeToClipboard` of `public/scripts/clipboard.js`.
    #[wasm_bindgen(js_name = ringsideCopy, catch)]
    async fn write_to_clipboard(content: &JsValue) -> Result<JsValue, JsValue>;
}

/// Copies text to the clipboard. Returns whether that worked.
pub async fn copy_to_clipboard(text: String) -> bool {
    write_to_clipboard(&text.into()).await == Ok(JsValue::TRUE)
}

/// Copies a canvas to the clipboard as PNG. Returns whether that worked.
pub async fn copy_canvas(canvas: &HtmlCanvasElement) -> bool {
    // Safari only allows copying during the click, so the clipboard gets a promise of the image.
    let png = js_sys::Promise::new(&mut |resolve, _| drop(canvas.to_blob(resolve.unchecked_ref())));
    let parts = js_sys::Object::new();
    let _ = Reflect::set(&parts, &"image/png".into(), &png);
    write_to_clipboard(&parts).await == Ok(JsValue::TRUE)
}

/// A part of the page's URL.
fn location(part: fn(&Location) -> Result<String, JsValue>) -> String {
    window().and_then(|window| part(&window.location()).ok()).unwrap_or_default()
}

/// The page's URL without its query and hash.
pub fn base_url() -> String {
    origin() + &location(Location::pathname)
}

/// The URL of the page's directory, with a trailing slash.
pub fn site_url() -> String {
    let url = base_url();
    let end = url.rfind('/').map_or(url.len(), |slash| slash + 1);
    url[..end].to_owned()
}

/// The page's own origin, such as `https://docs.example`.
pub fn origin() -> String {
    location(Location::origin)
}

/// The part of the URL after `#`.
pub fn hash() -> String {
    location(Location::hash).trim_start_matches('#').to_owned()
}

/// Navigates to the top of another hash route.
pub fn navigate(hash: &str) {
    if let Some(window) = window() {
        let _ = window.location().set_hash(hash);
        window.scroll_to_with_x_and_y(0.0, 0.0);
    }
}

/// Leaves this page for another.
pub fn go_to(address: &str) {
    if let Some(window) = window() {
        let _ = window.location().assign(address);
    }
}

/// Changes the URL's hash without adding a history entry.
pub fn replace_hash(hash: &str) {
    if let Some(history) = window().and_then(|window| window.history().ok()) {
        let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&format!("#{hash}")));
    }
}

/// Stores text in the current history entry, for when the user navigates back to it.
pub fn set_history_state(text: &str) {
    if let Some(history) = window().and_then(|window| window.history().ok()) {
        let _ = history.replace_state(&text.into(), "");
    }
}

pub fn history_state() -> Option<String> {
    window()?.history().ok()?.state().ok()?.as_string()
}

/// With `bench=1` in the URL, creates a global array called `name` for frame times in milliseconds. Its
/// `memory` property is the WASM module's memory.
pub fn frame_time_recorder(name: &str) -> Option<js_sys::Array> {
    if !has_url_param("bench=1") {
        return None;
    }
    let frame_times = js_sys::Array::new();
    Reflect::set(&frame_times, &"memory".into(), &wasm_bindgen::memory()).ok()?;
    Reflect::set(window()?.as_ref(), &name.into(), &frame_times).ok()?;
    Some(frame_times)
}

/// Whether the page is embedded: `?embed=1`, before or after the `#`.
pub fn is_embedded() -> bool {
    has_url_param("embed=1")
}

fn has_url_param(param: &str) -> bool {
    let search = location(Location::search);
    let hash = hash();
    let hash_query = hash.split_once('?').map_or("", |(_, query)| query);
    [search.trim_start_matches('?'), hash_query]
        .into_iter()
        .flat_map(|query| query.split('&'))
        .any(|pair| pair == param)
}

/// The URL of the same page without `embed=1`.
pub fn standalone_url() -> String {
    let hash = hash();
    let (route, query) = hash.split_once('?').unwrap_or((&hash, ""));
    let params =
        query.split('&').filter(|pair| !pair.is_empty() && *pair != "embed=1").collect::<Vec<_>>().join("&");
    let path = location(Location::pathname);
    let separator = if params.is_empty() { "" } else { "?" };
    format!("{path}#{route}{separator}{params}")
}

/// Whether the browser tab is hidden.
pub fn is_tab_hidden() -> bool {
    let document = window().and_then(|window| window.document());
    document.is_some_and(|document| document.visibility_state() == web_sys::VisibilityState::Hidden)
}

pub fn matches_media(query: &str) -> bool {
    let list = window().and_then(|window| window.match_media(query).ok()).flatten();
    list.is_some_and(|list| list.matches())
}

pub fn prefers_reduced_motion() -> bool {
    matches_media("(prefers-reduced-motion: reduce)")
}

pub fn is_dark_theme() -> bool {
    let root = window().and_then(|window| window.document()?.document_element());
    root.is_some_and(|root| root.get_attribute("data-theme").as_deref() == Some("dark"))
}

/// Milliseconds since the page was opened.
pub fn performance_now() -> f64 {
    window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now())
}

/// Screen pixels per CSS pixel.
pub fn pixel_ratio() -> f64 {
    window().map_or(1.0, |window| window.device_pixel_ratio()).clamp(0.5, 4.0)
}

/// Saves text as a file.
pub fn download(file_name: &str, text: &str, mime_type: &str) {
    let options = BlobPropertyBag::new();
    options.set_type(mime_type);
    let parts = js_sys::Array::of1(&text.into());
    if let Ok(blob) = Blob::new_with_str_sequence_and_options(&parts, &options) {
        download_blob(file_name, &blob);
    }
}

/// A canvas that isn't attached to the document, with `pixel_ratio` pixels per CSS pixel.
pub fn new_canvas(width: f64, height: f64, pixel_ratio: f64) -> Option<HtmlCanvasElement> {
    let canvas: HtmlCanvasElement = window()?.document()?.create_element("canvas").ok()?.dyn_into().ok()?;
    canvas.set_width((width * pixel_ratio) as u32);
    canvas.set_height((height * pixel_ratio) as u32);
    Some(canvas)
}

/// Saves a canvas as PNG.
pub fn save_canvas(canvas: &HtmlCanvasElement, file_name: String, on_saved: impl FnOnce(&str) + 'static) {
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

pub fn wall_clock() -> WallTime {
    WallTime::from_unix_nanos(js_sys::Date::now() as i128 * 1_000_000)
}

/// Formats a time in the browser's time zone, such as `10:58:02`.
pub fn format_time_of_day(at: WallTime) -> String {
    let date = js_sys::Date::new(&JsValue::from_f64(at.unix_nanos() as f64 / 1e6));
    format!("{:02}:{:02}:{:02}", date.get_hours(), date.get_minutes(), date.get_seconds())
}

pub fn local_storage_get(key: &str) -> Option<String> {
    window()?.local_storage().ok()??.get_item(key).ok()?
}

pub fn local_storage_set(key: &str, value: &str) {
    if let Some(storage) = window().and_then(|window| window.local_storage().ok()).flatten() {
        let _ = storage.set_item(key, value);
    }
}

pub fn session_storage_get(key: &str) -> Option<String> {
    window()?.session_storage().ok()??.get_item(key).ok()?
}

/// Replaces or removes an entry. If the storage is full, the entry is removed rather than left outdated.
pub fn session_storage_set(key: &str, value: Option<&str>) {
    if let Some(storage) = window().and_then(|window| window.session_storage().ok()).flatten()
        && value.is_none_or(|value| storage.set_item(key, value).is_err())
    {
        let _ = storage.remove_item(key);
    }
}

/// Unlike `Blob.text()`, this follows a byte order mark.
pub async fn read_text(blob: &Blob) -> Option<String> {
    let reader = web_sys::FileReader::new().ok()?;
    reader.read_as_text(blob).ok()?;
    JsFuture::from(js_sys::Promise::new(&mut |resolve, _| reader.set_onloadend(Some(&resolve))))
        .await
        .ok()?;
    reader.result().ok()?.as_string()
}
