/// Which machine has which IPv4 address, in the order of the addresses.
#[derive(Debug, Clone, Default)]
pub(crate) struct Addresses(Vec<(u32, u32)>);

impl Addresses {
    /// The machine at an address. Most clusters have one range without gaps, so it looks there first.
    #[inline]
    pub(crate) fn get(&self, ip: u32) -> Option<u32> {
        let first = self.0.first()?.0;
        match self.0.get(ip.wrapping_sub(first) as usize) {
            Some((found, host)) if *found == ip => Some(*host),
            _ => self.place(ip).ok().map(|place| self.0[place].1),
        }
    }

    /// Gives an address to a machine, and takes it from the one that had it.
    pub(crate) fn insert(&mut self, ip: u32, host: u32) {
        match self.place(ip) {
            Ok(place) => self.0[place].1 = host,
            Err(place) => self.0.insert(place, (ip, host)),
        }
    }

    /// Frees an address.
    pub(crate) fn remove(&mut self, ip: u32) {
        if let Ok(place) = self.place(ip) {
            self.0.remove(place);
        }
    }

    fn place(&self, ip: u32) -> Result<usize, usize> {
        self.0.binary_search_by_key(&ip, |(known, _)| *known)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_is_found_in_a_range_and_outside() {
        let mut addresses = Addresses::default();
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
