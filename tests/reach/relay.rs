use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};

use ringside::cluster::endpoints::paths;

use super::server::{Server, refuses};
use super::upstream::{RING, Reply, Upstream, ask};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, PAGE};

struct Relay(Server);

impl Relay {
    fn start(to: &str, more: &[&str]) -> Self {
        Self::listen("127.0.0.1:0", to, more).0
    }

    /// The relay, and the line that it prints.
    fn listen(listen: &str, to: &str, more: &[&str]) -> (Self, String) {
        let own = ["relay", "--to", to, "--allow-origin", PAGE, "--listen", listen];
        let (server, line) = Server::start(&[&own, more].concat(), ". Enter http://");
        (Self(server), line)
    }

    /// Asks as a page of the allowed origin would.
    fn ask(&self, line: &str, more: &[(&str, &str)]) -> Reply {
        let headers = [&[("Host", &*self.0.address), ("Origin", PAGE)], more].concat();
        ask(&self.0.address, line, &headers)
    }
}

#[test]
fn every_page_comes_through_as_loki_sent_it_and_nothing_else_of_the_answer() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &[]);
    for page in paths::all() {
        let reply = relay.ask(&format!("GET {}", page.path), &[("Accept", "application/json")]);
        assert_eq!((reply.status, &*reply.body, reply.reader()), (200, RING, Some(PAGE)), "{}", page.path);
        assert_eq!(reply.header("content-type"), Some("application/json"));
        assert_eq!(reply.header("vary"), Some("Origin"));
        assert_eq!(
            reply.headers(),
            [
                "access-control-allow-origin",
                "cache-control",
                "connection",
                "content-length",
                "content-type",
                "date",
                "vary",
                "x-content-type-options"
            ]
        );
    }
    let query = "/memberlist?viewKey=collectors%2Fring&format=json";
    assert_eq!(relay.ask(&format!("GET {query}"), &[]).status, 200);
    assert!(upstream.asked().last().unwrap().starts_with(&format!("GET {query}\n")));
}

#[test]
fn loki_is_told_how_to_answer_for_whom_and_by_whom_and_nothing_else() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &[]);
    let secrets = [("Authorization", "Basic YTpi"), ("X-Scope-OrgID", "t"), ("Accept", "application/json")];
    let others =
        [("Cookie", "session=1"), ("Referer", PAGE), ("X-Forwarded-For", "10.0.0.1"), ("If-None-Match", "a")];
    relay.ask("GET /ring", &[&secrets[..], &others[..]].concat());
    let asked = upstream.asked().remove(0);
    let mut names = Vec::from_iter(asked.lines().skip(1).map(|line| line.split(':').next().unwrap()));
    names.sort_unstable();
    assert_eq!(names, ["accept", "authorization", "host", "user-agent", "x-scope-orgid"]);
    assert!(asked.contains("authorization: Basic YTpi\n") && asked.contains("x-scope-orgid: t\n"), "{asked}");
}

#[test]
fn lokis_own_errors_come_through_and_can_be_read() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &[]);
    for (tenant, status, body) in
        [("missing", 404, "value not found"), ("broken", 500, "too many unhealthy instances in the ring")]
    {
        let reply = relay.ask("GET /memberlist", &[("X-Scope-OrgID", tenant)]);
        assert_eq!((reply.status, &*reply.body, reply.reader()), (status, body, Some(PAGE)));
    }
}

