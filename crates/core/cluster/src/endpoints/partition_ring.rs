//! Parses the response of `/partition-ring`: the partitions, and the ingesters that consume them. The
//! endpoint only exists when Loki uses Kafka.
//!
//! Models dskit ring/partition_ring_http.go. Also accepts the HTML page as a browser shows it, and the value
//! from `/memberlist?viewKey=collectors/ingester-partitions-key&format=json`.

use std::collections::BTreeMap;

use ringside_engine::base::go::json::{OrNull, UnixSeconds, parse_go_time};
use ringside_engine::base::json;
use ringside_engine::base::time::WallTime;
pub use ringside_engine::dskit::ring::Partition;
use ringside_engine::dskit::ring::{
    PartitionState, PartitionStateJson, add_missing_tokens, parse_partition_state,
};
use serde::Deserialize;
use serde::de::{Deserializer, Error as _};

use super::page_text::{self, TableRow};
use super::ring::{PageError, to_page_error};

/// Parses a `/partition-ring` response. `None` if the text is something else, or if the response is invalid.
pub fn parse(text: &str) -> Option<Vec<Partition>> {
    try_parse(text)?.ok()
}

/// Like `parse`, but returns the error if the response is invalid. `None` if the text is something else.
pub fn try_parse(text: &str) -> Option<Result<Vec<Partition>, PageError>> {
    let result = if text.starts_with('{') {
        // Look for the `partitions` key near the start first, so that a large `/ring` response isn't parsed
        // here and then again by its own parser.
        let prefix = text.get(..64).unwrap_or(text);
        let (_, after_key) = prefix.split_once("\"partitions\"")?;
        let parsed = if after_key.trim_start_matches([':', ' ', '\n', '\r', '\t']).starts_with('{') {
            json::parse::<StoredRing>(text).map(StoredRing::into_partitions)
        } else {
            json::parse::<PageJson>(text).map(|page| page.partitions.0)
        };
        parsed.map_err(|error| to_page_error(text, error))
    } else {
        Ok(parse_rendered(&page_text::rendered_text(text))?)
    };
    Some(result.map(|mut partitions| {
        add_missing_tokens(&mut partitions);
        partitions
    }))
}

#[derive(Deserialize)]
struct PageJson {
    partitions: UniquePartitions,
}

/// A list of partitions whose IDs are unique.
struct UniquePartitions(Vec<Partition>);

impl<'de> Deserialize<'de> for UniquePartitions {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let OrNull(partitions) = OrNull::<Vec<Partition>>::deserialize(deserializer)?;
        let mut ids: Vec<_> = partitions.iter().map(|partition| partition.id).collect();
        ids.sort_unstable();
        match ids.windows(2).find(|pair| pair[0] == pair[1]) {
            Some(pair) => Err(D::Error::custom(format!("partition {} is in the list twice", pair[0]))),
            None => Ok(Self(partitions)),
        }
    }
}

