//! Parses a saved HTTP response. The text may be the body alone, include the headers (as from `curl -i`) or
//! the request, or be copied from a terminal along with the shell prompt.

use memchr::{memchr, memchr_iter};
use ringside_engine::base::time::WallTime;
use serde::de::IgnoredAny;
use serde_json::Deserializer;

use crate::platform::is_valid_pod_name;

/// Splits a text into the responses that were saved or pasted one after the other: `curl -i` output, JSON
/// documents, metrics, and sections under a heading such as `==> loki-1 <==`.
pub fn split_responses(text: &str) -> impl Iterator<Item = &str> {
    let (mut start, mut heading_offset) = (0, 0);
    std::iter::from_fn(move || {
        if text[start..].trim_start().is_empty() {
            return None;
        }
        // The next heading's offset is cached, because there may be thousands of documents between two
        // headings.
        if heading_offset <= start || text[start..heading_offset].trim_start().is_empty() {
            heading_offset = next_heading_offset(text, start);
        }
        let end =
            next_response_offset(&text[start..heading_offset]).map_or(heading_offset, |end| start + end);
        let response = &text[start..end];
        start = end;
        Some(response)
    })
}

/// The offset of the next line after `start` that begins a response (`==> `, `### request` or an HTTP status
/// line), or the length of the text if there is none.
fn next_heading_offset(text: &str, start: usize) -> usize {
    let is_heading = |offset: &usize| {
        let (before, rest) = (&text[start..*offset], &text[*offset..]);
        // A status line directly after a `### response` marker belongs to the request above, and isn't a
        // heading.
        let starts_own_response =
            || !before.trim_end().rsplit('\n').next().unwrap_or_default().starts_with('#');
        let has_marker = rest.starts_with("==> ") || rest.starts_with("### request");
        (has_marker || rest.starts_with("HTTP/") && starts_own_response()) && !before.trim_start().is_empty()
    };
    let line_starts = memchr_iter(b'\n', &text.as_bytes()[start..]).map(|offset| start + offset + 1);
    line_starts.into_iter().find(is_heading).unwrap_or(text.len())
}

/// The offset at which the next response starts after a JSON document; `None` if no other response follows.
fn next_response_offset(text: &str) -> Option<usize> {
    let mut offset = 0;
    loop {
        let start = offset + memchr(b'{', &text.as_bytes()[offset..])?;
        let mut documents = Deserializer::from_str(&text[start..]).into_iter::<IgnoredAny>();
        documents.next()?.ok()?;
        offset = start + documents.byte_offset();
        let rest = text[offset..].trim_start();
        if ["{", "# HELP ", "HTTP/"].iter().any(|prefix| rest.starts_with(prefix))
            || split_heading(rest).is_some()
        {
            return Some(text.len() - rest.len());
        }
    }
}

/// A saved HTTP response, split into its parts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SavedResponse<'t> {
    /// The name of the source, from a heading like those that the `head` and `tail` commands print:
    /// `==> loki-1 <==`.
    pub name: Option<&'t str>,
    /// `GET /ring HTTP/1.1`, if the request was saved.
    pub request: Option<&'t str>,
    /// The request's `Host` header.
    pub host: Option<&'t str>,
    /// The status line, such as `HTTP/1.1 200 OK`, if the headers were saved; or in its place kubectl's error
    /// message, or a line that begins with [`NO_RESPONSE_PREFIX`].
    pub status: Option<&'t str>,
    pub body: &'t str,
    headers: &'t str,
}

