//! Whether requests work in a Loki with Kafka. There a push goes to one partition, and a query asks an owner of every partition.

use std::collections::BTreeSet;
use std::time::Duration;

use super::service::FORGETTING;
use crate::base::text::{are, short_list};
use crate::base::time::{WallTime, age_text};
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::Known;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::pods::next_step::{describe, look_for};
use crate::doctor::rings::wording::{all_of, ask, names_of, plain};
use crate::doctor::rings::{Finding, First, Verdict, Witness};
use crate::dskit::ring::{InstanceState, Operation, Partition, PartitionState};
use crate::loki::partitions::{instance_of, is_queried, partition_of};
use crate::loki::service::Service;

/// Seconds within which an owner that has just registered makes its partition active.
const SETTLING: i64 = 60;

const PENDING: &str = "An ingester first catches up with Kafka, then registers as the owner of its partition, and makes it Active 10 \
                       seconds later.";

/// Where new logs are while a partition has no owner.
const WAITING: &str = "A query asks an owner of every partition. New logs wait in Kafka, and queries find them once an owner has \
                       read them.";

/// Whether an owner of a partition can answer queries, the worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Owner {
    Lost,
    Doubtful,
    Unasked,
    Answers,
}

impl Overview<'_> {
    /// Whether any page shows partitions of the ingesters.
    pub(crate) fn shows_partitions(&self) -> bool {
        self.witnesses.iter().any(|witness| shown_by(witness).is_some())
    }

    /// Whether requests work that go by partition; `None` if no page shows partitions, or if a log knows better.
    pub(crate) fn by_partition(&self) -> Option<Finding> {
        let now = self.now()?;
        let mut shown = Vec::from_iter(self.witnesses.iter().filter_map(shown_by));
        // Most processes show the same ones.
        shown.dedup();
        let findings = shown.into_iter().map(|all| self.of_partitions(all, now));
        let worst = findings.min_by_key(|finding| finding.verdict)?;
        (worst.verdict == Verdict::Act || !self.heard.fails()).then_some(worst)
    }

    fn of_partitions(&self, all: &[Partition], now: WallTime) -> Finding {
        if let Some(finding) = none_active(all, Some(now)) {
            return finding;
        }
        let queried = Vec::from_iter(all.iter().filter(|partition| is_queried(partition, now)));
        let best =
            |one: &Partition| one.owners().iter().map(|id| self.owner(id)).max().unwrap_or(Owner::Lost);
        let with =
            |least: Owner| Vec::from_iter(queried.iter().copied().filter(move |one| best(one) == least));
        let names = BTreeSet::from_iter(all.iter().flat_map(Partition::owners).map(|id| instance_of(id)));
        let owners = || self.known.iter().filter(|known| names.contains(&*known.id));
        let gone = Vec::from_iter(owners().filter(|known| known.is_missed()));
        let lost = (!gone.is_empty()).then(|| self.lost(&gone));

        let unread = with(Owner::Lost);
        if let Some(first) = unread.first() {
            let fails = format!("Queries fail: no healthy ingester reads {}.", numbered(&unread));
            let spared = "Pushes don\u{2019}t need an ingester: they go to Kafka.".to_owned();
            let what = Headline::of_sentences(lost.into_iter().chain([fails, spared]));
            let why = format!(
                "{WAITING} If querier.query_partition_ingesters is off, queries use the ring of the ingesters instead."
            );
            let step = gone.first().map(|known| look_for(known)).or_else(|| look_for_owner(all, first));
            let finding = Finding::new("service", Verdict::Act, what, why, step.unwrap_or_default());
            return self.with_loss(finding, &gone);
        }
        let doubtful = with(Owner::Doubtful);
        if !doubtful.is_empty() {
            let maybe = Vec::from_iter(owners().filter(|known| !known.is_missed() && known.may_be_missed()));
            let says = format!("queries fail, because no other ingester reads {}", numbered(&doubtful));
            let what = self.doubt(&gone, &maybe, &says);
            let step = maybe.first().map_or_else(First::default, |known| look_for(known));
            let finding = Finding::new("service", Verdict::Act, what, self.why(&maybe), step);
            return finding.about(&maybe);
        }
        // Those that were not asked may have died a moment ago.
        if !with(Owner::Unasked).is_empty()
            && let Some(mut finding) = self.unasked(Service::Works)
        {
            if !gone.is_empty() {
                finding.add("Every partition still has an owner.");
            }
            return finding;
        }
        self.all_read(&queried, &gone, lost)
    }

    /// Adds to a finding what shows that these ingesters are gone, since when, and what not to do.
    fn with_loss(&self, finding: Finding, gone: &[&Known]) -> Finding {
        if gone.is_empty() {
            return finding;
        }
        let since = gone.iter().map(|known| known.heartbeat).max().filter(|_| self.skews.is_empty());
        let since = since.map(WallTime::from_unix_secs);
        let why = format!("{} {}", self.why(gone), finding.why);
        Finding { since, why, ..finding }.about(gone).warn(FORGETTING)
    }

    /// Every partition has a healthy owner.
    fn all_read(&self, queried: &[&Partition], gone: &[&Known], lost: Option<String>) -> Finding {
        let is_thin =
            |one: &&&Partition| one.owners().iter().filter(|id| self.owner(id) > Owner::Lost).count() < 2;
        let thin = Vec::from_iter(queried.iter().filter(is_thin).copied());
        let service = if thin.is_empty() { Service::Works } else { Service::NoSpare };
        let works = match service {
            Service::Works => "Pushes and queries work.".to_owned(),
            _ if thin.len() == queried.len() => {
                "Pushes and queries work, but each partition has only 1 healthy owner. Losing one breaks queries.".to_owned()
            }
            _ => {
                let have = if thin.len() == 1 { "has only 1 healthy owner left" } else { "have only 1 healthy owner each" };
                format!("Pushes and queries work, but {} {have}.", numbered(&thin))
            }
        };
        let total = self.known.len();
        let are_active =
            gone.is_empty() && self.known.iter().all(|known| known.state == InstanceState::Active);
        let active =
            are_active.then(|| format!("{} {} ACTIVE.", all_of(total, "ingester", "ingesters"), are(total)));
        // Their own ring may stop requests that would work by partition.
        let classic = self.worst(Known::is_missed).filter(|worst| worst.outcome.worst() == Service::Fails);
        let (classic, settings) = match classic {
            None => (None, ""),
            Some(worst) => (
                Some(format!("For requests that still use the ring of the ingesters, {}.", worst.says())),
                " Pushes also use the ring of the ingesters unless distributor.ingester_writes_enabled is off. Queries use it unless \
                 querier.query_partition_ingesters is on.",
            ),
        };
        let what = Headline::of_sentences(active.or(lost).into_iter().chain([works]).chain(classic));
        let why = format!("Pushes go to Kafka, and a query asks an owner of every partition.{settings}");
        let step = gone.first().map_or_else(First::default, |known| look_for(known));
        self.with_loss(Finding::new("service", service.into(), what, why, step), gone)
    }

    fn owner(&self, id: &str) -> Owner {
        let place = self.known.binary_search_by(|known| (*known.id).cmp(instance_of(id)));
        match place.map(|place| &self.known[place]) {
            Err(_) => Owner::Lost,
            Ok(known) if known.is_missed() || !Operation::READ.is_healthy(known.state) => Owner::Lost,
            Ok(known) if known.may_be_missed() => Owner::Doubtful,
            Ok(known) if known.is_unasked() => Owner::Unasked,
            Ok(_) => Owner::Answers,
        }
    }

    /// What the partitions that a process shows say by themselves, each with a name for its kind.
    pub(crate) fn partitions(&self, witness: &Witness) -> impl Iterator<Item = (&'static str, Finding)> {
        let now = witness.answer.as_ref().ok().and_then(|pages| pages.at);
        let now = self.now().or(now);
        let shown = shown_by(witness);
        // With a ring of the ingesters, more is known.
        let alone = shown.filter(|_| self.views.is_empty()).map(|all| without_ring(all, now, witness));
        let odd = shown.into_iter().flat_map(move |all| [pending(all, now), unknown(all)]);
        alone.into_iter().chain(odd.flatten()).map(|finding| (finding.key, finding))
    }
}

