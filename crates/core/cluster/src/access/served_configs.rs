//! What `check` and `serve` pass on of the processes' `/config`, which isn't relayed.

use crate::endpoints::response::NO_RESPONSE_PREFIX;

pub const CONFIGS_PATH: &str = "/relay/configs";

const REQUEST: &str = "### request\nGET /config HTTP/1.1\nHost: ";

/// The name and the text of each file, as `check` reads them: each kind of configuration, masked, each
/// [`IngesterId`] and each [`UnreadConfig`].
pub type ServedConfigs = Vec<(String, String)>;

/// A `/config` that timed out, failed or couldn't be parsed.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct UnreadConfig {
    pub process: String,
    pub reason: String,
}

impl UnreadConfig {
    /// As a file, so that an archive and the web UI get the same verdict as `check`.
    pub fn to_file(&self) -> (String, String) {
        let Self { process, reason } = self;
        (format!("{process}/config.http"), format!("{REQUEST}{process}\n{NO_RESPONSE_PREFIX}{reason}\n"))
    }

    pub fn parse(text: &str) -> Option<Self> {
        let (process, rest) = text.strip_prefix(REQUEST)?.split_once('\n')?;
        let reason = rest.strip_prefix(NO_RESPONSE_PREFIX)?.lines().next()?;
        Some(Self { process: process.to_owned(), reason: reason.to_owned() })
    }
}

/// The name under which a process joins the ring. Unlike the rest of its configuration, that differs for each.
pub struct IngesterId {
    pub process: String,
    pub id: String,
}

impl IngesterId {
    const RESPONSE: &str = "### response\nHTTP/1.1 200 OK\n\ningester.lifecycler.id: ";

    pub fn to_file(&self) -> (String, String) {
        let Self { process, id } = self;
        (format!("{process}/id.http"), format!("{REQUEST}{process}\n{}{id}\n", Self::RESPONSE))
    }

    pub fn parse(text: &str) -> Option<Self> {
        let (process, rest) = text.strip_prefix(REQUEST)?.split_once('\n')?;
        let id = rest.strip_prefix(Self::RESPONSE)?.lines().next()?;
        Some(Self { process: process.to_owned(), id: id.to_owned() })
    }
}

pub fn unread_configs(files: &[(String, String)]) -> impl Iterator<Item = UnreadConfig> {
    files.iter().filter_map(|(_, text)| UnreadConfig::parse(text))
}

/// Adds the earlier configurations that `latest` couldn't renew. A failed request must not make a finding disappear.
pub fn keep_last_good(earlier: &ServedConfigs, mut latest: ServedConfigs) -> ServedConfigs {
    let missing: Vec<_> = unread_configs(&latest).map(|unread| format!("{}/", unread.process)).collect();
    let has_no_config = missing.len() == latest.len();

    let good = earlier.iter().filter(|(_, text)| UnreadConfig::parse(text).is_none());
    latest.extend(
        good.filter(|(name, _)| has_no_config || missing.iter().any(|folder| name.starts_with(folder)))
            .cloned(),
    );
    latest
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(process: &str, text: &str) -> (String, String) {
        (format!("{process}/config"), text.to_owned())
    }

    fn unread(process: &str) -> (String, String) {
        UnreadConfig { process: process.to_owned(), reason: "timed out after 5s".to_owned() }.to_file()
    }

    #[test]
    fn a_configuration_is_kept_for_as_long_as_its_process_fails_to_send_it() {
        let first = vec![read("a", "old"), read("b", "old")];
        let failed = vec![read("a", "new"), unread("b")];

        let second = keep_last_good(&first, failed.clone());
        assert_eq!(second, [read("a", "new"), unread("b"), read("b", "old")]);
        assert_eq!(keep_last_good(&second, failed), second);
        assert_eq!(keep_last_good(&second, vec![read("a", "new")]), [read("a", "new")]);
    }

    #[test]
    fn a_response_without_any_configuration_replaces_none() {
        let earlier = vec![read("a", "old"), unread("b")];

        assert_eq!(keep_last_good(&earlier, Vec::new()), [read("a", "old")]);
        assert_eq!(keep_last_good(&earlier, vec![unread("c")]), [unread("c"), read("a", "old")]);
    }
}
