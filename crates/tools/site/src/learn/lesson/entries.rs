//! Renders an `entries` block: the table on `/ring` of a simulated cluster.

use maud::{Markup, html};
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::DisplayedState;

use super::scene::LessonScene;

pub(super) fn render(lines: &[String]) -> Result<Markup, String> {
    let scene = LessonScene::from_lines(lines)?;
    let listings = scene.figure().ring_listings();
    let mut processes = scene.figure().simulation().pods.iter().filter_map(|pod| pod.process.as_ref());
    let ring =
        processes.find_map(|process| process.ring_desc(RingKind::Ingester)).ok_or("no pod has a ring")?;
    Ok(html! {
        div class="entries-box" { table class="entries" {
            caption { "On " code { "/ring" } }
            thead { tr { @for name in ["Instance", "Address", "State", "Heartbeat", "Tokens"] { th scope="col" { (name) } } } }
            tbody {
                @for entry in listings.iter().take(1).flat_map(|listing| &listing.entries) {
                    tr class=[(entry.state == DisplayedState::Unhealthy).then_some("bad")] {
                        td { (entry.id) }
                        td { @if let Some(instance) = ring.ingesters.get(&entry.id) { (instance.addr) } }
                        td { (entry.state.name()) } td { (entry.heartbeat_age_secs) " s ago" } td { (entry.token_count) }
                    }
                }
            }
        } }
    })
}
