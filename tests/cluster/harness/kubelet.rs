//! A stand-in for the kubelet, from which the API server reads the logs of containers.

use std::collections::BTreeMap;
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, UNIX_EPOCH};
use std::{fs, thread};

use ringside_engine::base::time::WallTime;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::json;

use super::api::{self, NODE_IP};
use super::file;

pub(crate) const NODE_NAME: &str = "node-1";
const PORT: u16 = 10250;

#[derive(Clone, Default)]
pub(super) struct ContainerLog {
    pub(super) lines: Vec<String>,
    pub(super) has_restarted: bool,
    pub(super) latency: Duration,
}

/// By `NAMESPACE/POD/CONTAINER`.
static LOGS: Mutex<BTreeMap<String, ContainerLog>> = Mutex::new(BTreeMap::new());

pub(super) fn set_log(container_path: String, log: ContainerLog) {
    LOGS.lock().unwrap().insert(container_path, log);
}

/// Where a real process writes the log of `NAMESPACE/POD/CONTAINER`.
pub(crate) fn log_file(container_path: &str, is_previous: bool) -> PathBuf {
    file(container_path).with_extension(if is_previous { "previous.log" } else { "log" })
}

fn age_secs(line: &str) -> Option<u64> {
    let time = line.split(' ').find_map(|field| field.strip_prefix("ts="))?;
    let unix_secs = WallTime::parse_rfc3339(time).ok()?.unix_secs();
    Some(UNIX_EPOCH.elapsed().unwrap().as_secs().saturating_sub_signed(unix_secs))
}

fn read_log(container_path: &str, is_previous: bool, max_age_secs: u64) -> ContainerLog {
    let text = fs::read_to_string(log_file(container_path, is_previous));
    let lines = text.iter().flat_map(|text| text.lines());
    let lines = lines.filter(|line| age_secs(line) <= Some(max_age_secs)).map(str::to_owned).collect();
    ContainerLog { lines, has_restarted: text.is_ok(), latency: Duration::ZERO }
}

pub(super) fn start() {
    // The API server doesn't verify a kubelet's certificate, so its own will do.
    let certificate = CertificateDer::from_pem_file(file("certs/apiserver.crt")).unwrap();
    let key = PrivateKeyDer::from_pem_file(file("certs/apiserver.key")).unwrap();
    #[expect(deprecated, reason = "it lacks post-quantum algorithms, which a test doesn't need")]
    let tls = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()));
    let tls = tls
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certificate], key);
    let tls = Arc::new(tls.unwrap());
    let listener = TcpListener::bind((NODE_IP, PORT)).unwrap();
    thread::spawn(move || {
        for socket in listener.incoming() {
            let stream = StreamOwned::new(ServerConnection::new(Arc::clone(&tls)).unwrap(), socket.unwrap());
            thread::spawn(move || serve(stream));
        }
    });
    let status = json!({
        "addresses": [{ "type": "InternalIP", "address": NODE_IP }],
        "daemonEndpoints": { "kubeletEndpoint": { "Port": PORT } },
    });
    let node =
        json!({ "apiVersion": "v1", "kind": "Node", "metadata": { "name": NODE_NAME }, "status": status });
    api::apply("/api/v1/nodes", &node);
}

fn serve(stream: StreamOwned<ServerConnection, TcpStream>) -> io::Result<()> {
    stream.sock.set_nodelay(true)?;
    let mut stream = BufReader::new(stream);
    loop {
        let head: Vec<_> =
            (&mut stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
        let Some(target) = head.first().and_then(|line| line.split(' ').nth(1)) else { return Ok(()) };
        let (status, body) = respond(target);
        let response = format!("HTTP/1.1 {status}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        stream.get_mut().write_all(response.as_bytes())?;
        stream.get_mut().flush()?;
    }
}

fn respond(target: &str) -> (&'static str, String) {
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let parameters: BTreeMap<_, _> = query.split('&').filter_map(|pair| pair.split_once('=')).collect();
    let (path, is_previous) =
        (path.trim_start_matches("/containerLogs/"), parameters.contains_key("previous"));
    let max_age_secs = parameters.get("sinceSeconds").map_or(u64::MAX, |secs| secs.parse().unwrap());
    let simulated = LOGS.lock().unwrap().get(path).cloned();
    let log = simulated.unwrap_or_else(|| read_log(path, is_previous, max_age_secs));
    thread::sleep(log.latency);
    if is_previous && !log.has_restarted {
        return ("400 Bad Request", "previous terminated container not found".to_owned());
    }
    let tail = parameters.get("tailLines").map_or(usize::MAX, |count| count.parse().unwrap());
    let lines = &log.lines[log.lines.len().saturating_sub(tail)..];
    ("200 OK", lines.iter().flat_map(|line| [line.as_str(), "\n"]).collect())
}
