//! Checks files that were given together as one setup. A file that starts Loki gives the version, the flags and
//! the number of processes for the configuration that it names, and the files of a Helm release are merged.

use std::borrow::Cow;
use std::mem::discriminant;

use ringside_cluster::facts::{ClusterFacts, InstallMethod, Leftover, Outline, ReleaseTool};
use ringside_engine::base::sort;
use ringside_finding::Verdict;

use super::examine::{
    Certainty, examine, examine_service_flags, examine_with, syntax_error_report, unknown_config_report,
};
use super::manifests::installation::MAX_WORKLOADS;
use super::manifests::object::parse_manifests;
use super::release::grouping::{MAX_FILES, Part, PartKind};
use super::release::installer::Tool;
use super::release::joined::JoinedFiles;
use super::release::paths::segments;
use super::rules::{build_finding, cluster, health, text};
use super::source::file::ConfigFile;
use super::source::helm_command::starts_with_helm;
use super::source::other_tool::{is_of_other_tool, only_copies_files};
use super::source::service::{LokiService, find_compose_error, find_services};
use super::source::startup::Startup;
use super::source::wrapper::find_loki_version;
use super::syntax::excerpt::excerpt_if_large;
use super::syntax::repair::{self, Repair};
use super::syntax::template_mask::is_template;
use super::syntax::terraform;
use super::target::RingUser;
use super::value::display_value;
use super::{
    ConfigError, ConfigFinding, ConfigFlavour, ConfigReport, ConfigValue, NamedConfigReport, Severity,
};

/// Each service is compared with each file, so further ones are left without a configuration.
const MAX_LINKS: usize = 256;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Role {
    LokiConfig,
    /// It starts Loki, whose configuration is elsewhere.
    Launcher,
    /// It has flags or an image of Loki, but no reader knows the rest of it.
    OtherTool,
    /// The configuration of Promtail or a similar client, which shares the section `server` with Loki's.
    ClientConfig,
    /// It belongs to a Helm release, but has no values.
    ReleaseFile,
    /// Helm values, or the configuration of another database.
    Other,
}

/// A configuration, or a file that starts Loki.
#[derive(Debug, Clone, PartialEq)]
pub struct SetupFile {
    name: String,
    text: String,
    role: Role,
    services: Vec<LokiService>,
    /// What decoding has repaired.
    repair: Option<ConfigFinding>,
    /// What it shows without the other files.
    alone: ConfigReport,
    /// What it adds to a Helm release.
    part: Option<Part>,
}

impl SetupFile {
    pub fn read(name: &str, text: &str) -> Result<Self, ConfigError> {
        let text = &*excerpt_if_large(text);
        let services = find_services(text);
        let startup = Startup { is_template: crate::finder::is_template(name), ..Startup::default() };
        let result = examine_with(text, &startup, Certainty::Proven);
        let parsed = ConfigFile::parse(text);
        if parsed.is_err()
            && let Some(error) = find_compose_error(text)
        {
            return Err(error);
        }
        let is_command = starts_with_helm(text);
        let part = if is_command { Part::of_script(text) } else { Part::read(text) };
        if let (Err(error), Some(Part { kind, .. })) = (&result, &part)
            && *kind != PartKind::Values
            && (!error.is_syntax() || is_command || terraform::has_variables(text))
        {
            let finding = match error {
                ConfigError::Named { path, line } => build_finding(
                    "VALUES-UNREAD",
                    Some(*line),
                    &[("names", path), ("manifests", &ReleaseTool::Helm.manifests_command())],
                ),
                _ if *kind == PartKind::Fragment => build_finding("VALUES-UNREAD/unused", None, &[]),
                _ => build_finding("VALUES-UNREAD/none", None, &[]),
            };
            let report =
                ConfigReport { findings: vec![finding], effective: Vec::new(), ..unknown_config_report()? };
            return Ok(Self {
                text: text.to_owned(),
                role: Role::ReleaseFile,
                part,
                ..Self::without_settings(name, report)
            });
        }
        if let Err(error) = &result
            && services.is_empty()
            && is_of_other_tool(text)
        {
            let findings = match error {
                ConfigError::Named { path, line } => {
                    vec![build_finding("FLAGS-ONLY/file", Some(*line), &[("path", path)])]
                }
                _ => vec![build_finding("FLAGS-ONLY", None, &[])],
            };
            let report = ConfigReport { findings, effective: Vec::new(), ..unknown_config_report()? };
            return Ok(Self {
                text: text.to_owned(),
                role: Role::OtherTool,
                ..Self::without_settings(name, report)
            });
        }
        let own_role = match (&parsed, &result) {
            (Ok(file), _) if file.chart_values.is_some() => Role::Other,
            (Ok(file), _) if file.is_for_client() => Role::ClientConfig,
            // A configuration that is written into the file must not pass unread.
            (Err(error), _)
                if error.is_syntax() && !services.is_empty() && text.contains("schema_config:") =>
            {
                return Err(error.clone());
            }
            (Err(_), Ok(report)) if report.place.is_empty() && !services.is_empty() => Role::Launcher,
            (Err(_), Ok(report)) if report.findings.iter().any(|it| it.rule == "FLAGS-ONLY") => {
                Role::OtherTool
            }
            (_, Ok(report)) if report.flavour == ConfigFlavour::Loki => Role::LokiConfig,
            _ => Role::Other,
        };
        let is_helm = part.is_some() || result.as_ref().is_ok_and(|it| it.flavour == ConfigFlavour::Helm);
        let (role, alone) = if services.is_empty() || own_role == Role::LokiConfig || is_helm {
            (own_role, result?)
        } else {
            (Role::Launcher, ConfigReport { facts: None, ..examine_service_flags(&services)? })
        };
        let part = part.or_else(|| Part::of_script(text));
        Ok(Self { name: name.to_owned(), text: text.to_owned(), role, services, repair: None, alone, part })
    }

