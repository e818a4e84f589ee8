# Publishes a tagged release. Every registry trusts this workflow directly, so no tokens are stored
# (docs/internals/releasing.md).
name: release
on:
  push:
    tags: ['v*.*.*']
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  build:
    needs: ci
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - run: npm run release -- "${GITHUB_REF_NAME#v}" --no-checks --out files
      # Fail unless the tagged commit already sets this version, and contains the CLI that its source builds.
      - run: git ls-files --error-unmatch dist/ctx.js && git diff --exit-code
      # server.json is missing if package.json has no repository field. Fail now, not halfway through publishing.
      - run: test -f files/server.json
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: files
          path: files
          include-hidden-files: true
          if-no-files-found: error
  # Every action and downloaded tool in this job is pinned, because any of them could publish.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 20
    environment: release
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          path: source
          sparse-checkout: .github/publish-tools
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: files
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      - run: sha256sum --check SHA256SUMS
      # Go verifies the module and its dependencies against its public checksum database.
      - name: Install the tools
        working-directory: source/.github/publish-tools
        run: |
          npm ci --ignore-scripts
          echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
          GOBIN=$RUNNER_TEMP go install github.com/modelcontextprotocol/registry/cmd/publisher@v1.8.21
      # Skip a version that is already on npm: the first release is published manually, and a rerun repeats this step.
      - name: npm
        run: |
          package=$(jq --raw-output '.packages[0] | "\(.identifier)@\(.version)"' server.json)
          [ -n "$(npm view "$package" version)" ] || npm publish ./*.tgz --provenance --access public
      - uses: azure/login@f5d393ae46f8fde4be8b75f32e3fc50e654ad0ca # v3.0.1
        with:
          client-id: ${{ vars.AZURE_CLIENT_ID }}
          tenant-id: ${{ vars.AZURE_TENANT_ID }}
          allow-no-subscriptions: true
      - name: Marketplace
        run: vsce publish --azure-credential --skip-duplicate --packagePath ./*.vsix
      - name: Open VSX
        run: ovsx publish --trusted-publishing --skip-duplicate ./*.vsix
      - name: MCP registry
        run: |
          "$RUNNER_TEMP/publisher" login github-oidc
          "$RUNNER_TEMP/publisher" publish
      - name: GitHub
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --notes-file notes.md ./*.tgz ./*.vsix SHA256SUMS
