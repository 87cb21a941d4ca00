//! Splits a command into words. Unlike a library's, this keeps `$(…)` and `{{ … }}` whole, and expands nothing.

/// The words of the command with which `text` begins, and its length in bytes.
pub(crate) fn split_command(text: &str) -> (Vec<String>, usize) {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    let mut depth = 0_usize;
    let mut end = text.len();

    for (offset, c) in text.char_indices() {
        let is_bare = quote.is_none() && depth == 0;
        match c {
            '(' | '{' if quote != Some('\'') && (depth > 0 || quote.is_none() || word.ends_with('$')) => {
                depth += 1;
                word.push(c);
            }
            ')' | '}' if depth > 0 => {
                depth -= 1;
                word.push(c);
            }
            _ if depth == 0 && quote == Some(c) => quote = None,
            '"' | '\'' if is_bare && text[offset + 1..].contains(c) => quote = Some(c),
            // A lone quote closes a text around the whole command.
            ';' | '&' | '|' | '>' | ')' | '"' | '\'' | '#' if is_bare && (c != '#' || word.is_empty()) => {
                end = offset;
                if c == '>' && word == "2" {
                    word.clear();
                    end -= 1;
                }
                break;
            }
            ' ' | '\t' if is_bare => words.push(std::mem::take(&mut word)),
            _ => word.push(c),
        }
    }

    words.push(word);
    words.retain(|word| !word.is_empty());
    (words, end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_and_substitutions_stay_in_their_word_and_an_operator_ends_the_command() {
        let text = r#"helm --set a="b; c" --set d=$(cat "e" | tr f) -n ${{ env.NS }} 2>&1 && other"#;

        let (words, end) = split_command(text);

        assert_eq!(
            words,
            ["helm", "--set", "a=b; c", "--set", r#"d=$(cat "e" | tr f)"#, "-n", "${{ env.NS }}"]
        );
        assert_eq!(&text[end..], "2>&1 && other");
    }
}
