//! A saved page: alone, with the head that `curl -i` shows, with the request before it, or as a terminal shows it.

use memchr::{memchr, memchr_iter};
use serde::de::IgnoredAny;
use serde_json::Deserializer;

use crate::base::time::WallTime;

/// What was saved or pasted one after the other: heads as `curl -i` prints them, JSON documents, metrics, and whatever has a
/// heading with a name.
pub fn each(text: &str) -> impl Iterator<Item = &str> {
    let (mut start, mut heading) = (0, 0);
    std::iter::from_fn(move || {
        if text[start..].trim_start().is_empty() {
            return None;
        }
        // Looked for once: between two headings there may be thousands of documents.
        if heading <= start || text[start..heading].trim_start().is_empty() {
            heading = next_heading(text, start);
        }
        let end = end_of_document(&text[start..heading]).map_or(heading, |end| start + end);
        let one = &text[start..end];
        start = end;
        Some(one)
    })
}

/// Where the next page has a heading of its own, or the text ends.
fn next_heading(text: &str, start: usize) -> usize {
    let is_heading = |at: &usize| {
        let (before, rest) = (&text[start..*at], &text[*at..]);
        // A response that belongs to a request before it has none.
        let is_response = || !before.trim_end().rsplit('\n').next().unwrap_or_default().starts_with('#');
        let is_named = rest.starts_with("==> ") || rest.starts_with("### request");
        (is_named || rest.starts_with("HTTP/") && is_response()) && !before.trim_start().is_empty()
    };
    let lines = memchr_iter(b'\n', &text.as_bytes()[start..]).map(|at| start + at + 1);
    lines.into_iter().find(is_heading).unwrap_or(text.len())
}

/// Where a JSON document ends that another page follows.
fn end_of_document(text: &str) -> Option<usize> {
    let mut from = 0;
    loop {
        let start = from + memchr(b'{', &text.as_bytes()[from..])?;
        let mut documents = Deserializer::from_str(&text[start..]).into_iter::<IgnoredAny>();
        documents.next()?.ok()?;
        from = start + documents.byte_offset();
        let rest = text[from..].trim_start();
        if ["{", "# HELP ", "HTTP/"].iter().any(|begin| rest.starts_with(begin)) || named(rest).is_some() {
            return Some(text.len() - rest.len());
        }
    }
}

/// A saved response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Saved<'t> {
    /// Whose it is, by a heading such as `head` and `tail` print: `==> loki-1 <==`.
    pub name: Option<&'t str>,
    /// `GET /ring HTTP/1.1`, if the request was saved.
    pub request: Option<&'t str>,
    /// Whom the request was sent to.
    pub host: Option<&'t str>,
    /// `HTTP/1.1 200 OK`, if there is a head; or the error of kubectl that is there instead.
    pub status: Option<&'t str>,
    /// The page itself.
    pub body: &'t str,
    head: &'t str,
}

impl<'t> Saved<'t> {
    /// Takes a text apart, without byte order mark and surrounding white space.
    pub fn read(text: &'t str) -> Self {
        let text = text.trim_start_matches('\u{feff}').trim();
        let (name, text) = named(text).map_or((None, text), |(name, rest)| (Some(name), rest.trim()));
        let alone = || {
            let status = text.lines().next().filter(|line| line.starts_with(KUBECTL_FAILS));
            Self { name, request: None, host: None, status, body: without_prompt(text), head: "" }
        };
        let at = match text.starts_with("HTTP/") {
            true => 0,
            false if text.starts_with('#') => match text.find("\nHTTP/") {
                Some(at) => at + 1,
                None => return alone(),
            },
            false => return alone(),
        };
        let (before, response) = text.split_at(at);
        let parts = response.split_once("\n\n").or_else(|| response.split_once("\r\n\r\n"));
        let (head, body) = parts.unwrap_or((response, ""));
        let lines = || before.lines().map(str::trim);
        Self {
            name,
            request: lines().find(|line| line.starts_with("GET ")),
            host: lines().find_map(|line| line.strip_prefix("Host: ")),
            status: head.lines().next().map(str::trim),
            body: body.trim(),
            head,
        }
    }

    /// The clock of the server, if the head has it.
    pub fn date(&self) -> Option<WallTime> {
        self.head.lines().find_map(|line| WallTime::parse_http(line.strip_prefix("Date: ")?.trim()))
    }

    /// Whether the process answered with a page.
    pub fn is_ok(&self) -> bool {
        self.status.is_none_or(|status| status.split_whitespace().nth(1) == Some("200"))
    }
}

