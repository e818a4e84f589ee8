/** What a folder's record of an entry's versions means for its user. */

/** A shared or queued version. A queued version has no sequence number yet. */
interface RecordedVersion {
  readonly sequence?: number | undefined;
  readonly sha256: string;
  readonly received_at?: string | undefined;
  readonly redacted?: boolean | undefined;
}

/** Whether a record only stands for a withheld version that this folder never received. */
export const isPlaceholder = ({ sha256 }: RecordedVersion): boolean => sha256 === '';

/** Whether the newest version was retracted, and has text that this folder shared. Its user knows what has to go. */
export function isOwnRetraction(chain: readonly RecordedVersion[] = []): boolean {
  const newest = chain.at(-1);
  if (newest?.redacted !== true || isPlaceholder(newest)) return false;
  // The newest version may be another clone's promotion of this folder's draft, so compare the texts.
  return chain.some((old) => old.redacted === true && old.sha256 === newest.sha256 && old.received_at === undefined);
}

/** Returns the command that shares an entry again after its retraction. */
const formatReshareCommand = (id: string, chain: readonly RecordedVersion[] | undefined): string =>
  `ctx share --id ${id}${isOwnRetraction(chain) ? '' : ' --replace'}`;

export const formatRetractionAdvice = (id: string, chain: readonly RecordedVersion[] | undefined): string =>
  `If your text is safe to share, run: ${formatReshareCommand(id, chain)}`;

/** Returns the number by which people know an entry, which is that of the first version that they can read. */
export const getFirstNumber = (versions: readonly RecordedVersion[] = []): number | undefined =>
  versions.find(({ sequence = 0, redacted }) => sequence > 0 && redacted !== true)?.sequence;
