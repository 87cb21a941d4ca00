//! Examples to try without a cluster: rings, logs, a configuration.

use leptos::prelude::*;
use ringside_cluster::settings::RingSettings;

use crate::session::ClusterSession;
use crate::widgets::menu;

#[derive(Clone, Copy)]
struct Example {
    /// The path below `samples/`. The file's name without its extension is the identifier in links.
    path: &'static str,
    /// The process whose ring it is. Other examples are named after their file.
    process: &'static str,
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

const EXAMPLES: [Example; 8] = [
    example(
        "rollout.json",
        "A rolling restart",
        "recorded from a running Loki: 3 pods restart, one after another",
    ),
    example(
        "three-healthy.json",
        "3 ingesters, as one pod sees them",
        "captured from a running Loki: 128 tokens each, replication factor 3",
    ),
    Example {
        prompt: "$ kubectl get --raw /api/v1/namespaces/loki/pods/loki-1:3100/proxy/ring\n",
        ..example(
            "one-unhealthy.json",
            "1 of 3 ingesters killed",
            "captured from a running Loki, a minute after the kill",
        )
    },
    example(
        "single-replica.json",
        "1 ingester alone",
        "captured from a running Loki with the replication factor still at 3",
    ),
    Example {
        process: "ingester-zone-a-0",
        has_zones: true,
        ..example(
            "thirty-in-three-zones.json",
            "30 ingesters in 3 zones",
            "made up: 1 of 30 ingesters is LEAVING",
        )
    },
    example(
        "doctor/fast-join.log",
        "Log: failed to fast-join",
        "written by the simulator: 3 pods start at once, and DNS lists them late",
    ),
    example(
        "doctor/dead-join-list.log",
        "Log: runs alone",
        "captured from a running Loki, shortened: nothing listens at the only address in join_members",
    ),
    example("doctor/mistakes.yaml", "Configuration with mistakes", "made up"),
];

const fn example(path: &'static str, title: &'static str, note: &'static str) -> Example {
    Example { path, process: "loki-1", title, note, has_zones: false, prompt: "" }
}

impl Example {
    fn key(self) -> &'static str {
        self.path.trim_start_matches("doctor/").split('.').next().unwrap_or_default()
    }
}

#[component]
pub(crate) fn ExampleButtons() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    view! {
        <div class="samples" role="group" aria-label="Examples">
            {EXAMPLES.map(|example| view! {
                <button type="button" class="chip" id=format!("example-{}", example.key()) title=example.note
                    aria-pressed=move || session.settings.with(|settings| settings.sample == example.key()).to_string()
                    on:click=move |_| _ = session.open_example(example.key(), None)>{example.title}</button>
            })}
            <button type="button" class="chip" id="example-demo"
                title="simulated on this page: 2 of 3 pods are killed while you watch, and come back"
                on:click=move |_| {
                    menu::close_source_menu();
                    wasm_bindgen_futures::spawn_local(session.watch_demo());
                }>"A cluster that gets into trouble"</button>
        </div>
    }
}

impl ClusterSession {
    /// Opens an example, with `link_settings` if it came from a link. Returns false if the example doesn't
    /// exist or the user has their own data open.
    pub(crate) fn open_example(self, key: &str, link_settings: Option<RingSettings>) -> bool {
        let Some(example) = EXAMPLES.into_iter().find(|example| example.key() == key) else {
            self.input_error.set(Some(format!("This link is for an example that doesn’t exist: {key}.")));
            return false;
        };
        if self.has_user_input() {
            let message = "This link opens an example, and examples aren’t mixed with your own data. \
                           Press Start over, then open it again.";
            self.input_error.set(Some(message.to_owned()));
            return false;
        }
        let url = format!("samples/{}", example.path);
        wasm_bindgen_futures::spawn_local(async move {
            let response = gloo_net::http::Request::get(&url).send().await.ok();
            let text = async { response.filter(|response| response.ok())?.text().await.ok() };
            let Some(text) = text.await else {
                let message = format!("Could not load the example from {url}. Are you still online?");
                return self.input_error.set(Some(message));
            };
            let name = example.path.strip_prefix("doctor/").unwrap_or(example.process);
            self.add_named_text(name, &[example.prompt, &text].concat(), true);
            self.settings.update(|settings| match link_settings {
                Some(link_settings) => *settings = link_settings,
                None => {
                    example.key().clone_into(&mut settings.sample);
                    settings.zone_awareness = example.has_zones;
                }
            });
        });
        true
    }
}
