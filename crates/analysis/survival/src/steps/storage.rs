//! Words the steps that take logs off the pods' disks, with their keys and commands. Text between backticks is code.

use ringside_change::release::{Chart, Mode, Release};
use ringside_change::route::step::{Action, Purpose, RouteStep, Transfer};
use ringside_cluster::facts::{InstallMethod, Storage};
use serde_json::{Value, json};

use super::edits::{ValueEdit, format_item};
use super::keys::retired_chart;
use super::step_text::{Caveat, Check, Paste, Pause, StepText};

/// What stands for a folder that no file names.
pub(crate) const UNKNOWN_FOLDER: &str = "YOUR_CHUNKS";
pub(crate) const THANOS_SWITCH: &str = "use_thanos_objstore";
const PERIODS_KEY: &str = "loki.schemaConfig.configs";
const FOLDER_KEY: &str = "loki.storage_config.filesystem.directory";

/// On a disk, Loki encodes the chunks' names (`FSEncoder`, loki pkg/storage/chunk/client/object_client.go). rclone decodes
/// those in folders. Up to schema v11, the encoded name includes the folder, which rclone refuses, so those get a link.
/// The index is taken first, so that it names no chunk that the copy lacks.
const UPLOAD: &str = r#"copy=$(mktemp -d)
cp -R index "$copy"
find . -maxdepth 1 -type f ! -name '*.json' |
while read -r file; do
  link="$copy/$(echo "${file#./}" | base64 -d)"
  mkdir -p "${link%/*}"
  ln -s "$PWD/$file" "$link"
done
rclone copy --s3-env-auth --exclude '/*' --exclude '/index/**' \
  --name-transform file,base64decode "$PWD" :s3:YOUR_BUCKET
rclone copy --s3-env-auth --copy-links "$copy" :s3:YOUR_BUCKET
echo Copied"#;

fn adds_period(step: &RouteStep) -> bool {
    step.action == Action::Upgrade(Purpose::AddBucket)
}

pub(crate) fn leaves_disk(step: &RouteStep) -> bool {
    step.before.shape.storage() != Storage::ObjectStore && step.after.shape.storage() == Storage::ObjectStore
}

/// Whether the bucket enters the values in this step.
pub(crate) fn names_bucket(step: &RouteStep) -> bool {
    adds_period(step) || leaves_disk(step) && !step.before.has_bucket_period
}

pub struct StorageContext<'a> {
    pub chart: Chart,
    pub folder: &'a str,
    /// When a new period begins.
    pub day: &'a str,
}

/// It keeps the index and the schema of `model`.
pub fn new_period(model: Option<&Value>, day: &str) -> Value {
    let usual = json!({ "store": "tsdb", "schema": "v13", "index": { "prefix": "index_", "period": "24h" } });
    let mut period = model.filter(|period| period.is_object()).cloned().unwrap_or(usual);
    period["from"] = day.into();
    period["object_store"] = "s3".into();
    period
}

/// From Loki 4 on, the keys of `aws_values` only count with this.
pub(crate) fn keep_old_clients(section: &str) -> ValueEdit {
    ValueEdit::set(format!("{section}.{THANOS_SWITCH}"), false)
}

/// Loki refuses a key that it doesn't know.
pub(crate) fn explain_thanos_switch() -> Caveat {
    Caveat::new("Is your Loki older than 3.3?", format!("Leave out `{THANOS_SWITCH}`, or it won’t start."))
}

/// The bucket in Loki's own keys, below `section`.
pub(crate) fn aws_values(section: &str) -> Vec<ValueEdit> {
    let values = [
        ("bucketnames", "YOUR_BUCKET"),
        ("region", "YOUR_REGION"),
        ("endpoint", "YOUR_ENDPOINT"),
        ("s3forcepathstyle", "true"),
    ];
    values.map(|(key, value)| ValueEdit::set(format!("{section}.aws.{key}"), value)).into()
}

pub(crate) fn storage_edits(step: &RouteStep, context: &StorageContext<'_>) -> Vec<ValueEdit> {
    let mode = step.before.shape.mode();
    let list = match context.chart {
        Chart::Retired => format!("{}.schema_config.configs", retired_chart(mode).settings),
        _ => PERIODS_KEY.to_owned(),
    };

    let mut edits = Vec::new();
    if names_bucket(step) {
        edits.extend(bucket_values(mode, context.chart));
    }
    if adds_period(step) {
        // With another type of storage, the chart no longer names the directory.
        edits.push(ValueEdit::set(FOLDER_KEY, context.folder));
        edits.push(ValueEdit::Append { list, item: format_item(&new_period(None, context.day)) });
    } else if leaves_disk(step) {
        edits.push(ValueEdit::SetInEach { list, key: "object_store", value: "s3" });
    }
    edits
}

