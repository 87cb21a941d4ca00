//! Finds the first of Loki's functions in the stack trace after a panic. The frames above it belong to Go's
//! runtime or to a library.

pub(super) const MAX_TRACE_LINES: u32 = 80;

/// The import paths of Loki, and of the code that it shares with its sibling projects.
const LOKI_IMPORT_PREFIXES: [&str; 2] = ["github.com/grafana/", "github.com/cortexproject/cortex/"];

const MAX_FUNCTION_NAME_BYTES: usize = 160;

/// A stack trace that is being read.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StackTrace {
    pub(crate) process: u32,
    pub(crate) run: u32,
    pub(crate) line_count: u32,
}

/// Returns the function name in a stack trace line, if the function is one of Loki's:
/// `compactor.(*Compactor).loop`.
pub(crate) fn loki_function(line: &str) -> Option<&str> {
    let path_start = LOKI_IMPORT_PREFIXES.iter().find_map(|prefix| line.find(prefix))?;
    let path = line[path_start..].split_whitespace().next()?;
    // Source locations are on separate lines, and "created by" lines aren't frames of the panic.
    if path.contains(".go:") || line.contains("created by") || !path.contains('(') {
        return None;
    }
    let name = path.rsplit('/').next().unwrap_or_default();
    let arguments_start = name.rfind('(').filter(|offset| *offset > 0).unwrap_or(name.len());
    let name = &name[..arguments_start];
    (!name.is_empty() && name.len() <= MAX_FUNCTION_NAME_BYTES).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loki_function_is_found_with_and_without_a_line_prefix() {
        for line in [
            "github.com/grafana/loki/v3/pkg/compactor.(*Compactor).loop(0xc000, {0x1, 0x2})",
            "loki-1  | github.com/grafana/loki/v3/pkg/compactor.(*Compactor).loop(0xc000)",
        ] {
            assert_eq!(loki_function(line), Some("compactor.(*Compactor).loop"), "{line}");
        }
        for line in [
            "panic({0x1, 0x2})",
            "\t/src/github.com/grafana/loki/pkg/compactor/compactor.go:12 +0x1",
            "created by github.com/grafana/loki/pkg/compactor.New(0x1)",
            "runtime.goexit()",
        ] {
            assert_eq!(loki_function(line), None, "{line}");
        }
    }
}
