use std::collections::BTreeSet;

use ringside::base::text::bytes;
use ringside::cluster::endpoints::memberlist::{Member, MemberlistPage};
use ringside::doctor::rings::Witness;
use serde_json::{Value, json};

use crate::terminal::table;

/// The memberlists that processes show, each with the name of its process.
pub(super) fn of(witnesses: &[Witness]) -> Vec<(&str, &MemberlistPage)> {
    let shown = witnesses.iter().filter_map(|witness| {
        Some((witness.name.as_str(), witness.answer.as_ref().ok()?.memberlist.as_ref()?))
    });
    shown.collect()
}

pub(super) fn json((by, page): &(&str, &MemberlistPage)) -> Value {
    let member =
        |member: &Member| json!({ "name": member.name, "address": member.addr, "port": member.port });
    let key =
        |key: &String| json!({ "key": key, "version": page.keys.get(key), "bytes": page.sizes.get(key) });
    json!({
        "by": by,
        "now": page.now.map(|now| now.to_rfc3339()),
        "members": Vec::from_iter(page.members.iter().map(member)),
        "keys": Vec::from_iter(keys(page).into_iter().map(key)),
    })
}

/// The members and keys that a process knows.
pub(super) fn tables((by, page): &(&str, &MemberlistPage)) -> String {
    let member = |member: &Member| [member.name.clone(), format!("{}:{}", member.addr, member.port)];
    let members = std::iter::once(["MEMBER", "ADDRESS"].map(str::to_owned));
    let members = Vec::from_iter(members.chain(page.members.iter().map(member)));
    let number =
        |number: Option<&u64>, show: fn(u64) -> String| number.map_or("?".to_owned(), |one| show(*one));
    let key = |key: &String| {
        let version = number(page.keys.get(key), |version| version.to_string());
        [key.clone(), version, number(page.sizes.get(key), |size| bytes(size as usize))]
    };
    let heads = std::iter::once(["KEY", "CHANGES HERE", "SIZE"].map(str::to_owned));
    let keys = Vec::from_iter(heads.chain(keys(page).into_iter().map(key)));
    format!("\nMemberlist of {by}\n{}\n{}", table(&members), table(&keys))
}

fn keys(page: &MemberlistPage) -> BTreeSet<&String> {
    page.keys.keys().chain(page.sizes.keys()).collect()
}
