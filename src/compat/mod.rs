//! The public paths and names of earlier releases, so that programs written against them keep compiling.
//! Ringside itself uses nothing in here.
//!
//! A struct is a deprecated alias. Everything else is a hidden re-export, because variants and tuple
//! constructors can't be imported through an alias. A module that still exists takes its old names from an
//! `in_…` module, in the `compat` of its own crate. So do renamed methods, which are wrappers.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../crates/engine/src/compat/macros.rs"]
mod macros;
mod removed;

// `renamed_types!` looks for modules here.
use crate::{doctor, drill, figure, plan, sim, simulator, whatif};

pub mod diagnose {
    pub mod case {
        pub use crate::doctor::case::{DetectedInput as TakenFor, UnusableInput as Unusable};

        renamed_types! {
            Case<'a> = doctor::case::ClusterInputs;
            Judged = doctor::case::CheckResult;
        }
    }

    pub mod config {
        pub use crate::compat::removed::masked;
        pub use crate::doctor::config::{
            ConfigError, ConfigFlavour as Flavour, ConfigValue as Value, DeploymentMode as Mode, MAX_BYTES,
            MAX_DEPTH, MAX_NODES, MAX_SCALAR_BYTES, Product, Severity, ValueOrigin as Origin,
            build_scenario as scenario, build_setting_fix as set, compare, diff_configs as changes, examine,
            syntax_error_report as refused, without_password,
        };

        renamed_types! {
            Change = doctor::config::ConfigChange;
            ConfigPart = doctor::config::NamedConfigReport;
            EffectiveValue = doctor::config::EffectiveValue;
            Examined = doctor::config::ConfigReport;
            Finding = doctor::config::ConfigFinding;
            Fix = doctor::config::Fix;
            Migration = doctor::config::ZoneMigration;
            Replicas = doctor::config::ComponentReplicas;
            Simulated = doctor::config::ConfigScenario;
            Topology = doctor::config::Topology;
            Updates = doctor::config::RolloutSettings;
        }
    }

    pub mod evidence {
        pub use crate::doctor::rings::{
            IncidentSection as Part, Readiness, Verdict, diagnose as judge, diagnose_all as judge_all,
            fetch_all_rings_step as ask_all, has_wrong_clock, process_states as processes,
        };

        renamed_types! {
            Assumed = doctor::rings::RingAssumptions;
            Finding = doctor::rings::Finding;
            First = doctor::rings::NextStep;
            Situation = doctor::rings::ClusterDiagnosis;
            Witness = doctor::rings::ProcessEvidence;
        }

        pub mod gather {
            pub use crate::doctor::rings::facts::gather::{
                add_pages as add, add_recording, add_source, is_named_after_endpoint as is_named_after_page,
            };
        }
    }

    pub mod finding {
        pub use crate::doctor::finding::{IncidentSection as Part, Severity, Urgency, Verdict};

        renamed_types! {
            Finding = doctor::finding::Finding;
            First = doctor::finding::NextStep;
        }
    }

    pub mod foreign {
        pub use crate::doctor::input::unsupported::{UnsupportedInput as Foreign, detect as of};
    }

    pub mod kind {
        pub use crate::doctor::input::kind::{
            DETECTION_BYTES as LOOKED_AT, InputKind as Kind, detect, identify, wrong_input_hint as elsewhere,
        };
    }

    pub mod lanes {
        pub use crate::doctor::logs::report::lanes::{MAX_LANES as MOST_LANES, build_lanes as lanes};
    }

    pub mod log {
        pub use crate::doctor::finding::Urgency as Verdict;
        pub use crate::doctor::logs::{
            ConfigClue as Clue, LogEventKind as MomentKind, LogTime as Stamp, LoggedFailure as Failure,
        };

