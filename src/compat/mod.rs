//! The public paths and names of earlier releases, so that programs written against them keep compiling.
//! Ringside itself uses nothing in here.
//!
//! A struct is a deprecated alias. Everything else is a hidden re-export, because variants and tuple
//! constructors can't be imported through an alias. A module that still exists takes its old names from the
//! `in_…` module below. Old functions and methods that need a body are in `wrappers`.

#![allow(deprecated, reason = "this module is made of deprecated names")]

mod wrappers;

pub mod diagnose {

    pub mod case {
        pub use crate::doctor::case::{TakenFor, Unusable};

        #[deprecated = "use `doctor::case::Case`"]
        pub type Case<'a> = crate::doctor::case::Case<'a>;
        #[deprecated = "use `doctor::case::Judged`"]
        pub type Judged = crate::doctor::case::Judged;
    }

    pub mod config {
        pub use crate::doctor::config::{
            ConfigError, Flavour, MAX_BYTES, MAX_DEPTH, MAX_NODES, MAX_SCALAR_BYTES, Mode, Origin, Product,
            Severity, Value, changes, compare, examine, masked, refused, scenario, set, without_password,
        };

        #[deprecated = "use `doctor::config::Change`"]
        pub type Change = crate::doctor::config::Change;
        #[deprecated = "use `doctor::config::ConfigPart`"]
        pub type ConfigPart = crate::doctor::config::ConfigPart;
        #[deprecated = "use `doctor::config::EffectiveValue`"]
        pub type EffectiveValue = crate::doctor::config::EffectiveValue;
        #[deprecated = "use `doctor::config::Examined`"]
        pub type Examined = crate::doctor::config::Examined;
        #[deprecated = "use `doctor::config::Finding`"]
        pub type Finding = crate::doctor::config::Finding;
        #[deprecated = "use `doctor::config::Fix`"]
        pub type Fix = crate::doctor::config::Fix;
        #[deprecated = "use `doctor::config::Migration`"]
        pub type Migration = crate::doctor::config::Migration;
        #[deprecated = "use `doctor::config::Replicas`"]
        pub type Replicas = crate::doctor::config::Replicas;
        #[deprecated = "use `doctor::config::Simulated`"]
        pub type Simulated = crate::doctor::config::Simulated;
        #[deprecated = "use `doctor::config::Topology`"]
        pub type Topology = crate::doctor::config::Topology;
        #[deprecated = "use `doctor::config::Updates`"]
        pub type Updates = crate::doctor::config::Updates;
    }

    pub mod evidence {
        pub use crate::doctor::rings::{
            Part, Readiness, Verdict, ask_all, has_wrong_clock, judge, judge_all, processes,
        };

        #[deprecated = "use `doctor::rings::Assumed`"]
        pub type Assumed = crate::doctor::rings::Assumed;
        #[deprecated = "use `doctor::rings::Finding`"]
        pub type Finding = crate::doctor::rings::Finding;
        #[deprecated = "use `doctor::rings::First`"]
        pub type First = crate::doctor::rings::First;
        #[deprecated = "use `doctor::rings::Situation`"]
        pub type Situation = crate::doctor::rings::Situation;
        #[deprecated = "use `doctor::rings::Witness`"]
        pub type Witness = crate::doctor::rings::Witness;

        pub mod gather {
            pub use crate::doctor::rings::facts::gather::{
                add, add_recording, add_source, is_named_after_page,
            };
        }
    }

    pub mod finding {
        pub use crate::doctor::finding::{Part, Severity, Urgency, Verdict};

        #[deprecated = "use `doctor::finding::Finding`"]
        pub type Finding = crate::doctor::finding::Finding;
        #[deprecated = "use `doctor::finding::First`"]
        pub type First = crate::doctor::finding::First;
    }

    pub mod foreign {
        pub use crate::doctor::input::unsupported::{Foreign, of};
    }

