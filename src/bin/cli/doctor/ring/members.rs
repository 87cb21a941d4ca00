//! Formats the `/memberlist` responses for `ringside ring`, as tables or JSON.

use std::collections::BTreeSet;

use ringside::base::text::format_bytes;
use ringside::cluster::endpoints::memberlist::{Member, MemberlistPage};
use ringside::doctor::rings::ProcessEvidence;
use serde_json::{Value, json};

use crate::terminal::format_table;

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

/// Formats the members and the keys that a process knows as two tables.
pub(super) fn format_tables((source_name, page): &(&str, &MemberlistPage)) -> String {
    let member_row = |member: &Member| [member.name.clone(), format!("{}:{}", member.addr, member.port)];
    let key_row = |key: &String| {
        let version = page.keys.get(key).map_or("?".to_owned(), u64::to_string);
        let size = page.sizes.get(key).map_or("?".to_owned(), |size| format_bytes(*size as usize));
        [key.clone(), version, size]
    };
    let members = format_table(&["MEMBER", "ADDRESS"], page.members.iter().map(member_row));
    let keys = format_table(&["KEY", "CHANGES HERE", "SIZE"], all_keys(page).into_iter().map(key_row));
    format!("\nMemberlist of {source_name}\n{members}\n{keys}")
}

fn all_keys(page: &MemberlistPage) -> BTreeSet<&String> {
    page.keys.keys().chain(page.sizes.keys()).collect()
}
