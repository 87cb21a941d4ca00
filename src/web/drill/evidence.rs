//! What can be seen: log lines and pods at once, a pod's ring page and log when asked for.

use leptos::prelude::*;

use super::session::DrillSession;
use crate::base::text::short_list;
use crate::drill::evidence::{Entry, Line, PodRow, Reach, short_age};

#[component]
pub(super) fn Evidence() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let errors =
        Memo::new(move |_| session.shown.with(|shown| shown.as_ref().map(|shown| shown.errors.clone())));
    let pods = Memo::new(move |_| session.shown.with(|shown| shown.as_ref().map(|shown| shown.pods.clone())));
    view! {
        <section class="drill-seen" aria-label="What you can see">
            <h2>"Warnings and errors of the last 5 minutes"</h2>
            {move || errors.get().map(lines)}
            <h2><code>"kubectl get pods"</code></h2>
            {move || pods.get().map(table)}
            <Closer />
        </section>
    }
}

fn lines(lines: Vec<Line>) -> AnyView {
    if lines.is_empty() {
        return view! { <p class="soft">"None"</p> }.into_any();
    }
    let line = |line: Line| {
        let (time, level) = (line.time(), line.level.name());
        let times = (line.times > 1).then(|| format!(" \u{b7} the last of {}", line.times));
        view! {
            <li>
                <p class="soft"><time>{time}</time>" "{level}" \u{b7} "<bdi>{short_list(&line.pods, 3)}</bdi>{times}</p>
                <p><bdi>{line.text}</bdi></p>
            </li>
        }
    };
    view! { <ol class="drill-log">{lines.into_iter().map(line).collect_view()}</ol> }.into_any()
}

fn table(pods: Vec<PodRow>) -> impl IntoView {
    let row = |pod: PodRow| {
        let restarts = match pod.restarted {
            Some(ago) => format!("{} ({} ago)", pod.restarts, short_age(ago)),
            None => pod.restarts.to_string(),
        };
        let ready = if pod.is_ready { "1/1" } else { "0/1" };
        view! { <tr><th scope="row">{pod.name}</th><td>{ready}</td><td>{pod.status}</td><td>{restarts}</td><td>{short_age(pod.age)}</td></tr> }
    };
    view! {
        <div class="drill-table"><table id="drill-pods">
            <thead><tr><th>"NAME"</th><th>"READY"</th><th>"STATUS"</th><th>"RESTARTS"</th><th>"AGE"</th></tr></thead>
            <tbody>{pods.into_iter().map(row).collect_view()}</tbody>
        </table></div>
    }
}

/// The ring page and the log of one pod.
#[component]
fn Closer() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let names = Memo::new(move |_| {
        let name = |pod: &PodRow| (pod.index, pod.name.clone());
        let all = session
            .shown
            .with(|shown| shown.as_ref().map(|shown| Vec::from_iter(shown.pods.iter().map(name))));
        all.unwrap_or_default()
    });
    let choice = move |(pod, name): (u32, String)| {
        let is_it = move || session.looked_at.get() == Some(pod);
        let look = move |_| session.looked_at.set((!is_it()).then_some(pod));
        view! { <button type="button" class="chip" aria-pressed=move || is_it().to_string() on:click=look>{name}</button> }
    };
    view! {
        <h2 id="drill-closer">"Look closer: ring page, connections and log of a pod"</h2>
        <div class="chips" role="group" aria-labelledby="drill-closer">{move || names.get().into_iter().map(choice).collect_view()}</div>
        {move || session.looked_at.get().and_then(|pod| session.look(pod)).map(|(ring, reach, log)| view! {
            <div class="drill-closer" aria-live="polite">
                <h3><code>"/ring"</code></h3>
                {match ring {
                    Ok(entries) => ring_page(entries).into_any(),
                    Err(why) => view! { <p class="bad">{why}</p> }.into_any(),
                }}
                {reach.map(|Reach { open, refused, silent }| view! {
                    <h3><code>"nc -z POD 7946"</code></h3>
                    <p id="drill-reach">
                        {[("open", open), ("refused", refused), ("timed out", silent)].map(|(result, pods)| {
                            (!pods.is_empty()).then(|| view! { <bdi>{short_list(&pods, 6)}</bdi>": "{result}<br /> })
                        })}
                    </p>
                })}
                <h3>"Log"</h3>
                {lines(log)}
            </div>
        })}
    }
}

fn ring_page(entries: Vec<Entry>) -> impl IntoView {
    let row = |entry: Entry| {
        let (heard, is_unhealthy) = (entry.heard(), entry.state == "UNHEALTHY");
        view! { <tr><th scope="row"><bdi>{entry.id}</bdi></th><td class:bad=is_unhealthy>{entry.state}</td><td>{heard}</td></tr> }
    };
    view! {
        <div class="drill-table"><table id="drill-ring">
            <thead><tr><th>"Instance"</th><th>"State"</th><th>"Last heartbeat"</th></tr></thead>
            <tbody>{entries.into_iter().map(row).collect_view()}</tbody>
        </table></div>
    }
}
