//! Shortens what a log says, and keeps what its reader needs: whose it is, what was denied, which limit, which address, and the
//! innermost error, which Go puts last.

use memchr::memmem;

use crate::doctor::logs::parse::fields::Fields;

/// What always stays: this text, and what follows it up to one of these signs.
const NEEDED: [(&str, &[char]); 14] = [
    ("user: ", WORD),
    ("for user ", WORD),
    ("tenant: ", WORD),
    ("tenant ", WORD),
    ("tenant=", WORD),
    ("org_id=", WORD),
    ("limit: ", PART),
    ("limit of ", PART),
    ("not authorized to perform: ", WORD),
    ("does not have ", WORD),
    ("Permission '", WORD),
    ("operation error ", PART),
    ("dial tcp ", PART),
    ("lookup ", PART),
];
const WORD: &[char] = &[' ', ',', ';', ')', '"', '\n'];
const PART: &[char] = &[',', ';', ')', '"', '\n'];

/// The beginning of a text does not end with these signs if something is left out after it.
const LOOSE: [char; 5] = [' ', ',', ';', ':', '('];

/// How many bytes are searched for what has to stay, and how long a part of it may be.
const SEARCHED: usize = 8 << 10;
const LONGEST: usize = 100;

/// How a gRPC client begins an error, before the one that it got.
const WRAPPER: &str = "rpc error: code = ";
const WRAPPED: &str = " desc = ";

/// The first `most` characters, with an ellipsis if shortened. Control characters become spaces.
pub(crate) fn cut(text: &str, most: usize) -> String {
    if text.len() <= most && text.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
        return text.to_owned();
    }
    let mut chars = text.chars().map(|c| if c.is_control() { ' ' } else { c });
    let mut out: String = chars.by_ref().take(most).collect();
    if chars.next().is_some() {
        out.push('…');
    }
    out
}

/// The first `most` characters of a text, and what its reader needs of the rest, after an ellipsis.
pub(crate) fn shorten(text: &str, most: usize) -> String {
    let text = text.trim();
    let inner = text.strip_prefix(WRAPPER).and_then(|rest| rest.split_once(WRAPPED));
    let text = inner.filter(|_| text.len() > most).map_or(text, |(_, inner)| inner);
    // Most lines are short, and each one in a group is shortened: the last one stays as evidence.
    if text.len() <= most {
        return cut(text, most);
    }
    let end = text.floor_char_boundary(most);
    let mut needed = needed(&text[..text.floor_char_boundary(SEARCHED)]);
    let mut room = most;
    needed.retain(|(from, to)| {
        let stays = *to > end && to - from <= room;
        room -= if stays { to - from } else { 0 };
        stays
    });
    let Some((first, _)) = needed.first() else { return cut(text, most) };
    let start = &text[..end.min(*first)];
    let start = start.rsplit_once(' ').map_or(start, |(words, _)| words).trim_end_matches(LOOSE);
    let rest = needed.iter().map(|(from, to)| &text[*from..*to]);
    let parts = std::iter::once(start).chain(rest).filter(|part| !part.is_empty());
    let all = Vec::from_iter(parts).join(" \u{2026} ");
    cut(&all, all.len())
}

/// Where the needed parts of a text are, in order and apart from each other.
fn needed(text: &str) -> Vec<(usize, usize)> {
    let after = |from: usize, signs: &[char]| {
        let end = text[from..].find(signs).map_or(text.len(), |length| from + length);
        text.floor_char_boundary(end.min(from + LONGEST))
    };
    let marked = NEEDED.iter().flat_map(|(mark, signs)| {
        let marks = memmem::find_iter(text.as_bytes(), mark.as_bytes());
        marks.map(move |at| (at, after(at + mark.len(), signs)))
    });
    let last = text.rfind(": ").map(|at| (at + 2, text.len())).filter(|(from, to)| to - from <= LONGEST);
    let mut found = Vec::from_iter(marked.chain(last));
    found.sort_unstable();
    let mut apart = Vec::<(usize, usize)>::new();
    for (from, to) in found {
        if let Some((start, end)) = apart.last_mut().filter(|(_, end)| from <= *end) {
            *end = if to - *start <= 2 * LONGEST { to.max(*end) } else { *end };
            continue;
        }
        // The same may be said several times.
        let is_known = apart.iter().any(|(start, end)| text[*start..*end].contains(&text[from..to]));
        apart.extend((!is_known).then_some((from, to)));
    }
    apart
}

