//! Reorders the functions of a WASM module so that similar ones are adjacent, which makes the compressed file
//! 4 % smaller.
//!
//! wasm-bindgen sorts functions by size, which scatters the many near-identical copies of generic code. The
//! closer an earlier copy is, the fewer bits the compressor needs to refer back to it.

use wasm_encoder::reencode::Error;

use crate::functions::Functions;

/// Functions are compared by their n-grams of this many bytes. This constant and the three below are tuned to
/// give the smallest compressed WASM module for the figure.
const NGRAM_LEN: usize = 6;
/// An n-gram that occurs in more functions than this says little about their similarity.
const MAX_NGRAM_FUNCTIONS: usize = 1_000;
/// How fast an n-gram's weight decays with each following function of typical size (`TYPICAL_BODY_BYTES`).
const DECAY_RATE: f32 = 0.105;
const TYPICAL_BODY_BYTES: f32 = 180.0;

pub fn reorder_functions(wasm: &[u8]) -> Result<Vec<u8>, Error> {
    let functions = Functions::read(wasm)?;
    let order = order_by_similarity(&functions.bodies);
    let mut places = vec![0; order.len()];
    for (place, function) in order.iter().enumerate() {
        places[*function] = place;
    }
    functions.write(order, &places)
}

/// Orders the functions greedily: the next function is always the one that shares the most n-grams with the
/// functions placed most recently. Returns indices into `bodies`.
fn order_by_similarity(bodies: &[&[u8]]) -> Vec<usize> {
    let mut ngrams = Vec::new();
    for (function, body) in bodies.iter().enumerate() {
        let ngram_key = |ngram: &[u8]| ngram.iter().fold(0, |number, byte| number << 8 | u64::from(*byte));
        ngrams.extend(body.windows(NGRAM_LEN).map(|ngram| (ngram_key(ngram), function)));
    }
    ngrams.sort_unstable();
    ngrams.dedup();
    // Index the functions by n-gram, and the n-grams by function.
    let shared_ngrams = ngrams
        .chunk_by(|a, b| a.0 == b.0)
        .filter(|occurrences| (2..=MAX_NGRAM_FUNCTIONS).contains(&occurrences.len()));
    let shared_ngrams: Vec<_> = shared_ngrams.into_iter().collect();
    let mut ngrams_by_function = vec![Vec::new(); bodies.len()];
    for (ngram, occurrences) in shared_ngrams.iter().enumerate() {
        occurrences.iter().for_each(|(_, function)| ngrams_by_function[*function].push(ngram));
    }
    // A long function shares n-grams with most other functions, so it gets a lower weight.
    let weights: Vec<_> = bodies.iter().map(|body| inverse_power(body.len(), 29)).collect();
    let (mut scores, mut remaining) = (vec![0.0; bodies.len()], (0..bodies.len()).collect::<Vec<_>>());
    let (mut order, mut best_index) = (Vec::new(), 0);
    let (mut position, mut last_position_by_ngram) = (0.0, vec![f32::MIN; shared_ngrams.len()]);
    while best_index < remaining.len() {
        let next_function = remaining.remove(best_index);
        order.push(next_function);
        let relative_length = (bodies[next_function].len() as f32 / TYPICAL_BODY_BYTES).sqrt();
        position += relative_length;
        let decay = weight_after(relative_length);
        scores.iter_mut().for_each(|score| *score = if *score > 1e-9 { *score * decay } else { 0.0 });
        for &ngram in &ngrams_by_function[next_function] {
            // Each n-gram counts once, from its latest occurrence, so only the weight that it has lost since
            // then is added. Rare n-grams count more.
            let lost_weight = 1.0
                - weight_after(position - std::mem::replace(&mut last_position_by_ngram[ngram], position));
            let gain = lost_weight * inverse_power(shared_ngrams[ngram].len(), 10);
            shared_ngrams[ngram].iter().for_each(|(_, other)| scores[*other] += gain * weights[*other]);
        }
        let pick_higher_score = |best_index: usize, index: usize| {
            if scores[remaining[index]] > scores[remaining[best_index]] { index } else { best_index }
        };
        best_index = (0..remaining.len()).fold(0, pick_higher_score);
    }
    order
}

/// Returns `base` to the power of `-numerator / 32`. Unlike `powf`, square roots give the same result on
/// every machine, so the function order is reproducible.
fn inverse_power(base: usize, numerator: u32) -> f32 {
    let root = (0..5).fold(base as f32, |root, _| root.sqrt());
    (0..numerator).fold(1.0, |power, _| power / root)
}

/// The fraction of its weight that an n-gram keeps after `distance`, measured in functions of typical size.
/// The decay is approximately exponential.
fn weight_after(distance: f32) -> f32 {
    (0..4).fold(1.0 / (1.0 + distance * DECAY_RATE / 16.0), |fraction, _| fraction * fraction)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::functions::tests::{REPEATED_CONSTANT, test_module};

    #[test]
    fn reordering_groups_similar_functions_and_updates_calls_and_exports() {
        let before = test_module(&[(REPEATED_CONSTANT, 0), (i64::MIN, 3), (REPEATED_CONSTANT, 2)]);
        assert_eq!(
            reorder_functions(&before).unwrap(),
            test_module(&[(REPEATED_CONSTANT, 0), (REPEATED_CONSTANT, 3), (i64::MIN, 2)])
        );
    }

    #[test]
    fn a_truncated_module_is_an_error() {
        let wasm = test_module(&[(REPEATED_CONSTANT, 0)]);
        assert!(reorder_functions(&wasm[..wasm.len() - 2]).is_err());
    }
}
