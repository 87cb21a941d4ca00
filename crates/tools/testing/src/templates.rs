//! Checks a table of message templates, in which a case such as `clock/removes` follows its entry.

/// Reports duplicate names, misplaced cases and empty texts in a table.
pub fn validate_table<'t>(entries: impl Iterator<Item = (&'t str, Vec<(&'t str, &'t str)>)>) -> Vec<String> {
    let (mut errors, mut names) = (Vec::new(), Vec::new());
    for (name, texts) in entries {
        if names.contains(&name) {
            errors.push(format!("{name}: is there twice"));
        }
        if name.contains('/') && names.last().is_none_or(|last| entry_id(last) != entry_id(name)) {
            errors.push(format!("{name}: a case must follow its entry"));
        }
        let empty_texts = texts.iter().filter(|(_, text)| text.trim().is_empty());
        errors.extend(empty_texts.map(|(field, _)| format!("{name}: {field} is empty")));
        names.push(name);
    }
    errors
}

fn entry_id(name: &str) -> &str {
    name.split('/').next().unwrap_or_default()
}
