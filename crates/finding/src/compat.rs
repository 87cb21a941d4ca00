//! The old names of renamed methods.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../engine/src/compat/macros.rs"]
mod macros;

use crate::Finding;

renamed_methods! {
    impl Finding {
        fn parts(&self) -> (&str, &str) = headline_parts;
        fn then(&self) -> Option<(&'static str, &str)> = follow_up;
        fn reason(&self) -> String = explanation_and_advice;
    }
}