    pub mod kind {
        pub use crate::doctor::input::kind::{Kind, LOOKED_AT, detect, elsewhere, identify};
    }

    pub mod lanes {
        pub use crate::doctor::logs::report::lanes::{MOST_LANES, lanes};
    }

    pub mod log {
        pub use crate::doctor::logs::{Clue, Failure, MomentKind, Stamp, Verdict};

        #[deprecated = "use `doctor::logs::Decoder`"]
        pub type Decoder<'o> = crate::doctor::logs::Decoder<'o>;
        #[deprecated = "use `doctor::logs::Evidence`"]
        pub type Evidence = crate::doctor::logs::Evidence;
        #[deprecated = "use `doctor::logs::Failing`"]
        pub type Failing = crate::doctor::logs::Failing;
        #[deprecated = "use `doctor::logs::Incident`"]
        pub type Incident = crate::doctor::logs::Incident;
        #[deprecated = "use `doctor::logs::LeftOut`"]
        pub type LeftOut = crate::doctor::logs::LeftOut;
        #[deprecated = "use `doctor::logs::Moment`"]
        pub type Moment = crate::doctor::logs::Moment;
        #[deprecated = "use `doctor::logs::Peer`"]
        pub type Peer = crate::doctor::logs::Peer;
        #[deprecated = "use `doctor::logs::Reading`"]
        pub type Reading = crate::doctor::logs::Reading;
        #[deprecated = "use `doctor::logs::Related`"]
        pub type Related = crate::doctor::logs::Related;
        #[deprecated = "use `doctor::logs::Seen`"]
        pub type Seen = crate::doctor::logs::Seen;
        #[deprecated = "use `doctor::logs::Totals`"]
        pub type Totals = crate::doctor::logs::Totals;
        #[deprecated = "use `doctor::logs::UnknownLine`"]
        pub type UnknownLine = crate::doctor::logs::UnknownLine;
        #[deprecated = "use `doctor::logs::Verdicts`"]
        pub type Verdicts = crate::doctor::logs::Verdicts;

        pub mod catalogue {
            pub use crate::doctor::logs::catalogue::{
                CatalogueError, EMBEDDED, Effect, Kind, Mark, Part, Rating, Role,
            };

            #[deprecated = "use `doctor::logs::catalogue::Catalogue`"]
            pub type Catalogue = crate::doctor::logs::catalogue::Catalogue;
            #[deprecated = "use `doctor::logs::catalogue::Condition`"]
            pub type Condition = crate::doctor::logs::catalogue::Condition;
            #[deprecated = "use `doctor::logs::catalogue::Entry`"]
            pub type Entry = crate::doctor::logs::catalogue::Entry;
            #[deprecated = "use `doctor::logs::catalogue::Rule`"]
            pub type Rule = crate::doctor::logs::catalogue::Rule;
        }

        pub mod reading {
            pub use crate::doctor::logs::model::{Clue, Failure, MomentKind, Verdict};

            #[deprecated = "use `doctor::logs::model::Evidence`"]
            pub type Evidence = crate::doctor::logs::model::Evidence;
            #[deprecated = "use `doctor::logs::model::Failing`"]
            pub type Failing = crate::doctor::logs::model::Failing;
            #[deprecated = "use `doctor::logs::model::Incident`"]
            pub type Incident = crate::doctor::logs::model::Incident;
            #[deprecated = "use `doctor::logs::model::LeftOut`"]
            pub type LeftOut = crate::doctor::logs::model::LeftOut;
            #[deprecated = "use `doctor::logs::model::Moment`"]
            pub type Moment = crate::doctor::logs::model::Moment;
            #[deprecated = "use `doctor::logs::model::Peer`"]
            pub type Peer = crate::doctor::logs::model::Peer;
            #[deprecated = "use `doctor::logs::model::Reading`"]
            pub type Reading = crate::doctor::logs::model::Reading;
            #[deprecated = "use `doctor::logs::model::Related`"]
            pub type Related = crate::doctor::logs::model::Related;
            #[deprecated = "use `doctor::logs::model::Totals`"]
            pub type Totals = crate::doctor::logs::model::Totals;
            #[deprecated = "use `doctor::logs::model::UnknownLine`"]
            pub type UnknownLine = crate::doctor::logs::model::UnknownLine;
        }

