/** Finds the imported entries whose stage a change has altered, without loading the code that writes ADRs. */

import { onHubError } from '../../base/errors';
import { isUnfilledCopy } from '../../documents/records/own-status';
import type { ContextEntry } from '../../model/context-files/model';
import { parseContext } from '../../model/context-files/parse';
import { getDeclaredStage } from '../../model/entry/status';
import { readImportHistoryText } from '../project/import-history';
import { CONTEXT_DIR } from '../project/project-directory';
import { findImportRecord } from '../project/stale-copies';
import type { Step } from './change';
import type { LoadedProject } from './loaded-project';

/** An imported entry whose stage has just changed. */
export interface ChangedCopy {
  readonly id: string;
  readonly source: string;
  readonly entry: ContextEntry;
  /** Whether its status was still the template's list of choices, which counts as current. */
  readonly wasUnfilled: boolean;
}

/**
 * @param loaded the project after the entries were saved
 * @param steps as they were planned, with each entry's previous text
 */
export async function listChangedCopies(loaded: LoadedProject, steps: readonly Step[]): Promise<ChangedCopy[]> {
  const historyText = await readImportHistoryText(loaded.paths).catch(onHubError(() => ''));
  const copies: ChangedCopy[] = [];
  for (const { id, type, location } of steps) {
    const source = findImportRecord(historyText, id)?.source;
    // A source in `.context` is only the original of a file that the import has converted.
    if (source === undefined || source.startsWith(`${CONTEXT_DIR}/`)) continue;

    const [previousEntry] = parseContext(type, location?.text ?? '').entries;
    const entry = (await loaded.indexEntries()).get(id)?.entry;
    if (previousEntry === undefined || entry === undefined) continue;
    const wasUnfilled = isUnfilledCopy(previousEntry.content);
    const isSettled = wasUnfilled && !isUnfilledCopy(entry.content);
    if (isSettled || getDeclaredStage(previousEntry) !== getDeclaredStage(entry))
      copies.push({ id, source, entry, wasUnfilled });
  }
  return copies;
}
