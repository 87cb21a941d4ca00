//! Prepares a figure for a page of others. The preview is the figure itself, with the same attributes as what is copied.

use std::time::Duration;

use leptos::ev;
use leptos::prelude::*;

use super::copy_field::Copied;
use super::standalone_html;
use crate::base::go::duration;
use crate::base::text::plain_plural;
use crate::base::time::Instant;
use crate::loki::Labels;
use crate::loki::service::Service;
use crate::simulator::share::{Form, Shared, Theme, TooLong, Wish, attributes};
use crate::simulator::story::{STREAM, stream_of};
use crate::web::browser;
use crate::web::simulator::playback::commands::file_name;
use crate::web::simulator::session::LabSession;
use crate::web::simulator::session::pane::cluster;
use crate::web::simulator::stage::image_export;

/// What the author has chosen.
#[derive(Clone, Copy)]
pub(super) struct Draft {
    form: RwSignal<Form>,
    wish: RwSignal<Wish>,
    /// In how many steps the goal has to be reached.
    steps: RwSignal<Option<u32>>,
}

impl Default for Draft {
    fn default() -> Self {
        Self { form: RwSignal::new(Form::Frame), wish: RwSignal::default(), steps: RwSignal::new(None) }
    }
}

const FORMS: [(Form, &str, &str); 5] = [
    (Form::Frame, "Frame", "frame"),
    (Form::Element, "Element", "element"),
    (Form::Block, "Markdown", "block"),
    (Form::Picture, "Picture", "picture"),
    (Form::File, "File", "file"),
];

/// Where a form belongs.
const fn place(form: Form) -> &'static str {
    match form {
        Form::Frame => "For handbooks and wikis that allow frames, as nearly all do.",
        Form::Element => {
            "For your own HTML. The figure takes the width of your page, and the height it needs."
        }
        Form::Block => "For MkDocs, Docusaurus and other tools that write pages from Markdown.",
        Form::Picture => "For GitHub and other places that allow no frames. It leads to this moment.",
        Form::File => {
            "One HTML file with everything inside: for attachments, and for places without a network."
        }
    }
}

