//! Holds what `check` prints against what the client meets, and runs the commands that it prints.

use std::cell::{Cell, RefCell};
use std::io::{self, Write as _};
use std::path::PathBuf;
use std::sync::Arc;
use std::{fs, thread};

use regex::Regex;

use crate::client::Client;
use crate::harness::{self, cli_path, command};
use crate::wait;

/// It fails the test only when it is dropped, so that one wrong verdict doesn't hide those after it.
pub(crate) struct Referee {
    /// Gets the output, the truth and the archive of each check.
    pub(crate) folder: PathBuf,
    pub(crate) client: Arc<Client>,
    /// The client can't see that, so the test says it.
    pub(crate) do_flushes_fail: Cell<bool>,
    mistakes: RefCell<Vec<String>>,
}

pub(crate) struct Report {
    path: PathBuf,
    /// The label, such as `ACT NOW`.
    pub(crate) verdict: String,
    /// Everything below the label.
    pub(crate) text: String,
    has_passed: bool,
    /// Whether all of the client's requests succeeded, and flushes can.
    pub(crate) works: bool,
}

impl Referee {
    pub(crate) fn new(name: &str) -> Self {
        // This also refuses to go on outside a network namespace.
        harness::start();
        let folder = harness::file(name);
        fs::create_dir(&folder).unwrap();
        Self {
            folder,
            client: Client::start(),
            do_flushes_fail: Cell::new(false),
            mistakes: RefCell::default(),
        }
    }

    pub(crate) fn check(&self, situation: &str, arguments: &str) -> Report {
        let path = self.folder.join(situation.replace(' ', "-"));
        let mut check = command(cli_path());
        check.arg("check").args(arguments.split(' ')).arg("--save").arg(path.with_extension("tar.gz"));
        let (output, truth) = self.client.measure(|| {
            // A quick check would end before each process has had a request.
            wait(3);
            check.output().unwrap()
        });
        let stdout = String::from_utf8_lossy(&output.stdout);
        fs::write(path.with_extension("txt"), format!("{truth:?}\n{}\n\n{stdout}", output.status)).unwrap();
        let label =
            Regex::new("(?m)^[A-Z ]+$").unwrap().find(&stdout).unwrap_or_else(|| panic!("{output:?}"));
        let report = Report {
            path,
            verdict: label.as_str().to_owned(),
            text: stdout[label.end()..].trim().to_owned(),
            has_passed: output.status.success(),
            works: !self.do_flushes_fail.get() && truth.keys().all(|(_, result)| result.is_ok()),
        };
        let (name, headline) =
            (self.folder.file_name().unwrap().display(), report.text.lines().next().unwrap());
        let _ = writeln!(io::stderr(), "{name}, {situation}: {truth:?}\n  {}: {headline}", report.verdict);
        if report.works && report.verdict == "ACT NOW" {
            self.object(&report, "it says to act now while all requests work");
        } else if !report.works && report.has_passed {
            self.object(&report, "it exits with 0 while requests fail");
        }
        report
    }

    /// Expects the headline or the steps to have these words.
    pub(crate) fn expect_words(&self, report: &Report, words: &str) {
        if !report.text.split("\nWhy\n").next().unwrap().contains(words) {
            self.object(report, &format!("it doesn't say {words:?}"));
        }
    }

    /// Checks until requests work and `check` agrees. The verdicts on the way count too.
    pub(crate) fn expect_recovery(&self, situation: &str, arguments: &str) {
        const ATTEMPTS: usize = 6;

        for attempt in 1..=ATTEMPTS {
            wait(15);
            let report = self.check(&format!("{situation} {attempt}"), arguments);
            if report.works && report.has_passed {
                return;
            } else if attempt == ATTEMPTS {
                self.object(
                    &report,
                    if report.works { "it never passes again" } else { "the fix didn't help" },
                );
            }
        }
    }

    /// Runs the printed commands in a shell, and saves what they print.
    pub(crate) fn follow(&self, report: &Report) {
        let printed = Regex::new(r"(?m)(?:^ +|`)((?:kubectl |curl |ns=|for pod )[^`\n]+)").unwrap();
        // There is no metrics server or container engine, and a word in capitals is for the user to replace.
        // A pod is only restarted after its repair.
        let impossible =
            Regex::new(r" top | debug | delete |/nodes/|\b(POD|NAME|HOST1?|LOKI|FILE|ADDRESS|INSTANCE|INGESTER|SERVICE)\b").unwrap();
        let mut transcript = Vec::new();
        for (_, [line]) in printed.captures_iter(&report.text).map(|found| found.extract()) {
            if impossible.is_match(line) {
                writeln!(transcript, "# {line}").unwrap();
                continue;
            }
            let output = command("sh").args(["-c", line]).output().unwrap();
            writeln!(transcript, "$ {line}").unwrap();
            transcript.extend(output.stdout.iter().chain(&output.stderr));
            // Grep fails silently without a match, and kubectl takes the redirect after a forget for an error.
            if !output.status.success() && !output.stderr.is_empty() && !line.contains("forget=") {
                self.object(report, &format!("`{line}` fails: {}", String::from_utf8_lossy(&output.stderr)));
            }
        }
        fs::write(report.path.with_extension("commands"), transcript).unwrap();
    }

    fn object(&self, report: &Report, mistake: &str) {
        let mistake = format!("{}.txt: {mistake}", report.path.display());
        let _ = writeln!(io::stderr(), "WRONG {mistake}");
        self.mistakes.borrow_mut().push(mistake);
    }
}

impl Drop for Referee {
    fn drop(&mut self) {
        let mistakes = self.mistakes.get_mut();
        assert!(thread::panicking() || mistakes.is_empty(), "{mistakes:#?}");
    }
}
