# Prometheus alert rules for hubs that are scraped as the job "ctx-hub" (docs/hosting/running-a-hub.md). The delays outlast
# a leader election and a node's restart. Each runbook is a page of the ctx Hub manual.
groups:
  - name: ctx-hub
    rules:
      - alert: CtxHubDown
        expr: up{job="ctx-hub"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is not responding.'
          remedy: 'Check its log, then start it.'
          runbook: docs/using/troubleshooting.md#a-hub-is-down

      - alert: CtxHubNoLeader
        expr: ctx_hub_trouble{name="no_leader"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has no leader, and rejects writes.'
          remedy: 'Start or reconnect the missing nodes.'
          runbook: docs/hosting/cluster.md#handle-node-failures

      - alert: CtxHubNodeUnreachable
        expr: ctx_hub_nodes_reachable < ctx_hub_nodes
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot reach every node.'
          remedy: 'Run "ctx hub status" there to see which one. Start it, or check the network.'
          runbook: docs/hosting/cluster.md#handle-node-failures

      - alert: CtxHubNodeLagging
        expr: ctx_hub_trouble{name="node_lagging"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reports a node that is falling behind.'
          remedy: 'Run "ctx hub status" there to see the cause.'
          runbook: docs/hosting/cluster.md#handle-node-failures

      - alert: CtxHubHistoriesDiffer
        expr: ctx_hub_trouble{name="histories_differ"} == 1
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is in a cluster whose nodes have different histories.'
          remedy: 'Do not replace any node yet. Recover the cluster from a node that was not restored.'
          runbook: docs/hosting/cluster.md#recover-from-differing-histories

      - alert: CtxHubDatabaseOlder
        expr: ctx_hub_trouble{name="database_older"} == 1
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} found that its database has lost changes.'
          remedy: 'Run "ctx hub status" there, and repeat the removals that it has not.'
          runbook: docs/hosting/backup.md#if-a-database-goes-back-in-time

      - alert: CtxHubAccessUnconfirmed
        expr: ctx_hub_trouble{name="access_unconfirmed"} == 1
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} was restored or copied, and lets nobody in.'
          remedy: 'Remove anyone who has left, and run "ctx hub confirm-access" there.'
          runbook: docs/hosting/backup.md#confirm-who-has-access

      - alert: CtxHubSplitCluster
        expr: ctx_hub_trouble{name="split_cluster"} == 1
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is in a cluster that was recovered while old nodes still run.'
          remedy: 'Stop the old nodes, and empty their data directories.'
          runbook: docs/hosting/cluster.md#recover-from-the-loss-of-a-majority

      - alert: CtxHubMembership
        expr: ctx_hub_trouble{name="membership"} == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot vote.'
          remedy: 'Stop the node if it was removed. Otherwise, find out why it does not catch up.'
          runbook: docs/hosting/cluster.md#add-or-remove-a-node

      - alert: CtxHubVersions
        expr: ctx_hub_trouble{name="versions"} == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reports incompatible versions.'
          remedy: 'Upgrade every node to the same version.'
          runbook: docs/using/upgrading.md#upgrade-a-hub

      - alert: CtxHubDiskFull
        expr: ctx_hub_trouble{name="disk_full"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has a full disk, and cannot store entries.'
          remedy: 'Free up space. Writes resume automatically.'
          runbook: docs/hosting/backup.md#repair-a-hub

      - alert: CtxHubDiskLow
        expr: ctx_hub_trouble{name="disk_low"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is running out of disk space.'
          remedy: 'Free up space or use a larger disk.'
          runbook: docs/hosting/running-a-hub.md#plan-capacity

      - alert: CtxHubStorageFailed
        expr: ctx_hub_trouble{name=~"write_failed|disk_silent|log_damaged"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has a storage problem: {{ $labels.name }}.'
          remedy: 'Run "ctx hub status" there, and follow its advice.'
          runbook: docs/hosting/backup.md#repair-a-hub

      - alert: CtxHubDatabase
        expr: ctx_hub_trouble{name="database"} == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot use its database.'
          remedy: 'Check the database and the network.'
          runbook: docs/hosting/cluster.md#database-failures

      - alert: CtxHubCertificate
        expr: ctx_hub_trouble{name="certificate"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has a TLS certificate that is invalid or expires soon.'
          remedy: 'Replace the certificate.'
          runbook: docs/hosting/running-a-hub.md#use-your-own-certificate

      - alert: CtxHubSessions
        expr: ctx_hub_trouble{name="sessions"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is near its session limit.'
          remedy: 'Restart it with a higher --max-sessions.'
          runbook: docs/hosting/running-a-hub.md#configure-limits

      - alert: CtxHubLoopbackOnly
        expr: ctx_hub_trouble{name="loopback_only"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has users on other machines, but listens only on its own.'
          remedy: 'Restart it with its current options and --host 0.0.0.0.'
          runbook: docs/hosting/running-a-hub.md#restart-a-background-hub

      - alert: CtxHubNodeDeleted
        expr: ctx_hub_trouble{name="node_deleted"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'An update has deleted the Node.js that {{ $labels.instance }} runs on.'
          remedy: 'Restart the hub.'
          runbook: docs/hosting/running-a-hub.md#start-and-stop

      - alert: CtxHubMirrorStale
        expr: ctx_hub_trouble{name="mirror"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has a stale mirror, so readers may lack what was merged.'
          remedy: 'Run "ctx hub mirror" there to see why.'
          runbook: docs/hosting/mirrors.md#fix-a-stale-mirror

      - alert: CtxHubChatFailing
        expr: ctx_hub_trouble{name="chat"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has a chat that gets no posts.'
          remedy: 'Run "ctx hub chat" there to see why.'
          runbook: docs/hosting/chats.md#fix-a-chat-that-gets-no-posts

      - alert: CtxHubSemanticSearchDown
        expr: ctx_hub_trouble{name="semantic_search"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot run its model, so search matches keywords only.'
          remedy: 'Run "ctx hub status" to see why.'
          runbook: docs/hosting/running-a-hub.md#semantic-search

      - alert: CtxHubFileNotWritable
        expr: ctx_hub_trouble{name=~"hub_log|search_index"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot write a log or its search index: {{ $labels.name }}.'
          remedy: 'Check the free space and the permissions in its data directory.'
          runbook: docs/hosting/running-a-hub.md#check-hub-health
