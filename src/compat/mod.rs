//! The public paths and names of earlier releases, so that programs written against them keep compiling.
//! Ringside itself uses nothing in here.
//!
//! A struct is a deprecated alias. Everything else is a hidden re-export, because variants and tuple
//! constructors can't be imported through an alias. A module that still exists takes its old names from the
//! `in_…` module below. Renamed methods are wrappers in `methods`.

#![allow(deprecated, reason = "this module is made of deprecated names")]

mod kubectl_text;
mod methods;
mod removed;

pub mod diagnose {

    pub mod case {
        pub use crate::doctor::case::{DetectedInput as TakenFor, UnusableInput as Unusable};

        #[deprecated = "use `doctor::case::ClusterInputs`"]
        pub type Case<'a> = crate::doctor::case::ClusterInputs<'a>;
        #[deprecated = "use `doctor::case::CheckResult`"]
        pub type Judged = crate::doctor::case::CheckResult;
    }

    pub mod config {
        pub use crate::compat::removed::masked;
        pub use crate::doctor::config::{
            ConfigError, ConfigFlavour as Flavour, ConfigValue as Value, DeploymentMode as Mode, MAX_BYTES,
            MAX_DEPTH, MAX_NODES, MAX_SCALAR_BYTES, Product, Severity, ValueOrigin as Origin,
            build_scenario as scenario, build_setting_fix as set, compare, diff_configs as changes, examine,
            syntax_error_report as refused, without_password,
        };

        #[deprecated = "use `doctor::config::ConfigChange`"]
        pub type Change = crate::doctor::config::ConfigChange;
        #[deprecated = "use `doctor::config::NamedConfigReport`"]
        pub type ConfigPart = crate::doctor::config::NamedConfigReport;
        #[deprecated = "use `doctor::config::EffectiveValue`"]
        pub type EffectiveValue = crate::doctor::config::EffectiveValue;
        #[deprecated = "use `doctor::config::ConfigReport`"]
        pub type Examined = crate::doctor::config::ConfigReport;
        #[deprecated = "use `doctor::config::ConfigFinding`"]
        pub type Finding = crate::doctor::config::ConfigFinding;
        #[deprecated = "use `doctor::config::Fix`"]
        pub type Fix = crate::doctor::config::Fix;
        #[deprecated = "use `doctor::config::ZoneMigration`"]
        pub type Migration = crate::doctor::config::ZoneMigration;
        #[deprecated = "use `doctor::config::ComponentReplicas`"]
        pub type Replicas = crate::doctor::config::ComponentReplicas;
        #[deprecated = "use `doctor::config::ConfigScenario`"]
        pub type Simulated = crate::doctor::config::ConfigScenario;
        #[deprecated = "use `doctor::config::Topology`"]
        pub type Topology = crate::doctor::config::Topology;
        #[deprecated = "use `doctor::config::RolloutSettings`"]
        pub type Updates = crate::doctor::config::RolloutSettings;
    }

    pub mod evidence {
        pub use crate::doctor::rings::{
            IncidentSection as Part, Readiness, Verdict, diagnose as judge, diagnose_all as judge_all,
            fetch_all_rings_step as ask_all, has_wrong_clock, process_states as processes,
        };

        #[deprecated = "use `doctor::rings::RingAssumptions`"]
        pub type Assumed = crate::doctor::rings::RingAssumptions;
        #[deprecated = "use `doctor::rings::Finding`"]
        pub type Finding = crate::doctor::rings::Finding;
        #[deprecated = "use `doctor::rings::NextStep`"]
        pub type First = crate::doctor::rings::NextStep;
        #[deprecated = "use `doctor::rings::ClusterDiagnosis`"]
        pub type Situation = crate::doctor::rings::ClusterDiagnosis;
        #[deprecated = "use `doctor::rings::ProcessEvidence`"]
        pub type Witness = crate::doctor::rings::ProcessEvidence;

        pub mod gather {
            pub use crate::doctor::rings::facts::gather::{
                add_pages as add, add_recording, add_source, is_named_after_endpoint as is_named_after_page,
            };
        }
    }

    pub mod finding {
        pub use crate::doctor::finding::{IncidentSection as Part, Severity, Urgency, Verdict};

        #[deprecated = "use `doctor::finding::Finding`"]
        pub type Finding = crate::doctor::finding::Finding;
        #[deprecated = "use `doctor::finding::NextStep`"]
        pub type First = crate::doctor::finding::NextStep;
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

        #[deprecated = "use `doctor::logs::LogAnalyzer`"]
        pub type Decoder<'o> = crate::doctor::logs::LogAnalyzer<'o>;
        #[deprecated = "use `doctor::logs::EvidenceLine`"]
        pub type Evidence = crate::doctor::logs::EvidenceLine;
        #[deprecated = "use `doctor::logs::RecentFailure`"]
        pub type Failing = crate::doctor::logs::RecentFailure;
        #[deprecated = "use `doctor::logs::Incident`"]
        pub type Incident = crate::doctor::logs::Incident;
        #[deprecated = "use `doctor::logs::Omissions`"]
        pub type LeftOut = crate::doctor::logs::Omissions;
        #[deprecated = "use `doctor::logs::LogEvent`"]
        pub type Moment = crate::doctor::logs::LogEvent;
        #[deprecated = "use `doctor::logs::PeerCount`"]
        pub type Peer = crate::doctor::logs::PeerCount;
        #[deprecated = "use `doctor::logs::LogReport`"]
        pub type Reading = crate::doctor::logs::LogReport;
        #[deprecated = "use `doctor::logs::RelatedLines`"]
        pub type Related = crate::doctor::logs::RelatedLines;
        #[deprecated = "use `doctor::logs::ObservedLine`"]
        pub type Seen = crate::doctor::logs::ObservedLine;
        #[deprecated = "use `doctor::logs::LogTotals`"]
        pub type Totals = crate::doctor::logs::LogTotals;
        #[deprecated = "use `doctor::logs::UnknownLine`"]
        pub type UnknownLine = crate::doctor::logs::UnknownLine;
        #[deprecated = "use `doctor::logs::LineVerdicts`"]
        pub type Verdicts = crate::doctor::logs::LineVerdicts;

