//! Adds to the cause in a log where in the configurations it is.

use crate::doctor::config::{Examined, Severity, Value};
use crate::doctor::logs::catalogue::Catalogue;
use crate::doctor::logs::{Clue, Incident, Reading, Verdict};

/// What a configuration adds.
struct Ground {
    why: String,
    check: String,
    fix: String,
}

/// Says in the first incident where in the configurations its cause is.
pub fn explained(mut reading: Reading, configs: &[(&str, &Examined)]) -> Reading {
    let is_open = reading.verdict == Verdict::Act;
    let Some(first) = reading.incidents.first_mut().filter(|_| is_open) else { return reading };
    let ground = share(first, configs).or_else(|| memory(first, configs)).or_else(|| rule(first, configs));
    if let Some(Ground { why, check, fix }) = ground {
        first.why = format!("{why} {}", first.why);
        (first.check, first.asks_rings) = (check, false);
        (first.fix, first.avoid, reading.avoid) = (fix, None, None);
        reading.why.clone_from(&first.why);
    }
    reading
}

fn rule(first: &Incident, configs: &[(&str, &Examined)]) -> Option<Ground> {
    let findings =
        || configs.iter().flat_map(|(name, config)| config.findings.iter().map(move |found| (*name, found)));
    // What Loki refuses comes before anything else.
    let (name, found) = if first.id == "config" {
        findings().find(|(_, found)| found.severity == Severity::Act)
    } else {
        // What is only good to know by itself explains what has happened.
        findings().find(|(_, found)| Catalogue::embedded().is_explained_by(&first.id, found.rule))
    }?;
    let place = found.line.map_or_else(String::new, |line| format!(" at line {line}"));
    let check = format!("Open {name}{place}.");
    Some(Ground { why: found.what.clone(), check, fix: found.advice.clone() })
}

/// An empty ring although ingesters are running: each process has one in its own memory.
fn memory(first: &Incident, configs: &[(&str, &Examined)]) -> Option<Ground> {
    const STORE: &str = "ingester.lifecycler.ring.kvstore.store";
    let is_empty = first.clue == Some(Clue::EmptyRing);
    let in_memory = |config: &Examined| {
        config
            .get(STORE)
            .filter(|store| store.value == Value::Text("inmemory".into()))
            .map(|store| store.line())
    };
    let (name, line) =
        configs.iter().find_map(|(name, config)| Some((*name, in_memory(config)?))).filter(|_| is_empty)?;
    let place = line.map_or_else(String::new, |line| format!(" at line {line}"));
    Some(Ground {
        why: format!("The rings are in memory ({name}{place}), so each process has its own ring."),
        check: "Does Loki run as one process, or as several?".to_owned(),
        fix: "With several processes, set the store to memberlist, with join_members that point to all of them. A single process \
              has no ingester in its ring until it has replayed its write-ahead log."
            .to_owned(),
    })
}

/// A rate limit that the distributors divide among themselves.
fn share(first: &Incident, configs: &[(&str, &Examined)]) -> Option<Ground> {
    const MEGABYTE: f64 = 1_048_576.0;
    let Some(Clue::SharedLimit(share)) = first.clue else { return None };
    let share = share as f64;
    let text = |config: &Examined, key: &str| match &config.get(key)?.value {
        Value::Text(text) => Some(text.clone()),
        _ => None,
    };
    let (name, rate) = configs.iter().find_map(|(name, config)| {
        let is_global = text(config, "limits_config.ingestion_rate_strategy")? == "global";
        let rate = text(config, "limits_config.ingestion_rate_mb")?.parse::<f64>().ok()?;
        is_global.then_some((*name, rate))
    })?;
    let distributors = rate * MEGABYTE / share;
    let count = distributors.round();
    (count > 1.0 && (distributors - count).abs() < 0.01 * count).then(|| Ground {
        why: format!(
            "{name} allows {rate} MB a second for all distributors together, so each of the {count} gets {:.1} MB.",
            share / MEGABYTE
        ),
        check: "Do all distributors get the same number of pushes?".to_owned(),
        fix: "Spread the pushes evenly, or raise limits_config.ingestion_rate_mb.".to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::config::examine;
    use crate::doctor::logs::Decoder;

    fn told(log: &str, config: &str) -> Incident {
        explained(read(log), &[("loki.yaml", &examine(config).unwrap())]).incidents.remove(0)
    }

    fn read(log: &str) -> Reading {
        let mut decoder = Decoder::new();
        decoder.begin_file("log");
        decoder.feed(log.as_bytes());
        decoder.finish()
    }

    type Find = fn(&Incident, &[(&str, &Examined)]) -> Option<Ground>;

    /// Whether this finds a cause in a configuration for the first incident in a log.
    fn explains(find: Find, log: &str, config: &str) -> bool {
        let (reading, config) = (read(log), examine(config).unwrap());
        find(&reading.incidents[0], &[("loki.yaml", &config)]).is_some()
    }

    #[test]
    fn a_refused_configuration_is_opened_at_the_line() {
        let log = "level=error msg=\"validating config\" err=\"CONFIG ERROR: invalid query_scheduler config: Replication factor must not be changed as it will not take effect\"";
        let config = "common:\n  replication_factor: 1\nquery_scheduler:\n  scheduler_ring:\n    replication_factor: 1\n";
        let first = told(log, config);
        assert!(first.check.contains("loki.yaml at line 5"), "{}", first.check);
        let other =
            told(log, "common:\n  replication_factor: 1\nmemberlist:\n  join_members: [\"dns+a:7946\"]\n");
        assert!(!other.check.contains("loki.yaml"), "{}", other.check);
    }

    #[test]
    fn rings_in_memory_explain_an_empty_one_and_nothing_else() {
        let push = |response: &str| {
            format!(
                "level=warn ts=2026-11-22T10:00:00Z msg=\"POST /loki/api/v1/push (500) 1ms Response: {response}\""
            )
        };
        let config = "ingester:\n  lifecycler:\n    ring:\n      kvstore:\n        store: inmemory\n      replication_factor: 1\n";
        assert!(explains(memory, &push("empty ring"), config));
        let dead = push("at least 1 live replicas required, could only find 0");
        assert!(!explains(memory, &dead, config));
    }

    #[test]
    fn a_divided_limit_is_put_together_again() {
        let log = |limit: u32| {
            format!(
                "level=error msg=\"write operation failed\" details=\"Ingestion rate limit exceeded (limit: {limit} bytes/sec) while\""
            )
        };
        let config = "limits_config:\n  ingestion_rate_mb: 50\n  ingestion_rate_strategy: global\n";
        assert!(
            explains(share, &log(8_738_133), config) && told(&log(8_738_133), config).why.contains("8.3 MB")
        );
        assert!(!explains(share, &log(52_428_800), config));
    }
}
