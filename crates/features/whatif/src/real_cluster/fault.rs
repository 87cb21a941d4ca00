//! What happens to a real cluster's copy in the simulator.

use ringside_engine::sim::{Command, GoDuration};

/// Long enough for the first requests to meet a fault, and short enough to replay with 300 ingesters.
const OPENS_AFTER: GoDuration = GoDuration::secs(5);

/// The default is no fault.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Fault {
    /// What the cluster does, such as `loses a zone`. It has no names, because it stays in shared links.
    pub(super) title: &'static str,
    pub(super) command: Option<Command>,
    /// How long after the command the simulator opens.
    pub(super) opens_after: GoDuration,
}

impl Fault {
    pub(super) fn killing_pod(name: &str) -> Self {
        let command = Some(Command::Kill { pod: name.to_owned(), dark: false });
        Self { title: "loses 1 ingester", command, opens_after: OPENS_AFTER }
    }

    pub(super) fn killing_zone(zone: &str) -> Self {
        let command = Some(Command::Kill { pod: format!("zone:{zone}"), dark: true });
        Self { title: "loses a zone", command, opens_after: OPENS_AFTER }
    }
}
