//! `ringside completions` and `ringside man`: what shells and `man` need, from the definitions of `--help`.

use std::path::{Path, PathBuf};
use std::{fs, io};

use clap::{Args, Command};
use clap_complete::Shell;
use clap_mangen::Man;
use clap_mangen::roff::{Roff, bold, roman};

use super::help::examples;
use super::print_trusted;

/// Print the completions for a shell.
#[derive(Args)]
pub(crate) struct CompletionsCommand {
    /// The shell to complete in
    shell: Shell,
}

impl CompletionsCommand {
    pub(crate) fn run(&self, root: &Command) -> io::Result<()> {
        // clap_complete would also offer the hidden commands.
        let mut visible = Command::new("ringside")
            .version(env!("CARGO_PKG_VERSION"))
            .args(root.get_arguments().cloned())
            .subcommands(visible_subcommands(root).cloned());
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut visible, "ringside", &mut script);
        print_trusted(&script)
    }
}

/// Print the man page, or write one for each command.
#[derive(Args)]
pub(crate) struct ManCommand {
    /// Write ringside.1, ringside-check.1 and so on into this folder
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
}

impl ManCommand {
    pub(crate) fn run(&self, root: Command) -> io::Result<()> {
        let mut root = root.disable_help_subcommand(true);
        // This gives the subcommands their full names and the global options.
        root.build();
        match &self.dir {
            None => print_trusted(&render_page(&root)?),
            Some(folder) => write_pages(&root, folder).map_err(|error| {
                io::Error::new(error.kind(), format!("--dir {}: {error}", folder.display()))
            }),
        }
    }
}

fn visible_subcommands(root: &Command) -> impl Iterator<Item = &Command> {
    root.get_subcommands()
}

fn write_pages(root: &Command, folder: &Path) -> io::Result<()> {
    fs::create_dir_all(folder)?;
    std::iter::once(root).chain(visible_subcommands(root)).try_for_each(|command| {
        fs::write(folder.join(Man::new(command.clone()).get_filename()), render_page(command)?)
    })
}

fn render_page(command: &Command) -> io::Result<Vec<u8>> {
    let mut page = Vec::new();
    let source = concat!("ringside ", env!("CARGO_PKG_VERSION"));
    // roff skips an empty argument, which would put the source in the place of the date.
    Man::new(command.clone()).date("\"\"").source(source).render(&mut page)?;
    let mut roff = Roff::new();
    roff.control("SH", ["EXAMPLES"]);
    for (description, line) in examples(command.get_name()) {
        // Without filling, a command line is neither hyphenated nor wrapped.
        roff.control("TP", []).text([roman(*description)]);
        roff.control("nf", []).text([bold(*line)]).control("fi", []);
    }
    roff.to_writer(&mut page)?;
    Ok(page)
}
