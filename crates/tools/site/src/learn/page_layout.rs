//! The HTML layout that all generated pages share: the `<head>`, the header and the footer. The home page has
//! the same header and footer.

use maud::{DOCTYPE, Markup, PreEscaped, html};

/// The HTML that surrounds a page's main content.
#[derive(Debug)]
pub(crate) struct PageLayout {
    /// The paths of the icon and the shared style sheets.
    assets: Vec<String>,
    section: Section,
    addresses: SiteAddresses,
}

/// Where the site and its source are published. Pages leave out what needs an address that isn't known.
#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct SiteAddresses {
    /// The address of the site, such as https://ringside.example/, for link previews and search engines
    #[arg(long = "address")]
    pub(crate) site: Option<String>,
    /// The address of the repository, for the link to the source
    #[arg(long)]
    pub(crate) repository: Option<String>,
}

impl SiteAddresses {
    /// The site's address, with a trailing slash.
    pub(crate) fn site_root(&self) -> Option<String> {
        self.site.as_ref().map(|site| format!("{}/", site.trim_end_matches('/')))
    }
}

/// A folder of generated pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Section {
    Learn,
    Errors,
    Manual,
    WhatIf,
    Embed,
    Tour,
    Present,
}

impl Section {
    pub(crate) const fn folder(self) -> &'static str {
        match self {
            Self::Learn => "learn",
            Self::Errors => "errors",
            Self::Manual => "manual",
            Self::WhatIf => "whatif",
            Self::Embed => "embed",
            Self::Tour => "tour",
            Self::Present => "present",
        }
    }

    const fn style_sheets(self) -> &'static [&'static str] {
        match self {
            Self::Learn | Self::Errors => &["learn.css", "explainer.css"],
            Self::Manual => &["learn.css", "manual.css"],
            Self::WhatIf => &["whatif.css", "lanes.css", "runs.css"],
            Self::Embed => &["editor.css"],
            Self::Tour | Self::Present => &["player.css", "player-page.css"],
        }
    }

    /// The section whose tab is marked on its pages.
    const fn tab(self) -> Self {
        match self {
            Self::Learn | Self::Errors => Self::Learn,
            Self::Manual | Self::WhatIf | Self::Embed | Self::Tour | Self::Present => self,
        }
    }
}

/// The contents of a page's `<head>`.
pub(crate) struct PageHead<'p> {
    /// The page's file name within its section's folder.
    pub(crate) file: &'p str,
    /// The title, worded the way that users search for it.
    pub(crate) title: &'p str,
    pub(crate) description: &'p str,
    /// The style sheets and scripts that the page loads in addition to those of its section.
    pub(crate) assets: &'p [&'p str],
}

const INDEX_HTML: &str = include_str!("../../../../../index.html");

/// The style sheets that the static pages share with the web UI.
const SHARED_STYLE_SHEETS: [&str; 5] = ["tokens", "kit", "main", "site", "steps"];

impl PageLayout {
    /// Creates the layout from the `index.html` that Trunk built, which is the only place that has the hashed
    /// file names of the icon and the style sheets.
    pub(crate) fn from_index(index_html: &str, addresses: &SiteAddresses, section: Section) -> Self {
        let hrefs = index_html.split("<link").skip(1).filter_map(|link| {
            let (_, href) = link.split('>').next()?.split_once("href=\"")?;
            Some(href.split_once('"')?.0.trim_start_matches("./"))
        });
        let is_shared = |href: &&str| match href.rsplit_once('.') {
            Some((name, "css")) => SHARED_STYLE_SHEETS.iter().any(|sheet| name.starts_with(sheet)),
            Some((_, "svg")) => true,
            _ => false,
        };
        Self {
            assets: hrefs.filter(is_shared).map(str::to_owned).collect(),
            section,
            addresses: addresses.clone(),
        }
    }

    pub(crate) fn addresses(&self) -> &SiteAddresses {
        &self.addresses
    }

    /// Renders a complete page around `main_html`.
    pub(crate) fn render_page(&self, head: &PageHead<'_>, main_html: &Markup) -> String {
        let footer = self.link_repository(&shared_element("footer"), "../");
        let assets = [&["search.js", "prefetch.js"], head.assets].concat();
        let body = html! { (site_header(self.section.tab())) (main_html) (PreEscaped(footer)) };
        self.render_bare_page(&PageHead { assets: &assets, ..*head }, &body)
    }

    /// Renders a page without the site's header and footer.
    pub(crate) fn render_bare_page(&self, head: &PageHead<'_>, body: &Markup) -> String {
        let PageHead { file, title, description, assets } = *head;
        let (sheets, scripts): (Vec<_>, Vec<_>) = assets.iter().partition(|asset| asset.ends_with(".css"));
        let folder = self.section.folder();
        let page = html! {
            (DOCTYPE)
            html lang="en" {
                head {
                    meta charset="utf-8";
                    title { (title) " · Ringside" }
                    meta name="viewport" content="width=device-width, initial-scale=1";
                    meta name="color-scheme" content="light dark";
                    meta name="description" content=(description);
                    (self.preview_tags(&format!("{folder}/{file}"), title, description))
                    @for asset in &self.assets {
                        @if asset.ends_with(".svg") {
                            link rel="icon" href={ "../" (asset) } type="image/svg+xml";
                        } @else {
                            link rel="stylesheet" href={ "../" (asset) };
                        }
                    }
                    @for sheet in self.section.style_sheets().iter().chain(sheets) { link rel="stylesheet" href={ "../" (sheet) }; }
                    script src="../theme.js" {}
                    @for script in scripts { script type="module" src={ "../" (script) } {} }
                }
                body { (body) }
            }
        };
        page.into_string() + "\n"
    }

