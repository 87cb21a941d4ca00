//! Tests that the snippets of Share open the figure that they promise.

use ringside_engine::base::query;
use ringside_engine::sim::experiment::catalog;
use ringside_simulator::share::{EmbedFormat, EmbedOptions, EmbedTheme, RunLink, figure_attributes};

use crate::FigureSpec;

const SITE: &str = "https://x/";

/// A built-in scenario with a custom view, and a modified scenario that has to be embedded in the link.
fn sample_permalinks() -> [RunLink; 2] {
    let built_in = RunLink {
        at: ringside_engine::base::time::Instant::from_nanos(75_500_000_000),
        observer: Some("loki-1".into()),
        stream: Some("{app=\"a & b\"}".into()),
        fingerprint: Some(7),
        ..RunLink::new(catalog::find("healthy-3").unwrap())
    };
    let mut modified = built_in.clone();
    modified.scenario.options.replication_factor = 2;
    modified.scenario.seed = 9;
    [built_in, modified]
}

fn custom_options() -> EmbedOptions {
    EmbedOptions {
        caption: "\"><script>](x): 3 & more\n```".into(),
        hint: "Kill <b>2</b>.".into(),
        goal: "queries fail".into(),
        waits: true,
        theme: Some(EmbedTheme::Dark),
        height: Some(500),
    }
}

fn unescape(text: &str) -> String {
    text.replace("&quot;", "\"").replace("&gt;", ">").replace("&lt;", "<").replace("&amp;", "&")
}

fn html_attribute(html: &str, name: &str) -> Option<String> {
    let (_, value) = html.split_once(&format!(" {name}=\""))?;
    Some(unescape(value.split_once('"')?.0))
}

#[test]
fn every_snippet_has_the_same_options_as_its_preview() {
    for permalink in sample_permalinks() {
        for format in [EmbedFormat::Frame, EmbedFormat::Element, EmbedFormat::Block] {
            let preview = figure_attributes(&permalink, &custom_options(), format).unwrap();
            let preview_attribute =
                |key: &str| preview.iter().find(|(name, _)| name == key).map(|(_, value)| value.clone());
            let snippet = format.snippet(SITE, &permalink, &custom_options(), "x").unwrap();
            let snippet_attribute = |name: &str| match format {
                EmbedFormat::Frame => {
                    let url = html_attribute(&snippet, "src")?;
                    let link = url.split_once('?')?.1;
                    let param = query::decode(link).find(|(key, _)| *key == name);
                    // `embed.html` adds these two attributes.
                    match name {
                        "state" => Some(link.to_owned()),
                        "controls" => Some("time".into()),
                        _ => param?.1,
                    }
                }
                EmbedFormat::Block => crate::block::FigureBlock::find_in(&snippet).unwrap().get(name),
                _ => html_attribute(snippet.split_once("<ringside-figure")?.1, name),
            };
            let (previewed, opened) = (
                FigureSpec::from_attributes(preview_attribute).unwrap(),
                FigureSpec::from_attributes(snippet_attribute).unwrap(),
            );
            assert_eq!(
                (&previewed.stream, previewed.play, previewed.controls),
                (&opened.stream, opened.play, opened.controls),
                "{snippet}"
            );
            let run_identity = |figure_options: &FigureSpec| {
                (
                    figure_options.shared.scenario.clone(),
                    figure_options.shared.at,
                    figure_options.shared.observer.clone(),
                )
            };
            assert_eq!(run_identity(&previewed), run_identity(&opened), "{snippet}");
            assert_eq!(
                run_identity(&previewed),
                (permalink.scenario.clone(), permalink.at, permalink.observer.clone())
            );
            for name in ["caption", "hint", "goal", "theme"] {
                assert_eq!(preview_attribute(name), snippet_attribute(name), "{format:?} {name}: {snippet}");
            }
        }
    }
}

#[test]
fn snippets_of_built_in_scenarios_are_readable() {
    let permalink =
        RunLink { at: sample_permalinks()[0].at, ..RunLink::new(catalog::find("healthy-3").unwrap()) };
    let snippet = |format: EmbedFormat, options: &EmbedOptions| {
        format.snippet(SITE, &permalink, options, "three").unwrap()
    };
    let defaults = EmbedOptions::default();
    assert_eq!(
        snippet(EmbedFormat::Frame, &defaults),
        "<iframe src=\"https://x/embed.html?scenario=healthy-3&amp;t=1m15.5s\" title=\"What does a healthy ring look like?\" \
         width=\"100%\" height=\"560\" loading=\"lazy\" style=\"border: 0; height: min(100vw + 150px, 560px)\"></iframe>"
    );
    let with_goal = EmbedOptions { goal: "queries fail".into(), ..defaults.clone() };
    assert_eq!(
        snippet(EmbedFormat::Block, &with_goal),
        "```ringside\nscenario: healthy-3\nt: 1m15.5s\ncontrols: time\ngoal: queries fail\n```\n"
    );
    assert!(snippet(EmbedFormat::Frame, &with_goal).contains("min(100vw + 182px, 592px)"), "a line more");
    assert!(
        snippet(EmbedFormat::Picture, &defaults)
            .contains("](three.svg)](https://x/#/simulate?scenario=healthy-3&")
    );
    let both_themes =
        snippet(EmbedFormat::Picture, &EmbedOptions { theme: Some(EmbedTheme::Around), ..defaults });
    assert!(
        both_themes.contains("srcset=\"three-dark.svg\"") && both_themes.contains("<img src=\"three.svg\""),
        "{both_themes}"
    );
}

#[test]
fn titles_cannot_escape_their_attributes_or_brackets() {
    let mut scenario = catalog::find("healthy-3").unwrap();
    scenario.title = "\"><script>](x)".into();
    let link = RunLink::new(scenario);
    let [frame, element, picture] = [EmbedFormat::Frame, EmbedFormat::Element, EmbedFormat::Picture]
        .map(|format| format.snippet(SITE, &link, &EmbedOptions::default(), "x").unwrap());
    assert!(frame.contains("title=\"&quot;&gt;&lt;script&gt;](x)\""), "{frame}");
    assert!(element.contains(">&quot;&gt;&lt;script&gt;](x)</a>"), "{element}");
    assert!(![frame, element, picture].concat().contains("<script>"));
    for format in [EmbedFormat::Frame, EmbedFormat::Element, EmbedFormat::Block, EmbedFormat::Picture] {
        let snippet = format.snippet(SITE, &sample_permalinks()[0], &custom_options(), "x").unwrap();
        assert!(format == EmbedFormat::Block || !snippet.contains("<script>"), "{snippet}");
        assert!(
            format != EmbedFormat::Block
                || snippet.lines().filter(|line| line.starts_with("````")).count() == 2,
            "{snippet}"
        );
    }
}
