//! Makes witnesses out of saved pages: those of one process belong together.

use std::net::IpAddr;
use std::time::Duration;

use super::role;
use crate::base::redact::redact;
use crate::base::time::WallTime;
use crate::cluster::access::address;
use crate::cluster::access::failure::host_of;
use crate::cluster::endpoints::memberlist::MemberlistPage;
use crate::cluster::endpoints::response::{KUBECTL_FAILS, Saved};
use crate::cluster::endpoints::{ready, response};
use crate::cluster::pasted::{self, Pages};
use crate::cluster::platform::unmark_commands;
use crate::cluster::pod_list::{self, ListedPod};
use crate::cluster::recording::{self, RecordingError};
use crate::cluster::watch::{Source, SourceKind, gap_for, is_silence};
use crate::doctor::config::{Examined, Value};
use crate::doctor::rings::heartbeats::history;
use crate::doctor::rings::{Assumed, Witness};

/// More pages than that are never pasted at once.
const MOST_AT_ONCE: usize = 500;

/// Adds saved pages to the processes that they are from. Returns whether it was one, or several after each other.
pub fn add(witnesses: &mut Vec<Witness>, file: &str, text: &str) -> bool {
    let text = redact(text);
    let (file, text) = (&*unmark_commands(file), &*unmark_commands(&text));
    let mut processes = Vec::<Witness>::new();
    let is_named = text.contains("\n==> ");
    let (mut listed, mut others) = (Vec::new(), Vec::new());
    for (place, page) in response::each(text).take(MOST_AT_ONCE).enumerate() {
        if let Some(pods) = pod_list::parse(page) {
            let (own, beside) = pods
                .into_iter()
                .map(Witness::of_listed)
                .partition::<Vec<_>, _>(|pod| role::has_ring(&pod.name));
            listed.extend(own);
            others.extend(beside.into_iter().filter(Witness::is_said_down));
            continue;
        }
        match read(file, page) {
            Some(Some(witness)) => match processes.last_mut().filter(|last| is_beside(last, &witness)) {
                Some(last) => join(last, witness),
                None => processes.push(witness),
            },
            // The command stands before the first name.
            None if place == 0 && !is_named => return false,
            _ => {}
        }
    }
    let is_there = !text.trim().is_empty();
    // If Kubernetes has none of the pods, the command looked in the wrong place. If no pod shows a page, the user may not be
    // allowed to ask.
    if !processes.iter().any(|one| one.pages().is_some()) {
        processes.retain(|one| !one.says_nothing());
    }
    // A gateway or a cache that is down is news if nothing else is.
    if processes.is_empty() && !listed.iter().any(Witness::is_said_down) {
        listed.append(&mut others);
    }
    processes.extend(listed);
    for (place, mut witness) in processes.into_iter().enumerate() {
        if place > 0 && witness.host.is_none() && witness.name == name_of(file) {
            witness.name = format!("{} ({})", witness.name, place + 1);
        }
        take(witnesses, witness);
    }
    is_there
}

/// The word of Kubernetes for a pod that does not exist.
const NOT_FOUND: &str = "NotFound";

/// How kubectl begins if no answer came in time. It has listed the pod a moment before, so that is not about Kubernetes.
const TIMED_OUT: &str = "Unable to connect to the server: ";

/// What a process returned to kubectl, if an error of Kubernetes tells why there is no page.
fn refused(name: &str, error: &str) -> Option<Result<Pages, String>> {
    if let Some((_, why)) = error.split_once("error trying to reach service: ") {
        return Some(Err(why.to_owned()));
    }
    let is_unknown = error.contains("pods \"") && error.ends_with("\" not found");
    is_unknown.then(|| {
        let is_down = Some(NOT_FOUND.to_owned());
        let pod = ListedPod { name: name.to_owned(), is_down, ..ListedPod::default() };
        Ok(Pages { pod: Some(pod), ..Pages::default() })
    })
}