        pub mod catalogue {
            pub use crate::doctor::logs::catalogue::{
                CATALOGUE_JSON as EMBEDDED, CatalogueError, EntryRole as Role, FailureEffect as Effect,
                LifecycleMark as Mark, LinePart as Part, Rating as Kind, Rating,
            };

            #[deprecated = "use `doctor::logs::catalogue::Catalogue`"]
            pub type Catalogue = crate::doctor::logs::catalogue::Catalogue;
            #[deprecated = "use `doctor::logs::catalogue::RuleCondition`"]
            pub type Condition = crate::doctor::logs::catalogue::RuleCondition;
            #[deprecated = "use `doctor::logs::catalogue::CatalogueEntry`"]
            pub type Entry = crate::doctor::logs::catalogue::CatalogueEntry;
            #[deprecated = "use `doctor::logs::catalogue::RatingRule`"]
            pub type Rule = crate::doctor::logs::catalogue::RatingRule;
        }

        pub mod reading {
            pub use crate::doctor::finding::Urgency as Verdict;
            pub use crate::doctor::logs::model::{
                ConfigClue as Clue, LogEventKind as MomentKind, LoggedFailure as Failure,
            };

            #[deprecated = "use `doctor::logs::model::EvidenceLine`"]
            pub type Evidence = crate::doctor::logs::model::EvidenceLine;
            #[deprecated = "use `doctor::logs::model::RecentFailure`"]
            pub type Failing = crate::doctor::logs::model::RecentFailure;
            #[deprecated = "use `doctor::logs::model::Incident`"]
            pub type Incident = crate::doctor::logs::model::Incident;
            #[deprecated = "use `doctor::logs::model::Omissions`"]
            pub type LeftOut = crate::doctor::logs::model::Omissions;
            #[deprecated = "use `doctor::logs::model::LogEvent`"]
            pub type Moment = crate::doctor::logs::model::LogEvent;
            #[deprecated = "use `doctor::logs::model::PeerCount`"]
            pub type Peer = crate::doctor::logs::model::PeerCount;
            #[deprecated = "use `doctor::logs::model::LogReport`"]
            pub type Reading = crate::doctor::logs::model::LogReport;
            #[deprecated = "use `doctor::logs::model::RelatedLines`"]
            pub type Related = crate::doctor::logs::model::RelatedLines;
            #[deprecated = "use `doctor::logs::model::LogTotals`"]
            pub type Totals = crate::doctor::logs::model::LogTotals;
            #[deprecated = "use `doctor::logs::model::UnknownLine`"]
            pub type UnknownLine = crate::doctor::logs::model::UnknownLine;
        }

        pub mod report {
            pub use crate::doctor::logs::report::markdown::render_markdown as markdown;
        }
    }

    pub mod opened {
        pub use crate::doctor::input::file::{UnusableInput as Unusable, open};

        #[deprecated = "use `doctor::input::file::OpenedFile`"]
        pub type Opened<'r> = crate::doctor::input::file::OpenedFile<'r>;
    }

    pub mod prose {
        pub use crate::base::markdown::{TextSpan as Piece, parse_spans as pieces};
        pub use crate::compat::removed::commands;
        pub use crate::doctor::finding::prose::{parse_sources as links, split_into_passages as passages};

        #[deprecated = "use `doctor::finding::prose::Passage`"]
        pub type Passage<'a> = crate::doctor::finding::prose::Passage<'a>;
    }

    pub mod report {
        pub use crate::doctor::case::report::{
            Urgency, describe_origin as origin, format_finding_counts as counts,
            link_to_configs as explained, render_markdown as markdown,
        };

        #[deprecated = "use `doctor::case::report::NamedConfigReport`"]
        pub type ConfigPart = crate::doctor::case::report::NamedConfigReport;
        #[deprecated = "use `doctor::case::report::InputsReport`"]
        pub type Report = crate::doctor::case::report::InputsReport;
    }

    pub mod together {
        pub use crate::doctor::case::cross_check::compare;

        #[deprecated = "use `doctor::config::ConfigFinding`"]
        pub type Contradiction = crate::doctor::config::ConfigFinding;
        #[deprecated = "use `doctor::case::cross_check::LogFacts`"]
        pub type LogFacts = crate::doctor::case::cross_check::LogFacts;
        #[deprecated = "use `doctor::case::cross_check::RingObservation`"]
        pub type Seen<'p> = crate::doctor::case::cross_check::RingObservation<'p>;
    }

    pub mod unpack {
        pub use crate::doctor::input::archive::{
            MAX_ARCHIVE_BYTES as MOST_BYTES, UnpackError, decode_if_small as short, decode_text as plain,
            is_archive as is_packed, is_kubernetes_list as is_list, unpack,
        };

        #[deprecated = "use `doctor::input::archive::ArchivedFile`"]
        pub type Inner = crate::doctor::input::archive::ArchivedFile;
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

    #[deprecated = "use `simulator::PushOutcomeCache`"]
    pub type AllPushes = crate::simulator::PushOutcomeCache;
    #[deprecated = "use `simulator::RequestVerdict`"]
    pub type Answer = crate::simulator::RequestVerdict;
    #[deprecated = "use `simulator::Branch`"]
    pub type Branch = crate::simulator::Branch;
    #[deprecated = "use `simulator::PlaybackClock`"]
    pub type Clock = crate::simulator::PlaybackClock;
    #[deprecated = "use `simulator::SearchHit`"]
    pub type Found = crate::simulator::SearchHit;
    #[deprecated = "use `simulator::FrameResult`"]
    pub type Frame = crate::simulator::FrameResult;
    #[deprecated = "use `simulator::Simulator`"]
    pub type Laboratory = crate::simulator::Simulator;
    #[deprecated = "use `simulator::LogStore`"]
    pub type LogStore = crate::simulator::LogStore;
    #[deprecated = "use `simulator::RunRecord`"]
    pub type Record = crate::simulator::RunRecord;
    #[deprecated = "use `simulator::Sample`"]
    pub type Sample = crate::simulator::Sample;
    #[deprecated = "use `simulator::Series`"]
    pub type Series = crate::simulator::Series;
    #[deprecated = "use `simulator::Verdicts`"]
    pub type Verdicts = crate::simulator::Verdicts;

