//! The lifetimes of Loki's folders, where they say more than `volumes` and `storage` do.

use ringside_engine::internal::Lifetime;

use super::{ClusterFacts, Fact, InstallMethod, Storage, Wal};

impl InstallMethod {
    /// That of a folder of which it is only known whether it outlasts an upgrade.
    pub const fn usual_lifetime(self, is_persistent: bool) -> Lifetime {
        match self {
            _ if is_persistent => Lifetime::Claim,
            Self::Compose => Lifetime::Container,
            Self::Helm | Self::Manifests | Self::Process => Lifetime::Pod,
        }
    }
}

impl ClusterFacts {
    /// The shortest candidate, unless `volumes` implies it.
    pub fn given_wal_lifetime(&self) -> Option<Lifetime> {
        self.shortest_unusual(&self.wal_lifetime)
    }

    /// The same for the chunks. They follow the WAL, so beside an unusual WAL even a usual lifetime has to be given.
    pub fn given_chunk_lifetime(&self) -> Option<Lifetime> {
        match self.given_wal_lifetime() {
            Some(_) => self.chunk_lifetime.candidates().iter().min().copied(),
            None => self.shortest_unusual(&self.chunk_lifetime),
        }
    }

    fn shortest_unusual(&self, fact: &Fact<Lifetime>) -> Option<Lifetime> {
        let platform = self.platform.assumed().unwrap_or(InstallMethod::Helm);
        fact.candidates()
            .iter()
            .copied()
            .filter(|it| *it != platform.usual_lifetime(it.is_persistent()))
            .min()
    }

    /// Takes a value of `unmounted`, by which released links say what is among a Kubernetes container's own files.
    pub(super) fn read_unmounted(&mut self, value: &str) -> Option<()> {
        let [wal, chunks] = match value {
            "nothing" => [Lifetime::Pod; 2],
            "wal" => [Lifetime::Container, Lifetime::Pod],
            "chunks" => [Lifetime::Container; 2],
            _ => return None,
        };
        let is_kubernetes = self.is_on_kubernetes();
        for (fact, lifetime) in [(&mut self.wal_lifetime, wal), (&mut self.chunk_lifetime, chunks)] {
            if is_kubernetes && *fact == Fact::ABSENT {
                *fact = Fact::Stated(lifetime, None);
            }
        }
        Some(())
    }

    /// The value of `unmounted` that stands for both lifetimes, if one does.
    pub(super) fn as_unmounted(&self) -> Option<&'static str> {
        let durability = &self.durability;
        match (self.given_wal_lifetime(), self.given_chunk_lifetime()) {
            _ if !self.is_on_kubernetes() => None,
            (Some(Lifetime::Container), Some(Lifetime::Container)) => Some("chunks"),
            (None, Some(Lifetime::Container))
                if matches!(durability.wal().as_read(), Some(Wal::Persistent | Wal::Off)) =>
            {
                Some("chunks")
            }
            (Some(Lifetime::Container), None)
                if durability.storage.assumed() == Some(Storage::Filesystem) =>
            {
                Some("chunks")
            }
            (Some(Lifetime::Container), None | Some(Lifetime::Pod | Lifetime::Claim)) => Some("wal"),
            _ => None,
        }
    }

    /// The released JSON field.
    pub(super) fn write_unmounted(&self) -> Fact<&'static str> {
        let may_be_unmounted = |fact: &Fact<Lifetime>| {
            self.is_on_kubernetes() && fact.candidates().contains(&Lifetime::Container)
        };
        let folders = [(&self.chunk_lifetime, "chunks"), (&self.wal_lifetime, "wal")];
        match folders.into_iter().find(|(fact, _)| may_be_unmounted(fact)) {
            Some((fact, name)) => fact.map(&|it| if it == Lifetime::Container { name } else { "nothing" }),
            None => Fact::Default("nothing"),
        }
    }

    fn is_on_kubernetes(&self) -> bool {
        self.platform.assumed().is_none_or(InstallMethod::is_kubernetes)
    }
}
