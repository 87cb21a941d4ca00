//! Follows a file that installs Loki's chart to its values.

use std::rc::Rc;

use ringside_cluster::facts::{ClusterFacts, ReleaseTool};

use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::kustomize::{Chain, Overlays};
use super::neighbours::has_only_chart_keys;
use super::paths::{closeness, count_matching, file_name, folder_of, to_pattern};
use super::question::{FileQuestion, Need};
use crate::facts::outline::find_tool;
use crate::facts::read_facts;
use crate::mounts::has_variable;
use crate::release::documents::{Cursor, OwnChart};
use crate::release::installer::{Layer, ObjectSource, Tool, Yaml, is_loki};
use crate::source::file::ConfigFile;
use crate::source::startup::Startup;

/// The reader names further ones as unread.
const MAX_LAYERS: usize = 32;

/// The installations that one release may stand for. A path with a variable makes one for each environment.
pub(super) struct Release<'a> {
    index: &'a Index<'a>,
    file: &'a File,
    pub(super) variants: Vec<Installation>,
    pub(super) has_values: bool,
    first_missing: Option<FileQuestion>,
}

pub(super) fn follow(index: &Index<'_>, overlays: &Overlays, file: &Rc<File>) -> Vec<Installation> {
    let mut found = Vec::new();
    for chain in overlays.chains(file) {
        let mut release = Release::new(index, file);
        release.add_layers(overlays, &chain);
        for variant in &mut release.variants {
            chain.add_patches(index, variant);
            add_autoscalers(index, file, variant);
        }
        if !file.is_named()
            && !release.has_values
            && ConfigFile::parse(&file.text).is_err()
            && release.variants[0].files.len() == 1
        {
            let tool = find_tool(&file.text, &file.documents().tree);
            release.first_missing.get_or_insert(FileQuestion::Manifest { path: file.path.clone(), tool });
        }
        found.extend(release.finish());
    }
    found
}

/// One beside the release overrules its number of ingesters. The reader names it as unread.
fn add_autoscalers(index: &Index<'_>, release: &File, installation: &mut Installation) {
    let scales_ingesters = |object: &Cursor<'_>| {
        let name = object.at("spec.scaleTargetRef.name").text().unwrap_or_default();
        name.contains("loki")
            && (name.ends_with("loki") || name.contains("-ingester") || name.ends_with("-write"))
    };
    let is_near = |file: &File| {
        let mut places = installation.included_by.iter().chain([&release.path]);
        places.any(|path| folder_of(path) == folder_of(&file.path))
    };

    let mut autoscalers: Vec<_> = index.files.iter().filter(|file| is_near(file)).collect();
    autoscalers.retain(|file| file.mentions("scaleTargetRef") && file.objects().iter().any(scales_ingesters));
    for file in autoscalers {
        installation.add(file, FileRole::Override);
    }
}

/// Nothing says which of the further values beside a wrapper chart are used, so each makes an installation.
pub(super) fn follow_wrapper(index: &Index<'_>, overlays: &Overlays, chart: &File) -> Vec<Installation> {
    let mut base = Installation::of(chart, FileRole::Runs);
    add_chart(index, chart, &mut base);

    let is_overlay = |file: &&Rc<File>| {
        !file.is_named() && file.path.starts_with(folder_of(&chart.path)) && !base.has(&file.path)
    };
    let layers = index.of_kind(Kind::Values).filter(is_overlay).take(MAX_INSTALLATIONS);
    let mut found: Vec<_> = layers.map(|file| base.clone().with(file, FileRole::LOOSE_VALUES)).collect();
    base.included_by =
        overlays.deployers_at(folder_of(&chart.path)).iter().map(|it| it.path.clone()).collect();
    if let Some(application) = find_application(index, chart) {
        for installation in found.iter_mut().chain([&mut base]) {
            installation.add(application, FileRole::Override);
        }
    }
    if let Some(question) = ask_about_terraform(index, chart) {
        base.question.get_or_insert(question);
    }
    if index.beside(chart, "values.yaml").is_some() {
        found.insert(0, base);
    } else if found.is_empty() {
        found.push(base.asking(FileQuestion::missing(chart, "values.yaml", Need::Values)));
    }
    found
}

