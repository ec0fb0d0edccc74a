name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - name: Allow unprivileged user namespaces, for the test of the container image
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Run all checks as root, which the network partition tests require
        run: sudo --preserve-env=CI,JAVA_HOME .ci/run
