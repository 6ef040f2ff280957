name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      nightly:
        description: Run the nightly tests
        type: boolean

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      NIGHTLY: ${{ github.event_name == 'schedule' || inputs.nightly }}
    container:
      # .ci/run installs packages of Debian 12.
      image: debian:12
      # The tests create namespaces and mounts as root, and leave the processes that they kill to init.
      options: --privileged --init --shm-size 8g
      volumes:
        - /tmp # some tests need the file system of a real disk
    steps:
      - name: Install the build tools
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates curl git maven gcc libc6-dev libc-l10n python3 openssl
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # .ci/lint compares with the first release
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          overwrite-settings: false
      - name: Install Maven 3.10 # Debian has an older one
        working-directory: /tmp
        run: |
          mvn --batch-mode --quiet dependency:unpack -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=/opt
          echo /opt/apache-maven-3.10.3/bin >>"$GITHUB_PATH"
      - name: Check the change
        if: env.NIGHTLY != 'true'
        # Maven uses the home of the user, and .ci/examples looks for its repository in HOME.
        run: HOME=/root .ci/run
      - name: Run the nightly tests
        if: env.NIGHTLY == 'true'
        run: HOME=/root .ci/long nightly || { tail -n 200 target/long/nightly; exit 1; }
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: |
            **/target/surefire-reports
            target/long
