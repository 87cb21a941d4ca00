//! A small page object on top of WebDriver. Its actions and checks retry until the page is ready, instead of
//! failing at once.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use std::{fs, thread};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use super::webdriver::{Browser, DriverError, Session};

const RETRY_DELAY: Duration = Duration::from_millis(25);
/// With `RETRY_DELAY`, this allows at least 40 s, because parallel builds may slow the browser down.
const MAX_ATTEMPTS: u32 = 1_600;
/// The JSON key under which WebDriver passes an element.
const ELEMENT_KEY: &str = "element-6066-11e4-a52e-4f735466cecf";

/// The JSON key under which WebDriver passes a shadow root.
const SHADOW_ROOT_KEY: &str = "shadow-6066-11e4-a52e-4f735466cecf";

/// Statements to run just before a script measures colours. Buttons and links fade when the theme or their
/// state changes, and are between two colours until then. Finishing one fade can start another in a child
/// that inherits the colour, so the statements repeat until no fade is left.
pub(crate) const FINISH_COLOUR_FADES_SCRIPT: &str = "
    const colourFades = () => document.getAnimations().filter(it => it.transitionProperty?.endsWith('color'));
    for (let fades = colourFades(); fades.length > 0; fades = colourFades()) {
        for (const fade of fades) fade.finish();
    }";

/// An emulated screen.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Screen {
    /// In CSS pixels. Below 600, a phone is emulated.
    pub(crate) width: u32,
    /// In CSS pixels.
    pub(crate) height: u32,
    /// The value of `prefers-color-scheme`.
    pub(crate) scheme: ColorScheme,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum ColorScheme {
    Light,
    Dark,
}

impl Screen {
    /// A laptop with the light scheme.
    pub(crate) const DESKTOP: Self = Self { width: 1440, height: 900, scheme: ColorScheme::Light };
    /// Too narrow for My cluster's three columns, so the ring keeps its size whatever stands beside it.
    pub(crate) const SMALL_LAPTOP: Self = Self { width: 1200, ..Self::DESKTOP };
    /// A phone with the light scheme.
    pub(crate) const PHONE: Self = Self { width: 390, height: 844, scheme: ColorScheme::Light };

    pub(crate) const fn dark(self) -> Self {
        Self { scheme: ColorScheme::Dark, ..self }
    }
}

impl ColorScheme {
    /// The CSS keyword.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }
}

/// A page in a browser that no other test uses at the same time.
pub(crate) struct Page {
    session: Arc<Session>,
    address: String,
}

impl Page {
    /// Opens an address that this browser has never visited.
    #[track_caller]
    pub(crate) fn open(address: &str, screen: Screen) -> Self {
        Self::open_at(address, "", screen)
    }

    /// Opens a route of the site at `address`. Later routes are relative to `address`, too.
    #[track_caller]
    pub(crate) fn open_at(address: &str, route: &str, screen: Screen) -> Self {
        let page = Self { session: Session::acquire_chromium(address), address: address.to_owned() };
        page.set_screen(screen);
        page.navigate(route);
        page
    }

    /// Opens an address in Firefox, on a laptop screen. [`Self::devtools`] and [`Self::take_console_messages`] aren't
    /// available there.
    #[track_caller]
    pub(crate) fn open_in_firefox(address: &str) -> Self {
        let page = Self { session: Session::start(Browser::Firefox).into(), address: address.to_owned() };
        page.navigate("");
        page
    }

    /// Opens an address in WebKit, with the same limits as in Firefox.
    #[track_caller]
    pub(crate) fn open_in_webkit(address: &str) -> Self {
        let page = Self { session: Session::start(Browser::WebKit).into(), address: address.to_owned() };
        let Screen { width, height, .. } = Screen::DESKTOP;
        expect_ok(page.session.post("/window/rect", json!({ "width": width, "height": height })));
        page.navigate("");
        page
    }

    /// Navigates to a route of the site, such as `#/learn`.
    #[track_caller]
    pub(crate) fn navigate(&self, route: &str) {
        expect_ok(self.session.post("/url", json!({ "url": format!("{}{route}", self.address) })));
    }

    /// Reloads the page, and waits until the new document has loaded.
    #[track_caller]
    pub(crate) fn reload(&self) {
        expect_ok(self.session.post("/refresh", json!({})));
    }

