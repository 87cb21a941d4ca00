//! Real Loki processes as pods of a real API server and its controllers, checked with `check -n`.
//!
//! `node` and `pod` stand in for the kubelet and kube-proxy, and `dns` for the cluster's DNS.

mod beyond_the_ring;
mod chart;
mod dns;
mod installation;
mod node;
mod outages;
mod pod;
