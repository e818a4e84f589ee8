# The ctx jobs for GitLab CI/CD. See docs/using/pull-requests.md.
spec:
  inputs:
    repository:
      description: The Git URL of the repository that contains this template
    ref:
      description: The version of ctx to install. Use the same version as for this template.
    name:
      description: The prefix of the job names
      default: ctx
    directory:
      description: The project's folder, relative to the repository root
      default: .
    stage:
      description: The stage of the share and update jobs
      default: test
    image:
      description: An image with Node.js and Git
      default: node:26
    hub:
      description: The public address of a hub that this project is linked to. Without it, the jobs use hub tokens.
      default: ''
    share:
      description: Whether to share entries on merge, which requires a hub
      type: boolean
      default: false
    strict:
      description: Whether warnings also fail the check
      type: boolean
      default: false
    comment:
      description: Whether the check comments on the merge request
      type: boolean
      default: true
    auto-merge:
      description: Whether to merge updates from reviewed sources automatically
      type: boolean
      default: false
---
.$[[ inputs.name ]]-job:
  image: $[[ inputs.image ]]
  needs: []
  inherit:
    default: [tags]
  variables:
    CTX_REPOSITORY: $[[ inputs.repository ]]
    CTX_REF: $[[ inputs.ref ]]
    CTX_DIRECTORY: $[[ inputs.directory ]]
    CTX_HUB: '$[[ inputs.hub ]]'
  id_tokens:
    CTX_ID_TOKEN:
      aud: ctx-hub:$CTX_HUB
  before_script:
    - |
      ctx_dir=$(mktemp -d)
      trap 'rm -rf "$ctx_dir"' EXIT
      # The helper reads the job token from its environment, and only for this GitLab server.
      # shellcheck disable=SC2016
      helper='!f() { echo username=gitlab-ci-token; echo "password=$CI_JOB_TOKEN"; }; f'
      ctx_git() { git -C "$ctx_dir" -c credential.helper= -c "credential.$CI_SERVER_URL.helper=$helper" "$@"; }
      # The new repository needs the server's hash function, whatever Git's default is.
      ctx_refs=$(ctx_git ls-remote -- "$CTX_REPOSITORY" HEAD "$CTX_REF")
      ctx_id=${ctx_refs%%[!0-9a-f]*}
      if [ "${#ctx_id}" = 64 ]; then ctx_hash=sha256; else ctx_hash=sha1; fi
      GIT_DEFAULT_HASH=$ctx_hash git init --quiet "$ctx_dir"
      ctx_git fetch --quiet --depth=1 -- "$CTX_REPOSITORY" "$CTX_REF"
      git -C "$ctx_dir" checkout --quiet FETCH_HEAD
      # A release contains the built CLI. Any other version is built from source, which requires npm.
      test -f "$ctx_dir/dist/ctx.js" || env -u CTX_ID_TOKEN node "$ctx_dir/scripts/bundle.mjs"
      cd "$CTX_DIRECTORY"

$[[ inputs.name ]]-check:
  extends: .$[[ inputs.name ]]-job
  # GitLab doesn't create a pipeline that has only .pre and .post jobs, so this job only joins existing pipelines. In
  # another stage, it could form a passing merge request pipeline that hides failing tests in the branch pipeline.
  stage: .post
  resource_group: $[[ inputs.name ]]-check-$CI_COMMIT_REF_SLUG
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
  script:
    - |
      set -- check
      if [ "$[[ inputs.strict ]]" = true ]; then set -- "$@" --strict; fi
      if [ "$[[ inputs.comment ]]" = false ]; then set -- "$@" --no-comment; fi
      node "$ctx_dir/dist/ctx.js" ci "$@"

$[[ inputs.name ]]-share:
  extends: .$[[ inputs.name ]]-job
  stage: $[[ inputs.stage ]]
  # An unreachable hub or an expired token must not stop the project's later stages, such as a deployment.
  allow_failure: true
  resource_group: $[[ inputs.name ]]-share
  rules:
    - if: '"$[[ inputs.share ]]" == "true" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH'
  script:
    - node "$ctx_dir/dist/ctx.js" ci share

$[[ inputs.name ]]-update:
  extends: .$[[ inputs.name ]]-job
  stage: $[[ inputs.stage ]]
  allow_failure: true
  resource_group: $[[ inputs.name ]]-update
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $CI_PIPELINE_SOURCE =~ /^(schedule|web|api)$/
  script:
    - |
      set -- update
      if [ "$[[ inputs.auto-merge ]]" = true ]; then set -- "$@" --auto-merge; fi
      node "$ctx_dir/dist/ctx.js" ci "$@"