    /// Emulates another screen.
    #[track_caller]
    pub(crate) fn set_screen(&self, Screen { width, height, scheme }: Screen) {
        let metrics =
            json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600 });
        expect_ok(self.session.devtools("Emulation.setDeviceMetricsOverride", metrics));
        let features = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme.name() }] });
        expect_ok(self.session.devtools("Emulation.setEmulatedMedia", features));
    }

    /// Clicks the first element that matches a CSS selector.
    #[track_caller]
    pub(crate) fn click(&self, selector: &str) {
        self.with_element(selector, |element| self.session.post(&format!("{element}/click"), json!({})));
    }

    /// Waits until an explainer has replaced its static picture, and so listens to its controls.
    #[track_caller]
    pub(crate) fn wait_for_explainer(&self, step: &str) {
        self.wait_until(step, |page| page.count(&format!("{step} figcaption[aria-live=off]")) == 1);
    }

    /// Opens Simulate's panel More, and clicks one of its entries.
    #[track_caller]
    pub(crate) fn choose_from_more(&self, test_id: &str) {
        self.click("[data-testid=side-more]");
        self.click(&format!("[data-testid={test_id}]"));
    }

    /// Shows Simulate's table of pods in place of the ring.
    #[track_caller]
    pub(crate) fn show_pods(&self) {
        self.choose_from_more("more-nodes");
        self.wait_until("the table of pods", |page| page.count("[data-testid=nodes]") == 1);
        // The focus returns to More, where Space wouldn't be the shortcut for Play.
        self.eval("document.activeElement.blur()", &[]);
    }

    /// Replaces a field's content by typing `text`.
    #[track_caller]
    pub(crate) fn fill(&self, selector: &str, text: &str) {
        self.with_element(selector, |element| {
            self.session.post(&format!("{element}/clear"), json!({}))?;
            self.session.post(&format!("{element}/value"), json!({ "text": text }))
        });
    }

    /// Types `text` at the end of a field's content.
    #[track_caller]
    pub(crate) fn type_into(&self, selector: &str, text: &str) {
        self.with_element(selector, |element| {
            self.session.post(&format!("{element}/value"), json!({ "text": text }))
        });
    }

    /// Selects the option of a `<select>` that has this value.
    #[track_caller]
    pub(crate) fn select_option(&self, selector: &str, value: &str) {
        let script = "const [selector, value] = arguments, list = document.querySelector(selector);
            if (![...list?.options ?? []].some(option => option.value === value)) return false;
            list.value = value;
            list.dispatchEvent(new Event('change', { bubbles: true }));
            return true";
        self.wait_until(&format!("the entry {value:?} of {selector}"), |page| {
            page.eval(script, &[selector.into(), value.into()]) == true
        });
    }

    pub(crate) fn count(&self, selector: &str) -> usize {
        let count = self.eval("return document.querySelectorAll(arguments[0]).length", &[selector.into()]);
        count.as_u64().unwrap_or_default() as usize
    }

    /// Presses a key or a chord, such as `Escape` or `Control+k`, wherever the focus is.
    #[track_caller]
    pub(crate) fn press(&self, chord: &str) {
        let keys: Vec<_> = chord.split('+').map(key_code).collect();
        let down = keys.iter().map(|key| json!({ "type": "keyDown", "value": key }));
        let up = keys.iter().rev().map(|key| json!({ "type": "keyUp", "value": key }));
        let actions: Vec<_> = down.chain(up).collect();
        let body = json!({ "actions": [{ "type": "key", "id": "keyboard", "actions": actions }] });
        expect_ok(self.session.post("/actions", body));
    }

    /// Drags the mouse horizontally through the centre of an element, over `distance` pixels.
    #[track_caller]
    pub(crate) fn drag_across(&self, selector: &str, distance: i32) {
        let origin = json!({ ELEMENT_KEY: self.wait_for_element(selector) });
        let actions = json!([
            { "type": "pointerMove", "origin": origin, "x": -distance / 2, "y": 0 },
            { "type": "pointerDown", "button": 0 },
            { "type": "pointerMove", "origin": "pointer", "x": distance / 2, "y": 0 },
            { "type": "pointerMove", "origin": "pointer", "x": distance / 2, "y": 0 },
            { "type": "pointerUp", "button": 0 },
        ]);
        let body = json!({ "actions": [{ "type": "pointer", "id": "mouse", "actions": actions }] });
        expect_ok(self.session.post("/actions", body));
    }

    /// Opens the menu of the focused diagram, and waits until the focus has moved to the menu.
    #[track_caller]
    pub(crate) fn open_menu(&self) {
        self.press("Enter");
        self.wait_until("the menu", |page| {
            page.eval("return document.activeElement.closest('[data-testid=menu]') !== null", &[]) == true
        });
    }

    /// The visible text of the first matching element.
    #[track_caller]
    pub(crate) fn text(&self, selector: &str) -> String {
        let text = self.with_element(selector, |element| self.session.get(&format!("{element}/text")));
        text.as_str().unwrap_or_default().to_owned()
    }

    /// Waits until an element's text contains `text`.
    #[track_caller]
    pub(crate) fn wait_for_text(&self, selector: &str, text: &str) {
        retry(|| match self.text(selector) {
            actual if actual.contains(text) => Ok(()),
            actual => Err(format!("{selector:?} never showed {text:?}; last it was {actual:?}")),
        });
    }

    /// Records every text that an element has from now on, until another document loads. Polling would miss a
    /// text that is only shown for a moment.
    #[track_caller]
    pub(crate) fn record_texts(&self, selector: &str) {
        let script = "const selector = arguments[0], root = document.documentElement;
            let last;
            new MutationObserver(() => {
                const text = document.querySelector(selector)?.textContent;
                if (text && text !== last) root.dataset.recorded = `${root.dataset.recorded ?? ''}${text}\\n`;
                last = text;
            }).observe(root, { subtree: true, childList: true, characterData: true })";
        self.eval(script, &[selector.into()]);
    }

    /// Waits until an element that was given to [`Self::record_texts`] has shown `text`.
    #[track_caller]
    pub(crate) fn wait_for_recorded_text(&self, text: &str) {
        retry(|| {
            let recorded = self.eval("return document.documentElement.dataset.recorded ?? ''", &[]);
            let was_shown = recorded.as_str().is_some_and(|recorded| recorded.contains(text));
            if was_shown { Ok(()) } else { Err(format!("{text:?} was never shown, only {recorded}")) }
        });
    }

    /// Waits until `condition` holds. `description` is for the failure message.
    #[track_caller]
    pub(crate) fn wait_until(&self, description: &str, mut condition: impl FnMut(&Self) -> bool) {
        retry(|| if condition(self) { Ok(()) } else { Err(format!("never came: {description}")) });
    }

    /// Runs a JavaScript function body in the page and returns its result. The script reads the given values
    /// from its `arguments` array.
    #[track_caller]
    pub(crate) fn eval(&self, script: &str, arguments: &[Value]) -> Value {
        expect_ok(self.session.post("/execute/sync", json!({ "script": script, "args": arguments })))
    }

    /// Sends a Chrome DevTools Protocol command, for anything that has no helper here.
    #[track_caller]
    pub(crate) fn devtools(&self, command: &str, params: Value) -> Value {
        expect_ok(self.session.devtools(command, params))
    }

    /// Chooses a file with this name and content in a file input.
    #[track_caller]
    pub(crate) fn upload(&self, selector: &str, name: &str, content: &str) {
        self.upload_files(selector, &[(name, content)]);
    }

    /// Chooses several files at once, each given as a name and its content.
    #[track_caller]
    pub(crate) fn upload_files(&self, selector: &str, files: &[(&str, &str)]) {
        let folder = artefact_dir("uploads");
        let paths: Vec<_> = files
            .iter()
            .map(|(name, content)| {
                fs::write(folder.join(name), content).expect("the file can be written");
                folder.join(name).to_str().expect("the path is text").to_owned()
            })
            .collect();
        self.type_into(selector, &paths.join("\n"));
    }

    /// Drops a file with this name and content on an element.
    #[track_caller]
    pub(crate) fn drop_file(&self, selector: &str, name: &str, content: &str) {
        self.drop_files(selector, &[(name, content)]);
    }

    /// Drops several files at once, each given as a name and its content.
    #[track_caller]
    pub(crate) fn drop_files(&self, selector: &str, files: &[(&str, &str)]) {
        let script = "const [target, files] = arguments;
            const dataTransfer = new DataTransfer();
            for (const [name, content] of files) dataTransfer.items.add(new File([content], name));
            for (const type of ['dragenter', 'dragover', 'drop'])
                target.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));";
        let target = json!({ ELEMENT_KEY: self.wait_for_element(selector) });
        self.eval(script, &[target, json!(files)]);
    }

    /// The console messages since the last call, including those about failed requests. Each starts with its
    /// level: `SEVERE`, `WARNING` or `INFO`.
    #[track_caller]
    pub(crate) fn take_console_messages(&self) -> Vec<String> {
        let log = expect_ok(self.session.post("/se/log", json!({ "type": "browser" })));
        let format_entry = |entry: &Value| {
            let field = |name: &str| entry[name].as_str().unwrap_or_default().to_owned();
            format!("{} {}", field("level"), field("message"))
        };
        log.as_array().into_iter().flatten().map(format_entry).collect()
    }

    /// Fails if anything above the INFO level was logged.
    #[track_caller]
    pub(crate) fn assert_console_is_clean(&self) {
        let lines = self.take_console_messages();
        let problems: Vec<_> = lines.iter().filter(|line| !line.starts_with("INFO")).collect();
        assert!(problems.is_empty(), "the console has {problems:#?}");
    }

    /// Saves a screenshot of the window as PNG.
    #[track_caller]
    pub(crate) fn save_screenshot(&self, path: &Path) {
        let encoded = expect_ok(self.session.get("/screenshot"));
        let png = BASE64_STANDARD.decode(encoded.as_str().unwrap_or_default()).expect("a picture is base64");
        fs::write(path, png).expect("the picture can be written");
    }

    /// Waits for an element that matches `selector`, and returns its WebDriver ID.
    #[track_caller]
    fn wait_for_element(&self, selector: &str) -> String {
        retry(|| self.find_element(selector).map_err(|error| error.0))
    }

    /// The WebDriver ID of the first matching element. `HOST >> SELECTOR` searches the shadow root of `HOST`.
    fn find_element(&self, selector: &str) -> Result<String, DriverError> {
        let find = |root_path: &str, selector: &str| {
            let query = json!({ "using": "css selector", "value": selector });
            let found = self.session.post(&format!("{root_path}/element"), query)?;
            Ok(found[ELEMENT_KEY].as_str().unwrap_or_default().to_owned())
        };
        let Some((host_selector, inner_selector)) = selector.split_once(" >> ") else {
            return find("", selector);
        };
        let shadow = self.session.get(&format!("/element/{}/shadow", find("", host_selector)?))?;
        find(&format!("/shadow/{}", shadow[SHADOW_ROOT_KEY].as_str().unwrap_or_default()), inner_selector)
    }

    /// Runs an action on an element, and retries if the element was replaced, is covered or doesn't exist
    /// yet.
    #[track_caller]
    fn with_element(&self, selector: &str, action: impl Fn(&str) -> Result<Value, DriverError>) -> Value {
        let reveal_script = json!({ "script": REVEAL_SCRIPT, "args": [selector] });
        retry(|| {
            let _ = self.session.post("/execute/sync", reveal_script.clone());
            let element = self.find_element(selector);
            let result = element.and_then(|element| action(&format!("/element/{element}")));
            result.map_err(|error| format!("{selector:?}: {}", error.0))
        })
    }
}