/// A name on a line of its own, and what stands below it. People write `== loki-1 ==` or only `loki-1` before a page.
fn named(text: &str) -> Option<(&str, &str)> {
    let (line, rest) = text.split_once('\n').unwrap_or((text, ""));
    let name = line.trim_matches(|c: char| c.is_whitespace() || "=#<>-*:".contains(c));
    let is_name = name.contains(char::is_alphanumeric)
        && !name.contains(|c: char| c.is_whitespace() || "{}\"<>$`".contains(c))
        && name != "ready";
    let below = rest.trim_start();
    let is_heading = line.starts_with("==> ") || below.starts_with('{') || below.starts_with(KUBECTL_FAILS);
    (is_name && is_heading).then_some((name, rest))
}

/// How an error begins that the API server of Kubernetes has.
pub const KUBECTL_FAILS: &str = "Error from server";

/// A page without the command before it and the next prompt after it, as they are copied from a terminal.
fn without_prompt(text: &str) -> &str {
    if text.ends_with('}') && text.starts_with('{') {
        return text;
    }
    let start = if text.starts_with('{') { Some(0) } else { text.find("\n{").map(|at| at + 1) };
    let Some(page) = start.map(|start| &text[start..]) else { return text };
    let mut documents = Deserializer::from_str(page).into_iter::<IgnoredAny>();
    match documents.next() {
        Some(Ok(_)) if !page[documents.byte_offset()..].trim().contains('\n') => {
            &page[..documents.byte_offset()]
        }
        Some(Err(error)) if error.is_eof() => page,
        _ => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_after_each_other_are_taken_apart() {
        let count = |text: &str| each(text).count();
        let asked = "### request\nGET /ring HTTP/1.1\n### response\nHTTP/1.1 200 OK\n\n{\"a\":{}}\n";
        assert_eq!(count(asked), 1);
        assert_eq!(count(&asked.repeat(3)), 3);
        let curl = "HTTP/1.1 200 OK\r\nDate: x\r\n\r\n{\"a\":{\"b\":1}}";
        let ready = "HTTP/1.1 503 Service Unavailable\r\n\r\nIngester not ready: x\n";
        assert_eq!(Vec::from_iter(each(&format!("{curl}{ready}{curl}"))), [curl, ready, curl]);
        assert_eq!(
            Vec::from_iter(each("{\"a\":[{},{}]}\n{\"b\":1}# HELP x\nx{a=\"b\"} 1\n# HELP y\n")).len(),
            3
        );
        assert_eq!(count("common:\n  ring: {}\n"), 1);
        assert_eq!(count("{\"id\": \"a}{b\"}"), 1, "a brace in a name ends nothing");
        assert_eq!(count("$ curl x\n==> a <==\n{\"a\":1}\n\n==> b <==\n{\"a\":1}\n"), 3);
        assert_eq!(count(" \n"), 0);
        assert_eq!(Saved::read("```json\n{\"a\":1}\n```").name, None, "a fence is no name");
    }

    #[test]
    fn a_page_is_found_behind_whatever_was_saved_with_it() {
        let full = "### request\nGET /ring HTTP/1.1\nHost: a:3100\n### response\nHTTP/1.1 200 OK\nDate: x\n\n{\"a\":1}\n";
        let saved = Saved::read(full);
        assert_eq!((saved.host, saved.body, saved.is_ok()), (Some("a:3100"), "{\"a\":1}", true));
        assert_eq!(saved.date(), None);
        let dated = Saved::read("HTTP/1.1 200 OK\r\nDate: Tue, 01 Dec 2026 15:56:59 GMT\r\n\r\n{}");
        assert_eq!(dated.date().map(WallTime::unix_secs), Some(1_796_140_619));
        assert_eq!(Saved::read("\u{feff} {} ").body, "{}");
        let shown = Saved::read("$ curl -s x/ring\n{\"a\":\n1}me@host:~$ ");
        assert_eq!((shown.name, shown.body), (None, "{\"a\":\n1}"), "a terminal shows more than the page");
        let named = Saved::read("==> loki-1 <==\n{\"a\":1}\nme@host:~$ ");
        assert_eq!((named.name, named.body, named.is_ok()), (Some("loki-1"), "{\"a\":1}", true));
        for heading in ["== loki-1 ==", "# loki-1", "loki-1:", "--- loki-1"] {
            let pages = format!("{heading}\n{{\"a\":1}}{heading}\n{{\"a\":2}}\n");
            let names = Vec::from_iter(each(&pages).map(|page| Saved::read(page).name));
            assert_eq!(names, [Some("loki-1"); 2], "{heading}");
        }
        let failed =
            Saved::read("==> loki-1 <==\nError from server (NotFound): pods \"loki-1\" not found\n$");
        assert_eq!(
            (failed.name, failed.status, failed.is_ok()),
            (Some("loki-1"), Some("Error from server (NotFound): pods \"loki-1\" not found"), false)
        );
        let refused = Saved::read("HTTP/1.1 502 Bad Gateway\r\nA: b\r\n\r\nno healthy upstream");
        assert_eq!((refused.is_ok(), refused.body), (false, "no healthy upstream"));
        assert_eq!(Saved::read("# HELP x\nx 1").body, "# HELP x\nx 1");
    }
}
