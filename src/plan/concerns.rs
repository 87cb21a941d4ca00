//! What speaks against a change, most important first. Each concern rests on what the files show, on counting, or on a run.

use super::comparison::Compared;
use super::deployment::{Deployed, FACTOR, PERIOD, TIMEOUT};
use super::report::format::{part, requests, time};
use super::report::table;
use super::report::table::{MORE, fails};
use super::restarts::Effect;
use super::rollout::How;
use super::tolerance::Loss;
use super::{Verdict, restarts};
use crate::base::text::{are, capital, plain_plural, sentences, short_list};
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::platform::name_or;
use crate::doctor::config::{Change, Finding, Migration, Severity, Value, compare};
use crate::dskit::ring::ShownState;
use crate::sim::experiment::rolling_update::What;

/// A reason not to merge, or not to be sure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Concern {
    pub(super) verdict: Verdict,
    /// The headline says it after "Don't merge yet".
    pub(super) what: String,
    pub(super) why: String,
    /// What to do, in this order, if there is a way without trouble.
    pub(super) order: Vec<String>,
    /// Whether a simulated upgrade still shows what happens.
    pub(super) can_run: bool,
    /// Whether there is no way around it.
    pub(super) is_usual: bool,
}

fn worse(what: impl Into<String>, why: impl Into<String>) -> Concern {
    let (what, why) = (what.into(), why.into());
    Concern { verdict: Verdict::Worse, what, why, order: Vec::new(), can_run: true, is_usual: false }
}

impl Concern {
    fn ordered(self, order: &[&str]) -> Self {
        Self { order: order.iter().map(|step| (*step).to_owned()).collect(), ..self }
    }

    fn without_run(self) -> Self {
        Self { can_run: false, ..self }
    }
}

/// From this release on, zones have services of their own.
const HEADLESS: (u32, u32, u32) = (6, 34, 0);

pub(super) fn find(compared: &Compared) -> Vec<Concern> {
    // Nothing happens in a cluster whose upgrade is refused.
    if let Some(refused) = refused(compared) {
        return vec![refused];
    }
    let all = [
        fixed(compared),
        unhealthy(compared),
        apart(compared),
        replaced(compared),
        moving(compared),
        left_behind(compared),
        lost_logs(compared),
        weaker(compared),
        hasty(compared),
        interrupted(compared),
        mixed(compared),
        elsewhere(compared),
        hidden(compared).or_else(|| unread(compared)),
        loaded(compared),
    ];
    all.into_iter().flatten().collect()
}

/// What stops Helm or Loki, or makes every request fail, and is new.
fn refused(compared: &Compared) -> Option<Concern> {
    let acts = |side: &Deployed| {
        let acts = side.examined.findings.iter().filter(|found| found.severity == Severity::Act).cloned();
        Vec::<Finding>::from_iter(acts)
    };
    let known = compared.old.as_ref().map(acts).unwrap_or_default();
    let found =
        acts(&compared.new).into_iter().find(|found| known.iter().all(|old| old.rule != found.rule))?;
    let why = found.why.split_inclusive(". ").next().unwrap_or_default().trim();
    Some(worse(found.what, format!("{why} {}", found.advice)).without_run())
}

/// Fields of a StatefulSet that Kubernetes doesn't change.
fn fixed(compared: &Compared) -> Option<Concern> {
    let (old, new) = (compared.old.as_ref()?, &compared.new);
    if compared.upgrade.how == How::Replaced {
        return None;
    }
    let kind = new.kind();
    let is_persistent = [old, new].iter().any(|side| side.is_persistent());
    let is_refused = |key: &str| restarts::of(key) == Effect::Refused(kind);
    let change = compared.changes.iter().find(|change| is_persistent && is_refused(&change.key));
    let release = |side: &Deployed| {
        let mut numbers = side.updates()?.release.split('.').map(|number| number.parse().ok());
        Some((numbers.next()??, numbers.next()??, numbers.next()??))
    };
    let crosses = new.has_sets_of_zones()
        && release(old).zip(release(new)).is_some_and(|(old, new)| old < HEADLESS && new >= HEADLESS);
    let what = match change {
        Some(change) => format!("Helm can\u{2019}t apply {}", change.key),
        None if crosses => "Helm can\u{2019}t apply this version of the chart".to_owned(),
        None => return None,
    };
    let field = if change.is_some() { "the volumes" } else { "the service" };
    let sets = new.sets().map(|set| name_or(&set.name, "STATEFULSET")).collect::<Vec<_>>().join(" ");
    let delete = format!("Run kubectl delete statefulset --cascade=orphan {sets}: the pods keep running.");
    let concern = worse(what, format!("Kubernetes refuses to change {field} of a StatefulSet that exists."));
    let merge = "Merge. The new StatefulSets take over the pods and update them.";
    Some(match compared.loses_volumes() {
        true => concern.ordered(&[&delete, FLUSH, merge]),
        false => concern.ordered(&[&delete, merge]),
    })
}

