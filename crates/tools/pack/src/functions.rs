//! Reads the functions of a WASM module, and writes the module with another list of them.

use std::convert::Infallible;

use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{CodeSectionReader, CustomSectionReader, FunctionSectionReader, Parser, Payload, TypeRef};

pub(crate) struct Functions<'w> {
    wasm: &'w [u8],
    import_count: u32,
    /// The type and the code of each function that isn't imported.
    pub(crate) types: Vec<u32>,
    pub(crate) bodies: Vec<&'w [u8]>,
}

impl<'w> Functions<'w> {
    pub(crate) fn read(wasm: &'w [u8]) -> Result<Self, Error> {
        let mut functions = Self { wasm, import_count: 0, types: Vec::new(), bodies: Vec::new() };
        for payload in Parser::new(0).parse_all(wasm) {
            match payload? {
                Payload::ImportSection(section) => {
                    for import in section.into_imports() {
                        functions.import_count += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                    }
                }
                Payload::FunctionSection(section) => {
                    functions.types = section.into_iter().collect::<Result<_, _>>()?;
                }
                Payload::CodeSectionEntry(body) => functions.bodies.push(body.as_bytes()),
                _ => {}
            }
        }
        Ok(functions)
    }

    /// Writes only the functions in `order`. `places` says for each old function where in `order` its calls go.
    pub(crate) fn write(&self, order: Vec<usize>, places: &[usize]) -> Result<Vec<u8>, Error> {
        let moved = places.iter().map(|place| self.import_count + *place as u32);
        let new_indices = (0..self.import_count).chain(moved).collect();
        let mut module = Module::new();
        FunctionReorderer { order, new_indices }.parse_core_module(&mut module, Parser::new(0), self.wasm)?;
        Ok(module.finish())
    }
}

/// Re-encodes a module with its functions in a new order.
struct FunctionReorderer {
    /// The non-imported functions in their new order, as indices into the old code section.
    order: Vec<usize>,
    /// The new index of each function, including imported ones.
    new_indices: Vec<u32>,
}

impl Reencode for FunctionReorderer {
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
pub(crate) mod tests {
    use wasm_encoder::{EntityType, ExportKind, ExportSection, Function, ImportSection, TypeSection};

    use super::*;

    /// Builds a module that imports function 0 and defines one function for each (constant, callee) pair,
    /// which drops the constant and calls the callee. The last function that drops `REPEATED_CONSTANT` is
    /// exported.
    pub(crate) fn test_module(functions: &[(i64, u32)]) -> Vec<u8> {
        let (mut types, mut imports) = (TypeSection::new(), ImportSection::new());
        types.ty().function([], []);
        imports.import("page", "draw", EntityType::Function(0));
        let (mut declarations, mut exports, mut code) =
            (FunctionSection::new(), ExportSection::new(), CodeSection::new());
        for (constant, callee) in functions {
            let mut body = Function::new([]);
            body.instructions().i64_const(*constant).drop().call(*callee).end();
            declarations.function(0);
            code.function(&body);
        }
        let export_index =
            functions.iter().rposition(|(constant, _)| *constant == REPEATED_CONSTANT).unwrap();
        exports.export("main", ExportKind::Func, 1 + export_index as u32);
        let mut module = Module::new();
        module.section(&types).section(&imports).section(&declarations).section(&exports).section(&code);
        module.finish()
    }

    pub(crate) const REPEATED_CONSTANT: i64 = 7_777_777_777_777_777;
}
