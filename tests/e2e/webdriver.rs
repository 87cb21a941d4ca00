//! A minimal W3C WebDriver client: JSON over HTTP, to a driver that the tests start themselves.

use std::io::{BufRead as _, BufReader};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::os::unix::process::CommandExt as _;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{env, thread};

use serde_json::{Value, json};
use ureq::Agent;

/// These flags turn off first-run pages and the browser's own traffic. They also turn off the sandbox and
/// /dev/shm, which don't work as root or in containers.
const CHROMIUM_ARGS: [&str; 9] = [
    "--headless=new",
    "--no-sandbox",
    "--disable-dev-shm-usage",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
];

/// A browser session. The browser and its driver exit on drop.
pub(crate) struct Session {
    agent: Agent,
    url: String,
    browser: Browser,
    _driver: Driver,
}

/// Chromium sessions whose tests have passed. They are reused, because starting a session takes longer than
/// most tests.
static IDLE_SESSIONS: Mutex<Vec<Arc<Session>>> = Mutex::new(Vec::new());

/// The driver's error code and message.
#[derive(Debug)]
pub(crate) struct DriverError(pub(crate) String);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Browser {
    Chromium,
    Firefox,
    /// WebKitGTK, which has the engine of Safari.
    WebKit,
}

/// How the tests learn the port of a driver.
enum DriverPort {
    PrintedAfter(&'static str),
    Given(u16),
}

impl Browser {
    fn make_target(self) -> &'static str {
        match self {
            Self::Chromium => "chromium",
            Self::Firefox => "firefox",
            Self::WebKit => "webkit",
        }
    }

    fn driver_command(self) -> (String, DriverPort) {
        match self {
            Self::Chromium => (
                "chromedriver --port=0".into(),
                DriverPort::PrintedAfter("ChromeDriver was started successfully on port "),
            ),
            Self::Firefox => {
                ("geckodriver --port=0".into(), DriverPort::PrintedAfter("Listening on 127.0.0.1:"))
            }
            Self::WebKit => {
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port is free");
                let port = listener.local_addr().expect("a listener has an address").port();
                // WebKitGTK has no headless mode. Xvfb picks a free display and prints its number.
                let command = format!(
                    "Xvfb -displayfd 1 -nolisten tcp -screen 0 1600x1100x24 | \
                     {{ read -r number && DISPLAY=:$number WebKitWebDriver --port={port}; kill 0; }}"
                );
                (command, DriverPort::Given(port))
            }
        }
    }

    fn capabilities(self) -> Value {
        match self {
            Self::Chromium => json!({
                "browserName": "chrome",
                "goog:chromeOptions": chromium_options(),
                "goog:loggingPrefs": { "browser": "ALL" },
            }),
            Self::Firefox => {
                json!({ "browserName": "firefox", "moz:firefoxOptions": { "args": ["-headless", "-width=1440", "-height=900"] } })
            }
            Self::WebKit => json!({}),
        }
    }
}

/// The headless shell has the same engine, and saves the work of drawing a browser around each tab.
fn chromium_options() -> Value {
    let path = env::var_os("PATH").unwrap_or_default();
    let mut shells = env::split_paths(&path).map(|folder| folder.join("chromium-headless-shell"));
    match shells.find(|shell| shell.exists()) {
        Some(shell) => json!({ "args": CHROMIUM_ARGS, "binary": shell }),
        None => json!({ "args": CHROMIUM_ARGS }),
    }
}

impl Session {
    /// Starts a driver on a free port, and a browser in it.
    pub(crate) fn start(browser: Browser) -> Self {
        let driver = Driver::start(browser);
        let config =
            Agent::config_builder().http_status_as_error(false).timeout_global(Some(Duration::from_secs(60)));
        let mut session = Self { agent: config.build().into(), url: driver.url(), browser, _driver: driver };
        let options = json!({ "capabilities": { "alwaysMatch": browser.capabilities() } });
        let created = session.post("/session", options).expect("the browser starts");
        let id = created["sessionId"].as_str().expect("a session has an id");
        session.url = format!("{}/session/{id}", session.url);
        session
    }

    /// Takes a Chromium session from the pool or starts one. The session has a new tab, and no cached or
    /// stored data for `address`.
    pub(crate) fn acquire_chromium(address: &str) -> Arc<Self> {
        let idle = IDLE_SESSIONS.lock().ok().and_then(|mut idle| idle.pop());
        let reused = idle.filter(|session| session.reset(address).is_ok());
        reused.unwrap_or_else(|| Self::start(Browser::Chromium).into())
    }

