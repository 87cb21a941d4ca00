//! What `public/scripts/try.js` asks its workers.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use maud::{Markup, html};
use ringside_cluster::facts::ClusterFacts;
use ringside_draw::adaptive_svg::render_adaptive_svg;
use ringside_draw::palette::theme_colours;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::markdown::escape;
use ringside_engine::base::query;
use ringside_figure::block::described::{read_cluster, to_shape};
use ringside_figure::block::experiment::without_experiment;
use ringside_figure::block::writer::write_experiment;
use ringside_figure::block::{BlockError, BlockKind, Draft, FigureBlock};
use ringside_simulator::setup::tab_cluster::TabCluster;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::menus::render_menus;
use super::presets::{Card, EXAMPLE, PRESETS, Preset, list_presets, list_recommendations};
use super::text::describe_cluster;
use super::{Depth, Job, Run, Study, address_of, cluster_lines};
use crate::WhatIfQuery;

const INVITATION: [&str; 2] = [
    "What do you want to try?",
    "Ringside runs the same events on your cluster with and without a change. Choose both above, or start with a question.",
];

static EXAMPLE_CLUSTERS: LazyLock<Vec<Option<String>>> =
    LazyLock::new(|| PRESETS.iter().map(|preset| normalize_cluster(&preset.on_example())).collect());

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Request {
    /// All that needs no run. Without a block, the page is about the reader's cluster, or else the example.
    /// `settings` are those of a link to a comparison without a change. Simulate also sends its run as `state`, and the
    /// changed settings as `after`.
    Open {
        block: String,
        preset: String,
        #[serde(default)]
        settings: String,
        #[serde(default)]
        state: String,
        #[serde(default)]
        after: String,
        cluster: String,
    },
    /// The cards of the changes that help this block's cluster.
    Recommend {
        block: String,
    },
    /// The next jobs, and the answer so far. `pictures` names those that the page has.
    Advance {
        block: String,
        runs: BTreeMap<String, Run>,
        wants_cost: bool,
        pictures: String,
    },
    Run {
        block: String,
        job: Job,
    },
    /// The finished experiment as an image.
    Paint {
        block: String,
        runs: BTreeMap<String, Run>,
    },
}

fn to_json<const N: usize>(parts: [(&str, Markup); N]) -> Map<String, Value> {
    parts.into_iter().map(|(id, content)| (id.to_owned(), content.0.into())).collect()
}

impl Request {
    pub(crate) fn respond(self) -> Result<Value, Box<dyn std::error::Error>> {
        let study = |block: &str, runs| {
            Ok::<_, BlockError>(Study { runs, ..Study::new(&FigureBlock::parse(block)?)? })
        };
        Ok(match self {
            Self::Open { mut block, preset, settings, state, after, cluster } => {
                if !state.is_empty() {
                    block = write_experiment(&state, &settings, &after)?;
                } else if !settings.is_empty() {
                    block =
                        cluster_lines(&WhatIfQuery::from_link(&format!("compare.html?{settings}"))?.cluster);
                }
                open(block, &preset, TabCluster::parse(&cluster).own_facts().as_ref())
            }
            Self::Recommend { block } => {
                let cards = list_recommendations(&read_cluster(&FigureBlock::parse(&block)?)?)?;
                json!({ "html": to_json([("recommended", render_cards(&cards))]) })
            }
            Self::Advance { block, runs, wants_cost, pictures } => advance(
                &study(&block, runs)?,
                &block,
                if wants_cost { Depth::Cost } else { Depth::Headline },
                &pictures,
            ),
            Self::Run { block, job } => {
                let prepare = if job.probe == 0 { Study::without_costs } else { Study::new };
                json!(prepare(&FigureBlock::parse(&block)?)?.run(&job)?)
            }
            Self::Paint { block, runs } => {
                let picture = study(&block, runs)?.paint();
                let (scene, size, title) = (&picture.scene, picture.size, &picture.title);
                json!({
                    "adaptive": render_adaptive_svg(scene, size, title),
                    "light": render_svg(scene, size, title, SvgColours::Table(&theme_colours(false))),
                    "alternative": escape(title),
                })
            }
        })
    }
}

