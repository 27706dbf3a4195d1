# Restores a backup of `backup.yaml` while no node runs. README.md has the steps around it. Write the name of the backup into BACKUP.
apiVersion: batch/v1
kind: Job
metadata:
  name: instaface-restore
  labels: { app: instaface-backup }
spec:
  backoffLimit: 0
  template:
    metadata:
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
        - name: restore
          image: instaface:0.10.0
          # With RECOVER=1, it also founds a new cluster of instaface-0 from the restored database. The log of the old one is lost.
          command:
            - sh
            - -ec
            - |
              instaface restore "/backups/$BACKUP" --yes
              [ "$RECOVER" = 1 ] || exit 0
              rm -rf /recovered/instaface-0/log
              instaface recover --data /recovered --members instaface-0 --yes
          env:
            - { name: BACKUP, value: 2026-01-31.db }
            - { name: RECOVER, value: '0' }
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
            - { name: data, mountPath: /recovered/instaface-0, subPath: node }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: instaface-backups }
        - name: secrets
          secret: { secretName: instaface, defaultMode: 0440 }
        - name: data
          persistentVolumeClaim: { claimName: data-instaface-0 }
