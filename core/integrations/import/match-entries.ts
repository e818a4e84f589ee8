/**
 * Matches what an import has read from its source files (the "inputs") with the entries that the project already has. A
 * repeated import then updates those entries, instead of adding copies. Start at `matchInputs`.
 *
 * A "guideline" is one instruction from a file such as `AGENTS.md`. It becomes a convention.
 */

import { removeFormatting } from '../../model/context-files/formatting';
import type { EntryInput } from '../../model/context-files/model';
import { parseContext } from '../../model/context-files/parse';
import { renderInput } from '../../model/context-files/render';
import { computeSimilarity } from '../../reading/search/query';
import { addLegacyHeading } from '../../stored-forms/imported-forms';
import type { InputFromSource } from './convert-sources';
import { removeHeadingContext } from './guideline-headings';

export interface SourceInput {
  readonly source: string;
  readonly input: EntryInput;
  /** The content that the parser will read back once the input has been written. */
  readonly content: string;
  /** The content of `previousInput`. See `ImportedForms`. */
  readonly previousContent?: string | undefined;
  /** The content of `legacyInput`. */
  readonly legacyContent: string;
}

/** Returns the content that the parser will read back once the input has been written. */
export const predictContent = (input: EntryInput): string =>
  parseContext(input.type, renderInput(input)).entries[0]?.content ?? '';

/** Lists the contents that a project may have from an import of the same text. */
export function listContentVariants({
  input,
  previousInput = input,
  legacyInput = input,
}: Pick<InputFromSource, 'input' | 'previousInput' | 'legacyInput'>): readonly string[] {
  const content = predictContent(input);
  return [
    content,
    predictContent(previousInput),
    predictContent(legacyInput),
    removeHeadingContext(content),
    addLegacyHeading(content, input.section),
  ];
}

export interface ExistingEntry {
  readonly id: string | undefined;
  readonly title: string;
  readonly content: string;
  /** The content with and without the text around the entry. See `hasContent`. */
  readonly contents: readonly string[];
  /** The file that the entry was imported from, if any. */
  readonly source: string | undefined;
}

type InputMatch<E> =
  /** The project already has this text, apart from formatting. */
  | { readonly kind: 'unchanged'; readonly sourceInput: SourceInput; readonly entry: E }
  /** The input to write. It has the ID of the entry that it replaces, or else an unused ID. */
  | { readonly kind: 'write'; readonly sourceInput: SourceInput; readonly input: EntryInput };

const toExactText = ({ content }: { readonly content: string }): string => removeFormatting(content);
/** Also leaves out the headings that a guideline was under, so that it matches the same guideline under others. */
const toLooseText = ({ content }: { readonly content: string }): string =>
  removeFormatting(removeHeadingContext(content));

/** The minimum title similarity for a guideline to count as a rewording of one that is gone from the same file. */
const MIN_SIMILARITY = 0.5;
/** Comparing every pair takes quadratic time. A file with this many changes was rewritten, not reworded. */
const MAX_REWORDING_CANDIDATES = 200;

/**
 * Pairs new guidelines with removed ones that have a similar title, best pairs first. A guideline's ID is derived from
 * its text, so the ID can't identify it once it is reworded.
 */
function pairRewordings<E extends ExistingEntry>(inputs: readonly SourceInput[], removedEntries: readonly E[]) {
  const entriesByInput = new Map<SourceInput, E>();
  if (inputs.length > MAX_REWORDING_CANDIDATES || removedEntries.length > MAX_REWORDING_CANDIDATES)
    return entriesByInput;
  const scoredPairs = inputs.flatMap((sourceInput) =>
    removedEntries.map((entry) => ({
      sourceInput,
      entry,
      score: computeSimilarity(sourceInput.input.title, entry.title),
    })),
  );
  const pairedEntries = new Set<E>();
  for (const { sourceInput, entry, score } of scoredPairs.sort((a, b) => b.score - a.score)) {
    if (score < MIN_SIMILARITY || entriesByInput.has(sourceInput) || pairedEntries.has(entry)) continue;
    entriesByInput.set(sourceInput, entry);
    pairedEntries.add(entry);
  }
  return entriesByInput;
}

/**
 * Matches by text first and by ID second. Repeated headings in a source file get numbered IDs, and the numbers shift
 * when another copy of the heading is inserted earlier in the file.
 * @returns one match for each input, in the same order
 */
