//! Finds secrets line by line, by the names that they are assigned to. It needs no valid syntax.

use std::ops::Range;

use ringside_engine::base::redact::{redact, split_user_info};

use crate::FLAGS_COMMENT;

pub(super) const MASK: &str = "REDACTED";
/// The mask alone on a line would be reported as text that the reader took out.
pub(super) const MASKED_LINE: &str = "REDACTED_LINE";

/// The readers take the chart, versions, flags and the names of templates from some comments.
fn is_read(comment: &str) -> bool {
    const MARKERS: [&str; 5] = ["helm.sh/chart", "grafana/loki", "# Source: ", FLAGS_COMMENT, "#!/"];

    MARKERS.iter().any(|marker| comment.contains(marker))
        || ["helm", "loki", "--version"].iter().all(|word| comment.contains(word))
}

/// Whether a key, a flag or a variable holds a secret, and not just its name or its place.
pub(super) fn is_secret_name(name: &str) -> bool {
    const MARKERS: &str = "passw passphrase secret token credential accesskey apikey privatekey authorization \
                           connectionstring webhook encryptioncontext";
    const ENDINGS: &str = "key pass pwd auth dsn salt license rootuser";
    const PLAIN_ENDINGS: &str = "name file path dir ref type enabled secrets numtokens topologykey valueskey \
                                 labelkey namespace proxypass bypass";

    let last = name.rsplit('.').next().unwrap_or(name);
    let word = last.to_ascii_lowercase().replace(['-', '_'], "");
    let ends_with = |endings: &str| endings.split(' ').any(|ending| word.ends_with(ending));
    if last == "key" || word.contains("existing") || ends_with(PLAIN_ENDINGS) {
        return false;
    }
    // In Loki's configuration, that is the account's key. A pod's `serviceAccount` is a name.
    last == "service_account" || ends_with(ENDINGS) || MARKERS.split(' ').any(|marker| word.contains(marker))
}

/// Traefik's label for `USER:HASH,USER:HASH`.
fn is_login_list(name: &str) -> bool {
    name.to_ascii_lowercase().ends_with("auth.users")
}

/// Whether an environment variable is known to hold a setting.
pub(super) fn is_plain_variable(name: &str) -> bool {
    const LAST_WORDS: &str =
        "GOGC GOMAXPROCS GOMEMLIMIT TZ BUCKET DIR ENDPOINT FILE HOST LEVEL PATH PORT REGION ZONE";

    let last_word = name.rsplit('_').next().unwrap_or(name);
    LAST_WORDS.split(' ').any(|word| word == last_word)
}

/// Whether a value is empty, a switch, or only says where the secret comes from.
pub(super) fn reveals_nothing(value: &str) -> bool {
    let is_variable = match value.strip_prefix('$') {
        Some(rest) if rest.starts_with(['{', '(']) => {
            rest[1..].trim_end_matches(['}', ')']).chars().all(|c| c != '-' && is_in_name(c))
        }
        Some(rest) => rest.chars().all(|c| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_'),
        None => false,
    };
    let is_action = value.starts_with("{{") && value.ends_with("}}") && !value.contains(['"', '\'']);
    is_variable || is_action || matches!(value, "" | "true" | "false" | "null" | "~" | MASK | MASKED_LINE)
}

fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.')
}

/// What a line says about those after it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Following {
    Anything,
    /// The `value` of a secret `name`.
    Value,
    /// The argument of a secret flag.
    Argument,
    /// A secret, for as long as lines have at least this indent.
    Block(usize),
}

pub(super) fn mask_lines(text: &str) -> String {
    let mut masked = String::with_capacity(text.len());
    let mut following = Following::Anything;
    for line in text.split_inclusive('\n') {
        let whole = line.trim_end_matches(['\r', '\n']);
        let code = without_comment(whole);
        let content = code.trim_start();
        let indent = &code[..code.len() - content.len()];
        if content.starts_with("-----BEGIN") && !matches!(following, Following::Block(_)) {
            following = Following::Block(indent.len());
        }

        match following {
            _ if content.is_empty() => masked += code,
            Following::Block(least) if indent.len() >= least => masked.extend([indent, MASKED_LINE]),
            Following::Argument if content.starts_with("- ") && !content.starts_with("- -") => {
                masked.extend([indent, "- ", MASK]);
                following = Following::Anything;
            }
            _ => {
                masked += &mask_words(&mask_assignments(code, following));
                following = predict(code);
            }
        }
        masked += &line[whole.len()..];
    }
    masked
}

