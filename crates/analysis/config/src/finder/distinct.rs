//! Lets equal installations count as one. Those that only resemble each other stay apart.

use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS, UsedFile};
use crate::ConfigFlavour;
use crate::setup::read_layers;
use crate::source::file::ConfigFile;
use crate::source::service::find_services;

pub(super) fn merge_equal(index: &Index<'_>, found: Vec<Installation>) -> Vec<Installation> {
    let mut distinct: Vec<Installation> = Vec::new();
    for installation in found {
        if distinct.len() < MAX_INSTALLATIONS && !distinct.iter().any(|other| are_equal(other, &installation))
        {
            distinct.push(installation);
        }
    }

    let repeated: Vec<_> = (0..distinct.len()).filter_map(|at| find_repeated(index, &distinct, at)).collect();
    distinct.into_iter().zip(0..).filter(|(_, at)| !repeated.contains(at)).map(|(it, _)| it).collect()
}

/// Removes the loose files that are another program's. If exactly one of the rest is deployed, also removes those that
/// share no file with it. An overlay on its values stays a choice.
pub(super) fn pass_over(index: &Index<'_>, all: &mut Vec<Installation>) -> Vec<Installation> {
    let is_loose =
        |it: &Installation| !it.is_deployed() && it.files.iter().all(|file| !is_named(index, file));
    let is_refused = |it: &Installation| is_loose(it) && is_for_another_program(index, it);
    let mut removed = Vec::new();
    if all.len() > 1 && !all.iter().all(is_refused) {
        removed.extend(all.extract_if(.., |it| is_refused(it)));
    }

    let mut deployed = all.iter().filter(|it| it.is_deployed());
    if let (Some(only), None) = (deployed.next().cloned(), deployed.next())
        && only.question.is_none()
    {
        removed.extend(all.extract_if(.., |it| is_loose(it) && !it.paths().any(|path| only.has(path))));
    }
    removed
}

fn is_named(index: &Index<'_>, file: &UsedFile) -> bool {
    index.get("", &file.path).is_some_and(|file| file.is_named())
}

/// A file with a syntax error may well be Loki's, so it has to get that error.
fn is_for_another_program(index: &Index<'_>, installation: &Installation) -> bool {
    installation.files.iter().filter_map(|file| index.get("", &file.path)).any(|file| {
        ConfigFile::parse(&file.text).is_ok_and(|parsed| matches!(parsed.flavour, ConfigFlavour::Sibling(_)))
    })
}

fn are_equal(a: &Installation, b: &Installation) -> bool {
    let mut pairs = a.files.iter().zip(&b.files);
    let do_commands_agree = match (&a.command, &b.command) {
        (Some(a), Some(b)) => pairs.next().is_some() && a.arguments.agrees_with(&b.arguments),
        _ => true,
    };

    do_commands_agree
        && a.question == b.question
        && a.files.len() == b.files.len()
        && pairs.all(|(a, b)| a.text == b.text || start_same_process(a, b))
}

/// Such as a unit, and the script that writes it.
fn start_same_process(a: &UsedFile, b: &UsedFile) -> bool {
    let is_plain_script = |file: &UsedFile| {
        file.role == FileRole::Runs && !["image", "schema_config"].iter().any(|word| file.text.contains(word))
    };
    let processes = |file: &UsedFile| {
        let mut services = find_services(&file.text);
        services.iter_mut().flat_map(|it| &mut it.flags).for_each(|flag| flag.line = 0);
        (!services.is_empty()).then_some(services)
    };

    is_plain_script(a) && is_plain_script(b) && processes(a).is_some_and(|own| Some(own) == processes(b))
}

/// An overlay that nothing deploys may describe the same cluster as its base. Returns which of the two needn't be listed.
fn find_repeated(index: &Index<'_>, all: &[Installation], at: usize) -> Option<usize> {
    let (overlay, beneath) = all[at].files.split_last()?;
    if all[at].is_deployed() || all[at].question.is_some() || overlay.role != FileRole::LOOSE_VALUES {
        return None;
    }

    let values = |files: &[UsedFile]| -> Vec<String> {
        files
            .iter()
            .filter(|it| matches!(it.role, FileRole::Values { .. }))
            .map(|it| it.path.clone())
            .collect()
    };
    let wanted = Some(values(beneath)).filter(|paths| !paths.is_empty())?;
    let base = all.iter().position(|other| values(&other.files) == wanted)?;
    let file = index.get("", &overlay.path)?;
    // Its error comes before any choice. A base that can't run alone is no choice either.
    if file.is_malformed() || all[base].lacks_base() {
        return (!all[base].is_deployed()).then_some(base);
    }

    let texts = all[at].texts();
    let describe = |texts| read_layers(texts).ok().map(|facts| (facts.unread.clone(), String::from(facts)));
    let is_same = describe(&texts)? == describe(&texts[..beneath.len()])?;
    is_same.then(|| if all[base].is_deployed() || file.is_overlay_by_place.get() { at } else { base })
}
