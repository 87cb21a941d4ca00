//! Servers for the browser tests: the built site, and mocks of a cluster or a third-party host.

use std::io::{BufRead as _, BufReader};
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::thread;

use axum::http::header::{ACCESS_CONTROL_ALLOW_ORIGIN, CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::http::{HeaderMap, HeaderValue};
use axum::response::Response;
use axum::{Router, middleware, routing};
use tokio::net::TcpListener;
use tower_http::services::ServeDir;

use super::policy::CSP;

/// The built site, served by `ringside serve`. The server is killed on drop.
pub(crate) struct Site {
    process: Child,
    /// The site's base URL, with a trailing slash.
    pub(crate) address: String,
}

impl Site {
    /// Starts the server on a free port.
    pub(crate) fn start() -> Self {
        Self::start_with(&[])
    }

    pub(crate) fn start_with(flags: &[&str]) -> Self {
        let mut process = Command::new(env!("CARGO_BIN_EXE_ringside"))
            .args(["serve", "--listen", "127.0.0.1:0", "--site"])
            .arg(dist_dir())
            .args(flags)
            .stdout(Stdio::piped())
            .spawn()
            .expect("the server starts");
        let mut line = String::new();
        let mut output = BufReader::new(process.stdout.take().expect("the output is piped"));
        output.read_line(&mut line).expect("the server says its address");
        let address = line.split_whitespace().find(|part| part.starts_with("http://"));
        let address =
            address.unwrap_or_else(|| panic!("no page is served from {}", dist_dir().display())).to_owned();
        Self { process, address }
    }

    /// The size in bytes of a file as it is sent with this content encoding.
    pub(crate) fn transfer_size(&self, file: &str, encoding: &str) -> u32 {
        let address = format!("{}{file}", self.address);
        let response = ureq::get(&address).header("accept-encoding", encoding).call().unwrap();
        response.headers()["content-length"].to_str().unwrap().parse().unwrap()
    }
}

pub(crate) fn fetch_text(address: &str) -> String {
    ureq::get(address).call().unwrap().body_mut().read_to_string().unwrap()
}

impl Drop for Site {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// A canned response of a mock host.
pub(crate) struct CannedResponse {
    pub(crate) path: &'static str,
    pub(crate) content_type: &'static str,
    pub(crate) body: String,
    /// Whether to allow requests from any origin.
    pub(crate) allows_any_origin: bool,
}

/// Serves each response at its path on a free port until the tests end. The returned address has no trailing
/// slash.
pub(crate) fn serve_responses(responses: Vec<CannedResponse>) -> String {
    let router = responses.into_iter().fold(Router::new(), |router, response| {
        let mut headers =
            HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static(response.content_type))]);
        if response.allows_any_origin {
            headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
        }
        router.route(response.path, routing::get(|| async { (headers, response.body) }))
    });
    listen(router)
}

/// Serves the built site below `path`, like a plain static host, with the same content security policy.
pub(crate) fn serve_as_static_host(path: &str) -> String {
    let add_policy = middleware::map_response(async |mut response: Response| {
        response.headers_mut().insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static(CSP));
        response
    });
    let router = Router::new().nest_service(path, ServeDir::new(dist_dir())).layer(add_policy);
    format!("{}{path}/", listen(router))
}

/// The folder of the built site.
pub(crate) fn dist_dir() -> PathBuf {
    std::env::var_os("RINGSIDE_DIST")
        .map_or_else(|| concat!(env!("CARGO_MANIFEST_DIR"), "/dist").into(), PathBuf::from)
}

/// Serves a router on a free port until the tests end. The returned address has no trailing slash.
pub(crate) fn listen(router: Router) -> String {
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime starts");
        runtime.block_on(async {
            let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port is free");
            sender.send(listener.local_addr().expect("a listener has an address")).expect("the test waits");
            axum::serve(listener, router).await.expect("the server goes on");
        });
    });
    format!("http://{}", receiver.recv().expect("the server starts"))
}
