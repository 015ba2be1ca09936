name: celery-lost-job
defaults:
  app: jobs.faultline.mjs
  nemesis: request/cut
  time: 30s
  rate: 20
entries:
  - name: unsafe
    compose: compose.yaml
    # Few cuts hit a reply that carries a job, so a run of 30 s can miss the bug.
    time: 2m
    expect: invalid
    finding: jobs
  - name: safe
    compose: compose.yaml,safe.yaml
