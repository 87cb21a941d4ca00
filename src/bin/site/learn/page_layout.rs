//! The header and the styles that the pages of `learn/` share with the page that Trunk built.

use super::html::escaped;

/// The surroundings of a page.
#[derive(Debug)]
pub(crate) struct Frame {
    /// Links to style sheets and the icon.
    links: String,
    header: String,
    /// The folder of the pages, and the name of the sheet that only they have.
    folder: &'static str,
    /// The address of the site, with a slash at its end.
    address: Option<String>,
}

/// The texts in the head of a page.
pub(crate) struct Head<'p> {
    pub(crate) file: &'p str,
    /// The title, as people search for it.
    pub(crate) title: &'p str,
    pub(crate) description: &'p str,
    /// Scripts besides those of every page.
    pub(crate) scripts: &'p [&'p str],
}

/// The sheets that these pages share with the application.
const SHEETS: [&str; 2] = ["tokens", "main"];

impl Frame {
    /// Takes the header and styles from the built page. `nav` is the ID of the header's link to these pages.
    pub(crate) fn of(index: &str, address: Option<&str>, nav: &str, folder: &'static str) -> Self {
        let hrefs = index.split("<link").skip(1).filter_map(|link| {
            let (_, href) = link.split('>').next()?.split_once("href=\"")?;
            Some(href.split_once('"')?.0.trim_start_matches("./"))
        });
        let links = hrefs.filter_map(|href| match href.rsplit_once('.')? {
            (name, "css") if SHEETS.iter().any(|sheet| name.starts_with(sheet)) => {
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
                // This one stays on the page.
                .replace("class=\"skip\" href=\"../#/\"", "class=\"skip\" href=\"#main\"")
                .replace(&format!("id=\"{nav}\""), &format!("id=\"{nav}\" aria-current=\"page\"")),
            folder,
            address: address.map(|address| format!("{}/", address.trim_end_matches('/'))),
        }
    }

    /// A whole page.
    pub(crate) fn page(&self, head: &Head<'_>, main: &str) -> String {
        let Head { file, title, description, scripts } = head;
        let scripts =
            scripts.iter().map(|script| format!("<script type=\"module\" src=\"../{script}\"></script>"));
        format!(
            "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>{} \u{b7} Ringside</title>\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><meta name=\"color-scheme\" content=\"light dark\">\
             <meta name=\"description\" content=\"{}\">{}{}<link rel=\"stylesheet\" href=\"../{}.css\"><script src=\"../theme.js\"></script>{}</head><body>{}{main}</body></html>\n",
            escaped(title),
            escaped(description),
            self.preview(&format!("{}/{file}", self.folder), title, description),
            self.links,
            self.folder,
            scripts.collect::<String>(),
            self.header,
        )
    }

    /// Tags for the preview of a pasted link. Pictures and canonical addresses must be absolute.
    fn preview(&self, path: &str, title: &str, description: &str) -> String {
        let (title, description) = (escaped(title), escaped(description));
        let mut tags = format!(
            "<meta property=\"og:title\" content=\"{title}\">\
             <meta property=\"og:description\" content=\"{description}\"><meta property=\"og:type\" content=\"article\">"
        );
        if let Some(address) = &self.address {
            let address = escaped(address);
            tags += &format!(
                "<link rel=\"canonical\" href=\"{address}{path}\"><meta property=\"og:url\" content=\"{address}{path}\">\
                 <meta property=\"og:image\" content=\"{address}preview.png\"><meta name=\"twitter:card\" content=\"summary_large_image\">"
            );
        }
        tags
    }

    /// The home page, with tags for the preview of a pasted link.
    pub(crate) fn announced(&self, index: &str) -> String {
        let title = "Is my Loki ring broken?";
        let description =
            "See, break and understand the hash ring of Grafana Loki, and the gossip that keeps it in sync.";
        if index.contains("og:title") {
            return index.to_owned();
        }
        let tags = self.preview("", title, description);
        index.replacen("</head>", &format!("{tags}</head>"), 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_have_the_header_and_the_sheets_of_the_site_at_any_address() {
        let index = "<link rel=\"stylesheet\" href=\"./main-1.css\"/><link rel=\"stylesheet\" href=\"./lab-1.css\"><header class=\"top\"><a class=\"skip\" href=\"#/\">S</a><a href=\"#/live\">L</a></header>";
        let head = Head { file: "a.html", title: "A <b>", description: "c", scripts: &["lesson.js"] };
        let page = Frame::of(index, None, "nav-learn", "learn").page(&head, "<main></main>");
        assert!(page.contains("href=\"../main-1.css\"") && !page.contains("lab-1"), "{page}");
        assert!(page.contains("href=\"#main\">S") && page.contains("href=\"../learn.css\""), "{page}");
        assert!(page.contains("href=\"../#/live\"") && page.contains("A &lt;b&gt;"), "{page}");
        assert!(!page.contains("og:image"), "no address, no picture");
        let page = Frame::of(index, Some("https://x.example/ring"), "nav-learn", "learn").page(&head, "");
        assert!(page.contains("https://x.example/ring/learn/a.html"), "{page}");
    }
}
