# Alerts for a cluster. Prometheus reads this file by `rule_files`; `alerts.test.yml` tests it with `promtool test rules`.
groups:
  - name: instaface
    rules:
      - alert: InstafaceNoQuorum
        expr: max by (cluster) (instaface_has_quorum) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'No node of cluster {{ $labels.cluster }} reaches a majority. Queries are answered, mutations are refused.'
          action: Start the missing nodes again. If their disks are lost, see «A lost majority» in docs/backups.md.
      - alert: InstafaceNoLeader
        expr: max by (cluster) (instaface_leading) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Cluster {{ $labels.cluster }} has no leader. Mutations are refused.'
          action: '`instaface status` and the logs of the nodes say why none is elected.'
      - alert: InstafaceNodeDown
        expr: up{job=~".*instaface.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} does not answer Prometheus.'
          action: Start the node again, or remove it from the cluster. Each further failure may cost the majority.
      - alert: InstafaceNodeCutOff
        expr: instaface_has_quorum == 0 and on (cluster) max by (cluster) (instaface_has_quorum) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} runs, but does not reach a majority of cluster {{ $labels.cluster }}.'
          action: Look at its network, and whether it was unplugged (`instaface status`).
      - alert: InstafaceNodeBehind
        # Nodes are scraped at different moments, so only entries that were committed before the last scrapes count.
        expr: max by (cluster) (min_over_time(instaface_commit_index[1m])) - on (cluster) group_right () instaface_applied_index > 1000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} is at least {{ $value }} entries behind the leader of cluster {{ $labels.cluster }}.'
          action: Its disk, processor or network is too slow, or it is loading the log. Its answers are old.
      - alert: InstafaceDatabaseAway
        expr: min by (cluster) (instaface_database_available) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The database of cluster {{ $labels.cluster }} does not answer.'
          action: Mutations go on until the log is full (`behindEntriesMax`). `instaface doctor` says what is wrong with the database.
      - alert: InstafaceDatabaseBehind
        # A quarter of what the log may hold for the database by default.
        expr: max by (cluster) (instaface_database_behind_entries and on (cluster, node) instaface_leading == 1) > 8192
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The database of cluster {{ $labels.cluster }} lacks {{ $value }} entries.'
          action: It is slower than the mutations. At `behindEntriesMax`, mutations are refused.
      - alert: InstafaceDiskFull
        expr: instaface_disk_free_bytes / instaface_disk_bytes < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The disk of {{ $labels.node }} has {{ $value | humanizePercentage }} left.'
          action: On a full disk, mutations are refused. Free some space, or give the node a larger disk.
      - alert: InstafaceDiskRefusesWrites
        expr: instaface_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.node }} is full.'
          action: Free some space. The node then goes on by itself. Mutations are refused unless a majority of the nodes has space.
      - alert: InstafaceCertificateExpires
        expr: instaface_certificate_expires_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of {{ $labels.node }} expires in {{ $value | humanizeDuration }}.'
          action: Renew it. Nodes refuse each other when it has expired.
      - alert: InstafaceMemoryShort
        expr: process_resident_memory_bytes / instaface_memory_limit_bytes > 0.9 or nodejs_heap_size_used_bytes / instaface_heap_limit_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} uses {{ $value | humanizePercentage }} of its memory.'
          action: It is ended at its limit. Give it more memory, or smaller caches (docs/scaling.md).
      - alert: InstafaceBackupOld
        expr: min by (cluster) (instaface_backup_age_seconds) > 26 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The last backup of cluster {{ $labels.cluster }} is {{ $value | humanizeDuration }} old.'
          action: Read the log of the daily backup. It needs the token of an operator to tell the nodes (docs/backups.md).
      - alert: InstafaceBackupOutOfReach
        expr: max by (cluster) (instaface_backup_reached) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Cluster {{ $labels.cluster }} has no backup to which a log or an archive reaches back. Mutations may be lost with its database.'
          action: Make a backup. If nodes have logged ARCHIVE_FULL, back up more often, or raise INSTAFACE_ARCHIVE_BYTES_MAX (docs/backups.md).
      - alert: InstafaceArchiveFails
        expr: instaface_archive_writable == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} cannot write its archive.'
          action: Check that the folder of its archive exists, is writable and has space. The node keeps only 64 MiB of commits for it.
      - alert: InstafaceArchiveGap
        expr: time() - instaface_archive_last_gap_seconds < 3600
        labels: { severity: warning }
        annotations:
          summary: 'The archive of {{ $labels.node }} lacks commits.'
          action: Make a backup, unless another node has archived them. The log of the node names them (ARCHIVE_GAP).
      - alert: InstafacePictureDecoderFails
        expr: instaface_picture_decoder_available == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} cannot decode pictures.'
          action: Install the optional package sharp for its platform.
      - alert: InstafaceUploadsLackSpace
        expr: instaface_upload_space_available == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} refuses uploads, or soon will, to keep space for its log.'
          action: Free some space, enlarge the disk, or move INSTAFACE_PICTURE_STORE. `instaface doctor` names the folder.
      - alert: InstafacePictureStoreFails
        expr: instaface_picture_store_writable == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} cannot store large pictures.'
          action: Check that INSTAFACE_PICTURE_STORE is set, is writable and has space. `instaface doctor` and the log name the cause.
      - alert: InstafaceRequestMemoryFull
        expr: increase(instaface_in_flight_full_total[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} turns clients away, since its memory for requests and live queries is full.'
          action: Add a node, give this one more memory, or raise INSTAFACE_IN_FLIGHT_BYTES_MAX (docs/scaling.md).
      - alert: InstafaceCacheNearlyFull
        expr: instaface_cache_fill_ratio >= 0.75 < 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The graph takes {{ $value | humanizePercentage }} of its space in the cache of {{ $labels.node }}. From 90% on, it does not fit after a restart.'
          action: Give the node more memory, or raise INSTAFACE_CACHE_BYTES_MAX if it is set (docs/scaling.md).
      - alert: InstafaceCacheOutgrown
        expr: instaface_cache_fill_ratio >= 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The graph has outgrown the cache of {{ $labels.node }}, so more reads need the database.'
          action: Give the node more memory, or raise INSTAFACE_CACHE_BYTES_MAX if it is set (docs/scaling.md). If reads are fast enough, silence this alert.
