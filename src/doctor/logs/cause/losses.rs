//! Members that are gone, or were for a while: which ones, how, since when, and what follows.

use std::collections::BTreeSet;
use std::fmt::Display;

use super::members::{How, Loss, losses};
use super::template::{Cause, clock};
use super::user_impact::Harm;
use crate::base::text::short_list;
use crate::cluster::platform::{address_or, name_or};
use crate::doctor::finding::scenarios;
use crate::doctor::finding::scenarios::SEVERAL_LOST;
use crate::doctor::finding::templates::Words;
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::model::Peer;
use crate::doctor::logs::report::wording;
use crate::doctor::logs::report::wording::times;

/// With more names the sentence would be too long.
const NAMED: usize = 4;

/// Members that are gone, unless `told` already names them.
pub(super) fn find(analysis: &Analysis<'_>, harm: &Harm, told: &[Cause]) -> Option<Cause> {
    let is_told = |loss: &Loss| told.iter().any(|cause| cause.incident.pods.contains(&loss.name));
    let mut losses = losses(analysis);
    losses.retain(|loss| !is_told(loss));
    // Only the latest loss of each member counts.
    let is_last = |loss: &&Loss| !losses.iter().any(|other| other.name == loss.name && other.at > loss.at);
    let gone = losses.iter().filter(is_last).filter(|loss| loss.back.is_none());
    // A member without its own log is probably back if requests failed without it and work again.
    let is_missed = |loss: &&Loss| {
        !matches!(loss.how, How::Declared | How::Stale) || harm.end().is_none() || loss.at > harm.end()
    };
    let (gone, settled): (Vec<_>, Vec<_>) = gone.partition(is_missed);
    let is_starting = !gone.is_empty() && gone.iter().all(|loss| loss.starting.is_some());
    let cause = match (is_trouble(&gone, harm), settled.is_empty()) {
        (true, _) if is_starting => starting(&gone, harm),
        (true, _) => gone_now(analysis, &gone, &losses, harm),
        (false, false) => settled_since(&settled, harm),
        (false, true) => over(&losses, harm).or_else(|| asked_to_stop(&losses, harm))?,
    };
    Some(cause.with_lines(analysis, None))
}

/// Members that stopped as told are only trouble if requests fail.
fn is_trouble(gone: &[&Loss], harm: &Harm) -> bool {
    let first = gone.iter().filter_map(|loss| loss.at).min();
    match gone.iter().any(|loss| !matches!(loss.how, How::Stopped | How::Crashed)) {
        true => true,
        false => !gone.is_empty() && harm.goes_on() && harm.any_since(first),
    }
}

fn gone_now(analysis: &Analysis<'_>, gone: &[&Loss], all: &[Loss], harm: &Harm) -> Cause {
    let names = Vec::from_iter(gone.iter().map(|loss| loss.name.as_str()));
    let since = gone.iter().filter_map(|loss| loss.at).min();
    let is_stale = gone.iter().all(|loss| loss.how == How::Stale);
    let who = match gone {
        [one] if is_stale => format!("The ingester {} is UNHEALTHY in the ring", one.name),
        _ if is_stale => {
            format!("{} ingesters are UNHEALTHY in the ring: {}", gone.len(), short_list(&names, NAMED))
        }
        [one] => alone(one, all),
        _ => format!("{}: {}", so_many(analysis, &names), each(gone)),
    };
    let harmed = harm.of_cause(since);
    let mut why = Vec::from_iter(reasons(gone));
    let is_gone = |loss: &&Loss| gone.iter().any(|gone| gone.name == loss.name && gone.at == loss.at);
    let before = Vec::from_iter(all.iter().filter(|loss| loss.how != How::Stopped && !is_gone(loss)));
    if !before.is_empty() {
        why.push(format!("Lost before that: {}.", each(&before)));
    }
    let name = if harmed.is_empty() { "lost/unnoticed" } else { "lost" };
    let first = all.iter().filter_map(|loss| loss.at).min();
    let is_outage = gone.len() > 1 && !harmed.is_empty();
    let mut cause = cause(name, gone, &[("who", &who), ("reasons", &why.join(" "))]);
    if is_outage {
        cause.incident.scenario = scenarios::of_cause(SEVERAL_LOST);
    }
    cause.followed_by(harmed).at(first, None)
}