    /// The Open Graph tags for a link preview. Image and canonical URLs must be absolute.
    fn preview_tags(&self, path: &str, title: &str, description: &str) -> Markup {
        html! {
            meta property="og:title" content=(title);
            meta property="og:description" content=(description);
            meta property="og:type" content="article";
            @if let Some(base_url) = self.addresses.site_root() {
                link rel="canonical" href={ (base_url) (path) };
                meta property="og:url" content={ (base_url) (path) };
                meta property="og:image" content={ (base_url) "preview.png" };
                meta name="twitter:card" content="summary_large_image";
            }
        }
    }

    /// Adds the link to the repository to the home page, and the link preview tags if the site’s URL is known. A second call
    /// changes nothing.
    pub(crate) fn complete_home_page(&self, index_html: &str) -> String {
        let index_html = self.link_repository(index_html, "");
        if self.addresses.site.is_none() || index_html.contains("og:title") {
            return index_html;
        }
        let title = "See, break and understand Loki’s ring";
        let description =
            "See, break and understand the hash ring of Grafana Loki, and the gossip that keeps it in sync.";
        let tags = self.preview_tags("", title, description).into_string();
        index_html.replacen("</head>", &format!("{tags}</head>"), 1)
    }

    /// Points the link to the source at the repository, if that is known. `root` leads from the page to the
    /// root of the site.
    fn link_repository(&self, page: &str, root: &str) -> String {
        let Some(repository) = &self.addresses.repository else { return page.to_owned() };
        page.replace(
            &format!("\"{root}learn/about.html#source\""),
            &format!("\"{}\"", html! { (repository) }.0),
        )
    }
}

/// The home page's `header` or `footer`, for a page in a folder. They are written out in `index.html` so that
/// `make serve` has them before this program is built.
fn shared_element(tag: &str) -> String {
    let (_, rest) = INDEX_HTML.split_once(&format!("<{tag}")).expect("index.html has the element");
    let (element, _) = rest.split_once(&format!("</{tag}>")).expect("index.html closes the element");
    format!("<{tag}{}</{tag}>", element.replace("href=\"", "href=\"../"))
}

/// The first picture after `marker` in the home page.
pub(crate) fn home_picture(marker: &str) -> Markup {
    let (_, rest) = INDEX_HTML.split_once(marker).expect("index.html has the marker");
    let (_, rest) = rest.split_once("<svg").expect("a picture follows the marker");
    let (picture, _) = rest.split_once("</svg>").expect("index.html closes the picture");
    PreEscaped(format!("<svg{picture}</svg>"))
}

fn site_header(section: Section) -> Markup {
    let tab = format!("id=\"nav-{}\"", section.folder());
    let header = shared_element("header")
        // On the home page, URL fragments are routes of the web UI, so its skip link can't use `#main`.
        .replace("class=\"skip\" href=\"../#/\"", "class=\"skip\" href=\"#main\"")
        .replace(&tab, &format!("{tab} aria-current=\"page\""));
    PreEscaped(header)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn addresses() -> SiteAddresses {
        SiteAddresses {
            site: Some("https://x.example/ring".into()),
            repository: Some("https://git.example/ringside".into()),
        }
    }

    #[test]
    fn pages_share_the_sites_header_and_styles_at_any_base_url() {
        let index =
            "<link rel=\"stylesheet\" href=\"./main-1.css\"/><link rel=\"stylesheet\" href=\"./lab-1.css\">";
        let head = PageHead { file: "a.html", title: "A <b>", description: "c", assets: &["lesson.js"] };
        let page = PageLayout::from_index(index, &SiteAddresses::default(), Section::Learn)
            .render_page(&head, &html! {});
        assert!(page.contains("href=\"../main-1.css\"") && !page.contains("lab-1"), "{page}");
        assert!(page.contains("href=\"#main\">Skip") && page.contains("href=\"../learn.css\""), "{page}");
        assert!(page.contains("href=\"../#/simulate\"") && page.contains("A &lt;b&gt;"), "{page}");
        assert!(page.contains("aria-current=\"page\">Learn"), "{page}");
        assert!(!page.contains("og:image"), "no address, no picture");
        let page = PageLayout::from_index(index, &addresses(), Section::Learn).render_page(&head, &html! {});
        assert!(page.contains("https://x.example/ring/learn/a.html"), "{page}");
        assert!(page.contains("<a href=\"https://git.example/ringside\">Source"), "{page}");
    }

    #[test]
    fn the_home_page_gets_its_link_to_the_source_and_preview_once() {
        let index = include_str!("../../../../../index.html");
        let layout = PageLayout::from_index(index, &addresses(), Section::Learn);
        let home = layout.complete_home_page(index);
        assert!(
            home.contains("<a href=\"https://git.example/ringside\">Source") && home.contains("og:image"),
            "{home}"
        );
        assert_eq!(layout.complete_home_page(&home), home);
    }
}
