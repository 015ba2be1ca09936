# What surrounds the instances of a Cluster. Only this Secret has the password, and no pod refers to it.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: db }
spec:
  instances: 3
  bootstrap: { initdb: { database: app, owner: app } }
---
apiVersion: v1
kind: Secret
metadata: { name: db-app }
stringData: { username: app, password: only-in-the-secret, dbname: app, host: db-rw, port: '5432' }
---
apiVersion: v1
kind: Service
metadata: { name: peers }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { cnpg.io/cluster: db } }
---
apiVersion: v1
kind: Pod
metadata: { name: operator, labels: { cnpg.io/cluster: db } }
spec:
  hostname: operator
  subdomain: peers
  terminationGracePeriodSeconds: 0
  containers: [{ name: operator, image: 'cloudnative-pg/postgresql:17', command: [operator.sh] }]
