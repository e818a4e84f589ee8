/**
 * Compares imported entries with what an import would make of their sources now.
 *
 * `stale-copies.ts` loads this only if a source has changed, or its folder has new ADRs. An `ImportRecord` is an
 * entry's row in the import history.
 */

import fs from 'node:fs';
import path from 'node:path';
import { convertSources, parseSource } from '../../integrations/import/convert-sources';
import { linkReplacements } from '../../integrations/import/link-replacements';
import { sha256 } from '../../machine/files/sha256';
import { formatLocalDate } from '../../model/context-files/entry-input';
import type { ImportRecord } from './import-history';
import { isSameText, keepUnchangedCopies } from './unchanged-copies';

interface ImportedSource {
  readonly source: string;
  readonly text: string;
  /** The import history's rows for the entries to compare. */
  readonly records: readonly ImportRecord[];
  /** Whether the text differs from that of the last import, if only in its formatting or in other entries. */
  readonly isChanged: boolean;
}

/**
 * @param newTexts the ADRs in the same folder that were never imported, by path
 * @returns see `findStaleCopies`
 */
export function compareWithSources(
  root: string,
  sources: readonly ImportedSource[],
  newTexts: ReadonlyMap<string, string>,
): Map<string, string> {
  const files = [...sources, ...[...newTexts].map(([source, text]) => ({ source, text }))];
  const { inputs } = convertSources(
    files.map((file) => parseSource(file, (target) => fs.existsSync(path.join(root, target)))),
    { now: formatLocalDate(new Date()), commitDates: new Map(), sha256 },
  );
  const allRecords = sources.flatMap(({ records }) => records);
  const inputsBySource = Map.groupBy(keepUnchangedCopies(inputs, allRecords), ({ source }) => source);

  // An unchanged ADR is also outdated if an ADR that was never imported replaces it.
  const replacingFiles = new Map<string, string | undefined>();
  const linkedInputs = newTexts.size === 0 ? [] : linkReplacements(inputs).inputs;
  for (const { source, key, input, linkedSources } of linkedInputs) {
    const isSuperseded = input.fields['status']?.startsWith('Superseded by (') === true;
    const successor = isSuperseded ? linkedSources?.at(-1) : '';
    // An empty key means that the ADR is the whole file.
    if (key === '' && newTexts.has(successor ?? '')) replacingFiles.set(source, successor);
  }

  const changedFiles = new Map<string, string>();
  for (const { source, records, isChanged } of sources) {
    const sourceInputs = inputsBySource.get(source) ?? [];
    if (sourceInputs.length === 0) continue;
    for (const record of records) {
      // A reworded guideline has kept its earlier ID, so any input may be the entry's.
      const candidates = [...sourceInputs.filter(({ input }) => input.id === record.id), ...sourceInputs];
      const isBehind = isChanged && !candidates.some((candidate) => isSameText(record, candidate));
      const file = isBehind ? source : replacingFiles.get(source);
      if (file !== undefined) changedFiles.set(record.id, file);
    }
  }
  return changedFiles;
}
