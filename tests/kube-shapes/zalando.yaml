# The pods of Zalando's operator have no command, no PGDATA, and their passwords in variables of Spilo.
apiVersion: v1
kind: Secret
metadata: { name: postgres.db.credentials.postgresql.acid.zalan.do }
stringData: { username: postgres, password: only-in-the-secret }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: postgres-pod }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit }
subjects: [{ kind: ServiceAccount, name: default }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy: { type: OnDelete }
  selector: { matchLabels: { application: spilo, cluster-name: db } }
  template:
    metadata: { labels: { application: spilo, cluster-name: db } }
    spec:
      containers:
        - name: postgres
          image: zalando/spilo-17
          env:
            - { name: SCOPE, value: db }
            - { name: PGROOT, value: /home/postgres/pgdata/pgroot }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: KUBERNETES_LABELS, value: '{"application": "spilo"}' }
            - { name: KUBERNETES_ROLE_LABEL, value: spilo-role }
            - { name: PGUSER_SUPERUSER, value: postgres }
            - name: PGPASSWORD_SUPERUSER
              valueFrom: { secretKeyRef: { name: postgres.db.credentials.postgresql.acid.zalan.do, key: password } }
            - { name: PGUSER_STANDBY, value: standby }
            - { name: PGPASSWORD_STANDBY, value: for-replication }
          ports: [{ containerPort: 8008 }, { containerPort: 5432 }, { containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /readiness, port: 8008 }, periodSeconds: 3 }
          resources: { limits: { memory: 500Mi } }
          volumeMounts:
            - { name: pgdata, mountPath: /home/postgres/pgdata }
            - { name: dshm, mountPath: /dev/shm }
      volumes: [{ name: dshm, emptyDir: { medium: Memory } }]
  volumeClaimTemplates:
    - metadata: { name: pgdata }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
