//! Examples to try without a cluster: rings, logs, a configuration.

use leptos::prelude::*;
use ringside_cluster::settings::RingSettings;

use crate::session::ClusterSession;

#[derive(Clone, Copy)]
struct Example {
    /// The path below `samples/`. The file's name without its extension is the identifier in links.
    path: &'static str,
    /// The process whose ring it is. Other examples are named after their file.
    process: &'static str,
    /// The command above the output, as in a paste from a terminal. It shows the platform.
    prompt: &'static str,
}

/// The identifier of the cluster that is simulated while the user watches it. It has no file.
const DEMO: &str = "demo";

const EXAMPLES: [Example; 8] = [
    example("rollout.json"),
    example("three-healthy.json"),
    Example {
        prompt: "$ kubectl get --raw /api/v1/namespaces/loki/pods/loki-1:3100/proxy/ring\n",
        ..example("one-unhealthy.json")
    },
    example("single-replica.json"),
    Example { process: "ingester-zone-a-0", ..example("thirty-in-three-zones.json") },
    example("doctor/fast-join.log"),
    example("doctor/dead-join-list.log"),
    example("doctor/mistakes.yaml"),
];

/// An example's identifier, its title, and where its data comes from. Only links open the other examples.
const BUTTONS: [(&str, &str, &str); 3] = [
    ("rollout", "A rolling restart", "recorded from a running Loki: 3 pods restart, one after another"),
    ("one-unhealthy", "1 of 3 ingesters killed", "captured from a running Loki, a minute after the kill"),
    (
        "fast-join",
        "Log: failed to fast-join",
        "written by the simulator: 3 pods start at once, and DNS lists them late",
    ),
];

const fn example(path: &'static str) -> Example {
    Example { path, process: "loki-1", prompt: "" }
}

impl Example {
    fn key(self) -> &'static str {
        self.path.trim_start_matches("doctor/").split('.').next().unwrap_or_default()
    }
}

#[component]
pub(crate) fn ExampleButtons() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let button = move |(key, title, origin): (&'static str, &'static str, &'static str)| {
        let is_open = move || session.settings.read().sample == key;
        let open = move |_| {
            session.open_example(RingSettings { sample: key.to_owned(), ..RingSettings::default() });
        };
        view! {
            <button type="button" class="chip" id=format!("example-{key}") title=origin
                aria-pressed=move || is_open().to_string() on:click=open>{title}</button>
        }
    };
    view! { <div class="samples" role="group" aria-label="Examples">{BUTTONS.map(button)}</div> }
}

impl ClusterSession {
    /// Opens the example that `settings` name, with those settings. Returns false if the example doesn't
    /// exist or the user has their own data open.
    pub(crate) fn open_example(self, settings: RingSettings) -> bool {
        let key = &settings.sample;
        let example = EXAMPLES.into_iter().find(|example| example.key() == key);
        if example.is_none() && key != DEMO {
            self.input_error.set(Some(format!("This link is for an example that doesn’t exist: {key}.")));
            return false;
        }
        if self.has_user_input() {
            let message = "This link opens an example, and examples aren’t mixed with your own data. \
                           Press Start over, then open it again.";
            self.input_error.set(Some(message.to_owned()));
            return false;
        }
        wasm_bindgen_futures::spawn_local(async move {
            let loaded = match example {
                Some(example) => self.load_example(example).await,
                None => self.watch_demo().await,
            };
            match loaded {
                Ok(()) => self.settings.set(settings),
                Err(message) => self.input_error.set(Some(message)),
            }
        });
        true
    }

    async fn load_example(self, example: Example) -> Result<(), String> {
        let url = format!("samples/{}", example.path);
        let response = gloo_net::http::Request::get(&url).send().await.ok();
        let text = async { response.filter(|response| response.ok())?.text().await.ok() };
        let text = text
            .await
            .ok_or_else(|| format!("Could not load the example from {url}. Are you still online?"))?;
        let name = example.path.strip_prefix("doctor/").unwrap_or(example.process);
        self.add_named_text(name, &[example.prompt, &text].concat(), true);
        Ok(())
    }
}
