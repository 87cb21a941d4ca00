//! Finds the question that explains a row of the table.

use ringside_simulator::setup::shape::switch_name;

use super::model::{Comparison, Metric};
use crate::WhatIfQuery;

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
    let mut query = WhatIfQuery::new(name).ok()?;
    for parameter in query.question.knobs {
        let value = match parameter.name {
            "ingesters" => ingesters.to_string(),
            "added" => after.ingesters.checked_sub(now.ingesters)?.to_string(),
            "lost" => spare.to_string(),
            "zones" => after.aware_zones().to_string(),
            "replication_factor" => after.replication_factor.to_string(),
            "heartbeat_timeout" => after.heartbeat_timeout_secs.to_string(),
            "how" => after.strategy.name().into(),
            "volumes" => switch_name(after.has_volumes).into(),
            "flush_on_shutdown" => switch_name(after.flushes_on_shutdown).into(),
            "storage" if now.storage != after.storage => after.storage.name().into(),
            "unready_pods" => switch_name(after.lists_unready_pods).into(),
            other => asked.setting(other).map_or(parameter.default, |(_, value)| value).into(),
        };
        query.set(parameter.name, &value).ok()?;
    }
    query.sources = asked.sources.clone();
    let [_, model] = comparison.models();
    if model.grace_secs != model.mode.default_grace_secs() {
        query.sources.grace_secs = Some(model.grace_secs);
    }
    for (parameter, value) in query.clone().settings() {
        if value != asked.text_value(parameter.name) {
            query.sources.settle(parameter.name);
        }
    }
    Some(query)
}
