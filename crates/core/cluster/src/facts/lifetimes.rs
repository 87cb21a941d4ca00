//! The settings that spell the lifetimes of Loki's folders: `volumes`, `storage`, `unmounted` and the lifetimes' own
//! names. Where two contradict each other, the shorter lifetime counts.

use ringside_engine::sim::Lifetime;

use super::{ChunkFolder, ClusterFacts, Fact, InstallMethod, Storage};

impl InstallMethod {
    /// That of a folder of which it is only known whether it outlasts an upgrade.
    pub(crate) const fn usual_lifetime(self, is_persistent: bool) -> Lifetime {
        match self {
            _ if is_persistent => Lifetime::Claim,
            Self::Compose => Lifetime::Container,
            Self::Helm | Self::Manifests | Self::Process => Lifetime::Pod,
        }
    }
}

/// Whether `volumes` and `storage` can't tell the two apart.
fn are_alike(one: Lifetime, other: Lifetime) -> bool {
    one.is_persistent() == other.is_persistent()
}

fn own_lifetime(folder: &ChunkFolder) -> Option<Lifetime> {
    if let ChunkFolder::Own(lifetime) = folder { Some(*lifetime) } else { None }
}

impl ClusterFacts {
    fn usual_lifetime(&self, is_persistent: bool) -> Lifetime {
        self.platform.assumed().unwrap_or(InstallMethod::Helm).usual_lifetime(is_persistent)
    }

    /// The shortest of the `known` ones that fits, or else the usual one.
    fn find_lifetime(&self, known: &[Lifetime], is_persistent: bool) -> Lifetime {
        let fitting = known.iter().copied().filter(|lifetime| lifetime.is_persistent() == is_persistent);
        fitting.min().unwrap_or(self.usual_lifetime(is_persistent))
    }

    /// Whether `filesystem` stands for it, although its lifetime isn't exactly the WAL's.
    fn is_like_wal(&self, folder: ChunkFolder) -> bool {
        let lifetimes = own_lifetime(&folder).zip(self.durability.wal_lifetime.assumed());
        lifetimes.is_some_and(|(chunks, wal)| chunks != wal && are_alike(chunks, wal))
    }

    /// The value of `storage` in a link.
    pub(super) fn written_storage(&self) -> Fact<Storage> {
        let spell = |folder| if self.is_like_wal(folder) { Storage::Filesystem } else { folder.storage() };
        self.durability.chunk_folder.map(&spell)
    }

    /// Chunks on the same kind of disk follow the WAL.
    pub fn set_volumes(&mut self, volumes: &Fact<bool>) {
        let wal =
            volumes.map(&|has_one| self.find_lifetime(self.durability.wal_lifetime.candidates(), has_one));
        if self.durability.has_volumes().known().is_some_and(|had_one| volumes.assumed() != Some(had_one)) {
            let follow = |folder| if self.is_like_wal(folder) { ChunkFolder::BesideWal } else { folder };
            self.durability.chunk_folder = self.durability.chunk_folder.map(&follow);
        }
        self.durability.wal_lifetime = wal;
    }

    pub fn set_storage(&mut self, storage: &Fact<Storage>) {
        let earlier = self.durability.chunk_folder.candidates();
        let own: Vec<_> = earlier.iter().filter_map(own_lifetime).collect();
        let like_wal = earlier.iter().copied().find(|folder| self.is_like_wal(*folder));

        self.durability.chunk_folder = storage.map(&|storage| match storage {
            Storage::ObjectStore => ChunkFolder::None,
            Storage::Filesystem => like_wal.unwrap_or(ChunkFolder::BesideWal),
            Storage::OwnVolume => ChunkFolder::Own(self.find_lifetime(&own, true)),
            Storage::EmptyDir => ChunkFolder::Own(self.find_lifetime(&own, false)),
        });
    }

    /// Takes a lifetime that is given beside `volumes`.
    pub fn refine_wal_lifetime(&mut self, given: Lifetime) {
        let durability = &mut self.durability;
        let wal = &durability.wal_lifetime;
        if wal.candidates().iter().any(|lifetime| are_alike(*lifetime, given)) {
            durability.wal_lifetime = wal.map(&|it| if are_alike(it, given) { given } else { it });
            return;
        }

        let earlier = wal.assumed().unwrap_or(Lifetime::Claim);
        if given < earlier || *wal == Fact::ABSENT {
            // Only the WAL was said to have no volume.
            let stay =
                |folder| if folder == ChunkFolder::BesideWal { ChunkFolder::Own(earlier) } else { folder };
            durability.chunk_folder = durability.chunk_folder.map(&stay);
            durability.wal_lifetime = Fact::Stated(given, None);
        }
    }

