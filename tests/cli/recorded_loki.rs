//! A stand-in for a process of Loki, which serves every page that was recorded from a real one.

use std::collections::BTreeMap;
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::{fs, thread};

use flate2::read::GzDecoder;
use ringside_cluster::endpoints::response::SavedResponse;

use crate::page_path;

pub(crate) fn recorded_config() -> String {
    let bytes: &[u8] = include_bytes!("../fixtures/chart-outages/one-backend.tar.gz");
    let mut archive = tar::Archive::new(GzDecoder::new(bytes));
    let mut files = archive.entries().unwrap().map(Result::unwrap);
    io::read_to_string(files.find(|file| file.path().unwrap().ends_with("config")).unwrap()).unwrap()
}

fn response(status: &str, body: &str) -> String {
    format!("{status}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

/// The response to each request line. Only loki-1 has all pages, so it fills in for the others.
fn responses_of(process: &str) -> BTreeMap<String, String> {
    let mut paths: Vec<_> =
        fs::read_dir(page_path("02_healthy")).unwrap().map(|it| it.unwrap().path()).collect();
    paths.sort();

    let mut responses = BTreeMap::new();
    responses.insert("GET /config HTTP/1.1".to_owned(), response("HTTP/1.1 200 OK", &recorded_config()));
    for path in paths {
        let text = fs::read_to_string(&path).unwrap();
        let SavedResponse { request: Some(request), status: Some(status), body, .. } =
            SavedResponse::parse(&text)
        else {
            continue;
        };
        let is_own = path.file_name().unwrap().to_string_lossy().starts_with(process);
        if is_own || !responses.contains_key(request) {
            responses.insert(request.to_owned(), response(status, body));
        }
    }
    responses
}

/// Returns the address of loki-1, loki-2 or loki-3.
pub(crate) fn start(process: &str) -> String {
    let responses = responses_of(process);
    let not_found = response("HTTP/1.1 404 Not Found", "404 page not found");
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();

    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
            let response = head.first().and_then(|request| responses.get(request)).unwrap_or(&not_found);
            let _ = stream.write_all(response.as_bytes());
        }
    });
    address
}
