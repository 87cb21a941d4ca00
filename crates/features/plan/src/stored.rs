//! The names that stored links, scripts and the documented JSON have for a plan's settings.

use serde::Serializer;
use serde_json::Value;

/// Each older name, with today's.
const RENAMED: [(&str, &str); 3] =
    [("flush", "flush_time"), ("chart", "chart_version"), ("old_chart", "old_chart_version")];

/// Links once had these fields among their settings. Every page completes excerpts, so that one needs no field.
const FORMER_SETTINGS: [(&str, Option<&str>); 3] =
    [("masked", Some("has_masked_secrets")), ("trimmed", Some("is_trimmed")), ("excerpt", None)];

/// `plan` itself has advised `--set chart=VERSION`, so people's jobs have such names too.
pub fn current_name(name: &str) -> &str {
    RENAMED.iter().find(|(older, _)| *older == name).map_or(name, |(_, current)| current)
}

/// Rewrites the JSON of a link's request into today's spelling.
pub(crate) fn update_request(request: &mut Value) {
    let Some(settings) = request.get_mut("settings").and_then(Value::as_object_mut) else { return };
    for (name, value) in std::mem::take(settings) {
        match FORMER_SETTINGS.iter().find(|(former, _)| *former == name) {
            Some((_, Some(field))) => request[field] = (value == "true").into(),
            Some((_, None)) => {}
            None => request["settings"][current_name(&name)] = value,
        }
    }
}

/// Writes the key of an assumption as the JSON has always had it.
pub(crate) fn serialize_key<S: Serializer>(key: &Option<&str>, serializer: S) -> Result<S::Ok, S::Error> {
    let older = RENAMED.iter().find(|(_, current)| Some(*current) == *key);
    serde::Serialize::serialize(&older.map(|(older, _)| *older).or(*key), serializer)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_older_request_gets_todays_names_and_fields() {
        let mut request = json!({ "new": "a", "settings": {
            "flush": "5", "old_chart": "6.55.0", "wal_replay": "9", "masked": "true", "trimmed": "", "excerpt": "true",
        }});
        update_request(&mut request);

        let settings = json!({ "flush_time": "5", "old_chart_version": "6.55.0", "wal_replay": "9" });
        assert_eq!(
            request,
            json!({ "new": "a", "settings": settings, "has_masked_secrets": true, "is_trimmed": false })
        );
    }
}