        renamed_types! {
            Decoder<'o> = doctor::logs::LogAnalyzer;
            Evidence = doctor::logs::EvidenceLine;
            Failing = doctor::logs::RecentFailure;
            Incident = doctor::logs::Incident;
            LeftOut = doctor::logs::Omissions;
            Moment = doctor::logs::LogEvent;
            Peer = doctor::logs::PeerCount;
            Reading = doctor::logs::LogReport;
            Related = doctor::logs::RelatedLines;
            Seen = doctor::logs::ObservedLine;
            Totals = doctor::logs::LogTotals;
            UnknownLine = doctor::logs::UnknownLine;
            Verdicts = doctor::logs::LineVerdicts;
        }

        pub mod catalogue {
            pub use crate::doctor::logs::catalogue::{
                CATALOGUE_JSON as EMBEDDED, CatalogueError, EntryRole as Role, FailureEffect as Effect,
                LifecycleMark as Mark, LinePart as Part, Rating as Kind, Rating,
            };

            renamed_types! {
                Catalogue = doctor::logs::catalogue::Catalogue;
                Condition = doctor::logs::catalogue::RuleCondition;
                Entry = doctor::logs::catalogue::CatalogueEntry;
                Rule = doctor::logs::catalogue::RatingRule;
            }
        }

        pub mod reading {
            pub use crate::doctor::finding::Urgency as Verdict;
            pub use crate::doctor::logs::model::{
                ConfigClue as Clue, LogEventKind as MomentKind, LoggedFailure as Failure,
            };

            renamed_types! {
                Evidence = doctor::logs::model::EvidenceLine;
                Failing = doctor::logs::model::RecentFailure;
                Incident = doctor::logs::model::Incident;
                LeftOut = doctor::logs::model::Omissions;
                Moment = doctor::logs::model::LogEvent;
                Peer = doctor::logs::model::PeerCount;
                Reading = doctor::logs::model::LogReport;
                Related = doctor::logs::model::RelatedLines;
                Totals = doctor::logs::model::LogTotals;
                UnknownLine = doctor::logs::model::UnknownLine;
            }
        }

        pub mod report {
            pub use crate::doctor::logs::report::markdown::render_markdown as markdown;
        }
    }

    pub mod opened {
        pub use crate::doctor::input::file::{UnusableInput as Unusable, open};

        renamed_types! { Opened<'r> = doctor::input::file::OpenedFile; }
    }

    pub mod prose {
        pub use crate::base::markdown::{TextSpan as Piece, parse_spans as pieces};
        pub use crate::compat::removed::commands;
        pub use crate::doctor::finding::prose::{parse_sources as links, split_into_passages as passages};

        renamed_types! { Passage<'a> = doctor::finding::prose::Passage; }
    }

    pub mod report {
        pub use crate::doctor::case::report::{
            Urgency, describe_origin as origin, format_finding_counts as counts,
            link_to_configs as explained, render_markdown as markdown,
        };

        renamed_types! {
            ConfigPart = doctor::case::report::NamedConfigReport;
            Report = doctor::case::report::InputsReport;
        }
    }

    pub mod together {
        pub use crate::doctor::case::cross_check::compare;

        renamed_types! {
            Contradiction = doctor::config::ConfigFinding;
            LogFacts = doctor::case::cross_check::LogFacts;
            Seen<'p> = doctor::case::cross_check::RingObservation;
        }
    }

    pub mod unpack {
        pub use crate::doctor::input::archive::{
            MAX_ARCHIVE_BYTES as MOST_BYTES, UnpackError, decode_if_small as short, decode_text as plain,
            is_archive as is_packed, is_kubernetes_list as is_list, unpack,
        };

        renamed_types! { Inner = doctor::input::archive::ArchivedFile; }
    }

    pub mod with_configs {
        pub use crate::doctor::case::config_causes::link_to_configs as explained;
    }
}

pub mod lab {
    pub use crate::simulator::{
        SimulatorError as LabError, Speed, StopCondition as Until, compute_verdicts as verdicts,
        observe_ring as look_at_ring,
    };

