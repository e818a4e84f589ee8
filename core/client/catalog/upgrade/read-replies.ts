/**
 * Before 0.15.0, a read mark listed the replies that were read, and a list had the mentions that were done. This turns
 * both into positions. Only a cache knows which conversation a number belongs to, so it runs once for each read mark.
 */

import { onHubError } from '../../../base/errors';
import type { ForYou } from '../../../machine/cache-db/for-you';
import type { Env } from '../../../machine/files/platform';
import { isDone } from '../../../model/entry/done-mentions';
import type { Place } from '../../../model/entry/notes';
import type { ConversationPositions } from '../../../model/entry/positions';
import { hasReadItem, type ReadMark } from '../../../model/entry/read-mark';
import { type Mention, toPositions } from '../../../model/lifecycle/audience';
import type { ReceivedView } from '../../../reading/view/entry-view';
import { MENTION_STATE } from '../../cache/mention-state';
import { findProjectCache } from '../../cache/project-cache';
import { loadDoneMark, type StoredReadMark, updateReadMark } from '../../cache/read-marks';
import type { ProjectPaths } from '../../project/project-directory';
import { storePositions } from '../../state/positions-file';

const READ_NOTE_PREFIX = 'answer ';

function hasRead(item: Place | Mention, entry: ReceivedView, mark: ReadMark): boolean {
  return hasReadItem(item, entry, mark) || mark.beyond.includes(`${READ_NOTE_PREFIX}${item.sequence}`);
}

/** A position covers all before it, so it ends at the first item that was still open. */
function takeWhile<Item>(items: readonly Item[], isClosed: (item: Item) => boolean): readonly Item[] {
  const end = items.findIndex((item) => !isClosed(item));
  return end === -1 ? items : items.slice(0, end);
}

/**
 * @param forYou the open mentions, and all replies and answers whether or not they were read
 * @returns the positions, which a sandbox may not allow to be stored
 */
export async function carryOverReads(
  paths: ProjectPaths,
  env: Env,
  storedMark: StoredReadMark,
  { mentioned, replied, answers }: Pick<ForYou, 'mentioned' | 'replied' | 'answers'>,
): Promise<ConversationPositions[]> {
  const cache = await findProjectCache(paths, env, () => undefined);
  if (cache === undefined) return [];
  const { done } = await MENTION_STATE.read(env, cache.connection);
  const doneMark = await loadDoneMark(env, cache.connection);

  // Until the user has looked at the feed here, the mark only says where the machine has joined.
  const mark = storedMark.lookedAt === undefined ? { upTo: 0, beyond: storedMark.beyond } : storedMark;
  const positions: ConversationPositions[] = [];
  for (const { entry, mentions } of mentioned) {
    // Before 0.14.0, reading a mention was enough.
    const wasDone = (mention: Mention): boolean =>
      isDone(mention, done) || (mention.at <= (doneMark.writtenAt ?? '') && hasRead(mention, entry, doneMark));
    positions.push(...toPositions(entry, takeWhile(mentions, wasDone), 'done'));
    positions.push(
      ...toPositions(
        entry,
        takeWhile(mentions, (mention) => mention.note === undefined && hasRead(mention, entry, mark)),
        'read',
      ),
    );
  }
  for (const { entry, replies } of [
    ...replied,
    ...answers.map((answer) => ({ entry: answer.entry, replies: [answer] })),
  ]) {
    const wasRead = (note: Place): boolean => hasRead(note, entry, mark) || isDone(note, done);
    positions.push(...toPositions(entry, takeWhile<Place>(replies, wasRead), 'read'));
  }

  const store = async (): Promise<void> => {
    await storePositions(env, cache.connection, positions);
    // A cache that is being filled again may lack some of what was read.
    const { cursor, lacksNotes } = (await cache.entries.progress()) ?? {};
    if ((cursor?.sequence ?? 0) < storedMark.upTo || lacksNotes === true) return;
    await updateReadMark(paths, env, (stored) => {
      const beyond = stored.beyond.filter((key) => !key.startsWith(READ_NOTE_PREFIX));
      return { ...stored, beyond, hasPositions: true };
    });
  };
  await store().catch(onHubError(() => undefined));
  return positions;
}
