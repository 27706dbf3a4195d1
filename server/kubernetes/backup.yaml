# Backs up the database every night, beside the running nodes, into a volume of its own. Copy the files from there to another place: this
# volume is lost with the storage of the cluster. If the cluster uses tokens, put one of role `operate` into the Secret `instaface` as `backup-token`.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: instaface-backups
  labels: { app: instaface-backup }
spec:
  accessModes: [ReadWriteOnce]
  # Room for all backups and the next one. Each is about as large as the graph in the database.
  resources: { requests: { storage: 20Gi } }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: instaface-backup
  labels: { app: instaface-backup }
spec:
  schedule: '17 2 * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          # Not `app: instaface`, with which the Service would send it the requests of clients.
          labels: { app: instaface-backup }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: instaface:0.10.0
              # Older backups are deleted only after a new one is whole.
              command:
                - sh
                - -ec
                - |
                  INSTAFACE_TOKEN=$(cat /secrets/backup-token 2>/dev/null || true)
                  export INSTAFACE_TOKEN
                  instaface backup "/backups/$(date +%F).db" --overwrite --url http://instaface:4000
                  find /backups -name '*.db' -mtime +14 -delete
              env:
                - { name: DATABASE_URL, valueFrom: { configMapKeyRef: { name: instaface-database, key: url } } }
                - { name: DATABASE_PASSWORD_FILE, value: /secrets/database-password }
              resources:
                requests: { cpu: 100m, memory: 256Mi }
                limits: { memory: 1Gi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: secrets, mountPath: /secrets, readOnly: true }
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: instaface-backups }
            - name: secrets
              secret: { secretName: instaface, defaultMode: 0440 }
