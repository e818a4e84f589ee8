/**
 * Keeps queued versions from bringing retracted text back. When a folder learns of a retraction, it drops every version
 * that is queued for that entry. A version that is queued afterward is a deliberate correction. That order decides, so
 * no two clocks have to agree.
 */

import { HubError } from '../../base/errors';
import { isRevisionId } from '../../model/context-files/model';
import type { PublishedEntry } from '../../model/entry/entry';
import { getRuleEntryId } from '../../model/entry/rule-id';
import { formatRetractionAdvice } from '../../model/entry/shared-versions';
import type { RejectedResult } from '../../model/sync/outbox-batches';
import { readBranchHistory } from '../history/entry-history';
import { readProjectName, readSalts } from '../state/connection-file';
import { readVersions } from './entry-versions';
import { collectVersionIds, type Outbox } from './outbox';
import { hasUnseenSuccessor } from './unseen-versions';

/**
 * Finds the queued edits of retracted versions that this folder never received, and the versions queued after them.
 * The retracted text can have arrived through Git, and its ID is derived from it.
 */
async function findEditsOfUnseen(outbox: Outbox, ids: readonly string[]): Promise<readonly PublishedEntry[]> {
  const { project: paths, env } = outbox.folder;
  const versions = await readVersions(outbox.folder);
  const unseenIds = ids.filter((id) => !versions.has(id));
  const edits = unseenIds.length === 0 ? [] : (await outbox.listUnsent()).filter(({ supersedes }) => supersedes);
  if (edits.length === 0) return [];

  const project = await readProjectName(paths, env, () => undefined);
  const history = await readBranchHistory(paths, project, [...new Set(edits.map(({ type }) => type))]);

  const unseen = { ids: new Set(unseenIds), salts: await readSalts(outbox.folder) };
  const directEdits = edits.filter(({ id, type, supersedes = '' }) => {
    const ruleId = getRuleEntryId(id);
    if (ruleId !== undefined) return unseenIds.some((unseenId) => getRuleEntryId(unseenId) === ruleId);

    const chain = versions.get(id) ?? [];
    const texts = chain
      .flatMap((version) => history?.texts.get(version.id)?.commits ?? [])
      .map(({ content }) => content);
    const earlierVersions = chain.slice(0, chain.findIndex((version) => version.id === supersedes) + 1);
    return hasUnseenSuccessor({ id, type, versions: earlierVersions }, texts, unseen);
  });

  const directIds = directEdits.map(({ id }) => id);
  const affectedIds = collectVersionIds(directIds, edits);
  return edits.filter(({ id }) => affectedIds.has(id));
}

/**
 * Erases retracted versions from a folder's ledger and outbox. Doing so again changes nothing.
 * @returns the queued versions that won't be sent. Their text may contain the same secret, so it isn't stored.
 */
export async function applyRetraction(outbox: Outbox, ids: readonly string[]): Promise<readonly RejectedResult[]> {
  const hasQueued = (await outbox.count()) > 0;
  const queuedVersions = hasQueued ? await readVersions(outbox.folder) : undefined;
  const editsOfUnseen = hasQueued ? await findEditsOfUnseen(outbox, ids) : [];

  await outbox.unqueue(editsOfUnseen);
  const edits = await outbox.eraseText(ids, { keepsCorrections: true });
  await outbox.recordWithheld([{ kind: 'redacted', ids }]);
  if (queuedVersions === undefined) return [];

  const versions = await readVersions(outbox.folder);
  return [...editsOfUnseen, ...edits].map((entry) => {
    // After a restore, the ledger may lack the version that an edit is based on.
    const oldest = queuedVersions.get(entry.id)?.[0] ?? entry;
    const id = getRuleEntryId(entry.id) ?? (isRevisionId(oldest.id) ? oldest.supersedes : undefined) ?? oldest.id;
    const problem = `Entry ${id} was retracted. Your version may repeat that text, so it wasn't shared.`;
    return { entry, error: new HubError('invalid', problem, { advice: formatRetractionAdvice(id, versions.get(id)) }) };
  });
}