/// The partitions that a process shows, unless something other than ingesters reads them.
fn shown_by(witness: &Witness) -> Option<&[Partition]> {
    let all = witness.answer.as_ref().ok()?.partitions.as_deref()?;
    let mut owners = all.iter().flat_map(Partition::owners).peekable();
    let is_of_others = owners.peek().is_some() && owners.all(|owner| owner.contains("dataobj"));
    (!is_of_others).then_some(all)
}

/// `partition 2`, `partitions 2, 5 and 7`
fn numbered(partitions: &[&Partition]) -> String {
    let ids = Vec::from_iter(partitions.iter().map(|partition| partition.id.to_string()));
    let noun = if ids.len() == 1 { "partition" } else { "partitions" };
    format!("{noun} {}", short_list(&ids, 5))
}

/// Says that pushes fail, if no partition is active.
fn none_active(all: &[Partition], now: Option<WallTime>) -> Option<Finding> {
    if all.iter().any(Partition::is_active) {
        return None;
    }
    let is_new = |one: &Partition| {
        let age = now.map(|now| now.unix_secs() - one.state_timestamp);
        one.state == PartitionState::Pending && age.is_some_and(|age| age < SETTLING)
    };
    let (verdict, what) = match all.iter().any(is_new) {
        true => (Verdict::Wait, "No partition is Active yet, and pushes to Kafka fail until one is."),
        false => (Verdict::Act, "No partition is Active, so pushes to Kafka fail."),
    };
    let step = First::look(
        "See which ingesters are running",
        "kubectl -n loki get pods -l app.kubernetes.io/component=ingester",
    );
    Some(Finding::new("service", verdict, what, PENDING, step))
}

