//! The rights that a check needs, and a manifest that grants them.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use serde_json::json;

/// Who Kubernetes takes a request without credentials for.
pub(super) const ANONYMOUS: &str = "system:anonymous";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Right {
    ListPods,
    AskPods,
    ReadLogs,
    ListEvents,
    ReadConfigMaps,
    ListStatefulSets,
    ListServices,
}

impl Right {
    pub(super) const ALL: [Self; 7] = [
        Self::ListPods,
        Self::AskPods,
        Self::ReadLogs,
        Self::ListEvents,
        Self::ReadConfigMaps,
        Self::ListStatefulSets,
        Self::ListServices,
    ];

    /// The API group, the resource and the verb.
    const fn rule(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::ListPods => ("", "pods", "list"),
            Self::AskPods => ("", "pods/proxy", "get"),
            Self::ReadLogs => ("", "pods/log", "get"),
            Self::ListEvents => ("", "events", "list"),
            Self::ReadConfigMaps => ("", "configmaps", "get"),
            Self::ListStatefulSets => ("apps", "statefulsets", "list"),
            Self::ListServices => ("", "services", "list"),
        }
    }
}

/// A Role and its binding. Their names say for which rights and for whom, so that applying them never takes away
/// what an earlier manifest granted.
pub(super) fn manifest(rights: &BTreeSet<Right>, namespace: &str, user: Option<&str>) -> String {
    let name = match rights.len() {
        count if count == Right::ALL.len() => "ringside".to_owned(),
        _ => rights
            .iter()
            .fold("ringside".to_owned(), |name, right| name + "-" + &right.rule().1.replace('/', "-")),
    };
    let header = |kind: &str, name: &str| {
        format!(
            "apiVersion: rbac.authorization.k8s.io/v1\nkind: {kind}\nmetadata: {{name: {name}, namespace: {}}}\n",
            json!(namespace)
        )
    };
    let mut text = header("Role", &name) + "rules:\n";
    for (group, resource, verb) in rights.iter().map(|right| right.rule()) {
        let _ = writeln!(text, "- {{apiGroups: [\"{group}\"], resources: [{resource}], verbs: [{verb}]}}");
    }
    // Binding that one would let in everyone who isn't logged in.
    let user = user.filter(|user| *user != ANONYMOUS).unwrap_or("USER");
    let letters = user.to_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "-");
    let _ = write!(
        text,
        "---\n{}roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: {name}}}\nsubjects:\n\
         - {{apiGroup: rbac.authorization.k8s.io, kind: User, name: {}}}\n",
        header("RoleBinding", &format!("{name}-{}", letters.trim_matches('-'))),
        json!(user),
    );
    text
}
