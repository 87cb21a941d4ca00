//! Reaches a Loki behind a real nginx with TLS, a login and redirects, as curl would.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use ringside_cluster::access::cors::LISTEN_ADDRESS;

use super::WEB_UI_ORIGIN;
use super::proxy::Proxy;
use super::server::{Server, run};
use super::upstream::{FakeLoki, RING_PAGE, send_request};

const HEALTHY_RING: &str = include_str!("../fixtures/apiserver/proxy-live-ring.http");
const LOGIN: [(&str, &str); 2] = [("RINGSIDE_USERNAME", "loki"), ("RINGSIDE_PASSWORD", "hunter-two")];

/// A gateway on https that wants a password. Its certificate is self-signed, and only for 127.0.0.1.
struct Gateway {
    proxy: Proxy,
    folder: PathBuf,
}

impl Gateway {
    fn start(test_name: &str, locations: &str) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("tls-{test_name}"));
        fs::create_dir_all(&folder).unwrap();
        let arguments = "req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -days 2 -subj /CN=gateway \
                         -addext subjectAltName=IP:127.0.0.1";
        let output = Command::new("openssl").args(arguments.split_whitespace()).current_dir(&folder).output();
        assert!(output.expect("openssl is missing").status.success());
        fs::write(folder.join("users"), "loki:{PLAIN}hunter-two\n").unwrap();
        fs::write(folder.join("ring"), HEALTHY_RING.split_once("\n\n").unwrap().1).unwrap();
        let path = folder.display();
        let config = format!(
            "server {{ listen {LISTEN_ADDRESS} ssl; ssl_certificate \"{path}/cert.pem\"; \
             ssl_certificate_key \"{path}/key.pem\"; auth_basic Loki; auth_basic_user_file \"{path}/users\"; \
             root \"{path}\"; {locations} }}"
        );
        Self { proxy: Proxy::start_nginx(test_name, &config), folder }
    }

    fn url(&self) -> String {
        format!("https://{}", self.proxy.address)
    }

    fn file(&self, name: &str) -> String {
        self.folder.join(name).display().to_string()
    }
}

/// A server on plain http with these locations.
fn start_plain(test_name: &str, locations: &str) -> Proxy {
    Proxy::start_nginx(test_name, &format!("server {{ listen {LISTEN_ADDRESS}; {locations} }}"))
}

