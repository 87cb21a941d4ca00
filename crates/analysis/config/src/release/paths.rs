//! Compares the names of given files with the paths in other files.

pub(crate) fn segments(path: &str) -> Vec<&str> {
    let mut segments = Vec::new();
    for segment in path.split(['/', '\\']) {
        match segment {
            "" | "." => {}
            ".." => _ = segments.pop(),
            name => segments.push(name),
        }
    }
    segments
}

/// How many segments at the ends of two paths agree.
pub(crate) fn likeness(name: &str, path: &str) -> usize {
    segments(name).into_iter().rev().zip(segments(path).into_iter().rev()).take_while(|(a, b)| a == b).count()
}
