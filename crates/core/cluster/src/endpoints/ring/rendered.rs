//! Converts the ring page as a browser shows it, saved as HTML or copied as text, to the JSON form of the
//! same page.
//!
//! Models dskit ring/ring_status.gohtml. The columns differ between versions, so they are looked up by name.

use ringside_engine::base::go::duration;
use ringside_engine::base::time::WallTime;
use serde_json::{Value, json};

use super::PageError;
use crate::endpoints::page_text;
use crate::endpoints::page_text::TableRow;

const SECONDS_PER_DAY: i64 = 86_400;

/// Converts the page to JSON. `None` if it isn't a ring page; an error if it lacks the current time, or
/// some of the tokens.
pub(super) fn to_json(page: &str) -> Option<Result<String, PageError>> {
    let text = page_text::rendered_text(page);
    let text = restore_tabs(&text).map_or(text, Into::into);
    let (rows, rest) = page_text::parse_table(&text, "Instance ID")?;
    let tokens_by_id = page_text::parse_tokens(rest, &["Instance: "]);
    let has_tokens = |row: &TableRow<'_>| {
        // Rings that don't use tokens have no such column.
        row.get("Tokens").is_none_or(|count| *count == "0")
            || row.get("Instance ID").is_some_and(|id| tokens_by_id.contains_key(id))
    };
    // The page shows no tokens by default. Rings with one token each can't be told from the ingester ring
    // without them.
    let is_table_only = tokens_by_id.is_empty() && rows.iter().any(|row| row.get("Tokens") != Some(&"1"));
    let now = page_text::parse_current_time(&text).filter(|_| is_table_only || rows.iter().all(has_tokens));
    let Some(now) = now else { return Some(Err(PageError::Partial)) };
    let shards = rows.iter().map(|row| {
        let cell = |name: &str| row.get(name).copied().unwrap_or_default();
        let to_rfc3339 = |cell: &str| parse_relative_time(now, cell).map(|unix_secs| WallTime::from_unix_secs(unix_secs).to_rfc3339());
        let read_only_updated = cell("Read-Only Updated");
        json!({
            "id": cell("Instance ID"),
            "state": cell("State"),
            "address": cell("Address"),
            "zone": cell("Availability Zone"),
            "timestamp": to_rfc3339(cell("Last Heartbeat")),
            "registered_timestamp": cell("Registered At"),
            "read_only": cell("Read-Only") == "true",
            // For a read-only instance, the page shows how long ago it became read-only.
            "read_only_updated_timestamp": to_rfc3339(read_only_updated).unwrap_or_else(|| read_only_updated.to_owned()),
            "tokens": tokens_by_id.get(cell("Instance ID")),
        })
    });
    Some(Ok(json!({ "now": now.to_rfc3339(), "shards": Value::from_iter(shards) }).to_string()))
}

/// Rewrites a table that lost its tabs on the way through a terminal, a chat or Markdown. `None` if the text has
/// no such table. Empty cells are lost, so the cells are recognised by their form.
fn restore_tabs(text: &str) -> Option<String> {
    const HEADER: &str =
        "Instance ID\tAvailability Zone\tState\tAddress\tRegistered At\tRead-Only\tLast Heartbeat\tTokens";

    let (before, table) = text.split_once("Instance ID").filter(|(_, table)| !table.starts_with('\t'))?;
    let (table, tokens) = table.split_at(table.find("Instance: ").unwrap_or(table.len()));
    let table = table.replace('|', " ");
    let rows: Vec<_> = match table.split_once("\nActions") {
        // Each cell has a line of its own, and a row ends with its button.
        Some((_, cells)) => cells.split("Forget").filter_map(restore_row).collect(),
        None => table.lines().filter_map(restore_row).collect(),
    };
    // A row that isn't understood may be the one that matters.
    let is_whole =
        !rows.is_empty() && rows.len() == table.split_whitespace().filter(|word| is_state(word)).count();
    is_whole.then(|| format!("{before}\n{HEADER}\n{}\n\n{tokens}", rows.join("\n")))
}