/// What a page says of its process; `Some(None)` for something else of a process, such as its services.
#[expect(clippy::option_option, reason = "no page, no news, news")]
fn read(file: &str, text: &str) -> Option<Option<Witness>> {
    let saved = Saved::read(text);
    let name = name_of(saved.name.unwrap_or(file));
    let readiness = ready::parse(saved.body);
    let answer = match (pasted::parse(text), saved.status) {
        (Ok(pages), _) => Ok(pages),
        // Errors are lost where they are not piped along.
        (Err(_), None) if saved.name.is_some_and(role::has_ring) && saved.body.is_empty() => {
            Err(String::new())
        }
        (Err(_), None) if saved.name.is_some_and(role::has_ring) && saved.body.starts_with(TIMED_OUT) => {
            Err("timed out".to_owned())
        }
        (Err(_), None) if ready::names_obstacle(saved.body) => return None,
        (Err(_), _) if readiness.is_some() => Ok(Pages::default()),
        (Err(_), Some(error)) if error.starts_with(KUBECTL_FAILS) => {
            match refused(name, error).filter(|_| saved.name.is_none_or(role::has_ring)) {
                Some(answer) => answer,
                None => return Some(None),
            }
        }
        (Err(_), Some(status)) if !saved.is_ok() => {
            // Without the protocol before it.
            Err(status.split_once(' ').map_or(status, |(_, status)| status).to_owned())
        }
        (Err(_), Some(_)) => return Some(None),
        (Err(_), None) => return None,
    };
    let host = match &answer {
        Ok(Pages { origin: Some(origin), .. }) => Some(origin.as_str()),
        _ => saved.host,
    };
    let (name, host) = (name.to_owned(), host.map(str::to_owned));
    Some(Some(Witness { name, host, answer, readiness, over_time: Vec::new() }))
}

/// Whether a page after another one may be of the same process: people copy one page of each, or several of one.
fn is_beside(last: &Witness, next: &Witness) -> bool {
    if last.name != next.name {
        return false;
    }
    let Some((one, other)) = last.pages().zip(next.pages()) else {
        return last.host == next.host && last.host.is_some();
    };
    let is_again = one.ring.is_some() && other.ring.is_some()
        || one.partitions.is_some() && other.partitions.is_some()
        || one.memberlist.is_some() && other.memberlist.is_some()
        || one.metrics.is_some() && other.metrics.is_some()
        || last.readiness.is_some() && next.readiness.is_some();
    last.host == next.host && (!is_again || last.host.is_some())
}

/// Adds what a process says to what is known of it.
fn take(witnesses: &mut Vec<Witness>, mut new: Witness) {
    // Without a host, a name is all there is; but no process's own copy of a ring goes back.
    let may_be = |known: &Witness| match (&known.answer, &new.answer) {
        (Ok(Pages { ring: Some(one), .. }), Ok(Pages { ring: Some(other), .. })) => {
            one.may_become(other) || other.may_become(one)
        }
        _ => true,
    };
    let is_same = |known: &&mut Witness| match (&known.host, &new.host) {
        // Kubernetes knows addresses without ports.
        (Some(one), Some(other)) if known.is_listed() || new.is_listed() => {
            known.name == new.name || host_of(one) == host_of(other)
        }
        (Some(known), Some(host)) => known == host,
        _ => known.name == new.name && may_be(known),
    };
    match witnesses.iter_mut().find(is_same) {
        None => {
            if witnesses.iter().any(|known| known.name == new.name) {
                // `loki-1 (2)`: two processes can't be told apart by name.
                new.name = format!("{} ({})", new.name, witnesses.len() + 1);
            }
            witnesses.push(new);
        }
        Some(known) => join(known, new),
    }
}

/// Adds what a source showed. The other rings of a process are sources of their own, and what they show is its own.
pub fn add_source(witnesses: &mut Vec<Witness>, mut new: Witness) {
    let is_other = new.pages().is_some_and(|pages| pages.ring.is_none() && !pages.others.is_empty());
    let is_same =
        |known: &&mut Witness| new.host.is_some() && known.host == new.host && known.pages().is_some();
    match witnesses.iter_mut().find(is_same).filter(|_| is_other) {
        None => witnesses.push(new),
        Some(known) => {
            known.over_time.append(&mut new.over_time);
            join(known, new);
        }
    }
}

