//! The one field: it takes a text, files, or an address to ask again and again.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use leptos::ev::{KeyboardEvent, SubmitEvent};
use leptos::html::{Input, Textarea};
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlInputElement, HtmlTextAreaElement};

use super::examples::Examples;
use crate::base::go::duration;
use crate::cluster::access::address;
use crate::cluster::pasted::BOOKMARKLET;
use crate::cluster::settings::Settings;
use crate::doctor::rings::ask_all;
use crate::web::browser;
use crate::web::doctor::live::connect::HowToConnect;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::prose::Command;
use crate::web::fetch::Headers;

const INTERVALS: [u64; 8] = [1, 2, 5, 10, 15, 30, 60, 300];

pub(crate) const FIELD: &str = "given";

pub(crate) fn element() -> Option<HtmlTextAreaElement> {
    browser::element(FIELD)?.dyn_into().ok()
}

#[component]
pub(crate) fn Field(has_anything: Memo<bool>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let node = NodeRef::<Textarea>::new();
    let [name, tenant, user, secret, others] = std::array::from_fn(|_| NodeRef::<Input>::new());
    let error = RwSignal::new(None::<String>);
    node.on_load(move |field| {
        // On a phone, the keyboard would cover the page; and a link to an example is there to be read.
        let is_linked = session.settings.with_untracked(|settings| !settings.sample.is_empty());
        if !has_anything.get_untracked() && !is_linked && !browser::matches_media("(pointer: coarse)") {
            request_animation_frame(move || {
                let _ = field.focus();
            });
        }
    });
    let value = |node: NodeRef<Input>| node.get_untracked().map(|node| node.value()).unwrap_or_default();
    let watch = move |address: &str| -> Result<(), String> {
        let address = address::complete(address).map_err(|why| why.to_string())?;
        let headers = headers(&value(tenant), &value(user), &value(secret))?;
        let with_others = others.get_untracked().is_some_and(|node| node.checked());
        session.watch_own(value(name).trim(), &address, headers, with_others);
        if let Some(name) = name.get_untracked() {
            name.set_value("");
        }
        Ok(())
    };
    let take = move || {
        let Some(field) = node.get_untracked() else { return };
        let text = field.value();
        let taken = match address::is_one(&text) {
            true => watch(&text),
            false => {
                session.take_text(&text);
                Ok(())
            }
        };
        if taken.is_ok() {
            field.set_value("");
        }
        error.set(taken.err());
    };
    let is_short = move || has_anything.get() || session.connects.get();
    // After a click on the link, the next thing to do is to type an address.
    Effect::new(move |before: Option<bool>| {
        let connects = session.connects.get();
        if before == Some(false) && connects {
            browser::focus(FIELD);
        }
        connects
    });
    let on_key = move |event: KeyboardEvent| {
        let is_address = || node.get_untracked().is_some_and(|field| address::is_one(&field.value()));
        if event.key() == "Enter" && !event.shift_key() && is_address() {
            event.prevent_default();
            take();
        }
    };
    let on_files = move |event: Event| {
        let Some(input) = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok()) else {
            return;
        };
        if let Some(files) = input.files().filter(|files| files.length() > 0) {
            session.take_files(&files);
        }
        // Otherwise choosing the same file again would not be a change.
        input.set_value("");
    };
    view! {
        <form class="cluster-field" on:submit=move |event: SubmitEvent| {
            event.prevent_default();
            take();
        }>
            <Show when=move || !has_anything.get()>
                {move || match session.connects.get() {
                    true => view! {
                        <h1>"Connect to a real ring"</h1>
                        <p class="lead">"Enter the address of a Loki process. This page asks it for its ring every few seconds, and shows what \
                            changes."</p>
                    }.into_any(),
                    false => view! {
                        <h1>"Is my cluster healthy?"</h1>
                        <p class="lead">"Paste a log, a configuration or a ring page, or drop files anywhere on this page."</p>
                    }.into_any(),
                }}
                <Show when=move || session.settings.with(|settings| *settings != Settings::default())>
                    <p class="note" id="no-ring">"This link has settings for a ring, but not the ring itself. Paste the ring again."</p>
                </Show>
            </Show>
            <div class="row">
                <textarea id=FIELD rows=move || if is_short() { "1" } else { "5" } spellcheck="false" autocomplete="off" node_ref=node
                    aria-label="A log, a configuration, a ring page or an address" aria-describedby="given-error"
                    aria-invalid=move || error.with(Option::is_some).to_string() on:keydown=on_key
                    placeholder=move || match (has_anything.get(), session.connects.get()) {
                        (true, _) => "Paste the next output\u{2026}",
                        (false, true) => "localhost:3100",
                        (false, false) => "level=error \u{2026} msg=\"failed to fast-join the memberlist cluster at startup\" \u{2026}",
                    }></textarea>
                <button type="submit" id="take" class:primary=move || !has_anything.get()>
                    {move || match (has_anything.get(), session.connects.get()) {
                        (true, _) => "Add",
                        (false, true) => "Connect",
                        (false, false) => "Check it",
                    }}
                </button>
            </div>
            <p class="error" id="given-error" role="alert">{move || error.get().or_else(|| session.problem.get())}</p>
            <div class="row">
                <label class="button" for="given-files">"Choose files\u{2026}"</label>
                <input id="given-files" class="unseen" type="file" multiple on:change=on_files />
                <details id="given-options">
                    <summary>"Options"</summary>
                    <div class="card">
                        <p class="note">"For an address that you enter:"</p>
                        <TextInput id="live-name" title="Name" kind="text" node=name />
                        <TextInput id="live-tenant" title="Tenant (X-Scope-OrgID); ring pages need none" kind="text" node=tenant />
                        <TextInput id="live-user" title="User; leave it empty to send a token" kind="text" node=user />
                        <TextInput id="live-secret" title="Password or token" kind="password" node=secret />
                        <p class="note">"These stay in this page\u{2019}s memory. Links and recordings never have them."</p>
                        <label class="check" for="live-others">
                            <input id="live-others" type="checkbox" node_ref=others />
                            "Also fetch /memberlist, /metrics and /partition-ring"
                        </label>
                        <Intervals />
                        <p class="note">
                            "If the browser can\u{2019}t read the address, drag "
                            <a class="button chip" id="bookmarklet" href=BOOKMARKLET on:click=|event| event.prevent_default()>"Copy ring for Ringside"</a>
                            " to your bookmarks. Click it on any page that Loki serves: it copies "
                            <code>"/ring"</code>" and "<code>"/memberlist"</code>" of that process, to paste here."
                        </p>
                    </div>
                </details>
                <Show when=move || !has_anything.get()>
                    {move || match session.connects.get() {
                        true => view! { <a class="button quiet" href="#/cluster">"Paste something instead"</a> }.into_any(),
                        false => view! { <a class="button quiet" id="connect" href="#/cluster?connect=1">"Connect to a real ring"</a> }
                            .into_any(),
                    }}
                </Show>
            </div>
            <Show when=move || !has_anything.get()>
                {move || match session.connects.get() {
                    true => view! { <HowToConnect /> }.into_any(),
                    false => view! {
                        <section id="ask-all">
                            <h2>"In Kubernetes, start with the rings of all pods"</h2>
                            <p class="note">"Run this, and paste what it prints:"</p>
                            {ask_all().command.map(|command| view! { <Command command /> })}
                        </section>
                    }.into_any(),
                }}
            </Show>
            <Show when=move || !has_anything.get() || session.is_example()><Examples has_anything /></Show>
            <Show when=move || !has_anything.get()>
                <p class="note" id="promise">"Nothing that you paste or drop leaves your browser. The page only sends GET requests, and only to \
                    addresses that you enter."</p>
            </Show>
        </form>
    }
}