fn is_state(word: &str) -> bool {
    ["ACTIVE", "JOINING", "LEAVING", "PENDING", "UNHEALTHY", "Unhealthy"].contains(&word)
}

fn restore_row(line: &str) -> Option<String> {
    let words: Vec<_> = line.split_whitespace().collect();
    let state_index = words.iter().position(|word| is_state(word))?;
    let ([id, zone @ ..], [state, address, rest @ ..]) = words.split_at(state_index) else { return None };
    let registered = rest.first().filter(|word| WallTime::parse_rfc3339(word).is_ok()).unwrap_or(&"");
    // The time since an instance became read-only has the same form, and comes first.
    let ago_index = rest.iter().rposition(|word| *word == "ago")?;
    let heartbeat = rest.get(ago_index.checked_sub(1)?..ago_index + 2)?.join(" ");
    let token_count = rest.get(ago_index + 2).filter(|word| word.parse::<u32>().is_ok()).unwrap_or(&"0");
    let (zone, is_read_only) = (zone.join(" "), rest.contains(&"true"));
    Some(format!(
        "{id}\t{zone}\t{state}\t{address}\t{registered}\t{is_read_only}\t{heartbeat}\t{token_count}"
    ))
}

/// Converts `1m46s ago (16:17:06)` to Unix seconds. The age is only used to find the date; the exact time
/// comes from the time of day in parentheses.
fn parse_relative_time(now: WallTime, cell: &str) -> Option<i64> {
    let (age_text, time_of_day) = cell.split_once(" ago (")?;
    // A time in the future has a minus sign.
    let age_secs = i64::try_from(duration::parse(age_text.trim_start_matches('-')).ok()?.as_secs()).ok()?;
    let signed_age_secs = if age_text.starts_with('-') { -age_secs } else { age_secs };
    let mut time_parts = time_of_day
        .trim_end_matches(')')
        .split(':')
        .map_while(|part| part.parse::<u32>().ok())
        .map(i64::from);
    let second_of_day = time_parts.next()? * 3_600 + time_parts.next()? * 60 + time_parts.next()?;
    let estimate = now.unix_secs() - signed_age_secs;
    let estimate_error =
        (estimate - second_of_day + SECONDS_PER_DAY / 2).rem_euclid(SECONDS_PER_DAY) - SECONDS_PER_DAY / 2;
    Some(estimate - estimate_error).filter(|unix_secs| *unix_secs > 0)
}

#[cfg(test)]
mod tests {
    use crate::endpoints::ring::{PageError, parse};

    const HTML: &str = "<!DOCTYPE html>\n<html>\n<head><title>Ring Status</title></head>\n<body>\n<h1>Ring Status</h1>
        <p>Current time: 2026-12-02 00:00:10.8 &#43;0000 UTC m=&#43;242.1</p>
        <form action=\"\" method=\"POST\"><table width=\"100%\" border=\"1\">
        <thead><tr><th>Instance ID</th><th>Availability Zone</th><th>State</th><th>Address</th>
        <th>Registered At</th><th>Last Heartbeat</th><th>Tokens</th><th>Actions</th></tr></thead>
        <tbody>
        <tr>
            <td>loki-1</td>
            <td></td>
            <td>ACTIVE</td> <td>10.0.0.1:9095</td> <td>2026-12-01T16:14:50Z</td> <td>-1m2s ago (00:01:12)</td> <td>2</td>
            <td><button name=\"forget\" value=\"loki-1\">Forget</button></td>
        </tr>
        <tr bgcolor=\"#BEBEBE\">
            <td>a&lt;b</td> <td>z</td> <td>UNHEALTHY</td> <td>10.0.0.2:9095</td> <td></td> <td>24h1m0.7s ago (23:59:10)</td>
            <td>1</td> <td></td>
        </tr></tbody></table><br>
        <h2>Instance: loki-1</h2><p>Tokens:<br/> 7\n 3\n</p>
        <h2>Instance: a&lt;b</h2><p>Tokens:<br/> 5\n</p></form></body></html>";