/// Brings a part of My cluster into view as a user would: through its layout, its tab, its menu and its folds. A
/// summary's own section stays closed, because clicking the summary opens it.
const REVEAL_SCRIPT: &str = "const it = document.querySelector(arguments[0]);
    const press = selector => document.querySelector(selector)?.click();
    if (it?.closest('.cluster-tools, .cluster-stage, .cluster-time')) press('#open-picture');
    if (it?.closest('.ring-main, .ring-side') && !it.closest('#pod-card')) press('#tab-ring[aria-pressed=false]');
    for (const menu of document.querySelectorAll('.cluster:not([data-layout=empty]) .popup[open]'))
        if (it && !menu.contains(it)) menu.open = false;
    let at = it?.tagName === 'SUMMARY' ? it.parentElement : it;
    while (at = at?.parentElement?.closest('details:is(.fold, .popup, .field-more)')) at.open = true;";

impl Drop for Page {
    fn drop(&mut self) {
        if thread::panicking() {
            let folder = artefact_dir("e2e");
            let name = thread::current().name().unwrap_or("test").replace("::", "-");
            // A second panic would hide the first.
            let _ = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
                self.save_screenshot(&folder.join(format!("{name}.png")));
                fs::write(folder.join(format!("{name}.log")), self.take_console_messages().join("\n"))
            }));
        } else {
            Session::release(&self.session);
        }
    }
}

