//! The two short ways to get at a cluster in Kubernetes. The manual has the others.

use leptos::prelude::*;

use crate::widgets::prose::CommandBlock;

pub(crate) const SERVE_COMMAND: &str = "ringside serve -n loki";

#[component]
pub(crate) fn FromKubernetes() -> impl IntoView {
    let command = |command: &str| {
        let guesses = vec![("NAMESPACE", "loki".to_owned()), ("GATEWAY", "loki-gateway".to_owned())];
        view! { <CommandBlock command=command.to_owned() guesses /> }
    };
    view! {
        <section class="part" id="from-gateway">
            <h2>"With the Helm chart, get the ring from its gateway"</h2>
            {command("kubectl -n NAMESPACE port-forward svc/GATEWAY 3100:80")}
            <p>"In a second terminal, run this, and paste its output on this page:"</p>
            {command("curl -sS -H 'Accept: application/json' http://localhost:3100/ring")}
            <p class="soft">
                "Stop forwarding afterwards. Any website that you have open can reach that port, and the gateway also \
                 proxies "<code>"/flush"</code>" and "<code>"/ingester/"</code>"."
            </p>
        </section>
        <section class="part" id="every-pod">
            <h2>"Or watch every pod live"</h2>
            {command("ringside serve -n NAMESPACE")}
            <p class="soft">
                "It uses your kubeconfig, and only reads. "
                <a href="manual/install.html">"Install it"</a>" · "
                <a href="manual/connecting.html">"Other ways to connect"</a>
            </p>
        </section>
    }
}
