//! The owner's kind of cluster, and a way to run a command on variations of it.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::command;

/// Three write pods behind two gateways, with an object store.
pub(crate) const THREE_WRITERS: &str = "# helm.sh/chart: loki-6.55.0
deploymentMode: SimpleScalable
loki:
  commonConfig: {replication_factor: 3}
  storage: {type: s3, bucketNames: {chunks: logs, ruler: rules}, s3: {region: north}}
  schemaConfig:
    configs:
      - {from: \"2024-04-01\", store: tsdb, schema: v13, object_store: s3, index: {prefix: index_, period: 24h}}
write: {replicas: 3}
read: {replicas: 3}
backend: {replicas: 3}
gateway: {replicas: 2}
";

/// `THREE_WRITERS` with each first text replaced by the second.
#[track_caller]
pub(crate) fn edit(changes: &[(&str, &str)]) -> String {
    changes.iter().fold(THREE_WRITERS.to_owned(), |values, (from, to)| {
        assert!(values.contains(from), "{from}");
        values.replacen(from, to, 1)
    })
}

/// A folder that no other test uses. It counts as a repository, so that no file around it is read.
pub(crate) struct Project(PathBuf);

/// What a command printed on both outputs, with single spaces between the words.
#[derive(Debug)]
pub(crate) struct Printed {
    pub(crate) status: i32,
    pub(crate) text: String,
}

impl Project {
    pub(crate) fn new(name: &str, files: &[(&str, &str)]) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("projects").join(name);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(folder.join(".git")).unwrap();
        let project = Self(folder);
        files.iter().for_each(|(path, text)| project.write(path, text));
        project
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }

    pub(crate) fn write(&self, path: &str, text: &str) {
        let path = self.0.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    pub(crate) fn run(&self, arguments: &str) -> Printed {
        self.pipe(arguments, "")
    }

    pub(crate) fn pipe(&self, arguments: &str, input: &str) -> Printed {
        let output = command::run(&self.0, &arguments.split(' ').collect::<Vec<_>>(), input);
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        Printed { status: output.status.code().unwrap(), text }
    }

    pub(crate) fn json(&self, arguments: &str) -> Value {
        let arguments: Vec<_> = arguments.split(' ').chain(["--json"]).collect();
        serde_json::from_slice(&command::run(&self.0, &arguments, "").stdout).unwrap()
    }
}

impl Printed {
    #[track_caller]
    pub(crate) fn exits(self, status: i32) -> Self {
        assert_eq!(self.status, status, "{}", self.text);
        self
    }

    #[track_caller]
    pub(crate) fn says(self, phrase: &str) -> Self {
        assert!(self.text.contains(phrase), "“{phrase}” is missing: {}", self.text);
        self
    }

    #[track_caller]
    pub(crate) fn omits(self, phrase: &str) -> Self {
        assert!(!self.text.contains(phrase), "“{phrase}” is there: {}", self.text);
        self
    }
}
