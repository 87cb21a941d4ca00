//! Reads the steps of a change from their Markdown, as a reader would.

#[derive(Debug, Default)]
pub struct PrintedStep {
    pub title: String,
    pub blocks: Vec<Block>,
    /// The command that shows whether it has worked.
    pub check: Option<String>,
    /// Such as `25 minutes` or `until 2027-01-02, 00:00 UTC`.
    pub wait: Option<String>,
}

#[derive(Debug)]
pub struct Block {
    /// The line before it.
    pub place: String,
    pub is_yaml: bool,
    pub text: String,
}

pub fn parse(markdown: &str) -> Vec<PrintedStep> {
    markdown.split("\n### ").skip(1).map(parse_step).collect()
}

fn parse_step(section: &str) -> PrintedStep {
    let title = section.lines().next().and_then(|line| line.split_once(". ")).map_or("", |(_, title)| title);
    let wait =
        section.lines().find_map(|line| Some(line.strip_prefix("**Wait ")?.split_once(".**")?.0.to_owned()));
    let mut step = PrintedStep { title: title.to_owned(), wait, ..PrintedStep::default() };

    let parts: Vec<_> = section.split("```").collect();
    for pair in parts.chunks_exact(2) {
        let place = pair[0].trim_end().lines().last().unwrap_or_default().to_owned();
        let (language, text) = pair[1].split_once('\n').unwrap_or_default();
        if place.contains("It worked if") {
            step.check = Some(text.to_owned());
        } else {
            step.blocks.push(Block { place, is_yaml: language == "yaml", text: text.to_owned() });
        }
    }
    step
}