/// The lost members have new processes, which aren't up yet.
fn starting(gone: &[&Loss], harm: &Harm) -> Cause {
    let told = gone.iter().map(|loss| format!("{} {}", loss.name, was(loss)));
    let since = gone.iter().filter_map(|loss| loss.starting).max();
    let have = if gone.len() == 1 { "has" } else { "have" };
    let words: &Words<'_> = &[
        ("who", &short_list(&Vec::from_iter(told), NAMED)),
        ("have", &have),
        ("since", &clock("since", since)),
        ("reasons", &Vec::from_iter(reasons(gone)).join(" ")),
    ];
    let first = gone.iter().filter_map(|loss| loss.at).min();
    cause("lost/starting", gone, words).followed_by(harm.of_cause(first)).at(first, since)
}

fn cause(name: &str, losses: &[&Loss], words: &Words<'_>) -> Cause {
    let (check, fix) = advice(losses);
    let advice: [(&str, &dyn Display); 2] = [("check", &check), ("fix", &fix)];
    let cause = Cause::new(name, &[words, &advice].concat());
    let mut cause = cause.about(losses.iter().map(|loss| loss.name.clone()));
    cause.incident.peers = losses
        .iter()
        .map(|loss| Peer { name: loss.name.clone(), count: loss.starts.max(1) as u64 })
        .collect();
    let alive = losses.first().filter(|first| first.how == How::Unheard);
    let avoid = |one: &&Loss| format!("Leave the entry of {} in the ring: the process is alive.", one.name);
    cause.incident.avoid = alive.map(avoid);
    cause
}

/// Members that only others reported as lost, while requests work again.
fn settled_since(lost: &[&Loss], harm: &Harm) -> Cause {
    let first = lost.iter().filter_map(|loss| loss.at).min();
    let (name, who) = match lost {
        [one] => ("lost/settled", format!("{} {}", one.name, was(one))),
        _ => ("lost/all-settled", format!("{} were lost", each(lost))),
    };
    cause(name, lost, &[("who", &who)]).followed_by(harm.of_cause(first)).at(first, harm.end())
}

/// All members are back.
fn over(losses: &[Loss], harm: &Harm) -> Option<Cause> {
    let first = losses.iter().filter_map(|loss| loss.at).min();
    let is_noted = |loss: &&Loss| match loss.how {
        How::Stopped => false,
        _ => loss.back.is_some(),
    };
    let back = Vec::from_iter(losses.iter().filter(is_noted));
    let one = back.first()?;
    if harm.goes_on() {
        return None;
    }
    let until = back.iter().filter_map(|loss| loss.back).max();
    let harmed = harm.of_cause(first);
    let times = back.iter().filter(|loss| loss.name == one.name).count();
    let who = match (back.len(), times) {
        (1, _) if one.how == How::Unheard => format!("{} {}", one.name, was(one)),
        (1, _) => format!("{} {} and came back{}", one.name, was(one), clock("at", one.back)),
        (all, times) if all == times => format!(
            "{} was lost {}{}{}, and is back",
            one.name,
            wording::times(times as u64),
            clock("between", one.at),
            clock("and", until)
        ),
        _ => format!("{} were lost and came back{}", each(&back), clock("by", until)),
    };
    let why = reasons(&back).collect::<Vec<_>>().join(" ");
    let name = if times > 1 { "lost/often" } else { "lost/before" };
    let cause = cause(name, &back, &[("who", &who), ("reasons", &why)]);
    Some(cause.followed_by(harmed).at(first, until))
}

