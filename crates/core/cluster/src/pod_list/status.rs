//! A pod's status is kept in the platform's own terms, with any detail in parentheses as Docker writes it:
//! `Exited (137)`, `Error (1)`, `Pending (Insufficient cpu)`. Decisions read that form, and users see it in
//! words.

/// Adds an exit code or the scheduler's reason to a status.
pub(super) fn with_detail(status: &str, detail: Option<&str>) -> String {
    detail.map_or_else(|| status.to_owned(), |detail| format!("{status} ({detail})"))
}

/// The status as a short phrase, such as `Error with exit code 1`.
pub fn describe_status(status: &str) -> String {
    match status.strip_suffix(')').and_then(|status| status.split_once(" (")) {
        Some(("Exited", code)) => format!("exited with code {code}"),
        Some((status, code)) if code.parse::<i32>().is_ok() => format!("{status} with exit code {code}"),
        Some((status, reason)) => format!("{status}, {reason}"),
        None => status.to_owned(),
    }
}
