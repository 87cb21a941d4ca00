//! Formats the `/memberlist` responses for `ringside ring`, as tables or JSON.

use std::collections::BTreeSet;

use ringside_cluster::endpoints::memberlist::{Member, MemberlistPage};
use ringside_doctor::rings::ProcessEvidence;
use ringside_engine::base::document::{Document, DocumentWriter as _};
use ringside_engine::base::table::Table;
use ringside_engine::base::text::format_bytes;
use serde_json::{Value, json};

/// The `/memberlist` responses of all processes, each with the name of its process.
pub(super) fn memberlist_pages(sources: &[ProcessEvidence]) -> Vec<(&str, &MemberlistPage)> {
    let pages = sources
        .iter()
        .filter_map(|source| Some((source.name.as_str(), source.answer.as_ref().ok()?.memberlist.as_ref()?)));
    pages.collect()
}

pub(super) fn to_json((source_name, page): &(&str, &MemberlistPage)) -> Value {
    let member_json =
        |member: &Member| json!({ "name": member.name, "address": member.addr, "port": member.port });
    let key_json =
        |key: &String| json!({ "key": key, "version": page.keys.get(key), "bytes": page.sizes.get(key) });
    json!({
        "by": source_name,
        "now": page.now.map(|now| now.to_rfc3339()),
        "members": page.members.iter().map(member_json).collect::<Vec<_>>(),
        "keys": all_keys(page).into_iter().map(key_json).collect::<Vec<_>>(),
    })
}

/// Adds the members and the keys that a process knows as two tables.
pub(super) fn add_tables(document: &mut Document, (source_name, page): &(&str, &MemberlistPage)) {
    let mut members = Table::new(&["MEMBER", "ADDRESS"]);
    for member in &page.members {
        members.add_row([member.name.clone(), format!("{}:{}", member.addr, member.port)]);
    }
    let mut keys = Table::new(&["KEY", "CHANGES HERE", "SIZE"]);
    for key in all_keys(page) {
        let version = page.keys.get(key).map_or("?".to_owned(), u64::to_string);
        let size = page.sizes.get(key).map_or("?".to_owned(), |size| format_bytes(*size as usize));
        keys.add_row([key.clone(), version, size]);
    }
    document.add_paragraph(&format!("Memberlist of {source_name}"));
    document.add_table(members);
    document.add_table(keys);
}

fn all_keys(page: &MemberlistPage) -> BTreeSet<&String> {
    page.keys.keys().chain(page.sizes.keys()).collect()
}
