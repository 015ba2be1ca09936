# A schedule runs every job whose rules allow it. `faultline init gitlab` checks that yours do not, and picks the stage.
# A suite with `cluster: docker` also needs a Docker engine: see node_modules/faultline/docs/guide/every-night.md.
# Local nodes use relays, unless the runner is privileged and you add the packages named on that page.
faultline:
  stage: test
  needs: []
  inherit:
    default: [tags] # and no other default of the project, such as its before_script
  image: node:26-trixie # names its Debian, so that a new one does not change the results
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  parallel: 3 # the number of shards; 1 works too
  timeout: 1 hour
  variables:
    RUNNER_SCRIPT_TIMEOUT: 55m # a job that reaches its timeout uploads nothing, so stop the script earlier
  script:
    - npm ci
    # Build or install your system here.
    # Each shard needs a separate folder, because GitLab unpacks all artifacts in one place.
    - part="faultline-parts/${CI_NODE_INDEX:-1}"
    - mkdir -p "$part"
    - if [ -f results/index.ndjson ]; then cp results/index.ndjson "$part"; fi
    # Starts no run after 45 minutes. `exec` lets stop signals reach faultline; no line after it would run.
    - exec node_modules/.bin/faultline test --suite faultline.suite.yaml
      --shard auto --budget 45m --results "$part" --junit "$part/junit.xml"
  cache:
    # The index of earlier nights, with the simulated failures that the shards repeat first.
    key: faultline-index-$CI_COMMIT_REF_SLUG
    paths:
      - results/index.ndjson
    policy: pull
  artifacts:
    when: always
    expire_in: 2 weeks
    paths:
      - faultline-parts/
    reports:
      # The shards fill the Tests tab, because cancelling a pipeline also cancels faultline-collect.
      junit: faultline-parts/*/junit.xml

# Merges the shards into one table, artifact and index, even if they failed.
# To read the night, download its artifact and open results/index.html.
faultline-collect:
  stage: test
  needs: [faultline]
  inherit:
    default: [tags]
  image: node:26-trixie
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  timeout: 15 minutes
  script:
    - npm ci
    - exec node_modules/.bin/faultline collect faultline-parts/* --results results --junit results/junit.xml
  cache:
    key: faultline-index-$CI_COMMIT_REF_SLUG
    paths:
      - results/index.ndjson
    when: always
  artifacts:
    when: always
    expire_in: 2 weeks
    paths:
      - results/
