//! A page object for My cluster, and helpers that load the same rings with the library.

use std::fs;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ringside_cluster::endpoints::ring::{self, RingPage};
use ringside_engine::dskit::ring::{Ring, RingConfig};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

/// A script that resolves once all pending changes have been painted.
pub(crate) const WAIT_FOR_PAINT_SCRIPT: &str =
    "return new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => done())))";

/// What the page asks a watched pod for, by default.
pub(crate) const POLLED_PATHS: [&str; 5] = ["/ring", "/metrics", "/ready", "/memberlist", "/partition-ring"];
/// Loki's `/memberlist` when its ring is in another store.
pub(crate) const NO_MEMBERLIST: &str = "This instance doesn't use memberlist.";
/// The `/metrics` of a pod on which nothing has failed.
pub(crate) const QUIET_METRICS: &str = r#"loki_ingester_chunks_flush_failures_total 0
loki_ingester_flush_queue_length 0
loki_request_duration_seconds_count{method="POST",route="loki_api_v1_push",status_code="204",ws="false"} 31
"#;

/// The route of an example with three healthy ingesters.
pub(crate) const HEALTHY_EXAMPLE_ROUTE: &str = "#/cluster?sample=three-healthy";

/// My cluster in its own browser: a [`Page`] with additional helpers.
pub(crate) struct ClusterPage(pub(crate) Page);

/// A row of the table of instances.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub(crate) struct InstanceRow {
    pub(crate) id: String,
    pub(crate) state: String,
    /// The text of each cell, from left to right.
    pub(crate) cells: Vec<String>,
}

impl ClusterPage {
    /// Opens the example with three healthy ingesters.
    #[track_caller]
    pub(crate) fn open(site: &Site) -> Self {
        Self::open_at(site, HEALTHY_EXAMPLE_ROUTE, Screen::DESKTOP)
    }

    /// Opens a route of My cluster, and waits until it shows a ring.
    #[track_caller]
    pub(crate) fn open_at(site: &Site, route: &str, screen: Screen) -> Self {
        let page = Self::visit(site, route, screen);
        page.wait_until("a ring and a verdict", |page| page.count("#verdict-word, #ring-canvas") == 2);
        page
    }

    /// Opens any route of the site, without waiting for a ring.
    #[track_caller]
    pub(crate) fn visit(site: &Site, route: &str, screen: Screen) -> Self {
        Self(Page::open(&format!("{}{route}", site.address), screen))
    }

    /// Opens My cluster without any input, and with a polling interval of one second.
    #[track_caller]
    pub(crate) fn open_empty(site: &Site) -> Self {
        let page = Self::visit(site, "#/cluster?every=1s", Screen::DESKTOP);
        page.wait_until("the field", |page| page.count("#take") == 1);
        page
    }

    /// Waits until `condition` holds. `description` is for the failure message.
    #[track_caller]
    pub(crate) fn wait_until(&self, description: &str, mut condition: impl FnMut(&Self) -> bool) {
        self.0.wait_until(description, |_| condition(self));
    }

    /// Shows the ring with the traced stream, and waits until all pending changes have been painted.
    #[track_caller]
    pub(crate) fn expand_and_paint(&self) {
        let script =
            "for (const button of ['#tab-ring[aria-pressed=false]', '#trace-toggle[aria-expanded=false]'])
            document.querySelector(button)?.click()";
        self.eval(script, &[]);
        self.wait_for_paint();
    }

    #[track_caller]
    pub(crate) fn wait_for_paint(&self) {
        self.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
    }

    /// Sets a field's value in a single input event, which is fast for a text of any length.
    #[track_caller]
    pub(crate) fn set_value(&self, selector: &str, text: &str) {
        let script = "const field = document.querySelector(arguments[0]);
            field.value = arguments[1];
            field.dispatchEvent(new InputEvent('input', { bubbles: true }));";
        self.eval(script, &[json!(selector), json!(text)]);
    }