fn bucket_values(mode: Mode, chart: Chart) -> Vec<ValueEdit> {
    if chart != Chart::Retired {
        let values = [
            ("type", "s3"),
            (THANOS_SWITCH, "false"),
            ("bucketNames.chunks", "YOUR_BUCKET"),
            ("bucketNames.ruler", "YOUR_BUCKET"),
            ("s3.region", "YOUR_REGION"),
            ("s3.endpoint", "YOUR_ENDPOINT"),
            ("s3.s3ForcePathStyle", "true"),
        ];
        return values.map(|(key, value)| ValueEdit::set(format!("loki.storage.{key}"), value)).into();
    }
    let settings = retired_chart(mode).settings;
    let mut edits = aws_values(&format!("{settings}.storage_config"));
    for section in ["storage_config.boltdb_shipper", "compactor"] {
        edits.push(ValueEdit::set(format!("{settings}.{section}.shared_store"), "s3"));
    }
    edits
}

/// A wrong folder hides the old logs without an error.
fn explain_folder(release: Release, chart: Chart) -> Caveat {
    let source = "It is the `directory` that the pod’s `/config` shows under `storage_config.filesystem`";
    let default = match (release.shape.storage(), chart, release.shape.mode()) {
        (Storage::Filesystem, Chart::Retired, Mode::SingleBinary) => ", by default `/data/loki/chunks`",
        (Storage::Filesystem, ..) => ", by default `/var/loki/chunks`",
        _ => "",
    };
    Caveat::new("What is YOUR_CHUNKS?", format!("{source}{default}."))
}

/// Only Loki's own user and group may reach its files. The charts give those to the whole pod.
fn debug_command(platform: InstallMethod, container: &str, options: &str, command: &str) -> String {
    const USER: &str =
        "echo '{\"securityContext\": {\"runAsUser\": 10001, \"runAsGroup\": 10001}}' > user.json\n";

    let (user, custom) =
        if platform == InstallMethod::Manifests { (USER, " --custom=user.json") } else { ("", "") };
    format!(
        "{user}kubectl debug -n NAMESPACE POD --profile=restricted{custom} \\\n  --target={container} {options} -- {command}"
    )
}

/// Loki's image has no shell, so a second container reaches its files through its process.
pub fn describe_copy(
    step: &RouteStep,
    transfer: Transfer,
    container: &str,
    folder: &str,
    text: &mut StepText,
) {
    let release = step.before;
    let platform = release.shape.platform;
    let pod = if release.shape.ingesters == 1 { "the pod" } else { "each ingester’s pod" };
    let path = format!("/proc/1/root/{}", folder.trim_start_matches('/'));
    let start = Paste::shell(
        format!("Run for {pod}"),
        debug_command(platform, container, "-c copy --image=busybox", "sleep 86400"),
    );
    let then = |options: &str, command: &str| {
        Paste::shell(
            "Once that container runs",
            format!("kubectl exec -n NAMESPACE POD {options} -- tar {command}"),
        )
    };
    match transfer {
        Transfer::ToBucket => {
            let since = if release.has_bucket_period { "that midnight" } else { "the next step" };
            text.reason = format!(
                "Chunks have other names in a bucket, so a plain copy would be unreadable. Without this step, you give up \
                 all logs from before {since}."
            );
            text.caveats.push(Caveat::new(
                "Schema v11 or older?",
                "A million such chunks need about 4\u{202f}GB of the node’s disk, and an hour before the upload begins.",
            ));
            text.pastes = vec![
                Paste::shell(
                    format!("Open a shell in {pod}"),
                    debug_command(platform, container, "-it --image=rclone/rclone", "sh"),
                ),
                Paste::shell(
                    "Run in that shell, after you export `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`",
                    format!(
                        "RCLONE_S3_REGION=YOUR_REGION RCLONE_S3_ENDPOINT=YOUR_ENDPOINT sh -e <<'END'\ncd {path}\n{UPLOAD}\nEND"
                    ),
                ),
            ];
            text.check = Some(Check::new(
                "it prints `Copied`",
                "fix the error, and run it again. Don’t go on without it",
            ));
        }
        Transfer::Save => {
            if platform == InstallMethod::Manifests {
                text.caveats.push(Caveat::new(
                    "Does Loki run as another user?",
                    "10001 is the user and the group of Grafana’s image, so put in your own. For root, use \
                     `--profile=general` without `--custom`. That flag needs kubectl 1.31.",
                ));
            }
            text.reason =
                "The next step deletes this disk. Without this copy, you give up all logs so far.".into();
            text.pastes = vec![start, then("-c copy", &format!("-cC {path} . > POD.tar"))];
            let check = Check::new(
                "this lists `index`, and ends without an error",
                "copy again. Don’t go on without it",
            );
            text.check = Some(check.with("tar -tf POD.tar"));
        }
        Transfer::Restore => {
            text.reason =
                "The new volume is empty. Keep the archive until a query returns the old logs.".into();
            text.pastes = vec![start, then("-c copy -i", &format!("-xC {path} < POD.tar"))];
            text.check =
                Some(Check::new("`tar` ends without an error", "make room on the volume, and run it again"));
        }
    }
}

