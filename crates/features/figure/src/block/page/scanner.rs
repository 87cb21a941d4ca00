//! Reads a page line by line, as MkDocs, MDX and MyST do: a fence counts however it is indented. It also knows the code
//! blocks of reStructuredText, AsciiDoc, Hugo, Jekyll and HTML.

use crate::block::syntax::indent;

/// The start and the end of what hides a block, in HTML and in MDX.
const COMMENT_MARKS: [(&str, &str); 3] = [("<!--", "-->"), ("{/*", "*/}"), ("<pre", "</pre>")];
const RST_DIRECTIVES: [&str; 3] = [".. code-block::", ".. code::", ".. sourcecode::"];
/// The start and the end of a code block in Hugo and in Jekyll.
const TEMPLATE_TAGS: [(&str, &str); 2] = [("{{<", "/highlight"), ("{%", "endhighlight")];

/// The line that begins a code block.
pub(super) struct Opening<'a> {
    pub(super) language: &'a str,
    form: Form,
}

#[derive(Clone, Copy)]
enum Form {
    Fence(Fence),
    /// A fence that holds Markdown, such as MyST's `{note}`.
    Container(Fence),
    /// The block is what is indented further than this.
    Indented(usize),
    /// The block ends in the line with this text.
    Until(&'static str),
    AsciiDoc,
    /// The text begins at this byte of the line.
    Html(usize),
}

#[derive(Clone, Copy)]
struct Fence {
    mark: char,
    length: usize,
}

impl Fence {
    /// With the text after it.
    fn of(line: &str) -> Option<(Self, &str)> {
        let mut line = line.trim_start_matches(is_container_mark);
        // A definition begins with a colon.
        if let Some(rest) = line.strip_prefix(':').filter(|rest| rest.starts_with(char::is_whitespace)) {
            line = rest.trim_start();
        }
        let mark = line.chars().next().filter(|mark| "`~:".contains(*mark))?;
        let info = line.trim_start_matches(mark);
        let length = line.len() - info.len();
        (length >= 3 && !(mark == '`' && info.contains('`'))).then(|| (Self { mark, length }, info.trim()))
    }

    fn is_closed_by(self, line: &str) -> bool {
        Self::of(line).is_some_and(|(other, info)| {
            other.mark == self.mark && other.length >= self.length && info.is_empty()
        })
    }
}

pub(super) fn is_container_mark(letter: char) -> bool {
    letter.is_whitespace() || letter.is_ascii_digit() || ">-*+.)".contains(letter)
}

/// MyST names a directive before the language, and Pandoc writes `{.ringside}`.
pub(super) fn first_word(info: &str) -> &str {
    let mut words = info.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '-');
    words.find(|word| !matches!(*word, "" | "code" | "code-block")).unwrap_or_default()
}

impl<'a> Opening<'a> {
    pub(super) fn at(lines: &[&'a str], index: usize) -> Option<Self> {
        let line = *lines.get(index)?;
        let text = line.trim();
        let opening = |info: &'a str, form| Some(Self { language: first_word(info), form });

        if let Some((fence, info)) = Fence::of(line) {
            let is_code = info.starts_with("{code") || info.trim_start_matches(['{', ' ']).starts_with('.');
            let holds_markdown = info.starts_with('{') && !is_code || info == "mdx-code-block";
            return match (fence.mark, is_code, holds_markdown) {
                (':', false, _) => None,
                (_, _, true) => opening(info, Form::Container(fence)),
                _ => opening(info, Form::Fence(fence)),
            };
        }
        if let Some(info) = RST_DIRECTIVES.iter().find_map(|directive| text.strip_prefix(directive)) {
            return opening(info, Form::Indented(indent(line)));
        }
        if let Some(info) = text.strip_prefix("[source,")
            && lines.get(index + 1).is_some_and(|next| next.starts_with("----"))
        {
            return opening(info, Form::AsciiDoc);
        }
        for (start, end) in TEMPLATE_TAGS {
            if let Some(info) =
                text.strip_prefix(start).and_then(|tag| tag.trim_start().strip_prefix("highlight "))
                && !info.contains(end)
            {
                return opening(info, Form::Until(end));
            }
        }
        Self::in_html(line)
    }

    fn in_html(line: &'a str) -> Option<Self> {
        let mut rest = line.trim_start();
        let mut language = None;
        while rest.starts_with("<pre") || rest.starts_with("<code") || rest.starts_with("<div") {
            let (tag, after) = rest.split_once('>')?;
            let mut names = tag.split(['"', '\'', ' ', '=']).map(|name| {
                ["language-", "lang-", "highlight-"]
                    .iter()
                    .find_map(|it| name.strip_prefix(it))
                    .unwrap_or(name)
            });
            let has_language = tag.contains(" class=") || tag.contains(" data-language=");
            language = language.or(names.find(|name| has_language && super::Language::named(name).is_some()));
            rest = after;
        }
        let language = language?;
        let start = line.len() - rest.len();
        line[..start].contains("<pre").then_some(Self { language, form: Form::Html(start) })
    }

    pub(super) const fn is_fence(&self) -> bool {
        matches!(self.form, Form::Fence(Fence { mark: '`' | '~', .. }) | Form::Container(_))
    }

    /// Returns the number of lines before the text, and the text.
    pub(super) fn read_text(&self, lines: &[&str], index: usize) -> (usize, String) {
        let rest = &lines[index + 1..];
        let join =
            |lines: &mut dyn Iterator<Item = &str>| lines.flat_map(|line| [line, "\n"]).collect::<String>();
        // Each block ends where another begins, so that no line is read twice.
        let mut own = (index + 1..)
            .zip(rest)
            .take_while(|(index, _)| Opening::at(lines, *index).is_none())
            .map(|(_, line)| *line);
        let text = match self.form {
            Form::Fence(fence) | Form::Container(fence) => {
                let is_quoted =
                    lines[index].split(fence.mark).next().is_some_and(|prefix| prefix.contains('>'));
                let own = own.take_while(|line| !fence.is_closed_by(line));
                let unquoted = own.map(|line| if is_quoted { strip_quote(line) } else { line });
                join(&mut blank_options(unquoted, lines[index].contains("{code")))
            }
            Form::Indented(outer) => {
                let own = own.take_while(|line| line.trim().is_empty() || indent(line) > outer);
                join(&mut blank_options(own, true))
            }
            Form::Until(end) => join(&mut own.take_while(|line| !line.contains(end))),
            Form::AsciiDoc => {
                own.next();
                return (index + 2, join(&mut own.take_while(|line| !line.starts_with("----"))));
            }
            Form::Html(start) => {
                let mut html = String::new();
                for line in std::iter::once(&lines[index][start..]).chain(own) {
                    let end = ["</code>", "</pre>"].iter().filter_map(|tag| line.find(tag)).min();
                    html.extend([&line[..end.unwrap_or(line.len())], "\n"]);
                    if end.is_some() {
                        break;
                    }
                }
                return (index, decode_entities(&html));
            }
        };
        (index + 1, text)
    }
}

fn strip_quote(mut line: &str) -> &str {
    while let Some(rest) = line.trim_start().strip_prefix('>') {
        line = rest;
    }
    line
}

/// Sphinx takes options such as `:caption: Ours` at the start of a directive.
fn blank_options<'a>(
    lines: impl Iterator<Item = &'a str>,
    mut has_options: bool,
) -> impl Iterator<Item = &'a str> {
    lines.map(move |line| {
        has_options &= line.trim_start().starts_with(':');
        if has_options { "" } else { line }
    })
}