/// A sentence without a quote after its colon, if that is too long for a headline.
pub(crate) fn without(quote: &str, text: &str) -> Option<String> {
    const SHORT: usize = 60;
    quote.chars().nth(SHORT)?;
    let marked = text.split_once(&format!(": \u{201c}{quote}\u{201d}"));
    let (before, after) = marked.or_else(|| text.split_once(&format!(": {quote}")))?;
    Some(format!("{before}{after}"))
}

/// Whether a message says that something is more than it may be.
pub(crate) fn is_about_limit(text: &str) -> bool {
    text.contains("limit") || text.contains("exceed")
}

/// A message about a limit with the tenant of its line, unless it names that itself.
pub(crate) fn with_tenant(text: String, line: &Fields<'_>) -> String {
    /// The tenant of a Loki that has no others.
    const ONLY: &str = "fake";

    let named = ["org_id", "tenant", "user"].iter().filter_map(|name| line.get(name));
    let tenant = named.into_iter().find(|tenant| !tenant.is_empty()).filter(|_| is_about_limit(&text));
    match tenant.filter(|tenant| *tenant != ONLY && !text.contains(tenant)) {
        Some(tenant) => format!("{text}, tenant {}", cut(tenant, LONGEST)),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_the_reader_needs_stays_wherever_it_stands() {
        let filler = "reduce the number of active streams or contact your administrator to see if it can be increased, ";
        for (before, kept, after) in [
            ("Maximum active stream limit exceeded, ", "user: 'team-a'", ""),
            ("Exceeded, ", "limit: 4194304 bytes/sec", ") and then more of it"),
            ("AccessDenied: User: arn:aws:x is ", "not authorized to perform: kms:Decrypt", " on that key"),
            ("failed: ", "dial tcp 10.0.0.9:443: i/o timeout", ", and so on"),
            ("failed to flush: ", "no space left on device", ""),
        ] {
            let colon = if kept.starts_with("no ") { "x: " } else { "" };
            let text = format!("{before}{}{colon}{kept}{after}", filler.repeat(3));
            let short = shorten(&text, 200);
            assert!(short.starts_with(&before[..8]) && short.contains(kept), "{short}");
            assert!(short.chars().count() <= 400, "{short}");
        }
    }

    #[test]
    fn a_short_text_stays_and_a_long_one_without_such_parts_is_cut() {
        assert_eq!(shorten(" a\tb ", 10), "a b");
        assert_eq!(shorten(&"ab ".repeat(10), 5), "ab ab\u{2026}");
        for text in ["\u{e9}".repeat(900), format!("{}: ", "\u{e9} ".repeat(900)), "user: ".repeat(900)] {
            assert!(shorten(&text, 200).chars().count() <= 420, "{text}");
        }
    }

    #[test]
    fn a_headline_does_without_a_long_quote_alone() {
        let long = "limit exceeded, ".repeat(8);
        for (text, brief) in [
            (format!("Refused: {long} (loki-0)."), Some("Refused (loki-0).")),
            (format!("One line is strange: \u{201c}{long}\u{201d}."), Some("One line is strange.")),
            ("Nothing of it.".to_owned(), None),
        ] {
            assert_eq!(without(&long, &text).as_deref(), brief, "{text}");
        }
        assert_eq!(without("too many", "Refused: too many."), None);
        assert_eq!(without("", "Refused: too many."), None);
    }

    #[test]
    fn a_tenant_is_added_to_a_message_that_has_none() {
        let line = Fields::parse("level=error msg=x org_id=team-a");
        assert_eq!(with_tenant("limit exceeded".into(), &line), "limit exceeded, tenant team-a");
        for other in ["limit of team-a exceeded", "the disk is full"] {
            assert_eq!(with_tenant(other.into(), &line), other);
        }
    }
}
