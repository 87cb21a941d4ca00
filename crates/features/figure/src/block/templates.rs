//! The blocks with which an author starts. The first story is the worst row of the cluster's table.

use ringside_change::event::Event;
use ringside_change::outcome::EventOutcome;
use ringside_change::words::{describe_event, pod_noun};
use ringside_engine::base::text::capitalize;

use super::rows::{Row, RowScript, Subject, find_worst_row, write_wait};
use super::{BlockError, FigureBlock};

pub(crate) const EXAMPLE: &str =
    "mode: simple-scalable\ningesters: 3\nstorage: object-store\nunready-pods: off\n";
/// The example needs no table, because a test holds this to it.
const WORST_FOR_EXAMPLE: Event = Event::Crash { pods: 2 };

/// `cluster` has the author's cluster lines, or is empty. `outcomes` are those of its table, by row: a story needs them.
/// Any other name gives the ring.
pub fn write_template(
    name: &str,
    cluster: &str,
    outcomes: &[Option<EventOutcome>],
) -> Result<String, BlockError> {
    let example = match name {
        "incident" | "pods" => EXAMPLE,
        "survives" => {
            "mode: single-binary\ningesters: 1\nreplication-factor: 1\nstorage: filesystem\n\
                       flush-on-shutdown: on\nunready-pods: on\nchart: community\n"
        }
        "zone" => "mode: distributed\ningesters: 9\nzones: 3\nstorage: object-store\nvolumes: on\n",
        _ => "ingesters: 6\nreplication-factor: 3\n",
    };
    let lines = if cluster.is_empty() { example } else { cluster };
    let block = FigureBlock::parse(lines)?;
    let rest = match name {
        "survives" => "\nview: survives\n".to_owned(),
        "pods" => "\nview: pods\ncaption: A push and a query in our Loki\n".to_owned(),
        "incident" | "zone" if let Ok(subject) = Subject::of(&block) => match subject.zone(1) {
            Some(zone) if name == "zone" => write_zone_outage(zone),
            _ if cluster.is_empty() => {
                subject.write_story(Some((WORST_FOR_EXAMPLE, EventOutcome::default())))
            }
            _ => subject.write_story(find_worst_row(subject.shape, outcomes)),
        },
        _ => "\nhint: Click an ingester to kill it.\n".to_owned(),
    };
    Ok(format!("{lines}{rest}"))
}

/// The story of any row, for these cluster lines.
pub fn write_row(cluster: &str, row: Row) -> Result<String, BlockError> {
    Ok(cluster.to_owned() + &Subject::of(&FigureBlock::parse(cluster)?)?.write_story(Some(row)))
}

impl Subject {
    /// A cluster whose requests fail without any fault has no rows.
    fn write_story(&self, row: Option<Row>) -> String {
        let noun = pod_noun(self.shape);
        let opening = match (self.shape.ingesters, noun) {
            (1, _) => format!("The {noun} is running."),
            (_, "container") => "All containers are running.".to_owned(),
            _ if self.shape.platform.is_kubernetes() => "All pods are running.".to_owned(),
            _ => "All of Loki is running.".to_owned(),
        };
        let Some(row @ (event, _)) = row else {
            return format!("caption: Our Loki without any fault\n\nstep: {opening}\nwait: 1m\n");
        };

        let name = describe_event(self.shape, event);
        let RowScript { fault, fault_secs, repair, recovery_secs } = self.script(row);
        let mut story =
            format!("caption: If {name}\n\nstep: {opening}\n\nstep: {}.\n{fault}", capitalize(&name));
        story += &write_wait(fault_secs);
        if recovery_secs > 0 || !repair.is_empty() {
            story += &format!("\nstep: {}\n{repair}{}", self.describe_repair(row), write_wait(recovery_secs));
        }
        story
    }
}

fn write_zone_outage(name: &str) -> String {
    format!(
        "caption: When a zone goes down\n\n\
         step: All zones are up.\n\n\
         step: Zone {name} is down.\ndo: lose zone {name}\nwait: 70s\n\n\
         step: It is back.\ndo: start zone {name}\nwait: 2m\n"
    )
}