        pub mod report {
            pub use crate::doctor::logs::report::markdown::markdown;
        }
    }

    pub mod opened {
        pub use crate::doctor::input::file::{Unusable, open};

        #[deprecated = "use `doctor::input::file::Opened`"]
        pub type Opened<'r> = crate::doctor::input::file::Opened<'r>;
    }

    pub mod prose {
        pub use crate::doctor::finding::prose::{Piece, commands, links, passages, pieces};

        #[deprecated = "use `doctor::finding::prose::Passage`"]
        pub type Passage<'a> = crate::doctor::finding::prose::Passage<'a>;
    }

    pub mod report {
        pub use crate::doctor::case::report::{Urgency, counts, explained, markdown, origin};

        #[deprecated = "use `doctor::case::report::ConfigPart`"]
        pub type ConfigPart = crate::doctor::case::report::ConfigPart;
        #[deprecated = "use `doctor::case::report::Report`"]
        pub type Report = crate::doctor::case::report::Report;
    }

    pub mod together {
        pub use crate::doctor::case::cross_check::compare;

        #[deprecated = "use `doctor::case::cross_check::Contradiction`"]
        pub type Contradiction = crate::doctor::case::cross_check::Contradiction;
        #[deprecated = "use `doctor::case::cross_check::LogFacts`"]
        pub type LogFacts = crate::doctor::case::cross_check::LogFacts;
        #[deprecated = "use `doctor::case::cross_check::Seen`"]
        pub type Seen<'p> = crate::doctor::case::cross_check::Seen<'p>;
    }

    pub mod unpack {
        pub use crate::doctor::input::archive::{
            MOST_BYTES, UnpackError, is_list, is_packed, plain, short, unpack,
        };

        #[deprecated = "use `doctor::input::archive::Inner`"]
        pub type Inner = crate::doctor::input::archive::Inner;
    }

    pub mod with_configs {
        pub use crate::doctor::case::config_causes::explained;
    }
}

pub mod lab {
    pub use crate::simulator::{LabError, Speed, Until, look_at_ring, verdicts};

    #[deprecated = "use `simulator::AllPushes`"]
    pub type AllPushes = crate::simulator::AllPushes;
    #[deprecated = "use `simulator::Answer`"]
    pub type Answer = crate::simulator::Answer;
    #[deprecated = "use `simulator::Branch`"]
    pub type Branch = crate::simulator::Branch;
    #[deprecated = "use `simulator::Clock`"]
    pub type Clock = crate::simulator::Clock;
    #[deprecated = "use `simulator::Found`"]
    pub type Found = crate::simulator::Found;
    #[deprecated = "use `simulator::Frame`"]
    pub type Frame = crate::simulator::Frame;
    #[deprecated = "use `simulator::Laboratory`"]
    pub type Laboratory = crate::simulator::Laboratory;
    #[deprecated = "use `simulator::LogStore`"]
    pub type LogStore = crate::simulator::LogStore;
    #[deprecated = "use `simulator::Record`"]
    pub type Record = crate::simulator::Record;
    #[deprecated = "use `simulator::Sample`"]
    pub type Sample = crate::simulator::Sample;
    #[deprecated = "use `simulator::Series`"]
    pub type Series = crate::simulator::Series;
    #[deprecated = "use `simulator::Verdicts`"]
    pub type Verdicts = crate::simulator::Verdicts;

    pub mod chart {
        pub use crate::simulator::view::chart::{Sign, Subject, sign_of};

