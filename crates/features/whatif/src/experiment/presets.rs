//! The questions with which the page opens, and the changes that the table recommends.

use ringside_change::experiment::incident::Incident;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::capitalize;
use ringside_engine::sim::SimulationError;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::described::{drop_lines, to_shape};
use ringside_figure::block::experiment::current_value;
use ringside_survival::remedy::{Remedy, Wanted, list_completions};

use super::{Study, cluster_lines, to_query};
use crate::survives::table::QueryTable;

/// The cluster lines of `examples/simple-scalable`.
pub(super) const EXAMPLE: &str = "mode: simple-scalable\ningesters: 3\nreplication-factor: 3\nstorage: object-store\n\
    unready-pods: off\nchart: grafana\nclaims: kept\nread: 2\nbackend: 2\ngateway: 1\npersist-tokens: off\n";

pub struct Preset {
    /// The page opens it for `?preset=NAME`.
    pub name: &'static str,
    pub question: &'static str,
    pub story: &'static str,
    /// The number of ingesters in the example.
    ingesters: usize,
    /// A setting without which the question makes no sense.
    premise: Option<(&'static str, &'static str)>,
    /// `{N}` stands for N more or fewer pods than the cluster has.
    lines: &'static str,
}

/// What the page offers: a title, a line below it, and a block.
pub(super) struct Card {
    pub(super) title: String,
    pub(super) story: String,
    pub(super) block: String,
}

const fn preset([name, question, story]: [&'static str; 3], ingesters: usize, lines: &'static str) -> Preset {
    Preset { name, question, story, ingesters, premise: None, lines }
}

pub const PRESETS: [Preset; 13] = [
    preset(
        ["auto-forget", "Should auto-forget be on?", "One pod stays down, and another crashes."],
        4,
        "event: down\nevent: crash, after=2m\ncompare: autoforget-unhealthy=on",
    ),
    preset(
        ["heartbeat-timeout", "Is a longer heartbeat timeout safer?", "Gossip is blocked for 3 minutes."],
        3,
        "event: gossip-blocked\ncompare: heartbeat-timeout=5m",
    ),
    preset(
        ["rejoin", "Do I need rejoin_interval?", "A pod is cut off for 3 minutes."],
        3,
        "event: cut\ncompare: rejoin-interval=1m",
    ),
    preset(
        ["factor-2", "Is replication factor 2 enough?", "A pod crashes."],
        3,
        "event: crash\ncompare: replication-factor=2",
    ),
    preset(
        ["factor-5", "What does replication factor 5 give me?", "Two pods crash at once."],
        5,
        "event: crash, pods=2\ncompare: replication-factor=5",
    ),
    preset(
        ["more-pods", "Do more pods shrink an outage?", "Two pods crash at once."],
        4,
        "event: crash, pods=2\ncompare: ingesters={2}",
    ),
    preset(
        ["tokens", "Do more tokens help?", "Two pods crash at once."],
        4,
        "event: crash, pods=2\ncompare: num-tokens=512",
    ),
    preset(
        ["zones", "Do I need zones?", "A zone is down for 10 minutes."],
        6,
        "event: zone-down\ncompare: zones=3",
    ),
    preset(
        ["spot-nodes", "Can I run on spot nodes?", "Two nodes are reclaimed, a minute apart."],
        3,
        "event: reclaim\nevent: reclaim, after=1m\ncompare: ingesters={1}",
    ),
    Preset {
        premise: Some(("gateway", "1")),
        ..preset(
            ["gateway", "Is one gateway enough?", "A gateway’s node is lost."],
            3,
            "event: gateway-lost\ncompare: gateway=2",
        )
    },
    preset(
        ["scale-down", "Does a flush make scaling down safe?", "You remove two pods at once."],
        5,
        "event: scale, to={-2}\ncompare: flush-on-shutdown=on",
    ),
    Preset {
        premise: Some(("volumes", "off")),
        ..preset(
            ["no-volumes", "Can a flush replace volumes?", "You run helm upgrade without volumes."],
            3,
            "event: upgrade\ncompare: flush-on-shutdown=on",
        )
    },
    Preset {
        premise: Some(("ring-store", "consul")),
        ..preset(
            ["consul", "Is memberlist safer than Consul?", "Consul is down for 3 minutes."],
            3,
            "event: ring-store-down\ncompare: ring-store=memberlist",
        )
    },
];

impl Preset {
    pub fn named(name: &str) -> Option<&'static Self> {
        PRESETS.iter().find(|preset| preset.name == name)
    }

    /// The setting that it changes, as Loki spells it.
    pub fn setting(&self) -> String {
        let (_, change) = self.lines.rsplit_once("compare: ").unwrap_or_default();
        change.split('=').next().unwrap_or_default().replace('-', "_")
    }

    fn write_lines(&self, ingesters: usize) -> String {
        let Some((start, rest)) = self.lines.split_once('{') else { return self.lines.to_owned() };
        let (shift, end) = rest.split_once('}').unwrap_or_default();
        format!("{start}{}{end}", ingesters.saturating_add_signed(shift.parse().unwrap_or(0)))
    }

    pub fn on_example(&self) -> String {
        let mut lines = EXAMPLE.replace("ingesters: 3", &format!("ingesters: {}", self.ingesters));
        if let Some((key, value)) = self.premise {
            lines = drop_lines(&lines, &|other| other == key) + &format!("{key}: {value}\n");
        }
        format!("{lines}\n{}\n", self.write_lines(self.ingesters))
    }

    /// `None` if it makes no sense there.
    pub(super) fn on_cluster(&self, facts: &ClusterFacts) -> Option<String> {
        let read = |key: &str| current_value(facts, to_shape(facts), &key.replace('-', "_"));
        if self.premise.is_some_and(|(key, value)| read(key) != value) {
            return None;
        }
        let shape = ClusterShape::settle(facts).deployed();
        let block = format!("{}\n{}\n", cluster_lines(facts), self.write_lines(shape.ingesters));
        let study = Study::without_costs(&FigureBlock::parse(&block).ok()?).ok()?;
        (study.has_two_sides() && study.experiment.plots[0].left_out.is_empty()).then_some(block)
    }
}

