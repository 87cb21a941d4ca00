//! Parses the response of `/memberlist`: the members that a process knows, and the keys in its KV store.
//!
//! Models dskit kv/memberlist/http_status_handler.go. The response does not identify suspects: it lists alive
//! and suspect members together, and `State` is always 0. Accepts both the JSON response and the HTML page as
//! a browser shows it.

use std::collections::BTreeMap;

use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use serde::Deserialize;

use super::page_text;

/// What a process knows about its gossip cluster.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MemberlistPage {
    /// The process's clock at the time of the response.
    pub now: Option<WallTime>,
    /// Alive and suspect members including the process itself, sorted by name.
    pub members: Vec<Member>,
    /// The keys in the KV store, and how many times each has changed on this process.
    pub keys: BTreeMap<String, u64>,
    /// The encoded size of each key's value in bytes. Loki reports it from version 3.7 on.
    pub sizes: BTreeMap<String, u64>,
}

/// A member of the gossip cluster, as listed in a `/memberlist` response.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Member {
    /// The node name: by default the host name with a random suffix.
    #[serde(rename = "Name")]
    pub name: String,
    #[serde(rename = "Addr", default)]
    pub addr: String,
    #[serde(rename = "Port", default)]
    pub port: u16,
}

impl MemberlistPage {
    /// Finds the member for a ring instance: the one whose name, without its random suffix, is `id`, or else
    /// the one with the IP address in `addr`.
    pub fn member_of(&self, id: &str, addr: &str) -> Option<&Member> {
        let ip = addr.rsplit_once(':').map_or(addr, |(ip, _)| ip).trim_matches(['[', ']']);
        let has_matching_name = |member: &&Member| {
            let suffix = member.name.strip_prefix(id);
            suffix.is_some_and(|suffix| suffix.is_empty() || is_random_suffix(suffix))
        };
        // Loki sorts the members, so the search almost always ends at the first one that it tries.
        let (before, after) =
            self.members.split_at(self.members.partition_point(|member| *member.name < *id));
        let by_name = after.iter().chain(before).find(has_matching_name);
        by_name.or_else(|| self.members.iter().find(|member| !ip.is_empty() && member.addr == ip))
    }
}

