//! `plan` never passes a change that deletes logs, or with which Loki stops doing its work.

use std::process::Command;

use crate::cluster::{Printed, Project, THREE_WRITERS, edit};

const RETENTION_ON: &str = "compactor: {retention_enabled: true, delete_request_store: s3}";
const SECRET: &str = "extraEnvFrom: [{secretRef: {name: loki-bucket}}]";
const DISTRIBUTED: &str = "deploymentMode: Distributed
ingester: {replicas: 3, persistence: {enabled: true}, zoneAwareReplication: {enabled: false}}
distributor: {replicas: 2, maxUnavailable: 1}
querier: {replicas: 2, maxUnavailable: 1}
queryFrontend: {replicas: 2, maxUnavailable: 1}
compactor: {replicas: 1}
ruler: {replicas: 1}";

/// As the GitHub action runs it.
fn plan(name: &str, old: &str, new: &str, options: &str) -> Printed {
    let project = Project::new(&format!("losses-{name}"), &[("old.yaml", old), ("new.yaml", new)]);
    project.run(format!("plan old.yaml new.yaml --fail-on worse {options}").trim_end())
}

/// `THREE_WRITERS`, with these lines below `loki`.
fn with(settings: &[&str]) -> String {
    edit(&[("loki:\n", &format!("loki:\n  {}\n", settings.join("\n  ")))])
}

fn keeping(limits: &str) -> String {
    with(&[RETENTION_ON, &format!("limits_config: {{{limits}}}")])
}

fn to_distributed(values: &str) -> String {
    let values = values.replace("deploymentMode: SimpleScalable", DISTRIBUTED);
    ["write", "read", "backend"].iter().fold(values, |values, pods| {
        values.replace(&format!("{pods}: {{replicas: 3"), &format!("{pods}: {{replicas: 0"))
    })
}

#[test]
fn a_loss_that_every_restart_causes_fails_the_plan_until_it_is_accepted() {
    let old = to_distributed(&with(&["limits_config: {ingestion_rate_mb: 4}"]))
        .replace("persistence: {enabled: true}", "persistence: {enabled: false}");
    let new = old.replace("rate_mb: 4", "rate_mb: 8");

    plan("restart", &old, &new, "")
        .exits(1)
        .says("Don’t merge yet")
        .says("restart-loses-logs (every restart)");
    plan("restart", &old, &new, "--accept restart-loses-logs").exits(0);
    let [old, new] = [old, new].map(|values| values.replace("# helm.sh/chart: loki-6.55.0\n", ""));
    assert_ne!(plan("restart", &old, &new, "").status, 0);
}

#[test]
fn a_shorter_or_newly_enforced_retention_fails_the_plan_until_it_is_accepted() {
    let one_day = keeping("retention_period: 24h");
    let by_flag = keeping("retention_period: 90d")
        .replace("backend: {", "backend: {extraArgs: [-store.retention=1d], ");
    let without_compactor = to_distributed(&one_day).replace("compactor: {replicas: 1}", "");
    for (old, new, today) in [
        (keeping("retention_period: 2160h"), &one_day, "keeps them for 90 days"),
        (keeping("retention_period: 1y2w"), &one_day, "keeps them for 379 days"),
        (keeping("retention_period: 0s"), &one_day, "nothing deletes"),
        (keeping("ingestion_rate_mb: 4"), &one_day, "nothing deletes"),
        (with(&["limits_config: {retention_period: 24h}"]), &one_day, "nothing deletes"),
        (keeping("retention_period: 90d"), &by_flag, "keeps them for 90 days"),
        (without_compactor, &to_distributed(&one_day), "nothing deletes"),
    ] {
        let answer = plan("retention", &old, new, "").exits(1).says("stored-logs (worse)");
        answer.says("deletes the stored logs that are older than 1 day").says(today);
        plan("retention", &old, new, "--accept stored-logs").omits("stored-logs (worse)");
    }
}

#[test]
fn a_retention_that_gets_longer_or_stays_unenforced_passes() {
    let [long, short] = ["90d", "24h"].map(|period| format!("retention_period: {period}"));
    plan("longer", &keeping(&short), &keeping(&long), "").exits(0).omits("deletes");
    plan("longer", &keeping(&long), &keeping("retention_period: 2160h"), "").exits(0).omits("deletes");
    plan("longer", &keeping(&short), THREE_WRITERS, "").exits(0).omits("deletes");

    let [old, new] = [long, short].map(|limit| with(&[&format!("limits_config: {{{limit}}}")]));
    plan("longer", &old, &new, "").exits(0).says("but the shorter retention has no effect yet");
}

#[test]
fn a_retention_from_a_variable_is_followed_or_gets_a_question() {
    let from_variable = keeping("retention_period: '${KEEP}'");
    let defined = |days| {
        from_variable
            .replace("backend: {", &format!("backend: {{extraEnv: [{{name: KEEP, value: {days}d}}], "))
    };

    plan("variable", &keeping("retention_period: 90d"), &from_variable, "").says("may shorten the retention");
    plan("variable", &defined(90), &defined(7), "").exits(1).says("older than 7 days");
}

