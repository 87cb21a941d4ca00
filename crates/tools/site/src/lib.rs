//! `ringside-site`: the build tool for the web site. It generates the lessons (`learn`), post-processes the
//! built site (`pack`), exports the figure (`package`) and reports download sizes (`sizes`).
//!
//! It isn't needed at run time: `dist/` works on any static host, at any path.

mod answer_page;
mod cache_busting;
mod compare;
mod editor;
mod experiment;
mod fields;
mod files_bar;
mod hashed;
mod inline_module;
mod learn;
mod pack;
mod package;
mod pictures;
mod plan;
mod player;
mod questions;
mod sizes;
mod stills;
mod survives;
mod whatif;

use std::error::Error;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;
use learn::page_layout::SiteAddresses;

/// Finish the page that Trunk built.
#[derive(Parser)]
#[command(name = "ringside-site", version)]
enum Command {
    /// Write the lessons and error pages of `content/`, the pages of "What if" and a picture of every scenario into the folder
    Learn {
        /// The folder that Trunk writes
        dist: PathBuf,
        #[command(flatten)]
        addresses: SiteAddresses,
    },
    /// Put still pictures into the figures, similar functions side by side and hashes into file names, then write a
    /// Brotli and a gzip copy of every file that gets smaller
    Pack {
        /// The folder that Trunk wrote
        dist: PathBuf,
        /// The folder of the previous release, whose files open pages may still load
        #[arg(long)]
        keep: Option<PathBuf>,
        /// Neither reorder nor compress, which takes most of the time
        #[arg(long)]
        uncompressed: bool,
    },
    /// Write the figure as a package for npm, CDNs and folders of documentation
    Package {
        /// A packed folder
        dist: PathBuf,
        /// The folder to write
        out: PathBuf,
        /// The address of the site, to which figures link
        #[arg(long)]
        address: Option<String>,
    },
    /// Show how much a first visit downloads
    Sizes {
        /// A packed folder
        dist: PathBuf,
    },
}

pub fn main() -> ExitCode {
    match run(Command::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            let _ = writeln!(std::io::stderr(), "ringside-site: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run(command: Command) -> Result<(), Box<dyn Error>> {
    match command {
        Command::Learn { dist, addresses } => {
            // These come first, because the search reads them.
            whatif::write(&dist, &addresses)?;
            editor::write(&dist, &addresses)?;
            player::write(&dist, Path::new("content"), &addresses)?;
            let previews = learn::write(&dist, Path::new("content"), &addresses)?;
            pictures::write(&dist, &previews)?;
        }
        Command::Pack { dist, keep, uncompressed } => {
            stills::prerender_all(&dist)?;
            if !uncompressed {
                pack::reorder_modules(&dist)?;
                pack::trim_style_sheets(&dist)?;
            }
            cache_busting::hash_file_names(&dist)?;
            if !uncompressed {
                pack::precompress(&dist)?;
            }
            keep.map_or(Ok(()), |previous_dist| {
                cache_busting::copy_previous_hashed_files(&dist, &previous_dist)
            })?;
        }
        Command::Package { dist, out, address } => package::write(&dist, &out, address.as_deref())?,
        Command::Sizes { dist } => write!(std::io::stdout(), "{}", sizes::DownloadSizes::measure(&dist)?)?,
    }
    Ok(())
}
