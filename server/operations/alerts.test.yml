# Run by `promtool test rules`, and by tests/integration/alerts.test.ts. `stale`: Prometheus no longer reaches the node.
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: a healthy cluster raises no alert
    interval: 30s
    input_series:
      - { series: 'up{job="instaface", instance="n1"}', values: '1x40' }
      - { series: 'instaface_has_quorum{cluster="c", node="n1", instance="n1"}', values: '1x40' }
      - { series: 'instaface_has_quorum{cluster="c", node="n2", instance="n2"}', values: '1x40' }
      - { series: 'instaface_leading{cluster="c", node="n1", instance="n1"}', values: '1x40' }
      - { series: 'instaface_leading{cluster="c", node="n2", instance="n2"}', values: '0x40' }
      - { series: 'instaface_commit_index{cluster="c", node="n1", instance="n1"}', values: '5000+5000x40' }
      - { series: 'instaface_applied_index{cluster="c", node="n1", instance="n1"}', values: '5000+5000x40' }
      - { series: 'instaface_applied_index{cluster="c", node="n2", instance="n2"}', values: '1000+5000x40' }
      - { series: 'instaface_database_available{cluster="c", node="n1", instance="n1"}', values: '1x40' }
      - { series: 'instaface_database_behind_entries{cluster="c", node="n1", instance="n1"}', values: '300x40' }
      - { series: 'instaface_disk_bytes{cluster="c", node="n1", instance="n1"}', values: '100x40' }
      - { series: 'instaface_disk_free_bytes{cluster="c", node="n1", instance="n1"}', values: '50x40' }
      - { series: 'instaface_certificate_expires_seconds{cluster="c", node="n1", instance="n1"}', values: '9000000x40' }
      - { series: 'process_resident_memory_bytes{cluster="c", node="n1", instance="n1"}', values: '50x40' }
      - { series: 'instaface_memory_limit_bytes{cluster="c", node="n1", instance="n1"}', values: '100x40' }
      - { series: 'nodejs_heap_size_used_bytes{cluster="c", node="n1", instance="n1"}', values: '50x40' }
      - { series: 'instaface_heap_limit_bytes{cluster="c", node="n1", instance="n1"}', values: '100x40' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: []
  - name: a leader that is replaced within seconds raises no alert
    interval: 30s
    input_series:
      - { series: 'instaface_has_quorum{cluster="c", node="n2", instance="n2"}', values: '1x40' }
      - { series: 'instaface_leading{cluster="c", node="n1", instance="n1"}', values: '1x4 stale' }
      - { series: 'instaface_leading{cluster="c", node="n2", instance="n2"}', values: '0x4 1x36' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: []
  - name: a majority that stops leaves no quorum and no leader
    interval: 30s
    input_series:
      - { series: 'up{job="instaface", instance="n1"}', values: '1x4 0x36' }
      - { series: 'up{job="instaface", instance="n2"}', values: '1x4 0x36' }
      - { series: 'instaface_has_quorum{cluster="c", node="n3", instance="n3"}', values: '1x4 0x36' }
      - { series: 'instaface_leading{cluster="c", node="n1", instance="n1"}', values: '1x4 stale' }
      - { series: 'instaface_leading{cluster="c", node="n3", instance="n3"}', values: '0x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          [
            { value: 1, labels: '{alertname="InstafaceNoQuorum"}' },
            { value: 1, labels: '{alertname="InstafaceNoLeader"}' },
          ]
  - name: a node that stops is reported
    interval: 30s
    input_series:
      - { series: 'up{job="instaface", instance="n1"}', values: '1x40' }
      - { series: 'up{job="instaface", instance="n2"}', values: '1x4 0x36' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 3m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceNodeDown"}' }]
  - name: a node that is cut off is reported, and the others go on
    interval: 30s
    input_series:
      - { series: 'instaface_has_quorum{cluster="c", node="n1", instance="n1"}', values: '1x40' }
      - { series: 'instaface_has_quorum{cluster="c", node="n2", instance="n2"}', values: '1x4 0x36' }
      - { series: 'instaface_leading{cluster="c", node="n1", instance="n1"}', values: '1x40' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceNodeCutOff"}' }]
  - name: a node that falls behind is reported
    interval: 30s
    input_series:
      - { series: 'instaface_commit_index{cluster="c", node="n1", instance="n1"}', values: '0+500x40' }
      - { series: 'instaface_applied_index{cluster="c", node="n1", instance="n1"}', values: '0+500x40' }
      - { series: 'instaface_applied_index{cluster="c", node="n2", instance="n2"}', values: '0+100x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceNodeBehind"}' }]
  - name: a database that is away is reported
    interval: 30s
    input_series:
      - { series: 'instaface_database_available{cluster="c", node="n1", instance="n1"}', values: '1x4 0x36' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceDatabaseAway"}' }]
  - name: a database that the leader finds behind is reported
    interval: 30s
    input_series:
      - { series: 'instaface_leading{cluster="c", node="n1", instance="n1"}', values: '1x40' }
      - { series: 'instaface_leading{cluster="c", node="n2", instance="n2"}', values: '0x40' }
      - { series: 'instaface_database_behind_entries{cluster="c", node="n1", instance="n1"}', values: '9000x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceDatabaseBehind"}' }]
  - name: an old figure of a follower is no lagging database
    interval: 30s
    input_series:
      - { series: 'instaface_leading{cluster="c", node="n1", instance="n1"}', values: '1x40' }
      - { series: 'instaface_leading{cluster="c", node="n2", instance="n2"}', values: '0x40' }
      - { series: 'instaface_database_behind_entries{cluster="c", node="n1", instance="n1"}', values: '3x40' }
      - { series: 'instaface_database_behind_entries{cluster="c", node="n2", instance="n2"}', values: '9000x40' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: []
  - name: a disk that is nearly full is reported
    interval: 30s
    input_series:
      - { series: 'instaface_disk_bytes{cluster="c", node="n1", instance="n1"}', values: '100x40' }
      - { series: 'instaface_disk_free_bytes{cluster="c", node="n1", instance="n1"}', values: '50x4 9x36' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 6m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceDiskFull"}' }]
  - name: a full disk is reported
    interval: 30s
    input_series:
      - { series: 'instaface_disk_full{cluster="c", node="n1", instance="n1"}', values: '0x4 1x36' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceDiskRefusesWrites"}' }]
  - name: a certificate that expires within two weeks is reported
    interval: 30s
    input_series:
      - { series: 'instaface_certificate_expires_seconds{cluster="c", node="n1", instance="n1"}', values: '1209700x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceCertificateExpires"}' }]
  - name: a container near its limit is reported
    interval: 30s
    input_series:
      - { series: 'process_resident_memory_bytes{cluster="c", node="n1", instance="n1"}', values: '91x40' }
      - { series: 'instaface_memory_limit_bytes{cluster="c", node="n1", instance="n1"}', values: '100x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceMemoryShort"}' }]
  - name: a heap near its limit is reported, with its share
    interval: 30s
    input_series:
      - { series: 'nodejs_heap_size_used_bytes{cluster="c", node="n1", instance="n1"}', values: '95x40' }
      - { series: 'instaface_heap_limit_bytes{cluster="c", node="n1", instance="n1"}', values: '100x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceMemoryShort"}' }]
    alert_rule_test:
      - alertname: InstafaceMemoryShort
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c, node: n1, instance: n1 }
            exp_annotations:
              summary: n1 uses 95% of its memory.
              action: It is ended at its limit. Give it more memory, or smaller caches (docs/scaling.md).
  - name: a backup is reported when it is old, and when nothing reaches back to it
    interval: 1m
    input_series:
      - { series: 'instaface_backup_age_seconds{cluster="c", node="n1"}', values: '90000x20 95000x20 60x40' }
      - { series: 'instaface_backup_reached{cluster="c", node="n1"}', values: '1x50 0x30' }
      - { series: 'instaface_backup_reached{cluster="c", node="n2"}', values: '0x80' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 40m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceBackupOld"}' }]
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 75m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceBackupOutOfReach"}' }]
  - name: an archive that cannot be written is reported, and then its gap for an hour
    interval: 1m
    input_series:
      - { series: 'instaface_archive_writable{cluster="c", node="n1", instance="n1"}', values: '1x2 0x6 1x70' }
      - { series: 'instaface_archive_last_gap_seconds{cluster="c", node="n1", instance="n1"}', values: '_x10 600x70' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceArchiveFails"}' }]
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceArchiveGap"}' }]
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 75m, exp_samples: [] }
  - name: the decoder and the store of pictures are reported until they work
    interval: 1m
    input_series:
      - { series: 'instaface_picture_decoder_available{cluster="c", node="n1"}', values: '0x5 1x20' }
      - { series: 'instaface_picture_store_writable{cluster="c", node="n1"}', values: '1x9 0x5 1x10' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{ value: 1, labels: '{alertname="InstafacePictureDecoderFails"}' }]
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 14m
        exp_samples: [{ value: 1, labels: '{alertname="InstafacePictureStoreFails"}' }]
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [] }
  - name: a lack of space for uploads is reported if it lasts
    interval: 1m
    input_series:
      - { series: 'instaface_upload_space_available{cluster="c", node="n1"}', values: '1 0 1 0x5 1x5' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceUploadsLackSpace"}' }]
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [] }
  - name: a node that turns clients away for minutes is reported
    interval: 1m
    input_series:
      - { series: 'instaface_in_flight_full_total{cluster="c", node="n1"}', values: '0x9 10+10x9 100x9' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 18m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceRequestMemoryFull"}' }]
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 27m, exp_samples: [] }
  - name: a growing graph is reported before and after it outgrows the cache
    interval: 1m
    input_series:
      - { series: 'instaface_cache_fill_ratio{cluster="c", node="n1"}', values: '0.7x9 0.8x9 1x9 0.5x9' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 19m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceCacheNearlyFull"}' }]
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 29m
        exp_samples: [{ value: 1, labels: '{alertname="InstafaceCacheOutgrown"}' }]
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 35m, exp_samples: [] }