    renamed_types! {
        AllPushes = simulator::PushOutcomeCache;
        Answer = simulator::RequestVerdict;
        Branch = simulator::Branch;
        Clock = simulator::PlaybackClock;
        Found = simulator::SearchHit;
        Frame = simulator::FrameResult;
        Laboratory = simulator::Simulator;
        LogStore = simulator::LogStore;
        Record = simulator::RunRecord;
        Sample = simulator::Sample;
        Series = simulator::Series;
        Verdicts = simulator::Verdicts;
    }

    pub mod chart {
        pub use crate::simulator::view::chart::{
            ChartSubject as Subject, Marker as Sign, marker_for as sign_of,
        };

        renamed_types! {
            Chart = simulator::view::chart::TimeChart;
            Line = simulator::view::chart::ChartLine;
            Trace = simulator::view::chart::LineStyle;
        }
    }

    pub mod cluster_picture {
        pub use crate::simulator::view::cluster_picture::min_flight_time as flight;

        renamed_types! {
            ClusterPicture = simulator::view::cluster_picture::ClusterDiagram;
            Parted = simulator::view::cluster_picture::PartitionGesture;
        }
    }

    pub mod compare {
        pub use crate::simulator::playback::compare::titles;
    }

    pub mod course {
        pub use crate::simulator::run::health_history::is_missing;

        renamed_types! {
            Condition = simulator::run::health_history::ClusterHealth;
            Course = simulator::run::health_history::HealthHistory;
            Recovery = simulator::run::health_history::Recovery;
            Watch = simulator::run::health_history::HealthProbe;
        }
    }

    pub mod demo {
        pub use crate::simulator::setup::demo::{PODS, ring_url as address};

        renamed_types! { Demo = simulator::setup::demo::DemoCluster; }
    }

    pub mod drill {
        pub use crate::drill::{
            Action as Deed, Assessment as Call, Difficulty as Level, DrillLinkError as InvitationError,
        };

        renamed_types! {
            Bookmark = drill::Bookmark;
            Drill = drill::Drill;
            Invitation = drill::DrillSet;
            Outcome = drill::TrialOutcome;
            Review = drill::DrillReview;
            Trial = drill::Trial;
        }

        pub mod deed {
            pub use crate::drill::action::Action as Deed;
        }

        pub mod link {
            pub use crate::drill::link::{Difficulty as Level, DrillLinkError as InvitationError};

            renamed_types! { Invitation = drill::link::DrillSet; }
        }

        pub mod progress {
            pub use crate::drill::score::DrillProgress as Progress;

            renamed_types! { Score = drill::score::DrillScore; }
        }

        pub mod review {
            pub use crate::drill::review::{Assessment as Call, describe_outcome as told};

            renamed_types! { Review = drill::review::DrillReview; }
        }

        pub mod seen {
            pub use crate::compat::removed::short_age;

            renamed_types! {
                Alert = drill::evidence::Alert;
                Entry = drill::evidence::RingRow;
                Line = drill::evidence::LogGroup;
                PodRow = drill::evidence::PodRow;
                Reach = drill::evidence::PortCheck;
            }
        }

        pub mod trial {
            pub use crate::drill::trial::TRIAL_SECS as WATCHED;

            renamed_types! {
                Outcome = drill::trial::TrialOutcome;
                Trial = drill::trial::Trial;
            }
        }
    }

    pub mod ending {
        pub use crate::simulator::narration::ending::{
            description as about, for_finished_run as ending, for_scenario as of,
        };

        renamed_types! { Ending = simulator::narration::ending::ScenarioEnding; }
    }

    pub mod figure {
        pub use crate::figure::{
            Autoplay as Play, FigureControls as Controls, FigureOptionsError as OpeningError,
            FigureProbe as Question, FigureProbeError as QuestionError, GoalError,
        };

        renamed_types! {
            Figure = figure::Figure;
            Goal = figure::Goal;
            Opening = figure::FigureOptions;
            Pursuit = figure::GoalProgress;
            Reached = figure::GoalReached;
            Verdict = figure::StatusBadge;
        }
    }

