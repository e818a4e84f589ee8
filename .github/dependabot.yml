# The products bundle their libraries, so users get a fix only when we update and release.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /test, /.github/publish-tools]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # These match the oldest supported VS Code and Node.js.
      - dependency-name: '@types/vscode'
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
