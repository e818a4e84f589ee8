/** The current version opens the data of the earlier releases whose archives come with a script that checks it. */

import { describeReleasedScript } from '../support/released-script';

for (const [release, checkCount] of [
  // Rule files, followed and shared rules, adoption reports, one file per entry, agent hooks and a backup.
  ['160c66d', 36],
  // Rule settings and fixes, generated workflows, linked repositories and sign-ins.
  ['1f1beb0', 49],
  // Read marks, project names, flags, and edited, deleted and pending entries.
  ['43802b8', 39],
  // Saved hub options, a moved hub, worktrees with queued entries, outbox tombstones and share states.
  ['529f3d2', 46],
  // Drafts in a single hub and a cluster, proposals, restored decisions, `defaultBranch` and other markups' records.
  ['9576f88', 41],
  // Mirrors with held-back, renamed and draft records, titled references and imported successors.
  ['ca7918b', 32],
  // Records as documents, archived projects, an organization, a mirror that awaits a reread, and a draft ADR.
  ['cfabd05', 40],
  // Erased lines, withdrawn drafts, mirrors with guides and their holds, and a browser's session.
  ['19596d6', 32],
  // Mirrors that nodes share, a takeover, holds and releases, and sign-outs.
  ['4a09717', 26],
  // Kept lines, held and released images, a user's own hub, entries with sections, and read marks.
  ['be4bf72', 22],
  // Flags with notes and answers, erased notes, a crashed cluster, pasted images and converted statuses.
  ['f6ba083', 39],
  // Replies, erased replies, lost retractions after a restore, hidden entries and guides, and a redacted ADR.
  ['bdfb97d', 43],
] as const)
  describeReleasedScript(release, checkCount);