    pub mod chart {
        pub use crate::simulator::view::chart::{
            ChartSubject as Subject, Marker as Sign, marker_for as sign_of,
        };

        #[deprecated = "use `simulator::view::chart::TimeChart`"]
        pub type Chart = crate::simulator::view::chart::TimeChart;
        #[deprecated = "use `simulator::view::chart::ChartLine`"]
        pub type Line = crate::simulator::view::chart::ChartLine;
        #[deprecated = "use `simulator::view::chart::LineStyle`"]
        pub type Trace = crate::simulator::view::chart::LineStyle;
    }

    pub mod cluster_picture {
        pub use crate::simulator::view::cluster_picture::min_flight_time as flight;

        #[deprecated = "use `simulator::view::cluster_picture::ClusterDiagram`"]
        pub type ClusterPicture = crate::simulator::view::cluster_picture::ClusterDiagram;
        #[deprecated = "use `simulator::view::cluster_picture::PartitionGesture`"]
        pub type Parted = crate::simulator::view::cluster_picture::PartitionGesture;
    }

    pub mod compare {
        pub use crate::simulator::playback::compare::titles;
    }

    pub mod course {
        pub use crate::simulator::run::health_history::is_missing;

        #[deprecated = "use `simulator::run::health_history::ClusterHealth`"]
        pub type Condition = crate::simulator::run::health_history::ClusterHealth;
        #[deprecated = "use `simulator::run::health_history::HealthHistory`"]
        pub type Course = crate::simulator::run::health_history::HealthHistory;
        #[deprecated = "use `simulator::run::health_history::Recovery`"]
        pub type Recovery = crate::simulator::run::health_history::Recovery;
        #[deprecated = "use `simulator::run::health_history::HealthProbe`"]
        pub type Watch = crate::simulator::run::health_history::HealthProbe;
    }

    pub mod demo {
        pub use crate::simulator::setup::demo::{PODS, ring_url as address};

        #[deprecated = "use `simulator::setup::demo::DemoCluster`"]
        pub type Demo = crate::simulator::setup::demo::DemoCluster;
    }

    pub mod drill {
        pub use crate::drill::{
            Action as Deed, Assessment as Call, Difficulty as Level, DrillLinkError as InvitationError,
        };

        #[deprecated = "use `drill::Bookmark`"]
        pub type Bookmark = crate::drill::Bookmark;
        #[deprecated = "use `drill::Drill`"]
        pub type Drill = crate::drill::Drill;
        #[deprecated = "use `drill::DrillSet`"]
        pub type Invitation = crate::drill::DrillSet;
        #[deprecated = "use `drill::TrialOutcome`"]
        pub type Outcome = crate::drill::TrialOutcome;
        #[deprecated = "use `drill::DrillReview`"]
        pub type Review = crate::drill::DrillReview;
        #[deprecated = "use `drill::Trial`"]
        pub type Trial = crate::drill::Trial;

        pub mod deed {
            pub use crate::drill::action::Action as Deed;
        }

        pub mod link {
            pub use crate::drill::link::{Difficulty as Level, DrillLinkError as InvitationError};

            #[deprecated = "use `drill::link::DrillSet`"]
            pub type Invitation = crate::drill::link::DrillSet;
        }

        pub mod progress {
            pub use crate::drill::score::DrillProgress as Progress;

            #[deprecated = "use `drill::score::DrillScore`"]
            pub type Score = crate::drill::score::DrillScore;
        }

        pub mod review {
            pub use crate::drill::review::{Assessment as Call, describe_outcome as told};

            #[deprecated = "use `drill::review::DrillReview`"]
            pub type Review = crate::drill::review::DrillReview;
        }

        pub mod seen {
            pub use crate::compat::removed::short_age;

            #[deprecated = "use `drill::evidence::Alert`"]
            pub type Alert = crate::drill::evidence::Alert;
            #[deprecated = "use `drill::evidence::RingRow`"]
            pub type Entry = crate::drill::evidence::RingRow;
            #[deprecated = "use `drill::evidence::LogGroup`"]
            pub type Line = crate::drill::evidence::LogGroup;
            #[deprecated = "use `drill::evidence::PodRow`"]
            pub type PodRow = crate::drill::evidence::PodRow;
            #[deprecated = "use `drill::evidence::PortCheck`"]
            pub type Reach = crate::drill::evidence::PortCheck;
        }

        pub mod trial {
            pub use crate::drill::trial::TRIAL_SECS as WATCHED;

            #[deprecated = "use `drill::trial::TrialOutcome`"]
            pub type Outcome = crate::drill::trial::TrialOutcome;
            #[deprecated = "use `drill::trial::Trial`"]
            pub type Trial = crate::drill::trial::Trial;
        }
    }

    pub mod ending {
        pub use crate::simulator::narration::ending::{
            description as about, for_finished_run as ending, for_scenario as of,
        };

        #[deprecated = "use `simulator::narration::ending::ScenarioEnding`"]
        pub type Ending = crate::simulator::narration::ending::ScenarioEnding;
    }

    pub mod figure {
        pub use crate::figure::{
            Autoplay as Play, FigureControls as Controls, FigureOptionsError as OpeningError,
            FigureProbe as Question, FigureProbeError as QuestionError, GoalError,
        };

        #[deprecated = "use `figure::Figure`"]
        pub type Figure = crate::figure::Figure;
        #[deprecated = "use `figure::Goal`"]
        pub type Goal = crate::figure::Goal;
        #[deprecated = "use `figure::FigureOptions`"]
        pub type Opening = crate::figure::FigureOptions;
        #[deprecated = "use `figure::GoalProgress`"]
        pub type Pursuit = crate::figure::GoalProgress;
        #[deprecated = "use `figure::GoalReached`"]
        pub type Reached = crate::figure::GoalReached;
        #[deprecated = "use `figure::StatusBadge`"]
        pub type Verdict = crate::figure::StatusBadge;
    }

    pub mod from_ring {
        pub use crate::simulator::setup::from_ring::{
            FromRingError, MAX_INSTANCES as MOST_INSTANCES, scenario_from_ring,
        };