/// What can be chosen, and what a form does without a choice comes first.
const fn themes(form: Form) -> [(Theme, &'static str); 3] {
    let (light, dark) = ((Theme::Light, "Light"), (Theme::Dark, "Dark"));
    match form {
        Form::Frame => [light, dark, (Theme::Around, "As the reader\u{2019}s system")],
        Form::Picture => [light, dark, (Theme::Around, "Both, for GitHub")],
        Form::File => [(Theme::Around, "As the reader\u{2019}s system"), light, dark],
        Form::Element | Form::Block => [(Theme::Around, "As your page"), light, dark],
    }
}

#[component]
pub(super) fn Editor(draft: Draft, shared: Memo<Option<Shared>>, has_picture: Signal<bool>) -> impl IntoView {
    let Draft { form: chosen, wish, steps } = draft;
    let form = Memo::new(move |_| match chosen.get() {
        Form::Picture if !has_picture.get() => Form::Frame,
        form => form,
    });
    let is_picture = Memo::new(move |_| form.get() == Form::Picture);
    let goals = offered_goals(expect_context::<LabSession>());
    // A goal that isn't one at this moment is none.
    let wished = Memo::new(move |_| {
        let mut wish = wish.get();
        if !goals.with(|goals| goals.iter().any(|(goal, _)| *goal == wish.goal)) {
            wish.goal.clear();
        } else if let Some(steps) = steps.get() {
            wish.goal += &format!(" in {}", plain_plural(steps as usize, "step"));
        }
        wish
    });
    let figure = Memo::new(move |_| {
        shared.with(|shared| wished.with(|wish| attributes(shared.as_ref()?, wish, form.get()).ok()))
    });
    let name = Memo::new(move |_| {
        shared.with(|shared| {
            shared.as_ref().map_or_else(String::new, |shared| file_name(&shared.scenario.name))
        })
    });
    let snippet = Signal::derive(move || {
        let of = |shared: &Shared| {
            name.with(|name| wished.with(|wish| form.get().snippet(&browser::site(), shared, wish, name)))
        };
        shared.with(|shared| shared.as_ref().map(of)).unwrap_or(Ok(String::new()))
    });
    let text = Signal::derive(move || snippet.get().unwrap_or_else(|TooLong { .. }| String::new()));
    let is_told = move || figure.with(Option::is_some);
    let rows = move || if form.get() == Form::Frame { 4 } else { 6 };
    let preview = NodeRef::<leptos::html::Div>::new();
    // Authors see the caption that they write: it is the last line of the preview.
    Effect::new(move |before: Option<String>| {
        let caption = wished.with(|wish| wish.caption.clone());
        if before.is_some_and(|before| before != caption)
            && let Some(preview) = preview.get_untracked()
        {
            request_animation_frame(move || browser::scroll_down_to_end(&preview));
        }
        caption
    });
    view! {
        <section class="share-page" aria-labelledby="share-page-title">
            <h3 id="share-page-title">"Put it into a page"</h3>
            <div class="segments" role="group" aria-label="How">
                {FORMS.into_iter().map(|(this, name, key)| view! {
                    <Show when=move || this != Form::Picture || has_picture.get()>
                        <button type="button" class="segment" data-testid=format!("share-{key}")
                            aria-pressed=move || (form.get() == this).to_string() on:click=move |_| chosen.set(this)>{name}</button>
                    </Show>
                }).collect_view()}
            </div>
            <p class="note">{move || place(form.get())}</p>
            <Show when=is_told fallback=|| view! {
                <p class="warn">"This run is too long for that. Choose File, or save it for the simulator."</p>
            }>
                <div class="share-editor">
                    <div class="share-preview" node_ref=preview data-testid="share-preview">
                        <Show when=move || is_picture.get() fallback=move || view! { <Preview figure /> }>
                            <Picture wished />
                        </Show>
                    </div>
                    <div class="share-fields">
                        <Fields form wish steps goals />
                        {move || match form.get() {
                            Form::File => view! { <SaveFile figure name wished /> }.into_any(),
                            form => view! {
                                <Copied label="Copy into your page" id="share-snippet" text rows=rows() />
                                <After form name wished />
                            }.into_any(),
                        }}
                    </div>
                </div>
            </Show>
        </section>
    }
}

/// What isn't so yet, and can be brought about: as a goal, and in words.
fn offered_goals(session: LabSession) -> Memo<Vec<(&'static str, &'static str)>> {
    Memo::new(move |_| {
        session.edits.track();
        let outlook = session.read(|state| cluster(&state.panes, false)?.outlook());
        let Some([(push, _), (query, _)]) = outlook.flatten() else { return Vec::new() };
        vec![
            match query {
                Service::Fails => ("queries work", "Queries work again"),
                _ => ("queries fail", "Queries fail"),
            },
            match push {
                Service::Fails => ("pushes work", "Pushes work again"),
                _ => ("pushes fail", "Pushes fail"),
            },
        ]
    })
}

/// The figure as readers will have it.
#[component]
fn Preview(figure: Memo<Option<Vec<(String, String)>>>) -> impl IntoView {
    let holder = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |made: Option<Option<web_sys::Element>>| {
        let holder = holder.get()?;
        let element = match made.flatten() {
            Some(element) => element,
            None => {
                let element = browser::window()?.document()?.create_element("ringside-figure").ok()?;
                element.set_class_name("pasted");
                element
            }
        };
        figure.with(|figure| dress(&element, figure.as_deref().unwrap_or_default()));
        // It begins when it is in the page, with all that it needs.
        if !element.is_connected() {
            let _ = holder.append_child(&element);
        }
        Some(element)
    });
    view! { <div node_ref=holder></div> }
}

/// Gives an element these attributes and no others.
fn dress(element: &web_sys::Element, attributes: &[(String, String)]) {
    let names = element.get_attribute_names();
    for name in
        names.iter().filter_map(|name| name.as_string()).filter(|name| !["class", "style"].contains(&&**name))
    {
        if !attributes.iter().any(|(wanted, _)| *wanted == name) {
            let _ = element.remove_attribute(&name);
        }
    }
    for (name, value) in attributes {
        let value = match (&**name, &**value) {
            // A frame's own page finds out.
            ("theme", "system") if browser::matches_media("(prefers-color-scheme: dark)") => "dark",
            ("theme", "system") => "light",
            (_, value) => value,
        };
        if element.get_attribute(name).as_deref() != Some(value) {
            let _ = element.set_attribute(name, value);
        }
    }
}

/// The picture as it will be saved.
#[component]
fn Picture(wished: Memo<Wish>) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let picture = move || {
        session.edits.track();
        session.tick.track();
        image_export::svg(session, is_dark(&wished.get())).unwrap_or_default()
    };
    view! {
        <figure>
            <div inner_html=picture></div>
            <figcaption class="note">{move || wished.with(|wish| wish.caption.clone())}</figcaption>
        </figure>
    }
}

/// Whether the picture is dark; of a pair, the reader's system shows one.
fn is_dark(wish: &Wish) -> bool {
    match wish.theme(Form::Picture) {
        Theme::Light => false,
        Theme::Dark => true,
        Theme::Around => browser::matches_media("(prefers-color-scheme: dark)"),
    }
}

