groups:
  - name: loki-ring
    rules:
      # Present while some pod's ring has too few ACTIVE ingesters for a quorum. The gauges can miss that
      # between two heartbeats, so the last part finds distributors that refuse most pushes without calling an ingester.
      - record: cluster_namespace:loki_ring_below_quorum
        expr: |
          max by (cluster, namespace) (sum without (state) (loki_ring_members{name="ingester", state!="ACTIVE"}))
            >= max by (cluster, namespace) (loki_distributor_replication_factor) / 2
          or
          min by (cluster, namespace) (loki_ring_members{name="ingester", state="ACTIVE"})
            <= max by (cluster, namespace) (loki_distributor_replication_factor) / 2
          or
          count by (cluster, namespace) (
            sum without (ingester) (irate(loki_distributor_ingester_appends_total[2m]))
              < sum without (method, route, status_code, ws) (irate(loki_request_duration_seconds_count{route=~".*(loki_api_v1_push|otlp_v1_logs)", status_code=~"2..|5.."}[2m]))
                * loki_distributor_replication_factor / 2
          )

      # Pods or instances are counted, not series, because an ingester may be scraped twice.
      # It counts after a minute, so rollouts and scale-ups don't.
      - record: cluster_namespace:loki_ring_running_ingesters
        expr: |
          count by (cluster, namespace) (count by (cluster, namespace, pod) (
            loki_member_consul_heartbeats_total{name="ingester", pod!=""}
            and loki_member_consul_heartbeats_total{name="ingester"} offset 1m > 0
          ))
          or
          count by (cluster, namespace) (count by (cluster, namespace, instance) (
            loki_member_consul_heartbeats_total{name="ingester"}
            and loki_member_consul_heartbeats_total{name="ingester"} offset 1m > 0
          ))

      - alert: LokiRingPushesFailing
        # A route begins with http_path_prefix, if there is one.
        expr: |
          sum by (cluster, namespace) (rate(loki_request_duration_seconds_count{route=~".*(loki_api_v1_push|otlp_v1_logs)", status_code=~"5.."}[2m]))
            / sum by (cluster, namespace) (rate(loki_request_duration_seconds_count{route=~".*(loki_api_v1_push|otlp_v1_logs)"}[2m]))
            > 0.01
          and cluster_namespace:loki_ring_below_quorum
        # Twice heartbeat_timeout: a restarted ingester is back before then.
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Pushes are failing, and too few ingesters in the ring are ACTIVE.
          runbook_url: http://localhost:8080/learn/alerts.html#pushes-failing

      - alert: LokiRingQueriesFailing
        # A query that hangs ends with 499 when its client gives up. Users also cancel some, hence the higher share.
        expr: |
          (
            sum by (cluster, namespace) (rate(loki_request_duration_seconds_count{route=~".*loki_api_v1_query(_range)?", status_code=~"5.."}[2m]))
              / sum by (cluster, namespace) (rate(loki_request_duration_seconds_count{route=~".*loki_api_v1_query(_range)?"}[2m]))
              > 0.01
            or
            sum by (cluster, namespace) (rate(loki_request_duration_seconds_count{route=~".*loki_api_v1_query(_range)?", status_code="499"}[2m]))
              / sum by (cluster, namespace) (rate(loki_request_duration_seconds_count{route=~".*loki_api_v1_query(_range)?"}[2m]))
              > 0.2
          )
          and cluster_namespace:loki_ring_below_quorum
        # Twice heartbeat_timeout: a restarted ingester is back before then.
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Queries are failing, and too few ingesters in the ring are ACTIVE.
          runbook_url: http://localhost:8080/learn/alerts.html#queries-failing

      - alert: LokiRingSplit
        # Some pod has fewer entries than there are ingesters, and the pods' rings differ in size or are equal parts.
        expr: |
          min by (cluster, namespace) (sum without (state) (loki_ring_members{name="ingester"}))
            < cluster_namespace:loki_ring_running_ingesters
          and (
            stddev by (cluster, namespace) (sum without (state) (loki_ring_members{name="ingester"})) > 0
            or
            max by (cluster, namespace) (sum without (state) (loki_ring_members{name="ingester"}))
              <= cluster_namespace:loki_ring_running_ingesters / 2
          )
        # Three times max_join_backoff: a pod that only started early has joined by then.
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Pods disagree about who is in the ring, and at least one of them is missing a running ingester.
          runbook_url: http://localhost:8080/learn/alerts.html#split

      - alert: LokiRingHeartbeatsStopped
        # Loki only updates this gauge when the ring changes. One dead ingester holds it for heartbeat_timeout,
        # so the offset is twice that.
        expr: |
          count by (cluster, namespace) (
            loki_ring_oldest_member_timestamp{name="ingester", state="ACTIVE"} > 0
              == loki_ring_oldest_member_timestamp{name="ingester", state="ACTIVE"} offset 2m
          )
        # One more heartbeat_timeout, for a slow scrape.
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A pod has stopped receiving heartbeats, so it treats every ingester as unhealthy.
          runbook_url: http://localhost:8080/learn/alerts.html#heartbeats-stopped

      - alert: LokiRingNoSpare
        expr: |
          min by (cluster, namespace) (loki_ring_members{name="ingester", state="Unhealthy"})
            >= clamp_min(ceil(max by (cluster, namespace) (loki_distributor_replication_factor) / 2) - 1, 1)
          or
          max by (cluster, namespace) (sum without (state) (loki_ring_members{name="ingester"}))
            < max by (cluster, namespace) (loki_distributor_replication_factor)
        # Longer than a pod takes to move to another node and replay its WAL.
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The ring has been short of ingesters for 15 minutes, so one more failure can stop pushes and queries.
          runbook_url: http://localhost:8080/learn/alerts.html#no-spare

      - alert: LokiRingDiskFilling
        # Despite its name, this gauge runs from 0 to 1.
        expr: |
          loki_ingester_wal_disk_usage_percent >= 0.8
        # Two WAL checkpoints, each of which needs extra space for a while.
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of an ingester is over 80 % full. At 90 %, that ingester refuses writes.
          runbook_url: http://localhost:8080/learn/alerts.html#disk-filling

      - alert: LokiRingDiskFull
        # 0.9 is the default of disk_full_threshold. Without that threshold, only the failed writes are counted.
        expr: |
          loki_ingester_wal_disk_usage_percent >= 0.9
          or
          increase(loki_ingester_wal_disk_full_failures_total[2m]) > 0
            unless loki_ingester_wal_disk_usage_percent > 0
        # Several of Loki's measurements, which are 10 seconds apart.
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The disk of an ingester is full, although the ring shows it as ACTIVE.
          runbook_url: http://localhost:8080/learn/alerts.html#disk-full

      - alert: LokiRingFlushesFailing
        # Loki retries a failed flush, so one or two failures do no harm.
        expr: |
          increase(loki_ingester_chunks_flush_failures_total[5m]) >= 3
        # Two of Loki's searches for chunks to flush, which are 30 seconds apart.
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: An ingester has repeatedly failed to write logs to the storage, although the ring shows it as ACTIVE.
          runbook_url: http://localhost:8080/learn/alerts.html#flushes-failing
