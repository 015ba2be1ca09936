# yaml-language-server: $schema=./node_modules/faultline/docs/schema/suite.schema.json
#
# Run it with: faultline test --suite faultline.suite.yaml

name: nightly # the runs are stored in results/nightly/

defaults: # options of `faultline test`; an entry can override them
  system: paxos
  cluster: local
  # This is the Paxos service that comes with faultline, not your system. For yours, delete this file
  # and run `faultline init --compose FILE`, or `faultline init adapter NAME` and then `faultline init`.

entries:
  # The same test as `faultline test` alone, with every fault that fits the system.
  - name: default run
    pinned: true # it has the same schedule every night, and starts first

  - name: no faults
    nemesis: none

  # These runs divide all sequences of faults. The workloads take turns, and each night has new seeds.
  - name: all faults
    seeds: 8

  # Shards divide these short runs. The first failure ends the search, and can be repeated exactly.
  - name: simulated
    cluster: sim
    time: 10s
    runs: 3000
    budget: 5m
    matrix:
      workload: [register, append, counter]
