# Tests faultline itself. For a job that tests your system with faultline, see docs/guide/every-night.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run needs root on Debian 12, where it starts a Docker engine and creates network namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init
      volumes: [/var/lib/docker]
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # GitHub mounts the socket of the runner's engine, which cannot see the files that the tests mount.
      - name: Make room for a Docker engine inside the container
        run: |
          umount /var/run/docker.sock
          rm /var/run/docker.sock
          # With cgroup v2, only a group without processes can pass all controllers on to containers.
          mkdir /sys/fs/cgroup/job
          for pid in $(cat /sys/fs/cgroup/cgroup.procs); do
            echo "$pid" > /sys/fs/cgroup/job/cgroup.procs || true
          done
          echo '+cpu +cpuset +io +memory +pids' > /sys/fs/cgroup/cgroup.subtree_control
          mount --make-rshared /
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
        env:
          # The Kubernetes test cluster needs cgroup v1, which GitHub's runners do not have.
          CI_MAY_SKIP: tests/other-nodes/kube.live.test.ts
