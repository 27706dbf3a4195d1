# TiDB instead of MySQL, for a graph that is too large for one machine. Install PingCAP's operator first
# (https://docs.pingcap.com/tidb-in-kubernetes/stable), then apply this file, and run once:
#   create database instaface; create user instaface identified by '…'; grant all on instaface.* to instaface;
apiVersion: v1
kind: ConfigMap
metadata:
  name: instaface-database
data:
  # This TiDB has no certificate. With `tlsClient` in its settings, write `tls=on`.
  url: mysql://instaface@graph-tidb:4000/instaface?tls=off
---
apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata:
  name: graph
spec:
  version: v8.5.0
  timezone: UTC
  pvReclaimPolicy: Retain
  enableDynamicConfiguration: true
  configUpdateStrategy: RollingUpdate
  discovery: {}
  pd:
    baseImage: pingcap/pd
    replicas: 3
    maxFailoverCount: 0
    requests: { storage: 10Gi }
    config: {}
  tikv:
    baseImage: pingcap/tikv
    replicas: 3
    maxFailoverCount: 0
    requests: { storage: 100Gi }
    config: {}
  tidb:
    baseImage: pingcap/tidb
    replicas: 2
    maxFailoverCount: 0
    service: { type: ClusterIP }
    config: {}
