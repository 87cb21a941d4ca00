//! Finds the Services to which the chart's gateway, an nginx, sends pushes and queries.

use super::object::ObjectId;

/// The chart's locations for pushes, and for queries.
const LOCATIONS: [&str; 2] = ["= /loki/api/v1/push", "^~ /loki/api/v1/"];

/// The Services for pushes and for queries. One is `None` if `nginx.conf` names no Service for it.
pub fn find_upstreams(config: &str) -> [Option<ObjectId>; 2] {
    LOCATIONS.map(|location| find_upstream(config, location))
}

/// Older charts have the URL in `proxy_pass`, and newer ones first put it into a variable.
fn find_upstream(config: &str, location: &str) -> Option<ObjectId> {
    let (_, block) = config.split_once(&format!("location {location} {{"))?;
    let lines = block.lines().map(str::trim).take_while(|line| !line.starts_with("location "));
    let mut upstreams =
        lines.filter(|line| line.starts_with("proxy_pass") || line.starts_with("set $backend"));
    let (_, address) = upstreams.find_map(|line| line.split_once("://"))?;
    find_service(address)
}

/// The Service in an address such as `dns+loki-backend-headless.logs.svc.cluster.local:9095`.
pub fn find_service(address: &str) -> Option<ObjectId> {
    let (host, _) = address.split_once(".svc")?;
    let mut labels = host.rsplit(['.', '+', '/']);
    let (namespace, name) = (labels.next()?, labels.next()?);
    Some(ObjectId { name: name.to_owned(), kind: "Service".to_owned(), namespace: namespace.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_upstream_only_counts_if_it_is_a_service() {
        for (directive, expected) in [
            (
                "proxy_pass  http://loki-write.logs.svc.cluster.local:3100$request_uri;",
                Some("loki-write.logs"),
            ),
            ("set $backend  \"http://loki.logs-old.svc.cluster.local:3100\";", Some("loki.logs-old")),
            ("proxy_pass  https://loki.example.com$request_uri;", None),
            ("return 403;", None),
        ] {
            let config = format!(
                "location = /loki/api/v1/push {{\n  {directive}\n}}\n\
                 location = /ring {{\n  proxy_pass http://other.logs.svc.cluster.local:3100;\n}}\n"
            );
            let [pushes, queries] = find_upstreams(&config);

            assert_eq!(
                pushes.map(|it| format!("{}.{}", it.name, it.namespace)).as_deref(),
                expected,
                "{directive}"
            );
            assert_eq!(queries, None);
        }
    }
}