    /// Like `read`, but a syntax error becomes a finding, because Loki would also refuse the file.
    pub fn read_leniently(name: &str, text: &str) -> Result<Self, ConfigError> {
        Self::read(name, text).or_else(|error| {
            let mut report = syntax_error_report(name, &error).ok_or(error)?;
            if is_template(text) {
                for finding in &mut report.findings {
                    finding.make_conditional("This is a template, so check the file that it produces.");
                }
            }
            Ok(Self::without_settings(name, report))
        })
    }

    fn without_settings(name: &str, report: ConfigReport) -> Self {
        Self {
            name: name.to_owned(),
            text: String::new(),
            role: Role::Other,
            services: Vec::new(),
            repair: None,
            alone: ConfigReport { facts: None, ..report },
            part: None,
        }
    }

    /// Takes the bytes from which the text was decoded, to report the characters that decoding has replaced.
    #[must_use]
    pub fn decoded_from(self, bytes: &[u8]) -> Self {
        let found = str::from_utf8(bytes).ok().and_then(|original| repair::find(original, &self.text));
        // A text in UTF-16 differs in every line.
        let found = found.filter(|(repair, _)| *repair != Repair::Markup);
        Self { repair: found.map(|(repair, index)| text::repair_finding(repair, index + 1)), ..self }
    }

    /// Whether it starts Loki with a configuration that is in another file.
    pub fn needs_config(&self) -> bool {
        self.role == Role::OtherTool
            || self.role == Role::Launcher && !self.services.iter().all(LokiService::uses_config_of_image)
    }

    /// Whether it only belongs to a Helm release whose values are in other files.
    pub fn needs_values(&self) -> bool {
        self.role == Role::ReleaseFile
    }

    /// Its name and its text. `None` if that isn't valid YAML.
    pub fn source(&self) -> Option<(&str, &str)> {
        (!self.text.is_empty()).then_some((&self.name, &self.text))
    }

    pub const fn report(&self) -> &ConfigReport {
        &self.alone
    }

    /// `None` unless it is a Compose file whose name can stand in a command. A pasted text has none.
    fn compose_name(&self) -> Option<String> {
        let name = *segments(&self.name).last()?;
        let is_compose = self.services.first()?.platform == Some(InstallMethod::Compose);
        (is_compose && name.contains('.') && !name.contains(char::is_control)).then(|| name.to_owned())
    }

    /// How many segments at the end of its name agree with `path`. A key of a ConfigMap also counts as a name.
    fn likeness(&self, path: &[&str]) -> usize {
        let name =
            [".j2", ".tpl", ".tmpl", ".template"].iter().find_map(|suffix| self.name.strip_suffix(suffix));
        let own = segments(name.unwrap_or(&self.name));
        let shared_count = own.iter().rev().zip(path.iter().rev()).take_while(|(a, b)| a == b).count();
        let is_key = path.last().is_some_and(|file| self.report().place.split('"').any(|key| key == *file));
        shared_count.max(usize::from(is_key))
    }
}

