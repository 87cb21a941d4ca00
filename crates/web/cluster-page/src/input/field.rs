//! The main input field, which accepts pasted text, files, or an address to poll.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use leptos::ev::{KeyboardEvent, SubmitEvent};
use leptos::html::{Input, Textarea};
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::pasted::BOOKMARKLET;
use ringside_cluster::settings::RingSettings;
use ringside_engine::base::go::duration;
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlInputElement, HtmlTextAreaElement};

use super::examples::ExampleButtons;
use crate::fetch::UserHeaders;
use crate::live::connect::FromKubernetes;
use crate::session::ClusterSession;
use crate::widgets::menu::{self, SOURCE_MENU_ID};

const POLL_INTERVALS_SECS: [u64; 8] = [1, 2, 5, 10, 15, 30, 60, 300];

pub(crate) const FIELD_ID: &str = "given";

/// The main input field's DOM element.
pub(crate) fn element() -> Option<HtmlTextAreaElement> {
    browser::element(FIELD_ID)?.dyn_into().ok()
}

pub(crate) fn focus() {
    menu::set_open(SOURCE_MENU_ID, true);
    browser::focus(FIELD_ID);
}

#[component]
pub(crate) fn InputForm(has_inputs: Memo<bool>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let node = NodeRef::<Textarea>::new();
    let options = AddressOptions::default();
    let error = RwSignal::new(None::<String>);
    node.on_load(move |field| {
        // No autofocus on a phone, where the keyboard would cover the page, or for a link to an example,
        // which is meant to be read.
        let is_example_link = session.settings.with_untracked(|settings| !settings.sample.is_empty());
        if !has_inputs.get_untracked() && !is_example_link && !browser::matches_media("(pointer: coarse)") {
            request_animation_frame(move || {
                let _ = field.focus();
            });
        }
    });
    let submit = move || {
        let Some(field) = node.get_untracked() else { return };
        let text = field.value();
        let result = if address::looks_like_address(&text) {
            options.start_polling(session, &text).inspect(|()| menu::close_source_menu())
        } else {
            session.add_text(&text);
            Ok(())
        };
        if result.is_ok() {
            field.set_value("");
        }
        error.set(result.err());
    };
    let start_over = move |_| {
        options.clear();
        session.start_over();
    };
    view! {
        <form class="cluster-field" on:submit=move |event: SubmitEvent| {
            event.prevent_default();
            submit();
        }>
            <Show when=move || !has_inputs.get()><Introduction /></Show>
            <div class="field-box">
                <PasteRow node has_inputs error submit />
                <div class="row field-actions">
                    <FilePicker has_inputs />
                    <AddressOptionsPanel options />
                    <Show when=move || session.has_only_examples()>
                        <details class="field-more" id="examples">
                            <summary id="examples-more">"Examples"</summary>
                            <ExampleButtons />
                        </details>
                    </Show>
                    <Show when=move || has_inputs.get()>
                        <button type="button" class="quiet" id="start-over" on:click=start_over>
                            "Start over"
                        </button>
                    </Show>
                </div>
            </div>
            <p class="error" id="given-error" role="alert">{move || error.get().or_else(|| session.input_error.get())}</p>
            <Show when=move || !has_inputs.get()>
                <div class="row wrap" id="examples"><span class="soft">"Or try"</span><ExampleButtons /></div>
                <FromKubernetes />
                <p class="note" id="promise">
                    "Nothing that you paste or drop leaves your browser. The page only sends GET requests, and only to \
                     addresses that you enter."
                </p>
            </Show>
        </form>
    }
}

#[component]
fn Introduction() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    view! {
        <h1>"Is my cluster healthy?"</h1>
        <p class="lead">"Paste an error, a log, a ring or a configuration. Or enter an address to watch it live."</p>
        <Show when=move || session.settings.with(|settings| *settings != RingSettings::default())>
            <p class="note" id="no-ring">"This link has settings for a ring, but not the ring itself. Paste the ring again."</p>
        </Show>
    }
}

/// The text area and its submit button.
#[component]
fn PasteRow(
    node: NodeRef<Textarea>,
    has_inputs: Memo<bool>,
    error: RwSignal<Option<String>>,
    submit: impl Fn() + Send + 'static,
) -> impl IntoView {
    let on_key = move |event: KeyboardEvent| {
        let is_address =
            || node.get_untracked().is_some_and(|field| address::looks_like_address(&field.value()));
        if event.key() == "Enter" && !event.shift_key() && is_address() {
            event.prevent_default();
            submit();
        }
    };
    view! {
        <div class="row paste-row">
            <textarea id=FIELD_ID rows=move || if has_inputs.get() { "1" } else { "3" } spellcheck="false"
                autocomplete="off" node_ref=node
                aria-label="A log, a configuration, a ring page or an address" aria-describedby="given-error"
                aria-invalid=move || error.with(Option::is_some).to_string() on:keydown=on_key
                placeholder=move || if has_inputs.get() {
                    "Paste, drop, or enter an address…"
                } else {
                    "too many unhealthy instances in the ring\nor https://loki.example.com/ring"
                }></textarea>
            <button type="submit" id="take" class:primary=move || !has_inputs.get()>
                {move || if has_inputs.get() { "Add" } else { "Check it" }}
            </button>
        </div>
    }
}

