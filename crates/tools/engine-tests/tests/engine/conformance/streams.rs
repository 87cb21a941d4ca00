//! Checks label parsing, label hashes and stream tokens against Go's test vectors.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ringside_engine::loki::{Labels, token_for};
use serde::Deserialize;

use super::support::{Cases, VectorChecker};

#[derive(Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
enum StreamCase {
    Token {
        #[serde(flatten)]
        tenant: Tenant,
        #[serde(default)]
        labels: String,
        labels_b64: Option<String>,
        token: u32,
    },
    Map {
        #[serde(flatten)]
        tenant: Tenant,
        #[serde(default)]
        map: BTreeMap<String, String>,
        #[serde(flatten)]
        result: StreamHashes,
    },
    Parse {
        #[serde(flatten)]
        tenant: Tenant,
        #[serde(default)]
        raw: String,
        #[serde(flatten)]
        result: Option<StreamHashes>,
        error: Option<String>,
    },
}

#[derive(Deserialize)]
struct Tenant {
    #[serde(default)]
    tenant: String,
    tenant_b64: Option<String>,
}

#[derive(Deserialize, PartialEq, Debug, Clone)]
struct StreamHashes {
    string: String,
    stable_hash: String,
    hash: String,
    token: u32,
}

impl Tenant {
    fn bytes(&self) -> Vec<u8> {
        input_bytes(&self.tenant, self.tenant_b64.as_deref())
    }
}

/// Returns the bytes of `text`, or decodes `base64` for input that isn't valid UTF-8.
fn input_bytes(text: &str, base64: Option<&str>) -> Vec<u8> {
    base64.map_or_else(|| text.as_bytes().to_vec(), |base64| BASE64_STANDARD.decode(base64).unwrap())
}

fn stream_hashes(tenant: &Tenant, labels: &Labels) -> StreamHashes {
    let string = labels.to_string();
    let token = token_for(tenant.bytes(), &string);
    StreamHashes {
        stable_hash: labels.stable_hash().to_string(),
        hash: labels.hash().to_string(),
        token,
        string,
    }
}

#[test]
fn stream_tokens_match_go() {
    let (mut file, vectors) = VectorChecker::read::<Cases<StreamCase>>("token_for");
    for case in &vectors.cases {
        match case {
            StreamCase::Token { tenant, labels, labels_b64, token } => {
                let actual = token_for(tenant.bytes(), input_bytes(labels, labels_b64.as_deref()));
                file.check(|| format!("token of {labels}"), &actual, token);
            }
            StreamCase::Map { tenant, map, result } => {
                let labels =
                    Labels::from_pairs(map.iter().map(|(name, value)| (name.as_str(), value.as_str())));
                file.check(|| format!("map {map:?}"), &stream_hashes(tenant, &labels), result);
            }
            StreamCase::Parse { tenant, raw, result, error } => {
                let actual = Labels::parse(raw)
                    .map(|labels| stream_hashes(tenant, &labels))
                    .map_err(|error| error.to_string());
                let expected = match (result, error) {
                    (_, Some(error)) => Err(error.clone()),
                    (Some(result), None) => Ok(result.clone()),
                    (None, None) => panic!("{raw}: neither a result nor an error"),
                };
                file.check(|| format!("parse {raw:?}"), &actual, &expected);
            }
        }
    }
    file.finish();
}
