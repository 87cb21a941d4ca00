//! "Before you merge": what a change of a values file does to a cluster, while it rolls out and afterwards.
//!
//! Both files are examined as configurations. What the cluster can bear is counted on its ring, what happens on the way is
//! simulated, and a fix is tried out before it is offered.

mod comparison;
mod concerns;
mod deployment;
mod example_runs;
mod patch;
mod remedy;
mod report;
mod request;
mod restarts;
mod rollout;
mod settings;
#[cfg(test)]
mod tests;
mod tolerance;

use std::collections::BTreeMap;

use comparison::Compared;
use deployment::{Deployed, examined};
pub use patch::PatchError;
pub use remedy::Remedy;
pub use report::output::{Assumption, File, Plan, Rollout, Stretch};
pub use report::table::Row;
pub use request::respond;
use serde::{Deserialize, Serialize};
use settings::Settings;

use crate::cluster::endpoints::ring;
use crate::cluster::endpoints::ring::PageError;
use crate::doctor::config::{ConfigError, Examined, Flavour};
use crate::sim::OptionsError;
use crate::simulator::share::LinkError;

/// Streams in a push, if nothing else is given.
const STREAMS_PER_PUSH: usize = 20;

/// The files to compare, and what is known about the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Asked {
    /// The file as it is. If it is empty, the other one is explained.
    pub old: String,
    /// The file as it is to become, or a unified diff.
    pub new: String,
    pub old_name: String,
    pub new_name: String,
    /// A ring page of the cluster.
    pub ring: Option<String>,
    /// Assumptions that don't hold, by their names.
    pub settings: BTreeMap<String, String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    /// Nothing fails, and nothing gets weaker.
    Safe,
    Worse,
    /// The files don't show enough.
    Unknown,
}

