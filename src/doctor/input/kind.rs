//! Detects the type of what was pasted or dropped: a log, a configuration or a page. The reader can correct it.

use super::unsupported::Foreign;
use super::{archive, unsupported};
use crate::cluster::endpoints::response::Saved;
use crate::cluster::endpoints::{memberlist, metrics, ready, response};
use crate::cluster::{pod_list, recording};
use crate::doctor::config;
use crate::doctor::config::{ConfigError, MAX_BYTES};

/// What a text is read as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Lines of Loki in any wrapper, and anything that is not one of the others.
    Log,
    /// Loki's configuration, or values of its Helm chart.
    Config,
    /// `/ring`, `/memberlist` or `/metrics`, or what the bookmarklet copies.
    Page,
}

impl Kind {
    /// All types, in display order.
    pub const ALL: [Self; 3] = [Self::Log, Self::Config, Self::Page];

    /// The word used in links and files.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Log => "log",
            Self::Config => "config",
            Self::Page => "page",
        }
    }

    /// What it is called.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Log => "Log",
            Self::Config => "Configuration",
            Self::Page => "Ring page",
        }
    }

    /// The type for a word from [`Self::key`].
    pub fn of_key(key: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.key() == key)
    }
}

/// Bytes needed for the detection. A configuration must fit completely, and none is larger.
pub const LOOKED_AT: usize = MAX_BYTES;

/// Bytes in which marks of pages and sections are searched.
const HEAD: usize = 64 << 10;

/// How many lines are looked at to detect the type.
const HEAD_LINES: usize = 400;

/// Text that only pages of a process have.
const PAGE_KEYS: [&str; 6] = [
    "\"shards\"",
    "\"SortedMembers\"",
    "\"ringside_capture\"",
    "\"ringside_recording\"",
    "\"ingesters\"",
    "\"partitions\"",
];

/// Sections that only a configuration or the chart's values have, with nothing after the colon.
const SECTIONS: [&str; 14] = [
    "auth_enabled",
    "backend",
    "common",
    "compactor",
    "deploymentMode",
    "distributor",
    "ingester",
    "limits_config",
    "loki",
    "memberlist",
    "schema_config",
    "server",
    "singleBinary",
    "storage_config",
];

/// Detects the type from at most [`LOOKED_AT`] bytes. `is_whole` means that this is the complete file.
pub fn detect(start: &[u8], is_whole: bool) -> Kind {
    identify(start, is_whole).unwrap_or(Kind::Log)
}

/// The same, or what a file is instead that says nothing of a cluster.
pub fn identify(start: &[u8], is_whole: bool) -> Result<Kind, Foreign> {
    let text = archive::plain(start, LOOKED_AT);
    of_text(&text, is_whole && text.len() < LOOKED_AT)
}

/// Says what opens a text that was given where only `own` is read; `None` if it belongs there, or if nothing opens it.
pub fn elsewhere(text: &str, own: Result<Kind, Foreign>) -> Option<String> {
    let head = text[..text.floor_char_boundary(HEAD)].trim_start();
    let start = &text.as_bytes()[..text.len().min(LOOKED_AT)];
    let (what, command) = match identify(start, text.len() < LOOKED_AT) {
        known if known == own => return None,
        Err(Foreign::Nothing) => return None,
        Err(foreign) => return Some(foreign.to_string()),
        Ok(Kind::Config) => ("a configuration", "config"),
        Ok(Kind::Page) if recording::is_one(head) => ("a recording of a cluster", "check"),
        Ok(Kind::Page) if is_page(head) => ("a page of a process", "check"),
        Ok(Kind::Log) if is_logged(head) => ("a log", "decode"),
        // A text that isn't recognised counts as a log.
        Ok(_) => return None,
    };
    Some(format!("this is {what}: open it in My cluster, or with `ringside {command}`"))
}

