//! Checks that the project's prose avoids phrases that sound translated. Texts should read like a note from
//! one engineer to another.

use crate::{assert_no_violations, text_files};

/// Groups of banned phrases, each with a suggestion for what to write instead. Case doesn't matter; a phrase
/// that begins or ends with a letter only matches whole words. Hyphens count as part of a word, so hyphenated
/// keys don't match.
const BANNED_PHRASES: [(&[&str], &str); 7] = [
    (
        &["nobody", "somebody", "everybody", "anybody", "whoever"],
        "name the thing: they are for people, not pods",
    ),
    (&["for dead"], "shows as, is marked as"),
    (&[", too,", ", too.", ", too:", ", too;", ", too\"", ", too<"], "also, before the verb"),
    (
        &["mends itself", "mend itself", "mends the cause", "mend the cause", "mends it", "mend it"],
        "recovers, fix",
    ),
    (&["how it stands", "how they stand", "how things stand"], "whether it is healthy"),
    (&["is no valid", "are no valid", "one no valid", "is no bare", "is no configuration"], "isn't a valid"),
    (&["no of", "one of one", "answers me", "answer me", "reach me"], "1 of 3 isn't responding"),
];

#[test]
fn no_text_contains_a_banned_phrase() {
    let is_checked = |path: &str| {
        let is_in_checked_folder =
            ["src/", "crates/", "docs/", "content/", "public/"].iter().any(|folder| path.starts_with(folder));
        let is_test = path.contains("/tests") || path.ends_with("_tests.rs") || path.contains("/samples/");
        !is_test
            && (is_in_checked_folder || path == "index.html" || path.ends_with(".md") && !path.contains('/'))
    };
    let files = text_files().into_iter().filter(|(path, _)| is_checked(path));
    assert_no_violations(files.flat_map(|(path, text)| find_violations(&path, &text)));
}

#[test]
fn a_phrase_is_found_in_any_case_and_as_whole_words_only() {
    assert_eq!(find_violations("README.md", "fine\nSomebody restarts, too.").len(), 2);
    assert!(find_violations("README.md", "No.\nNobody")[0].starts_with("README.md:2: "));
    assert_eq!(find_violations("README.md", "no offence, for deadlines, too many"), [""; 0]);
}

fn find_violations(path: &str, text: &str) -> Vec<String> {
    let mut violations = Vec::new();
    for (index, line) in text.lines().enumerate() {
        let lowercase_line = line.to_lowercase();
        for (phrases, suggestion) in &BANNED_PHRASES {
            for phrase in
                phrases.iter().filter(|phrase| contains_phrase(&lowercase_line, &phrase.to_lowercase()))
            {
                violations.push(format!(
                    "{path}:{}: \"{phrase}\" ({suggestion}): {}",
                    index + 1,
                    line.trim()
                ));
            }
        }
    }
    violations
}

/// Whether `text` contains `phrase`, other than as part of a longer word.
fn contains_phrase(text: &str, phrase: &str) -> bool {
    text.match_indices(phrase).any(|(offset, _)| {
        let is_word_char = |c: char| c.is_alphanumeric() || c == '-';
        let continues_word = |a: Option<char>, b: Option<char>| {
            a.zip(b).is_some_and(|(a, b)| is_word_char(a) && is_word_char(b))
        };
        let (before, after) = (&text[..offset], &text[offset + phrase.len()..]);
        !continues_word(before.chars().next_back(), phrase.chars().next())
            && !continues_word(phrase.chars().next_back(), after.chars().next())
    })
}