#[component]
fn TextInput(
    id: &'static str,
    title: &'static str,
    kind: &'static str,
    node: NodeRef<Input>,
) -> impl IntoView {
    view! {
        <div class="field">
            <label for=id>{title}</label>
            <input id=id type=kind autocomplete="off" spellcheck="false" node_ref=node />
        </div>
    }
}

/// The headers entered by the reader. Rejects characters that would end a header.
fn headers(tenant: &str, user: &str, secret: &str) -> Result<Headers, String> {
    for (what, text) in [("The tenant", tenant), ("The user", user), ("The password or token", secret)] {
        if text.chars().any(char::is_control) {
            return Err(format!("{what} contains a line break or another control character."));
        }
    }
    let authorization = match (user, secret) {
        ("", "") => String::new(),
        ("", token) if !token.is_ascii() => {
            return Err("A token may only contain ASCII characters.".to_owned());
        }
        ("", token) => format!("Bearer {token}"),
        (user, password) => format!("Basic {}", BASE64_STANDARD.encode(format!("{user}:{password}"))),
    };
    match tenant.is_ascii() {
        true => Ok(Headers { tenant: tenant.trim().to_owned(), authorization }),
        false => Err("A tenant may only contain ASCII characters.".to_owned()),
    }
}

#[component]
fn Intervals() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let own = move || session.interval.get().as_secs();
    view! {
        <div class="row">
            <label for="live-interval">"Ask every"</label>
            <select id="live-interval" on:change=move |event| {
                if let Ok(seconds) = event_target_value(&event).parse() {
                    session.set_interval(Duration::from_secs(seconds));
                }
            }>
                {INTERVALS.map(|seconds| view! {
                    <option value=seconds.to_string() selected=move || own() == seconds>{duration::format(Duration::from_secs(seconds))}</option>
                })}
                {move || (!INTERVALS.contains(&own())).then(|| view! {
                    <option value=own().to_string() selected=true>{duration::format(Duration::from_secs(own()))}</option>
                })}
            </select>
        </div>
    }
}