/// Says which configuration a service reads. The numbers are indexes of files.
struct Link<'a> {
    launcher: usize,
    service: &'a LokiService,
    config: usize,
    is_guess: bool,
}

/// Returns a report for each file, in their order.
pub fn examine_setup(files: &[SetupFile]) -> Vec<NamedConfigReport> {
    read_setup(files).reports
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Setup {
    pub reports: Vec<NamedConfigReport>,
    /// Those of the first Helm release, or else of an ingester's configuration.
    pub facts: Option<ClusterFacts>,
}

/// The indexes of the files that are merged, in the given order. Only a user can name several releases at once.
fn list_releases(files: &[SetupFile]) -> Vec<Vec<usize>> {
    let parts: Vec<_> =
        files.iter().zip(0..).filter_map(|(file, index)| Some((index, file.part.as_ref()?))).collect();
    let count = |test: fn(&Part) -> bool| parts.iter().filter(|(_, part)| test(part)).count();
    if !(2..=MAX_FILES).contains(&parts.len()) {
        return Vec::new();
    }

    let names: Vec<_> = files.iter().map(|file| &*file.name).collect();
    let installers = parts.iter().filter(|(_, part)| part.names_files());
    let listed: Vec<_> = installers
        .filter_map(|(index, part)| Some([vec![*index], part.locate_files(names[*index], &names)?].concat()))
        .collect();

    let other_count = count(|part| !matches!(part.kind, PartKind::Values | PartKind::Fragment));
    let whole_count =
        if other_count == 0 { count(Part::is_whole) } else { count(|it| it.is_installer() && it.is_whole()) };
    let leaves_values_out = other_count == 1 && listed.first().is_some_and(|own| own.len() < parts.len());
    if count(Part::starts_release) > 1 || whole_count > 1 || leaves_values_out {
        return listed;
    }
    vec![parts.iter().map(|(index, _)| *index).collect()]
}

/// What each file shows together with the others of its release.
fn examine_releases(files: &[SetupFile]) -> Vec<ConfigReport> {
    let mut results: Vec<_> = files.iter().map(|file| file.alone.clone()).collect();
    let mut is_merged = vec![false; files.len()];
    for group in list_releases(files) {
        let texts: Vec<_> = group.iter().map(|index| (&*files[*index].name, &*files[*index].text)).collect();
        for (index, merged) in group.into_iter().zip(JoinedFiles::new(&texts).examine().unwrap_or_default()) {
            if std::mem::replace(&mut is_merged[index], true) {
                // Several releases share this file.
                let findings = &mut results[index].findings;
                findings.retain(|finding| !merged.findings.contains(finding));
                findings.extend(merged.findings);
            } else {
                results[index] = merged;
            }
        }
    }

    // Judged alone, an overlay that no installer names would be a cluster that doesn't exist.
    let is = |index: usize, test: fn(&Part) -> bool| files[index].part.as_ref().is_some_and(test);
    if (0..files.len()).any(|index| is_merged[index] && is(index, Part::names_files)) {
        for index in (0..files.len()).filter(|index| !is_merged[*index] && is(*index, Part::is_overlay)) {
            let report = &mut results[index];
            report.findings = vec![build_finding("VALUES-UNREAD/unused", None, &[])];
            report.effective.clear();
            report.topology = None;
            report.facts = None;
        }
    }
    results
}

pub fn read_setup(files: &[SetupFile]) -> Setup {
    apply_launchers(files, examine_releases(files))
}

/// Takes what each file shows without the files that start Loki.
fn apply_launchers(files: &[SetupFile], results: Vec<ConfigReport>) -> Setup {
    let links = find_links(files);
    let mut all_facts = Vec::new();
    let mut unmounted = Vec::new();
    let is_unused = |index: &usize| {
        let report = &results[*index];
        report.facts.is_none()
            && report.findings.iter().any(|it| it.rule == "VALUES-UNREAD" && it.severity > Severity::Note)
    };
    let unused: Vec<_> = (0..files.len()).filter(is_unused).collect();
    let has_config = files.iter().any(|file| file.role == Role::LokiConfig);
    let of_other_tools = || files.iter().filter(|file| file.role == Role::OtherTool && has_config);
    let version = of_other_tools().find_map(|file| find_loki_version(&file.text));
    let has_loki = files.iter().any(|file| file.role != Role::ClientConfig);
    let reports = files.iter().zip(results).enumerate().map(|(index, (file, mut report))| {
        let to_file = || links.iter().filter(|link| link.config == index);
        let readers: Vec<_> =
            to_file().map(|link| (link.service, &files[link.launcher].services[..])).collect();
        if !readers.is_empty() {
            let mut startup = Startup::new(&readers, to_file().any(|link| link.is_guess));
            startup.version = startup.version.or(version);
            startup.launcher_text = to_file().next().map(|link| files[link.launcher].text.clone());
            if let Ok(started) = examine_with(&file.text, &startup, Certainty::Proven) {
                report = started;
            }
            // It is worth a report, but no container reads it.
            if file.role == Role::LokiConfig
                && to_file().all(|link| link.launcher != index && link.service.uses_config_of_image())
            {
                report.facts = None;
                unmounted.push(display_value(&file.name));
            }
            if startup.is_guess {
                qualify_added_findings(&mut report, file.report());
            }
        } else if file.role == Role::LokiConfig && version.is_some() {
            if let Ok(known) =
                examine_with(&file.text, &Startup { version, ..Startup::default() }, Certainty::Proven)
            {
                report = known;
            }
        } else if file.role == Role::ClientConfig && has_loki {
            report = unknown_config_report().unwrap_or(report);
            report.findings = vec![build_finding("OTHER-PRODUCT/client", None, &[])];
            report.effective.clear();
            report.facts = None;
        } else if file.role == Role::OtherTool && has_config {
            report.findings.retain(|finding| finding.rule != "FLAGS-ONLY");
            report.effective.retain(|value| value.is_explicit());
            report.facts = None;
        } else if file.role == Role::Launcher {
            let mut services: Vec<_> = file.services.iter().collect();
            services.dedup_by_key(|service| (service.config_path(), service.uses_config_of_image()));
            report.findings.extend(services.into_iter().filter_map(|it| config_finding(it, &links, files)));
            // Its values must neither hide nor contradict those in the report on the configuration.
            let is_linked = links.iter().any(|link| link.launcher == index);
            report.effective.retain(|value| !is_linked && value.value != ConfigValue::Unknown);
            report.facts = read_image(&file.services);
            report.findings.extend(report.facts.as_ref().and_then(cluster::check_newer));
        }
        if report.may_run(RingUser::Ingester) {
            report.findings.splice(..0, report.facts.as_ref().and_then(cluster::check_container));
        }
        report.findings.extend(file.repair.clone());
        report.findings.extend(health::check(&file.services));
        sort::by_key(&mut report.findings, |finding| Verdict::from(finding.severity));
        all_facts
            .extend(report.facts.clone().map(|facts| (index, report.may_run(RingUser::Ingester), facts)));
        NamedConfigReport { name: file.name.clone(), examined: report }
    });
    let reports: Vec<_> = reports.collect();

    sort::by_key(&mut all_facts, |(_, is_ingester, facts)| (facts.files.charts.is_empty(), !is_ingester));
    let mut all_facts = all_facts.into_iter();
    let mut facts = all_facts.next().map(|(.., facts)| facts);
    if let Some(facts) = &mut facts {
        if let Some(launcher) = facts.files.outline.as_mut().and_then(Outline::launcher_mut) {
            launcher.compose_files = files.iter().filter_map(SetupFile::compose_name).collect();
            launcher.given_files =
                files.iter().filter_map(|file| segments(&file.name).pop()).map(str::to_owned).collect();
            files.iter().flat_map(|file| &file.services).for_each(|service| service.add_access_to(launcher));
        }
        facts.files.skipped.extend(unmounted.iter().cloned());
        let with_flags = of_other_tools().filter(|file| !only_copies_files(&file.text));
        let of_services =
            files.iter().flat_map(|file| &file.services).flat_map(|service| service.unread.clone());
        for name in with_flags.map(|file| display_value(&file.name)).chain(of_services).take(MAX_LINKS) {
            if !facts.unread.contains(&Leftover::Input(name.clone())) {
                facts.add_unread(name, true);
            }
        }
        facts.add_leftovers(files.iter().flat_map(|file| &file.services).flat_map(|it| it.leftovers.clone()));

        let mut other_releases = Vec::new();

        for (index, is_ingester, other) in all_facts {
            if !other.files.charts.is_empty() {
                other_releases.push(index);
            } else if is_ingester
                && facts.files.charts.is_empty()
                && !has_same_ring_and_folders(facts, &other)
            {
                facts.add_leftovers([Leftover::Process(display_value(&files[index].name))]);
            }
        }
        for index in other_releases.into_iter().chain(unused).take(MAX_LINKS) {
            facts.add_unread(display_value(&files[index].name), true);
        }
    }
    // Without a chart, the files that start Loki and the configurations of its other processes can also stop it.
    if let Some(facts) = &mut facts
        && facts.files.charts.is_empty()
    {
        let mut used = reports.iter().filter(|report| !unmounted.contains(&display_value(&report.name)));
        facts.stopped_by = used.find_map(|report| report.examined.stopping_finding());
    }
    Setup { reports, facts }
}

fn has_same_ring_and_folders(own: &ClusterFacts, other: &ClusterFacts) -> bool {
    const NAMES: [&str; 7] = [
        "replication_factor",
        "ring_store",
        "heartbeat_timeout",
        "volumes",
        "storage",
        "wal",
        "flush_on_shutdown",
    ];

    NAMES.iter().all(|name| own.get(name).as_read() == other.get(name).as_read())
}

/// `None` unless all services run with the configuration in their image.
fn read_image(services: &[LokiService]) -> Option<ClusterFacts> {
    if !services.iter().all(LokiService::uses_config_of_image) {
        return None;
    }
    let readers: Vec<_> = services.iter().map(|service| (service, services)).collect();
    let startup = Startup { omits_fixes: true, ..Startup::new(&readers, false) };
    examine_with(&services.first()?.config_of_image(), &startup, Certainty::Proven).ok()?.facts
}

/// Why files don't describe a cluster.
#[derive(Debug, thiserror::Error)]
pub enum LayersError {
    #[error("{name}: {cause}")]
    File { name: String, cause: ConfigError },
    #[error("these files have neither Loki’s configuration nor values for one of its own Helm charts")]
    NoLoki,
    #[error(
        "Ringside doesn’t know the chart in this Chart.yaml, or what its values mean: give the output of `helm template` instead"
    )]
    UnknownChart,
}

