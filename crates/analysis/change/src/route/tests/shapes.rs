//! Random clusters. The tests of What if also compile this file.

use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::base::prng::Prng;

pub(super) fn random_shape(prng: &mut Prng, max_ingesters: usize) -> ClusterShape {
    let ingesters = 1 + prng.index(max_ingesters);
    let zones = [1, 1, 1, 2, 3, 3][prng.index(6)];
    let factor = [1, 2, 3, 3, 3, 3, 4, 5][prng.index(8)];
    ClusterShape {
        heartbeat_timeout_secs: [10, 30, 60, 60, 60, 60, 60, 60, 120, 300][prng.index(10)],
        strategy: Strategy::ALL[prng.index(3)],
        folders: ClusterShape::new(1, 1).with_volumes(prng.index(3) > 0).folders,
        flushes_on_shutdown: prng.index(3) == 0,
        ..ClusterShape::replicated(ingesters, zones, factor)
    }
}
