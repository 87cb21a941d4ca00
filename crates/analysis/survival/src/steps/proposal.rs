//! Decides which steps the reader gets, and with which edits.

use ringside_change::release::Chart;
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Purpose, RouteStep};
use ringside_cluster::facts::{
    ChartChoice, ChunkStore, ClaimDeletion, InstallMethod, Mode, Newer, Outline, Storage,
};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::version::Version;
use ringside_config::AUTO_DELETE_KEY;
use ringside_engine::sim::Lifetime;

use super::edits::ValueEdit;
use super::keys::{
    KeyContext, changed_values, service_edits, serving_components, spare_edits, unready_components,
    volume_gibibytes,
};
use super::obstacle::Obstacle;
use super::offer::{Evidence, Offer, StepEdits};
use super::own_files::{OwnFiles, changes_files};
use super::requests::listen_port;
use super::standalone;
use super::step_text::fill_in_names;
use super::storage::{StorageContext, UNKNOWN_FOLDER, names_bucket, storage_edits};

/// The way from one cluster to another, as far as it can be offered.
#[derive(Debug)]
pub struct Proposal {
    pub asked: [ClusterShape; 2],
    /// What the Helm chart makes of `asked`.
    pub shapes: [ClusterShape; 2],
    /// It has no steps if there is an obstacle.
    pub route: ChangeRoute,
    pub obstacle: Option<Obstacle>,
    pub offer: Offer,
    pub volume_gibibytes: u64,
    are_services_assumed: bool,
}

/// What the choice of steps needs, and no cluster's shape says.
#[derive(Debug, Clone, Copy)]
pub struct Premises {
    /// Whether Now, and After, only have an object store by assumption.
    pub is_storage_assumed: [bool; 2],
    /// Whether neither cluster says if its Services list unready pods.
    pub are_services_assumed: bool,
    /// What the busiest ingester of either cluster takes.
    pub bytes_per_second: f64,
}

impl Proposal {
    pub fn new(asked: [ClusterShape; 2], premises: Premises) -> Self {
        let shapes @ [now, after] = asked.map(ClusterShape::deployed);
        let mut route = ChangeRoute::between(now, after);
        let obstacle = Obstacle::find(&route, premises.is_storage_assumed);
        if obstacle.is_some() {
            route.steps.clear();
        }

        Self {
            asked,
            shapes,
            route,
            obstacle,
            offer: Offer::default(),
            volume_gibibytes: volume_gibibytes(premises.bytes_per_second),
            are_services_assumed: premises.are_services_assumed,
        }
    }

    /// The mode that the reader has named, even if the zones don't fit it.
    pub const fn mode(&self) -> Mode {
        self.asked[0].given_mode
    }

    pub fn is_retired(&self) -> bool {
        self.asked[0].chart == Some(Chart::Retired)
    }

    pub fn preparation_edits(&self) -> [Vec<ValueEdit>; 2] {
        let has_service_keys = self.fits_chart() && self.shapes[0].assumed_chart() == Chart::Community;
        let mut services = Vec::new();
        if self.needs_ready_pods_only() && has_service_keys {
            services = service_edits(&unready_components(&self.route), false);
        }
        let claims = self.may_lose_claims().then(|| ValueEdit::set(AUTO_DELETE_KEY, false));
        [claims.into_iter().collect(), services]
    }

    pub fn needs_ready_pods_only(&self) -> bool {
        let stay_listed = if self.are_services_assumed {
            self.shapes[0].assumed_chart() == Chart::Community
        } else {
            self.shapes.iter().all(|shape| shape.lists_unready_pods)
        };
        // After a halt, no client sends requests until the pods are back, and an earlier upgrade could delete their logs.
        stay_listed && !unready_components(&self.route).is_empty() && !self.route.has(&Action::Halt)
    }

    pub fn deletes_claims(&self) -> Option<bool> {
        self.shapes[0].claim_deletion.map(ClaimDeletion::may_happen)
    }

    /// Whether the chart may delete a single binary's claim on the way.
    pub fn may_lose_claims(&self) -> bool {
        let [now, after] = self.shapes;
        let removes_pods = after.ingesters < now.ingesters || self.route.start.shape.mode() != self.mode();

        self.mode() == Mode::SingleBinary
            && now.platform == InstallMethod::Helm
            && now.has_volumes()
            // The claim then has no chunks, and an upgrade before their copy could delete them.
            && now.chunks() != ChunkStore::Ephemeral
            && (removes_pods || self.route.copies_chunks())
            && !self.is_retired()
            && self.deletes_claims().unwrap_or(now.chart != Some(Chart::Community))
    }

