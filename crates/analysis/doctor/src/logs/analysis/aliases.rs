//! Follows the names of Fluent Bit's outputs. Its engine reports a dropped chunk under the output's alias, and only
//! the output's own lines say that this is Loki.

use super::MAX_NAME_BYTES;
use super::process::extend_unique;
use crate::logs::parse::fields::LogFields;
use crate::logs::parse::plain::PlainFormat;

#[derive(Debug, Default)]
pub(super) struct OutputAliases(Vec<String>);

impl OutputAliases {
    /// If the line names an alias of an output to Loki, returns it with the wording that the catalogue knows.
    pub(super) fn resolve<'l>(&mut self, fields: &LogFields<'l>) -> Option<LogFields<'l>> {
        if fields.plain_format != Some(PlainFormat::FluentBit) {
            return None;
        }
        if let Some((alias, _)) = fields.msg.strip_prefix("[output:loki:").and_then(|it| it.split_once(']')) {
            extend_unique(&mut self.0, (alias.len() <= MAX_NAME_BYTES).then(|| alias.to_owned()));
            return None;
        }

        let (start, rest) = fields.msg.split_once("> output=")?;
        let name = rest.split(" (").next()?;
        let is_alias = !name.starts_with("loki") && self.0.iter().any(|alias| alias == name);
        is_alias.then(|| LogFields {
            msg: format!("{start}> output=loki {rest}").into(),
            pairs: fields.pairs.clone(),
            ..*fields
        })
    }
}
