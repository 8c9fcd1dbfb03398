# Runs one command of .ci on a fresh machine, for ci.yml and deep.yml.
name: Check

on:
  workflow_call:
    inputs:
      command: {type: string, required: true}
      reports: {type: string, required: true, description: The name of the download with the test reports.}

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The tests create network namespaces, mount file systems, leave orphaned processes and run browsers.
      options: --privileged --init --shm-size 2g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the build tools
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates curl git binutils libatomic1 procps openssl
          curl -fsS https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz |
            tar -xz -C /opt
          echo /opt/apache-maven-3.10.3/bin >> "$GITHUB_PATH"
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The upgrade test builds the previous release from its commit.
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Firefox refuses to run as root with another user's home folder.
      - run: HOME=/root ${{ inputs.command }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ inputs.reports }}
          path: |
            target/*-reports
            target/deep
