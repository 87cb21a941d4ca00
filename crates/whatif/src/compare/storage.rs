//! Words the steps that take logs off the pods' disks, with their keys and commands. Text between backticks is code.

use ringside_change::release::{Chart, Mode, Release};
use ringside_change::route::step::{Action, Purpose, Step, Transfer};
use ringside_cluster::facts::Storage;
use ringside_engine::base::text::join_sentences;

use super::keys::{ValueEdit, retired_chart};

const NEW_PERIOD: &str =
    r#"{from: "TOMORROW", store: tsdb, object_store: s3, schema: v13, index: {prefix: index_, period: 24h}}"#;

/// Loki's image has no shell, so a second container reaches its files through its process.
const CHUNKS_FROM_OUTSIDE: &str = "/proc/1/root/YOUR_CHUNKS";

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

fn adds_period(step: &Step) -> bool {
    step.action == Action::Upgrade(Purpose::AddBucket)
}

fn leaves_disk(step: &Step) -> bool {
    step.before.shape.storage != Storage::ObjectStore && step.after.shape.storage == Storage::ObjectStore
}

/// Whether the bucket enters the values in this step.
fn names_bucket(step: &Step) -> bool {
    adds_period(step) || leaves_disk(step) && !step.before.has_bucket_period
}

pub(super) fn storage_edits(step: &Step, chart: Chart) -> Vec<ValueEdit> {
    let before = step.before;
    let list = match chart {
        Chart::Retired => format!("{}.schema_config.configs", retired_chart(before.shape.mode()).settings),
        _ => "loki.schemaConfig.configs".to_owned(),
    };

    let mut edits = Vec::new();
    if names_bucket(step) {
        edits.extend(bucket_values(before.shape.mode(), chart).into_iter().map(ValueEdit::Set));
    }
    if adds_period(step) {
        // With another type of storage, the chart no longer names the directory.
        edits.push(ValueEdit::Set("loki.storage_config.filesystem.directory: YOUR_CHUNKS".into()));
        edits.push(ValueEdit::Append { list, item: NEW_PERIOD });
    } else if leaves_disk(step) {
        edits.push(ValueEdit::SetInEach { list, value: "object_store: s3" });
    }
    edits
}

fn bucket_values(mode: Mode, chart: Chart) -> Vec<String> {
    if chart != Chart::Retired {
        return vec![
            "loki.storage.type: s3".into(),
            "loki.storage.bucketNames: {chunks: YOUR_BUCKET, ruler: YOUR_BUCKET}".into(),
            "loki.storage.s3: {region: YOUR_REGION, endpoint: YOUR_ENDPOINT, s3ForcePathStyle: true, \
             accessKeyId: YOUR_KEY, secretAccessKey: YOUR_SECRET}"
                .into(),
        ];
    }
    let settings = retired_chart(mode).settings;
    vec![
        format!(
            "{settings}.storage_config.aws: {{bucketnames: YOUR_BUCKET, region: YOUR_REGION, endpoint: YOUR_ENDPOINT, \
             s3forcepathstyle: true, access_key_id: YOUR_KEY, secret_access_key: YOUR_SECRET}}"
        ),
        format!("{settings}.storage_config.boltdb_shipper.shared_store: s3"),
        format!("{settings}.compactor.shared_store: s3"),
    ]
}

/// A link doesn't carry the folder that the values name, and a wrong one hides the old logs without an error.
fn describe_chunks_directory(release: Release, chart: Chart) -> String {
    let source =
        "`YOUR_CHUNKS` is the `directory` that the pod’s `/config` shows under `storage_config.filesystem`";
    let default = match (release.shape.storage, chart, release.shape.mode()) {
        (Storage::Filesystem, Chart::Retired, Mode::SingleBinary) => "/data/loki/chunks",
        (Storage::Filesystem, ..) => "/var/loki/chunks",
        _ => return format!("{source}."),
    };
    format!("{source}, by default `{default}`.")
}

fn debug_command(mode: Mode, options: &str, command: &str) -> String {
    let container = if mode == Mode::Distributed { "ingester" } else { "loki" };
    format!("kubectl debug POD {options} --target={container} --profile=restricted -- {command}")
}