/// Reads names and texts as those of one cluster. As with Helm's `-f`, later values override earlier ones.
pub fn read_layers(files: &[(&str, &str)]) -> Result<ClusterFacts, LayersError> {
    let in_file = |name: &str, cause| LayersError::File { name: name.to_owned(), cause };
    let mut excerpts = Vec::new();
    for &(name, text) in files {
        let excerpt = excerpt_if_large(text);
        // What kept the reader of manifests from answering may be among the objects that are left out.
        if matches!(excerpt, Cow::Owned(_)) {
            let objects = parse_manifests(text, MAX_WORKLOADS).map_err(|cause| in_file(name, cause))?;
            objects.ok_or_else(|| in_file(name, ConfigError::TooLarge { bytes: text.len() }))?;
        }
        excerpts.push((name, excerpt));
    }
    let files: Vec<(&str, &str)> = excerpts.iter().map(|(name, text)| (*name, text.as_ref())).collect();
    let files = files.as_slice();

    let kinds: Vec<_> = files.iter().filter_map(|(_, text)| Some(Part::read(text)?.kind)).collect();
    // An older wrapper chart has its dependencies in a file of their own.
    if kinds.contains(&PartKind::UnknownChart) && !kinds.contains(&PartKind::Installer(Tool::WrapperChart)) {
        return Err(LayersError::UnknownChart);
    }

    let has_values =
        |(_, text): &(&str, &str)| ConfigFile::parse(text).is_ok_and(|it| it.chart_values.is_some());
    let facts = if files.len() > 1 && (!kinds.is_empty() || files.iter().any(has_values)) {
        let examined = JoinedFiles::new(files).examine().map_err(|cause| {
            // An error's line only fits if its file is read alone.
            let mut errors =
                files.iter().filter_map(|(name, text)| Some((*name, ConfigFile::parse(text).err()?)));
            let (name, cause) = errors
                .find(|(_, own)| discriminant(own) == discriminant(&cause))
                .unwrap_or((files[0].0, cause));
            in_file(name, cause)
        })?;
        examined.into_iter().find_map(|file| file.facts)
    } else {
        let mut used = Vec::new();
        let mut skipped = Vec::new();
        let mut of_other_tools = Vec::new();
        for (name, text) in files {
            match SetupFile::read(name, text) {
                Ok(file)
                    if file.needs_values()
                        && let Err(cause) = ConfigFile::parse(text) =>
                {
                    return Err(in_file(name, cause));
                }
                Ok(file)
                    if files.len() == 1
                        && file.role == Role::OtherTool
                        && let Err(cause) = examine(text) =>
                {
                    return Err(in_file(name, cause));
                }
                Ok(file) => used.push(file),
                Err(cause) if files.len() > 1 && cause.is_harmless() => skipped.push(display_value(name)),

                Err(cause)
                    if files.len() > 1
                        && (matches!(cause, ConfigError::Named { .. }) || text.contains("FROM ")) =>
                {
                    of_other_tools.push(display_value(name))
                }
                Err(cause) => return Err(in_file(name, cause)),
            }
        }
        let mut facts = apply_launchers(&used, used.iter().map(|file| file.alone.clone()).collect()).facts;
        if let Some(facts) = &mut facts {
            facts.files.skipped.extend(skipped);
            for name in of_other_tools {
                facts.add_unread(name, true);
            }
        }
        facts
    };
    facts.ok_or(LayersError::NoLoki)
}

