/** Finds the entries that another entry's text mentions, by number, link or ID. */

import { blankFencedCode } from '../../base/code-fence';
import { isIndexPage } from '../../base/index-page';
import { getFolderPrefix } from '../../base/parent-folder';
import { parseLabel } from '../../documents/records/number';
import { findLinkedPaths } from '../../model/context-files/linked-paths';
import { RECORD_EXTENSION } from '../../model/entry/record-source';
import { parseRecordContent } from '../../model/fields/record-content';
import type { EntryView } from '../view/entry-view';
import { keepBest, rankPresence } from '../view/record-reference';
import { type Citation, buildSeriesPattern, findCitations, isExternalNumber, listUrlPaths } from './citations';
import { CitedRecords } from './cited-records';

/** Splits a paragraph between words, because `findCitations` takes a very long line for data. */
export const splitIntoParts = (text: string): string[] => text.match(/(?<!\S)\S.{0,1500}(?!\S)/g) ?? [];
const ID_WORD = /\w[\w.:-]{6,198}\w/g;
const URL_LABEL = /\[[^[\]]{0,200}\](?=\(<?https?:)/g;
/** Lists the IDs by which a text may mention an entry. One without a digit may be an ordinary word, and is left out. */
const listIds = ({ id, first_id: firstId = id }: EntryView): string[] =>
  [id, firstId].filter((text) => /\d/.test(text));

/**
 * Work is counted in parsed characters. These are the costs of skipping one, and of weighing one record for a citation.
 */
const SKIP_COST = 1 / 50;
const CANDIDATE_COST = 20;

export { isExternalNumber };

type MentioningEntry = Pick<EntryView, 'id' | 'content' | 'path' | 'origin'>;

/** The search for one entry's mentions. */
interface Search {
  readonly target: EntryView;
  readonly mayMention: (text: string) => boolean;
  remainingWork: number;
}

export class Mentions<E extends EntryView = EntryView> {
  private readonly records: CitedRecords;
  private readonly entriesByPath: ReadonlyMap<string | undefined, readonly E[]>;
  private readonly entriesById: ReadonlyMap<string, E>;

  /**
   * @param entries one project's entries that the reader may see, of any stage
   * @param project where its files are on its code host. Without that, a URL must end in a record's whole path.
   */
  constructor(
    private readonly entries: readonly E[],
    private readonly project: { readonly filesUrl?: string | undefined } = {},
  ) {
    this.records = new CitedRecords(entries);
    this.entriesByPath = Map.groupBy(entries, ({ path }) => path);
    this.entriesById = new Map(entries.flatMap((entry) => listIds(entry).map((id) => [id, entry] as const)));
  }

  /** Leaves out the entry itself, code blocks, and a number or path that fits several records equally well. */
  listMentioned(entry: MentioningEntry): E[] {
    return [...new Set(this.findMentioned(entry))].filter(({ id }) => id !== entry.id);
  }

  /**
   * @param maxWork about how many characters to parse. The entries with the highest numbers are checked first.
   * @returns the entries in the order in which the constructor got them, and how many others may mention the target
   */
  listMentioning(target: EntryView, maxWork = Infinity): { readonly entries: E[]; readonly unchecked: number } {
    const search = { target, mayMention: createMentionTest(target), remainingWork: maxWork };
    const entries: E[] = [];
    let unchecked = 0;
    for (const entry of this.entries.toReversed()) {
      if (entry.id === target.id || !search.mayMention(entry.content)) continue;
      if (search.remainingWork > 0 && this.hasMention(entry, search)) entries.push(entry);
      else if (search.remainingWork <= 0) unchecked++;
    }
    return { entries: entries.toReversed(), unchecked };
  }

  private hasMention(entry: E, search: Search): boolean {
    for (const { id } of this.findMentioned(entry, search)) if (id === search.target.id) return true;
    return false;
  }

  /**
   * Yields the entries that a text cites by number or path, then those that it links to or names by ID.
   * @param search if given, skips what can't mean its target, and counts the work
   */
  private *findMentioned({ content, path = '', origin }: MentioningEntry, search?: Search): Generator<E> {
    const document = parseRecordContent(content)?.document;
    const lines = splitIntoParts(blankFencedCode(document ?? content));
    const distinctLines = new Map<string, number>();
    for (const [index, line] of lines.entries()) {
      if (search === undefined || search.mayMention(line)) distinctLines.set(line, index + 1);
    }
    const text = [...distinctLines.keys()].join('\n');
    if (search !== undefined) search.remainingWork -= content.length * SKIP_COST + text.length;

    // With the file's name, the other records of a decision log would count as the citing one.
    const folder = getFolderPrefix(path);
    const { filesUrl } = this.project;
    const citations: Citation[] = [];
    for (const [line, number] of distinctLines)
      for (const citation of findCitations([line], number)) {
        if (!isExternalNumber(citation, line, origin, filesUrl)) citations.push(citation);
        else if (filesUrl === undefined)
          yield* this.findByPath(listUrlPaths(citation).find((file) => this.entriesByPath.has(file)));
      }
    for (const citation of new Map(citations.map((each) => [each.text, each])).values()) {
      if (search !== undefined && !this.shouldResolve(citation, search)) continue;
      yield* keepCertain([...new Set(this.records.find(citation, folder, { lines }))] as E[]);
    }

    const linkFolder = document === undefined ? undefined : folder;
    const links = findLinkedPaths(text.replaceAll(URL_LABEL, '[]'), linkFolder);
    for (const link of links.values()) yield* this.findByPath(link.path);

    for (const word of text.match(ID_WORD) ?? []) {
      const entry = this.entriesById.get(word);
      if (entry !== undefined) yield entry;
    }
  }

  private findByPath(path: string | undefined): readonly E[] {
    return path === undefined ? [] : keepCertain(keepBest(this.entriesByPath.get(path) ?? [], rankPresence));
  }

  private shouldResolve({ target }: Citation, search: Search): boolean {
    if (search.remainingWork <= 0) return false;
    const candidates = this.records.listCandidates(target);
    search.remainingWork -= candidates.length * CANDIDATE_COST;
    return candidates.some(({ id }) => id === search.target.id);
  }
}

/** Keeps a match only if it is the only one. */
const keepCertain = <E>(entries: readonly E[]): readonly E[] => (entries.length === 1 ? entries : []);

/** Matches a file's name without its extension. A link may escape or encode punctuation and non-ASCII letters. */
function toNamePattern(path: string): string {
  const names = path.replace(RECORD_EXTENSION, '').split('/');
  const name = names.findLast((part) => part !== '' && !isIndexPage(part)) ?? path;
  return name.replaceAll(/[^a-z\d]/giu, (character) => {
    const encoded = Array.from(new TextEncoder().encode(character), (byte) => `%${byte.toString(16)}`).join('');
    return String.raw`(?:\\?${character.replace(/[$()*+.?[\\\]^{|}]/, String.raw`\$&`)}|${encoded})`;
  });
}

/** Creates a quick test that rules out most of the texts that don't mention an entry. */
export function createMentionTest(target: EntryView): (content: string) => boolean {
  const number = parseLabel(target.label ?? '')?.value;
  const patterns: string[] = [];
  if (number !== undefined) {
    const series = buildSeriesPattern([target.label ?? '']);
    patterns.push(String.raw`(?:(?:${series})\D{0,12}|(?<!\d)0)0{0,4}${number}(?!\d)`);
  }
  if (target.path) patterns.push(toNamePattern(target.path));

  const pattern = patterns.length === 0 ? undefined : new RegExp(patterns.join('|'), 'i');
  const ids = listIds(target);
  return (content) => pattern?.test(content) === true || ids.some((id) => content.includes(id));
}
