//! The header and the styles that the pages of `learn/` share with the `index.html` that Trunk built.

use super::html::escape_xml;

/// The HTML that surrounds a page's main content.
#[derive(Debug)]
pub(crate) struct PageLayout {
    /// Links to style sheets and the icon.
    links: String,
    header: String,
    /// The folder of the pages, which is also the name of their own style sheet.
    folder: &'static str,
    /// The base URL of the site, with a trailing slash.
    base_url: Option<String>,
}

/// The contents of a page's `<head>`.
pub(crate) struct PageHead<'p> {
    pub(crate) file: &'p str,
    /// The title, worded the way that users search for it.
    pub(crate) title: &'p str,
    pub(crate) description: &'p str,
    /// Scripts besides those of every page.
    pub(crate) scripts: &'p [&'p str],
}

/// The style sheets that these pages share with the web UI.
const SHARED_STYLE_SHEETS: [&str; 2] = ["tokens", "main"];

impl PageLayout {
    /// Extracts the header and styles from the built `index.html`. `nav_id` is the ID of the header's link to
    /// these pages.
    pub(crate) fn from_index(
        index: &str,
        base_url: Option<&str>,
        nav_id: &str,
        folder: &'static str,
    ) -> Self {
        let hrefs = index.split("<link").skip(1).filter_map(|link| {
            let (_, href) = link.split('>').next()?.split_once("href=\"")?;
            Some(href.split_once('"')?.0.trim_start_matches("./"))
        });
        let links = hrefs.filter_map(|href| match href.rsplit_once('.')? {
            (name, "css") if SHARED_STYLE_SHEETS.iter().any(|sheet| name.starts_with(sheet)) => {
                Some(format!("<link rel=\"stylesheet\" href=\"../{href}\">"))
            }
            (_, "svg") => Some(format!("<link rel=\"icon\" href=\"../{href}\" type=\"image/svg+xml\">")),
            _ => None,
        });
        let header = index.find("<header").zip(index.find("</header>"));
        let header = header.map_or("", |(from, to)| &index[from..to + "</header>".len()]);
        Self {
            links: links.collect(),
            header: header
                .replace("href=\"", "href=\"../")
                // The skip link must stay on the current page.
                .replace("class=\"skip\" href=\"../#/\"", "class=\"skip\" href=\"#main\"")
                .replace(&format!("id=\"{nav_id}\""), &format!("id=\"{nav_id}\" aria-current=\"page\"")),
            folder,
            base_url: base_url.map(|base_url| format!("{}/", base_url.trim_end_matches('/'))),
        }
    }

    /// Renders a complete page around `main`.
    pub(crate) fn render_page(&self, head: &PageHead<'_>, main: &str) -> String {
        let PageHead { file, title, description, scripts } = head;
        let scripts =
            scripts.iter().map(|script| format!("<script type=\"module\" src=\"../{script}\"></script>"));
        format!(
            "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>{} · Ringside</title>\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><meta name=\"color-scheme\" content=\"light dark\">\
             <meta name=\"description\" content=\"{}\">{}{}<link rel=\"stylesheet\" href=\"../{}.css\"><script src=\"../theme.js\"></script>{}</head><body>{}{main}</body></html>\n",
            escape_xml(title),
            escape_xml(description),
            self.preview_tags(&format!("{}/{file}", self.folder), title, description),
            self.links,
            self.folder,
            scripts.collect::<String>(),
            self.header,
        )
    }

    /// The Open Graph tags for a link preview. Image and canonical URLs must be absolute.
    fn preview_tags(&self, path: &str, title: &str, description: &str) -> String {
        let (title, description) = (escape_xml(title), escape_xml(description));
        let mut tags = format!(
            "<meta property=\"og:title\" content=\"{title}\">\
             <meta property=\"og:description\" content=\"{description}\"><meta property=\"og:type\" content=\"article\">"
        );
        if let Some(base_url) = &self.base_url {
            let base_url = escape_xml(base_url);
            tags += &format!(
                "<link rel=\"canonical\" href=\"{base_url}{path}\"><meta property=\"og:url\" content=\"{base_url}{path}\">\
                 <meta property=\"og:image\" content=\"{base_url}preview.png\"><meta name=\"twitter:card\" content=\"summary_large_image\">"
            );
        }
        tags
    }

    /// Adds the link preview tags to the home page.
    pub(crate) fn add_preview_tags(&self, index: &str) -> String {
        let title = "Is my Loki ring broken?";
        let description =
            "See, break and understand the hash ring of Grafana Loki, and the gossip that keeps it in sync.";
        if index.contains("og:title") {
            return index.to_owned();
        }
        let tags = self.preview_tags("", title, description);
        index.replacen("</head>", &format!("{tags}</head>"), 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_share_the_sites_header_and_styles_at_any_base_url() {
        let index = "<link rel=\"stylesheet\" href=\"./main-1.css\"/><link rel=\"stylesheet\" href=\"./lab-1.css\"><header class=\"top\"><a class=\"skip\" href=\"#/\">S</a><a href=\"#/live\">L</a></header>";
        let head = PageHead { file: "a.html", title: "A <b>", description: "c", scripts: &["lesson.js"] };
        let page =
            PageLayout::from_index(index, None, "nav-learn", "learn").render_page(&head, "<main></main>");
        assert!(page.contains("href=\"../main-1.css\"") && !page.contains("lab-1"), "{page}");
        assert!(page.contains("href=\"#main\">S") && page.contains("href=\"../learn.css\""), "{page}");
        assert!(page.contains("href=\"../#/live\"") && page.contains("A &lt;b&gt;"), "{page}");
        assert!(!page.contains("og:image"), "no address, no picture");
        let page = PageLayout::from_index(index, Some("https://x.example/ring"), "nav-learn", "learn")
            .render_page(&head, "");
        assert!(page.contains("https://x.example/ring/learn/a.html"), "{page}");
    }
}
