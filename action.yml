name: ctx Hub
description: Check pull requests against your rules, share entries on merge, and keep followed rules up to date
branding: { icon: book-open, color: blue }
inputs:
  job:
    description: The job to run, which is check, share or update
    required: true
  directory:
    description: The project's folder, relative to the workspace
    default: .
  token:
    description: The host's token for fetching, commenting and opening pull requests
    default: ${{ github.token }}
  hub:
    description: 'The public address of a hub that this repository is linked to. Needs the permission id-token: write.'
    default: ''
  hub-token:
    description: Instead of hub, a repository token for share, or a read-only token for check and update
    default: ''
  source-token:
    description: For update, a host token that can read private rule sources
    default: ''
  strict:
    description: For check, whether warnings also fail the job
    default: 'false'
  comment:
    description: For check, whether to comment on the pull request
    default: 'true'
  auto-merge:
    description: For update, whether to merge updates from reviewed sources automatically
    default: 'false'
runs:
  # The runner has its own Node.js for actions, so the job's PATH doesn't matter, and stays as it is.
  using: node24
  main: scripts/action/main.mjs