    /// Sets the replication factor in place of the page's guess.
    #[track_caller]
    pub(crate) fn choose_factor(&self, factor: u32) {
        let script = "const field = document.querySelector('#setting-rf');
            field.value = arguments[0];
            for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, { bubbles: true }))";
        self.eval(script, &[json!(factor)]);
    }

    #[track_caller]
    pub(crate) fn focus(&self, selector: &str) {
        self.eval("document.querySelector(arguments[0]).focus()", &[json!(selector)]);
    }

    /// Enters an address and starts polling it.
    #[track_caller]
    pub(crate) fn watch(&self, address: &str) {
        self.fill("#given", address);
        self.click("#take");
    }

    /// Starts polling an address under the given pod name. With `with_other_pages`, the endpoints beside
    /// `/ring` are also polled.
    #[track_caller]
    pub(crate) fn watch_pod(&self, name: &str, address: &str, with_other_pages: bool) {
        self.fill("#live-name", name);
        self.eval(
            "document.querySelector('#live-others').checked = arguments[0]",
            &[json!(with_other_pages)],
        );
        self.watch(address);
    }

    /// Stops the clock by which the page polls and ages its responses. Call this before watching a pod: then
    /// no request is due until the test lets time pass.
    #[track_caller]
    pub(crate) fn stop_clock(&self) {
        self.eval("const now = Math.ceil(performance.now()); performance.now = () => now", &[]);
    }

    /// Advances the stopped clock, and waits until the page has sent the requests that are due.
    #[track_caller]
    pub(crate) fn advance_clock(&self, seconds: u32) {
        // The page looks for due requests every 250 ms, and timers fire in order.
        let script = "const now = performance.now() + arguments[0] * 1000;
            performance.now = () => now;
            return new Promise(done => setTimeout(done, 300))";
        self.eval(script, &[json!(seconds)]);
    }

    /// Lets the stopped clock run on from where it is.
    #[track_caller]
    pub(crate) fn resume_clock(&self) {
        let script = "const realNow = () => Performance.prototype.now.call(performance);
            const offset = performance.now() - realNow();
            performance.now = () => realNow() + offset";
        self.eval(script, &[]);
    }

    /// Drops several binary files at once.
    #[track_caller]
    pub(crate) fn drop_bytes(&self, files: &[(&str, &[u8])]) {
        self.wait_until("the field", |page| page.count("#take") == 1);
        let script = "const dataTransfer = new DataTransfer();
            for (const [name, content] of arguments[0])
                dataTransfer.items.add(new File([Uint8Array.from(atob(content), c => c.charCodeAt(0))], name));
            for (const type of ['dragenter', 'dragover', 'drop'])
                document.body.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));";
        let files: Vec<_> =
            files.iter().map(|(name, bytes)| json!([name, BASE64_STANDARD.encode(bytes)])).collect();
        self.eval(script, &[json!(files)]);
    }

    /// Pastes a text and waits until it appears in the list of inputs.
    #[track_caller]
    pub(crate) fn paste(&self, text: &str) {
        self.wait_until("the field", |page| page.count("#take") == 1);
        self.add_input(|| {
            self.set_value("#given", text);
            self.eval("document.querySelector('#take').click()", &[]);
        });
    }

    /// Runs an action that adds an input, and waits until the input appears in the list of inputs.
    #[track_caller]
    pub(crate) fn add_input(&self, action: impl Fn()) {
        let mark_script = "document.querySelectorAll('#sources > li').forEach(row => row.dataset.old = '')";
        self.eval(mark_script, &[]);
        action();
        self.wait_until("a new input", |page| page.count("#sources > [data-testid]:not([data-old])") > 0);
        self.expand_and_paint();
    }

    /// Opens an example by its link, which may go on with settings, and waits until it is among the inputs.
    #[track_caller]
    pub(crate) fn follow_link_to_example(&self, key: &str) {
        self.add_input(|| {
            self.eval("location.hash = arguments[0]", &[json!(format!("#/cluster?sample={key}"))]);
        });
    }

    /// Opens an example and waits for its ring.
    #[track_caller]
    pub(crate) fn show_sample(&self, key: &str, instance_count: usize) {
        self.follow_link_to_example(key);
        self.wait_for_text("#table-count", &format!("of {instance_count}"));
        self.expand_and_paint();
    }

    /// The text of every matching element.
    #[track_caller]
    pub(crate) fn texts(&self, selector: &str) -> Vec<String> {
        let script = "return [...document.querySelectorAll(arguments[0])].map(it => it.textContent)";
        from_json(self.eval(script, &[json!(selector)]))
    }

    /// An attribute of the first matching element. Empty if the element doesn't have it.
    #[track_caller]
    pub(crate) fn attribute(&self, selector: &str, name: &str) -> String {
        let script = "return document.querySelector(arguments[0]).getAttribute(arguments[1]) ?? ''";
        from_json(self.eval(script, &[json!(selector), json!(name)]))
    }

    /// An attribute of every matching element.
    #[track_caller]
    pub(crate) fn attributes(&self, selector: &str, name: &str) -> Vec<String> {
        let script = "return [...document.querySelectorAll(arguments[0])].map(it => it.getAttribute(arguments[1]) ?? '')";
        from_json(self.eval(script, &[json!(selector), json!(name)]))
    }

    #[track_caller]
    pub(crate) fn wait_for_verdict(&self, verdict: &str) {
        self.wait_until(&format!("the verdict {verdict}"), |page| {
            page.attributes("#verdict-word", "data-verdict") == [verdict]
        });
    }

    /// Waits until the headline comes from the finding with this key.
    #[track_caller]
    pub(crate) fn wait_for_finding(&self, key: &str) {
        self.wait_until(&format!("the finding {key}"), |page| {
            page.attributes("#verdict-headline", "data-key") == [key]
        });
    }

    /// Waits until an element has any text, such as an error, and returns it.
    #[track_caller]
    pub(crate) fn wait_for_any_text(&self, selector: &str) -> String {
        self.wait_until(&format!("a text in {selector}"), |page| {
            page.texts(selector).iter().any(|text| !text.is_empty())
        });
        self.texts(selector).concat()
    }

    /// Opens the Pods tab, and waits until its picture has these words, or its text for screen readers does.
    #[track_caller]
    pub(crate) fn wait_for_picture(&self, words: &str) {
        self.click("#tab-pods");
        self.wait_until(&format!("{words:?} in the picture"), |page| {
            page.texts("#pods-picture").concat().contains(words)
        });
    }

    /// Selects an instance in the table, and returns what its card says under these labels.
    #[track_caller]
    pub(crate) fn facts_of_row(&self, index: usize, labels: &[&str]) -> Vec<String> {
        let script = "document.querySelectorAll('[data-testid=ring-row]')[arguments[0]].click()";
        self.eval(script, &[json!(index)]);
        self.wait_for_paint();
        labels.iter().map(|label| self.texts(&format!("#pod-card [data-fact='{label}']")).concat()).collect()
    }

    /// Retries a source that has recovered. The web UI also retries by itself, in which case the button may
    /// already be gone.
    #[track_caller]
    pub(crate) fn retry_source(&self) {
        self.eval("document.querySelector('[data-testid=failure-again]')?.click()", &[]);
    }

    /// Waits until the only source has this status.
    #[track_caller]
    pub(crate) fn wait_for_source_status(&self, status: &str) {
        self.wait_until(&format!("the source is {status}"), |page| {
            page.attributes("[data-testid=source]", "data-status") == [status]
        });
    }

    /// The detected kind of each log and config.
    #[track_caller]
    pub(crate) fn input_kinds(&self) -> Vec<String> {
        self.attributes("[data-testid=input]", "data-kind")
    }

    /// The latest events, oldest first, without their times.
    #[track_caller]
    pub(crate) fn events(&self) -> Vec<String> {
        self.texts("[data-testid=event] bdi")
    }

    #[track_caller]
    pub(crate) fn wait_for_event(&self, event: &str) {
        self.wait_until(event, |page| page.events().iter().any(|it| it == event));
    }

    #[track_caller]
    pub(crate) fn location_hash(&self) -> String {
        from_json(self.eval("return location.hash", &[]))
    }

    #[track_caller]
    pub(crate) fn value(&self, selector: &str) -> String {
        from_json(self.eval("return document.querySelector(arguments[0]).value", &[json!(selector)]))
    }

    /// The key of the current verdict.
    #[track_caller]
    pub(crate) fn verdict(&self) -> String {
        self.attribute("#verdict-word", "data-verdict")
    }

    /// The rendered rows of the table of instances.
    #[track_caller]
    pub(crate) fn rows(&self) -> Vec<InstanceRow> {
        let script = "return [...document.querySelectorAll('[data-testid=ring-row]')].map(row => ({
            id: row.dataset.instance, state: row.dataset.state,
            cells: [...row.cells].map(cell => cell.textContent.trim()),
        }))";
        from_json(self.eval(script, &[]))
    }

    /// The states of the instances, ordered by instance ID.
    #[track_caller]
    pub(crate) fn instance_states(&self) -> Vec<String> {
        let mut rows = self.rows();
        rows.sort_by(|a, b| a.id.cmp(&b.id));
        rows.into_iter().map(|row| row.state).collect()
    }

    /// Everything that the web UI shows about the current ring, apart from its source: verdict, reasons,
    /// table and diagram.
    #[track_caller]
    pub(crate) fn ring_snapshot(&self) -> Value {
        self.expand_and_paint();
        let script = "const all = selector => [...document.querySelectorAll(selector)];
            return {
                verdict: all('#verdict-headline, #verdict-lead, [data-testid=finding-row]')
                    .map(it => it.textContent),
                rows: all('[data-testid=ring-row]').map(row => [...row.cells].map(cell => cell.textContent)),
                picture: document.querySelector('#ring-canvas').toDataURL(),
            }";
        self.eval(script, &[])
    }

    /// A canvas's content as a data URL, for comparing images.
    #[track_caller]
    pub(crate) fn canvas_image(&self, selector: &str) -> String {
        from_json(self.eval("return document.querySelector(arguments[0]).toDataURL()", &[json!(selector)]))
    }

    /// The share of a canvas's pixels that differ from its corner pixel, from 0 to 1.
    #[track_caller]
    pub(crate) fn painted_share(&self, selector: &str) -> f64 {
        let script = "const canvas = document.querySelector(arguments[0]);
            const copy = new OffscreenCanvas(canvas.width, canvas.height);
            const context = copy.getContext('2d', { willReadFrequently: true });
            context.drawImage(canvas, 0, 0);
            const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
            const pixels = new Uint32Array(data.buffer);
            return pixels.filter(pixel => pixel !== pixels[0]).length / pixels.length";
        from_json(self.eval(script, &[json!(selector)]))
    }

    /// Fails if anything was logged other than the browser's own messages about failed requests.
    #[track_caller]
    pub(crate) fn assert_only_network_errors(&self) {
        let network_errors = ["Failed to load resource", "blocked by CORS policy", "net::ERR"];
        let mut lines = self.take_console_messages();
        lines.retain(|line| {
            !line.starts_with("INFO") && !network_errors.iter().any(|phrase| line.contains(phrase))
        });
        assert!(lines.is_empty(), "the console has {lines:#?}");
    }

    /// Like a Loki without Kafka, the mocks answer `/partition-ring` with 404, which the browser logs. Any other
    /// message fails.
    #[track_caller]
    pub(crate) fn assert_only_partition_ring_is_missing(&self) {
        let expected = "/partition-ring - Failed to load resource: the server responded with a status of 404";
        let mut lines = self.take_console_messages();
        lines.retain(|line| !line.starts_with("INFO") && !line.contains(expected));
        assert!(lines.is_empty(), "the console has {lines:#?}");
    }

    /// The ID of the focused element, or else its test ID, or else its text.
    #[track_caller]
    pub(crate) fn focused_element(&self) -> String {
        let script =
            "const at = document.activeElement; return at.id || at.dataset.testid || at.textContent.trim()";
        from_json(self.eval(script, &[]))
    }
}

impl From<Page> for ClusterPage {
    fn from(page: Page) -> Self {
        Self(page)
    }
}

impl Deref for ClusterPage {
    type Target = Page;

    fn deref(&self) -> &Page {
        &self.0
    }
}

/// Deserializes the result of a script.
#[track_caller]
pub(crate) fn from_json<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

/// Reads a page that was captured from a real Loki, such as `02_healthy/loki-1.ring.json.http`.
#[track_caller]
pub(crate) fn read_capture(name: &str) -> String {
    let path = captures_dir().join(name);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn captures_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/pages")
}

#[track_caller]
pub(crate) fn parse_ring(text: &str, config: RingConfig) -> (RingPage, Ring) {
    let page = ring::parse(text).unwrap();
    let ring = Ring::new(&page.desc, config);
    (page, ring)
}
