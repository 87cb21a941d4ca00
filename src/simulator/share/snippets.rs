//! Texts to paste into other pages: a run in a frame, as an element, as a fenced block, or as a picture with a link.

use super::embed::{Form, Theme, Wish, attributes, first_tag};
use super::{Shared, TooLong};
use crate::base::markdown::{block, words};
use crate::base::query;
use crate::draw::svg::escaped;

/// The texts that the author of a page copies.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snippets {
    /// HTML for pages that allow no scripts from other sites.
    pub frame: String,
    /// HTML for pages that allow scripts. The figure becomes part of the page.
    pub element: String,
    /// Markdown for places that allow neither.
    pub picture: String,
}

impl Snippets {
    /// For the run behind a link; `site` is the address of the page, with a slash at its end. `picture` is the file that the
    /// author saves beside the text.
    pub fn new(site: &str, shared: &Shared, link: &str, picture: &str) -> Self {
        let wish = Wish::default();
        let attributes =
            [("state", link), ("controls", "time")].map(|(name, value)| (name.into(), value.into()));
        let title = title(shared, &wish);
        Self {
            frame: frame(site, title, &attributes, &wish),
            element: element(site, title, &attributes, link),
            picture: format!("[![{}]({picture})]({site}#/simulate?{link})", words(title)),
        }
    }
}

impl Form {
    /// What to paste for a run as wished; a file is no text. `site` is the address of the page, with a slash at its end. The
    /// pictures are `NAME.svg` and, for dark pages, `NAME-dark.svg`.
    pub fn snippet(self, site: &str, shared: &Shared, wish: &Wish, name: &str) -> Result<String, TooLong> {
        let title = title(shared, wish);
        let figure = || attributes(shared, wish, self);
        Ok(match self {
            Self::Frame => frame(site, title, &figure()?, wish),
            Self::Element => element(site, title, &figure()?, &shared.to_link()?),
            Self::Block => {
                let lines = figure()?.into_iter().map(|(name, value)| format!("{name}: {value}\n"));
                block(&lines.collect::<String>(), "ringside")
            }
            Self::Picture => picture(site, title, &shared.to_link()?, wish, name),
            Self::File => String::new(),
        })
    }
}

fn title<'a>(shared: &'a Shared, wish: &'a Wish) -> &'a str {
    let titles = [&wish.caption, &shared.scenario.title, &shared.scenario.name];
    titles.into_iter().find(|title| !title.trim().is_empty()).map_or("", |title| title.trim())
}

/// The address has what the element would have, in the words of a link.
fn frame(site: &str, title: &str, attributes: &[(String, String)], wish: &Wish) -> String {
    let value = |wanted: &str| attributes.iter().find(|(name, _)| name == wanted).map(|(_, value)| &**value);
    let usual = [("controls", "time"), ("theme", "light")];
    let pairs = attributes.iter().map(|(name, value)| (&**name, &**value));
    let pairs = pairs.filter(|pair| !usual.contains(pair) && !["state", "height"].contains(&pair.0));
    let pairs = query::write(pairs);
    let address = Vec::from_iter(value("state").into_iter().chain([&*pairs]).filter(|part| !part.is_empty()));
    let (around, height) = (wish.around(), value("height").unwrap_or("560"));
    format!(
        "<iframe src=\"{}embed.html?{}\" title=\"{}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
         style=\"border: 0; height: min(100vw + {around}px, {height}px)\"></iframe>",
        escaped(site),
        escaped(&address.join("&")),
        escaped(title)
    )
}

fn element(site: &str, title: &str, attributes: &[(String, String)], link: &str) -> String {
    let (site, title) = (escaped(site), escaped(title));
    let tag = first_tag(attributes.iter().map(|(name, value)| (&**name, &**value)));
    format!(
        "<script type=\"module\" src=\"{site}ringside.js\"></script>\n\
         {tag}<a href=\"{site}#/simulate?{}\">{title}</a></ringside-figure>",
        escaped(link)
    )
}

