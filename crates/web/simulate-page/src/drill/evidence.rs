//! The evidence in a drill. Recent log lines and the pod list are always visible; a pod's `/ring` response,
//! port check and log appear when the user selects the pod.

use leptos::prelude::*;
use ringside_drill::Drill;
use ringside_drill::evidence::{LogGroup, PodRow, PortCheck, RingRow, format_pods};
use ringside_engine::base::time::DurationStyle;

use super::session::DrillSession;

pub(super) fn render_evidence(session: DrillSession, drill: &Drill) -> AnyView {
    let inspected_pod = RwSignal::new(None::<u32>);
    let pod_button = move |PodRow { index, name, .. }| {
        let is_selected = move || inspected_pod.get() == Some(index);
        let toggle = move |_| inspected_pod.set((!is_selected()).then_some(index));
        view! {
            <button type="button" class="chip" aria-pressed=move || is_selected().to_string() on:click=toggle>{name}</button>
        }
    };
    view! {
        <section class="drill-seen" aria-label="What you can see">
            <h2>"Warnings and errors of the last 5 minutes"</h2>
            {render_log_groups(drill.recent_errors())}
            <h2><code>"kubectl get pods"</code></h2>
            {render_pod_table(drill.pods())}
            <h2 id="drill-closer">"Look closer: the ring, the connections and the log of a pod"</h2>
            <div class="chips" role="group" aria-labelledby="drill-closer">
                {drill.pods().into_iter().map(pod_button).collect_view()}
            </div>
            {move || inspected_pod.get().and_then(|pod| session.with_drill(|drill| render_pod_details(drill, pod)))}
        </section>
    }
    .into_any()
}

fn render_log_groups(groups: Vec<LogGroup>) -> AnyView {
    if groups.is_empty() {
        return view! { <p class="soft">"None"</p> }.into_any();
    }
    let render_group = |group: LogGroup| {
        let (time, level) = (group.time_of_day(), group.level.name());
        let repeat_note = (group.times > 1).then(|| format!(" · logged {} times", group.times));
        view! {
            <li>
                <p class="soft">
                    <time>{time}</time>" "{level}" · "{format_pods(&group.pods, "and")}{repeat_note}
                </p>
                <p><bdi>{group.text}</bdi></p>
            </li>
        }
    };
    view! { <ol class="drill-log">{groups.into_iter().map(render_group).collect_view()}</ol> }.into_any()
}

fn render_pod_table(pods: Vec<PodRow>) -> impl IntoView {
    let render_row = |pod: PodRow| {
        let restarts = match pod.restarted {
            Some(elapsed) => format!("{} ({} ago)", pod.restarts, DurationStyle::Kubernetes.format(elapsed)),
            None => pod.restarts.to_string(),
        };
        let ready = if pod.is_ready { "1/1" } else { "0/1" };
        view! {
            <tr>
                <th scope="row">{pod.name}</th><td>{ready}</td><td>{pod.status}</td><td>{restarts}</td>
                <td>{DurationStyle::Kubernetes.format(pod.age)}</td>
            </tr>
        }
    };
    view! {
        <div class="drill-table"><table id="drill-pods">
            <thead><tr><th>"NAME"</th><th>"READY"</th><th>"STATUS"</th><th>"RESTARTS"</th><th>"AGE"</th></tr></thead>
            <tbody>{pods.into_iter().map(render_row).collect_view()}</tbody>
        </table></div>
    }
}

fn render_pod_details(drill: &mut Drill, pod: u32) -> AnyView {
    let ring = match drill.ring_rows(pod) {
        Ok(entries) => render_ring_table(entries).into_any(),
        Err(reason) => view! { <p class="bad">{reason}</p> }.into_any(),
    };
    view! {
        <div class="drill-closer" aria-live="polite">
            <h3><code>"/ring"</code></h3>
            {ring}
            {drill.check_ports(pod).map(|PortCheck { open, refused, silent }| view! {
                <h3><code>"nc -z POD 7946"</code></h3>
                <p id="drill-reach">
                    {[("open", open), ("refused", refused), ("timed out", silent)].map(|(result, pods)| {
                        (!pods.is_empty()).then(|| view! { {format_pods(&pods, "and")}": "{result}<br /> })
                    })}
                </p>
            })}
            <h3>"Log"</h3>
            {render_log_groups(drill.log_tail(pod))}
        </div>
    }
    .into_any()
}

fn render_ring_table(entries: Vec<RingRow>) -> impl IntoView {
    let render_row = |entry: RingRow| {
        let (last_heartbeat, is_unhealthy) = (entry.format_last_heartbeat(), entry.is_unhealthy());
        view! {
            <tr>
                <th scope="row"><bdi>{entry.id}</bdi></th><td class:bad=is_unhealthy>{entry.state}</td>
                <td>{last_heartbeat}</td>
            </tr>
        }
    };
    view! {
        <div class="drill-table"><table id="drill-ring">
            <thead><tr><th>"Instance"</th><th>"State"</th><th>"Last heartbeat"</th></tr></thead>
            <tbody>{entries.into_iter().map(render_row).collect_view()}</tbody>
        </table></div>
    }
}
