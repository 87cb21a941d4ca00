//! Discovers the seed nodes and joins the memberlist cluster.
//!
//! Models dskit kv/memberlist/memberlist_client.go:633-960 (fast-join, join with back-off, rejoin) and
//! memberlist's own `Join` (hashicorp/memberlist, memberlist.go:300-456), one address at a time. Difference
//! from memberlist: the DNS query over TCP that it tries before the resolver also uses the resolver here.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use crate::base::go::duration;
use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::backoff::Backoff;
use crate::dskit::memberlist::{Address, formula};
use crate::sim::MemberlistOptions;
use crate::sim::network::dns::{Dns, DnsAnswer, HostPort, address_with_port};

/// Joins a process to its cluster.
#[derive(Debug, Clone, Default)]
pub struct Joiner {
    task: Option<JoinTask>,
    /// Identifies the current wait, so that stale wake-ups are ignored.
    wait_token: u32,
    /// The last successful lookup of each `join_members` entry.
    last_resolved: Vec<(String, Vec<String>)>,
}

#[derive(Debug, Clone)]
struct JoinTask {
    kind: JoinKind,
    started_at: Instant,
    /// How many times `join_members` has been looked up in the current discovery.
    discovery_attempts: u32,
    discovery_backoff: Backoff,
    attempt: usize,
    attempt_backoff: Backoff,
    /// The error of the previous attempt.
    previous_attempt_error: Option<String>,
    /// The nodes of the current batch that are still to be joined.
    pending_nodes: VecDeque<String>,
    attempted_nodes: LiteMap<Arc<str>, ()>,
    /// Whether untried nodes remain after the current batch.
    has_more_nodes: bool,
    current_node_join: Option<NodeJoin>,
    joined_count: usize,
    last_error: Option<String>,
    stage: JoinStage,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum JoinKind {
    /// The fast-join, with the number of nodes that it still has to reach.
    FastJoin {
        remaining_joins: i64,
    },
    Startup,
    Rejoin,
}

/// What the task is currently waiting for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum JoinStage {
    /// The DNS lookups of the `dns+` entries in `join_members`.
    Discovery,
    DiscoveryBackoff,
    /// The DNS lookup of one node's host name.
    Resolution,
    /// The full state exchange with one address.
    Exchange,
    AttemptBackoff,
}

/// The progress of memberlist's `Join` for one node.
#[derive(Debug, Clone)]
struct NodeJoin {
    node: String,
    addresses: VecDeque<Address>,
    reached_count: usize,
    errors: Vec<String>,
    pending_address: Option<Address>,
}

/// Actions and results that a joiner hands to its process.
#[derive(Debug)]
pub enum JoinOutput {
    /// Call [`Joiner::resume`] with `token` at `until`.
    Wait {
        until: Instant,
        token: u32,
    },
    /// Exchange full states with this address, and report the result to [`Joiner::on_exchange_done`].
    Exchange(Address),
    Log(LogLine),
    /// The fast-join has finished. Any error has already been logged.
    FastJoined(Result<(), String>),
    /// The join at startup has finished.
    Joined {
        /// Whether any node was reached.
        ok: bool,
    },
    /// A periodic rejoin has finished.
    Rejoined,
}

/// The state that a joiner borrows from its process for each call.
pub struct JoinContext<'a> {
    pub now: Instant,
    /// Loki's `memberlist:` block.
    pub options: &'a MemberlistOptions,
    pub dns: &'a mut Dns,
    /// Randomness for shuffles and back-offs.
    pub prng: &'a mut Prng,
    /// The outputs for the process.
    pub out: &'a mut Vec<JoinOutput>,
}

/// How many nodes a join tries before it looks up `join_members` again.
const JOIN_BATCH_SIZE: usize = 100;
const MAX_DISCOVERY_ATTEMPTS: u32 = 10;
/// Lookups that need no DNS server, such as that of an IP address, take no time.
const NO_DELAY: Duration = Duration::ZERO;

