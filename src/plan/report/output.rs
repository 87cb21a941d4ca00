//! The answer as data, as JSON, as Markdown for a pull request, and as text.

use std::fmt::Write as _;

use serde::Serialize;
use serde_json::{Value, json};

use super::table::{Row, rows};
use super::verdict::judge;
use crate::base::markdown;
use crate::base::text::short_list;
use crate::doctor::config::Change;
use crate::plan::comparison::Compared;
use crate::plan::deployment::Deployed;
use crate::plan::remedy::Remedy;
use crate::plan::rollout::How;
use crate::plan::{STREAMS_PER_PUSH, Verdict, concerns, rollout};
use crate::sim::experiment::rolling_update::What;

/// The answer.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Plan {
    pub verdict: Verdict,
    /// Whether the simulation is still missing.
    pub is_first: bool,
    pub headline: String,
    pub reason: String,
    /// The files that were given, the old one first.
    pub files: Vec<File>,
    pub fix: Option<Remedy>,
    /// What to do, in this order, so that nothing fails.
    pub order: Vec<String>,
    pub rollout: Option<Rollout>,
    pub rows: Vec<Row>,
    pub assumed: Vec<Assumption>,
    /// What no file can show.
    pub unknown: Vec<String>,
    /// The part after the `#` of a link that asks the same; see [`crate::plan::Asked::to_link`].
    pub link: Option<String>,
}

/// A file, what it deploys, and what changed in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct File {
    pub name: String,
    pub what: String,
    pub changes: Vec<Changed>,
}

/// A value that differs between the files, or one that decides something in a single file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Changed {
    pub key: String,
    pub was: Option<String>,
    pub is: Option<String>,
    pub line: Option<usize>,
}

/// The simulated upgrade.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Rollout {
    pub seconds: u64,
    pub failing: Vec<Stretch>,
    /// The run, as the query of a link to the simulator.
    pub watch: Option<String>,
}

/// A time in which requests fail, in seconds since the first restart.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Stretch {
    /// `queries` or `pushes`.
    pub what: &'static str,
    pub from: u64,
    pub to: u64,
    /// The share of queries, or of streams that can't be written.
    pub share: f64,
}

/// Something that no file says. It can be changed if it has a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Assumption {
    pub key: Option<&'static str>,
    pub label: String,
    pub value: Option<String>,
}

/// Changes in the text of a pull request. The JSON has all.
const MOST_CHANGES: usize = 8;
const LIMITS: &str = "Limits of machines, object storage and a service mesh are not in the values.";

impl Plan {
    pub(crate) fn of(compared: &Compared, fix: Option<Remedy>, is_first: bool) -> Self {
        let concerns = concerns::find(compared);
        let (verdict, headline, reason) = judge(compared, &concerns);
        let first = concerns.first().map(|first| first.order.clone()).unwrap_or_default();
        let order = match &fix {
            Some(fix) => fix.order.clone(),
            None if concerns.is_empty() && compared.upgrade.how == How::ByHand => by_hand(compared),
            None => first,
        };
        let hidden = compared.hidden().into_iter().map(|key| format!("{key} is a template."));
        let unread = compared.unread.iter().map(|part| format!("The change in {part} wasn’t read."));
        let restarts = matches!(compared.upgrade.how, How::Rolling | How::Operator);
        let can_run = concerns.iter().all(|concern| concern.can_run);
        let is_missing = !is_first && restarts && can_run && compared.simulated.is_none();
        let missing =
            "The simulator can\u{2019}t run this cluster, so nothing tells how long the upgrade takes.";
        let missing = is_missing.then(|| missing.to_owned());
        Self {
            verdict,
            is_first,
            headline,
            reason,
            files: files(compared),
            fix,
            order,
            rollout: rollout(compared),
            rows: rows(compared),
            assumed: assumed(compared),
            unknown: hidden.chain(unread).chain(missing).chain([LIMITS.to_owned()]).collect(),
            link: None,
        }
    }

