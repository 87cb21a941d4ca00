//! The editor for embedding a figure in another page. The preview is the real figure, with the same
//! attributes as the copied snippet.

use std::time::Duration;

use leptos::ev;
use leptos::prelude::*;

use super::copy_field::CopyField;
use super::standalone_html;
use crate::base::go::duration;
use crate::base::text::plural_without_separators;
use crate::base::time::Instant;
use crate::loki::Labels;
use crate::loki::service::Availability;
use crate::simulator::share::{
    EmbedFormat, EmbedOptions, EmbedTheme, LinkTooLong, Permalink, figure_attributes,
};
use crate::simulator::story::{DEFAULT_STREAM, stream_to_trace};
use crate::web::browser;
use crate::web::simulator::playback::commands::safe_file_name;
use crate::web::simulator::session::SimulatorSession;
use crate::web::simulator::session::pane::cluster_pane;
use crate::web::simulator::stage::image_export;

/// The author's choices in the editor.
#[derive(Clone, Copy)]
pub(super) struct EmbedDraft {
    format: RwSignal<EmbedFormat>,
    options: RwSignal<EmbedOptions>,
    /// The maximum number of steps for reaching the goal.
    max_steps: RwSignal<Option<u32>>,
}

impl Default for EmbedDraft {
    fn default() -> Self {
        Self {
            format: RwSignal::new(EmbedFormat::Frame),
            options: RwSignal::default(),
            max_steps: RwSignal::new(None),
        }
    }
}

/// Each embed format with its label and its test ID.
const FORMATS: [(EmbedFormat, &str, &str); 5] = [
    (EmbedFormat::Frame, "Iframe", "frame"),
    (EmbedFormat::Element, "Element", "element"),
    (EmbedFormat::Block, "Markdown", "block"),
    (EmbedFormat::Picture, "Picture", "picture"),
    (EmbedFormat::File, "File", "file"),
];

/// Explains where an embed format is suitable.
const fn usage_note(format: EmbedFormat) -> &'static str {
    match format {
        EmbedFormat::Frame => "For handbooks and wikis that allow iframes, as nearly all do.",
        EmbedFormat::Element => {
            "For your own HTML. The figure takes the width of your page, and the height it needs."
        }
        EmbedFormat::Block => "For MkDocs, Docusaurus and other tools that write pages from Markdown.",
        EmbedFormat::Picture => {
            "For GitHub and other places that don’t allow iframes. It links to this moment."
        }
        EmbedFormat::File => {
            "One HTML file with everything inside: for attachments, and for places without a network."
        }
    }
}

