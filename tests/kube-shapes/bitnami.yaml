# Bitnami's pods have no command, a password in a file, a read-only root and little memory.
apiVersion: v1
kind: Secret
metadata: { name: db }
stringData: { postgres-password: only-in-the-secret }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: postgresql } }
  template:
    metadata: { labels: { app.kubernetes.io/name: postgresql, app.kubernetes.io/managed-by: Helm } }
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: postgresql
          image: bitnami/postgresql:17
          env:
            - { name: PGDATA, value: /bitnami/postgresql/data }
            - { name: POSTGRES_PASSWORD_FILE, value: /opt/bitnami/postgresql/secrets/postgres-password }
          ports: [{ containerPort: 5432 }]
          livenessProbe: { exec: { command: [pg_isready, -h, 127.0.0.1] }, failureThreshold: 6, timeoutSeconds: 5 }
          readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 1 }
          resources: { limits: { memory: 192Mi } }
          securityContext: { runAsUser: 1001, runAsGroup: 1001, readOnlyRootFilesystem: true }
          volumeMounts:
            - { name: empty-dir, mountPath: /tmp, subPath: tmp-dir }
            - { name: empty-dir, mountPath: /opt/bitnami/postgresql/conf, subPath: app-conf-dir }
            - { name: password, mountPath: /opt/bitnami/postgresql/secrets/ }
            - { name: dshm, mountPath: /dev/shm }
            - { name: data, mountPath: /bitnami/postgresql }
      volumes:
        - { name: empty-dir, emptyDir: {} }
        - { name: password, secret: { secretName: db } }
        - { name: dshm, emptyDir: { medium: Memory } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
