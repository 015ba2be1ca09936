# Put this into .gitlab-ci.yml, or include it there; then add a schedule under Build > Pipeline schedules.
# `npm ci` installs faultline from the lock file of your project (npm install --save-dev faultline).
faultline:
  image: node:22
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "web"
  timeout: 1 hour
  parallel: 3 # so many jobs share the runs of the suite
  script:
    - npm ci
    # Begins no run after 45 minutes, and says what was left out.
    - npx faultline test --suite faultline.suite.yaml --shard $CI_NODE_INDEX/$CI_NODE_TOTAL --budget 45m
      --junit junit.xml
  cache:
    # The index of earlier nights, a line a run: without it nobody could tell what is flaky.
    key: faultline-$CI_NODE_INDEX
    paths:
      - results/index.ndjson
    when: always
  artifacts:
    # Reports, histories and logs of all runs.
    when: always
    expire_in: 2 weeks
    paths:
      - results/
    reports:
      junit: junit.xml
