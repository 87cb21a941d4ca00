//! Tests that the web UI says what `ringside check` says, about files and behind `ringside serve -n`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::{fs, io, thread};

use axum::Router;
use axum::extract::State;
use axum::http::{StatusCode, Uri};
use flate2::read::GzDecoder;
use serde_json::{Value, json};

use super::reader::ClusterPage;
use crate::page::{Page, Screen, artefact_dir};
use crate::server::{Site, listen};

fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(name)
}

fn write_file(name: &str, content: impl AsRef<[u8]>) -> PathBuf {
    let path = artefact_dir("same-verdict").join(name);
    fs::write(&path, content).unwrap();
    path
}

/// The verdict, the kind of the first finding, and what it is based on.
fn answer_of_cli(arguments: &[&str]) -> Value {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    let output = command.args(["check", "--json"]).args(arguments).output().unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    json!([report["verdict"], report["findings"][0]["key"], report["rests_on"]])
}

fn answer_of_page(page: &ClusterPage) -> Value {
    let script = "const find = selector => document.querySelector(selector);
        return find('#verdict-word') && !find('#doctor-progress') && [find('#verdict-word').dataset.verdict,
            find('#verdict-headline').dataset.key, find('#verdict-basis').textContent.trim()]";
    page.wait_until("a verdict", |page| page.eval(script, &[]).is_array());
    page.eval(script, &[])
}

#[test]
fn files_and_archives_get_the_same_answer_as_in_the_terminal() {
    let archive = |name: &str| fixture(&format!("chart-outages/{name}.tar.gz"));
    let folder = |name: &str| {
        let entries = fs::read_dir(fixture("whole-cases").join(name)).unwrap();
        let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
        paths.sort();
        paths
    };
    let healthy_with = |name: &str, content: &[u8]| {
        let rings = [1, 2, 3].map(|pod| fixture(&format!("pages/02_healthy/loki-{pod}.ring.json.http")));
        [&rings[..], &[write_file(name, content)]].concat()
    };
    let crashing = "NAME  READY  STATUS  RESTARTS  AGE\nloki-1  1/1  Running  0  2d\n\
        loki-2  0/1  CrashLoopBackOff  9  2d\nloki-3  0/1  CrashLoopBackOff  9  2d\n";
    let mut cases = vec![
        healthy_with("empty.txt", b""),
        healthy_with("pods.txt", crashing.as_bytes()),
        healthy_with("broken.yaml", b"memberlist:\n\tjoin_members: [a]\n"),
        healthy_with("loki.yaml", &fs::read(fixture("whole-cases/config-two-mistakes/loki.yaml")).unwrap()),
        healthy_with("cut.json", b"{\"shards\":["),
        healthy_with("cut.tar.gz", &fs::read(archive("two-killed")).unwrap()[..9_000]),
        healthy_with("words.log", b"just words\n"),
    ];
    cases.extend(["kafka-and-ring", "own-step", "pending", "scale-down-85s"].map(folder));
    cases.extend(
        ["fresh-install", "no-backend", "no-read-pods", "two-killed"].map(|name| vec![archive(name)]),
    );

    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    for paths in cases {
        let paths: Vec<_> = paths.iter().map(|path| path.to_str().unwrap()).collect();
        page.type_into("#given-files", &paths.join("\n"));
        assert_eq!(answer_of_cli(&paths), answer_of_page(&page), "{paths:?}");
        page.eval("document.querySelector('#start-over').click()", &[]);
        page.wait_until("no verdict", |page| page.count("#verdict") == 0);
    }
    page.assert_console_is_clean();
}

/// An API server with the pods of an archive. Their rings are healthy, and every push fails.
struct ReplayedCluster {
    files: BTreeMap<String, String>,
    failed_pushes: AtomicU64,
}

