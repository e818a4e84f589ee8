/** Loads the conversation for the page of an entry or a shared rule. */

import type * as vscode from 'vscode';
import { onHubError } from '../../../core/base/errors';
import { readConnection } from '../../../core/client/state/connection-file';
import type { PagePlace } from '../../../core/documents/guides/guide';
import { entryKey, type EntryName } from '../../../core/model/entry/entry';
import { describeMention, READER_CANNOT_REPLY } from '../../../core/model/entry/notes';
import { describeTally, listStances } from '../../../core/model/entry/tally';
import type { Mention } from '../../../core/model/lifecycle/audience';
import { buildRemarks } from '../../../core/reading/page/build-note';
import type { TextLinks } from '../../../core/reading/page/links';
import type { ConversationData } from '../../../core/reading/page/page-data';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import type { WorkspaceProjects } from '../../project/projects';
import type { SourceId } from '../entries/entry-actions';
import type { ReadingProject } from '../entries/entry-reader';
import { parseEntryUri } from '../entries/entry-uri';

export interface ConversationPlace extends PagePlace {
  /** Set once the user has asked for more than the newest notes. */
  readonly showsAllNotes?: boolean | undefined;
  /** The position in the log of the note to start at. */
  readonly noteSequence?: number | undefined;
  /** The name whose mention in the entry's text to start at. */
  readonly askedName?: string | undefined;
}

/** What a page needs to know about its window. */
export interface PageServices {
  readonly projects: WorkspaceProjects;
  readonly view: {
    readonly model: { findOpenMentions(source: SourceId, entry: EntryName): readonly Mention[] };
    /** Fires when the open mentions may have changed. */
    readonly onDidDraw: (listener: () => void) => { dispose(): unknown };
  };
}

/** Calls back when a question on a page's entry starts or stops waiting, as it does with Done and Undo. */
export function onDidChangeQuestions({ view }: PageServices, uri: vscode.Uri, listener: () => void): vscode.Disposable {
  const address = parseEntryUri(uri);
  const countOpen = (): number | undefined => address && view.model.findOpenMentions(address.source, address).length;
  let lastCount = countOpen();
  return view.onDidDraw(() => {
    if (countOpen() !== lastCount) listener();
    lastCount = countOpen();
  });
}

/** Returns the name under which a project's user writes notes. */
export async function readClientName({ paths }: ReadingProject): Promise<string> {
  const connection = await readConnection(paths, process.env).catch(onHubError(() => undefined));
  return connection?.client ?? '';
}

/** @returns the notes, and a function that lays them out once it is known where their links lead */
export async function loadConversation(
  { projects, view }: PageServices,
  reader: ReadingProject,
  entry: ReceivedView,
  { showsAllNotes, noteSequence: marked }: ConversationPlace = {},
) {
  const catalog = reader.openCatalog();
  let notes = await catalog.loadConversation(entry, showsAllNotes === true ? Infinity : undefined);
  const lacksMarked = marked !== undefined && notes.notes.every(({ sequence }) => sequence !== marked);
  if (lacksMarked && notes.omitted > 0) notes = await catalog.loadConversation(entry, Infinity);

  const client = await readClientName(reader);
  const mentions = view.model.findOpenMentions(reader.id, entry).filter(({ isTeam }) => isTeam !== true);
  const { tally } = await catalog.addAwaited(entry);
  // A project ticks its own task in its file.
  const isOwnTask = projects.findOwner(reader.id, entry.origin) !== undefined;
  const stances = listStances(entry).filter((stance) => stance !== 'done' || !isOwnTask);
  const textMention = mentions.find(({ note }) => note === undefined);
  const status = projects.byId(reader.id)?.status;
  const layOut = (links?: TextLinks): ConversationData => ({
    ...buildRemarks(notes, { client, links, asking: mentions.map(({ sequence }) => sequence), marked }),
    key: entryKey({ origin: entry.origin, id: entry.first_id }),
    replyCount: entry.reply_count,
    tally: describeTally(tally),
    stances,
    question: textMention && describeMention(textMention),
    noReplyReason: status?.kind === 'connected' && status.sync.isReader === true ? READER_CANNOT_REPLY : undefined,
  });
  return { notes: notes.notes, layOut };
}
