//! Explains errors in the indentation of YAML: which line, and the columns that would fit.

/// A line that begins between the columns of the lines above it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Misplaced {
    /// From 1.
    pub(crate) line: usize,
    pub(crate) spaces: usize,
    /// The columns that would fit.
    pub(crate) wanted: Vec<usize>,
}

/// A line without the parts that don't matter for its indentation.
struct Line<'a> {
    number: usize,
    spaces: usize,
    text: &'a str,
}

fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let numbered = text.lines().enumerate().map(|(index, line)| {
        let text = line.trim_start_matches(' ');
        Line { number: index + 1, spaces: line.len() - text.len(), text: text.trim_end() }
    });
    numbered.filter(|line| !line.text.is_empty() && !line.text.starts_with('#'))
}

/// The first line up to the one after `last` that does not fit those above it.
pub(crate) fn misplaced(text: &str, last: usize) -> Option<Misplaced> {
    // The columns of the mappings that are open, and whether the last key still waits for its value.
    let mut open: Vec<usize> = Vec::new();
    let mut waits = true;
    let mut literal = None;
    for Line { number, spaces, text } in lines(text).take_while(|line| line.number <= last + 1) {
        if literal.is_some_and(|column| spaces > column) {
            continue;
        }
        literal = None;
        if text.starts_with("---") || text.starts_with("...") {
            open.clear();
            continue;
        }
        let top = open.last().copied();
        match top {
            Some(top) if spaces > top && !waits => {
                return Some(Misplaced { line: number, spaces, wanted: vec![top] });
            }
            Some(top) if spaces < top => {
                let next = open.iter().copied().find(|column| *column > spaces);
                open.retain(|column| *column <= spaces);
                if open.last() != Some(&spaces) {
                    let wanted = open.last().copied().into_iter().chain(next).collect();
                    return Some(Misplaced { line: number, spaces, wanted });
                }
            }
            _ if top != Some(spaces) => open.push(spaces),
            _ => {}
        }
        let inner = text.trim_start_matches(['-', ' ']);
        if inner.len() < text.len() && text.starts_with("- ") {
            open.push(spaces + text.len() - inner.len());
        }
        let end = inner.split(" #").next().unwrap_or(inner).trim_end();
        // Values in brackets and quotes may go on in any column.
        waits =
            end.ends_with(':') || end.ends_with(['[', '{', ',', '\\']) || !end.contains(':') || end == "-";
        if end.ends_with(['|', '>']) || end.ends_with("|-") || end.ends_with(">-") {
            literal = Some(spaces);
        }
    }
    None
}

/// The line before one with a mistake, if it has a key without a colon.
pub(crate) fn without_colon(text: &str, line: usize) -> Option<usize> {
    let above = lines(text).take_while(|above| above.number < line).last()?;
    let is_key = |word: &str| word.contains('_') && word.bytes().all(|b| b.is_ascii_lowercase() || b == b'_');
    let first = above.text.split_whitespace().next()?;
    (!above.text.contains(':') && is_key(first)).then_some(above.number)
}

/// The indentation that a line most likely should have: that of the line above, or two more if that is a section.
pub(crate) fn expected(text: &str, line: usize) -> usize {
    let above = lines(text).take_while(|above| above.number < line).last();
    above.map_or(0, |above| above.spaces + if above.text.ends_with(':') { 2 } else { 0 })
}

/// A text in which the first line has the indentation of the others, which gets lost when the mouse starts at its first
/// letter; also its line, what it had and what it has now.
pub(crate) fn straightened(text: &str) -> Option<(String, Misplaced)> {
    let text = text.trim_start_matches('\u{feff}');
    let first = lines(text).next()?;
    let second = lines(text).nth(1)?;
    let least = lines(text).skip(1).map(|line| line.spaces).min()?;
    // Lines below the first one are indented more than the lines beside it.
    let is_section = first.text.ends_with(':');
    if least == first.spaces || is_section && second.spaces == least {
        return None;
    }
    let mut changed = String::with_capacity(text.len() + least);
    for (index, line) in text.split_inclusive('\n').enumerate() {
        match index + 1 == first.number {
            true => {
                changed.push_str(&" ".repeat(least));
                changed.push_str(line.trim_start_matches(' '));
            }
            false => changed.push_str(line),
        }
    }
    Some((changed, Misplaced { line: first.number, spaces: first.spaces, wanted: vec![least] }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_between_two_columns_is_named_with_both() {
        let text = "common:\n  ring:\n    kvstore:\n      store: memberlist\n   heartbeat_period: 5s\n";
        let found = misplaced(text, 5).unwrap();
        assert_eq!((found.line, found.spaces, found.wanted), (5, 3, vec![2, 4]));
        assert_eq!(misplaced(&text.replace("   heartbeat", "    heartbeat"), 5), None);
    }

    #[test]
    fn a_line_below_a_value_is_named() {
        let found = misplaced("common:\n  path_prefix: /loki\n    replication_factor: 1\n", 3).unwrap();
        assert_eq!((found.line, found.spaces, found.wanted), (3, 4, vec![2]));
        let fine = "a: |\n    x: 1\n  y\nb:\n- c: 1\n  d: 2\n- e\nf: [1,\n     2]\n";
        assert_eq!(misplaced(fine, 9), None);
    }

    #[test]
    fn a_key_without_its_colon_is_found_from_the_line_below() {
        assert_eq!(without_colon("common:\n  path_prefix /loki\n  replication_factor: 1\n", 3), Some(2));
        assert_eq!(without_colon("common:\n  path_prefix: /loki\n  replication_factor: 1\n", 3), None);
    }

    #[test]
    fn a_first_line_gets_the_column_of_its_siblings() {
        let (text, found) = straightened("common:\n      ring: {}\n    memberlist:\n").unwrap();
        assert_eq!(text, "    common:\n      ring: {}\n    memberlist:\n");
        assert_eq!((found.spaces, found.wanted), (0, vec![4]));
        assert_eq!(straightened("a:\n  b: 1\nc: 2\n"), None);
    }
}
