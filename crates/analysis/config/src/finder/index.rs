//! Looks up the files that other files name.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use super::file::{File, Kind, Origin, SourceFile};
use super::installation::MAX_INSTALLATIONS;
use super::neighbours::{Relation, relate};
use super::paths::{
    ancestors, closeness, count_matching, file_name, folder_of, is_sample, join, to_pattern,
    without_shared_folders,
};
use crate::mounts::has_variable;
use crate::release::documents::OwnChart;

pub(super) struct Index<'a> {
    /// Those that were given, in their order.
    pub(super) files: Vec<Rc<File>>,
    /// Those that run or configure Loki. Samples come last.
    pub(super) of_loki: Vec<Rc<File>>,
    /// Those that lie beside its values and are named like them, but have other keys.
    pub(super) lookalikes: Vec<Rc<File>>,
    /// The one that the user asks about.
    pub(super) folder: &'a str,
    common_folder: String,
    /// `None` for a path that couldn't be loaded.
    by_path: RefCell<BTreeMap<String, Option<Rc<File>>>>,
    load: &'a dyn Fn(&str) -> Option<String>,
}

impl<'a> Index<'a> {
    pub(super) fn new(
        sources: Vec<SourceFile>,
        folder: &'a str,
        load: &'a dyn Fn(&str) -> Option<String>,
    ) -> Self {
        let first = sources.first().map_or("", |file| &file.path);
        let common_folder =
            ancestors(first).find(|folder| sources.iter().all(|file| file.path.starts_with(folder)));
        let common_folder = common_folder.unwrap_or_default().to_owned();

        let mut index = Self {
            folder,
            lookalikes: Vec::new(),
            common_folder,
            files: Vec::new(),
            of_loki: Vec::new(),
            by_path: RefCell::default(),
            load,
        };
        for source in sources {
            let file = Rc::new(File::new(source));
            index.by_path.get_mut().insert(join("", &file.path), Some(Rc::clone(&file)));
            index.files.push(file);
        }

        index.of_loki = index.list_lokis_files();
        index.lookalikes = index.mark_overlays();
        index.of_loki = index.list_lokis_files();
        index
    }

    fn list_lokis_files(&self) -> Vec<Rc<File>> {
        let of_loki =
            self.files.iter().filter(|file| file.kind() != Kind::Other && !self.is_inside_chart(file));
        let (samples, others): (Vec<_>, Vec<_>) =
            of_loki.cloned().partition(|file| self.is_sample(&file.path));
        [others, samples].concat()
    }

    /// Returns the files that are only named like overlays.
    fn mark_overlays(&self) -> Vec<Rc<File>> {
        let values: Vec<_> = self.of_kind(Kind::Values).take(MAX_INSTALLATIONS).map(|file| &**file).collect();
        let mut lookalikes = Vec::new();

        for file in self.files.iter().filter(|file| !values.is_empty() && file.kind() == Kind::Other) {
            match relate(file, &values) {
                Some(Relation::Overlay) => file.is_overlay_by_place.set(true),
                Some(Relation::Lookalike) => lookalikes.push(Rc::clone(file)),
                None => {}
            }
        }
        lookalikes
    }

    /// The folder that the user gave may have any name.
    pub(super) fn is_sample(&self, path: &str) -> bool {
        path.strip_prefix(&self.common_folder).is_some_and(is_sample)
    }

    /// A copy of Loki's chart comes with templates, subcharts and sample values.
    pub(super) fn is_inside_chart(&self, file: &File) -> bool {
        const SHIPPED: [&str; 10] = [
            "Makefile",
            "test/",
            "templates/",
            "ci/",
            "scenarios/",
            "tests/",
            "docs/",
            "distributed-values.",
            "simple-scalable-values.",
            "single-binary-values.",
        ];

        let is_around = |folder: &str| {
            let Some(chart) = self.get(folder, "Chart.yaml") else { return false };
            let rest = &file.path[folder.len()..];
            let is_copy = matches!(chart.documents().own_chart(), Some(OwnChart::Copied(_)));
            (is_copy || chart.kind() == Kind::WrapperChart) && rest.starts_with("charts/")
                || is_copy && SHIPPED.iter().any(|it| rest.starts_with(it))
        };
        !file.is_named() && ancestors(&file.path).any(is_around)
    }

