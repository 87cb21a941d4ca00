//! Notices when pods that use the object store lose what may be their credentials.

use ringside_cluster::facts::{Minio, Storage};
use ringside_config::{ConfigChange, Credential, is_credential_key};

use super::concern::{Concern, open_question};
use crate::comparison::ClusterComparison;

const KEY: &str = "new-pods-lack-secret";

pub(super) fn credentials_removed(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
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

    let earlier_users = old.list_store_users();
    let removed_key =
        changed_keys().find(|change| is_set(change.was.as_deref()) && !is_set(change.is.as_deref()));
    let users = new.list_store_users();
    let of_pods = users.iter().find_map(|pods| {
        let same = earlier_users.iter().find(|it| it.name == pods.name);
        let earlier = &same.or_else(|| earlier_users.iter().find(|it| it.has_ingester))?.credentials;
        let is_rotated = pods.credentials.iter().any(|credential| !earlier.contains(credential));
        // A new component may have Secrets for purposes of its own.
        let is_replaced = is_rotated && same.is_some();
        let lost = earlier.iter().find(|it| !pods.credentials.contains(it)).filter(|_| !is_replaced);
        match lost {
            Some(credential) => Some((format!("the new {} pods", pods.name), describe(credential))),
            None => removed_key.filter(|_| !is_rotated).map(describe_key),
        }
    });
    let (subject, lost) = of_pods.or_else(|| removed_key.filter(|_| users.is_empty()).map(describe_key))?;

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
