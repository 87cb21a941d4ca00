//! What is mounted where for a process, and the one rule for how long a folder lasts.

use ringside_cluster::facts::{Fact, Reason};
use ringside_engine::sim::Lifetime;

use crate::release::paths::segments;

/// A container with more is unknown, which bounds the time to read it.
pub(crate) const MAX_MOUNTS: usize = 128;
/// Many machines empty these when they restart.
const TEMPORARY_FOLDERS: [&str; 4] = ["/tmp", "/run", "/var/run", "/dev/shm"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Volume {
    ReadOnly,
    /// Docker's. An emptyDir in memory outlasts a crash like any other.
    Tmpfs,
    EmptyDir,
    HostPath,
    /// A claim, a folder on a server, or a volume on Docker's only machine.
    Persistent,
}

/// What holds the folders outside all mounts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Root {
    /// There may be further mounts.
    #[default]
    Unknown,
    Container,
    /// Swarm never restarts a container, but replaces it.
    SwarmTask,
    ReadOnly,
    /// There is no container.
    Machine,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Mount {
    pub(crate) path: String,
    pub(crate) volume: Fact<Volume>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Mounts {
    /// Of two at one path, the later counts.
    pub(crate) list: Vec<Mount>,
    pub(crate) root: Root,
    /// Empty for that of Loki's image, which is the root.
    pub(crate) working_dir: String,
}

impl Mount {
    pub(crate) fn new(path: &str, volume: Volume) -> Self {
        Self { path: path.to_owned(), volume: Fact::Default(volume) }
    }
}

impl Mounts {
    /// `None` if the process can't write there.
    pub(crate) fn lifetime_of(&self, folder: &str) -> Fact<Option<Lifetime>> {
        let folder = self.resolve(folder);
        if has_variable(&folder) {
            return Fact::Unknown(Reason::Key("a folder with a variable".to_owned()), Vec::new());
        }

        let around = self.list.iter().filter(|mount| is_inside(&folder, &mount.path));
        let innermost = around.max_by_key(|mount| segments(&mount.path).len());
        match (innermost, self.root) {
            (Some(mount), Root::Unknown) if mount.volume.known() == Some(Volume::ReadOnly) => Fact::ABSENT,
            (Some(mount), _) => mount.volume.map(&|volume| match volume {
                Volume::ReadOnly => None,
                Volume::Tmpfs => Some(Lifetime::Process),
                Volume::EmptyDir => Some(Lifetime::Pod),
                Volume::HostPath => Some(Lifetime::Node),
                Volume::Persistent => Some(Lifetime::Claim),
            }),
            (None, Root::Unknown) => Fact::ABSENT,
            (None, _) if self.list.iter().any(|mount| has_variable(&mount.path)) => Fact::ABSENT,
            (None, Root::Container) => Fact::Default(Some(Lifetime::Container)),
            (None, Root::SwarmTask) => Fact::Default(Some(Lifetime::Process)),
            (None, Root::ReadOnly) => Fact::Default(None),
            (None, Root::Machine) if is_temporary(&folder) => Fact::ABSENT,
            (None, Root::Machine) => Fact::Default(Some(Lifetime::Claim)),
        }
    }

    pub(crate) fn resolve(&self, folder: &str) -> String {
        if folder.starts_with('/') { folder.to_owned() } else { format!("{}/{folder}", self.working_dir) }
    }

    /// The path of a folder below its mount, which stays the same if both move together.
    pub(crate) fn path_on_volume(&self, folder: &str) -> String {
        let folder = self.resolve(folder);
        let around = self.list.iter().filter(|mount| is_inside(&folder, &mount.path));
        let depth = around.map(|mount| segments(&mount.path).len()).max().unwrap_or(0);
        segments(&folder)[depth..].join("/")
    }

    /// Whether the folder is known to outlast an upgrade.
    pub(crate) fn keeps(&self, folder: &str) -> bool {
        self.lifetime_of(folder).known().flatten().is_some_and(Lifetime::is_persistent)
    }

    /// The mounts that outlast an upgrade with all that is written inside them.
    pub(crate) fn kept_paths(&self) -> impl Iterator<Item = &str> {
        let is_kept =
            |mount: &Mount| matches!(mount.volume.known(), Some(Volume::HostPath | Volume::Persistent));
        let writable = || self.list.iter().filter(|mount| mount.volume.known() != Some(Volume::ReadOnly));
        writable()
            .map(|mount| &*mount.path)
            .filter(move |outer| writable().filter(|inner| is_inside(&inner.path, outer)).all(is_kept))
    }
}

/// Orders folders from the greatest risk. One that is unknown may be lost, but a known loss comes first.
pub(crate) fn by_risk(lifetime: &Fact<Option<Lifetime>>) -> (Option<Lifetime>, bool) {
    lifetime.known().map_or((Some(Lifetime::Pod), true), |known| (known, false))
}

pub(crate) fn is_temporary(folder: &str) -> bool {
    folder.starts_with('/') && TEMPORARY_FOLDERS.iter().any(|it| is_inside(folder, it))
}

pub(crate) fn has_variable(text: &str) -> bool {
    text.contains(['$', '{'])
}

pub(crate) fn is_inside(folder: &str, outer: &str) -> bool {
    segments(folder).starts_with(&segments(outer))
}
