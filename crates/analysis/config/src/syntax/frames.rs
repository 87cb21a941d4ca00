//! Removes what tickets, chats, shells and CI jobs put around a pasted text. All offsets stay the same.

use std::borrow::Cow;

use ringside_engine::base::time::WallTime;

const FENCE: &str = "```";

/// Jira's and HTML's code blocks.
const FENCE_TAGS: [&str; 6] = ["{code", "{noformat}", "<pre", "</pre>", "<code", "</code>"];

/// Turns other kinds of code blocks into Markdown's fences, and blanks out what is neither content nor a fence.
pub fn strip_frames(text: &str) -> Cow<'_, str> {
    let lines = || text.split_inclusive('\n');
    let has_times = lines().all(|line| line.trim().is_empty() || time_len(line) > 0);
    let mut stripped = String::with_capacity(text.len());
    for (line, next) in lines().zip(lines().skip(1).chain([""])) {
        let (content, line_end) = line.split_at(line.trim_end_matches(['\n', '\r']).len());
        let is_tag = FENCE_TAGS.iter().any(|tag| content.starts_with(tag))
            && content.trim_end().ends_with(['}', '>'])
            && !content.contains([',', '[']);
        stripped += &if has_times {
            " ".repeat(time_len(content)) + &content[time_len(content)..]
        } else if is_tag {
            FENCE.to_owned() + &" ".repeat(content.len() - FENCE.len())
        } else if next.starts_with(['❯', '╰']) && !content.contains([':', '{', '}']) {
            // The first line of a prompt that has two.
            " ".repeat(content.len())
        } else {
            without_inline_fences(content)
        };
        stripped += line_end;
    }
    if stripped == text { text.into() } else { stripped.into() }
}

/// Slack puts its fences on the first and the last line of the content.
fn without_inline_fences(line: &str) -> String {
    let is_content = |text: &str| {
        text.ends_with(':') || text.contains(": ") || text.starts_with("{\"") || text.starts_with("NAME ")
    };
    let line = match line.split_once(FENCE) {
        Some((before, first)) if is_content(first) && !before.contains('#') => {
            format!("{}\n{first}", " ".repeat(before.len() + FENCE.len() - 1))
        }
        _ => line.to_owned(),
    };
    match line.strip_suffix(FENCE) {
        Some(last)
            if last.contains(char::is_alphanumeric) && !last.contains(FENCE) && !last.ends_with(' ') =>
        {
            last.to_owned() + &" ".repeat(FENCE.len())
        }
        _ => line,
    }
}

/// The length of the time with which a CI job begins each line of its output; 0 if there is none.
fn time_len(line: &str) -> usize {
    let word = line.split_whitespace().next().filter(|word| line.starts_with(word));
    word.filter(|word| WallTime::parse_rfc3339(word).is_ok()).map_or(0, str::len)
}
