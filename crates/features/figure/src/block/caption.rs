//! A step's caption: a headline and the text below it, with `**bold**` and `` `code` ``. All else is text, also HTML.

use std::fmt;

pub use ringside_draw::wrapping::{Span, SpanStyle};
use ringside_engine::base::markdown::{TextSpan, parse_spans};

/// Their full stop ends no sentence.
const ABBREVIATIONS: [&str; 7] = ["e.g.", "i.e.", "vs.", "cf.", "approx.", "ca.", "incl."];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Caption {
    /// The first sentence.
    pub headline: Vec<Span>,
    pub body: Vec<Span>,
}

type Letter = (char, SpanStyle);

impl Caption {
    pub fn parse(text: &str) -> Self {
        let letters = read_letters(text.trim());
        let (headline, rest) = letters.split_at(first_sentence_length(&letters));
        let gap = rest.iter().take_while(|(letter, _)| letter.is_whitespace()).count();
        Self { headline: to_spans(headline), body: to_spans(&rest[gap..]) }
    }

    /// Whether the headline says that pushes fail, and whether it says so of queries.
    fn claimed_failures(&self) -> [bool; 2] {
        let text: String = self.headline.iter().map(|span| span.text.to_ascii_lowercase()).collect();
        let words: Vec<_> =
            [""].into_iter().chain(text.split(|it: char| !it.is_ascii_alphabetic())).collect();
        let claims = |subject| {
            words.array_windows().any(|&[before, noun, verb]| {
                before != "no" && (noun == subject || noun == "requests") && verb == "fail"
            })
        };
        ["pushes", "queries"].map(claims)
    }

    pub fn claims_failure(&self) -> bool {
        self.claimed_failures().contains(&true)
    }

    /// The requests that fail according to the headline, but not in the run. `failures` is for pushes and queries.
    pub fn find_unmet_claim(&self, failures: [bool; 2]) -> Option<&'static str> {
        let claims = self.claimed_failures();
        match [0, 1].map(|kind| claims[kind] && !failures[kind]) {
            [true, true] => Some("requests"),
            [true, false] => Some("pushes"),
            [false, true] => Some("queries"),
            [false, false] => None,
        }
    }

    /// The headline and the body as one text.
    pub fn spans(&self) -> Vec<Span> {
        let has_wide_stop = self.headline.last().is_some_and(|span| span.text.ends_with(is_wide_stop));
        let space = (!self.body.is_empty() && !has_wide_stop).then(|| Span::plain(" "));
        self.headline.iter().chain(&space).chain(&self.body).cloned().collect()
    }
}

/// The whole text, without its marks.
impl fmt::Display for Caption {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.spans().iter().try_for_each(|span| formatter.write_str(&span.text))
    }
}

fn read_letters(text: &str) -> Vec<Letter> {
    let with_code = parse_spans(text).into_iter().flat_map(|span| {
        let (text, style) = match span {
            TextSpan::Words(text) => (text, SpanStyle::Plain),
            TextSpan::Code(text) => (text, SpanStyle::Code),
        };
        text.chars().map(move |letter| (letter, style))
    });
    let source: Vec<_> = with_code.collect();

    // As in Markdown, the marks must touch the words that they enclose, so “2 ** 32” stays as it is.
    let is_word = |letter: Option<&Letter>| letter.is_some_and(|(letter, _)| !letter.is_whitespace());
    let mut letters = Vec::new();
    let mut opening = None;
    let mut rest = &source[..];
    while let [first, others @ ..] = rest {
        let is_mark = rest.starts_with(&[('*', SpanStyle::Plain); 2]);
        match opening {
            Some(start) if is_mark && letters.len() > start + 2 && is_word(letters.last()) => {
                letters.drain(start..start + 2);
                for (_, style) in letters[start..].iter_mut().filter(|(_, style)| *style != SpanStyle::Code) {
                    *style = SpanStyle::Bold;
                }
                opening = None;
            }
            _ if is_mark && is_word(rest.get(2)) => {
                opening = Some(letters.len());
                letters.extend(&rest[..2]);
            }
            _ => {
                letters.push(*first);
                rest = others;
                continue;
            }
        }
        rest = &rest[2..];
    }
    letters
}

/// Chinese and Japanese have no space after these.
fn is_wide_stop(letter: char) -> bool {
    "。！？".contains(letter)
}

fn first_sentence_length(letters: &[Letter]) -> usize {
    let mut word = String::new();
    let mut ends_in_code = false;
    for (index, &(letter, style)) in letters.iter().enumerate() {
        if style != SpanStyle::Code && is_wide_stop(letter) {
            return index + 1;
        }
        if style == SpanStyle::Code || !letter.is_whitespace() {
            word.push(letter);
            ends_in_code = style == SpanStyle::Code || ends_in_code && is_enclosing(letter);
            continue;
        }
        let bare = word.trim_matches(is_enclosing).to_lowercase();
        // “1. Pods start” has a number, and not a sentence, at its start.
        let is_numbering = index == word.len() && bare.trim_end_matches('.').parse::<u8>().is_ok();
        if bare.ends_with(['.', '!', '?'])
            && !ends_in_code
            && !is_numbering
            && !ABBREVIATIONS.contains(&&*bare)
        {
            return index;
        }
        word.clear();
    }
    letters.len()
}

fn is_enclosing(letter: char) -> bool {
    "()\"'“”‘’".contains(letter)
}

fn to_spans(letters: &[Letter]) -> Vec<Span> {
    let runs = letters.chunk_by(|one, other| one.1 == other.1);
    runs.map(|run| Span { style: run[0].1, text: run.iter().map(|(letter, _)| letter).collect() }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mark(spans: &[Span]) -> String {
        let marked = spans.iter().map(|Span { style, text }| match style {
            SpanStyle::Plain => text.clone(),
            SpanStyle::Bold => format!("[bold {text}]"),
            SpanStyle::Code => format!("[code {text}]"),
        });
        marked.collect()
    }

    #[test]
    fn the_first_sentence_is_the_headline() {
        for (headline, body) in [
            ("One pod dies.", "loki-2 is gone. Nothing fails."),
            ("Loki 3.5 starts on 10.0.0.1, e.g. after a drain!", "It joins."),
            ("It says “I’m alive.”", "Then it stops."),
            ("1. All is well.", "Really."),
            ("Why?", "The disk is full"),
            ("No full stop", ""),
        ] {
            let text = format!("{headline} {body}");
            let caption = Caption::parse(&text);
            assert_eq!([mark(&caption.headline), mark(&caption.body)], [headline, body]);
            assert_eq!(caption.to_string(), text.trim());
        }
        assert_eq!(mark(&Caption::parse("磁盘已满。推送失败。").headline), "磁盘已满。");
    }

    #[test]
    fn only_bold_and_code_are_marks() {
        for (text, headline, body) in [
            ("A **pod** sets `a. **b**`. More", "A [bold pod] sets [code a. **b**].", "More"),
            ("**It fails. Badly** so", "[bold It fails.]", "[bold Badly] so"),
            ("**Set `x` now**", "[bold Set ][code x][bold  now]", ""),
            ("Run `cd .` first", "Run [code cd .] first", ""),
            ("2 ** 32, **** and **open, a ` too", "2 ** 32, **** and **open, a ` too", ""),
            ("<b>x</b> &amp; *y* [z](u)", "<b>x</b> &amp; *y* [z](u)", ""),
        ] {
            let caption = Caption::parse(text);
            assert_eq!([mark(&caption.headline), mark(&caption.body)], [headline, body]);
        }
    }
}
