//! Says which flags, commands and findings are left over. Only what is read, or known to be harmless, isn't.

use std::sync::LazyLock;

use ringside_cluster::facts::{ClusterFacts, Fact, Leftover, Mode, Reason};
use ringside_engine::dskit::ring::push_quorum;

use crate::keys::flag_name;
use crate::mounts::{is_inside, is_temporary};
use crate::release::installer::Yaml;
use crate::source::flags::all_settings;
use crate::value::display_value;
use crate::{ConfigReport, Severity};

/// How the flags begin that can touch Loki's rings, its folders, or whether it runs.
const WATCHED_FLAGS: &str = "common. distributor. ingester. list-targets local. memberlist. querier.query-ingester-only \
    querier.query-store-only ring. schema-config-file shutdown-delay verify-config version";
/// Those of them that are read without being in the report, or that only tune sizes, rates and addresses.
const SETTLED_FLAGS: &str = "common.compactor- common.scratch- common.storage. distributor.client- distributor.health- \
    distributor.ingestion- distributor.max- distributor.otlp. distributor.push- distributor.rate- distributor.write- \
    ingester.checkpoint- ingester.chunk ingester.client. ingester.concurrent- ingester.flush- ingester.index- \
    ingester.max- ingester.owned- ingester.per-stream- ingester.query- ingester.sync- ingester.tailer. \
    ingester.unordered- ingester.use-owned- ingester.wal-dir ingester.wal-replay- local.chunk-directory memberlist.tls- \
    memberlist.transport-";
/// Loki has these settings only as keys, and refuses to start with such a flag.
const UNDEFINED_FLAGS: &str = "common.instance- common.persist-tokens common.replication-factor";

/// They delete nothing, and move nothing.
const HARMLESS_PROGRAMS: &str = "[ [[ cd chgrp chmod chown curl date df done du echo exit export fi hostname id loki \
    ls mkdir nc nslookup printf set sleep stat test touch true ulimit wget";
/// The program comes after these.
const LEADING_WORDS: &str = "! ash bash do dumb-init else env exec if sh then tini until while";

/// How the rules begin that are about pods finding each other, which every run takes for granted.
const RULES_ABOUT_PEERS: &str =
    "ADDRESS- BIND- GRPC- INMEMORY INTERFACE- IPV6- JOIN- NODE-NAME POLICY- ROUTING- ZONE-MISSING";
const RULES_ABOUT_STORES: &str = "COMMON-RING-STORE STORE-NONE STORE-UNKNOWN";

static REPORTED_FLAGS: LazyLock<Vec<String>> =
    LazyLock::new(|| all_settings().map(|(key, _)| flag_name(&key)).collect());

fn starts_with_any(name: &str, starts: &str) -> bool {
    starts.split(' ').any(|start| name.starts_with(start))
}

pub(crate) fn of_flag(name: &str) -> Option<Leftover> {
    let is_unread = starts_with_any(name, WATCHED_FLAGS)
        && !starts_with_any(name, SETTLED_FLAGS)
        && REPORTED_FLAGS.iter().all(|read| read != name);
    (is_unread || starts_with_any(name, UNDEFINED_FLAGS)).then(|| Leftover::Flag(display_value(name)))
}

/// `name` is that of the container or the hook.
pub(crate) fn of_command(name: &str, parts: &[&str]) -> Option<Leftover> {
    let is_in = |list: &str, word: &str| list.split(' ').any(|known| word.rsplit('/').next() == Some(known));
    let is_harmless = |statement: &str| {
        let words = statement.split([' ', '\t', '"', '\'', '(', ')']).filter(|word| !word.is_empty());
        let mut words = words.skip_while(|word| {
            let is_shell_option = word.starts_with('-') && word.len() <= 5;
            is_in(LEADING_WORDS, word) || is_shell_option || !word.starts_with('-') && word.contains('=')
        });
        // What begins with a flag goes to the image's own program.
        words.next().is_none_or(|word| word.starts_with(['-', '#']) || is_in(HARMLESS_PROGRAMS, word))
    };

    let script = parts.join(" ").replace("\\\n", " ").replace(">&", ">");
    let mut statements =
        script.split(['\n', ';']).flat_map(|line| line.split("&&")).flat_map(|it| it.split('|'));
    (!statements.all(is_harmless)).then(|| Leftover::Command(display_value(name)))
}

pub(crate) fn texts<'a>(node: impl Yaml<'a>) -> Vec<&'a str> {
    node.text().into_iter().chain(node.list().into_iter().filter_map(Yaml::text)).collect()
}

pub(crate) fn command_of<'a>(container: impl Yaml<'a>) -> Vec<&'a str> {
    [texts(container.at("command")), texts(container.at("args"))].concat()
}

/// For another container in Loki's pod. `volumes` are the names of those with Loki's folders.
pub(crate) fn of_container<'a, Y: Yaml<'a>>(container: Y, volumes: &[&str]) -> Option<Leftover> {
    let can_write = |mount: &Y| {
        mount.at("readOnly").text() != Some("true")
            && mount.at("name").text().is_some_and(|name| volumes.contains(&name))
    };
    container.at("volumeMounts").list().into_iter().find(can_write)?;

    let name = format!("the container {}", container.at("name").text().unwrap_or_default());
    match &command_of(container)[..] {
        parts @ [first, ..] if !first.starts_with('-') => of_command(&name, parts),
        _ => Some(Leftover::Command(display_value(&name))),
    }
}

/// Every container has this folder in memory, without a mount in any file.
pub(crate) fn of_folder(folder: &str) -> Option<Leftover> {
    const SHARED_MEMORY: &str = "/dev/shm";

    is_inside(folder, SHARED_MEMORY).then(|| Leftover::TemporaryFolder(SHARED_MEMORY.to_owned()))
}

pub(crate) fn of_volume<'a>(volume: impl Yaml<'a>, volumes: &[&str]) -> Option<Leftover> {
    let path = volume.at("hostPath.path").text().filter(|path| is_temporary(path))?;
    volumes.contains(&volume.at("name").text()?).then(|| Leftover::TemporaryFolder(display_value(path)))
}

pub(crate) fn of_hooks<'a>(lifecycle: impl Yaml<'a>) -> impl Iterator<Item = Leftover> {
    let of_hook =
        |(name, hook)| of_command(&format!("the {name} hook"), &texts(Yaml::at(hook, "exec.command")));
    lifecycle.pairs().into_iter().filter_map(of_hook)
}

/// An urgent finding stops the table anyway.
pub(crate) fn add_unused_findings(facts: &mut ClusterFacts, report: &ConfigReport) {
    let has_peers = facts.ingesters.candidates().iter().any(|count| *count > 1)
        || facts.mode.as_read() != Some(Mode::SingleBinary);
    let is_about_ring = |rule: &str| {
        starts_with_any(rule, RULES_ABOUT_STORES) || has_peers && starts_with_any(rule, RULES_ABOUT_PEERS)
    };
    let finding = report.findings.iter().find(|it| it.severity == Severity::Look && is_about_ring(it.rule));
    facts.add_leftovers(finding.map(|finding| Leftover::SplitRing(finding.what.clone())));

    // The table only tries the numbers with which pushes work.
    if let Fact::Unknown(Reason::Autoscaler, counts) = &facts.ingesters
        && let Some((&min, factor)) = counts.first().zip(facts.replication_factor.as_read())
        && min < push_quorum(factor)
    {
        facts.add_leftovers([Leftover::LowMinimum(min)]);
    }
}
