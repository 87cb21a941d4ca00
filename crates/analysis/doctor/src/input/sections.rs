//! Takes rings, pod lists and configurations out of the text around them: a ticket with code fences, a quoted
//! mail, or a log that was pasted with them. Each parser then gets only its own kind.

use ringside_cluster::endpoints::response::KUBECTL_ERROR_PREFIX;
use ringside_cluster::pod_list;
use ringside_config as config;

use super::archive;
use super::kind::{DETECTION_BYTES, has_config_section, is_log_line};
use crate::logs::catalogue::Catalogue;

/// A text with more sections is a log with stack traces, and not something that a person put together.
const MAX_SECTIONS: usize = 200;
const PAGE_MARKERS: [&str; 4] = ["\"shards\"", "\"SortedMembers\"", "Instance ID", "Error from server ("];

#[derive(Clone, Copy, PartialEq)]
enum LineKind {
    Fence,
    Log,
    Quoted,
    Plain,
}

impl LineKind {
    fn of(line: &str) -> Self {
        if ["```", "~~~"].iter().any(|fence| line.trim_start_matches([' ', '>']).starts_with(fence)) {
            Self::Fence
        // An indented line may be a value, such as a container's last words in a pod's description.
        } else if is_log_line(line) && !line.starts_with("  ") {
            Self::Log
        } else if line.starts_with('>') {
            Self::Quoted
        } else {
            Self::Plain
        }
    }
}

/// The parts of a whole file, each of one kind. `None` if the file can be read as it is. Configurations and logs
/// keep their line numbers.
pub fn split(bytes: &[u8]) -> Option<Vec<String>> {
    let text = archive::decode_text(bytes, DETECTION_BYTES);
    let text = str::from_utf8(&text).ok().filter(|text| text.len().max(bytes.len()) < DETECTION_BYTES)?;
    // The times before the lines of a log are part of it.
    let unframed = if text.lines().any(is_log_line) { text.into() } else { config::strip_frames(text) };
    let lines: Vec<_> = unframed.split_inclusive('\n').map(|line| (LineKind::of(line), line)).collect();
    let sections = lines.chunk_by(|a, b| a.0 == b.0).flat_map(split_outputs);
    if sections.clone().count() > MAX_SECTIONS {
        return None;
    }
    let (mut configs, mut pages, mut rest) = (Vec::new(), Vec::new(), String::new());
    let mut line_count = 0;
    let mut has_stray_message = false;
    for section in sections {
        let content = if section[0].0 == LineKind::Log { String::new() } else { unindent(section) };
        let blank_lines = "\n".repeat(section.len());
        if let Some(page) = as_page(&content) {
            let is_stray = stray_message_test(&content);
            let own_lines: Vec<_> = section.iter().copied().filter(|(_, line)| !is_stray(line)).collect();
            has_stray_message |= own_lines.len() < section.len();
            pages.push(as_page(&unindent(&own_lines)).unwrap_or(page));
            rest.extend(section.iter().map(|(_, line)| if is_stray(line) { *line } else { "\n" }));
        } else if section.len() < lines.len()
            && has_config_section(&content)
            && config::examine_without_fixes(&content, None).is_ok()
        {
            configs.push("\n".repeat(line_count) + &content);
            rest += &blank_lines;
        } else {
            rest.extend(section.iter().map(|(_, line)| *line));
        }
        line_count += section.len();
    }
    if pages == [text] && !has_stray_message || pages.is_empty() && configs.is_empty() {
        return None;
    }
    let has_log = has_stray_message
        || rest.lines().any(is_log_line)
        || Catalogue::embedded().matcher.find_from(rest.as_bytes(), 0).is_some();
    // A configuration's parser skips prose by itself, and so can write a diff for the user's own text.
    if !has_log && pages.is_empty() {
        return None;
    }
    // A broken configuration is left over, and must not vanish with the prose.
    let rest = (has_log || has_config_section(&rest)).then_some(rest);
    Some(pages.into_iter().chain(configs).chain(rest).collect())
}