/// What only a guessed link makes urgent isn't proven.
fn qualify_added_findings(report: &mut ConfigReport, alone: &ConfigReport) {
    let is_urgent = |finding: &ConfigFinding| finding.severity == Severity::Act;
    for finding in report.findings.iter_mut().filter(|finding| is_urgent(finding)) {
        if !alone.findings.iter().any(|own| own.rule == finding.rule && is_urgent(own)) {
            finding.make_conditional("This only applies if Loki is started with this file.");
        }
    }
}

fn find_links(files: &[SetupFile]) -> Vec<Link<'_>> {
    let services =
        files.iter().enumerate().flat_map(|(index, file)| file.services.iter().map(move |it| (index, it)));
    let services = services.take(MAX_LINKS);
    let by_name = services.clone().filter_map(|(launcher, service)| {
        let config = find_config(files, launcher, service)?;
        let is_guess = is_in_another_folder(&files[config], &files[launcher], service);
        Some(Link { launcher, service, config, is_guess })
    });
    let by_name: Vec<_> = by_name.collect();
    let configs: Vec<_> = (0..files.len()).filter(|index| files[*index].role == Role::LokiConfig).collect();
    match configs[..] {
        // A text that was pasted, or copied from a server, has lost its name.
        [config] if by_name.is_empty() => {
            services.map(|(launcher, service)| Link { launcher, service, config, is_guess: true }).collect()
        }
        _ => by_name,
    }
}