impl Joiner {
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a joiner that has already resolved all members once.
    pub(crate) fn with_resolved_members(ctx: &mut JoinContext<'_>) -> Self {
        let mut joiner = Self::new();
        for member in &ctx.options.join_members {
            let resolved = member.split_once('+').and_then(|(_, name)| resolve_dns_member(name, ctx).ok());
            joiner.last_resolved.extend(resolved.map(|addresses| (member.clone(), addresses)));
        }
        // Discard the log lines, because these lookups happened before the run began.
        ctx.out.clear();
        joiner
    }

    /// Whether a join is running.
    pub(crate) fn is_joining(&self) -> bool {
        self.task.is_some()
    }

    /// Cancels the current join. If it was the join at startup, returns the line that dskit logs for the
    /// cancellation.
    ///
    /// Difference from dskit: an attempt in progress is cut short, whereas dskit only notices the
    /// cancellation after the attempt.
    pub fn stop(&mut self, now: Instant) -> Option<LogLine> {
        let task = self.task.take().filter(|task| task.kind == JoinKind::Startup)?;
        let error =
            task.previous_attempt_error.unwrap_or_else(|| "joining memberlist: context canceled".into());
        Some(join_failed_line(error, duration::format(now.since(task.started_at))))
    }

    /// Joins a few nodes quickly, so that the store is not empty when the rings start.
    pub(crate) fn fast_join(&mut self, ctx: &mut JoinContext<'_>) {
        self.start_task(JoinKind::FastJoin { remaining_joins: 0 }, ctx);
    }

    /// Joins all members, with retries.
    pub fn join(&mut self, ctx: &mut JoinContext<'_>) {
        let line = log_line_with_phase(
            JoinKind::Startup,
            Level::Info,
            "memberlist_client.go:814",
            "joining memberlist cluster",
        );
        ctx.out.push(JoinOutput::Log(line.with_field("join_members", ctx.options.join_members.join(","))));
        self.start_task(JoinKind::Startup, ctx);
    }

    /// Joins all members again.
    pub fn rejoin(&mut self, ctx: &mut JoinContext<'_>) {
        self.start_task(JoinKind::Rejoin, ctx);
    }

    /// Continues after the wait identified by `token`.
    pub fn resume(&mut self, token: u32, ctx: &mut JoinContext<'_>) {
        if token != self.wait_token {
            return;
        }
        match self.task.as_ref().map(|task| task.stage) {
            Some(JoinStage::Discovery) => self.finish_discovery(ctx),
            Some(JoinStage::DiscoveryBackoff) => self.discover(ctx),
            Some(JoinStage::Resolution) => self.finish_resolution(ctx),
            Some(JoinStage::AttemptBackoff) => self.start_attempt(ctx),
            Some(JoinStage::Exchange) | None => {}
        }
    }

    /// Continues with the result of a full state exchange.
    pub(crate) fn on_exchange_done(&mut self, result: Result<(), String>, ctx: &mut JoinContext<'_>) {
        let Some(node_join) = self.task.as_mut().and_then(|task| task.current_node_join.as_mut()) else {
            return;
        };
        let Some(address) = node_join.pending_address.take() else { return };
        match result {
            Ok(()) => node_join.reached_count += 1,
            Err(error) => node_join.errors.push(format!("failed to join {address}: {error}")),
        }
        self.join_next_address(ctx);
    }

    fn start_task(&mut self, kind: JoinKind, ctx: &mut JoinContext<'_>) {
        self.task = Some(JoinTask {
            kind,
            started_at: ctx.now,
            discovery_attempts: 0,
            discovery_backoff: new_discovery_backoff(),
            attempt: 0,
            attempt_backoff: Backoff::new(ctx.options.min_join_backoff.0, ctx.options.max_join_backoff.0),
            previous_attempt_error: None,
            pending_nodes: VecDeque::new(),
            attempted_nodes: LiteMap::new_vec(),
            has_more_nodes: false,
            current_node_join: None,
            joined_count: 0,
            last_error: None,
            stage: JoinStage::Discovery,
        });
        self.start_attempt(ctx);
    }

    fn start_attempt(&mut self, ctx: &mut JoinContext<'_>) {
        if let Some(task) = &mut self.task {
            task.attempt += 1;
            task.attempted_nodes.clear();
            task.joined_count = 0;
            task.last_error = None;
            task.discovery_attempts = 0;
        }
        self.discover(ctx);
    }

