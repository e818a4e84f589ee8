/** Tells the user what `ctx sync` or a plain `ctx share` left unshared. */

import { onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { readVersionIds } from '../../../core/client/outbox/outbox-view';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { describeHiddenEntries } from '../../../core/client/share-states/overshared-text';
import { describePrivateItems } from '../../../core/client/share-states/project-item';
import {
  isNewAndCurrent,
  type ProjectStates,
  readProjectStates,
} from '../../../core/client/share-states/project-states';
import { requireConnection } from '../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import { askAfresh } from '../../../core/machine/git/answers';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { createNoticePrinter, pluralize } from '../../common/output';

export interface UnsharedSummary {
  /** The number of shared entries and rules that were edited or deleted since. */
  readonly editCount: number;
  readonly text: string;
}

function describeNewEntries({ items }: ProjectStates): string[] {
  const entries = items.filter(
    (item) => isNewAndCurrent(item) && !item.hasUnsharedEdit && item.isLocalGuideline !== true,
  );
  if (entries.length === 0) return [];
  const kinds = [...new Set(entries.map(getEntryKind))].join(',');
  return [
    `${pluralize(entries.length, 'entry was', 'entries were')} never shared. To share: ctx share --type ${kinds}`,
  ];
}

/** @param includesNew also mentions entries that were never shared, which many projects have on purpose */
export async function summarizeUnshared(
  paths: ProjectPaths,
  io: ProgramIo,
  includesNew: boolean,
): Promise<UnsharedSummary> {
  const readStates = async (): Promise<ProjectStates | undefined> => {
    const folder = { ...ensureHubFolder(paths, io.env), askGit: io.askGit ?? askAfresh };
    const { project, mirrored } = await requireConnection(paths, io.env);
    // In a mirrored project, there is nothing to report, because whatever is merged reaches readers by itself.
    if (mirrored === true) return undefined;
    // Parsing the entry files is most of the cost, and only a shared entry can have an unshared edit.
    if (!includesNew && (await readVersionIds(folder)).size === 0) return undefined;
    return readProjectStates(folder, project);
  };
  const states = await readStates().catch(
    onHubError(({ message }) => createNoticePrinter(io)(`Couldn't check for unshared edits. ${message}`)),
  );
  if (states === undefined) return { editCount: 0, text: '' };
  describeHiddenEntries(states).forEach(createNoticePrinter(io));

  const { items, conflicts } = states;
  const changed = items.filter(({ hasUnsharedEdit }) => hasUnsharedEdit);
  const otherCount = items.filter(
    ({ state, hasUnsharedEdit, awaitedId }) =>
      !hasUnsharedEdit && (state === 'diverged' || state === 'deleted' || awaitedId !== undefined),
  ).length;

  const lines = describePrivateItems(states.blockedItems);
  if (changed.length > 0)
    lines.push(`${pluralize(changed.length, 'edit is', 'edits are')} not shared. To share: ctx share --changed`);
  if (otherCount + conflicts.length > 0)
    lines.push('Some changes are not shared, and need your decision. To see them: ctx status');
  if (includesNew) lines.push(...describeNewEntries(states));
  return { editCount: changed.length + otherCount, text: lines.map((line) => `${line}\n`).join('') };
}
