//! Notices when pods that use the object store lose what may be their credentials.

use ringside_cluster::facts::{Minio, Storage};
use ringside_config::{ConfigChange, Credential, StoreUser, is_credential_key};

use super::store_users::StoreUsers;
use crate::comparison::ClusterComparison;
use crate::concern::{Concern, open_question};

const KEY: &str = "new-pods-lack-secret";

pub(super) fn credentials_removed(comparison: &ClusterComparison, users: &StoreUsers) -> Option<Concern> {
    let new = &comparison.new;
    // The chart writes the credentials of its own MinIO.
    if new.facts.durability.storage().as_read().is_some_and(|storage| storage != Storage::ObjectStore)
        || new.installation.is_none() && new.shape.minio != Minio::Off
    {
        return None;
    }
    let changed_keys =
        || comparison.transition.changes.iter().filter(|change| is_credential_key(&change.key));
    // A change that also gives the pods other credentials is a rotation.
    if changed_keys().any(|change| is_set(change.is.as_deref()) && !is_set(change.was.as_deref())) {
        return None;
    }

    let removed_key =
        changed_keys().find(|change| is_set(change.was.as_deref()) && !is_set(change.is.as_deref()));
    let (subject, lost) = if users.has_new_pods() {
        users.pairs().find_map(|(pods, earlier)| describe_loss(pods, earlier, removed_key))?
    } else {
        describe_key(removed_key?)
    };

    let summary = format!("{subject} may have no credentials for the object store");
    let explanation = format!(
        "They lack {lost}, which the current pods have. Without credentials, Loki can’t flush or read logs, and the files \
         don’t show whether the pods get others."
    );
    let step = "Keep the credentials, or check that the pods can write to the bucket without them.";
    Some(
        open_question(KEY, summary, explanation)
            .with_steps(&[step])
            .explained_on(comparison.migration_page()),
    )
}

/// Names the pods and the credential that they lose, unless they get another one.
fn describe_loss(
    pods: &StoreUser,
    earlier: &StoreUser,
    removed_key: Option<&ConfigChange>,
) -> Option<(String, String)> {
    let is_rotated = pods.credentials.iter().any(|credential| !earlier.credentials.contains(credential));
    // A new component may have Secrets for purposes of its own.
    if is_rotated && pods.name == earlier.name {
        return None;
    }
    match earlier.credentials.iter().find(|credential| !pods.credentials.contains(credential)) {
        Some(credential) => Some((format!("the new {} pods", pods.name), describe(credential))),
        None if is_rotated => None,
        None => removed_key.map(describe_key),
    }
}

/// A change shows a secret as `…`, so only these values are known to turn a credential off.
fn is_set(value: Option<&str>) -> bool {
    value.is_some_and(|value| !matches!(value, "" | "null" | "empty" | "false"))
}

fn describe_key(change: &ConfigChange) -> (String, String) {
    ("the new pods".to_owned(), format!("the setting {}", change.key))
}

fn describe(credential: &Credential) -> String {
    match credential {
        Credential::Secret(name) => format!("the Secret {name}"),
        Credential::Variable(name) => format!("the variable {name}"),
        Credential::Role(key) => format!("the role from {key}"),
    }
}
