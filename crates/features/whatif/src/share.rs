//! Builds the shareable link to a what-if answer, and snippets that embed the answer in other web pages.

use ringside_draw::svg::escape_xml;
use ringside_engine::base::markdown::escape;
use ringside_engine::base::query;
use serde::Serialize;

use super::{WhatIfAnswer, WhatIfQuery};

/// A placeholder for the site's URL in the snippets. Only the web UI knows the real URL.
pub const SITE_PLACEHOLDER: &str = "https://ringside.invalid/";

/// A link to an answer, and snippets that embed the answer in another page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AnswerSnippets {
    /// The URL of the answer's page.
    pub link: String,
    /// An `<iframe>`.
    pub frame: String,
    /// The custom element, with its script.
    pub element: String,
    /// A linked image, in Markdown.
    pub picture: String,
}

impl WhatIfQuery {
    pub(super) fn to_query_string(&self) -> String {
        query::encode(self.all_settings())
    }

    /// The parameters that have a value, and then the rest of the cluster, and its trial.
    pub(super) fn all_settings(&self) -> impl Iterator<Item = (&str, &str)> {
        let given =
            self.settings().filter(|(parameter, value)| !(parameter.default.is_empty() && value.is_empty()));
        let further = self.further.iter().chain(&self.trial).map(|(name, value)| (&**name, &**value));
        given.map(|(parameter, value)| (parameter.name, value)).chain(further)
    }
}

impl WhatIfAnswer {
    pub fn share_snippets(&self, whatif_query: &WhatIfQuery) -> AnswerSnippets {
        let (name, query_string) = (whatif_query.question.name, whatif_query.to_query_string());
        let link = format!("{SITE_PLACEHOLDER}whatif/{name}.html?{query_string}");
        // Both values are in pixels. `height` is the iframe's height on a desktop. On a phone, the iframe's
        // height is `phone_height_base` minus the viewport's width, because narrower text needs more lines.
        let (height, phone_height_base) =
            if matches!(name, "restart" | "compare" | "survives") { (900, 1_780) } else { (740, 1_480) };
        let (title, escaped_link, escaped_query) =
            (escape_xml(&self.headline), escape_xml(&link), escape_xml(&query_string));
        AnswerSnippets {
            frame: format!(
                "<iframe src=\"{escaped_link}&amp;embed=1&amp;theme=light\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
                 style=\"border: 0; height: max({height}px, {phone_height_base}px - 100vw)\"></iframe>"
            ),
            element: format!(
                "<script type=\"module\" src=\"{SITE_PLACEHOLDER}answer.js\"></script>\n\
                 <ringside-answer question=\"{name}\" settings=\"{escaped_query}\"><a href=\"{escaped_link}\">{title}</a></ringside-answer>"
            ),
            picture: format!("[![{}]({name}.svg)]({link})", escape(&self.headline)),
            link,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shared_link_keeps_the_question_and_every_setting() {
        let mut whatif_query = WhatIfQuery::new("lose-ingesters").unwrap();
        whatif_query.set("ingesters", "12").unwrap();
        let mut answer = whatif_query.answer().unwrap();
        let link = answer.share_snippets(&whatif_query).link;
        assert!(!link.contains("=&") && !link.ends_with('='), "{link}");
        for url in [link.clone(), format!("{link}&embed=1&theme=light")] {
            let parsed = WhatIfQuery::from_link(&url).unwrap();
            assert_eq!(parsed.values, whatif_query.values, "{url}");
        }

        answer.headline = "\"><script>](x)".into();
        let AnswerSnippets { frame, element, picture, .. } = answer.share_snippets(&whatif_query);
        assert!(frame.contains("title=\"&quot;&gt;&lt;script&gt;](x)\""), "{frame}");
        assert!(element.contains(">&quot;&gt;&lt;script&gt;](x)</a>"), "{element}");
        assert!(picture.starts_with("[![\"\\>\\<script\\>\\](x)](lose-ingesters.svg)]("));
    }
}
