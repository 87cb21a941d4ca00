//! Keeps credentials in URLs out of everything that is shown, saved or linked.

use std::borrow::Cow;

use memchr::memchr2;

const MASK: &str = "REDACTED";

/// Removes the user info of all URLs in a text, and masks secret query parameters. The text may be JSON or logfmt, and stays
/// valid.
pub fn redact(text: &str) -> Cow<'_, str> {
    // Log lines come through here, and few have either byte.
    if memchr2(b'@', b'?', text.as_bytes()).is_none() {
        return Cow::Borrowed(text);
    }
    let text = without_user_info(text).map_or(Cow::Borrowed(text), Cow::Owned);
    without_secret_parameters(&text).map_or(text, Cow::Owned)
}

/// Splits the user info off a text that is a single address, with or without a scheme. The password may have any character.
pub fn split_user_info(address: &str) -> (Option<&str>, Cow<'_, str>) {
    let Some((before, host)) = address.rsplit_once('@') else { return (None, Cow::Borrowed(address)) };
    let (scheme, user_info) = before.split_at(before.find("://").map_or(0, |index| index + 3));
    (Some(user_info), Cow::Owned(format!("{scheme}{host}")))
}

fn ends_url(c: char) -> bool {
    c.is_whitespace() || matches!(c, '"' | '`' | '<' | '>')
}

/// The index after the next `://`. Some JSON encoders escape slashes.
fn after_scheme(text: &str) -> Option<usize> {
    text.match_indices(':').find_map(|(index, _)| {
        let mark = ["://", r":\/\/"].into_iter().find(|mark| text[index..].starts_with(mark))?;
        Some(index + mark.len())
    })
}

fn without_user_info(text: &str) -> Option<String> {
    let (mut clean, mut copied) = (String::new(), 0);
    let mut next = after_scheme(text);
    while let Some(start) = next {
        next = after_scheme(&text[start..]).map(|index| start + index);
        let url = &text[start..next.unwrap_or(text.len())];
        if let Some(length) = user_info_length(url.split(ends_url).next().unwrap_or_default()) {
            clean.push_str(&text[copied..start]);
            copied = start + length;
        }
    }
    (copied > 0).then(|| without_quoted_port(&(clean + &text[copied..])))
}

/// The length of the user info and its `@` in a URL without its scheme.
fn user_info_length(url: &str) -> Option<usize> {
    let (before, after) = url.rsplit_once('@')?;
    let Some((authority, path)) = before.split_once(['/', '?', '#']) else { return Some(before.len() + 1) };
    // S3 keys have slashes, so an `@` in what looks like the path may still end a password.
    let (_, port) = authority.rsplit_once([':', '@'])?;
    let is_port = !authority.contains('@') && port.parse::<u16>().is_ok();
    let is_in_query = path.contains('=') && before.contains('?');
    (!(is_port && (is_in_query || after.starts_with("sha256:")))).then_some(before.len() + 1)
}

/// Go takes a password with a slash for a port, and quotes its start: `invalid port ":abc" after host`.
fn without_quoted_port(text: &str) -> String {
    const ERROR: &str = "invalid port ";

    let mut parts = text.split(ERROR);
    let mut clean = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (quote, rest) = part.split_at(part.len() - part.trim_start_matches(['\\', '"']).len());
        match rest.strip_prefix(':').and_then(|_| rest.find(['\\', '"'])) {
            Some(end) => clean.extend([ERROR, quote, ":", MASK, &rest[end..]]),
            None => clean.extend([ERROR, part]),
        }
    }
    clean
}

fn without_secret_parameters(text: &str) -> Option<String> {
    let (mut clean, mut copied) = (String::new(), 0);
    let query = text.find('?')?;
    for (index, _) in text.match_indices('=').filter(|(index, _)| *index > query) {
        let before = text[..index].trim_end_matches(|c: char| c.is_ascii_alphanumeric() || "-_.".contains(c));
        // Go’s JSON encoder writes `&` as `\u0026`.
        let escaped = text[before.len()..index].strip_prefix("u0026").filter(|_| before.ends_with('\\'));
        let is_parameter = escaped.is_some() || before.ends_with(['?', '&']) || before.ends_with("&amp;");
        if index < copied || !is_parameter || !is_secret(escaped.unwrap_or(&text[before.len()..index])) {
            continue;
        }
        let value = &text[index + 1..];
        let value = &value[..value_length(value)];
        if !value.is_empty() && value != MASK {
            clean.extend([&text[copied..=index], MASK]);
            copied = index + 1 + value.len();
        }
    }
    (copied > 0).then(|| clean + &text[copied..])
}

fn value_length(text: &str) -> usize {
    let is_end = |(index, c): &(usize, char)| {
        ends_url(*c) || "&#')]}".contains(*c) || *c == '\\' && !text[*index..].starts_with(r"\/")
    };
    text.char_indices().find(is_end).map_or(text.len(), |(index, _)| index)
}

/// Loki’s own `tokens` and `viewKey` are not secret.
fn is_secret(parameter: &str) -> bool {
    const NAMES: [&str; 8] = ["auth", "authorization", "code", "jwt", "key", "pass", "pwd", "sig"];
    const PARTS: [&str; 9] = [
        "accessid",
        "accesskey",
        "accountkey",
        "apikey",
        "credential",
        "passw",
        "privatekey",
        "secret",
        "signature",
    ];

    let name = parameter.to_ascii_lowercase().replace(['-', '.'], "_");
    let joined = name.replace('_', "");
    NAMES.contains(&name.rsplit('_').next().unwrap_or_default())
        || name.ends_with("token")
        || PARTS.iter().any(|part| joined.contains(part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_go_and_the_rest_of_the_url_stays() {
        for (text, clean) in [
            ("Put s3://key:a/b+c@s3.example/b: denied", "Put s3://s3.example/b: denied"),
            ("s3://key:12/ab@eu/b", "s3://eu/b"),
            ("redis://:p@s/s%2F'?#@r:6379", "redis://r:6379"),
            ("http://a:1,http://u:p@b:2", "http://a:1,http://b:2"),
            (r#"{"a":"s3:\/\/key:a\/b@eu\/b","b":"c@d"}"#, r#"{"a":"s3:\/\/eu\/b","b":"c@d"}"#),
            (
                r#"parse \"s3://key:abc/d@eu\": invalid port \":abc\" after host"#,
                r#"parse \"s3://eu\": invalid port \":REDACTED\" after host"#,
            ),
            ("https://a/b?sv=1&sig=x%3D&se=2 failed", "https://a/b?sv=1&sig=REDACTED&se=2 failed"),
            (r#"/b?a=1\u0026X-Amz-Signature=f0\""#, r#"/b?a=1\u0026X-Amz-Signature=REDACTED\""#),
            (
                "http://u:p@a?access_token=x==&amp;apiKey=y",
                "http://a?access_token=REDACTED&amp;apiKey=REDACTED",
            ),
        ] {
            assert_eq!(redact(text), clean);
            assert!(matches!(redact(clean), Cow::Borrowed(_)), "{clean}");
        }
    }

    #[test]
    fn text_without_credentials_is_not_copied() {
        for text in [
            "http://loki:3100/ring?tokens=true&viewKey=collectors/ring",
            "http://loki:3100/query?user=bob@example.com",
            "oci://registry:5000/loki@sha256:ab",
            "http://loki:3100 refused loki@project.iam.example",
            "why? key=collectors/ring token=17",
        ] {
            assert!(matches!(redact(text), Cow::Borrowed(_)), "{text}");
        }
    }
}
