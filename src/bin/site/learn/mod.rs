//! Builds the lessons: Markdown from `content/` becomes pages that also work without JavaScript and in print.
//! Every number that a lesson states about a cluster comes from simulating that cluster.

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
use html::Glossary;
use lesson::Lesson;
use maud::PreEscaped;
use page_layout::{PageLayout, Section};
use source::LessonSource;

use crate::pack::{self, PackError};
use crate::pictures::{self, ScenarioPreview};
use crate::questions;

/// Why the lessons could not be built.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LearnError {
    #[error(transparent)]
    File(#[from] PackError),
    #[error("{}: {message}", path.display())]
    InvalidContent { path: PathBuf, message: String },
}

/// A file to write to `learn/`.
struct OutputFile {
    /// The file's name, such as `ring.html`.
    name: String,
    content: String,
}

/// Writes `learn/` into the built site in `dist`, and adds the header to the site's home page. `base_url` is
/// the site's URL, for link previews and the sitemap. Returns the scenario previews that the gallery needs
/// images for.
pub(crate) fn write(
    dist: &Path,
    content_dir: &Path,
    base_url: Option<&str>,
) -> Result<Vec<ScenarioPreview>, LearnError> {
    let index_path = dist.join("index.html");
    let index_html = pack::read(&index_path)?;
    let layout = PageLayout::from_index(&index_html, base_url, Section::Learn);
    let gallery = parse_file(&content_dir.join("scenarios.md"), |_, source| Gallery::from_source(&source))?;
    let output_files = build_output_files(content_dir, &layout, &gallery)?;
    if let Some(base_url) = base_url {
        let question_pages = ["index"].into_iter().chain(questions::names());
        let question_pages = question_pages.map(|name| format!("whatif/{name}.html"));
        let learn_pages = output_files.iter().map(|page| format!("learn/{}", page.name));
        let sitemap_xml = lists::render_sitemap(base_url, learn_pages.chain(question_pages));
        pack::write(&dist.join("sitemap.xml"), sitemap_xml)?;
    }
    pack::write(&index_path, layout.complete_home_page(&index_html))?;
    pack::write(&dist.join("messages.json"), lists::messages_json())?;
    for OutputFile { name: file, content } in output_files {
        pack::write(&dist.join("learn").join(file), content)?;
    }
    Ok(gallery.questions().map(|question| question.preview.clone()).collect())
}

/// Reads and parses a file of `content/`. Every error names the file.
fn parse_file<T>(
    path: &Path,
    convert: impl FnOnce(&str, LessonSource) -> Result<T, String>,
) -> Result<T, LearnError> {
    let text = pack::read(path)?;
    let name = path.file_stem().and_then(|name| name.to_str()).unwrap_or_default();
    let parsed = LessonSource::parse(&text).and_then(|source| convert(name, source));
    parsed.map_err(|message| LearnError::InvalidContent { path: path.to_owned(), message })
}

fn build_output_files(
    content_dir: &Path,
    layout: &PageLayout,
    gallery: &Gallery,
) -> Result<Vec<OutputFile>, LearnError> {
    let glossary = parse_file(&content_dir.join("words.md"), |_, source| Ok(parse_glossary(&source)))?;
    let mut lesson_paths = pack::list_files(&content_dir.join("lessons"))?;
    lesson_paths.sort_by_key(|path| lesson_number(path));
    // Each lesson runs about a dozen simulations, so they are built in parallel.
    let lessons = thread::scope(|scope| {
        let glossary = &glossary;
        let handles = lesson_paths.iter().map(|path| {
            scope.spawn(move || parse_file(path, |name, source| Lesson::build(name, &source, glossary)))
        });
        let handles: Vec<_> = handles.into_iter().collect();
        let join = |handle: thread::ScopedJoinHandle<'_, _>| {
            handle.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        };
        handles.into_iter().map(join).collect::<Result<Vec<Lesson>, LearnError>>()
    })?;
    let mut output_files = Vec::new();
    for (index, lesson) in lessons.iter().enumerate() {
        output_files.push(OutputFile {
            name: format!("{}.html", lesson.name),
            content: lesson.render_page(layout, index, &lessons),
        });
        let thumbnails = pictures::themed_file_names(&lesson.name).into_iter().zip(lesson.thumbnail.clone());
        let images = lesson.static_images.iter().cloned().chain(thumbnails);
        output_files.extend(images.map(|(file, content)| OutputFile { name: file, content }));
    }
    let output_file = |file: &str, content| OutputFile { name: file.to_owned(), content };
    output_files.push(output_file("index.html", lists::render_index_page(layout, &lessons)));
    output_files.push(output_file("words.html", lists::render_glossary_page(layout, &glossary)));
    output_files.push(output_file("messages.html", lists::render_messages_page(layout)));
    output_files.push(output_file(gallery::GALLERY_FILE, gallery.render_page(layout)));
    output_files.push(output_file("search.json", lists::search_index(&lessons, &glossary, gallery)));
    Ok(output_files)
}