    fn discover(&mut self, ctx: &mut JoinContext<'_>) {
        if let Some(task) = &mut self.task {
            task.stage = JoinStage::Discovery;
            let needs_dns = ctx.options.join_members.iter().any(|member| member.contains('+'));
            let delay = if needs_dns { ctx.dns.latency() } else { NO_DELAY };
            self.wait(delay, ctx);
        }
    }

    fn wait(&mut self, delay: Duration, ctx: &mut JoinContext<'_>) {
        self.wait_token = self.wait_token.wrapping_add(1);
        if delay == NO_DELAY {
            let token = self.wait_token;
            return self.resume(token, ctx);
        }
        ctx.out.push(JoinOutput::Wait { until: ctx.now + delay, token: self.wait_token });
    }

    fn finish_discovery(&mut self, ctx: &mut JoinContext<'_>) {
        let mut discovered = Vec::new();
        let mut has_failed_lookup = false;
        for member in &ctx.options.join_members {
            let Some((_, name)) = member.split_once('+') else {
                discovered.push(member.clone());
                continue;
            };
            let addresses = match resolve_dns_member(name, ctx) {
                Ok(addresses) => addresses,
                Err(line) => {
                    ctx.out.push(JoinOutput::Log(line));
                    has_failed_lookup = true;
                    self.last_resolved
                        .iter()
                        .find(|(cached_member, _)| cached_member == member)
                        .map_or(Vec::new(), |(_, cached)| cached.clone())
                }
            };
            self.last_resolved.retain(|(cached_member, _)| cached_member != member);
            self.last_resolved.push((member.clone(), addresses.clone()));
            discovered.extend(addresses);
        }
        let Some(task) = &mut self.task else { return };
        task.discovery_attempts += 1;
        if has_failed_lookup && task.discovery_attempts < MAX_DISCOVERY_ATTEMPTS {
            task.stage = JoinStage::DiscoveryBackoff;
            let delay = task.discovery_backoff.next_delay(ctx.prng);
            return self.wait(delay, ctx);
        }
        task.discovery_attempts = 0;
        task.discovery_backoff = new_discovery_backoff();
        match &mut task.kind {
            JoinKind::FastJoin { remaining_joins } => {
                ctx.prng.shuffle(&mut discovered);
                *remaining_joins =
                    formula::retransmit_limit(ctx.options.retransmit_factor, discovered.len()) as i64;
                ctx.out.push(JoinOutput::Log(
                    LogLine::new(Level::Info, "memberlist_client.go:776", "memberlist fast-join starting")
                        .with_field("nodes_found", discovered.len().to_string())
                        .with_field("to_join", remaining_joins.to_string()),
                ));
                task.pending_nodes = discovered.into();
            }
            JoinKind::Startup | JoinKind::Rejoin => {
                let mut untried =
                    discovered.into_iter().filter(|node| !task.attempted_nodes.contains_key(node.as_str()));
                task.pending_nodes = untried.by_ref().take(JOIN_BATCH_SIZE).collect();
                task.has_more_nodes = untried.next().is_some();
                task.pending_nodes
                    .iter()
                    .for_each(|node| _ = task.attempted_nodes.insert(node.as_str().into(), ()));
            }
        }
        self.join_next_node(ctx);
    }

    fn join_next_node(&mut self, ctx: &mut JoinContext<'_>) {
        let Some(task) = &mut self.task else { return };
        let needs_more_nodes =
            !matches!(task.kind, JoinKind::FastJoin { remaining_joins: to_join } if to_join <= 0);
        match task.pending_nodes.pop_front().filter(|_| needs_more_nodes) {
            None if task.has_more_nodes => self.discover(ctx),
            None => self.finish_attempt(ctx),
            Some(node) => {
                let is_host_name = HostPort::parse(&node).ip().is_none();
                task.current_node_join = Some(NodeJoin {
                    node,
                    addresses: VecDeque::new(),
                    reached_count: 0,
                    errors: Vec::new(),
                    pending_address: None,
                });
                task.stage = JoinStage::Resolution;
                let delay = if is_host_name { ctx.dns.latency() } else { NO_DELAY };
                self.wait(delay, ctx);
            }
        }
    }

