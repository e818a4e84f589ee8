/** Works out what an entry's replies have said about it: who agrees and who objects, or who has done a task. */

import { lazy } from '../../base/lazy';
import { omitStatus } from '../../documents/records/writing/edit-status';
import { getPersonName, isVote, type Stance } from '../../model/entry/entry';
import { isBefore, type Place } from '../../model/entry/notes';
import { getDeclaredStage } from '../../model/entry/status';
import type { Tally, Voice } from '../../model/entry/tally';
import { toSafeName } from '../../model/entry/untrusted-text';
import { removeField } from '../../model/fields/edit';
import { splitAtOutcome } from '../../model/fields/outcome';
import { parseRecordContent } from '../../model/fields/record-content';
import { removeReferenceTitles } from '../../model/fields/reference-titles';
import type { Version } from '../../model/lifecycle/lifecycle';

/** A reply that has a stance. */
export interface StanceReply extends Place {
  readonly client: string;
  readonly stance: Stance;
  /** The version that its writer has answered. */
  readonly versionId: string;
}

const MAINTAINED_FIELDS = ['status', 'confirmed', 'not confirmed', 'questions'] as const;

/** `ctx accept -m` adds an outcome each time. The limit keeps a text that has thousands of them quick. */
const MAX_OUTCOMES = 10;

/**
 * Lists a text's wording, and then the wording without each of the outcomes that it ends with. A wording leaves out line
 * wrapping, and what ctx and Git maintain. Users don't agree to those.
 */
function* listWordings(content: string): Generator<string> {
  const record = parseRecordContent(content);
  let text = record?.document ?? MAINTAINED_FIELDS.reduce(removeField, removeReferenceTitles(content));
  for (let count = 0; count <= MAX_OUTCOMES; count++) {
    yield record === undefined ? text.replaceAll(/\s+/g, ' ').trim() : `${record.title} ${omitStatus(text)}`.trim();
    const { before, isLast } = splitAtOutcome(text);
    if (!isLast) return;
    text = before;
  }
}

/** Creates a test of whether a version says what any of these texts does, apart from an outcome. */
export function createWordingTest(contents: readonly string[]): (content: string) => boolean {
  const getWordings = lazy(() => new Set(contents.flatMap((text) => [...listWordings(text)])));
  // Most replies are on the very text, so the wordings are compared only on demand.
  const results = new Map(contents.map((content) => [content, true]));
  return (content) => {
    if (!results.has(content)) {
      const [wording = ''] = listWordings(content);
      results.set(content, getWordings().has(wording));
    }
    return results.get(content) === true;
  };
}

/**
 * @param replies oldest first
 * @param contents the texts that count as the entry's present one
 * @returns undefined if no user has agreed or objected
 */
export function countVoices(
  replies: readonly StanceReply[],
  versions: readonly Version[],
  contents: readonly string[],
): Tally | undefined {
  const latestByUser = new Map<string, StanceReply>();
  for (const reply of replies) {
    if (isVote(reply.stance)) latestByUser.set(getPersonName(reply.client), reply);
  }
  if (latestByUser.size === 0) return undefined;

  const hasSameWording = createWordingTest(contents);
  const agreed: Voice[] = [];
  const objected: Voice[] = [];
  for (const [user, { sequence, stance, versionId }] of latestByUser) {
    // An unhide moves replies to a corrected version, which their writers haven't answered.
    const answered = versions.find((version) => version.id === versionId && version.sequence < sequence);
    const isCurrent = answered !== undefined && hasSameWording(answered.content);
    const voice = { user: toSafeName(user), sequence, ...(!isCurrent && { earlier_text: true as const }) };
    (stance === 'agree' ? agreed : objected).push(voice);
  }
  return { agreed, objected };
}

/** Finds the user who says that a task is done. Once its project has ticked it, only the file counts. */
export function findFinisher(replies: readonly StanceReply[], versions: readonly Version[]): string | undefined {
  const last = replies.findLast(({ stance }) => stance === 'done' || stance === 'reopen');
  if (last?.stance !== 'done') return undefined;
  const isLaterTick = (version: Version): boolean =>
    getDeclaredStage(version) === 'obsolete' &&
    isBefore(last, { sequence: version.sequence, at: version.received_at ?? '' });
  return versions.some(isLaterTick) ? undefined : toSafeName(getPersonName(last.client));
}