        #[deprecated = "use `simulator::setup::from_ring::ScenarioAt`"]
        pub type ScenarioAt = crate::simulator::setup::from_ring::ScenarioAt;
    }

    pub mod inspect {
        pub use crate::simulator::view::inspect::{
            RowTone as Tone, inspect_cluster as cluster, inspect_instance as instance, inspect_link as link,
            inspect_message as message, inspect_node as node, inspect_zone as zone, messages_between,
            summary_section as brief,
        };

        #[deprecated = "use `simulator::view::inspect::InspectorRow`"]
        pub type Fact = crate::simulator::view::inspect::InspectorRow;
        #[deprecated = "use `simulator::view::inspect::InFlightMessage`"]
        pub type InFlight = crate::simulator::view::inspect::InFlightMessage;
        #[deprecated = "use `simulator::view::inspect::InspectorSection`"]
        pub type Section = crate::simulator::view::inspect::InspectorSection;

        pub mod pages {
            pub use crate::simulator::view::inspect::endpoints::{
                endpoint_paths as paths, peek_endpoint as ask, pretty_json as pretty,
            };
        }
    }

    pub mod log_store {
        pub use crate::simulator::run::log_store::{MAX_LINES as MOST_LINES, highlight as marked};

        #[deprecated = "use `simulator::run::log_store::LogFilter`"]
        pub type Filter = crate::simulator::run::log_store::LogFilter;
        #[deprecated = "use `simulator::run::log_store::StoredLogLine`"]
        pub type Line = crate::simulator::run::log_store::StoredLogLine;
        #[deprecated = "use `simulator::run::log_store::LogStore`"]
        pub type LogStore = crate::simulator::run::log_store::LogStore;
        #[deprecated = "use `simulator::run::log_store::LogView`"]
        pub type View<'a> = crate::simulator::run::log_store::LogView<'a>;
    }

    pub mod menu {
        pub use crate::simulator::actions::menu::{
            MenuAction as Act, MenuGroup as Group, MenuPrompt as Question, MenuTarget as Target,
            common_disabled_reason as why_not, menu_for, pod_serving_ring as ring_page_for,
            primary_actions as usual,
        };

        #[deprecated = "use `simulator::actions::menu::MenuItem`"]
        pub type MenuItem = crate::simulator::actions::menu::MenuItem;
    }

    pub mod moments {
        pub use crate::simulator::narration::event_list::{
            TimelineEventKind as Kind, timeline_events as moments, upcoming_events as coming,
        };

        #[deprecated = "use `simulator::narration::event_list::TimelineEvent`"]
        pub type Moment = crate::simulator::narration::event_list::TimelineEvent;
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

        #[deprecated = "use `simulator::view::snapshot::SnapshotBuilder`"]
        pub type Observer = crate::simulator::view::snapshot::SnapshotBuilder;
        #[deprecated = "use `simulator::view::snapshot::SnapshotRequest`"]
        pub type SnapshotRequest = crate::simulator::view::snapshot::SnapshotRequest;
    }

    pub mod parting {
        pub use crate::simulator::actions::partition::partition_command as apart;
    }

    pub mod parts {
        pub use crate::simulator::view::islands::find_islands as parts;

        #[deprecated = "use `simulator::view::islands::Island`"]
        pub type Part = crate::simulator::view::islands::Island;
    }

    pub mod plan {
        pub use crate::simulator::actions::script::{
            ScriptError as PlanError, executed_count as done, execution_order as in_order, parse,
            scalar_fields as fields, templates, to_json, with_field,
        };
    }

    pub mod reach {
        pub use crate::simulator::health::reachability::missing_entry_points as unattended;

        #[deprecated = "use `simulator::health::reachability::CutOffProcess`"]
        pub type CutOff = crate::simulator::health::reachability::CutOffProcess;
    }

    pub mod remedy {

        #[deprecated = "use `simulator::actions::remedy::Adviser`"]
        pub type Adviser = crate::simulator::actions::remedy::Adviser;
        #[deprecated = "use `simulator::actions::remedy::Remedy`"]
        pub type Remedy = crate::simulator::actions::remedy::Remedy;
    }

    pub mod ring_view {
        pub use crate::simulator::view::ring_view::{
            colour_indices as colours, next_heartbeat, responding_instances as answering,
        };

        #[deprecated = "use `simulator::view::ring_view::RingViewBuilder`"]
        pub type RingObserver = crate::simulator::view::ring_view::RingViewBuilder;
        #[deprecated = "use `simulator::view::ring_view::RequestStatus`"]
        pub type Services = crate::simulator::view::ring_view::RequestStatus;
        #[deprecated = "use `simulator::view::ring_view::StreamSelection`"]
        pub type Traced = crate::simulator::view::ring_view::StreamSelection;
    }

    pub mod rolling {
        pub use crate::sim::experiment::rolling_update::RequestKind as What;

        #[deprecated = "use `sim::experiment::rolling_update::FailurePeriod`"]
        pub type Failing = crate::sim::experiment::rolling_update::FailurePeriod;
        #[deprecated = "use `sim::experiment::rolling_update::RolloutOutcome`"]
        pub type Outcome = crate::sim::experiment::rolling_update::RolloutOutcome;
        #[deprecated = "use `sim::experiment::rolling_update::RolloutRun`"]
        pub type Rolling = crate::sim::experiment::rolling_update::RolloutRun;
    }

    pub mod settings {
        pub use crate::simulator::setup::settings::{
            ChangeEffect, SettingEdit as Edit, SettingKind as Kind, SettingSection as Section,
            SettingValues as Values, SettingsDraft as Draft, add_group, all, can_change_live as is_live,
            effective_scenario as running, find, group_settings as of_group, ingester_layout as front,
            live_command, remove_group, search, set, with_ingesters, with_zones,
        };

        #[deprecated = "use `simulator::setup::settings::SettingChange`"]
        pub type Change = crate::simulator::setup::settings::SettingChange;
        #[deprecated = "use `simulator::setup::settings::IngesterLayout`"]
        pub type Front = crate::simulator::setup::settings::IngesterLayout;
        #[deprecated = "use `simulator::setup::settings::Setting`"]
        pub type Setting = crate::simulator::setup::settings::Setting;
    }

