//! What a reader of rings does and sees at My cluster, and what the library has to say on the same rings.

use std::fs;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ringside::cluster::endpoints::ring;
use ringside::cluster::endpoints::ring::RingPage;
use ringside::dskit::ring::{Ring, RingConfig};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

/// Resolves when all that was asked for has been painted.
pub(crate) const PAINTED: &str =
    "return new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => done())))";

/// An example of three healthy ingesters.
pub(crate) const FIRST: &str = "#/cluster?sample=three-healthy";

/// My cluster with a ring, in a browser of its own. It is a [`Page`] with more words.
pub(crate) struct Reader(Page);

/// A row of the table of instances.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub(crate) struct Row {
    pub(crate) id: String,
    pub(crate) state: String,
    /// The text of each cell, from left to right.
    pub(crate) cells: Vec<String>,
}

impl Reader {
    /// Opens the first example.
    #[track_caller]
    pub(crate) fn open(site: &Site) -> Self {
        Self::open_at(site, FIRST, Screen::DESK)
    }

    /// Opens an address of My cluster, once it shows a ring.
    #[track_caller]
    pub(crate) fn open_at(site: &Site, route: &str, screen: Screen) -> Self {
        let at = Self::visit(site, route, screen);
        at.wait_until("a ring and a verdict", |at| at.count("#verdict-word, #ring-canvas") == 2);
        at
    }

    /// Opens any address of a site, with or without a ring.
    #[track_caller]
    pub(crate) fn visit(site: &Site, route: &str, screen: Screen) -> Self {
        Self(Page::open(&format!("{}{route}", site.address), screen))
    }

    /// Opens My cluster with nothing in it, which asks every second what it is to watch.
    #[track_caller]
    pub(crate) fn empty(site: &Site) -> Self {
        let at = Self::visit(site, "#/cluster?every=1s", Screen::DESK);
        at.wait_until("the field", |at| at.count("#take") == 1);
        at
    }

    /// Waits until a condition holds; `what` is it in words.
    #[track_caller]
    pub(crate) fn wait_until(&self, what: &str, mut condition: impl FnMut(&Self) -> bool) {
        self.0.wait_until(what, |_| condition(self));
    }

    /// Waits until everything that was asked for is on the screen, and opens the tables.
    #[track_caller]
    pub(crate) fn settle(&self) {
        self.eval("document.querySelector('#closer')?.setAttribute('open', '')", &[]);
        self.painted();
    }

    /// Waits until everything that was asked for is on the screen.
    #[track_caller]
    pub(crate) fn painted(&self) {
        self.eval(PAINTED, &[]);
    }

    /// Puts a text of any length into a field, as if it had been typed at once.
    #[track_caller]
    pub(crate) fn put(&self, selector: &str, text: &str) {
        let script = "const field = document.querySelector(arguments[0]);
            field.value = arguments[1];
            field.dispatchEvent(new InputEvent('input', { bubbles: true }));";
        self.eval(script, &[json!(selector), json!(text)]);
    }

    /// Clicks also what is on a card that is closed.
    #[track_caller]
    pub(crate) fn click(&self, selector: &str) {
        self.uncover(selector);
        self.0.click(selector);
    }

    /// Fills also what is on a card that is closed.
    #[track_caller]
    pub(crate) fn fill(&self, selector: &str, text: &str) {
        self.uncover(selector);
        self.0.fill(selector, text);
    }

    /// Types an address and watches it.
    #[track_caller]
    pub(crate) fn watch(&self, address: &str) {
        self.fill("#given", address);
        self.click("#take");
    }

    /// The same with a name, and other pages of the same pod.
    #[track_caller]
    pub(crate) fn watch_pod(&self, name: &str, address: &str, others: bool) {
        self.fill("#live-name", name);
        self.eval("document.querySelector('#live-others').checked = arguments[0]", &[json!(others)]);
        self.watch(address);
    }

