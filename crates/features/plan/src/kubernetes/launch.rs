//! How each workload starts Loki, so that the real one can be asked whether it would.

use std::collections::BTreeMap;

use ringside_config::manifests::installation::read_installations;
use ringside_config::manifests::object::file_content;
use ringside_config::manifests::settings::locate_config;
use ringside_config::manifests::workload::command_words;

#[derive(Debug)]
pub struct Launch {
    pub workload: String,
    pub image: String,
    pub version: Option<(u32, u32)>,
    /// `None` if a shell or a space keeps them from being read exactly.
    pub flags: Option<BTreeMap<String, String>>,
    /// `None` if it isn't in the manifests.
    pub config: Option<String>,
    /// The variables whose values are written in the workload.
    pub variables: BTreeMap<String, String>,
}

/// Empty unless `manifests` run Loki.
pub fn read_launches(manifests: &str) -> Vec<Launch> {
    let Ok(Some((_, installation))) = read_installations("", manifests) else { return Vec::new() };
    let objects = &installation.objects;
    let running = installation.workloads.values().filter(|workload| workload.pod_count() > 0);
    let launches = running.filter_map(|workload| {
        let loki = workload.loki.as_ref()?;
        let container = loki.container.as_ref()?;
        let argument_count = container.get("command").items().len() + container.get("args").items().len();
        let config =
            locate_config(workload, objects).and_then(|(id, key)| file_content(&id, &objects[&id], &key));
        Some(Launch {
            workload: workload.id.safe_name().to_owned(),
            image: container.text_at("image").to_owned(),
            version: loki.version,
            flags: (command_words(container).count() == argument_count).then(|| loki.flags.clone()),
            config: config.map(|(text, _)| text),
            variables: loki.variables(),
        })
    });
    launches.collect()
}
