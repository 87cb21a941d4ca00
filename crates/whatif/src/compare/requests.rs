//! The commands that send a step's requests to an ingester, and that show whether they have worked.

use ringside_change::route::step::{Action, Farewell};

pub(super) const SHUTDOWN_PATH: &str =
    "/ingester/shutdown?flush=true&delete_ring_tokens=true&terminate=false";

/// Loki's image has no curl, and a forwarded port is open to every website, so requests go through the API server.
const POD_PROXY: &str = "pod=/api/v1/namespaces/NAMESPACE/pods/POD:3100/proxy";

pub(super) fn request_commands(action: &Action, is_retired: bool) -> Option<String> {
    let flush_proof = read_metrics("(flush_queue_length|chunks_flush_failures_total)");
    let lines = match action {
        Action::Halt if is_retired => vec![post("/flush"), read_metrics("memory_chunks")],
        Action::Halt | Action::Remove | Action::Drain(_) | Action::Replace(_, Farewell::Drain) => {
            // kubectl doesn't print the status, and the answer has no body.
            vec![format!("{} && echo 204", post(SHUTDOWN_PATH)), get("/services")]
        }
        Action::Flush => vec![flush_proof.clone(), post("/flush"), flush_proof],
        Action::PrepareRollout => {
            vec![flush_proof.clone(), post("/flush"), flush_proof, post("/ingester/prepare_shutdown")]
        }
        _ => return None,
    };
    Some(for_one_pod(&lines))
}

/// For pods that have just started, so that their counters began at 0.
pub(super) fn first_flush_commands() -> String {
    for_one_pod(&[post("/flush"), read_metrics("chunks_stored_total")])
}

fn for_one_pod(lines: &[String]) -> String {
    format!("{POD_PROXY}\n{}", lines.join("\n"))
}

fn post(path: &str) -> String {
    format!("kubectl create --raw \"$pod{path}\" -f /dev/null")
}

fn get(path: &str) -> String {
    format!("kubectl get --raw \"$pod{path}\"")
}

fn read_metrics(pattern: &str) -> String {
    format!("{} | grep -E '^loki_ingester_{pattern}'", get("/metrics"))
}
