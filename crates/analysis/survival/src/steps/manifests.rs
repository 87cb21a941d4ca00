//! The YAML that gives one pod a volume without a chart.

use ringside_cluster::facts::Recovery;

use super::edits::format_text;
use super::step_text::Paste;

const CLAIM: &str = "apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: loki-kept
  namespace: NAMESPACE
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Gi";

/// Two pods must not use the volume at once.
pub(crate) const RECREATE: &str = "
  strategy:
    type: Recreate
    rollingUpdate: null";

pub fn volume_pastes(container: &str, folders: &[String], recovery: Recovery) -> [Paste; 2] {
    let container = format_text(container);
    let strategy = if recovery.is_deployment() { RECREATE } else { "" };
    let mut workload = format!(
        "spec:{strategy}
  template:
    spec:
      securityContext:
        fsGroup: 10001
      volumes:
        - name: loki-kept
          persistentVolumeClaim:
            claimName: loki-kept
      containers:
        - name: {container}
          volumeMounts:"
    );
    for folder in folders {
        workload += &format!("\n            - name: loki-kept\n              mountPath: {folder}");
        if folders.len() > 1 {
            workload += &format!("\n              subPath: {}", folder.trim_start_matches('/'));
        }
    }
    [
        Paste::yaml("Add to your manifests", CLAIM),
        Paste::yaml(
            "Add to Loki’s workload, and remove its emptyDir mounts at or below these paths",
            &workload,
        ),
    ]
}
