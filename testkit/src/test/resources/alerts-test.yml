# For `promtool test rules`. Two nodes of a standby cluster export the same figures, and raise one alert.
rule_files: [../../../../docs/prometheus/alerts.yml]
tests:
  - name: the mirror dies after ten minutes, and runs again after thirty
    interval: 1m
    input_series:
      - {series: 'ringo_standby_lag_seconds{instance="a"}', values: 1x9 0+60x20 1x5}
      - {series: 'ringo_standby_lag_seconds{instance="b"}', values: 1x9 0+60x20 1x5}
    alert_rule_test:
      - {eval_time: 20m, alertname: RingoStandbyLags}
      - eval_time: 21m
        alertname: RingoStandbyLags
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A standby is 11m 0s behind its source. Check that its mirror runs.
              runbook: docs/operations/second-site.md
      - {eval_time: 30m, alertname: RingoStandbyIncomplete}
      - {eval_time: 32m, alertname: RingoStandbyLags}
  - name: a standby is never level
    interval: 4m
    input_series:
      - {series: 'ringo_standby_incomplete_domains{instance="a"}', values: 1 1 1 1 0}
      - {series: 'ringo_standby_lag_seconds{instance="a"}', values: +Inf +Inf 1 1 1}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingoStandbyIncomplete}
      - eval_time: 10m
        alertname: RingoStandbyIncomplete
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A standby has never been level with its source. Its first copy still runs, or its mirror has died.
              runbook: docs/operations/second-site.md
      - {eval_time: 10m, alertname: RingoStandbyLags}
      - {eval_time: 16m, alertname: RingoStandbyIncomplete}
  - name: the mirror of two buckets stops
    interval: 1m
    input_series:
      - {series: 'ringo_standby_stopped_domains{instance="a"}', values: 0x4 2x5}
      - {series: 'ringo_standby_stopped_domains{instance="b"}', values: 0x4 2x5}
    alert_rule_test:
      - {eval_time: 6m, alertname: RingoMirrorStopped}
      - eval_time: 7m
        alertname: RingoMirrorStopped
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The mirror has stopped for 2 buckets or domains.
              runbook: docs/operations/second-site.md
  - name: a subscription stops, and one node cannot measure it
    interval: 1m
    input_series:
      - {series: 'ringo_subscriptions_max_lag_seconds{instance="a"}', values: 0+60x20}
      - {series: 'ringo_subscriptions_max_lag_seconds{instance="b"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'ringo_subscriptions{instance="b",state="unknown"}', values: 1x20}
      - {series: 'ringo_subscriptions{instance="a",state="expired"}', values: 0x9 1x10}
    alert_rule_test:
      - {eval_time: 15m, alertname: RingoSubscriptionLags}
      - eval_time: 16m
        alertname: RingoSubscriptionLags
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A subscription is 16m 0s behind. Check that its program runs.
              runbook: docs/operations/monitor.md#watch-the-lag-of-subscriptions
      - eval_time: 16m
        alertname: RingoSubscriptionLagUnknown
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The lag of some subscriptions is unknown.
              runbook: docs/operations/monitor.md#watch-the-lag-of-subscriptions
      - {eval_time: 19m, alertname: RingoSubscriptionBroken}
      - eval_time: 20m
        alertname: RingoSubscriptionBroken
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A subscription has missed entries, or has lost its domain or its position.
              runbook: docs/operations/monitor.md#watch-the-lag-of-subscriptions