    pub mod share {
        pub use crate::simulator::share::{
            EmbedFormat as Form, EmbedTheme as Theme, FingerprintCheck, LinkError,
            MAX_FILE_BYTES as LONGEST_FILE, MAX_LINK_BYTES as LONGEST_LINK,
            asset_file_names as program_files, figure_attributes as attributes, minimal_json as minimal,
            standalone_html as one_file,
        };

        #[deprecated = "use `simulator::share::FigureAssets`"]
        pub type Program<'a> = crate::simulator::share::FigureAssets<'a>;
        #[deprecated = "use `simulator::share::Permalink`"]
        pub type Shared = crate::simulator::share::Permalink;
        #[deprecated = "use `simulator::share::EmbedSnippets`"]
        pub type Snippets = crate::simulator::share::EmbedSnippets;
        #[deprecated = "use `simulator::share::LinkTooLong`"]
        pub type TooLong = crate::simulator::share::LinkTooLong;
        #[deprecated = "use `simulator::share::EmbedOptions`"]
        pub type Wish = crate::simulator::share::EmbedOptions;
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

        #[deprecated = "use `simulator::playback::run_until::SearchHit`"]
        pub type Found = crate::simulator::playback::run_until::SearchHit;
        #[deprecated = "use `simulator::playback::run_until::ConditionSearch`"]
        pub type Search = crate::simulator::playback::run_until::ConditionSearch;
        #[deprecated = "use `simulator::playback::run_until::ParseConditionError`"]
        pub type UntilError = crate::simulator::playback::run_until::ParseConditionError;
    }

    pub mod upgrade {
        pub use crate::plan::{PatchError, PlanError, PlanVerdict as Verdict, respond};

        #[deprecated = "use `plan::PlanRequest`"]
        pub type Asked = crate::plan::PlanRequest;
        #[deprecated = "use `plan::Assumption`"]
        pub type Assumption = crate::plan::Assumption;
        #[deprecated = "use `plan::PlanFile`"]
        pub type File = crate::plan::PlanFile;
        #[deprecated = "use `plan::Plan`"]
        pub type Plan = crate::plan::Plan;
        #[deprecated = "use `plan::Remedy`"]
        pub type Remedy = crate::plan::Remedy;
        #[deprecated = "use `plan::RolloutSummary`"]
        pub type Rollout = crate::plan::RolloutSummary;
        #[deprecated = "use `plan::PlanRow`"]
        pub type Row = crate::plan::PlanRow;
        #[deprecated = "use `plan::PlanFailurePeriod`"]
        pub type Stretch = crate::plan::PlanFailurePeriod;
    }

    pub mod verdicts {
        pub use crate::simulator::health::verdicts::{
            AffectedStreams as Streams, compute_verdicts as verdicts, push_label as push_word,
            query_label as query_word,
        };

        #[deprecated = "use `simulator::health::verdicts::PushOutcomeCache`"]
        pub type AllPushes = crate::simulator::health::verdicts::PushOutcomeCache;
        #[deprecated = "use `simulator::health::verdicts::RequestVerdict`"]
        pub type Answer = crate::simulator::health::verdicts::RequestVerdict;
        #[deprecated = "use `simulator::health::verdicts::Verdicts`"]
        pub type Verdicts = crate::simulator::health::verdicts::Verdicts;
    }

    pub mod whatif {
        pub use crate::whatif::{
            AllowedValues as Choice, BarChart as Bars, ChartUnit as Unit, QUESTIONS,
            SITE_PLACEHOLDER as SITE, WhatifError, respond,
        };

        #[deprecated = "use `whatif::WhatIfAnswer`"]
        pub type Answer = crate::whatif::WhatIfAnswer;
        #[deprecated = "use `whatif::WhatIfQuery`"]
        pub type Asked = crate::whatif::WhatIfQuery;
        #[deprecated = "use `whatif::Estimate`"]
        pub type Estimate = crate::whatif::Estimate;
        #[deprecated = "use `whatif::SecondAxis`"]
        pub type Grid = crate::whatif::SecondAxis;
        #[deprecated = "use `whatif::WhatIfJob`"]
        pub type Job = crate::whatif::WhatIfJob;
        #[deprecated = "use `whatif::Parameter`"]
        pub type Knob = crate::whatif::Parameter;
        #[deprecated = "use `whatif::SuggestedValue`"]
        pub type Offer = crate::whatif::SuggestedValue;
        #[deprecated = "use `whatif::DataPoint`"]
        pub type Point = crate::whatif::DataPoint;
        #[deprecated = "use `whatif::Question`"]
        pub type Question = crate::whatif::Question;
        #[deprecated = "use `whatif::Samples`"]
        pub type Samples = crate::whatif::Samples;
    }

    pub mod yaml {
        pub use crate::simulator::setup::yaml::to_loki_yaml;
    }
}

pub(crate) mod in_base_encoding {
    pub use crate::base::encoding::to_plain_utf8 as text;

    #[deprecated = "use `base::encoding::Utf16Decoder`"]
    pub type Wide = crate::base::encoding::Utf16Decoder;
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

pub(crate) mod in_cluster {

    pub mod cors {
        pub use crate::cluster::access::cors::{
            ALLOWED_HEADERS, ALLOWED_HOSTS as HOSTS, LISTEN_ADDRESS as LISTEN, MAX_AGE_SECONDS,
            caddy_snippet as caddy, envoy_snippet as envoy, helm_snippet as helm, nginx_snippet as nginx,
            same_origin_snippet as same_origin, snippets, traefik_snippet as traefik,
            tunnel_snippet as tunnel,
        };

        #[deprecated = "use `cluster::access::cors::ProxySnippet`"]
        pub type Snippet = crate::cluster::access::cors::ProxySnippet;
    }

    pub mod endpoint {
        pub use crate::cluster::access::address::{
            EndpointError, MAX_ADDRESSES_IN_LINK as MOST_IN_LINK, RELAY_PREFIX as RELAYED,
            complete_address as complete, curl_command as curl, display_name as name, is_relayed,
            looks_like_address as is_one, sibling_endpoint as sibling, split_origin as split, without_scheme,
        };
    }

    pub mod failure {
        pub use crate::cluster::access::failure::{
            BrowserPermission as Permission, FetchFailure as Failure, host_of, is_local_address,
        };

