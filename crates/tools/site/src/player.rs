//! Renders the player's two pages: the tour, and the one that presents the block in its address.
//! `public/scripts/player-page.js` runs them.

use std::path::Path;

use maud::{Markup, PreEscaped, html};
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::query;
use ringside_figure::block::caption::{Span, SpanStyle};
use ringside_figure::block::{BlockError, FigureBlock};
use ringside_figure::player::markup::{PageParts, render_markup};
use ringside_figure::player::{Player, Status};

use crate::learn::page_layout::{PageHead, PageLayout, Section, SiteAddresses, home_picture};
use crate::learn::path::PATH;
use crate::pack::{self, SiteError};

/// The room of the picture on a laptop.
const PICTURE_SIZE: Size = Size { width: 1_360.0, height: 600.0 };

/// The tour's first step, which its page shows while the WASM module loads.
struct Opening {
    block: String,
    player: Player,
    status: Status,
    picture: String,
}

pub(crate) fn write(dist: &Path, content_dir: &Path, addresses: &SiteAddresses) -> Result<(), SiteError> {
    let index_html = pack::read(&dist.join("index.html"))?;
    let path = content_dir.join("tour.md");
    let opening = Opening::new(&pack::read(&path)?);
    let opening = opening.map_err(|error| SiteError::InvalidContent { path, message: error.to_string() })?;

    for (section, tour) in [(Section::Tour, Some(&opening)), (Section::Present, None)] {
        let page = render_page(&PageLayout::from_index(&index_html, addresses, section), tour);
        pack::write(&dist.join(section.folder()).join("index.html"), page)?;
    }
    Ok(())
}

fn render_page(layout: &PageLayout, tour: Option<&Opening>) -> String {
    let (title, description) = match tour {
        Some(tour) => (
            &*tour.player.title,
            "See which pods get a log line, what happens when they die, and how they find each other.",
        ),
        None => ("A story", "What happened to a Loki cluster, simulated step by step."),
    };
    let head = PageHead { file: "index.html", title, description, assets: &["player-page.js"] };
    layout.render_bare_page(&head, &render_player(tour))
}

impl Opening {
    fn new(page: &str) -> Result<Self, BlockError> {
        let (_, rest) = page.split_once("```ringside\n").ok_or(BlockError::NoBlock)?;
        let (block, _) = rest.split_once("\n```").ok_or(BlockError::NoBlock)?;
        let mut player = Player::new(&FigureBlock::parse(block)?, None)?;
        player.set_reduced_motion(true);
        let status = player.finish_step()?;

        let mut scene = Scene::default();
        let size = player.paint(PICTURE_SIZE, &mut scene).size;
        let picture = render_svg(&scene, size, &status.description, SvgColours::OfPage);
        Ok(Self { block: block.to_owned(), player, status, picture })
    }
}

fn render_player(tour: Option<&Opening>) -> Markup {
    let steps = tour.map_or(&[][..], |tour| &tour.player.steps);
    let caption = steps.first().map(|step| &step.caption);
    let brand = html! { a class="brand" href="../#/" aria-label="Ringside" { (home_picture("class=\"brand\"")) span { "Ringside" } } };
    let below_caption = html! {
        @if tour.is_none() { a id="undo-trial" href="../whatif/index.html" hidden { "Undo the trial changes" } }
        noscript { p class="warn" { "The player needs JavaScript and WebAssembly. " a href="../learn/index.html" { "The essays" } " don’t." } }
    };
    let verdicts = html! {
        @for verdict in tour.iter().flat_map(|tour| &tour.status.verdicts) {
            li class=(verdict.tone.name()) { span { (verdict.text) " " small { (verdict.note) } } }
        }
    };
    let parts = PageParts {
        brand: &brand.0,
        title: &html! { (tour.map_or("", |tour| &tour.player.title)) }.0,
        tools: &render_tools(tour.is_some()).0,
        headline: &caption.map_or_else(|| "Loading…".to_owned(), |caption| render_spans(&caption.headline).0),
        caption: &caption.map(|caption| render_spans(&caption.body).0).unwrap_or_default(),
        below_caption: &below_caption.0,
        picture: tour.map_or("", |tour| &tour.picture),
        verdicts: &verdicts.0,
        button: &html! { (steps.get(1).map_or_else(|| "Next".to_owned(), |step| step.button())) }.0,
    };
    html! {
        main class="player windowed" id="main" data-shows="step" data-block=[tour.map(|tour| &tour.block)] {
            (PreEscaped(render_markup(Some(&parts))))
            @if let Some(tour) = tour { (render_ending(&tour.block)) }
            section id="error" role="alert" {
                h1 { "This story can’t be played." }
                p id="reason" class="lead" {}
                p {
                    a id="restart" class="button" href="#step=1" hidden { "Start from the first step" }
                    a id="edit" class="button" href="../embed/index.html" { "Open the Embed page" }
                }
            }
            a id="table" class="button" href="../whatif/index.html" hidden { "See the table" }
        }
    }
}

fn render_tools(is_tour: bool) -> Markup {
    html! {
        @if !is_tour {
            button type="button" id="copy-link" class="quiet" aria-live="polite" { "Copy link" }
            a id="embed" class="button quiet" href="../embed/index.html" { "Embed" }
        }
        a id="take-over" class="button quiet" href="../#/simulate" { "Open in Simulate" }
        button type="button" id="full-screen" class="quiet" { "Full screen" }
        button type="button" id="theme-switch" class="quiet" { span id="theme-word" { "Dark" } span class="unseen" { " theme" } }
    }
}

fn render_spans(spans: &[Span]) -> Markup {
    html! {
        @for Span { style, text } in spans {
            @match style {
                SpanStyle::Plain => (text),
                SpanStyle::Bold => strong { (text) },
                SpanStyle::Code => code { (text) },
            }
        }
    }
}

fn render_ending(block: &str) -> Markup {
    let next = &PATH[1];
    let card = |page: &str, fragment: &str, title: &str, text: &str| {
        html! {
            a href={ "../" (page) (fragment) } {
                (home_picture(&format!("<a href=\"{page}\">")))
                span { strong { (title) } " " (text) }
            }
        }
    };
    let tour = format!("#{}", query::encode([("block", block)]));

    html! {
        section id="ending" aria-label="The end of the tour" {
            h1 { span { "The ring says who keeps each line." } " " span { "Gossip tells every pod." } }
            p class="lead" {
                "In Loki’s settings and errors, the part of a pod that keeps lines is an " strong { "ingester" }
                ", and gossip is " strong { "memberlist" } "."
            }
            nav aria-label="Ways on" {
                (next.render_card(&format!("Next in Learn · {} minutes", next.minutes)))
                (card("whatif/survives-three.html", "", "Try your own Loki", "See what it survives."))
                (card("embed/index.html", &tour, "Edit this tour", "Change it for your talk or your docs."))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use expect_test::expect_file;

    use super::*;

    /// `make serve` shows that file until this program is built. The player draws the picture anyway.
    #[test]
    fn the_pending_tour_is_the_tours_page_without_its_picture() {
        let index_html = include_str!("../../../../index.html").replace("style/", "").replace("public/", "");
        let layout = PageLayout::from_index(&index_html, &SiteAddresses::default(), Section::Tour);
        let opening = Opening::new(include_str!("../../../../content/tour.md")).unwrap();

        let page = render_page(&layout, Some(&Opening { picture: String::new(), ..opening }));

        expect_file![concat!(env!("CARGO_MANIFEST_DIR"), "/../../../scripts/tour-pending.html")]
            .assert_eq(&page);
    }
}