    fn finish_resolution(&mut self, ctx: &mut JoinContext<'_>) {
        let Some(node_join) = self.task.as_mut().and_then(|task| task.current_node_join.as_mut()) else {
            return;
        };
        let target = HostPort::parse(&node_join.node);
        if let Some(ip) = target.ip() {
            node_join.addresses.push_back(address_with_port(ip, target.port));
        } else {
            match resolve_node_host(target.host, ctx) {
                Ok(ips) => {
                    node_join.addresses.extend(ips.into_iter().map(|ip| address_with_port(ip, target.port)))
                }
                Err(error) => {
                    let error = format!("failed to resolve {}: {error}", node_join.node);
                    ctx.out.push(JoinOutput::Log(LogLine::new(
                        Level::Warn,
                        "memberlist_logger.go:74",
                        error.clone(),
                    )));
                    node_join.errors.push(error);
                }
            }
        }
        self.join_next_address(ctx);
    }

    fn join_next_address(&mut self, ctx: &mut JoinContext<'_>) {
        let Some(task) = &mut self.task else { return };
        let Some(node_join) = &mut task.current_node_join else { return };
        if let Some(address) = node_join.addresses.pop_front() {
            node_join.pending_address = Some(address);
            task.stage = JoinStage::Exchange;
            ctx.out.push(JoinOutput::Exchange(address));
            return;
        }
        let Some(node_join) = task.current_node_join.take() else { return };
        task.joined_count += node_join.reached_count;
        let error = (node_join.reached_count == 0 && !node_join.errors.is_empty())
            .then(|| format_multierror(&node_join.errors));
        if let JoinKind::FastJoin { remaining_joins } = &mut task.kind {
            *remaining_joins -= node_join.reached_count as i64;
            if let Some(error) = &error {
                ctx.out.push(JoinOutput::Log(
                    LogLine::new(Level::Info, "memberlist_client.go:782", "fast-joining node failed")
                        .with_field("node", node_join.node)
                        .with_field("err", error.clone()),
                ));
            }
        }
        if error.is_some() {
            task.last_error = error;
        }
        self.join_next_node(ctx);
    }

    fn finish_attempt(&mut self, ctx: &mut JoinContext<'_>) {
        let Some(task) = &mut self.task else { return };
        let elapsed = duration::format(ctx.now.since(task.started_at));
        let (joined_count, attempt, kind) = (task.joined_count, task.attempt, task.kind);
        let error = task.last_error.take().unwrap_or_else(|| "found no nodes to join".into());
        match kind {
            JoinKind::FastJoin { .. } => {
                self.task = None;
                let required_count = ctx.options.abort_if_cluster_fast_join_fails_min_nodes;
                finish_fast_join(joined_count, required_count, elapsed, ctx);
            }
            JoinKind::Startup if joined_count > 0 => {
                self.task = None;
                let line = log_line_with_phase(
                    kind,
                    Level::Info,
                    "memberlist_client.go:821",
                    "joining memberlist cluster succeeded",
                );
                ctx.out.push(JoinOutput::Log(
                    line.with_field("reached_nodes", joined_count.to_string())
                        .with_field("elapsed_time", elapsed),
                ));
                ctx.out.push(JoinOutput::Joined { ok: true });
            }
            JoinKind::Rejoin if joined_count > 0 => {
                self.task = None;
                let line = log_line_with_phase(
                    kind,
                    Level::Info,
                    "memberlist_client.go:704",
                    "re-joined memberlist cluster",
                );
                ctx.out.push(JoinOutput::Log(line.with_field("reached_nodes", joined_count.to_string())));
                ctx.out.push(JoinOutput::Rejoined);
            }
            JoinKind::Startup | JoinKind::Rejoin => {
                let max_attempts = if kind == JoinKind::Rejoin { 1 } else { ctx.options.max_join_retries };
                let line = log_line_with_phase(
                    kind,
                    Level::Warn,
                    "memberlist_client.go:848",
                    "joining memberlist cluster",
                );
                ctx.out.push(JoinOutput::Log(
                    line.with_field("attempts", attempt.to_string())
                        .with_field("max_attempts", max_attempts.to_string())
                        .with_field("err", error.clone()),
                ));
                if attempt < max_attempts {
                    task.stage = JoinStage::AttemptBackoff;
                    task.previous_attempt_error = Some(error);
                    let delay = task.attempt_backoff.next_delay(ctx.prng);
                    return self.wait(delay.max(Duration::from_nanos(1)), ctx);
                }
                self.task = None;
                if kind == JoinKind::Rejoin {
                    let line = log_line_with_phase(
                        kind,
                        Level::Warn,
                        "memberlist_client.go:707",
                        "re-joining memberlist cluster failed",
                    );
                    ctx.out.push(JoinOutput::Log(
                        line.with_field("err", error)
                            .with_field("next_try_in", ctx.options.rejoin_interval.to_string()),
                    ));
                    ctx.out.push(JoinOutput::Rejoined);
                } else {
                    ctx.out.push(JoinOutput::Log(join_failed_line(error, elapsed)));
                    ctx.out.push(JoinOutput::Joined { ok: false });
                }
            }
        }
    }
}

