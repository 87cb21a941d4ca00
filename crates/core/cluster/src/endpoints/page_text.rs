//! Extracts tables, tokens and times from a process's status pages, saved as HTML or copied from a browser as
//! text.

use std::borrow::Cow;
use std::collections::BTreeMap;

use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::go::json::parse_go_time;
use ringside_engine::base::time::WallTime;

/// A table row, keyed by column header.
pub(crate) type TableRow<'t> = BTreeMap<&'t str, &'t str>;

/// The text of a page as a browser would copy it, with tabs between cells, and each row and paragraph on its
/// own line. Input that isn't HTML is returned unchanged.
pub(crate) fn rendered_text(page: &str) -> Cow<'_, str> {
    if page.starts_with('<') { html_to_text(page).into() } else { page.into() }
}

/// The rows of the table whose first column is `first_header`, and the text after the table.
pub(crate) fn parse_table<'t>(text: &'t str, first_header: &str) -> Option<(Vec<TableRow<'t>>, &'t str)> {
    let (headers, mut rest) = find_header_line(text, first_header)?;
    let headers: Vec<_> = headers.split('\t').map(str::trim).collect();
    let mut rows = Vec::new();
    while let Some((row, after)) = rest.split_once('\n').or((!rest.is_empty()).then_some((rest, "")))
        && (row.contains('\t') || row.trim().is_empty())
    {
        if row.contains('\t') {
            rows.push(headers.iter().copied().zip(row.split('\t').map(str::trim)).collect_tree());
        }
        rest = after;
    }
    Some((rows, rest))
}

/// The header line of the table whose first column is `first_header`, and the text below that line.
pub(crate) fn find_header_line<'t>(text: &'t str, first_header: &str) -> Option<(&'t str, &'t str)> {
    let mut line_end = 0;
    text.split_inclusive('\n').find_map(|line| {
        line_end += line.len();
        let is_header = line.strip_prefix(first_header).is_some_and(|rest| rest.starts_with('\t'));
        is_header.then(|| (line, &text[line_end..]))
    })
}

/// Parses the token lists below a table. Each list is keyed by the name in its heading, such as
/// `Instance: loki-1`; `heading_prefixes` are the texts before the name.
pub(crate) fn parse_tokens<'t>(text: &'t str, heading_prefixes: &[&str]) -> BTreeMap<&'t str, Vec<u32>> {
    let mut tokens_by_name = BTreeMap::<&str, Vec<u32>>::new();
    let mut current_tokens = None;
    for line in text.lines().map(str::trim) {
        match heading_prefixes.iter().find_map(|prefix| line.strip_prefix(prefix)) {
            Some(name) => current_tokens = Some(tokens_by_name.entry(name).or_default()),
            None => {
                let numbers = line.split_whitespace().map_while(|word| word.parse::<u32>().ok());
                current_tokens.iter_mut().for_each(|tokens| tokens.extend(numbers.clone()));
            }
        }
    }
    tokens_by_name
}

/// Parses the `Current time:` line, which has the process's clock at the time of the response.
pub(crate) fn parse_current_time(text: &str) -> Option<WallTime> {
    text.lines().find_map(|line| parse_go_time(line.trim().strip_prefix("Current time: ")?))
}

fn html_to_text(html: &str) -> String {
    let mut text = String::with_capacity(html.len() / 2);
    for part in html.split('<').skip(1) {
        let (tag, content) = part.split_once('>').unwrap_or((part, ""));
        match tag.split([' ', '/']).next().unwrap_or_default() {
            "" if tag.ends_with("td") || tag.ends_with("th") => text.push('\t'),
            "tr" | "h1" | "h2" | "p" | "br" | "table" | "form" => text.push('\n'),
            _ => {}
        }
        for (index, word) in content.split_whitespace().enumerate() {
            text.push_str(if index > 0 { " " } else { "" });
            push_unescaped(&mut text, word);
        }
    }
    text
}

/// Appends `word`, decoding the HTML entities that Go writes, such as `&#43;` or `&lt;`.
fn push_unescaped(text: &mut String, word: &str) {
    let mut parts = word.split('&');
    text.push_str(parts.next().unwrap_or_default());
    for part in parts {
        let (entity, rest) = part.split_once(';').unwrap_or(("", part));
        let decoded = match entity {
            "amp" => Some('&'),
            "lt" => Some('<'),
            "gt" => Some('>'),
            _ => entity.strip_prefix('#').and_then(|code| char::from_u32(code.parse().ok()?)),
        };
        match decoded {
            Some(c) => text.extend([c]),
            None => text.extend(["&", entity, if entity.is_empty() { "" } else { ";" }]),
        }
        text.push_str(rest);
    }
}
