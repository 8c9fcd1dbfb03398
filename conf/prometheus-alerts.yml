# Alert rules for Prometheus 2 and later. List this file in `rule_files`, and scrape the management port of every node with the job name
# rtm-locks. src/docs/operating/alerts.md explains each alert and its remedy.
#
# Severity "page" means that clients are affected, or will be after one more failure. Severity "ticket" can wait for working hours.
groups:
  - name: rtm-locks
    rules:
      - alert: RtmNodeDown
        expr: up{job="rtm-locks"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is not responding"

      - alert: RtmNoQuorum
        expr: rtm_quorum == 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a quorum of nodes"

      - alert: RtmShardWithoutLeader
        expr: rtm_shards_without_leader > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the leaders of {{ $value }} shards"

      - alert: RtmNotReady
        expr: rtm_ready == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has not been ready for 5 minutes"

      - alert: RtmReplicaStopped
        expr: rtm_condition{condition="replica_stopped"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot load the data of some shards: keep its data folder, and look for replica-failed in its log"

      - alert: RtmGrantsHeld
        expr: rtm_condition{condition="grants_held"} == 1
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} grants no locks until those from before a loss of state have expired"

      - alert: RtmNodeMissing
        expr: rtm_nodes < rtm_cluster_size
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} can reach only {{ $value }} nodes: one more failure can stop the cluster"

      - alert: RtmReplicasMissing
        expr: rtm_replicas_missing > 0 and rtm_nodes >= rtm_cluster_size
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} sees {{ $value }} replicas without a node, although all nodes are up: one came back under another name"

      - alert: RtmReplicaBehind
        expr: rtm_replica_lag_entries > 10000
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "A replica of a shard that {{ $labels.instance }} leads is {{ $value }} entries behind"

      - alert: RtmReplicaRestarts
        expr: increase(rtm_replica_restarts_total[15m]) > 3
        labels: {severity: ticket}
        annotations:
          summary: "Replicas on {{ $labels.instance }} keep restarting"

      - alert: RtmCommandsFail
        expr: increase(rtm_command_failures_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Commands are failing with an internal error on {{ $labels.instance }}"

      - alert: RtmInternalErrors
        expr: increase(rtm_internal_errors_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has had internal errors in the scope {{ $labels.scope }}: look for internal-error in its log"

      - alert: RtmLogLinesDropped
        expr: increase(rtm_log_lines_dropped_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} drops log lines, because their reader is too slow"

      - alert: RtmLeadersRestless
        expr: increase(rtm_leader_changes_total{change="lost"}[15m]) > 30
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has lost the leadership of shards {{ $value }} times in 15 minutes"

      - alert: RtmQueueGrows
        expr: rtm_queued_commands > 5000
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} commands are waiting to be committed on {{ $labels.instance }}"

      - alert: RtmCommandsSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_command_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the requests to {{ $labels.instance }} take longer than {{ $value }} s"

      - alert: RtmCommandsUndecided
        expr: sum by (instance) (rate(rtm_commands_total{code=~"-14002|-14009|-12018|-12019"}[5m])) > 0.1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot execute requests, or does not know their outcome"

      - alert: RtmEventsSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_event_delivery_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the events of {{ $labels.instance }} reach clients later than {{ $value }} s after the commit"

      - alert: RtmSlowConsumers
        expr: rate(rtm_slow_consumer_cuts_total[5m]) > 0.1 or rate(rtm_subscriptions_fell_behind_total[5m]) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Clients of {{ $labels.instance }} are reading too slowly"

      - alert: RtmRefusals
        expr: sum by (instance, limit) (rate(rtm_refusals_total[5m])) > 10
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is refusing {{ $value }} requests per second because of the limit {{ $labels.limit }}"

      - alert: RtmConnectionsRefused
        expr: rate(rtm_refusals_total{limit="connections"}[5m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has reached limits.connections and is refusing clients"

      - alert: RtmLoginsRefused
        expr: rate(rtm_logins_total{result="refused"}[5m]) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is refusing {{ $value }} login tokens per second"

      - alert: RtmLoginsFail
        expr: rate(rtm_logins_total{result="failed"}[5m]) > 0.1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Clients cannot log in to {{ $labels.instance }} because shards are not responding"

      - alert: RtmAnonymous
        expr: rtm_anonymous == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Clients can log in to {{ $labels.instance }} as any user"

      - alert: RtmEventLoopStuck
        expr: rtm_event_loop_stuck_seconds >= 5
        labels: {severity: page}
        annotations:
          summary: "An event loop of {{ $labels.instance }} has been blocked for {{ $value }} s"

      - alert: RtmEventLoopLag
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_event_loop_lag_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the tasks of {{ $labels.instance }} wait longer than {{ $value }} s for an event loop"

      - alert: RtmMessagesDropped
        expr: sum by (instance, kind) (rate(rtm_node_messages_dropped_total[5m])) > 0.1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} keeps receiving messages from other nodes that it has to drop"

      - alert: RtmStateNearlyFull
        expr: rtm_state_bytes / rtm_state_budget_bytes > 0.8
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its budget for state"

      - alert: RtmUserNearShare
        expr: rtm_state_largest_user_bytes / rtm_state_user_budget_bytes > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "One user has used {{ $value | humanizePercentage }} of their share of the state on {{ $labels.instance }}"

      - alert: RtmWebhookBehind
        expr: max by (job) (rtm_webhook_delay_seconds) > 120
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "An event has been waiting for the receiver of a webhook for {{ $value }} s"

      - alert: RtmWebhookEventsDropped
        expr: increase(rtm_webhook_dropped_total[15m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has dropped events that a webhook had not delivered"

      - alert: RtmDiskFull
        expr: rtm_disk_full == 1
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"

      - alert: RtmDiskStalled
        expr: rtm_disk_stalled == 1
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is not responding"

      - alert: RtmDiskSpaceLow
        expr: rtm_disk_free_bytes < 1e9 and rtm_disk_log_bytes > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B left"

      - alert: RtmDiskSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_disk_sync_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the syncs of {{ $labels.instance }} take longer than {{ $value }} s"

      - alert: RtmSnapshotsMissing
        expr: rtm_disk_snapshot_age_seconds > 3600 and rtm_disk_log_bytes > 1e9
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has not written a snapshot for {{ $value }} s, and its log is growing"

      - alert: RtmMemoryFull
        expr: >-
          sum by (job, instance) (jvm_memory_used_bytes{area="heap"})
          / sum by (job, instance) (jvm_memory_max_bytes{area="heap"} > 0) > 0.9
          and on (job, instance) rtm_ready
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} uses more than 90 % of its heap"

      - alert: RtmFilesFull
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) rtm_ready
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its file descriptors"