/// The themes that a format offers, with its default first.
const fn themes(format: EmbedFormat) -> [(EmbedTheme, &'static str); 3] {
    let (light, dark) = ((EmbedTheme::Light, "Light"), (EmbedTheme::Dark, "Dark"));
    match format {
        EmbedFormat::Frame => [light, dark, (EmbedTheme::Around, "As the reader’s system")],
        EmbedFormat::Picture => [light, dark, (EmbedTheme::Around, "Both, for GitHub")],
        EmbedFormat::File => [(EmbedTheme::Around, "As the reader’s system"), light, dark],
        EmbedFormat::Element | EmbedFormat::Block => [(EmbedTheme::Around, "As your page"), light, dark],
    }
}

#[component]
pub(super) fn EmbedEditor(
    draft: EmbedDraft,
    permalink_memo: Memo<Option<Permalink>>,
    can_export_image: Signal<bool>,
) -> impl IntoView {
    let EmbedDraft { format: chosen_format, options, max_steps } = draft;
    let embed_format = Memo::new(move |_| match chosen_format.get() {
        EmbedFormat::Picture if !can_export_image.get() => EmbedFormat::Frame,
        format => format,
    });
    let is_image = Memo::new(move |_| embed_format.get() == EmbedFormat::Picture);
    let goals = offered_goals(expect_context::<SimulatorSession>());
    // Ignore a chosen goal that isn't available at the current time, and append the step limit to a valid
    // one.
    let effective_options = Memo::new(move |_| {
        let mut options = options.get();
        if !goals.with(|goals| goals.iter().any(|(goal, _)| *goal == options.goal)) {
            options.goal.clear();
        } else if let Some(max_steps) = max_steps.get() {
            options.goal += &format!(" in {}", plural_without_separators(max_steps as usize, "step"));
        }
        options
    });
    let attributes_memo = Memo::new(move |_| {
        permalink_memo.with(|permalink| {
            effective_options
                .with(|options| figure_attributes(permalink.as_ref()?, options, embed_format.get()).ok())
        })
    });
    let file_stem = Memo::new(move |_| {
        permalink_memo.with(|permalink| {
            permalink.as_ref().map_or_else(String::new, |permalink| safe_file_name(&permalink.scenario.name))
        })
    });
    let snippet = Signal::derive(move || {
        let snippet_for = |permalink: &Permalink| {
            file_stem.with(|file_stem| {
                effective_options.with(|options| {
                    embed_format.get().snippet(&browser::site_url(), permalink, options, file_stem)
                })
            })
        };
        permalink_memo.with(|permalink| permalink.as_ref().map(snippet_for)).unwrap_or(Ok(String::new()))
    });
    let text = Signal::derive(move || snippet.get().unwrap_or_else(|LinkTooLong { .. }| String::new()));
    let is_embeddable = move || attributes_memo.with(Option::is_some);
    let rows = move || if embed_format.get() == EmbedFormat::Frame { 4 } else { 6 };
    let preview_ref = NodeRef::<leptos::html::Div>::new();
    keep_caption_in_view(preview_ref, effective_options);
    view! {
        <section class="share-page" aria-labelledby="share-page-title">
            <h3 id="share-page-title">"Put it into a page"</h3>
            <FormatButtons embed_format chosen_format=chosen_format can_export_image />
            <p class="note">{move || usage_note(embed_format.get())}</p>
            <Show when=is_embeddable fallback=|| view! {
                <p class="warn">"This run is too long for that. Choose File, or save it for the simulator."</p>
            }>
                <div class="share-editor">
                    <div class="share-preview" node_ref=preview_ref data-testid="share-preview">
                        <Show when=move || is_image.get() fallback=move || view! { <FigurePreview attributes_memo /> }>
                            <ImagePreview effective_options />
                        </Show>
                    </div>
                    <div class="share-fields">
                        <EmbedFields embed_format options max_steps goals />
                        {move || match embed_format.get() {
                            EmbedFormat::File => view! { <SaveHtmlButton attributes_memo file_stem effective_options /> }.into_any(),
                            embed_format => view! {
                                <CopyField label="Copy into your page" id="share-snippet" text rows=rows() />
                                <SnippetNotes embed_format file_stem effective_options />
                            }.into_any(),
                        }}
                    </div>
                </div>
            </Show>
        </section>
    }
}

#[component]
fn FormatButtons(
    embed_format: Memo<EmbedFormat>,
    chosen_format: RwSignal<EmbedFormat>,
    can_export_image: Signal<bool>,
) -> impl IntoView {
    view! {
        <div class="segments" role="group" aria-label="How">
            {FORMATS.into_iter().map(|(choice, label, test_id)| view! {
                <Show when=move || choice != EmbedFormat::Picture || can_export_image.get()>
                    <button type="button" class="segment" data-testid=format!("share-{test_id}")
                        aria-pressed=move || (embed_format.get() == choice).to_string()
                        on:click=move |_| chosen_format.set(choice)>
                        {label}
                    </button>
                </Show>
            }).collect_view()}
        </div>
    }
}

/// Scrolls down while the author types the caption, which is the last line of the preview.
fn keep_caption_in_view(preview_ref: NodeRef<leptos::html::Div>, effective_options: Memo<EmbedOptions>) {
    Effect::new(move |previous: Option<String>| {
        let caption = effective_options.with(|options| options.caption.clone());
        if previous.is_some_and(|previous| previous != caption)
            && let Some(preview) = preview_ref.get_untracked()
        {
            request_animation_frame(move || browser::scroll_down_to_end(&preview));
        }
        caption
    });
}

/// The goals that an author can choose: the opposite of the current state of queries, and of pushes. Each is
/// an attribute value and a label.
fn offered_goals(session: SimulatorSession) -> Memo<Vec<(&'static str, &'static str)>> {
    Memo::new(move |_| {
        session.edit_count.track();
        let statuses = session.with_tracked(|state| {
            cluster_pane(&state.panes, false)?
                .diagram()
                .worst_outcomes()
                .map(|(push, query)| (push.service, query.service))
        });
        let Some((push, query)) = statuses.flatten() else { return Vec::new() };
        vec![
            match query {
                Availability::Fails => ("queries work", "Queries work again"),
                _ => ("queries fail", "Queries fail"),
            },
            match push {
                Availability::Fails => ("pushes work", "Pushes work again"),
                _ => ("pushes fail", "Pushes fail"),
            },
        ]
    })
}

/// A preview of the live figure, as it will appear in the host page.
#[component]
fn FigurePreview(attributes_memo: Memo<Option<Vec<(String, String)>>>) -> impl IntoView {
    let container_ref = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |existing: Option<Option<web_sys::Element>>| {
        let container = container_ref.get()?;
        let element = match existing.flatten() {
            Some(element) => element,
            None => {
                let element = browser::window()?.document()?.create_element("ringside-figure").ok()?;
                element.set_class_name("pasted");
                element
            }
        };
        attributes_memo
            .with(|attributes| sync_attributes(&element, attributes.as_deref().unwrap_or_default()));
        // The figure starts when it is attached, so attach it only after its attributes are set.
        if !element.is_connected() {
            let _ = container.append_child(&element);
        }
        Some(element)
    });
    view! { <div node_ref=container_ref></div> }
}

