//! Shortens quotes from logs while keeping their key parts: the tenant, the denied permission, the limit, the
//! address, and the innermost error, which comes last in a Go error chain.

use memchr::memmem;

use crate::logs::parse::fields::LogFields;
use crate::logs::secrets::is_secret_name;

/// Markers of the key parts that `shorten` keeps, each with its delimiters. A key part runs from its marker
/// to the next delimiter.
const KEY_MARKERS: [(&str, &[char]); 15] = [
    ("user: ", WORD_END),
    ("for user ", WORD_END),
    ("tenant: ", WORD_END),
    ("tenant ", WORD_END),
    ("tenant=", WORD_END),
    ("org_id=", WORD_END),
    ("limit: ", CLAUSE_END),
    ("limit of ", CLAUSE_END),
    ("lines totaling ", CLAUSE_END),
    ("not authorized to perform: ", WORD_END),
    ("does not have ", WORD_END),
    ("Permission '", WORD_END),
    ("operation error ", CLAUSE_END),
    ("dial tcp ", CLAUSE_END),
    ("lookup ", CLAUSE_END),
];
const WORD_END: &[char] = &[' ', ',', ';', ')', '"', '\n'];
const CLAUSE_END: &[char] = &[',', ';', ')', '"', '\n'];

/// These characters are trimmed before an ellipsis.
const TRAILING_PUNCTUATION: [char; 5] = [' ', ',', ';', ':', '('];

/// Only this much of a text is searched for key parts.
const MAX_SEARCH_BYTES: usize = 8 << 10;
const MAX_PART_BYTES: usize = 100;

/// A gRPC client wraps an error as `rpc error: code = … desc = …`.
const GRPC_ERROR_PREFIX: &str = "rpc error: code = ";
const GRPC_DESC_SEPARATOR: &str = " desc = ";

/// Returns the first `max_chars` characters, with an ellipsis if the text is longer. Control characters
/// become spaces.
pub(crate) fn truncate(text: &str, max_chars: usize) -> String {
    if text.len() <= max_chars && text.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
        return text.to_owned();
    }
    ringside_engine::base::text::ellipsize(text, max_chars).replace(char::is_control, " ")
}

/// Returns the first `max_chars` characters of a text, followed by an ellipsis and the key parts of the rest.
pub(crate) fn shorten(text: &str, max_chars: usize) -> String {
    let text = text.trim();
    let grpc_error =
        text.strip_prefix(GRPC_ERROR_PREFIX).and_then(|rest| rest.split_once(GRPC_DESC_SEPARATOR));
    let text = grpc_error.filter(|_| text.len() > max_chars).map_or(text, |(_, description)| description);
    // This fast path matters: every line of a group is shortened, because the last one is kept as evidence.
    if text.len() <= max_chars {
        return truncate(text, max_chars);
    }
    let end = text.floor_char_boundary(max_chars);
    let mut key_parts = find_key_parts(&text[..text.floor_char_boundary(MAX_SEARCH_BYTES)]);
    let mut budget = max_chars;
    key_parts.retain(|(from, to)| {
        let fits = *to > end && to - from <= budget;
        budget -= if fits { to - from } else { 0 };
        fits
    });
    let Some((first_part_start, _)) = key_parts.first() else { return truncate(text, max_chars) };
    let beginning = &text[..end.min(*first_part_start)];
    let beginning = beginning
        .rsplit_once(' ')
        .map_or(beginning, |(words, _)| words)
        .trim_end_matches(TRAILING_PUNCTUATION);
    let rest = key_parts.iter().map(|(from, to)| &text[*from..*to]);
    let parts = std::iter::once(beginning).chain(rest).filter(|part| !part.is_empty());
    let joined = parts.into_iter().collect::<Vec<_>>().join(" … ");
    truncate(&joined, joined.len())
}

