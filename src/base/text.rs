//! Numbers and names in a readable form.

/// A count in groups of three digits: `512,000`.
pub fn count(number: u64) -> String {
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

/// A number with its noun: `1 node`, `512,000 nodes`.
pub fn plural(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", count(number), ending(number))
}

/// The same with the digits as Loki writes them, to be searched for: `1 node`, `512000 nodes`.
pub fn plain_plural(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", ending(number as u64))
}

const fn ending(number: u64) -> &'static str {
    if number == 1 { "" } else { "s" }
}

/// The verb for a number of things.
pub const fn are(number: usize) -> &'static str {
    if number == 1 { "is" } else { "are" }
}

/// Numbers up to twenty as words, as people say them.
pub fn number(count: usize) -> String {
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

/// With a large first letter, as a sentence begins.
pub fn capital(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or(String::new(), |first| first.to_uppercase().chain(letters).collect())
}

/// The same for our own English words. Other alphabets would add 6 kB of tables to a figure.
pub(crate) fn ascii_capital(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// A number such as `12`, `-0.25`, `.5` or `1e3`. `str::parse` would add 11 kB of tables to a figure, which reads JSON anyway.
pub(crate) fn read_number(text: &str) -> Option<f64> {
    let (sign, digits) =
        text.strip_prefix('-').map_or((1.0, text.strip_prefix('+').unwrap_or(text)), |rest| (-1.0, rest));
    let digits = digits.strip_suffix('.').unwrap_or(digits);
    if !digits.starts_with(|first: char| first.is_ascii_digit() || first == '.') {
        return None;
    }
    // JSON has exactly one digit where others have none, or several zeros.
    let digits = digits.trim_start_matches('0');
    let zero = if digits.starts_with(|first: char| first.is_ascii_digit()) { "" } else { "0" };
    Some(sign * serde_json::from_str::<serde_json::Value>(&format!("{zero}{digits}")).ok()?.as_f64()?)
}

/// Sentences after each other; empty ones leave no gap.
pub fn sentences<'a>(all: impl IntoIterator<Item = &'a str>) -> String {
    Vec::from_iter(all.into_iter().filter(|one| !one.is_empty())).join(" ")
}

/// A text with words in its gaps, such as `{name}`. A gap for which there is no word stays as it is.
pub fn fill(text: &str, word: impl Fn(&str) -> Option<String>) -> String {
    let (mut filled, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, after)) = rest.split_once('{') {
        filled.push_str(before);
        let gap = after.split_once('}').and_then(|(name, behind)| Some((word(name)?, behind)));
        let (word, behind) = gap.unwrap_or_else(|| ("{".to_owned(), after));
        filled.push_str(&word);
        rest = behind;
    }
    filled + rest
}

/// Names as a sentence has them: `a`, `a and b`, `a, b and c`.
pub fn list(names: &[impl AsRef<str>]) -> String {
    match names {
        [] => String::new(),
        [one] => one.as_ref().to_owned(),
        [first @ .., last] => format!("{} and {}", joined(first), last.as_ref()),
    }
}

/// The same for names that may be many; beyond `most` they are counted: `a, b, c and 4 more`.
pub fn short_list(names: &[impl AsRef<str>], most: usize) -> String {
    match names.split_at_checked(most) {
        Some((first, rest)) if !rest.is_empty() => format!("{} and {} more", joined(first), rest.len()),
        _ => list(names),
    }
}

fn joined(names: &[impl AsRef<str>]) -> String {
    Vec::from_iter(names.iter().map(AsRef::as_ref)).join(", ")
}

/// A percentage with a sensible number of digits: `33.4 %`, `0.098 %`.
pub fn percent(value: f64) -> String {
    let digits = match value {
        10.0.. => 1,
        1.0.. => 2,
        0.0005.. => 3,
        _ if value == 0.0 => 0,
        _ => 6,
    };
    format!("{value:.digits$}\u{202f}%")
}

/// A percentage for a sentence, without zeros at its end: `50 %`, `33.3 %`.
pub fn short_percent(value: f64) -> String {
    let text = percent(value);
    let number = text.strip_suffix("\u{202f}%").unwrap_or(&text);
    let number = if number.contains('.') { number.trim_end_matches('0') } else { number };
    format!("{}\u{202f}%", number.trim_end_matches('.'))
}

/// A share with two decimals, for columns: `33.37 %`.
pub fn share(value: f64) -> String {
    format!("{value:.2}\u{202f}%")
}

/// A deviation with its sign, a real minus if it is negative: `+1.5 %`, `−12.0 %`.
pub fn signed_percent(value: f64) -> String {
    let sign = if value < -0.05 { '\u{2212}' } else { '+' };
    format!("{sign}{:.1}\u{202f}%", value.abs())
}

/// Splits a long name in two. The last 16 characters usually tell similar names apart, so only the first part may be
/// truncated. A name of 16 characters or fewer is all second part.
pub fn name_and_tail(name: &str) -> (&str, &str) {
    const TAIL: usize = 16;
    let cut = name.char_indices().rev().nth(TAIL - 1).map_or(0, |(at, _)| at);
    name.split_at(cut)
}

/// At most `most` characters, with an ellipsis for the rest.
pub fn cut(text: &str, most: usize) -> String {
    match text.char_indices().nth(most) {
        Some((at, _)) => format!("{}\u{2026}", &text[..at]),
        None => text.to_owned(),
    }
}

