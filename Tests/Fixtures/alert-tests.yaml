# For `promtool test rules`: each alert is quiet, fires, and ends. A check without `exp_alerts` expects no alert.
rule_files: [../../packaging/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
- name: a fast burn gives one alert, although two processes serve it
  interval: 1m
  input_series:
  - series: 'evenkeel_error_budget_burn_rate{cluster="shop", objective="shop/*", target="99.9%", window="3600s", instance="watch"}'
    values: 14x9 20x9 0x9
  - series: 'evenkeel_error_budget_burn_rate{cluster="shop", objective="shop/*", target="99.9%", window="3600s", instance="run"}'
    values: 14x9 20x9 0x9
  alert_rule_test:
  - {eval_time: 9m, alertname: EvenkeelErrorBudgetBurnsFast}
  - {eval_time: 11m, alertname: EvenkeelErrorBudgetBurnsFast}
  - eval_time: 13m
    alertname: EvenkeelErrorBudgetBurnsFast
    exp_alerts:
    - exp_labels: {cluster: shop, objective: "shop/*", target: "99.9%", severity: critical}
      exp_annotations:
        summary: "shop: shop/* has spent its error budget too fast in the last hour"
        description: "Run `evenkeel report --last 1h` to see the incidents and their causes."
  - {eval_time: 21m, alertname: EvenkeelErrorBudgetBurnsFast}

- name: a slow burn
  interval: 1m
  input_series:
  - series: 'evenkeel_error_budget_burn_rate{cluster="shop", objective="shop/*", target="99.9%", window="86400s"}'
    values: 2x19 4x19 2x9
  alert_rule_test:
  - {eval_time: 19m, alertname: EvenkeelErrorBudgetBurnsSlowly}
  - eval_time: 36m
    alertname: EvenkeelErrorBudgetBurnsSlowly
    exp_alerts:
    - exp_labels: {cluster: shop, objective: "shop/*", target: "99.9%", severity: warning}
      exp_annotations:
        summary: "shop: shop/* has spent its error budget too fast in the last day"
        description: "Run `evenkeel report --last 1d` to see the incidents and their causes."
  - {eval_time: 41m, alertname: EvenkeelErrorBudgetBurnsSlowly}

- name: a missed objective ends when a note excludes the incident
  interval: 1m
  input_series:
  - series: 'evenkeel_objective_met{cluster="shop", objective="shop/*", target="99.9%", exclusions="applied"}'
    values: 1x9 0x9 1x9
  - series: 'evenkeel_objective_met{cluster="shop", objective="shop/*", target="99.9%", exclusions="ignored"}'
    values: 1x9 0x19
  alert_rule_test:
  - {eval_time: 9m, alertname: EvenkeelObjectiveMissed}
  - eval_time: 16m
    alertname: EvenkeelObjectiveMissed
    exp_alerts:
    - exp_labels: {cluster: shop, objective: "shop/*", target: "99.9%", severity: warning}
      exp_annotations:
        summary: "shop: shop/* is below its target of 99.9%"
        description: "Run `evenkeel report --last 30d` to see which workloads have missed it."
  - {eval_time: 21m, alertname: EvenkeelObjectiveMissed}

- name: a run that stays stopped, but not one that is resumed at once
  interval: 1m
  input_series:
  - series: 'evenkeel_last_run_needs_person{cluster="shop", run="run-1"}'
    values: 0 1 1 0x6 1x9 0x9
  alert_rule_test:
  - {eval_time: 2m, alertname: EvenkeelRunNeedsPerson}
  - eval_time: 16m
    alertname: EvenkeelRunNeedsPerson
    exp_alerts:
    - exp_labels: {cluster: shop, run: run-1, severity: critical}
      exp_annotations:
        summary: "shop: run-1 has stopped, and waits for a person"
        description: "Run `evenkeel status` to see the reason and the next command."
  - {eval_time: 21m, alertname: EvenkeelRunNeedsPerson}

- name: a node that the watch sees cordoned
  interval: 1m
  input_series:
  - series: 'evenkeel_node_cordoned_timestamp_seconds{cluster="shop", node="w-1"}'
    values: 0x129 stale
  alert_rule_test:
  - {eval_time: 119m, alertname: EvenkeelNodeOutTooLong}
  - eval_time: 125m
    alertname: EvenkeelNodeOutTooLong
    exp_alerts:
    - exp_labels: {cluster: shop, node: w-1, severity: warning}
      exp_annotations:
        summary: "shop: Evenkeel cordoned w-1 more than 2 hours ago"
        description: "Run `evenkeel status`. After a drain by hand, run `evenkeel uncordon w-1`."
  - {eval_time: 131m, alertname: EvenkeelNodeOutTooLong}

- name: a node that only the journal shows cordoned
  interval: 1m
  input_series:
  - series: 'evenkeel_last_run_node_cordoned_timestamp_seconds{cluster="shop", node="w-2"}'
    values: 0x129 stale
  alert_rule_test:
  - eval_time: 125m
    alertname: EvenkeelNodeOutTooLong
    exp_alerts:
    - exp_labels: {cluster: shop, node: w-2, severity: warning}
      exp_annotations:
        summary: "shop: Evenkeel cordoned w-2 more than 2 hours ago"
        description: "Run `evenkeel status`. After a drain by hand, run `evenkeel uncordon w-2`."
  - {eval_time: 131m, alertname: EvenkeelNodeOutTooLong}

- name: a window that failed, until one is done
  interval: 1m
  input_series:
  - series: 'evenkeel_maintenance_last_window{maintenance="os-patch", outcome="failed"}'
    values: 0x9 1x9 0x9
  - series: 'evenkeel_maintenance_last_window{maintenance="os-patch", outcome="done"}'
    values: 1x9 0x9 1x9
  alert_rule_test:
  - {eval_time: 9m, alertname: EvenkeelMaintenanceIncomplete}
  - eval_time: 12m
    alertname: EvenkeelMaintenanceIncomplete
    exp_alerts:
    - exp_labels: {maintenance: os-patch, outcome: failed, severity: warning}
      exp_annotations:
        summary: "The last window of os-patch has left nodes without their maintenance"
        description: "Run `evenkeel status` to see what blocks them."
  - {eval_time: 22m, alertname: EvenkeelMaintenanceIncomplete}

- name: maintain is gone, until another pod takes its place
  interval: 1m
  input_series:
  - series: 'evenkeel_heartbeat_timestamp_seconds{cluster="shop", command="maintain", instance="old"}'
    values: 0+60x10 stale
  - series: 'evenkeel_heartbeat_timestamp_seconds{cluster="shop", command="maintain", instance="new"}'
    values: _x90 5400+60x10
  alert_rule_test:
  - {eval_time: 69m, alertname: EvenkeelMaintainSilent}
  - eval_time: 80m
    alertname: EvenkeelMaintainSilent
    exp_alerts:
    - exp_labels: {cluster: shop, severity: warning}
      exp_annotations:
        summary: "shop: `evenkeel maintain` has not checked for due maintenance for an hour"
        description: "No node is patched while it is silent. See whether its service runs, and read its log."
  - {eval_time: 92m, alertname: EvenkeelMaintainSilent}

- name: watch runs, but does not reach the cluster
  interval: 1m
  input_series:
  - series: 'evenkeel_heartbeat_timestamp_seconds{cluster="shop", command="watch", instance="a"}'
    values: 0+60x9 540x19 1800+60x10
  alert_rule_test:
  - {eval_time: 13m, alertname: EvenkeelNoData}
  - eval_time: 25m
    alertname: EvenkeelNoData
    exp_alerts:
    - exp_labels: {cluster: shop, severity: warning}
      exp_annotations:
        summary: "shop: `evenkeel watch` records no data"
        description: "This time is a gap in the report. See whether its service runs, and whether it reaches the cluster."
  - {eval_time: 31m, alertname: EvenkeelNoData}

- name: watch is gone
  interval: 1m
  input_series:
  - series: 'evenkeel_heartbeat_timestamp_seconds{cluster="shop", command="watch", instance="a"}'
    values: 0+60x9 stale _x49 3600+60x5
  alert_rule_test:
  - eval_time: 50m
    alertname: EvenkeelNoData
    exp_alerts:
    - exp_labels: {cluster: shop, severity: warning}
      exp_annotations:
        summary: "shop: `evenkeel watch` records no data"
        description: "This time is a gap in the report. See whether its service runs, and whether it reaches the cluster."
  - {eval_time: 62m, alertname: EvenkeelNoData}

- name: nothing was ever scraped
  interval: 1m
  input_series:
  - series: 'evenkeel_heartbeat_timestamp_seconds{cluster="shop", command="watch", instance="a"}'
    values: _x40 2400+60x5
  alert_rule_test:
  - {eval_time: 29m, alertname: EvenkeelNotScraped}
  - eval_time: 35m
    alertname: EvenkeelNotScraped
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: "Prometheus has no metrics from `evenkeel watch` or `evenkeel maintain`"
        description: "Start them with --metrics-listen, and check the scrape configuration."
  - {eval_time: 42m, alertname: EvenkeelNotScraped}
