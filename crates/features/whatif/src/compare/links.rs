//! Finds the question that explains a row of the table.

use ringside_cluster::facts::{ClusterFacts, Named};
use ringside_simulator::setup::trial::WAS;

use super::COMPARE;
use super::model::{Comparison, Metric};
use crate::WhatIfQuery;
use crate::cluster::carry::{WORKLOAD_SETTINGS, decode, encode, number, value};

/// `None` unless some question has this row's number for the second cluster.
pub(super) fn question_behind(
    metric: Metric,
    comparison: &Comparison,
    asked: &WhatIfQuery,
) -> Option<WhatIfQuery> {
    let [now, after] = comparison.shapes;
    let spare = after.spare()?;
    let only_grows = now.zones == after.zones && now.replication_factor == after.replication_factor;
    let (name, ingesters) = match metric {
        Metric::SpareIngesters if spare > 0 => ("lose-ingesters", after.ingesters),
        Metric::SpareZones if !after.is_zone_aware => return None,
        Metric::SpareZones if spare == 1 => ("lose-a-zone", after.ingesters),
        Metric::SpareIngesters | Metric::SpareZones | Metric::FailedPushes | Metric::FailedQueries => {
            ("replication-factor", after.ingesters)
        }
        Metric::RestartFailures | Metric::RestartTime | Metric::LostLines | Metric::HiddenLines => {
            ("restart", after.ingesters)
        }
        Metric::HeartbeatTimeout => ("heartbeats", after.ingesters),
        Metric::Load | Metric::MovedStreams if only_grows => ("add-ingesters", now.ingesters),
        Metric::Load | Metric::MovedStreams | Metric::StoredLines | Metric::UnreadyPods => return None,
    };
    let [_, end] = comparison.ends();
    let mut settings = vec![
        ("ingesters", ingesters.to_string()),
        ("zones", after.aware_zones().to_string()),
        ("replication_factor", after.replication_factor.to_string()),
        ("heartbeat_timeout", after.heartbeat_timeout_secs.to_string()),
        ("how", after.strategy.update().name().into()),
        ("volumes", after.has_volumes().name().into()),
        ("flush_on_shutdown", after.flushes_on_shutdown.name().into()),
        ("unready_pods", after.lists_unready_pods.name().into()),
    ];
    settings.extend((now.moves_chunks_for(after)).then(|| ("storage", after.storage().name().into())));
    settings.extend(end.given_grace_secs.map(|secs| ("grace_period", secs.to_string())));
    match name {
        "add-ingesters" => settings.push(("added", after.ingesters.checked_sub(now.ingesters)?.to_string())),
        "lose-ingesters" => settings.push(("lost", spare.to_string())),
        _ => {}
    }

    let mut query = WhatIfQuery::new(name).ok()?.with(&Vec::from_iter(asked.all_settings()));
    for (name, value) in settings {
        query.set(name, &value).ok()?;
        if value != asked.text_value(name) {
            query.settle(name);
        }
    }
    Some(query.into_trial_of(asked))
}

/// The query string with which Compare starts from a question's cluster.
pub fn comparison_query(query: &WhatIfQuery) -> String {
    let mut settings = decode(&query.to_query_string());
    let grown = number(&settings, "ingesters").zip(number(&settings, "added"));
    if value(&settings, "zone_awareness") == "off" || number(&settings, "zones").is_none_or(|zones| zones < 2)
    {
        settings.insert("zones".into(), "0".into());
    }
    settings.retain(|name, value| match &**name {
        "streams_per_push" | "down_minutes" | "not_active" => true,
        "zone_awareness" => false,
        name if name.starts_with(WAS) => true,
        name if !ClusterFacts::is_setting(name) && !WORKLOAD_SETTINGS.contains(&name) => false,
        name if name != "platform" && COMPARE.knobs.iter().any(|parameter| parameter.name == name) => {
            value != "default"
        }
        name => !ClusterFacts::is_implied(name, value),
    });
    settings.extend(grown.map(|(count, added)| ("after_ingesters".into(), (count + added).to_string())));
    encode(&settings)
}