/// An Argo CD object that passes values for Loki to a chart with another name. The reader names it as unread.
fn find_application<'a>(index: &'a Index<'_>, chart: &File) -> Option<&'a Rc<File>> {
    let name = folder_of(&chart.path).rsplit('/').nth(1)?;
    let is_its_path =
        |line: &str| line.contains("path:") && line.trim_end_matches(['/', '"', '\'']).ends_with(name);
    let has_values = |file: &File| ["argoproj.io", "helm:", "loki:"].iter().all(|text| file.mentions(text));
    index.files.iter().find(|file| has_values(file) && file.text.lines().any(is_its_path))
}

/// Terraform may install a wrapper chart by its path, with values that only Terraform can work out.
fn ask_about_terraform(index: &Index<'_>, chart: &File) -> Option<FileQuestion> {
    let name = folder_of(&chart.path).rsplit('/').nth(1)?;
    let is_its_path = |line: &str| {
        let (key, value) = line.split_once('=').unwrap_or_default();
        matches!(key.trim(), "path" | "chart")
            && value
                .trim()
                .trim_end_matches(['/', '"'])
                .strip_suffix(name)
                .is_some_and(|it| it.ends_with(['/', '"']))
    };
    let installs_it = |file: &&Rc<File>| {
        file.path.ends_with(".tf")
            && ["value", "parameter"].iter().any(|word| file.mentions(word))
            && file.text.lines().any(is_its_path)
    };

    let file = index.files.iter().find(installs_it)?;
    let tool = if file.mentions("argocd_application") { ReleaseTool::Argo } else { ReleaseTool::Terraform };
    Some(FileQuestion::Variants { path: file.path.clone(), tool })
}

pub(super) fn ask_to_render(index: &Index<'_>, chart: &File) -> Option<Installation> {
    let mut installation = Installation::default();
    add_chart(index, chart, &mut installation);
    installation.question.is_some().then_some(installation)
}

/// Argo CD applies such a file in an application's folder, although nothing names it.
pub(super) fn ask_about_argo_overrides(index: &Index<'_>, found: &mut [Installation]) {
    for file in index.files.iter().filter(|file| file.path.contains(".argocd-source")) {
        let is_for_all = file.mentions("valueFiles")
            || index.beside(file, "Chart.yaml").is_some_and(|it| it.kind() != Kind::WrapperChart);
        if !is_for_all && !file.mentions("loki") {
            continue;
        }

        let is_beside = |path: &String| folder_of(path) == folder_of(&file.path);
        for installation in found.iter_mut().filter(|it| it.paths().any(is_beside)) {
            installation.add(file, FileRole::Override);
            installation.question =
                Some(FileQuestion::Variants { path: file.path.clone(), tool: ReleaseTool::Argo });
        }
    }
}

/// Adds a chart that is in the repository, with its own values.
pub(super) fn add_chart(index: &Index<'_>, chart: &File, installation: &mut Installation) {
    installation.add(chart, FileRole::Runs);
    let requirements = index.beside(chart, "requirements.yaml").filter(|it| it.kind() == Kind::WrapperChart);
    let subchart = index.beside(chart, "charts/loki/Chart.yaml");
    let is_unknown = |file: &File| matches!(file.documents().own_chart(), Some(OwnChart::Unknown { .. }));
    if let Some(requirements) = requirements {
        installation.add(&requirements, FileRole::Runs);
    } else if is_unknown(chart)
        || subchart.is_some_and(|it| is_unknown(&it) || has_edited_defaults(index, &it))
    {
        installation.question = Some(FileQuestion::Render { path: chart.path.clone() });
    }
    if let Some(values) = index.beside(chart, "values.yaml") {
        installation.add(&values, FileRole::values_of(chart));
    }
}

/// Whether the values of a copied chart describe another cluster than the published chart's do.
fn has_edited_defaults(index: &Index<'_>, chart: &File) -> bool {
    let Some(OwnChart::Copied(copied)) = chart.documents().own_chart() else { return false };
    let Some(values) = index.beside(chart, "values.yaml") else { return false };
    let startup = Startup { chart: Some(copied), ..Startup::default() };
    let read = |text: &str| read_facts(&ConfigFile::read(text, &startup).ok()?);
    let (Some(own), Some(published)) = (read(&values.text), read("loki: {}\nlokiCanary: {}\n")) else {
        return false;
    };

    // The defaults have templates and empty sections, which leave some facts unknown.
    ClusterFacts::NAMES.iter().any(|name| {
        own.get(name)
            .known()
            .zip(published.get(name).known())
            .is_some_and(|(own, published)| own != published)
    })
}

