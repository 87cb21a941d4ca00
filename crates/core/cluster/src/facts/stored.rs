//! Rewrites what older links have in `facts`.

/// An item of `facts`, in today's terms.
pub(super) enum Source<'a> {
    Item(&'a str),
    /// It has since become a setting of its own, with this name and value.
    Setting(&'static str, &'a str),
}

pub(super) fn update_source(item: &str) -> Source<'_> {
    match item {
        "own-strategy" => Source::Item("how:"),
        "unreadable-grace" => Source::Item("grace_period:"),
        "manual-updates" => Source::Setting("manual_updates", "on"),
        "claim-deleted" => Source::Setting("claims", "deleted"),
        "claim-kept" => Source::Setting("claims", "kept"),
        "no-wal" => Source::Setting("wal", "off"),
        "minio" => Source::Setting("minio", "volume"),
        "ephemeral-minio" => Source::Setting("minio", "empty-dir"),
        _ if let Some(secs) = item.strip_prefix("grace-period:") => Source::Setting("grace_period", secs),
        _ => Source::Item(item),
    }
}
