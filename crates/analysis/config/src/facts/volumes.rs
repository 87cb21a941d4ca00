//! Lists what a chart mounts in the ingesters' containers, and what becomes of their claims.

use ringside_cluster::facts::{ClaimDeletion, Fact, InstallMethod, Machines, Mode, Reason};
use ringside_cluster::version::Version;

use super::lookup::{Deployer, Entry, Located, Read, Reader, to_fact};
use crate::mounts::{MAX_MOUNTS, Mount, Mounts, Root, Volume};
use crate::pod_spec::{
    HOSTNAME_LABEL, REQUIRED_ANTI_AFFINITY, is_local_storage, read_volume, requires_one_node,
    requires_spread, selects_one_node,
};
use crate::release::documents::Cursor;
use crate::release::grouping::copies_chart_defaults;
use crate::syntax::yaml::NodeId;

/// From this chart version on, either of the two keys for persistence turns it on.
const EITHER_SWITCH_SINCE: Version = Version::new(13, 0, 0);
/// Before this chart version, a single binary without persistence has nothing mounted at /var/loki.
const EMPTY_DIR_SINCE: Version = Version::new(8, 0, 0);
const AUTO_DELETE_SINCE: Version = Version::new(4, 4, 1);
/// From this chart version on, a single binary's claim is kept by default.
const CLAIM_KEPT_SINCE: Version = Version::new(18, 3, 0);

