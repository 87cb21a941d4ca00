//! The site generator. `crates/tools/site` has its code.

use std::process::ExitCode;

fn main() -> ExitCode {
    ringside_site::main()
}