#[test]
fn what_is_refused_never_reaches_loki() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &[]);
    for (line, status) in [
        ("POST /ring", 405),
        ("POST /memberlist", 405),
        ("PUT /ring", 405),
        ("DELETE /ring", 405),
        ("HEAD /ring", 405),
        ("GET /", 404),
        ("GET /config", 404),
        ("GET /flush", 404),
        ("GET /ingester/shutdown", 404),
        ("POST /loki/api/v1/push", 404),
        ("GET /loki/api/v1/query?query=a", 404),
        ("GET /ring/../config", 404),
        ("GET //ring", 404),
        ("GET /memberlist?deleteMessages=true", 400),
        ("GET /ring?tokens=true&forget=a", 400),
    ] {
        let reply = relay.ask(line, &[]);
        assert_eq!((reply.status, reply.reader()), (status, Some(PAGE)), "{line}");
        assert!(reply.body.is_empty() || reply.body.starts_with("ringside relay: "), "{}", reply.body);
    }
    for target in HOSTILE_TARGETS {
        let reply = relay.ask(&format!("GET {target}"), &[]);
        assert!(matches!(reply.status, 400 | 404), "{target}: {}", reply.status);
    }
    for host in FOREIGN_HOSTS {
        assert_eq!(ask(&relay.0.address, "GET /ring", &[("Host", host)]).status, 403, "{host}");
    }
    let here = ("Host", &*relay.0.address);
    for headers in [
        vec![here, ("Origin", "https://evil.example")],
        vec![here, ("Origin", "null")],
        vec![here, ("Sec-Fetch-Site", "cross-site")],
        vec![("Host", "evil.example"), ("Origin", PAGE)],
        vec![],
    ] {
        let reply = ask(&relay.0.address, "GET /ring", &headers);
        assert!(matches!(reply.status, 400 | 403), "{headers:?}");
        assert_eq!(reply.reader(), None, "{headers:?}");
    }
    let listed = relay.ask("GET /config", &[]).body;
    assert!(paths::all().all(|page| listed.contains(page.path)), "{listed}");
    assert_eq!(relay.ask("POST /ring", &[]).header("allow"), Some("GET, OPTIONS"));
    assert_eq!(upstream.asked(), [""; 0]);
}

#[test]
fn a_form_that_forgets_an_instance_is_not_passed_on() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &[]);
    let form = [("Content-Type", "application/x-www-form-urlencoded"), ("Content-Length", "0")];
    assert_eq!(relay.ask("POST /ring", &form).status, 405);
    assert_eq!(relay.ask("POST /ring?forget=ingester-0", &form).status, 405);
    assert_eq!(upstream.asked(), [""; 0]);
}

#[test]
fn a_path_before_lokis_own_is_put_before_every_page() {
    let upstream = Upstream::start();
    let relay = Relay::start(&format!("{}/pods/loki-write-0:3100/proxy", upstream.origin), &[]);
    assert_eq!(relay.ask("GET /ring?tokens=true", &[]).status, 200);
    assert!(upstream.asked()[0].starts_with("GET /pods/loki-write-0:3100/proxy/ring?tokens=true\n"));
}

#[test]
fn clients_that_do_not_read_hold_four_answers_and_no_more() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &["--timeout", "3s"]);
    // As large as an answer may be, which is more than the sockets take; only the status is read.
    let open = || {
        let mut stream = TcpStream::connect(&relay.0.address).unwrap();
        stream.write_all(b"GET /ring HTTP/1.1\r\nHost: localhost\r\nX-Scope-OrgID: full\r\n\r\n").unwrap();
        let mut start = [0; 12];
        stream.read_exact(&mut start).unwrap();
        (stream, String::from_utf8(start.to_vec()).unwrap())
    };
    let mut held = Vec::from_iter((0..4).map(|_| open()));
    assert!(held.iter().all(|(_, start)| start == "HTTP/1.1 200"), "{held:?}");
    assert_eq!(open().1, "HTTP/1.1 503");
    assert_eq!(upstream.asked().len(), 4, "Loki isn't asked for what there is no room for");
    held.pop();
    assert_eq!(open().1, "HTTP/1.1 200", "a client that leaves makes room");
}

