/**
 * Keeps the list of the user's entries that an operator has hidden, and which of them the user knows of. The hub sends
 * it only to their author, because it has the operator's reasons. `read-marks.ts` reads and marks it.
 */

import type { HideNotice } from '../../model/protocol/responses';
import { createHubFolder, type HubFolder } from '../state/hub-folder';
import type { HubSession } from '../transport/hub-session';

/** `announced` means that a terminal has printed it. It stays under "For you" until it is `read`. */
export type NoticeState = 'announced' | 'read';

/** A state is appended, so that no process overwrites what another has recorded. Only a new list replaces the file. */
type NoticeLine =
  | { readonly revision: string; readonly notices: readonly HideNotice[] }
  | { readonly state: NoticeState; readonly keys: readonly string[] };

export const toNoticeKey = ({ id, at }: HideNotice): string => `${id} ${at}`;

export async function readNoticeFile(folder: HubFolder) {
  const lines = (await folder.hideNotices.read()).values as readonly NoticeLine[];
  const list = lines.findLast((line) => 'notices' in line);
  return { revision: list?.revision ?? '', notices: list?.notices ?? [], lines };
}

/**
 * Fetches the notices, unless the folder has this revision of them.
 * @param revision `hides` from the hub's `hello`
 * @returns whether it has fetched them
 */
export async function updateHideNotices(
  session: Pick<HubSession, 'request'>,
  folder: HubFolder,
  revision: string | undefined,
): Promise<boolean> {
  if (revision === (await readNoticeFile(folder)).revision) return false;
  const response = await session.request({ kind: 'hide_notices' }, 'hide_notices');

  // Replace the file, so that it keeps no title of an entry that was erased since.
  const keys = new Set(response.notices.map(toNoticeKey));
  const lines: NoticeLine[] = [{ revision: response.revision, notices: response.notices }];
  for (const line of (await readNoticeFile(folder)).lines) {
    if ('state' in line && line.keys.some((key) => keys.has(key))) lines.push(line);
  }
  await createHubFolder(folder);
  await folder.hideNotices.replace(lines, { isLockHeld: false });
  return true;
}