/// Why there is no answer. Each text begins with what it is about.
#[derive(Debug, thiserror::Error)]
pub enum PlanError {
    #[error("old: {0}")]
    Old(ConfigError),
    #[error("new: {0}")]
    New(ConfigError),
    #[error("new: {0}")]
    Patch(#[from] PatchError),
    #[error("new: this is {0}; a plan needs Loki\u{2019}s, or values of its Helm chart")]
    Sibling(String),
    #[error("new: this is {new}, and the old file is {old}; compare two files of one kind")]
    Kinds { old: String, new: String },
    #[error("ring: {0}")]
    Page(#[from] PageError),
    #[error(
        "ring: no instance has tokens, so this is not the ingesters\u{2019} ring; use the page /ring of an ingester"
    )]
    NoTokens,
    #[error("link: {0}")]
    Link(#[from] LinkError),
    #[error("new: no such cluster can be simulated: {0}")]
    Options(#[from] OptionsError),
    #[error("{name}: {value:?} is not allowed; it takes {allowed}")]
    Value { name: &'static str, value: String, allowed: String },
    #[error("{name}: there is no such setting; there are {known}")]
    Setting { name: String, known: String },
}

impl Asked {
    /// The answer as far as it needs no simulation.
    pub fn first(&self) -> Result<Plan, PlanError> {
        Ok(Plan::of(&self.compared()?, None, true))
    }

    /// The whole answer.
    pub fn answer(&self) -> Result<Plan, PlanError> {
        let mut compared = self.compared()?;
        compared.simulate();
        let has_trouble = !concerns::find(&compared).is_empty();
        let remedy = has_trouble.then(|| remedy::find(&compared)).flatten();
        Ok(Plan { link: self.to_link(), ..Plan::of(&compared, remedy, false) })
    }

    /// The files before and after, whichever way they were given.
    fn texts(&self) -> Result<(String, String), PlanError> {
        let (old, new) = (&self.old, &self.new);
        let is_empty = |text: &String| text.trim().is_empty();
        match (patch::is_diff(old), patch::is_diff(new)) {
            (false, true) if is_empty(old) => Err(PatchError::Alone.into()),
            (true, false) if is_empty(new) => Err(PatchError::Alone.into()),
            (true, true) => Err(PatchError::Alone.into()),
            (false, true) => Ok(patch::both(old, &self.old_name, new)?),
            (true, false) => Ok(patch::both(new, &self.new_name, old)?),
            (false, false) => Ok((old.clone(), new.clone())),
        }
    }

    fn compared(&self) -> Result<Compared, PlanError> {
        let settings = Settings::read(&self.settings)?;
        let (old, new) = self.texts()?;
        let page = self.ring.as_deref().filter(|ring| !ring.trim().is_empty());
        let page = page.map(ring::parse).transpose()?;
        let after = released(&new, "chart", &settings)?.map_err(PlanError::New)?;
        let name = |own: &str, other: &str| {
            let name = [own, other].into_iter().find(|name| !name.is_empty());
            name.unwrap_or("values.yaml").to_owned()
        };
        let (old_name, new_name) =
            (name(&self.old_name, &self.new_name), name(&self.new_name, &self.old_name));
        let ingesters = settings.count("ingesters").or(page.as_ref().map(|page| page.desc.ingesters.len()));
        if old.trim().is_empty() {
            check(&after)?;
            let new = Deployed::new(&new_name, new, after, ingesters)?;
            return Compared::new(None, new, settings, page);
        }
        let before = released(&old, "old_chart", &settings)?.map_err(PlanError::Old)?;
        let (before, after) = with_one_chart(&old, before, &new, after);
        check(&after)?;
        if before.flavour != after.flavour {
            return Err(PlanError::Kinds { old: before.flavour.title(), new: after.flavour.title() });
        }
        let old = Deployed::new(&old_name, old, before, ingesters)?;
        let new = Deployed::new(&new_name, new, after, ingesters)?;
        Compared::new(Some(old), new, settings, page)
    }
}

fn check(examined: &Examined) -> Result<(), PlanError> {
    match examined.flavour {
        Flavour::Sibling(_) => Err(PlanError::Sibling(examined.flavour.title())),
        Flavour::Helm | Flavour::Loki => Ok(()),
    }
}

/// Where a file doesn't name its release of the chart, both are of the same.
fn with_one_chart(old: &str, before: Examined, new: &str, after: Examined) -> (Examined, Examined) {
    let of = |side: &Examined| side.topology.as_ref().map(|topology| topology.updates.clone());
    let (Some(was), Some(is)) = (of(&before), of(&after)) else { return (before, after) };
    let numbers =
        |release: &str| Vec::from_iter(release.split('.').map(|part| part.parse::<u32>().unwrap_or(0)));
    let common = match (was.is_named, is.is_named) {
        (true, true) => return (before, after),
        (true, false) => was.release,
        (false, true) => is.release,
        (false, false) if numbers(&was.release) > numbers(&is.release) => was.release,
        (false, false) => is.release,
    };
    let again = |text: &str, is_named, side: Examined| match is_named {
        true => side,
        false => assumed(examined(text, Some(&common)).unwrap_or(side)),
    };
    (again(old, was.is_named, before), again(new, is.is_named, after))
}

/// The text doesn't name the release that it was read as.
fn assumed(mut examined: Examined) -> Examined {
    if let Some(topology) = &mut examined.topology {
        topology.updates.is_named = false;
    }
    examined
}

/// Values of the release that the reader asks for. A text that names another one can't be read as that.
fn released(
    text: &str,
    name: &'static str,
    settings: &Settings,
) -> Result<Result<Examined, ConfigError>, PlanError> {
    let Some(release) = settings.release(name) else { return Ok(examined(text, None)) };
    let examined = examined(text, Some(release));
    let own = examined.as_ref().ok().and_then(|examined| examined.topology.as_ref());
    match own.map(|topology| &topology.updates.release) {
        Some(own) if own != release => Err(PlanError::Value {
            name,
            value: release.to_owned(),
            allowed: format!("{own}, as the file says"),
        }),
        _ => Ok(examined),
    }
}

impl Compared {
    /// Simulates the upgrade, if there is something to see and a run shows it as it is.
    pub(super) fn simulate(&mut self) {
        if !concerns::find(self).iter().all(|concern| concern.can_run) {
            return;
        }
        let streams = self.during(&self.new).streams;
        self.simulated = self.upgrade.simulate(self.now(), &self.new, &self.settings, streams);
    }

    /// The same with another new file; nothing if it can't be read.
    fn with_new(&self, text: &str) -> Option<Self> {
        let release = self.new.updates().map(|updates| updates.release.as_str());
        let examined = examined(text, release).ok()?;
        let count = Some(self.new.ingesters()).filter(|_| !self.new.is_counted);
        let new = Deployed::new(&self.new.name, text.to_owned(), examined, count).ok()?;
        Self::new(self.old.clone(), new, self.settings.clone(), self.page.clone()).ok()
    }
}