/// What partitions say without a ring of the ingesters: their owners, but not whether those run.
fn without_ring(all: &[Partition], now: Option<WallTime>, witness: &Witness) -> Finding {
    if let Some(finding) = none_active(all, now) {
        return finding;
    }
    let is_read = |one: &&Partition| now.map_or_else(|| one.is_active(), |now| is_queried(one, now));
    let unread = Vec::from_iter(all.iter().filter(is_read).filter(|one| one.owners().is_empty()));
    let Some(first) = unread.first() else {
        return Finding::new(
            "unasked",
            Verdict::CantTell,
            Headline::new(
                "Every partition has an owner.",
                "Only the ring of the ingesters shows whether these owners are healthy.",
            ),
            "With Kafka, pushes don\u{2019}t need an ingester, but a query needs a healthy owner of every partition.",
            First::look("Also ask the same process for the ring of the ingesters", ask(Some(witness))),
        );
    };
    let has = if unread.len() == 1 { "has" } else { "have" };
    Finding::new(
        "service",
        Verdict::Act,
        format!("Queries fail: {} {has} no owner.", numbered(&unread)),
        WAITING,
        look_for_owner(all, first).unwrap_or_default(),
    )
}

/// Looks for the ingester that would read a partition: its name ends in the same number.
fn look_for_owner(all: &[Partition], lost: &Partition) -> Option<First> {
    let named = lost.owners().first().map(|owner| instance_of(owner).to_owned());
    let like_others = || {
        let other = all.iter().flat_map(Partition::owners).find(|owner| partition_of(owner).is_some())?;
        Some(format!("{}-{}", other.rsplit_once('-')?.0, lost.id))
    };
    let name = named.or_else(like_others)?;
    Some(First::look(format!("See whether {name} is running"), describe(&name)))
}

/// A partition that has been waiting for long.
fn pending(all: &[Partition], now: Option<WallTime>) -> Option<Finding> {
    let age = |one: &Partition| {
        let age = now?.since(WallTime::from_unix_secs(one.state_timestamp))?;
        (one.state == PartitionState::Pending && one.state_timestamp > 0).then_some(age)
    };
    // Pushes fail without any, which says more.
    let is_news = all.iter().any(Partition::is_active);
    let (first, age) = all.iter().filter(|_| is_news).find_map(|one| Some((one, age(one)?)))?;
    if age < Duration::from_secs(SETTLING as u64) {
        return None;
    }
    let locked = match first.state_change_locked {
        true => " Its state is locked, and has to be unlocked first.",
        false => "",
    };
    let owner = first.owners().first().map_or("", |owner| instance_of(owner));
    let step = match owner {
        "" => look_for_owner(all, first).unwrap_or_default(),
        _ => logs(owner),
    };
    let age = age_text(Duration::from_secs(age.as_secs()));
    let finding = Finding::new(
        "partition-pending",
        Verdict::CantTell,
        format!("Partition {} has been Pending for {age} and gets no logs.", first.id),
        format!("{PENDING}{locked} Meanwhile the other partitions take its share."),
        step,
    );
    Some(finding.about([first.id.to_string()]))
}

/// Owners of partitions that do not exist.
fn unknown(all: &[Partition]) -> Option<Finding> {
    let odd = Vec::from_iter(all.iter().filter(|one| one.state == PartitionState::Unknown));
    let owners = Vec::from_iter(odd.iter().flat_map(|one| one.owners()).map(|owner| instance_of(owner)));
    let first = owners.first()?;
    let own = if owners.len() == 1 { "owns" } else { "own" };
    let exist = if odd.len() == 1 { "doesn\u{2019}t exist" } else { "don\u{2019}t exist" };
    let finding = Finding::new(
        "partition-unknown",
        Verdict::CantTell,
        format!("{} {own} {}, which {exist}.", names_of(&owners), numbered(&odd)),
        "Pushes and queries skip such a partition, so its owner gets no logs from Kafka.",
        logs(first),
    );
    Some(finding.about(owners))
}

/// Shows what an ingester says of its partition.
fn logs(owner: &str) -> First {
    First::look(
        format!("See what {owner} logs about its partition"),
        format!("kubectl -n loki logs {} | grep -i partition | tail", plain(owner)),
    )
}
