# CloudNativePG uses no StatefulSet. The test makes the Cluster the owner of each such pod.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: INSTANCE }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: INSTANCE, labels: { cnpg.io/cluster: db, cnpg.io/podRole: instance } }
spec:
  hostname: INSTANCE
  subdomain: peers
  initContainers:
    - name: bootstrap-controller
      image: cloudnative-pg/postgresql:17
      command: [cp, /usr/local/bin/manager.sh, /controller/manager]
      volumeMounts: [{ name: scratch-data, mountPath: /controller }]
  containers:
    - name: postgres
      image: cloudnative-pg/postgresql:17
      command: [/controller/manager, instance, run]
      env:
        - { name: PGDATA, value: /var/lib/postgresql/data/pgdata }
        - { name: POD_NAME, value: INSTANCE }
        - { name: CLUSTER_NAME, value: db }
        - { name: PGPORT, value: '5432' }
        - { name: PGHOST, value: /controller }
      ports: [{ containerPort: 5432 }, { containerPort: 9187 }, { containerPort: 8000 }]
      readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 2 }
      securityContext: { readOnlyRootFilesystem: true }
      volumeMounts:
        - { name: pgdata, mountPath: /var/lib/postgresql/data }
        - { name: scratch-data, mountPath: /run }
        - { name: scratch-data, mountPath: /controller }
        - { name: shm, mountPath: /dev/shm }
  volumes:
    - { name: pgdata, persistentVolumeClaim: { claimName: INSTANCE } }
    - { name: scratch-data, emptyDir: {} }
    - { name: shm, emptyDir: { medium: Memory } }