    /// Takes a lifetime that is given beside `storage`. Chunks in an object store have none.
    pub fn refine_chunk_lifetime(&mut self, given: Lifetime) {
        let durability = &mut self.durability;
        if durability.chunk_folder == Fact::ABSENT {
            durability.chunk_folder = Fact::Stated(ChunkFolder::Own(given), None);
            return;
        }

        let wal = durability.wal_lifetime.assumed().unwrap_or(Lifetime::Claim);
        let fits = |folder: ChunkFolder| folder.lifetime(wal).is_some_and(|it| are_alike(it, given));
        let does_any_fit = durability.chunk_folder.candidates().iter().copied().any(fits);
        durability.chunk_folder = durability.chunk_folder.map(&|folder| match folder {
            ChunkFolder::BesideWal if durability.wal_lifetime.candidates().contains(&given) => folder,
            _ if fits(folder) || !does_any_fit && folder.lifetime(wal) > Some(given) => {
                ChunkFolder::Own(given)
            }
            _ => folder,
        });
    }

    /// Absent where `volumes` says all that is known.
    pub(super) fn wal_lifetime(&self) -> Fact<Lifetime> {
        let durability = &self.durability;
        let is_known = durability.wal_lifetime.known().is_some() && durability.has_wal.known() != Some(false);
        if is_known { durability.wal_lifetime.clone() } else { Fact::ABSENT }
    }

    /// The same for `storage`.
    pub(super) fn chunk_lifetime(&self) -> Fact<Lifetime> {
        match self.durability.chunk_folder.known() {
            Some(ChunkFolder::Own(lifetime)) => self.durability.chunk_folder.map(&|_| lifetime),
            Some(ChunkFolder::BesideWal) => self.wal_lifetime(),
            Some(ChunkFolder::None) | None => Fact::ABSENT,
        }
    }

    fn shortest_unusual(&self, lifetimes: impl Iterator<Item = Lifetime>) -> Option<Lifetime> {
        lifetimes.filter(|lifetime| *lifetime != self.usual_lifetime(lifetime.is_persistent())).min()
    }

    /// The shortest candidate, unless `volumes` implies it.
    pub(super) fn given_wal_lifetime(&self) -> Option<Lifetime> {
        self.shortest_unusual(self.durability.wal_lifetime.candidates().iter().copied())
    }

    /// The same for the chunks. They follow the WAL, so beside an unusual WAL even a usual lifetime has to be given.
    pub(super) fn given_chunk_lifetime(&self) -> Option<Lifetime> {
        let folders = self.durability.chunk_folder.candidates().iter();
        match self.given_wal_lifetime() {
            Some(wal) => folders.filter_map(|folder| folder.lifetime(wal)).min(),
            None => self.shortest_unusual(folders.filter_map(own_lifetime)),
        }
    }

    /// Takes a value of `unmounted`, which says what is among the container's own files.
    pub(super) fn read_unmounted(&mut self, value: &str) -> Option<()> {
        let has_volumes = self.durability.has_volumes().candidates() == [true];
        let is_beside_wal = self.durability.chunk_folder.candidates().contains(&ChunkFolder::BesideWal);
        match value {
            "nothing" => {}
            "wal" => {
                self.refine_wal_lifetime(Lifetime::Container);
                if is_beside_wal && !has_volumes {
                    self.refine_chunk_lifetime(Lifetime::Pod);
                }
            }
            "chunks" => {
                if is_beside_wal && has_volumes {
                    self.set_volumes(&Fact::Stated(false, None));
                }
                if is_beside_wal || self.durability.has_volumes().candidates().contains(&false) {
                    self.refine_wal_lifetime(Lifetime::Container);
                }
                self.refine_chunk_lifetime(Lifetime::Container);
            }
            _ => return None,
        }
        Some(())
    }

    /// The value of `unmounted` that stands for both lifetimes, if one does.
    pub(super) fn as_unmounted(&self) -> Option<&'static str> {
        match (self.given_wal_lifetime(), self.given_chunk_lifetime()) {
            _ if !self.is_on_kubernetes() => None,
            (Some(Lifetime::Container), Some(Lifetime::Container)) => Some("chunks"),
            (None, Some(Lifetime::Container)) if self.durability.has_volumes().candidates() == [true] => {
                Some("chunks")
            }
            (Some(Lifetime::Container), None | Some(Lifetime::Pod | Lifetime::Claim)) => Some("wal"),
            _ => None,
        }
    }

    /// The value of the JSON field `unmounted`.
    pub(super) fn write_unmounted(&self) -> Fact<&'static str> {
        let may_be_unmounted = |fact: &Fact<Lifetime>| {
            self.is_on_kubernetes() && fact.candidates().contains(&Lifetime::Container)
        };
        let folders = [(self.chunk_lifetime(), "chunks"), (self.durability.wal_lifetime.clone(), "wal")];
        match folders.into_iter().find(|(fact, _)| may_be_unmounted(fact)) {
            Some((fact, name)) => fact.map(&|it| if it == Lifetime::Container { name } else { "nothing" }),
            None => Fact::Default("nothing"),
        }
    }

    fn is_on_kubernetes(&self) -> bool {
        self.platform.assumed().is_none_or(InstallMethod::is_kubernetes)
    }
}
