# Alerts for a Ringo cluster that is scraped as the job "ringo". Each links to its runbook.
groups:
  - name: ringo
    rules:
      - alert: RingoDomainsUnavailable
        expr: max(ringo_cluster_state{ringo_cluster_state=~"unavailable|some domains unavailable"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Some domains or tables cannot be read or written.
          runbook: docs/operations/recover.md#most-nodes-are-lost
      - alert: RingoNoLeader
        expr: ringo_metadata_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The node at {{ $labels.instance }} reaches no majority, and rejects writes.
          runbook: docs/operations/recover.md#most-nodes-are-lost
      - alert: RingoVoterMissing
        expr: max(ringo_metadata_voters - ringo_metadata_voters_up) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} voters of the metadata log are down and have not been replaced.'
          runbook: docs/operations/nodes.md#replace-a-machine-or-a-disk
      - alert: RingoMetadataLag
        expr: ringo_metadata_lag_entries > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} lags behind the metadata log.
          runbook: docs/operations/monitor.md
      - alert: RingoNodeFull
        expr: max(ringo_cluster_nodes_full) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} nodes reject writes, at least those of the largest size.'
          runbook: docs/operations/space.md#disk-full
      - alert: RingoNodeMissing
        expr: max(ringo_cluster_nodes_missing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} nodes are unreachable and did not leave the cluster.'
          runbook: docs/operations/nodes.md#replace-a-machine-or-a-disk
      - alert: RingoDiskBroken
        expr: max(ringo_cluster_stores_retired) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} nodes have broken data disks.'
          runbook: docs/operations/nodes.md#survive-and-replace-a-broken-disk
      - alert: RingoDiskSlow
        expr: max by (node) (ringo_cluster_store_slow) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.node }} is slow. Stop other work on it, or replace it.
          runbook: docs/operations/nodes.md#a-slow-disk
      - alert: RingoNodeDown
        expr: up{job="ringo"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} cannot be scraped.
          runbook: docs/operations/nodes.md#replace-a-machine-or-a-disk
      - alert: RingoUnderReplicated
        expr: max(ringo_cluster_chunks_incomplete) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} chunks are under-replicated.'
          runbook: docs/operations/troubleshooting.md
      - alert: RingoJobFails
        expr: ringo_job_state >= 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The job {{ $labels.name }} on {{ $labels.instance }} keeps failing or has stalled.
          runbook: docs/operations/monitor.md#check-the-background-jobs
      - alert: RingoDiskFillsUp
        expr: ringo_disk_size_bytes > 0 and predict_linear(ringo_disk_free_bytes[6h], 3 * 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} will be full within three days.
          runbook: docs/operations/space.md#disk-full
      - alert: RingoClockJumped
        expr: max(ringo_clock_untrusted) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The clocks jumped, so no value expires and no lock ends.
          runbook: docs/operations/keep.md#if-removal-is-paused
      - alert: RingoRemovalPaused
        expr: max(ringo_removal_paused - ringo_clock_untrusted) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Most nodes are missing, or a recovery is unconfirmed, so nothing is deleted, erased or expired.
          runbook: docs/operations/keep.md#if-removal-is-paused
      - alert: RingoDamage
        expr: ringo_damaged_regions > 0 or ringo_disk_error > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is full, or has I/O errors or unrepaired corruption.
          runbook: docs/operations/recover.md#damaged-data
      - alert: RingoCertificateExpiresSoon
        expr: min(ringo_cluster_certificate_remaining_seconds) < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The certificate of a node expires within two weeks.
          runbook: docs/operations/certificates.md
      - alert: RingoCertificateExpires
        expr: min(ringo_cluster_certificate_remaining_seconds) < 86400
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The certificate of a node has expired, or expires within a day.
          runbook: docs/operations/certificates.md
      - alert: RingoBackupTooOld
        expr: min(abs(ringo_cluster_backup_age_seconds)) > 36 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No backup has succeeded in the last 36 hours.
          runbook: docs/operations/backup.md
      # Each node of a standby cluster exports the same figures. The lag keeps growing while no mirror runs.
      - alert: RingoStandbyLags
        expr: max(ringo_standby_lag_seconds < +Inf) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A standby is {{ $value | humanizeDuration }} behind its source. Check that its mirror runs.
          runbook: docs/operations/second-site.md
      - alert: RingoStandbyIncomplete
        expr: max(ringo_standby_incomplete_domains) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A standby has never been level with its source. Its first copy still runs, or its mirror has died.
          runbook: docs/operations/second-site.md
      - alert: RingoMirrorStopped
        expr: max(ringo_standby_stopped_domains) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The mirror has stopped for {{ $value }} buckets or domains.
          runbook: docs/operations/second-site.md
      # These totals have no names, so a token without permissions sees them. `ringo subscriptions` has the names.
      - alert: RingoSubscriptionLags
        expr: max(ringo_subscriptions_max_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A subscription is {{ $value | humanizeDuration }} behind. Check that its program runs.
          runbook: docs/operations/monitor.md#watch-the-lag-of-subscriptions
      - alert: RingoSubscriptionBroken
        expr: max(ringo_subscriptions{state=~"expired|deleted|invalid"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A subscription has missed entries, or has lost its domain or its position.
          runbook: docs/operations/monitor.md#watch-the-lag-of-subscriptions
      - alert: RingoSubscriptionLagUnknown
        expr: max(ringo_subscriptions{state="unknown"}) > 0 or max(ringo_subscriptions_complete) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The lag of some subscriptions is unknown.
          runbook: docs/operations/monitor.md#watch-the-lag-of-subscriptions
      - alert: RingoRequestsFail
        expr: >-
          sum(rate(ringo_http_request_duration_seconds_count{code=~"408|5.."}[5m]))
          > 0.01 * sum(rate(ringo_http_request_duration_seconds_count[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 1 % of the requests fail.
          runbook: docs/operations/troubleshooting.md
