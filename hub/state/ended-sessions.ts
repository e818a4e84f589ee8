/**
 * The web UI sessions whose users have signed out. The hub stores no sessions, so it remembers those that have ended
 * until their cookies have expired.
 */

import * as z from 'zod';

export const endedSessionSchema = z.object({
  /** The kind and ID of the token that started the session, such as `machine.0123456789abcdef`. */
  owner: z.string(),
  /** In milliseconds. It identifies the session, because renewing a cookie doesn't change it. */
  signed_in: z.int(),
  /** When the record is no longer needed. */
  expires_at: z.string(),
  /** Set if the owner's earlier sessions have ended too. */
  includes_earlier: z.literal(true).exactOptional(),
});
export type EndedSession = Readonly<z.infer<typeof endedSessionSchema>>;

/**
 * Beyond this limit, the oldest records are merged into one that also covers all earlier sessions. Repeated sign-outs
 * therefore can't fill the table, and no ended session starts to work again.
 */
export const MAX_ENDED_SESSIONS_PER_OWNER = 100;

export const formatSessionOwner = ({ kind, id }: { readonly kind: string; readonly id: string }): string =>
  `${kind}.${id}`;

export const coversSession = ({ signed_in, includes_earlier }: EndedSession, signedInMs: number): boolean =>
  includes_earlier === true ? signedInMs <= signed_in : signedInMs === signed_in;

/** Returns one record for both. `earlier` must not have signed in after `later`. */
function combine(later: EndedSession, earlier: EndedSession): EndedSession {
  const expires_at = later.expires_at > earlier.expires_at ? later.expires_at : earlier.expires_at;
  const isSame = earlier.signed_in === later.signed_in && earlier.includes_earlier !== true;
  return isSame ? { ...later, expires_at } : { ...later, expires_at, includes_earlier: true };
}

/** Reduces one owner's records to the limit, and merges those that a newer record already covers. */
function compact(sessions: readonly EndedSession[]): EndedSession[] {
  const newestFirst: EndedSession[] = [];
  for (const session of sessions.toSorted((a, b) => b.signed_in - a.signed_in)) {
    const last = newestFirst.at(-1);
    const isFull = newestFirst.length === MAX_ENDED_SESSIONS_PER_OWNER;
    const mustCombine = last !== undefined && (isFull || coversSession(last, session.signed_in));
    if (mustCombine) newestFirst[newestFirst.length - 1] = combine(last, session);
    else newestFirst.push(session);
  }
  return newestFirst;
}

/** Removes duplicates, and the records that have expired at `now`. */
export function mergeEndedSessions(sessions: readonly EndedSession[], now: string): readonly EndedSession[] {
  const neededSessions = sessions.filter(({ expires_at }) => expires_at > now);
  return [...Map.groupBy(neededSessions, ({ owner }) => owner).values()].flatMap(compact);
}
