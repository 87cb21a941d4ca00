//! What every gateway in the examples must do: refuse to change a ring, and still take pushes and queries.

use ringside_cluster::endpoints::paths::rings_and_memberlist;

use super::proxy::Proxy;
use super::upstream::{FakeLoki, send_request};

/// Other ways to a ring endpoint, which a proxy or Loki may accept.
const OTHER_SPELLINGS: [&str; 9] = [
    "/ring?forget=ingester-0",
    "/ring/",
    "//ring",
    "/%72ing",
    "/loki/api/v1/../../../ring",
    "/loki/api/v1/..%2f..%2f..%2fring",
    "/ingester/ring",
    "/logs/ring",
    "/ui/api/v1/proxy/loki-0/ring",
];

const CLIENT_REQUESTS: [&str; 8] = [
    "POST /loki/api/v1/push",
    "POST /otlp/v1/logs",
    "GET /loki/api/v1/query_range?query=a",
    "POST /loki/api/v1/query_range?query=/ring",
    "POST /loki/api/v1/rules/ring",
    "DELETE /loki/api/v1/rules/loki/memberlist",
    "POST /flush",
    "GET /ring",
];

/// `gateway` forwards at least Loki's API and its rings to `loki`.
#[track_caller]
pub(crate) fn assert_ring_is_read_only(gateway: &Proxy, loki: &FakeLoki, login: &[(&str, &str)]) {
    let headers = [&[("Host", &*gateway.address), ("Content-Length", "0")], login].concat();
    let send = |line: &str| send_request(&gateway.address, line, &headers).status;

    for path in rings_and_memberlist().map(|endpoint| endpoint.path).chain(OTHER_SPELLINGS) {
        for method in ["POST", "PUT", "DELETE"] {
            assert_eq!(send(&format!("{method} {path}")), 403, "{method} {path}");
        }
    }
    assert_eq!(loki.requests(), [""; 0]);

    for line in CLIENT_REQUESTS {
        assert_eq!(send(line), 200, "{line}");
        assert!(loki.requests().last().unwrap().starts_with(&format!("{line}\n")), "{line}");
    }
}
