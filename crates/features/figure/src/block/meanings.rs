//! Says what a log line means. The catalogue is too large for a figure's module, so it comes as a file.

use ringside_engine::base::logfmt_parser::parse_logfmt;
use ringside_engine::base::pattern::Pattern;
use serde_json::Value;

/// The site's `messages.json`, with the longest pattern first.
#[derive(Debug)]
pub struct Meanings(Vec<Meaning>);

#[derive(Debug)]
struct Meaning {
    pattern: Pattern,
    title: String,
    /// The fields that a matching line must have.
    needs: Vec<String>,
}

impl Meanings {
    /// Items that can't be read are left out, so their lines get no meaning.
    pub fn parse(json: &str) -> Self {
        let items: Value = serde_json::from_str(json).unwrap_or_default();
        let to_meaning = |item: &Value| {
            Some(Meaning {
                pattern: Pattern::parse(item[0].as_str()?).ok()?,
                title: item[1].as_str()?.to_owned(),
                needs: item[2].as_array()?.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
            })
        };
        Self(items.as_array().into_iter().flatten().filter_map(to_meaning).collect())
    }

    pub fn of(&self, line: &str) -> Option<&str> {
        let (fields, _) = parse_logfmt(line, usize::MAX);
        let field = |wanted: &str| fields.iter().find(|(name, _)| name == wanted).map(|(_, value)| &**value);
        let find = |text: &str| {
            let lowercase = text.to_ascii_lowercase();
            self.0.iter().find(|meaning| {
                meaning.needs.iter().all(|name| field(name).is_some())
                    && meaning.pattern.find(text, &lowercase).is_some()
            })
        };
        // The error after a message may have a meaning of its own.
        field("msg").and_then(find).or_else(|| find(line)).map(|meaning| &*meaning.title)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_has_the_meaning_of_its_message_before_that_of_its_error() {
        let meanings = Meanings::parse(
            r#"[["connection refused", "Refused", []], ["join {name} failed", "No join", ["err"]]]"#,
        );

        assert_eq!(meanings.of(r#"msg="Join loki-1 failed" err="connection refused""#), Some("No join"));
        assert_eq!(meanings.of(r#"msg=other err="connection refused""#), Some("Refused"));
        assert_eq!(meanings.of(r#"msg="join loki-1 failed""#), None);
    }
}
