//! Models Prometheus promql/parser/lex.go, as far as label strings need it. Parsing stops at the first token
//! that cannot be part of a label string, so the lexer doesn't track nesting or lex durations in brackets.

use super::label_token::{Token, TokenKind};
use crate::base::go::strconv::{is_print, quote, quote_rune};

/// A lexing or parsing error, at a byte offset in the input.
#[derive(Debug)]
pub(super) struct LexError {
    pub(super) offset: usize,
    pub(super) message: String,
}

#[derive(Debug)]
pub(super) struct Lexer<'t> {
    input: &'t str,
    /// The byte offset at which the current token starts.
    token_start: usize,
    position: usize,
    inside_braces: bool,
}

impl<'t> Lexer<'t> {
    pub(super) fn new(input: &'t str) -> Self {
        Self { input, token_start: 0, position: 0, inside_braces: false }
    }

    /// The next token. At the end of the input, keeps returning [`TokenKind::End`].
    pub(super) fn next_token(&mut self) -> Result<Token<'t>, LexError> {
        loop {
            self.accept_while(is_space);
            if self.peek() != Some('#') {
                break;
            }
            self.accept_while(|c| c != '\n' && c != '\r');
        }
        self.token_start = self.position;
        let Some(c) = self.next_char() else {
            return if self.inside_braces {
                self.error("unexpected end of input inside braces")
            } else {
                self.token(TokenKind::End)
            };
        };
        match c {
            '"' | '\'' => self.lex_string(c),
            '`' => self.lex_raw_string(),
            ',' => self.token(TokenKind::Plain),
            _ if self.inside_braces => self.lex_inside_braces(c),
            _ => self.lex_outside_braces(c),
        }
    }

    fn lex_inside_braces(&mut self, c: char) -> Result<Token<'t>, LexError> {
        match c {
            _ if is_alpha(c) => {
                self.accept_while(is_alphanumeric);
                self.token(TokenKind::Identifier)
            }
            '=' if self.accept("~") => self.token(TokenKind::Operator),
            '=' => self.token(TokenKind::Plain),
            '!' => match self.next_char() {
                Some('~' | '=') => self.token(TokenKind::Operator),
                other => self.error(format!(
                    "unexpected character after '!' inside braces: {}",
                    quote_rune_or_eof(other)
                )),
            },
            '{' => self.error("unexpected left brace '{'"),
            '}' => {
                self.inside_braces = false;
                self.token(TokenKind::Plain)
            }
            _ => self.error(format!("unexpected character inside braces: {}", quote_rune(c))),
        }
    }

    fn lex_outside_braces(&mut self, c: char) -> Result<Token<'t>, LexError> {
        match c {
            '*' | '/' | '%' | '+' | '-' | '^' | '@' => self.token(TokenKind::Operator),
            '=' if self.accept("=") => self.token(TokenKind::Operator),
            '=' if self.peek() == Some('~') => self.error("unexpected character after '=': '~'"),
            '=' => self.token(TokenKind::Plain),
            '!' => match self.next_char() {
                Some('=') => self.token(TokenKind::Operator),
                other => self.error(format!("unexpected character after '!': {}", quote_rune_or_eof(other))),
            },
            '<' | '>' => {
                self.accept("=/");
                self.token(TokenKind::Operator)
            }
            _ if c.is_ascii_digit() || (c == '.' && self.peek().is_some_and(|c| c.is_ascii_digit())) => {
                self.position = self.token_start;
                self.lex_number_or_duration()
            }
            _ if is_alpha(c) || c == ':' => {
                self.accept_while(|c| is_alphanumeric(c) || c == ':');
                let kind = self.word_kind();
                self.token(kind)
            }
            '(' | '[' => self.token(TokenKind::Plain),
            ')' => {
                // As in Go, the error's position is after the parenthesis.
                self.token_start = self.position;
                self.error("unexpected right parenthesis ')'")
            }
            ']' => self.error("unexpected right bracket ']'"),
            '{' => {
                self.inside_braces = true;
                self.token(TokenKind::Plain)
            }
            _ => self.error(format!("unexpected character: {}", quote_rune(c))),
        }
    }

    /// The kind of the word just read, outside braces.
    fn word_kind(&self) -> TokenKind {
        match &*self.input[self.token_start..self.position].to_ascii_lowercase() {
            "and" | "or" | "unless" | "atan2" => TokenKind::Operator,
            "sum" | "avg" | "count" | "min" | "max" | "group" | "stddev" | "stdvar" | "topk" | "bottomk"
            | "count_values" | "quantile" | "limitk" | "limit_ratio" => TokenKind::Aggregator,
            "offset" | "smoothed" | "anchored" | "by" | "without" | "on" | "ignoring" | "group_left"
            | "group_right" | "bool" => TokenKind::Keyword,
            "fill" | "fill_left" | "fill_right" if self.is_followed_by_paren() => TokenKind::Keyword,
            "start" | "end" | "step" | "range" | "max_of" | "min_of" => TokenKind::Plain,
            "inf" | "nan" => TokenKind::Number,
            word if word.contains(':') => TokenKind::MetricIdentifier,
            _ => TokenKind::Identifier,
        }
    }

    fn is_followed_by_paren(&self) -> bool {
        self.input[self.position..].trim_start_matches(is_space).starts_with('(')
    }

    fn lex_string(&mut self, quote: char) -> Result<Token<'t>, LexError> {
        loop {
            match self.next_char() {
                Some('\\') => self.lex_escape(quote)?,
                Some(char::REPLACEMENT_CHARACTER) => return self.error("invalid UTF-8 rune"),
                None | Some('\n') => return self.error("unterminated quoted string"),
                Some(c) if c == quote => return self.token(TokenKind::String),
                Some(_) => {}
            }
        }
    }

    fn lex_raw_string(&mut self) -> Result<Token<'t>, LexError> {
        loop {
            match self.next_char() {
                Some(char::REPLACEMENT_CHARACTER) => return self.error("invalid UTF-8 rune"),
                None => return self.error("unterminated raw string"),
                Some('`') => return self.token(TokenKind::String),
                Some(_) => {}
            }
        }
    }

    /// Checks the escape sequence after a backslash.
    fn lex_escape(&mut self, quote: char) -> Result<(), LexError> {
        const MAX_RUNE: u32 = char::MAX as u32;

        let Some(c) = self.next_char() else { return self.error("escape sequence not terminated") };
        let (digit_count, base, max_value) = match c {
            'a' | 'b' | 'f' | 'n' | 'r' | 't' | 'v' | '\\' => return Ok(()),
            _ if c == quote => return Ok(()),
            '0'..='7' => {
                self.position -= 1;
                (3, 8, 255)
            }
            'x' => (2, 16, 255),
            'u' => (4, 16, MAX_RUNE),
            'U' => (8, 16, MAX_RUNE),
            _ => return self.error(format!("unknown escape sequence {}", describe_rune(c))),
        };
        let mut value: u32 = 0;
        for _ in 0..digit_count {
            let Some(c) = self.next_char() else { return self.error("escape sequence not terminated") };
            let Some(digit) = c.to_digit(base) else {
                return self.error(format!("illegal character {} in escape sequence", describe_rune(c)));
            };
            value = value.wrapping_mul(base) + digit;
        }
        if value > max_value || (0xd800..0xe000).contains(&value) {
            return self.error("escape sequence is an invalid Unicode code point");
        }
        Ok(())
    }

    fn lex_number_or_duration(&mut self) -> Result<Token<'t>, LexError> {
        if self.scan_number() {
            return self.token(TokenKind::Number);
        }
        if self.scan_rest_of_duration() {
            return self.token(TokenKind::Duration);
        }
        let quoted_text = quote(&self.input[self.token_start..self.position]);
        self.error(format!("bad number or duration syntax: {quoted_text}"))
    }

    /// Consumes a number. Returns false if it is malformed or a letter follows it. The position then stays
    /// where scanning stopped, because the error message quotes the consumed text.
    fn scan_number(&mut self) -> bool {
        let start = self.position;
        let is_hex = self.accept("0") && self.accept("xX");
        if is_hex {
            self.accept("_");
        }
        let is_digit = |c: char| if is_hex { c.is_ascii_hexdigit() } else { c.is_ascii_digit() };
        self.accept(".");
        if self.peek().is_some_and(is_digit) {
            self.next_char();
        }
        let (mut seen_dot, mut seen_exponent) = (false, false);
        while let Some(c) = self.peek().filter(|&c| is_digit(c) || matches!(c, '.' | '_' | 'e' | 'E')) {
            let is_exponent = matches!(c, 'e' | 'E');
            if (c == '.' && seen_dot) || (is_exponent && seen_exponent) {
                self.next_char();
                return false;
            }
            if c == '.' {
                self.next_char();
                seen_dot = true;
                if self.accept("_.") || is_hex {
                    return false;
                }
            } else if is_exponent || c == '_' {
                self.next_char();
                if is_exponent {
                    seen_exponent = true;
                    self.accept("+-");
                }
                if self.accept("._eE") || self.peek().is_none() {
                    return false;
                }
            } else {
                self.accept_while(is_digit);
            }
        }
        self.position > start && !self.peek().is_some_and(is_alphanumeric)
    }

    /// Consumes the rest of a duration, starting at the unit after the digits that [`Self::scan_number`]
    /// consumed. Returns whether the text is a valid duration.
    fn scan_rest_of_duration(&mut self) -> bool {
        if !self.accept("smhdwy") {
            return false;
        }
        self.accept("s");
        while self.peek().is_some_and(|c| c.is_ascii_digit()) {
            self.accept_while(|c| c.is_ascii_digit());
            if !self.accept("smhdw") {
                return false;
            }
            self.accept("s");
        }
        if self.peek().is_some_and(is_alphanumeric) {
            // Consume this character as well, because the error message includes it.
            self.next_char();
            return false;
        }
        true
    }

    fn peek(&self) -> Option<char> {
        self.input[self.position..].chars().next()
    }

    fn next_char(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.position += c.len_utf8();
        Some(c)
    }

    /// Consumes the next character if it is one of `any_of`, and returns whether it did.
    fn accept(&mut self, any_of: &str) -> bool {
        let accepted = self.peek().is_some_and(|c| any_of.contains(c));
        if accepted {
            self.next_char();
        }
        accepted
    }

    fn accept_while(&mut self, predicate: impl Fn(char) -> bool) {
        while self.peek().is_some_and(&predicate) {
            self.next_char();
        }
    }

    fn token(&self, kind: TokenKind) -> Result<Token<'t>, LexError> {
        Ok(Token { kind, offset: self.token_start, text: &self.input[self.token_start..self.position] })
    }

    fn error<T>(&self, message: impl Into<String>) -> Result<T, LexError> {
        Err(LexError { offset: self.token_start, message: message.into() })
    }
}

/// Quotes a character like Go's `%q`. `None` is the end of the input, which Go shows as the replacement
/// character.
fn quote_rune_or_eof(c: Option<char>) -> String {
    quote_rune(c.unwrap_or(char::REPLACEMENT_CHARACTER))
}

/// Go's `%#U`: the code point, and the character if it is printable.
fn describe_rune(c: char) -> String {
    if is_print(c) { format!("U+{:04X} '{c}'", c as u32) } else { format!("U+{:04X}", c as u32) }
}

fn is_space(c: char) -> bool {
    matches!(c, ' ' | '\t' | '\n' | '\r')
}

fn is_alpha(c: char) -> bool {
    c == '_' || c.is_ascii_alphabetic()
}

fn is_alphanumeric(c: char) -> bool {
    is_alpha(c) || c.is_ascii_digit()
}