#[test]
fn a_new_retention_rule_gets_a_warning_but_removing_a_longer_rule_fails() {
    let old = keeping("retention_period: 30d");
    let of_stream = |period| {
        keeping(&format!(
            "retention_period: 30d, retention_stream: [{{selector: '{{a=\"b\"}}', period: {period}}}]"
        ))
    };
    let of_tenant = |period| {
        let overrides = format!("runtimeConfig: {{overrides: {{shop: {{retention_period: {period}}}}}}}");
        with(&[RETENTION_ON, "limits_config: {retention_period: 30d}", &overrides])
    };

    plan("rule", &old, &of_stream("24h"), "").exits(0).says("but Loki deletes the logs of some streams");
    plan("rule", &old, &of_tenant("7d"), "").exits(0).says("but Loki deletes tenant shop’s logs");
    for longer in [of_stream("1y"), of_tenant("1y")] {
        plan("rule", &old, &longer, "").exits(0).omits("deletes");
        plan("rule", &longer, &old, "").exits(1).says("older than 30 days").says("for 365 days");
    }
}

#[test]
fn pods_that_lose_their_credentials_get_a_question_unless_they_get_others() {
    let on_pods =
        |pods: &str, field: &str| edit(&[(&format!("{pods}: {{"), &format!("{pods}: {{{field}, "))]);
    let with_role =
        format!("{THREE_WRITERS}serviceAccount: {{annotations: {{eks.amazonaws.com/role-arn: a}}}}\n");
    let with_keys =
        edit(&[("region: north", "region: north, accessKeyId: hunter1, secretAccessKey: hunter2")]);
    for (old, lost) in [
        (on_pods("write", SECRET), "the Secret loki-bucket"),
        (on_pods("read", SECRET), "the Secret loki-bucket"),
        (
            on_pods("write", "extraEnv: [{name: AWS_SECRET_ACCESS_KEY, value: hunter2}]"),
            "the variable AWS_SECRET",
        ),
        (with_role.clone(), "the role from eks.amazonaws.com/role-arn"),
        (with_keys.clone(), "the setting loki.storage.s3.accessKeyId"),
    ] {
        let answer = plan("credentials", &old, THREE_WRITERS, "").exits(3).says(lost).omits("hunter");
        answer.says("new-pods-lack-secret (can’t tell)");
        plan("credentials", THREE_WRITERS, &old, "").omits("new-pods-lack-secret");
    }

    let with_secret = on_pods("write", SECRET);
    plan("credentials", &with_secret, THREE_WRITERS, "--accept new-pods-lack-secret").exits(0);
    plan("credentials", &with_secret, &with_secret.replace("loki-bucket", "loki-bucket-2"), "").exits(0);
    plan("credentials", &with_keys, &with_role, "").exits(0);
    plan("credentials", &with_keys, &with_keys.replace("hunter2", "''"), "").exits(3);
}

#[test]
fn a_change_after_which_no_pod_runs_the_retention_or_the_rules_fails_the_plan() {
    let alerts = "rulerConfig: {alertmanager_url: 'http://alerts:9093'}";
    let old = to_distributed(&with(&[RETENTION_ON, alerts]));
    for (pods, rule) in [("compactor", "COMPACTOR-NONE"), ("ruler", "RULER-NONE")] {
        let new = old.replace(&format!("{pods}: {{replicas: 1}}"), &format!("{pods}: {{replicas: 0}}"));
        plan("unattended", &old, &new, "").exits(1).says(&format!("{rule} (worse)"));
        Project::new("losses-unattended", &[("new.yaml", &new)]).run("config new.yaml").says("no pod runs");
    }

    let only_bucket = to_distributed(THREE_WRITERS);
    let new = only_bucket.replace("ruler: {replicas: 1}", "ruler: {replicas: 0}");
    plan("unattended", &only_bucket, &new, "").omits("RULER-NONE");
}

#[test]
fn a_new_query_window_fails_the_plan_and_other_new_doubts_get_a_warning() {
    let long_chunks = with(&["ingester: {max_chunk_age: 12h}"]);
    plan("doubts", THREE_WRITERS, &long_chunks, "").exits(1).says("QUERY-WINDOW (worse)");
    plan("doubts", THREE_WRITERS, &long_chunks, "--accept QUERY-WINDOW").exits(0);
    plan("doubts", &long_chunks, &long_chunks.replace("read: {replicas: 3", "read: {replicas: 4"), "")
        .exits(0);

    let slow_gossip = with(&["extraMemberlistConfig: {gossip_interval: 30s}"]);
    plan("doubts", THREE_WRITERS, &slow_gossip, "").exits(0).says("GOSSIP-INTERVAL");
}

