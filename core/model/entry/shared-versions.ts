/**
 * Answers questions about an entry's versions as a folder's ledger lists them, such as how to share the entry again
 * after a retraction. The ledger is the folder's list of the versions that the hub has.
 */

import { isRuleEntryId } from './rule-id';
import type { Wording } from './wording';

/** The text of every entry that takes a retracted entry's ID in a new project, and is then retracted too. */
export const PLACEHOLDER_TEXT = 'Retracted under a previous project name';

/** A shared or queued version. A queued version has no sequence number yet. */
interface LedgerVersion {
  readonly sequence?: number | undefined;
  readonly sha256: string;
  readonly received_at?: string | undefined;
  readonly redacted?: boolean | undefined;
}

/**
 * Whether the ledger only knows that the version exists, because it was withheld before this folder could receive it.
 */
export const isPlaceholder = ({ sha256 }: LedgerVersion): boolean => sha256 === '';

/**
 * Whether the newest version was retracted, and has text that this folder shared. Its user then knows what must not be
 * shared again.
 */
export function isOwnRetraction(chain: readonly LedgerVersion[] = []): boolean {
  const newest = chain.at(-1);
  if (newest?.redacted !== true || isPlaceholder(newest)) return false;
  // The newest version may be another clone's promotion of this folder's draft, so compare the texts.
  return chain.some((old) => old.redacted === true && old.sha256 === newest.sha256 && old.received_at === undefined);
}

/** Returns the command that shares an entry again after its retraction. */
const formatReshareCommand = (id: string, chain: readonly LedgerVersion[] | undefined): string =>
  `ctx share --id ${id}${isOwnRetraction(chain) ? '' : ' --replace'}`;

export const formatRetractionAdvice = (id: string, chain: readonly LedgerVersion[] | undefined): string =>
  `If your text is safe to share, run: ${formatReshareCommand(id, chain)}`;

/** Returns the number by which people know an entry, which is that of the first version that they can read. */
export const getFirstNumber = (versions: readonly LedgerVersion[] = []): number | undefined =>
  versions.find(({ sequence = 0, redacted }) => sequence > 0 && redacted !== true)?.sequence;

interface ItemName {
  readonly id: string;
  readonly versions: readonly LedgerVersion[] | undefined;
}

/**
 * Names one of the project's own entries in a suggested command: by its number, if it has one and people
 * will read it. A rule's ID is its name already.
 */
export function getItemArgument({ id, versions }: ItemName, wording: Wording | undefined): string {
  const number = wording?.suggestsNumbers === true && !isRuleEntryId(id) ? getFirstNumber(versions) : undefined;
  return String(number ?? id);
}