pub(super) fn copy_commands(step: &Step) -> Option<String> {
    let Action::Copy(transfer) = step.action else { return None };
    let start = debug_command(step.before.shape.mode(), "-c copy --image=busybox", "sleep 86400");
    Some(match transfer {
        Transfer::ToBucket => format!("sh -e <<'END'\ncd {CHUNKS_FROM_OUTSIDE}\n{UPLOAD}\nEND"),
        Transfer::Save => {
            format!("{start}\nkubectl exec POD -c copy -- tar -cC {CHUNKS_FROM_OUTSIDE} . > POD.tar")
        }
        Transfer::Restore => {
            format!("{start}\nkubectl exec POD -c copy -i -- tar -xC {CHUNKS_FROM_OUTSIDE} < POD.tar")
        }
    })
}

pub(super) fn describe_copy(transfer: Transfer, release: Release) -> String {
    let pod = if release.shape.ingesters == 1 { "the pod" } else { "each ingester’s pod" };
    match transfer {
        Transfer::ToBucket => format!(
            "A plain copy is unreadable, because chunks have other names on a disk. Run `{}` for a shell in {pod}. \
             Export `RCLONE_S3_REGION`, your AWS credentials, and outside AWS `RCLONE_S3_ENDPOINT`. Then run this, and go \
             on only if it prints `Copied`. Without this copy, you give up all logs from before {}. With schema v11 or \
             older, a million chunks need about 4\u{202f}GB of the node’s disk and an hour before the upload begins.",
            debug_command(release.shape.mode(), "-it --image=rclone/rclone", "sh"),
            if release.has_bucket_period { "that midnight" } else { "the next step" },
        ),
        Transfer::Save => format!(
            "Run this for {pod}, the last line once the container has started. Go on only if `tar -tf POD.tar` lists \
             `index` and ends without an error. Without this copy, you give up all logs so far."
        ),
        Transfer::Restore => {
            format!("Run this for {pod}. Keep the archive until a query returns the old logs.")
        }
    }
}

/// What the keys of a step can't say.
pub(super) fn describe_storage_caveats(step: &Step, chart: Chart) -> String {
    let Step { before, after, .. } = *step;

    let directory = describe_chunks_directory(before, chart);
    let mut sentences = Vec::new();
    if adds_period(step) || matches!(step.action, Action::Copy(_)) {
        sentences.push(&*directory);
    }
    if adds_period(step) {
        sentences.push("`TOMORROW` is a date whose 00:00 UTC is still ahead when the upgrade ends.");
    }
    if names_bucket(step) {
        sentences.push(
            "`YOUR_ENDPOINT` is the store’s URL, with `http://` or `https://`. On AWS, leave out the endpoint and the path \
             style. If the pods get their credentials in another way, leave out the key and the secret.",
        );
        sentences.push("If your values have no periods, first copy them from Loki’s configuration.");
        if chart != Chart::Retired {
            sentences.push(
                "`loki.useTestSchema` has to be off. Rules are read from the bucket too, unless you set \
                 `loki.rulerConfig.storage`.",
            );
        }
    }
    if leaves_disk(step) {
        sentences.push(match chart {
            Chart::Retired => {
                "Change any other `shared_store` as well. Loki 3 has none, so leave them out there."
            }
            _ => "If the compactor has a `delete_request_store`, make that `s3` too.",
        });
    } else if before.shape.chunks() != after.shape.chunks() {
        sentences.push("The volume has to hold all logs, so raise its size to fit.");
        if before.shape.storage != after.shape.storage {
            sentences.push("Put the chunks’ directory back to the chart’s default, which is on the volume.");
        }
    }
    join_sentences(sentences)
}

pub(super) fn describe_storage_assumptions(end: Release, chart: Chart) -> &'static str {
    match chart {
        _ if end.shape.storage != Storage::ObjectStore => "",
        Chart::Retired => "Create an empty S3 bucket first.",
        _ => "The steps need Loki 3 without `use_thanos_objstore`. Create an empty S3 bucket first.",
    }
}
