//! Says in one sentence what led to a log line.

use ringside_engine::base::text::{format_short_list, plural};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::DnsAnswer;
use ringside_engine::sim::trace::{LogTopic, MessageContent, Peer, Trace, TraceKind};

pub fn explain_line(trace: &Trace, line: usize) -> String {
    let event = &trace.events[line];
    let name = |pod: u32| &trace.pod_names[pod as usize];
    let pod = name(event.pod);
    let causes = trace.with_causes([line]);
    let messages = || causes.iter().filter_map(|cause| trace.events[*cause].message());
    let count =
        |content: MessageContent| messages().filter(|message| message.content == content).count() as u64;
    match event.log_line().map(|(_, topic)| topic) {
        Some(LogTopic::ProbeFailed { about }) => {
            let detour = match count(MessageContent::IndirectPing) {
                0 => String::new(),
                helpers => format!(", not even by asking {} to try", plural(helpers, "other pod")),
            };
            format!("{pod} suspects {}, because it pinged it and got no ack{detour}.", name(about))
        }
        Some(LogTopic::MarkedDead { about: subject }) => {
            let suspicion = trace.events[..line].iter().rfind(|other| {
                other.pod == event.pod
                    && matches!(other.kind, TraceKind::Belief { about, to: MemberState::Suspect, .. } if about == subject)
            });
            let length = suspicion.map(|suspicion| DurationStyle::Words.format(event.at.since(suspicion.at)));
            let when = length
                .map_or_else(|| "in time".to_owned(), |length| format!("within {length} of the suspicion"));
            format!("{pod} declares {} dead, because no refutation came {when}.", name(subject))
        }
        Some(LogTopic::Refuted) => {
            let has_waited = messages().next_back().is_some_and(|message| message.has_waited);
            let how = if has_waited { "woke up and read" } else { "read" };
            format!(
                "{pod} {how} an accusation against itself, so it answers that it is alive, with a higher incarnation number."
            )
        }
        _ if messages().next().is_none() => format!("No recent message led {pod} to this line."),
        _ => {
            let lookups = count(MessageContent::Lookup);
            let has_address = messages().any(|message| {
                matches!(message.content, MessageContent::LookupAnswer(DnsAnswer::Addresses(_)))
            });
            let requests = || {
                messages().filter(|message| message.from == Peer::Pod(event.pod) && message.to != Peer::Dns)
            };
            let lost = requests().filter(|message| message.read_at.is_none()).count() as u64;
            let mut reached: Vec<_> = (messages()
                .filter(|message| message.content == MessageContent::Exchange { is_reply: true }))
            .filter_map(|reply| match reply.from {
                Peer::Pod(from) if from == event.pod => Some("itself"),
                Peer::Pod(from) => Some(&**name(from)),
                _ => None,
            })
            .collect();
            reached.dedup();
            let times = if lookups == 1 { "once".to_owned() } else { format!("{lookups} times") };
            let facts = [
                (lookups > 0 && !has_address)
                    .then(|| format!("asked DNS {times} for pods to join, and got no address")),
                has_address.then(|| format!("asked DNS {times} for pods to join")),
                (lost > 0).then(|| format!("sent {} that got no answer", plural(lost, "request"))),
                (!reached.is_empty())
                    .then(|| format!("swapped lists with {}", format_short_list(&reached, 3))),
            ];
            let facts: Vec<_> = facts.into_iter().flatten().collect();
            if facts.is_empty() {
                return format!("The highlighted messages led {pod} to this line.");
            }
            format!("Before this line, {pod} {}.", facts.join(", then "))
        }
    }
}