/// Cluster lines that are equal for equal clusters.
fn normalize_cluster(block: &str) -> Option<String> {
    Some(cluster_lines(&read_cluster(&FigureBlock::parse(block).ok()?).ok()?))
}

fn open(mut text: String, preset: &str, own: Option<&ClusterFacts>) -> Value {
    if let Some(preset) = Preset::named(preset) {
        text = own.and_then(|facts| preset.on_cluster(facts)).unwrap_or_else(|| preset.on_example());
    } else if text.trim().is_empty() {
        text = own.map_or_else(|| EXAMPLE.to_owned(), cluster_lines);
    }

    let draft = Draft::parse(&text);
    let block = draft.block.clone();
    let is_experiment = block.kind() == BlockKind::Experiment;
    let facts = read_cluster(&block);
    let study =
        draft.finish().and_then(|block| is_experiment.then(|| Study::without_costs(&block)).transpose());
    let refusal = study.as_ref().err().or(facts.as_ref().err()).map(ToString::to_string);
    let study = study.ok().flatten();

    let facts = facts.ok();
    let lines = facts.as_ref().map(cluster_lines);
    let is_own = own.is_some_and(|own| normalize_cluster(&cluster_lines(own)) == lines);
    let is_example = !is_own && EXAMPLE_CLUSTERS.contains(&lines);
    let is_inviting = !is_experiment && refusal.is_none();
    let [headline, lead] = match &study {
        Some(study) => [study.headline(), study.lead()],
        None if is_inviting => INVITATION.map(String::from),
        None => ["This experiment can’t run yet.".to_owned(), String::new()],
    };
    let cards = if is_inviting { list_presets(facts.as_ref().filter(|_| !is_example)) } else { Vec::new() };

    let html = to_json([
        (
            "whose",
            html! {
                @if let Some(facts) = &facts {
                    @if is_own { "Your cluster: " } @else if is_example { "Example: " } @else { "This link’s cluster: " }
                    (describe_cluster(to_shape(facts))) " · "
                }
                @if own.is_some() && !is_own { a href="try.html#" { "Use your cluster" } } @else {
                    a href="index.html" { @if is_own { "See your files" } @else { "Paste your files" } }
                }
            },
        ),
        ("menus", render_menus(&block, facts.as_ref())),
        ("question", html! { @if let Some(study) = &study { (study.question()) } }),
        (
            "refused",
            html! {
                @if let Some(refusal) = refusal {
                    (refusal) " " a href={ "../embed/index.html#" (query::encode([("block", &*text)])) } { "Edit the block" }
                }
            },
        ),
        ("headline", html! { (headline) }),
        ("detail", html! { (lead) }),
        ("recommended", html! {}),
        ("presets", render_cards(&cards)),
    ]);
    json!({
        "html": html,
        "block": text,
        "rest": without_experiment(&text),
        "runs": study.is_some(),
        "recommends": is_inviting && !is_example,
    })
}

fn render_cards(cards: &[Card]) -> Markup {
    html! { @for Card { title, story, block } in cards { a href=(address_of(block)) { strong { (title) } " " span { (story) } } } }
}

fn advance(study: &Study, block: &str, depth: Depth, shown_pictures: &str) -> Value {
    let mut html = to_json([
        ("headline", html! { (study.headline()) }),
        ("detail", html! { (study.lead()) }),
        ("cost", study.render_cost(depth)),
        ("method", study.render_notes()),
        ("ways-on", study.render_ways_on(block)),
    ]);
    let pictures = study.name_pictures();
    if pictures != shown_pictures {
        html.extend(to_json([("pictures", study.render_pictures())]));
    }
    json!({ "html": html, "jobs": study.jobs(depth), "pictures": pictures })
}