        #[deprecated = "use `simulator::view::chart::Chart`"]
        pub type Chart = crate::simulator::view::chart::Chart;
        #[deprecated = "use `simulator::view::chart::Line`"]
        pub type Line = crate::simulator::view::chart::Line;
        #[deprecated = "use `simulator::view::chart::Trace`"]
        pub type Trace = crate::simulator::view::chart::Trace;
    }

    pub mod cluster_picture {
        pub use crate::simulator::view::cluster_picture::flight;

        #[deprecated = "use `simulator::view::cluster_picture::ClusterPicture`"]
        pub type ClusterPicture = crate::simulator::view::cluster_picture::ClusterPicture;
        #[deprecated = "use `simulator::view::cluster_picture::Parted`"]
        pub type Parted = crate::simulator::view::cluster_picture::Parted;
    }

    pub mod compare {
        pub use crate::simulator::playback::compare::titles;
    }

    pub mod course {
        pub use crate::simulator::run::health_history::is_missing;

        #[deprecated = "use `simulator::run::health_history::Condition`"]
        pub type Condition = crate::simulator::run::health_history::Condition;
        #[deprecated = "use `simulator::run::health_history::Course`"]
        pub type Course = crate::simulator::run::health_history::Course;
        #[deprecated = "use `simulator::run::health_history::Recovery`"]
        pub type Recovery = crate::simulator::run::health_history::Recovery;
        #[deprecated = "use `simulator::run::health_history::Watch`"]
        pub type Watch = crate::simulator::run::health_history::Watch;
    }

    pub mod demo {
        pub use crate::simulator::setup::demo::{PODS, address};

        #[deprecated = "use `simulator::setup::demo::Demo`"]
        pub type Demo = crate::simulator::setup::demo::Demo;
    }

    pub mod drill {
        pub use crate::drill::{Call, Deed, InvitationError, Level};

        #[deprecated = "use `drill::Bookmark`"]
        pub type Bookmark = crate::drill::Bookmark;
        #[deprecated = "use `drill::Drill`"]
        pub type Drill = crate::drill::Drill;
        #[deprecated = "use `drill::Invitation`"]
        pub type Invitation = crate::drill::Invitation;
        #[deprecated = "use `drill::Outcome`"]
        pub type Outcome = crate::drill::Outcome;
        #[deprecated = "use `drill::Review`"]
        pub type Review = crate::drill::Review;
        #[deprecated = "use `drill::Trial`"]
        pub type Trial = crate::drill::Trial;

        pub mod deed {
            pub use crate::drill::action::Deed;
        }

        pub mod link {
            pub use crate::drill::link::{InvitationError, Level};

            #[deprecated = "use `drill::link::Invitation`"]
            pub type Invitation = crate::drill::link::Invitation;
        }

        pub mod progress {
            pub use crate::drill::score::Progress;

            #[deprecated = "use `drill::score::Score`"]
            pub type Score = crate::drill::score::Score;
        }

        pub mod review {
            pub use crate::drill::review::{Call, told};

            #[deprecated = "use `drill::review::Review`"]
            pub type Review = crate::drill::review::Review;
        }

        pub mod seen {
            pub use crate::drill::evidence::short_age;

            #[deprecated = "use `drill::evidence::Alert`"]
            pub type Alert = crate::drill::evidence::Alert;
            #[deprecated = "use `drill::evidence::Entry`"]
            pub type Entry = crate::drill::evidence::Entry;
            #[deprecated = "use `drill::evidence::Line`"]
            pub type Line = crate::drill::evidence::Line;
            #[deprecated = "use `drill::evidence::PodRow`"]
            pub type PodRow = crate::drill::evidence::PodRow;
            #[deprecated = "use `drill::evidence::Reach`"]
            pub type Reach = crate::drill::evidence::Reach;
        }

        pub mod trial {
            pub use crate::drill::trial::WATCHED;

