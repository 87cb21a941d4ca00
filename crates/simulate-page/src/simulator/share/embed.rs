//! The tab that embeds a figure in another page. The preview is the real figure, with the same attributes as
//! the copied snippet.

use std::ops::RangeInclusive;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::base::text::plural;
use ringside_simulator::share::embed::link_attributes;
use ringside_simulator::share::{EmbedFormat, EmbedOptions, EmbedTheme, RunLink};

use super::fields::{CopyField, segments, select_field, text_field};
use super::standalone_html;
use crate::simulator::playback::commands::safe_file_name;

const FORMATS: &[(EmbedFormat, &str, &str)] = &[
    (EmbedFormat::Frame, "Iframe", "share-frame"),
    (EmbedFormat::Element, "Element", "share-element"),
    (EmbedFormat::Block, "MkDocs block", "share-block"),
    (EmbedFormat::File, "File", "share-file"),
];
const THEMES: &[(Option<EmbedTheme>, &str)] = &[
    (None, "Default"),
    (Some(EmbedTheme::Light), "Light"),
    (Some(EmbedTheme::Dark), "Dark"),
    (Some(EmbedTheme::Around), "As the page or the system"),
];
const GOALS: &[(&str, &str)] = &[
    ("", "None"),
    ("queries fail", "Make queries fail"),
    ("pushes fail", "Make pushes fail"),
    ("queries work", "Make queries work again"),
    ("pushes work", "Make pushes work again"),
];
const STEP_COUNTS: RangeInclusive<u32> = 1..=99;
const HEIGHTS: RangeInclusive<u32> = 200..=2_000;

/// The author's choices, as entered.
#[derive(Clone, Copy, Default)]
pub(super) struct EmbedDraft {
    pub(super) caption: RwSignal<String>,
    hint: RwSignal<String>,
    goal: RwSignal<&'static str>,
    max_steps: RwSignal<String>,
    theme: RwSignal<Option<EmbedTheme>>,
    height: RwSignal<String>,
    waits: RwSignal<bool>,
}

impl EmbedDraft {
    fn options(self) -> EmbedOptions {
        let goal = match (self.goal.get(), parse_number(self.max_steps, &STEP_COUNTS)) {
            (goal @ "", _) | (goal, None) => goal.to_owned(),
            (goal, Some(count)) => format!("{goal} in {}", plural(count.into(), "step")),
        };
        let (caption, hint, height) =
            (self.caption.get(), self.hint.get(), parse_number(self.height, &HEIGHTS));
        EmbedOptions { caption, hint, goal, waits: self.waits.get(), theme: self.theme.get(), height }
    }
}

fn parse_number(text: RwSignal<String>, range: &RangeInclusive<u32>) -> Option<u32> {
    text.get().trim().parse().ok().filter(|number| range.contains(number))
}

fn number_field(
    names: (&'static str, &'static str),
    text: RwSignal<String>,
    range: RangeInclusive<u32>,
) -> impl IntoView {
    let error = move || {
        let is_invalid = !text.get().is_empty() && parse_number(text, &range).is_none();
        is_invalid.then(|| format!("Write a number from {} to {}.", range.start(), range.end()))
    };
    view! { <div>{text_field(names, text, "Any")}<p class="error" role="alert">{error}</p></div> }
}

/// Says where a format is suitable, and what else it needs.
fn usage_note(format: EmbedFormat) -> String {
    const CORS_NOTE: &str = "If the figure doesn’t appear there, this site doesn’t let other sites read its \
        files (Access-Control-Allow-Origin): use the iframe.";

    match format {
        EmbedFormat::Element => format!("For your own HTML. {CORS_NOTE}"),
        EmbedFormat::Block => format!(
            "For MkDocs, Docusaurus and other tools that write pages from Markdown. Your pages need this \
             once: <script type=\"module\" src=\"{}blocks.js\"></script>. {CORS_NOTE}",
            browser::site_url()
        ),
        EmbedFormat::File => "One HTML file with everything inside. It works without a network.".into(),
        _ => "Paste this into a wiki or a handbook. Readers get this cluster, and can break it.".into(),
    }
}