/// Adds what the sources of a recording showed at its end.
pub fn add_recording(witnesses: &mut Vec<Witness>, text: &str) -> Result<(), RecordingError> {
    let recorded = recording::read(text, gap_for(Assumed::default().ring.heartbeat_timeout))?;
    let sources = Vec::from_iter(recorded.into_iter().map(Source::from));
    // Pages that tell no time are as good at any.
    let end = sources.iter().filter_map(|source| source.history.end()).max();
    let end = end.unwrap_or(WallTime::from_unix_secs(0));
    let shown = sources.iter().filter_map(|source| Witness::of_source(source, end));
    shown.for_each(|witness| add_source(witnesses, witness));
    Ok(())
}

/// Joins two answers of a process. One that answers any of several requests is running.
fn join(known: &mut Witness, more: Witness) {
    // The one that Kubernetes knows has the name of a pod.
    if more.is_listed() {
        known.name = more.name;
        known.host = known.host.take().or(more.host);
    } else if known.is_listed() {
        known.host = more.host.or(known.host.take());
    }
    known.readiness = more.readiness.or(known.readiness);
    match (&mut known.answer, more.answer) {
        (Ok(known), Ok(more)) if known.pod.is_none() && more.pod.is_none() => {
            known.ring = match (known.ring.take(), more.ring) {
                (Some(one), Some(other)) if other.now < one.now => Some(one),
                (one, other) => other.or(one),
            };
            known.others.extend(more.others);
            known.partitions = more.partitions.or(known.partitions.take());
            known.memberlist = more.memberlist.or(known.memberlist.take());
            known.has_no_memberlist |= more.has_no_memberlist;
            known.metrics = more.metrics.or(known.metrics.take());
        }
        (known, more) if weight(known) > weight(&more) => {}
        (known, more) => *known = more,
    }
}

/// How much an answer tells: a page most of all, then why the pod is down, then silence, and least of all that the pod runs.
fn weight(answer: &Result<Pages, String>) -> u8 {
    match answer {
        Ok(Pages { pod: None, .. }) => 4,
        Ok(Pages { pod: Some(pod), .. }) if pod.is_down.is_some() => 2 + u8::from(pod.is_described),
        Ok(_) => 0,
        Err(_) => 1,
    }
}

/// What a process is called after a file with one of its pages. A file that is named after its page alone, such as
/// `loki-1/ring.json`, is known by its folder. An IP address stays whole.
fn name_of(file: &str) -> &str {
    let parts = file.rsplit('/').filter(|part| !matches!(*part, "" | "-" | "." | ".."));
    let name = parts.clone().find(|part| !is_named_after_page(part)).or_else(|| parts.clone().next());
    let Some(name) = name else { return "this process" };
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
    let address = [name, stem].into_iter().find(|name| host_of(name).parse::<IpAddr>().is_ok());
    address.unwrap_or_else(|| name.split('.').next().unwrap_or(name))
}

/// Whether a file's name says nothing of the process.
pub fn is_named_after_page(file: &str) -> bool {
    matches!(file.split('.').next(), Some("memberlist" | "metrics" | "page" | "ready" | "ring"))
}

/// A request that is older than this tells nothing of now.
const OLD: Duration = Duration::from_secs(30);
/// The same for a pasted page. Pasting the next one may take a while.
const OLD_PASTE: Duration = Duration::from_secs(180);

impl Witness {
    /// What Kubernetes says of a pod.
    fn of_listed(pod: ListedPod) -> Self {
        let (name, host) = (pod.name.clone(), pod.ip.clone());
        let answer = Ok(Pages { pod: Some(pod), ..Pages::default() });
        Self { name, host, answer, readiness: None, over_time: Vec::new() }
    }

