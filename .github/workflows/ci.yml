name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run every tier.
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }} ${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # .ci/run installs Debian's packages. The fault tests need root, namespaces and loop devices.
    container:
      image: node:26-trixie
      options: --privileged --init
      volumes: [/var/lib/docker]
    env:
      DOCKER_HOST: unix:///run/own-docker.sock
      TIER: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || 'ci' }}
    steps:
      - uses: actions/checkout@v7
        with:
          # A test installs the package from this repository.
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      # The engine of the runner would see neither the folders nor the ports of this container.
      - name: Start Docker
        if: env.TIER == 'all'
        run: |
          apt-get update
          apt-get install -y docker.io docker-compose docker-buildx iproute2 e2fsprogs
          dockerd --host "$DOCKER_HOST" >/var/log/dockerd.log 2>&1 &
          timeout 60 sh -c 'until docker info; do sleep 1; done'
      - run: .ci/run "$TIER"
      - name: Try new seeds of the rules
        if: env.TIER == 'all'
        run: RULES_SEED=$((20000 + 300 * GITHUB_RUN_NUMBER)) RULES_SEEDS=300 npm test -- tests/product/rules.test.ts

  first-app:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: bash .ci/first-app
        shell: bash
