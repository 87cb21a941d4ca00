//! Real Loki processes as pods of a real API server and its controllers, checked with `check -n`.
//!
//! `node` and `pod` stand in for the kubelet and kube-proxy.

mod beyond_the_ring;
mod chart;
mod installation;
mod node;
mod outages;
mod pod;
mod runbooks;