#[test]
fn the_browsers_question_is_answered_without_loki() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &[]);
    let wanted = [
        ("Access-Control-Request-Method", "GET"),
        ("Access-Control-Request-Headers", "authorization,x-scope-orgid"),
    ];
    let reply = relay.ask("OPTIONS /ring", &wanted);
    assert_eq!((reply.status, reply.reader()), (204, Some(PAGE)));
    assert_eq!(reply.header("access-control-allow-headers"), Some("Authorization, X-Scope-OrgID"));
    assert_eq!(reply.header("access-control-allow-methods"), Some("GET"));
    assert_eq!(reply.header("access-control-allow-private-network"), None);
    let private = [&wanted[..], &[("Access-Control-Request-Private-Network", "true")]].concat();
    let reply = relay.ask("OPTIONS /ring", &private);
    assert_eq!(reply.header("access-control-allow-private-network"), Some("true"));
    let foreign = [&private[..], &[("Host", &*relay.0.address), ("Origin", "https://evil.example")]].concat();
    assert_eq!(ask(&relay.0.address, "OPTIONS /ring", &foreign).status, 403);
    assert_eq!(relay.ask("OPTIONS /ring", &[("Access-Control-Request-Method", "POST")]).status, 405);
    assert_eq!(upstream.asked(), [""; 0]);
}

#[test]
fn what_goes_wrong_behind_the_relay_is_told_to_the_page() {
    let upstream = Upstream::start();
    let relay = Relay::start(&upstream.origin, &["--timeout", "300ms"]);
    for (tenant, status, why) in [
        ("large", 502, "sent more than 33554432 bytes"),
        ("elsewhere", 502, "answered 302 Found, a redirect"),
        ("silent", 504, "did not respond within 300ms"),
    ] {
        let relay = if tenant == "silent" { &relay } else { &Relay::start(&upstream.origin, &[]) };
        let reply = relay.ask("GET /ring", &[("X-Scope-OrgID", tenant)]);
        assert_eq!((reply.status, reply.reader()), (status, Some(PAGE)), "{tenant}: {}", reply.body);
        assert!(reply.body.starts_with("ringside relay: http://127.0.0.1:"), "{}", reply.body);
        assert!(reply.body.contains(why), "{}", reply.body);
        assert_eq!(reply.header("location"), None);
    }
    let gone = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let reply = Relay::start(&format!("http://{gone}"), &[]).ask("GET /ring", &[]);
    assert_eq!((reply.status, reply.reader()), (502, Some(PAGE)));
    assert!(reply.body.contains("cannot reach"), "{}", reply.body);
}

#[test]
fn a_relay_that_would_surprise_does_not_start() {
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let taken = taken.local_addr().unwrap().to_string();
    let http = "http://127.0.0.1:3100";
    for (arguments, why) in [
        (["--to", "https://loki.example", "--allow-origin", PAGE], "kubectl proxy"),
        (["--to", "http://loki.example/loki/ring", "--allow-origin", PAGE], "--to: remove /ring"),
        (
            ["--to", http, "--allow-origin", "docs.example"],
            "--allow-origin: an origin starts with http:// or https://",
        ),
        (["--to", http, "--allow-origin", PAGE], "choose another address"),
    ] {
        refuses(&[&["relay"], &arguments[..], &["--listen", &taken]].concat(), why);
    }
    refuses(&["relay", "--to", http, "--allow-origin", PAGE, "--listen", "0.0.0.0:0"], "add --expose");
    refuses(&["relay", "--to", http], "--allow-origin");
}

#[test]
fn a_relay_for_all_origins_says_so_and_still_refuses_foreign_names() {
    let upstream = Upstream::start();
    let (relay, line) = Relay::listen("0.0.0.0:0", &upstream.origin, &["--expose"]);
    assert!(line.contains("Enter http://127.0.0.1:") && line.contains("Anyone who can reach"), "{line}");
    assert_eq!(relay.ask("GET /ring", &[]).status, 200);
    assert_eq!(ask(&relay.0.address, "GET /ring", &[("Host", "10.0.0.1:3101")]).status, 200);
    assert_eq!(ask(&relay.0.address, "GET /ring", &[("Host", "evil.example")]).status, 403);
    assert!(!Relay::listen("127.0.0.1:0", &upstream.origin, &[]).1.contains("Anyone who can reach"));
}
