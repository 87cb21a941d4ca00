//! Masks secrets in logs and responses, before they are diagnosed or saved.

use std::collections::BTreeSet;

use ringside_doctor::logs::{is_secret_name, mask_line};
use ringside_engine::base::redact::redact;

const MASK: &str = "REDACTED";

/// A shorter value is likely to occur by chance, as in `password: loki`.
const MIN_SECRET_BYTES: usize = 6;

/// A shorter ID of an access key is a user name, such as `enterprise-logs`, which pods may also be named after.
const MIN_KEY_ID_BYTES: usize = 16;

/// The values that are known to be secret, from configurations, environments and flags.
#[derive(Default)]
pub(crate) struct Secrets(BTreeSet<String>);

impl Secrets {
    /// Remembers `value` if `name` is that of a secret.
    pub(crate) fn add(&mut self, name: &str, value: &str) {
        let is_authorization = name.to_lowercase().ends_with("authorization");
        let value = if is_authorization { value.rsplit(' ').next().unwrap_or(value) } else { value };
        let min_bytes = if name.to_lowercase().ends_with("id") { MIN_KEY_ID_BYTES } else { MIN_SECRET_BYTES };
        if (is_authorization || is_secret_name(name)) && value.len() >= min_bytes {
            self.0.insert(value.to_owned());
        }
    }

    /// Masks the known secrets, and the credentials in URLs.
    pub(crate) fn mask(&self, text: &str) -> String {
        // In reverse, so that a secret comes before any other that it begins with.
        let present = self.0.iter().rev().filter(|secret| text.contains(*secret));
        present.fold(redact(text).into_owned(), |text, secret| text.replace(secret, MASK))
    }

    /// Also masks the fields that are named like a secret, and the queries of Loki's users. Each line gets
    /// `prefix`.
    pub(crate) fn mask_log(&self, prefix: &str, log: &str) -> String {
        let mut masked = String::new();
        for line in self.mask(log).lines() {
            masked.extend([prefix, &mask_line(&without_queries(line)), "\n"]);
        }
        masked
    }
}

/// People search their logs for names, addresses and tokens.
fn without_queries(line: &str) -> String {
    let (mut masked, mut copied) = (String::new(), 0);
    for (offset, _) in line.match_indices(['=', '"']) {
        let (before, value) = line.split_at(offset + 1);
        let Some(ends) = query_ends(before).filter(|_| offset >= copied) else { continue };
        let mut is_escaped = false;
        let length = value.find(|c: char| {
            let is_end = ends.contains(c) && !is_escaped;
            is_escaped = c == '\\' && !is_escaped;
            is_end
        });
        masked.extend([&before[copied..], MASK]);
        copied = before.len() + length.unwrap_or(value.len());
    }
    masked + &line[copied..]
}

/// If a query follows `before`, as a field or as a parameter of a URL, the characters that end it.
fn query_ends(before: &str) -> Option<&'static str> {
    if before.ends_with(" query=\"") || before.ends_with("\"query\":\"") {
        return Some("\"");
    }
    let url = ["query=", "match=", "match[]=", "match%5B%5D="]
        .into_iter()
        .find_map(|name| before.strip_suffix(name))?;
    // Go's JSON encoder writes `&` as `\u0026`.
    (url.ends_with(['?', '&']) || url.ends_with("\\u0026")).then_some("\"& ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_masked_by_their_name_or_because_they_are_known() {
        let mut secrets = Secrets::default();
        secrets.add("AWS_SECRET_ACCESS_KEY", "hunter-known");
        secrets.add("AWS_REGION", "eu-west-1");
        secrets.add("s3.access_key_id", "hunter-0123456789");
        secrets.add("s3.access_key_id", "loki-write");
        for (line, expected) in [
            ("msg=\"denied for hunter-known in eu-west-1\"", "msg=\"denied for REDACTED in eu-west-1\""),
            ("key=collectors/ring password=hunter b=2", "key=collectors/ring password=REDACTED b=2"),
            ("to s3://a:hunter@b", "to s3://b"),
            ("loki-write-0 used hunter-0123456789", "loki-write-0 used REDACTED"),
            (r#"a=1 query="{a=\"b\"} |= \"hunter\"" status=200"#, "a=1 query=\"REDACTED\" status=200"),
            (r#"{"query":"hunter\\","a":1}"#, r#"{"query":"REDACTED","a":1}"#),
            ("GET /q?query=%22hunter%22&limit=5 (500)", "GET /q?query=REDACTED&limit=5 (500)"),
            ("/s?match[]=hunter&match%5B%5D=hunter (500)", "/s?match[]=REDACTED&match%5B%5D=REDACTED (500)"),
            (r#"{"msg":"/q?a=1\u0026query=hunter"}"#, r#"{"msg":"/q?a=1\u0026query=REDACTED"}"#),
        ] {
            assert_eq!(secrets.mask_log("> ", line), format!("> {expected}\n"));
        }
    }
}