/// The partition ring's raw value in the key-value store. Go omits zero values.
#[derive(Deserialize)]
struct StoredRing {
    partitions: BTreeMap<i32, StoredPartition>,
    #[serde(default)]
    owners: OrNull<BTreeMap<String, StoredOwner>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredPartition {
    #[serde(default)]
    tokens: OrNull<Vec<u32>>,
    #[serde(default)]
    state: PartitionStateJson,
    #[serde(default)]
    state_timestamp: UnixSeconds,
    #[serde(default)]
    state_change_locked: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredOwner {
    #[serde(default)]
    owned_partition: i32,
    #[serde(default)]
    state: u8,
}

/// The `state` of an owner's tombstone. Ring clients never see such owners.
const OWNER_DELETED: u8 = 2;

impl StoredRing {
    /// Converts to the partitions that `/partition-ring` would show.
    fn into_partitions(self) -> Vec<Partition> {
        let to_partition = |(id, stored): (i32, StoredPartition)| {
            let partition = Partition {
                id,
                state: stored.state.0,
                state_timestamp: stored.state_timestamp.0,
                state_change_locked: stored.state_change_locked,
                owner_ids: None,
                tokens: stored.tokens.0.into(),
            };
            (id, partition)
        };
        let mut partitions: BTreeMap<_, _> = self.partitions.into_iter().map(to_partition).collect();
        partitions.retain(|_, partition| partition.state != PartitionState::Deleted);
        for (name, StoredOwner { owned_partition: id, .. }) in
            self.owners.0.into_iter().filter(|(_, owner)| owner.state != OWNER_DELETED)
        {
            let partition = partitions.entry(id).or_insert_with(|| Partition { id, ..Partition::default() });
            partition.owner_ids.get_or_insert_default().push(name);
        }
        partitions.into_values().collect()
    }
}

/// Parses the text of the HTML page, as a browser shows it. Each owner is on its own line, so a table row can
/// span several lines.
fn parse_rendered(text: &str) -> Option<Vec<Partition>> {
    let (headers, rest) = page_text::find_header_line(text, "Partition ID")?;
    let headers: Vec<_> = headers.split('\t').map(str::trim).collect();
    let tokens_by_id = page_text::parse_tokens(rest, &["Partition: ", "Instance: "]);
    let starts_row = |line: &str| {
        let mut cells = line.split('\t').map(str::trim);
        let is_number = cells.next().is_some_and(|id| id.parse::<i32>().is_ok());
        is_number && cells.next().and_then(parse_partition_state).is_some()
    };
    let mut rows = Vec::<String>::new();
    for line in rest.lines() {
        if starts_row(line) {
            rows.push(line.to_owned());
        } else if let Some(row) = rows.last_mut() {
            row.extend([" ", line]);
        }
    }
    let parse_row = |row: &String| {
        let cells = TableRow::from_iter(headers.iter().copied().zip(row.split('\t').map(str::trim)));
        let cell = |name: &str| cells.get(name).copied().unwrap_or_default();
        let owners: Vec<_> = cell("Owners").split_whitespace().map(str::to_owned).collect();
        Some(Partition {
            id: cell("Partition ID").parse().ok()?,
            state: parse_partition_state(cell("State"))?,
            state_timestamp: parse_go_time(cell("State updated at")).map_or(0, WallTime::unix_secs),
            // A locked partition shows the button that unlocks it.
            state_change_locked: row.contains("Unlock State Change"),
            owner_ids: Some(owners).filter(|owners| !owners.is_empty()),
            tokens: tokens_by_id.get(cell("Partition ID")).cloned().unwrap_or_default().into(),
        })
    };
    Some(rows.iter().filter_map(parse_row).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    // Synthetic data in the format of dskit's response. Each token list is truncated to three tokens.
    const JSON: &str = r#"{"partitions":[
        {"id":0,"corrupted":false,"state":2,"state_timestamp":"2026-08-20T06:00:13Z","state_change_locked":false,
         "owner_ids":["ingester-zone-a-0","ingester-zone-b-0"],"tokens":[0,8388608,16777216]},
        {"id":1,"corrupted":false,"state":1,"state_timestamp":"2026-08-22T11:30:02+02:00","state_change_locked":false,
         "owner_ids":["ingester-zone-a-1"],"tokens":[4194304,12582912,20971520]},
        {"id":2,"corrupted":false,"state":3,"state_timestamp":"2026-08-22T08:15:40Z","state_change_locked":true,
         "owner_ids":null,"tokens":[2146085552,2150279856,2154474160]},
        {"id":7,"corrupted":true,"state":0,"state_timestamp":"0001-01-01T00:00:00Z","state_change_locked":false,
         "owner_ids":["ingester-zone-a-7"],"tokens":null}]}"#;

    const TEXT: &str = "Partitions Ring Status\n\
        Partition ID\tState\tState updated at\tOwners\tTokens\tOwnership\tActions\n\
        0\tActive\t2026-08-20 06:00:13 UTC\tingester-zone-a-0\ningester-zone-b-0\n\t3\t33.3%\tChange state to Inactive\n\
        1\tPending\t2026-08-22 11:30:02 +02\tingester-zone-a-1\n\t3\t33.3%\tChange state to Active\nLock State Change\n\
        2\tInactive\t2026-08-22 08:15:40 UTC\t\t3\t33.3%\tUnlock State Change\n\
        7\tCorrupt\tN/A\tingester-zone-a-7\n\t0\t0%\t\n\n\
        Partition: 0\nTokens:\n0 8388608 16777216\n\nPartition: 1\nTokens:\n4194304 12582912 20971520\n\n\
        Partition: 2\nTokens:\n2146085552 2150279856 2154474160\n\nPartition: 7\nTokens:\n";

    const HTML: &str = "<!DOCTYPE html>\n<html>\n<head><title>Partitions Ring Status</title></head>\n<body><h1>Partitions Ring Status</h1>
        <table width=\"100%\" border=\"1\"><thead><tr><th>Partition ID</th><th>State</th><th>State updated at</th><th>Owners</th>
        <th>Tokens</th><th>Ownership</th><th>Actions</th></tr></thead><tbody>
        <tr bgcolor=\"#BEBEBE\"> <td>0</td> <td>

            Active

        </td> <td> 2026-08-20 06:00:13 UTC </td>
        <td> ingester-zone-a-0 <br /> ingester-zone-b-0 <br /> </td> <td>512</td> <td>50%</td>
        <td><form action=\"\" method=\"POST\"><input type=\"hidden\" name=\"partition_id\" value=\"0\">
        <button>Change state to Inactive &amp; Lock</button></form></td></tr>
        <tr > <td>1</td> <td>Active</td> <td>2026-08-20 06:00:13 UTC</td> <td> </td> <td>512</td> <td>50%</td> <td></td></tr>
        </tbody></table></body></html>";

    #[test]
    fn json_text_and_stored_value_parse_to_the_same_partitions() {
        let partitions = parse(JSON).unwrap();
        let summaries = partitions.iter().map(|partition| {
            (
                partition.id,
                partition.state.name(),
                partition.state_timestamp,
                partition.state_change_locked,
                partition.owners().len(),
            )
        });
        assert_eq!(
            summaries.into_iter().collect::<Vec<_>>(),
            [
                (0, "Active", 1_787_205_613, false, 2),
                (1, "Pending", 1_787_391_002, false, 1),
                (2, "Inactive", 1_787_386_540, true, 0),
                (7, "Corrupt", 0, false, 1),
            ]
        );
        assert_eq!(parse(TEXT).as_ref(), Some(&partitions));
        let stored_value = r#"{"partitions":{
            "0":{"tokens":[0,8388608,16777216],"state":2,"stateTimestamp":1787205613},
            "1":{"tokens":[4194304,12582912,20971520],"state":1,"stateTimestamp":1787391002,"id":1},
            "2":{"tokens":[2146085552,2150279856,2154474160],"state":3,"stateTimestamp":1787386540,"id":2,"stateChangeLocked":true},
            "3":{"state":4,"id":3}},
            "owners":{"ingester-zone-a-0":{"state":1},"ingester-zone-a-1":{"ownedPartition":1,"state":1},
            "ingester-zone-a-2":{"ownedPartition":2,"state":2},"ingester-zone-a-7":{"ownedPartition":7,"state":1},
            "ingester-zone-b-0":{"state":1}}}"#;
        assert_eq!(parse(stored_value), Some(partitions));
    }

    #[test]
    fn missing_tokens_are_derived_from_the_partition_ids() {
        let partitions = parse(HTML).unwrap();
        assert_eq!(partitions[0].owners(), ["ingester-zone-a-0", "ingester-zone-b-0"]);
        assert_eq!(partitions[1].owner_ids, None);
        let tokens = partitions.iter().map(|partition| (partition.tokens.len(), partition.tokens[1]));
        assert_eq!(tokens.into_iter().collect::<Vec<_>>(), [(512, 8_388_608), (512, 12_582_912)]);
    }

    #[test]
    fn partitions_round_trip_through_json() {
        let partitions = parse(JSON).unwrap();
        let text = serde_json::to_string(&serde_json::json!({ "partitions": partitions })).unwrap();
        assert_eq!(parse(&text), Some(partitions));
    }

    #[test]
    fn state_names_of_early_versions_are_parsed() {
        let page = r#"{"partitions":[{"id":0,"state":"PartitionActive","owner_ids":["ingester-0"]},{"id":1,"state":"PartitionInactive","owner_ids":null}]}"#;
        let partitions = parse(page).unwrap();
        assert_eq!(partitions.iter().map(Partition::is_active).collect::<Vec<_>>(), [true, false]);
        assert_eq!(partitions[0].owner_ids.as_deref(), Some(&["ingester-0".to_owned()][..]));
    }

    #[test]
    fn errors_name_the_json_path_and_other_responses_give_none() {
        for text in [r#"{"shards":[]}"#, "", "<html>", "[]"] {
            assert_eq!(try_parse(text), None, "{text}");
        }
        for (list, message) in [
            (r#"{"id":0,"state":9}"#, "partitions[0].state: 9 is not the state of a partition"),
            (r#"{"id":0,"state":2},{"state":2}"#, "partitions[1]: missing field `id`"),
            (r#"{"id":0,"state":2},{"id":0,"state":2}"#, "partition 0 is in the list twice"),
            (r#"{"id":-3,"state":2}"#, "-3 is not the number of a partition"),
        ] {
            let error = try_parse(&format!("{{\"partitions\":[{list}]}}")).unwrap().unwrap_err().to_string();
            assert!(error.contains(message), "{list}: {error}");
        }
        let truncated = try_parse(r#"{"partitions":[{"id":0,"sta"#).unwrap().unwrap_err();
        assert!(matches!(truncated, PageError::Truncated { .. }), "{truncated}");
    }
}
