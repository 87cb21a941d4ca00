//! The public paths and names of earlier releases. A module takes its old names from the `in_…` module below.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
mod macros;
mod methods;

// `renamed_types!` looks for modules here.
use crate::{base, dskit, loki, sim};

pub(crate) mod in_base_encoding {
    pub use crate::base::encoding::to_plain_utf8 as text;

    renamed_types! { Wide = base::encoding::Utf16Decoder; }
}

pub(crate) mod in_base_json {
    pub use crate::base::json::{parse as read, top_level_keys as keys};
}

pub(crate) mod in_base_markdown {
    pub use crate::base::markdown::{code_block as block, escape as words, inline_code as code};
}

pub(crate) mod in_base_query {
    pub use crate::base::query::{decode as read, encode as write};
}

pub(crate) mod in_base_text {
    pub use crate::base::text::{
        capitalize as capital, ellipsize as cut, fill_template as fill, format_bytes as bytes,
        format_count as count, format_fixed_percent as share, format_hex as hex, format_list as list,
        format_percent as percent, format_short_list as short_list, format_short_percent as short_percent,
        format_signed_percent as signed_percent, is_or_are as are, join_sentences as sentences,
        plural_without_separators as plain_plural, spell_number as number, split_name_tail as name_and_tail,
    };
}

pub(crate) mod in_base_time {
    pub use crate::base::time::format_age as age_text;
}

pub(crate) mod in_dskit_kv {
    pub use crate::dskit::kv::{
        CasAttempt as Attempt, CasDecision as Answer, DescView as View, count_tombstones as tombstones,
    };

    renamed_types! {
        Clock = dskit::kv::ProcessClock;
        Contested = dskit::kv::ContestedTokens;
        Digest = dskit::kv::MessageDigest;
        Edit = dskit::kv::RingEdit;
        Store = dskit::kv::KvStore;
        Transition = dskit::kv::StateTransition;
        Updates = dskit::kv::MessageRegistry;
        Value = dskit::kv::StoredRing;
    }
}

pub(crate) mod in_dskit_lifecycle {
    pub use crate::dskit::lifecycle::{CasKind as Cas, LifecyclerTimer as Timer, StartMode as Starter};

    renamed_types! {
        Context<'a> = dskit::lifecycle::LifecyclerContext;
        Identity = dskit::lifecycle::InstanceIdentity;
        Past = dskit::lifecycle::ResumeState;
    }
}

pub(crate) mod in_dskit_memberlist {
    pub use crate::dskit::memberlist::{
        MemberState as State, MemberUpdate as Rumour, MemberlistTimer as Timer, NodeEvent as Note,
        NodeName as Name, NodeOutput as Output, ProbeMessage as Head,
    };

    renamed_types! {
        Meta = dskit::memberlist::NodeMeta;
        Sent<M> = dskit::memberlist::BroadcastBatch;
    }
}

pub(crate) mod in_dskit_ring {
    pub use crate::dskit::ring::{
        BatchOutcome as Decision, DisplayedState as ShownState, InstanceResponse as Answer,
        SkipReason as Skip,
    };

    renamed_types! {
        Applied = dskit::ring::MergeResult;
        Step = dskit::ring::WalkStep;
        Tombstones = dskit::ring::TombstoneCounts;
        Walk = dskit::ring::WalkTrace;
    }
}

pub(crate) mod in_dskit_settings {
    pub use crate::dskit::settings::{
        KVSTORE_KEYS as KVSTORE, OTHER_SETTINGS as OTHERS, RingSchema as RingForm, ValueKind as Kind,
        default_bool as is_on, default_count as count, default_duration as span,
    };

    renamed_types! {
        RingPlace = dskit::settings::RingSection;
        Section = dskit::settings::ConfigSection;
        Switch = dskit::settings::RingToggle;
    }
}

pub(crate) mod in_loki_odds {
    pub use crate::loki::odds::{
        failed_fraction_with_replicas as streams_refused_of, failed_push_fraction as streams_refused,
    };
}

pub(crate) mod in_loki_partitions {
    pub use crate::loki::partitions::{
        OwnerSkipReason as NotAsked, QUERY_INGESTERS_WITHIN as QUERIED_WITHIN,
        extract_partition_id as partition_of, owner_instance_id as instance_of, partition_readers as readers,
        unreadable_partitions as unread,
    };

    renamed_types! {
        Ingesters<'r> = loki::partitions::IngesterRingAt;
        Reader = loki::partitions::PartitionReader;
    }
}

pub(crate) mod in_loki_service {
    pub use crate::loki::service::{
        Availability as Service, describe_failures as failing, predict_push as push, predict_query as query,
    };

    renamed_types! { Outlook = loki::service::RequestPrediction; }
}

pub(crate) mod in_loki_tally {
    pub use crate::loki::tally::{
        KEY_SPACE_SIZE as ALL_KEYS, estimate_write_stats as estimated_writes, instance_stats as shares,
        write_stats as writes,
    };

    renamed_types! {
        Reads = loki::tally::ReadStats;
        Share = loki::tally::InstanceStats;
        Tally = loki::tally::RingStats;
        Writes = loki::tally::WriteStats;
    }
}

pub(crate) mod in_loki_trace {
    pub use crate::loki::trace::UnhealthyReason as Unhealthy;
}

pub(crate) mod in_sim {
    pub use crate::sim::{
        AdvanceResult as Advance, DialResult as Dial, ExitReason as Exit, GoDuration as Span,
        MAX_MEGABYTES as MOST_MEGABYTES, MAX_PODS as MOST_PODS, RingRole as Work, SETTLE_TIME as SETTLING,
        first_difference_time as first_difference, http_get as page, member_state_label as state_name,
    };

    renamed_types! {
        Arrival = sim::PacketArrival;
        Central = sim::CentralStore;
        CentralOptions = sim::CentralStoreOptions;
        Checker = sim::InvariantChecker;
        Entry = sim::JournalEntry;
        Group = sim::PodGroup;
        Heartbeat = sim::TracedHeartbeat;
        News = sim::HeartbeatDelivery;
        Planned<E> = sim::DueEvent;
        PushIn = sim::IngesterPush;
        Requests = sim::RequestState;
        Running = sim::ModuleInstance;
        Sent = sim::TrafficTotals;
        StreamBack = sim::StreamReply;
        StreamIn = sim::StreamRequest;
        Tally = sim::RequestTotals;
        Writers = sim::WriterPool;
    }
}

pub(crate) mod in_sim_experiment {
    renamed_types! {
        Checked = sim::experiment::ExpectationResult;
        Report = sim::experiment::ScenarioReport;
    }
}

pub(crate) mod in_sim_experiment_convergence {
    pub use crate::sim::experiment::convergence::ConvergenceMetric as Metric;

    renamed_types! {
        Comparison = sim::experiment::convergence::KsComparison;
        Reference = sim::experiment::convergence::ReferenceData;
        Summary = sim::experiment::convergence::Percentiles;
    }
}

pub(crate) mod in_sim_experiment_swarm {
    pub use crate::sim::experiment::swarm::{
        generate_scenario as scenario, run_scenario as examine, run_seed as run,
    };

    renamed_types! { Outcome = sim::experiment::swarm::SwarmOutcome; }
}
