//! Writes a run from Simulate as a block that people can read and edit.

use std::time::Duration;

use ringside_change::experiment::incident::write_time;
use ringside_change::run_facts::describe_run;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Command, Scenario, TimedCommand};
use ringside_simulator::setup::examples::EXAMPLES;
use ringside_simulator::setup::own_cluster::an_hour_of_lines;
use ringside_simulator::share::experiment::have_same_cluster;
use ringside_simulator::share::{LinkError, RunLink};

use super::FigureBlock;
use super::action_lines::{ActionWriter, Wording, does_the_same};
use super::described::{write_lines, write_reset};
use super::retold::{Deed, ToldStep, divide_into_steps};
use super::rows::write_wait;

/// `state` is the query string of a link, and `cluster` the written form of the cluster that it may have come from.
/// What the user did becomes a story, whose waits are rounded to seconds. Otherwise the block has the exact run.
pub fn write_block(state: &str, cluster: &str) -> Result<String, LinkError> {
    let Some(link) = RunLink::from_query_string(state)? else { return Ok(String::new()) };
    // The tab of a colleague who has opened the link has another cluster, or none.
    let of_run = describe_run(&link.scenario).map(String::from).unwrap_or_default();
    let described = [cluster].into_iter().chain(EXAMPLES.map(|example| example.settings)).chain([&*of_run]);
    let described = described.filter(|settings| !settings.is_empty()).map(|it| write_lines(it, None).ok());
    let others = [
        catalog::find(&link.scenario.name).map(|spec| format!("scenario: {}\n", spec.name)),
        Some(write_numbers(&link.scenario)),
    ];
    let starts: Vec<_> = described.chain(others).flatten().collect();
    let starts = || starts.iter();
    let looks = write_looks(&link);
    if let Some(story) = starts().find_map(|start| write_story(&link, format!("{start}{looks}"))) {
        return Ok(story);
    }

    let readable = starts().find_map(|start| write_run(&link, start.clone()));
    let text = readable.unwrap_or_else(|| format!("state: {state}\n")) + &looks;
    let built_in = catalog::find(&link.scenario.name).map(|spec| spec.steps).unwrap_or_default();
    let has_acted =
        link.scenario.steps.iter().any(|step| !built_in.contains(step) && *step != an_hour_of_lines());
    Ok(if has_acted {
        text + "# A story can’t express what you did, so this is the exact run.\n"
    } else {
        text
    })
}

/// The run's actions, on the clusters with the written forms `before` and `after`. Without any, a pod crashes.
pub fn write_experiment(
    state: &str,
    before: &str,
    after: &str,
) -> Result<String, Box<dyn std::error::Error>> {
    let steps = RunLink::from_query_string(state)?.map(|link| link.scenario.steps).unwrap_or_default();
    let own: Vec<_> = TimedCommand::in_order(&steps).filter(|step| **step != an_hour_of_lines()).collect();

    let mut text = write_lines(before, None)? + if own.is_empty() { "\nevent: crash\n" } else { "\n" };
    let mut writer = ActionWriter::new(Wording::Usual);
    for (step, next) in own.iter().zip(own.iter().skip(1).chain(own.last())) {
        text.extend(writer.write(&step.command).map(|action| format!("do: {action}\n")));
        text += &write_wait(to_secs(next.instant()) - to_secs(step.instant()));
    }
    Ok(text + &format!("compare: {}\n", write_reset(before, after)?))
}

/// The lines that choose what the picture shows.
fn write_looks(link: &RunLink) -> String {
    let mut text = String::new();
    let is_view =
        |name: &&str| matches!(*name, "pods" | "copies" | "messages" | "beliefs" | "streams" | "modulo");
    let view = link.second.as_deref().filter(is_view).or(Some(&*link.picture).filter(is_view));
    for (key, value) in
        [("view", view), ("observer", link.observer.as_deref()), ("stream", link.stream.as_deref())]
    {
        if let Some(value) = value {
            text += &format!("{key}: {}\n", quote_if_needed(value));
        }
    }
    text
}

fn quote_if_needed(value: &str) -> String {
    let is_plain = !value.contains(['#', '\n', '\r']) && !value.starts_with(['"', '\'', '[', '|', '>']);
    if is_plain { value.to_owned() } else { serde_json::Value::from(value).to_string() }
}

fn write_numbers(spec: &Scenario) -> String {
    let shape = ClusterShape::of(spec);
    let mut lines =
        format!("ingesters: {}\nreplication-factor: {}\n", shape.ingesters, shape.replication_factor);
    let tokens = spec.options.lifecycler.num_tokens;
    let usual_tokens = shape.preset().map(|preset| preset.options.lifecycler.num_tokens).ok();
    for (applies, line) in [
        (shape.zones > 1, format!("zones: {}", shape.zones)),
        (shape.zones > 1 && !shape.is_zone_aware, "zone-awareness: off".into()),
        (!spec.settings.volumes, "volumes: off".into()),
        (spec.options.ingester.flush_on_shutdown, "flush-on-shutdown: on".into()),
        (usual_tokens != Some(tokens), format!("tokens: {tokens}")),
    ] {
        if applies {
            lines.extend([&line, "\n"]);
        }
    }
    lines
}