impl ReplayedCluster {
    /// Returns the path of its kubeconfig.
    fn start() -> PathBuf {
        let file = fs::File::open(fixture("chart-outages/one-backend.tar.gz")).unwrap();
        let mut archive = tar::Archive::new(GzDecoder::new(file));
        let entries = archive.entries().unwrap().map(Result::unwrap);
        let files =
            entries.map(|it| (it.path().unwrap().display().to_string(), io::read_to_string(it).unwrap()));
        let cluster = Arc::new(Self { files: files.collect(), failed_pushes: AtomicU64::new(0) });
        let respond = async |State(cluster): State<Arc<Self>>, uri: Uri| {
            cluster.get(uri.path()).ok_or(StatusCode::NOT_FOUND)
        };
        let server = listen(Router::new().fallback(respond).with_state(cluster));
        let kubeconfig = json!({
            "clusters": [{"name": "replay", "cluster": {"server": server}}],
            "contexts": [{"name": "replay", "context": {"cluster": "replay"}}],
            "current-context": "replay",
        });
        write_file("kubeconfig", kubeconfig.to_string())
    }

    fn get(&self, path: &str) -> Option<String> {
        let Some((pod, endpoint)) = path.split_once(":3100/proxy") else {
            return path
                .ends_with("/pods")
                .then(|| json!({"metadata": {}, "items": self.pods()}).to_string());
        };
        match endpoint {
            "/config" => self.files.get("ringside/loki-write-0/config").cloned(),
            "/metrics" => Some(format!(
                "loki_request_duration_seconds_count{{route=\"loki_api_v1_push\",status_code=\"500\"}} {}\n",
                self.failed_pushes.fetch_add(10, Ordering::Relaxed)
            )),
            _ => {
                let transcript =
                    self.files.get(&format!("ringside/endpoints/{}.http", pod.rsplit('/').next()?))?;
                let exchange = transcript.split("### request\nGET ").find(|it| it.starts_with(endpoint))?;
                Some(exchange.split_once("\n\n")?.1.to_owned())
            }
        }
    }

    /// An archive leaves out the containers, by which Loki is recognised.
    fn pods(&self) -> Vec<Value> {
        let list: Value = serde_json::from_str(&self.files["ringside/pods.json"]).unwrap();
        let with_container = |pod: &Value| {
            let name = pod["metadata"]["name"].as_str()?;
            let target = ["write", "read", "backend"].into_iter().find(|target| name.contains(target))?;
            let container = json!({"name": target, "image": "grafana/loki", "args": ["-target", target]});
            Some(
                json!({"metadata": pod["metadata"], "status": pod["status"], "spec": {"containers": [container]}}),
            )
        };
        list["items"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|it| it["kind"] == "Pod")
            .filter_map(with_container)
            .collect()
    }
}

#[test]
fn serve_sees_the_failing_pushes_that_check_sees_and_says_so_on_one_screen() {
    let kubeconfig = ReplayedCluster::start();
    let flags = ["-n", "loki", "--kubeconfig", kubeconfig.to_str().unwrap()];
    thread::scope(|scope| {
        let expected = scope.spawn(|| answer_of_cli(&flags));
        let site = Site::start_with(&flags);
        let page = ClusterPage(Page::open(&format!("{}cluster", site.address), Screen::DESKTOP));
        page.wait_for_verdict("act");
        let expected = expected.join().unwrap();
        assert_eq!(expected[0], "act");
        page.wait_until(&expected.to_string(), |page| answer_of_page(page)[1] == expected[1]);
        page.wait_until("the counts", |page| {
            page.texts("#verdict-basis").concat().contains(" failed; no queries")
        });
        page.wait_for_picture("failed (5xx)");
        let script = "return ['#verdict-first', '#verdict-lead', '.pods-pane', '#lanes']
            .filter(part => document.querySelector(part).getBoundingClientRect().bottom > innerHeight)";
        assert_eq!(page.eval(script, &[]), json!([]));
        assert_eq!(page.count(".cluster .fold[open]"), 0);
        page.assert_only_network_errors();
    });
}
