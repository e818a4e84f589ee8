/** Reference pages for `ctx help <topic>`. The manual covers each topic in more detail. */

const EXIT_CODES = `Exit codes

  0   Success
  64  Invalid command or option
  65  Invalid or corrupt data, such as a missing field or a suspected secret
  69  The hub is unreachable, has no leader, timed out or applied a rate limit
  70  Internal error
  73  A file can't be created, or another process holds a lock
  74  I/O error or full disk, locally or on the hub
  75  The entry was saved and queued, but not shared yet
  76  Incompatible versions
  77  Access denied, or the server failed to prove that it's your hub
  78  Invalid configuration, connection or key

Code 75 doesn't mean that anything was lost, so scripts can treat it as success.

"ctx check" exits with 1 if it finds errors, and "ctx rules" exits with 1 if a
rule is invalid.

"ctx hub status --exit-code" has its own codes: 0 if the hub is healthy, 1 if it
is degraded or waiting for its cluster, and 3 if it isn't running.
`;

const ENVIRONMENT = `Environment variables

  CTX_HOME             Directory for keys, credentials and caches, as an
                       absolute path (default: ~/.ctx)
  CTX_JOIN             Invite code or CI token for the join command
  CTX_HUB              The hub's public address, at which CI jobs sign in
  CTX_ADMIN_TOKEN      The hub's admin token, instead of --token-file
  CTX_CODE_CACHE       Directory for the compiled code cache. An empty value
                       disables the cache (default: ~/.ctx/compiled)
  CTX_HUB_ENGINE_URL   PostgreSQL connection URL, instead of --engine-url-file
  CTX_WAIT_SECONDS     Wait at least this long for the hub, from 1 to 60
  CTX_GIT              Absolute path of Git (default: git on the PATH)
  CTX_PAGER, PAGER     The pager for a long entry (default: less)
  VISUAL, EDITOR       The editor for "ctx edit" and the option --edit
                       (default: core.editor in your global Git settings)
  HTTPS_PROXY          Proxy for the hub, sign-in, code hosts and downloads
  NO_PROXY             Hosts that must not be reached through the proxy
  NODE_EXTRA_CA_CERTS  Additional certificate authorities to trust

You can also set any hub option with a variable: CTX_HUB_DATA_DIR sets
--data-dir, CTX_HUB_PORT sets --port, and so on. Command-line options take
precedence.
`;

const FILE_FORMAT = `File format

Entries are stored as Markdown in .context/, and you can edit them by hand.

DECISIONS.md
  ## [2026-03-14-093000] Store timestamps in UTC

  **Context**: Two services disagreed by an hour after a clock change

  **Rationale**: UTC has no daylight saving time

  **Consequence**: Local time is for display only

LEARNINGS.md
  Uses the same headings as DECISIONS.md, but its fields are Context, Lesson and
  Application.

CONVENTIONS.md
  ## Naming

  - End duration names with the unit, as in timeoutMs

TASKS.md
  ### Security

  - [ ] An open task #priority:high
  - [x] A completed task
  - [-] A skipped task

Each entry that ctx writes has an ID comment: <!-- ctx:id=... -->. Keep the
comment when you edit the entry. Without the comment, changing the title also
changes the ID.

Commit everything in .context/ except hub/, which Git ignores.
`;

export const HELP_TOPICS: ReadonlyMap<string, string> = new Map([
  ['exit-codes', EXIT_CODES],
  ['environment', ENVIRONMENT],
  ['file-format', FILE_FORMAT],
]);
