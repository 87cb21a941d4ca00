//! Pages of a process as a browser shows them, saved as HTML or copied as text.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::base::time::WallTime;

/// A row of a table, by the heads of its columns.
pub(crate) type Row<'t> = BTreeMap<&'t str, &'t str>;

/// What a browser shows of a page: cells apart, rows and paragraphs on their own.
pub(crate) fn shown(page: &str) -> Cow<'_, str> {
    if page.starts_with('<') { text_of(page).into() } else { page.into() }
}

/// The table whose first column has this head, and the text after it.
pub(crate) fn table<'t>(text: &'t str, head: &str) -> Option<(Vec<Row<'t>>, &'t str)> {
    let (heads, mut rest) = after_heads(text, head)?;
    let heads = Vec::from_iter(heads.split('\t').map(str::trim));
    let mut rows = Vec::new();
    while let Some((row, after)) = rest.split_once('\n').or((!rest.is_empty()).then_some((rest, "")))
        && row.contains('\t')
    {
        rows.push(heads.iter().copied().zip(row.split('\t').map(str::trim)).collect());
        rest = after;
    }
    Some((rows, rest))
}

/// The line with the heads of a table, by its first one, and the text below it.
pub(crate) fn after_heads<'t>(text: &'t str, head: &str) -> Option<(&'t str, &'t str)> {
    let mut start = 0;
    text.split_inclusive('\n').find_map(|line| {
        start += line.len();
        let is_its = line.strip_prefix(head).is_some_and(|rest| rest.starts_with('\t'));
        is_its.then(|| (line, &text[start..]))
    })
}

/// The tokens below a table, by the name in their headings, such as `Instance: loki-1`.
pub(crate) fn tokens<'t>(text: &'t str, headings: &[&str]) -> BTreeMap<&'t str, Vec<u32>> {
    let mut all = BTreeMap::<&str, Vec<u32>>::new();
    let mut own = None;
    for line in text.lines().map(str::trim) {
        match headings.iter().find_map(|heading| line.strip_prefix(heading)) {
            Some(name) => own = Some(all.entry(name).or_default()),
            None => {
                let numbers = line.split_whitespace().map_while(|word| word.parse::<u32>().ok());
                own.iter_mut().for_each(|own| own.extend(numbers.clone()));
            }
        }
    }
    all
}

/// The process's clock when it answered.
pub(crate) fn now(text: &str) -> Option<WallTime> {
    text.lines().find_map(|line| spelled(line.trim().strip_prefix("Current time: ")?))
}

/// A time in Go's format, as in older versions of the page: `2021-03-01 10:00:00.5 +0000 UTC`, or only with the name of the
/// zone. Of names only that of UTC tells the time.
pub(crate) fn spelled(text: &str) -> Option<WallTime> {
    let mut words = text.split_whitespace();
    let (date, time, offset) = (words.next()?, words.next()?, words.next()?);
    let (hours, minutes) = match offset {
        "UTC" | "GMT" => ("+00", "00"),
        offset => offset.split_at_checked(3)?,
    };
    let minutes = if minutes.is_empty() { "00" } else { minutes };
    WallTime::parse_rfc3339(&format!("{date}T{time}{hours}:{minutes}")).ok()
}

fn text_of(html: &str) -> String {
    let mut text = String::with_capacity(html.len() / 2);
    for part in html.split('<').skip(1) {
        let (tag, words) = part.split_once('>').unwrap_or((part, ""));
        match tag.split([' ', '/']).next().unwrap_or_default() {
            "" if tag.ends_with("td") || tag.ends_with("th") => text.push('\t'),
            "tr" | "h1" | "h2" | "p" | "br" | "table" | "form" => text.push('\n'),
            _ => {}
        }
        for (place, word) in words.split_whitespace().enumerate() {
            text.push_str(if place > 0 { " " } else { "" });
            push_plain(&mut text, word);
        }
    }
    text
}

/// Adds a word in which Go has written some characters as `&#43;` or `&lt;`.
fn push_plain(text: &mut String, word: &str) {
    let mut parts = word.split('&');
    text.push_str(parts.next().unwrap_or_default());
    for part in parts {
        let (name, rest) = part.split_once(';').unwrap_or(("", part));
        let known = match name {
            "amp" => Some('&'),
            "lt" => Some('<'),
            "gt" => Some('>'),
            _ => name.strip_prefix('#').and_then(|code| char::from_u32(code.parse().ok()?)),
        };
        match known {
            Some(known) => text.extend([known]),
            None => text.extend(["&", name, if name.is_empty() { "" } else { ";" }]),
        }
        text.push_str(rest);
    }
}
