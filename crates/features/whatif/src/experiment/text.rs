//! The headline of an experiment, and the sentences around it.

use ringside_change::event::Event;
use ringside_change::experiment::Side;
use ringside_change::experiment::incident::describe_all;
use ringside_change::experiment::rule::do_all_agree;
use ringside_change::experiment::words::{describe_calm, describe_side, explain_alone, sum_up, write_lead};
use ringside_change::words::count_pods;
use ringside_cluster::facts::Mode;
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::omissions::describe_omissions;
use ringside_engine::base::text::{format_list, join_sentences, plural};
use ringside_figure::block::described::describe_unknown;
use ringside_figure::block::experiment::Experiment;

use super::settings::{label, show_value};
use super::{Depth, Study};

pub(super) const SCHEMATIC: &str = "The arcs are schematic: a real ring has many more, of different lengths.";
pub(super) const NO_COST: &str = "None of the other events gets worse.";

/// For example, `3 write pods, 2 read, 2 backend, 1 gateway`.
pub(super) fn describe_cluster(shape: ClusterShape) -> String {
    let zones = if shape.zones > 1 { format!(" in {} zones", shape.zones) } else { String::new() };
    let mut parts = vec![count_pods(shape, shape.ingesters) + &zones];
    let [read, backend, ..] = shape.other_pods;
    for (count, kind) in [(read, "read"), (backend, "backend")] {
        parts.extend(
            count.filter(|_| shape.mode() == Mode::SimpleScalable).map(|count| format!("{count} {kind}")),
        );
    }
    parts.extend(shape.gateway_pods.filter(|count| *count > 0).map(|count| plural(count as u64, "gateway")));
    parts.join(", ")
}

impl Study {
    fn today(&self) -> ClusterShape {
        self.experiment.shapes[0]
    }

    fn name_changes(&self) -> Vec<String> {
        let name = |(name, value): &(String, String)| {
            format!("{}: {}", label(name, self.today()), show_value(value))
        };
        self.experiment.changes.iter().map(name).collect()
    }

    /// What follows "if".
    fn describe_events(&self) -> String {
        match &self.experiment.incidents[..] {
            [] => "you take the block’s actions".to_owned(),
            incidents => describe_all(incidents, self.today()),
        }
    }

    /// It stands in for the menus.
    pub(super) fn question(&self) -> String {
        let changes = match &self.name_changes()[..] {
            changes @ [_, _, ..] => format!(" The changes are {}.", format_list(changes)),
            _ => String::new(),
        };
        format!("With {}, what if {}?{changes}", describe_cluster(self.today()), self.describe_events())
    }

    pub(super) fn headline(&self) -> String {
        if !self.is_done(Depth::Headline) {
            return if self.has_two_sides() { "Comparing…" } else { "Simulating…" }.to_owned();
        }
        let [today, changed] = self.summaries(0);
        let change = match &self.name_changes()[..] {
            [only] => only.clone(),
            changes => format!("these {} changes", changes.len()),
        };
        let claim = match &self.breakdowns[..] {
            [Some([headline, _])] | [Some([headline, _]), Some(_)] => return headline.clone(),
            [None] => {
                let outcome =
                    describe_side(&today, false, None).unwrap_or_else(|| describe_calm(&today).to_owned());
                format!("If {}, {outcome}.", self.describe_events())
            }
            [Some(_), None] => format!("With {change}, the cluster works."),
            [None, Some(_)] => format!("With {change}, requests fail even without an event."),
            _ => format!(
                "With {change}, {}.",
                sum_up(&self.differences(0), do_all_agree(&[today, changed].concat()))
            ),
        };
        // The headline is often shared alone.
        match self.experiment.clusters[0].main_leftover() {
            Some(kind) => format!("{}: {claim}", kind.condition()),
            None => claim,
        }
    }

    pub(super) fn lead(&self) -> String {
        if !self.is_done(Depth::Headline) {
            return String::new();
        }
        join_sentences([&*self.describe_outcomes()].into_iter().chain(self.list_premises()))
    }

    /// Without these, the headline would claim too much.
    fn list_premises(&self) -> Vec<&'static str> {
        let Experiment { shapes, incidents, .. } = &self.experiment;
        let mut sentences = Vec::new();
        if let [today, changed] = shapes[..]
            && changed.zones > 1
            && today.mode() != Mode::Distributed
        {
            sentences.push("Only Distributed mode has zones, so the change also switches to that mode.");
        }
        if incidents.iter().any(|incident| incident.event == Event::ZoneOutage)
            && shapes.iter().any(|shape| shape.zones == 1)
        {
            sentences.push("This assumes that your pods are spread evenly over 3 zones.");
        }
        sentences
    }

    fn describe_outcomes(&self) -> String {
        let [today, changed] = self.summaries(0);
        match &self.breakdowns[..] {
            [None] => explain_alone(&today),
            [None, None] => write_lead([&today, &changed], &self.differences(0)),
            [Some(_), None] => {
                let outcome = describe_side(&changed, false, None)
                    .unwrap_or_else(|| describe_calm(&changed).to_owned());
                format!("If {} then, {outcome}.", self.describe_events())
            }
            breakdowns => {
                breakdowns.iter().flatten().next().map(|[_, reason]| reason.clone()).unwrap_or_default()
            }
        }
    }

    /// Whether the headline rests on only some of the runs.
    pub(super) fn counts_runs(&self) -> bool {
        self.is_done(Depth::Headline)
            && self.differences(0).iter().any(|difference| difference.runs < difference.of)
    }

    pub(super) fn describe_runs(&self) -> String {
        let count = self.seed_count(0);
        let each = if self.has_two_sides() { " of each cluster" } else { "" };
        if !self.is_done(Depth::Headline) || self.working_sides().next().is_none() {
            String::new()
        } else if self.is_steady() {
            format!("All {count} runs{each} agree.")
        } else if self.counts_runs() {
            format!("The {count} runs differ by chance. The pictures show each cluster’s worst run.")
        } else if self.differences(0).is_empty() {
            format!("The {count} runs{each} differ by chance.")
        } else {
            format!("The headline holds in all {count} runs.")
        }
    }

    /// What the runs assume, and what they leave out.
    pub(super) fn notes(&self) -> String {
        let experiment = &self.experiment;
        let mut sentences = Vec::new();
        for (plot, side) in experiment.plots.iter().zip(Side::BOTH) {
            let cluster = if side == Side::Today { "today’s cluster" } else { "the changed cluster" };
            for incident in &plot.left_out {
                sentences.push(format!(
                    "It can’t happen to {cluster} that {}, so its run leaves that out.",
                    incident.describe_kind(plot.shape)
                ));
            }
        }
        sentences.push(describe_unknown(&experiment.clusters[0]));
        sentences.extend(experiment.shapes.iter().map(|shape| describe_omissions(*shape)));
        sentences.dedup();
        join_sentences(sentences.iter().map(String::as_str))
    }
}
