//! The partition ring of a Kafka-based Loki: which ingesters read each partition, and where the traced stream
//! goes.

use leptos::prelude::*;
use ringside_cluster::settings::RingSettings;
use ringside_cluster::watch::Source;
use ringside_draw::geometry::Size;
use ringside_draw::real::partitions::PartitionsView;
use ringside_draw::scene::Scene;
use ringside_draw::svg;
use ringside_draw::svg::SvgColours;
use ringside_engine::dskit::ring::{PartitionRing, Ring, RingConfig};
use ringside_engine::loki::partitions::trace_partition;
use ringside_engine::loki::{Labels, with_service_name};

use crate::session::ClusterSession;
use crate::widgets::fold::Fold;

const DIAGRAM_SIZE: Size = Size { width: 560.0, height: 520.0 };

/// A section with the partitions as a diagram and as text. Renders nothing without Kafka.
#[component]
pub(crate) fn Partitions() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let view = Memo::new(move |_| {
        let settings = session.settings.get();
        session.with_sources(|sources| build_view(sources, &settings))
    });
    let has_partitions = Memo::new(move |_| view.with(Option::is_some));
    let diagram_svg = move || {
        let mut scene = Scene::default();
        let title = view.with(|view| {
            let view = view.as_ref()?;
            view.paint(DIAGRAM_SIZE, &mut scene);
            Some(view.summary())
        });
        svg::render_svg(&scene, DIAGRAM_SIZE, &title.unwrap_or_default(), SvgColours::OfPage)
    };
    let descriptions =
        move || view.with(|view| view.as_ref().map(PartitionsView::descriptions)).unwrap_or_default();
    view! {
        <Show when=move || has_partitions.get()>
            <Fold id="partitions" title="Partitions, and who reads them" open=true>
                <figure class="partitions" inner_html=diagram_svg></figure>
                <details>
                    <summary>"Every partition and its owners"</summary>
                    <ul id="partition-facts">
                        {move || descriptions().into_iter().map(|description| view! { <li>{description}</li> }).collect_view()}
                    </ul>
                </details>
            </Fold>
        </Show>
    }
}

/// Builds the view from the first source that has a partition ring, and from the latest ingester ring of any
/// source.
fn build_view(sources: &[&Source], settings: &RingSettings) -> Option<PartitionsView> {
    let partitions = sources.iter().find_map(|source| source.partitions.as_deref())?;
    let ingester_sources = sources.iter().filter(|source| !source.has_other_ring());
    let latest_frame =
        ingester_sources.filter_map(|source| source.history.latest_frame()).max_by_key(|frame| frame.at);
    let heartbeat_timeout = settings.to_config().0.heartbeat_timeout;
    let ring = latest_frame.map(|frame| {
        let config = RingConfig { heartbeat_timeout, ..RingConfig::default() };
        (Ring::new(&frame.to_page().desc, config), frame.now())
    });
    let mut view = PartitionsView::new(partitions, ring.as_ref().map(|(ring, now)| (ring, *now)));
    if let Some(labels) = Labels::parse(&settings.labels).ok().filter(|_| settings.has_custom_stream()) {
        let pushed_labels = if settings.service_name { with_service_name(&labels) } else { labels.clone() };
        let partition_ring = PartitionRing::new(partitions.iter().cloned());
        if let Ok(partition) =
            trace_partition(&partition_ring, None, &settings.tenant, &pushed_labels, 0).partition
        {
            view.set_traced_stream(&labels.to_string(), partition);
        }
    }
    Some(view)
}