fn new_discovery_backoff() -> Backoff {
    Backoff::new(Duration::from_millis(100), Duration::from_secs(5))
}

fn join_failed_line(error: String, elapsed: String) -> LogLine {
    let text = "joining memberlist cluster failed";
    log_line_with_phase(JoinKind::Startup, Level::Error, "memberlist_client.go:818", text)
        .with_field("err", error)
        .with_field("elapsed_time", elapsed)
}

fn finish_fast_join(joined_count: usize, required_count: usize, elapsed: String, ctx: &mut JoinContext<'_>) {
    if joined_count >= required_count {
        ctx.out.push(JoinOutput::Log(
            LogLine::new(Level::Info, "memberlist_client.go:796", "memberlist fast-join finished")
                .with_field("joined_nodes", joined_count.to_string())
                .with_field("elapsed_time", elapsed),
        ));
        ctx.out.push(JoinOutput::FastJoined(Ok(())));
        return;
    }
    ctx.out.push(JoinOutput::Log(
        LogLine::new(
            Level::Warn,
            "memberlist_client.go:792",
            "memberlist fast-join failed to reach minimum required seed nodes",
        )
        .with_field("joined_nodes", joined_count.to_string())
        .with_field("required_nodes", required_count.to_string())
        .with_field("elapsed_time", elapsed),
    ));
    let error = format!(
        "fast-join failed to reach minimum required seed nodes: joined {joined_count}, required {required_count}"
    );
    ctx.out.push(JoinOutput::Log(
        LogLine::new(
            Level::Error,
            "memberlist_client.go:646",
            "failed to fast-join the memberlist cluster at startup",
        )
        .with_field("err", error.clone()),
    ));
    ctx.out.push(JoinOutput::FastJoined(Err(error)));
}

/// A log line with dskit's `phase` field, which tells the join at startup from a periodic rejoin.
fn log_line_with_phase(kind: JoinKind, level: Level, caller: &'static str, message: &'static str) -> LogLine {
    let phase = if kind == JoinKind::Rejoin { "periodic_rejoin" } else { "startup" };
    LogLine::new(level, caller, message).with_context("phase", phase)
}

