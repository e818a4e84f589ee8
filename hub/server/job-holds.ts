/** Holds back what the share job sends if it has an erased line, until an operator releases it. */
import { HubError } from '../../core/base/errors';
import { isAdoptionEntry } from '../../core/entry/adoption-id';
import { entryKey, type PublishedEntry } from '../../core/entry/entry';
import { isRuleVersion } from '../../core/entry/rule-id';
import { JOB_TOOL } from '../../core/entry/stage';
import { sha256Hex } from '../../core/machine/files/sha256';
import { storeHashes } from '../engine/remember-lines';
import { listComparableLines } from '../erasure/comparable-lines';
import { ErasedHashes, listHashGroups } from '../erasure/erased-hashes';
import { parseStoredEntry } from '../store/log-reader';
import type { ClientIdentity } from './authenticator';
import type { HubContext } from './hub-context';

const DIGEST_LENGTH = 10;

/**
 * Names a project's holds. The hub doesn't store a held text, so a name carries a signature that shows it is genuine.
 * Names change with each erasure, so that an earlier release doesn't apply to it.
 */
async function createHoldNames({ engine, lines }: HubContext, project: string) {
  const keys = listHashGroups(engine.clients.table, project).map(({ key }) => key);
  const { marks } = await lines.count(project);
  const sign = (text: string): string => sha256Hex([...keys.sort(), marks, text].join('\n')).slice(0, DIGEST_LENGTH);
  const format = (digest: string): string => `job-${digest}-${sign(digest)}`;
  return {
    create: (erasedLines: readonly string[]): string => format(sign(erasedLines.join('\n'))),
    isGenuine: (name: string): boolean => keys.length > 0 && name === format(name.split('-')[1] ?? ''),
  };
}

/** Removes the lines that readers have anyway, in any version. */
async function removeReadable({ lines, hiddenEntries }: HubContext, project: string, suspects: Set<string>) {
  for await (const version of lines.listVersions(project, await lines.count(project))) {
    if (hiddenEntries.keys.has(entryKey(version))) continue;
    for (const line of listComparableLines(parseStoredEntry(version).content)) suspects.delete(line);
    if (suspects.size === 0) return;
  }
}

/** Whether the share job sent this. Released versions of the job are known only by their token. */
export const isFromJob = ({ credential }: ClientIdentity, { meta }: PublishedEntry): boolean =>
  credential === 'repository' || meta?.tool?.startsWith(JOB_TOOL) === true;

/** @returns the rejection for each entry that must wait */
export async function findJobHolds(
  context: HubContext,
  project: string,
  entries: readonly PublishedEntry[],
): Promise<ReadonlyMap<PublishedEntry, HubError>> {
  const { engine, hiddenEntries } = context;
  const holds = new Map<PublishedEntry, HubError>();
  await engine.catchUp();
  const groups = listHashGroups(engine.clients.table, project);
  if (groups.length === 0) return holds;
  const hashes = new ErasedHashes(groups);
  const matches = entries
    // The hub answers a resent version as a duplicate, which restores nothing.
    .filter((entry) => !isAdoptionEntry(entry) && !hiddenEntries.isRedacted({ origin: project, id: entry.id }))
    .map((entry) => ({
      entry,
      lines: listComparableLines(entry.content).filter((line) => hashes.has(`line ${line}`, isRuleVersion(entry))),
    }));
  const suspects = new Set(matches.flatMap(({ lines }) => lines));
  if (suspects.size === 0) return holds;
  await removeReadable(context, project, suspects);
  const names = await createHoldNames(context, project);
  for (const { entry, lines } of matches) {
    const erasedLines = lines.filter((line) => suspects.has(line));
    const name = names.create(erasedLines);
    if (erasedLines.length === 0 || hashes.has(`release ${name}`)) continue;
    const message = `It has a line that was retracted or redacted. Remove that line, or ask an operator to release it with "ctx hub mirror --allow ${project}/${name}". Then run the job again.`;
    holds.set(entry, new HubError('invalid', message));
  }
  return holds;
}

/** @throws HubError `usage` if the name isn't one that the job would get now */
export async function releaseJobHold(context: HubContext, project: string, name: string): Promise<void> {
  await context.engine.catchUp();
  if (!(await createHoldNames(context, project)).isGenuine(name))
    throw new HubError('usage', 'That hold is mistyped or out of date. Run the share job again, and copy its command.');
  // A new group would change the names.
  const [{ by } = { by: 'operator' } as const] = listHashGroups(context.engine.clients.table, project);
  await storeHashes(context.engine, project, by, new Set([`release ${name}` as const]));
  context.audit.note('mirror_allow', { by: 'control', project, entry_id: name });
}
