//! The table of a query's cluster.

use std::ops::{Deref, DerefMut};
use std::sync::OnceLock;

use ringside_cluster::facts::{ClusterFacts, Fact};
use ringside_cluster::version::Version;
use ringside_survival::table::Table;

use crate::WhatIfQuery;

pub(crate) struct QueryTable {
    /// It assumes what the table's first variant does.
    pub(crate) query: WhatIfQuery,
    table: Table,
    /// The files, read for each chart. Few tables need that.
    pub(super) charts: OnceLock<Vec<(Version, ClusterFacts)>>,
}

impl QueryTable {
    pub(crate) fn new(query: &WhatIfQuery) -> Self {
        let table = Table::new(&query.cluster, &|name, value| query.clone().set(name, value).is_ok());
        let mut query = query.clone();
        for name in ["storage", "unready_pods"] {
            if query.cluster.get(name) == Fact::ABSENT {
                query = query.with(&[(name, &table.given().value(name))]);
            }
        }
        query.edit_cluster(|cluster| cluster.clone_from(&table.given().cluster));
        Self { query, table, charts: OnceLock::new() }
    }

    /// The query of the variant on which the verdict rests.
    pub(crate) fn worst_query(&self) -> WhatIfQuery {
        let variant = &self.variants[self.worst_variant()];
        match variant.setting {
            Some(name) => self.query.with(&[(name, &variant.value(name))]),
            None => self.query.clone(),
        }
    }
}

impl Deref for QueryTable {
    type Target = Table;

    fn deref(&self) -> &Table {
        &self.table
    }
}

impl DerefMut for QueryTable {
    fn deref_mut(&mut self) -> &mut Table {
        &mut self.table
    }
}
