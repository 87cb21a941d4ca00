//! Makes a copy of Loki whose clock is wrong. Go reads the time without libc, and Linux's time namespaces leave the
//! wall clock alone, so the copy adds the offset in `time.now` itself. That only works on x86-64.

use std::fs;
use std::path::Path;

use crate::loki_path;

/// The end of `time.now` in Go's runtime/time_linux_amd64.s, which loads both clocks from the stack.
const LOAD_CLOCKS: [&[u8]; 5] = [
    b"\x48\x8b\x44\x24\x10",         // MOVQ 16(SP), AX
    b"\x48\x8b\x7c\x24\x18",         // MOVQ 24(SP), DI
    b"\x48\x8b\x0c\x24",             // MOVQ 0(SP), CX
    b"\x48\x69\xc9\x00\xca\x9a\x3b", // IMULQ $1000000000, CX
    b"\x48\x8b\x54\x24\x08",         // MOVQ 8(SP), DX
];
/// POPQ CX, DX, AX and DI. That is shorter, and the next instruction restores SP anyway.
const POP_CLOCKS: &[u8] = b"\x59\x5a\x58\x5f";
const ADD_TO_SECONDS: &[u8] = b"\x48\x05";
const NOP: u8 = 0x90;

pub(super) fn write_loki_with_offset(path: &Path, seconds: i32) {
    let original = LOAD_CLOCKS.concat();
    let mut patched = [POP_CLOCKS, LOAD_CLOCKS[3], ADD_TO_SECONDS, &seconds.to_le_bytes()].concat();
    patched.resize(original.len(), NOP);

    // Copying it first keeps it executable.
    fs::copy(loki_path(), path).unwrap();
    let mut binary = fs::read(path).unwrap();
    let start = binary.windows(original.len()).position(|code| code == original);
    let start = start.expect("this needs a Loki for x86-64 whose `time.now` has the known code");
    binary[start..start + patched.len()].copy_from_slice(&patched);
    fs::write(path, binary).unwrap();
}
