//! Released items that have no successor of the same shape.

#[deprecated = "a `ListedPod` says whether it is down"]
pub const NOT_RUNNING: &str = ", says Kubernetes";
