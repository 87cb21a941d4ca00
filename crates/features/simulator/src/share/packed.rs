//! Packs text for a link: deflates it, appends a checksum, and encodes it as Base64. Older links have no
//! checksum.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF as NON_WRAPPING_OUTPUT;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};
use xxhash_rust::xxh64::xxh64;

use super::{LinkError, check_length};

pub(super) const MAX_UNPACKED_BYTES: usize = 2_000_000;

pub fn pack(text: &str) -> String {
    let mut packed = compress_to_vec(text.as_bytes(), 9);
    packed.extend(checksum(text.as_bytes()));
    BASE64_URL_SAFE_NO_PAD.encode(packed)
}

fn checksum(text: &[u8]) -> [u8; 4] {
    (xxh64(text, 0) as u32).to_be_bytes()
}

#[derive(Debug, PartialEq, Eq)]
pub struct UnpackedText {
    pub text: String,
    /// Whether the text was verified against a checksum. Older links have none.
    pub(super) is_verified: bool,
}

/// Unpacks a text, and fails if it is longer than `MAX_UNPACKED_BYTES`.
pub fn unpack(packed: &str) -> Result<UnpackedText, LinkError> {
    let damaged = |reason: String| LinkError::Packed { reason };
    let deflated = BASE64_URL_SAFE_NO_PAD.decode(packed).map_err(|error| damaged(error.to_string()))?;
    let (mut decoder, mut bytes, mut remaining_input) =
        (Box::<DecompressorOxide>::default(), Vec::new(), &deflated[..]);
    loop {
        let decoded_len = bytes.len();
        bytes.resize((2 * decoded_len).clamp(4 << 10, MAX_UNPACKED_BYTES + 1), 0);
        let (status, bytes_read, bytes_written) =
            decompress(&mut decoder, remaining_input, &mut bytes, decoded_len, NON_WRAPPING_OUTPUT);
        bytes.truncate(decoded_len + bytes_written);
        remaining_input = remaining_input.get(bytes_read..).unwrap_or_default();
        check_length("the link's scenario", bytes.len(), MAX_UNPACKED_BYTES)?;
        match status {
            TINFLStatus::HasMoreOutput => {}
            TINFLStatus::Done => break,
            TINFLStatus::FailedCannotMakeProgress => return Err(damaged("its end is missing".to_owned())),
            _ => return Err(damaged("it can't be unpacked".to_owned())),
        }
    }
    if !remaining_input.is_empty() && remaining_input != checksum(&bytes) {
        return Err(damaged("its checksum is wrong".to_owned()));
    }
    let text = String::from_utf8(bytes).map_err(|error| damaged(error.to_string()))?;
    Ok(UnpackedText { text, is_verified: !remaining_input.is_empty() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packed_text_round_trips() {
        for text in ["", "{}", "µs", &"gossip ".repeat(10_000)] {
            let packed = pack(text);
            assert!(packed.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte)));
            assert_eq!(unpack(&packed).unwrap(), UnpackedText { text: text.to_owned(), is_verified: true });
        }
        assert!(pack(&"gossip ".repeat(10_000)).len() < 300);
    }

    #[test]
    fn a_decompression_bomb_is_rejected() {
        let bomb = pack(&" ".repeat(MAX_UNPACKED_BYTES + 1));
        assert!(bomb.len() < 4_000);
        let error = unpack(&bomb).unwrap_err();
        assert!(matches!(error, LinkError::TooLong { most: MAX_UNPACKED_BYTES, .. }), "{error}");
        assert_eq!(unpack(&pack(&" ".repeat(MAX_UNPACKED_BYTES))).unwrap().text.len(), MAX_UNPACKED_BYTES);
    }

    #[test]
    fn changing_any_character_is_detected() {
        let text = ringside_engine::sim::experiment::catalog::find("second-ghost").unwrap().to_json();
        let packed = pack(&text);
        for offset in 0..packed.len() {
            let replacement = if packed.as_bytes()[offset] == b'x' { "y" } else { "x" };
            let mut changed = packed.clone();
            changed.replace_range(offset..=offset, replacement);
            // The last character has unused bits, so changing it may leave the text intact.
            let result = unpack(&changed);
            assert!(
                result.is_err() || result.is_ok_and(|unpacked| unpacked.text == text && unpacked.is_verified),
                "{offset}"
            );
        }
    }

    #[test]
    fn truncated_or_corrupted_input_is_reported() {
        let packed = pack(&ringside_engine::sim::experiment::catalog::find("final-sleep").unwrap().to_json());
        for damaged in [&packed[..packed.len() / 2], "!", "A", "____", ""] {
            let error = unpack(damaged).unwrap_err().to_string();
            assert!(error.starts_with("the link's scenario is damaged ("), "{damaged}: {error}");
            assert!(error.ends_with("copy the whole link again"), "{error}");
        }
    }
}
