//! One more run of each kind. The engine's prediction for each was written down before it first ran.

use super::object_store::Outage;
use super::recording::Setup;
use super::run::Run;
use super::{ONE, THREE_WITH_ONE_COPY, flush_to_filesystem, ingesters_are_slow};

#[test]
fn the_object_store_recovers_within_the_grace_period() {
    let mut run = Run::start("further_store", Setup { flush_on_shutdown: true, ..ONE });
    run.fail_store(Outage::All);
    run.wait_until_index_download_fails();
    run.observe("store fails");
    run.terminate(0);
    run.wait_until_flush_fails(0);
    run.observe("flush is stuck");
    run.repair_store();
    run.wait_until_stopped(0);
    run.delete_disk(0);
    run.start_pod(0);
    run.wait_until_requests_work();
    run.observe("restarted");
    run.finish();
}

#[test]
fn one_of_three_filesystems_is_lost_after_a_flush() {
    let mut run = flush_to_filesystem("further_filesystem", THREE_WITH_ONE_COPY);
    run.observe("flushed");
    run.kill(1);
    run.delete_disk(1);
    run.start_pod(1);
    run.wait_until_requests_work();
    run.observe("one disk lost");
    run.finish();
}

#[test]
fn the_only_pod_restarts_while_its_disk_is_full() {
    let mut run = Run::start("further_full_disk", ONE);
    run.fill_disk(0);
    run.observe("full");
    run.kill(0);
    run.start_pod(0);
    run.wait_until_disk_is_full(0);
    run.observe("restarted while full");
    run.free_disk(0);
    run.observe("freed");
    run.finish();
}

#[test]
fn one_of_three_ingesters_with_one_copy_is_slow() {
    ingesters_are_slow("further_slow", THREE_WITH_ONE_COPY, &[2]);
}
