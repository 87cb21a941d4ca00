//! The command line. `crates/tools/cli` has its code.

use std::process::ExitCode;

/// The site's archive, which build.rs provides.
#[cfg(feature = "bundled")]
const BUNDLED_SITE: &[u8] = include_bytes!(env!("RINGSIDE_SITE"));
#[cfg(not(feature = "bundled"))]
const BUNDLED_SITE: &[u8] = &[];

fn main() -> ExitCode {
    ringside_cli::main(BUNDLED_SITE)
}
