# Names that the manual of the latest release shows, separated by spaces. Removing one needs a step in CHANGELOG.md.
exports:
  faultline: FaultlineError answeredBy bridge changesData defineAdmin defineChecker defineClient defineCluster
    defineDatabase defineModel defineNemesis defineSuite defineSystem defineWorkload explore failed gen
    grudgeFaults grudgeRecord halves isolateFirst neverConnected waitUntil
  faultline/checkers: FaultlineError Recorder appendListModel appendStringModel casRegisterModel
    checkLinearizable checkLinearizableParallel checkPromise consensusModel counterModel defineModel
    fencedMutexModel fifoQueueModel growOnlyCounterModel kvModel listAppendModel multiRegisterModel
    mutexModel ownerMutexModel priorityQueueModel registerModel setModel stackModel uniqueIdsModel
    unorderedQueueModel
plugins:
  clusters: local docker ssh sim compose attach at
  systems: paxos synod etcd redis nats mariadb rabbitmq postgres
  workloads: register append counter set lock consensus queue list-append
  nemeses: partition kill pause slow terminate memory packet clock power disk members transfer
  explorations: single-decree core
  checkers: linearizable consistency append counter lost queue stats liveness coverage
  models: register cas-register append-string append-list counter fifo-queue unordered-queue set
    grow-only-counter mutex owner-mutex fenced-mutex unique-ids multi-register list-append kv consensus stack
    priority-queue
options:
  test: &test system plugin cluster compose attach at client yes-harm-it links tcp-backoff nodes workload
    nemesis schedule time fault-length concurrency rate seed runs turn bug option call-timeout
    liveness-bound damage image hosts ssh-key ssh-jump ssh-known-hosts base-port results name suite shard
    keep-data keep-running about jobs keep-going budget revision fail-fast verbose dry-run junit artifact
    json config
  plan: *test
  check: plugin model promise init format keyed time-limit memory-limit explain verbose json
  replay: plugin times keep-running yes-harm-it results verbose json
  shrink: plugin time-limit tries jobs results verbose json
  enter: run
  mutants: only system except cluster schedule seed seeds runs budget told shrink control at-least jobs
    markdown json
  explore: acceptors values ballots q1 q2 nodes proposers elections commands retries crashes own-values
    symmetry once heartbeats outcomes-only bug max-states time-limit memory-limit json
  convert: to out force format keyed
  bugs: plugin verbose json
  schedules: ''
  list: results verbose json
  collect: results junit artifact json
  serve: results port host
  doctor: plugin cluster nodes system compose at client workload links option hosts ssh-key ssh-jump
    ssh-known-hosts verbose json
  image: ''
  image build: offline online system plugin force
  image list: ''
  image remove: ''
  clean: plugin cluster dry-run run yes hosts ssh-key ssh-jump ssh-known-hosts
  init: plugin system cluster hosts ssh-key ssh-jump ssh-known-hosts
  schema: ''
  reference: plugin
