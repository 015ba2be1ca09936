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
  # Real processes on this machine, with every fault it supports, such as partitions, kills and pauses.
  - name: everything at once
    seeds: 2 # two runs, register and append; every night brings fresh seeds and the next schedules

  # One run for each of the four combinations.
  - name: one fault
    matrix:
      workload: [register, append]
      nemesis: [partition, kill]

  # Up to 3,000 short simulated runs on all cores, for at most five minutes. Shards divide them.
  # The first failure ends the search, and its seed reproduces it exactly.
  - name: simulated
    cluster: sim
    time: 10s
    runs: 3000
    budget: 5m

  # A known bug that must be found. It shows that the test can fail.
  - name: finds a stale read
    cluster: sim
    time: 10s
    bug: local-read
    runs: 100
    expect: invalid