        #[deprecated = "use `cluster::access::failure::FailedRequest`"]
        pub type Asked = crate::cluster::access::failure::FailedRequest;
        #[deprecated = "use `cluster::access::failure::ProbeResults`"]
        pub type Probes = crate::cluster::access::failure::ProbeResults;
    }

    pub mod memberlist_page {
        pub use crate::cluster::endpoints::memberlist::{is_memberlist_unused as is_unused, parse};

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
        pub use crate::cluster::access::origin::OriginError;
        pub use crate::compat::removed::without_user;

        #[deprecated = "use `cluster::access::origin::Origin`"]
        pub type Origin = crate::cluster::access::origin::Origin;
    }

    pub mod partition_page {
        pub use crate::cluster::endpoints::partition_ring::{parse, try_parse as read};

        #[deprecated = "use `cluster::endpoints::partition_ring::Partition`"]
        pub type Partition = crate::cluster::endpoints::partition_ring::Partition;
    }

    pub mod paths {
        pub use crate::cluster::endpoints::paths::{
            MAX_QUERY_BYTES, MEMBERLIST, PROCESS_PATHS, QueryError, RING_PATHS, all, find,
            rings_and_memberlist,
        };

        #[deprecated = "use `cluster::endpoints::paths::EndpointPath`"]
        pub type RingPath = crate::cluster::endpoints::paths::EndpointPath;
    }

    pub mod place {
        pub use crate::cluster::platform::{
            PlatformCli as Tool, is_valid_namespace as is_namespace, is_valid_pod_name as is_pod,
        };

        #[deprecated = "use `cluster::platform::Platform`"]
        pub type Place = crate::cluster::platform::Platform;
    }

    pub mod ready_page {
        pub use crate::cluster::endpoints::ready::{
            Readiness, names_blocking_instance as names_obstacle, parse,
        };
    }

    pub mod response {
        pub use crate::cluster::endpoints::response::{
            KUBECTL_ERROR_PREFIX as KUBECTL_FAILS, split_responses as each,
        };

        #[deprecated = "use `cluster::endpoints::response::SavedResponse`"]
        pub type Saved<'t> = crate::cluster::endpoints::response::SavedResponse<'t>;
    }

    pub mod ring_page {
        pub use crate::cluster::endpoints::ring::{MAX_PAGE_BYTES, PageError, parse};

        #[deprecated = "use `cluster::endpoints::ring::RingPage`"]
        pub type RingPage = crate::cluster::endpoints::ring::RingPage;
    }

    pub mod which_ring {
        pub use crate::cluster::ring_kind::{detect as of, from_address as at};

        #[deprecated = "use `cluster::ring_kind::OtherRing`"]
        pub type OtherRing = crate::cluster::ring_kind::OtherRing;
    }
}

pub(crate) mod in_cluster_compare {
    pub use crate::cluster::compare::{
        CopyDifference as Difference, HEARTBEAT_TOLERANCE as HEARTBEAT_SLACK, newest_entries as newest,
    };

    #[deprecated = "use `cluster::compare::NewestEntry`"]
    pub type Newest = crate::cluster::compare::NewestEntry;
}

pub(crate) mod in_cluster_history {
    pub use crate::cluster::history::changes_between as between;

    #[deprecated = "use `cluster::history::InstanceChange`"]
    pub type Change = crate::cluster::history::InstanceChange;
    #[deprecated = "use `cluster::history::RosterEntry`"]
    pub type Entry = crate::cluster::history::RosterEntry;
    #[deprecated = "use `cluster::history::RingFrame`"]
    pub type Frame = crate::cluster::history::RingFrame;
    #[deprecated = "use `cluster::history::SourceHistory`"]
    pub type History = crate::cluster::history::SourceHistory;
    #[deprecated = "use `cluster::history::FailedPoll`"]
    pub type Miss = crate::cluster::history::FailedPoll;
}

pub(crate) mod in_cluster_pasted {

    #[deprecated = "use `cluster::pasted::ProcessPages`"]
    pub type Pages = crate::cluster::pasted::ProcessPages;
}

pub(crate) mod in_cluster_pod_list {
    pub use crate::cluster::pod_list::looks_like_pod_list as is_one;
    pub use crate::compat::removed::NOT_RUNNING;
}

pub(crate) mod in_cluster_poller {
    pub use crate::cluster::poller::PollAction as Action;
}

pub(crate) mod in_cluster_recording {
    pub use crate::cluster::recording::{
        looks_like_recording as is_one, parse as read, to_json as write, to_json_with_partitions as write_all,
    };

    #[deprecated = "use `cluster::recording::RecordedSource`"]
    pub type Recorded = crate::cluster::recording::RecordedSource;
}

pub(crate) mod in_cluster_settings {

    #[deprecated = "use `cluster::settings::RingSettings`"]
    pub type Settings = crate::cluster::settings::RingSettings;
}

pub(crate) mod in_cluster_watch {
    pub use crate::cluster::watch::{
        max_heartbeat_gap_for as gap_for, may_be_down as is_silence, time_range as extent,
    };
}

pub(crate) mod in_draw {
    pub use crate::draw::{RealRingTarget as Target, summarize_nodes as nodes_text};

    #[deprecated = "use `draw::RealRingFocus`"]
    pub type Focus = crate::draw::RealRingFocus;
    #[deprecated = "use `draw::RealRingDiagram`"]
    pub type Picture = crate::draw::RealRingDiagram;

    pub mod mark {
        pub use crate::draw::state_style::{
            severity_rank as worst_first, state_css_class as tone, state_symbol as sign,
        };
    }

    pub mod observed {
        pub use crate::draw::real::observed::{
            build_timeline as timeline, fill_beliefs as beliefs, to_instant as instant_of,
            to_wall_time as wall_of,
        };
    }

    pub mod partitions {

        #[deprecated = "use `draw::real::partitions::PartitionsView`"]
        pub type PartitionsView = crate::draw::real::partitions::PartitionsView;
    }
}

pub(crate) mod in_draw_beliefs {
    pub use crate::draw::beliefs::{
        describe_cell as describe, describe_matrix as summary, describe_wrong_beliefs as disagreements,
    };