impl Reader<'_> {
    /// Where the chart mounts its own volume.
    pub(super) const fn data_path(self) -> &'static str {
        match self.deployer {
            Deployer::Retired(chart, _) => chart.data_path,
            _ => "/var/loki",
        }
    }

    pub(super) fn chart_mounts(self) -> Result<Mounts, Reason> {
        let mut list = Vec::new();
        if self.mode == Mode::SingleBinary || self.has_shared_template() {
            list.push(Mount::new("/tmp", Volume::EmptyDir));
        }
        if self.line_that_unmounts_data().is_none() {
            list.push(Mount { path: self.data_path().to_owned(), volume: to_fact(self.data_volume(), &[]) });
        }

        let tree = &self.file.tree;
        let unknown = || Reason::Key(self.pod_key("extraVolumeMounts"));
        let extra_mounts = self.pod_list("extraVolumeMounts")?;
        if extra_mounts.len() > MAX_MOUNTS {
            return Err(unknown());
        }
        for mount in extra_mounts {
            let path =
                tree.node_at(mount, "mountPath").and_then(|node| node.literal()).ok_or_else(unknown)?;
            let volume = match tree.text_at(mount, "readOnly") {
                Some("true") => Fact::Stated(Volume::ReadOnly, Some(self.node(mount).line)),
                _ => to_fact(self.named_volume(tree.text_at(mount, "name").unwrap_or_default()), &[]),
            };
            list.push(Mount { path: path.to_owned(), volume });
        }

        let root = if self.may_write_own_files() { Root::Container } else { Root::ReadOnly };
        Ok(Mounts { list, root, working_dir: String::new() })
    }

    /// The line that turns persistence off, if the chart then mounts nothing at all.
    pub(super) fn line_that_unmounts_data(self) -> Option<usize> {
        let lacks_empty_dir = self.mode == Mode::SingleBinary
            && matches!(self.deployer, Deployer::Chart(version) if version < EMPTY_DIR_SINCE);
        let is_on = self.is_persistence_on().ok()?;
        if lacks_empty_dir && !is_on.value { is_on.line } else { None }
    }

    pub(super) fn has_claim_template(self) -> Result<bool, Reason> {
        Ok(self.deployer != Deployer::Other
            && self.data_volume()?.value == Volume::Persistent
            && self.is_persistence_on()?.value)
    }

    pub(super) fn find_filled(self, key: &str) -> Option<NodeId> {
        let id = self.file.tree.find(self.file.chart_values?, key)?.value.node;
        self.node(id).is_filled().then_some(id)
    }

    /// Whether the values name the node of the ingesters, or with zones that of the first zone's.
    fn names_node(self) -> bool {
        let mut selectors = vec![self.pod_key("nodeSelector")];
        if self.has_chart_zones().is_ok_and(|zones| zones.value) {
            selectors = vec![self.pod_key("zoneAwareReplication.zoneA.nodeSelector")];
        } else if self.has_shared_template() {
            selectors.extend(["defaults.nodeSelector", "loki.nodeSelector"].map(str::to_owned));
        }

        let cursor = |id| Cursor::new(&self.file.tree, id);
        selectors.iter().find_map(|key| self.find_filled(key)).map(cursor).is_some_and(selects_one_node)
            || self.find_filled(&self.pod_key("affinity")).map(cursor).is_some_and(requires_one_node)
    }

    /// The charts keep the ingesters apart, unless the values take that rule away.
    fn drops_anti_affinity(self) -> bool {
        let key = self.pod_key("affinity");
        if let Ok(Entry::Found(id)) = self.entry(&key)
            && let Some(template) = self.node(id).text()
        {
            return !template.contains("requiredDuringScheduling");
        }
        match self.entry(&format!("{key}.{REQUIRED_ANTI_AFFINITY}")) {
            // In a copy of the chart itself, deleting the default removes the rule.
            Ok(Entry::Missing) => {
                let values = self.file.chart_values.map(|id| Cursor::new(&self.file.tree, id));
                matches!(self.entry(&key), Ok(Entry::Missing)) && values.is_some_and(copies_chart_defaults)
            }
            Ok(Entry::Found(terms)) => self.node(terms).items().is_empty(),
            Ok(Entry::Removed(_)) | Err(_) => true,
        }
    }

    pub(super) fn machines(self, ingesters: &Fact<usize>) -> Fact<Machines> {
        let startup = &self.file.startup;
        let machines = match ingesters.known() {
            Some(..=1) => None,
            // One container of a larger ring has its peers elsewhere.
            count if startup.platform == Some(InstallMethod::Compose) => {
                let is_swarm = startup.mounts.iter().any(|mounts| mounts.root == Root::SwarmTask);
                (is_swarm || count.is_none()).then_some(Machines::Either)
            }
            _ if self.file.chart_values.is_none() || self.has_chart_zones().is_ok_and(|it| it.value) => None,
            _ if self.names_node() => Some(Machines::One),
            _ => {
                let constraints = self.find_filled(&self.pod_key("topologySpreadConstraints"));
                let is_spread =
                    constraints.is_some_and(|id| requires_spread(Cursor::new(&self.file.tree, id)));
                (self.drops_anti_affinity() && !is_spread).then_some(Machines::Either)
            }
        };
        machines.map_or(Fact::ABSENT, |machines| Fact::Stated(machines, None))
    }

    pub(super) fn is_pinned(self) -> Fact<bool> {
        if self.file.chart_values.is_none() {
            return Fact::Default(false);
        }
        if self.has_local_claim() || self.names_node() {
            return Fact::Stated(true, None);
        }

        // The older charts take the affinity as a template.
        let affinity = self.find_filled(&self.pod_key("affinity"));
        let template = affinity.and_then(|id| self.node(id).text()).unwrap_or_default();
        if template.contains(&format!(" key: {HOSTNAME_LABEL}")) {
            return Fact::Unknown(Reason::Key(self.pod_key("affinity")), vec![true, false]);
        }
        Fact::Default(false)
    }

    fn has_local_claim(self) -> bool {
        if self.has_claim_template() != Ok(true) {
            return false;
        }
        let key = match (self.deployer, self.mode) {
            (_, Mode::Distributed) => {
                let claims = self.pod_list("persistence.claims").unwrap_or_default();
                return claims
                    .iter()
                    .filter_map(|id| self.file.tree.text_at(*id, "storageClass"))
                    .any(is_local_storage);
            }
            (Deployer::Retired(..), Mode::SingleBinary) => "persistence.storageClassName",
            _ => "persistence.storageClass",
        };
        self.text(&self.pod_key(key), "").is_ok_and(|class| is_local_storage(class.value))
    }

    fn volume_source(self, volume: NodeId, key: &str) -> Read<Volume> {
        let value = read_volume(Cursor::new(&self.file.tree, volume))
            .ok_or_else(|| Reason::Key(self.pod_key(key)))?;
        Ok(Located { value, line: Some(self.node(volume).line) })
    }

    fn may_write_own_files(self) -> bool {
        let is_read_only = |context: &str, by_default| {
            self.switch(&format!("{context}.readOnlyRootFilesystem"), by_default).is_ok_and(|it| it.value)
        };
        let own_contexts = [&self.pod_key("containerSecurityContext"), "defaults.containerSecurityContext"];
        match own_contexts.into_iter().find(|key| self.is_set(key)) {
            // The shared template takes the first context, and merges none.
            Some(context) if self.has_shared_template() => !is_read_only(context, false),
            Some(context) if !is_read_only(context, true) => true,
            _ => !is_read_only("loki.containerSecurityContext", true),
        }
    }

    fn named_volume(self, name: &str) -> Read<Volume> {
        let find = |key| -> Result<_, Reason> {
            let is_named = |item: &NodeId| {
                ["name", "metadata.name"].iter().any(|path| self.file.tree.text_at(*item, path) == Some(name))
            };
            Ok(self.pod_list(key)?.into_iter().find(is_named))
        };
        if let Some(volume) = find("extraVolumes")? {
            return self.volume_source(volume, "extraVolumes");
        }
        let is_claim = find("persistence.claims")?.or(find("extraVolumeClaimTemplates")?).is_some();
        match name {
            _ if is_claim => self.data_volume(),
            "data" | "storage" => self.data_volume(),
            _ => Err(Reason::Key(self.pod_key("extraVolumeMounts"))),
        }
    }

    fn is_persistence_on(self) -> Read<bool> {
        let switch = |key, default| self.switch(&self.pod_key(key), default);
        let (key, other_key, since) = match self.mode {
            Mode::SimpleScalable => {
                ("persistence.volumeClaimsEnabled", "persistence.enabled", Version::new(5, 26, 0))
            }
            _ => ("persistence.enabled", "persistence.volumeClaimsEnabled", Version::new(3, 4, 3)),
        };
        let is_on = match self.deployer {
            Deployer::Retired(..) if self.mode != Mode::SimpleScalable => switch(key, false)?,
            _ if self.is_chart_since(since) => switch(key, self.mode != Mode::Distributed)?,
            _ => Located::default(true),
        };
        if is_on.value || !self.has_shared_template() || !switch(other_key, false)?.value {
            Ok(is_on)
        } else if self.is_chart_since(EITHER_SWITCH_SINCE) {
            switch(other_key, false)
        } else {
            Err(Reason::Key(self.pod_key(other_key)))
        }
    }

    /// The volume that the chart itself mounts.
    fn data_volume(self) -> Read<Volume> {
        let key = |name: &str| self.pod_key(&format!("persistence.{name}"));
        let is_on = self.is_persistence_on()?;
        let in_memory = self.switch(&key("inMemory"), false)?;
        let is_memory_read = if self.is_chart_since(EITHER_SWITCH_SINCE) {
            !is_on.value
        } else {
            self.mode == Mode::Distributed || self.has_shared_template()
        };
        if in_memory.value && is_memory_read {
            return Ok(in_memory.with(Volume::EmptyDir));
        }
        if !is_on.value {
            let has_parameters = self.mode == Mode::SimpleScalable || self.has_shared_template();
            return match self.entry(&key("dataVolumeParameters"))? {
                Entry::Found(source) if has_parameters && self.node(source).is_filled() => {
                    self.volume_source(source, "persistence.dataVolumeParameters")
                }
                _ => Ok(is_on.with(Volume::EmptyDir)),
            };
        }

        let kind = self.text(&self.pod_key("kind"), "StatefulSet")?;
        let claim_type = self.text(&key("type"), "pvc")?;
        let claims = self.pod_list("persistence.claims")?;
        let lacks_claim = self.mode == Mode::Distributed
            && !claims.is_empty()
            && claims.iter().all(|claim| self.file.tree.text_at(*claim, "name") != Some("data"));
        match self.deployer {
            Deployer::Retired(..) if self.mode == Mode::Distributed && kind.value == "Deployment" => {
                Ok(kind.with(Volume::EmptyDir))
            }
            _ if self.has_shared_template() && claim_type.value == "ephemeral" => {
                Ok(claim_type.with(Volume::EmptyDir))
            }
            _ if self.has_shared_template() && kind.value != "StatefulSet" => {
                Err(Reason::Key(self.pod_key("kind")))
            }
            _ if lacks_claim => Err(Reason::Key(key("claims"))),
            _ => Ok(is_on.with(Volume::Persistent)),
        }
    }

    pub(super) fn claim_deletion(self) -> Read<ClaimDeletion> {
        let has_key = match self.deployer {
            Deployer::Chart(version) => version >= AUTO_DELETE_SINCE,
            Deployer::Retired(chart, version) => {
                chart.mode == Mode::Distributed && version >= Version::new(0, 74, 4)
            }
            Deployer::Other => return Err(Reason::NotInFiles),
        };
        let by_default = self.mode == Mode::SingleBinary && !self.is_chart_since(CLAIM_KEPT_SINCE);
        let is_on = self.switch(&self.pod_key("persistence.enableStatefulSetAutoDeletePVC"), by_default)?;
        if !has_key || !is_on.value || !self.has_claim_template()? {
            return Ok(is_on.with(ClaimDeletion::default()));
        }

        let (has_policy_keys, default) = match self.mode {
            Mode::Distributed => (true, "Retain"),
            Mode::SimpleScalable => (self.is_chart_since(Version::new(11, 5, 1)), "Delete"),
            Mode::SingleBinary => (self.is_chart_since(Version::new(6, 42, 0)), "Delete"),
        };
        let deletes =
            |key| self.text(&self.pod_key(key), default).map(|it| !has_policy_keys || it.value == "Delete");
        Ok(is_on.with(ClaimDeletion {
            when_deleted: deletes("persistence.whenDeleted")?,
            when_scaled: deletes("persistence.whenScaled")?,
        }))
    }
}