/// Members that stopped as they were told to, while the others kept running.
fn asked_to_stop(losses: &[Loss], harm: &Harm) -> Option<Cause> {
    let stopped = Vec::from_iter(losses.iter().filter(|loss| loss.how == How::Stopped));
    let (first, last) = (*stopped.first()?, *stopped.last()?);
    if harm.goes_on() {
        return None;
    }
    let names = |is_one: fn(&Loss) -> bool| {
        let these = stopped.iter().filter(|loss| is_one(loss)).map(|loss| loss.name.as_str());
        Vec::from_iter(BTreeSet::from_iter(these))
    };
    let (names, missing) = (names(|_| true), names(|loss| loss.back.is_none()));
    let was = if names.len() == 1 { "was" } else { "were" };
    let them = if missing.len() == 1 { "it" } else { "them" };
    let when = match stopped.len() {
        1 => clock("at", first.at),
        _ => format!("{}{}", clock("between", first.at), clock("and", last.at)),
    };
    let did = if missing.is_empty() { "restarted" } else { "told to stop" };
    let then = match missing.len() {
        0 => format!("came back{}", clock("at", first.back.filter(|_| stopped.len() == 1))),
        all if all == names.len() => format!("these logs don\u{2019}t show {them} coming back"),
        _ => format!("these logs don\u{2019}t show {} coming back", short_list(&missing, NAMED)),
    };
    let who = format!("{} {was} {did}{when}", short_list(&names, NAMED));
    let cause = cause("lost/stopped", &stopped, &[("who", &who), ("then", &then)]);
    Some(cause.followed_by(harm.of_cause(first.at)).at(first.at, last.at))
}

/// `2 of 3 ingesters were lost`, or without a total if the logs do not show all of them.
fn so_many(analysis: &Analysis<'_>, lost: &[&str]) -> String {
    let base = |name: &str| name.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
    let group = lost.first().map(|name| base(name)).unwrap_or_default();
    let alike = !group.is_empty() && group.ends_with('-') && lost.iter().all(|name| base(name) == group);
    let mut names = Vec::from_iter(analysis.processes.iter().map(|process| process.shown_name()));
    let has_logs = names.iter().filter(|name| base(name) == group).count() > 1;
    names.extend(lost);
    names.retain(|name| base(name) == group);
    names.sort_unstable();
    names.dedup();
    match alike && has_logs && names.len() > lost.len() {
        true => format!("{} of {} ingesters were lost", lost.len(), names.len()),
        false => format!("{} instances were lost", lost.len()),
    }
}

fn alone(loss: &Loss, all: &[Loss]) -> String {
    let name = &loss.name;
    if loss.starts > 1 {
        return format!(
            "{name} keeps crashing: it was declared dead {}, each time as a new process{}",
            times(loss.starts as u64),
            loss.at.map_or_else(String::new, |at| format!(", last at {}", at.clock()))
        );
    }
    let before =
        all.iter().filter(|other| other.name == *name && other.at < loss.at && other.how == How::Killed);
    let again = match before.count() {
        0 => String::new(),
        count => format!(", and {} before that", times(count as u64)),
    };
    format!("{name} {}{again}", was(loss))
}

/// In a sentence: `stopped without a clean shutdown at 10:16:12`.
fn was(loss: &Loss) -> String {
    match loss.how {
        How::Killed => format!("stopped without a clean shutdown{}", clock("at", loss.at)),
        How::Stopped => format!("was told to stop{}", clock("at", loss.at)),
        How::Crashed => format!("crashed{}", clock("at", loss.at)),
        How::Unheard => format!("didn\u{2019}t respond to the others{}", span(loss)),
        How::Declared if loss.back.is_some() => {
            format!("stopped responding{} and was declared dead", clock("at", loss.at))
        }
        How::Declared => format!("hasn\u{2019}t responded{} and was declared dead", clock("since", loss.at)),
        How::Stale => format!("had no recent heartbeat in the ring{}", clock("at", loss.at)),
    }
}

fn span(loss: &Loss) -> String {
    match loss.back {
        Some(back) => format!("{}{}", clock("from", loss.at), clock("to", Some(back))),
        None => clock("since", loss.at),
    }
}

/// `loki-1 (crashed at 10:16:12) and loki-2 (shut down)`
fn each(losses: &[&Loss]) -> String {
    let told = losses.iter().map(|loss| format!("{} ({})", loss.name, how(loss)));
    short_list(&Vec::from_iter(told), NAMED)
}

/// In brackets: `crashed at 10:16:12`.
fn how(loss: &Loss) -> String {
    let (what, word) = match loss.how {
        How::Killed => ("stopped without a clean shutdown", "at"),
        How::Stopped => ("shut down", "at"),
        How::Crashed => ("crashed", "at"),
        How::Unheard => ("alive, but not responding to the others", "since"),
        How::Declared => ("declared dead, not responding", "since"),
        How::Stale => ("no recent heartbeat", "at"),
    };
    let left = if loss.left_entry { "; its entry stays LEAVING" } else { "" };
    format!("{what}{}{left}", clock(word, loss.at))
}

