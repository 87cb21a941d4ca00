//! Files that run Loki with a tool that has no reader, such as a Dockerfile or a Nomad job. They only give its version.

fn has_instruction(dockerfile: &str, instruction: &str) -> bool {
    dockerfile.lines().any(|line| line.starts_with(instruction))
}

pub fn is_of_other_tool(text: &str) -> bool {
    let is_dockerfile = || text.lines().any(|line| line.starts_with("FROM ") && line.contains("loki"));
    let has_command = text.contains("grafana/loki:") && text.contains("-config.file");
    text.contains("loki") && (has_command || is_dockerfile()) && !text.contains("schema_config")
}

/// Whether it is a Dockerfile that changes neither the command nor the folders.
pub(crate) fn only_copies_files(text: &str) -> bool {
    has_instruction(text, "FROM ")
        && !["CMD", "ENTRYPOINT", "RUN", "VOLUME", "WORKDIR"].iter().any(|it| has_instruction(text, it))
}
