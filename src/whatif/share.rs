//! An answer in other pages: its link, and the texts that their authors paste.

use serde_json::{Value, json};

use super::{Answer, Asked};
use crate::base::markdown::words;
use crate::base::query;
use crate::draw::svg::escaped;

/// Stands for the address of the site in these texts. Only the page that shows them knows it.
pub const SITE: &str = "https://ringside.invalid/";

impl Answer {
    /// The link, a frame, an element, and a picture with the link.
    pub(super) fn shared(&self, asked: &Asked) -> Value {
        let name = asked.question.name;
        let given = asked.settings().filter(|(knob, value)| !(knob.default.is_empty() && value.is_empty()));
        let settings = query::write(given.map(|(knob, value)| (knob.name, value)));
        let link = format!("{SITE}whatif/{name}.html?{settings}");
        // In pixels: on a desktop, and what the answer needs and the width together are on a phone.
        let (height, phone) = if name == "restart" { (900, 1_780) } else { (740, 1_480) };
        let (title, safe_link, safe_settings) = (escaped(&self.headline), escaped(&link), escaped(&settings));
        json!({
            "frame": format!(
                "<iframe src=\"{safe_link}&amp;embed=1&amp;theme=light\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
                 style=\"border: 0; height: max({height}px, {phone}px - 100vw)\"></iframe>"
            ),
            "element": format!(
                "<script type=\"module\" src=\"{SITE}answer.js\"></script>\n\
                 <ringside-answer question=\"{name}\" settings=\"{safe_settings}\"><a href=\"{safe_link}\">{title}</a></ringside-answer>"
            ),
            "picture": format!("[![{}]({name}.svg)]({link})", words(&self.headline)),
            "link": link,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pasted_answer_keeps_its_question_and_every_setting() {
        let mut asked = Asked::new("lose-ingesters").unwrap();
        asked.set("ingesters", "12").unwrap();
        let mut answer = asked.answer().unwrap();
        let link = answer.shared(&asked)["link"].as_str().unwrap().to_owned();
        assert!(!link.contains("=&") && !link.ends_with('='), "{link}");
        for address in [link.clone(), format!("{link}&embed=1&theme=light")] {
            let again = Asked::from_link(&address).unwrap();
            assert_eq!(again.values, asked.values, "{address}");
        }

        answer.headline = "\"><script>](x)".into();
        let shared = answer.shared(&asked);
        let text = |form: &str| shared[form].as_str().unwrap().to_owned();
        assert!(text("frame").contains("title=\"&quot;&gt;&lt;script&gt;](x)\""), "{}", text("frame"));
        assert!(text("element").contains(">&quot;&gt;&lt;script&gt;](x)</a>"), "{}", text("element"));
        assert!(text("picture").starts_with("[![\"\\>\\<script\\>\\](x)](lose-ingesters.svg)]("));
    }
}
