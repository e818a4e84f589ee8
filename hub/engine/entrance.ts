/**
 * The log's one entrance. Every version passes `admitVersions`, whether a user, a mirror or a CI job sends it, or an
 * operator imports or replays it. A `publish` command takes only the type that this function returns. It validates the
 * version, and checks it against erasures and hides before any engine stores its text.
 */

import { HubError } from '../../core/base/errors';
import { checkPublishedEntry, entryKey, type PublishedEntry } from '../../core/model/entry/entry';
import type { AcceptedEntry, AdmittedEntry, EntryResult, PublishCommand } from '../state/commands';
import { ErasureCheck } from './erasure-check';
import { hideLaterVersions } from './later-versions';
import { executeCommand, type LogEngine } from './log-engine';
import { findLostVersions, hideLostVersions } from './lost-versions';
import type { GuardedLog } from './marked-log';
import { findReturningText } from './returning-text';

export interface Sender<T> {
  /**
   * Stamps a version, after the checks that only this sender has, such as the secret scanner.
   * @throws HubError that rejects only this version
   */
  readonly stamp: (entry: T) => AcceptedEntry;
  /** Whether the version has passed the gate (`hub/withholding/gate.ts`), where an operator can release erased text. */
  readonly hasPassedGate?: (entry: AcceptedEntry) => boolean;
  /** Whether the gate or an operator has decided that the version may have another entry's erased or hidden text. */
  readonly mayRepeatText?: (entry: AcceptedEntry) => boolean;
  /** Whether the sender may read such an entry. By default, it may read all. */
  readonly mayRead?: (entry: AcceptedEntry) => boolean;
  /** The epoch of the mirror that publishes, which must still be current when the batch is applied. */
  readonly epoch?: string | undefined;
}

export interface Admission {
  readonly command: PublishCommand;
  /** For each version, its result, or undefined if the command has the version. */
  readonly results: readonly (EntryResult | undefined)[];
}

function validateAndStamp<T extends PublishedEntry>(entry: T, sender: Sender<T>): AcceptedEntry | EntryResult {
  try {
    checkPublishedEntry(entry);
    return sender.stamp(entry);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { kind: 'refused', id: entry.id, error };
  }
}

const isVersion = (item: AcceptedEntry | EntryResult): item is AcceptedEntry => 'content' in item;

const NO_RESULTS: ReadonlyMap<AcceptedEntry, EntryResult> = new Map();

/**
 * Checks versions against their projects' erasures, and hides those that a hide has missed.
 * @returns the results of the versions that must not be stored
 */
async function checkSuspects<T>(
  log: GuardedLog,
  suspects: readonly AcceptedEntry[],
  sender: Sender<T>,
): Promise<ReadonlyMap<AcceptedEntry, EntryResult>> {
  const gated = new Set(suspects.filter((version) => sender.hasPassedGate?.(version)));
  const lostVersions = await findLostVersions(
    log,
    suspects.filter((version) => !gated.has(version)),
  );
  const earlyResults = new Map(await new ErasureCheck(log, suspects, { gated, lostVersions }).run());

  const batch = new Map(suspects.map((version) => [entryKey(version), version]));
  for (const version of suspects) {
    if (earlyResults.has(version) || sender.mayRepeatText?.(version) === true) continue;
    const error = await findReturningText(log, version, batch, sender.mayRead?.(version) ?? true);
    if (error !== undefined) earlyResults.set(version, { kind: 'refused', id: version.id, error });
  }

  const admitted = suspects.filter((version) => !earlyResults.has(version));
  await hideLostVersions(log, admitted, lostVersions);
  return earlyResults;
}

/**
 * Decides which versions of a batch may be stored. Pass the result to {@link storeVersions} right away.
 * @throws HubError if the whole batch fails
 */
export async function admitVersions<T extends PublishedEntry>(
  log: GuardedLog,
  entries: readonly T[],
  sender: Sender<T>,
): Promise<Admission> {
  const { engine, hiddenEntries } = log;
  // The state machine checks for the erasures after this one.
  const checkedAt = hiddenEntries.lastMarkSequence;
  const items = entries.map((entry) => validateAndStamp(entry, sender));
  const versions = items.filter(isVersion);

  // Most projects have no erasure and no hide, and their versions need no lookups.
  const suspects = versions.filter(({ origin }) => hiddenEntries.hasWithheld(origin));
  const earlyResults = suspects.length === 0 ? NO_RESULTS : await checkSuspects(log, suspects, sender);

  const admitted = versions.filter((version) => !earlyResults.has(version)) as AdmittedEntry[];
  await hideLaterVersions(engine, hiddenEntries, admitted);

  const command = { kind: 'publish', entries: admitted, epoch: sender.epoch, checkedAt } as const;
  return { command, results: items.map((item) => (isVersion(item) ? earlyResults.get(item) : item)) };
}

/**
 * Proposes the admitted versions.
 * @returns one result for each version of the batch
 * @throws HubError if the whole batch fails
 */
export async function storeVersions(engine: LogEngine, { command, results }: Admission): Promise<EntryResult[]> {
  const logResults = command.entries.length > 0 ? (await executeCommand(engine, command, 'published')).entries : [];
  const resultIterator = logResults.values();
  return results.map((earlyResult) => {
    const result = earlyResult ?? resultIterator.next().value;
    if (result === undefined) throw new Error('the log returned no result for a version');
    return result;
  });
}
