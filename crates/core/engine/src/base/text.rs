//! Formats numbers, names and lists for display.

/// Formats a count with thousands separators: `512,000`.
pub fn format_count(number: u64) -> String {
    let digits = number.to_string();
    let mut grouped = String::with_capacity(digits.len() * 2);
    for (i, digit) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped
}

/// Spells out numbers up to twenty; 0 becomes `no`. Larger numbers stay digits.
pub fn spell_number(count: usize) -> String {
    const WORDS: [&str; 21] = [
        "no",
        "one",
        "two",
        "three",
        "four",
        "five",
        "six",
        "seven",
        "eight",
        "nine",
        "ten",
        "eleven",
        "twelve",
        "thirteen",
        "fourteen",
        "fifteen",
        "sixteen",
        "seventeen",
        "eighteen",
        "nineteen",
        "twenty",
    ];
    WORDS.get(count).map_or_else(|| count.to_string(), |word| (*word).to_owned())
}

/// A number with its noun: `1 node`, `512,000 nodes`.
pub fn plural(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", format_count(number), plural_suffix(number))
}

/// A number with its noun, without thousands separators, so that it can be searched for in Loki's output:
/// `1 node`, `512000 nodes`.
pub fn plural_without_separators(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", plural_suffix(number as u64))
}

const fn plural_suffix(number: u64) -> &'static str {
    if number == 1 { "" } else { "s" }
}

/// The verb that agrees with `number`: `is` for 1, otherwise `are`.
pub const fn is_or_are(number: usize) -> &'static str {
    if number == 1 { "is" } else { "are" }
}

/// Converts the first letter to upper case.
pub fn capitalize(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or(String::new(), |first| first.to_uppercase().chain(letters).collect())
}

/// Joins sentences with spaces, skipping empty ones.
pub fn join_sentences<'a>(sentences: impl IntoIterator<Item = &'a str>) -> String {
    sentences.into_iter().filter(|sentence| !sentence.is_empty()).collect::<Vec<_>>().join(" ")
}

/// Replaces placeholders such as `{name}`. A placeholder for which `lookup` returns `None` is left unchanged.
pub fn fill_template(template: &str, lookup: impl Fn(&str) -> Option<String>) -> String {
    let (mut filled, mut rest) = (String::with_capacity(template.len()), template);
    while let Some((before, after)) = rest.split_once('{') {
        filled.push_str(before);
        let replacement =
            after.split_once('}').and_then(|(name, remainder)| Some((lookup(name)?, remainder)));
        let (value, remainder) = replacement.unwrap_or_else(|| ("{".to_owned(), after));
        filled.push_str(&value);
        rest = remainder;
    }
    filled + rest
}

/// Joins names as in a sentence: `a`, `a and b`, `a, b and c`.
pub fn format_list(names: &[impl AsRef<str>]) -> String {
    match names {
        [] => String::new(),
        [only] => only.as_ref().to_owned(),
        [leading @ .., last] => format!("{} and {}", join_with_commas(leading), last.as_ref()),
    }
}

/// Lists up to `max_names` names and counts the rest: `a, b, c and 4 more`.
pub fn format_short_list(names: &[impl AsRef<str>], max_names: usize) -> String {
    match names.split_at_checked(max_names) {
        Some((listed, rest)) if !rest.is_empty() => {
            format!("{} and {} more", join_with_commas(listed), rest.len())
        }
        _ => format_list(names),
    }
}

fn join_with_commas(names: &[impl AsRef<str>]) -> String {
    names.iter().map(AsRef::as_ref).collect::<Vec<_>>().join(", ")
}

/// Formats a percentage, with more decimals the smaller it is: `33.4 %`, `0.098 %`. Like every percentage
/// formatter here, it takes a value from 0 to 100.
pub fn format_percent(value: f64) -> String {
    let decimals = match value {
        10.0.. => 1,
        1.0.. => 2,
        0.0005.. => 3,
        _ if value == 0.0 => 0,
        _ => 6,
    };
    format!("{value:.decimals$}\u{202f}%")
}

/// A percentage for a sentence, without trailing zeros: `50 %`, `33.3 %`.
pub fn format_short_percent(value: f64) -> String {
    let text = format_percent(value);
    let number = text.strip_suffix("\u{202f}%").unwrap_or(&text);
    let number = if number.contains('.') { number.trim_end_matches('0') } else { number };
    format!("{}\u{202f}%", number.trim_end_matches('.'))
}

/// A percentage with two decimals, for table columns: `33.37 %`.
pub fn format_fixed_percent(value: f64) -> String {
    format!("{value:.2}\u{202f}%")
}

/// A signed percentage, with a Unicode minus sign if it is negative: `+1.5 %`, `−12.0 %`.
pub fn format_signed_percent(value: f64) -> String {
    let sign = if value < -0.05 { '−' } else { '+' };
    format!("{sign}{:.1}\u{202f}%", value.abs())
}

/// Splits a name into a head that may be truncated for display and a tail of 16 characters, which usually
/// distinguishes similar names. For a name of 16 characters or fewer, the head is empty.
pub fn split_name_tail(name: &str) -> (&str, &str) {
    const TAIL_CHARS: usize = 16;
    let tail_start = name.char_indices().rev().nth(TAIL_CHARS - 1).map_or(0, |(offset, _)| offset);
    name.split_at(tail_start)
}

/// Keeps at most `max_chars` characters and replaces the rest with an ellipsis.
pub fn ellipsize(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((offset, _)) => format!("{}…", &text[..offset]),
        None => text.to_owned(),
    }
}