/// Matches the suffix that `randomize_node_name` appends, such as `-0259e398`.
fn is_random_suffix(suffix: &str) -> bool {
    suffix.strip_prefix('-').is_some_and(|hex| hex.len() == 8 && hex.bytes().all(|b| b.is_ascii_hexdigit()))
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct PageJson {
    #[serde(default)]
    now: Option<String>,
    sorted_members: Option<Vec<Member>>,
    #[serde(default)]
    store: Option<BTreeMap<String, StoreValueJson>>,
    #[serde(default)]
    store_sizes: Option<BTreeMap<String, u64>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct StoreValueJson {
    #[serde(default)]
    version: u64,
}

/// Whether the response says that the process doesn't use memberlist: its rings are in its own memory, in
/// Consul or in etcd.
pub fn is_memberlist_unused(text: &str) -> bool {
    text.trim_start().starts_with("This instance doesn't use memberlist")
}

/// Parses a `/memberlist` response. `None` if the text is something else.
pub fn parse(text: &str) -> Option<MemberlistPage> {
    let text = text.trim();
    if !text.starts_with('{') {
        return parse_rendered(&page_text::rendered_text(text));
    }
    let page: PageJson = serde_json::from_str(text).ok()?;
    let mut members = page.sorted_members?;
    sort::by(&mut members, |a, b| a.name.cmp(&b.name));
    let store = page.store.unwrap_or_default();
    Some(MemberlistPage {
        now: page.now.and_then(|now| WallTime::parse_rfc3339(&now).ok()),
        members,
        keys: store.into_iter().map(|(key, value)| (key, value.version)).collect(),
        sizes: page.store_sizes.unwrap_or_default(),
    })
}

/// Parses the text of the HTML page, as a browser shows it.
fn parse_rendered(text: &str) -> Option<MemberlistPage> {
    let (mut key_rows, _) = page_text::parse_table(text, "Key")?;
    let (member_rows, _) = page_text::parse_table(text, "Name")?;
    // The last row has the total size, not a key.
    key_rows.retain(|row| row.get("Key").is_some_and(|key| *key != "Total:"));
    let column_by_key = |column: &str| {
        let key_and_value = |row: &page_text::TableRow<'_>| {
            Some(((*row.get("Key")?).to_owned(), row.get(column)?.parse::<u64>().ok()?))
        };
        key_rows.iter().filter_map(key_and_value).collect()
    };
    let parse_member = |row: &page_text::TableRow<'_>| {
        let (addr, port) = row.get("Address")?.rsplit_once(':')?;
        let addr = addr.trim_matches(['[', ']']).to_owned();
        Some(Member { name: (*row.get("Name")?).to_owned(), addr, port: port.parse().ok()? })
    };
    let members = member_rows.iter().filter_map(parse_member).collect();
    Some(MemberlistPage {
        now: page_text::parse_current_time(text),
        members,
        keys: column_by_key("Version"),
        sizes: column_by_key("Size"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const JSON: &str = r#"{"Now":"2026-11-22T10:11:36.605446287Z","Memberlist":{},"SortedMembers":[
        {"Name":"loki-2-1748e1f3","Addr":"127.0.0.22","Port":7946,"Meta":null,"State":0},
        {"Name":"loki-1-0259e398","Addr":"127.0.0.21","Port":7946,"Meta":null,"State":0}],
        "Store":{"collectors/ring":{"Version":12,"CodecID":"ringDesc","Deleted":false}},
        "StoreSizes":{"collectors/ring":2636},"TotalStoreSize":2636,"SentMessages":null,
        "ZoneAwareRouting":{"Enabled":false,"Zone":"","Role":"member"}}"#;

    #[test]
    fn parses_keys_and_sorts_members() {
        let page = parse(JSON).unwrap();
        assert_eq!(
            page.members.iter().map(|member| &*member.addr).collect::<Vec<_>>(),
            ["127.0.0.21", "127.0.0.22"]
        );
        assert_eq!((page.keys["collectors/ring"], page.sizes["collectors/ring"]), (12, 2_636));
        assert!(page.now.is_some());
    }

    #[test]
    fn html_and_json_parse_to_the_same_page() {
        let html = "<!DOCTYPE html><html><head><title>Memberlist Status</title></head><body><h1>Memberlist Status</h1>
            <p>Current time: 2026-11-22 10:11:36.605446287 &#43;0000 UTC m=&#43;242.1</p><ul><li>Members: 2</li></ul>
            <h2>KV Store</h2><table><thead><tr><th>Key</th><th>Codec</th><th>Version</th><th>Deleted</th><th>Update Time</th>
            <th>Size</th><th>Actions</th></tr></thead><tbody><tr><td>collectors/ring</td><td>ringDesc</td><td>12</td><td>false</td>
            <td>2026-11-22 10:11:36 &#43;0000 UTC</td><td>2636</td><td><a href=\"?viewKey=x\">json</a></td></tr></tbody>
            <tfoot><tr><td colspan=\"5\"><strong>Total:</strong></td><td>2636</td><td></td></tr></tfoot></table>
            <h2>Memberlist Cluster Members</h2><table><thead><tr><th>Name</th><th>Address</th><th>State</th></tr></thead><tbody>
            <tr><td>loki-1-0259e398</td><td>127.0.0.21:7946</td><td>0</td></tr>
            <tr><td>loki-2-1748e1f3</td><td>127.0.0.22:7946</td><td>0</td></tr></tbody></table></body></html>";
        assert_eq!(parse(html), parse(JSON));
    }

    #[test]
    fn detects_a_process_without_memberlist() {
        assert!(
            is_memberlist_unused("This instance doesn't use memberlist.\n") && !is_memberlist_unused(JSON)
        );
    }

    #[test]
    fn an_instance_is_found_by_its_name_or_else_its_address() {
        let page = parse(JSON).unwrap();
        let member_name = |id, addr| page.member_of(id, addr).map(|member| &*member.name);
        assert_eq!(member_name("loki-1", ""), Some("loki-1-0259e398"));
        assert_eq!(member_name("ingester-9", "127.0.0.22:9095"), Some("loki-2-1748e1f3"));
        assert_eq!(member_name("loki", "10.0.0.1:9095"), None, "loki-1-… is not loki's");
    }

    #[test]
    fn other_text_is_rejected() {
        for text in ["{\"shards\":[],\"now\":\"x\"}", "<html>", "", "[]", "{\"SortedMembers\":null}"] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
