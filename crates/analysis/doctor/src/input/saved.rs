//! Tells what was saved from a running Loki from the other files of a folder.

use ringside_cluster::pod_list;

use super::archive;
use super::kind::is_endpoint_response;

/// How much of a file `is_output_of_loki` needs.
pub const SNIFF_BYTES: usize = 16 << 10;

const DOCUMENTS_AND_CODE: &str = "adoc alloy bash bat c cc cpp cs css ex go groovy h hcl ipynb java js jsonnet jsx kt \
    libsonnet lock lua markdown md mdx mjs nix php ps1 py rb river rs rst scala sh sql svg tex tf toml ts tsx vue xml";
const OUTPUTS: &str = "csv err gz htm html http json jsonl log logs metrics ndjson out prom tar tgz txt zip";
const OTHER_PROGRAMS: [&str; 9] =
    ["alertmanager", "alloy", "cortex", "exporter", "mimir", "prometheus", "promtail", "tempo", "thanos"];

fn split_name(path: &str) -> (&str, Option<&str>) {
    let name = path.rsplit('/').next().unwrap_or(path);
    name.rsplit_once('.').map_or((name, None), |(stem, extension)| (stem, Some(extension)))
}

fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(word))
}

/// Such a file may quote any error.
pub fn is_document_or_code(path: &str) -> bool {
    let (stem, extension) = split_name(path);
    is_in("changelog license notes readme todo troubleshooting", stem)
        || extension.is_some_and(|it| is_in(DOCUMENTS_AND_CODE, it))
}

/// Whether its name fits a log or a response.
pub fn may_be_output(path: &str) -> bool {
    let (stem, extension) = split_name(path);
    extension.is_none_or(|it| is_in(OUTPUTS, it) || it.parse::<u32>().is_ok() || stem.ends_with("pods"))
        && !is_document_or_code(path)
        && !OTHER_PROGRAMS.iter().any(|name| stem.contains(name))
}

pub fn is_output_of_loki(path: &str, start: &[u8]) -> bool {
    const OF_RESPONSES: [&str; 6] = [
        "\"shards\"",
        "\"SortedMembers\"",
        "\"ringside_",
        "Last Heartbeat",
        "# TYPE loki_",
        "Memberlist Status",
    ];

    let start = archive::decode_text(start, SNIFF_BYTES);
    let text = String::from_utf8_lossy(&start);
    let has_sign = OF_RESPONSES.iter().any(|sign| text.contains(sign));
    if has_sign && is_endpoint_response(text.trim_start())
        || text.contains("loki") && pod_list::looks_like_pod_list(&text)
    {
        return true;
    }

    // A note or a dashboard may quote a line, but a log consists of them.
    let is_log_line = |line: &&str| line.contains("caller") && line.contains(".go:");
    let count = text.lines().filter(is_log_line).count();
    let (stem, extension) = split_name(path);
    2 * count > text.lines().count() || extension == Some("log") && (count > 0 || stem.contains("loki"))
}