fn resolve(text: &str) -> Option<RunLink> {
    Some(FigureBlock::parse(text).ok()?.resolve(None).ok()?.shared)
}

fn to_secs(at: Instant) -> u64 {
    (at.since(Instant::START) + Duration::from_millis(500)).as_secs()
}

/// `None` unless `text` gives the run's cluster, the user has acted, and a story can express all of that.
fn write_story(link: &RunLink, mut text: String) -> Option<String> {
    let (start, spec) = (resolve(&text)?.scenario, &link.scenario);
    if !have_same_cluster(&start, spec) {
        return None;
    }
    let has_past = spec.steps.contains(&an_hour_of_lines());
    let in_order = TimedCommand::in_order(&spec.steps);
    let own: Vec<_> =
        in_order.filter(|step| !start.steps.contains(step) && **step != an_hour_of_lines()).collect();
    let last_secs = to_secs(own.last()?.instant());
    // The user may have gone back to before the last action.
    let end = if to_secs(link.at) < last_secs { last_secs + 60 } else { to_secs(link.at) };

    let deeds: Vec<_> = own.iter().map(|step| (to_secs(step.instant()), &step.command)).collect();
    if spec.seed != start.seed {
        text += &format!("seed: {}\n", spec.seed);
    }
    let opening = if start.steps.is_empty() { "All pods are running." } else { "The scenario has begun." };
    text += &format!("t: {}\n\nstep: {opening}\n", write_time(deeds[0].0.max(1)));
    if has_past {
        text += "reset: yes  # starts with an hour of logs\n";
    }

    let mut expected = start.steps;
    expected.extend(has_past.then(an_hour_of_lines));
    let actions: Vec<_> = expected.iter().chain(own.iter().copied()).map(|step| &step.command).collect();
    let has_same_actions = |story: &String| {
        let Some(written) = resolve(story).map(|link| link.scenario.steps) else { return false };
        written.len() == actions.len()
            && written.iter().zip(&actions).all(|(step, done)| does_the_same(&step.command, done))
    };
    let steps = divide_into_steps(&deeds, spec);
    [Wording::Brief, Wording::Usual, Wording::Exact]
        .into_iter()
        .filter_map(|wording| Some(text.clone() + &write_steps(&steps, end, wording)?))
        .find(has_same_actions)
}

fn write_steps(steps: &[ToldStep<'_>], end: u64, wording: Wording) -> Option<String> {
    let is_brief = wording == Wording::Brief;
    let mut writer = ActionWriter::new(wording);
    let mut times = steps.iter().flat_map(|step| &step.deeds).map(|(at, _)| *at).skip(1).chain([end]);
    let mut text = String::new();
    for ToldStep { caption, deeds } in steps {
        text += &format!("\nstep: {caption}\n");
        for (at, action) in deeds {
            let line = match action {
                Command::Rollout { .. } | Command::OperatorRollout { .. } if is_brief => {
                    "do: roll out\n".to_owned()
                }
                Command::Scale { count, .. } if is_brief && is_only_scale(deeds) => {
                    format!("do: scale to {count}\n")
                }
                _ => format!("do: {}\n", writer.write(action)?),
            };
            // One rollout of a cluster with zones is a command for each of them.
            if !(is_brief && text.ends_with(&line)) {
                text += &line;
            }
            text += &write_wait(times.next()?.saturating_sub(*at));
        }
    }
    Some(text)
}

fn is_only_scale(deeds: &[Deed<'_>]) -> bool {
    let scaled = deeds.iter().filter_map(|(_, action)| match action {
        Command::Scale { group, .. } => Some(group),
        _ => None,
    });
    scaled.clone().zip(scaled.skip(1)).all(|(one, next)| one == next)
}

/// `None` unless `start` gives the run's cluster, and the actions give its steps.
fn write_run(link: &RunLink, mut text: String) -> Option<String> {
    let start = resolve(&text)?;
    let spec = &link.scenario;
    let is_same_cluster = start.scenario.options == spec.options && start.scenario.settings == spec.settings;
    if !is_same_cluster || !start.scenario.steps.iter().all(|step| spec.steps.contains(step)) {
        return None;
    }
    let in_order = TimedCommand::in_order(&spec.steps);
    let own: Vec<_> = in_order.filter(|step| !start.scenario.steps.contains(step)).collect();
    if own.iter().any(|step| step.instant() > link.at) {
        return None;
    }

    if spec.seed != start.scenario.seed {
        text += &format!("seed: {}\n", spec.seed);
    }
    let mut now = to_secs(own.first().map_or(link.at, |step| step.instant()));
    text += &format!("t: {}\n", write_time(now));
    let mut wait_until = |at, text: &mut String| {
        let secs = to_secs(at) - now;
        now += secs;
        if secs > 0 {
            *text += &format!("wait: {}\n", write_time(secs));
        }
    };
    let mut writer = ActionWriter::new(Wording::Exact);
    for step in &own {
        wait_until(step.instant(), &mut text);
        text += &format!("do: {}\n", writer.write(&step.command)?);
    }
    wait_until(link.at, &mut text);

    let written = resolve(&text)?.scenario;
    let actions = written.steps[start.scenario.steps.len()..].iter().map(|step| &step.command);
    actions.eq(own.iter().map(|step| &step.command)).then_some(text)
}