fn predict(line: &str) -> Following {
    let words: Vec<_> = line.split(|c| !is_in_name(c)).filter(|word| !matches!(*word, "" | "-")).collect();
    let opens_block =
        line.trim_end().trim_end_matches(['-', '+']).ends_with(['|', '>']) || line.contains("= <<");
    match words[..] {
        ["name", .., name] if is_secret_name(name) => Following::Value,
        [flag] if flag.starts_with('-') && is_secret_name(flag) => Following::Argument,
        [key, ..] if opens_block && is_secret_name(key) => Following::Block(line.find(key).unwrap_or(0) + 1),
        _ => Following::Anything,
    }
}

fn without_comment(line: &str) -> &str {
    let mut quote = None;
    let mut previous = ' ';
    for (offset, c) in line.char_indices() {
        let rest = &line[offset..];
        let opens_comment = c == '#' && !rest.starts_with("#}") || rest.starts_with("// ");
        match quote {
            Some(open) if c == open && previous != '\\' => quote = None,
            None if matches!(c, '"' | '\'') && !previous.is_alphanumeric() => quote = Some(c),
            None if opens_comment && previous.is_whitespace() => {
                return if is_read(rest) { line } else { line[..offset].trim_end() };
            }
            _ => {}
        }
        previous = c;
    }
    line
}

fn mask_assignments(line: &str, following: Following) -> String {
    let mut masked = String::new();
    let mut rest = line;
    while let Some(start) = rest.find(is_in_name) {
        let end = rest[start..].find(|c| !is_in_name(c)).map_or(rest.len(), |length| start + length);
        let before = &line[..line.len() - rest.len() + start];
        let name = &rest[start..end];
        masked += &rest[..end];
        rest = &rest[end..];

        let is_secret =
            is_secret_name(name) || is_login_list(name) || name == "value" && following == Following::Value;
        if is_secret && let Some(value) = find_value(before, name, rest) {
            let text = &rest[value.clone()];
            masked.extend([&rest[..value.start], if reveals_nothing(text) { text } else { MASK }]);
            rest = &rest[value.end..];
        }
    }
    masked + rest
}

/// Where the value of a name is in the text `after` it. `None` unless a scalar is assigned to it.
fn find_value(before: &str, name: &str, after: &str) -> Option<Range<usize>> {
    if before.ends_with("${") {
        let default = after.strip_prefix(":-")?;
        return Some(2..2 + default.find('}').unwrap_or(default.len()));
    }

    if is_directive(before) && after.starts_with([' ', '\t']) {
        return find_directive_value(after);
    }

    let unquoted = after.trim_start_matches(['\\', '"', '\'']);
    let is_name_quoted = unquoted.len() < after.len();
    let value = match unquoted.trim_start().split_at_checked(1)? {
        ("=", value) if unquoted.starts_with('=') => value,
        ("=", value) => value.trim_start(),
        (":", value) if is_name_quoted || value.starts_with([' ', '\t']) => value.trim_start(),
        (",", value) if name.starts_with('-') => value.trim_start(),
        ("-", _) => return None,
        _ if unquoted.starts_with(' ') && (name.starts_with('-') || before == "ENV ") => {
            unquoted.trim_start()
        }
        _ => return None,
    };
    let start = after.len() - value.len();

    if let Some(quote) = ["\\\"", "\"", "'"].into_iter().find(|quote| value.starts_with(quote)) {
        // This quote ends the text in which an empty value is assigned.
        if before.ends_with(quote) && !is_name_quoted {
            return None;
        }
        let inner = &value[quote.len()..];
        let mut ends = inner.match_indices(quote).map(|(offset, _)| offset);
        let length = ends.find(|offset| !inner[..*offset].ends_with('\\'))?;
        return Some(start + quote.len()..start + quote.len() + length);
    }
    let is_shell = unquoted.starts_with('=');
    if value.starts_with("{{") || !is_shell && value.starts_with(['{', '[', '|', '>', '&', '*', '<']) {
        return None;
    }

    let ends: &[char] = match before.trim_start_matches([' ', '\t', '-']) {
        "" if !name.starts_with('-') && !is_name_quoted => &[],
        "\"" | "'" if !is_name_quoted => &['"', '\''],
        _ if is_shell && is_login_list(name) => &['"', '\'', ' ', ']'],
        _ if unquoted.starts_with(':') => &['"', '\'', '\\', ',', '}', ']'],
        _ => &['"', '\'', '\\', ',', ' ', ']'],
    };
    let variable_length = if value.starts_with("${") { value.find('}').map_or(0, |end| end + 1) } else { 0 };
    let length = value[variable_length..].find(ends).map_or(value.len(), |end| variable_length + end);
    let value = value[..length].split("\\n").next()?.trim_end();
    // Terraform's expressions only refer to a secret.
    let is_expression =
        unquoted.starts_with(' ') && unquoted.trim_start().starts_with('=') && value.contains(['.', '(']);
    (!is_expression).then_some(start..start + value.len())
}

