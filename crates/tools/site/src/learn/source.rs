//! Parses the source of a lesson: Markdown with front matter of `key: value` lines, steps that begin with `##`, and fenced blocks such as ```` ```figure ````, whose lines are for the simulator.

use std::collections::BTreeMap;

use serde::Deserialize;

/// A fenced block that the generator interprets. All other blocks are shown as code.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum BlockKind {
    Figure,
    Explainer,
    Predict,
    Entries,
    Losses,
    Fate,
    Example,
    /// The picture of a cluster that is set up well.
    Cluster,
    /// The alert rules, and the table of when they fire.
    Alerts,
    Outages,
    /// The steps of the runbook that its line names.
    Runbook,
    /// The field for a query's `metrics.go` line.
    #[serde(rename = "query-line")]
    QueryLine,
    /// The head of an error page.
    Error,
}

/// A parsed Markdown file from `content/`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct LessonSource {
    /// The `key: value` lines between the first two `---` lines.
    pub(super) front_matter: BTreeMap<String, String>,
    /// The text before the first step.
    pub(super) intro: Vec<ContentPart>,
    /// The steps, which begin with `##`.
    pub(super) steps: Vec<LessonStep>,
}

/// A `##` heading and the content below it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LessonStep {
    pub(super) heading: String,
    pub(super) parts: Vec<ContentPart>,
}

/// A piece of Markdown text, or a block for the simulator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ContentPart {
    Text(String),
    /// A fenced block whose lines are for the simulator.
    Block {
        kind: BlockKind,
        lines: Vec<String>,
    },
}

/// The Markdown texts in `parts`, without the simulator blocks.
pub(super) fn texts(parts: &[ContentPart]) -> impl Iterator<Item = &str> {
    parts.iter().filter_map(|part| match part {
        ContentPart::Text(text) => Some(text.as_str()),
        ContentPart::Block { .. } => None,
    })
}

/// Splits `key: value`.
pub(super) fn split_key_value(line: &str) -> Result<(&str, &str), String> {
    let (key, value) = line.split_once(':').ok_or_else(|| format!("`{line}` is not a `key: value` line"))?;
    Ok((key.trim(), value.trim()))
}

impl LessonStep {
    /// The lines of the step's first block of a kind.
    pub(super) fn block(&self, wanted: BlockKind) -> Option<&[String]> {
        self.parts.iter().find_map(|part| match part {
            ContentPart::Block { kind, lines } if *kind == wanted => Some(lines.as_slice()),
            _ => None,
        })
    }
}

impl LessonSource {
    /// Parses a Markdown file. Error messages include the line number.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let mut source = Self::default();
        let mut lines = (1..).zip(text.lines()).peekable();
        if lines.next_if(|(_, line)| *line == "---").is_some() {
            loop {
                let (line_number, line) =
                    lines.next().ok_or("the head has no end: a second line with ---")?;
                if line == "---" {
                    break;
                }
                let (key, value) =
                    split_key_value(line).map_err(|error| format!("line {line_number}: {error}"))?;
                source.front_matter.insert(key.to_owned(), value.to_owned());
            }
        }
        let mut in_code_block = false;
        while let Some((line_number, line)) = lines.next() {
            let fence = line.strip_prefix("```");
            let kind = fence.and_then(|info| serde_json::from_value::<BlockKind>(info.into()).ok());
            if let Some(kind) = kind.filter(|_| !in_code_block) {
                let mut block = Vec::new();
                loop {
                    let (_, line) =
                        lines.next().ok_or_else(|| format!("line {line_number}: the block has no end"))?;
                    if line == "```" {
                        break;
                    }
                    block.push(line.to_owned());
                }
                source.current_parts().push(ContentPart::Block { kind, lines: block });
                continue;
            }
            in_code_block ^= fence.is_some();
            if let Some(heading) = line.strip_prefix("## ").filter(|_| !in_code_block) {
                source.steps.push(LessonStep { heading: heading.to_owned(), parts: Vec::new() });
                continue;
            }
            let parts = source.current_parts();
            if !matches!(parts.last(), Some(ContentPart::Text(_))) {
                parts.push(ContentPart::Text(String::new()));
            }
            if let Some(ContentPart::Text(text)) = parts.last_mut() {
                text.push_str(line);
                text.push('\n');
            }
        }
        Ok(source)
    }

    fn current_parts(&mut self) -> &mut Vec<ContentPart> {
        match self.steps.last_mut() {
            Some(step) => &mut step.parts,
            None => &mut self.intro,
        }
    }

    /// The value of a required front matter field.
    pub(super) fn required_field(&self, key: &str) -> Result<&str, String> {
        self.front_matter
            .get(key)
            .map(String::as_str)
            .ok_or_else(|| format!("the head has no line `{key}: …`"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_front_matter_intro_and_steps_with_blocks() {
        let text = "---\ntitle: A: b\n---\nLead.\n\n## One\nText\n```figure\nscenario: x\n```\n```sh\n## no heading\n```\n## Two\n";
        let source = LessonSource::parse(text).unwrap();
        assert_eq!(source.required_field("title"), Ok("A: b"));
        assert!(source.required_field("minutes").unwrap_err().contains("minutes"));
        assert_eq!(source.steps.len(), 2);
        let block = ContentPart::Block { kind: BlockKind::Figure, lines: vec!["scenario: x".into()] };
        assert_eq!(source.steps[0].parts[1], block);
        assert_eq!(source.steps[0].parts[2], ContentPart::Text("```sh\n## no heading\n```\n".into()));
    }

    #[test]
    fn unterminated_and_malformed_input_is_reported() {
        assert!(LessonSource::parse("---\ntitle: x\n").unwrap_err().contains("no end"));
        assert!(LessonSource::parse("a\n```figure\nb\n").unwrap_err().starts_with("line 2"));
        assert!(LessonSource::parse("---\nnonsense\n---\n").unwrap_err().contains("line 2"));
    }
}
