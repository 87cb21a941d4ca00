//! Masks the secrets in everything that a report can quote. Credentials in URLs are removed from each line as
//! it is read. The others are masked at the end, in the few lines that were kept.

use super::LogAnalysis;

const MASK: &str = "REDACTED";

/// Anything shorter after `Bearer` or `Basic` is an ordinary word.
const MIN_CREDENTIAL_BYTES: usize = 12;

impl LogAnalysis<'_> {
    pub(crate) fn mask_secrets(&mut self) {
        let lines =
            self.groups.all.iter_mut().flat_map(|group| &mut group.evidence).map(|line| &mut line.text);
        let runs = self.processes.iter_mut().flat_map(|process| &mut process.runs);
        let exit_errors = runs.flat_map(|run| &mut run.facts.exit_errors).map(|error| &mut error.text);
        let store_errors = self.observations.store_outages.values_mut().map(|outage| &mut outage.error);
        for text in lines.chain(exit_errors).chain(store_errors).chain(self.unknown_lines.texts_mut()) {
            *text = mask_line(text);
        }
    }
}

/// Masks the values of secret fields, HTTP credentials, and `user:password@`. Logfmt and JSON stay valid.
pub fn mask_line(text: &str) -> String {
    let (mut masked, mut copied) = (String::new(), 0);
    for (offset, separator) in text.match_indices(['=', ':', ' ']) {
        let (before, after) = (&text[..offset], &text[offset + 1..]);
        if offset < copied {
            continue;
        }
        if let Some((skipped, length)) =
            find_secret(before, separator, after).filter(|(_, length)| *length > 0)
        {
            masked.extend([&text[copied..offset + 1 + skipped], MASK]);
            copied = offset + 1 + skipped + length;
        }
    }
    masked + &text[copied..]
}

/// Returns the start and the length of the secret in `after`, if there is one.
fn find_secret(before: &str, separator: &str, after: &str) -> Option<(usize, usize)> {
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    let unquoted = before.trim_end_matches(['"', '\\']);
    let name = &unquoted[unquoted.trim_end_matches(is_name_char).len()..];
    let word_len =
        |text: &str| text.find([' ', '"', '\\', ',', ';', '&', ')', '}', ']']).unwrap_or(text.len());
    let is_field = separator == "=" || separator == ":" && unquoted.len() < before.len();
    if is_field && is_secret_name(name) {
        let start = if separator == ":" { after.trim_start() } else { after };
        let value = start.trim_start_matches(['"', '\\']);
        let is_quoted = value.len() < start.len();
        let length = if is_quoted { value.find(['"', '\\']).unwrap_or(value.len()) } else { word_len(value) };
        // The tokens of a ring are numbers.
        let is_ring_token = name == "token" && value[..length].parse::<u32>().is_ok();
        return ((is_quoted || separator == "=") && !is_ring_token)
            .then_some((after.len() - value.len(), length));
    }
    match separator {
        " " if matches!(name, "Bearer" | "Basic") => {
            let word = &after[..word_len(after)];
            let is_credential =
                word.len() >= MIN_CREDENTIAL_BYTES && word.contains(|c: char| !c.is_lowercase());
            is_credential.then_some((0, word.len()))
        }
        ":" if !name.is_empty() && !after.starts_with("//") => {
            let (password, host) = after[..word_len(after)].rsplit_once('@')?;
            (!host.starts_with("sha256:")).then_some((0, password.len()))
        }
        _ => None,
    }
}

/// Whether a field, a key or a variable with this name holds a secret.
pub fn is_secret_name(name: &str) -> bool {
    const ENDINGS: [&str; 13] = [
        "connectionstring",
        "cookie",
        "credential",
        "credentials",
        "password",
        "passwd",
        "secret",
        "token",
        "apikey",
        "accesskey",
        "accountkey",
        "secretkey",
        "privatekey",
    ];
    let letters =
        name.bytes().rev().filter(|byte| !b"-_".contains(byte)).map(|byte| byte.to_ascii_lowercase());
    ENDINGS.iter().any(|ending| letters.clone().take(ending.len()).eq(ending.bytes().rev()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_masked_in_every_notation() {
        for template in [
            "err=x password=§ user=a",
            "err=\"dial: AccountKey=§;Suffix=x\"",
            "secret_access_key=\"§\" a=b",
            r#"{"api_key":"§","a":1}"#,
            r#"err="body {\"client_secret\": \"§\"}""#,
            "header Authorization: Bearer § was refused",
            "dial loki:§@tcp(db:3306)",
        ] {
            assert_eq!(mask_line(&template.replace('§', "FAKE-secret/123")), template.replace('§', MASK));
        }
    }

    #[test]
    fn ordinary_fields_stay() {
        for text in [
            "key=collectors/ring tokens=128 token=4211 code = Unknown",
            "failed to get token: context canceled",
            "Basic authentication failed for grafana/loki:3.5@sha256:ab",
            "password= é:",
        ] {
            assert_eq!(mask_line(text), text);
        }
    }
}
