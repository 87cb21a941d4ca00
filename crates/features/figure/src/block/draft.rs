//! Reads a block that may have mistakes, and finds all of them, and all that is doubtful.

use ringside_engine::base::sort;
use ringside_simulator::SimulatorError;

use super::keys::{KEYS, STEP_KEYS, check_key, check_look, shapes_cluster};
use super::step::StoryStep;
use super::syntax::{self, Entry, Line};
use super::warning::{Doubt, Warning};
use super::{BlockError, BlockKind, FigureBlock, Schedule, described};
use crate::spec::FigureSpec;
use crate::views::find_view;

pub(super) const MAX_STEPS: usize = 16;
/// Any other line that depends on one of these would be wrong without it.
const STAND_INS: [(&str, &str); 3] =
    [("ingesters", "100"), ("mode", "distributed"), ("storage", "object-store")];

#[derive(Debug)]
pub struct Draft {
    /// Without the lines that couldn't be read.
    pub block: FigureBlock,
    pub(super) errors: Vec<BlockError>,
    /// False once a cluster line was wrong. The pods that actions name can't be checked then.
    is_cluster_known: bool,
    /// The line of the last action.
    last_line: usize,
}

/// Both lists are in the order of the lines.
#[derive(Debug, Default)]
pub struct Review {
    pub errors: Vec<BlockError>,
    pub warnings: Vec<Warning>,
    /// The run that readers see, unless there are errors, or it is a table or an experiment.
    pub spec: Option<FigureSpec>,
}

impl From<FigureBlock> for Draft {
    fn from(block: FigureBlock) -> Self {
        Self { block, errors: Vec::new(), is_cluster_known: true, last_line: 1 }
    }
}

impl Draft {
    pub fn parse(text: &str) -> Self {
        Self::from_lines(&syntax::numbered_lines(text), KEYS)
    }

