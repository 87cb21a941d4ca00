//! Real clusters that are watched, as My cluster does it: every few seconds each process is asked again.

use std::time::Duration;

use super::capture::read;
use super::replay::ask_all;
use crate::base::time::WallTime;
use crate::cluster::watch::{Source, SourceKind};
use crate::doctor::rings::tests::snapshots::{fixtures, plain};
use crate::doctor::rings::{Assumed, Situation, Witness, judge};

/// What is said of a recorded cluster from one second to another, by a reader who has watched it since `from`.
fn watched(name: &str, from: u32, to: u32) -> Vec<Situation> {
    const START: i64 = 1_796_000_000;

    let replay = read(&fixtures().join("replays").join(name).with_extension("txt"));
    let mut sources = Vec::<Source>::new();
    let at = |second: u32| WallTime::from_unix_secs(START + i64::from(second));
    let mut told = Vec::new();
    for second in (from..to).step_by(2) {
        for Witness { name, host, answer, .. } in ask_all(&replay, second.into()) {
            let address = format!("http://{}/ring", host.unwrap_or_default());
            if sources.iter().all(|source| *source.address != *address) {
                sources.push(Source::new(&name, &address, SourceKind::Polled));
            }
            let source = sources.iter_mut().find(|source| *source.address == *address).unwrap();
            match answer {
                Ok(pages) => {
                    source.history.record(at(second), &pages.ring.unwrap(), Duration::from_secs(30));
                    (source.memberlist, source.metrics) = (pages.memberlist, pages.metrics);
                }
                Err(why) => source.history.miss(at(second), &why),
            }
        }
        let witnesses = sources.iter().filter_map(|source| Witness::of_source(source, at(second)));
        let witnesses = Vec::from_iter(witnesses);
        told.push(judge(&witnesses, &Assumed::of([].iter(), &witnesses)));
    }
    told
}

#[test]
fn what_takes_turns_on_pages_gets_one_verdict() {
    for (name, from, settled, to, key) in [
        ("24_heartbeat", 222, 262, 290, "time-out"),
        ("24b_heartbeat_0", 13, 60, 134, "time-out"),
        ("27_duplicate_id", 60, 80, 136, "duplicate-id"),
    ] {
        let told = watched(name, from, to);
        let mut lasting = told[((settled - from) / 2) as usize..].iter().map(|one| plain(&one.headline));
        let first = lasting.next().unwrap();
        let other = lasting.find(|other| *other != first);
        assert!(other.is_none(), "{name}: {first}\n{}", other.unwrap_or_default());
        assert_eq!(told.last().unwrap().findings[0].key, key, "{name}");
    }
}
