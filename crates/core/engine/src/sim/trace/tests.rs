use super::*;
use crate::sim::experiment::{catalog, swarm};
use crate::sim::{JournalEvent, Scenario, Simulation};

fn record(scenario: &Scenario) -> (Simulation, Trace) {
    let mut simulation = scenario.start().unwrap();
    let end = Instant::START + scenario.until.0;
    let trace = Trace::record(&mut simulation, |simulation| simulation.run_until(end));
    (simulation, trace)
}

/// The messages that led to the first line with this topic in a built-in scenario.
fn messages_before(scenario: &str, has_topic: impl Fn(LogTopic) -> bool) -> Vec<TracedMessage> {
    let (_, trace) = record(&catalog::find(scenario).unwrap());
    let line =
        trace.find(|event| event.log_line().is_some_and(|(_, topic)| has_topic(topic))).next().unwrap();
    trace.with_causes([line]).into_iter().filter_map(|index| trace.events[index].message().cloned()).collect()
}

fn contents(messages: &[TracedMessage]) -> Vec<MessageContent> {
    messages.iter().map(|message| message.content.clone()).collect()
}

#[test]
fn a_failed_probe_is_caused_by_its_unanswered_pings_and_the_nack() {
    let messages =
        messages_before("sigkill-one-of-three", |topic| matches!(topic, LogTopic::ProbeFailed { .. }));
    let Peer::Pod(prober) = messages[0].from else { panic!("{messages:?}") };
    let expected = [
        MessageContent::Ping { requester: None },
        MessageContent::IndirectPing,
        MessageContent::Ping { requester: Some(prober) },
        MessageContent::Nack,
    ];
    assert_eq!(contents(&messages), expected);
    let were_read: Vec<_> = messages.iter().map(|message| message.read_at.is_some()).collect();
    assert_eq!(were_read, [false, true, false, true]);
}

#[test]
fn a_refutation_is_caused_by_a_suspicion_that_waited_for_the_paused_pod() {
    let last = messages_before("cpu-starvation", |topic| topic == LogTopic::Refuted).pop().unwrap();
    assert!(matches!(last.content, MessageContent::Update(MemberUpdate::Suspect { .. })), "{last:?}");
    assert!(last.has_waited && last.read_at > last.arrives_at, "{last:?}");
}

#[test]
fn a_failed_fast_join_is_caused_by_the_lookup_that_found_no_pod() {
    let messages =
        messages_before("wrong-join-list", |topic| topic == LogTopic::JoinResult { is_fast: true });
    assert_eq!(
        contents(&messages),
        [MessageContent::Lookup, MessageContent::LookupAnswer(DnsAnswer::NoSuchHost)]
    );
}

#[test]
fn an_error_of_the_store_is_caused_by_the_request_that_it_did_not_answer() {
    let (_, trace) = record(&catalog::find("consul-outage").unwrap());
    let lines = trace.find(|event| event.log_line().is_some() && !event.causes.is_empty());
    let is_lost = |message: &TracedMessage| message.to == Peer::Store && message.arrives_at.is_none();
    assert!(
        trace.with_causes(lines).into_iter().any(|index| trace.events[index].message().is_some_and(is_lost))
    );
}

#[test]
fn in_random_runs_messages_were_sent_causes_come_first_and_the_fingerprint_stays() {
    for seed in 0..25 {
        let mut scenario = swarm::generate_scenario(seed);
        (scenario.options.journal_packets, scenario.options.journal) = (true, 0);
        let mut plain = scenario.start().unwrap();
        plain.world.journal = crate::sim::Journal::new(usize::MAX);
        plain.run_until(Instant::START + scenario.until.0);
        let (traced, trace) = record(&scenario);
        assert_eq!(traced.fingerprint(), plain.fingerprint(), "seed {seed}");

        let sent = plain.world.journal.entries().filter_map(|entry| match entry.what {
            JournalEvent::Packet { id, to, arrives, .. } | JournalEvent::PushPull { id, to, arrives, .. } => {
                Some((Some(id), entry.at, Peer::Pod(entry.pod?), Peer::Pod(to), arrives))
            }
            _ => None,
        });
        let mut recorded: Vec<_> = (trace.events.iter())
            .filter_map(|event| Some((event.at, event.message()?)))
            .filter(|(_, message)| matches!((message.from, message.to), (Peer::Pod(_), Peer::Pod(_))))
            .map(|(at, message)| (message.id, at, message.from, message.to, message.arrives_at))
            .collect();
        recorded.dedup();
        assert!(sent.eq(recorded), "seed {seed}");
        for (index, event) in trace.events.iter().enumerate() {
            let precedes = |cause: &usize| *cause < index && trace.events[*cause].at <= event.at;
            assert!(event.causes.iter().all(precedes), "seed {seed}: {event:?}");
        }
    }
}
