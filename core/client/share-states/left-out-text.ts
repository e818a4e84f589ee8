/**
 * Finds text below an entry that its author probably meant as part of it, such as sections whose headings are at the
 * entry's own level. That text is the entry's "tail". Sharing the entry alone would leave it out. For example, `##
 * Context` directly below the entry `## Use SQLite` ends that entry, although it reads as a part of it.
 */

import { createLineCounter } from '../../base/blocks';
import type { ParsedFile } from '../../model/context-files/add-inputs';
import { type EntryTail, findEntryTails } from '../../model/context-files/loose-sections';
import type { ContextEntry } from '../../model/context-files/model';
import type { LeftOutSections, SplitOffTitle } from '../../model/context-files/section-notes';
import type { VersionIndex } from '../outbox/entry-versions';
import { getLocalId, type LocalEntry } from '../project/local-entries';

export interface LeftOutText {
  readonly leftOutSections?: LeftOutSections | undefined;
  readonly splitOffTitle?: SplitOffTitle | undefined;
  /** Set if the entry is only one of another entry's `leftOutSections`. It is never shared by itself. */
  readonly ownerId?: string | undefined;
}

type EntryInFile = Pick<LocalEntry, 'entry' | 'source'>;

interface LocatedTail extends EntryTail {
  /** The line of the first section's heading. */
  readonly line: number;
}

interface FileTails {
  readonly tails: ReadonlyMap<ContextEntry, LocatedTail>;
  /** Maps each section that is parsed as an entry to the entry above it. */
  readonly owners: ReadonlyMap<ContextEntry, ContextEntry>;
}

/** Every entry of a file asks for its tail, and finding them takes a pass over the file. */
const tailsByFile = new WeakMap<ParsedFile, FileTails>();

function getFileTails(source: ParsedFile): FileTails {
  const cached = tailsByFile.get(source);
  if (cached !== undefined) return cached;

  const getLine = createLineCounter(source.text);
  const tails = new Map<ContextEntry, LocatedTail>();
  const owners = new Map<ContextEntry, ContextEntry>();
  for (const [owner, tail] of findEntryTails(source.document, source.text, source.outline)) {
    tails.set(owner, { ...tail, line: getLine(tail.sections[0]?.heading.start ?? owner.span.end) });
    for (const entry of tail.sections.flatMap(({ entries }) => entries)) owners.set(entry, owner);
  }
  tailsByFile.set(source, { tails, owners });
  return { tails, owners };
}

/** Like `findEntryTails`, but a section that was shared as an entry stays one. */
export function findUnsharedTail(
  { entry, source }: EntryInFile,
  project: string,
  versions: VersionIndex,
): LocatedTail | undefined {
  const tail = getFileTails(source).tails.get(entry);
  if (tail === undefined) return undefined;

  const { sections, splitOff } = tail;
  const isShared = (other: Parameters<typeof getLocalId>[0]): boolean => versions.has(getLocalId(other, project));
  const sharedIndex = sections.findIndex(({ title, entries }) =>
    [...entries, { type: entry.type, title, id: undefined, date: undefined }].some(isShared),
  );
  if (sharedIndex !== -1) return { ...tail, sections: sections.slice(0, sharedIndex), splitOff: undefined };

  const isMeantAsEntry = splitOff?.entry !== undefined && (splitOff.entry.id !== undefined || isShared(splitOff.entry));
  return isMeantAsEntry ? { ...tail, splitOff: undefined } : tail;
}

/** Returns the ID of the entry whose tail includes this one, if there is any. */
function findOwnerId({ entry, source }: EntryInFile, project: string, versions: VersionIndex): string | undefined {
  const owner = getFileTails(source).owners.get(entry);
  if (owner === undefined) return undefined;

  const tail = findUnsharedTail({ entry: owner, source }, project, versions);
  const isInTail = tail?.sections.some(({ entries }) => entries.includes(entry)) === true;
  return isInTail ? getLocalId(owner, project) : undefined;
}

export function findLeftOutText(localEntry: EntryInFile, project: string, versions: VersionIndex): LeftOutText {
  const ownerId = findOwnerId(localEntry, project, versions);
  if (ownerId !== undefined) return { ownerId };

  const { level = 0, line = 0, sections = [], splitOff } = findUnsharedTail(localEntry, project, versions) ?? {};
  const { file, text } = localEntry.source;
  const start = sections[0]?.heading.start;
  const titles = sections.map(({ title }) => title);
  return {
    ...(splitOff !== undefined && { splitOffTitle: { text: splitOff.text, cause: splitOff.cause } }),
    ...(start !== undefined && {
      leftOutSections: {
        titles,
        file,
        line,
        level,
        text: text.slice(start, sections.at(-1)?.end),
      },
    }),
  };
}
