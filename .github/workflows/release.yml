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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: npm run release -- "${GITHUB_REF_NAME#v}" --no-checks --out files
      # Fail unless the tagged commit already sets this version, and contains the CLI that its source builds.
      - run: git ls-files --error-unmatch dist/ctx.js && git diff --exit-code
      # server.json is missing if package.json has no repository field. Fail now, not halfway through publishing.
      - run: test -f files/server.json
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          path: source
          sparse-checkout: .github/publish-tools
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: files
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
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
      - uses: azure/login@dd104cccd42cbd608de2c6d3d0c5822097a29b4e # v3.1.1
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