    /// Drops files of any bytes at once.
    #[track_caller]
    pub(crate) fn drop_bytes(&self, files: &[(&str, &[u8])]) {
        self.wait_until("the field", |at| at.count("#take") == 1);
        let script = "const dataTransfer = new DataTransfer();
            for (const [name, content] of arguments[0])
                dataTransfer.items.add(new File([Uint8Array.from(atob(content), c => c.charCodeAt(0))], name));
            for (const type of ['dragenter', 'dragover', 'drop'])
                document.body.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));";
        let files =
            Vec::from_iter(files.iter().map(|(name, bytes)| json!([name, BASE64_STANDARD.encode(bytes)])));
        self.eval(script, &[json!(files)]);
    }

    /// Pastes a text and waits for its chip.
    #[track_caller]
    pub(crate) fn paste(&self, text: &str) {
        self.wait_until("the field", |at| at.count("#take") == 1);
        self.taken(|| {
            self.put("#given", text);
            self.eval("document.querySelector('#take').click()", &[]);
        });
    }

    /// Does something that gives the page something, and waits for its chip.
    #[track_caller]
    pub(crate) fn taken(&self, give: impl Fn()) {
        let mark = "document.querySelectorAll('#sources > li').forEach(chip => chip.dataset.old = '')";
        self.eval(mark, &[]);
        give();
        self.wait_until("a new chip", |at| at.count("#sources > [data-testid]:not([data-old])") > 0);
        self.settle();
    }

    /// Clicks on an example and waits for its ring.
    #[track_caller]
    pub(crate) fn show_sample(&self, key: &str, instances: usize) {
        self.click(&format!("#example-{key}"));
        self.sees("#table-count", &format!("of {instances}"));
        self.settle();
    }

    /// The text of every element that matches.
    #[track_caller]
    pub(crate) fn texts(&self, selector: &str) -> Vec<String> {
        let script = "return [...document.querySelectorAll(arguments[0])].map(it => it.textContent)";
        read(self.eval(script, &[json!(selector)]))
    }

    /// How many elements match.
    #[track_caller]
    pub(crate) fn count(&self, selector: &str) -> usize {
        self.texts(selector).len()
    }

    /// An attribute of the first element that matches; empty when it has none.
    #[track_caller]
    pub(crate) fn attribute(&self, selector: &str, name: &str) -> String {
        let script = "return document.querySelector(arguments[0]).getAttribute(arguments[1]) ?? ''";
        read(self.eval(script, &[json!(selector), json!(name)]))
    }

    /// An attribute of every element that matches.
    #[track_caller]
    pub(crate) fn attributes(&self, selector: &str, name: &str) -> Vec<String> {
        let script = "return [...document.querySelectorAll(arguments[0])].map(it => it.getAttribute(arguments[1]) ?? '')";
        read(self.eval(script, &[json!(selector), json!(name)]))
    }

    /// Waits for this verdict.
    #[track_caller]
    pub(crate) fn says(&self, verdict: &str) {
        self.wait_until(&format!("the verdict {verdict}"), |at| {
            at.attributes("#verdict-word", "data-verdict") == [verdict]
        });
    }

    /// Waits until the headline is a finding of this kind.
    #[track_caller]
    pub(crate) fn finds(&self, key: &str) {
        self.wait_until(&format!("the finding {key}"), |at| {
            at.attributes("#verdict-headline", "data-key") == [key]
        });
    }

    /// Waits until an element has any text, such as an error, and returns it.
    #[track_caller]
    pub(crate) fn says_something(&self, selector: &str) -> String {
        self.wait_until(&format!("a text in {selector}"), |at| {
            at.texts(selector).iter().any(|text| !text.is_empty())
        });
        self.texts(selector).concat()
    }

    /// Whether there are several copies of the ring, and no difference between them.
    #[track_caller]
    pub(crate) fn agree(&self) -> bool {
        self.count("#disagreements") == 1 && self.count("[data-testid=disagreement]") == 0
    }

    /// Asks a source again that has recovered. The page also does so by itself, and the button is gone if it came first.
    #[track_caller]
    pub(crate) fn ask_again(&self) {
        self.eval("document.querySelector('[data-testid=failure-again]')?.click()", &[]);
    }

    /// Waits until the only source is in this condition.
    #[track_caller]
    pub(crate) fn source_is(&self, status: &str) {
        self.wait_until(&format!("the source is {status}"), |at| {
            at.attributes("[data-testid=source]", "data-status") == [status]
        });
    }

    /// What each log and configuration was taken for.
    #[track_caller]
    pub(crate) fn kinds(&self) -> Vec<String> {
        self.attributes("[data-testid=input]", "data-kind")
    }

    /// What was seen to change, newest first, without times.
    #[track_caller]
    pub(crate) fn changes(&self) -> Vec<String> {
        let script = "return [...document.querySelectorAll('#changes-table [data-testid=change]')]
            .map(row => row.querySelector('th').textContent + ' ' + row.lastElementChild.textContent)";
        read(self.eval(script, &[]))
    }

    /// The part of the address after `#`, with it.
    #[track_caller]
    pub(crate) fn hash(&self) -> String {
        read(self.eval("return location.hash", &[]))
    }

    /// What a field holds.
    #[track_caller]
    pub(crate) fn value(&self, selector: &str) -> String {
        read(self.eval("return document.querySelector(arguments[0]).value", &[json!(selector)]))
    }

    /// The verdict's word.
    #[track_caller]
    pub(crate) fn verdict(&self) -> String {
        self.attribute("#verdict-word", "data-verdict")
    }

    /// The rows of the table of instances that are in the document.
    #[track_caller]
    pub(crate) fn rows(&self) -> Vec<Row> {
        let script = "return [...document.querySelectorAll('[data-testid=ring-row]')].map(row => ({
            id: row.dataset.instance, state: row.dataset.state,
            cells: [...row.cells].map(cell => cell.textContent.trim()),
        }))";
        read(self.eval(script, &[]))
    }

    /// The states of the instances, in the order of their names.
    #[track_caller]
    pub(crate) fn states(&self) -> Vec<String> {
        let mut rows = self.rows();
        rows.sort_by(|a, b| a.id.cmp(&b.id));
        rows.into_iter().map(|row| row.state).collect()
    }

    /// All that the page tells of the ring that it shows, but not whose it is: verdict, reasons, table, picture.
    #[track_caller]
    pub(crate) fn ring(&self) -> Value {
        self.settle();
        let script = "const all = selector => [...document.querySelectorAll(selector)];
            return {
                verdict: all('#verdict-word, #verdict-headline, #verdict-why, [data-testid=finding-row]')
                    .map(it => it.textContent),
                rows: all('[data-testid=ring-row]').map(row => [...row.cells].map(cell => cell.textContent)),
                picture: document.querySelector('#ring-canvas').toDataURL(),
            }";
        self.eval(script, &[])
    }

    /// The picture on a canvas, as a text that is equal for equal pictures.
    #[track_caller]
    pub(crate) fn picture(&self, canvas: &str) -> String {
        read(self.eval("return document.querySelector(arguments[0]).toDataURL()", &[json!(canvas)]))
    }

    /// Which part of a canvas has another colour than its corner, from 0 to 1.
    #[track_caller]
    pub(crate) fn ink(&self, canvas: &str) -> f64 {
        let script = "const canvas = document.querySelector(arguments[0]);
            const copy = new OffscreenCanvas(canvas.width, canvas.height);
            const context = copy.getContext('2d', { willReadFrequently: true });
            context.drawImage(canvas, 0, 0);
            const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
            const pixels = new Uint32Array(data.buffer);
            return pixels.filter(pixel => pixel !== pixels[0]).length / pixels.length";
        read(self.eval(script, &[json!(canvas)]))
    }

    /// Nothing was logged but that requests failed, as a browser does by itself.
    #[track_caller]
    pub(crate) fn assert_console_tells_of_requests_only(&self) {
        let of_requests = ["Failed to load resource", "blocked by CORS policy", "net::ERR"];
        let mut lines = self.console();
        lines.retain(|line| {
            !line.starts_with("INFO") && !of_requests.iter().any(|words| line.contains(words))
        });
        assert!(lines.is_empty(), "the console has {lines:#?}");
    }

    /// The id of the element that has the keyboard, or its test id, or else its text.
    #[track_caller]
    pub(crate) fn focused(&self) -> String {
        let script =
            "const at = document.activeElement; return at.id || at.dataset.testid || at.textContent.trim()";
        read(self.eval(script, &[]))
    }
}

impl From<Page> for Reader {
    fn from(page: Page) -> Self {
        Self(page)
    }
}

impl Deref for Reader {
    type Target = Page;

    fn deref(&self) -> &Page {
        &self.0
    }
}

/// What the page answered, as what it ought to be.
#[track_caller]
pub(crate) fn read<T: DeserializeOwned>(answer: Value) -> T {
    serde_json::from_value(answer).unwrap()
}

/// A page of a real Loki, such as `02_healthy/loki-1.ring.json.http`.
#[track_caller]
pub(crate) fn captured(name: &str) -> String {
    let path = captures().join(name);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Where they are.
pub(crate) fn captures() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/pages")
}

/// The ring on a page.
#[track_caller]
pub(crate) fn ring_of(text: &str, config: RingConfig) -> (RingPage, Ring) {
    let page = ring::parse(text).unwrap();
    let ring = Ring::new(&page.desc, config);
    (page, ring)
}