            #[deprecated = "use `drill::trial::Outcome`"]
            pub type Outcome = crate::drill::trial::Outcome;
            #[deprecated = "use `drill::trial::Trial`"]
            pub type Trial = crate::drill::trial::Trial;
        }
    }

    pub mod ending {
        pub use crate::simulator::narration::ending::{about, ending, of};

        #[deprecated = "use `simulator::narration::ending::Ending`"]
        pub type Ending = crate::simulator::narration::ending::Ending;
    }

    pub mod figure {
        pub use crate::figure::{Controls, GoalError, OpeningError, Play, Question, QuestionError};

        #[deprecated = "use `figure::Figure`"]
        pub type Figure = crate::figure::Figure;
        #[deprecated = "use `figure::Goal`"]
        pub type Goal = crate::figure::Goal;
        #[deprecated = "use `figure::Opening`"]
        pub type Opening = crate::figure::Opening;
        #[deprecated = "use `figure::Pursuit`"]
        pub type Pursuit = crate::figure::Pursuit;
        #[deprecated = "use `figure::Reached`"]
        pub type Reached = crate::figure::Reached;
        #[deprecated = "use `figure::Verdict`"]
        pub type Verdict = crate::figure::Verdict;
    }

    pub mod from_ring {
        pub use crate::simulator::setup::from_ring::{FromRingError, MOST_INSTANCES, scenario_from_ring};

        #[deprecated = "use `simulator::setup::from_ring::ScenarioAt`"]
        pub type ScenarioAt = crate::simulator::setup::from_ring::ScenarioAt;
    }

    pub mod inspect {
        pub use crate::simulator::view::inspect::{
            Tone, brief, cluster, instance, link, message, messages_between, node, zone,
        };

        #[deprecated = "use `simulator::view::inspect::Fact`"]
        pub type Fact = crate::simulator::view::inspect::Fact;
        #[deprecated = "use `simulator::view::inspect::InFlight`"]
        pub type InFlight = crate::simulator::view::inspect::InFlight;
        #[deprecated = "use `simulator::view::inspect::Section`"]
        pub type Section = crate::simulator::view::inspect::Section;

        pub mod pages {
            pub use crate::simulator::view::inspect::endpoints::{ask, paths, pretty};
        }
    }

    pub mod log_store {
        pub use crate::simulator::run::log_store::{MOST_LINES, marked};

        #[deprecated = "use `simulator::run::log_store::Filter`"]
        pub type Filter = crate::simulator::run::log_store::Filter;
        #[deprecated = "use `simulator::run::log_store::Line`"]
        pub type Line = crate::simulator::run::log_store::Line;
        #[deprecated = "use `simulator::run::log_store::LogStore`"]
        pub type LogStore = crate::simulator::run::log_store::LogStore;
        #[deprecated = "use `simulator::run::log_store::View`"]
        pub type View<'a> = crate::simulator::run::log_store::View<'a>;
    }

    pub mod menu {
        pub use crate::simulator::actions::menu::{
            Act, Group, Question, Target, menu_for, ring_page_for, usual, why_not,
        };

        #[deprecated = "use `simulator::actions::menu::MenuItem`"]
        pub type MenuItem = crate::simulator::actions::menu::MenuItem;
    }

    pub mod moments {
        pub use crate::simulator::narration::event_list::{Kind, coming, moments};

        #[deprecated = "use `simulator::narration::event_list::Moment`"]
        pub type Moment = crate::simulator::narration::event_list::Moment;
    }

    pub mod narration {
        pub use crate::simulator::narration::{damage, invitation, legend, narrate};
    }

    pub mod observe {
        pub use crate::simulator::view::snapshot::{
            all_agree, clock_of, look_at_ring, look_at_ring_from, messages, ownership_spread, refresh_ring,
            ring_of, sample,
        };