fn of_text(bytes: &[u8], is_whole: bool) -> Result<Kind, Foreign> {
    use ConfigError::{Named, OldChart, Wrapped};

    if let Some(foreign) = unsupported::of(bytes, is_whole) {
        return Err(foreign);
    }
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(HEAD)]);
    let head = head.trim_start();
    if is_page(head) {
        return Ok(Kind::Page);
    }
    if is_logged(head) {
        return Ok(Kind::Log);
    }
    // A configuration with a mistake is still one, and its author wants to know where it is.
    if has_section(head) {
        return Ok(Kind::Config);
    }
    let whole = std::str::from_utf8(bytes).ok().filter(|_| is_whole && bytes.len() <= MAX_BYTES);
    let is_config = whole.is_some_and(|text| match config::examine(text) {
        Ok(_) | Err(Wrapped { .. } | Named { .. } | OldChart { .. }) => true,
        // Also one with a mistake, in whatever it is quoted.
        Err(_) => config::has_section(text),
    });
    Ok(match () {
        () if is_config => Kind::Config,
        // The parser of pages says best what is wrong with JSON.
        () if is_document(head) => Kind::Page,
        () => Kind::Log,
    })
}

/// Whether a text is JSON without any line of a log in it.
fn is_document(head: &str) -> bool {
    const OF_LINES: [&str; 9] =
        ["body", "line", "log", "message", "msg", "MESSAGE", "level", "stream", "textPayload"];
    let has_line = || OF_LINES.iter().any(|key| head.contains(&format!("\"{key}\"")));
    head.starts_with(['{', '['])
        && head[1..].trim_start().starts_with(['"', '{', '}', '[', ']'])
        && !has_line()
}

fn is_page(head: &str) -> bool {
    // The command that asked for them may stand before the first one that has a name.
    is_one_page(head) || head.contains("==> ") && response::each(head).any(is_one_page)
}

fn is_one_page(head: &str) -> bool {
    let begins = |start: &str| head.get(..start.len()).is_some_and(|own| own.eq_ignore_ascii_case(start));
    if begins("<!doctype") || begins("<html") || begins("# HELP ") || begins("# TYPE ") {
        return true;
    }
    if pod_list::is_one(head) {
        return true;
    }
    // Copied from a browser.
    const TABLES: [&str; 3] = ["Instance ID\t", "Partition ID\t", "Name\tAddress\tState"];
    let is_table = |line: &str| TABLES.iter().any(|heads| line.starts_with(heads));
    if head.lines().take(HEAD_LINES).any(is_table) {
        return true;
    }
    // Saved with response headers, or with the request before them. An error instead of a page also says something.
    let saved = Saved::read(head);
    if saved.status.is_none() && ready::names_obstacle(saved.body) {
        return false;
    }
    if memberlist::is_unused(saved.body) {
        return true;
    }
    if saved.status.is_some() || ready::parse(saved.body).is_some() {
        // `/config` and the logs of an API also come with a head.
        let is_other = is_logged(saved.body) || has_section(saved.body);
        return !saved.is_ok() || !is_other;
    }
    match saved.body.starts_with('{') {
        // A JSON log has one object per line, and none of them is a page.
        true => PAGE_KEYS.iter().any(|key| saved.body.contains(key)) && !is_logged(saved.body),
        false => metrics::parse(saved.body).is_some(),
    }
}

/// Whether there is a line of a log. Reports often have a configuration beside it, which says less.
fn is_logged(head: &str) -> bool {
    head.lines().take(HEAD_LINES).any(|line| {
        let has = |fields: &[&str]| fields.iter().any(|field| line.contains(field));
        has(&["level=", "\"level\":"]) && has(&["msg=", "caller=", "ts=", "\"msg\":", "\"caller\":"])
    })
}

