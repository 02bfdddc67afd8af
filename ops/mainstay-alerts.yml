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
      - alert: MainstayDiskLow
        expr: mainstay_journal_full == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is low on disk space: publishers are blocked"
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
          summary: "Data groups have no quorum: some queues, partitions or transactions are unavailable"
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
          summary: "A node is low on disk or memory, or much slower than the others, and leads no raft group"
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
          description: "A service was unresponsive for so long that retries have stopped. List the transactions with 'mainstay transaction list --parked', and resume them with 'mainstay transaction retry --all'."
