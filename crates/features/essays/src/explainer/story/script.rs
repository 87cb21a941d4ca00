//! A story as a lesson's block describes it: a run, and the moments at which it stops.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_simulator::share::RunLink;
use serde_json::{Value, json};

use crate::explainer::query::{Query, SettingsError};
use ringside_figure::block::schedule;

/// The headless Service of Loki's Helm chart.
pub(super) const SERVICE: &str = "loki-memberlist";

pub(super) struct Script<'q> {
    pub(super) query: &'q Query,
    pub(super) spec: Scenario,
    /// The instant of the run that the reader sees as 0 s.
    pub(super) origin: Instant,
    /// Never empty.
    pub(super) moments: Vec<Moment<'q>>,
}

pub(super) struct Moment<'q> {
    pub(super) second: u64,
    pub(super) caption: &'q str,
    /// The button that plays on from here. Without one, the story only stops here if this is its end.
    pub(super) button: Option<&'q str>,
    pub(super) name: &'q str,
}

impl<'q> Script<'q> {
    pub(super) fn read(query: &'q Query) -> Result<Self, SettingsError> {
        let moments: Option<Vec<_>> = query.lines("at").map(Moment::parse).collect();
        let origin = Instant::parse(query.text("origin").unwrap_or("0s"));
        Ok(Self {
            query,
            spec: read_run(query)?,
            origin: origin.ok_or_else(|| query.invalid("origin"))?,
            moments: moments.filter(|moments| !moments.is_empty()).ok_or_else(|| query.invalid("at"))?,
        })
    }

    pub(super) fn instant(&self, second: u64) -> Instant {
        self.origin + Duration::from_secs(second)
    }

    pub(super) fn end(&self) -> u64 {
        self.moments[self.moments.len() - 1].second
    }

    pub(super) fn moment_at(&self, second: u64) -> &Moment<'q> {
        self.moments.iter().rfind(|moment| moment.second <= second).unwrap_or(&self.moments[0])
    }

    /// The button that plays on from `second`, and the second at which the story then stops.
    pub(super) fn next_stop(&self, second: u64) -> Option<(&'q str, u64)> {
        let (past, future): (Vec<_>, Vec<_>) =
            self.moments.iter().partition(|moment| moment.second <= second);
        let stop = future.iter().find(|moment| moment.button.is_some()).or(future.last())?;
        Some((past.iter().rev().find_map(|moment| moment.button)?, stop.second))
    }
}

impl<'q> Moment<'q> {
    fn parse(line: &'q str) -> Option<Self> {
        let mut fields = line.split('|').map(str::trim);
        Some(Self {
            second: fields.next()?.parse().ok()?,
            caption: fields.next()?,
            button: fields.next(),
            name: fields.next().unwrap_or_default(),
        })
    }
}

/// Reads the lines `cluster`, `set` and `do`.
pub(super) fn read_run(query: &Query) -> Result<Scenario, SettingsError> {
    let reject = |name: &str, value: String| SettingsError::Value { name: name.to_owned(), value };
    let clusters: Value = serde_json::from_str(include_str!("clusters.json")).expect("the file is JSON");
    let options = query.text("cluster").and_then(|name| clusters.get(name));
    let mut options = options.ok_or_else(|| query.invalid("cluster"))?.clone();
    options["memberlist"] = json!({ "join_members": [SERVICE] });
    options["dns"] = json!({ "service": SERVICE, "publish_not_ready_addresses": false });

    let mut settings = Vec::new();
    for setting in query.lines("set").flat_map(str::split_whitespace) {
        let (path, value) = setting.split_once('=').ok_or_else(|| reject("set", setting.into()))?;
        settings.push((path.to_owned(), value.to_owned()));
    }
    let spec = Scenario::from_value(&json!({ "name": "story", "until": "30m", "options": options }))
        .and_then(|spec| spec.with_settings(&settings))
        .map_err(|error| reject("set", error.to_string()))?;

    let mut link = RunLink::new(spec);
    let actions: Vec<_> = query.lines("do").collect();
    schedule(&actions.join(";"), &mut link).map_err(|error| reject("do", error.to_string()))?;
    Ok(link.scenario)
}
