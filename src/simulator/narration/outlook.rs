//! What users meet at a moment: which requests fail, where, and what another loss would break.

use crate::base::text::ascii_capital;
use crate::loki::service::Service;
use crate::simulator::health::verdicts::Streams;
use crate::simulator::run::branch::Branch;
use crate::simulator::view::cluster_picture::ClusterPicture;
use crate::simulator::view::ring_view::Services;

/// The outlook when all is well, also for another loss.
pub(super) const WELL: &str = "Nothing fails.";

/// What requests would do after another loss, if all work now and some wouldn't then.
pub(super) fn next_loss(picture: &ClusterPicture) -> Option<&'static str> {
    let is_tight =
        |one: fn(&Services) -> Service| picture.services().any(|side| one(side) == Service::NoSpare);
    let tight = [is_tight(|side| side.push.service), is_tight(|side| side.query.service)];
    match tight {
        _ if picture.services().any(Services::fails) => None,
        [true, true] => Some("one more loss breaks pushes or queries"),
        [true, false] => Some("one more loss breaks pushes"),
        [false, true] => Some("one more loss breaks queries"),
        [false, false] => None,
    }
}

/// Processes at which requests fail although the ring is fine, with the ingesters that they can't reach.
pub(super) fn cut_off(run: &Branch, picture: &ClusterPicture) -> Option<String> {
    let one = picture.services().find_map(|side| side.cut_off.first())?;
    let (what, why) = (requests(one.fails())?, one.words(run.simulation()));
    Some(format!("Some {what} fail, although the ring looks healthy: {why}."))
}

/// The requests of which some failed lately although by the ring all work.
fn refused(run: &Branch) -> Option<&'static str> {
    requests(run.record().refusals(run.now()))
}

/// Pushes, queries or both.
const fn requests(which: [bool; 2]) -> Option<&'static str> {
    match which {
        [false, false] => None,
        [true, false] => Some("pushes"),
        [false, true] => Some("queries"),
        [true, true] => Some("pushes and queries"),
    }
}

/// What users meet now, and where, if the cluster has parts.
pub(super) fn outlook(run: &Branch, picture: &ClusterPicture) -> String {
    let sides = Vec::from_iter(picture.services());
    let pushes = sides.iter().filter(|side| side.failing != Streams::None).count();
    let queries = sides.iter().filter(|side| side.query.service == Service::Fails).count();
    let place = |failing: usize| match (sides.len(), failing) {
        (0 | 1, _) => "",
        (2, 1) => " on one side",
        (2, _) => " on both sides",
        (all, failing) if all == failing => " everywhere",
        _ => " in some parts of the cluster",
    };
    let some = if sides.iter().any(|side| side.failing == Streams::Some) { "some pushes" } else { "pushes" };
    match (pushes, queries) {
        _ if sides.is_empty() => String::new(),
        (0, 0) => match (cut_off(run, picture), refused(run), next_loss(picture)) {
            (Some(told), ..) => told,
            (_, Some(what), _) => format!("Some {what} failed in the last 30 s."),
            (_, _, Some(breaks)) => format!("Nothing fails yet, but {breaks}."),
            (None, None, None) => WELL.into(),
        },
        (0, _) => format!("Queries fail{}; pushes still work.", place(queries)),
        (_, 0) => format!("{} fail{}; queries still work.", ascii_capital(some), place(pushes)),
        _ if pushes == queries && some == "pushes" => format!("Pushes and queries fail{}.", place(queries)),
        _ if pushes == queries => format!("Queries and {some} fail{}.", place(queries)),
        _ => format!("Queries fail{}, and {some}{}.", place(queries), place(pushes)),
    }
}
