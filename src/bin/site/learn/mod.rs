//! Writes the lessons: Markdown from `content/` becomes pages that also work without JavaScript and in print. Every
//! number that a text gives about a cluster comes from running it.

mod gallery;
mod html;
mod lesson;
mod lesson_scene;
mod lists;
mod losses;
pub(crate) mod page_layout;
mod source;

use std::path::{Path, PathBuf};
use std::thread;

use gallery::Gallery;
use html::Words;
use lesson::Lesson;
use page_layout::Frame;
use source::Source;

use crate::pack::{self, PackError};
use crate::pictures::{self, Moment};
use crate::questions;

/// Why there are no lessons.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LearnError {
    #[error(transparent)]
    File(#[from] PackError),
    #[error("{}: {what}", path.display())]
    Text { path: PathBuf, what: String },
}

/// A page of the folder `learn/`.
struct Page {
    /// The file's name, such as `ring.html`.
    file: String,
    content: String,
}

/// Writes `learn/` into the folder of a built page. `address` is the address of the site, for link previews. Returns the
/// scenarios of which the pages show a picture.
pub(crate) fn write(dist: &Path, content: &Path, address: Option<&str>) -> Result<Vec<Moment>, LearnError> {
    let index = dist.join("index.html");
    let home = pack::read(&index)?;
    let frame = Frame::of(&home, address, "nav-learn", "learn");
    let gallery = parse(&content.join("scenarios.md"), |_, source| Gallery::read(&source))?;
    let pages = pages(content, &frame, &gallery)?;
    if let Some(address) = address {
        let questions = ["index"].into_iter().chain(questions::names());
        let questions = questions.map(|name| format!("whatif/{name}.html"));
        let lessons = pages.iter().map(|page| format!("learn/{}", page.file));
        let map = lists::sitemap(address, lessons.chain(questions));
        pack::write(&dist.join("sitemap.xml"), map)?;
        pack::write(&index, frame.announced(&home))?;
    }
    pack::write(&dist.join("messages.json"), lists::meanings())?;
    for Page { file, content } in pages {
        pack::write(&dist.join("learn").join(file), content)?;
    }
    Ok(gallery.questions().map(|question| question.moment.clone()).collect())
}

/// Reads a file of `content/`. Every error names the file.
fn parse<T>(path: &Path, parse: impl FnOnce(&str, Source) -> Result<T, String>) -> Result<T, LearnError> {
    let text = pack::read(path)?;
    let name = path.file_stem().and_then(|name| name.to_str()).unwrap_or_default();
    let parsed = Source::parse(&text).and_then(|source| parse(name, source));
    parsed.map_err(|what| LearnError::Text { path: path.to_owned(), what })
}

fn pages(content: &Path, frame: &Frame, gallery: &Gallery) -> Result<Vec<Page>, LearnError> {
    let words = parse(&content.join("words.md"), |_, source| Ok(words(&source)))?;
    let mut lessons = pack::files(&content.join("lessons"))?;
    lessons.sort_by_key(|path| number(path));
    // Each runs a dozen clusters.
    let lessons = thread::scope(|scope| {
        let words = &words;
        let running = lessons
            .iter()
            .map(|path| scope.spawn(move || parse(path, |name, source| Lesson::run(name, &source, words))));
        let running = Vec::from_iter(running);
        let join = |lesson: thread::ScopedJoinHandle<'_, _>| {
            lesson.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        };
        running.into_iter().map(join).collect::<Result<Vec<Lesson>, LearnError>>()
    })?;
    let mut pages = Vec::new();
    for (place, lesson) in lessons.iter().enumerate() {
        pages.push(Page {
            file: format!("{}.html", lesson.name),
            content: lesson.page(frame, place, &lessons),
        });
        let covers =
            pictures::files(&lesson.name).into_iter().zip(lesson.cover.clone().into_iter().flatten());
        let pictures = lesson.stills.iter().cloned().chain(covers);
        pages.extend(pictures.map(|(file, content)| Page { file, content }));
    }
    let page = |file: &str, content| Page { file: file.to_owned(), content };
    pages.push(page("index.html", lists::index(frame, &lessons)));
    pages.push(page("words.html", lists::words(frame, &words)));
    pages.push(page("messages.html", lists::messages(frame)));
    pages.push(page(gallery::FILE, gallery.page(frame)));
    pages.push(page("search.json", lists::search(&lessons, &words, gallery)));
    Ok(pages)
}

/// The number before a lesson's name. By name alone, 10 would come before 2.
fn number(path: &Path) -> Option<u32> {
    let (number, _) = path.file_stem()?.to_str()?.split_once('-')?;
    number.parse().ok()
}

/// The terms of `content/words.md`, each with its meaning.
fn words(source: &Source) -> Words {
    let text = |parts: &[source::Part]| {
        let texts = parts.iter().map(|part| match part {
            source::Part::Text(text) => html::paragraph(text),
            source::Part::Block { .. } => String::new(),
        });
        texts.collect::<String>().trim().to_owned()
    };
    source.steps.iter().map(|step| (step.heading.clone(), text(&step.parts))).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const INDEX: &str = "<head><link rel=\"stylesheet\" href=\"./tokens-1.css\"></head><body><header class=\"top\"><a href=\"#/\">x</a><a href=\"learn/index.html\" id=\"nav-learn\">Learn</a></header></body>";

    /// All texts between `from` and `to`.
    fn between<'t>(text: &'t str, from: &str, to: &str) -> Vec<&'t str> {
        text.split(from).skip(1).filter_map(|rest| rest.split_once(to)).map(|(found, _)| found).collect()
    }

    #[test]
    fn lessons_come_in_the_order_of_their_numbers() {
        let mut files = ["10-c.md", "2-b.md", "1-a.md"].map(PathBuf::from);
        files.sort_by_key(|path| number(path));
        assert_eq!(files, ["1-a.md", "2-b.md", "10-c.md"].map(PathBuf::from));
    }

    #[test]
    fn every_lesson_runs_and_every_link_leads_somewhere() {
        let content = Path::new(env!("CARGO_MANIFEST_DIR")).join("content");
        let gallery = parse(&content.join("scenarios.md"), |_, source| Gallery::read(&source)).unwrap();
        let pages = pages(&content, &Frame::of(INDEX, None, "nav-learn", "learn"), &gallery).unwrap();
        let mut places = BTreeSet::new();
        for page in pages.iter().filter(|page| page.file.ends_with(".html")) {
            places.insert(page.file.clone());
            places.extend(
                between(&page.content, " id=\"", "\"").iter().map(|id| format!("{}#{id}", page.file)),
            );
        }
        places.extend(pages.iter().map(|page| page.file.clone()));
        for page in pages.iter().filter(|page| page.file.ends_with(".html")) {
            let links = between(&page.content, " href=\"", "\"").into_iter().chain(between(
                &page.content,
                " src=\"",
                "\"",
            ));
            for link in links.filter(|link| !link.starts_with("https://") && !link.starts_with("../")) {
                let link =
                    if link.starts_with('#') { format!("{}{link}", page.file) } else { link.to_owned() };
                assert!(places.contains(&link), "{}: there is no {link}", page.file);
            }
            for scenario in between(&page.content, "simulate?scenario=", "\"") {
                assert!(
                    ringside::sim::experiment::catalog::find(scenario).is_some(),
                    "{}: {scenario}",
                    page.file
                );
            }
        }
    }
}