/// Ingesters that are not healthy before anything restarts.
fn unhealthy(compared: &Compared) -> Option<Concern> {
    let page = compared.page.as_ref()?;
    let ids = page.desc.ingesters.keys().filter(|id| page.shown_state(id) != ShownState::ACTIVE);
    let down = Vec::from_iter(ids);
    if down.is_empty() || compared.upgrade.how == How::Stay {
        return None;
    }
    let (names, is) = (short_list(&down, 3), are(down.len()));
    Some(
        worse(
            format!("{names} {is} not ACTIVE in the ring"),
            "An ingester that restarts becomes Ready only when all others in the ring are healthy, so the upgrade would \
             get stuck.",
        )
        .ordered(&["Start it again, or forget its entry if its pod is gone for good.", "Merge when all ingesters are ACTIVE."])
        .without_run(),
    )
}

/// Settings with which old and new pods don't see each other.
fn apart(compared: &Compared) -> Option<Concern> {
    let (old, new) = (compared.old.as_ref()?, &compared.new);
    let found = compare(&[("old", &old.examined), ("new", &new.examined)]);
    let rules = ["FILES-STORE", "FILES-LABEL", "FILES-TLS", "FILES-HEARTBEAT"];
    let found = found.into_iter().find(|found| rules.contains(&found.rule))?;
    let what = match found.rule {
        "FILES-HEARTBEAT" => "old and new pods see each other as UNHEALTHY during this upgrade",
        _ => "old and new pods can\u{2019}t see each other during this upgrade",
    };
    let why = format!("{} Requests fail until enough pods have restarted.", found.why);
    let steps: &[&str] = match found.rule {
        "FILES-LABEL" => &[
            "Set memberlist.cluster_label_verification_disabled: true, and let all pods restart.",
            "Change the label, and let all pods restart.",
            "Remove cluster_label_verification_disabled.",
        ],
        "FILES-STORE" => &[
            "Set kvstore.store: multi, with the old store as primary, the new one as secondary, and mirror_enabled: true. Let all pods restart.",
            "Make the new store the primary, and let all pods restart.",
            "Merge.",
        ],
        _ => &[],
    };
    Some(worse(what, why).ordered(steps).without_run())
}

/// Other StatefulSets take the place of those that exist.
fn replaced(compared: &Compared) -> Option<Concern> {
    let old = compared.old.as_ref().filter(|_| compared.upgrade.how == How::Replaced)?;
    let new = &compared.new;
    let names = |side: &Deployed| short_list(&Vec::from_iter(side.sets().map(|set| set.name.as_str())), 3);
    let stays = match old.options.lifecycler.unregister_on_shutdown {
        true => "",
        // What has left without unregistering.
        false => " The old entries stay in the ring, and queries fail until you forget them.",
    };
    let kept = match old.flushes() {
        true => "",
        false => {
            " Logs that are not in object storage yet are missing afterwards, because old ingesters don\u{2019}t flush them."
        }
    };
    let why = format!(
        "Helm makes {} and deletes {}. Pushes fail until the new ingesters run, and queries may fail as well.{stays}{kept}",
        names(new),
        names(old)
    );
    let adds_zones = new.has_sets_of_zones() && new.kind() == "ingester" && old.kind() == "ingester";
    let steps: &[&str] = match adds_zones && !old.has_sets_of_zones() {
        true => &MOVE,
        false => &[],
    };
    Some(worse("this replaces all ingesters at the same time", why).ordered(steps))
}

/// How ingesters get zones without a gap.
const MOVE: [&str; 3] = [
    "Add ingester.zoneAwareReplication.migration.enabled: true. The new ingesters then run beside the old ones.",
    "When they are Ready, set migration.writePath: true. After 3 hours (query_ingesters_within), set migration.readPath: true.",
    "POST /ingester/shutdown?flush=true&terminate=false to each old ingester, one after the other, and remove migration.",
];

