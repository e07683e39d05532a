name: Site

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: site-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      pages: read
    outputs:
      upload: ${{ steps.upload.outcome }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: "**/package-lock.json"
      # This fails in a repository without Pages, such as a fork.
      - id: pages
        if: vars.PUBLISH_SITE == 'true' && github.ref == 'refs/heads/main'
        uses: actions/configure-pages@v6
      # The pages of the HTTP API are generated from the routes of the gateway.
      - run: npm ci --no-audit --no-fund
      - run: npm run site
        env:
          QUORATE_SITE_BASE: ${{ steps.pages.outputs.base_path }}/
      - id: upload
        if: steps.pages.outcome == 'success'
        uses: actions/upload-pages-artifact@v5
        with:
          path: tools/site/dist/site

  publish:
    needs: build
    if: needs.build.outputs.upload == 'success'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
