//! What a distributor logs about a slow ingester, and a querier about an object store that is down.
//!
//! Models dskit ring/client/pool.go and loki pkg/storage/chunk/client/util/parallel_chunk_fetch.go. Differences from
//! Loki: a failed health check doesn't close the connection, and a querier logs periodically, not for each query.

use std::sync::Arc;
use std::time::Duration;

use super::Process;
use crate::base::logfmt::{Level, LogLine};
use crate::dskit::lifecycle::RingKind;
use crate::sim::World;

/// The defaults of `pool_config`.
pub(crate) const HEALTH_CHECK_TIMEOUT: Duration = Duration::from_secs(1);
const HEALTH_CHECK_PERIOD_SECS: u64 = 15;

const HEALTH_CHECK_ERROR: &str = "rpc error: code = DeadlineExceeded desc = context deadline exceeded";
const FETCH_ERROR: &str = "failed to load chunk: failed to get s3 object: operation error S3: GetObject, https response \
                           error StatusCode: 503";

impl Process {
    /// Runs every second while the object store fails, or the ingesters in `slow` miss their health checks.
    pub(crate) fn log_client_errors(&mut self, slow: &[Arc<str>], world: &mut World) {
        if !self.uptime(world.now).as_secs().is_multiple_of(HEALTH_CHECK_PERIOD_SECS) {
            return;
        }
        let has_queries = self.accepts_queries() && world.options.workload.queries_per_second > 0;
        if has_queries && world.faults.do_chunk_reads_fail() {
            let line = LogLine::new(Level::Error, "parallel_chunk_fetch.go:74", "error fetching chunks");
            self.write_log(world, line.with_field("err", FETCH_ERROR));
        }
        if slow.is_empty() || !self.accepts_pushes() {
            return;
        }
        let Some(ring) = self.ring(RingKind::Ingester, world) else { return };
        let instances = slow.iter().filter_map(|name| ring.index_of(name));
        let addresses: Vec<_> = instances.map(|index| ring.instance(index).addr.to_string()).collect();
        for address in addresses {
            let line = LogLine::new(Level::Warn, "pool.go:282", "removing ingester failing healthcheck");
            self.write_log(world, line.with_field("addr", address).with_field("reason", HEALTH_CHECK_ERROR));
        }
    }
}
