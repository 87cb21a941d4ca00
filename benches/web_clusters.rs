//! The simulation benchmark in a browser: `make bench-web`. Natively there is nothing to run. It is separate
//! from the lookup benchmark, because the WebDriver treats a page that stays busy for too long as hung.

#[cfg(target_arch = "wasm32")]
mod clusters;

#[cfg(target_arch = "wasm32")]
mod web {
    use std::time::Duration;

    use wasm_bindgen_test::{Criterion, wasm_bindgen_bench, wasm_bindgen_test_configure};

    use super::clusters::{settled, warmed_up};

    wasm_bindgen_test_configure!(run_in_browser);

    /// Each call advances the same cluster by 50 ms.
    #[wasm_bindgen_bench]
    fn simulated_time(c: &mut Criterion) {
        for (nodes, mut cluster) in [(100, warmed_up(100)), (300, settled(300)), (1000, settled(1000))] {
            c.bench_function(&format!("50 ms of {nodes} nodes"), |b| {
                b.iter(|| {
                    cluster.run_until(cluster.now() + Duration::from_millis(50));
                    cluster.event_count()
                });
            });
        }
    }
}

fn main() {}