#[component]
fn Fields(
    form: Memo<Form>,
    wish: RwSignal<Wish>,
    steps: RwSignal<Option<u32>>,
    goals: Memo<Vec<(&'static str, &'static str)>>,
) -> impl IntoView {
    let is_figure = move || form.get() != Form::Picture;
    let typed = move |change: fn(&mut Wish, String)| {
        move |event: ev::Event| wish.update(|wish| change(wish, event_target_value(&event)))
    };
    let number = |event: &ev::Event| event_target_value(event).parse().ok();
    let has_goal =
        move || goals.with(|goals| goals.iter().any(|(goal, _)| wish.with(|wish| wish.goal == *goal)));
    // Every choice is written back, so that a list shows what it stands for after its entries have changed.
    let goal = Memo::new(move |_| wish.with(|wish| wish.goal.clone()));
    let theme = Memo::new(move |_| wish.with(|wish| wish.theme(form.get())));
    view! {
        <label>"Caption"
            <input type="text" data-testid="share-caption" placeholder="What the figure is about" prop:value=move || wish.with(|wish| wish.caption.clone())
                on:input=typed(|wish, text| wish.caption = text) />
        </label>
        <Show when=is_figure>
            <label>"Hint"
                <input type="text" data-testid="share-hint" placeholder="What readers can try: Click an ingester." prop:value=move || wish.with(|wish| wish.hint.clone())
                    on:input=typed(|wish, text| wish.hint = text) />
            </label>
            <div class="share-goal">
                <label>"Goal"
                    <select data-testid="share-goal" on:change=typed(|wish, goal| wish.goal = goal)>
                        <option value="">"None"</option>
                        {move || goals.get().into_iter().map(|(this, words)| view! {
                            <option value=this prop:selected=goal.with(|goal| goal == this)>{words}</option>
                        }).collect_view()}
                    </select>
                </label>
                <Show when=has_goal>
                    <label>"Steps at most"
                        <input type="number" min="1" max="99" data-testid="share-steps" placeholder="any" prop:value=move || steps.get().map_or_else(String::new, |steps| steps.to_string())
                            on:input=move |event| steps.set(number(&event).filter(|steps| (1..100).contains(steps))) />
                    </label>
                </Show>
            </div>
        </Show>
        <label>"Colours"
            <select data-testid="share-theme" on:change=move |event| {
                let place = event_target_value(&event).parse::<usize>().unwrap_or_default();
                wish.update(|wish| wish.theme = themes(form.get_untracked()).get(place).map(|(theme, _)| *theme));
            }>
                {move || themes(form.get()).into_iter().zip(0..).map(|((this, words), place)| view! {
                    <option value=place.to_string() prop:selected=theme.get() == this>{words}</option>
                }).collect_view()}
            </select>
        </label>
        <details class="share-more">
            <summary data-testid="share-more">{move || if is_figure() { "Stream, time, start, height" } else { "Stream, time" }}</summary>
            <StreamField />
            <TimeField />
            <Show when=is_figure>
                <HeightField wish />
                <label class="check">
                    <input type="checkbox" data-testid="share-waits" prop:checked=move || wish.with(|wish| wish.waits)
                        on:change=move |event| wish.update(|wish| wish.waits = event_target_checked(&event)) />
                    "Waits for Play"
                </label>
            </Show>
        </details>
    }
}

/// The stream of the simulator, which the figure shows as well.
#[component]
fn StreamField() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let wrong = RwSignal::new(None::<String>);
    let change = move |event: ev::Event| {
        let text = event_target_value(&event);
        let usual =
            || session.with(|state| stream_of(&state.lab.current().scenario().name)).unwrap_or(STREAM);
        let text = if text.trim().is_empty() { usual().to_owned() } else { text };
        match Labels::parse(&text) {
            Ok(_) => {
                wrong.set(None);
                session.labels.set(text);
                session.changed();
            }
            Err(error) => wrong.set(Some(error.to_string())),
        }
    };
    view! {
        <label>"Log stream"
            <input type="text" class="mono" spellcheck="false" data-testid="share-stream" aria-invalid=move || wrong.with(Option::is_some).to_string()
                prop:value=move || session.labels.get() on:change=change />
        </label>
        <p class="error" role="alert">{wrong}</p>
    }
}

/// The instant of the simulator.
#[component]
fn TimeField() -> impl IntoView {
    /// The page has to simulate all of it first.
    const LATEST: Duration = Duration::from_secs(3_600);

    let session = expect_context::<LabSession>();
    let is_wrong = RwSignal::new(false);
    let now = Memo::new(move |_| {
        session.edits.track();
        let now = session.read(|state| state.now().since(Instant::START)).unwrap_or_default();
        // Milliseconds are enough for people; the moment itself stays as it is.
        duration::format(Duration::from_millis(now.as_millis() as u64))
    });
    let change = move |event: ev::Event| {
        let at = Instant::read(&event_target_value(&event)).filter(|at| at.since(Instant::START) <= LATEST);
        is_wrong.set(at.is_none());
        if let Some(at) = at {
            session.go_to(at);
        }
    };
    view! {
        <label>"Begins at"
            <input type="text" spellcheck="false" data-testid="share-time" aria-invalid=move || is_wrong.get().to_string() prop:value=move || now.get() on:change=change />
        </label>
        <p class="error" role="alert">{move || is_wrong.get().then_some("Write a time such as 1:15 or 1m15s, up to 1 hour.")}</p>
    }
}

