//! Builds the lessons and the error pages: Markdown from `content/` becomes pages that also work without
//! JavaScript and in print. Every number that they state about a cluster comes from simulating that cluster.

mod alerts;
mod article;
mod errors;
mod gallery;
mod glossary;
mod html;
mod index;
mod lesson;
mod manual;
mod moved;
pub(crate) mod page_layout;
pub(crate) mod path;
mod published;
mod search;
mod source;
#[cfg(test)]
mod tests;

use std::path::Path;
use std::thread;

use errors::ErrorPage;
use gallery::Gallery;
use lesson::Lesson;
use manual::Manual;
use maud::html;
use page_layout::{PageLayout, Section, SiteAddresses};
use published::published_files;
use ringside_whatif::cluster::examples::EXAMPLES;
use source::LessonSource;

use crate::pack::{self, SiteError};
use crate::pictures::ScenarioPreview;
use crate::questions;

#[derive(Clone)]
struct OutputFile {
    /// Relative to the root of the site, such as `learn/words.html`.
    path: String,
    content: String,
}

/// Everything in `content/`, with its simulations run.
struct Content {
    glossary: LessonSource,
    gallery: Gallery,
    lessons: Vec<Lesson>,
    errors: Vec<ErrorPage>,
    about_html: String,
    alerts_html: String,
    manual: Manual,
}

/// Writes `learn/`, `errors/` and `manual/` into the built site in `dist`, and completes the site's home page. Returns the
/// scenario previews that the gallery needs images for.
pub(crate) fn write(
    dist: &Path,
    content_dir: &Path,
    addresses: &SiteAddresses,
) -> Result<Vec<ScenarioPreview>, SiteError> {
    let index_path = dist.join("index.html");
    let index_html = pack::read(&index_path)?;
    let layouts = [Section::Learn, Section::Errors, Section::Manual]
        .map(|section| PageLayout::from_index(&index_html, addresses, section));
    let content = Content::build(content_dir, &layouts[0])?;
    let output_files = content.output_files(&layouts);
    let mut question_pages = Vec::new();
    for name in ["index"].into_iter().chain(questions::names()) {
        let path = format!("whatif/{name}.html");
        question_pages.push(OutputFile { content: pack::read(&dist.join(&path))?, path });
    }
    let pages = || output_files.iter().chain(&question_pages);
    let mut tables = Vec::new();
    for example in &EXAMPLES {
        tables.push((example, pack::read(&dist.join(format!("whatif/{}.html", example.page)))?));
    }
    pack::write(&dist.join("learn/search.json"), search::build_index(pages(), &tables, &content.gallery))?;
    if let Some(root) = addresses.site_root() {
        let paths = pages().map(|file| file.path.clone());
        pack::write(&dist.join("sitemap.xml"), render_sitemap(&root, paths))?;
    }
    pack::write(&index_path, layouts[0].complete_home_page(&index_html))?;
    for OutputFile { path, content } in output_files.into_iter().chain(moved::pages(&layouts)) {
        pack::write(&dist.join(path), content)?;
    }
    Ok(content.gallery.questions().map(|question| question.preview.clone()).collect())
}

/// Reads and parses a file of `content/`. Every error names the file.
fn parse_file<T>(
    path: &Path,
    convert: impl FnOnce(&str, LessonSource) -> Result<T, String>,
) -> Result<T, SiteError> {
    let text = pack::read(path)?;
    let name = path.file_stem().and_then(|name| name.to_str()).unwrap_or_default();
    let parsed = LessonSource::parse(&text).and_then(|source| convert(name, source));
    parsed.map_err(|message| SiteError::InvalidContent { path: path.to_owned(), message })
}

impl Content {
    fn build(content_dir: &Path, layout: &PageLayout) -> Result<Self, SiteError> {
        fn join<T>(handle: thread::ScopedJoinHandle<'_, T>) -> T {
            handle.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        }

        let glossary = parse_file(&content_dir.join("words.md"), |_, source| Ok(source))?;
        let root = content_dir.join("..");
        let lesson_paths = published_files(&root, "content/lessons")?;
        // Each lesson runs about a dozen simulations, so they are built in parallel.
        let (lessons, errors) = thread::scope(|scope| {
            let handles = lesson_paths.iter().map(|path| {
                scope.spawn(move || parse_file(path, |name, source| Lesson::build(name, &source)))
            });
            let handles: Vec<_> = handles.collect();
            let errors = parse_file(&content_dir.join("errors.md"), |_, source| errors::build_pages(&source));
            (handles.into_iter().map(join).collect::<Result<Vec<_>, _>>(), errors)
        });
        let render_article = |file| {
            parse_file(&content_dir.join(file), |name, source| article::render_page(layout, name, &source))
        };
        Ok(Self {
            gallery: parse_file(&content_dir.join("scenarios.md"), |_, source| {
                Gallery::from_source(&source)
            })?,
            about_html: render_article("about.md")?,
            alerts_html: render_article("alerts.md")?,
            manual: Manual::build(&root, layout.addresses().repository.as_deref())?,
            lessons: lessons?,
            errors: errors?,
            glossary,
        })
    }

    fn output_files(&self, [layout, error_layout, manual_layout]: &[PageLayout; 3]) -> Vec<OutputFile> {
        let Self { glossary, gallery, lessons, errors, about_html, alerts_html, manual } = self;
        let in_learn = |name: &str, content| OutputFile { path: format!("learn/{name}"), content };
        let mut files = vec![
            in_learn("index.html", index::render_page(layout, lessons)),
            in_learn("about.html", about_html.clone()),
            in_learn(alerts::PAGE_FILE, alerts_html.clone()),
            in_learn(glossary::GLOSSARY_FILE, glossary::render_page(layout, glossary)),
            in_learn(errors::index::MESSAGES_FILE, errors::index::render_page(layout, errors)),
            in_learn(gallery::GALLERY_FILE, gallery.render_page(layout)),
            OutputFile { path: "messages.json".into(), content: errors::index::messages_json() },
        ];
        for lesson in lessons {
            files.push(in_learn(&lesson.file_name(), lesson.render_page(layout)));
        }
        files.extend(errors.iter().map(|page| OutputFile {
            path: format!("{}/{}", Section::Errors.folder(), page.file_name()),
            content: page.render_page(error_layout, lessons),
        }));
        let rule_files = alerts::files(layout.addresses().site_root().as_deref());
        files.extend(rule_files.map(|(name, content)| in_learn(name, content)));
        files.extend(manual.output_files(manual_layout));

        files
    }
}

/// Renders `sitemap.xml` for search engines. `root` ends with a slash.
fn render_sitemap(root: &str, paths: impl Iterator<Item = String>) -> String {
    let pages = [String::new()].into_iter().chain(paths.filter(|path| path.ends_with(".html")));
    let urls = html! {
        urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9" {
            "\n"
            @for page in pages { url { loc { (root) (page) } } "\n" }
        }
    };
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n{}\n", urls.0)
}
