# A shop that counts its sales in etcd. With RACY, it does not check that the count is still the one that it read.
apiVersion: v1
kind: ConfigMap
metadata: { name: shop }
data:
  shop.mjs: |
    import { createServer } from 'node:http';
    const ask = async (path, body) => {
      const options = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(3000) };
      const response = await fetch(`${process.env.ETCD_URL}/v3/kv/${path}`, options);
      if (!response.ok) throw new Error(await response.text());
      return response.json();
    };
    async function handle({ method, url }) {
      const key = btoa(url);
      const sold = Number((await ask('range', { key })).kvs?.[0].version ?? 0);
      if (method === 'GET') return [200, { sold }];
      if (sold >= 3) return [409, {}];
      const compare = process.env.RACY === 'true' ? [] : [{ key, target: 'VERSION', result: 'EQUAL', version: sold }];
      const { succeeded } = await ask('txn', { compare, success: [{ requestPut: { key, value: key } }] });
      return [succeeded ? 200 : 409, {}];
    }
    createServer(async (request, response) => {
      const [status, body] = await handle(request).catch(() => [503, {}]);
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    }).listen(8080);
    process.on('SIGTERM', () => process.exit());
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  replicas: 2
  selector:
    matchLabels: { app: shop }
  template:
    metadata:
      labels: { app: shop }
    spec:
      containers:
        - name: shop
          image: node:26
          command: [node, /app/shop.mjs]
          env:
            - { name: ETCD_URL, value: 'http://etcd:2379' }
            - { name: RACY, value: 'true' }
          ports: [{ containerPort: 8080 }]
          readinessProbe:
            tcpSocket: { port: 8080 }
            periodSeconds: 1
          volumeMounts: [{ name: code, mountPath: /app }]
      volumes:
        - { name: code, configMap: { name: shop } }