/// Whether the next word is a header or a variable that nginx, Caddy or HAProxy sets.
fn is_directive(before: &str) -> bool {
    ["_header", "-header", "header_up", "set $"].iter().any(|end| before.trim_end().ends_with(end))
        && !before.trim_end().ends_with("--header")
}

fn find_directive_value(after: &str) -> Option<Range<usize>> {
    const QUOTES: [char; 3] = ['\\', '"', '\''];

    let value = after.trim_start().trim_start_matches(QUOTES);
    // These are the proxy's variables, and Helm's actions.
    if value.starts_with(['$', '{']) {
        return None;
    }
    let start = after.len() - value.len();
    Some(start..start + value.find(|c| c == ';' || QUOTES.contains(&c)).unwrap_or(value.len()))
}

/// Where the hash of a password begins, as in an entry of an htpasswd file.
fn find_hash(word: &str) -> Option<usize> {
    ["$apr1$", "$2a$", "$2b$", "$2y$", "$5$", "$6$", "{SHA}"].iter().find_map(|prefix| word.find(prefix))
}

/// Whether a word is a command that takes a password. A path that ends in `htpasswd` is usually its file.
fn hashes_password(word: &str) -> bool {
    let name = word.trim_start_matches(['[', '$', '(']).trim_start_matches("/usr/bin/");
    matches!(name, "htpasswd" | "hash-password" | "passwd")
}

/// Masks the secrets that have no name: in addresses, in logins, and in the arguments of some programs.
fn mask_words(line: &str) -> String {
    const SEPARATORS: [char; 5] = [' ', '"', '\'', ',', ';'];

    let logs_in_to_minio = line.contains("alias set ") || line.contains("host add ");
    let calls_curl = line.contains("curl");
    let has_flags = line.split(SEPARATORS).any(|word| word.len() > 1 && word.starts_with('-'));
    let has_basic_login = line.contains("\"Basic ") || line.contains("uthorization");
    let mut masked = String::new();
    let mut secret_count = 0;
    for piece in line.split_inclusive(SEPARATORS) {
        let mut word = piece.trim_end_matches(SEPARATORS);
        let hash = find_hash(word);
        if secret_count > 0 || hash.is_some() {
            // These belong to the text around the secret.
            word = word.trim_end_matches(['\\', ']']);
        }

        if matches!(word, "&&" | "||" | "|" | "}") {
            secret_count = 0;
            masked += word;
        } else if secret_count > 0 && !word.is_empty() {
            secret_count -= 1;
            masked += if reveals_nothing(word) { word } else { MASK };
        } else if let Some(start) = hash {
            masked.extend([&word[..start], MASK]);
        } else if has_flags && hashes_password(word) {
            // Which argument is the password depends on the flags.
            secret_count = line.len();
            masked += word;
        } else if word.contains("://") {
            secret_count = if logs_in_to_minio { 2 } else { 0 };
            masked += &mask_address(word, word.contains("hook") || line.contains("alertmanager_url"));
        } else {
            let is_scheme = word == "Bearer" || word == "Basic" && has_basic_login;
            secret_count += usize::from(is_scheme || calls_curl && matches!(word, "-u" | "--user"));
            masked += word;
        }
        masked += &piece[word.len()..];
    }
    masked
}

fn mask_address(word: &str, is_webhook: bool) -> String {
    let redacted = redact(word);
    let Some((scheme, address)) = redacted.split_once("://") else { return redacted.into_owned() };
    let has_lost_user = redacted.matches('@').count() < word.matches('@').count();
    match address.split_once('/') {
        // A webhook has its token in the path.
        Some((host, path)) if is_webhook && !path.is_empty() => {
            let brackets = &path[path.trim_end_matches(['}', ']']).len()..];
            format!("{scheme}://{host}/{MASK}{brackets}")
        }
        _ if has_lost_user => match split_user_info(word).0 {
            Some(user) if user.split(':').all(reveals_nothing) => format!("{scheme}://{user}@{address}"),
            _ => format!("{scheme}://{MASK}:{MASK}@{address}"),
        },
        _ => redacted.into_owned(),
    }
}
