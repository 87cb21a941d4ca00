//! `ringside owner`: finds the replicas of a stream or, with Kafka, its partition and the ingesters that read
//! that partition.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use ringside_cluster::endpoints::response::{self, SavedResponse};
use ringside_cluster::endpoints::{partition_ring, ring};
use ringside_engine::base::document::Document;
use ringside_engine::dskit::ring::{Operation, Partition, PartitionRing, Ring, SkipReason};
use ringside_engine::loki::partitions::{PartitionReader, PartitionTrace, trace_partition};
use ringside_engine::loki::trace::{KeyTrace, trace_key};
use ringside_engine::loki::{Labels, token_for, with_service_name};
use serde::Serialize;
use serde_json::json;

use super::ring::partitions::reader_json;
use crate::CommandOutcome;
use crate::input::{self, InputError, Limit, RingSettingsArgs};
use crate::terminal::json_line;

/// Find the owners of a stream: its replicas, or, with /partition-ring, its partition and the ingesters that
/// read it.
#[derive(Args)]
pub(crate) struct OwnerCommand {
    /// The JSON of a ring page; `-` reads standard input
    #[arg(value_name = "RING.json")]
    path: PathBuf,
    #[command(flatten)]
    settings: RingSettingsArgs,
    /// The tenant (X-Scope-OrgID); Loki uses "fake" without authentication
    #[arg(long, value_name = "T", default_value = "fake")]
    tenant: String,
    /// The stream's labels, such as '{namespace="prod", app="api"}'
    #[arg(long, value_name = "LABELS")]
    labels: String,
    /// The operation that the lookup is for; Loki's distributor uses write-no-extend
    #[arg(long, value_enum, default_value = "write-no-extend")]
    op: OperationName,
    /// Add the service_name label first, as Loki does with streams pushed over HTTP
    #[arg(long)]
    discover_service_name: bool,
    /// The response of /ring, which shows whether the owners of partitions are healthy; only with /partition-ring
    #[arg(long, value_name = "RING.json")]
    ring: Option<PathBuf>,
    /// How many partitions the tenant has (limits_config.ingestion_partitions_tenant_shard_size), 0 for all; only
    /// with /partition-ring
    #[arg(long, value_name = "N", default_value_t = 0)]
    shard_size: usize,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum OperationName {
    Write,
    WriteNoExtend,
    Read,
}

#[derive(Serialize)]
#[serde(untagged)]
enum OwnerJson<'a> {
    Replicas { key: u32, labels: &'a str, instances: Vec<&'a str>, max_errors: usize },
    Error { key: u32, error: String },
}

impl OwnerCommand {
    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let mut labels = Labels::parse(&self.labels)?;
        if self.discover_service_name {
            labels = with_service_name(&labels);
        }
        let input_text = input::read(&self.path, Limit::Ring)?;
        if let Some(partitions) = find_partitions(&input_text) {
            let partitions =
                partitions.map_err(|error| InputError::unusable(input::display_name(&self.path), error))?;
            return self.trace_partition(partitions, &input_text, &labels);
        }
        let (ring, now) = self.settings.parse_ring(&self.path, &input_text)?;
        let operation = match self.op {
            OperationName::Write => Operation::WRITE,
            OperationName::WriteNoExtend => Operation::WRITE_NO_EXTEND,
            OperationName::Read => Operation::READ,
        };
        let canonical_labels = labels.to_string();
        let key = token_for(&self.tenant, &canonical_labels);
        let trace = trace_key(&ring, key, operation, now);
        let outcome = if trace.outcome.is_ok() { CommandOutcome::Healthy } else { CommandOutcome::Unhealthy };
        let text = if self.json {
            replicas_json(&ring, key, &canonical_labels, &trace).into()
        } else {
            describe_replicas(&ring, &self.tenant, key, &canonical_labels, &trace)
        };
        Ok((text, outcome))
    }

    fn trace_partition(
        &self,
        partitions: Vec<Partition>,
        input_text: &str,
        labels: &Labels,
    ) -> Result<(Document, CommandOutcome), InputError> {
        let ingester_ring = match &self.ring {
            Some(path) => Some(self.settings.parse_ring(path, &input::read(path, Limit::Ring)?)?),
            // Without `--ring`, the ingester ring may be in the same file as the partitions.
            None => response::split_responses(input_text)
                .find_map(|page| self.settings.parse_ring(&self.path, page).ok()),
        };
        let ingester_ring = ingester_ring.as_ref().map(|(ring, now)| (ring, *now));
        let partitions = PartitionRing::new(partitions);
        let trace = trace_partition(&partitions, ingester_ring, &self.tenant, labels, self.shard_size);
        let is_readable = trace.partition.is_ok() && trace.readers.iter().any(PartitionReader::may_respond);
        let text =
            if self.json { partition_json(&trace).into() } else { describe_partition(&self.tenant, &trace) };
        Ok((text, if is_readable { CommandOutcome::Healthy } else { CommandOutcome::Unhealthy }))
    }
}

