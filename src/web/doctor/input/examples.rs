//! Examples to try without a cluster: rings, logs, a configuration.

use leptos::prelude::*;

use crate::cluster::settings::RingSettings;
use crate::web::browser;
use crate::web::doctor::session::ClusterSession;

#[derive(Clone, Copy)]
struct Example {
    /// The identifier in links.
    key: &'static str,
    /// The path below `samples/`.
    file: &'static str,
    /// The name of the input once it is open: the process's name, or the file's.
    name: &'static str,
    title: &'static str,
    /// The button's tooltip, which says where the data comes from.
    note: &'static str,
    /// Whether the ring uses zone awareness.
    has_zones: bool,
    /// The command above the output, as in a paste from a terminal. It shows the platform.
    prompt: &'static str,
}

/// The example that opens for a `#/ring` link without settings.
pub(crate) const DEFAULT_EXAMPLE: &str = "three-healthy";

const EXAMPLES: [Example; 7] = [
    ring_example(
        DEFAULT_EXAMPLE,
        "three-healthy.json",
        "3 ingesters, as one pod sees them",
        "captured from a running Loki: 128 tokens each, replication factor 3",
    ),
    Example {
        prompt: "$ kubectl get --raw /api/v1/namespaces/loki/pods/loki-1:3100/proxy/ring\n",
        ..ring_example(
            "one-unhealthy",
            "one-unhealthy.json",
            "1 of 3 ingesters killed",
            "captured from a running Loki, a minute after the kill",
        )
    },
    ring_example(
        "single-replica",
        "single-replica.json",
        "1 ingester alone",
        "captured from a running Loki with the replication factor still at 3",
    ),
    Example {
        name: "ingester-zone-a-0",
        has_zones: true,
        ..ring_example(
            "thirty-in-three-zones",
            "thirty-in-three-zones.json",
            "30 ingesters in 3 zones",
            "made up: 1 of 30 ingesters is LEAVING",
        )
    },
    file_example(
        "fast-join",
        "doctor/fast-join.log",
        "Log: failed to fast-join",
        "written by the simulator: 3 pods start at once, and DNS lists them late",
    ),
    file_example(
        "dead-join-list",
        "doctor/dead-join-list.log",
        "Log: runs alone",
        "captured from a running Loki, shortened: nothing listens at the only address in join_members",
    ),
    file_example("mistakes", "doctor/mistakes.yaml", "Configuration with mistakes", "made up"),
];

const fn ring_example(
    key: &'static str,
    file: &'static str,
    title: &'static str,
    note: &'static str,
) -> Example {
    Example { key, file, name: "loki-1", title, note, has_zones: false, prompt: "" }
}

const fn file_example(
    key: &'static str,
    file: &'static str,
    title: &'static str,
    note: &'static str,
) -> Example {
    Example { key, file, name: file.split_at("doctor/".len()).1, title, note, has_zones: false, prompt: "" }
}

/// The examples on the empty page.
#[component]
pub(crate) fn ExampleSection() -> impl IntoView {
    view! { <section class="part" id="examples"><h2>"Or try an example"</h2><ExampleButtons /></section> }
}

/// The examples in a card, while one of them is open.
#[component]
pub(crate) fn ExampleMenu() -> impl IntoView {
    view! {
        <details class="chip-card menu" id="examples" name="given-card">
            <summary id="examples-more">"Examples"</summary>
            <div class="card"><ExampleButtons /></div>
        </details>
    }
}

#[component]
fn ExampleButtons() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // The card would cover the example's verdict.
    let close_menu = || browser::element("examples").map(|menu| menu.remove_attribute("open"));
    view! {
        <div class="samples" role="group" aria-label="Examples">
            <button type="button" class="chip" id="example-demo"
                title="simulated on this page: 2 of 3 pods are killed while you watch, and come back"
                on:click=move |_| {
                    close_menu();
                    session.watch_demo();
                }>"A cluster that gets into trouble"</button>
            {EXAMPLES.map(|example| view! {
                <button type="button" class="chip" id=format!("example-{}", example.key) title=example.note
                    aria-pressed=move || session.settings.with(|settings| settings.sample == example.key).to_string()
                    on:click=move |_| {
                        close_menu();
                        session.open_example(example.key, None);
                    }>{example.title}</button>
            })}
        </div>
    }
}

impl ClusterSession {
    /// Opens an example, with `link_settings` if it came from a link. Returns false if the example doesn't
    /// exist or the user has their own data open.
    pub(crate) fn open_example(self, key: &str, link_settings: Option<RingSettings>) -> bool {
        let Some(example) = EXAMPLES.into_iter().find(|example| example.key == key) else {
            self.input_error.set(Some(format!("This link is for an example that doesn’t exist: {key}.")));
            return false;
        };
        if self.has_user_input() {
            let message = "This link opens an example, and examples aren’t mixed with your own data. \
                           Press Start over, then open it again.";
            self.input_error.set(Some(message.to_owned()));
            return false;
        }
        let url = format!("samples/{}", example.file);
        wasm_bindgen_futures::spawn_local(async move {
            let response =
                gloo_net::http::Request::get(&url).send().await.ok().filter(|response| response.ok());
            let text = match response {
                Some(response) => response.text().await.ok(),
                None => None,
            };
            let Some(text) = text else {
                let message = format!("Could not load the example from {url}. Are you still online?");
                return self.input_error.set(Some(message));
            };
            self.add_example(example.name, &[example.prompt, &text].concat());
            self.settings.update(|settings| match link_settings {
                Some(link_settings) => *settings = link_settings,
                None => {
                    example.key.clone_into(&mut settings.sample);
                    settings.zone_awareness = example.has_zones;
                }
            });
        });
        true
    }
}