    pub(super) fn from_lines(mut lines: &[Line<'_>], keys: &str) -> Self {
        let mut entries = Vec::new();
        let mut errors = Vec::new();
        loop {
            let (read, rest) = syntax::read_entries(lines, &mut errors);
            entries.extend(read);
            let [item, ..] = rest else { return Self::from_entries(entries, keys, errors) };
            errors.push(BlockError::in_line(
                *item,
                "A list belongs below a key without a value, such as “do:”.",
            ));
            lines = &rest[rest.iter().take_while(|(_, line)| syntax::list_item(line).is_some()).count()..];
        }
    }

    /// `errors` are those of the lines that gave no entry.
    pub(super) fn from_entries(entries: Vec<Entry>, keys: &str, errors: Vec<BlockError>) -> Self {
        let first_line = entries.first().map_or(1, |entry| entry.line);
        let block = FigureBlock {
            entries: Vec::new(),
            actions: String::new(),
            steps: Vec::new(),
            events: Vec::new(),
            changes: Vec::new(),
            first_line,
            has_past: false,
        };
        let mut draft = Self { block, is_cluster_known: errors.is_empty(), errors, last_line: 1 };
        for mut entry in entries {
            let mut result = Ok(());
            if let Err(unknown) = check_key(&entry, keys) {
                result = Err(unknown.error);
                // With the key that was meant, the other lines can still be checked.
                match unknown.meant {
                    Some(key) => entry.key = key,
                    None => entry.key.clear(),
                }
            }
            if !entry.key.is_empty() {
                result = result.and(draft.add(entry, keys));
            }
            draft.errors.extend(result.err());
        }
        for step in &mut draft.block.steps {
            draft.errors.extend(step.read_parts().err());
        }
        draft.errors.extend(draft.check_combination());
        if let Some(error) = draft.block.check_resets() {
            // The refused setting would rename the pods, which says nothing about the actions that name them.
            draft.is_cluster_known = false;
            draft.errors.push(error);
        }
        draft
    }

    fn add(&mut self, entry: Entry, keys: &str) -> Result<(), BlockError> {
        match &*entry.key {
            "do" => entry.items.iter().for_each(|(line, action)| self.add_action(*line, action)),
            "wait" => self.add_action(entry.line, &format!("wait {}", entry.value())),
            key @ ("event" | "compare") => {
                let to_entry = |item: &(usize, String)| Entry {
                    line: item.0,
                    key: key.to_owned(),
                    items: vec![item.clone()],
                };
                if entry.items.is_empty() {
                    return Err(entry.error("Enter a value, as in “event: crash” or “compare: gateway=2”."));
                }
                let entries = if key == "event" { &mut self.block.events } else { &mut self.block.changes };
                entries.extend(entry.items.iter().map(to_entry));
            }
            "step" => {
                self.block.steps.push(StoryStep::new(&entry));
                if self.block.steps.len() == MAX_STEPS + 1 {
                    return Err(entry.error("A story has at most 16 steps. Begin another block."));
                }
                StoryStep::check_caption(&entry)?;
            }
            key if keys == KEYS && STEP_KEYS.contains(&key) => match self.block.steps.last_mut() {
                Some(step) => step.set(&entry)?,
                None => return Err(entry.error("This belongs to a step. Put it below a line “step: …”.")),
            },
            key if self.block.entry(key).is_some() => {
                return Err(entry.error(match self.block.steps.last() {
                    Some(_) if shapes_cluster(key) => {
                        format!("{key} is there twice. To change the cluster in a step, write “reset: {key}=VALUE”.")
                    }
                    _ => format!("{key} is there twice."),
                }));
            }
            _ => {
                check_look(&entry)?;
                self.block.entries.push(entry);
            }
        }
        Ok(())
    }

    fn add_action(&mut self, line: usize, text: &str) {
        let actions = &mut self.block.actions;
        if line == self.last_line && !actions.is_empty() {
            *actions += "; ";
        }
        *actions += &"\n".repeat(line - self.last_line);
        *actions += text;
        self.last_line = line;

        if let Some(step) = self.block.steps.last_mut() {
            let own = super::schedule::split_actions(text).into_iter().map(|(_, action)| action);
            step.actions.extend(own.filter(|action| !action.starts_with("wait")).map(str::to_owned));
        }
    }

    fn check_combination(&self) -> Option<BlockError> {
        let block = &self.block;
        if block.is_experiment() {
            return block.check_experiment_lines();
        }
        let find = |keys: &[&str]| block.entries.iter().find(|entry| keys.contains(&&*entry.key));
        if block.is_described()
            && let Some(entry) = find(&["scenario", "state", "ring"])
        {
            return Some(entry.error(
                "This has its own cluster, so it can’t go with lines such as “mode” or “view: survives”.",
            ));
        }
        let first_action = (1..).zip(block.actions.lines()).find(|(_, action)| !action.is_empty());
        match (block.kind(), block.steps.first(), first_action, find(&["goal"])) {
            (BlockKind::Table, Some(step), ..) => Some(BlockError::in_line(
                (step.line, &format!("step: {}", step.caption)),
                "The table has its own events, so it has no steps.",
            )),
            (BlockKind::Table, _, Some(line), _) => Some(BlockError::in_line(
                line,
                "The table has its own events, so it takes no “do” or “wait”.",
            )),
            (BlockKind::Story, .., Some(goal)) => {
                Some(goal.error("Readers can’t change a story, so it has no goal."))
            }
            _ => None,
        }
    }

    /// Fails with the first error in how the lines are written.
    pub fn finish(self) -> Result<FigureBlock, BlockError> {
        self.errors.into_iter().min_by_key(BlockError::line).map_or(Ok(self.block), Err)
    }

    /// `file` is the scenario that the line `scenario` or `ring` leads to, or why it can't be read.
    pub fn review(mut self, file: Result<Option<&str>, String>) -> Review {
        let mut warnings = self.list_misplaced_lines();
        let mut misread_errors = std::mem::take(&mut self.errors);
        sort::by_key(&mut misread_errors, BlockError::line);
        let mut file = file.unwrap_or_else(|reason| {
            let key = self.block.file_key().unwrap_or_default();
            self.set_aside(self.block.locate(BlockError::Value { key, value: String::new(), reason }));
            None
        });
        let mut spec = None;
        loop {
            match self.check(file) {
                Ok((checked, Schedule { mistakes, warnings: found, .. })) => {
                    let certain =
                        mistakes.into_iter().filter(|it| self.is_cluster_known || !it.depends_on_cluster);
                    self.errors.extend(certain.map(|mistake| mistake.error));
                    // An action that was left out makes those that undo it look pointless.
                    if self.errors.is_empty() && misread_errors.is_empty() {
                        warnings.extend(found);
                        spec = checked;
                    }
                    break;
                }
                Err(error) => {
                    if !self.set_aside(error) {
                        break;
                    }
                    if self.block.file_key().is_none() {
                        file = None;
                    }
                }
            }
        }

        // A misread line was taken as it was probably meant, so another error in it would only be a guess.
        let is_misread = |line| misread_errors.binary_search_by_key(&Some(line), BlockError::line).is_ok();
        self.errors.retain(|error| !error.line().is_some_and(is_misread));
        self.errors.extend(misread_errors);
        sort::by_key(&mut self.errors, BlockError::line);
        sort::by_key(&mut warnings, |warning| warning.line);
        Review { errors: self.errors, warnings, spec }
    }

    fn check(&self, file: Option<&str>) -> Result<(Option<FigureSpec>, Schedule), BlockError> {
        let block = &self.block;
        if matches!(block.kind(), BlockKind::Table | BlockKind::Experiment) {
            if block.is_experiment() && block.check_experiment_lines().is_none() {
                block.to_experiment()?;
            }
            let mut found = Schedule::default();
            found.warnings.extend(described::warn_of_volumes(block, &described::read_cluster(block)?));
            return Ok((None, found));
        }
        find_view(block.get("view").as_deref().unwrap_or("ring")).map_err(|error| block.locate(error))?;

        let mut last = None;
        let mut found = Schedule::default();
        for run in block.split_runs() {
            let (spec, mut schedule) = run.resolve_despite_mistakes(&|_| None, file)?;
            // Actions are scheduled in a cluster that has started.
            if run.actions.trim().is_empty() {
                spec.shared.scenario.start().map_err(SimulatorError::from)?;
            }
            if run.is_described() {
                schedule.warnings.extend(described::list_warnings(&run, &spec.shared.scenario));
            }
            // Each run repeats the warnings about the cluster lines.
            schedule.warnings.retain(|warning| !found.warnings.contains(warning));
            found.warnings.append(&mut schedule.warnings);
            found.mistakes.append(&mut schedule.mistakes);
            last = Some(spec);
        }
        Ok((last, found))
    }

    /// Records an error, and takes its line out of the block. Returns whether the rest can be checked that way.
    fn set_aside(&mut self, error: BlockError) -> bool {
        let entries = &mut self.block.entries;
        let index = entries.iter().position(|entry| Some(entry.line) == error.line());
        self.errors.push(error);
        let Some(index) = index else { return false };

        let mut entry = entries.remove(index);
        if shapes_cluster(&entry.key) {
            self.is_cluster_known = false;
            let loses_zones = entry.key == "zones";
            entries.retain(|other| {
                !(matches!(&*other.key, "observer" | "follow") || other.key == "names" && loses_zones)
            });
        }
        if let Some((_, value)) =
            STAND_INS.iter().find(|(key, value)| *key == entry.key && *value != entry.value())
        {
            entry.items = vec![(entry.line, (*value).to_owned())];
            entries.push(entry);
        }
        true
    }

    fn list_misplaced_lines(&self) -> Vec<Warning> {
        let first_step = self.block.steps.first().map_or(usize::MAX, |step| step.line);
        let needs_site = matches!(self.block.kind(), BlockKind::Table | BlockKind::Experiment);
        let doubt = |entry: &Entry| match &*entry.key {
            "site" if !needs_site => Some(Doubt::SiteWithoutTable),
            _ if entry.line < first_step => None,
            "view" => Some(Doubt::ViewInStep),
            key if shapes_cluster(key) || matches!(key, "seed" | "t" | "tokens" | "stream" | "observer") => {
                Some(Doubt::LineInStep { key: key.to_owned() })
            }
            _ => None,
        };
        let entries = self.block.entries.iter();
        entries.filter_map(|entry| Some(Warning { line: entry.line, doubt: doubt(entry)? })).collect()
    }
}
