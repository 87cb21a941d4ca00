//! Builds the npm package of `<ringside-figure>`: the site's files that the element needs, and the metadata
//! for package managers and editors.
//!
//! Bundlers find the WASM module through `new URL(…, import.meta.url)`. Bundlers that don't support this get
//! a script with the module inlined.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use crate::inline_module;
use crate::pack::{self, SiteError};

/// The template of `package.json`. The order of its export conditions matters, because a tool takes the first
/// one that it supports.
///
/// Vite and webpack set the `production` condition when they build. Development needs a different export,
/// because Vite 7 then serves scripts from a different folder than their sibling files.
const MANIFEST: &str = include_str!("package/package.json");
/// The scripts that users import. The first defines the custom element; the second turns fenced code blocks
/// into figures.
const ENTRY_SCRIPTS: [&str; 2] = ["ringside.js", "blocks.js"];
/// The script of the custom element that embeds a "What if" answer. It loads the answer from the site, and
/// needs no WASM module.
const ANSWER_SCRIPT: &str = "answer.js";
/// The files that the scripts load from their own folder, under names that never change.
const SUPPORT_FILES: [&str; 5] = ["predict.js", "messages.json", "player.js", "player-stream.js", "dom.js"];
/// The JavaScript expression that the scripts use as the site's URL, which evaluates to their own folder. In
/// the package it is replaced with the site's real URL.
const SITE_URL_EXPRESSION: &str = "new URL(\".\", import.meta.url).href";
/// The package's files that don't come from the build.
const STATIC_FILES: [(&str, &str); 5] = [
    ("README.md", include_str!("package/README.md")),
    ("ringside.d.ts", include_str!("package/ringside.d.ts")),
    ("server.js", "// Pages that are rendered on a server get their figures in the browser.\nexport {};\n"),
    ("LICENSE-APACHE", include_str!("../../../../LICENSE-APACHE")),
    ("LICENSE-MIT", include_str!("../../../../LICENSE-MIT")),
];

/// Writes the package from the packed site in `dist` to `out`, which must be a new folder or hold an earlier
/// package. `base_url` is the URL of the site, to which figures link.
pub(crate) fn write(dist: &Path, out: &Path, base_url: Option<&str>) -> Result<(), SiteError> {
    let site_url = base_url.map_or_else(String::new, |url| format!("{}/", url.trim_end_matches('/')));
    let read_with_site_url = |script: &'static str| match pack::read(&dist.join(script))? {
        text if text.contains(SITE_URL_EXPRESSION) => {
            Ok(text.replace(SITE_URL_EXPRESSION, &json!(site_url).to_string()))
        }
        _ => Err(SiteError::NoSiteUrl(script)),
    };
    let (element_script, answer_script) =
        (read_with_site_url(ENTRY_SCRIPTS[0])?, read_with_site_url(ANSWER_SCRIPT)?);
    if out.exists() {
        let package_name =
            |manifest: &str| Some(serde_json::from_str::<Value>(manifest).ok()?["name"].clone());
        if package_name(&pack::read(&out.join("package.json")).unwrap_or_default()) == package_name(MANIFEST)
        {
            fs::remove_dir_all(out).map_err(|source| SiteError::Write { path: out.to_owned(), source })?;
        } else {
            return Err(SiteError::OutputExists(out.to_owned()));
        }
    }
    // The manifest is written first, so that the next run recognizes an incomplete package and can replace
    // it.
    pack::write(&out.join("package.json"), MANIFEST.replace("VERSION", env!("CARGO_PKG_VERSION")))?;
    pack::write(&out.join(ENTRY_SCRIPTS[0]), &element_script)?;
    pack::write(&out.join(ANSWER_SCRIPT), answer_script)?;
    let modules = element_script.split('"').filter_map(|literal| literal.strip_prefix("./"));
    for file in modules.chain([ENTRY_SCRIPTS[1]]).chain(SUPPORT_FILES) {
        pack::write(&out.join(file), pack::read_bytes(&dist.join(file))?)?;
    }
    pack::write(&out.join("inside/program.js"), inline_module::inline_script(dist, &element_script)?)?;
    for script in ENTRY_SCRIPTS {
        let text = format!("import \"./program.js\";\nexport * from \"../{script}\";\n");
        pack::write(&out.join("inside").join(script), text)?;
    }
    for (name, text) in STATIC_FILES {
        pack::write(&out.join(name), text)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typings_cover_every_attribute_method_and_event_of_the_element() {
        let (element_script, typings) =
            (include_str!("../../../../public/scripts/ringside.js"), STATIC_FILES[1].1);
        let (_, attributes) = element_script.split_once("observedAttributes = [").unwrap();
        let attributes = attributes.split_once(']').unwrap().0;
        let attributes: Vec<_> = attributes.split('"').skip(1).step_by(2).collect();
        assert!(attributes.len() > 10, "{attributes:?}");
        for name in attributes {
            assert!(typings.contains(&format!("\n  {name}?:")), "no type for the attribute {name}");
        }
        for line in element_script.lines().filter_map(|line| line.strip_prefix("  async ")) {
            let method = line.split_once('(').unwrap().0;
            // Only blocks.js calls `readBlock`.
            let is_private = method.starts_with('#') || method == "readBlock";
            assert!(is_private || typings.contains(&format!("\n  {method}(")), "no type for {method}()");
        }
        for event in ["ready", "milestone", "verdict", "goal", "error"] {
            assert!(typings.contains(&format!("\n  {event}: CustomEvent<")), "no type for the event {event}");
        }
    }

    #[test]
    fn package_contains_all_exported_files_and_the_site_url() {
        let root = std::env::temp_dir().join(format!("ringside-package-{}", std::process::id()));
        let (dist, out) = (root.join("dist"), root.join("out"));
        let element_script =
            format!("const site = {SITE_URL_EXPRESSION}; \"./figure-1_bg.wasm\"; \"./figure-1.js\"");
        let files = ["figure-1_bg.wasm", "figure-1.js"];
        let files = files.iter().chain(&ENTRY_SCRIPTS).chain(&SUPPORT_FILES);
        files.for_each(|file| pack::write(&dist.join(file), "x").unwrap());
        assert!(write(&dist, &out, None).unwrap_err().to_string().contains("make page"));
        pack::write(&dist.join(ENTRY_SCRIPTS[0]), &element_script).unwrap();
        pack::write(&dist.join(ANSWER_SCRIPT), element_script).unwrap();
        assert!(write(&dist, &dist, None).unwrap_err().to_string().contains("name a new folder"));
        write(&dist, &out, None).unwrap();
        write(&dist, &out, Some("https://ring.example")).unwrap();
        assert!(
            pack::read(&out.join(ENTRY_SCRIPTS[0])).unwrap().contains("site = \"https://ring.example/\";")
        );
        let manifest: Value = serde_json::from_str(&pack::read(&out.join("package.json")).unwrap()).unwrap();
        assert_eq!(manifest["version"], env!("CARGO_PKG_VERSION"));
        assert_eq!(manifest["license"], env!("CARGO_PKG_LICENSE"));
        for entry in [".", "./blocks", "./answer"].map(|name| manifest["exports"][name].as_object().unwrap())
        {
            assert!(entry.values().all(|file| out.join(file.as_str().unwrap()).exists()), "{entry:?}");
        }
        fs::remove_dir_all(root).unwrap();
    }
}
