//! Takes pages of processes and recordings, and finds out which process each is from.

use leptos::prelude::*;

use crate::base::text::capital;
use crate::base::time::WallTime;
use crate::cluster::access::address;
use crate::cluster::access::failure::host_of;
use crate::cluster::endpoints::response::KUBECTL_FAILS;
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::pasted::{self, Pages};
use crate::cluster::pod_list::{self, ListedPod};
use crate::cluster::recording;
use crate::cluster::watch::{Source, SourceKind, gap_for};
use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{Readiness, Witness};
use crate::web::browser;
use crate::web::doctor::session::{ClusterSession, Watched};
use crate::web::fetch::Headers;

impl ClusterSession {
    /// Takes the pages in a text, or a recording. Otherwise says what is wrong with it.
    pub(crate) fn take_page(self, name: &str, text: &str, is_example: bool) -> Result<(), String> {
        if recording::is_one(text) {
            return self.take_recording(name, text);
        }
        let mut processes = Vec::new();
        let is_page = gather::add(&mut processes, name, text);
        if processes.is_empty() {
            if let Some(refusal) = text.lines().find(|line| line.starts_with(KUBECTL_FAILS)) {
                return Err(format!("Kubernetes says: {refusal}"));
            }
            if pod_list::parse(text).is_some() {
                return Err("None of these pods is one of Loki\u{2019}s. Is this the right namespace?".into());
            }
        }
        // A page without a ring is no mistake if there are others: people save all pages of a process.
        if !processes.is_empty() || is_page && !self.watched.with_untracked(Vec::is_empty) {
            for Witness { name, host, answer, readiness, .. } in processes {
                let origin =
                    host.map(|host| if host.contains("://") { host } else { format!("http://{host}") });
                match answer {
                    Ok(Pages { pod: Some(pod), .. }) => {
                        self.take_pod(&name, &origin.unwrap_or_default(), pod);
                    }
                    Ok(mut pages) => {
                        pages.origin = pages.origin.or(origin);
                        self.take_pages(&name, pages, readiness, is_example);
                    }
                    Err(why) => self.take_refusal(&name, &origin.unwrap_or_default(), &why),
                }
            }
            return Ok(());
        }
        let Err(error) = pasted::parse(text) else { return Ok(()) };
        let help = match error.help() {
            Some(command) if command.starts_with("curl ") => format!(" This command prints one: {command}"),
            Some(help) => format!(" {}.", capital(help)),
            None => String::new(),
        };
        Err(format!("{}.{help}", capital(&error.to_string())))
    }

    /// Takes what a process returned instead of a page.
    fn take_refusal(self, name: &str, address: &str, why: &str) {
        let known = self.given_as(name, address);
        let id = known.unwrap_or_else(|| self.add(Source::new(name, address, SourceKind::Given)));
        self.change(id, |one| one.source.refuse(why));
        self.touch();
    }

    /// Takes what Kubernetes says of a pod. It knows names, and addresses without ports.
    fn take_pod(self, name: &str, address: &str, pod: ListedPod) {
        let known = self.find(|one| {
            is_called(one, name) || !address.is_empty() && host_of(&one.source.address) == host_of(address)
        });
        let id = known.unwrap_or_else(|| self.add(Source::new(name, address, SourceKind::Given)));
        self.change(id, |one| one.source.list(pod));
        self.touch();
    }

    /// The source of an earlier page of the same process, by its address, else by its name.
    fn given_as(self, name: &str, address: &str) -> Option<u32> {
        self.find(|one| match address {
            "" => is_called(one, name),
            address => address::split(&one.source.address).0 == address,
        })
    }