/// A folder for test output, below `target/`.
pub(crate) fn artefact_dir(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name(name);
    fs::create_dir_all(&folder).expect("the folder can be made");
    folder
}

#[track_caller]
fn retry<T>(mut attempt: impl FnMut() -> Result<T, String>) -> T {
    for _ in 1..MAX_ATTEMPTS {
        if let Ok(value) = attempt() {
            return value;
        }
        thread::sleep(RETRY_DELAY);
    }
    attempt().unwrap_or_else(|reason| panic!("{reason}"))
}

#[track_caller]
fn expect_ok(result: Result<Value, DriverError>) -> Value {
    result.unwrap_or_else(|error| panic!("{}", error.0))
}

/// The WebDriver code for a key. A single character stands for itself.
fn key_code(name: &str) -> &str {
    match name {
        "Shift" => "\u{e008}",
        "Control" => "\u{e009}",
        "Alt" => "\u{e00a}",
        "Meta" => "\u{e03d}",
        "Backspace" => "\u{e003}",
        "Tab" => "\u{e004}",
        "Enter" => "\u{e007}",
        "Escape" => "\u{e00c}",
        "Space" => " ",
        "Plus" => "+",
        "PageUp" => "\u{e00e}",
        "PageDown" => "\u{e00f}",
        "End" => "\u{e010}",
        "Home" => "\u{e011}",
        "ArrowLeft" => "\u{e012}",
        "ArrowUp" => "\u{e013}",
        "ArrowRight" => "\u{e014}",
        "ArrowDown" => "\u{e015}",
        "Delete" => "\u{e017}",
        _ if name.chars().count() == 1 => name,
        _ => panic!("no key is called {name:?}"),
    }
}
