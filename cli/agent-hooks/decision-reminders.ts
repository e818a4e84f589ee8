/** Tells an agent about the decisions whose `About` field names what it has just changed. */

import fs from 'node:fs';
import path from 'node:path';
import { CodeLinks } from '../../core/client/catalog/code-links';
import { readChange, findAboutLinks, dropChangedEntries } from '../../core/client/review/change-decisions';
import { resolveReaderProject } from '../../core/client/setup/reader-project';
import { formatReminder } from '../../core/integrations/agent/reminder-message';
import { buildCommitDiffArgs } from '../../core/machine/git/diff';
import { readHeadCommit, findBaselinesSince, findCommitAt } from '../../core/machine/git/recent-commits';
import { mayHaveAbout } from '../../core/model/fields/markers';
import { groupByEntry, MAX_CHANGE_DECISIONS } from '../../core/reading/code-links/file-links';
import { type EntryView, isReliable } from '../../core/reading/view/entry-view';
import { isChangedSince } from './changed-since';
import { type HookContext, openHookCatalog } from './hook-context';
import { UNKNOWN_START } from './hook-state';

/**
 * Reads what was changed here since the turn began, committed or not. Changes from pulled commits are left out.
 * @param startedAt when the turn began, or `UNKNOWN_START`
 */
async function readTurnChange(root: string, startedAt: number) {
  const head = await readHeadCommit(root);
  // If the turn's start is unknown, all uncommitted changes are treated as the agent's.
  const movedBaselines =
    startedAt === UNKNOWN_START
      ? undefined
      : await findBaselinesSince(root, await findCommitAt(root, startedAt), startedAt);
  const [base = head, ...otherBases] = movedBaselines?.toReversed() ?? [];
  if (base === undefined) return undefined;
  const read = async (commit: string) => readChange(root, await buildCommitDiffArgs(root, commit));
  const [change, ...otherChanges] = await Promise.all([read(base), ...otherBases.map(read)]);
  // A file is the agent's if it differs from every baseline commit and was modified during the turn.
  const isAgentFile = (file: string): boolean =>
    otherChanges.every((other) => other.has(file)) && isChangedSince(path.join(root, file), startedAt);
  return { base, files: new Map([...change].filter(([file]) => isAgentFile(file))) };
}

/** @returns the message, or an empty string if the agent needs no new reminder */
export async function remindOfDecisions(context: HookContext, startedAt: number): Promise<string> {
  const { paths, state } = context;
  if (!fs.existsSync(paths.contextDir)) return '';

  const readerPaths = await resolveReaderProject(paths, context.io.env);
  const codeLinks = await CodeLinks.load(await openHookCatalog(context, readerPaths), { isCandidate: mayHaveAbout });
  const hasDecisions = codeLinks.entries.some(({ kind, source }) => kind === 'decision' && source !== 'record');
  const change = hasDecisions ? await readTurnChange(paths.root, startedAt) : undefined;
  if (change === undefined) return '';

  const getFirstId = ({ id, first_id: firstId = id }: EntryView): string => firstId;
  // Sending an agent back costs a turn, so only links to a file or its lines cause a reminder. A folder or glob would
  // match almost any change. ADRs that were never shared are skipped too, because their team may not use ctx at all.
  const links = (await findAboutLinks(codeLinks, paths.root, change.files)).filter(
    ({ kind, entry }) =>
      (kind === 'lines' || kind === 'file') &&
      entry.source !== 'record' &&
      isReliable(entry) &&
      !state.reminded.includes(getFirstId(entry)),
  );

  const decisions = groupByEntry(await dropChangedEntries(links, paths.root, change.base, change.files));
  state.reminded.push(...decisions.slice(0, MAX_CHANGE_DECISIONS).map(({ entry }) => getFirstId(entry)));
  return formatReminder(decisions);
}