    /// The chart has three zones or none, and only in Distributed mode.
    pub fn fits_chart(&self) -> bool {
        self.shapes[0].platform == InstallMethod::Helm
            && self.route.start.shape.mode() == self.mode()
            && !self.is_retired()
            && self.shapes.iter().all(|shape| matches!(shape.zones, 1 | 3))
    }

    pub fn has_steps(&self) -> bool {
        !self.route.steps.is_empty() || !self.offer.standalone_steps.is_empty()
    }

    pub fn with_offer(mut self, outline: Option<&Outline>, day: &str) -> Self {
        let chart = outline.and_then(Outline::chart);
        let mut files = outline.and_then(|outline| OwnFiles::open(outline, self.route.start));
        self.offer = Offer {
            evidence: match (outline, &files) {
                (None, _) => Evidence::NoFiles,
                (Some(_), None) => Evidence::OtherFiles,
                (Some(_), Some(_)) => Evidence::Checked,
            },
            day: day.to_owned(),
            subchart: files.as_ref().and_then(|files| files.outline.chart()?.subchart.clone()),
            chart_name: files.as_ref().and_then(|files| Some(files.facts.files.charts.last()?.name)),
            is_only_rendered: chart.is_some_and(|chart| chart.is_only_rendered),
            tool: chart.map(|chart| chart.tool).unwrap_or_default(),
            chart_version: files.as_ref().and(chart).and_then(release_version),
            names: files.as_ref().map(|files| files.outline.names.clone()).unwrap_or_default(),
            oldest_chart: files.as_ref().and_then(|files| Some(files.facts.files.charts.first()?.version)),
            has_config_in_image: outline
                .and_then(Outline::launcher)
                .is_some_and(|launcher| launcher.uses_config_of_image || launcher.has_config_built_in),
            port: listen_port(outline),
            container: outline.and_then(|outline| outline.launcher()?.service.clone()),
            ..Offer::default()
        };
        if let Err(obstacle) = self.check_container(outline).and_then(|()| self.add_steps(files.as_mut())) {
            self.obstacle = Some(obstacle);
            self.route.steps.clear();
        } else if let Some(files) = files {
            self.offer.new_warnings = files.into_new_warnings();
        }
        self
    }

    /// The steps for a container stop it with Compose, and rely on its files being there afterwards.
    fn check_container(&self, outline: Option<&Outline>) -> Result<(), Obstacle> {
        let now = self.shapes[0];
        if now.platform.is_kubernetes() || self.route.steps.is_empty() {
            Ok(())
        } else if now.folders.has(Lifetime::Process) {
            Err(Obstacle::VolatileFolder)
        } else if outline.and_then(Outline::launcher).is_some_and(|launcher| launcher.is_for_swarm) {
            Err(Obstacle::Swarm)
        } else {
            Ok(())
        }
    }

