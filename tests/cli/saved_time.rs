//! A saved page gets the same answer on any day.

use std::fs;

use ringside_cluster::endpoints::response::SavedResponse;
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::rings::{ClusterDiagnosis, Verdict};
use ringside_engine::base::time::WallTime;

use crate::{HEALTHY_PAGE, page_path, run_cli_with_input};

/// Unlike `/ring`, these only have their time in the `Date` header.
const INGESTERS: &str = "02_healthy/loki-1.memberlist_viewKey_ring.json.http";
const SCHEDULERS: &str = "02_healthy/loki-1.memberlist_viewKey_scheduler.json-pretty.http";
const ONE_KILLED: &str = "06_killed_after_heartbeat_timeout/loki-1.memberlist_viewKey_ring.json.http";

fn read(name: &str) -> String {
    fs::read_to_string(page_path(name)).unwrap()
}

fn body(name: &str) -> String {
    SavedResponse::parse(&read(name)).body.to_owned()
}

#[track_caller]
fn diagnose_on_any_day(pages: &[String]) -> ClusterDiagnosis {
    let [earlier, later] = [1_700_000_000, 1_900_000_000].map(|now| {
        let mut inputs = ClusterInputs::default();
        pages.iter().for_each(|page| inputs.add_page("loki-1", page).unwrap());
        inputs.diagnose(WallTime::from_unix_secs(now)).situation
    });
    assert_eq!(earlier, later);
    later
}

#[test]
fn a_page_keeps_the_time_of_its_header_among_other_pages() {
    for pages in [[HEALTHY_PAGE, SCHEDULERS], ["02_healthy/loki-1.memberlist.json.http", INGESTERS]] {
        let headline = diagnose_on_any_day(&pages.map(read)).headline;
        assert!(headline.contains("were alive"), "{headline}");
    }
}

#[test]
fn a_page_without_any_time_is_neither_healthy_nor_an_alarm() {
    for page in [INGESTERS, SCHEDULERS] {
        let diagnosis = diagnose_on_any_day(&[body(page)]);
        assert_eq!(diagnosis.verdict, Verdict::CantTell);
        assert!(diagnosis.headline.contains("when it was saved"), "{}", diagnosis.headline);
    }
}

#[test]
fn a_heartbeat_far_behind_the_others_needs_no_clock() {
    let headline = diagnose_on_any_day(&[body(ONE_KILLED)]).headline;
    assert!(headline.contains("overdue heartbeat: loki-3"), "{headline}");
}

#[test]
fn ring_and_owner_do_not_age_a_saved_page() {
    for page in [read(INGESTERS), body(INGESTERS)] {
        let table = String::from_utf8(run_cli_with_input(&["ring", "-"], &page).stdout).unwrap();
        assert!(table.contains("ACTIVE, ") && !table.contains("UNHEALTHY, "), "{table}");

        let owner = run_cli_with_input(&["owner", "-", "--labels", "{app=\"api\"}"], &page);
        assert!(owner.status.success(), "{owner:?}");
    }
}