impl<'a> Release<'a> {
    pub(super) fn new(index: &'a Index<'a>, file: &'a File) -> Self {
        let variants = vec![Installation::of(file, FileRole::Runs)];
        Self { index, file, variants, has_values: false, first_missing: None }
    }

    /// With some values, there is an answer, which names the others as unread.
    pub(super) fn finish(self) -> Vec<Installation> {
        match self.first_missing {
            Some(question) if !self.has_values => {
                self.variants.into_iter().map(|it| it.asking(question.clone())).collect()
            }
            _ => self.variants,
        }
    }

    fn add_layers(&mut self, overlays: &Overlays, chain: &Chain) {
        let file = self.file;
        let documents = file.documents();
        let Some((_, installer)) = documents.installers.first() else {
            return self.add_files_of_other_tool();
        };

        let sources = file
            .objects()
            .into_iter()
            .flat_map(|it| [it.at("spec.sources").list(), vec![it.at("spec.source")]]);
        let mut folders = sources.flatten().filter_map(|source| source.at("path").text());
        let folder = match &installer.chart {
            Some(chart) if installer.repository.is_none() && chart.contains('/') => Some(chart.as_str()),
            Some(_) => None,
            None => folders.find(|folder| is_loki(folder)),
        };
        let chart = folder.and_then(|folder| self.add_local_chart(folder));

        for layer in installer.layers.iter().take(MAX_LAYERS) {
            match layer {
                Layer::File { path: Some(node), .. } => {
                    let path = file.source_of(Cursor::new(&documents.tree, *node)).unwrap_or_default();
                    let exact = match &chart {
                        Some(chart) if installer.tool == Tool::Argo && !path.starts_with(['$', '/']) => {
                            self.index.beside(chart, path)
                        }
                        _ if installer.tool == Tool::Argo || path.starts_with(['$', '{']) => {
                            self.index.around(file, path)
                        }
                        _ => self.index.beside(file, path),
                    };
                    self.add_values(path, exact);
                }
                Layer::Object(source) if source.target_path.is_none() => {
                    self.add_object(overlays, chain, source)
                }
                Layer::Inline { .. } | Layer::Set { .. } => self.has_values = true,
                _ => {}
            }
        }
        self.add_version(overlays, chain);
    }

    /// Flux may have the chart's version in another file.
    fn add_version(&mut self, overlays: &Overlays, chain: &Chain) {
        let file = self.file;
        let mut names = file.objects().into_iter().filter_map(|it| it.at("spec.chartRef.name").text());
        if let Some(name) = names.find(|name| is_loki(name)) {
            self.add_one_of(
                &overlays.find_object(self.index, chain, "OCIRepository", name),
                &FileRole::Supports,
            );
        }
    }

    fn add_local_chart(&mut self, folder: &str) -> Option<Rc<File>> {
        let chart = self.index.around(self.file, &format!("{folder}/Chart.yaml"))?;
        for variant in &mut self.variants {
            add_chart(self.index, &chart, variant);
        }
        self.has_values = true;
        Some(chart)
    }

    /// The file may install other charts too, so only values that look like Loki's count.
    fn add_files_of_other_tool(&mut self) {
        let file = self.file;
        let tree = &file.documents().tree;
        let lists = tree
            .all_entries()
            .filter(|entry| matches!(&*entry.key, "valueFiles" | "values_files" | "valuesFiles"));
        let mut sources = Vec::new();
        for list in lists.take(MAX_LAYERS) {
            let items = Cursor::new(tree, list.value.node).list().into_iter().take(MAX_LAYERS);
            let mut paths: Vec<_> = items.filter_map(|item| file.source_of(item)).collect();
            paths.retain(|path| self.add_if_values(path));
            if !paths.is_empty() && !sources.contains(&paths) {
                sources.push(paths);
            }
        }

        // The reader names an object as unread, but would take any other mapping for values.
        let inline =
            tree.all_entries().filter(|entry| entry.key == "values" && tree.node(entry.value.node).is_map());
        let inline_count = if file.documents().first_values().is_some() { inline.count() } else { 0 };
        if sources.len() + inline_count > 1 && !file.is_named() {
            let question =
                FileQuestion::Variants { path: file.path.clone(), tool: find_tool(&file.text, tree) };
            for variant in &mut self.variants {
                variant.question = Some(question.clone());
            }
        }
        if !self.has_values && !file.mentions("loki:") {
            self.add_guesses("*");
        }
    }

