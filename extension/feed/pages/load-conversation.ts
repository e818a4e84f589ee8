/** Loads the conversation for the page of an entry or a shared rule. */

import { onHubError } from '../../../core/base/errors';
import { readConnection } from '../../../core/client/state/connection-file';
import type { PagePlace } from '../../../core/documents/guides/guide';
import type { EntryNotes } from '../../../core/model/entry/notes';
import type { TextLinks } from '../../../core/reading/page/links';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import type { ReadingProject } from '../entries/entry-reader';
import { renderConversation } from './conversation-html';

export interface ConversationPlace extends PagePlace {
  /** Set once the user has asked for more than the newest notes. */
  readonly showsAllNotes?: boolean | undefined;
  /** The position in the log of the note to start at. */
  readonly noteSequence?: number | undefined;
}

/** Returns the name under which a project's user writes notes. */
export async function readClientName({ paths }: ReadingProject): Promise<string> {
  const connection = await readConnection(paths, process.env).catch(onHubError(() => undefined));
  return connection?.client ?? '';
}

export async function loadConversation(
  reader: ReadingProject,
  entry: ReceivedView,
  place: ConversationPlace | undefined,
): Promise<{ readonly notes: EntryNotes; readonly render: (links?: TextLinks) => string }> {
  const limit = place?.showsAllNotes === true ? Infinity : undefined;
  const notes = await reader.openCatalog().loadConversation(entry, limit);
  const client = await readClientName(reader);
  return { notes, render: (links) => renderConversation(notes, { source: reader.id, entry }, client, links) };
}
