//! Lists what may give a pod access to the object store. The files never show whether it does.

use ringside_cluster::platform::safe_name_or;

use crate::manifests::installation::Installation;
use crate::manifests::workload::Workload;

/// The annotations and labels of a pod or its service account with which a cloud gives the pod a role.
pub(crate) const ROLE_KEYS: [&str; 5] = [
    "azure.workload.identity/client-id",
    "azure.workload.identity/use",
    "eks.amazonaws.com/role-arn",
    "iam.amazonaws.com/role",
    "iam.gke.io/gcp-service-account",
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Credential {
    /// A Kubernetes Secret, with its name if that is safe to print.
    Secret(String),
    /// An environment variable from which a cloud's client takes its credentials.
    Variable(&'static str),
    /// A cloud role, named by its annotation or label in `ROLE_KEYS`.
    Role(&'static str),
}

impl Credential {
    pub(crate) fn secret(name: &str) -> Self {
        Self::Secret(safe_name_or(name, "NAME").to_owned())
    }

    pub(crate) fn variable(name: &str) -> Option<Self> {
        const NAMES: [&str; 13] = [
            "AWS_ACCESS_KEY_ID",
            "AWS_PROFILE",
            "AWS_ROLE_ARN",
            "AWS_SECRET_ACCESS_KEY",
            "AWS_SHARED_CREDENTIALS_FILE",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            "AZURE_CLIENT_ID",
            "AZURE_CLIENT_SECRET",
            "AZURE_FEDERATED_TOKEN_FILE",
            "AZURE_STORAGE_KEY",
            "AZURE_TENANT_ID",
            "GOOGLE_APPLICATION_CREDENTIALS",
            "OS_PASSWORD",
        ];

        NAMES.into_iter().find(|known| *known == name).map(Self::Variable)
    }
}

/// Whether a key of the values or of Loki's configuration holds credentials for the store of the chunks.
pub fn is_credential_key(key: &str) -> bool {
    /// Without their separators, so that they fit Loki's keys and the chart's values.
    const NAMES: [&str; 11] = [
        "accesskeyid",
        "accountkey",
        "applicationcredentialsecret",
        "clientsecret",
        "connectionstring",
        "password",
        "secretaccesskey",
        "serviceaccount",
        "usefederatedtoken",
        "usemanagedidentity",
        "useserviceprincipal",
    ];

    let name = key.rsplit('.').next().unwrap_or(key).to_ascii_lowercase().replace('_', "");
    let is_of_chunks = key.contains("storage") && !key.contains("ruler") && !key.contains("cache");
    is_of_chunks && NAMES.contains(&&*name)
}

impl Installation {
    pub(crate) fn list_credentials(&self, pods: &Workload) -> Vec<Credential> {
        let config = self.config.as_ref().map(|((id, _), _)| id);
        let secrets = pods.references.iter().filter(|id| id.kind == "Secret" && Some(*id) != config);
        let mut credentials: Vec<_> = secrets.map(|id| Credential::secret(&id.name)).collect();

        let containers = pods.loki.iter().flat_map(|loki| &loki.container);
        let variables = containers.flat_map(|container| container.get("env").items());
        credentials.extend(variables.filter_map(|variable| Credential::variable(variable.text_at("name"))));

        let accounts = pods.references.iter().filter(|id| id.kind == "ServiceAccount");
        let pod = self.object(&pods.id).at("spec.template.metadata");
        let mut maps = vec![pod.get("annotations"), pod.get("labels")];
        maps.extend(accounts.map(|id| self.object(id).at("metadata.annotations")));
        let is_set = |key: &&str| maps.iter().any(|map| map.get(key).text().is_some_and(is_in_effect));
        credentials.extend(ROLE_KEYS.into_iter().filter(is_set).map(Credential::Role));
        credentials
    }
}

/// Whether a role's annotation or label has a value that does something.
pub(crate) fn is_in_effect(value: &str) -> bool {
    !matches!(value, "" | "false")
}
