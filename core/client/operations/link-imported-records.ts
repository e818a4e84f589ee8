/**
 * Decides which imported ADRs get "links", which are references to the ADRs that they replace or are replaced by.
 * `import-entries.ts` calls this before it writes their entries.
 */

import type { InputFromSource, ImportNotice } from '../../integrations/import/convert-sources';
import { type LinkedInput, linkReplacements } from '../../integrations/import/link-replacements';
import { listContentVariants } from '../../integrations/import/match-entries';
import type { ContextEntry } from '../../model/context-files/model';
import { type ImportHistory, matchesImportRecord } from '../project/import-history';

export interface LinkScope {
  /** The files that this import has read. */
  readonly sources: ReadonlySet<string>;
  /** Files that the user listed explicitly. Importing one restores any of its entries that were deleted locally. */
  readonly namedSources: ReadonlySet<string>;
  /** Whether the user has passed the files or their folders. */
  readonly isRequested: boolean;
  readonly history: ImportHistory;
}

/** Adds the files that links lead to from these, in either direction and over any number of steps. */
function addLinkedSources(sources: Set<string>, inputs: readonly LinkedInput[]): ReadonlySet<string> {
  const links = inputs.flatMap(({ source, linkedSources = [] }) =>
    linkedSources.flatMap((other) => [[source, other] as const, [other, source] as const]),
  );
  const linksBySource = Map.groupBy(links, ([source]) => source);
  // Iterating over a set also visits what is added to it.
  for (const source of sources) for (const [, other] of linksBySource.get(source) ?? []) sources.add(other);
  return sources;
}

/**
 * Links this import's ADRs and those that are linked to them. An upgrade must not change or publish anything, so what
 * an earlier version imported without links stays as it is until one of those files changes or is asked for.
 * @param inputs including those of the other files that were imported before
 */
export function linkImportedRecords(
  { sources, namedSources, isRequested, history }: LinkScope,
  entries: readonly ContextEntry[],
  inputs: readonly InputFromSource[],
): {
  readonly inputs: readonly LinkedInput[];
  readonly notices: readonly ImportNotice[];
  readonly unlinkedSources: readonly string[];
} {
  const ids = new Set(entries.map(({ id }) => id));
  // A reference to an entry that won't be written would lead nowhere.
  const willExist = ({ source, input: { id } }: InputFromSource): boolean =>
    ids.has(id) || namedSources.has(source) || (sources.has(source) && !history.has(id));
  const originals = inputs.filter(willExist);
  const linked = linkReplacements(originals);

  const linkedFiles = new Set<string>();
  for (const { source, linkedSources } of linked.inputs) {
    if (linkedSources === undefined) continue;
    for (const file of [source, ...linkedSources]) linkedFiles.add(file);
  }

  const isAsImported = (original: InputFromSource): boolean => {
    const record = history.get(original.input.id);
    return (
      record?.unlinked === undefined && listContentVariants(original).some((text) => matchesImportRecord(record, text))
    );
  };
  // Link a group of files only if one of them has changed or was asked for.
  const triggers = originals.filter(
    (original) =>
      sources.has(original.source) && linkedFiles.has(original.source) && (isRequested || !isAsImported(original)),
  );
  const affectedFiles = addLinkedSources(new Set(triggers.map(({ source }) => source)), linked.inputs);
  const notices = linked.notices.filter(({ source }) => sources.has(source));

  const unlinkedSources: string[] = [];
  const selectedInputs: LinkedInput[] = [];
  for (const [index, linkedInput] of linked.inputs.entries()) {
    const { source, linkedSources } = linkedInput;
    if (affectedFiles.has(source)) {
      selectedInputs.push(linkedInput);
    } else if (sources.has(source)) {
      if (linkedSources !== undefined) unlinkedSources.push(source);
      const original = originals[index];
      if (original !== undefined) selectedInputs.push(original);
    }
  }

  const deletedInputs = inputs.filter((input) => sources.has(input.source) && !willExist(input));
  return { inputs: [...selectedInputs, ...deletedInputs], notices, unlinkedSources };
}