    /// Returns whether the path leads to values for Loki.
    fn add_if_values(&mut self, path: &str) -> bool {
        match self.index.around(self.file, path) {
            Some(values) if values.kind() != Kind::Values => false,
            Some(values) => {
                self.add_values(path, Some(values));
                true
            }
            None => {
                self.add_guesses(path);
                !self.index.matching(self.file, path, Kind::Values).is_empty()
            }
        }
    }

    pub(super) fn add_values(&mut self, path: &str, exact: Option<Rc<File>>) {
        if let Some(values) = exact {
            self.has_values = true;
            return self.add_one_of(&[values], &FileRole::values_of(self.file));
        }
        // Terraform also takes an expression, or the values themselves.
        let is_path = !to_pattern(path).contains([' ', '\n', '"']) && file_name(path).contains('.');
        if !is_path {
            self.has_values = true;
            return;
        }
        if to_pattern(path).trim_start_matches("*/").contains('*') || self.file.kind() == Kind::HelmScript {
            self.add_guesses(path);
        }
        self.first_missing.get_or_insert_with(|| FileQuestion::missing(self.file, path, Need::Values));
    }

    fn add_guesses(&mut self, path: &str) {
        let mut guesses = self.index.matching(self.file, path, Kind::Values);
        if let Some(first) = guesses.first()
            && file_name(path).contains('.')
            && has_variable(path)
            && self.has_values
        {
            // An environment that changes nothing of Loki is still one.
            let pattern = to_pattern(path);
            let score = count_matching(&first.path, &pattern);
            let fits = |file: &&Rc<File>| {
                file.kind() == Kind::Other
                    && count_matching(&file.path, &pattern) == score
                    && file.path.matches('/').count() == first.path.matches('/').count()
                    && has_only_chart_keys(file)
            };
            let others: Vec<_> = self.index.files.iter().filter(fits).take(MAX_LAYERS).cloned().collect();
            guesses.extend(others);
        }
        guesses.retain(|guess| !self.variants[0].has(&guess.path));
        self.has_values |= !guesses.is_empty();
        self.add_one_of(&guesses, &FileRole::LOOSE_VALUES);
    }

    fn add_object(
        &mut self,
        overlays: &Overlays,
        chain: &Chain,
        ObjectSource { kind, name, key, .. }: &ObjectSource,
    ) {
        if let Some((kustomization, path)) = chain.find_generator(name, key) {
            for variant in &mut self.variants {
                variant.add(kustomization, FileRole::Supports);
            }
            return self.add_values(path, self.index.beside(kustomization, path));
        }

        let objects = overlays.find_object(self.index, chain, kind, name);
        self.has_values |= !objects.is_empty();
        self.add_one_of(&objects, &FileRole::values_of(self.file));
        self.first_missing.get_or_insert_with(|| {
            FileQuestion::missing(self.file, &format!("the {kind} {name}"), Need::Values)
        });
    }

    fn add_one_of(&mut self, files: &[Rc<File>], role: &FileRole) {
        if self.variants.len() == 1 {
            self.variants = self.variants.remove(0).with_each(files, role);
            return;
        }

        // The environments are known, and a guessed file only goes to the one that it resembles most.
        for file in files {
            let score =
                |it: &Installation| it.files[1..].iter().map(|own| closeness(&own.path, &file.path)).max();
            let best = self.variants.iter().map(score).max();
            let mut closest: Vec<_> = self.variants.iter_mut().collect();
            if files.len() > 1 || *role == FileRole::LOOSE_VALUES {
                closest.retain(|variant| Some(score(variant)) == best);
                if closest.len() > 1 {
                    continue;
                }
            }
            for variant in closest {
                variant.add(file, role.clone());
            }
        }
    }
}
