//! What Ringside's own programs need of the library besides its released items. Nothing here is released, so it
//! may change at any time.

pub use ringside_engine::internal::{
    LineAccount, LineState, RunSpec, Trace, generate_run, run_with_line_checks,
};

pub use crate::change::driver::ChangeScript;
pub use crate::change::harm::{Harm, HiddenLines};
pub use crate::change::route::ChangeRoute;
pub use crate::change::route::step::RouteTimers;
pub use crate::change::stage::{Stage, StageEnd};
pub use crate::cluster::access::served_configs::{CONFIGS_PATH, ServedConfigs, UnreadConfig};
pub use crate::cluster::counters::{CounterWatch, FLUSH_RETRY_WINDOW};
pub use crate::cluster::facts::{ClusterFacts, LineHarm};
pub use crate::cluster::follow::answer::ServedCluster;
pub use crate::cluster::services::{HttpService, PodSelection};
pub use crate::cluster::traffic::TrafficSample;
pub use crate::doctor::case::live::{add_found_file, has_unread_input, healthy_lead, log_file_names};
pub use crate::doctor::config::setup::{LayersError, SetupFile, examine_setup, read_layers};
pub use crate::doctor::config::target::uses_ingester_ring;
pub use crate::draw::adaptive_svg::render_adaptive_svg;
pub use crate::draw::space_time::{Focus, SpaceTime, Subject};
use crate::figure::Figure;
pub use crate::figure::block::log::LogBlock;
pub use crate::figure::block::quiz::{Quiz, QuizChoice};
pub use crate::figure::block::{
    BlockError, FigureBlock, resolve_options, scenario_from_ring_page, schedule_actions,
};
pub use crate::figure::explainer::drawing::Drawing;
pub use crate::figure::explainer::ideas::{draw_simulated, draw_static, is_simulated};
pub use crate::figure::spec::FigureSpec;
pub use crate::figure::still::{add_footer, paint_still};
pub use crate::figure::views::{View, find_view};
pub use crate::plan::context::{MissingOld, PlanContext};
pub use crate::plan::kubernetes::launch::{Launch, read_launches};
use crate::simulator::playback::SimulatorError;
pub use crate::simulator::share::outage_picture::{Picture, paint_lanes};
pub use crate::simulator::share::run_link::RunLink;
#[cfg(feature = "web")]
pub use crate::web::figure::setup::{apply_actions, draw_for_print, read_figure, start_figure};
#[cfg(feature = "web")]
pub use crate::web::worker::{serve_plan, serve_questions, serve_runner};
pub use crate::whatif::cluster::examples::{EXAMPLES, Example};
pub use crate::whatif::cluster::open::{OpenQuestion, Outcome};
pub use crate::whatif::cluster::page::comparison_query;
pub use crate::whatif::cluster::reading::{ClusterReading, ReadingError, describe_sources, state_setting};
pub use crate::whatif::cluster::strip::{STRIP_FACTS, StripFact};
pub use crate::whatif::compare::{
    StepData, ValueEdit, comparison_as_markdown, comparison_route, comparison_steps,
};
pub use crate::whatif::notes::AnswerNote;
pub use crate::whatif::supplement::{AnswerTable, Supplement};
pub use crate::whatif::survives::report::SurvivalReport;

impl FigureSpec {
    /// Like [`Figure::new`].
    pub fn start(self) -> Result<Figure, SimulatorError> {
        Figure::from_spec(self)
    }
}