    /// All fields as JSON.
    pub fn to_json(&self) -> Value {
        serde_json::to_value(self).unwrap_or_else(|error| json!({ "error": error.to_string() }))
    }

    /// A comment for a pull request. `address` is that of the site, with a slash at its end; empty for no links.
    pub fn to_markdown(&self, address: &str) -> String {
        let mut text = format!("### {}\n\n", markdown::words(&self.headline));
        if !self.reason.is_empty() {
            let _ = write!(text, "{}\n\n", markdown::words(&self.reason));
        }
        if let Some(fix) = &self.fix {
            let _ = write!(
                text,
                "**{}**\n\n{}\n",
                markdown::words(&fix.headline),
                markdown::block(&fix.patch, "diff")
            );
        }
        if !self.order.is_empty() {
            for (place, step) in self.order.iter().enumerate() {
                let _ = writeln!(text, "{}. {}", place + 1, markdown::words(step));
            }
            text.push('\n');
        }
        // A single file has no change.
        let is_same = |row: &&Row| self.files.len() > 1 && row.is_same();
        let (same, changed) = self.rows.iter().partition::<Vec<_>, _>(is_same);
        if !changed.is_empty() {
            let _ = writeln!(text, "{}", self.table(&changed, address));
        }
        if !same.is_empty() {
            let table = self.table(&same, address);
            let _ =
                write!(text, "<details><summary>What stays the same</summary>\n\n{table}\n</details>\n\n");
        }
        if let Some(file) = self.files.last().filter(|file| self.files.len() > 1 && !file.changes.is_empty())
        {
            let changes = Vec::from_iter(file.changes.iter().map(|change| markdown::code(&change.text())));
            let _ = write!(text, "Changed: {}.\n\n", short_list(&changes, MOST_CHANGES));
        }
        let _ = writeln!(text, "Assumed: {}", markdown::words(&self.assumptions()));
        if let Some(link) = self.link.as_ref().filter(|_| !address.is_empty()) {
            let _ = writeln!(text, "\n[Change that, or ask again]({address}whatif/plan.html#{link})");
        }
        text
    }

    /// Some rows as a table in Markdown.
    fn table(&self, rows: &[&Row], address: &str) -> String {
        let is_single = self.files.len() == 1;
        let mut text = match is_single {
            true => "| | now | because |\n| --- | --- | --- |\n".to_owned(),
            false => "| | now | after | because |\n| --- | --- | --- | --- |\n".to_owned(),
        };
        let watch = |query: &Option<String>| match query {
            Some(query) if !address.is_empty() => format!(" \u{b7} [watch]({address}#/simulate?{query})"),
            _ => String::new(),
        };
        let cell =
            |value: &Option<String>| value.as_deref().map_or_else(|| "\u{2013}".to_owned(), markdown::words);
        for row in rows {
            let after = if row.is_worse { format!("**{}**", cell(&row.after)) } else { cell(&row.after) };
            let values = if is_single { after } else { format!("{} | {after}", cell(&row.now)) };
            let line = row.line.map_or_else(String::new, |line| format!(", line {line}"));
            // Each run is one link; more would make the comment too long for some places.
            let link = if row.key == "failing" { watch(&row.watch) } else { String::new() };
            let because =
                if row.because.is_empty() { "\u{2013}".to_owned() } else { markdown::words(&row.because) };
            let _ = writeln!(text, "| {} | {values} | {because}{line}{link} |", row.what);
        }
        text
    }