#[component]
pub(super) fn EmbedTab(draft: EmbedDraft, permalink: RunLink) -> impl IntoView {
    let format = RwSignal::new(EmbedFormat::Frame);
    let file_name = format!("{}.html", safe_file_name(&permalink.scenario.name));
    let permalink = StoredValue::new(permalink);
    let attributes =
        Memo::new(move |_| link_attributes(&permalink.read_value(), &draft.options(), format.get()).ok());
    let text = Signal::derive(move || {
        format
            .get()
            .snippet_of_link(&browser::site_url(), &permalink.read_value(), &draft.options(), "")
            .unwrap_or_default()
    });
    let is_too_long = Memo::new(move |_| attributes.with(Option::is_none));
    view! {
        {move || match format.get() {
            EmbedFormat::File => save_button(file_name.clone(), attributes, draft.caption).into_any(),
            _ if is_too_long.get() => view! { <p class="warn">"This run is too long to paste. Under Options, choose File."</p> }.into_any(),
            _ => view! { <CopyField label="code" id="share-snippet" text rows=4 /> }.into_any(),
        }}
        <p class="note">{move || usage_note(format.get())}</p>
        <details class="fold">
            <summary data-testid="share-more">"Options"</summary>
            <div class="share-fields">
                {segments("Format", format, FORMATS)}
                {text_field(("Caption", "share-caption"), draft.caption, "What the figure is about")}
                {text_field(("Hint", "share-hint"), draft.hint, "Click an ingester.")}
                {select_field(("Challenge for readers", "share-goal"), draft.goal, GOALS)}
                <Show when=move || !draft.goal.get().is_empty()>
                    {number_field(("Steps that it may take", "share-steps"), draft.max_steps, STEP_COUNTS)}
                </Show>
                {select_field(("Colours", "share-theme"), draft.theme, THEMES)}
                {number_field(("Height in pixels", "share-height"), draft.height, HEIGHTS)}
                <label class="check">
                    <input type="checkbox" data-testid="share-waits" bind:checked=draft.waits />
                    "Wait until the reader presses Play"
                </label>
            </div>
        </details>
        <Show when=move || !is_too_long.get()>{figure_preview(attributes)}</Show>
    }
}

/// A preview of the live figure, as it will appear in the host page.
fn figure_preview(attributes: Memo<Option<Vec<(String, String)>>>) -> impl IntoView {
    let container_ref = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_: Option<Option<()>>| {
        let (container, attributes) = (container_ref.get()?, attributes.get()?);
        let new_figure = || document().create_element("ringside-figure").ok();
        let figure = container.first_element_child().or_else(new_figure)?;
        figure.set_class_name("pasted");
        for name in figure.get_attribute_names().iter().filter_map(|name| name.as_string()) {
            if !matches!(&*name, "class" | "style") && attributes.iter().all(|(wanted, _)| *wanted != name) {
                let _ = figure.remove_attribute(&name);
            }
        }
        for (name, value) in &attributes {
            let value = match (&**name, &**value) {
                // In a real embed, the page inside the iframe resolves the `system` theme.
                ("theme", "system") if browser::matches_media("(prefers-color-scheme: dark)") => "dark",
                ("theme", "system") => "light",
                (_, value) => value,
            };
            if figure.get_attribute(name).as_deref() != Some(value) {
                let _ = figure.set_attribute(name, value);
            }
        }
        // The figure starts when it is attached, so attach it only after its attributes are set.
        (!figure.is_connected()).then(|| drop(container.append_child(&figure)))
    });
    view! { <div class="share-preview" node_ref=container_ref data-testid="share-preview"></div> }
}

fn save_button(
    file_name: String,
    attributes: Memo<Option<Vec<(String, String)>>>,
    caption: RwSignal<String>,
) -> impl IntoView {
    let (is_busy, status) = (RwSignal::new(false), RwSignal::new(String::new()));
    let label = format!("Save {file_name}");
    let save = move |_| {
        let (file_name, attributes) = (file_name.clone(), attributes.get_untracked().unwrap_or_default());
        let caption = Some(caption.get_untracked()).filter(|caption| !caption.trim().is_empty());
        is_busy.set(true);
        status.set("Putting it together…".into());
        wasm_bindgen_futures::spawn_local(async move {
            let title = caption.as_deref().unwrap_or("A Loki cluster, simulated by Ringside");
            let html = standalone_html::build_html(title, &attributes).await;
            let saved = html.map(|html| browser::download(&file_name, &html, "text/html"));
            status.try_set(saved.map_or_else(|error| format!("{error}. Try again."), |()| "Saved.".into()));
            is_busy.try_set(false);
        });
    };
    view! {
        <div class="row">
            <button type="button" class="primary" data-testid="share-html" disabled=move || is_busy.get() on:click=save>{label}</button>
            <p class="note" role="status">{status}</p>
        </div>
    }
}
