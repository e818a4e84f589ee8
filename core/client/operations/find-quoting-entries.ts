/**
 * Finds the entries that still contain the title or text of a retracted entry, and tells users how to remove that text.
 *
 * For example, an entry that replaces the retracted one may have its title in the `Replaces` field. A "quote key"
 * identifies the entry that such a copy was taken from.
 */

import path from 'node:path';
import { shellCommand } from '../../base/shell-quote';
import { pluralize } from '../../base/units';
import type { Env } from '../../machine/files/platform';
import { escapeLine } from '../../model/entry/untrusted-text';
import { getQuoteKeys, findQuotedKeys } from '../../model/lifecycle/references';
import type { MarkedEntry, Repeat } from '../../model/protocol/responses';
import { readVersions } from '../outbox/entry-versions';
import { readLocalEntries } from '../project/local-entries';
import { projectPaths } from '../project/project-directory';
import { readProjectName } from '../state/connection-file';
import { ensureHubFolder } from '../state/hub-folder';

export interface QuotingEntry {
  readonly origin: string;
  readonly id: string;
  /** The version's sequence number, if the version is on the hub. */
  readonly sequence?: number;
  /** A local entry's location, as `file:line` with a project-relative path. */
  readonly place?: string;
  /** Whether the version is queued in the outbox. */
  readonly queued?: boolean;
}

/**
 * Finds local, queued and shared entries that quote a retracted entry.
 * @param id the ID of any version of the retracted entry
 * @param hubCopies the copies that the hub reported. That list is limited and lacks queued entries, so this
 * machine's own copies are added.
 */
export async function findQuotingEntries(
  projectDir: string,
  id: string,
  env: Env,
  hubCopies: readonly MarkedEntry[] = [],
): Promise<readonly QuotingEntry[]> {
  const paths = projectPaths(projectDir);
  const origin = await readProjectName(paths, env, () => undefined);
  const versions = await readVersions(ensureHubFolder(paths, env));

  const quoteKeys = new Set(
    [{ id }, ...(versions.get(id) ?? [])].flatMap((version) => getQuoteKeys({ ...version, origin })),
  );
  const isCopy = (content: string): boolean => findQuotedKeys(content, origin).some((key) => quoteKeys.has(key));

  const localEntries = await readLocalEntries(paths, origin, { skipsUnreadable: true });
  const isReportedByHub = (sequence: number | undefined): boolean =>
    hubCopies.some((hubCopy) => hubCopy.sequence === sequence);
  const sentCopies = [...new Set(versions.values())]
    .flat()
    .filter(({ entry, sequence }) => entry && isCopy(entry.content) && !isReportedByHub(sequence));

  return [
    ...localEntries
      // Unlike the content, the file has titles in its references.
      .filter(({ location }) => isCopy(location.text))
      .map(({ id, location: { file, line } }) => ({ origin, id, place: `${path.relative(paths.root, file)}:${line}` })),
    ...sentCopies.map(({ id, sequence }) =>
      sequence === undefined ? { origin, id, queued: true } : { origin, id, sequence },
    ),
    ...hubCopies.map(({ origin, id, sequence }) => ({ origin, id, sequence })),
  ];
}

/**
 * Lists the entries that quote retracted text and explains how to remove the quotes. Returns an empty string if there
 * are no such entries.
 */
export function describeQuotingEntries(copies: readonly QuotingEntry[]): string {
  if (copies.length === 0) return '';
  const lines = copies.map(({ origin, id, sequence, place: fileLocation }) => {
    const location = fileLocation ?? (sequence === undefined ? 'in the outbox' : `on the hub as #${sequence}`);
    return `  ${escapeLine(`${origin}/${id}: ${location}`)}\n`;
  });
  const advice = copies.every(({ place }) => place !== undefined)
    ? 'To clean an entry, remove the copied text from its file.\n'
    : 'To clean an entry, go to its project, remove the copied text from the file, then run "ctx retract ID" and "ctx share --id ID".\n' +
      'An operator can remove it with "ctx hub redact PROJECT/ID".\n';
  return `These entries still contain a copy of its title or text:\n${lines.join('')}${advice}`;
}

const MAX_LISTED_REPEATS = 10;

/** Lists what still has lines of an erased or hidden text, each with the command that removes it. */
export function describeRepeats(repeats: readonly Repeat[] = [], verb: 'redact' | 'hide' = 'redact'): string {
  if (repeats.length === 0) return '';
  const lines = repeats.slice(0, MAX_LISTED_REPEATS).map(({ kind, name, lines: count }) => {
    const command = shellCommand`ctx hub ${verb} ${name}`;
    return `  ${escapeLine(`${kind === 'entry' ? 'Entry #' : ''}${name} (${pluralize(count, 'line')}): ${command}`)}\n`;
  });
  const more =
    repeats.length > lines.length ? `  and ${repeats.length - lines.length} more (--json lists up to 100)\n` : '';
  const warning = verb === 'redact' ? "Redacting can't be undone. " : '';
  const heading =
    "Readers still get some of its lines in the places below. The lines may be harmless, such as a template's, so " +
    `read each place first with "ctx show".\n${warning}If one must go too, an operator can run:`;
  return `${heading}\n${lines.join('')}${more}`;
}

/**
 * A notice listing the copies that a retraction or redaction can't erase. Every command that retracts or redacts an
 * entry prints this notice.
 */
export const REMAINING_COPIES_NOTICE = `If the text contained a secret, rotate it first: it may already have been read.
Copies may remain in:
  - .context files, Git history, journals and AI agent notes
  - Other entries and guides, such as an ADR that was merged under another name
  - A mirror's clone on the hub, until Git's history is rewritten
  - Machines that haven't synced yet
  - Hub backups. An operator can run: ctx hub redact <project>/<id> --in <backup>
  - The hub's "before-…" folders, after a restore or recovery
  - PostgreSQL's write-ahead log, backups and old rows (until VACUUM FULL)
  - Files left by "ctx hub move"
To remove them, see "Removing a leaked secret" in the manual (docs/using/secret-shared.md).
`;