    /// For terminals.
    pub fn to_text(&self) -> String {
        let mut text = format!("{}\n", self.headline);
        if !self.reason.is_empty() {
            let _ = writeln!(text, "{}", self.reason);
        }
        for file in &self.files {
            let _ = write!(text, "\n{}: {}\n", file.name, file.what);
            for change in file.changes.iter().take(MOST_CHANGES) {
                let line = change.line.map_or_else(String::new, |line| format!("line {line}"));
                let _ = writeln!(text, "  {line:9} {}", change.text());
            }
            if let Some(more) = file.changes.len().checked_sub(MOST_CHANGES + 1) {
                let _ = writeln!(text, "  and {} more", more + 1);
            }
        }
        let (now, after) = (["now"], ["after"]);
        let width = |cells: &[&str], of: fn(&Row) -> &str| {
            let cells = cells.iter().copied().chain(self.rows.iter().map(of));
            cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
        };
        let (first, second, third) = (
            width(&[], |row| row.what),
            width(&now, |row| row.now.as_deref().unwrap_or("-")),
            width(&after, |row| row.after.as_deref().unwrap_or("-")),
        );
        // A single file has no change.
        let values = |now: &str, after: &str| match self.files.len() {
            1 => format!("{after:third$}"),
            _ => format!("{now:second$}  {after:third$}"),
        };
        let heads = if self.files.len() == 1 { values("", now[0]) } else { values(now[0], after[0]) };
        let _ = write!(text, "\n{}\n", format!("{:first$}  {heads}", "").trim_end());
        for row in &self.rows {
            let (now, after) = (row.now.as_deref().unwrap_or("-"), row.after.as_deref().unwrap_or("-"));
            let line = row.line.map_or_else(String::new, |line| format!(" (line {line})"));
            let all = format!("{:first$}  {}  {}{line}", row.what, values(now, after), row.because);
            let _ = writeln!(text, "{}", all.trim_end());
        }
        if let Some(fix) = &self.fix {
            let _ = write!(text, "\n{}\n{}", fix.headline, fix.patch);
        }
        for (place, step) in self.order.iter().enumerate() {
            let start = if place == 0 { "\n" } else { "" };
            let _ = writeln!(text, "{start}{}. {step}", place + 1);
        }
        let _ = write!(text, "\nAssumed: {}\nNot known: {}\n", self.assumptions(), self.unknown.join(" "));
        text
    }

    /// All assumptions that hold, each with the name by which it can be changed.
    fn assumptions(&self) -> String {
        let values = self.assumed.iter().filter_map(|one| {
            let (key, value) = (one.key?, one.value.as_ref()?);
            let is_number = value.chars().all(|c| c.is_ascii_digit());
            let text =
                if is_number { format!("{value} {}", one.label) } else { format!("{} {value}", one.label) };
            Some(format!("{text} ({key})"))
        });
        let others = self.assumed.iter().filter(|one| one.key.is_none()).map(|one| format!(" {}", one.label));
        format!("{}.{}", Vec::from_iter(values).join(", "), others.collect::<String>())
    }
}

impl Changed {
    /// `loki.image.tag: 3.7.6 (was 3.7.2)`.
    fn text(&self) -> String {
        let Self { key, was, is, .. } = self;
        match (was, is) {
            (Some(was), Some(is)) if was == is => format!("{key}: changed"),
            (Some(was), Some(is)) => format!("{key}: {is} (was {was})"),
            (None, Some(is)) => format!("{key}: {is}"),
            (_, None) => format!("{key}: removed"),
        }
    }
}

/// How to restart ingesters that nothing restarts.
fn by_hand(compared: &Compared) -> Vec<String> {
    let sets = compared.new.sets().map(|set| match set.count {
        0 | 1 => format!("{}-0", set.name),
        count => format!("{0}-0 to {0}-{1}", set.name, count - 1),
    });
    let delete = |pods: String| format!("Delete {pods}, and wait until all ingesters are Ready.");
    let flush = compared.loses_volumes().then(|| concerns::FLUSH.to_owned());
    flush.into_iter().chain(sets.map(delete)).collect()
}

