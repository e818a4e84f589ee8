/** Finishes or reopens a task that isn't in this project's files. That is a reply, because ctx never writes to another project. */

import { onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { loadOwnTasks } from '../../../core/client/catalog/user-feed';
import { requireReadableProject } from '../../../core/client/setup/reader-project';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { openCatalog } from '../../common/open-catalog';
import { openCommandCheckout } from '../../common/open-checkout';
import { type JsonFlag, printResult, sanitizeLine, sanitizeTitle } from '../../common/output';
import { syncBeforeRead } from '../../common/sync-before-read';
import { explainUnsentNote, lookUpQuietly } from '../../common/unsent-note';
import { resolveEntryOrLink } from '../common/entry-lookup';

export interface FoundTask {
  readonly entry: EntryView;
  readonly catalog: Catalog;
}

const isOtherProjects = ({ entry, catalog }: FoundTask): boolean =>
  entry.type === 'task' && entry.source === 'hub' && entry.origin !== catalog.project;

/** Matches words only against the user's own tasks, because a guess among everyone's could close the wrong one. */
async function findByWords(text: string, io: ProgramIo): Promise<FoundTask | undefined> {
  const paths = await requireReadableProject(io.cwd, io.env, () => undefined);
  const catalog = await openCatalog(paths, io, { reader: await syncBeforeRead(paths, io) });
  const matches = (await loadOwnTasks(catalog)).filter(({ title }) => title.toLowerCase().includes(text.toLowerCase()));
  const [entry] = matches;
  return entry === undefined || matches.length > 1 ? undefined : { entry, catalog };
}

/** @returns undefined unless the text names a task of another project */
export async function findOtherTask(text: string, io: ProgramIo, triesWords: boolean): Promise<FoundTask | undefined> {
  const ignoreFailure = onHubError(() => undefined);
  // The caller reports why nothing was found.
  const { result } = await lookUpQuietly(io, async (quietIo) => {
    const named = await resolveEntryOrLink(text, { io: quietIo, willWrite: true }).catch(ignoreFailure);
    return named ?? (triesWords ? findByWords(text, quietIo).catch(ignoreFailure) : undefined);
  });
  return result !== undefined && isOtherProjects(result) ? result : undefined;
}

export async function replyToTask(
  { entry, catalog }: FoundTask,
  stance: 'done' | 'reopen',
  flags: JsonFlag,
  io: ProgramIo,
): Promise<void> {
  const { id, title, number, origin = catalog.project } = entry;
  const isDone = entry.stage === 'obsolete' || entry.done_by !== undefined;
  const isChanged = isDone !== (stance === 'done');
  if (isChanged) {
    const checkout = await openCommandCheckout(catalog.reader, io);
    const explain = onHubError((cause) => explainUnsentNote(cause, 'Replies', ['ctx', 'task', stance, `${number}`]));
    await checkout.reply(entry, '', stance).catch(explain);
  }

  const state = stance === 'done' ? 'done' : 'open';
  const changeLabel = stance === 'done' ? 'Done' : 'Reopened';
  let text = `${isChanged ? changeLabel : `Already ${state}`}: ${sanitizeTitle(title)} (#${number})\n`;
  if (isChanged && stance === 'done') text += `The users of ${sanitizeLine(origin)} are told, and tick it there.\n`;
  printResult(flags, io, 'task_state', { id, title, state, origin, number, changed: isChanged }, text);
}