    #[deprecated = "use `draw::beliefs::BeliefMatrix`"]
    pub type BeliefPicture = crate::draw::beliefs::BeliefMatrix;
}

pub(crate) mod in_draw_geometry {
    pub use crate::draw::geometry::{KEY_COUNT as KEYS, key_at_angle as key_at};

    #[deprecated = "use `draw::geometry::KeySpan`"]
    pub type Span = crate::draw::geometry::KeySpan;
}

pub(crate) mod in_draw_palette {
    pub use crate::draw::palette::{
        CSS_PROPERTIES as PROPERTIES, OWNER_HUE_COUNT as OWNER_HUES, colour_table as colours,
        message_role as role_of, theme_colours as of_theme, tints_to_rgba as pixels,
    };
}

pub(crate) mod in_draw_ring {
    pub use crate::draw::ring::{
        DetailLevel as Scale, LinkFaultKind as Trouble, MAX_COLOURED as COLOURED, RingTarget as Target,
    };
    pub use crate::draw::snapshot::ProcessState as Process;

    #[deprecated = "use `draw::ring::Rect`"]
    pub type Area = crate::draw::ring::Rect;
    #[deprecated = "use `draw::ring::RingInteraction`"]
    pub type Attention = crate::draw::ring::RingInteraction;
    #[deprecated = "use `draw::ring::RingCut`"]
    pub type Cut = crate::draw::ring::RingCut;
    #[deprecated = "use `draw::ring::FlightTiming`"]
    pub type Flight = crate::draw::ring::FlightTiming;
    #[deprecated = "use `draw::ring::FollowedHeartbeat`"]
    pub type Followed = crate::draw::ring::FollowedHeartbeat;
    #[deprecated = "use `draw::ring::IngesterView`"]
    pub type Ingester = crate::draw::ring::IngesterView;
    #[deprecated = "use `draw::ring::RingLayout`"]
    pub type Layout = crate::draw::ring::RingLayout;
    #[deprecated = "use `draw::ring::FaultyLink`"]
    pub type Link = crate::draw::ring::FaultyLink;
    #[deprecated = "use `draw::ring::OtherProcess`"]
    pub type Outsider = crate::draw::ring::OtherProcess;
    #[deprecated = "use `draw::ring::ButtonPlacer`"]
    pub type Room = crate::draw::ring::ButtonPlacer;
    #[deprecated = "use `draw::ring::TracedStream`"]
    pub type Stream = crate::draw::ring::TracedStream;
    #[deprecated = "use `draw::ring::HeartbeatHop`"]
    pub type Way = crate::draw::ring::HeartbeatHop;
}

pub(crate) mod in_draw_snapshot {
    pub use crate::draw::snapshot::{MilestoneCause as Why, MilestoneTopic as Topic};
}

pub(crate) mod in_draw_svg {
    pub use crate::draw::svg::{SvgColours as Colours, escape_xml as escaped, render_svg as write};
}

pub(crate) mod in_draw_table {
    pub use crate::draw::table::{
        InstanceColumn as Column, filter_and_sort as arrange, natural_cmp as natural,
    };

    #[deprecated = "use `draw::table::SortOrder`"]
    pub type Order = crate::draw::table::SortOrder;
    #[deprecated = "use `draw::table::InstanceRow`"]
    pub type Row = crate::draw::table::InstanceRow;
    #[deprecated = "use `draw::table::RowWindow`"]
    pub type Window = crate::draw::table::RowWindow;
}

pub(crate) mod in_draw_timeline {
    pub use crate::draw::Hover as TimelineTarget;
    pub use crate::draw::timeline::describe_timeline as summary;

    #[deprecated = "use `draw::timeline::TimelineDiagram`"]
    pub type TimelinePicture = crate::draw::timeline::TimelineDiagram;
}

pub(crate) mod in_dskit_kv {
    pub use crate::dskit::kv::{
        CasAttempt as Attempt, CasDecision as Answer, DescView as View, count_tombstones as tombstones,
    };

    #[deprecated = "use `dskit::kv::ProcessClock`"]
    pub type Clock = crate::dskit::kv::ProcessClock;
    #[deprecated = "use `dskit::kv::ContestedTokens`"]
    pub type Contested = crate::dskit::kv::ContestedTokens;
    #[deprecated = "use `dskit::kv::MessageDigest`"]
    pub type Digest = crate::dskit::kv::MessageDigest;
    #[deprecated = "use `dskit::kv::RingEdit`"]
    pub type Edit = crate::dskit::kv::RingEdit;
    #[deprecated = "use `dskit::kv::KvStore`"]
    pub type Store = crate::dskit::kv::KvStore;
    #[deprecated = "use `dskit::kv::StateTransition`"]
    pub type Transition = crate::dskit::kv::StateTransition;
    #[deprecated = "use `dskit::kv::MessageRegistry`"]
    pub type Updates = crate::dskit::kv::MessageRegistry;
    #[deprecated = "use `dskit::kv::StoredRing`"]
    pub type Value = crate::dskit::kv::StoredRing;
}

pub(crate) mod in_dskit_lifecycle {
    pub use crate::dskit::lifecycle::{CasKind as Cas, LifecyclerTimer as Timer, StartMode as Starter};

    #[deprecated = "use `dskit::lifecycle::LifecyclerContext`"]
    pub type Context<'a> = crate::dskit::lifecycle::LifecyclerContext<'a>;
    #[deprecated = "use `dskit::lifecycle::InstanceIdentity`"]
    pub type Identity = crate::dskit::lifecycle::InstanceIdentity;
    #[deprecated = "use `dskit::lifecycle::ResumeState`"]
    pub type Past = crate::dskit::lifecycle::ResumeState;
}

pub(crate) mod in_dskit_memberlist {
    pub use crate::dskit::memberlist::{
        MemberState as State, MemberUpdate as Rumour, MemberlistTimer as Timer, NodeEvent as Note,
        NodeName as Name, NodeOutput as Output, ProbeMessage as Head,
    };

