//! Watches the processes' request counters for a moment.

use std::time::Duration;

use futures_util::future::join_all;
use ringside::internal::{RequestCounts, TrafficSample};

use super::{Failure, Response};

const WINDOW: Duration = Duration::from_secs(3);

/// Returns the name and the text of a file for the diagnosis, unless no process has such counters.
pub(crate) async fn watch_traffic<'a, P: Copy>(
    processes: impl Iterator<Item = (&'a str, P)>,
    get_metrics: impl AsyncFn(P) -> Result<Response, Failure>,
) -> Option<(String, String)> {
    let read = &async |process| RequestCounts::parse(&get_metrics(process).await.ok()?.text());
    let counts = join_all(processes.map(|(name, process)| async move {
        let before = read(process).await?;
        tokio::time::sleep(WINDOW).await;
        let after = read(process).await?;
        Some((name.to_owned(), [0, 1].map(|kind| after[kind].since(before[kind]))))
    }));
    let traffic =
        TrafficSample { seconds: WINDOW.as_secs(), processes: counts.await.into_iter().flatten().collect() };
    let text = serde_json::to_string(&traffic).ok()?;
    (!traffic.processes.is_empty()).then(|| ("traffic.json".to_owned(), text))
}
