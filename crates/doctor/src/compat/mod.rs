//! The public paths and names of earlier releases. A module takes its old names from the `in_…` module below.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../../engine/src/compat/macros.rs"]
mod macros;
mod methods;
mod superseded;

pub(crate) mod in_doctor_rings {
    pub use super::superseded::{diagnose, diagnose_all};
}

pub(crate) mod in_doctor_case_cross_check {
    pub use super::superseded::compare;
}
