// Defines `.ci/run`: everything in plan.mjs except the slow parts below, which only `.ci/run --all` runs. A new test
// joins `.ci/run`, and the budget says when something has to leave.
//
// Tests check that `.ci/run` keeps the main job on every surface, the oldest and newest release's data, a test of each
// guarantee and main failure mode, and the killers of nine in ten mutants.

/** The most that the times in .ci/times.json may add up to. About three parts run at a time on two cores. */
export const BUDGET_SECONDS = 4_500;

/** The names of suites that can't be split, and of test files by folder. */
const ONLY_WITH_ALL: Readonly<Record<string, readonly string[]>> = {
  suites: ['extension', 'real-agents', 'workbench'],
  compat: ['mirrored-adrs', 'mirrors-on-nodes', 'released-data-scripts'],
  'fault-injection/failure-modes': [
    'address-failover',
    'alerts',
    'clients-edited-by-hand',
    'corrections-after-restore',
    'drafts-after-restore',
    'journal',
    'mirror-changes',
    'mirror-failed-writes',
    'mirror-guide-holds',
    'mirror-node-lost',
    'mirrored-organizations',
    'mirrors',
    'mismatched-files',
    'one-hub-per-data-directory',
    'quarantine',
    'stalled-nodes',
    'status-names-the-cause',
  ],
  'fault-injection/mirror': ['followers', 'mirror'],
  'fault-injection/mutants': ['verdict'],
  'fault-injection/simulation': ['bootstrap-crash-points', 'crash-points'],
  'fault-injection/team': ['pull-requests'],
  'integration/agents': ['installed-config', 'mcp-server', 'recent-entries'],
  'integration/cli/branches': [
    'abandoned-drafts',
    'draft-endings',
    'draft-reversals',
    'git-workflows',
    'incomplete-clones',
    'unmerged-entries',
    'unusual-branches',
  ],
  'integration/cli/ci': ['action', 'ci-check', 'ci-rollout', 'ci-setup', 'ci-sign-in', 'ci-update'],
  'integration/cli/command-line': ['code-cache', 'json-output', 'terminal'],
  'integration/cli/connection': [
    'hub-move',
    'listen-connection-changes',
    'not-modified-check',
    'old-hub',
    'rate-limited-hub',
    'replaced-hub',
    'sync-before-read',
  ],
  'integration/cli/mirrors': ['held-files', 'mirrored-clones', 'mirrored-readers', 'own-work'],
  'integration/cli/reading': [
    'at-the-code',
    'digest',
    'every-surface',
    'feed',
    'guide-pages',
    'news',
    'one-search',
    'printed-names',
    'reply-search',
    'slow-hub',
  ],
  'integration/cli/records': [
    'decision-log',
    'import-records',
    'imported-statuses',
    'records-in-place',
    'write-records',
  ],
  'integration/cli/review': ['accept-with-replies', 'answers-and-replacements', 'flag-lifecycle', 'replies'],
  'integration/cli/rules': ['rule-adoption'],
  'integration/cli/setup': ['first-hour', 'onboarding'],
  'integration/cli/sharing': [
    'across-folders',
    'deleted-elsewhere',
    'local-changes',
    'open-prompts',
    'publish-merged',
    'several-ids',
    'share-cost',
    'share-states',
    'unseen-edits',
  ],
  'integration/cli/writing': [
    'added-field',
    'any-document',
    'change-matrix',
    'edit-and-delete',
    'every-field',
    'handwritten-replaces',
    'written-text',
  ],
  'integration/cluster': ['membership', 'node-data', 'partitioned-clients'],
  'integration/hub': [
    'data-format',
    'entry-images',
    'erased-lines',
    'semantic-fallbacks',
    'web-api-entries',
    'withholding',
  ],
  'integration/hub/chat': ['commands'],
  'integration/modules/client/share-states': ['histories'],
  'integration/modules/extension/hub': ['local-hub'],
  'integration/modules/hub': ['organization-guides', 'share-lists'],
  'integration/postgres': ['database-outages', 'failover', 'move', 'server-conditions', 'two-hubs'],
  'integration/semantic': ['guides', 'one-hub'],
  'integration/web': [
    'browser-sign-in',
    'entry-links',
    'handbook',
    'project-pages',
    'record-text',
    'rules-page',
    'sign-in',
    'web-ui',
  ],
  'packaging/install': ['build', 'docs-examples'],
  'packaging/release': ['release'],
  security: [
    'hub-address-change',
    'hub-behind-proxy',
    'hub-identity',
    'linear-time-parsing',
    'planted-files',
    'real-proxies',
    'redaction-crash-recovery',
    'resource-limits',
    'sign-in-codes',
    'sign-in',
    'tls',
    'worst-case-input',
  ],
};

const leftOut = new Set(
  Object.entries(ONLY_WITH_ALL).flatMap(([folder, names]) =>
    names.map((name) => (folder === 'suites' ? name : `${folder}/${name}.test.js`)),
  ),
);

export const listLeftOutParts = (): string[] => [...leftOut];

export const isInMainTier = (part: string): boolean => !leftOut.has(part);
