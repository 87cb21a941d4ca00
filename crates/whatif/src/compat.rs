//! The old names of renamed methods.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../engine/src/compat/macros.rs"]
mod macros;

use ringside_cluster::endpoints::ring::RingPage;
use serde_json::Value;

use crate::{ChartUnit, Estimate, WhatIfAnswer, WhatIfQuery, WhatifError};

renamed_methods! {
    impl ChartUnit {
        fn text(self, value: f64) -> String = format;
    }
    impl Estimate {
        fn spread(samples: impl Iterator<Item = f64>) -> Self = median;
        fn share(hit_count: usize, run_count: usize) -> Self = proportion;
    }
    impl WhatIfAnswer {
        fn for_page(&self, query: &WhatIfQuery, width: f64) -> Value = to_web_json;
        fn watch_link(&self) -> Option<String> = link_from_start;
        fn svg(&self, width: f64) -> String = to_svg;
    }
    impl WhatIfQuery {
        fn start_from(&mut self, page: RingPage) -> Result<(), WhatifError> = use_real_ring;
        fn conclude(&self, samples: &[crate::Samples]) -> WhatIfAnswer = build_answer;
    }
}
