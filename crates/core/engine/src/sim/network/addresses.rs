//! A lookup table from IPv4 addresses to simulated hosts.

/// Maps IPv4 addresses to hosts, as `(ip, host)` pairs sorted by address.
#[derive(Debug, Clone, Default)]
pub(crate) struct AddressTable(Vec<(u32, u32)>);

impl AddressTable {
    /// The host that has `ip`. Most clusters use one range without gaps, so a direct index is tried before
    /// the binary search.
    #[inline]
    pub(crate) fn get(&self, ip: u32) -> Option<u32> {
        let lowest_ip = self.0.first()?.0;
        match self.0.get(ip.wrapping_sub(lowest_ip) as usize) {
            Some((address, host)) if *address == ip => Some(*host),
            _ => self.search(ip).ok().map(|index| self.0[index].1),
        }
    }

    /// Assigns `ip` to `host`, replacing any previous owner.
    pub(crate) fn insert(&mut self, ip: u32, host: u32) {
        match self.search(ip) {
            Ok(index) => self.0[index].1 = host,
            Err(index) => self.0.insert(index, (ip, host)),
        }
    }

    pub(crate) fn remove(&mut self, ip: u32) {
        if let Ok(index) = self.search(ip) {
            self.0.remove(index);
        }
    }

    fn search(&self, ip: u32) -> Result<usize, usize> {
        self.0.binary_search_by_key(&ip, |(address, _)| *address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_hosts_inside_and_outside_a_contiguous_range() {
        let mut addresses = AddressTable::default();
        [(12, 0), (10, 1), (11, 2), (90, 3)].into_iter().for_each(|(ip, host)| addresses.insert(ip, host));
        assert_eq!(
            [9, 10, 11, 12, 13, 90].map(|ip| addresses.get(ip)),
            [None, Some(1), Some(2), Some(0), None, Some(3)]
        );
        addresses.insert(11, 7);
        addresses.remove(10);
        addresses.remove(10);
        assert_eq!([10, 11, 12, 90].map(|ip| addresses.get(ip)), [None, Some(7), Some(0), Some(3)]);
    }
}
