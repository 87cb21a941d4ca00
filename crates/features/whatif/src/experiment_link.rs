//! The link to an experiment, which the table also offers.

use ringside_cluster::facts::ClusterFacts;
use ringside_engine::base::query;
use ringside_figure::block::described::write_lines;

pub const PAGE: &str = "try";

/// The address of an experiment, relative to the pages of What if.
pub(crate) fn address_of(block: &str) -> String {
    format!("{PAGE}.html#{}", query::encode([("block", block)]))
}

/// The block in a link to the page.
pub fn block_in_link(link: &str) -> Option<String> {
    let (_, rest) = link.split_once(&format!("{PAGE}.html"))?;
    let mut parameters = rest.split(['?', '#']).flat_map(query::decode);
    parameters.find(|(name, _)| *name == "block")?.1
}

/// A block has no names from the reader's files, so that it can be shared.
pub(crate) fn cluster_lines(facts: &ClusterFacts) -> String {
    write_lines(&String::from(facts.clone()), None).unwrap_or_default()
}