    #[deprecated = "use `dskit::memberlist::NodeMeta`"]
    pub type Meta = crate::dskit::memberlist::NodeMeta;
    #[deprecated = "use `dskit::memberlist::BroadcastBatch`"]
    pub type Sent<M> = crate::dskit::memberlist::BroadcastBatch<M>;
}

pub(crate) mod in_dskit_ring {
    pub use crate::dskit::ring::{
        BatchOutcome as Decision, DisplayedState as ShownState, InstanceResponse as Answer,
        SkipReason as Skip,
    };

    #[deprecated = "use `dskit::ring::MergeResult`"]
    pub type Applied = crate::dskit::ring::MergeResult;
    #[deprecated = "use `dskit::ring::WalkStep`"]
    pub type Step = crate::dskit::ring::WalkStep;
    #[deprecated = "use `dskit::ring::TombstoneCounts`"]
    pub type Tombstones = crate::dskit::ring::TombstoneCounts;
    #[deprecated = "use `dskit::ring::WalkTrace`"]
    pub type Walk = crate::dskit::ring::WalkTrace;
}

pub(crate) mod in_dskit_settings {
    pub use crate::dskit::settings::{
        KVSTORE_KEYS as KVSTORE, OTHER_SETTINGS as OTHERS, RingSchema as RingForm, ValueKind as Kind,
        default_bool as is_on, default_count as count, default_duration as span,
    };

    #[deprecated = "use `dskit::settings::RingSection`"]
    pub type RingPlace = crate::dskit::settings::RingSection;
    #[deprecated = "use `dskit::settings::ConfigSection`"]
    pub type Section = crate::dskit::settings::ConfigSection;
    #[deprecated = "use `dskit::settings::RingToggle`"]
    pub type Switch = crate::dskit::settings::RingToggle;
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

    #[deprecated = "use `loki::partitions::IngesterRingAt`"]
    pub type Ingesters<'r> = crate::loki::partitions::IngesterRingAt<'r>;
    #[deprecated = "use `loki::partitions::PartitionReader`"]
    pub type Reader = crate::loki::partitions::PartitionReader;
}

pub(crate) mod in_loki_service {
    pub use crate::loki::service::{
        Availability as Service, describe_failures as failing, predict_push as push, predict_query as query,
    };

    #[deprecated = "use `loki::service::RequestPrediction`"]
    pub type Outlook = crate::loki::service::RequestPrediction;
}

pub(crate) mod in_loki_tally {
    pub use crate::loki::tally::{
        KEY_SPACE_SIZE as ALL_KEYS, estimate_write_stats as estimated_writes, instance_stats as shares,
        write_stats as writes,
    };

    #[deprecated = "use `loki::tally::ReadStats`"]
    pub type Reads = crate::loki::tally::ReadStats;
    #[deprecated = "use `loki::tally::InstanceStats`"]
    pub type Share = crate::loki::tally::InstanceStats;
    #[deprecated = "use `loki::tally::RingStats`"]
    pub type Tally = crate::loki::tally::RingStats;
    #[deprecated = "use `loki::tally::WriteStats`"]
    pub type Writes = crate::loki::tally::WriteStats;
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

    #[deprecated = "use `sim::PacketArrival`"]
    pub type Arrival = crate::sim::PacketArrival;
    #[deprecated = "use `sim::CentralStore`"]
    pub type Central = crate::sim::CentralStore;
    #[deprecated = "use `sim::CentralStoreOptions`"]
    pub type CentralOptions = crate::sim::CentralStoreOptions;
    #[deprecated = "use `sim::InvariantChecker`"]
    pub type Checker = crate::sim::InvariantChecker;
    #[deprecated = "use `sim::JournalEntry`"]
    pub type Entry = crate::sim::JournalEntry;
    #[deprecated = "use `sim::PodGroup`"]
    pub type Group = crate::sim::PodGroup;
    #[deprecated = "use `sim::TracedHeartbeat`"]
    pub type Heartbeat = crate::sim::TracedHeartbeat;
    #[deprecated = "use `sim::HeartbeatDelivery`"]
    pub type News = crate::sim::HeartbeatDelivery;
    #[deprecated = "use `sim::DueEvent`"]
    pub type Planned<E> = crate::sim::DueEvent<E>;
    #[deprecated = "use `sim::IngesterPush`"]
    pub type PushIn = crate::sim::IngesterPush;
    #[deprecated = "use `sim::RequestState`"]
    pub type Requests = crate::sim::RequestState;
    #[deprecated = "use `sim::ModuleInstance`"]
    pub type Running = crate::sim::ModuleInstance;
    #[deprecated = "use `sim::TrafficTotals`"]
    pub type Sent = crate::sim::TrafficTotals;
    #[deprecated = "use `sim::StreamReply`"]
    pub type StreamBack = crate::sim::StreamReply;
    #[deprecated = "use `sim::StreamRequest`"]
    pub type StreamIn = crate::sim::StreamRequest;
    #[deprecated = "use `sim::RequestTotals`"]
    pub type Tally = crate::sim::RequestTotals;
    #[deprecated = "use `sim::WriterPool`"]
    pub type Writers = crate::sim::WriterPool;
}

pub(crate) mod in_sim_experiment {

    #[deprecated = "use `sim::experiment::ExpectationResult`"]
    pub type Checked = crate::sim::experiment::ExpectationResult;
    #[deprecated = "use `sim::experiment::ScenarioReport`"]
    pub type Report = crate::sim::experiment::ScenarioReport;
}

pub(crate) mod in_sim_experiment_convergence {
    pub use crate::sim::experiment::convergence::ConvergenceMetric as Metric;

    #[deprecated = "use `sim::experiment::convergence::KsComparison`"]
    pub type Comparison = crate::sim::experiment::convergence::KsComparison;
    #[deprecated = "use `sim::experiment::convergence::ReferenceData`"]
    pub type Reference = crate::sim::experiment::convergence::ReferenceData;
    #[deprecated = "use `sim::experiment::convergence::Percentiles`"]
    pub type Summary = crate::sim::experiment::convergence::Percentiles;
}

pub(crate) mod in_sim_experiment_swarm {
    pub use crate::sim::experiment::swarm::{
        generate_scenario as scenario, run_scenario as examine, run_seed as run,
    };

    #[deprecated = "use `sim::experiment::swarm::SwarmOutcome`"]
    pub type Outcome = crate::sim::experiment::swarm::SwarmOutcome;
}
