/** Finds the entries that another entry's text mentions, by number, link or ID. No I/O. */
import { blankFencedCode } from '../base/code-fence';
import { groupBy } from '../base/group-by';
import { parseRecordContent } from '../entry/record-content';
import { findLinkedPaths } from '../markdown/linked-paths';
import { parseLabel } from '../records/number';
import type { EntryView } from '../view/entry-view';
import { keepBest, rankPresence } from '../view/record-reference';
import { findCitations, isExternalNumber, toCitedName } from './citations';
import { CitedRecords } from './cited-records';

/** Splits a paragraph between words, because `findCitations` takes a very long line for data. */
export const splitIntoParts = (text: string): string[] => text.match(/\S.{0,1500}(?!\S)/g) ?? [];
const ID_WORD = /\w[\w.:-]{6,198}\w/g;
/** A handwritten ID may be an ordinary word. */
const listIds = ({ id, first_id: firstId = id }: EntryView): string[] =>
  [id, firstId].filter((text) => /\d/.test(text));

export { isExternalNumber };

export class Mentions<E extends EntryView = EntryView> {
  private readonly records: CitedRecords;
  private readonly entriesByPath: ReadonlyMap<string | undefined, readonly E[]>;
  private readonly entriesById: ReadonlyMap<string, E>;

  /** @param entries one project's entries that the reader may see, of any stage */
  constructor(private readonly entries: readonly E[]) {
    this.records = new CitedRecords(entries);
    this.entriesByPath = groupBy(entries, ({ path }) => path);
    this.entriesById = new Map(entries.flatMap((entry) => listIds(entry).map((id) => [id, entry] as const)));
  }

  /** Leaves out the entry itself, code blocks, and a number or path that fits several records equally well. */
  listMentioned({ id, content, path = '', origin }: Pick<EntryView, 'id' | 'content' | 'path' | 'origin'>): E[] {
    const text = blankFencedCode(parseRecordContent(content)?.document ?? content);
    const lines = splitIntoParts(text);
    // With the file's name, the other records of a decision log would count as the citing one.
    const folder = path.slice(0, path.lastIndexOf('/') + 1);
    const cited = findCitations(lines)
      .filter((citation) => !isExternalNumber(citation, lines[citation.line - 1] ?? '', origin))
      .map((citation) => [...new Set(this.records.find(citation, folder, { lines }))] as E[]);
    const linked = [...findLinkedPaths(content).values()].map((link) =>
      keepBest(this.entriesByPath.get(link.path) ?? [], rankPresence),
    );
    const identified = (text.match(ID_WORD) ?? []).flatMap((word) => this.entriesById.get(word) ?? []);
    const certain = [...cited, ...linked].filter(({ length }) => length === 1).flat();
    return [...new Set([...certain, ...identified])].filter((entry) => entry.id !== id);
  }

  /** @returns the entries in the order in which the constructor got them */
  listMentioning(target: EntryView): E[] {
    const mayMention = createMentionTest(target);
    return this.entries.filter(
      (entry) => mayMention(entry.content) && this.listMentioned(entry).some(({ id }) => id === target.id),
    );
  }
}

/** Creates a quick test that rules out most of the texts that don't mention an entry. */
export function createMentionTest(target: EntryView): (content: string) => boolean {
  const number = parseLabel(target.label ?? '')?.value;
  // A link may encode or escape any other character of the name.
  const nameParts = toCitedName(target.path ?? '').name.match(/[a-z\d-]+/g) ?? [];
  const [name] = nameParts.toSorted((a, b) => b.length - a.length);
  const patterns = [
    ...(number === undefined ? [] : [String.raw`(?:(?:adr|rfc)\D{0,12}|(?<!\d)0)0{0,4}${number}(?!\d)`]),
    ...(target.path === undefined ? [] : [name ?? '']),
  ];
  const pattern = patterns.length === 0 ? undefined : new RegExp(patterns.join('|'), 'i');
  const ids = listIds(target);
  return (content) => pattern?.test(content) === true || ids.some((id) => content.includes(id));
}