        #[deprecated = "use `simulator::view::snapshot::Observer`"]
        pub type Observer = crate::simulator::view::snapshot::Observer;
        #[deprecated = "use `simulator::view::snapshot::SnapshotRequest`"]
        pub type SnapshotRequest = crate::simulator::view::snapshot::SnapshotRequest;
    }

    pub mod parting {
        pub use crate::simulator::actions::partition::apart;
    }

    pub mod parts {
        pub use crate::simulator::view::islands::parts;

        #[deprecated = "use `simulator::view::islands::Part`"]
        pub type Part = crate::simulator::view::islands::Part;
    }

    pub mod plan {
        pub use crate::simulator::actions::script::{
            PlanError, done, fields, in_order, parse, templates, to_json, with_field,
        };
    }

    pub mod reach {
        pub use crate::simulator::health::reachability::unattended;

        #[deprecated = "use `simulator::health::reachability::CutOff`"]
        pub type CutOff = crate::simulator::health::reachability::CutOff;
    }

    pub mod remedy {

        #[deprecated = "use `simulator::actions::remedy::Adviser`"]
        pub type Adviser = crate::simulator::actions::remedy::Adviser;
        #[deprecated = "use `simulator::actions::remedy::Remedy`"]
        pub type Remedy = crate::simulator::actions::remedy::Remedy;
    }

    pub mod ring_view {
        pub use crate::simulator::view::ring_view::{answering, colours, next_heartbeat};

        #[deprecated = "use `simulator::view::ring_view::RingObserver`"]
        pub type RingObserver = crate::simulator::view::ring_view::RingObserver;
        #[deprecated = "use `simulator::view::ring_view::Services`"]
        pub type Services = crate::simulator::view::ring_view::Services;
        #[deprecated = "use `simulator::view::ring_view::Traced`"]
        pub type Traced = crate::simulator::view::ring_view::Traced;
    }

    pub mod rolling {
        pub use crate::sim::experiment::rolling_update::What;

        #[deprecated = "use `sim::experiment::rolling_update::Failing`"]
        pub type Failing = crate::sim::experiment::rolling_update::Failing;
        #[deprecated = "use `sim::experiment::rolling_update::Outcome`"]
        pub type Outcome = crate::sim::experiment::rolling_update::Outcome;
        #[deprecated = "use `sim::experiment::rolling_update::Rolling`"]
        pub type Rolling = crate::sim::experiment::rolling_update::Rolling;
    }

    pub mod settings {
        pub use crate::simulator::setup::settings::{
            ChangeEffect, Draft, Edit, Kind, Section, Values, add_group, all, find, front, is_live,
            live_command, of_group, remove_group, running, search, set, with_ingesters, with_zones,
        };

        #[deprecated = "use `simulator::setup::settings::Change`"]
        pub type Change = crate::simulator::setup::settings::Change;
        #[deprecated = "use `simulator::setup::settings::Front`"]
        pub type Front = crate::simulator::setup::settings::Front;
        #[deprecated = "use `simulator::setup::settings::Setting`"]
        pub type Setting = crate::simulator::setup::settings::Setting;
    }

    pub mod share {
        pub use crate::simulator::share::{
            FingerprintCheck, Form, LONGEST_FILE, LONGEST_LINK, LinkError, Theme, attributes, minimal,
            one_file, program_files,
        };

        #[deprecated = "use `simulator::share::Program`"]
        pub type Program<'a> = crate::simulator::share::Program<'a>;
        #[deprecated = "use `simulator::share::Shared`"]
        pub type Shared = crate::simulator::share::Shared;
        #[deprecated = "use `simulator::share::Snippets`"]
        pub type Snippets = crate::simulator::share::Snippets;
        #[deprecated = "use `simulator::share::TooLong`"]
        pub type TooLong = crate::simulator::share::TooLong;
        #[deprecated = "use `simulator::share::Wish`"]
        pub type Wish = crate::simulator::share::Wish;
    }

