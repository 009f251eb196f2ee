# Alerts for services that use Tenure's library. They name no job or election, so use them as they are: add this file to
# `rule_files` in prometheus.yml, or put its groups into the `spec` of a PrometheusRule. See docs/start/production.md.
# kube-prometheus-stack reads that rule, and your PodMonitor, only if they have its label `release`.
#
# The labels `namespace` and `job` keep services and environments apart. If other labels do that for you, add them to
# each `by` and `on`.
groups:
  - name: tenure
    rules:
      # The rule selects no problem by name, so it also covers those of later versions.
      - alert: TenureHasAProblem
        expr: max by (namespace, job, tenure_election, tenure_problem) (tenure_election_problems) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.tenure_election }} in {{ $labels.job }} has the problem {{ $labels.tenure_problem }}."
          description: The dashboard and the health check's description have the cause and the fix.

      # Work that fails only every few minutes has gaps in its problem work_failing, which restart the rule above.
      - alert: TenureWorkKeepsFailing
        expr: >
          sum by (namespace, job, tenure_election) (increase(tenure_leadership_losses_total{tenure_reason="work_failed"}[1h])) > 2
          or sum by (namespace, job, tenure_election) (increase(tenure_group_partitions_failures_total[1h])) > 2
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.tenure_election }} in {{ $labels.job }} has failed repeatedly within an hour."
          description: The log has the exceptions.

      # A service without replicas reports no problem. The first part finds one service among several for a day, and the
      # second part fires for as long as Prometheus has no metric of Tenure at all.
      - alert: TenureIsSilent
        expr: >
          group by (namespace, job) (last_over_time(tenure_election_problems[1d]))
          unless group by (namespace, job) (tenure_election_problems)
          or absent_over_time(tenure_election_problems[1d])
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No replica of {{ or $labels.job "any service" }} reports Tenure's metrics.
          description: All replicas are down or wait for a startup step, or Prometheus does not scrape them.

      # A later success can end the problem job_failing, but the failed tick's work is still not done.
      - alert: TenureTickIsUndone
        expr: max by (namespace, job, tenure_election) (tenure_job_failed_ticks) > 0
        labels: { severity: warning }
        annotations:
          summary: "A tick of {{ $labels.tenure_election }} in {{ $labels.job }} is undone."
          description: Run the tick again on the dashboard, or dismiss it.

      # A pause is no problem, but is easy to forget. A job that never had a next tick runs only by hand, and one that has
      # no count of failed ticks was removed from the code. OpenTelemetry before 1.15.1 keeps exporting a paused job's
      # next tick, so this rule needs that version.
      - alert: TenureJobIsPaused
        expr: >
          group by (namespace, job, tenure_election) (last_over_time(tenure_job_next_tick_timestamp_seconds[7d]))
          unless on (namespace, job, tenure_election) tenure_job_next_tick_timestamp_seconds
          and on (namespace, job, tenure_election) tenure_job_failed_ticks
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.tenure_election }} in {{ $labels.job }} has had no next tick for a day."
          description: Resume the job on the dashboard, or silence this alert. It ends a week after the pause began.
