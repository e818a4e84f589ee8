/** Finds the conversation of each mention in a list, which only the log knows. */

import { type DoneMentions, isDone } from '../../core/model/entry/done-mentions';
import { decodeMark } from '../../core/model/entry/mark-form';
import { type ConversationPositions, PositionList } from '../../core/model/entry/positions';
import { toPositions } from '../../core/model/lifecycle/audience';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import { type LogReader, parseStoredEntry, streamLines } from '../store/log-reader';

/** Leaves out a mention whose time isn't that of its line, because a restored hub has given its number to another. */
export async function findDonePositions(
  log: Pick<LogReader, 'readLines'>,
  done: DoneMentions,
  reader: ReadFilter,
): Promise<ConversationPositions[]> {
  const sequences = new Set(done.mentions.map(({ sequence }) => sequence).sort((a, b) => a - b));
  const positions = new PositionList();
  for await (const logLine of streamLines(log, sequences)) {
    const line = parseStoredEntry(logLine);
    const mark = line.mark && decodeMark(line.mark);
    const { origin, type } = mark ?? line;
    const id = mark?.ids[0] ?? line.id;
    const place = { sequence: line.sequence, at: mark?.resent?.at ?? line.received_at };
    if (isDone(place, done) && canRead(reader, { origin, type }))
      positions.add(toPositions({ origin, id }, [place], 'done'));
  }
  return positions.list();
}