#[derive(Clone, Copy, PartialEq)]
enum Output {
    Config,
    Pods,
    Responses,
}

impl Output {
    fn starting_at(line: &str) -> Option<Self> {
        if line.starts_with('{') && !line.starts_with("{{") || line.starts_with(KUBECTL_ERROR_PREFIX) {
            Some(Self::Responses)
        } else if line.starts_with("NAME") && line.contains(" STATUS") {
            Some(Self::Pods)
        } else {
            (has_config_section(line) || line.starts_with("auth_enabled:")).then_some(Self::Config)
        }
    }
}

/// Splits lines where the output of another kind of command begins. Its prompt or heading goes with it.
fn split_outputs<'a, 't>(mut lines: &'a [(LineKind, &'t str)]) -> Vec<&'a [(LineKind, &'t str)]> {
    let mut outputs = Vec::new();
    loop {
        let starts = lines.iter().enumerate();
        let mut starts = starts.filter_map(|(index, (_, line))| Some((index, Output::starting_at(line)?)));
        let first = starts.next();
        let next = starts.find(|(_, output)| first.is_some_and(|first| first.1 != *output));
        let Some((index, _)) = next.filter(|_| outputs.len() <= MAX_SECTIONS) else { break };
        let is_heading = |line: &str| line.starts_with("==> ") || config::is_prompt(line);
        let heading_count = lines[..index].iter().rev().take_while(|(_, line)| is_heading(line)).count();
        let output;
        (output, lines) = lines.split_at((index - heading_count).max(1));
        outputs.push(output);
    }
    outputs.push(lines);
    outputs
}

/// Removes the indent and the quote marks that all lines share.
fn unindent(lines: &[(LineKind, &str)]) -> String {
    let indents =
        lines.iter().filter_map(|(_, line)| line.find(|c: char| c != '>' && !c.is_ascii_whitespace()));
    let indent = indents.min().unwrap_or(0);
    lines.iter().map(|(_, line)| line.get(indent..).filter(|rest| !rest.is_empty()).unwrap_or("\n")).collect()
}

/// Tells the lines that were pasted with a page, such as a client's error or a log line after a `#`, from its own.
fn stray_message_test(page: &str) -> impl Fn(&str) -> bool + use<> {
    // A pod's description quotes the last words of its container, and a failed request has an error as its body.
    let quotes_messages = page.contains("Containers:") || page.contains("kind: Pod");
    let has_failed_requests = page.contains("==> ") || page.contains("\nHTTP/") || page.starts_with("HTTP/");
    move |line| {
        let text = line.trim().trim_start_matches(['#', ' ']);
        if quotes_messages && line.starts_with(' ') || text.starts_with(['"', '<', '|']) {
            return false;
        }
        let is_own = has_failed_requests
            || text.starts_with('{')
            || text.starts_with(KUBECTL_ERROR_PREFIX)
            || ["  ", "\t"].iter().any(|gap| text.contains(gap))
            || text.split(' ').take(2).any(is_ready_count);
        is_log_line(text) || !is_own && Catalogue::embedded().matcher.find_from(text.as_bytes(), 0).is_some()
    }
}

/// Such as `0/1`, in a pod's row or in the scheduler's message.
fn is_ready_count(word: &str) -> bool {
    word.split_once('/')
        .is_some_and(|(ready, all)| ready.parse::<u32>().is_ok() && all.parse::<u32>().is_ok())
}

fn as_page(text: &str) -> Option<String> {
    if text.lines().any(|line| line.trim() == "kind: Pod") && text.contains(" phase: ") {
        return config::yaml_to_json(text);
    }
    let has_marker = PAGE_MARKERS.iter().any(|marker| text.contains(marker));
    (has_marker && super::kind::is_endpoint_response(text.trim_start())
        || pod_list::looks_like_pod_list(text))
    .then(|| text.to_owned())
}
