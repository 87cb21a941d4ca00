//! Formats amounts of logs in decimal units, as Loki's `metrics.go` lines do.

pub(crate) fn format_megabytes(megabytes: f64) -> String {
    let to_tenths = |number: f64| (number * 10.0).round() / 10.0;
    match megabytes {
        1e6.. => format!("{}\u{a0}TB", to_tenths(megabytes / 1e6)),
        1e3.. => format!("{}\u{a0}GB", to_tenths(megabytes / 1e3)),
        1.0.. => format!("{}\u{a0}MB", megabytes.round()),
        0.1.. => format!("{}\u{a0}MB", to_tenths(megabytes)),
        _ => format!("{}\u{a0}kB", to_tenths(megabytes * 1e3)),
    }
}