/// Makes the element's attributes equal to `attributes`, removing all others except `class` and `style`.
fn sync_attributes(element: &web_sys::Element, attributes: &[(String, String)]) {
    let names = element.get_attribute_names();
    for attribute_name in names
        .iter()
        .filter_map(|attribute_name| attribute_name.as_string())
        .filter(|attribute_name| !["class", "style"].contains(&&**attribute_name))
    {
        if !attributes.iter().any(|(wanted_name, _)| *wanted_name == attribute_name) {
            let _ = element.remove_attribute(&attribute_name);
        }
    }
    for (attribute_name, value) in attributes {
        let value = match (&**attribute_name, &**value) {
            // In a real embed, the page inside the iframe resolves the `system` theme. The preview has to do
            // that itself.
            ("theme", "system") if browser::matches_media("(prefers-color-scheme: dark)") => "dark",
            ("theme", "system") => "light",
            (_, value) => value,
        };
        if element.get_attribute(attribute_name).as_deref() != Some(value) {
            let _ = element.set_attribute(attribute_name, value);
        }
    }
}

/// A preview of the SVG image, as it will be saved.
#[component]
fn ImagePreview(effective_options: Memo<EmbedOptions>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let svg = move || {
        session.edit_count.track();
        session.tick.track();
        image_export::render_svg(session, uses_dark_image(&effective_options.get())).unwrap_or_default()
    };
    view! {
        <figure>
            <div inner_html=svg></div>
            <figcaption class="note">{move || effective_options.with(|options| options.caption.clone())}</figcaption>
        </figure>
    }
}

/// Whether to use the dark image. If both are embedded, the system's colour scheme decides.
fn uses_dark_image(options: &EmbedOptions) -> bool {
    match options.theme(EmbedFormat::Picture) {
        EmbedTheme::Light => false,
        EmbedTheme::Dark => true,
        EmbedTheme::Around => browser::matches_media("(prefers-color-scheme: dark)"),
    }
}