    /// Replaces all tabs with a new one. That also resets emulation settings, such as the screen size or
    /// network throttling.
    fn reset(&self, address: &str) -> Result<(), DriverError> {
        let old_tabs = self.get("/window/handles")?;
        let new_tab = self.post("/window/new", json!({ "type": "tab" }))?;
        for old_tab in old_tabs.as_array().into_iter().flatten() {
            self.post("/window", json!({ "handle": old_tab }))?;
            parse_response(self.agent.delete(format!("{}/window", self.url)).call())?;
        }
        self.post("/window", json!({ "handle": new_tab["handle"] }))?;
        self.devtools("Network.clearBrowserCache", json!({}))?;
        self.devtools("Browser.resetPermissions", json!({}))?;
        let storage = json!({ "origin": address, "storageTypes": "all" });
        self.devtools("Storage.clearDataForOrigin", storage)?;
        self.post("/se/log", json!({ "type": "browser" }))?;
        Ok(())
    }

    /// Navigates away from the current page, which may still be busy, and returns a Chromium session to the
    /// pool.
    pub(crate) fn release(session: &Arc<Self>) {
        let has_left_page = session.post("/url", json!({ "url": "about:blank" })).is_ok();
        if let (Browser::Chromium, true, Ok(mut idle)) =
            (session.browser, has_left_page, IDLE_SESSIONS.lock())
        {
            idle.push(Arc::clone(session));
        }
    }

    /// Sends a command of this session, such as `/url`.
    pub(crate) fn post(&self, command: &str, body: Value) -> Result<Value, DriverError> {
        parse_response(self.agent.post(format!("{}{command}", self.url)).send_json(body))
    }

    /// Gets a value from this session, such as `/screenshot`.
    pub(crate) fn get(&self, command: &str) -> Result<Value, DriverError> {
        parse_response(self.agent.get(format!("{}{command}", self.url)).call())
    }

    /// Sends a Chrome DevTools Protocol command, for anything that WebDriver can't do.
    pub(crate) fn devtools(&self, command: &str, params: Value) -> Result<Value, DriverError> {
        self.post("/goog/cdp/execute", json!({ "cmd": command, "params": params }))
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        let _ = self.agent.delete(&self.url).call();
    }
}

fn parse_response(
    response: Result<ureq::http::Response<ureq::Body>, ureq::Error>,
) -> Result<Value, DriverError> {
    let transport_error = |error| DriverError(format!("the driver does not answer: {error}"));
    let mut body: Value =
        response.and_then(|mut response| response.body_mut().read_json()).map_err(transport_error)?;
    let value = body["value"].take();
    match value["error"].as_str() {
        Some(error) => {
            Err(DriverError(format!("{error}: {}", value["message"].as_str().unwrap_or_default())))
        }
        None => Ok(value),
    }
}

/// A driver process with its browsers. They exit when the driver's standard input closes: on drop, or when
/// the test process ends in any other way.
struct Driver {
    port: u16,
    /// The driver's standard input. Dropping it ends the driver; see `GUARD_SCRIPT`.
    _stdin: ChildStdin,
}

/// A shell script that runs the driver, and kills the whole process group when its standard input closes or
/// the driver exits. Otherwise, browsers would outlive their driver.
const GUARD_SCRIPT: &str = r#"
    TMPDIR=$(mktemp -d); export TMPDIR; trap : TERM; exec 3<&0
    { cat <&3; kill 0; } >/dev/null &
    sh -c "$0" </dev/null 3<&-
    kill 0; exec >&-; sleep 1; rm -rf "$TMPDIR"
"#;

impl Driver {
    /// Starts the driver, with retries: drivers that start at the same time may pick the same free port, and
    /// the later one then exits silently.
    fn start(browser: Browser) -> Self {
        const MAX_ATTEMPTS: u32 = 10;

        (0..MAX_ATTEMPTS).find_map(|_| Self::try_start(browser)).unwrap_or_else(|| {
            panic!("the driver of {browser:?} doesn't start; `make {}` gets it", browser.make_target())
        })
    }

    fn try_start(browser: Browser) -> Option<Self> {
        let (command, port) = browser.driver_command();
        let mut process = Command::new("sh")
            .args(["-c", GUARD_SCRIPT, &command])
            // The headless shell saves downloads in its working directory.
            .current_dir(env!("CARGO_TARGET_TMPDIR"))
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("there is a shell");
        let stdin = process.stdin.take().expect("the input is piped");
        let output = BufReader::new(process.stdout.take().expect("the output is piped"));
        let mut lines = output.lines().map_while(Result::ok);
        let port = match port {
            DriverPort::PrintedAfter(prefix) => lines.by_ref().find_map(|line| {
                let (_, port) = line.split_once(prefix)?;
                port.trim_end_matches('.').parse().ok()
            }),
            DriverPort::Given(port) => wait_for_port(port, &mut process).then_some(port),
        };
        // Keep draining the driver's output so that it doesn't block. It exits once its input is closed.
        thread::spawn(move || {
            lines.for_each(drop);
            process.wait()
        });
        Some(Self { port: port?, _stdin: stdin })
    }

    fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }
}

/// Returns `false` if the process exits before it listens.
fn wait_for_port(port: u16, process: &mut Child) -> bool {
    while let Ok(None) = process.try_wait() {
        if TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok() {
            return true;
        }
        thread::sleep(Duration::from_millis(25));
    }
    false
}
