//! A fake Loki that records its requests, and a raw HTTP client that sends exactly the given headers.

use std::io::{ErrorKind, Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};
use std::sync::{Arc, Mutex, mpsc};
use std::thread;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::Request;
use axum::http::request::Parts;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::Response;
use ringside_cluster::endpoints::ring::MAX_PAGE_BYTES;
use tokio::net::TcpListener;

/// The body of a ring page.
pub(crate) const RING_PAGE: &str = "{\"shards\":null,\"now\":\"2026-08-22T10:11:12Z\"}";

/// The body of `/metrics`, for the tenant `metrics`. The web UI reads all but the last series.
const METRICS_PAGE: &str = "loki_distributor_replication_factor 3\n\
                            loki_discarded_samples_total{reason=\"rate_limited\",tenant=\"acme\"} 2\n\
                            loki_discarded_samples_total{reason=\"rate_limited\",tenant=\"globex\"} 3\n\
                            loki_ingester_memory_streams{tenant=\"acme\"} 7\n";

/// What the web UI may get of those metrics.
pub(crate) const RELAYED_METRICS: &str =
    "loki_discarded_samples_total{reason=\"rate_limited\"} 5\nloki_distributor_replication_factor{} 3\n";

/// A running fake Loki.
pub(crate) struct FakeLoki {
    /// `http://127.0.0.1:PORT`.
    pub(crate) origin: String,
    /// Each request as one string: its method, path with query, headers and body.
    requests: Arc<Mutex<Vec<String>>>,
}

/// An HTTP response, as received.
pub(crate) struct RawResponse {
    pub(crate) status: u16,
    /// The status line and the headers.
    head: String,
    pub(crate) body: String,
}

impl FakeLoki {
    /// Starts a server on a free port. The `X-Scope-OrgID` header selects the response, since the path must
    /// be that of a ring page.
    pub(crate) fn start() -> Self {
        let requests = Arc::new(Mutex::new(Vec::new()));
        let (sender, receiver) = mpsc::channel();
        let request_log = Arc::clone(&requests);
        thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
            runtime.block_on(async {
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
                sender.send(listener.local_addr().unwrap()).unwrap();
                let router = Router::new().fallback(async move |request: Request| {
                    let (head, body) = request.into_parts();
                    // A request whose body can't be read isn't recorded.
                    let Ok(body) = to_bytes(body, 1024).await else { return Response::default() };
                    request_log.lock().unwrap().push(format_request(&head, &body));
                    respond(&head).await
                });
                axum::serve(listener, router).await.unwrap();
            });
        });
        Self { origin: format!("http://{}", receiver.recv().unwrap()), requests }
    }

    /// The requests received so far.
    pub(crate) fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }
}

fn format_request(head: &Parts, body: &[u8]) -> String {
    let mut text = format!("{} {}\n", head.method, head.uri);
    for (name, value) in &head.headers {
        text.push_str(&format!("{name}: {}\n", value.to_str().unwrap()));
    }
    text.push_str(std::str::from_utf8(body).unwrap());
    text
}

async fn respond(head: &Parts) -> Response {
    let (status, body) = match head.headers.get("x-scope-orgid").map(HeaderValue::as_bytes) {
        Some(b"missing") => (404, "value not found".to_owned()),
        Some(b"broken") => (500, "too many unhealthy instances in the ring".to_owned()),
        Some(b"metrics") => (200, METRICS_PAGE.to_owned()),
        Some(b"elsewhere") => (302, String::new()),
        Some(b"full") => (200, " ".repeat(MAX_PAGE_BYTES - 1)),
        Some(b"large") => (200, " ".repeat(MAX_PAGE_BYTES + 1)),
        Some(b"silent") => std::future::pending().await,
        _ => (200, RING_PAGE.to_owned()),
    };
    let mut response = Response::new(Body::from(body));
    *response.status_mut() = StatusCode::from_u16(status).unwrap();
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
    headers.insert(header::SET_COOKIE, HeaderValue::from_static("session=1"));
    headers.insert(header::SERVER, HeaderValue::from_static("upstream"));
    if status == 302 {
        headers.insert(header::LOCATION, HeaderValue::from_static("https://login.example/"));
    }
    response
}

/// Sends one HTTP/1.1 request with exactly these headers and `Connection: close`, and reads the whole
/// response.
pub(crate) fn send_request(address: &str, request_line: &str, headers: &[(&str, &str)]) -> RawResponse {
    let mut stream = TcpStream::connect(address).unwrap();
    let mut text = format!("{request_line} HTTP/1.1\r\nConnection: close\r\n");
    for (name, value) in headers {
        text.push_str(&format!("{name}: {value}\r\n"));
    }
    stream.write_all(format!("{text}\r\n").as_bytes()).unwrap();
    let mut response_bytes = Vec::new();
    // A proxy that refuses a body closes without reading it, which may reset the connection after the response.
    if let Err(error) = stream.read_to_end(&mut response_bytes) {
        assert_eq!(error.kind(), ErrorKind::ConnectionReset, "{request_line}");
    }
    let response_text = String::from_utf8(response_bytes).unwrap();
    let (head, body) =
        response_text.split_once("\r\n\r\n").unwrap_or_else(|| panic!("{request_line}: {response_text:?}"));
    RawResponse { status: head[9..12].parse().unwrap(), head: head.to_owned(), body: body.to_owned() }
}

impl RawResponse {
    /// Returns a header's value. Panics if the header appears twice, which a browser would not accept.
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        let lines = self.head.lines().skip(1).filter_map(|line| line.split_once(": "));
        let mut values =
            lines.filter(|(header_name, _)| header_name.eq_ignore_ascii_case(name)).map(|(_, value)| value);
        let value = values.next();
        assert!(values.next().is_none(), "{name} twice: {}", self.head);
        value
    }

    /// The names of all headers, sorted.
    pub(crate) fn header_names(&self) -> Vec<String> {
        let lines = self.head.lines().skip(1).filter_map(|line| line.split_once(": "));
        let mut names: Vec<_> = lines.map(|(name, _)| name.to_ascii_lowercase()).collect();
        names.sort();
        names
    }

    /// The value of `Access-Control-Allow-Origin`.
    pub(crate) fn allowed_origin(&self) -> Option<&str> {
        self.header("access-control-allow-origin")
    }
}
