//! Tells what was saved from a running Loki from the other files of a folder.

use ringside_cluster::pod_list;

use super::archive;
use super::kind::is_endpoint_response;
use crate::logs::is_about_requests_to_loki;

/// How much of a file `is_output_of_loki` needs.
pub const SNIFF_BYTES: usize = 16 << 10;

const DOCUMENTS_AND_CODE: &str = "adoc alloy bash bat c cc cpp cs css ex go groovy h hcl ipynb java js jsonnet jsx kt \
    libsonnet lock lua markdown md mdx mjs nix php ps1 py rb river rs rst scala sh sql svg tex tf toml ts tsx vue xml";
const OUTPUTS: &str = "csv err gz htm html http json jsonl log logs metrics ndjson out prom tar tgz txt zip";
const OTHER_PROGRAMS: [&str; 8] =
    ["alertmanager", "alloy", "cortex", "exporter", "mimir", "prometheus", "tempo", "thanos"];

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
}

/// Such a file only belongs to an incident if its content says so.
pub fn is_named_after_other_program(path: &str) -> bool {
    let (stem, _) = split_name(path);
    OTHER_PROGRAMS.iter().any(|name| stem.contains(name))
}

/// Whether Loki wrote the file, or a gateway or a client that logs its requests to Loki.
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
    let (stem, extension) = split_name(path);
    // A note or a dashboard may quote a line, but a log consists of them.
    let is_named_log = extension == Some("log") || stem.rsplit('.').next() == Some("log");
    let is_log_with = |is_wanted: fn(&str) -> bool| {
        let count = text.lines().filter(|line| is_wanted(line)).count();
        2 * count > text.lines().count() || is_named_log && count > 0
    };
    if is_log_with(is_about_requests_to_loki) {
        return true;
    }
    if is_named_after_other_program(path) {
        return false;
    }

    let has_sign = OF_RESPONSES.iter().any(|sign| text.contains(sign));
    if has_sign && is_endpoint_response(text.trim_start())
        || text.contains("loki") && pod_list::looks_like_pod_list(&text)
    {
        return true;
    }

    is_log_with(|line| line.contains("caller") && line.contains(".go:"))
        || extension == Some("log") && stem.contains("loki")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_belongs_to_the_incident_if_it_has_requests_to_loki() {
        let access =
            |path| format!("10.2.0.4 - - [02/Mar/2026:10:00:00 +0000]  502 \"POST {path} HTTP/1.1\" 0\n");
        let dropped = "ts=2026-03-02T10:00:00Z level=error msg=\"final error sending batch\" status=502\n";
        let note = format!("We saw this:\n\n{dropped}\nIt went away.\n");

        for (path, text, expected) in [
            ("alloy.log", dropped, true),
            ("logs/gateway.log.1", &access("/loki/api/v1/push"), true),
            ("ingress.txt", &access("/loki/api/v1/push"), true),
            ("ingress.log", &access("/api/v1/push"), false),
            ("mimir.log", "level=warn caller=a.go:1 msg=x\n", false),
            ("incident.txt", &note, false),
        ] {
            assert_eq!(may_be_output(path) && is_output_of_loki(path, text.as_bytes()), expected, "{path}");
        }
    }
}
