name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # Tests create network namespaces, and need an init process that reaps their servers.
      options: --init --privileged
    steps:
      - uses: actions/checkout@v4
      - run: |
          apt-get update && apt-get install -y --no-install-recommends make procps
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make test
      - run: make deb
      - uses: actions/upload-artifact@v4
        with:
          name: debian-packages
          path: .build/*.deb
          include-hidden-files: true
      - run: make wheel
      - uses: actions/upload-artifact@v4
        with:
          name: wheel
          path: .build/wheel/*.whl
          include-hidden-files: true

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - run: docker build -f docker/Dockerfile --build-arg MARTLET_COMMIT="$GITHUB_SHA" -t martlet .
      - run: docker run --rm martlet --version