    pub(super) fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Rc<File>> {
        self.of_loki.iter().filter(move |file| file.kind() == kind)
    }

    pub(super) fn get(&self, folder: &str, path: &str) -> Option<Rc<File>> {
        let path = join(folder, path);
        let mut by_path = self.by_path.borrow_mut();
        let entry = by_path.entry(path.clone()).or_insert_with(|| {
            let text = (self.load)(&path)?;
            Some(Rc::new(File::new(SourceFile { path, text, origin: Origin::Folder })))
        });
        entry.clone()
    }

    pub(super) fn beside(&self, file: &File, path: &str) -> Option<Rc<File>> {
        self.get(folder_of(&file.path), path)
    }

    /// For a path that may start at any folder around `file`, or with a variable for one.
    pub(super) fn around(&self, file: &File, path: &str) -> Option<Rc<File>> {
        let pattern = to_pattern(path);
        let path = pattern.trim_start_matches("*/").trim_start_matches('/');
        ancestors(&file.path).find_map(|folder| self.get(folder, path))
    }

    /// The files that fit a path best which has variables, or is one on another machine.
    pub(super) fn matching(&self, from: &File, path: &str, kind: Kind) -> Vec<Rc<File>> {
        let pattern = to_pattern(path);
        let is_candidate = |file: &File| {
            file.kind() == kind
                && (self.are_on_same_side(from, file)
                    || kind == Kind::Values && has_variable(path) && leads_to(from, &pattern, file))
        };
        let score = |file: &File| count_matching(&file.path, &pattern);
        let best = self.of_loki.iter().filter(|file| is_candidate(file)).map(|file| score(file)).max();
        self.nearest(from, &|file| is_candidate(file) && best > Some(0) && Some(score(file)) == best)
    }

    /// Like `nearest`, for a file that nothing names.
    pub(super) fn guess(&self, from: &File, test: &dyn Fn(&File) -> bool) -> Vec<Rc<File>> {
        self.nearest(from, &|file| self.are_on_same_side(from, file) && test(file))
    }

    /// Whether both files are in the user's folder, or both outside it. Only a real reference may cross that border,
    /// because a guess would let an unrelated project change the folder's answer.
    pub(super) fn are_on_same_side(&self, a: &File, b: &File) -> bool {
        a.path.starts_with(self.folder) == b.path.starts_with(self.folder)
    }

    /// The closest files that pass the test. One that is closer to another file of the same kind as `from` is that one's.
    pub(super) fn nearest(&self, from: &File, test: &dyn Fn(&File) -> bool) -> Vec<Rc<File>> {
        let depth = |a: &File, b: &File| closeness(&a.path, &b.path).0;
        let rivals: Vec<_> =
            self.of_kind(from.kind()).take(MAX_INSTALLATIONS).filter(|it| is_rival(it)).collect();
        let is_taken = |file: &File| {
            let own = closeness(&file.path, &from.path);
            rivals.iter().any(|rival| closeness(&file.path, &rival.path) > own)
        };

        let mut files: Vec<_> =
            self.files.iter().filter(|file| test(file) && !is_taken(file)).cloned().collect();
        let best = files.iter().map(|file| depth(file, from)).max();
        files.retain(|file| Some(depth(file, from)) == best);
        files.truncate(MAX_INSTALLATIONS);
        files
    }
}

/// Whether a path with variables, such as `env/$STAGE.yaml`, spells out the way to a file. A variable for several
/// folders only counts if `from` also has the first of them, as the generator of an ApplicationSet does.
fn leads_to(from: &File, pattern: &str, file: &File) -> bool {
    let [_, way] = without_shared_folders(&from.path, &file.path);
    let is_spelled_out = count_matching(way, pattern) == way.split('/').count();
    let first_folder = way.split_inclusive('/').next().filter(|folder| folder.ends_with('/'));
    file_name(pattern) != "*" && (is_spelled_out || first_folder.is_some_and(|folder| from.mentions(folder)))
}

/// The queriers of a cluster share their files with its ingesters.
fn is_rival(file: &File) -> bool {
    file.kind() != Kind::Workload || file.services().iter().any(|service| service.has_ingester())
}
