//! JSON as Go's `encoding/json` writes it: `<`, `>`, `&`, U+2028 and U+2029 are escaped, and the output ends
//! with a newline.

use std::io;

use serde::Serialize;
use serde_json::ser::{CompactFormatter, Formatter, PrettyFormatter};

/// Encodes `value` on one line, or indented by four spaces if `is_pretty`.
pub(super) fn encode(value: &impl Serialize, is_pretty: bool) -> Result<String, serde_json::Error> {
    let mut out = Vec::new();
    if is_pretty {
        value.serialize(&mut go_serializer(&mut out, PrettyFormatter::with_indent(b"    ")))?;
    } else {
        value.serialize(&mut go_serializer(&mut out, CompactFormatter))?;
    }
    out.push(b'\n');
    String::from_utf8(out).map_err(serde::ser::Error::custom)
}

fn go_serializer<F: Formatter>(
    out: &mut Vec<u8>,
    inner: F,
) -> serde_json::Serializer<&mut Vec<u8>, GoFormatter<F>> {
    serde_json::Serializer::with_formatter(out, GoFormatter(inner))
}

/// Wraps a `serde_json` formatter and adds Go's escaping of strings.
struct GoFormatter<F>(F);

/// Delegates the layout methods to the inner formatter.
macro_rules! delegate {
    ($($method:ident($($argument:ident: $kind:ty),*);)*) => {
        $(fn $method<W: ?Sized + io::Write>(&mut self, writer: &mut W $(, $argument: $kind)*) -> io::Result<()> {
            self.0.$method(writer $(, $argument)*)
        })*
    };
}

impl<F: Formatter> Formatter for GoFormatter<F> {
    delegate! {
        begin_array();
        end_array();
        begin_array_value(first: bool);
        end_array_value();
        begin_object();
        end_object();
        begin_object_key(first: bool);
        end_object_key();
        begin_object_value();
        end_object_value();
    }

    fn write_string_fragment<W: ?Sized + io::Write>(
        &mut self,
        writer: &mut W,
        fragment: &str,
    ) -> io::Result<()> {
        let needs_escaping = |c: char| matches!(c, '<' | '>' | '&' | '\u{2028}' | '\u{2029}');
        let mut rest = fragment;
        while let Some(offset) = rest.find(needs_escaping) {
            let (plain, tail) = rest.split_at(offset);
            writer.write_all(plain.as_bytes())?;
            let mut chars = tail.chars();
            if let Some(c) = chars.next() {
                write!(writer, "\\u{:04x}", u32::from(c))?;
            }
            rest = chars.as_str();
        }
        writer.write_all(rest.as_bytes())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn html_characters_are_escaped_as_in_go() {
        let text = encode(&"a<b>&\u{2028}\u{2029}\"\\\n\u{1}é", false).unwrap();
        assert_eq!(text, "\"a\\u003cb\\u003e\\u0026\\u2028\\u2029\\\"\\\\\\n\\u0001é\"\n");
    }

    #[test]
    fn pretty_json_indents_by_four_spaces_and_keeps_empty_lists_inline() {
        let value = serde_json::json!({"a": [1, {}], "b": []});
        let text = encode(&value, true).unwrap();
        assert_eq!(text, "{\n    \"a\": [\n        1,\n        {}\n    ],\n    \"b\": []\n}\n");
        assert_eq!(encode(&value, false).unwrap(), "{\"a\":[1,{}],\"b\":[]}\n");
    }
}
