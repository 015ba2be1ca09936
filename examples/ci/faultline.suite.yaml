# yaml-language-server: $schema=./node_modules/faultline/docs/schema/suite.schema.json
#
# What `faultline test --suite faultline.suite.yaml` does, night after night.
# With the line above, an editor that knows YAML completes and explains every key.

name: nightly # the runs are stored below results/nightly/

defaults: # options of `faultline test`; an entry may say otherwise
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

  # A bug that is known and has to be found: it says that the night was able to find something.
  - name: finds a stale read
    cluster: sim
    time: 10s
    bug: local-read
    runs: 100
    expect: invalid
