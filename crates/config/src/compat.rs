//! The old names of renamed methods.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../engine/src/compat/macros.rs"]
mod macros;

use crate::{ConfigReport, EffectiveValue, Severity};

renamed_methods! {
    impl ConfigReport {
        fn worst(&self) -> Option<Severity> = max_severity;
    }
    impl EffectiveValue {
        fn is_usual(&self) -> bool = is_default;
        fn is_given(&self) -> bool = is_explicit;
    }
}