pub fn describe_new_period(day: &str) -> String {
    format!(
        "From {day}, new logs go to the bucket, and older ones stay on the disk. Deploy before that day begins in UTC, or \
         pick a later one: a past date hides logs."
    )
}

pub fn wait_for_day(day: &str) -> Pause {
    Pause::new(
        format!("Wait until {day}, 00:00 UTC"),
        "Any later time is fine, once your clients have sent the earlier lines.",
    )
}

pub(crate) fn bucket_caveats(platform: InstallMethod) -> Vec<Caveat> {
    let variables = match platform {
        InstallMethod::Helm => {
            "Put them in a Secret, and name that in `extraEnvFrom` of each kind of Loki pod, in this same upgrade."
        }
        InstallMethod::Manifests => "Put them in a Secret, and name that in the container’s `envFrom`.",
        InstallMethod::Compose => "Put them in a file that the service’s `env_file` names.",
        InstallMethod::Process => "Give them to Loki’s process.",
    };
    let secret = if platform.is_kubernetes() {
        " Create it with `kubectl create secret generic loki-bucket -n NAMESPACE --from-env-file=YOUR_KEYS`."
    } else {
        ""
    };
    vec![
        Caveat::new(
            "How does Loki log in?",
            format!(
                "With a role, or with the variables `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. {variables}{secret}"
            ),
        ),
        Caveat::new(
            "What is the endpoint?",
            "The store’s URL, with `http://` or `https://`. On AWS, leave out the endpoint and the path style.",
        ),
    ]
}

/// What the keys of a step can't say. Some of it is settled by the reader's files.
pub fn storage_caveats(step: &RouteStep, context: &StorageContext<'_>, has_files: bool) -> Vec<Caveat> {
    let RouteStep { before, after, .. } = *step;

    let mut caveats = Vec::new();
    if context.folder == UNKNOWN_FOLDER && (adds_period(step) || matches!(step.action, Action::Copy(_))) {
        caveats.push(explain_folder(before, context.chart));
    }
    if names_bucket(step) {
        caveats.extend(bucket_caveats(before.shape.platform));
        if context.chart != Chart::Retired {
            caveats.push(Caveat::new(
                "Do you have alerting rules?",
                "They are read from the bucket too, unless you set `loki.rulerConfig.storage`.",
            ));
        }
    }
    if before.shape.chunks() != after.shape.chunks() && !leaves_disk(step) {
        caveats.push(Caveat::new(
            "Is the volume large enough?",
            "It has to hold all logs, so raise its size to fit.",
        ));
    }
    if has_files {
        return caveats;
    }

    if names_bucket(step) {
        caveats.push(Caveat::new(
            "No periods in your values?",
            "First copy them from the pod’s `/config`, and turn off `loki.useTestSchema` if it is on.",
        ));
        caveats.push(Caveat::new(
            "Thanos clients?",
            "If your values turn on `use_thanos_objstore`, these keys don’t work. Stop here.",
        ));
    }
    if leaves_disk(step) && context.chart == Chart::Retired {
        let answer = "Change each of them as well. Loki 3 has none, so leave them out there.";
        caveats.push(Caveat::new("Another shared_store?", answer));
    } else if leaves_disk(step) {
        caveats
            .push(Caveat::new("Is retention on?", "Set the compactor’s `delete_request_store` to `s3` too."));
    } else if !before.shape.has_volumes()
        && after.shape.has_volumes()
        && before.shape.platform == InstallMethod::Helm
    {
        caveats.push(Caveat::new(
            "Folders or mounts of your own?",
            "Put `path_prefix` and the chunks’ directory back to the chart’s defaults, which are on the volume, and remove \
             any emptyDir that you mount there.",
        ));
    }
    caveats
}
