//! The public paths and names of earlier releases. A module takes its old names from the `in_…` module below.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../../engine/src/compat/macros.rs"]
mod macros;
mod kubectl_text;
mod methods;
mod removed;

// `renamed_types!` looks for modules here.
use crate as cluster;

pub(crate) mod in_cluster {
    pub mod cors {
        pub use crate::access::cors::{
            ALLOWED_HEADERS, ALLOWED_HOSTS as HOSTS, LISTEN_ADDRESS as LISTEN, MAX_AGE_SECONDS,
            caddy_snippet as caddy, envoy_snippet as envoy, helm_snippet as helm, nginx_snippet as nginx,
            same_origin_snippet as same_origin, snippets, traefik_snippet as traefik,
            tunnel_snippet as tunnel,
        };

        renamed_types! { Snippet = cluster::access::cors::ProxySnippet; }
    }

    pub mod endpoint {
        pub use crate::access::address::{
            EndpointError, MAX_ADDRESSES_IN_LINK as MOST_IN_LINK, RELAY_PREFIX as RELAYED,
            complete_address as complete, curl_command as curl, display_name as name, is_relayed,
            looks_like_address as is_one, sibling_endpoint as sibling, split_origin as split, without_scheme,
        };
    }

    pub mod failure {
        pub use crate::access::failure::{
            BrowserPermission as Permission, FetchFailure as Failure, host_of, is_local_address,
        };

        renamed_types! {
            Asked = cluster::access::failure::FailedRequest;
            Probes = cluster::access::failure::ProbeResults;
        }
    }

    pub mod memberlist_page {
        pub use crate::endpoints::memberlist::{is_memberlist_unused as is_unused, parse};

        renamed_types! {
            Member = cluster::endpoints::memberlist::Member;
            MemberlistPage = cluster::endpoints::memberlist::MemberlistPage;
        }
    }

    pub mod metrics_page {
        pub use crate::endpoints::metrics::parse;

        renamed_types! { MetricsPage = cluster::endpoints::metrics::MetricsPage; }
    }

    pub mod origin {
        pub use crate::access::origin::OriginError;

        renamed_types! { Origin = cluster::access::origin::Origin; }
    }

    pub mod partition_page {
        pub use crate::endpoints::partition_ring::{parse, try_parse as read};

        renamed_types! { Partition = cluster::endpoints::partition_ring::Partition; }
    }

    pub mod paths {
        pub use crate::endpoints::paths::{
            MAX_QUERY_BYTES, MEMBERLIST, PROCESS_PATHS, QueryError, RING_PATHS, all, find,
            rings_and_memberlist,
        };

        renamed_types! { RingPath = cluster::endpoints::paths::EndpointPath; }
    }

    pub mod place {
        pub use crate::platform::{
            PlatformCli as Tool, is_valid_namespace as is_namespace, is_valid_pod_name as is_pod,
        };

        renamed_types! { Place = cluster::platform::Platform; }
    }

    pub mod ready_page {
        pub use crate::endpoints::ready::{Readiness, names_blocking_instance as names_obstacle, parse};
    }

    pub mod response {
        pub use crate::endpoints::response::{
            KUBECTL_ERROR_PREFIX as KUBECTL_FAILS, split_responses as each,
        };

        renamed_types! { Saved<'t> = cluster::endpoints::response::SavedResponse; }
    }

    pub mod ring_page {
        pub use crate::endpoints::ring::{MAX_PAGE_BYTES, PageError, parse};

        renamed_types! { RingPage = cluster::endpoints::ring::RingPage; }
    }

    pub mod which_ring {
        pub use crate::ring_kind::{detect as of, from_address as at};

        renamed_types! { OtherRing = cluster::ring_kind::OtherRing; }
    }
}

pub(crate) mod in_cluster_compare {
    pub use crate::compare::{
        CopyDifference as Difference, HEARTBEAT_TOLERANCE as HEARTBEAT_SLACK, newest_entries as newest,
    };

    renamed_types! { Newest = cluster::compare::NewestEntry; }
}

pub(crate) mod in_cluster_history {
    pub use crate::history::changes_between as between;

    renamed_types! {
        Change = cluster::history::InstanceChange;
        Entry = cluster::history::RosterEntry;
        Frame = cluster::history::RingFrame;
        History = cluster::history::SourceHistory;
        Miss = cluster::history::FailedPoll;
    }
}

pub(crate) mod in_cluster_pasted {
    renamed_types! { Pages = cluster::pasted::ProcessPages; }
}

pub(crate) mod in_cluster_pod_list {
    pub use crate::compat::removed::NOT_RUNNING;
    pub use crate::pod_list::looks_like_pod_list as is_one;
}

pub(crate) mod in_cluster_poller {
    pub use crate::poller::PollAction as Action;
}

pub(crate) mod in_cluster_recording {
    pub use crate::recording::{
        looks_like_recording as is_one, parse as read, to_json as write, to_json_with_partitions as write_all,
    };

    renamed_types! { Recorded = cluster::recording::RecordedSource; }
}

pub(crate) mod in_cluster_settings {
    renamed_types! { Settings = cluster::settings::RingSettings; }
}

pub(crate) mod in_cluster_watch {
    pub use crate::watch::{
        max_heartbeat_gap_for as gap_for, may_be_down as is_silence, time_range as extent,
    };
}