fn decode_entities(html: &str) -> String {
    let entities =
        [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#34;", "\""), ("&#39;", "'"), ("&amp;", "&")];
    entities.iter().fold(html.to_owned(), |text, (entity, letter)| text.replace(entity, letter))
}

/// Knows at each line whether it is inside a code block, a comment or the front matter.
pub(super) struct Scanner<'a> {
    lines: &'a [&'a str],
    /// The last line with the end of each kind of comment. Without an end, the start of one is text.
    last_comment_ends: [Option<usize>; COMMENT_MARKS.len()],
    front_matter_length: usize,
    cover: Option<Form>,
    containers: Vec<Fence>,
}

impl<'a> Scanner<'a> {
    pub(super) fn new(lines: &'a [&'a str]) -> Self {
        let rule = lines.first().map(|line| line.trim_end()).filter(|line| matches!(*line, "---" | "+++"));
        let rule_end = rule.and_then(|rule| lines[1..].iter().position(|line| line.trim_end() == rule));
        Self {
            lines,
            last_comment_ends: COMMENT_MARKS
                .map(|(_, end)| lines.iter().rposition(|line| line.contains(end))),
            front_matter_length: rule_end.map_or(0, |index| index + 2),
            cover: None,
            containers: Vec::new(),
        }
    }

    /// Reads the next line. Returns whether its start is covered.
    pub(super) fn advance(&mut self, index: usize) -> bool {
        let line = self.lines[index];
        match self.cover {
            _ if index < self.front_matter_length => {}
            Some(Form::Indented(outer)) if line.trim().is_empty() || indent(line) > outer => {}
            None | Some(Form::Indented(_)) => {
                self.open(index);
                return false;
            }
            Some(Form::Fence(fence) | Form::Container(fence)) => {
                if fence.is_closed_by(line) {
                    self.cover = None;
                }
            }
            Some(Form::Until(end)) => {
                if let Some((_, rest)) = line.split_once(end) {
                    self.cover = self.find_open_comment(rest, index);
                }
            }
            // The first rule opens it.
            Some(Form::AsciiDoc) => self.cover = Some(Form::Until("----")),
            Some(Form::Html(_)) => self.cover = None,
        }
        true
    }

    fn open(&mut self, index: usize) {
        let line = self.lines[index];
        self.cover = None;
        if self.containers.pop_if(|fence| fence.is_closed_by(line)).is_some() {
            return;
        }
        match Opening::at(self.lines, index).map(|opening| opening.form) {
            Some(Form::Container(fence)) => self.containers.push(fence),
            // That is a comment in reStructuredText.
            None if line.trim() == ".." => self.cover = Some(Form::Indented(indent(line))),
            None | Some(Form::Html(_)) => self.cover = self.find_open_comment(line, index),
            form => self.cover = form,
        }
    }

    /// The comment that begins in `text`, outside inline code, and ends in a later line.
    fn find_open_comment(&self, text: &str, index: usize) -> Option<Form> {
        let prose: String = text.split('`').step_by(2).collect();
        let mut marks = COMMENT_MARKS.iter().zip(self.last_comment_ends);
        marks.find_map(|((start, end), last_end)| {
            let (_, comment) = prose.rsplit_once(start)?;
            let is_tag = *start != "<pre" || comment.starts_with([' ', '>']);
            (is_tag && !comment.contains(end) && last_end > Some(index)).then_some(Form::Until(end))
        })
    }
}