    fn take_pages(self, name: &str, mut pages: Pages, readiness: Option<Readiness>, is_example: bool) {
        let origin = pages.origin.take().unwrap_or_default();
        let name = if origin.is_empty() { name.to_owned() } else { address::name(&origin).to_owned() };
        let address = |path: &str| if origin.is_empty() { String::new() } else { format!("{origin}{path}") };
        let own = pages.ring.take().map(|page| (name.clone(), address("/ring"), page));
        let others = pages.others.drain(..).map(|other| match other.kind {
            // Its path says which ring it is.
            Some(kind) => {
                let path = kind.preset(false).page;
                (format!("{name} {}", kind.name()), format!("{origin}{path}"), other.page)
            }
            None => (name.clone(), address(""), other.page),
        });
        let mut first = None;
        for (name, address, page) in own.into_iter().chain(others) {
            let id = self.take_ring(&name, &address, pages.at, &page);
            first = first.or(Some(id));
        }
        if !pages.is_empty() || readiness.is_some() {
            let id = first.or_else(|| self.given_as(&name, &origin));
            let id = id.unwrap_or_else(|| self.add(Source::new(&name, &address(""), SourceKind::Given)));
            self.change(id, |one| {
                one.source.memberlist = pages.memberlist.or(one.source.memberlist.take());
                one.source.has_no_memberlist |= pages.has_no_memberlist;
                one.source.metrics = pages.metrics.or(one.source.metrics.take());
                one.source.partitions = pages.partitions.or(one.source.partitions.take());
                one.source.readiness = readiness.or(one.source.readiness);
                one.source.answer();
            });
            first = Some(id);
        }
        let Some(first) = first else { return };
        self.change(first, |one| one.is_example = is_example);
        // What was just given is looked at, unless it has no ring, or something is being watched.
        let has_ring = |one: &mut Watched| one.source.history.latest().is_some();
        let is_ring = self.change(first, has_ring) == Some(true);
        let stays = |one: &mut Watched| has_ring(one) && (one.poller.is_some() || !is_ring);
        if self.selected.get_untracked().and_then(|id| self.change(id, stays)) != Some(true) {
            self.selected.set(Some(first));
        }
        self.touch();
    }

    /// Takes a ring page for the process that it is from, if that is known.
    fn take_ring(self, name: &str, address: &str, at: Option<WallTime>, page: &RingPage) -> u32 {
        // The source that it belongs to, and whether it tells it anything new.
        let known = |one: &Watched| {
            let is_its = match address {
                "" => is_called(one, name),
                address => *one.source.address == *address,
            };
            let last = one.source.history.latest().filter(|_| is_its).map(|last| last.page());
            let is_news = last.as_ref().is_none_or(|last| last.may_become(page));
            let is_old = || last.as_ref().is_some_and(|last| page.may_become(last));
            (is_its && (is_news || is_old())).then_some((one.id, is_news))
        };
        let known = self.watched.with_untracked(|all| all.iter().find_map(known));
        let (id, is_news) =
            known.unwrap_or_else(|| (self.add(Source::new(name, address, SourceKind::Given)), true));
        // Among all pages of a process, the ring is there twice: the value in the store is a little older.
        if !is_news {
            return id;
        }
        // Uses the time in the page; without one, the time of pasting, after which there can't be any.
        let clock = browser::clock();
        let at = at.or(page.now).map_or(clock, |at| at.min(clock));
        let gap = gap_for(self.heartbeat_timeout());
        self.change(id, |one| {
            one.source.history.record(at, page, gap);
            one.source.answer();
            one.failure = None;
        });
        id
    }

    fn take_recording(self, name: &str, text: &str) -> Result<(), String> {
        let gap = gap_for(self.heartbeat_timeout());
        for source in recording::read(text, gap).map_err(|error| format!("{name}: {error}."))? {
            let id = self.add(source.into());
            if self.selected.get_untracked().is_none() {
                self.selected.set(Some(id));
            }
        }
        self.touch();
        Ok(())
    }

    fn find(self, is_it: impl Fn(&Watched) -> bool) -> Option<u32> {
        self.watched.with_untracked(|all| all.iter().find(|one| is_it(one)).map(|one| one.id))
    }

    pub(crate) fn add(self, source: Source) -> u32 {
        let id = self.next_id();
        let new = Watched {
            id,
            source,
            is_example: false,
            poller: None,
            headers: Headers::default(),
            beside: Vec::new(),
            controller: None,
            failure: None,
            took: None,
            answered: None,
        };
        self.watched.update_untracked(|all| all.push(new));
        id
    }
}

/// Whether a name is that of a source, and says whose it is.
fn is_called(one: &Watched, name: &str) -> bool {
    *one.source.name == *name && !gather::is_named_after_page(name)
}
