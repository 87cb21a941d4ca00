//! Puts similar functions of a program next to each other, which makes its compressed file 4 % smaller.
//!
//! wasm-bindgen sorts them by size. But generic code is in a program many times, and the nearer an earlier copy is, the fewer bits
//! it takes to point to it.

use std::convert::Infallible;
use std::fs;
use std::path::Path;

use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{CodeSectionReader, CustomSectionReader, FunctionSectionReader, Parser, Payload, TypeRef};

use crate::pack::{self, PackError};

/// Functions are compared by their pieces of so many bytes. The numbers here gave the smallest figure of those that were tried.
const PIECE: usize = 6;
/// A piece that more functions have says little about them.
const COMMON: usize = 1_000;
/// How fast a piece loses its worth with each function of ordinary length that follows it.
const FADING: f32 = 0.105;
const ORDINARY: f32 = 180.0;

/// Rewrites the programs in a folder that is not packed yet.
pub(crate) fn order(dist: &Path) -> Result<(), PackError> {
    for path in pack::files(dist)? {
        if path.extension().is_some_and(|extension| extension == "wasm")
            && !pack::beside(&path, "br").exists()
        {
            let program = fs::read(&path).map_err(|source| PackError::Read { path: path.clone(), source })?;
            let ordered =
                ordered(&program).map_err(|source| PackError::Program { path: path.clone(), source })?;
            pack::write(&path, ordered)?;
        }
    }
    Ok(())
}

fn ordered(program: &[u8]) -> Result<Vec<u8>, Error> {
    let (mut imported, mut bodies) = (0, Vec::new());
    for payload in Parser::new(0).parse_all(program) {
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
    let order = by_likeness(&bodies);
    let mut numbers = Vec::from_iter(0..imported + order.len() as u32);
    for (number, function) in (imported..).zip(&order) {
        numbers[imported as usize + function] = number;
    }
    let mut module = Module::new();
    Reorder { order, numbers }.parse_core_module(&mut module, Parser::new(0), program)?;
    Ok(module.finish())
}

/// An order in which each function is the one that has most in common with the last few.
fn by_likeness(bodies: &[&[u8]]) -> Vec<usize> {
    let mut pieces = Vec::new();
    for (function, body) in bodies.iter().enumerate() {
        let number = |piece: &[u8]| piece.iter().fold(0, |number, byte| number << 8 | u64::from(*byte));
        pieces.extend(body.windows(PIECE).map(|piece| (number(piece), function)));
    }
    pieces.sort_unstable();
    pieces.dedup();
    // For each piece the functions that have it, and for each function its pieces.
    let shared =
        pieces.chunk_by(|one, next| one.0 == next.0).filter(|same| (2..=COMMON).contains(&same.len()));
    let shared = Vec::from_iter(shared);
    let mut pieces_of = vec![Vec::new(); bodies.len()];
    for (piece, same) in shared.iter().enumerate() {
        same.iter().for_each(|(_, function)| pieces_of[*function].push(piece));
    }
    // A long function has something in common with everything.
    let weights = Vec::from_iter(bodies.iter().map(|body| power(body.len(), 29)));
    let (mut scores, mut left) = (vec![0.0; bodies.len()], Vec::from_iter(0..bodies.len()));
    let (mut order, mut best) = (Vec::new(), 0);
    let (mut now, mut seen) = (0.0, vec![f32::MIN; shared.len()]);
    while best < left.len() {
        let next = left.remove(best);
        order.push(next);
        let takes = (bodies[next].len() as f32 / ORDINARY).sqrt();
        now += takes;
        let fades = left_after(takes);
        scores.iter_mut().for_each(|score| *score = if *score > 1e-9 { *score * fades } else { 0.0 });
        for &piece in &pieces_of[next] {
            // A piece counts once, from where it stood last; a rare one counts more.
            let faded = 1.0 - left_after(now - std::mem::replace(&mut seen[piece], now));
            let gain = faded * power(shared[piece].len(), 10);
            shared[piece].iter().for_each(|(_, other)| scores[*other] += gain * weights[*other]);
        }
        let better =
            |best: usize, place: usize| if scores[left[place]] > scores[left[best]] { place } else { best };
        best = (0..left.len()).fold(0, better);
    }
    order
}

/// One over `number` to the power of so many 32nds. Square roots are the same on every machine, so the order is too.
fn power(number: usize, thirty_seconds: u32) -> f32 {
    let root = (0..5).fold(number as f32, |root, _| root.sqrt());
    (0..thirty_seconds).fold(1.0, |power, _| power / root)
}

/// The share of its worth that a piece has after so many ordinary functions; it falls about exponentially.
fn left_after(functions: f32) -> f32 {
    (0..4).fold(1.0 / (1.0 + functions * FADING / 16.0), |share, _| share * share)
}

/// Writes a module again, with its own functions in this `order`.
struct Reorder {
    order: Vec<usize>,
    /// The new number of each function, imported ones included.
    numbers: Vec<u32>,
}

impl Reencode for Reorder {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, Error> {
        Ok(self.numbers.get(function as usize).copied().unwrap_or(function))
    }

    /// No browser needs these. One has names, in the old order.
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

    /// A program that imports function 0. Each of its own drops a number and calls a function; the last one that drops 7s is exported.
    fn program(functions: &[(i64, u32)]) -> Vec<u8> {
        let (mut types, mut imports) = (TypeSection::new(), ImportSection::new());
        types.ty().function([], []);
        imports.import("page", "draw", EntityType::Function(0));
        let (mut declared, mut exports, mut code) =
            (FunctionSection::new(), ExportSection::new(), CodeSection::new());
        for (number, called) in functions {
            let mut body = Function::new([]);
            body.instructions().i64_const(*number).drop().call(*called).end();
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
        let before = program(&[(SEVENS, 0), (i64::MIN, 3), (SEVENS, 2)]);
        assert_eq!(ordered(&before).unwrap(), program(&[(SEVENS, 0), (SEVENS, 3), (i64::MIN, 2)]));
    }

    #[test]
    fn a_program_that_is_cut_off_is_an_error() {
        let whole = program(&[(SEVENS, 0)]);
        assert!(ordered(&whole[..whole.len() - 2]).is_err());
    }
}