/// Returns the byte ranges of a text's key parts, sorted and without overlaps.
fn find_key_parts(text: &str) -> Vec<(usize, usize)> {
    let part_end = |from: usize, delimiters: &[char]| {
        let end = text[from..].find(delimiters).map_or(text.len(), |length| from + length);
        text.floor_char_boundary(end.min(from + MAX_PART_BYTES))
    };
    let marked_ranges = KEY_MARKERS.iter().flat_map(|(marker, delimiters)| {
        let offsets = memmem::find_iter(text.as_bytes(), marker.as_bytes());
        offsets.map(move |offset| (offset, part_end(offset + marker.len(), delimiters)))
    });
    // A secret is masked later, which needs the name before it.
    let start_after = |colon: usize| {
        if is_secret_name(text[..colon].trim_end_matches(['"', '\\'])) {
            text[..colon].rfind(' ').map_or(0, |space| space + 1)
        } else {
            colon + 2
        }
    };
    let innermost_error_range = text
        .rfind(": ")
        .map(|colon| (start_after(colon), text.len()))
        .filter(|(from, to)| to - from <= MAX_PART_BYTES);
    let mut ranges: Vec<_> = marked_ranges.chain(innermost_error_range).collect();
    ranges.sort_unstable();
    let mut merged = Vec::<(usize, usize)>::new();
    for (from, to) in ranges {
        if let Some((start, end)) = merged.last_mut().filter(|(_, end)| from <= *end) {
            *end = if to - *start <= 2 * MAX_PART_BYTES { to.max(*end) } else { *end };
            continue;
        }
        // The same detail may appear several times.
        let is_duplicate = merged.iter().any(|(start, end)| text[*start..*end].contains(&text[from..to]));
        merged.extend((!is_duplicate).then_some((from, to)));
    }
    merged
}

/// Whether a message says that a limit was exceeded.
pub(crate) fn is_about_limit(text: &str) -> bool {
    text.contains("limit") || text.contains("exceed")
}

/// Appends the line's tenant to a message about a limit, unless the message already names it.
pub(crate) fn with_tenant(text: String, fields: &LogFields<'_>) -> String {
    /// The tenant ID that Loki uses when multi-tenancy is off.
    const DEFAULT_TENANT: &str = "fake";

    let candidates = ["org_id", "tenant", "user"].iter().filter_map(|name| fields.get(name));
    let tenant = candidates.into_iter().find(|tenant| !tenant.is_empty()).filter(|_| is_about_limit(&text));
    match tenant.filter(|tenant| *tenant != DEFAULT_TENANT && !text.contains(tenant)) {
        Some(tenant) => format!("{text}, tenant {}", truncate(tenant, MAX_PART_BYTES)),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_parts_are_kept_wherever_they_are() {
        let filler = "reduce the number of active streams or contact your administrator to see if it can be increased, ";
        for (before, key_part, after) in [
            ("Maximum active stream limit exceeded, ", "user: 'team-a'", ""),
            ("Exceeded, ", "limit: 4194304 bytes/sec", ") and then more of it"),
            ("AccessDenied: User: arn:aws:x is ", "not authorized to perform: kms:Decrypt", " on that key"),
            ("failed: ", "dial tcp 10.0.0.9:443: i/o timeout", ", and so on"),
            ("failed to flush: ", "no space left on device", ""),
        ] {
            let colon = if key_part.starts_with("no ") { "x: " } else { "" };
            let text = format!("{before}{}{colon}{key_part}{after}", filler.repeat(3));
            let short = shorten(&text, 200);
            assert!(short.starts_with(&before[..8]) && short.contains(key_part), "{short}");
            assert!(short.chars().count() <= 400, "{short}");
        }
    }

    #[test]
    fn a_text_without_key_parts_is_only_truncated() {
        assert_eq!(shorten(" a\tb ", 10), "a b");
        assert_eq!(shorten(&"ab ".repeat(10), 5), "ab ab…");
        for text in ["é".repeat(900), format!("{}: ", "é ".repeat(900)), "user: ".repeat(900)] {
            assert!(shorten(&text, 200).chars().count() <= 420, "{text}");
        }
    }

    #[test]
    fn a_tenant_is_added_to_a_message_that_has_none() {
        let fields = LogFields::parse("level=error msg=x org_id=team-a");
        assert_eq!(with_tenant("limit exceeded".into(), &fields), "limit exceeded, tenant team-a");
        for other in ["limit of team-a exceeded", "the disk is full"] {
            assert_eq!(with_tenant(other.into(), &fields), other);
        }
    }
}
