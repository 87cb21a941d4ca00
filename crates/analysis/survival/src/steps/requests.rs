//! The commands that send a step's requests to an ingester, and the checks that show whether they have worked.

use ringside_cluster::command::describe_detour;
use ringside_cluster::facts::Outline;
use ringside_cluster::shape::ClusterShape;

use super::step_text::{Caveat, Check, Paste, StepText};

/// Loki answers a shutdown only after the last chunk is stored, and not at all after its write timeout.
pub const DRAINED: &str = "the flush answers 204, or this shows `ingester => Terminated`";
pub const KEEP_RUNNING: &str = "keep the pod running. If it logs `failed to flush`, repair the storage";
const SHUTDOWN_PATH: &str = "/ingester/shutdown?flush=true&delete_ring_tokens=true&terminate=false";

/// Sends requests to one ingester.
pub enum Requests {
    /// Loki's image has no curl, and a forwarded port is open to every website, so these go through the API server.
    ToPod { port: String },
    /// `program` is curl, or a command that runs it.
    Direct { program: String, address: String },
}

/// It is a placeholder if a variable decides.
pub(crate) fn listen_port(outline: Option<&Outline>) -> String {
    const PARENTS: [&str; 5] = ["loki.structuredConfig.", "loki.config.", "loki.", "config.", ""];

    let stated = PARENTS.iter().find_map(|parent| outline?.get(&format!("{parent}server.http_listen_port")));
    let port = stated.map_or(Ok(3100), |port| port.to_string().trim_matches('"').parse::<u16>());
    port.map_or("YOUR_PORT".to_owned(), |port| port.to_string())
}

fn proxy_path(port: &str, path: &str) -> String {
    format!("/api/v1/namespaces/NAMESPACE/pods/POD:{port}/proxy{path}")
}

impl Requests {
    pub fn post(&self, path: &str) -> String {
        match self {
            Self::ToPod { port } => {
                format!("kubectl create --raw \"{}\" -f /dev/null", proxy_path(port, path))
            }
            Self::Direct { program, address } => format!("{program} -fsS -X POST \"http://{address}{path}\""),
        }
    }

    pub fn get(&self, path: &str) -> String {
        match self {
            Self::ToPod { port } => format!("kubectl get --raw \"{}\"", proxy_path(port, path)),
            Self::Direct { program, address } => format!("{program} -fsS \"http://{address}{path}\""),
        }
    }

    /// The reader has to learn of a blocked port before anything is stopped. `None` without Kubernetes.
    pub fn try_pod(&self) -> Option<StepText> {
        let Self::ToPod { port } = self else { return None };
        let detour = format!(
            "{} Use `curl -X POST` in place of `kubectl create`.",
            describe_detour(&format!("kubectl port-forward -n NAMESPACE POD {port}"), &port.to_string())
        );
        let command = format!("{} --request-timeout=10s", self.get("/ready"));
        Some(StepText {
            caveats: vec![Caveat::new("No answer from the pod?", detour)],
            pastes: vec![Paste::shell("Run for one ingester’s pod", command)],
            check: Some(Check::new("the pod answers `ready`", "don’t go on until it does")),
            ..StepText::new(
                "Reach a pod",
                "Later steps send requests through the API server, so try that first.",
            )
        })
    }

    pub fn list_ring_states(&self) -> String {
        format!("{} |\n  grep -oE 'ACTIVE|PENDING|JOINING|LEAVING|UNHEALTHY'", self.get("/ring"))
    }

    pub fn read_metrics(&self, pattern: &str) -> String {
        format!("{} |\n  grep -E '^loki_{pattern}'", self.get("/metrics"))
    }

    fn flush_counters(&self) -> String {
        self.read_metrics("ingester_(flush_queue_length|chunks_flush_failures_total)")
    }

    /// It shows the counters first, to compare them with later.
    pub fn flush(&self, place: &str) -> Paste {
        Paste::shell(place, format!("{}\n{}", self.flush_counters(), self.post("/flush")))
    }

    /// `/flush` answers before it has begun, and a flush leaves the queue while it is retried.
    pub fn check_flush(&self) -> Check {
        let sign = "the queue’s length falls to 0, and the counter of failures is there and hasn’t risen";
        Check::new(sign, "stop here, and repair the storage").with(self.flush_counters())
    }

    /// kubectl doesn't print the status, and the answer has no body.
    pub fn drain(&self, place: &str) -> Paste {
        Paste::shell(place, format!("{} && echo 204", self.post(SHUTDOWN_PATH)))
    }

    pub fn check_drain(&self) -> Check {
        Check::new(DRAINED, KEEP_RUNNING).with(self.get("/services"))
    }

    /// The pods are Ready whether or not they have got the setting.
    pub fn check_ring_settings(&self, pods: &str) -> Check {
        let filter = "sed -n '/^ingester:/,/^[a-z]/p' | grep -E 'replication_factor|zone_awareness'";
        Check::new(
            format!("all pods are Ready, and this shows the new setting for {pods}"),
            "stop here, and fix that",
        )
        .with(format!("{} |\n  {filter}", self.get("/config")))
    }

    /// The compactor is the first to call the bucket, after one `compaction_interval`.
    pub fn check_bucket(&self) -> Check {
        let sign = "this shows `status_code=\"200\"` and no other code, 11 minutes after the restart";
        let remedy =
            "fix the bucket or the credentials before that midnight. Loki is Ready even with a wrong bucket";
        Check::new(sign, remedy).with(self.read_metrics("s3_request_duration_seconds_count"))
    }
}

pub fn missing_counter() -> Caveat {
    Caveat::new(
        "No counter of failures?",
        "Loki has it from 3.1 on, and a missing counter proves nothing. Go on only if Loki’s log has no `failed to flush` \
         since your request, and `loki_ingester_chunks_stored_total` has risen.",
    )
}

pub fn check_old_and_new_lines() -> Check {
    const QUERIES: &str = r#"for direction in forward backward; do
  curl -fsSG YOUR_URL/loki/api/v1/query_range -H 'X-Scope-OrgID: YOUR_TENANT' \
    --data-urlencode 'query={YOUR_LABEL=~".+"}' -d "since=72h&limit=1&direction=$direction"
done"#;

    Check::new(
        "one query returns an old line, from before the first step, and another a new line, pushed just now",
        "keep all remaining volumes and copies until both are returned",
    )
    .with(QUERIES)
}

/// Loki exits with status 0 even if this upload fails.
pub const INDEX_UPLOAD: &str =
    "A pod uploads its index as it exits, so don’t force-delete it, and follow its log.";
pub const INDEX_PROOF: &str =
    "`finished uploading table` follows `stopping table manager` in the log of each pod that exits";

pub const fn warn_of_probe(shape: ClusterShape) -> &'static str {
    if shape.liveness_limit_secs == 0 {
        return "";
    }
    "A liveness probe of `/ready` soon restarts such a pod, which then takes new lines. If it has restarted, send \
     the request again before the pod goes."
}

pub const fn describe_probe_change([now, after]: [ClusterShape; 2]) -> &'static str {
    if now.liveness_limit_secs == after.liveness_limit_secs {
        return "";
    }
    "In the same change, remove any `livenessProbe` or `startupProbe` of `/ready`. Yours would kill Loki while it \
     replays its WAL."
}
