//! Stands in for kube-proxy: each connection to a Service goes to a random pod, and isn't retried.

use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use ringside_engine::base::prng::Prng;

use crate::faults::proxy::forward;

/// The chart's Services also lead to pods that aren't Ready, so only a deleted pod gets no requests.
pub(super) struct Endpoint {
    pub(super) ip: Ipv4Addr,
    pub(super) is_deleted: AtomicBool,
}

pub(super) fn start(ip: Ipv4Addr, port: u16, endpoints: Vec<Arc<Endpoint>>) {
    let listener = TcpListener::bind((ip, port)).unwrap();
    let mut prng = Prng::stream(1, "service", ip.to_bits().into());

    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let mut pods: Vec<_> =
                endpoints.iter().filter(|it| !it.is_deleted.load(Ordering::Relaxed)).collect();
            prng.shuffle(&mut pods);

            if let Some(pod) = pods.first().and_then(|pod| TcpStream::connect((pod.ip, port)).ok()) {
                forward(&client, &pod, Arc::default());
                forward(&pod, &client, Arc::default());
            }
        }
    });
}
