//! Finds the name that a typo stands for.

/// Such as ` Did you mean zone-outage?`, with its leading space. It is empty if no name is close.
pub(crate) fn did_you_mean<'a>(typed: &str, names: impl IntoIterator<Item = &'a str>) -> String {
    let distance = |name: &str| match name.len().abs_diff(typed.len()) {
        0..=3 => strsim::osa_distance(name, typed),
        _ => usize::MAX,
    };
    let is_close =
        |name: &&str| distance(name) <= (name.len() / 4).max(1) || typed.len() > 3 && name.contains(typed);
    let nearest = names.into_iter().filter(is_close).min_by_key(|name| distance(name));
    nearest.map(|name| format!(" Did you mean {name}?")).unwrap_or_default()
}