impl<'t> SavedResponse<'t> {
    /// Splits `text` into its parts, ignoring a byte order mark and surrounding white space.
    pub fn parse(text: &'t str) -> Self {
        let text = text.trim();
        let (name, text) = split_heading(text).map_or((None, text), |(name, rest)| (Some(name), rest.trim()));
        let offset = if text.starts_with('#') {
            let line_end = text.find("\nHTTP/").or_else(|| text.find(&format!("\n{NO_RESPONSE_PREFIX}")));
            line_end.map(|offset| offset + 1)
        } else {
            text.starts_with("HTTP/").then_some(0)
        };
        let Some(offset) = offset else {
            let status = text.lines().next().filter(|line| line.starts_with(KUBECTL_ERROR_PREFIX));
            return Self { name, request: None, host: None, status, body: strip_prompt(text), headers: "" };
        };
        let (before, response) = text.split_at(offset);
        let parts = response.split_once("\n\n").or_else(|| response.split_once("\r\n\r\n"));
        let (headers, body) = parts.unwrap_or((response, ""));
        let lines = || before.lines().map(str::trim);
        Self {
            name,
            request: lines().find(|line| line.starts_with("GET ")),
            host: lines().find_map(|line| line.strip_prefix("Host: ")),
            status: headers.lines().next().map(str::trim),
            body: body.trim(),
            headers,
        }
    }

    /// The server's clock, from the `Date` header.
    pub fn date(&self) -> Option<WallTime> {
        self.headers.lines().find_map(|line| WallTime::parse_http_date(line.strip_prefix("Date: ")?.trim()))
    }

    /// Whether the status is 200, or there is no status line.
    pub fn is_ok(&self) -> bool {
        self.status.is_none_or(|status| status.split_whitespace().nth(1) == Some("200"))
    }
}

/// Splits off the first line if it is a heading that names the source, and returns the name and the remaining
/// text. Users often write `== loki-1 ==` or just `loki-1` before a pasted response.
fn split_heading(text: &str) -> Option<(&str, &str)> {
    let (line, rest) = text.split_once('\n').unwrap_or((text, ""));
    let name = line.trim_matches(|c: char| c.is_whitespace() || "=#<>-*:".contains(c));
    let is_name = name.contains(char::is_alphanumeric)
        && !name.contains(|c: char| c.is_whitespace() || "{}\"<>$`".contains(c))
        && name != "ready";
    let below = rest.trim_start();
    let is_heading =
        line.starts_with("==> ") || below.starts_with('{') || below.starts_with(KUBECTL_ERROR_PREFIX);
    (is_name && is_heading).then_some((name, rest))
}

/// The pod in `kubectl get --raw …/pods/POD:3100/proxy/…`, if that command was copied above its output.
pub fn pod_in_command(text: &str) -> Option<&str> {
    const MAX_COMMAND_LINES: usize = 3;

    let line = text.trim_start().lines().take(MAX_COMMAND_LINES).find(|line| line.contains("/proxy/"))?;
    let (_, path) = line.split_once("/pods/")?;
    path.split([':', '/']).next().filter(|pod| is_valid_pod_name(pod) && *pod != "POD")
}

/// The prefix of kubectl's message when the Kubernetes API server returns an error.
pub const KUBECTL_ERROR_PREFIX: &str = "Error from server";

/// In a saved exchange, begins the line that says why a request got no response.
pub const NO_RESPONSE_PREFIX: &str = "### failed: ";