/// Steps of the move to zones that need more than the files show, or that are too large.
fn moving(compared: &Compared) -> Option<Concern> {
    let (old, new) = (compared.old.as_ref()?, &compared.new);
    old.migration().or(new.migration())?;
    let step = |side: &Deployed| match side.migration() {
        None if side.has_sets_of_zones() => Some(4),
        None => Some(0),
        Some(Migration { pushes: false, queries: true, .. }) => None,
        Some(moving) => Some(1 + u8::from(moving.pushes) + u8::from(moving.queries)),
    };
    let unknown = |what: &str, why: &str| Concern { verdict: Verdict::Unknown, ..worse(what, why) };
    match (step(old), step(new)) {
        (Some(1), Some(2)) => {
            let are_active = |page: &RingPage| {
                let mut ids = page.desc.ingesters.keys();
                ids.len() == old.ingesters() && ids.all(|id| page.shown_state(id) == ShownState::ACTIVE)
            };
            let concern = unknown(
                "the files don\u{2019}t show whether the new ingesters are ACTIVE",
                "Distributors restart, and then spread the copies of each stream over the zones. Pushes fail if too few \
                 zones have an ingester.",
            );
            let order = ["Wait until the page /ring shows all ingesters as ACTIVE.", "Merge."];
            (!compared.page.as_ref().is_some_and(are_active)).then(|| concern.ordered(&order))
        }
        (Some(2), Some(3)) => Some(
            unknown(
                "the files don\u{2019}t show since when copies are spread over the zones",
                "Queriers restart, and then do without one zone. They can miss recent logs from before writePath was set.",
            )
            .ordered(&["Wait until writePath has been on for 3 hours (query_ingesters_within).", "Merge."]),
        ),
        (Some(from), Some(to)) if from.abs_diff(to) < 2 => None,
        (Some(from), Some(to)) if from > to => Some(unknown(
            "this takes back several steps of the move to zones at once",
            "The files don\u{2019}t show which ingesters have the recent logs. Take back one step at a time.",
        )),
        (from, _) => Some(
            worse(
                "this skips a step of the move to zones",
                "Pushes can fail, and queries can miss recent logs, until copies are spread over the zones.",
            )
            .ordered(if from == Some(0) { &MOVE } else { &MOVE[1..] }),
        ),
    }
}

/// Ingesters in zones that are removed stay in the ring.
fn left_behind(compared: &Compared) -> Option<Concern> {
    let (from, to) = compared.upgrade.counts;
    let old = compared.old.as_ref().filter(|_| to < from)?;
    let left = compared.removed.iter().filter(|member| old.leaves_entry(member)).count();
    let is_removed = |name: &str, _: &str| compared.removed.iter().any(|member| member.name == name);
    let loss = compared.before.without(is_removed);
    let (removed, entries) = match left {
        0 => return None,
        1 => ("the removed ingester stops", "its entry".to_owned()),
        count => ("the removed ingesters stop", format!("their {count} entries")),
    };
    Some(
        worse(
            format!("{removed} {} until you forget {entries}", requests(loss)),
            "Ingesters in zones don\u{2019}t unregister when they stop. Their entries stay in the ring as LEAVING, then as UNHEALTHY.",
        )
        .without_run()
        .ordered(&[
            "POST /ingester/shutdown?flush=true&terminate=false to the last ingester of one zone, and wait until it has left the ring.",
            "Do the same in the other zones, one after the other.",
            "Merge.",
        ]),
    )
}

/// Fewer ingesters may be lost than before.
fn weaker(compared: &Compared) -> Option<Concern> {
    let (now, new) = (compared.old.as_ref()?, &compared.new);
    let spare = |ring: &super::tolerance::Exact| [ring.spare_of_pushes(), ring.spare_of_queries()];
    let (before, after) = (spare(&compared.before), spare(&compared.after));
    let is_weaker =
        before.iter().zip(&after).any(|(before, after)| table::rank(*after, new) < table::rank(*before, now));
    if !is_weaker {
        return None;
    }
    let (unit, first) = match new.is_zoned() {
        true => ("zone", new.sets().flat_map(|set| &set.zones).next().cloned()?),
        false => ("ingester", new.members().pop()?.name),
    };
    let lost = new
        .ring(&new.members())
        .without(|name, zone| if unit == "zone" { *zone == first } else { *name == first });
    let why = compared.decides_losses().map(|cause| super::deployment::because(cause).1).unwrap_or_default();
    let why = if why.is_empty() { why } else { format!("The reason is {why}.") };
    Some(match fails(lost) {
        Some(_) => worse(format!("afterwards, losing 1 {unit} stops {}", requests(lost)), why),
        None => worse(format!("afterwards, you may lose 1 {unit} instead of a whole zone"), why),
    })
}

