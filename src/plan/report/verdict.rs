//! The answer in one sentence.

use super::format::{percent, time};
use super::table;
use crate::base::text::{capital, plain_plural, sentences};
use crate::plan::comparison::Compared;
use crate::plan::concerns::Concern;
use crate::plan::deployment::Deployed;
use crate::plan::restarts::Effect;
use crate::plan::rollout::How;
use crate::plan::{Verdict, restarts};

/// The verdict, the headline and the reason.
pub(crate) fn judge(compared: &Compared, concerns: &[Concern]) -> (Verdict, String, String) {
    if compared.old.is_none() {
        return explain(compared, concerns);
    }
    let Some(first) = concerns.iter().find(|one| one.verdict == Verdict::Worse).or(concerns.first()) else {
        let (headline, reason) = safe(compared);
        return (Verdict::Safe, headline, sentences([&*reason, &*idle(compared)]));
    };
    let begin = match first.verdict {
        Verdict::Unknown => "Can\u{2019}t tell",
        _ if concerns.iter().all(|one| one.is_usual) => "Merge in a quiet moment",
        _ => "Don\u{2019}t merge yet",
    };
    let others = concerns.iter().filter(|other| *other != first).take(2);
    let others = others.map(|other| format!(" Also, {}.", other.what));
    let reason = format!("{}{}", first.why, others.collect::<String>());
    (first.verdict, joined(begin, &first.what), reason.trim().to_owned())
}

/// Findings are whole sentences; the rest goes on after a colon.
fn joined(begin: &str, what: &str) -> String {
    let what = what.trim_end_matches('.');
    let is_sentence = what.starts_with(char::is_uppercase) && !what.starts_with("Helm")
        || what.starts_with(char::is_numeric);
    format!("{begin}{} {what}.", if is_sentence { "." } else { ":" })
}

fn safe(compared: &Compared) -> (String, String) {
    let (from, to) = compared.upgrade.counts;
    let lasts = compared.simulated.as_ref().map(|run| time(run.outcome.lasts.as_secs()));
    let nothing = || "The ring and its ingesters stay as they are.".to_owned();
    let stronger = stronger(compared);
    match compared.upgrade.how {
        How::Stay if to > from => {
            let moved = percent(compared.after.moved_from(&compared.before));
            let (new, gets) =
                (plain_plural(to - from, "new ingester"), if to - from == 1 { "gets" } else { "get" });
            (
                format!("Safe to merge: {new} {gets} {moved} of all new logs."),
                format!("No {} restarts. {stronger}", untouched(compared)).trim_end().to_owned(),
            )
        }
        How::Stay if to < from => ("Safe to merge: no request fails while ingesters leave.".into(), stronger),
        How::Stay if compared.changes.is_empty() => {
            ("Safe to merge: nothing changes in the cluster.".into(), "All values are the same.".into())
        }
        How::Stay => (format!("Safe to merge: no {} restarts.", untouched(compared)), nothing()),
        How::ByHand => (
            "Safe to merge, but ingesters keep what they run until you delete their pods.".into(),
            "Their update strategy is OnDelete, and no rollout operator deletes them.".into(),
        ),
        _ => {
            let lasts = lasts.map(|lasts| format!(", and the upgrade takes {lasts}")).unwrap_or_default();
            let how = match compared.upgrade.how {
                How::Operator => "The rollout operator restarts one zone after the other.",
                _ => "Ingesters restart one at a time, and the others have enough copies of every stream.",
            };
            (
                format!("Safe to merge: no request fails{lasts}."),
                sentences([&*compared.why_restart(), how, &*stronger]),
            )
        }
    }
}

/// The pods that the change lets alone, if it restarts no ingester.
fn untouched(compared: &Compared) -> &'static str {
    let mut effects = compared.changes.iter().map(|change| restarts::of(&change.key));
    if effects.any(|effect| matches!(effect, Effect::Restarts(_))) { "ingester" } else { "pod" }
}

/// A new store that the ring does not move to.
fn idle(compared: &Compared) -> String {
    const STORE: &str = "ingester.lifecycler.ring.kvstore.store";

    let store = |side: &Deployed| side.get(STORE).map(|store| store.value.to_string());
    let (was, is) = (store(compared.now()), store(&compared.new));
    let wanted = compared.changes.iter().find(|change| change.key.ends_with("kvstore.store"));
    match (wanted.and_then(|wanted| Some((&wanted.key, wanted.is.as_ref()?))), is) {
        (Some((key, wanted)), Some(is)) if was.as_ref() == Some(&is) && *wanted != is => format!(
            "But the ring stays in {is}: {key}: {wanted} is Loki\u{2019}s default, so join_members decides. Set the address of \
             the store as well."
        ),
        _ => String::new(),
    }
}

/// What the cluster can bear afterwards and could not before.
fn stronger(compared: &Compared) -> String {
    let (now, new) = (compared.now(), &compared.new);
    let (before, after) = (compared.before.spare_of_queries(), compared.after.spare_of_queries());
    match table::rank(after, new) > table::rank(before, now) {
        true if new.is_zoned() => "Afterwards, you may lose a whole zone and nothing fails.".into(),
        true => format!(
            "Afterwards, you may lose {} and nothing fails.",
            plain_plural(after.unwrap_or(0), "ingester")
        ),
        false => String::new(),
    }
}

/// What a single file makes.
fn explain(compared: &Compared, concerns: &[Concern]) -> (Verdict, String, String) {
    let new = &compared.new;
    let ingesters = plain_plural(new.ingesters(), "ingester");
    let zones = if new.is_zoned() { " in 3 zones" } else { "" };
    let spare = compared.after.spare_of_pushes().zip(compared.after.spare_of_queries());
    let may = match spare.map(|(pushes, queries)| pushes.min(queries)) {
        None => "Every push or query fails".to_owned(),
        Some(0) => "Losing 1 of them makes requests fail".to_owned(),
        Some(_) if new.is_zoned() => "You may lose a whole zone and nothing fails".to_owned(),
        Some(spare) => format!("You may lose {spare} and nothing fails"),
    };
    let headline = format!("{ingesters}{zones}. {may}.");
    let found = concerns.iter().map(|concern| format!("{}.", capital(concern.what.trim_end_matches('.'))));
    let reason = Vec::from_iter(found.take(2)).join(" ");
    let is_refused = new.examined.worst() == Some(crate::doctor::config::Severity::Act);
    (if is_refused { Verdict::Worse } else { Verdict::Safe }, headline, reason)
}