export function matchInputs<E extends ExistingEntry>(
  inputs: readonly SourceInput[],
  entries: readonly E[],
): readonly InputMatch<E>[] {
  const matches = new Map<SourceInput, InputMatch<E>>();
  const claimedEntries = new Set<E>();
  const listUnmatchedInputs = (): readonly SourceInput[] => inputs.filter((sourceInput) => !matches.has(sourceInput));
  const keepEntry = (sourceInput: SourceInput, entry: E): void => {
    matches.set(sourceInput, { kind: 'unchanged', sourceInput, entry });
    claimedEntries.add(entry);
  };
  const replaceEntry = (sourceInput: SourceInput, entry: E): void => {
    matches.set(sourceInput, {
      kind: 'write',
      sourceInput,
      input: { ...sourceInput.input, id: entry.id ?? sourceInput.input.id },
    });
    claimedEntries.add(entry);
  };

  // 1. An entry with the same text stays as it is.
  const entriesByText = Map.groupBy(
    entries.flatMap((entry) => [...new Set(entry.contents)].map((content) => ({ entry, content }))),
    toExactText,
  );
  const findByText = (content: string): readonly E[] | undefined =>
    entriesByText.get(toExactText({ content }))?.map(({ entry }) => entry);
  for (const sourceInput of inputs) {
    const { content, previousContent = content, legacyContent, input } = sourceInput;
    const sameTextEntries =
      findByText(content) ??
      findByText(previousContent) ??
      findByText(legacyContent) ??
      findByText(addLegacyHeading(legacyContent, input.section)) ??
      [];
    const entry = sameTextEntries.find(({ id }) => id === sourceInput.input.id) ?? sameTextEntries[0];
    if (entry !== undefined) keepEntry(sourceInput, entry);
  }

  // 2. The same guideline under another heading is a copy, unless the heading of the original was changed.
  const entriesByLooseText = Map.groupBy(entries, toLooseText);
  for (const sourceInput of listUnmatchedInputs()) {
    const [entry] = entriesByLooseText.get(toLooseText(sourceInput)) ?? [];
    if (entry === undefined) continue;
    const hasHeadings = removeHeadingContext(entry.content) !== entry.content;
    const isHeadingChanged = hasHeadings && entry.source === sourceInput.source && !claimedEntries.has(entry);
    if (isHeadingChanged) replaceEntry(sourceInput, entry);
    else keepEntry(sourceInput, entry);
  }

  // 3. An entry with the same ID was edited.
  const entriesById = new Map(entries.map((entry) => [entry.id, entry]));
  for (const sourceInput of listUnmatchedInputs()) {
    const entry = entriesById.get(sourceInput.input.id);
    if (entry !== undefined && !claimedEntries.has(entry)) replaceEntry(sourceInput, entry);
  }

  // 4. A guideline that resembles one that is gone from the same file was reworded.
  const removedEntriesBySource = Map.groupBy(
    entries.filter((entry) => !claimedEntries.has(entry)),
    ({ source }) => source,
  );
  const guidelineInputs = listUnmatchedInputs().filter(({ input }) => input.type === 'convention');
  for (const [source, newInputs] of Map.groupBy(guidelineInputs, (sourceInput) => sourceInput.source))
    for (const [sourceInput, entry] of pairRewordings(newInputs, removedEntriesBySource.get(source) ?? []))
      replaceEntry(sourceInput, entry);

  // 5. The rest are new. If an entry already has the ID, the new one gets a numbered suffix.
  const usedIds = new Set(entriesById.keys());
  const firstInputsByText = new Map<string, EntryInput>();
  for (const sourceInput of listUnmatchedInputs()) {
    let { id } = sourceInput.input;
    for (let suffix = 2; entriesById.has(sourceInput.input.id) && usedIds.has(id); suffix++)
      id = `${sourceInput.input.id}-${suffix}`;
    usedIds.add(id);
    // A text that occurs twice gets the first one's input, so that it is recognized as a duplicate when it is written.
    const input = firstInputsByText.get(toLooseText(sourceInput)) ?? { ...sourceInput.input, id };
    firstInputsByText.set(toLooseText(sourceInput), input);
    matches.set(sourceInput, { kind: 'write', sourceInput, input: { ...input } });
  }

  return inputs.map((sourceInput) => matches.get(sourceInput)).filter((match) => match !== undefined);
}