/// Without a cluster, they are about the example.
pub(super) fn list_presets(cluster: Option<&ClusterFacts>) -> Vec<Card> {
    let to_card = |preset: &Preset| {
        let block = cluster.map_or_else(|| Some(preset.on_example()), |facts| preset.on_cluster(facts))?;
        Some(Card { title: preset.question.to_owned(), story: preset.story.to_owned(), block })
    };
    PRESETS.iter().filter_map(to_card).collect()
}

/// Each with the event in which it helps most. This computes the cluster's table.
pub(super) fn list_recommendations(facts: &ClusterFacts) -> Result<Vec<Card>, SimulationError> {
    let Some(mut table) =
        to_query(facts).map(|query| QueryTable::new(&query)).filter(|table| !table.is_broken())
    else {
        return Ok(Vec::new());
    };
    while !table.is_complete() {
        table.add_row()?;
    }

    let lines = cluster_lines(&table.variants[table.worst_variant()].cluster);
    let mut cards = Vec::new();
    // No run has MinIO's pod.
    for best in table.list_recommendations(Wanted::All)?.iter().filter(|it| it.remedy != Remedy::LeaveMinio) {
        let Some(run) = &best.runs[best.main_gain.row] else { continue };
        let mut settings = list_completions(best.now, best.after);
        let own = best.remedy.settings(best.now);
        settings.retain(|(name, _)| own.iter().all(|(other, _)| other != name));
        settings.splice(..0, own.into_iter().map(|(name, value)| (name, value.to_owned())));

        let incident = Incident::from(run.event);
        let changes: String = settings
            .iter()
            .map(|(name, value)| format!("compare: {}={value}\n", name.replace('_', "-")))
            .collect();
        cards.push(Card {
            title: best.title(),
            story: format!("Recommended. {}.", capitalize(&incident.describe(best.now))),
            block: format!("{lines}\n{}{changes}", incident.write(best.now)),
        });
    }
    Ok(cards)
}
