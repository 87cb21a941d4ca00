//! The parts of a story about joining: DNS above the pods, and the subject's calls below them.

use std::net::Ipv4Addr;

use maud::{Markup, html};
use ringside_draw::pods::picture::Mark;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::DnsAnswer;
use ringside_engine::sim::trace::{MessageContent, Peer, ProcessChange, TraceKind, TracedMessage};

use super::frame::{Frame, colour_name, percent, render_mark};
use super::script::SERVICE;

pub(super) fn dns_answer(message: &TracedMessage) -> Option<&DnsAnswer> {
    match &message.content {
        MessageContent::LookupAnswer(answer) => Some(answer),
        _ => None,
    }
}

/// The Service's list as it is now, and the last answer that the subject got.
pub(super) fn service(frame: &Frame<'_>) -> Markup {
    let world = &frame.simulation.world;
    let subject = frame.subject.pod;
    let own_names = world.options.groups[subject.group as usize].join_members.as_ref();
    let names = own_names.unwrap_or(&world.options.memberlist.join_members).join(", ");
    let own_events = frame.events().filter(|event| event.pod == subject.index);
    let answer = own_events.rev().find_map(|event| dns_answer(event.message()?));
    let exists = world.options.dns.service == SERVICE;
    html! {
        .story-dns {
            .story-lookup .idle[answer.is_none()] {
                p { "asks DNS " span { "for " span .bad[names != SERVICE] { (names) } } }
                @match answer {
                    None => p { "no lookup yet" },
                    Some(DnsAnswer::Addresses(_)) => b { "got the list" },
                    Some(DnsAnswer::NoSuchHost) => b .bad { "no such host" },
                    Some(DnsAnswer::Timeout) => b .bad { "no answer" },
                }
            }
            .story-box .crashed[!exists] {
                p { b { (SERVICE) } " " span { "headless Service" } }
                @if let DnsAnswer::Addresses(ips) = world.dns.clone().resolve(frame.simulation.now(), SERVICE) {
                    ul .story-list {
                        @for (pod, host) in frame.pods.iter().zip(&world.hosts).filter(|(_, host)| ips.contains(&host.ip)) {
                            li data-colour=(colour_name(pod.card.colour)) { samp { (Ipv4Addr::from(host.ip)) } " " span { (pod.card.name) } }
                        }
                    }
                } @else if exists {
                    p { "No pod is Ready, so the list is empty" }
                } @else {
                    p .bad { "This Service doesn’t exist" }
                }
            }
        }
    }
}

/// What became of the subject's calls to other pods, since the story's last action.
pub(super) fn calls(frame: &Frame<'_>) -> Markup {
    let subject = Peer::Pod(frame.subject.pod.index);
    let action_times = frame.simulation.steps().iter().map(|step| step.instant());
    let last_action = action_times.filter(|at| *at <= frame.simulation.now()).max();
    let events = frame.events().filter(|event| Some(event.at) >= last_action);
    let messages: Vec<_> =
        events.filter_map(|event| event.message()).filter(|message| message.from != message.to).collect();
    let exchanges = |is_reply| {
        messages.iter().filter(move |message| message.content == MessageContent::Exchange { is_reply })
    };
    let has_reply =
        exchanges(true).any(|reply| [reply.from, reply.to].contains(&subject) && reply.arrives_at.is_some());
    let (class, text) = match exchanges(false).rfind(|call| call.from == subject) {
        _ if has_reply => ("open", "exchanged rings over port 7946"),
        Some(call) if call.arrives_at.is_none() => ("blocked", "its calls to port 7946 fail"),
        Some(_) => ("open", "calls port 7946, but has no reply"),
        None => ("idle", "calls no other pod"),
    };
    html! { .story-calls .(class) { i {} i {} p { (text) } } }
}

/// A lane for each pod, with each lookup that it made.
pub(super) fn attempts(frame: &Frame<'_>) -> Markup {
    let end = frame.script.end();
    let share = |at: Instant| at.since(frame.script.origin).as_secs_f64() / end as f64;
    html! {
        .story-attempts {
            p { span { "attempts to join" } " " span { "Ready, and listed" } }
            @for pod in frame.ingesters() {
                span { (pod.card.name) }
                svg data-colour=(colour_name(pod.card.colour)) aria-hidden="true" {
                    @for event in frame.events().filter(|event| event.pod == pod.pod.index) {
                        @let x = share(event.at);
                        @if let TraceKind::Process(ProcessChange::Ready) = event.kind {
                            line x1=(percent(x)) x2=(percent(share(frame.simulation.now()))) {}
                        }
                        @match event.message().and_then(dns_answer) {
                            Some(DnsAnswer::Addresses(_)) => (render_mark(Mark::Answered, x)),
                            Some(_) => svg .failed x=(percent(x)) { path d="M-3-3l6 6m0-6l-6 6" {} },
                            None => {},
                        }
                    }
                }
            }
            p { @for third in 0..=3 { span { (end * third / 3) "\u{a0}s" } " " } }
        }
    }
}

/// A button for each `chain` line, which sets `link` to its number. The story's other lines say what that breaks.
pub(super) fn chain(frame: &Frame<'_>) -> Markup {
    let query = frame.script.query;
    html! {
        .story-chain role="group" aria-label="Break a link" {
            @for (number, line) in (1..).zip(query.lines("chain")) {
                @let (name, setting) = line.split_once(" | ").unwrap_or((line, ""));
                @let is_broken = query.text("link") == Some(&number.to_string());
                button type="button" value=(number) aria-pressed=(is_broken) data-set={ "before=0&link=" (if is_broken { 0 } else { number }) } {
                    i { (number) } " "
                    span { b { (name) } " " small { (setting) } } " "
                    span { @if is_broken { "Undo" } @else { "Break" } }
                }
            }
        }
        .story-links aria-hidden="true" {
            @for number in 1..=query.lines("chain").count() {
                i .broken[query.text("link") == Some(&number.to_string())] { (number) }
            }
        }
    }
}
