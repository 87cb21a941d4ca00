//! Keeps one of each set of identical functions in a WASM module.
//!
//! The compiler does that within a crate, but the linker doesn't between crates. Pointers to merged functions still
//! differ, because each keeps its place in the table.

use std::collections::BTreeMap;

use wasm_encoder::reencode::Error;

use crate::functions::Functions;

pub fn merge_functions(wasm: &[u8]) -> Result<Vec<u8>, Error> {
    let mut wasm = wasm.to_vec();
    // Functions that called different copies are identical afterwards.
    while let Some(merged) = merge_once(&wasm)? {
        wasm = merged;
    }
    Ok(wasm)
}

/// `None` if all functions differ.
fn merge_once(wasm: &[u8]) -> Result<Option<Vec<u8>>, Error> {
    let functions = Functions::read(wasm)?;
    let mut kept = Vec::new();
    let mut places = Vec::new();
    let mut places_by_content = BTreeMap::new();
    for (function, content) in functions.types.iter().zip(&functions.bodies).enumerate() {
        let place = *places_by_content.entry(content).or_insert(kept.len());
        if place == kept.len() {
            kept.push(function);
        }
        places.push(place);
    }

    if kept.len() == places.len() {
        return Ok(None);
    }
    functions.write(kept, &places).map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::functions::tests::{REPEATED_CONSTANT, test_module};

    #[test]
    fn identical_functions_are_merged_and_then_their_callers() {
        let before = test_module(&[(1, 0), (1, 0), (REPEATED_CONSTANT, 1), (2, 2), (REPEATED_CONSTANT, 2)]);
        let after = test_module(&[(1, 0), (REPEATED_CONSTANT, 1), (2, 1)]);
        assert_eq!(merge_functions(&before).unwrap(), after);
    }
}