    pub mod from_ring {
        pub use crate::simulator::setup::from_ring::{
            FromRingError, MAX_INSTANCES as MOST_INSTANCES, scenario_from_ring,
        };

        renamed_types! { ScenarioAt = simulator::setup::from_ring::ScenarioAt; }
    }

    pub mod inspect {
        pub use crate::simulator::view::inspect::{
            RowTone as Tone, inspect_cluster as cluster, inspect_instance as instance, inspect_link as link,
            inspect_message as message, inspect_node as node, inspect_zone as zone, messages_between,
            summary_section as brief,
        };

        renamed_types! {
            Fact = simulator::view::inspect::InspectorRow;
            InFlight = simulator::view::inspect::InFlightMessage;
            Section = simulator::view::inspect::InspectorSection;
        }

        pub mod pages {
            pub use crate::simulator::view::inspect::endpoints::{
                endpoint_paths as paths, peek_endpoint as ask, pretty_json as pretty,
            };
        }
    }

    pub mod log_store {
        pub use crate::simulator::run::log_store::{MAX_LINES as MOST_LINES, highlight as marked};

        renamed_types! {
            Filter = simulator::run::log_store::LogFilter;
            Line = simulator::run::log_store::StoredLogLine;
            LogStore = simulator::run::log_store::LogStore;
            View<'a> = simulator::run::log_store::LogView;
        }
    }

    pub mod menu {
        pub use crate::simulator::actions::menu::{
            MenuAction as Act, MenuGroup as Group, MenuPrompt as Question, MenuTarget as Target,
            common_disabled_reason as why_not, menu_for, pod_serving_ring as ring_page_for,
            primary_actions as usual,
        };

        renamed_types! { MenuItem = simulator::actions::menu::MenuItem; }
    }

    pub mod moments {
        pub use crate::simulator::narration::event_list::{
            TimelineEventKind as Kind, timeline_events as moments, upcoming_events as coming,
        };

        renamed_types! { Moment = simulator::narration::event_list::TimelineEvent; }
    }

    pub mod narration {
        pub use crate::simulator::narration::{
            describe_remaining_faults as damage, idle_hint as invitation, legend, narrate,
        };
    }

    pub mod observe {
        pub use crate::simulator::view::snapshot::{
            all_rings_correct as all_agree, collect_messages as messages, observe_ring as look_at_ring,
            observe_ring_from as look_at_ring_from, observer_time as clock_of, ownership_spread,
            refresh_ring, ring_seen_by as ring_of, take_sample as sample,
        };

        renamed_types! {
            Observer = simulator::view::snapshot::SnapshotBuilder;
            SnapshotRequest = simulator::view::snapshot::SnapshotRequest;
        }
    }

    pub mod parting {
        pub use crate::simulator::actions::partition::partition_command as apart;
    }

    pub mod parts {
        pub use crate::simulator::view::islands::find_islands as parts;

        renamed_types! { Part = simulator::view::islands::Island; }
    }

    pub mod plan {
        pub use crate::simulator::actions::script::{
            ScriptError as PlanError, executed_count as done, execution_order as in_order, parse,
            scalar_fields as fields, templates, to_json, with_field,
        };
    }

    pub mod reach {
        pub use crate::simulator::health::reachability::missing_entry_points as unattended;

        renamed_types! { CutOff = simulator::health::reachability::CutOffProcess; }
    }

    pub mod remedy {
        renamed_types! {
            Adviser = simulator::actions::remedy::Adviser;
            Remedy = simulator::actions::remedy::Remedy;
        }
    }

    pub mod ring_view {
        pub use crate::simulator::view::ring_view::{
            colour_indices as colours, next_heartbeat, responding_instances as answering,
        };

        renamed_types! {
            RingObserver = simulator::view::ring_view::RingViewBuilder;
            Services = simulator::view::ring_view::RequestStatus;
            Traced = simulator::view::ring_view::StreamSelection;
        }
    }