/// Removes the command before a JSON response and the shell prompt after it, as copied from a terminal.
fn strip_prompt(text: &str) -> &str {
    if text.ends_with('}') && text.starts_with('{') {
        return text;
    }
    let start = if text.starts_with('{') { Some(0) } else { text.find("\n{").map(|offset| offset + 1) };
    let Some(json_text) = start.map(|start| &text[start..]) else { return text };
    let mut documents = Deserializer::from_str(json_text).into_iter::<IgnoredAny>();
    match documents.next() {
        Some(Ok(_)) if !json_text[documents.byte_offset()..].trim().contains('\n') => {
            &json_text[..documents.byte_offset()]
        }
        Some(Err(error)) if error.is_eof() => json_text,
        _ => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn concatenated_responses_are_split() {
        let count = |text: &str| split_responses(text).count();
        let with_request = "### request\nGET /ring HTTP/1.1\n### response\nHTTP/1.1 200 OK\n\n{\"a\":{}}\n";
        assert_eq!(count(with_request), 1);
        assert_eq!(count(&with_request.repeat(3)), 3);
        let curl = "HTTP/1.1 200 OK\r\nDate: x\r\n\r\n{\"a\":{\"b\":1}}";
        let not_ready = "HTTP/1.1 503 Service Unavailable\r\n\r\nIngester not ready: x\n";
        assert_eq!(
            split_responses(&format!("{curl}{not_ready}{curl}")).collect::<Vec<_>>(),
            [curl, not_ready, curl]
        );
        assert_eq!(
            split_responses("{\"a\":[{},{}]}\n{\"b\":1}# HELP x\nx{a=\"b\"} 1\n# HELP y\n")
                .collect::<Vec<_>>()
                .len(),
            3
        );
        assert_eq!(count("common:\n  ring: {}\n"), 1);
        assert_eq!(count("{\"id\": \"a}{b\"}"), 1, "a brace in a name ends nothing");
        assert_eq!(count("$ curl x\n==> a <==\n{\"a\":1}\n\n==> b <==\n{\"a\":1}\n"), 3);
        assert_eq!(count(" \n"), 0);
        assert_eq!(SavedResponse::parse("```json\n{\"a\":1}\n```").name, None, "a fence is no name");
    }

    #[test]
    fn the_body_is_found_among_headers_headings_and_prompts() {
        let full = "### request\nGET /ring HTTP/1.1\nHost: a:3100\n### response\nHTTP/1.1 200 OK\nDate: x\n\n{\"a\":1}\n";
        let saved = SavedResponse::parse(full);
        assert_eq!((saved.host, saved.body, saved.is_ok()), (Some("a:3100"), "{\"a\":1}", true));
        assert_eq!(saved.date(), None);
        let dated = SavedResponse::parse("HTTP/1.1 200 OK\r\nDate: Tue, 01 Dec 2026 15:56:59 GMT\r\n\r\n{}");
        assert_eq!(dated.date().map(WallTime::unix_secs), Some(1_796_140_619));
        assert_eq!(SavedResponse::parse(" {} ").body, "{}");
        let from_terminal = SavedResponse::parse("$ curl -s x/ring\n{\"a\":\n1}me@host:~$ ");
        assert_eq!(
            (from_terminal.name, from_terminal.body),
            (None, "{\"a\":\n1}"),
            "a terminal shows more than the page"
        );
        let named = SavedResponse::parse("==> loki-1 <==\n{\"a\":1}\nme@host:~$ ");
        assert_eq!((named.name, named.body, named.is_ok()), (Some("loki-1"), "{\"a\":1}", true));
        for heading in ["== loki-1 ==", "# loki-1", "loki-1:", "--- loki-1"] {
            let responses = format!("{heading}\n{{\"a\":1}}{heading}\n{{\"a\":2}}\n");
            let names: Vec<_> =
                split_responses(&responses).map(|response| SavedResponse::parse(response).name).collect();
            assert_eq!(names, [Some("loki-1"); 2], "{heading}");
        }
        let failed = SavedResponse::parse(
            "==> loki-1 <==\nError from server (NotFound): pods \"loki-1\" not found\n$",
        );
        assert_eq!(
            (failed.name, failed.status, failed.is_ok()),
            (Some("loki-1"), Some("Error from server (NotFound): pods \"loki-1\" not found"), false)
        );
        let bad_gateway = SavedResponse::parse("HTTP/1.1 502 Bad Gateway\r\nA: b\r\n\r\nno healthy upstream");
        assert_eq!((bad_gateway.is_ok(), bad_gateway.body), (false, "no healthy upstream"));
        assert_eq!(SavedResponse::parse("# HELP x\nx 1").body, "# HELP x\nx 1");
    }
}
