//! Released items that have no successor of the same shape.

use std::borrow::Cow;

#[deprecated = "a `ListedPod` says whether it is down"]
pub const NOT_RUNNING: &str = ", says Kubernetes";

/// Removes user names and passwords from the addresses in a text: `http://bob:secret@host/` becomes `http://host/`.
#[deprecated = "use `base::redact::redact`, which also masks secret query parameters"]
pub fn without_user(text: &str) -> Cow<'_, str> {
    if !text.contains('@') {
        return Cow::Borrowed(text);
    }
    let mut clean = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find("://") {
        let (before, after) = rest.split_at(at + 3);
        clean.push_str(before);
        let ends =
            |c: char| c.is_whitespace() || matches!(c, '/' | '\\' | '?' | '#' | '"' | '\'' | '`' | '<' | '>');
        let host = &after[..after.find(ends).unwrap_or(after.len())];
        rest = &after[host.rfind('@').map_or(0, |at| at + 1)..];
    }
    clean.push_str(rest);
    Cow::Owned(clean)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_user_removes_only_the_user_and_the_password() {
        for (text, clean) in [
            ("http://bob:secret@host/", "http://host/"),
            ("a 'redis://:p@ss@r' and https://x@y", "a 'redis://r' and https://y"),
            ("http://host/a@b?token=d@e", "http://host/a@b?token=d@e"),
            ("mail bob@host", "mail bob@host"),
        ] {
            assert_eq!(without_user(text), clean);
        }
    }
}
