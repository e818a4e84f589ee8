/**
 * Converts between a mark and the form that it has in logs, in Raft commands and on the wire. The two differ only for a
 * reply, which is stored as an `unflagged` mark without `ids`. Decode a mark where its line is parsed, or other code
 * will take a reply for a cleared flag.
 */

import { type Mark, parseStance, type StoredMark } from './entry';

export function decodeMark(stored: StoredMark): Mark {
  const { kind, origin, type, reply, resent } = stored;
  if (kind !== 'unflagged' || reply === undefined) return stored;
  // A reply in an unknown format is still readable as plain text.
  const format = reply.format === 'markdown' ? reply.format : undefined;
  const stance = parseStance(reply.stance);
  const outdates = typeof reply.outdates === 'string' ? reply.outdates : undefined;
  const details = { ...(format && { format }), ...(stance && { stance }), ...(outdates && { outdates }) };
  return { kind: 'reply', origin, type, ids: [reply.to], ...details, ...(resent && { resent }) };
}

/** The order of the fields is part of a line's digest. */
export function encodeMark(mark: Mark): StoredMark {
  if (mark.kind !== 'reply') return { ...mark, kind: mark.kind };
  const { origin, type, ids, sequences, format, stance, outdates, resent } = mark;
  const details = { ...(format && { format }), ...(stance && { stance }), ...(outdates && { outdates }) };
  const reply = { to: ids[0] ?? '', ...details };
  return {
    kind: 'unflagged',
    origin,
    type,
    ids: [],
    ...(sequences && { sequences: [] }),
    reply,
    ...(resent && { resent }),
  };
}
