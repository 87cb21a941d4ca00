use super::*;
use crate::block::FigureBlock;

const SHOWN: &str = "```ringside\ningesters: 4\n```\n";
const OTHER: &str = "```ringside\ningesters: 9\n```\n";

fn prefixed(prefix: &str, text: &str) -> String {
    text.lines().map(|line| [prefix, line, "\n"].concat()).collect()
}

/// The number of ingesters of each block, and whether it is numbered last.
fn find(text: &str) -> Vec<(String, bool)> {
    let describe = |found: &FoundBlock| {
        let block = FigureBlock::parse(&found.text).unwrap_or_else(|error| panic!("{text}: {error}"));
        let index = found.text.lines().position(|line| line.contains("ingesters")).unwrap();
        assert!(text.lines().nth(found.offset + index).unwrap().contains("ingesters"), "{text}");
        (block.get("ingesters").unwrap(), found.is_numbered_last)
    };
    Page::read(text).blocks.iter().map(describe).collect()
}

#[test]
fn a_block_that_readers_do_not_see_as_a_figure_is_skipped_and_counted() {
    for hidden in [
        format!("<!-- Before the move:\n{OTHER}-->"),
        format!("<!-- one --> <!--\n\n{OTHER}\n-->"),
        format!("<div>\n<!--\n\n{OTHER}\n-->\n</div>"),
        format!("{{/*\n{OTHER}*/}}"),
        format!("<pre>\n{OTHER}</pre>"),
        format!("````markdown\n{OTHER}````"),
        format!("~~~\n{OTHER}~~~"),
        format!("Term\n\n:   Write this:\n\n{}", prefixed("    ", &format!("````md\n{OTHER}````"))),
        format!("---\nexample: |\n{}---", prefixed("  ", OTHER)),
        "```rst\n.. code-block:: ringside\n\n   ingesters: 9\n```".to_owned(),
        "..\n   .. code-block:: ringside\n\n      ingesters: 9".to_owned(),
    ] {
        let text = format!("{hidden}\n\n{SHOWN}");
        assert_eq!(find(&text), [("4".into(), false)], "{hidden}");
        assert_eq!(Page::read(&text).skipped_count, 1, "{hidden}");
    }
}

#[test]
fn a_block_in_a_quote_a_list_or_a_tab_is_found() {
    let indented = prefixed("    ", SHOWN);
    for shown in [
        prefixed("> ", SHOWN),
        format!("1. {}", prefixed("   ", SHOWN).trim_start()),
        format!("!!! note\n\n{indented}"),
        format!("=== \"Ours\"\n{indented}"),
        format!("<Tabs>\n  <TabItem>\n\n{indented}\n  </TabItem>\n</Tabs>"),
        format!("````{{note}}\n{SHOWN}````"),
        format!("A comment begins with `<!--`.\n\n<!-- Ours -->\n{SHOWN}"),
        format!("```ringside``` begins a block.\n\n{SHOWN}"),
        "```{code-block} ringside\n:caption: Ours\ningesters: 4\n```".to_owned(),
    ] {
        assert_eq!(
            find(&format!("{shown}\n\n{OTHER}")),
            [("4".into(), false), ("9".into(), false)],
            "{shown}"
        );
    }
}

#[test]
fn a_block_that_version_0_4_missed_is_numbered_last() {
    let indented = prefixed("    ", SHOWN);
    for shown in [
        format!("Text\n\n---\n## Between two rules\n\n{SHOWN}\n---"),
        format!("Term\n\n:   In a definition list\n\n{indented}"),
        format!("Term\n:   {}", indented.trim_start()),
        format!("/// note\n\n{indented}\n///"),
        format!("````mdx-code-block\n{SHOWN}````"),
        SHOWN.replace("ringside", "Ringside"),
        ".. code-block:: ringside\n   :caption: Ours\n\n   ingesters: 4\n\nMore: text".to_owned(),
        ":::{code-block} ringside\ningesters: 4\n:::".to_owned(),
        "[source,ringside]\n----\ningesters: 4\n----".to_owned(),
        "{% highlight ringside %}\ningesters: 4\n{% endhighlight %}".to_owned(),
        "<pre><code class=\"language-ringside\">ingesters: 4\nstream: {a=&quot;b&quot;}</code></pre>"
            .to_owned(),
    ] {
        let text = format!("{shown}\n\n{OTHER}");
        assert_eq!(find(&text), [("4".into(), true), ("9".into(), false)], "{shown}");
        assert_eq!(FigureBlock::find_in(&text).unwrap().get("ingesters").unwrap(), "9");
        assert_eq!(FigureBlock::find_in(&shown).unwrap().get("ingesters").unwrap(), "4");
    }
}

#[test]
fn quizzes_and_logs_are_found_and_a_misspelt_language_gets_a_warning() {
    let page = Page::read(
        "```ringside-predict\n```\n```ringside-log\n```\n```ringsdie\n```\n```ringside-quiz\n```\n```rust\n```",
    );

    let languages: Vec<_> = page.blocks.iter().map(|block| block.language).collect();
    assert_eq!(languages, [Language::Quiz, Language::Log]);
    assert_eq!(page.warnings, [5, 7].map(|line| Warning { line, doubt: Doubt::UnknownLanguage }));
}

#[test]
fn the_example_of_a_quiz_in_an_admonition_is_skipped() {
    let example = prefixed("    ", "````markdown\n```ringside-predict\n```\n````");
    let page = Page::read(&format!("!!! tip\n\n{example}"));
    assert_eq!((page.blocks.len(), page.skipped_count), (0, 1));
}

#[test]
fn only_a_whole_block_loses_its_fences() {
    assert_eq!(strip_fences(&format!("\n{SHOWN}\n")).as_deref(), Some("ingesters: 4\n"));
    assert_eq!(strip_fences("````ringside\ncaption: ```\n````").as_deref(), Some("caption: ```\n"));
    for text in
        ["ingesters: 4", "```ringside\ningesters: 4", &format!("{SHOWN}More"), "```yaml\na: b\n```", ""]
    {
        assert_eq!(strip_fences(text), None, "{text}");
    }
}