/// A key in hexadecimal, which is easier to compare: `0x1a2b3c4d`.
pub fn hex(key: u32) -> String {
    format!("0x{key:08x}")
}

/// A size in bytes: `5.1 MB`.
pub fn bytes(size: usize) -> String {
    match size {
        0..1_000 => format!("{size}\u{202f}B"),
        1_000..1_000_000 => format!("{:.1}\u{202f}kB", size as f64 / 1e3),
        _ => format!("{:.1}\u{202f}MB", size as f64 / 1e6),
    }
}

/// Names without their common prefix, cut after a hyphen: `ingester-zone-a-0` may become `a-0`. A single name stays
/// whole.
pub fn short_names<'a>(names: &[&'a str]) -> Vec<&'a str> {
    let cut = if names.len() > 1 { common_prefix(names.iter().copied()).len() } else { 0 };
    names.iter().map(|name| name.get(cut..).filter(|rest| !rest.is_empty()).unwrap_or(name)).collect()
}

/// The common start of all names, up to a hyphen. Digits are never part of it: `loki-1` among `loki-10` and
/// `loki-11`.
pub fn common_prefix<'a>(mut names: impl Iterator<Item = &'a str>) -> &'a str {
    let Some(first) = names.next() else { return "" };
    let shared = names.fold(first.len(), |shared, name| {
        first.bytes().zip(name.bytes()).take(shared).take_while(|(a, b)| a == b).count()
    });
    first.get(..shared).and_then(|part| part.rfind('-')).map_or("", |hyphen| &first[..=hyphen])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_read_well() {
        assert_eq!(count(512_000), "512,000");
        assert_eq!(count(0), "0");
        assert_eq!(count(4_294_967_296), "4,294,967,296");
        assert_eq!([0, 1, 2].map(|nodes| plural(nodes, "node")), ["0 nodes", "1 node", "2 nodes"]);
        assert_eq!(
            (plural(1024, "token"), plain_plural(1024, "token")),
            ("1,024 tokens".into(), "1024 tokens".into())
        );
        assert_eq!([0, 1, 2].map(are), ["are", "is", "are"]);
        assert_eq!(percent(33.3333), "33.3\u{202f}%");
        assert_eq!(percent(0.0977), "0.098\u{202f}%");
        assert_eq!(percent(0.0), "0\u{202f}%");
        assert_eq!(
            [50.0, 33.3333, 100.0, 0.0].map(short_percent),
            ["50", "33.3", "100", "0"].map(|text| format!("{text}\u{202f}%"))
        );
        assert_eq!(hex(26), "0x0000001a");
        assert_eq!(share(33.3666), "33.37\u{202f}%");
        assert_eq!(signed_percent(-12.04), "\u{2212}12.0\u{202f}%");
        assert_eq!(signed_percent(-0.01), "+0.0\u{202f}%");
        assert_eq!(bytes(5_123_456), "5.1\u{202f}MB");
    }

    #[test]
    fn words_fill_the_gaps_of_a_text_and_have_none_themselves() {
        let word = |name: &str| (name == "pod").then(|| "{pod}".to_owned());
        assert_eq!(fill("{pod} has ${ZONE} and {", word), "{pod} has ${ZONE} and {");
        assert_eq!(fill("{a {pod}", word), "{a {pod}");
        assert_eq!(fill("{one} {pod}s", |name| Some(name.len().to_string())), "3 3s");
    }

    #[test]
    fn a_long_name_keeps_its_end_and_a_long_text_its_beginning() {
        assert_eq!(name_and_tail("loki-ingester-zone-a-0"), ("loki-i", "ngester-zone-a-0"));
        assert_eq!(name_and_tail("loki-1"), ("", "loki-1"));
        assert_eq!(name_and_tail(&"\u{fc}".repeat(17)), ("\u{fc}", &*"\u{fc}".repeat(16)));
        assert_eq!(cut("\u{fc}\u{fc}\u{fc}", 2), "\u{fc}\u{fc}\u{2026}");
        assert_eq!(cut("noon", 4), "noon");
    }

    #[test]
    fn names_are_listed_as_in_a_sentence_and_counted_when_they_are_many() {
        let names = ["a", "b", "c", "d"];
        assert_eq!([0, 1, 2, 3].map(|count| list(&names[..count])), ["", "a", "a and b", "a, b and c"]);
        assert_eq!(
            [2, 3, 4].map(|most| short_list(&names, most)),
            ["a, b and 2 more", "a, b, c and 1 more", "a, b, c and d"]
        );
        assert_eq!(short_list(&[""; 0], 2), "");
    }

    #[test]
    fn short_names_drop_what_all_share() {
        assert_eq!(short_names(&["ingester-zone-a-0", "ingester-zone-b-12"]), ["a-0", "b-12"]);
        assert_eq!(short_names(&["loki-1", "loki-2"]), ["1", "2"]);
        assert_eq!(short_names(&["alpha", "beta"]), ["alpha", "beta"]);
        assert_eq!(short_names(&["loki-1"]), ["loki-1"]);
        assert_eq!(short_names(&["a-", "a-b"]), ["a-", "b"]);
        assert!(short_names(&[]).is_empty());
    }

    #[test]
    fn numbers_are_read_as_the_standard_library_reads_them() {
        for text in [
            "0", "12", "-0.25", "+3", ".5", "5.", "007", "0.01", "1e3", "1E-2", "", ".", "-", "--1", "1..2",
            " 1", "1s",
        ] {
            assert_eq!(read_number(text), text.parse().ok(), "{text}");
        }
    }
}