/// Requests that fail while pods restart.
fn interrupted(compared: &Compared) -> Option<Concern> {
    let new = &compared.new;
    // Each with its share and for how many seconds, or 0 if there was no run.
    let (queries, streams) = match &compared.simulated {
        Some(run) => {
            let of = |what| (table::share(compared, what), run.outcome.fails_for(what).as_secs());
            (of(What::Queries), of(What::Pushes))
        }
        None if matches!(compared.upgrade.how, How::Rolling | How::Operator) => {
            let Loss { streams, queries } = compared.during(new);
            ((f64::from(u8::from(queries)), 0), (streams, 0))
        }
        None => return None,
    };
    if queries.0 + streams.0 == 0.0 {
        return stuck(compared);
    }
    let lasts = |seconds: u64| match seconds {
        0 => " while it runs".to_owned(),
        seconds => format!(" for {}", time(seconds)),
    };
    let upgrade = if compared.old.is_some() { "this upgrade" } else { "each upgrade" };
    let is_everything = queries.0 >= 0.99 && streams.0 >= 0.99 && queries.1.abs_diff(streams.1) <= 5;
    // What fails for much longer comes first.
    let (what, also) = match queries.0 > 0.0 && queries.1 * 2 >= streams.1 {
        true if is_everything => {
            (format!("all pushes and queries{}", lasts(queries.1.max(streams.1))), String::new())
        }
        true if streams.0 > 0.0 => {
            let also = match streams.0 {
                0.99.. => format!(" No stream can be written{}.", lasts(streams.1)),
                share => {
                    let part = capital(&part(share, "streams"));
                    let push = push(compared, share).map(|push| format!(", so {push}")).unwrap_or_default();
                    format!(" {part} can\u{2019}t be written{}{push}.", lasts(streams.1))
                }
            };
            (format!("{}{}", part(queries.0, "queries"), lasts(queries.1)), also)
        }
        true => (format!("{}{}", part(queries.0, "queries"), lasts(queries.1)), String::new()),
        false => {
            let pushes = requests(Loss { streams: streams.0, queries: false });
            let also = match queries.0 > 0.0 {
                true => format!(" {} fail{}.", capital(&part(queries.0, "queries")), lasts(queries.1)),
                false => String::new(),
            };
            let push =
                push(compared, streams.0).map(|push| format!(" {}.", capital(&push))).unwrap_or_default();
            (format!("{pushes}{}", lasts(streams.1)), push + &also)
        }
    };
    let (from, to) = compared.upgrade.counts;
    let how = match compared.upgrade.how {
        How::Stay if to < from => "All ingesters that go away stop at the same time.",
        How::Rolling if new.ingesters() == 1 => "There is only 1 ingester.",
        How::Rolling if new.has_sets_of_zones() => "One ingester of each zone restarts at the same time.",
        _ if new.options.replication_factor == 1 => {
            "Each stream has only 1 copy, so a restart interrupts its ingester\u{2019}s streams."
        }
        _ => "There is no spare ingester while one restarts.",
    };
    // Nothing better can be done with a single ingester.
    let is_usual = compared.upgrade.counts == (1, 1);
    let why = sentences([&*compared.why_restart(), &*format!("{how}{also}")]);
    Some(Concern { is_usual, ..worse(format!("{upgrade} stops {what}"), why) })
}

/// Requests that fail only while some pods still have the old settings.
fn mixed(compared: &Compared) -> Option<Concern> {
    let loss = table::fails_at_start(compared)?;
    Some(Concern {
        is_usual: true,
        ..worse(
            format!("{} may fail at the start of this upgrade", requests(loss)),
            "Until all distributors and queriers have restarted, some still use the old settings.",
        )
    })
}

/// What that means for pushes of many streams.
fn push(compared: &Compared, streams: f64) -> Option<String> {
    let count = compared.settings.count("streams_per_push").unwrap_or(super::STREAMS_PER_PUSH);
    let fails = 1.0 - (0..count).fold(1.0, |fine, _| fine * (1.0 - streams));
    (count > 1 && streams < 0.99).then(|| match fails {
        0.99.. => format!("nearly every push of {count} streams fails"),
        fails => format!("{} of {count} streams fail", part(fails, "pushes")),
    })
}

/// A rollout that doesn't end.
fn stuck(compared: &Compared) -> Option<Concern> {
    let run = compared.simulated.as_ref().filter(|run| !run.outcome.finished)?;
    let lasts = time(run.outcome.lasts.as_secs());
    Some(worse(
        format!("this upgrade is not done after {lasts}"),
        "An ingester becomes Ready only when all others in the ring are healthy, and here one stays away.",
    ))
}

/// Keeps the logs of ingesters that would not flush them.
pub(super) const FLUSH: &str =
    "POST /ingester/prepare_shutdown to every ingester: it then flushes its logs when it stops.";

