/**
 * Tells readers how to bridge the gap that a hidden or redacted version leaves in an entry's history.
 *
 * Say that v3 supersedes v2, v2 supersedes v1, and v2 is hidden. A reader never receives v2, so it would take v1 and v3
 * for two entries. The hub therefore also tells it that v2 supersedes v1. If v1 is hidden too, the hub adds its number and
 * author, which are the entry's.
 */

import { entryKey, isEntryType } from '../../core/model/entry/entry';
import type { WithheldVersion } from '../../core/model/entry/version-chains';
import { type LogLine, type LogReader, parseLineTail, parseStoredEntry } from '../store/log-reader';

/** An erased version leaves nothing to its entry, and one of another type may have other readers. */
function describeFirst(root: LogLine | undefined, { type }: LogLine): WithheldVersion['first'] {
  if (root?.type !== type) return undefined;
  const { sequence, client, content } = parseStoredEntry(root);
  return content.trim() === '' ? undefined : { sequence, client };
}

/**
 * Finds the withheld versions that these lines supersede.
 * @param withheldKeys the keys of all hidden and redacted entries
 */
export async function findWithheldParents(
  log: Pick<LogReader, 'find'>,
  withheldKeys: ReadonlySet<string>,
  lines: readonly LogLine[],
): Promise<readonly WithheldVersion[]> {
  if (withheldKeys.size === 0) return [];
  const findIfWithheld = async (origin: string, id: string | undefined): Promise<LogLine | undefined> =>
    id !== undefined && withheldKeys.has(entryKey({ origin, id })) ? log.find({ origin, id }) : undefined;

  const parents: WithheldVersion[] = [];
  for (const line of lines) {
    const { origin, type } = line;
    if (!isEntryType(type)) continue;

    const parent = await findIfWithheld(origin, parseLineTail(line).supersedes);
    // Follow the withheld versions back to the nearest one that readers receive.
    const ancestorIds = new Set<string>();
    let root: LogLine | undefined;
    for (let version = parent; version !== undefined;) {
      const { supersedes } = parseLineTail(version);
      if (supersedes === undefined) root = version;
      // Clients choose the IDs, so they can form a cycle.
      if (supersedes === undefined || ancestorIds.has(supersedes)) break;
      ancestorIds.add(supersedes);
      version = await findIfWithheld(origin, supersedes);
    }

    const first = describeFirst(root, line);
    const supersedes = [...ancestorIds].at(-1) ?? (first && root?.id);
    if (parent !== undefined && supersedes !== undefined)
      parents.push({ origin, type, id: parent.id, sequence: parent.sequence, supersedes, ...(first && { first }) });
  }
  return parents;
}
