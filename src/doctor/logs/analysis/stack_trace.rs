//! Finds the first function of Loki in the stack trace after a panic. Everything above it is Go's runtime or a library.

/// Where a stack trace ends at the latest, in lines.
const LONGEST: u32 = 80;

/// Functions of Loki and of what it shares with its siblings.
const OWN: [&str; 2] = ["github.com/grafana/", "github.com/cortexproject/cortex/"];

/// Maximum length of a function's name in bytes.
const LONGEST_NAME: usize = 160;

/// A stack trace that is being read.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Trace {
    /// The process that crashed, and its run.
    pub(crate) of: (u32, u32),
    lines: u32,
}

impl Trace {
    pub(crate) const fn begin(of: (u32, u32)) -> Self {
        Self { of, lines: 0 }
    }

    /// Takes the next line. Returns whether the trace goes on.
    pub(crate) const fn goes_on(&mut self) -> bool {
        self.lines += 1;
        self.lines < LONGEST
    }
}

/// Loki's own function in a line of a stack trace: `compactor.(*Compactor).loop`.
pub(crate) fn own_function(line: &str) -> Option<&str> {
    let at = OWN.iter().find_map(|start| line.find(start))?;
    let path = line[at..].split_whitespace().next()?;
    // The places of functions are on lines of their own, and vendored libraries have other owners.
    if path.contains(".go:") || line.contains("created by") || !path.contains('(') {
        return None;
    }
    let name = path.rsplit('/').next().unwrap_or_default();
    let arguments = name.rfind('(').filter(|at| *at > 0).unwrap_or(name.len());
    let name = &name[..arguments];
    (!name.is_empty() && name.len() <= LONGEST_NAME).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_own_function_is_found_in_any_wrapper() {
        for line in [
            "github.com/grafana/loki/v3/pkg/compactor.(*Compactor).loop(0xc000, {0x1, 0x2})",
            "loki-1  | github.com/grafana/loki/v3/pkg/compactor.(*Compactor).loop(0xc000)",
        ] {
            assert_eq!(own_function(line), Some("compactor.(*Compactor).loop"), "{line}");
        }
        for line in [
            "panic({0x1, 0x2})",
            "\t/src/github.com/grafana/loki/pkg/compactor/compactor.go:12 +0x1",
            "created by github.com/grafana/loki/pkg/compactor.New(0x1)",
            "runtime.goexit()",
        ] {
            assert_eq!(own_function(line), None, "{line}");
        }
    }
}
