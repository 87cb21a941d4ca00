//! Shows which copies of the ring differ from the newest, and how.

use leptos::prelude::*;
use ringside_cluster::compare::{Disagreement, disagreements};
use ringside_cluster::watch::{Source, frames_at};
use ringside_engine::base::text;

use super::beliefs::Beliefs;
use crate::session::ClusterSession;
use crate::verdict::diagnosis::DiagnosisMemo;
use crate::widgets::fold::Fold;

const MAX_ROWS: usize = 50;

/// The list of differences between the pods' copies of the ring. Renders nothing if there is only one copy.
#[component]
pub(crate) fn Disagreements() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_wrong_clock = expect_context::<DiagnosisMemo>().select(|result| result.has_wrong_clock);
    let differences = Memo::new(move |_| {
        // Hide the list if a pod has a wrong clock: that pod disagrees with all others, and a finding already
        // reports it.
        if has_wrong_clock.get() != Some(false) {
            return None;
        }
        let (_, end) = session.recorded_range()?;
        let at = session.cursor.get().unwrap_or(end);
        session.with_ring_copies(|sources| {
            // The last response of a pod that isn't responding is stale, so it doesn't count.
            let is_unresponsive = |source: &Source| source.history.failure_at(at).is_some();
            let frames = frames_at(sources, at).into_iter().zip(sources);
            let frames: Vec<_> =
                frames.map(|(frame, source)| if is_unresponsive(source) { None } else { frame }).collect();
            if frames.iter().flatten().count() < 2 {
                return None;
            }
            let all_disagreements = disagreements(&frames);
            let to_row = |disagreement: &Disagreement| {
                let names: Vec<_> = disagreement.sources.iter().map(|index| &*sources[*index].name).collect();
                (disagreement.id.to_string(), names.join(", "), disagreement.difference.to_string())
            };
            Some((
                all_disagreements.len(),
                all_disagreements.iter().take(MAX_ROWS).map(to_row).collect::<Vec<_>>(),
            ))
        })?
    });
    let title =
        move || match differences.with(|differences| differences.as_ref().map_or(0, |(count, _)| *count)) {
            0 => "All copies of the ring agree".to_owned(),
            count => format!("Copies of the ring: {}", text::plural(count as u64, "difference")),
        };
    view! {
        <Show when=move || differences.with(Option::is_some)>
            <Fold id="disagreements" title=Signal::derive(title)>
                {move || differences.get().filter(|(count, _)| *count > 0).map(|(count, rows)| view! {
                    <p>"Compared with the newest copy:"</p>
                    <ul class="copies">
                        {rows.into_iter().map(|(id, pods, description)| view! {
                            <li data-testid="disagreement">
                                <strong><bdi>{pods}</bdi></strong>" on "<strong><bdi>{id}</bdi></strong>": "{description}
                            </li>
                        }).collect_view()}
                    </ul>
                    {(count > MAX_ROWS).then(|| view! { <p class="note">{format!("and {} more", count - MAX_ROWS)}</p> })}
                    <p class="note">"Gossip takes a few seconds. If a difference lasts longer, a pod doesn’t hear \
                                     the others: compare their /memberlist pages."</p>
                })}
                <Beliefs />
            </Fold>
        </Show>
    }
}
