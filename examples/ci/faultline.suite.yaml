# yaml-language-server: $schema=./node_modules/faultline/docs/schema/suite.schema.json
#
# This suite tests the Paxos service that comes with faultline, not your system.
# For yours, delete this file and run `faultline init adapter NAME`, then `faultline init`.
#
# Run it with: faultline test --suite faultline.suite.yaml

name: nightly # the runs are stored below results/nightly/

defaults: # options of `faultline test`; an entry can override them
  time: 60s

entries:
  # Real processes on this machine: partitions, kills, pauses ... whatever it can do.
  - name: everything at once
    seeds: 2 # two runs, each with a fresh seed

  # A run of every combination: here four.
  - name: one fault
    matrix:
      workload: [register, append]
      nemesis: [partition, kill]

  # Short runs in virtual time on all cores, a thousand of them or as many as five minutes allow.
  # The first failure ends the search, and its seed repeats it to the byte.
  - name: simulated
    cluster: sim
    time: 10s
    runs: 1000
    budget: 5m

  # A known bug that must be found. It shows that the test can fail.
  - name: finds a stale read
    cluster: sim
    time: 10s
    bug: local-read
    runs: 100
    expect: invalid
