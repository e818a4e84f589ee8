/**
 * Keeps erased or hidden text from returning as another entry, as after a change to its title or its file's name. What
 * returns within its own entry is left to `erasure-check.ts` and `later-versions.ts`. Only the entrance uses this module.
 */

import { HubError } from '../../core/base/errors';
import { shellCommand } from '../../core/base/shell-quote';
import { renderIdComment } from '../../core/model/context-files/comments';
import { isAdoptionEntry } from '../../core/model/entry/adoption-id';
import { entryKey } from '../../core/model/entry/entry';
import { isRuleVersion } from '../../core/model/entry/rule-id';
import { parseRecordContent } from '../../core/model/fields/record-content';
import type { VersionName } from '../../core/model/lifecycle/lifecycle';
import { decodeJsonString } from '../../core/model/protocol/log-line';
import type { AcceptedEntry } from '../state/commands';
import { parseLineTail, parseStoredEntry } from '../store/log-reader';
import { reduceBody } from '../withholding/comparable-body';
import type { GuardedLog } from './marked-log';

/** Lists the stored versions of a version's entry, and those that lead to them in the batch. */
async function listOwnVersions(
  { summary }: GuardedLog,
  version: AcceptedEntry,
  batch: ReadonlyMap<string, AcceptedEntry>,
): Promise<VersionName[]> {
  const { origin } = version;
  // The set grows during the loop, and ends a cycle.
  const ids = new Set([version.id]);
  for (const id of ids) ids.add(batch.get(entryKey({ origin, id }))?.supersedes ?? id);

  const keys = await summary.findVersions(entryKey({ origin, id: [...ids].at(-1) ?? version.id }));
  for (const key of keys) ids.add(key.slice(origin.length + 1));
  return [...ids].map((id) => ({ origin, id }));
}

/** Whether an entry was itself erased or hidden, or readers have it with this body already. */
async function ownsBody(log: GuardedLog, versions: readonly VersionName[], body: string): Promise<boolean> {
  if (versions.some((version) => log.hiddenEntries.isWithheld(version))) return true;
  for (const version of versions.toReversed()) {
    const line = await log.engine.find(version);
    if (line !== undefined && reduceBody(parseStoredEntry(line).content) === body) return true;
  }
  return false;
}

async function findFirstId({ engine }: GuardedLog, { origin, id }: VersionName): Promise<string> {
  const ids = new Set([id]);
  for (const current of ids) {
    const line = await engine.find({ origin, id: current });
    ids.add((line && parseLineTail(line).supersedes) ?? current);
  }
  return [...ids].at(-1) ?? id;
}

/** Says what makes a file's text a version of the entry with this ID. */
function describeWayBack(version: AcceptedEntry, id: string): string {
  if (isRuleVersion(version)) return 'give the rule its former name';
  if (parseRecordContent(decodeJsonString(version.content) ?? '') !== undefined) return 'give the file its former name';
  return `put ${renderIdComment(id)} at the end of the title's line`;
}

async function explain(log: GuardedLog, version: AcceptedEntry, original: VersionName | undefined): Promise<string> {
  const advice = 'Remove what readers must not get, and share it again.';
  if (original === undefined) return `This is the text of an entry that was retracted or redacted. ${advice}`;

  const id = await findFirstId(log, original);
  const isErased = log.hiddenEntries.isRedacted(original);
  const problem = `This is the text of entry ${id}, which ${isErased ? 'was retracted or redacted' : 'an operator has hidden'}.`;
  const command = isErased ? shellCommand`ctx share --id ${id} --replace` : shellCommand`ctx share --id ${id}`;
  return `${problem} ${advice} If that was only its title, ${describeWayBack(version, id)}, and run: ${command}`;
}

/**
 * @param batch all versions that were sent together, by entry key
 * @param mayRead whether the sender may read such an entry. Anyone else could test guesses, so they get no reason.
 * @returns the version's rejection, if it has the text of another entry that is erased or hidden
 * @throws HubError if the log can't be read
 */
export async function findReturningText(
  log: GuardedLog,
  version: AcceptedEntry,
  batch: ReadonlyMap<string, AcceptedEntry>,
  mayRead: boolean,
): Promise<HubError | undefined> {
  // ctx writes these reports, and writes the same one again.
  if (isAdoptionEntry(version)) return undefined;
  const match = await log.withheldBodies.find(version);
  // The engine answers a taken ID as a duplicate or a conflict.
  if (match === undefined || (await log.engine.find(version)) !== undefined) return undefined;
  if (await ownsBody(log, await listOwnVersions(log, version, batch), match.body)) return undefined;

  if (!mayRead) return new HubError('invalid', "The hub doesn't accept this entry. Ask an operator.");
  return new HubError('invalid', await explain(log, version, match.original));
}