    pub mod story {
        pub use crate::simulator::story::{STREAM, events, is_event, opens_at, stream_of};
    }

    pub mod until {
        pub use crate::simulator::playback::run_until::{LONGEST, Progress, Until};

        #[deprecated = "use `simulator::playback::run_until::Found`"]
        pub type Found = crate::simulator::playback::run_until::Found;
        #[deprecated = "use `simulator::playback::run_until::Search`"]
        pub type Search = crate::simulator::playback::run_until::Search;
        #[deprecated = "use `simulator::playback::run_until::UntilError`"]
        pub type UntilError = crate::simulator::playback::run_until::UntilError;
    }

    pub mod upgrade {
        pub use crate::plan::{PatchError, PlanError, Verdict, respond};

        #[deprecated = "use `plan::Asked`"]
        pub type Asked = crate::plan::Asked;
        #[deprecated = "use `plan::Assumption`"]
        pub type Assumption = crate::plan::Assumption;
        #[deprecated = "use `plan::File`"]
        pub type File = crate::plan::File;
        #[deprecated = "use `plan::Plan`"]
        pub type Plan = crate::plan::Plan;
        #[deprecated = "use `plan::Remedy`"]
        pub type Remedy = crate::plan::Remedy;
        #[deprecated = "use `plan::Rollout`"]
        pub type Rollout = crate::plan::Rollout;
        #[deprecated = "use `plan::Row`"]
        pub type Row = crate::plan::Row;
        #[deprecated = "use `plan::Stretch`"]
        pub type Stretch = crate::plan::Stretch;
    }

    pub mod verdicts {
        pub use crate::simulator::health::verdicts::{Streams, push_word, query_word, verdicts};

        #[deprecated = "use `simulator::health::verdicts::AllPushes`"]
        pub type AllPushes = crate::simulator::health::verdicts::AllPushes;
        #[deprecated = "use `simulator::health::verdicts::Answer`"]
        pub type Answer = crate::simulator::health::verdicts::Answer;
        #[deprecated = "use `simulator::health::verdicts::Verdicts`"]
        pub type Verdicts = crate::simulator::health::verdicts::Verdicts;
    }

    pub mod whatif {
        pub use crate::whatif::{Bars, Choice, QUESTIONS, SITE, Unit, WhatifError, respond};

        #[deprecated = "use `whatif::Answer`"]
        pub type Answer = crate::whatif::Answer;
        #[deprecated = "use `whatif::Asked`"]
        pub type Asked = crate::whatif::Asked;
        #[deprecated = "use `whatif::Estimate`"]
        pub type Estimate = crate::whatif::Estimate;
        #[deprecated = "use `whatif::Grid`"]
        pub type Grid = crate::whatif::Grid;
        #[deprecated = "use `whatif::Job`"]
        pub type Job = crate::whatif::Job;
        #[deprecated = "use `whatif::Knob`"]
        pub type Knob = crate::whatif::Knob;
        #[deprecated = "use `whatif::Offer`"]
        pub type Offer = crate::whatif::Offer;
        #[deprecated = "use `whatif::Point`"]
        pub type Point = crate::whatif::Point;
        #[deprecated = "use `whatif::Question`"]
        pub type Question = crate::whatif::Question;
        #[deprecated = "use `whatif::Samples`"]
        pub type Samples = crate::whatif::Samples;
    }

    pub mod yaml {
        pub use crate::simulator::setup::yaml::to_loki_yaml;
    }
}

pub(crate) mod in_cluster {

    pub mod cors {
        pub use crate::cluster::access::cors::{
            ALLOWED_HEADERS, HOSTS, LISTEN, MAX_AGE_SECONDS, caddy, envoy, helm, nginx, same_origin,
            snippets, traefik, tunnel,
        };

        #[deprecated = "use `cluster::access::cors::Snippet`"]
        pub type Snippet = crate::cluster::access::cors::Snippet;
    }