fn files(compared: &Compared) -> Vec<File> {
    let file = |side: &Deployed, changes| File { name: side.name.clone(), what: side.summary(), changes };
    let changed = |Change { key, was, is, line }: &Change| Changed {
        key: key.clone(),
        was: was.clone(),
        is: is.clone(),
        line: *line,
    };
    match &compared.old {
        Some(old) => {
            let changes = compared.changes.iter().map(changed).collect();
            vec![file(old, Vec::new()), file(&compared.new, changes)]
        }
        None => vec![file(&compared.new, decisions(&compared.new))],
    }
}

/// What makes a cluster what it is, with the line that says it or without one for a default.
fn decisions(side: &Deployed) -> Vec<Changed> {
    const KEYS: [&str; 9] = [
        "deploymentMode",
        "common.replication_factor",
        "ingester.lifecycler.ring.zone_awareness_enabled",
        "ingester.lifecycler.ring.kvstore.store",
        "memberlist.join_members",
        "ingester.lifecycler.heartbeat_period",
        "ingester.lifecycler.ring.heartbeat_timeout",
        "ingester.lifecycler.unregister_on_shutdown",
        "ingester.wal.flush_on_shutdown",
    ];
    let of_loki = KEYS.iter().filter_map(|key| side.get(key));
    let of_chart = side.updates().into_iter();
    let of_chart = of_chart.flat_map(|own| [&own.strategy, &own.operator, &own.persistence]);
    let all = of_loki.chain(of_chart.filter(|value| !value.key.is_empty()));
    let decision = all.map(|value| Changed {
        key: value.key.clone(),
        was: None,
        is: Some(value.value.to_string()),
        line: value.line(),
    });
    decision.collect()
}

fn rollout(compared: &Compared) -> Option<Rollout> {
    let run = compared.simulated.as_ref()?;
    let stretch = |one: &crate::sim::experiment::rolling_update::Failing| Stretch {
        what: if one.what == What::Queries { "queries" } else { "pushes" },
        from: one.from.as_secs(),
        to: one.to.as_secs(),
        share: one.share,
    };
    Some(Rollout {
        seconds: run.outcome.lasts.as_secs(),
        failing: run.outcome.failing.iter().map(stretch).collect(),
        watch: run.watch.clone(),
    })
}

fn assumed(compared: &Compared) -> Vec<Assumption> {
    let (now, new, settings) = (compared.now(), &compared.new, &compared.settings);
    let own = |key, label: &str, value: String| Assumption {
        key: Some(key),
        label: label.into(),
        value: Some(value),
    };
    let mut all = Vec::new();
    if matches!(compared.upgrade.how, How::Rolling | How::Operator) {
        let seconds = |name, side| rollout::seconds(settings, name, side).to_string();
        all.push(own("wal_replay", "seconds to replay the WAL", seconds("wal_replay", new)));
        all.push(own("flush", "seconds to flush logs when an ingester stops", seconds("flush", now)));
    }
    let streams = settings.count("streams_per_push").unwrap_or(STREAMS_PER_PUSH);
    all.push(own("streams_per_push", "streams in a push", streams.to_string()));
    let megabytes = settings.number("megabytes").map(|number| number.to_string());
    all.push(Assumption { key: Some("megabytes"), label: "MB/s of pushed logs".into(), value: megabytes });
    if !new.is_counted || !now.is_counted {
        all.push(own("ingesters", "ingesters", new.ingesters().to_string()));
    }
    let releases = [
        ("old_chart", "release of the chart now", compared.old.as_ref()),
        ("chart", "release of the chart", Some(new)),
    ];
    for (key, label, side) in releases {
        let unnamed = side.and_then(Deployed::updates).filter(|updates| !updates.is_named);
        all.extend(unnamed.map(|updates| own(key, label, updates.release.clone())));
    }
    let sentence = |label: &str| Assumption { key: None, label: label.into(), value: None };
    if compared.page.is_none() {
        all.push(sentence("The cluster is healthy now."));
    }
    if new.updates().is_none() {
        all.push(sentence("Pods restart one at a time, each when the one before is Ready."));
    }
    all
}