/// Formats a ring key in hexadecimal, in which keys are easier to compare: `0x1a2b3c4d`.
pub fn format_hex(key: u32) -> String {
    format!("0x{key:08x}")
}

/// A size in bytes: `5.1 MB`.
pub fn format_bytes(size: usize) -> String {
    match size {
        0..1_000 => format!("{size}\u{202f}B"),
        1_000..1_000_000 => format!("{:.1}\u{202f}kB", size as f64 / 1e3),
        _ => format!("{:.1}\u{202f}MB", size as f64 / 1e6),
    }
}

/// Removes the names' common prefix, up to a hyphen: `ingester-zone-a-0` may become `a-0`. A single name is
/// returned unchanged.
pub fn short_names<'a>(names: &[&'a str]) -> Vec<&'a str> {
    let prefix_len = if names.len() > 1 { common_prefix(names.iter().copied()).len() } else { 0 };
    names.iter().map(|name| name.get(prefix_len..).filter(|rest| !rest.is_empty()).unwrap_or(name)).collect()
}

/// The common prefix of all names, up to and including its last hyphen. Stopping there avoids splitting a
/// number, as in `loki-10` and `loki-11`.
pub fn common_prefix<'a>(mut names: impl Iterator<Item = &'a str>) -> &'a str {
    let Some(first) = names.next() else { return "" };
    let shared_len = names.fold(first.len(), |shared_len, name| {
        first.bytes().zip(name.bytes()).take(shared_len).take_while(|(a, b)| a == b).count()
    });
    first.get(..shared_len).and_then(|part| part.rfind('-')).map_or("", |hyphen| &first[..=hyphen])
}

/// Capitalizes the first letter if it is ASCII. Unicode case tables would add 6 kB to a figure's WASM module.
pub fn capitalize_ascii(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_numbers() {
        assert_eq!(format_count(512_000), "512,000");
        assert_eq!(format_count(0), "0");
        assert_eq!(format_count(4_294_967_296), "4,294,967,296");
        assert_eq!([0, 1, 2].map(|count| plural(count, "node")), ["0 nodes", "1 node", "2 nodes"]);
        assert_eq!(
            (plural(1024, "token"), plural_without_separators(1024, "token")),
            ("1,024 tokens".into(), "1024 tokens".into())
        );
        assert_eq!([0, 1, 2].map(is_or_are), ["are", "is", "are"]);
        assert_eq!(format_percent(33.3333), "33.3\u{202f}%");
        assert_eq!(format_percent(0.0977), "0.098\u{202f}%");
        assert_eq!(format_percent(0.0), "0\u{202f}%");
        assert_eq!(
            [50.0, 33.3333, 100.0, 0.0].map(format_short_percent),
            ["50", "33.3", "100", "0"].map(|text| format!("{text}\u{202f}%"))
        );
        assert_eq!(format_hex(26), "0x0000001a");
        assert_eq!(format_fixed_percent(33.3666), "33.37\u{202f}%");
        assert_eq!(format_signed_percent(-12.04), "−12.0\u{202f}%");
        assert_eq!(format_signed_percent(-0.01), "+0.0\u{202f}%");
        assert_eq!(format_bytes(5_123_456), "5.1\u{202f}MB");
    }

    #[test]
    fn fills_placeholders_without_expanding_the_values() {
        let lookup = |name: &str| (name == "pod").then(|| "{pod}".to_owned());
        assert_eq!(fill_template("{pod} has ${ZONE} and {", lookup), "{pod} has ${ZONE} and {");
        assert_eq!(fill_template("{a {pod}", lookup), "{a {pod}");
        assert_eq!(fill_template("{one} {pod}s", |name| Some(name.len().to_string())), "3 3s");
    }

    #[test]
    fn split_name_tail_keeps_the_end_and_ellipsize_keeps_the_start() {
        assert_eq!(split_name_tail("loki-ingester-zone-a-0"), ("loki-i", "ngester-zone-a-0"));
        assert_eq!(split_name_tail("loki-1"), ("", "loki-1"));
        assert_eq!(split_name_tail(&"ü".repeat(17)), ("ü", &*"ü".repeat(16)));
        assert_eq!(ellipsize("üüü", 2), "üü…");
        assert_eq!(ellipsize("noon", 4), "noon");
    }

    #[test]
    fn lists_use_commas_and_short_lists_count_the_remaining_names() {
        let names = ["a", "b", "c", "d"];
        assert_eq!(
            [0, 1, 2, 3].map(|count| format_list(&names[..count])),
            ["", "a", "a and b", "a, b and c"]
        );
        assert_eq!(
            [2, 3, 4].map(|max_names| format_short_list(&names, max_names)),
            ["a, b and 2 more", "a, b, c and 1 more", "a, b, c and d"]
        );
        assert_eq!(format_short_list(&[""; 0], 2), "");
    }

    #[test]
    fn short_names_drop_the_common_prefix() {
        assert_eq!(short_names(&["ingester-zone-a-0", "ingester-zone-b-12"]), ["a-0", "b-12"]);
        assert_eq!(short_names(&["loki-1", "loki-2"]), ["1", "2"]);
        assert_eq!(short_names(&["alpha", "beta"]), ["alpha", "beta"]);
        assert_eq!(short_names(&["loki-1"]), ["loki-1"]);
        assert_eq!(short_names(&["a-", "a-b"]), ["a-", "b"]);
        assert!(short_names(&[]).is_empty());
    }
}