#[track_caller]
fn assert_says(output: &str, expected: &str) {
    assert!(output.contains(expected) && !output.contains("hunter"), "{output}");
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn each_obstacle_is_named_and_none_is_taken_for_an_outage() {
    let gateway = Gateway::start("obstacles", "");
    let (url, cert) = (gateway.url(), gateway.file("cert.pem"));
    let check = |arguments: &[&str], variables: &[(&str, &str)]| {
        let (status, output) = run(&[&["check", "--json"], arguments].concat(), variables);
        assert_eq!(status, 1);
        assert_says(&output, r#""verdict":"cant-tell"}"#);
        output
    };
    assert_says(&check(&[&url], &LOGIN), "--cacert");
    assert_says(&check(&[&url, "--cacert", &cert], &[]), "401 Unauthorized");
    assert_says(&check(&[&format!("{url}/logs"), "--cacert", &cert], &LOGIN), "404 Not Found");
    assert_says(&check(&[&url.replace("127.0.0.1", "localhost"), "--cacert", &cert], &LOGIN), "localhost");
    assert_says(&check(&[&gateway.proxy.address], &[]), "400 Bad Request");
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn check_and_ring_log_in_with_variables_files_headers_or_the_address() {
    let gateway = Gateway::start("login", "");
    let (url, cert) = (format!("{}/ring", gateway.url()), gateway.file("cert.pem"));
    let (password, headers) = (gateway.file("password"), gateway.file("headers"));
    fs::write(&password, "\u{feff}hunter-two\r\n").unwrap();
    fs::write(&headers, "X-Scope-OrgID: a\nAuthorization: Basic bG9raTpodW50ZXItdHdv\n").unwrap();
    for command in ["check", "ring"] {
        for (arguments, variables) in [
            (vec![&*url, "--cacert", &cert], &LOGIN[..]),
            (vec![&url, "--insecure"], &LOGIN),
            (vec![&url, "--cacert", &cert, "--username", "loki", "--password-file", &password], &[]),
            (vec![&url, "--cacert", &cert, "-H", &format!("@{headers}")], &[]),
            (vec![&url.replace("://", "://loki:hunter-two@"), "--cacert", &cert], &[]),
        ] {
            let (_, output) = run(&[&[command, "--json"], &arguments[..]].concat(), variables);
            assert_says(&output, "Based on the ring page of 127.0.0.1");
            assert!(!output.contains(".http"), "{output}");
        }
    }
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn a_redirect_to_https_keeps_the_login_and_one_to_another_server_loses_it() {
    let (gateway, loki) = (Gateway::start("redirect", ""), FakeLoki::start());
    let plain = start_plain(
        "redirect-plain",
        &format!(
            "location = /ring {{ return 308 {}/ring; }} location = /ready {{ return 302 {loki}/ready; }} \
             location / {{ return 302 {loki}/ingester/shutdown; }}",
            gateway.url(),
            loki = loki.origin,
        ),
    );
    let arguments =
        ["check", &plain.address, "--cacert", &gateway.file("cert.pem"), "-H", "X-Api-Key: hunter-three"];
    let (_, output) = run(&arguments, &LOGIN);
    assert_says(&output, "Based on the ring page of 127.0.0.1");
    assert_says(&output, "/ingester/shutdown, which isn’t followed");
    let [request] = &loki.requests()[..] else { panic!("{:?}", loki.requests()) };
    assert!(request.starts_with("GET /ready\n") && !request.contains("auth") && !request.contains("hunter"));
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_proxy_variables_are_used_and_a_dead_proxy_is_not_a_dead_loki() {
    let (proxy, loki) = (FakeLoki::start(), FakeLoki::start());
    let variables = [("http_proxy", &*proxy.origin), ("RINGSIDE_BEARER_TOKEN", "hunter-four")];
    run(&["check", "loki.invalid:3100", &loki.origin], &variables);
    assert!(proxy.requests().iter().all(|request| request.starts_with("GET http://loki.invalid:3100/")));
    assert!(proxy.requests()[0].contains("authorization: Bearer hunter-four\n"));
    assert!(!loki.requests().is_empty());

    let count = proxy.requests().len();
    run(&["check", "0.0.0.0:1"], &[variables[0], ("NO_PROXY", "example.com,0.0.0.0/8")]);
    assert_eq!(proxy.requests().len(), count);

    let (_, output) =
        run(&["check", "a.invalid:3100", "b.invalid:3100"], &[("http_proxy", "http://127.0.0.1:1")]);
    assert_says(&output, "through the proxy failed (connection refused)");
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_ring_of_mimir_or_tempo_is_found_at_its_own_path() {
    let gateway = Gateway::start(
        "mimir",
        "location = /ring { return 404; } location /ingester/ { try_files /ring =404; }",
    );
    for url in [gateway.url(), format!("{}/ingester/ring", gateway.url())] {
        assert_says(&run(&["ring", &url, "-k"], &LOGIN).1, "loki-2");
    }
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_relay_logs_in_to_an_https_address_for_the_page() {
    let loki = FakeLoki::start();
    let gateway = Gateway::start("relayed", &format!("location / {{ proxy_pass {}; }}", loki.origin));
    let (url, cert) = (format!("{}/ring", gateway.url()), gateway.file("cert.pem"));
    let arguments =
        ["relay", "--to", &url, "--cacert", &cert, "-H", "Authorization: Basic bG9raTpodW50ZXItdHdv"];
    let (relay, _) = Server::start(
        &[&arguments[..], &["--allow-origin", WEB_UI_ORIGIN, "--listen", "127.0.0.1:0"]].concat(),
        "Enter http://",
    );
    let response =
        send_request(&relay.address, "GET /ring", &[("Host", "localhost"), ("Origin", WEB_UI_ORIGIN)]);
    assert_eq!((response.status, &*response.body), (200, RING_PAGE));
}
