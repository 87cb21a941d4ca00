//! Finds and masks the secrets in a log line.

const MASK: &str = "REDACTED";

/// A backslash escapes the quotes in a quoted error.
const QUOTES: [char; 3] = ['"', '\'', '\\'];

/// Anything shorter after `Bearer` or `Basic` is an ordinary word.
const MIN_CREDENTIAL_BYTES: usize = 12;

/// Masks the values of secret fields and flags, HTTP credentials, `user:password@`, and the IDs of AWS keys.
/// Logfmt and JSON stay valid.
pub fn mask_line(text: &str) -> String {
    let (mut masked, mut copied) = (String::new(), 0);
    for (offset, separator) in text.match_indices(['=', ':', ' ', '>', '%']) {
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
    let key_ids = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| is_aws_key_id(word));
    key_ids.fold(masked + &text[copied..], |masked, key_id| masked.replace(key_id, MASK))
}

/// Whether a word is the ID of an AWS access key, or the start of one in a truncated line.
fn is_aws_key_id(word: &str) -> bool {
    (word.starts_with("AKIA") || word.starts_with("ASIA")) && word.len() >= 16
}

fn word_len(text: &str) -> usize {
    text.find([' ', '"', '\\', ',', ';', '&', ')', '}', ']']).unwrap_or(text.len())
}

/// Returns the start and the length of the secret in `after`, if there is one.
fn find_secret(before: &str, separator: &str, after: &str) -> Option<(usize, usize)> {
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    // Assignments are also written with spaces: `name = value`, `name => value`.
    let is_spaced = separator == "=" && before.ends_with(' ');
    let before = &before[..before.len() - usize::from(is_spaced)];
    let unquoted = before.trim_end_matches(QUOTES);
    let (context, name) = unquoted.split_at(unquoted.trim_end_matches(is_name_char).len());
    let is_name_quoted = unquoted.len() < before.len();
    let start = match separator {
        "=" if is_spaced => Some(after.trim_start_matches(['>', ' '])),
        "=" => Some(after),
        "%" => after.strip_prefix("3D"),
        ">" => context.ends_with('<').then_some(after),
        // `open /run/token: permission denied` is about a file. Go prints an HTTP header as `Name:[value]`.
        ":" => (!context.ends_with('/') || is_name_quoted).then(|| after.trim_start_matches([' ', '['])),
        _ => (name.starts_with('-') && !is_name_quoted && !after.starts_with('-')).then_some(after),
    };
    if let Some(start) = start.filter(|_| is_secret_name(name)) {
        let value = start.trim_start_matches(QUOTES);
        let is_quoted = value.len() < start.len();
        let length = match separator {
            ">" => value.find('<').unwrap_or(value.len()),
            _ if start.starts_with('\'') => value.find(QUOTES).unwrap_or(value.len()),
            _ if is_quoted => value.find(['"', '\\']).unwrap_or(value.len()),
            _ => word_len(value),
        };
        let (word, rest) = value.split_at(length);
        let is_harmless = if is_quoted {
            // The value is empty, and the quote was a closing one.
            word.starts_with(' ') || word.trim_matches([',', '}', ']']).is_empty()
        } else {
            // In JSON, a value without quotes is a number, `null` or an object.
            separator == ":" && (is_name_quoted || after.starts_with(' ') && is_error_text(name, word, rest))
        };
        // The tokens of a ring are numbers.
        let is_ring_token = name == "token" && word.parse::<u32>().is_ok();
        return (!is_harmless && !is_ring_token).then_some((after.len() - value.len(), length));
    }
    match separator {
        " " if matches!(name, "Bearer" | "Basic") => {
            let word = &after[..word_len(after)];
            let is_credential =
                context.trim_end_matches([' ', ':', '=', '[', '"', '\\']).ends_with("uthorization")
                    || word.len() >= MIN_CREDENTIAL_BYTES && word.contains(|c: char| !c.is_lowercase());
            is_credential.then_some((0, word.len()))
        }
        ":" if context.ends_with(" -u ") || context.ends_with(" --user ") => Some((0, word_len(after))),
        ":" if !name.is_empty() && !after.starts_with("//") => {
            let (password, host) = after[..word_len(after)].rsplit_once('@')?;
            (!host.starts_with("sha256:")).then_some((0, password.len()))
        }
        _ => None,
    }
}

/// Whether `name: word rest` reads like a chain of errors, such as `failed to get token: context canceled`.
/// A password may be an ordinary word, so it never does.
fn is_error_text(name: &str, word: &str, rest: &str) -> bool {
    const MAX_WORD_BYTES: usize = 24;

    let is_word = |text: &str| text.len() <= MAX_WORD_BYTES && text.chars().all(char::is_alphabetic);
    let is_http_status = word.len() == 3 && word.parse::<u16>().is_ok();
    is_word(name)
        && !name.to_lowercase().contains("passw")
        && (word.ends_with(':') || is_word(word) || is_http_status)
        && rest.starts_with(' ')
}

/// Whether a field, a key or a variable with this name holds a secret.
pub fn is_secret_name(name: &str) -> bool {
    const ENDINGS: [&str; 15] = [
        "amzsignature",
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
        "accesskeyid",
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
            "login with password: § failed",
            "{User:loki Password:§}",
            "map[X-Consul-Token:[§]]",
            r#"{"X-Consul-Token":["§"]}"#,
            "args: -s3.secret-access-key § -target all",
            "access_key_id: §",
            "password = § failed",
            "{'api_key' => '§', 'token': '§'}",
            "<SecretAccessKey>§</SecretAccessKey>",
            "body=password%3D§ X-Amz-Signature=§",
            "curl -u admin:§ failed",
        ] {
            assert_eq!(mask_line(&template.replace('§', "FAKE-secret/123")), template.replace('§', MASK));
        }
    }

    #[test]
    fn a_password_that_is_a_word_and_a_key_id_without_a_name_are_masked() {
        assert_eq!(mask_line("password: hunter is wrong"), "password: REDACTED is wrong");
        assert_eq!(mask_line("map[Authorization:[Basic abc]]"), "map[Authorization:[Basic REDACTED]]");
        assert_eq!(mask_line("<Id>AKIAFAKEFAKEFAKE0001</Id>"), "<Id>REDACTED</Id>");
    }

    #[test]
    fn ordinary_fields_stay() {
        for text in [
            "key=collectors/ring tokens=128 token=4211 code = Unknown",
            "failed to get token: context canceled",
            "Basic authentication failed for grafana/loki:3.5@sha256:ab",
            "password= é:",
            "oauth2: cannot fetch token: 400 Bad Request",
            "InvalidAccessKeyId: The key does not exist",
            "open /etc/loki/password: no such file",
            r#"err="empty password: " user="a""#,
            r#"{"password":"","secret":null}"#,
        ] {
            assert_eq!(mask_line(text), text);
        }
    }
}