#[test]
fn a_configuration_with_which_loki_3_does_not_start_fails_the_plan_and_the_check() {
    let boltdb = "      - {from: \"2022-01-11\", store: boltdb-shipper, schema: v12, object_store: s3, \
        index: {prefix: old_, period: 24h}}\n      - {from: \"2099-01-01\"";
    let too_early = edit(&[("      - {from: \"2024-04-01\"", boltdb)]);
    let switching =
        too_early.replace("loki:\n", "loki:\n  limits_config: {allow_structured_metadata: false}\n");
    let next_period = "period: 24h}}\n      - {from: \"2099-01-01\", store: tsdb, schema: v13, object_store: s3, \
        index: {prefix: new_}}";

    for (old, new, rule) in [
        (THREE_WRITERS, with(&["compactor: {retention_enabled: true}"]), "RETENTION-STORE"),
        (&switching, too_early.clone(), "SCHEMA-METADATA"),
        (THREE_WRITERS, edit(&[("period: 24h}}", next_period)]), "SCHEMA-TSDB"),
    ] {
        plan("refused", old, &new, "").exits(1).says(&format!("{rule} (worse)"));
        let project = Project::new("losses-refused", &[("old.yaml", old), ("new.yaml", &new)]);
        project.run("config new.yaml").exits(1).says("doesn’t start");
        project.run("config old.yaml").exits(0);
    }
    plan("refused", &switching.replace("2099", "2025"), &too_early.replace("2099", "2025"), "").exits(0);
    let on_loki_2 = with(&["image: {tag: 2.9.4}", "compactor: {retention_enabled: true}"]);
    plan("refused", &with(&["image: {tag: 2.9.4}"]), &on_loki_2, "").omits("RETENTION-STORE");
}

#[test]
fn a_limit_that_no_loki_has_gets_a_question_and_the_nearest_name() {
    let unknown = with(&["limits_config: {max_streams_per_tenant: 0}"]);

    plan("limit", THREE_WRITERS, &unknown, "").exits(3).says("The nearest name is max_streams_per_user");
    plan("limit", &unknown, &unknown.replace("tenant: 0", "tenant: 0, colour: red"), "")
        .exits(3)
        .says("colour");
    plan("limit", THREE_WRITERS, &with(&["limits_config: {max_streams_per_user: 0}"]), "").exits(0);
}

#[test]
fn an_edited_template_of_a_copied_chart_gets_a_question() {
    const CHART: &str = "apiVersion: v2\nname: loki\nversion: 6.55.0\nappVersion: 3.6.7\n\
        home: https://grafana.github.io/helm-charts\nsources: [https://github.com/grafana/loki]\n";
    const TEMPLATE: &str = "templates/write/statefulset-write.yaml";

    let project = Project::new("losses-templates", &[]);
    for side in ["old", "new"] {
        project.write(&format!("{side}/Chart.yaml"), CHART);
        project.write(&format!("{side}/values.yaml"), THREE_WRITERS);
        project.write(&format!("{side}/{TEMPLATE}"), "{{ include \"loki.volumes\" . }}\n");
    }
    project.run("plan old new").exits(0);
    for command in ["init", "add .", "-c user.name=a -c user.email=a@example.com commit -m a"] {
        let git = Command::new("git").args(command.split(' ')).current_dir(project.path()).output();
        assert!(git.unwrap().status.success(), "git {command}");
    }

    project.write(&format!("new/{TEMPLATE}"), "\n");
    for sides in
        ["old new", "old/values.yaml new/values.yaml", "new --base HEAD", "new/values.yaml --base HEAD"]
    {
        project.run(&format!("plan {sides}")).exits(3).says(TEMPLATE);
    }
}

#[test]
fn a_flag_may_hold_queries_to_the_old_factor_but_not_lower_theirs() {
    let held = edit(&[("read: {", "read: {extraArgs: [-distributor.replication-factor=1], ")]);
    let one_copy = edit(&[("factor: 3", "factor: 1")]);

    plan("staged", &one_copy, &held, "").exits(0).says("but queries keep replication factor 1");
    plan("staged", &held, THREE_WRITERS, "").exits(0).omits("keep replication factor");
    plan("staged", THREE_WRITERS, &held, "").exits(3);
}

#[test]
fn the_gitlab_job_lets_no_open_question_merge() {
    assert!(!include_str!("../../examples/ci/gitlab-plan.yml").contains("allow_failure"));
}

#[test]
fn turning_off_the_flush_gets_a_warning() {
    let flushing = with(&["ingester: {wal: {flush_on_shutdown: true}}"]);

    plan("flush", &flushing, THREE_WRITERS, "").exits(0).says("no longer flush");
    plan("flush", THREE_WRITERS, &flushing, "").exits(0).omits("no longer flush");
}

#[test]
fn a_second_distributor_ends_the_gap_in_the_change_that_adds_it() {
    let two = to_distributed(THREE_WRITERS);
    let one = two.replace("distributor: {replicas: 2, maxUnavailable: 1}", "distributor: {replicas: 1}");
    let edited = |values: &str| {
        values.replace("distributor: {", "distributor: {resources: {requests: {memory: 1Gi}}, ")
    };
    let run = |new: &str| {
        Project::new("losses-gap", &[("old.yaml", &one), ("new.yaml", new)]).run("plan old.yaml new.yaml")
    };

    run(&edited(&two)).exits(0);
    run(&edited(&one)).exits(1).says("pod-gap");
}
