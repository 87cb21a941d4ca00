//! The old names of renamed methods.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../engine/src/compat/macros.rs"]
mod macros;

use crate::{Plan, PlanError, PlanRequest};

renamed_methods! {
    impl PlanRequest {
        fn first(&self) -> Result<Plan, PlanError> = preliminary_plan;
        fn answer(&self) -> Result<Plan, PlanError> = plan;
    }
}
