# .github/workflows/faultline.yml: tests the StatefulSet etcd in the namespace db every night.
# See node_modules/faultline/docs/guide/running-system.md.
name: faultline

on:
  schedule:
    - cron: '41 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

# A second run would be refused, because the first holds the pods' Lease.
concurrency: faultline-kubernetes

jobs:
  nightly:
    runs-on: ubuntu-24.04 # has kubectl
    timeout-minutes: 60
    env:
      KUBECONFIG: /tmp/kubeconfig
      # Push this image again whenever you update faultline.
      FAULTLINE_HELPER_IMAGE: ${{ vars.FAULTLINE_HELPER_IMAGE }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci

      - name: Log in
        env:
          CONFIG: ${{ secrets.TEST_KUBECONFIG }}
        run: printenv CONFIG > "$KUBECONFIG"

      # Keep `exec`: GitHub sends its stop signal only to the step's shell.
      - name: Test
        timeout-minutes: 50
        run: >-
          exec node_modules/.bin/faultline test --kube db/etcd --yes-harm-it
          --workload all --runs 20 --budget 40m --results results --junit results/junit.xml

      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: faultline
          path: |
            results
            !results/**/latest
            !results/**/latest/**
          retention-days: 14
