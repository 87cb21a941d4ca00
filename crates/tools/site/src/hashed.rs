//! Recognizes file names that contain a content hash, which servers and browsers may cache forever.

/// Whether the file name contains a content hash. Such a file never changes.
pub(crate) fn is_hashed(path: &str) -> bool {
    let stem = path.rsplit('/').next().and_then(|name| name.split('.').next()).unwrap_or_default();
    let stem = stem.strip_suffix("_bg").unwrap_or(stem);
    stem.rsplit_once('-').is_some_and(|(_, hash)| {
        (12..=16).contains(&hash.len()) && hash.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognizes_hashed_names() {
        for path in ["/main-c8d2a5bb4b96984d.css", "/ringside-mycluster-8d2a5bb4b96984d_bg.wasm"] {
            assert!(is_hashed(path), "{path}");
        }
        for path in ["/", "/index.html", "/samples/one-unhealthy.json", "/ringside.js"] {
            assert!(!is_hashed(path), "{path}");
        }
    }
}
