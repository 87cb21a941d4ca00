//! Decodes a file's bytes to plain UTF-8, undoing changes made by Windows shells and chat apps.

use std::borrow::Cow;

use memchr::memmem;

/// The encoding of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Encoding {
    Utf8,
    Utf16 { big_endian: bool },
}

/// How many bytes are sampled to guess the encoding if there is no byte order mark. PowerShell leaves the
/// mark out when it appends to a file.
const SAMPLE_LEN: usize = 256;

impl Encoding {
    /// Detects the encoding from the first bytes of a file. Also returns the length of the byte order mark.
    pub fn detect(prefix: &[u8]) -> (Self, usize) {
        match prefix {
            [0xef, 0xbb, 0xbf, ..] => (Self::Utf8, 3),
            [0xff, 0xfe, ..] => (Self::Utf16 { big_endian: false }, 2),
            [0xfe, 0xff, ..] => (Self::Utf16 { big_endian: true }, 2),
            _ => (Self::detect_without_bom(prefix), 0),
        }
    }

    /// Guesses the encoding from the position of zero bytes. Logs and `/ring` responses are mostly ASCII, so
    /// in UTF-16 every other byte is 0.
    fn detect_without_bom(prefix: &[u8]) -> Self {
        let pairs = prefix[..prefix.len().min(SAMPLE_LEN)].chunks_exact(2);
        let min_matches = (pairs.len() * 3).div_ceil(4).max(2);
        let is_ascii_text = |byte: u8| matches!(byte, b'\t' | b'\n' | b'\r' | b' '..=b'~');
        let (mut little_endian_matches, mut big_endian_matches) = (0, 0);
        for pair in pairs {
            little_endian_matches += usize::from(is_ascii_text(pair[0]) && pair[1] == 0);
            big_endian_matches += usize::from(pair[0] == 0 && is_ascii_text(pair[1]));
        }
        if little_endian_matches >= min_matches {
            Self::Utf16 { big_endian: false }
        } else if big_endian_matches >= min_matches {
            Self::Utf16 { big_endian: true }
        } else {
            Self::Utf8
        }
    }
}

/// Converts UTF-16 that arrives in chunks to UTF-8.
#[derive(Debug)]
pub struct Utf16Decoder {
    big_endian: bool,
    pending_byte: Option<u8>,
    high_surrogate: Option<u16>,
}

impl Utf16Decoder {
    pub const fn new(big_endian: bool) -> Self {
        Self { big_endian, pending_byte: None, high_surrogate: None }
    }

    /// Decodes the next chunk and passes the UTF-8 to `sink`. An incomplete character is kept for the next
    /// call.
    pub fn feed(&mut self, bytes: &[u8], sink: &mut impl FnMut(&[u8])) {
        let mut text = String::with_capacity(bytes.len());
        for &byte in bytes {
            let Some(first_byte) = self.pending_byte.take() else {
                self.pending_byte = Some(byte);
                continue;
            };
            let unit = if self.big_endian {
                u16::from_be_bytes([first_byte, byte])
            } else {
                u16::from_le_bytes([first_byte, byte])
            };
            let units = [self.high_surrogate.take(), Some(unit)];
            if units[0].is_none() && (0xd800..0xdc00).contains(&unit) {
                self.high_surrogate = Some(unit);
                continue;
            }
            text.extend(
                char::decode_utf16(units.into_iter().flatten())
                    .map(|c| c.unwrap_or(char::REPLACEMENT_CHARACTER)),
            );
        }
        sink(text.as_bytes());
    }
}

/// Decodes a whole file to UTF-8, and restores the plain spaces and quotes that chat apps and word processors
/// replace. Binary data is returned unchanged.
pub fn to_plain_utf8(bytes: &[u8]) -> Cow<'_, [u8]> {
    let (encoding, bom_len) = Encoding::detect(bytes);
    let bytes = match encoding {
        Encoding::Utf8 => Cow::Borrowed(&bytes[bom_len..]),
        Encoding::Utf16 { big_endian } => {
            let mut text = Vec::with_capacity(bytes.len() / 2);
            Utf16Decoder::new(big_endian).feed(&bytes[bom_len..], &mut |chunk| text.extend_from_slice(chunk));
            Cow::Owned(text)
        }
    };
    let normalized = std::str::from_utf8(&bytes).ok().and_then(normalize_typography);
    normalized.map_or(bytes, |text| Cow::Owned(text.into_bytes()))
}