/// The partitions in `text`, if it contains a `/partition-ring` response.
fn find_partitions(text: &str) -> Option<Result<Vec<Partition>, ring::PageError>> {
    response::split_responses(text)
        .find_map(|page| partition_ring::try_parse(SavedResponse::parse(page).body))
}

fn partition_json(trace: &PartitionTrace) -> String {
    let output = match trace.partition {
        Ok(partition) => json!({
            "key": trace.key,
            "labels": trace.canonical,
            "partition": partition,
            "readers": trace.readers.iter().map(reader_json).collect::<Vec<_>>(),
        }),
        Err(error) => json!({ "key": trace.key, "error": error.to_string() }),
    };
    format!("{output}\n")
}

fn add_line(document: &mut Document, label: &str, text: impl Into<String>) {
    document.item(format!("{label:9} "), text);
}

fn describe_stream(tenant: &str, labels: &str, key: u32) -> Document {
    let mut document = Document::default();
    add_line(&mut document, "labels", labels);
    add_line(&mut document, "key", format!("{key} (0x{key:08x})"));
    add_line(&mut document, "tenant", tenant);
    document
}

fn describe_partition(tenant: &str, trace: &PartitionTrace) -> Document {
    let PartitionTrace { canonical, key, passed: skipped_partitions, partition, readers } = trace;
    let mut document = describe_stream(tenant, canonical, *key);
    for id in skipped_partitions {
        add_line(&mut document, "passed", format!("partition {id}, which gets no logs"));
    }
    let written = match partition {
        Ok(id) => format!("to partition {id} in Kafka, and to no other"),
        Err(error) => format!("nowhere, as pushes fail: {error}"),
    };
    add_line(&mut document, "written", written);
    for reader in readers {
        add_line(&mut document, "reader", reader.to_string());
    }
    let is_health_known = readers.iter().all(|reader| reader.health.is_some());
    let conclusion = if readers.iter().any(PartitionReader::may_respond) {
        if is_health_known {
            "queries find the stream: one healthy reader is enough"
        } else {
            "queries find the stream if one of them is healthy, which only /ring shows (--ring)"
        }
    } else {
        "queries fail: a partition has no healthy reader"
    };
    if partition.is_ok() {
        add_line(&mut document, "answer", conclusion);
    }
    document
}

fn replicas_json(ring: &Ring, key: u32, labels: &str, trace: &KeyTrace) -> String {
    let output = match &trace.outcome {
        Ok(replicas) => OwnerJson::Replicas {
            key,
            labels,
            instances: replicas.instances.iter().map(|&instance| &**ring.id(instance)).collect(),
            max_errors: replicas.max_errors,
        },
        Err(error) => OwnerJson::Error { key, error: error.to_string() },
    };
    json_line(&output)
}

fn describe_replicas(ring: &Ring, tenant: &str, key: u32, labels: &str, trace: &KeyTrace) -> Document {
    let mut document = describe_stream(tenant, labels, key);
    let skipped_count = |reason| trace.walk.steps.iter().filter(|step| step.outcome == Err(reason)).count();
    let walk = format!(
        "{} tokens checked; skipped {} of an instance already chosen and {} of a zone that already has a replica",
        trace.walk.steps.len(),
        skipped_count(SkipReason::SameInstance),
        skipped_count(SkipReason::ZoneHasReplica),
    );
    add_line(&mut document, "walk", walk);
    for (index, candidate) in trace.candidates.iter().enumerate() {
        let instance = ring.instance(candidate.instance);
        let zone = if instance.zone.is_empty() { String::new() } else { format!(" in {}", instance.zone) };
        let health =
            candidate.health.map_or_else(|reason| format!("left out: {reason}"), |()| "counts".to_owned());
        let id = ring.id(candidate.instance);
        let replica = format!("{id}{zone} ({}, {}): {health}", instance.addr, instance.state);
        add_line(&mut document, &format!("replica {}", index + 1), replica);
    }
    add_line(&mut document, "quorum", trace.arithmetic.to_string());
    let answer = match trace.outcome.as_ref().map(|replicas| replicas.max_errors) {
        Ok(0) => "succeeds, but fails if one more replica does".to_owned(),
        Ok(count) => format!("succeeds, even if {count} of these replicas can’t be reached"),
        Err(error) => format!("fails: {error}"),
    };
    add_line(&mut document, "answer", answer);
    document
}
