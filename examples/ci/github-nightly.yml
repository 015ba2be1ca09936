# .github/workflows/faultline.yml: runs faultline.suite.yaml every night, and on demand.
# See node_modules/faultline/docs/guide/every-night.md.
name: faultline

on:
  # Only on the default branch. In a public repository, GitHub disables it after 60 days without activity.
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

# One at a time, because each night adds to the index of the one before.
concurrency: faultline-${{ github.ref }}

jobs:
  nightly:
    runs-on: ubuntu-24.04 # has a Docker engine and Compose
    timeout-minutes: 70
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3] # one machine for each; [1] works too
    steps:
      # Each local node gets its own network namespace, which Ubuntu 24.04 restricts. The packages add packet faults.
      - name: Allow namespaces
        run: |
          sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
          sudo apt-get update -q
          sudo apt-get install -qy nftables iptables python3

      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Build or install your system here, or pull its image.

      - name: Restore the index of earlier nights
        uses: actions/cache/restore@v6
        with:
          path: results/index.ndjson
          key: faultline-index-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: faultline-index-

      # Starts no run after 45 minutes. Keep `exec`: GitHub sends its stop signal only to the step's shell.
      - name: Test
        timeout-minutes: 55
        env:
          FAULTLINE_ARTIFACT: faultline-shard-${{ matrix.shard }}
        run: >-
          exec node_modules/.bin/faultline test --suite faultline.suite.yaml
          --shard ${{ matrix.shard }}/${{ strategy.job-total }} --budget 45m
          --results results --junit results/junit.xml

      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: faultline-shard-${{ matrix.shard }}
          path: |
            results
            !results/**/latest
            !results/**/latest/**
          overwrite: true
          retention-days: 14

  # Merges the shards into one summary, artifact and index, even if they failed or were cancelled.
  collect:
    needs: nightly
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: faultline-shard-*
          path: faultline-parts

      - name: Restore the index of earlier nights
        uses: actions/cache/restore@v6
        with:
          path: results/index.ndjson
          key: faultline-index-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: faultline-index-

      - name: Collect
        env:
          FAULTLINE_ARTIFACT: faultline
        run: |
          parts=(faultline-parts/faultline-shard-*)
          # A single artifact is unpacked without a subfolder.
          [ -d "${parts[0]}" ] || parts=(faultline-parts)
          exec node_modules/.bin/faultline collect "${parts[@]}" --results results --junit results/junit.xml

      - name: Save the index for the next night
        uses: actions/cache/save@v6
        if: always()
        with:
          path: results/index.ndjson
          key: faultline-index-${{ github.run_id }}-${{ github.run_attempt }}

      # To read the night, download this artifact and open its index.html.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: faultline
          path: |
            results
            !results/**/latest
            !results/**/latest/**
          overwrite: true
          retention-days: 14
