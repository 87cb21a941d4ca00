//! Reads what stands around the ingesters: what starts them, their gateway and their disruption budget.

use ringside_cluster::facts::{DisruptionBudget, Fact, InstallMethod, Mode, Newer, Reason, Recovery};
use ringside_cluster::version::Version;

use super::lookup::{Deployer, Located, Read, Reader, unreadable};

const SINGLE_BINARY_GATEWAY_SINCE: Version = Version::new(4, 5, 0);

impl Reader<'_> {
    pub(super) fn platform(self) -> Fact<InstallMethod> {
        let file = self.file;
        // A part of a configuration, or one with the names of Services, may well come from a chart.
        let is_whole = !file.is_partial && !file.is_dump() && file.entry_at("schema_config").is_some();
        let is_alone = is_whole && file.root_path.is_empty() && !file.text.contains(".svc");
        match (self.deployer, file.startup.platform) {
            (Deployer::Other, Some(platform)) => Fact::Stated(platform, None),
            (Deployer::Other, None) if is_alone => Fact::Stated(InstallMethod::Process, None),
            _ => Fact::Default(InstallMethod::Helm),
        }
    }

    pub(super) fn recovery(self) -> Fact<Recovery> {
        let startup = &self.file.startup;
        let has_kind = match self.deployer {
            Deployer::Other if startup.platform == Some(InstallMethod::Compose) => {
                return startup.recovery.clone().unwrap_or(Fact::Stated(Recovery::ByHand, None));
            }
            Deployer::Retired(..) => self.mode == Mode::Distributed,
            _ => self.has_shared_template(),
        };
        match self.text(&self.pod_key("kind"), "") {
            Ok(Located { value: "Deployment", line }) if has_kind => Fact::Stated(Recovery::Deployment, line),
            _ => Fact::Default(Recovery::InPlace),
        }
    }

    pub(super) fn newer(self) -> Newer {
        let chart = matches!(self.deployer, Deployer::Chart(_)).then_some(self.file.chart.range.min);
        Newer::of(self.file.loki_version, chart)
    }

    pub(super) fn gateway_pods(self) -> Read<usize> {
        match self.deployer {
            Deployer::Other => return Err(Reason::NotInFiles),
            Deployer::Retired(chart, _) if chart.mode == Mode::SingleBinary => {
                return Ok(Located::default(0));
            }
            Deployer::Chart(version)
                if self.mode == Mode::SingleBinary && version < SINGLE_BINARY_GATEWAY_SINCE =>
            {
                return Ok(Located::default(0));
            }
            _ => {}
        }
        let is_on = self.switch("gateway.enabled", true)?;
        if !is_on.value {
            Ok(is_on.with(0))
        } else if self.switch("gateway.autoscaling.enabled", false)?.value {
            self.count("gateway.autoscaling.minReplicas", 1)
        } else {
            self.count("gateway.replicas", 1)
        }
    }

    pub(super) fn disruption_budget(self, pods: usize) -> Read<DisruptionBudget> {
        if self.deployer == Deployer::Other {
            return Err(Reason::NotInFiles);
        }
        let is_single_binary = self.mode == Mode::SingleBinary;
        let own_section = self.pod_key("podDisruptionBudget");
        // Zones round a count of 1 up to 3 pods, but the templates don't.
        let has_several = pods > 1
            && (self.mode != Mode::Distributed || self.count(&self.pod_key("replicas"), pods)?.value > 1);
        let is_rendered = if self.has_shared_template() {
            has_several && self.switch(&format!("{own_section}.enabled"), true)?.value
        } else {
            has_several || is_single_binary
        };
        if !is_rendered {
            return Ok(Located::default(DisruptionBudget::Loose));
        }

        // The first that has a field wins.
        let mut sections = Vec::new();
        if self.has_shared_template() || is_single_binary && matches!(self.deployer, Deployer::Retired(..)) {
            sections.push(format!("{own_section}."));
        }
        if is_single_binary && matches!(self.deployer, Deployer::Chart(_)) {
            sections.push("podDisruptionBudget.".to_owned());
        } else if self.mode == Mode::Distributed || self.is_chart_since(Version::new(6, 0, 0)) {
            sections.push(self.pod_key(""));
        }
        let field = |name: &str| -> Result<_, Reason> {
            let values = sections.iter().map(|section| self.text(&format!("{section}{name}"), ""));
            Ok(values.collect::<Result<Vec<_>, _>>()?.into_iter().find(|text| !text.value.is_empty()))
        };
        let min = field("minAvailable")?;
        // Only the versions of loki-distributed that make no budget then take values without one.
        let lacks_default = is_single_binary
            || matches!(self.deployer, Deployer::Retired(..)) && self.mode == Mode::Distributed;
        let by_default = (!lacks_default && min.is_none()).then_some(Located::default("1"));
        let max = field("maxUnavailable")?.or(by_default);

        let budget = DisruptionBudget::of(pods, max.map(|it| it.value), min.map(|it| it.value));
        let line = max.or(min).and_then(|text| text.line);
        Ok(Located { value: budget.ok_or_else(|| unreadable(&own_section))?, line })
    }
}
