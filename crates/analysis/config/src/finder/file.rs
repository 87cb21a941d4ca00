//! One file, and what it has to do with Loki. Most files of a repository are never parsed.

use std::borrow::Cow;
use std::cell::{Cell, OnceCell};

use serde::{Deserialize, Serialize};

use super::paths::{file_name, without_template_suffix};
use crate::keys::KEY_LISTS;
use crate::release::documents::{self, Cursor, Documents};
use crate::release::installer::{Tool, Yaml, is_loki};
use crate::source::file::ConfigFile;
use crate::source::helm_command::find_installs;
use crate::source::other_tool::is_of_other_tool;
use crate::source::recognise::is_chart_values;
use crate::source::service::{LokiService, find_compose_error, find_services};
use crate::syntax::excerpt::excerpt_if_large;
use crate::{ConfigFlavour, MAX_BYTES, RETIRED_CHARTS};
use ringside_cluster::facts::InstallMethod;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceFile {
    /// With slashes. A pasted text has any name without a dot.
    pub path: String,
    pub text: String,
    pub origin: Origin,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Origin {
    /// The user chose or pasted it, so it is read whatever it looks like.
    Named,
    Folder,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Compose,
    Workload,
    /// A workload among the templates of a chart.
    Template,
    /// A tool installs Loki's chart with it.
    Release,
    WrapperChart,
    HelmScript,
    /// A unit or a script that starts Loki.
    Command,
    Values,
    Config,
    /// It runs Loki with a tool that has no reader.
    UnknownTool,
    Other,
}

pub(super) struct File {
    pub(super) path: String,
    /// Of large manifests, only Loki's objects.
    pub(super) text: String,
    /// `None` if `text` is all of it.
    whole_text: Option<String>,
    pub(super) origin: Origin,
    pub(super) is_overlay_by_place: Cell<bool>,
    documents: OnceCell<Box<Documents>>,
    services: OnceCell<Vec<LokiService>>,
    kind: OnceCell<Kind>,
    is_fragment: OnceCell<bool>,
}

impl File {
    pub(super) fn new(SourceFile { path, text, origin }: SourceFile) -> Self {
        let (text, whole_text) = match excerpt_if_large(&text) {
            Cow::Owned(excerpt) => (excerpt, Some(text)),
            Cow::Borrowed(_) => (text, None),
        };
        Self {
            path,
            text,
            whole_text,
            origin,
            is_overlay_by_place: Cell::new(false),
            documents: OnceCell::new(),
            services: OnceCell::new(),
            kind: OnceCell::new(),
            is_fragment: OnceCell::new(),
        }
    }

    pub(super) fn to_whole_text(&self) -> String {
        self.whole_text.as_ref().unwrap_or(&self.text).clone()
    }

    /// Whether it may only pass for another program's file because it is too large to parse.
    pub(super) fn may_hide_loki(&self) -> bool {
        self.text.len() > MAX_BYTES && self.kind() == Kind::Other && self.names_loki()
    }

    pub(super) fn is_named(&self) -> bool {
        self.origin == Origin::Named
    }

    /// Empty unless it can be parsed.
    pub(super) fn documents(&self) -> &Documents {
        self.documents.get_or_init(|| {
            let whole = documents::SourceFile { name: String::new(), range: 0..self.text.len() };
            Box::new(Documents::parse(&self.text, &[whole]).unwrap_or_default())
        })
    }

    /// Its documents, and the items of those that are a Kubernetes `List`.
    pub(super) fn objects(&self) -> Vec<Cursor<'_>> {
        let mut objects = Vec::new();
        for document in self.documents().all() {
            objects.push(document);
            objects.extend(document.at("items").list());
        }
        objects
    }

    pub(super) fn defines(&self, kind: &str, name: &str) -> bool {
        let is_it = |object: &Cursor<'_>| {
            object.at("kind").text() == Some(kind) && object.at("metadata.name").text() == Some(name)
        };
        self.mentions(name) && self.mentions(kind) && self.objects().iter().any(is_it)
    }

    /// A scalar with its variables, which the tree has masked.
    pub(super) fn source_of<'a>(&'a self, value: Cursor<'a>) -> Option<&'a str> {
        let node = self.documents().tree.node(value.handle()?);
        if value.is_template() && !node.span.is_empty() {
            return Some(self.text.get(node.span.clone())?.trim_matches(['"', '\'']));
        }
        node.text()
    }

    pub(super) fn line_of(&self, text: &str) -> Option<usize> {
        let has_it = |line: &str| line.contains(text) && !line.trim_start().starts_with('#');
        Some(self.text.lines().position(has_it)? + 1)
    }

    pub(super) fn mentions(&self, text: &str) -> bool {
        self.text.contains(text)
    }

    fn mentions_any(&self, texts: &[&str]) -> bool {
        texts.iter().any(|text| self.mentions(text))
    }

    pub(super) fn services(&self) -> &[LokiService] {
        self.services.get_or_init(|| find_services(&self.text))
    }

    pub(super) fn has_config(&self) -> bool {
        self.mentions_any(&["schema_config", "auth_enabled"])
    }

    /// Whether a line begins with one of these keys. It parses nothing.
    pub(super) fn has_section(&self, keys: &[&str]) -> bool {
        let is_key = |(at, key): (usize, &str)| {
            (at == 0 || self.text[..at].ends_with('\n')) && self.text[at + key.len()..].starts_with(':')
        };
        keys.iter().any(|key| self.mentions(key) && self.text.match_indices(key).any(is_key))
    }

    pub(super) fn is_malformed(&self) -> bool {
        self.documents().all().next().is_none()
            && ConfigFile::parse(&self.text).is_err_and(|it| it.is_syntax())
    }

    /// Whether these are values that the chart refuses without others.
    pub(super) fn is_fragment(&self) -> bool {
        *self.is_fragment.get_or_init(|| {
            ConfigFile::parse(&self.text).map_or(self.is_overlay_by_place.get(), |file| file.lacks_base())
        })
    }

    pub(super) fn kind(&self) -> Kind {
        if self.is_overlay_by_place.get() {
            return Kind::Values;
        }

        *self.kind.get_or_init(|| {
            let of_launcher = if self.names_loki() { self.kind_of_launcher() } else { None };
            of_launcher.unwrap_or_else(|| self.kind_of_settings())
        })
    }

    /// Loki's clients only have it in an address.
    fn names_loki(&self) -> bool {
        self.mentions("loki") && self.text.match_indices("loki").any(|(at, _)| !is_in_address(&self.text, at))
    }

    fn is_script(&self) -> bool {
        let name = without_template_suffix(file_name(&self.path));
        ![".yaml", ".yml", ".json", ".tf"].iter().any(|extension| name.ends_with(extension))
    }

    fn kind_of_launcher(&self) -> Option<Kind> {
        if self.mentions_any(&["chart", "Chart", "helm", "HELM", "dependencies"]) {
            match self.documents().installers.first() {
                Some((_, installer)) if installer.tool == Tool::WrapperChart => {
                    return Some(Kind::WrapperChart);
                }
                Some(_) => return Some(Kind::Release),
                None if self.installs_with_other_tool() || self.is_broken_release() => {
                    return Some(Kind::Release);
                }
                // Values only quote a command.
                None if file_name(&self.path).starts_with("values.") => {}
                None if find_installs(&self.text).iter().any(|it| it.arguments.names_loki()) => {
                    return Some(Kind::HelmScript);
                }
                None => {}
            }
        }
        if !self.mentions_any(&["image", "build", "config.file", "services", "FROM "]) {
            return None;
        }

        let has_image = self.mentions("grafana/loki:");
        if self.mentions("containers:") && self.path.contains("templates/") && self.mentions(".Values") {
            let is_of_loki = has_image || self.path.contains("loki") && !self.path.contains("promtail");
            return (is_of_loki && self.mentions("config.file")).then_some(Kind::Template);
        }
        let running = self.services().iter().find(|service| service.keeps_running());
        match running.and_then(|service| service.platform) {
            _ if find_compose_error(&self.text).is_some() => Some(Kind::Compose),
            Some(InstallMethod::Compose) if self.mentions("services") || self.path.contains("compose") => {
                Some(Kind::Compose)
            }
            // A list of running pods is evidence, and deploys nothing.
            Some(InstallMethod::Manifests) if self.mentions("containerStatuses") => None,
            Some(InstallMethod::Manifests) => Some(Kind::Workload),
            Some(InstallMethod::Process) if self.is_script() && !self.mentions("FROM ") => {
                Some(Kind::Command)
            }
            _ if is_of_other_tool(&self.text) => Some(Kind::UnknownTool),
            _ => None,
        }
    }

    /// It has to get its syntax error, because the other files would describe another cluster without it.
    fn is_broken_release(&self) -> bool {
        let has_line = |wanted: &[&str]| {
            self.text.lines().any(|line| wanted.contains(&line.trim_matches([' ', '-', '\r'])))
        };
        has_line(&["kind: HelmRelease", "kind: Application", "kind: HelmChart"])
            && ["chart: loki", "chart: \"loki\""].iter().any(|chart| self.mentions(chart))
            && !self.mentions("{{")
            && self.is_malformed()
    }

    /// Such as an ApplicationSet or an Ansible task.
    fn installs_with_other_tool(&self) -> bool {
        let tree = &self.documents().tree;
        let mut charts = tree.all_entries().filter(|entry| matches!(&*entry.key, "chart" | "chart_ref"));
        // A rendered object has a label such as `chart: loki-2.16.0`.
        let is_chart = |name: &str| is_loki(name) && !name.ends_with(|c: char| c.is_ascii_digit());
        charts.any(|entry| tree.node(entry.value.node).text().is_some_and(is_chart))
    }

    fn kind_of_settings(&self) -> Kind {
        let is_called_loki = self.path.contains("loki");
        if !is_called_loki
            && !self.mentions_any(&["schema_config", "singleBinary"])
            && !self.names_loki()
            && !self.has_section(&["write"])
        {
            return Kind::Other;
        }
        if self.has_values(is_called_loki) {
            return Kind::Values;
        }
        if !self.has_config() || !is_called_loki && !self.mentions("schema_config") {
            return Kind::Other;
        }

        let is_config = match ConfigFile::parse(&self.text) {
            Ok(file) => file.flavour == ConfigFlavour::Loki && !file.is_for_client(),
            Err(error) => error.is_syntax() && !self.is_script() && !self.mentions(".Values"),
        };
        if is_config { Kind::Config } else { Kind::Other }
    }

    /// Other charts and programs also have a `gateway`, or a `loki` with its address.
    fn has_values(&self, is_called_loki: bool) -> bool {
        const OWN_KEYS: [&str; 15] = [
            "singleBinary",
            "write.replicas",
            "write.persistence",
            "write.extraArgs",
            "write.resources",
            "write.autoscaling",
            "loki.write",
            "lokiCanary",
            "loki.loki",
            "loki.singleBinary",
            "loki.deploymentMode",
            "loki.persistence",
            "loki.config",
            "loki.isDefault",
            "config.schema_config",
        ];
        const SHARED_KEYS: [&str; 5] = ["deploymentMode", "write", "ingester", "loki.enabled", "loki.image"];

        let documents = self.documents();
        let Some(root) = documents.first_values() else {
            // Values with a syntax error must not pass for another program's file.
            let mut lines = self.text.lines();
            return documents.all().next().is_none()
                && !self.is_script()
                && lines.any(|line| line == "loki:");
        };
        let values = Cursor::new(&documents.tree, root);
        let has = |path: &&str| !values.at(path).is_null();
        let has_own_key = OWN_KEYS.iter().any(has)
            || values.at("loki").pairs().iter().any(|(key, _)| KEY_LISTS.below_loki.contains(key))
            || RETIRED_CHARTS.iter().any(|chart| has(&chart.name))
            || (is_called_loki || has(&"promtail")) && SHARED_KEYS.iter().any(has);
        has_own_key
            && values.at("loki.enabled").text() != Some("false")
            && is_chart_values(&documents.tree, root)
    }
}

fn is_in_address(text: &str, offset: usize) -> bool {
    text[..offset].ends_with("://") || text[offset..].starts_with("loki/api/")
}