/// What the logs show about each kind of loss.
fn reasons(losses: &[&Loss]) -> impl Iterator<Item = String> {
    let told = |how: How, tell: fn(&str) -> String| {
        let names = losses.iter().filter(|loss| loss.how == how).map(|loss| loss.name.as_str());
        let mut names = Vec::from_iter(names);
        names.dedup();
        (!names.is_empty()).then(|| tell(&short_list(&names, NAMED)))
    };
    let killed = told(How::Killed, |names| {
        format!(
            "{names} stopped logging without a clean shutdown. Likely causes are SIGKILL, too little memory, or a lost node."
        )
    });
    let stopped = told(How::Stopped, |names| format!("{names} received SIGTERM."));
    let left = losses.iter().any(|loss| loss.left_entry).then(|| {
        "The entry stays in the ring as LEAVING, probably because unregister_on_shutdown is false.".to_owned()
    });
    let unheard = told(How::Unheard, |names| {
        format!(
            "{names} kept logging. Likely causes are a paused process, too little CPU, or a broken network."
        )
    });
    let declared = told(How::Declared, |names| {
        format!(
            "After a clean shutdown, {names} wouldn\u{2019}t have been declared dead. Likely causes are SIGKILL, a paused \
             process, or a broken network."
        )
    });
    let stale = told(How::Stale, |names| {
        format!(
            "The ring still lists {names}, but without a recent heartbeat. Either there was no clean shutdown, or the heartbeats \
             don\u{2019}t arrive."
        )
    });
    [killed, stopped, left, unheard, declared, stale].into_iter().flatten()
}

/// What to check of the first of these, and what to do about all of them.
fn advice(losses: &[&Loss]) -> (String, String) {
    let Some(loss) = losses.first() else { return Default::default() };
    let name = &loss.name;
    let (argument, address) = (name_or(name, "POD"), address_or(name, "ADDRESS"));
    let is_address = name.contains('.') || name.contains(':');
    let pod = match is_address {
        true => {
            format!(
                "Does a pod still have the address {name}? `kubectl get pods -A -o wide | grep {address}`"
            )
        }
        false => format!(
            "Look at the last state (OOMKilled, exit code), the restarts and the events of the pod: `kubectl -n loki describe pod \
             {argument}`"
        ),
    };
    let is_one = losses.iter().all(|other| other.name == *name);
    let it = if is_one { "it" } else { "them" };
    match loss.how {
        How::Killed | How::Crashed if loss.starts <= 1 => {
            let fix = match (losses.iter().all(|loss| loss.back.is_some()), is_one) {
                (true, _) => format!("Fix what stopped {it}."),
                (false, true) => "Bring it back, and fix what stopped it.".to_owned(),
                (false, false) => "Bring all of them back, and fix what stopped them.".to_owned(),
            };
            (
                format!("{pod}. `kubectl -n loki logs -p {argument}` shows its last lines."),
                format!(
                    "{fix} If a pod was OOMKilled, raise its memory limit. If a probe failed, relax the probe."
                ),
            )
        }
        How::Stopped => {
            (pod, format!("Start {it} again, or let the rollout do it. Stop only one ingester at a time."))
        }
        How::Unheard => (
            format!(
                "{pod}. Was the process or its node paused, or its CPU throttled? Is port 7946 open to it?"
            ),
            format!("Give {it} more CPU, or open TCP port 7946 to {it}."),
        ),
        _ if loss.starts > 1 => (
            format!("Why does {name} exit? `kubectl -n loki logs -p {argument}` shows its last lines. {pod}"),
            format!("Fix what makes {name} exit. Its old names disappear by themselves."),
        ),
        _ => {
            let fix = "If it\u{2019}s running, fix the network path to it. If it crashed, bring it back. Forget its entry on /ring \
                       only if it\u{2019}s gone for good.";
            let each = format!("For each of them: {}", fix.replacen("If", "if", 1));
            (pod, if is_one { fix.to_owned() } else { each })
        }
    }
}
