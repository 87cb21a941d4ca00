//! A scale-down and the rollout of zones, each with a lane for every pod.

use std::time::Duration;

use ringside_change::cluster::Cluster;
use ringside_change::driver::{ChangeScript, RecordedRun};
use ringside_change::release::to_cluster;
use ringside_change::stage::{Stage, StageEnd};
use ringside_change::upgrade::Upgrade;
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::rollout::StepMark;
use ringside_draw::scene::{Anchor, Scene};
use ringside_draw::timeline::format_share;
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::{Command, GoDuration};

use super::SettingsError;
use super::drawing::Drawing;
use super::query::Query;

const INGESTERS: &str = "loki-ingester";
const A_WHILE: StageEnd = StageEnd::Elapsed(Duration::from_secs(100));

fn read_cluster(query: &Query, shape: ClusterShape) -> Result<Cluster, SettingsError> {
    let has_volumes = query.choice("volumes", &[("on", true), ("off", false)])?;
    let mut cluster = to_cluster(shape.with_volumes(has_volumes));
    cluster.settings.index.worst_case = true;
    if has_volumes && let Some(seconds) = query.number("replay", 0..=300)? {
        cluster.options.ingester.wal_replay = GoDuration::secs(seconds);
    }
    Ok(cluster)
}

fn record(query: &Query, cluster: &Cluster, stages: Vec<Stage>) -> Result<RecordedRun, SettingsError> {
    ChangeScript::new(cluster.to_spec(), stages).record(&mut |_| {}).map_err(|_| query.invalid("idea"))
}

fn restart(query: &Query, shape: ClusterShape) -> Result<RecordedRun, SettingsError> {
    let upgrade = Upgrade::restart(read_cluster(query, shape)?);
    record(query, &upgrade.from, upgrade.script().stages)
}

/// Puts these words for the first stages on the axis.
fn name_stages(recorded: &mut RecordedRun, labels: &[&str]) {
    for (number, (start, label)) in (1..).zip(recorded.run.stage_starts.iter().zip(labels)) {
        recorded.lanes.steps.push(StepMark {
            at: Some(start.as_secs()),
            number,
            label: (*label).into(),
            wait: None,
        });
    }
}

fn forget(ordinal: usize) -> Command {
    Command::Forget {
        via: "loki-distributor-0".into(),
        ring: "ingester".into(),
        id: format!("{INGESTERS}-{ordinal}"),
    }
}

fn new_scene() -> Scene {
    let mut scene = Scene::default();
    scene.ground = Role::Ground;
    scene
}

/// Its answer is whether the requests that failed for `failure_time` did so at all.
fn draw(recorded: &RecordedRun, width: f64, caption: String, failure_time: Duration) -> Drawing {
    let mut scene = new_scene();
    let size = recorded.lanes.paint(width, &mut scene);
    let mut drawing = Drawing::from_scene(&scene, size, caption);
    drawing.explanation.answer = if failure_time.is_zero() { "works" } else { "fails" }.into();
    drawing
}

fn summarize(RecordedRun { run, harm, .. }: &RecordedRun) -> String {
    let lasts = DurationStyle::Short.format(run.outcome.lasts);
    match harm.pushes_fail.max(harm.queries_fail) {
        Duration::ZERO => format!("{lasts}, and no request fails"),
        time => format!("{lasts}, with {} of failures", DurationStyle::Short.format(time)),
    }
}

pub(super) fn scale_down(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let mut cluster = read_cluster(query, ClusterShape::new(6, 1))?;
    cluster.options.lifecycler.unregister_on_shutdown = false;
    let count = query.choice("replicas", &[("6", 6), ("3", 3)])?;
    let mut stages = vec![Stage::new([Command::Scale { group: INGESTERS.into(), count }], A_WHILE)];
    if count == 6 {
        return Ok(draw(
            &record(query, &cluster, stages)?,
            width,
            "Six ingesters are running.".into(),
            Duration::ZERO,
        ));
    }
    stages.push(Stage::new((3..6).map(forget), A_WHILE));
    let mut recorded = record(query, &cluster, stages)?;
    name_stages(&mut recorded, &["Scale to 3", "Forget 3 entries"]);
    let caption = format!(
        "Requests fail until you forget the entries. Then queries succeed, but can lack recent lines of {} of streams.",
        format_share(recorded.harm.hidden.unwrap_or_default().share)
    );
    Ok(draw(&recorded, width, caption, recorded.harm.queries_fail))
}

pub(super) fn zone_rollouts(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    const HEADING_HEIGHT: f64 = 46.0;
    const GAP: f64 = 36.0;

    let shape = ClusterShape::replicated(6, 3, 3);
    let careful = restart(query, ClusterShape { strategy: Strategy::OPERATOR_DEFAULT, ..shape })?;
    let fast = restart(query, shape)?;
    let is_wide = width >= 900.0;
    let mut scene = new_scene();
    let mut corner = Point::new(0.0, 0.0);
    let mut height: f64 = 0.0;
    for (title, recorded, share) in [("One in every zone", &fast, 0.34), ("One at a time", &careful, 0.66)] {
        let heading = scene.add_text(corner.offset(0.0, 10.0), Role::Ink, Anchor::Start, title);
        heading.strong = true;
        heading.size = 14.0;
        let tone = if recorded.harm.can_fail_requests() { Role::Bad } else { Role::InkSoft };
        scene.add_text(corner.offset(0.0, 30.0), tone, Anchor::Start, &summarize(recorded));
        let mut part = new_scene();
        let part_width = if is_wide { (width - GAP) * share } else { width };
        let size = recorded.lanes.paint_lanes(part_width, 0.0, &mut part);
        scene.insert(&part, corner.offset(0.0, HEADING_HEIGHT), size);
        height = height.max(corner.y + HEADING_HEIGHT + size.height);
        corner = if is_wide { corner.offset(size.width + GAP, 0.0) } else { Point::new(0.0, height + 16.0) };
    }
    let height = fast.lanes.paint_legend(Point::new(1.0, height + 8.0), width, &mut scene);
    let caption = format!(
        "Restarting one pod in every zone is faster. But while those pods are away, {} of streams can’t be written, \
         and no zone can answer a query.",
        format_share(fast.harm.unwritable_share)
    );
    Ok(Drawing::from_scene(&scene, Size { width, height }, caption))
}