/// Whether one of the first lines begins a section that only a configuration or the chart's values have.
fn has_section(head: &str) -> bool {
    head.lines().take(HEAD_LINES).filter_map(|line| line.split_once(':')).any(|(key, rest)| {
        SECTIONS.contains(&key) && (rest.trim().is_empty() || rest.trim_start().starts_with('#'))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(text: &str) -> Kind {
        detect(text.as_bytes(), true)
    }

    #[test]
    fn pages_are_told_by_their_keys_with_and_without_a_head() {
        for text in [
            r#"{"shards":[{"id":"a"}],"now":"2026-11-22T10:11:36Z"}"#,
            "\u{feff} {\n \"SortedMembers\": []}",
            "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n{\"shards\":[",
            "### request\nGET /ring HTTP/1.1\nHost: a\n### response\nHTTP/1.1 200 OK\n\n{\"shards\":null}",
            "{\"ringside_capture\":1,\"pages\":[]}",
            "<!DOCTYPE html><html>",
            "# HELP loki_ring_members Number of members\n",
            "HTTP/1.1 502 Bad Gateway\r\nDate: x\r\n\r\nno healthy upstream",
            "### request\nGET /services HTTP/1.1\n### response\nHTTP/1.1 200 OK\n\ningester => Running\n",
            "Ingester not ready: waiting for 15s after being ready\n",
            "{\"shards\":[]}\n{\"shards\":[]}\n",
            "Ring Status\nCurrent time: 2026-12-01 16:18:52 +0000 UTC\n\nInstance ID\tState\n",
            "Partitions Ring Status\n\nPartition ID\tState\tOwners\n",
            "{\"partitions\":[]}",
            "This instance doesn't use memberlist.",
            "$ curl -s a/ring\n{\"shards\":[]}$ ",
            "NAME   READY   STATUS    RESTARTS   AGE\nloki-0   1/1   Running   0   5d\n",
            "$ for pod in a b; do x; done\n==> a <==\n{\"shards\":[]}\n\n==> b <==\n",
            "==> a <==\nError from server (NotFound): pods \"a\" not found\n",
            "loki_distributor_replication_factor 3\n",
        ] {
            assert_eq!(told(text), Kind::Page, "{text}");
        }
    }

    #[test]
    fn lines_are_a_log_in_whatever_they_are_wrapped() {
        for text in [
            "level=warn ts=2026-11-22T10:15:37Z caller=memberlist_client.go:1 msg=\"joining memberlist cluster\"",
            "{\"level\":\"info\",\"msg\":\"x\",\"shards\":3}\n{\"level\":\"info\",\"msg\":\"\\\"shards\\\"\"}",
            "[{\"line\":\"level=info\",\"timestamp\":\"1\"}]",
            "ingester-0 level=error msg=\"memberlist: failed\"",
            "==> a.log <==\nlevel=info msg=x\n\n==> b.log <==\nlevel=info msg=y\n",
            "just words",
            "",
        ] {
            assert_eq!(told(text), Kind::Log, "{text}");
        }
        assert_eq!(detect(&[0x1f, 0x8b, 8, 0], true), Kind::Log);
    }

    #[test]
    fn configurations_are_told_even_with_a_mistake_in_them() {
        for text in [
            "memberlist:\n  join_members: [a]\n",
            "loki:\n  commonConfig: {replication_factor: 1}\n",
            "auth_enabled: false\ncommon:\n\tring: x\n",
            "common: # ours\n  ring: {kvstore: {store: memberlist\n",
            "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n\r\ncommon:\r\n  replication_factor: 1\r\n",
            "apiVersion: v1\nkind: ConfigMap\ndata:\n  config.yaml: |\n    common: {}\n",
            "    common:\n      replication_factor: [1\n    memberlist:\n      join_members: [a]\n",
            "> common:\n>   replication_factor: [1\n",
            "Hi, this is ours:\n\n    common:\n      replication_factor: 3\n\nWhy does it fail?\n",
            "kind: Secret\nstringData:\n  a.yaml: |\n    common:\n      a: 1\n       b: 2\n",
        ] {
            assert_eq!(told(text), Kind::Config, "{text}");
        }
    }

    #[test]
    fn a_long_text_is_told_from_its_beginning_alone() {
        let start = "memberlist:\n  join_members: [a]\n";
        assert_eq!(detect(start.as_bytes(), false), Kind::Config);
        assert_eq!(detect(b"level=info msg=x\n", false), Kind::Log);
    }

    #[test]
    fn kinds_come_back_from_their_keys() {
        for kind in Kind::ALL {
            assert_eq!(Kind::of_key(kind.key()), Some(kind));
        }
        assert_eq!(Kind::of_key("other"), None);
    }
}
