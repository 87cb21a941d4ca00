//! Released items that have no successor.

#[deprecated = "a `ListedPod` says whether it is down"]
pub const NOT_RUNNING: &str = ", says Kubernetes";
