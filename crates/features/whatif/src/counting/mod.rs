//! Combinatorics and statistics about hash rings, shared by the what-if questions.

pub(super) mod combinations;
pub(super) mod estimate;
pub(super) mod independent_failures;
pub(super) mod loss_cases;
pub(super) mod multi_stream_pushes;
pub(super) mod random_ring;
pub(super) mod replica_sets;
pub(super) mod zone_sizes;