/// The height of the figure; without one it suits the width.
#[component]
fn HeightField(wish: RwSignal<Wish>) -> impl IntoView {
    let is_wrong = RwSignal::new(false);
    let change = move |event: ev::Event| {
        let text = event_target_value(&event);
        let height = text.parse().ok().filter(|height| (200..=2_000).contains(height));
        is_wrong.set(height.is_none() && !text.is_empty());
        if !is_wrong.get_untracked() {
            wish.update(|wish| wish.height = height);
        }
    };
    view! {
        <label>"Height in pixels"
            <input type="number" min="200" max="2000" step="10" data-testid="share-height" placeholder="what suits the width" aria-invalid=move || is_wrong.get().to_string()
                prop:value=move || wish.with(|wish| wish.height.map_or_else(String::new, |height| height.to_string())) on:change=change />
        </label>
        <p class="error" role="alert">{move || is_wrong.get().then_some("Write a number from 200 to 2000.")}</p>
    }
}

/// What a copied text needs to work.
#[component]
fn After(form: Form, name: Memo<String>, wished: Memo<Wish>) -> impl IntoView {
    const CORS: &str = "If you see only a link or nothing there, this site doesn\u{2019}t let other sites read its files \
        (Access-Control-Allow-Origin). Take the frame then.";

    let session = expect_context::<LabSession>();
    let save = move |is_dark: bool| {
        let file = move || format!("{}{}.svg", name.get(), if is_dark { "-dark" } else { "" });
        let press = move |_| {
            if let Some(picture) = image_export::svg(session, is_dark) {
                browser::download(&file(), &picture, "image/svg+xml");
            }
        };
        view! { <button type="button" data-testid=if is_dark { "share-svg-dark" } else { "share-svg" } on:click=press>"Save "{file}</button> }
    };
    match form {
        Form::Picture => view! {
            <p class="note">"Save the picture beside your text:"</p>
            <div class="row">
                {move || match wished.with(|wish| wish.theme(form)) {
                    Theme::Light => save(false).into_any(),
                    Theme::Dark => save(true).into_any(),
                    Theme::Around => view! { {save(false)} {save(true)} }.into_any(),
                }}
                <button type="button" data-testid="share-png"
                    on:click=move |_| image_export::save_png(session, &name.get_untracked(), is_dark(&wished.get_untracked()))>"Save as PNG"</button>
            </div>
        }
        .into_any(),
        Form::Block => view! {
            <p class="note">"Your pages need this script once: "
                <code>{format!("<script type=\"module\" src=\"{}blocks.js\"></script>", browser::site())}</code>
            </p>
            <p class="note">{CORS}</p>
        }
        .into_any(),
        Form::Element => view! { <p class="note">{CORS}</p> }.into_any(),
        Form::Frame | Form::File => ().into_any(),
    }
}

#[component]
fn SaveFile(
    figure: Memo<Option<Vec<(String, String)>>>,
    name: Memo<String>,
    wished: Memo<Wish>,
) -> impl IntoView {
    const BUSY: &str = "Putting it together\u{2026}";

    let said = RwSignal::new(None::<Result<&'static str, String>>);
    let is_busy = move || said.with(|said| matches!(said, Some(Ok(BUSY))));
    let save = move |_| {
        let attributes = figure.get_untracked().unwrap_or_default();
        let (name, title) = (name.get_untracked(), wished.with_untracked(|wish| wish.caption.clone()));
        let title =
            if title.trim().is_empty() { "A Loki cluster, simulated by Ringside".to_owned() } else { title };
        said.set(Some(Ok(BUSY)));
        wasm_bindgen_futures::spawn_local(async move {
            let page = standalone_html::page(&title, &attributes).await;
            said.set(Some(match page {
                Ok(page) => {
                    browser::download(&format!("{name}.html"), &page, "text/html");
                    Ok("Saved.")
                }
                Err(error) => Err(format!("There is no file: {error}. Try again.")),
            }));
        });
    };
    view! {
        <button type="button" class="primary" data-testid="share-html" disabled=is_busy on:click=save>"Save "{name}".html"</button>
        <p role="status" class:bad=move || said.with(|said| matches!(said, Some(Err(_))))>
            {move || said.get().map(|said| said.map_or_else(|error| error, str::to_owned))}
        </p>
    }
}