/// Tools for documentation find pictures that Markdown names. A pair for light and dark pages needs HTML, as GitHub allows it.
fn picture(site: &str, title: &str, link: &str, wish: &Wish, name: &str) -> String {
    let markdown = |end: &str| format!("[![{}]({name}{end}.svg)]({site}#/simulate?{link})", words(title));
    let picture = match wish.theme(Form::Picture) {
        Theme::Light => markdown(""),
        Theme::Dark => markdown("-dark"),
        Theme::Around => format!(
            "<a href=\"{}#/simulate?{}\"><picture>\n  <source media=\"(prefers-color-scheme: dark)\" srcset=\"{name}-dark.svg\">\n  \
             <img src=\"{name}.svg\" alt=\"{}\">\n</picture></a>",
            escaped(site),
            escaped(link),
            escaped(title)
        ),
    };
    match wish.caption.trim() {
        "" => picture,
        caption => format!("{picture}\n\n{}", words(caption)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::Opening;
    use crate::sim::experiment::catalog;

    const SITE: &str = "https://x/";

    /// A built-in run with a view of its own, and one that a link has to carry.
    fn runs() -> [Shared; 2] {
        let built_in = Shared {
            at: crate::base::time::Instant::from_nanos(75_500_000_000),
            observer: Some("loki-1".into()),
            stream: Some("{app=\"a & b\"}".into()),
            fingerprint: Some(7),
            ..Shared::new(catalog::find("healthy-3").unwrap())
        };
        let mut own = built_in.clone();
        own.scenario.options.replication_factor = 2;
        own.scenario.seed = 9;
        [built_in, own]
    }

    fn wish() -> Wish {
        Wish {
            caption: "\"><script>](x): 3 & more\n```".into(),
            hint: "Kill <b>2</b>.".into(),
            goal: "queries fail".into(),
            waits: true,
            theme: Some(Theme::Dark),
            height: Some(500),
        }
    }

    fn unescaped(text: &str) -> String {
        text.replace("&quot;", "\"").replace("&gt;", ">").replace("&lt;", "<").replace("&amp;", "&")
    }

    /// The value of an attribute in HTML.
    fn of_html(html: &str, name: &str) -> Option<String> {
        let (_, value) = html.split_once(&format!(" {name}=\""))?;
        Some(unescaped(value.split_once('"')?.0))
    }

    #[test]
    fn what_is_pasted_opens_as_the_preview_does() {
        for shared in runs() {
            for form in [Form::Frame, Form::Element, Form::Block, Form::File] {
                let preview = attributes(&shared, &wish(), form).unwrap();
                let of_preview = |wanted: &str| {
                    preview.iter().find(|(name, _)| name == wanted).map(|(_, value)| value.clone())
                };
                let snippet = form.snippet(SITE, &shared, &wish(), "x").unwrap();
                let there = |name: &str| match form {
                    Form::Frame => {
                        let address = of_html(&snippet, "src")?;
                        let link = address.split_once('?')?.1;
                        let found = query::read(link).find(|(known, _)| *known == name);
                        // Its page adds these two.
                        match name {
                            "state" => Some(link.to_owned()),
                            "controls" => Some("time".into()),
                            _ => found?.1,
                        }
                    }
                    Form::Block => snippet
                        .lines()
                        .find_map(|line| Some(line.strip_prefix(name)?.strip_prefix(": ")?.into())),
                    Form::File => of_preview(name),
                    _ => of_html(snippet.split_once("<ringside-figure")?.1, name),
                };
                let (here, opened) = (Opening::read(of_preview).unwrap(), Opening::read(there).unwrap());
                assert_eq!(
                    (&here.stream, here.play, here.controls),
                    (&opened.stream, opened.play, opened.controls),
                    "{snippet}"
                );
                let run = |opening: &Opening| {
                    (opening.shared.scenario.clone(), opening.shared.at, opening.shared.observer.clone())
                };
                assert_eq!(run(&here), run(&opened), "{snippet}");
                assert_eq!(run(&here), (shared.scenario.clone(), shared.at, shared.observer.clone()));
                for name in ["caption", "hint", "goal", "theme"] {
                    assert_eq!(of_preview(name), there(name), "{form:?} {name}: {snippet}");
                }
            }
        }
    }

    #[test]
    fn a_built_in_run_is_a_snippet_that_people_can_read_and_change() {
        let shared = Shared { at: runs()[0].at, ..Shared::new(catalog::find("healthy-3").unwrap()) };
        let snippet = |form: Form, wish: &Wish| form.snippet(SITE, &shared, wish, "three").unwrap();
        let usual = Wish::default();
        assert_eq!(
            snippet(Form::Frame, &usual),
            "<iframe src=\"https://x/embed.html?scenario=healthy-3&amp;t=1m15.5s\" title=\"What does a healthy ring look like?\" \
             width=\"100%\" height=\"560\" loading=\"lazy\" style=\"border: 0; height: min(100vw + 150px, 560px)\"></iframe>"
        );
        let goal = Wish { goal: "queries fail".into(), ..usual.clone() };
        assert_eq!(
            snippet(Form::Block, &goal),
            "```ringside\nscenario: healthy-3\nt: 1m15.5s\ncontrols: time\ngoal: queries fail\n```\n"
        );
        assert!(snippet(Form::Frame, &goal).contains("min(100vw + 182px, 592px)"), "a line more");
        assert!(
            snippet(Form::Picture, &usual).contains("](three.svg)](https://x/#/simulate?scenario=healthy-3&")
        );
        let both = snippet(Form::Picture, &Wish { theme: Some(Theme::Around), ..usual });
        assert!(
            both.contains("srcset=\"three-dark.svg\"") && both.contains("<img src=\"three.svg\""),
            "{both}"
        );
    }

    #[test]
    fn a_snippet_has_no_way_out_of_its_attributes_or_brackets() {
        let mut scenario = catalog::find("healthy-3").unwrap();
        scenario.title = "\"><script>](x)".into();
        let snippets = Snippets::new(SITE, &Shared::new(scenario), "a=1&b=2", "x.svg");
        assert!(snippets.frame.contains("src=\"https://x/embed.html?a=1&amp;b=2\""), "{}", snippets.frame);
        assert!(snippets.frame.contains("title=\"&quot;&gt;&lt;script&gt;](x)\""), "{}", snippets.frame);
        assert!(snippets.element.contains(">&quot;&gt;&lt;script&gt;](x)</a>"), "{}", snippets.element);
        assert!(snippets.picture.starts_with("[![\"\\>\\<script\\>\\](x)](x.svg)]("), "{}", snippets.picture);
        for form in [Form::Frame, Form::Element, Form::Block, Form::Picture] {
            let snippet = form.snippet(SITE, &runs()[0], &wish(), "x").unwrap();
            assert!(form == Form::Block || !snippet.contains("<script>"), "{snippet}");
            assert!(
                form != Form::Block || snippet.lines().filter(|line| line.starts_with("````")).count() == 2,
                "{snippet}"
            );
        }
    }
}