    pub mod rolling {
        pub use crate::sim::experiment::rolling_update::RequestKind as What;

        renamed_types! {
            Failing = sim::experiment::rolling_update::FailurePeriod;
            Outcome = sim::experiment::rolling_update::RolloutOutcome;
            Rolling = sim::experiment::rolling_update::RolloutRun;
        }
    }

    pub mod settings {
        pub use crate::simulator::setup::settings::{
            ChangeEffect, SettingEdit as Edit, SettingKind as Kind, SettingSection as Section,
            SettingValues as Values, SettingsDraft as Draft, add_group, all, can_change_live as is_live,
            effective_scenario as running, find, group_settings as of_group, ingester_layout as front,
            live_command, remove_group, search, set, with_ingesters, with_zones,
        };

        renamed_types! {
            Change = simulator::setup::settings::SettingChange;
            Front = simulator::setup::settings::IngesterLayout;
            Setting = simulator::setup::settings::Setting;
        }
    }

    pub mod share {
        pub use crate::simulator::share::{
            EmbedFormat as Form, EmbedTheme as Theme, FingerprintCheck, LinkError,
            MAX_FILE_BYTES as LONGEST_FILE, MAX_LINK_BYTES as LONGEST_LINK,
            asset_file_names as program_files, figure_attributes as attributes, minimal_json as minimal,
            standalone_html as one_file,
        };

        renamed_types! {
            Program<'a> = simulator::share::FigureAssets;
            Shared = simulator::share::Permalink;
            Snippets = simulator::share::EmbedSnippets;
            TooLong = simulator::share::LinkTooLong;
            Wish = simulator::share::EmbedOptions;
        }
    }

    pub mod story {
        pub use crate::simulator::story::{
            DEFAULT_STREAM as STREAM, is_main_event as is_event, main_events as events,
            opening_time as opens_at, stream_to_trace as stream_of,
        };
    }

    pub mod until {
        pub use crate::simulator::playback::run_until::{
            MAX_SEARCH_TIME as LONGEST, SearchProgress as Progress, StopCondition as Until,
        };

        renamed_types! {
            Found = simulator::playback::run_until::SearchHit;
            Search = simulator::playback::run_until::ConditionSearch;
            UntilError = simulator::playback::run_until::ParseConditionError;
        }
    }

    pub mod upgrade {
        pub use crate::plan::{PatchError, PlanError, PlanVerdict as Verdict, respond};

        renamed_types! {
            Asked = plan::PlanRequest;
            Assumption = plan::Assumption;
            File = plan::PlanFile;
            Plan = plan::Plan;
            Remedy = plan::Remedy;
            Rollout = plan::RolloutSummary;
            Row = plan::PlanRow;
            Stretch = plan::PlanFailurePeriod;
        }
    }

    pub mod verdicts {
        pub use crate::simulator::health::verdicts::{
            AffectedStreams as Streams, compute_verdicts as verdicts, push_label as push_word,
            query_label as query_word,
        };

        renamed_types! {
            AllPushes = simulator::health::verdicts::PushOutcomeCache;
            Answer = simulator::health::verdicts::RequestVerdict;
            Verdicts = simulator::health::verdicts::Verdicts;
        }
    }

    pub mod whatif {
        pub use crate::whatif::{
            AllowedValues as Choice, BarChart as Bars, ChartUnit as Unit, QUESTIONS,
            SITE_PLACEHOLDER as SITE, WhatifError, respond,
        };

        renamed_types! {
            Answer = whatif::WhatIfAnswer;
            Asked = whatif::WhatIfQuery;
            Estimate = whatif::Estimate;
            Grid = whatif::SecondAxis;
            Job = whatif::WhatIfJob;
            Knob = whatif::Parameter;
            Offer = whatif::SuggestedValue;
            Point = whatif::DataPoint;
            Question = whatif::Question;
            Samples = whatif::Samples;
        }
    }

    pub mod yaml {
        pub use crate::simulator::setup::yaml::to_loki_yaml;
    }
}