/// Logs that only ingesters have whose volumes are deleted, or which go away for good.
fn lost_logs(compared: &Compared) -> Option<Concern> {
    if matches!(compared.upgrade.how, How::Rolling | How::Operator) && compared.loses_volumes() {
        let upgrade = if compared.old.is_some() { "this upgrade" } else { "each upgrade" };
        let what = format!("{upgrade} can lose logs that are not in object storage yet");
        let volumes =
            "The ingesters\u{2019} volumes are deleted with their pods, and nothing is flushed before.";
        let why = sentences([&*compared.why_restart(), volumes]);
        return Some(worse(what, why).ordered(&[FLUSH, "Merge."]));
    }
    let removed = Vec::from_iter(compared.removed.iter().map(|member| &member.name));
    if compared.now().flushes() || compared.upgrade.how == How::Replaced || removed.is_empty() {
        return None;
    }
    let lost = compared.before.only_on(|name| removed.iter().any(|removed| *removed == name));
    let names = short_list(&removed, 3);
    let (why, flush) = match removed.len() {
        1 => ("goes away without flushing its logs", "it then flushes its logs when it stops"),
        _ => ("go away without flushing their logs", "they then flush their logs when they stop"),
    };
    let flush = format!("POST /ingester/prepare_shutdown to {names}: {flush}.");
    let what = format!("afterwards, recent logs of {} are missing", part(lost, "streams"));
    let why = format!("{names} {why}, and no other ingester has a copy of these.");
    (lost > 0.0).then(|| worse(what, why).ordered(&[&flush, "Merge."]))
}

/// A timeout that a single late heartbeat reaches.
fn hasty(compared: &Compared) -> Option<Concern> {
    let pause = table::one_late_heartbeat(&compared.new)?;
    if compared.old.as_ref().is_some_and(|old| table::one_late_heartbeat(old).is_some()) {
        return None;
    }
    let value = |key| compared.new.get(key).map(|known| known.value.to_string()).unwrap_or_default();
    let is_timeout = |change: &&Change| change.key.ends_with("heartbeat_timeout");
    let changed = compared.changes.iter().find(is_timeout).map(|change| change.key.as_str());
    Some(worse(
        format!("an ingester that hangs for more than {} can count as dead", time(pause.as_secs())),
        format!(
            "{} is {}, and a heartbeat comes every {}. Two ingesters that are late at the same time stop all queries.",
            changed.unwrap_or("heartbeat_timeout"),
            value(TIMEOUT),
            value(PERIOD)
        ),
    ))
}

/// A ring that is not the one of these values.
fn elsewhere(compared: &Compared) -> Option<Concern> {
    let (shown, now) = (compared.page.as_ref()?.desc.ingesters.len(), compared.now());
    (now.is_counted && shown != now.ingesters()).then(|| Concern {
        verdict: Verdict::Unknown,
        what: format!(
            "the ring page has {}, and the file deploys {}",
            plain_plural(shown, "ingester"),
            now.ingesters()
        ),
        ..worse("", "Give the ring page of the cluster that runs with the old file.")
    })
}

/// Values that only a template knows.
fn hidden(compared: &Compared) -> Option<Concern> {
    let hidden = compared.hidden();
    let key = hidden.first()?;
    let is_changed =
        compared.old.as_ref().is_none_or(|old| old.get(key).is_some_and(|old| old.value != Value::Unknown));
    (is_changed || *key == FACTOR).then(|| Concern {
        verdict: Verdict::Unknown,
        what: format!("a template decides {key}"),
        ..worse("", "Give the values as Helm gets them, with all variables replaced.")
    })
}

fn unread(compared: &Compared) -> Option<Concern> {
    let part = compared.unread.as_ref()?;
    let why = "That change may affect the ingesters. Check it yourself, or compare the values that Helm gets, as two plain YAML files.";
    Some(Concern {
        verdict: Verdict::Unknown,
        ..worse(format!("the files differ in {part}, which the plan doesn’t read"), why)
    })
}

/// More load for the ingesters that are left.
fn loaded(compared: &Compared) -> Option<Concern> {
    let (before, after) = (compared.before.busiest(), compared.after.busiest());
    (compared.old.is_some() && after > before * MORE).then(|| Concern {
        verdict: Verdict::Unknown,
        is_usual: true,
        what: format!("the busiest ingester gets {:.1} times as many logs as now", after / before),
        order: vec!["Compare the ingesters\u{2019} memory with its limit before you merge.".into()],
        ..worse("", "The files don\u{2019}t say whether it has the memory and the processors for them.")
    })
}