fn find_config(files: &[SetupFile], launcher: usize, service: &LokiService) -> Option<usize> {
    if files[launcher].role == Role::LokiConfig {
        return Some(launcher);
    }
    if service.uses_config_of_image() {
        return None;
    }
    let path = format!("{}/../{}", files[launcher].name, service.config_path());
    let path = segments(&path);
    let candidates = files.iter().enumerate().filter_map(|(index, file)| {
        let min_likeness = match file.role {
            Role::LokiConfig => 1,
            // Both are often called config.yaml, so only the whole path shows that the wrong one is mounted.
            Role::ClientConfig => path.len(),
            Role::Launcher | Role::OtherTool | Role::ReleaseFile | Role::Other => return None,
        };
        let likeness = file.likeness(&path);
        (likeness >= min_likeness).then_some((likeness, index))
    });
    let (best, index) = candidates.clone().max()?;
    // Between equal candidates, only the order of the files would decide.
    (candidates.filter(|(likeness, _)| *likeness == best).count() == 1).then_some(index)
}

/// Whether `config` only shares its name with the mounted file. Files that were copied or dropped side by side have
/// lost their folders, so those don't count.
fn is_in_another_folder(config: &SetupFile, launcher: &SetupFile, service: &LokiService) -> bool {
    let folder_of = |path: &str| segments(path).into_iter().nth_back(1).map(str::to_owned);
    let Some(mount) = &service.mounted_config else { return false };
    let expected = [None, folder_of(&launcher.name), folder_of(&format!("{}/../{mount}", launcher.name))];
    mount.starts_with('.') && !expected.contains(&folder_of(&config.name))
}

/// Says so if the configuration of a service wasn't given, or may be another file.
fn config_finding(service: &LokiService, links: &[Link<'_>], files: &[SetupFile]) -> Option<ConfigFinding> {
    let link = links.iter().find(|link| std::ptr::eq(link.service, service));
    let rule = match link {
        _ if service.uses_config_of_image() => "FLAGS-ONLY/image",
        Some(link) if link.is_guess => "FLAGS-ONLY/guess",
        Some(_) => return None,
        None => "FLAGS-ONLY/file",
    };
    let line = service.flag("config.file").map(|flag| flag.line);
    let name = link.map_or("", |link| &files[link.config].name);
    Some(build_finding(rule, line, &[("path", &display_value(service.config_path())), ("name", &name)]))
}
