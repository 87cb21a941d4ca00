//! Reorders the functions of a WASM module so that similar ones are adjacent, which makes the compressed file
//! 4 % smaller.
//!
//! wasm-bindgen sorts functions by size. But generic code appears in a module many times, and the nearer an
//! earlier copy is, the fewer bits a back-reference to it takes.

use std::convert::Infallible;
use std::fs;
use std::path::Path;

use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{CodeSectionReader, CustomSectionReader, FunctionSectionReader, Parser, Payload, TypeRef};

use crate::pack::{self, PackError};

/// Functions are compared by their n-grams of this many bytes. Of the values that were tried for these
/// constants, these gave the smallest figure module.
const NGRAM_LEN: usize = 6;
/// An n-gram that occurs in more functions than this says little about their similarity.
const MAX_NGRAM_FUNCTIONS: usize = 1_000;
/// How fast an n-gram's weight decays with each following function of `TYPICAL_BODY_BYTES`.
const DECAY_RATE: f32 = 0.105;
const TYPICAL_BODY_BYTES: f32 = 180.0;

/// Rewrites the WASM modules in `dist` that haven't been compressed yet.
pub(crate) fn reorder_modules(dist: &Path) -> Result<(), PackError> {
    for path in pack::list_files(dist)? {
        if path.extension().is_some_and(|extension| extension == "wasm")
            && !pack::append_extension(&path, "br").exists()
        {
            let wasm = fs::read(&path).map_err(|source| PackError::Read { path: path.clone(), source })?;
            let reordered = reorder_functions(&wasm)
                .map_err(|source| PackError::Reorder { path: path.clone(), source })?;
            pack::write(&path, reordered)?;
        }
    }
    Ok(())
}

fn reorder_functions(wasm: &[u8]) -> Result<Vec<u8>, Error> {
    let (mut imported, mut bodies) = (0, Vec::new());
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imported += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::CodeSectionEntry(body) => bodies.push(body.as_bytes()),
            _ => {}
        }
    }
    let order = order_by_similarity(&bodies);
    let mut new_indices: Vec<_> = (0..imported + order.len() as u32).collect();
    for (new_index, function) in (imported..).zip(&order) {
        new_indices[imported as usize + function] = new_index;
    }
    let mut module = Module::new();
    Reorder { order, new_indices }.parse_core_module(&mut module, Parser::new(0), wasm)?;
    Ok(module.finish())
}

/// A greedy order in which each function is the one that has the most in common with the last few.
fn order_by_similarity(bodies: &[&[u8]]) -> Vec<usize> {
    let mut ngrams = Vec::new();
    for (function, body) in bodies.iter().enumerate() {
        let number = |ngram: &[u8]| ngram.iter().fold(0, |number, byte| number << 8 | u64::from(*byte));
        ngrams.extend(body.windows(NGRAM_LEN).map(|ngram| (number(ngram), function)));
    }
    ngrams.sort_unstable();
    ngrams.dedup();
    // Index the functions by n-gram, and the n-grams by function.
    let shared = ngrams
        .chunk_by(|a, b| a.0 == b.0)
        .filter(|occurrences| (2..=MAX_NGRAM_FUNCTIONS).contains(&occurrences.len()));
    let shared: Vec<_> = shared.into_iter().collect();
    let mut ngrams_of = vec![Vec::new(); bodies.len()];
    for (ngram, occurrences) in shared.iter().enumerate() {
        occurrences.iter().for_each(|(_, function)| ngrams_of[*function].push(ngram));
    }
    // A long function has something in common with everything, so it gets a lower weight.
    let weights: Vec<_> = bodies.iter().map(|body| inverse_power(body.len(), 29)).collect();
    let (mut scores, mut remaining) = (vec![0.0; bodies.len()], (0..bodies.len()).collect::<Vec<_>>());
    let (mut order, mut best) = (Vec::new(), 0);
    let (mut position, mut last_seen) = (0.0, vec![f32::MIN; shared.len()]);
    while best < remaining.len() {
        let next = remaining.remove(best);
        order.push(next);
        let length = (bodies[next].len() as f32 / TYPICAL_BODY_BYTES).sqrt();
        position += length;
        let decay = weight_after(length);
        scores.iter_mut().for_each(|score| *score = if *score > 1e-9 { *score * decay } else { 0.0 });
        for &ngram in &ngrams_of[next] {
            // An n-gram counts once, from its latest occurrence; a rare one counts more.
            let faded = 1.0 - weight_after(position - std::mem::replace(&mut last_seen[ngram], position));
            let gain = faded * inverse_power(shared[ngram].len(), 10);
            shared[ngram].iter().for_each(|(_, other)| scores[*other] += gain * weights[*other]);
        }
        let better = |best: usize, index: usize| {
            if scores[remaining[index]] > scores[remaining[best]] { index } else { best }
        };
        best = (0..remaining.len()).fold(0, better);
    }
    order
}

