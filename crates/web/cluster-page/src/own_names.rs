//! The names that the user has typed into commands. The tab remembers the namespace for the site's other pages.

use std::collections::BTreeMap;

use ringside_browser::browser;
use ringside_cluster::platform::is_valid_namespace;

const NAMESPACE: &str = "NAMESPACE";
/// `public/own-names.js` uses the same entry.
const STORAGE_KEY: &str = "ringside-namespace";

pub(crate) fn recall() -> BTreeMap<String, String> {
    let namespace = browser::session_storage_get(STORAGE_KEY).filter(|name| is_valid_namespace(name));
    namespace.map(|name| (NAMESPACE.to_owned(), name)).into_iter().collect()
}

/// `placeholder` is the word that `name` replaces.
pub(crate) fn remember(placeholder: &str, name: &str) {
    if placeholder == NAMESPACE {
        browser::session_storage_set(STORAGE_KEY, Some(name).filter(|name| is_valid_namespace(name)));
    }
}

pub(crate) fn forget() {
    browser::session_storage_set(STORAGE_KEY, None);
}
