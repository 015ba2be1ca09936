# One night on Kubernetes 1.31 or later. kubernetes.sh fills in {{image}} and {{night}}, and starts it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: faultline
spec:
  accessModes: [ReadWriteMany] # add a storageClassName that supports it, such as one for NFS
  resources:
    requests: { storage: 20Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-{{night}}
spec:
  completionMode: Indexed
  completions: 20 # must equal the number after auto/ below
  parallelism: 20
  # A shard that fails is not repeated and does not stop the others. Only an evicted pod is replaced.
  backoffLimitPerIndex: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget }]
  activeDeadlineSeconds: 7200
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      shareProcessNamespace: true # the pod's first process then reaps killed nodes
      securityContext: { fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch }
      containers:
        - name: test
          image: '{{image}}'
          command: [sh, -ec]
          # Each shard has its own folder, which starts with the index of earlier nights. A replacement keeps it.
          args:
            - |
              part=/data/parts/$BUILD_NUMBER/$JOB_COMPLETION_INDEX
              mkdir -p "$part"
              index=/data/results/index.ndjson
              if [ -f "$index" ] && [ ! -f "$part/index.ndjson" ]; then cp "$index" "$part"; fi
              exec faultline test --suite faultline.suite.yaml --shard auto/20 --budget 45m --results "$part"
          env:
            - { name: BUILD_NUMBER, value: '{{night}}' }
            - { name: FAULTLINE_JOBS, valueFrom: { resourceFieldRef: { resource: requests.cpu } } }
          resources:
            requests: { cpu: 4, memory: 4Gi }
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: faultline } }]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-{{night}}-collect
spec:
  suspend: true # a Job cannot wait for another, so kubernetes.sh resumes this one
  backoffLimit: 0
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: { fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch }
      containers:
        - name: collect
          image: '{{image}}'
          command: [sh, -ec]
          args:
            - exec faultline collect /data/parts/$BUILD_NUMBER/* --results /data/results --junit /data/results/junit.xml
          env:
            - { name: BUILD_NUMBER, value: '{{night}}' }
          resources:
            requests: { cpu: 1, memory: 1Gi }
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: faultline } }]