#[component]
fn EmbedFields(
    embed_format: Memo<EmbedFormat>,
    options: RwSignal<EmbedOptions>,
    max_steps: RwSignal<Option<u32>>,
    goals: Memo<Vec<(&'static str, &'static str)>>,
) -> impl IntoView {
    let is_figure = move || embed_format.get() != EmbedFormat::Picture;
    let on_text_input = move |change: fn(&mut EmbedOptions, String)| {
        move |event: ev::Event| options.update(|options| change(options, event_target_value(&event)))
    };
    let parse_number = |event: &ev::Event| event_target_value(event).parse().ok();
    let has_goal = move || {
        goals.with(|goals| goals.iter().any(|(goal, _)| options.with(|options| options.goal == *goal)))
    };
    // Set `selected` on each option from these memos, so that the selection survives a change of the options.
    let goal = Memo::new(move |_| options.with(|options| options.goal.clone()));
    let theme = Memo::new(move |_| options.with(|options| options.theme(embed_format.get())));
    view! {
        <label>"Caption"
            <input type="text" data-testid="share-caption" placeholder="What the figure is about"
                prop:value=move || options.with(|options| options.caption.clone())
                on:input=on_text_input(|options, text| options.caption = text) />
        </label>
        <Show when=is_figure>
            <label>"Hint"
                <input type="text" data-testid="share-hint" placeholder="What readers can try: Click an ingester."
                    prop:value=move || options.with(|options| options.hint.clone())
                    on:input=on_text_input(|options, text| options.hint = text) />
            </label>
            <div class="share-goal">
                <label>"Goal"
                    <select data-testid="share-goal" on:change=on_text_input(|options, goal| options.goal = goal)>
                        <option value="">"None"</option>
                        {move || goals.get().into_iter().map(|(value, label)| view! {
                            <option value=value prop:selected=goal.with(|goal| goal == value)>{label}</option>
                        }).collect_view()}
                    </select>
                </label>
                <Show when=has_goal>
                    <label>"Steps at most"
                        <input type="number" min="1" max="99" data-testid="share-steps" placeholder="any"
                            prop:value=move || max_steps.get().map_or_else(String::new, |max_steps| max_steps.to_string())
                            on:input=move |event| max_steps.set(parse_number(&event).filter(|n| (1..100).contains(n))) />
                    </label>
                </Show>
            </div>
        </Show>
        <label>"Colours"
            <select data-testid="share-theme" on:change=move |event| {
                let index = event_target_value(&event).parse::<usize>().unwrap_or_default();
                options.update(|options| options.theme = themes(embed_format.get_untracked()).get(index).map(|(theme, _)| *theme));
            }>
                {move || themes(embed_format.get()).into_iter().zip(0..).map(|((choice, label), index)| view! {
                    <option value=index.to_string() prop:selected=theme.get() == choice>{label}</option>
                }).collect_view()}
            </select>
        </label>
        <details class="share-more">
            <summary data-testid="share-more">
                {move || if is_figure() { "Stream, time, start, height" } else { "Stream, time" }}
            </summary>
            <StreamField />
            <TimeField />
            <Show when=is_figure>
                <HeightField options />
                <label class="check">
                    <input type="checkbox" data-testid="share-waits" prop:checked=move || options.with(|options| options.waits)
                        on:change=move |event| options.update(|options| options.waits = event_target_checked(&event)) />
                    "Waits for Play"
                </label>
            </Show>
        </details>
    }
}

/// Edits the simulator's traced stream, which the figure also shows.
#[component]
fn StreamField() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let error_message = RwSignal::new(None::<String>);
    let on_change = move |event: ev::Event| {
        let text = event_target_value(&event);
        let default_stream = || {
            session
                .with(|state| stream_to_trace(&state.simulator.current().scenario().name))
                .unwrap_or(DEFAULT_STREAM)
        };
        let text = if text.trim().is_empty() { default_stream().to_owned() } else { text };
        match Labels::parse(&text) {
            Ok(_) => {
                error_message.set(None);
                session.traced_labels.set(text);
                session.mark_changed();
            }
            Err(error) => error_message.set(Some(error.to_string())),
        }
    };
    view! {
        <label>"Log stream"
            <input type="text" class="mono" spellcheck="false" data-testid="share-stream"
                aria-invalid=move || error_message.with(Option::is_some).to_string()
                prop:value=move || session.traced_labels.get() on:change=on_change />
        </label>
        <p class="error" role="alert">{error_message}</p>
    }
}

/// Edits the simulator's current time, at which the figure begins.
#[component]
fn TimeField() -> impl IntoView {
    /// The latest time at which a figure may begin. The host page has to simulate up to that time before it
    /// shows anything.
    const MAX_START_TIME: Duration = Duration::from_secs(3_600);

    let session = expect_context::<SimulatorSession>();
    let is_invalid = RwSignal::new(false);
    let now = Memo::new(move |_| {
        session.edit_count.track();
        let now = session.with_tracked(|state| state.now().since(Instant::START)).unwrap_or_default();
        // Only the displayed text is rounded to milliseconds.
        duration::format(Duration::from_millis(now.as_millis() as u64))
    });
    let on_change = move |event: ev::Event| {
        let at = Instant::parse(&event_target_value(&event))
            .filter(|at| at.since(Instant::START) <= MAX_START_TIME);
        is_invalid.set(at.is_none());
        if let Some(at) = at {
            session.seek_and_pause(at);
        }
    };
    view! {
        <label>"Begins at"
            <input type="text" spellcheck="false" data-testid="share-time"
                aria-invalid=move || is_invalid.get().to_string() prop:value=move || now.get() on:change=on_change />
        </label>
        <p class="error" role="alert">
            {move || is_invalid.get().then_some("Write a time such as 1:15 or 1m15s, up to 1 hour.")}
        </p>
    }
}