    const TEXT: &str = "Ring Status\nCurrent time: 2026-12-02 00:00:10.8 +0000 UTC m=+242.1\n\n\
        Instance ID\tAvailability Zone\tState\tAddress\tRegistered At\tLast Heartbeat\tTokens\tActions\n\
        loki-1\t\tACTIVE\t10.0.0.1:9095\t2026-12-01T16:14:50Z\t-1m2s ago (00:01:12)\t2\tForget\n\
        a<b\tz\tUNHEALTHY\t10.0.0.2:9095\t\t24h1m0.7s ago (23:59:10)\t1\tForget\n\n\
        Instance: loki-1\nTokens:\n7 3\n\nInstance: a<b\nTokens:\n5";

    const JSON: &str = r#"{"now":"2026-12-02T00:00:10.8Z","shards":[
        {"id":"loki-1","state":"ACTIVE","address":"10.0.0.1:9095","timestamp":"2026-12-02T00:01:12Z",
         "registered_timestamp":"2026-12-01T16:14:50Z","tokens":[3,7]},
        {"id":"a<b","state":"UNHEALTHY","address":"10.0.0.2:9095","zone":"z","timestamp":"2026-11-30T23:59:10Z","tokens":[5]}]}"#;

    #[test]
    fn html_text_and_json_parse_to_the_same_page() {
        assert_eq!(parse(HTML), parse(JSON));
        assert_eq!(parse(TEXT), parse(JSON));
    }

    #[test]
    fn parses_read_only_times_and_a_ring_without_a_tokens_column() {
        let page = "Ring Status\nCurrent time: 2026-12-02 00:00:10.8 +0000 UTC m=+242.1\n\n\
            Instance ID\tAvailability Zone\tState\tAddress\tRegistered At\tRead-Only\tRead-Only Updated\tLast Heartbeat\tActions\n\
            a-0\t\tACTIVE\t10.0.0.1:9095\t2026-12-01T16:14:50Z\ttrue\t2h0m5s ago (22:00:05)\t5s ago (00:00:05)\tForget\n\
            a-1\t\tACTIVE\t10.0.0.2:9095\t2026-12-01T16:14:50Z\tfalse\t2026-12-01T17:00:00Z\t5s ago (00:00:05)\tForget\n";
        let page = parse(page).unwrap();
        let read_only = page
            .desc
            .ingesters
            .values()
            .map(|instance| (instance.read_only, instance.read_only_updated_timestamp));
        assert_eq!(
            read_only.into_iter().collect::<Vec<_>>(),
            [(true, 1_796_162_405), (false, 1_796_144_400)]
        );
    }

    #[test]
    fn a_table_is_read_without_its_tokens_and_with_spaces_for_tabs() {
        let (table, _) = TEXT.split_once("Instance: ").unwrap();
        assert!(parse(table).unwrap().lacks_tokens());
        for spaces in [" ", "    "] {
            assert_eq!(parse(&table.replace('\t', spaces)), parse(table));
            assert_eq!(parse(&TEXT.replace('\t', spaces)), parse(JSON));
        }
    }

    #[test]
    fn a_page_without_its_time_or_some_of_its_tokens_is_partial() {
        let (without_tokens, _) = TEXT.rsplit_once("Instance: ").unwrap();
        let (_, after_first_header) = TEXT.split_once("Instance ID").unwrap();
        for partial_page in [without_tokens, &format!("Instance ID{after_first_header}")] {
            assert_eq!(parse(partial_page), Err(PageError::Partial), "{partial_page}");
        }
        assert_eq!(parse("<html>Memberlist Status</html>"), Err(PageError::Html));
    }
}