/// The number that a lesson's file name starts with. It is the sort key, because sorting by name would put 10
/// before 2.
fn lesson_number(path: &Path) -> Option<u32> {
    let (number, _) = path.file_stem()?.to_str()?.split_once('-')?;
    number.parse().ok()
}

/// The terms of `content/words.md`, each with its definition.
fn parse_glossary(source: &LessonSource) -> Glossary {
    let definition = |parts| {
        let html: String = source::texts(parts).map(|text| html::render_plain(text).into_string()).collect();
        PreEscaped(html.trim().to_owned())
    };
    source.steps.iter().map(|step| (step.heading.clone(), definition(&step.parts))).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const INDEX_HTML: &str = "<head><link rel=\"stylesheet\" href=\"./tokens-1.css\"></head>";

    /// Returns every substring of `text` that lies between `from` and `to`.
    fn substrings_between<'t>(text: &'t str, from: &str, to: &str) -> Vec<&'t str> {
        text.split(from).skip(1).filter_map(|rest| rest.split_once(to)).map(|(found, _)| found).collect()
    }

    #[test]
    fn lessons_come_in_the_order_of_their_numbers() {
        let mut files = ["10-c.md", "2-b.md", "1-a.md"].map(PathBuf::from);
        files.sort_by_key(|path| lesson_number(path));
        assert_eq!(files, ["1-a.md", "2-b.md", "10-c.md"].map(PathBuf::from));
    }

    #[test]
    fn every_lesson_builds_and_every_link_resolves() {
        let content_dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("content");
        let gallery =
            parse_file(&content_dir.join("scenarios.md"), |_, source| Gallery::from_source(&source)).unwrap();
        let pages = build_output_files(
            &content_dir,
            &PageLayout::from_index(INDEX_HTML, None, Section::Learn),
            &gallery,
        )
        .unwrap();
        let mut targets = BTreeSet::new();
        for page in pages.iter().filter(|page| page.name.ends_with(".html")) {
            targets.insert(page.name.clone());
            targets.extend(
                substrings_between(&page.content, " id=\"", "\"")
                    .iter()
                    .map(|id| format!("{}#{id}", page.name)),
            );
        }
        targets.extend(pages.iter().map(|page| page.name.clone()));
        for page in pages.iter().filter(|page| page.name.ends_with(".html")) {
            let links = substrings_between(&page.content, " href=\"", "\"")
                .into_iter()
                .chain(substrings_between(&page.content, " src=\"", "\""));
            for link in links.filter(|link| !link.starts_with("https://") && !link.starts_with("../")) {
                let link =
                    if link.starts_with('#') { format!("{}{link}", page.name) } else { link.to_owned() };
                assert!(targets.contains(&link), "{}: there is no {link}", page.name);
            }
            for scenario in substrings_between(&page.content, "simulate?scenario=", "\"") {
                assert!(
                    ringside::sim::experiment::catalog::find(scenario).is_some(),
                    "{}: {scenario}",
                    page.name
                );
            }
        }
    }
}
