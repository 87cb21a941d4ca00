//! Splits the lines of nginx and Fluent Bit into fields. Both write neither logfmt nor JSON.

use std::borrow::Cow;

use crate::logs::timestamp::LogTime;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PlainFormat {
    /// The access log of the chart's gateway, or nginx's usual one.
    Access,
    NginxError,
    FluentBit,
}

pub(super) struct PlainLine<'l> {
    pub(super) format: PlainFormat,
    pub(super) time: LogTime,
    pub(super) pairs: Vec<(&'static str, Cow<'l, str>)>,
}

/// The time has to begin within this many bytes, after any prefix and a client's address.
const MAX_PREFIX_BYTES: usize = 300;

pub(super) fn parse(line: &str) -> Option<PlainLine<'_>> {
    parse_fluent_bit(line).or_else(|| parse_nginx_error(line)).or_else(|| parse_access(line))
}

/// Where a line of Fluent Bit or an error of nginx begins, after any prefix.
pub(super) fn find_start(text: &str) -> Option<usize> {
    let date = find_slashed_date(text.as_bytes())?;
    let bracket = date.checked_sub(1).filter(|it| text.get(*it..).and_then(parse_fluent_bit).is_some());
    bracket.or_else(|| text.get(date..).and_then(parse_nginx_error).map(|_| date))
}

/// Whether a text has one of these formats. Its quotes may still be escaped.
pub(super) fn is_line(text: &str) -> bool {
    find_start(text).is_some() || split_at_access_time(text).is_some_and(|(_, rest)| rest.contains(" HTTP/"))
}

/// The offset of `2026/03/02 10:10:00`, if that is near the start.
pub(crate) fn find_slashed_date(line: &[u8]) -> Option<usize> {
    let prefix = &line[..line.len().min(MAX_PREFIX_BYTES)];
    memchr::memchr_iter(b'/', prefix).filter_map(|slash| slash.checked_sub(4)).find(|start| {
        let date = prefix.get(*start..start + 19);
        date.is_some_and(|it| it[0].is_ascii_digit() && [it[7], it[10], it[13], it[16]] == *b"/ ::")
    })
}

/// `[2026/03/02 10:10:00] [error] [output:loki:loki.0] loki:3100, HTTP status=429 BODY`
fn parse_fluent_bit(line: &str) -> Option<PlainLine<'_>> {
    let (time, rest) = line.strip_prefix('[')?.split_once("] [")?;
    let time = parse_slashed_time(time)?;
    let (level, text) = rest.split_once("] ")?;

    let mut pairs = vec![("level", level.trim().into())];
    if let Some((before, after)) = text.split_once("HTTP status=")
        && let Some((status, rest)) = after.split_at_checked(3)
    {
        let body = rest.trim_start_matches(" Not retrying.");
        pairs.push(("msg", text[..text.len() - body.len()].into()));
        pairs.push(("status", status.into()));
        // Newer versions leave out the body of a server's error.
        if !before.contains("could not flush") {
            pairs.push(("error", body.trim().into()));
        }
    } else {
        pairs.push(("msg", text.into()));
    }
    Some(PlainLine { format: PlainFormat::FluentBit, time, pairs })
}

/// `2026/03/02 10:10:00 [error] 9#9: *1 connect() failed …, client: 10.2.0.4, request: "POST /path HTTP/1.1", …`
fn parse_nginx_error(line: &str) -> Option<PlainLine<'_>> {
    let (time, rest) = line.split_at_checked(19)?;
    let (level, rest) = rest.strip_prefix(" [")?.split_once("] ")?;
    let (_, text) = rest.split_once(": ").filter(|(process, _)| process.contains('#'))?;
    let time = parse_slashed_time(time)?;

    let text = text.strip_prefix('*').and_then(|it| it.split_once(' ')).map_or(text, |(_, text)| text);
    let (message, details) = text.split_once(", client: ").unwrap_or((text, ""));
    let mut pairs = vec![("level", level.into()), ("msg", message.into())];
    pairs.extend(
        details.split_once("request: \"").and_then(|(_, it)| read_path(it)).map(|it| ("path", it.into())),
    );
    Some(PlainLine { format: PlainFormat::NginxError, time, pairs })
}

/// `10.2.0.4 - - [02/Mar/2026:10:10:00 +0000]  204 "POST /path HTTP/1.1" …`. The usual format has the status after
/// the request.
fn parse_access(line: &str) -> Option<PlainLine<'_>> {
    let (time, rest) = split_at_access_time(line)?;
    let (before, rest) = rest.split_once('"')?;
    let (request, after) = rest.split_once('"')?;
    let status = before.split_whitespace().chain(after.split_whitespace()).next()?;
    status.parse::<u16>().ok()?;

    let pairs =
        vec![("level", "info".into()), ("path", read_path(request)?.into()), ("status", status.into())];
    Some(PlainLine { format: PlainFormat::Access, time, pairs })
}

fn split_at_access_time(line: &str) -> Option<(LogTime, &str)> {
    let mut brackets = line[..line.floor_char_boundary(MAX_PREFIX_BYTES)].match_indices('[');
    brackets.find_map(|(offset, _)| {
        let (time, rest) = line[offset + 1..].split_at_checked(26)?;
        Some((parse_access_time(time)?, rest.strip_prefix(']')?))
    })
}

/// The path in `POST /path?query HTTP/1.1`.
fn read_path(request: &str) -> Option<&str> {
    request.split(' ').nth(1)?.split('?').next()
}

/// `2026/03/02 10:10:00`. The line names no zone, and containers usually run in UTC.
fn parse_slashed_time(text: &str) -> Option<LogTime> {
    (text.as_bytes().get(4) == Some(&b'/')).then(|| LogTime::parse(&text.replace('/', "-")))?
}

/// `02/Mar/2026:10:10:00 +0000`
fn parse_access_time(text: &str) -> Option<LogTime> {
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

    let (day, rest) = text.split_once('/')?;
    let (month, rest) = rest.split_once('/')?;
    let (year, time) = rest.split_once(':')?;
    let month = MONTHS.iter().position(|name| *name == month)? + 1;
    LogTime::parse(&format!("{year}-{month:02}-{day}T{time}"))
}