const CURLY_QUOTES: [char; 2] = ['“', '”'];
const NO_BREAK_SPACE: char = '\u{a0}';
/// The byte order mark, which appears mid-text where two files were concatenated, and the zero-width space
/// that chat apps insert into long words.
const INVISIBLE_CHARS: [char; 2] = ['\u{feff}', '\u{200b}'];

/// Restores the spaces and JSON quotes that chat apps and word processors have replaced; `None` if there is
/// nothing to restore. Quotes in log lines and YAML are left alone, because they may be part of a message.
fn normalize_typography(text: &str) -> Option<String> {
    let contains = |c: char| memmem::find(text.as_bytes(), c.encode_utf8(&mut [0; 4]).as_bytes()).is_some();
    let has_curly_json_quotes = CURLY_QUOTES.into_iter().any(contains)
        && has_key_quoted_with(text, &CURLY_QUOTES)
        && !has_key_quoted_with(text, &['"']);
    // Some editors end lines with a carriage return alone.
    let has_cr_line_endings = contains('\r') && !contains('\n');
    if !has_curly_json_quotes
        && !has_cr_line_endings
        && !contains(NO_BREAK_SPACE)
        && !INVISIBLE_CHARS.into_iter().any(contains)
    {
        return None;
    }
    let normalized = text.chars().filter(|c| !INVISIBLE_CHARS.contains(c)).map(|c| match c {
        NO_BREAK_SPACE => ' ',
        '\r' if has_cr_line_endings => '\n',
        c if has_curly_json_quotes && CURLY_QUOTES.contains(&c) => '"',
        c => c,
    });
    Some(normalized.collect())
}

/// Whether the first key of any JSON object in `text` starts with one of `quotes`.
fn has_key_quoted_with(text: &str, quotes: &[char]) -> bool {
    text.match_indices('{').any(|(offset, _)| text[offset + 1..].trim_start().starts_with(quotes))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn to_utf16(text: &str, big_endian: bool) -> Vec<u8> {
        let to_bytes = |unit: u16| if big_endian { unit.to_be_bytes() } else { unit.to_le_bytes() };
        text.encode_utf16().flat_map(to_bytes).collect()
    }

    #[test]
    fn decodes_every_encoding_with_and_without_bom() {
        let json = "{\"id\": \"löki 😀\"}\r\n";
        for big_endian in [false, true] {
            assert_eq!(*to_plain_utf8(&to_utf16(json, big_endian)), *json.as_bytes(), "{big_endian}");
            assert_eq!(*to_plain_utf8(&to_utf16(&format!("\u{feff}{json}"), big_endian)), *json.as_bytes());
        }
        assert_eq!(*to_plain_utf8(format!("\u{feff}{json}").as_bytes()), *json.as_bytes());
        assert!(matches!(to_plain_utf8(json.as_bytes()), Cow::Borrowed(_)));
    }

    #[test]
    fn binary_data_is_unchanged() {
        for bytes in
            [&b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"[..], &[0; 600], b"a", b"", b"a\0", &[0x1f, 0x8b, 8, 0]]
        {
            assert_eq!(*to_plain_utf8(bytes), *bytes);
        }
    }

    #[test]
    fn restores_spaces_and_json_quotes_replaced_by_chat_apps() {
        let normalize =
            |input: &str| String::from_utf8(to_plain_utf8(input.as_bytes()).into_owned()).unwrap();
        assert_eq!(normalize("{ “a”:\u{a0}“b”}"), "{ \"a\": \"b\"}");
        assert_eq!(normalize("level=info\rlevel=warn\r"), "level=info\nlevel=warn\n");
        for unchanged in ["a\r\nb\r\n", "{\"a\": \"x {“b”}\"}", "msg=“x “y” z”"] {
            assert_eq!(normalize(unchanged), unchanged);
        }
    }
}
