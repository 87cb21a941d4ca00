//! Exact counts and estimates over rings, which the questions share.

pub(super) mod combinations;
pub(super) mod estimate;
pub(super) mod independent_failures;
pub(super) mod loss_cases;
pub(super) mod multi_stream_pushes;
pub(super) mod random_ring;
pub(super) mod replica_sets;
pub(super) mod zone_sizes;