    pub mod endpoint {
        pub use crate::cluster::access::address::{
            EndpointError, MOST_IN_LINK, RELAYED, complete, curl, is_one, is_relayed, name, sibling, split,
            without_scheme,
        };
    }

    pub mod failure {
        pub use crate::cluster::access::failure::{Failure, Permission, host_of, is_local_address};

        #[deprecated = "use `cluster::access::failure::Asked`"]
        pub type Asked = crate::cluster::access::failure::Asked;
        #[deprecated = "use `cluster::access::failure::Probes`"]
        pub type Probes = crate::cluster::access::failure::Probes;
    }

    pub mod memberlist_page {
        pub use crate::cluster::endpoints::memberlist::{is_unused, parse};

        #[deprecated = "use `cluster::endpoints::memberlist::Member`"]
        pub type Member = crate::cluster::endpoints::memberlist::Member;
        #[deprecated = "use `cluster::endpoints::memberlist::MemberlistPage`"]
        pub type MemberlistPage = crate::cluster::endpoints::memberlist::MemberlistPage;
    }

    pub mod metrics_page {
        pub use crate::cluster::endpoints::metrics::parse;

        #[deprecated = "use `cluster::endpoints::metrics::MetricsPage`"]
        pub type MetricsPage = crate::cluster::endpoints::metrics::MetricsPage;
    }

    pub mod origin {
        pub use crate::cluster::access::origin::{OriginError, without_user};

        #[deprecated = "use `cluster::access::origin::Origin`"]
        pub type Origin = crate::cluster::access::origin::Origin;
    }

    pub mod partition_page {
        pub use crate::cluster::endpoints::partition_ring::{parse, read};

        #[deprecated = "use `cluster::endpoints::partition_ring::Partition`"]
        pub type Partition = crate::cluster::endpoints::partition_ring::Partition;
    }

    pub mod paths {
        pub use crate::cluster::endpoints::paths::{
            MAX_QUERY_BYTES, MEMBERLIST, PROCESS_PATHS, QueryError, RING_PATHS, all, find,
            rings_and_memberlist,
        };

        #[deprecated = "use `cluster::endpoints::paths::RingPath`"]
        pub type RingPath = crate::cluster::endpoints::paths::RingPath;
    }

    pub mod place {
        pub use crate::cluster::platform::{Tool, is_namespace, is_pod};

        #[deprecated = "use `cluster::platform::Place`"]
        pub type Place = crate::cluster::platform::Place;
    }

    pub mod ready_page {
        pub use crate::cluster::endpoints::ready::{Readiness, names_obstacle, parse};
    }

    pub mod response {
        pub use crate::cluster::endpoints::response::{KUBECTL_FAILS, each};

        #[deprecated = "use `cluster::endpoints::response::Saved`"]
        pub type Saved<'t> = crate::cluster::endpoints::response::Saved<'t>;
    }

    pub mod ring_page {
        pub use crate::cluster::endpoints::ring::{MAX_PAGE_BYTES, PageError, parse};

        #[deprecated = "use `cluster::endpoints::ring::RingPage`"]
        pub type RingPage = crate::cluster::endpoints::ring::RingPage;
    }

    pub mod which_ring {
        pub use crate::cluster::ring_kind::{at, of};

        #[deprecated = "use `cluster::ring_kind::OtherRing`"]
        pub type OtherRing = crate::cluster::ring_kind::OtherRing;
    }
}

pub(crate) mod in_draw {

    pub mod mark {
        pub use crate::draw::state_style::{sign, tone, worst_first};
    }

    pub mod observed {
        pub use crate::draw::real::observed::{beliefs, instant_of, timeline, wall_of};
    }

    pub mod partitions {

        #[deprecated = "use `draw::real::partitions::PartitionsView`"]
        pub type PartitionsView = crate::draw::real::partitions::PartitionsView;
    }
}