    /// The pages that the process has shown itself.
    pub(crate) fn pages(&self) -> Option<&Pages> {
        self.answer.as_ref().ok().filter(|pages| pages.pod.is_none())
    }

    /// The members that it knows, if it has shown them.
    pub(crate) fn memberlist(&self) -> Option<&MemberlistPage> {
        self.pages()?.memberlist.as_ref()
    }

    /// What Kubernetes or Docker says of its pod, if that is all that is known of it.
    pub(crate) fn pod(&self) -> Option<&ListedPod> {
        self.answer.as_ref().ok()?.pod.as_ref()
    }

    /// Whether Kubernetes says that it isn't running.
    pub(crate) fn is_said_down(&self) -> bool {
        self.pod().is_some_and(|pod| pod.is_down.is_some())
    }

    /// Whether all that is known of it is what Kubernetes says.
    pub(crate) fn is_listed(&self) -> bool {
        self.pod().is_some()
    }

    /// Whether the process may be down.
    pub(crate) fn is_silent(&self) -> bool {
        self.is_said_down() || self.answer.as_ref().is_err_and(|why| is_silence(why))
    }

    /// Whether it was asked and nothing came back that is about this process.
    fn says_nothing(&self) -> bool {
        let is_unknown = |pod: &ListedPod| pod.is_down.as_deref() == Some(NOT_FOUND);
        self.answer.as_ref().is_err_and(String::is_empty) || self.pod().is_some_and(is_unknown)
    }

    /// What a watched source showed at an instant, or that it was silent; `None` if it wasn't asked then.
    pub fn of_source(source: &Source, at: WallTime) -> Option<Self> {
        let old = if source.kind == SourceKind::Polled { OLD } else { OLD_PASTE };
        let is_recent = |then: WallTime| then <= at && at.since(then).is_some_and(|age| age < old);
        // With its port, so that commands lead there.
        let host = address::without_scheme(address::split(&source.address).0);
        let host = Some(host.to_owned()).filter(|host| !host.is_empty());
        let frame = source.history.at(at).filter(|frame| frame.at <= at);
        let name = source.called(frame).to_string();
        // What was saved once says nothing of a process that is asked again and again.
        let readiness = source.readiness.filter(|_| source.kind != SourceKind::Polled);
        let witness = |answer| Self { name: name.clone(), host, answer, readiness, over_time: Vec::new() };
        let beside = || Pages {
            memberlist: source.memberlist.clone(),
            has_no_memberlist: source.has_no_memberlist,
            metrics: source.metrics.clone(),
            partitions: source.partitions.clone(),
            ..Pages::default()
        };
        // A process that was down from the start is as silent as one that dies while it is watched.
        let silence = source.history.silence_at(at).filter(|miss| is_recent(miss.until.min(at)));
        let answer = match (silence, frame) {
            _ if let Some(refusal) = &source.refusal => Err(refusal.to_string()),
            _ if source.pod.is_some() => Ok(Pages { pod: source.pod.clone(), ..Pages::default() }),
            (Some(silence), _) => Err(silence.why.to_string()),
            (None, Some(frame)) if is_recent(frame.at) => {
                let wavering = history::wavering(&source.history, frame);
                let mut pages = Pages { at: Some(frame.at), wavering, ..beside() };
                pages.take(&source.address, frame.page());
                Ok(pages)
            }
            (None, None) if !beside().is_empty() || readiness.is_some() => Ok(beside()),
            (None, _) => return None,
        };
        let over_time = frame.map(|frame| history::trouble(&name, &source.history, frame));
        let over_time = over_time.unwrap_or_default();
        Some(Self { over_time, ..witness(answer) })
    }
}

