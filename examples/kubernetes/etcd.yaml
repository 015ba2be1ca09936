# Three members of etcd that meet the Pod Security level "restricted".
apiVersion: v1
kind: Service
metadata: { name: etcd }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: etcd }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: etcd }
spec:
  replicas: 3
  serviceName: etcd
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: etcd }
  template:
    metadata:
      labels: { app: etcd }
    spec:
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1001
        fsGroup: 1001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: etcd
          image: rancher/mirrored-coreos-etcd:v3.5.12
          command: [etcd]
          env:
            - name: ETCD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: ETCD_DATA_DIR, value: /data/etcd }
            - { name: ETCD_LISTEN_CLIENT_URLS, value: 'http://0.0.0.0:2379' }
            - { name: ETCD_LISTEN_PEER_URLS, value: 'http://0.0.0.0:2380' }
            - { name: ETCD_ADVERTISE_CLIENT_URLS, value: 'http://$(ETCD_NAME).etcd:2379' }
            - { name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: 'http://$(ETCD_NAME).etcd:2380' }
            - name: ETCD_INITIAL_CLUSTER
              value: etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380
          ports: [{ containerPort: 2379 }, { containerPort: 2380 }]
          readinessProbe:
            httpGet: { path: /health, port: 2379 }
            periodSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          # The image has no shell, so only a volume exactly at the data folder shows that the data survives a kill.
          volumeMounts: [{ name: data, mountPath: /data/etcd }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: etcd }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: etcd }
