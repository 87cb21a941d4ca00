//! Resolves the name of a Service to its endpoints. No other name exists.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, UdpSocket};
use std::sync::Mutex;
use std::thread;

static RECORDS: Mutex<BTreeMap<String, Vec<Ipv4Addr>>> = Mutex::new(BTreeMap::new());

pub(crate) fn publish(name: String, addresses: Vec<Ipv4Addr>) {
    RECORDS.lock().unwrap().insert(name, addresses);
}

pub(crate) fn start(address: Ipv4Addr) {
    let socket = UdpSocket::bind((address, 53)).unwrap();
    thread::spawn(move || {
        let mut query = [0; 512];
        while let Ok((length, peer)) = socket.recv_from(&mut query) {
            let _ = socket.send_to(&answer(&query[..length]), peer);
        }
    });
}

/// The format is that of RFC 1035, section 4.1.
fn answer(query: &[u8]) -> Vec<u8> {
    const HEADER_LEN: usize = 12;
    const TYPE_A: [u8; 2] = [0, 1];
    const NO_SUCH_NAME: u8 = 3;
    /// A pointer to the question's name, type A, class IN, 5 seconds to live, and 4 bytes of data.
    const RECORD: [u8; 12] = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 5, 0, 4];

    let (mut labels, mut end) = (Vec::new(), HEADER_LEN);
    while let length @ 1.. = usize::from(query[end]) {
        labels.push(String::from_utf8_lossy(&query[end + 1..][..length]));
        end += 1 + length;
    }
    let mut addresses = RECORDS.lock().unwrap().get(&labels.join(".")).cloned().unwrap_or_default();
    let code = if addresses.is_empty() { NO_SUCH_NAME } else { 0 };
    if query[end + 1..][..2] != TYPE_A {
        addresses.clear();
    }
    let count = u8::try_from(addresses.len()).unwrap();
    let mut response = vec![query[0], query[1], 0x85, 0x80 | code, 0, 1, 0, count, 0, 0, 0, 0];
    response.extend(&query[HEADER_LEN..end + 5]);
    response.extend(addresses.iter().flat_map(|address| RECORD.into_iter().chain(address.octets())));
    response
}