/// `number` to the power of `-thirty_seconds / 32`. It uses only square roots, which are the same on every
/// machine, so the order is reproducible.
fn inverse_power(number: usize, thirty_seconds: u32) -> f32 {
    let root = (0..5).fold(number as f32, |root, _| root.sqrt());
    (0..thirty_seconds).fold(1.0, |power, _| power / root)
}

/// The fraction of its weight that an n-gram keeps after this many typical functions. It decays about
/// exponentially.
fn weight_after(functions: f32) -> f32 {
    (0..4).fold(1.0 / (1.0 + functions * DECAY_RATE / 16.0), |fraction, _| fraction * fraction)
}

/// Re-encodes a module with its non-imported functions in this `order`.
struct Reorder {
    order: Vec<usize>,
    /// The new index of each function, including imported ones.
    new_indices: Vec<u32>,
}

impl Reencode for Reorder {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, Error> {
        Ok(self.new_indices.get(function as usize).copied().unwrap_or(function))
    }

    /// Drops custom sections. No browser needs them, and the name section would still have the old order.
    fn parse_custom_section(&mut self, _: &mut Module, _: CustomSectionReader<'_>) -> Result<(), Error> {
        Ok(())
    }

    fn parse_function_section(
        &mut self,
        new: &mut FunctionSection,
        old: FunctionSectionReader<'_>,
    ) -> Result<(), Error> {
        let types = old.into_iter().collect::<Result<Vec<_>, _>>()?;
        for function in &self.order {
            new.function(types[*function]);
        }
        Ok(())
    }

    fn parse_code_section(&mut self, new: &mut CodeSection, old: CodeSectionReader<'_>) -> Result<(), Error> {
        let bodies = old.into_iter().collect::<Result<Vec<_>, _>>()?;
        self.order
            .clone()
            .into_iter()
            .try_for_each(|function| self.parse_function_body(new, bodies[function].clone()))
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{EntityType, ExportKind, ExportSection, Function, ImportSection, TypeSection};

    use super::*;

    /// A module that imports function 0. Each of its own functions drops a constant and calls a function; the
    /// last one that drops `SEVENS` is exported.
    fn test_module(functions: &[(i64, u32)]) -> Vec<u8> {
        let (mut types, mut imports) = (TypeSection::new(), ImportSection::new());
        types.ty().function([], []);
        imports.import("page", "draw", EntityType::Function(0));
        let (mut declared, mut exports, mut code) =
            (FunctionSection::new(), ExportSection::new(), CodeSection::new());
        for (number, callee) in functions {
            let mut body = Function::new([]);
            body.instructions().i64_const(*number).drop().call(*callee).end();
            declared.function(0);
            code.function(&body);
        }
        let exported = functions.iter().rposition(|(number, _)| *number == SEVENS).unwrap();
        exports.export("main", ExportKind::Func, 1 + exported as u32);
        let mut module = Module::new();
        module.section(&types).section(&imports).section(&declared).section(&exports).section(&code);
        module.finish()
    }

    const SEVENS: i64 = 7_777_777_777_777_777;

    #[test]
    fn similar_functions_come_together_and_calls_and_exports_follow_them() {
        let before = test_module(&[(SEVENS, 0), (i64::MIN, 3), (SEVENS, 2)]);
        assert_eq!(
            reorder_functions(&before).unwrap(),
            test_module(&[(SEVENS, 0), (SEVENS, 3), (i64::MIN, 2)])
        );
    }

    #[test]
    fn a_truncated_module_is_an_error() {
        let whole = test_module(&[(SEVENS, 0)]);
        assert!(reorder_functions(&whole[..whole.len() - 2]).is_err());
    }
}
