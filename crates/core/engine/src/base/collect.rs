//! Fills a `BTreeMap` or a `BTreeSet` item by item. `collect` sorts first, which adds 4 kB to a WASM module for each
//! type of item.

pub trait CollectTree: Iterator + Sized {
    fn collect_tree<C: Default + Extend<Self::Item>>(self) -> C {
        let mut tree = C::default();
        tree.extend(self);
        tree
    }
}

impl<I: Iterator> CollectTree for I {}
