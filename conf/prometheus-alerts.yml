# Alert rules for Prometheus 2 and later. List this file in `rule_files`, and scrape the management port of every node with the job name
# rtm-locks. Adjust the thresholds to your load.
#
# Each description is the remedy in short. runbook_url is the alert's entry in the manual: put the address of your copy in front of it.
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
          description: >-
            Check the address and the process, find out why it has exited, and start it again. If the machine is lost, replace the node.
          runbook_url: manual/operating/runbook.md#a-node-has-exited

      - alert: RtmNoQuorum
        expr: rtm_quorum == 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a quorum of nodes"
          description: >-
            If only one node reports this, it is isolated, and its clients move to the others. If all do, start the missing nodes, and check
            that the cluster ports are open between them.
          runbook_url: manual/operating/runbook.md#a-node-is-not-ready

      - alert: RtmShardWithoutLeader
        expr: rtm_shards_without_leader > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the leaders of {{ $value }} shards"
          description: >-
            Requests for the channels of these shards fail with -14009. Start any node that is missing, and check for RtmNoQuorum,
            RtmReplicaStopped and RtmEventLoopStuck. If only one node reports this, restart that node.
          runbook_url: manual/operating/runbook.md#a-node-is-not-ready

      - alert: RtmNotReady
        expr: rtm_ready == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has not been ready for 5 minutes"
          description: >-
            Ask /health/ready for the reason before you restart the node. If it was drained, stop or restart it.
          runbook_url: manual/operating/runbook.md#a-node-is-not-ready

      - alert: RtmReplicaStopped
        expr: rtm_condition{condition="replica_stopped"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot load the data of some shards: keep its data folder, and look for replica-failed in its log"
          description: >-
            The other nodes have not replaced these replicas within a minute. Do not delete the data folder. If this began with an upgrade,
            go back to the previous release.
          runbook_url: manual/operating/runbook.md#a-node-is-not-ready

      - alert: RtmDataLost
        expr: rtm_condition{condition=~"no_cluster|data_lost"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} waits for an operator, because it or most replicas of a shard have no data"
          description: >-
            Mount the missing volumes, and restart their nodes. If the disks are lost, use data restore. Only a new installation needs init.
          runbook_url: manual/operating/runbook.md#a-node-is-not-ready

      - alert: RtmOtherCluster
        expr: rtm_condition{condition=~"other_cluster|second_cluster|replaced"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has met another cluster with the same name and secret"
          description: >-
            /health/ready names the other nodes, and says whether this one still serves. Stop the cluster that you do not want, and keep its
            data folders.
          runbook_url: manual/operating/runbook.md#a-node-is-not-ready

      - alert: RtmGrantsHeld
        expr: rtm_condition{condition="grants_held"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} grants no locks until those from before a loss of state have expired"
          description: >-
            After a restore, or init without --new, the service waits until the forgotten locks have expired. /health/ready says when that
            ends. Restarting does not shorten the wait, but rtm-locks resume-grants does.
          runbook_url: manual/operating/runbook.md#requests-fail

      - alert: RtmNodeMissing
        expr: rtm_nodes < rtm_cluster_size
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} can reach only {{ $value }} nodes: one more failure can stop the cluster"
          description: >-
            Start the missing node. If it is already running, look for not-let-in in its log.
          runbook_url: manual/operating/runbook.md#a-node-or-a-replica-is-missing

      - alert: RtmReplicasMissing
        expr: rtm_replicas_missing > 0 and rtm_nodes >= rtm_cluster_size
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} sees {{ $value }} replicas without a node, although all nodes are up: one came back under another name"
          description: >-
            One more failure could stop these shards. The log event replicas-missing names the node that is gone: remove it with rtm-locks
            nodes remove.
          runbook_url: manual/operating/runbook.md#a-node-or-a-replica-is-missing

      - alert: RtmReplicaBehind
        expr: rtm_replica_lag_entries > 10000
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "A replica of a shard that {{ $labels.instance }} leads is {{ $value }} entries behind"
          description: >-
            This is normal just after a restart. If it lasts, check the CPU, memory and network of the node with that replica.
          runbook_url: manual/operating/runbook.md#a-node-or-a-replica-is-missing

      - alert: RtmReplicaRestarts
        expr: increase(rtm_replica_restarts_total[15m]) > 3
        labels: {severity: ticket}
        annotations:
          summary: "Replicas on {{ $labels.instance }} keep restarting"
          description: >-
            The log event replica-failed says why. Check the disk, and go back to the previous release if this began with an upgrade.
          runbook_url: manual/operating/runbook.md#a-node-or-a-replica-is-missing

      - alert: RtmCommandsFail
        expr: increase(rtm_command_failures_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Commands are failing with an internal error on {{ $labels.instance }}"
          description: >-
            A command has hit a bug, so the shard skipped it and paused to rebuild its state. A client whose request was skipped gets
            INTERNAL_ERROR. Report the log event command-failed. If a lock in the channel that it names is stuck, revoke it. A deadline that
            fails is suspended until the shard gets a new leader, and other deadlines fire one to four seconds late.
          runbook_url: manual/operating/runbook.md#the-node-reports-a-bug

      - alert: RtmInternalErrors
        expr: increase(rtm_internal_errors_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has had internal errors in the scope {{ $labels.scope }}: look for internal-error in its log"
          description: >-
            The node has hit a bug, and has ended what it affected. Report the stack trace of the log event internal-error. That event
            appears at most every 30 s for the same cause. In the scope connection, one client got the close code 1013 and resumes its
            session, or one HTTP request got 504. In the scope stream, requests to a shard or a message between nodes are sent again within
            about a second. In the scope term, a shard gets a new leader. In the scope replica, the other replicas replace one, or a single
            node exits with status 70. In the scope task, one run of a task was ended, and a periodic task runs again.
          runbook_url: manual/operating/runbook.md#the-node-reports-a-bug

      - alert: RtmLogLinesDropped
        expr: increase(rtm_log_lines_dropped_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} drops log lines, because their reader is too slow"
          description: >-
            Clients are not affected. Check the program that reads the node's standard error, such as a container's log driver.
          runbook_url: manual/operating/runbook.md#the-log-has-gaps

      - alert: RtmLeadersRestless
        expr: increase(rtm_leader_changes_total{change="lost"}[15m]) > 30
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has lost the leadership of shards {{ $value }} times in 15 minutes"
          description: >-
            Each change interrupts a shard for about a second. Look for packet loss, and for overload or pauses in
            rtm_event_loop_lag_seconds and jvm_gc_pause_seconds_max.
          runbook_url: manual/operating/runbook.md#requests-are-slow

      - alert: RtmQueueGrows
        expr: rtm_queued_commands > 5000
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} commands are waiting to be committed on {{ $labels.instance }}"
          description: >-
            The node is short of CPU time, or a replica is slow. rtm_commands_total shows which operation has increased. Add CPUs or nodes.
          runbook_url: manual/operating/runbook.md#requests-are-slow

      - alert: RtmCommandsSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_command_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the requests to {{ $labels.instance }} take longer than {{ $value }} s"
          description: >-
            A high rtm_event_loop_lag_seconds points to a busy node, and a high rtm_queued_commands to busy shards. If both are low, check
            the network between the nodes.
          runbook_url: manual/operating/runbook.md#requests-are-slow

      - alert: RtmCommandsUndecided
        expr: sum by (instance) (rate(rtm_commands_total{code=~"-14002|-14009|-12018|-12019"}[5m])) > 0.1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot execute requests, or does not know their outcome"
          description: >-
            Clients get -14009 or -14002, and retry. This is normal for a few seconds after a node is lost. If it continues, check whether
            each node is ready.
          runbook_url: manual/operating/runbook.md#requests-fail

      - alert: RtmEventsSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_event_delivery_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the events of {{ $labels.instance }} reach clients later than {{ $value }} s after the commit"
          description: >-
            Usually an active channel has many subscribers on one node, or a lot of storage. rtm_events_delivered_total shows the load.
            Spread the clients over more nodes.
          runbook_url: manual/operating/runbook.md#requests-are-slow

      - alert: RtmSlowConsumers
        expr: rate(rtm_slow_consumer_cuts_total[5m]) > 0.1 or rate(rtm_subscriptions_fell_behind_total[5m]) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Clients of {{ $labels.instance }} are reading too slowly"
          description: >-
            These clients get a fresh snapshot or are disconnected. Write less to the storage of busy channels, or raise
            limits.queuedBytesPerConnection.
          runbook_url: manual/operating/runbook.md#requests-are-slow

      - alert: RtmRefusals
        expr: sum by (instance, limit) (rate(rtm_refusals_total[5m])) > 10
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is refusing {{ $value }} requests per second because of the limit {{ $labels.limit }}"
          description: >-
            The log event request-limited names the user and the setting. Fix the client, or raise the limit if legitimate clients reach it.
            The usual cause of acquire_per_second and ops_per_second is a client that polls instead of waiting with retry. work_per_user and
            sessions_per_user point to a flood, a cluster that is too small for its heaviest user, or a limit that you have set.
            shard_backlog means more requests than a shard can log, or one user with many large replies under way. disk_space means a full
            disk. buffer_bytes points to clients that leave requests unfinished or do not read, and closed_session_bytes to one that opens
            new sessions in a loop. bad_frames and login_time point to a port scan or a broken client.
          runbook_url: manual/operating/runbook.md#clients-run-into-a-limit

      - alert: RtmConnectionsRefused
        expr: rate(rtm_refusals_total{limit=~"connections|connection_memory"}[5m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is full and is refusing clients or subscriptions"
          description: >-
            For the limit connections, add nodes, or raise limits.connections within the node's capacity. For connection_memory, the
            connections' share of the heap is full: add nodes or raise the heap.
          runbook_url: manual/operating/runbook.md#clients-cannot-connect-or-log-in

      - alert: RtmLoginsRefused
        expr: rate(rtm_logins_total{result="refused"}[5m]) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is refusing {{ $value }} login tokens per second"
          description: >-
            The tokens are invalid or have expired. rtm_commands_total counts logins by their code, and rtm-locks token check explains one
            token.
          runbook_url: manual/operating/runbook.md#clients-cannot-connect-or-log-in

      - alert: RtmLoginsFail
        expr: rate(rtm_logins_total{result="failed"}[5m]) > 0.1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Clients cannot log in to {{ $labels.instance }} because shards are not responding"
          description: >-
            Clients cannot resume their sessions. Start any node that is missing, and check whether each node is ready.
          runbook_url: manual/operating/runbook.md#a-node-is-not-ready

      - alert: RtmAnonymous
        expr: rtm_anonymous == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Clients can log in to {{ $labels.instance }} as any user"
          description: >-
            Turn insecure.anonymous off, and require login tokens.
          runbook_url: manual/operating/runbook.md#clients-cannot-connect-or-log-in

      - alert: RtmEventLoopStuck
        expr: rtm_event_loop_stuck_seconds >= 5
        labels: {severity: page}
        annotations:
          summary: "An event loop of {{ $labels.instance }} has been blocked for {{ $value }} s"
          description: >-
            The shards or clients on that loop get no replies. Report the stack that the node logs, or a thread dump from jcmd PID
            Thread.print. After 30 s, the node exits with status 1. Time spent suspended or waiting for a processor does not count.
          runbook_url: manual/operating/runbook.md#the-node-reports-a-bug

      - alert: RtmEventLoopLag
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_event_loop_lag_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the tasks of {{ $labels.instance }} wait longer than {{ $value }} s for an event loop"
          description: >-
            The node is short of CPU time, or pauses for garbage collection (see jvm_gc_pause_seconds_max). Add CPUs, memory or nodes.
          runbook_url: manual/operating/runbook.md#requests-are-slow

      - alert: RtmMessagesDropped
        expr: sum by (instance, kind) (rate(rtm_node_messages_dropped_total[5m])) > 0.1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} keeps receiving messages from other nodes that it has to drop"
          description: >-
            This is normal for a few minutes after a restart. If it continues, look for a node of another version or cluster that can reach
            the cluster ports.
          runbook_url: manual/operating/runbook.md#a-node-or-a-replica-is-missing

      - alert: RtmStateNearlyFull
        expr: rtm_state_bytes / rtm_state_budget_bytes > 0.8
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its budget for state"
          description: >-
            Refusals begin at 87.5%. Find the users with the most state on the admin page, and remove what is not needed, or give every node
            a larger heap.
          runbook_url: manual/operating/runbook.md#memory-or-files-run-out

      - alert: RtmPermanentStateHigh
        expr: rtm_state_permanent_bytes / rtm_state_permanent_budget_bytes > 0.7
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Permanent locks and storage have used {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}"
          description: >-
            At 100%, new permanent locks and larger storage are refused. Remove channels that are no longer used, or give every node a
            larger heap.
          runbook_url: manual/operating/runbook.md#permanent-locks-and-storage-fill-up

      - alert: RtmUserNearShare
        expr: rtm_state_largest_user_bytes / rtm_state_user_budget_bytes > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "One user has used {{ $value | humanizePercentage }} of their share of the state on {{ $labels.instance }}"
          description: >-
            The admin page shows who. If it is your backend, raise limits.statePercentPerUser or the heap. Otherwise sign the user out and
            remove their data.
          runbook_url: manual/operating/runbook.md#memory-or-files-run-out

      - alert: RtmWebhookBehind
        expr: max by (job) (rtm_webhook_delay_seconds) > 120
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "An event has been waiting for the receiver of a webhook for {{ $value }} s"
          description: >-
            The receiver is down, refuses an event or is too slow. rtm-locks webhooks refused shows the events that fail, and why. If
            nothing fails and nothing is delivered, check that all nodes have the webhook.
          runbook_url: manual/operating/runbook.md#a-webhook-is-behind

      - alert: RtmWebhookEventsDropped
        expr: increase(rtm_webhook_dropped_total[15m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has dropped events that a webhook had not delivered"
          description: >-
            The log event webhook-events-dropped names the webhook. Repair its receiver, which then gets a journal.gap. To get through
            longer outages, raise journal.bytesPerShard or journal.keepSeconds.
          runbook_url: manual/operating/runbook.md#a-webhook-is-behind

      - alert: RtmDiskFull
        expr: rtm_disk_full == 1
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          description: >-
            Free up space or enlarge the disk, but never delete the node's files in data.dir.
          runbook_url: manual/operating/runbook.md#a-disk-is-full-or-slow

      - alert: RtmDiskStalled
        expr: rtm_disk_stalled == 1
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is not responding"
          description: >-
            Check the disk, its controller, or the network path to a remote volume, for example with dmesg and iostat -x 1. Restarting the
            node does not help.
          runbook_url: manual/operating/runbook.md#a-disk-is-full-or-slow

      - alert: RtmDiskTooSlow
        expr: rtm_condition{condition="disk_slow"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is too slow for a failover"
          description: >-
            If another node fails now, owners can lose their locks. Check whether the volume is throttled, for example with iostat -x 1.
          runbook_url: manual/operating/runbook.md#a-disk-is-full-or-slow

      - alert: RtmDiskSpaceLow
        expr: rtm_disk_free_bytes < 1e9 and rtm_disk_log_bytes > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B left"
          description: >-
            Make room before the disk is full, but never delete the node's files in data.dir.
          runbook_url: manual/operating/runbook.md#a-disk-is-full-or-slow

      - alert: RtmDiskSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(rtm_disk_sync_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "1 % of the syncs of {{ $labels.instance }} take longer than {{ $value }} s"
          description: >-
            The disk is usually shared or remote. Give data.dir a local SSD of its own.
          runbook_url: manual/operating/runbook.md#a-disk-is-full-or-slow

      - alert: RtmSnapshotsMissing
        expr: rtm_disk_snapshot_age_seconds > 3600 and rtm_disk_log_bytes > 1e9
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has not written a snapshot for {{ $value }} s, and its log is growing"
          description: >-
            The log slows the next start and fills the disk. The log events data-repaired and data-status-changed say what is wrong.
          runbook_url: manual/operating/runbook.md#a-disk-is-full-or-slow

      - alert: RtmMemoryFull
        expr: >-
          sum by (job, instance) (jvm_memory_used_bytes{area="heap"})
          / sum by (job, instance) (jvm_memory_max_bytes{area="heap"} > 0) > 0.9
          and on (job, instance) rtm_ready
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} uses more than 90 % of its heap"
          description: >-
            rtm_connections, rtm_sessions, rtm_channels and rtm_waiters show what has grown. Give the node more memory, add nodes, or lower
            the limits.
          runbook_url: manual/operating/runbook.md#memory-or-files-run-out

      - alert: RtmFilesFull
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) rtm_ready
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its file descriptors"
          description: >-
            The process needs one for each connection and 150 for itself. Raise LimitNOFILE in systemd, or ulimit -n, above
            limits.connections.
          runbook_url: manual/operating/runbook.md#memory-or-files-run-out

      - alert: RtmCertificateExpiresSoon
        expr: (rtm_certificate_end_time_seconds > 0) - time() < 7 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A certificate in the {{ $labels.section }} settings of {{ $labels.instance }} expires within a week"
          description: >-
            The log event certificate-ends names the file and the certificate. Renew it, or remove an authority that is no longer needed.
            The node needs no restart. The event is logged once a day, also for a certificate in the chain.
          runbook_url: manual/operating/runbook.md#a-certificate-expires-or-a-changed-file-is-not-used

      - alert: RtmCertificateExpires
        expr: (rtm_certificate_end_time_seconds > 0) - time() < 6 * 3600
        labels: {severity: page}
        annotations:
          summary: "A certificate in the {{ $labels.section }} settings of {{ $labels.instance }} has expired, or will within six hours"
          description: >-
            After that, new connections fail, and a restarted node cannot join its cluster. The log event certificate-ends names the file.
            Renew the certificate now.
          runbook_url: manual/operating/runbook.md#a-certificate-expires-or-a-changed-file-is-not-used

      - alert: RtmFileNotInUse
        expr: rtm_stale_files > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} does not use the changed file of a certificate, key or secret"
          description: >-
            The log event whose name ends in -unusable, or secret-not-in-use, says why. Correct the file before the next restart, which
            could otherwise fail. A new login or cluster secret needs a rolling restart.
          runbook_url: manual/operating/runbook.md#a-certificate-expires-or-a-changed-file-is-not-used