    fn add_steps(&mut self, mut files: Option<&mut OwnFiles>) -> Result<(), Obstacle> {
        let [now, after] = self.shapes;
        let adds_bucket = now.storage() != Storage::ObjectStore && after.storage() == Storage::ObjectStore;
        if self.route.steps.is_empty() {
            return Ok(());
        }
        if adds_bucket {
            self.check_bucket_keys(files.as_deref())?;
        }
        let only_moves_wal = standalone::only_moves_wal(self.shapes);
        let moves_data = self.route.copies_chunks() || now.has_volumes() != after.has_volumes();
        if now.platform.is_kubernetes()
            && moves_data
            && files.as_deref().is_some_and(OwnFiles::has_local_index)
        {
            return Err(Obstacle::LocalIndex);
        }
        if !now.platform.is_kubernetes()
            || now.platform == InstallMethod::Manifests && adds_bucket
            || only_moves_wal
        {
            self.offer.standalone_steps = standalone::plan(self.shapes, files, &self.offer.day)?;
            fill_in_names(&mut self.offer.standalone_steps, &self.offer.names);
            self.route.steps.clear();
            return Ok(());
        }

        if self.route.has(&Action::Recreate) {
            if self.is_retired() && self.offer.chart_name == Some("loki") {
                return Err(Obstacle::OldKeys);
            }
            if now.platform == InstallMethod::Manifests && after.ingesters == 1 {
                let folders = files.as_deref().and_then(standalone::list_unkept_folders);
                self.offer.new_mounts = folders.unwrap_or_default();
            }
        }

        if let Some(files) = &mut files {
            for preparation in self.preparation_edits() {
                files.apply(&preparation).map_err(Obstacle::Unverified)?;
            }
        }
        // After a change without keys, the copy of the files lags behind, through no fault of theirs.
        let mut lacks_keys = false;
        for step in &self.route.steps {
            let folder = files.as_ref().and_then(|files| files.facts.files.chunk_folder.clone());
            let folder = folder.unwrap_or_else(|| UNKNOWN_FOLDER.to_owned());
            let mut edits = self.usual_edits(step, &folder);
            lacks_keys |= edits.is_empty() && !self.fits_chart() && changes_files(step);
            // Without keys, there is nothing to check.
            if let Some(files) = &mut files
                && !edits.is_empty()
            {
                edits = files.fit([edits, files.further_edits(step)].concat(), &self.offer.day);
                // The chart only runs several pods with its own values for a bucket.
                if names_bucket(step) && files.has_own_common_storage() && after.ingesters > 1 {
                    return Err(Obstacle::OwnStorage);
                }
                files.apply(&edits).map_err(Obstacle::Unverified)?;
                match files.verify(step) {
                    Err(_) if lacks_keys && self.is_retired() => return Err(Obstacle::RetiredKeys),
                    Err(_) if lacks_keys => self.offer.evidence = Evidence::NoFiles,
                    result => result.map_err(Obstacle::Unverified)?,
                }
            }
            let mut step_edits = StepEdits { edits, folder };
            if now.has_unread_values {
                leave_folder_open(&mut step_edits);
            }
            self.offer.edits.push(step_edits);
        }
        if self.offer.edits.iter().all(|step| step.edits.is_empty()) && !self.fits_chart() {
            self.offer.evidence = Evidence::NoFiles;
        }
        Ok(())
    }

    fn check_bucket_keys(&self, files: Option<&OwnFiles>) -> Result<(), Obstacle> {
        // From Loki 4 on, those are the default.
        if self.shapes[0].newer == Newer::Loki
            || files.is_some_and(|files| files.facts.files.uses_thanos_clients)
        {
            return Err(Obstacle::ThanosClients);
        }
        let last_day = files.and_then(|files| files.facts.files.schema_periods.last()?["from"].as_str());
        if last_day.is_some_and(|last| last >= &*self.offer.day) {
            return Err(Obstacle::FuturePeriod);
        }
        if let Some(key) = files.and_then(OwnFiles::find_other_bucket) {
            return Err(Obstacle::OtherBucket(key));
        }
        Ok(())
    }

    /// For a release that has the chart's defaults in all that the cluster's facts don't say.
    fn usual_edits(&self, step: &RouteStep, folder: &str) -> Vec<ValueEdit> {
        let chart = self.shapes[0].assumed_chart();
        let context = KeyContext { chart, gibibytes: self.volume_gibibytes };
        let RouteStep { before, after, .. } = *step;
        let mut edits = match step.action {
            _ if after.shape.platform != InstallMethod::Helm => return Vec::new(),
            Action::Upgrade(Purpose::KeepSpares) => spare_edits(before, after),
            Action::Recreate if chart == Chart::Retired => changed_values(before, after, context),
            _ if !self.fits_chart() => Vec::new(),
            Action::Upgrade(Purpose::SetServices) if chart == Chart::Community => {
                service_edits(serving_components(after.shape.mode()), after.shape.lists_unready_pods)
            }
            _ => changed_values(before, after, context),
        };
        edits.extend(storage_edits(step, &StorageContext { chart, folder, day: &self.offer.day }));
        edits
    }
}

/// A range doesn't say which version runs.
fn release_version(chart: &ChartChoice) -> Option<Version> {
    let [oldest, newest] = chart.range;
    if oldest == newest && chart.subchart.is_none() { chart.version } else { None }
}

/// Unread values may move the chunks, so the reader has to look their folder up.
fn leave_folder_open(StepEdits { edits, folder }: &mut StepEdits) {
    for edit in edits {
        if let ValueEdit::Set { value, .. } = edit
            && value == folder
        {
            UNKNOWN_FOLDER.clone_into(value);
        }
    }
    UNKNOWN_FOLDER.clone_into(folder);
}
