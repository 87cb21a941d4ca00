use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;
use ringside::base::query;

use super::server::{Server, refuses};
use super::upstream::{RING, Upstream, ask};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, PAGE};

/// A built site in small: a folder with these files.
const FILES: [(&str, &str); 5] = [
    ("index.html", "<h1>Home</h1>"),
    ("learn/index.html", "<h1>Learn</h1>"),
    ("main-c8d2a5bb4b96984d.css", "a { color: red }"),
    ("ringside.js", "plain"),
    ("ringside.js.gz", "small"),
];

/// The site as a folder, and as the archive that a release has.
fn sites(name: &str) -> [String; 2] {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    for (file, text) in FILES {
        let file = folder.join(file);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    let file = PathBuf::from(format!("{}.tar.gz", folder.display()));
    let mut archive =
        tar::Builder::new(GzEncoder::new(fs::File::create(&file).unwrap(), Compression::fast()));
    archive.append_dir_all(".", &folder).unwrap();
    archive.into_inner().unwrap().finish().unwrap();
    [folder, file].map(|path| path.display().to_string())
}

fn serve(site: &str, more: &[&str]) -> Server {
    Server::start(
        &[&["serve", "--listen", "127.0.0.1:0", "--site", site], more].concat(),
        "Ringside is at http://",
    )
    .0
}

#[test]
fn a_folder_and_an_archive_are_served_as_the_manual_asks_of_any_server() {
    for site in sites("site") {
        let server = serve(&site, &[]);
        let get = |path: &str, more: &[(&str, &str)]| {
            ask(&server.address, &format!("GET {path}"), &[&[("Host", "ringside.example")], more].concat())
        };
        for (path, status, kind, kept, body) in [
            ("/", 200, "text/html", false, "<h1>Home</h1>"),
            ("/learn/", 200, "text/html", false, "<h1>Learn</h1>"),
            ("/main-c8d2a5bb4b96984d.css", 200, "text/css", true, "a { color: red }"),
            ("/ringside.js", 200, "text/javascript", false, "plain"),
            ("/none.js", 404, "", false, ""),
            ("/../Cargo.toml", 404, "", false, ""),
            ("/cluster", 404, "", false, ""),
        ] {
            let reply = get(path, &[]);
            assert_eq!((reply.status, &*reply.body), (status, body), "{site} {path}");
            assert!(reply.header("content-type").unwrap_or_default().starts_with(kind), "{site} {path}");
            assert_eq!(reply.header("cache-control").unwrap().contains("immutable"), kept, "{site} {path}");
            assert!(reply.header("content-security-policy").unwrap().contains("default-src 'none'"));
            assert_eq!(reply.reader(), Some("*"), "other sites may load figures");
        }
        let small = get("/ringside.js", &[("Accept-Encoding", "gzip")]);
        assert_eq!((&*small.body, small.header("content-encoding")), ("small", Some("gzip")));
        let known = small.header("etag").unwrap().to_owned();
        let again = get("/ringside.js", &[("Accept-Encoding", "gzip"), ("If-None-Match", &known)]);
        assert_eq!((again.status, &*again.body), (304, ""));
        assert_eq!(get("/learn", &[]).header("location"), Some("/learn/"));
    }
}

#[test]
fn the_page_finds_each_loki_on_its_own_server_and_reads_it_without_cors() {
    let upstreams = [Upstream::start(), Upstream::start()];
    let prefixed = format!("{}/pods/loki-1:3100/proxy", upstreams[1].origin);
    let server = serve(&sites("with-loki")[0], &[&upstreams[0].origin, &prefixed, &prefixed]);
    let host = ("Host", &*server.address);
    let same_site = [host, ("Sec-Fetch-Site", "same-origin")];
    let link = ask(&server.address, "GET /cluster", &[host]);
    let (page, pairs) = link.header("location").unwrap().split_once('?').unwrap();
    assert_eq!((link.status, page), (307, "./#/cluster"));
    let rings = Vec::from_iter(query::read(pairs).map(|(_, ring)| ring.unwrap()));
    assert_eq!(rings.len(), 2, "{rings:?}");
    for (ring, upstream) in rings.iter().zip(&upstreams) {
        assert!(ringside::cluster::access::address::is_relayed(ring), "{ring}");
        let reply = ask(&server.address, &format!("GET {ring}"), &same_site);
        assert_eq!((reply.status, &*reply.body, reply.reader()), (200, RING, None));
        assert_eq!(upstream.asked().len(), 1);
    }
    assert!(upstreams[1].asked()[0].starts_with("GET /pods/loki-1:3100/proxy/ring\n"));
}

#[test]
fn what_the_relay_refuses_is_refused_beside_the_site_too() {
    let upstream = Upstream::start();
    let server = serve(&sites("guarded")[0], &[&upstream.origin, "--host", "ringside.example"]);
    let below = format!("/relay/{}", upstream.origin.trim_start_matches("http://"));
    let host = ("Host", &*server.address);
    for (line, headers, status) in [
        ("POST /ring", vec![host], 405),
        ("GET /config", vec![host], 404),
        ("GET /memberlist?deleteMessages=true", vec![host], 400),
        ("GET /ring", vec![host, ("Origin", PAGE)], 403),
        ("GET /ring", vec![host, ("Sec-Fetch-Site", "cross-site")], 403),
    ] {
        let (method, path) = line.split_once(' ').unwrap();
        let reply = ask(&server.address, &format!("{method} {below}{path}"), &headers);
        assert_eq!((reply.status, reply.reader()), (status, None), "{line}");
    }
    // Without its path, the first slash is that of the process, which is asked for the ring itself.
    for target in HOSTILE_TARGETS.iter().filter(|target| !target.starts_with("//")) {
        let reply = ask(&server.address, &format!("GET {below}{target}"), &[host]);
        assert!(matches!(reply.status, 400 | 404), "{target}: {}", reply.status);
    }
    for host in FOREIGN_HOSTS {
        assert_eq!(
            ask(&server.address, &format!("GET {below}/ring"), &[("Host", host)]).status,
            403,
            "{host}"
        );
    }
    assert_eq!(upstream.asked(), [""; 0]);
    let named = ask(&server.address, &format!("GET {below}/ring"), &[("Host", "ringside.example")]);
    assert_eq!(named.status, 200);
}

#[test]
fn a_server_that_has_nothing_to_show_or_would_surprise_does_not_start() {
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let taken = taken.local_addr().unwrap().to_string();
    let [site, archive] = sites("refused");
    let empty = Path::new(env!("CARGO_TARGET_TMPDIR")).join("no-site");
    fs::create_dir_all(&empty).unwrap();
    fs::write(format!("{archive}.half"), &fs::read(&archive).unwrap()[..200]).unwrap();
    let loki = "http://127.0.0.1:3100";
    for (arguments, why) in [
        (&[][..], "add --site"),
        (&["--site", "/no/such/folder"], "--site /no/such/folder: No such file"),
        (&["--site", &empty.display().to_string()], "no index.html"),
        (&["--site", &format!("{archive}.half")], ".half: "),
        (&["--site", "Cargo.toml"], "Cargo.toml: "),
        (&["--site", &site], "choose another address"),
        (&["--site", &site, "https://loki.example"], "plain http"),
        (&["--site", &site, "loki:3100"], "ADDRESS: an origin starts with http://"),
        (&["--site", &site, "http://bob:s3cret@loki"], "ADDRESS: an origin has no user name"),
        (&["--site", &site, "--host", "a b"], "--host: "),
    ] {
        refuses(&[&["serve", "--listen", &taken], arguments].concat(), why);
    }
    refuses(&["serve", "--site", &site, "--listen", "0.0.0.0:0", loki], "add --expose");
    let many = Vec::from_iter((0..17).map(|pod| format!("http://loki-{pod}:3100")));
    let many = Vec::from_iter(many.iter().map(String::as_str));
    refuses(&[&["serve", "--site", &site], &many[..]].concat(), "17 are too many");
}