impl Assumed {
    /// What configurations and metrics say, else Loki's defaults.
    pub fn of<'e>(configs: impl Iterator<Item = &'e Examined> + Clone, witnesses: &[Witness]) -> Self {
        let value = |key: &str| configs.clone().find_map(|config| config.get(key)).map(|known| &known.value);
        let mut assumed = Self::default();
        let metrics = witnesses.iter().filter_map(|witness| witness.answer.as_ref().ok()?.metrics.as_ref());
        let counted = metrics.filter_map(|metrics| metrics.replication_factor).max();
        let factor = match value("ingester.lifecycler.ring.replication_factor") {
            Some(Value::Int(factor)) => u64::try_from(*factor).ok(),
            _ => counted,
        };
        if let Some(factor) = factor.filter(|factor| (1..=1_000).contains(factor)) {
            (assumed.ring.replication_factor, assumed.is_factor_known) = (factor as usize, true);
        }
        if let Some(Value::Bool(aware)) = value("ingester.lifecycler.ring.zone_awareness_enabled") {
            (assumed.ring.zone_awareness_enabled, assumed.is_awareness_known) = (*aware, true);
        }
        if let Some(Value::Span(time_out)) = value("ingester.lifecycler.ring.heartbeat_timeout") {
            assumed.ring.heartbeat_timeout = *time_out;
        }
        if let Some(Value::Span(period)) = value("ingester.lifecycler.heartbeat_period") {
            assumed.heartbeat_period = *period;
        }
        assumed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_that_follow_each_other_belong_together_until_one_comes_again() {
        let ring = "{\"shards\":[{\"id\":\"a\",\"state\":\"ACTIVE\",\"tokens\":[1,2]}],\"now\":\"2026-11-22T10:11:36Z\"}";
        let (members, ready) = ("{\"SortedMembers\":[{\"Name\":\"a\"}]}", "HTTP/1.1 200 OK\n\nready\n");
        let told = |pages: &[&str]| {
            let mut witnesses = Vec::new();
            assert!(add(&mut witnesses, "pasted", &pages.join("\n")));
            let has = |witness: &Witness| {
                let pages = witness.answer.as_ref().unwrap();
                (pages.ring.is_some(), pages.memberlist.is_some(), witness.readiness.is_some())
            };
            Vec::from_iter(witnesses.iter().map(has))
        };
        assert_eq!(told(&[ring, members, ready]), [(true, true, true)]);
        assert_eq!(told(&[ring, members, ring]), [(true, true, false), (true, false, false)]);
        assert_eq!(told(&[ready, ready]).len(), 2);
        assert_eq!(told(&[members, members]).len(), 2);
        assert!(!add(&mut Vec::new(), "pasted", "level=info msg=x"));
    }

    #[test]
    fn the_output_of_kubectl_for_several_pods_says_whose_ring_is_whose_and_which_are_silent() {
        let told = |pods: &[(&str, &str)]| {
            let pods = pods.iter().map(|(pod, answer)| format!("==> {pod} <==\n{answer}\n\n"));
            let shown = format!("me@host:~$ for pod in ...\n{}me@host:~$ ", pods.collect::<String>());
            let mut witnesses = Vec::new();
            assert!(add(&mut witnesses, "pasted", &shown));
            let answer = |one: Witness| match one.answer {
                Ok(Pages { pod: Some(pod), .. }) => (one.name, pod.is_down.unwrap_or_default()),
                Ok(_) => (one.name, "ring".to_owned()),
                Err(why) => (one.name, why),
            };
            Vec::from_iter(witnesses.into_iter().map(answer))
        };
        let ring = "{\"shards\":[{\"id\":\"a\",\"state\":\"ACTIVE\",\"tokens\":[1]}],\"now\":\"2026-11-22T10:11:36Z\"}";
        let refused = "Error from server (ServiceUnavailable): error trying to reach service: dial tcp 10.0.0.2:3100: \
                       connect: connection refused";
        let unknown = "Error from server (NotFound): pods \"c\" not found";
        let forbidden = "Error from server (Forbidden): pods \"d\" is forbidden";
        let all = told(&[("a", ring), ("b", refused), ("c", unknown), ("d", forbidden)]);
        let names = Vec::from_iter(all.iter().map(|(name, why)| (&**name, &**why)));
        let why = "dial tcp 10.0.0.2:3100: connect: connection refused";
        assert_eq!(names, [("a", "ring"), ("b", why), ("c", NOT_FOUND)]);
        assert_eq!(told(&[("c", unknown)]), [], "another namespace has no such pod either");
    }

    #[test]
    fn a_list_of_pods_says_which_are_down_and_less_than_an_answer() {
        let list = "NAME READY STATUS RESTARTS AGE\nloki-0 1/1 Running 0 5d\nloki-1 0/1 CrashLoopBackOff 3 5d\n\
                    loki-gateway-7d9c 0/1 Error 0 5d\n";
        let mut witnesses = Vec::new();
        let refused =
            "==> pod/loki-0 <==\nError from server: error trying to reach service: connection refused\n";
        assert!(add(&mut witnesses, "pasted", &format!("{list}\n{refused}")));
        let [refuses, crashes] = &witnesses[..] else { panic!("{witnesses:?}") };
        assert_eq!(
            (&*refuses.name, refuses.answer.clone()),
            ("loki-0", Err("connection refused".to_owned()))
        );
        let why = crashes.pod().and_then(|pod| pod.is_down.as_deref());
        assert_eq!((&*crashes.name, why), ("loki-1", Some("CrashLoopBackOff")));
    }

    #[test]
    fn another_ring_of_a_process_belongs_to_the_same_process() {
        let source = |host: &str, ring: &str| {
            let page = "{\"shards\":[{\"id\":\"a\",\"state\":\"ACTIVE\"}],\"now\":\"2026-11-22T10:11:36Z\"}";
            let mut witnesses = Vec::new();
            assert!(add(
                &mut witnesses,
                host,
                &format!(
                    "### request\nGET {ring} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 200 OK\n\n{page}"
                )
            ));
            witnesses.remove(0)
        };
        let mut witnesses = Vec::new();
        for (host, ring) in [("a", "/ring"), ("b", "/ring"), ("a", "/ruler/ring"), ("c", "/ruler/ring")] {
            add_source(&mut witnesses, source(host, ring));
        }
        let others = |witness: &Witness| witness.answer.as_ref().unwrap().others.len();
        assert_eq!(Vec::from_iter(witnesses.iter().map(others)), [1, 0, 1]);
    }

    #[test]
    fn of_several_rings_of_a_process_the_newest_counts() {
        let page = |now: i64| {
            let ring = format!(r#"{{"shards":[{{"id":"a","state":"ACTIVE","tokens":[1]}}],"now":{now}}}"#);
            format!(
                "### request\nGET /ring HTTP/1.1\nHost: a:3100\n### response\nHTTP/1.1 200 OK\n\n{ring}\n"
            )
        };
        for order in [[1000, 2000], [2000, 1000]] {
            let mut witnesses = Vec::new();
            order.iter().for_each(|now| assert!(add(&mut witnesses, "pasted", &page(*now))));
            let ring = witnesses[0].answer.as_ref().unwrap().ring.as_ref().unwrap();
            assert_eq!((witnesses.len(), ring.now), (1, Some(WallTime::from_unix_secs(2000))), "{order:?}");
        }
    }

    #[test]
    fn a_file_that_is_named_after_its_page_is_known_by_its_folder() {
        for (file, name) in
            [("x/loki-1/ring.json", "loki-1"), ("x/loki-1.json", "loki-1"), ("ring.json", "ring")]
        {
            assert_eq!(name_of(file), name, "{file}");
        }
    }

    #[test]
    fn an_error_is_that_of_the_process_that_was_asked() {
        let silent = |hosts: [&str; 2]| {
            let asked = hosts.map(|host| {
                format!("### request\nGET /ring HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 502 Bad Gateway\n\n")
            });
            let mut witnesses = Vec::new();
            add(&mut witnesses, "pasted", &asked.concat());
            witnesses.iter().filter(|witness| witness.answer.is_err()).count()
        };
        assert_eq!([silent(["a:3100", "a:3100"]), silent(["a:3100", "b:3100"])], [1, 2]);
    }
}
