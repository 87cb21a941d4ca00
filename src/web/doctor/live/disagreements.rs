//! Shows which copies of the ring differ from the newest, and how.

use leptos::prelude::*;

use super::beliefs::Beliefs;
use crate::base::text;
use crate::cluster::compare::{Disagreement, disagreements};
use crate::cluster::watch::{Source, frames_at};
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::verdict::diagnosis::Judgement;
use crate::web::doctor::widgets::folds::Fold;

const MOST_SHOWN: usize = 50;

/// Nothing if there is only one copy.
#[component]
pub(crate) fn Disagreements() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_wrong_clock = expect_context::<Judgement>().part(|judged| judged.has_wrong_clock);
    let found = Memo::new(move |_| {
        // A pod with a wrong clock disagrees with all others, which a finding already says.
        if has_wrong_clock.get() != Some(false) {
            return None;
        }
        let (_, end) = session.extent()?;
        let at = session.cursor.get().unwrap_or(end);
        session.copies(|sources| {
            if sources.iter().filter(|source| source.history.latest().is_some()).count() < 2 {
                return None;
            }
            // The last page of a pod that isn't responding is old, so it doesn't count.
            let is_silent = |source: &Source| source.history.silence_at(at).is_some();
            let frames = frames_at(sources, at).into_iter().zip(sources);
            let frames = frames.map(|(frame, source)| frame.filter(|_| !is_silent(source)));
            let all = disagreements(&Vec::from_iter(frames));
            let sentence = |one: &Disagreement| {
                let names = Vec::from_iter(one.sources.iter().map(|place| &*sources[*place].name));
                (one.id.to_string(), names.join(", "), one.difference.to_string())
            };
            Some((all.len(), all.iter().take(MOST_SHOWN).map(sentence).collect::<Vec<_>>()))
        })?
    });
    let title = move || match found.with(|found| found.as_ref().map_or(0, |(count, _)| *count)) {
        0 => "All copies of the ring agree".to_owned(),
        count => format!("Copies of the ring: {}", text::plural(count as u64, "difference")),
    };
    view! {
        <Show when=move || found.with(Option::is_some)>
            <Fold id="disagreements" title=Signal::derive(title)>
                {move || found.get().filter(|(count, _)| *count > 0).map(|(count, shown)| view! {
                    <p>"Compared with the newest copy:"</p>
                    <ul class="copies">
                        {shown.into_iter().map(|(id, who, what)| view! {
                            <li data-testid="disagreement"><strong><bdi>{who}</bdi></strong>" on "<strong><bdi>{id}</bdi></strong>": "{what}</li>
                        }).collect_view()}
                    </ul>
                    {(count > MOST_SHOWN).then(|| view! { <p class="note">{format!("and {} more", count - MOST_SHOWN)}</p> })}
                    <p class="note">"Gossip takes a few seconds. If a difference lasts longer, a pod doesn\u{2019}t hear \
                                     the others: compare their /memberlist pages."</p>
                })}
                <Beliefs />
            </Fold>
        </Show>
    }
}
