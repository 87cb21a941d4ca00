//! The text of Simulate's story column, which also has something to say while nothing happens.

use ringside_engine::sim::{Command, Simulation};

use super::{Narrator, cloud_legend};
use crate::actions::suggestions::Stage;
use crate::run::branch::Branch;
use crate::story::ingester_names::format_ingester_count;
use crate::story::latest_main_step;
use crate::story::phrases::format_duration;
use crate::story::sentences::Sentences;
use crate::view::cluster_picture::ClusterDiagram;

/// Whether requests fail in the first minute of a cold start, which the lanes and the events don't count yet.
pub fn fails_while_starting(run: &Branch, diagram: &ClusterDiagram) -> bool {
    let simulation = run.simulation();
    let is_untouched = !simulation.world.options.settled && latest_main_step(simulation).is_none();
    is_untouched && diagram.service_status().has_failures() && run.record().is_starting(run.now())
}

/// The first sentence is the headline. `hint` says what to try in the open view.
pub fn tell(run: &Branch, diagram: &ClusterDiagram, stage: Stage, hint: &str) -> Sentences {
    let simulation = run.simulation();
    let narrator = Narrator { has_headline: true, ..Narrator::new(run, diagram) };
    if diagram.ring_count() == 1 && fails_while_starting(run, diagram) {
        return Sentences::new("The cluster is starting.").chain(narrator.describe_causes());
    }
    if let Some(activity) = narrator.describe_activity() {
        return activity;
    }

    let hint = diagram.cloud().map_or(hint, |cloud| cloud_legend(cloud));
    match (latest_main_step(simulation).map(|step| &step.command), stage) {
        (None, Stage::Pods) => describe_way(simulation, diagram.view().ingesters.len()),
        (None, Stage::OtherView) => describe_choice(simulation, diagram.view().ingesters.len()).then(hint),
        (Some(Command::Flush { .. }), _) => describe_flush(simulation),
        _ => narrator.describe_calm().then(hint),
    }
}

fn destination(simulation: &Simulation) -> &'static str {
    if simulation.object_store_fault().is_some() { "the object store" } else { "a local folder" }
}

fn describe_choice(simulation: &Simulation, ingester_count: usize) -> Sentences {
    let copies = simulation.ring_config(None).replication_factor;
    let ingesters = format_ingester_count(ingester_count);
    match ingester_count {
        1 => Sentences::new("Each log line goes to the only ingester."),
        _ if copies < ingester_count => {
            Sentences::new(format!("Each log line goes to {copies} of these {ingesters}."))
                .then("The ring decides which.")
        }
        2 => Sentences::new("Each log line goes to both ingesters."),
        _ => Sentences::new(format!("Each log line goes to all {ingesters}.")),
    }
}

fn describe_way(simulation: &Simulation, ingester_count: usize) -> Sentences {
    let copies = format_ingester_count(simulation.ring_config(None).replication_factor.min(ingester_count));
    let places =
        if simulation.world.options.ingester.wal { "in memory and on its disk" } else { "only in memory" };
    Sentences::new(format!("A line goes to {copies}, then to {}.", destination(simulation)))
        .then(format!("An ingester keeps it {places}, until a flush moves it on."))
}

fn describe_flush(simulation: &Simulation) -> Sentences {
    let options = &simulation.world.options.ingester;
    let [duration, age] = [options.flush_duration.0, options.flush_after.0].map(format_duration);
    Sentences::new(format!("A flush moves lines to {}.", destination(simulation)))
        .then(format!("It takes {duration}. New lines then pile up for {age}."))
}
