//! Removes credentials from URLs before a text is displayed, saved or put into a link.

use std::borrow::Cow;

use memchr::memchr2;

const MASK: &str = "REDACTED";

/// Removes the user info of all URLs in a text, and masks secret query parameters. If the text is JSON or
/// logfmt, it stays valid.
pub fn redact(text: &str) -> Cow<'_, str> {
    // Fast path: this runs on every log line, and few lines contain `@` or `?`.
    if memchr2(b'@', b'?', text.as_bytes()).is_none() {
        return Cow::Borrowed(text);
    }
    let text = without_user_info(text).map_or(Cow::Borrowed(text), Cow::Owned);
    mask_secret_parameters(&text).map_or(text, Cow::Owned)
}

/// Splits a single address, with or without a scheme, into its user info and the address without it. The
/// password may contain any character.
pub fn split_user_info(address: &str) -> (Option<&str>, Cow<'_, str>) {
    let Some((before, host)) = address.rsplit_once('@') else { return (None, Cow::Borrowed(address)) };
    let (scheme, user_info) = before.split_at(before.find("://").map_or(0, |offset| offset + 3));
    (Some(user_info), Cow::Owned(format!("{scheme}{host}")))
}

fn is_url_terminator(c: char) -> bool {
    c.is_whitespace() || matches!(c, '"' | '`' | '<' | '>')
}

/// The offset just after the next `://`. Also matches `:\/\/`, because some JSON encoders escape slashes.
fn find_scheme_end(text: &str) -> Option<usize> {
    text.match_indices(':').find_map(|(offset, _)| {
        let separator =
            ["://", r":\/\/"].into_iter().find(|separator| text[offset..].starts_with(separator))?;
        Some(offset + separator.len())
    })
}

/// Removes the user info of all URLs in `text`. Returns `None` if there is none.
fn without_user_info(text: &str) -> Option<String> {
    let (mut redacted, mut copied_up_to) = (String::new(), 0);
    let mut next_url_start = find_scheme_end(text);
    while let Some(start) = next_url_start {
        next_url_start = find_scheme_end(&text[start..]).map(|offset| start + offset);
        let url = &text[start..next_url_start.unwrap_or(text.len())];
        if let Some(length) = user_info_length(url.split(is_url_terminator).next().unwrap_or_default()) {
            redacted.push_str(&text[copied_up_to..start]);
            copied_up_to = start + length;
        }
    }
    (copied_up_to > 0).then(|| mask_quoted_port(&(redacted + &text[copied_up_to..])))
}

/// The length of the user info, including its `@`, in a URL whose scheme has been stripped.
fn user_info_length(url: &str) -> Option<usize> {
    let (before, after) = url.rsplit_once('@')?;
    let Some((authority, path)) = before.split_once(['/', '?', '#']) else { return Some(before.len() + 1) };
    // S3 secret keys can contain slashes, so an `@` in what looks like the path may still end a password.
    let (_, port) = authority.rsplit_once([':', '@'])?;
    let is_port = !authority.contains('@') && port.parse::<u16>().is_ok();
    let is_in_query = path.contains('=') && before.contains('?');
    (!(is_port && (is_in_query || after.starts_with("sha256:")))).then_some(before.len() + 1)
}

/// Masks the text in Go's error `invalid port ":abc" after host`. Go mistakes a password that contains a
/// slash for a port, and quotes the part before the slash.
fn mask_quoted_port(text: &str) -> String {
    const ERROR_PREFIX: &str = "invalid port ";

    let mut parts = text.split(ERROR_PREFIX);
    let mut redacted = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (quote, rest) = part.split_at(part.len() - part.trim_start_matches(['\\', '"']).len());
        match rest.strip_prefix(':').and_then(|_| rest.find(['\\', '"'])) {
            Some(end) => redacted.extend([ERROR_PREFIX, quote, ":", MASK, &rest[end..]]),
            None => redacted.extend([ERROR_PREFIX, part]),
        }
    }
    redacted
}

/// Masks the values of secret query parameters. Returns `None` if there is nothing to mask.
fn mask_secret_parameters(text: &str) -> Option<String> {
    let (mut redacted, mut copied_up_to) = (String::new(), 0);
    let query_start = text.find('?')?;
    for (offset, _) in text.match_indices('=').filter(|(offset, _)| *offset > query_start) {
        let before =
            text[..offset].trim_end_matches(|c: char| c.is_ascii_alphanumeric() || "-_.".contains(c));
        // Go’s JSON encoder writes `&` as `\u0026`.
        let name_after_escape =
            text[before.len()..offset].strip_prefix("u0026").filter(|_| before.ends_with('\\'));
        let is_parameter =
            name_after_escape.is_some() || before.ends_with(['?', '&']) || before.ends_with("&amp;");
        if offset < copied_up_to
            || !is_parameter
            || !is_secret_parameter(name_after_escape.unwrap_or(&text[before.len()..offset]))
        {
            continue;
        }
        let value = &text[offset + 1..];
        let value = &value[..value_length(value)];
        if !value.is_empty() && value != MASK {
            redacted.extend([&text[copied_up_to..=offset], MASK]);
            copied_up_to = offset + 1 + value.len();
        }
    }
    (copied_up_to > 0).then(|| redacted + &text[copied_up_to..])
}

/// The length in bytes of the query parameter value at the start of `text`.
fn value_length(text: &str) -> usize {
    let is_end = |(offset, c): &(usize, char)| {
        is_url_terminator(*c) || "&#')]}".contains(*c) || *c == '\\' && !text[*offset..].starts_with(r"\/")
    };
    text.char_indices().find(is_end).map_or(text.len(), |(offset, _)| offset)
}

/// Whether a query parameter's name suggests a secret. Loki’s own `tokens` and `viewKey` are not secret.
fn is_secret_parameter(parameter_name: &str) -> bool {
    const SECRET_LAST_WORDS: [&str; 8] =
        ["auth", "authorization", "code", "jwt", "key", "pass", "pwd", "sig"];
    const SECRET_SUBSTRINGS: [&str; 9] = [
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

    let name = parameter_name.to_ascii_lowercase().replace(['-', '.'], "_");
    let name_without_separators = name.replace('_', "");
    SECRET_LAST_WORDS.contains(&name.rsplit('_').next().unwrap_or_default())
        || name.ends_with("token")
        || SECRET_SUBSTRINGS.iter().any(|substring| name_without_separators.contains(substring))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_are_removed_and_the_rest_of_the_url_is_kept() {
        for (text, expected) in [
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
            assert_eq!(redact(text), expected);
            assert!(matches!(redact(expected), Cow::Borrowed(_)), "{expected}");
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