#[component]
fn FilePicker(has_inputs: Memo<bool>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let on_files = move |event: Event| {
        let input: HtmlInputElement = event_target(&event);
        if let Some(files) = input.files().filter(|files| files.length() > 0) {
            session.add_files(&files);
        }
        // Clear the input, or choosing the same file again wouldn't fire a change event.
        input.set_value("");
    };
    view! {
        <label class="button quiet" for="given-files">{move || if has_inputs.get() { "Files…" } else { "Choose files…" }}</label>
        <input id="given-files" class="unseen" type="file" multiple on:change=on_files />
    }
}

/// The fields that only apply to an address.
#[derive(Clone, Copy, Default)]
struct AddressOptions {
    name: NodeRef<Input>,
    tenant: NodeRef<Input>,
    user: NodeRef<Input>,
    secret: NodeRef<Input>,
    send_cookies: NodeRef<Input>,
    /// The checkbox for also fetching the endpoints beside `/ring`.
    fetch_extra: NodeRef<Input>,
}

impl AddressOptions {
    fn start_polling(self, session: ClusterSession, address: &str) -> Result<(), String> {
        let input_value =
            |node: NodeRef<Input>| node.get_untracked().map(|node| node.value()).unwrap_or_default();
        let address = address::complete_address(address).map_err(|reason| reason.to_string())?;
        let mut headers =
            build_headers(&input_value(self.tenant), &input_value(self.user), &input_value(self.secret))?;
        headers.sends_cookies = self.send_cookies.get_untracked().is_some_and(|node| node.checked());
        let with_extra_pages = self.fetch_extra.get_untracked().is_none_or(|node| node.checked());
        session.watch_user_source(input_value(self.name).trim(), &address, headers, with_extra_pages);
        self.clear();
        Ok(())
    }

    /// The panel is usually closed, so a login that stayed in it would go to the next address unnoticed.
    fn clear(self) {
        for node in [self.name, self.tenant, self.user, self.secret] {
            if let Some(field) = node.get_untracked() {
                field.set_value("");
            }
        }
        if let Some(checkbox) = self.send_cookies.get_untracked() {
            checkbox.set_checked(false);
        }
    }
}

#[component]
fn AddressOptionsPanel(options: AddressOptions) -> impl IntoView {
    let AddressOptions { name, tenant, user, secret, send_cookies, fetch_extra } = options;
    view! {
        <details class="field-more" id="given-options">
            <summary>"Options"</summary>
            <div>
                <p class="note">"For the next address that you enter:"</p>
                <TextInput id="live-name" title="Name" kind="text" node=name />
                <TextInput id="live-tenant" title="Tenant (X-Scope-OrgID); ring pages need none" kind="text" node=tenant />
                <TextInput id="live-user" title="User; leave it empty to send a token" kind="text" node=user />
                <TextInput id="live-secret" title="Password or token" kind="password" node=secret />
                <p class="note">
                    "A login only goes to that address’s server, and stays in this page’s memory until you remove its \
                     addresses. Links and recordings never have it."
                </p>
                <label class="check" for="live-cookies">
                    <input id="live-cookies" type="checkbox" node_ref=send_cookies />
                    "Send my cookies, for a gateway with a login page"
                </label>
                <label class="check" for="live-others">
                    <input id="live-others" type="checkbox" checked node_ref=fetch_extra />
                    "Also fetch /metrics, /ready, /memberlist and /partition-ring"
                </label>
                <IntervalSelect />
                <p class="note">
                    "If the browser can’t read the address, drag "
                    <a class="button chip" id="bookmarklet" href=BOOKMARKLET on:click=|event| event.prevent_default()>
                        "Copy ring for Ringside"
                    </a>
                    " to your bookmarks. Click it on any page that Loki serves: it copies "
                    <code>"/ring"</code>" and "<code>"/memberlist"</code>" of that process, to paste here."
                </p>
            </div>
        </details>
    }
}

#[component]
fn TextInput(
    id: &'static str,
    title: &'static str,
    kind: &'static str,
    node: NodeRef<Input>,
) -> impl IntoView {
    // Browsers ignore `off` for a password, and would fill in the login that they saved for another address.
    let autocomplete = if kind == "password" { "new-password" } else { "off" };
    view! {
        <div class="field">
            <label for=id>{title}</label>
            <input id=id type=kind autocomplete=autocomplete spellcheck="false" node_ref=node />
        </div>
    }
}

/// Builds the request headers from the user's input. Rejects control characters, which could end a header.
fn build_headers(tenant: &str, user: &str, secret: &str) -> Result<UserHeaders, String> {
    for (field_name, text) in [("The tenant", tenant), ("The user", user), ("The password or token", secret)]
    {
        if text.chars().any(char::is_control) {
            return Err(format!("{field_name} contains a line break or another control character."));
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
    if tenant.is_ascii() {
        Ok(UserHeaders { tenant: tenant.trim().to_owned(), authorization, sends_cookies: false })
    } else {
        Err("A tenant may only contain ASCII characters.".to_owned())
    }
}

#[component]
fn IntervalSelect() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let current_secs = move || session.poll_interval.get().as_secs();
    let option = move |seconds: u64| {
        view! {
            <option value=seconds.to_string() selected=move || current_secs() == seconds>
                {duration::format(Duration::from_secs(seconds))}
            </option>
        }
    };
    view! {
        <div class="row">
            <label for="live-interval">"Ask every"</label>
            <select id="live-interval" on:change=move |event| {
                if let Ok(seconds) = event_target_value(&event).parse() {
                    session.set_interval(Duration::from_secs(seconds));
                }
            }>
                {POLL_INTERVALS_SECS.map(option)}
                {move || (!POLL_INTERVALS_SECS.contains(&current_secs())).then(|| option(current_secs()))}
            </select>
        </div>
    }
}
