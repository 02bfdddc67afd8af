# Prometheus alerting rules for Mainstay's native metrics. Usage:
#   rule_files: [mainstay-alerts.yml]
#   scrape_configs: [{job_name: mainstay, static_configs: [{targets: ["node:8700"]}]}]
# `mainstay status` lists the problems that a node has detected, with advice.
groups:
  - name: mainstay
    rules:
      - alert: MainstayDown
        expr: up{job="mainstay"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: "Check that the process is running and read the end of its log. 'mainstay doctor' checks the machine."
      - alert: MainstayNotServing
        expr: mainstay_ready == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not serving clients"
          description: "A raft group has no leader or the journal is rejecting writes. Run 'mainstay status' for the cause and advice."
      - alert: MainstayJournalFailed
        expr: mainstay_journal_failed == 1
        labels: { severity: critical }
        annotations:
          summary: "Disk error on {{ $labels.instance }}"
          description: "No writes are acknowledged. Repair or replace the disk, then restart the node."
      - alert: MainstayDiskReserveReached
        expr: mainstay_disk_reserve_reached == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is low on disk space: publishers are blocked"
          description: "Other writes continue. Free disk space, or purge the largest queues and topics."
      - alert: MainstayDiskLow
        expr: mainstay_journal_full == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is out of disk space: all writes are rejected"
          description: "Free disk space, or purge the largest queues."
      - alert: MainstayDiskFills
        expr: predict_linear(mainstay_disk_free_bytes[1h], 4 * 3600) < 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within four hours at the current rate"
          description: "Find the growing queue with 'mainstay queue list --sort bytes'."
      - alert: MainstayMemoryLow
        expr: mainstay_memory_low == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is low on memory: publishers are blocked"
          description: "Check for consumers that do not acknowledge their messages, or give the node more memory."
      - alert: MainstayNodeAway
        expr: max by (code) (mainstay_problem{code="node-away"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A cluster node is unreachable from the other nodes"
          description: "'mainstay cluster status' shows the node and the remaining fault tolerance. Start the node. If its disk or machine is lost, run 'mainstay cluster replace NODE'."
      - alert: MainstayUnderReplicated
        expr: max by (code) (mainstay_problem{code="under-replicated"}) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Data groups have fewer in-sync replicas than they should"
          description: "Start or replace the nodes that are down. 'mainstay cluster status' shows the replicas that are being rebuilt."
      - alert: MainstayGroupsOffline
        expr: max by (code) (mainstay_problem{code="groups-offline"}) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Raft groups have no quorum: 'mainstay status' names the features that are unavailable"
          description: "Start the nodes that are down. 'mainstay cluster status --groups' shows the nodes of each group."
      - alert: MainstayDataLost
        expr: max by (code) (mainstay_problem{code="data-lost"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Queues or partitions were lost with a removed node"
          description: "'mainstay status' names them. Delete them and create them again."
      - alert: MainstayNodeImpaired
        expr: max by (code) (mainstay_problem{code="node-impaired"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A node is low on disk or memory, partitioned, or much slower than the others, and leads no raft group"
          description: "'mainstay cluster status' shows the node and the reason. The other nodes are handling its load."
      - alert: MainstayOutgoingCallsPaused
        expr: mainstay_problem{code="outgoing-calls-paused"} == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Transactions and jobs are paused on {{ $labels.instance }}"
          description: "When it is safe for the node to call your services, restart it without --pause-outgoing-calls."
      - alert: MainstayNoMajority
        expr: max by (code) (mainstay_problem{code="no-majority"}) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The cluster has lost its quorum: no writes are possible"
          description: "Start the nodes that are down. If a majority is permanently lost, 'mainstay cluster recover' restores service from a surviving node."
      - alert: MainstayClocksDiffer
        expr: max by (code) (mainstay_problem{code="clocks-differ"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Clock skew between nodes exceeds one second"
          description: "Messages can expire or be delivered too early or too late. 'mainstay status' shows which node is affected. Synchronize its clock with NTP."
      - alert: MainstayReleasesDiffer
        expr: count(count by (release) (mainstay_release)) > 1
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "The nodes have been running different releases for a day"
          description: "Complete the upgrade or roll it back. 'mainstay cluster status' shows the release of each node."
      - alert: MainstayBackupFailed
        expr: mainstay_problem{code="backup-failed"} == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The scheduled backup failed on {{ $labels.instance }}"
          description: "'mainstay status' shows the cause. The backup is retried every ten minutes."
      - alert: MainstayLinkCertificateEnds
        expr: mainstay_problem{code="link-certificate-ends"} == 1
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot renew its peer certificate"
          description: "When the certificate expires, the other nodes will reject this node. Search its log for 'Cannot renew' to find the cause."
      - alert: MainstayRaftGroupDown
        expr: mainstay_group_served == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Raft group {{ $labels.group }} on {{ $labels.instance }} is out of service"
          description: "Its services and queues are rejecting writes. The node's log shows the cause."
      - alert: MainstayRaftGroupRebuilt
        expr: increase(mainstay_group_rebuilds_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Raft group {{ $labels.group }} on {{ $labels.instance }} failed and was rebuilt"
          description: "Clients were stalled for one or two seconds. Save the node's log, which contains the cause."
      - alert: MainstayEvictionsHeld
        expr: mainstay_registry_protected > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Evictions are suspended on {{ $labels.instance }}: many instances stopped sending heartbeats at once"
          description: "These instances stay registered. Check for a network failure. 'mainstay registry protect' shows the counts."
      - alert: MainstaySyncSlow
        expr: rate(mainstay_journal_sync_seconds_total[5m]) / rate(mainstay_journal_syncs_total[5m]) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Fsync takes more than 100 ms on {{ $labels.instance }}"
          description: "Every publisher confirm and registration is delayed by this time. Check for other processes that use the disk."
      - alert: MainstayMessagesPileUp
        expr: sum by (instance) (mainstay_queue_messages{state="ready"}) > 100000 and sum by (instance) (deriv(mainstay_queue_messages{state="ready"}[15m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a growing backlog of {{ $value }} ready messages"
          description: "Consumers are too slow or disconnected. Find the queue with 'mainstay queue list --sort ready'."
      - alert: MainstayCertificateEnds
        expr: mainstay_certificate_end_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires in less than two weeks"
          description: "Replace the certificate and restart the node."
      - alert: MainstayTransactionsParked
        expr: mainstay_transactions_parked > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} transactions on {{ $labels.instance }} are parked and need an operator"
          description: "List them with 'mainstay transaction list --parked'. If a service was unresponsive until retries stopped, run 'mainstay transaction retry --all'. After a restore, run 'mainstay transaction resolve'."
      - alert: MainstayTransactionsStuck
        expr: sum(mainstay_transactions_stuck) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} transactions are stuck: a branch call keeps getting no result"
          description: "'mainstay status' names them, and 'mainstay transaction show GID' shows the call and its error. Repair that service."
      - alert: MainstayConsumerLagGrowing
        expr: max by (code) (mainstay_problem{code="consumer-lag-growing"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Consumer groups are falling behind"
          description: "'mainstay status' names them. Start or add consumers, or delete a group that is no longer used."
      - alert: MainstayQueueBacklogGrowing
        expr: max by (code) (mainstay_problem{code="queue-backlog-growing"}) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Queues have a backlog that is not shrinking"
          description: "'mainstay status' names them. Start or add consumers, or check why they do not acknowledge."
      - alert: MainstayCircuitBreakerOpen
        expr: max by (route) (max_over_time(mainstay_gateway_route_breaker_open[1m])) == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "The circuit breaker of route {{ $labels.route }} keeps opening"
          description: "'mainstay route show' names the service. Check its instances and their logs."
      - alert: MainstayGatewayErrors
        expr: sum by (route) (rate(mainstay_gateway_route_requests_total{status="5xx"}[5m])) / (sum by (route) (rate(mainstay_gateway_route_requests_total[5m])) > 0.1) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to route {{ $labels.route }} fail with 5xx"
          description: "Check the route's service: 503 means no instance or an open circuit breaker, and 504 a timeout."
      - alert: MainstayZnodesNearLimit
        expr: mainstay_problem{code="znodes-near-limit"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Znodes use 90 % of their size limit on {{ $labels.instance }}"
          description: "Delete unused znodes, or raise coordination.max-tree-bytes and the heap."
      - alert: MainstayDocumentsNearLimit
        expr: mainstay_problem{code="documents-near-limit"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Documents use 90 % of their size limit on {{ $labels.instance }}"
          description: "Delete unused documents, or raise documents.max-bytes and the heap."
      - alert: MainstayDocumentsStale
        expr: increase(mainstay_documents_stale_reads_total[3m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves documents that may be outdated"
          description: "The node cannot reach a majority, or is far behind. Run 'mainstay cluster status'."
      - alert: MainstayCommitSlow
        expr: histogram_quantile(0.99, rate(mainstay_raft_commit_duration_seconds_bucket[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One in a hundred writes takes over a second on {{ $labels.instance }}"
          description: "Compare the fsync and replication latency on the dashboard, to tell a slow disk from a slow network or follower."
      - alert: MainstayLoginFailures
        expr: sum by (listener) (rate(mainstay_login_failures_total[5m])) > 0.2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Logins on the {{ $labels.listener }} listener keep failing"
          description: "A client has old credentials or is guessing passwords. Check the clients of that listener whose credentials changed recently."
      - alert: MainstayProtocolErrors
        expr: sum by (protocol) (rate(mainstay_protocol_errors_total{protocol!~"gateway|zookeeper"}[5m])) / (sum by (protocol) (rate(mainstay_protocol_requests_total{protocol!~"gateway|zookeeper"}[5m])) > 1) > 0.25
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.protocol }} requests fail"
          description: "This includes the clients' own errors. Run 'mainstay status', then check the clients' logs."
      - alert: MainstayListenerMemoryHigh
        expr: mainstay_listener_memory_used_bytes / mainstay_listener_memory_limit_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "HTTP or gRPC clients hold most of the memory pool {{ $labels.pool }} on {{ $labels.instance }}"
          description: "Look for clients that send or read slowly, or give the node more memory."
      - alert: MainstayConnectionLimitReached
        expr: increase(mainstay_listener_connections_limited_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has reached its limit of {{ $labels.pool }} connections"
          description: "Look for a client that leaks connections, or give the node more memory."
      - alert: MainstayMetricsDropped
        expr: mainstay_metrics_dropped_series > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} omits {{ $value }} series, so sums by topic, group or route are too low"
          description: "Delete unused consumer groups, or raise metrics.max-series."
      # Every problem that has no alert of its own.
      - alert: MainstayProblem
        expr: max by (code) (mainstay_problem{code!~"backup-failed|circuit-breaker-open|clocks-differ|consumer-lag-growing|data-lost|documents-near-limit|groups-offline|link-certificate-ends|no-majority|node-away|node-impaired|outgoing-calls-paused|queue-backlog-growing|transactions-in-doubt|transactions-parked|transactions-stuck|under-replicated|znodes-near-limit"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The cluster has the problem {{ $labels.code }}"
          description: "'mainstay status' shows the details and what to do."