/// Edits the figure's height. If the field is empty, the figure derives its height from its width.
#[component]
fn HeightField(options: RwSignal<EmbedOptions>) -> impl IntoView {
    let is_invalid = RwSignal::new(false);
    let on_change = move |event: ev::Event| {
        let text = event_target_value(&event);
        let height = text.parse().ok().filter(|height| (200..=2_000).contains(height));
        is_invalid.set(height.is_none() && !text.is_empty());
        if !is_invalid.get_untracked() {
            options.update(|options| options.height = height);
        }
    };
    view! {
        <label>"Height in pixels"
            <input type="number" min="200" max="2000" step="10" data-testid="share-height"
                placeholder="what suits the width" aria-invalid=move || is_invalid.get().to_string()
                prop:value=move || options.with(|options| options.height.map_or_else(String::new, |height| height.to_string()))
                on:change=on_change />
        </label>
        <p class="error" role="alert">{move || is_invalid.get().then_some("Write a number from 200 to 2000.")}</p>
    }
}

/// Notes on what else the copied snippet needs in order to work, such as an image file or a script.
#[component]
fn SnippetNotes(
    embed_format: EmbedFormat,
    file_stem: Memo<String>,
    effective_options: Memo<EmbedOptions>,
) -> impl IntoView {
    const CORS_NOTE: &str = "If you see only a link or nothing there, this site doesn’t let other sites read its files \
        (Access-Control-Allow-Origin). Take the frame then.";

    let session = expect_context::<SimulatorSession>();
    let save_button = move |is_dark: bool| {
        let file_name = move || format!("{}{}.svg", file_stem.get(), if is_dark { "-dark" } else { "" });
        let on_click = move |_| {
            if let Some(svg) = image_export::render_svg(session, is_dark) {
                browser::download(&file_name(), &svg, "image/svg+xml");
            }
        };
        view! {
            <button type="button" data-testid=if is_dark { "share-svg-dark" } else { "share-svg" } on:click=on_click>
                "Save "{file_name}
            </button>
        }
    };
    match embed_format {
        EmbedFormat::Picture => view! {
            <p class="note">"Save the picture beside your text:"</p>
            <div class="row">
                {move || match effective_options.with(|options| options.theme(embed_format)) {
                    EmbedTheme::Light => save_button(false).into_any(),
                    EmbedTheme::Dark => save_button(true).into_any(),
                    EmbedTheme::Around => view! { {save_button(false)} {save_button(true)} }.into_any(),
                }}
                <button type="button" data-testid="share-png"
                    on:click=move |_| {
                        image_export::save_png(session, &file_stem.get_untracked(), uses_dark_image(&effective_options.get_untracked()))
                    }>
                    "Save as PNG"
                </button>
            </div>
        }
        .into_any(),
        EmbedFormat::Block => view! {
            <p class="note">"Your pages need this script once: "
                <code>{format!("<script type=\"module\" src=\"{}blocks.js\"></script>", browser::site_url())}</code>
            </p>
            <p class="note">{CORS_NOTE}</p>
        }
        .into_any(),
        EmbedFormat::Element => view! { <p class="note">{CORS_NOTE}</p> }.into_any(),
        EmbedFormat::Frame | EmbedFormat::File => ().into_any(),
    }
}

#[component]
fn SaveHtmlButton(
    attributes_memo: Memo<Option<Vec<(String, String)>>>,
    file_stem: Memo<String>,
    effective_options: Memo<EmbedOptions>,
) -> impl IntoView {
    const BUSY_MESSAGE: &str = "Putting it together…";

    let status = RwSignal::new(None::<Result<&'static str, String>>);
    let is_busy = move || status.with(|status| matches!(status, Some(Ok(BUSY_MESSAGE))));
    let save = move |_| {
        let attributes = attributes_memo.get_untracked().unwrap_or_default();
        let (file_stem, title) =
            (file_stem.get_untracked(), effective_options.with_untracked(|options| options.caption.clone()));
        let title =
            if title.trim().is_empty() { "A Loki cluster, simulated by Ringside".to_owned() } else { title };
        status.set(Some(Ok(BUSY_MESSAGE)));
        wasm_bindgen_futures::spawn_local(async move {
            let html = standalone_html::build_html(&title, &attributes).await;
            status.set(Some(match html {
                Ok(html) => {
                    browser::download(&format!("{file_stem}.html"), &html, "text/html");
                    Ok("Saved.")
                }
                Err(error) => Err(format!("There is no file: {error}. Try again.")),
            }));
        });
    };
    view! {
        <button type="button" data-testid="share-html" disabled=is_busy on:click=save>
            "Save "{file_stem}".html"
        </button>
        <p role="status" class:bad=move || status.with(|status| matches!(status, Some(Err(_))))>
            {move || status.get().map(|status| status.map_or_else(|error| error, str::to_owned))}
        </p>
    }
}
