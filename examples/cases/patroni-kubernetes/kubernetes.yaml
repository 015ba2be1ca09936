# PostgreSQL under Patroni, which keeps the leader's lease in a ConfigMap.
apiVersion: v1
kind: Secret
metadata: { name: postgres }
stringData:
  PATRONI_SUPERUSER_PASSWORD: example-superuser
  PATRONI_REPLICATION_PASSWORD: example-replication
---
apiVersion: v1
kind: ConfigMap
metadata: { name: patroni }
data:
  patroni.yaml: |
    scope: postgres
    kubernetes:
      labels: { app: postgres }
    restapi: { listen: '0.0.0.0:8008' }
    bootstrap:
      dcs:
        ttl: 20
        loop_wait: 2
        retry_timeout: 8
        synchronous_mode: false
        postgresql:
          remove_data_directory_on_diverged_timelines: true
          parameters: { wal_keep_size: 256MB }
      pg_hba: [host all all all md5, host replication all all md5]
    postgresql:
      listen: 0.0.0.0:5432
      data_dir: /data/postgres
      bin_dir: /usr/lib/postgresql/15/bin
      pgpass: /tmp/pgpass
      parameters: { unix_socket_directories: /tmp }
      authentication:
        superuser: { username: postgres }
        replication: { username: replicator }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: patroni }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: patroni }
rules:
  - apiGroups: ['']
    resources: [configmaps, pods]
    verbs: [get, list, watch, create, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: patroni }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni }
subjects: [{ kind: ServiceAccount, name: patroni }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: postgres }
spec:
  replicas: 3
  serviceName: postgres
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: postgres }
  template:
    metadata:
      labels: { app: postgres, cluster-name: postgres }
    spec:
      serviceAccountName: patroni
      enableServiceLinks: false
      containers:
        - name: postgres
          image: patroni-example
          imagePullPolicy: Never
          command: [patroni, /etc/patroni/patroni.yaml]
          envFrom: [{ secretRef: { name: postgres } }]
          env:
            - name: PATRONI_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: PATRONI_KUBERNETES_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: '$(POD_IP):8008' }
            - { name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: '$(POD_IP):5432' }
          ports: [{ containerPort: 5432 }, { containerPort: 8008 }]
          readinessProbe:
            httpGet: { path: /readiness, port: 8008 }
            periodSeconds: 3
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: settings, mountPath: /etc/patroni }
      volumes:
        - { name: settings, configMap: { name: patroni } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