/// Resolves a `dns+` entry of `join_members` as dskit does, and returns addresses with ports. dskit logs "no
/// such host" as an error, but treats it as an empty result.
fn resolve_dns_member(name: &str, ctx: &mut JoinContext<'_>) -> Result<Vec<String>, LogLine> {
    let target = HostPort::parse(name);
    let Some(port) = target.port else {
        return Err(LogLine::new(Level::Warn, "memberlist_client.go:953", "failed to resolve members")
            .with_field("addrs", format!("dns+{name}"))
            .with_field("err", format!("missing port in address given for dns lookup: {name}")));
    };
    if target.ip().is_some() {
        return Ok(vec![name.into()]);
    }
    match ctx.dns.resolve(ctx.now, target.host) {
        DnsAnswer::Addresses(ips) => {
            Ok(ips.into_iter().map(|ip| address_with_port(ip, Some(port)).to_string()).collect())
        }
        DnsAnswer::NoSuchHost => {
            let error = no_such_host_error(target.host, ctx.dns);
            ctx.out.push(JoinOutput::Log(
                LogLine::new(Level::Error, "resolver.go:87", "failed to lookup IP addresses")
                    .with_field("host", target.host.to_owned())
                    .with_field("err", error),
            ));
            ctx.out.push(JoinOutput::Log(
                LogLine::new(
                    Level::Warn,
                    "resolver.go:134",
                    "IP address lookup yielded no results. No host found or no addresses found",
                )
                .with_field("host", target.host.to_owned()),
            ));
            Ok(Vec::new())
        }
        DnsAnswer::Timeout => {
            let error = timeout_error(target.host, ctx.dns);
            Err(LogLine::new(Level::Warn, "memberlist_client.go:953", "failed to resolve members")
                .with_field("addrs", format!("dns+{name}"))
                .with_field("err", format!("lookup IP addresses {:?}: {error}", target.host)))
        }
    }
}

/// Resolves a node's host name as memberlist does.
fn resolve_node_host(host: &str, ctx: &mut JoinContext<'_>) -> Result<Vec<u32>, String> {
    match ctx.dns.resolve(ctx.now, host) {
        DnsAnswer::Addresses(ips) => Ok(ips),
        DnsAnswer::NoSuchHost => Err(no_such_host_error(host, ctx.dns)),
        DnsAnswer::Timeout => Err(timeout_error(host, ctx.dns)),
    }
}

fn no_such_host_error(host: &str, dns: &Dns) -> String {
    format!("lookup {host} on {}: no such host", dns.server_address())
}

fn timeout_error(host: &str, dns: &Dns) -> String {
    format!("lookup {host} on {}: read udp {}: i/o timeout", dns.server_address(), dns.server_address())
}

/// Formats errors as hashicorp/go-multierror does.
fn format_multierror(errors: &[String]) -> String {
    let noun = if errors.len() == 1 { "error" } else { "errors" };
    let list = errors.iter().map(|error| format!("\t* {error}\n")).collect::<String>();
    format!("{} {noun} occurred:\n{list}\n", errors.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::DnsOptions;

    #[test]
    fn refused_seed_logs_the_fast_join_errors() {
        let options = MemberlistOptions {
            join_members: vec!["127.0.0.99:7946".into()],
            ..MemberlistOptions::default()
        };
        let mut dns = Dns::new(&DnsOptions::default());
        let mut prng = Prng::stream(1, "test", 0);
        let mut out = Vec::new();
        let mut joiner = Joiner::new();
        let mut ctx = JoinContext {
            now: Instant::START,
            options: &options,
            dns: &mut dns,
            prng: &mut prng,
            out: &mut out,
        };
        joiner.fast_join(&mut ctx);
        joiner
            .on_exchange_done(Err("dial tcp 127.0.0.99:7946: connect: connection refused".into()), &mut ctx);
        let lines: Vec<_> = out
            .iter()
            .map(|output| match output {
                JoinOutput::Log(line) => line.to_string(),
                other => format!("{other:?}"),
            })
            .collect();
        assert_eq!(lines[0], "info memberlist fast-join starting nodes_found=1 to_join=4");
        assert!(lines[1].starts_with("Exchange("), "{lines:?}");
        assert_eq!(
            lines[2],
            "info fast-joining node failed node=127.0.0.99:7946 err=1 error occurred:\n\t* failed to join \
             127.0.0.99:7946: dial tcp 127.0.0.99:7946: connect: connection refused\n\n"
        );
        assert!(
            lines[3].starts_with("warn memberlist fast-join failed to reach minimum required seed nodes")
        );
        assert_eq!(
            lines[4],
            "error failed to fast-join the memberlist cluster at startup \
             err=fast-join failed to reach minimum required seed nodes: joined 0, required 1"
        );
        assert!(lines[5].starts_with("FastJoined(Err("), "{lines:?}");
        assert!(!joiner.is_joining());
    }
}
