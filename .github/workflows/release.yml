# Builds the files of a release, and attests where they were built. It publishes none of them: they are an artifact of the run.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # Without a cache, which other workflows can write.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - uses: azure/setup-helm@v5
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - name: Version
        run: |
          version=$(node -p 'require("./package.json").version')
          [ "$GITHUB_REF_TYPE" != tag ] || [ "$GITHUB_REF_NAME" = "v$version" ]
          echo "VERSION=$version" >>"$GITHUB_ENV"
      - name: Package
        run: |
          npm ci --no-audit --no-fund
          npm pack
          mkdir release
          cp "quorate-$VERSION.tgz" dist/quorate-bridge.cjs release
      - name: Image
        run: |
          for architecture in amd64 arm64; do
            docker buildx build --platform "linux/$architecture" --tag "quorate:$VERSION" --load \
              --label "org.opencontainers.image.version=$VERSION" \
              --label "org.opencontainers.image.revision=$GITHUB_SHA" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
            if [ "$architecture" = amd64 ]; then
              docker compose --file examples/compose/compose.yaml up --wait --wait-timeout 180
              docker compose --file examples/compose/compose.yaml down --volumes
            fi
            docker save "quorate:$VERSION" | gzip >"release/quorate-image-$VERSION-$architecture.tar.gz"
          done
        shell: bash
        env:
          QUORATE_IMAGE: quorate:${{ env.VERSION }}
      - name: Chart
        run: |
          helm lint --strict --kube-version 1.28.0 ops/chart --set clusterId=a,bootstrapTokenSecret=a,image.repository=a,tls.secret=a
          cp LICENSE NOTICE ops/chart
          helm package ops/chart --destination "$RUNNER_TEMP"
          mv "$RUNNER_TEMP/quorate-$VERSION.tgz" "release/quorate-chart-$VERSION.tgz"
      - name: Checksums
        run: sha256sum quorate-* >SHA256SUMS
        working-directory: release
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: release
          if-no-files-found: error

  # A job of its own, so that no code of the dependencies runs with the permission to sign.
  attest:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - uses: actions/attest-build-provenance@v4
        with:
          subject-checksums: SHA256SUMS
