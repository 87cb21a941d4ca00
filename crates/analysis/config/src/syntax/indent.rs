//! Explains YAML indentation errors: finds the offending line, and the indentations that would be valid.

use super::error::ConfigError;

/// A line, split into its indentation and its trimmed text.
pub(crate) struct IndentedLine<'a> {
    number: usize,
    pub(crate) spaces: usize,
    pub(crate) text: &'a str,
}

/// The lines that are neither blank nor comments.
pub(crate) fn content_lines(text: &str) -> impl Iterator<Item = IndentedLine<'_>> {
    let numbered = text.lines().enumerate().map(|(index, line)| {
        let text = line.trim_start_matches(' ');
        IndentedLine { number: index + 1, spaces: line.len() - text.len(), text: text.trim_end() }
    });
    numbered.filter(|line| !line.text.is_empty() && !line.text.starts_with('#'))
}

/// Finds the first wrongly indented line, up to the line after `error_line`.
pub(crate) fn find_indent_error(text: &str, error_line: usize) -> Option<ConfigError> {
    // The columns of the open mappings, and whether the last key still expects its value.
    let mut open_columns: Vec<usize> = Vec::new();
    let mut expects_value = true;
    let mut block_scalar_column = None;
    for IndentedLine { number, spaces, text } in
        content_lines(text).take_while(|line| line.number <= error_line + 1)
    {
        if block_scalar_column.is_some_and(|column| spaces > column) {
            continue;
        }
        block_scalar_column = None;
        if text.starts_with("---") || text.starts_with("...") {
            open_columns.clear();
            continue;
        }
        let current_column = open_columns.last().copied();
        match current_column {
            Some(current_column) if spaces > current_column && !expects_value => {
                return Some(ConfigError::Indent {
                    line: number,
                    found: spaces,
                    wanted: vec![current_column],
                });
            }
            Some(current_column) if spaces < current_column => {
                let next_deeper_column = open_columns.iter().copied().find(|column| *column > spaces);
                open_columns.retain(|column| *column <= spaces);
                if open_columns.last() != Some(&spaces) {
                    let wanted = open_columns.last().copied().into_iter().chain(next_deeper_column).collect();
                    return Some(ConfigError::Indent { line: number, found: spaces, wanted });
                }
            }
            _ if current_column != Some(spaces) => open_columns.push(spaces),
            _ => {}
        }
        let after_dashes = text.trim_start_matches(['-', ' ']);
        if after_dashes.len() < text.len() && text.starts_with("- ") {
            open_columns.push(spaces + text.len() - after_dashes.len());
        }
        let content = after_dashes.split(" #").next().unwrap_or(after_dashes).trim_end();
        // Values in brackets or quotes may continue in any column.
        expects_value = content.ends_with(':')
            || content.ends_with(['[', '{', ',', '\\'])
            || !content.contains(':')
            || content == "-";
        if content.ends_with(['|', '>']) || content.ends_with("|-") || content.ends_with(">-") {
            block_scalar_column = Some(spaces);
        }
    }
    None
}

/// Looks for a key without a colon in the last content line before `error_line`, where the parser failed.
/// Returns that line's number.
pub(crate) fn find_missing_colon(text: &str, error_line: usize) -> Option<usize> {
    let above = content_lines(text).take_while(|above| above.number < error_line).last()?;
    let is_key = |word: &str| word.contains('_') && word.bytes().all(|b| b.is_ascii_lowercase() || b == b'_');
    let first_word = above.text.split_whitespace().next()?;
    (!above.text.contains(':') && is_key(first_word)).then_some(above.number)
}

/// Guesses the right indentation for a line: that of the line above, plus two if that line opens a section.
pub(crate) fn expected_indent(text: &str, line: usize) -> usize {
    let above = content_lines(text).take_while(|above| above.number < line).last();
    above.map_or(0, |above| above.spaces + if above.text.ends_with(':') { 2 } else { 0 })
}

/// Restores the first line's indentation to that of its siblings. The indentation is lost when a mouse
/// selection starts at the first letter. Returns the repaired text, that line's number and its new indentation.
pub(crate) fn reindent_first_line(text: &str) -> Option<(String, usize, usize)> {
    let first = content_lines(text).next()?;
    let second = content_lines(text).nth(1)?;
    let min_indent = content_lines(text).skip(1).map(|line| line.spaces).min()?;
    // If the first line opens a section and the least indented line follows it directly, that line is its
    // child, so nothing needs repair.
    let is_section = first.text.ends_with(':');
    if min_indent == first.spaces || is_section && second.spaces == min_indent {
        return None;
    }
    let start = text.split_inclusive('\n').take(first.number - 1).map(str::len).sum();
    let repaired = [&text[..start], &" ".repeat(min_indent), &text[start + first.spaces..]].concat();
    Some((repaired, first.number, min_indent))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_between_two_levels_is_reported_with_both() {
        let text = "common:\n  ring:\n    kvstore:\n      store: memberlist\n   heartbeat_period: 5s\n";
        let error = find_indent_error(text, 5).unwrap();
        assert_eq!(error, ConfigError::Indent { line: 5, found: 3, wanted: vec![2, 4] });
        assert_eq!(find_indent_error(&text.replace("   heartbeat", "    heartbeat"), 5), None);
    }

    #[test]
    fn a_line_indented_below_a_value_is_reported() {
        let error =
            find_indent_error("common:\n  path_prefix: /loki\n    replication_factor: 1\n", 3).unwrap();
        assert_eq!(error, ConfigError::Indent { line: 3, found: 4, wanted: vec![2] });
        let valid = "a: |\n    x: 1\n  y\nb:\n- c: 1\n  d: 2\n- e\nf: [1,\n     2]\n";
        assert_eq!(find_indent_error(valid, 9), None);
    }

    #[test]
    fn missing_colon_is_found_above_the_error_line() {
        assert_eq!(find_missing_colon("common:\n  path_prefix /loki\n  replication_factor: 1\n", 3), Some(2));
        assert_eq!(find_missing_colon("common:\n  path_prefix: /loki\n  replication_factor: 1\n", 3), None);
    }

    #[test]
    fn first_line_is_reindented_to_match_its_siblings() {
        let (text, line, spaces) = reindent_first_line("common:\n      ring: {}\n    memberlist:\n").unwrap();
        assert_eq!(text, "    common:\n      ring: {}\n    memberlist:\n");
        assert_eq!((line, spaces), (1, 4));
        assert_eq!(reindent_first_line("a:\n  b: 1\nc: 2\n"), None);
    }
}
