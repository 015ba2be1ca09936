# .github/workflows/faultline.yml: tests consistency every night, and on demand.
# `npm ci` installs faultline from the lock file of your project (npm install --save-dev faultline).
name: faultline

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3] # so many machines share the runs of the suite
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
          cache: npm
      - run: npm ci

      # The index of earlier nights, a line a run: without it nobody could tell what is flaky.
      - uses: actions/cache/restore@v4
        with:
          path: results/index.ndjson
          key: faultline-${{ matrix.shard }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: faultline-${{ matrix.shard }}-

      # Begins no run after 45 minutes, and says what was left out.
      - run: npx faultline test --suite faultline.suite.yaml --shard ${{ matrix.shard }}/${{ strategy.job-total }}
          --budget 45m --junit results/junit.xml

      - uses: actions/cache/save@v4
        if: always()
        with:
          path: results/index.ndjson
          key: faultline-${{ matrix.shard }}-${{ github.run_id }}-${{ github.run_attempt }}

      # Reports, histories and logs of all runs. `latest` are links to them.
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: faultline-${{ matrix.shard }}
          path: |
            results
            !results/**/latest
            !results/**/latest/**
          retention-days: 14
