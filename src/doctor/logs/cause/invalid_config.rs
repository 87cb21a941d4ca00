//! A configuration that was refused: which keys are wrong, and which release added or removed them.

use super::error_meanings::{Advice, known};
use super::template::Cause;
use crate::base::text::{capital, short_list};
use crate::doctor::changed_keys::{Changed, brought, removed};
use crate::doctor::logs::analysis::process::Run;

/// If more keys are wrong, it isn't a typo but a configuration of another version.
const FEW: usize = 3;

/// These programs have keys with the same names, but their own releases.
const SIBLINGS: [&str; 3] = ["Mimir", "Tempo", "Cortex"];

/// Sections of Promtail. Its file is often mounted where Loki's should be.
const PROMTAIL: [&str; 3] = ["scrape_configs", "positions", "clients"];

/// A key that a type does not have.
struct Key<'e> {
    line: &'e str,
    name: &'e str,
    of: &'e str,
}

impl<'e> Key<'e> {
    /// Reads `line 21: field shared_store not found in type compactor.Config`. The line may be missing.
    fn of(error: &'e str) -> Option<Self> {
        let (before, rest) = error.split_once("field ")?;
        let (name, of) = rest.split_once(" not found in type ")?;
        let line = before.rsplit_once("line ").map_or("", |(_, line)| line.trim_end_matches([':', ' ']));
        Some(Self { line, name, of })
    }

    fn told(&self) -> String {
        match self.line {
            "" => self.name.to_owned(),
            line => format!("{} (line {line})", self.name),
        }
    }
}

pub(super) fn refused(name: &str, run: &Run) -> Cause {
    let reasons = Vec::from_iter(run.facts.reasons.iter().map(|reason| reason.text.as_str()));
    let exact = reasons.iter().filter(|reason| {
        [" not found in type ", "line ", "CONFIG ERROR"].iter().any(|sign| reason.contains(sign))
    });
    let exact = Vec::from_iter(exact.copied());
    let keys = Vec::from_iter(exact.iter().filter_map(|reason| Key::of(reason)));
    let said = if exact.is_empty() { &reasons[..reasons.len().min(1)] } else { &exact[..] };
    let said = said.join("; ").trim_end_matches(['.', ':']).replace("CONFIG ERROR: ", "");
    let is_promtails = keys.iter().any(|key| PROMTAIL.contains(&key.name));
    let advice = match keys.first() {
        Some(first) if !is_promtails => {
            let of_version = of_version(&keys).filter(|_| !SIBLINGS.contains(&name));
            Some(of_version.unwrap_or_else(|| misspelt(first, &keys)))
        }
        _ => known(&said),
    };
    let meaning = advice.as_ref().and_then(|advice| advice.what.clone());
    let (error, quote) = match meaning {
        Some(_) => (format!("The error is \u{201c}{said}\u{201d}. "), ""),
        None => (String::new(), said.as_str()),
    };
    let what = meaning.as_ref().unwrap_or(&said);
    Cause::new("config", &[("name", &name), ("what", what), ("error", &error)]).quoting(quote).advise(advice)
}

/// What is wrong if another release has those keys.
fn of_version(keys: &[Key<'_>]) -> Option<Advice> {
    let known = |find: fn(&str, &str) -> Option<&'static Changed>| {
        let found = keys.iter().filter_map(|key| Some((key, find(key.name, key.of)?)));
        Vec::from_iter(found)
    };
    let (gone, new) = (known(removed), known(brought));
    let places = |found: &[(&Key<'_>, &Changed)]| {
        let told = found.iter().map(|(key, _)| key.told());
        short_list(&Vec::from_iter(told), FEW)
    };
    let lines = |keys: &[&str]| match keys {
        [""] => "it".to_owned(),
        [one] => format!("line {one}"),
        all => format!("lines {}", short_list(all, 12)),
    };
    if let Some((_, changed)) = gone.first() {
        let all = match keys.len() > gone.len() {
            true => format!("{} keys don\u{2019}t exist in this version; ", keys.len()),
            false => String::new(),
        };
        let release = changed.release.as_str();
        let instead =
            gone.iter().map(|(_, changed)| changed.instead.as_str()).filter(|text| !text.is_empty());
        let mut instead = Vec::from_iter(instead);
        instead.dedup();
        let instead =
            if instead.is_empty() { String::new() } else { format!(" {}.", capital(&instead.join("; "))) };
        let own = lines(&Vec::from_iter(keys.iter().map(|key| key.line)));
        let back = if release == "3.0" { "2.9" } else { "the version before" };
        let (correct, back) = (
            format!("delete {own}"),
            format!("go back to {back} (a tag like `latest` always gets the newest version)"),
        );
        let check = match keys.len() > FEW {
            true => format!("{}, or correct {own}.", capital(&back)),
            false => format!("{}, or {back}.{instead}", capital(&correct)),
        };
        return Some(Advice {
            what: Some(format!("{all}Loki {release} removed {}", places(&gone))),
            check,
            fix: format!(
                "Run `loki -verify-config` to see what else is wrong.{}",
                if keys.len() > FEW { instead } else { String::new() }
            ),
        });
    }
    let (_, changed) = new.iter().max_by_key(|(_, changed)| changed.order())?;
    Some(Advice {
        what: Some(format!("this Loki is older than {}, which added {}", changed.release, places(&new))),
        check: format!(
            "Upgrade to Loki {} or later, or remove {}.",
            changed.release,
            lines(&Vec::from_iter(keys.iter().map(|key| key.line)))
        ),
        fix: "Use examples for your own version. Those on the main branch are for the next one.".to_owned(),
    })
}

/// Keys that no release has there.
fn misspelt(first: &Key<'_>, keys: &[Key<'_>]) -> Advice {
    let Key { line, name, .. } = first;
    let told = || Vec::from_iter(keys.iter().map(Key::told));
    Advice {
        what: (keys.len() > FEW)
            .then(|| format!("{} keys don\u{2019}t exist there: {}", keys.len(), short_list(&told(), FEW))),
        check: match *line {
            "" => format!(
                "Look for {name} in the configuration. Is it spelled correctly, and in the right section?"
            ),
            line => format!(
                "Open the configuration at line {line}. Is {name} spelled correctly, and in the right section?"
            ),
        },
        fix: "Correct the key or its indentation. If both are right, the key belongs to another version."
            .to_owned(),
    }
}
