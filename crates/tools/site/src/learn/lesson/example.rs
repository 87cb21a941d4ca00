//! Renders an `example` block: the files of a folder in `examples/cluster/`, and what that cluster survives.

use std::error::Error;

use maud::{Markup, html};
use ringside_whatif::WhatIfQuery;
use ringside_whatif::cluster::reading::ClusterReading;

/// A name and a text.
type File = (&'static str, &'static str);

macro_rules! example {
    ($folder:literal, $($name:literal),+) => {
        ($folder, &[$(($name, include_str!(concat!("../../../../../../examples/cluster/", $folder, "/", $name)))),+])
    };
}

const EXAMPLES: [(&str, &[File]); 3] = [
    example!("one-container", "compose.yaml", "loki.yaml"),
    example!("three-containers", "compose.yaml", "loki.yaml", "Caddyfile"),
    example!("three-pods", "values.yaml"),
];

/// The block's only line is the folder's name.
pub(super) fn render(lines: &[String]) -> Result<Markup, String> {
    let name = lines.concat();
    let Some((_, files)) = EXAMPLES.into_iter().find(|(folder, _)| *folder == name) else {
        return Err(format!("there is no example `{name}`"));
    };
    let (settings, headline) = survival_of(files).map_err(|error| format!("{name}: {error}"))?;

    Ok(html! {
        div class="example" {
            @for (name, text) in files {
                details {
                    summary { code { (name) } }
                    pre { code class="language-text" tabindex="0" { (text) } }
                }
            }
            p {
                strong { (headline) }
                // As an example, it doesn't replace the reader's own cluster in the tab.
                a href={ "../whatif/survives.html?example&" (settings) } { "Open its survival table" }
            }
        }
    })
}

/// The settings of the table's link, and the headline that this link opens with.
fn survival_of(files: &[File]) -> Result<(String, String), Box<dyn Error>> {
    let of_loki: Vec<_> = files.iter().copied().filter(|(name, _)| name.ends_with(".yaml")).collect();
    let settings = ClusterReading::of_files(&of_loki)?.to_query_string();
    let answer = WhatIfQuery::from_link(&format!("survives.html?{settings}"))?.answer()?;
    Ok((settings, answer.headline))
}
