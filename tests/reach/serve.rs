//! Tests `ringside serve`: how it serves the site's files, and how it proxies requests to Loki.

use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;
use ringside_engine::base::query;

use super::server::{Server, assert_refuses_to_start};
use super::upstream::{FakeLoki, RELAYED_METRICS, RING_PAGE, send_request};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, WEB_UI_ORIGIN};

/// The files of a minimal built site.
const SITE_FILES: [(&str, &str); 5] = [
    ("index.html", "<h1>Home</h1>"),
    ("learn/index.html", "<h1>Learn</h1>"),
    ("main-c8d2a5bb4b96984d.css", "a { color: red }"),
    ("ringside.js", "plain"),
    ("ringside.js.gz", "small"),
];

/// Writes the site as a directory, and as an archive like that of a release. Returns both paths.
fn write_sites(name: &str) -> [String; 2] {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    for (file, text) in SITE_FILES {
        let file = folder.join(file);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    let archive_path = PathBuf::from(format!("{}.tar.gz", folder.display()));
    let mut archive =
        tar::Builder::new(GzEncoder::new(fs::File::create(&archive_path).unwrap(), Compression::fast()));
    archive.append_dir_all(".", &folder).unwrap();
    archive.into_inner().unwrap().finish().unwrap();
    [folder, archive_path].map(|path| path.display().to_string())
}

fn start_server(site: &str, extra_args: &[&str]) -> Server {
    Server::start(
        &[&["serve", "--listen", "127.0.0.1:0", "--site", site], extra_args].concat(),
        "Ringside is at http://",
    )
    .0
}

#[test]
fn a_folder_and_an_archive_are_served_with_the_headers_that_the_manual_requires() {
    for site in write_sites("site") {
        let server = start_server(&site, &[]);
        let get = |path: &str, extra_headers: &[(&str, &str)]| {
            send_request(
                &server.address,
                &format!("GET {path}"),
                &[&[("Host", "ringside.example")], extra_headers].concat(),
            )
        };
        for (path, status, mime_type, is_immutable, body) in [
            ("/", 200, "text/html", false, "<h1>Home</h1>"),
            ("/learn/", 200, "text/html", false, "<h1>Learn</h1>"),
            ("/main-c8d2a5bb4b96984d.css", 200, "text/css", true, "a { color: red }"),
            ("/ringside.js", 200, "text/javascript", false, "plain"),
            ("/none.js", 404, "", false, ""),
            ("/../Cargo.toml", 404, "", false, ""),
            ("/cluster", 404, "", false, ""),
        ] {
            let response = get(path, &[]);
            assert_eq!((response.status, &*response.body), (status, body), "{site} {path}");
            assert!(
                response.header("content-type").unwrap_or_default().starts_with(mime_type),
                "{site} {path}"
            );
            assert_eq!(
                response.header("cache-control").unwrap().contains("immutable"),
                is_immutable,
                "{site} {path}"
            );
            assert!(response.header("content-security-policy").unwrap().contains("default-src 'none'"));
            assert_eq!(response.allowed_origin(), Some("*"), "other sites may load figures");
        }
        let compressed = get("/ringside.js", &[("Accept-Encoding", "gzip")]);
        assert_eq!((&*compressed.body, compressed.header("content-encoding")), ("small", Some("gzip")));
        let etag = compressed.header("etag").unwrap().to_owned();
        let revalidated = get("/ringside.js", &[("Accept-Encoding", "gzip"), ("If-None-Match", &etag)]);
        assert_eq!((revalidated.status, &*revalidated.body), (304, ""));
        assert_eq!(get("/learn", &[]).header("location"), Some("/learn/"));
    }
}

#[test]
fn cluster_redirect_lists_each_loki_and_they_are_proxied_without_cors() {
    let upstreams = [FakeLoki::start(), FakeLoki::start()];
    let prefixed_upstream = format!("{}/pods/loki-1:3100/proxy", upstreams[1].origin);
    let server = start_server(
        &write_sites("with-loki")[0],
        &[&upstreams[0].origin, &prefixed_upstream, &prefixed_upstream],
    );
    let host = ("Host", &*server.address);
    let same_origin_headers = [host, ("Sec-Fetch-Site", "same-origin")];
    let redirect = send_request(&server.address, "GET /cluster", &[host]);
    let (route, query_string) = redirect.header("location").unwrap().split_once('?').unwrap();
    assert_eq!((redirect.status, route), (307, "./#/cluster"));
    let ring_urls: Vec<_> = query::decode(query_string).map(|(_, ring)| ring.unwrap()).collect();
    assert_eq!(ring_urls.len(), 2, "{ring_urls:?}");
    for (ring_url, upstream) in ring_urls.iter().zip(&upstreams) {
        assert!(ringside_cluster::access::address::is_relayed(ring_url), "{ring_url}");
        let response = send_request(&server.address, &format!("GET {ring_url}"), &same_origin_headers);
        assert_eq!((response.status, &*response.body, response.allowed_origin()), (200, RING_PAGE, None));
        assert_eq!(upstream.requests().len(), 1);
    }
    assert!(upstreams[1].requests()[0].starts_with("GET /pods/loki-1:3100/proxy/ring\n"));
}

#[test]
fn serve_only_returns_the_metrics_that_the_web_ui_reads() {
    let upstream = FakeLoki::start();
    let server = start_server(&write_sites("metrics")[0], &[&upstream.origin]);
    let line = format!("GET /relay/{}/metrics", upstream.origin.trim_start_matches("http://"));

    let response =
        send_request(&server.address, &line, &[("Host", &server.address), ("X-Scope-OrgID", "metrics")]);

    assert_eq!(response.body, RELAYED_METRICS);
}

#[test]
fn serve_refuses_the_same_requests_as_the_relay() {
    let upstream = FakeLoki::start();
    let server = start_server(&write_sites("guarded")[0], &[&upstream.origin, "--host", "ringside.example"]);
    let relay_prefix = format!("/relay/{}", upstream.origin.trim_start_matches("http://"));
    let host = ("Host", &*server.address);
    for (request_line, headers, status) in [
        ("POST /ring", vec![host], 405),
        ("GET /config", vec![host], 404),
        ("GET /memberlist?deleteMessages=true", vec![host], 400),
        ("GET /ring", vec![host, ("Origin", WEB_UI_ORIGIN)], 403),
        ("GET /ring", vec![host, ("Sec-Fetch-Site", "cross-site")], 403),
    ] {
        let (method, path) = request_line.split_once(' ').unwrap();
        let response = send_request(&server.address, &format!("{method} {relay_prefix}{path}"), &headers);
        assert_eq!((response.status, response.allowed_origin()), (status, None), "{request_line}");
    }
    // Targets that start with `//` are skipped. Here, their first slash becomes part of the relay prefix, so
    // they are valid requests for the ring.
    for target in HOSTILE_TARGETS.iter().filter(|target| !target.starts_with("//")) {
        let response = send_request(&server.address, &format!("GET {relay_prefix}{target}"), &[host]);
        assert!(matches!(response.status, 400 | 404), "{target}: {}", response.status);
    }
    for host in FOREIGN_HOSTS {
        assert_eq!(
            send_request(&server.address, &format!("GET {relay_prefix}/ring"), &[("Host", host)]).status,
            403,
            "{host}"
        );
    }
    assert_eq!(upstream.requests(), [""; 0]);
    let allowed_host_response =
        send_request(&server.address, &format!("GET {relay_prefix}/ring"), &[("Host", "ringside.example")]);
    assert_eq!(allowed_host_response.status, 200);
}

#[test]
fn a_server_without_a_site_or_with_unsafe_arguments_does_not_start() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let used_address = listener.local_addr().unwrap().to_string();
    let [site, archive] = write_sites("refused");
    let empty_dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("no-site");
    fs::create_dir_all(&empty_dir).unwrap();
    fs::write(format!("{archive}.half"), &fs::read(&archive).unwrap()[..200]).unwrap();
    let loki_url = "http://127.0.0.1:3100";
    for (arguments, message) in [
        (&[][..], "add --site"),
        (&["--site", "/no/such/folder"], "--site /no/such/folder: No such file"),
        (&["--site", &empty_dir.display().to_string()], "no index.html"),
        (&["--site", &format!("{archive}.half")], ".half: "),
        (&["--site", "Cargo.toml"], "Cargo.toml: "),
        (&["--site", &site], "choose another address"),
        (&["--site", &site, "ftp://loki:3100"], "ADDRESS: an origin starts with http://"),
        (&["--site", &site, "loki:3100", "--cacert", "Cargo.toml"], "no certificate"),
        (&["--site", &site, "loki:3100", "-n", "loki"], "cannot be used with"),
        (&["--site", &site, "--host", "a b"], "--host: "),
    ] {
        assert_refuses_to_start(&[&["serve", "--listen", &used_address], arguments].concat(), message);
    }
    assert_refuses_to_start(&["serve", "--site", &site, "--listen", "0.0.0.0:0", loki_url], "add --expose");
    let many_upstreams: Vec<_> = (0..17).map(|pod| format!("http://loki-{pod}:3100")).collect();
    let many_upstreams: Vec<_> = many_upstreams.iter().map(String::as_str).collect();
    assert_refuses_to_start(&[&["serve", "--site", &site], &many_upstreams[..]].concat(), "17 are too many");
}
