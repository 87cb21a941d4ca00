//! Tests of the lifecyclers. The harness is in `driver`.

mod auto_forget;
mod basic;
mod driver;
mod ingester;
mod initial;
mod logs;
mod observe;
mod readiness;
mod rings;
mod stopping;
