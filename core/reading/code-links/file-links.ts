/**
 * Finds the entries that apply to a file. Each reason is a "link": the entry's `About` field names the file, the file
 * cites the entry (as in `// See ADR-12`), or the entry's text has the file's path. Nothing is guessed by similarity.
 */

import { HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { parseLabel } from '../../documents/records/number';
import { findLinkedPaths } from '../../model/context-files/linked-paths';
import { isLeftBehind } from '../../model/entry/share-notes';
import { toPlainTitle } from '../../model/entry/untrusted-text';
import { mayHaveAbout } from '../../model/fields/markers';
import { TEXT_FILE_PATTERN } from '../review/missing-files';
import { type EntryView, describeRecord } from '../view/entry-view';
import { AboutField, type AboutMatch, toPathKey } from './about';
import { type Citation, toCitedName } from './citations';
import { CitedRecords, type CitationContext } from './cited-records';

/** From the strongest to the weakest. */
const LINK_KINDS = ['lines', 'file', 'folder', 'glob', 'citation', 'text'] as const;

export interface FileLink extends Omit<AboutMatch, 'kind'> {
  readonly kind: (typeof LINK_KINDS)[number];
  readonly entry: EntryView;
  readonly citation?: Citation;
  /** Set if the citation fits other records just as well. */
  readonly isAmbiguous?: boolean;
  /** Set if the link is in a text that doesn't apply yet. A citation never has it, because the file makes that link. */
  readonly pending?: 'entry' | 'draft edit' | undefined;
}

/** A link of one of several files, such as those that a change touches. */
export interface ChangeLink extends FileLink {
  readonly file: string;
}

/** An entry with all of its links, of which the first is the strongest. */
export interface LinkedEntry<L extends FileLink = FileLink> {
  readonly entry: EntryView;
  readonly links: readonly L[];
}

/** A citation applies to the code that is at most this many lines away. */
export const NEARBY_LINES = 3;

/** More decisions than this in a pull request or a reminder wouldn't be read. */
export const MAX_CHANGE_DECISIONS = 5;

export const isContextPath = (file: string): boolean => file.split('/').includes('.context');
const SITE_NAVIGATION = /(?:^|\/)(?:mkdocs|_?toc|sidebars|nav)\.(?:ya?ml|[jt]s|json)$/;
/** Whether a file is code, whose citations are links. Documents and tables of contents only discuss or list records. */
export const isCode = (file: string): boolean =>
  !TEXT_FILE_PATTERN.test(file) && !SITE_NAVIGATION.test(file) && !isContextPath(file);

/** What doesn't apply yet comes after everything that does. */
const getRank = ({ kind, pending }: FileLink): number =>
  LINK_KINDS.indexOf(kind) + (pending === undefined ? 0 : LINK_KINDS.length);

/** Puts the strongest link first, and then the entry with the most links. */
export function groupByEntry<L extends FileLink>(links: readonly L[]): LinkedEntry<L>[] {
  const sortedLinks = links.toSorted((a, b) => getRank(a) - getRank(b));
  const getBestRank = ({ links: [link] }: LinkedEntry): number => (link === undefined ? 0 : getRank(link));
  return [...Map.groupBy(sortedLinks, ({ entry }) => entry)]
    .map(([entry, entryLinks]) => ({ entry, links: entryLinks }))
    .sort((a, b) => getBestRank(a) - getBestRank(b) || b.links.length - a.links.length);
}

export const toCitationLink = (entry: EntryView, citation: Citation): FileLink => ({
  kind: 'citation',
  entry,
  citation,
  text: citation.text,
  lines: { start: citation.line, end: citation.line },
});

/** Keeps the citations that can only mean obsolete entries. A number may also fit a current record. */
export const keepObsoleteCitations = <L extends FileLink>(links: readonly L[]): L[] =>
  [...Map.groupBy(links, ({ citation }) => citation).values()]
    .filter((citedLinks) => citedLinks.every(({ entry, citation }) => citation && entry.stage === 'obsolete'))
    .flat();

/** Matches a file's page on GitHub, GitLab, Gitea or Bitbucket, at any branch or commit. */
const HOST_LINK =
  /(https?:\/\/[^\s()<>]{1,200}?)\/(?:-\/)?(?:blob|tree|src(?:\/(?:branch|commit|tag))?)\/[^\s/]{1,100}\/([^\s()<>[\]"'`#?]{0,400}\w)/g;

interface LinkingText {
  /** What each link in this text has in common. */
  readonly source: Pick<FileLink, 'entry' | 'pending'>;
  readonly text: string;
  readonly about: AboutField;
  readonly getPaths: () => readonly string[];
}

function toLinkingText(entry: EntryView, text: string, pending: FileLink['pending']): LinkingText {
  const listPaths = (): string[] =>
    [...findLinkedPaths(text).values()].map(({ path }) => path).filter((path) => path !== entry.path);
  return { source: { entry, pending }, text, about: new AboutField(text), getPaths: lazy(listPaths) };
}

/** Lists the texts to find links in: the entry's, or a teammate's newer version even before a pull, and a draft edit. */
function listLinkingTexts(entry: EntryView): LinkingText[] {
  if (entry.kind === 'rule' || entry.stage === 'obsolete' || isLeftBehind(entry)) return [];
  const { content, draft, proposed, newer_version: newer } = entry;
  const text = (newer?.draft === undefined ? newer?.content : undefined) ?? content;
  const texts = [toLinkingText(entry, text, entry.stage === 'current' ? undefined : 'entry')];

  const sharedEdit = draft?.branch === undefined ? undefined : proposed?.content;
  const draftEdit = newer?.draft === undefined ? sharedEdit : newer.content;
  if (draftEdit !== undefined) texts.push(toLinkingText(entry, draftEdit, 'draft edit'));
  return texts;
}

/** Drops the links of a draft edit if its entry has a link anyway. */
export function dropRepeatedLinks(links: readonly FileLink[]): FileLink[] {
  const linkedEntries = new Set(links.filter(({ pending }) => pending !== 'draft edit').map(({ entry }) => entry));
  return links.filter(({ entry, pending }) => pending !== 'draft edit' || !linkedEntries.has(entry));
}

interface HostLink extends FileLink {
  readonly repository: string;
  readonly path: string;
}

/** Reads each entry's text once, and only as far as a file needs it. */
export class FileLinker {
  private readonly getRecords: () => CitedRecords;
  private readonly texts: readonly LinkingText[];

  /** @param entries one project's entries, of any stage */
  constructor(
    entries: readonly EntryView[],
    private readonly warn: (message: string) => void,
  ) {
    this.getRecords = lazy(() => new CitedRecords(entries));
    this.texts = entries.flatMap(listLinkingTexts);
  }

  /** @param file relative to the project, with forward slashes. A link's lines are still those that the entry has. */
  findByAbout(file: string): FileLink[] {
    const comparablePath = toPathKey(file);
    return this.texts.flatMap(({ source, about }) => {
      try {
        return about.match(comparablePath).map((match) => ({ ...match, ...source }));
      } catch (error) {
        if (!(error instanceof HubError)) throw error;
        this.warn(`Skipped the About field of "${toPlainTitle(source.entry.title)}". ${error.message}`);
        return [];
      }
    });
  }

  /** Finds the entries whose text has the file's path. */
  findByText(file: string): FileLink[] {
    const name = file.slice(file.lastIndexOf('/') + 1);
    return this.texts
      .filter(({ text, getPaths }) => text.includes(name) && getPaths().includes(file))
      .map(({ source }) => ({ kind: 'text', ...source, text: file }));
  }

  /**
   * Finds the entries that link to a file of this name on a code host. The caller knows which repository is its own.
   */
  listHostLinks(file: string): HostLink[] {
    const name = file.slice(file.lastIndexOf('/') + 1);
    const links: HostLink[] = [];
    for (const { source, text } of this.texts) {
      if (!text.includes(`/${name}`)) continue;
      for (const [, repository = '', path = ''] of text.matchAll(HOST_LINK))
        if (path.endsWith(file)) links.push({ kind: 'text', ...source, text: file, repository, path });
    }
    return links;
  }

  /** Resolves the citations of records, whatever their stage. It skips links, which may be for any project. */
  findCited(file: string, citations: readonly Citation[], context?: CitationContext): FileLink[] {
    return citations.flatMap((citation) => {
      const entries = this.getRecords().find(citation, file, context);
      return entries.map((entry) => ({ ...toCitationLink(entry, citation), isAmbiguous: entries.length > 1 }));
    });
  }
}

/** Creates a quick test that rules out most of the entries that have no link with a file. */
export function createCandidateTest(file: string, citations: readonly Citation[]): (text: string) => boolean {
  const name = file.slice(file.lastIndexOf('/') + 1);
  const numbers = new Set<number>();
  const recordNames = new Set<string>();
  for (const { target } of citations) {
    if (target.kind === 'number') numbers.add(target.number.value);
    if (target.kind === 'path') recordNames.add(target.name);
  }
  const isCited = (content: string): boolean => {
    const { label = '', path = '' } = describeRecord({ type: 'decision', content }) ?? {};
    const number = parseLabel(label)?.value;
    return (number !== undefined && numbers.has(number)) || recordNames.has(toCitedName(path).name);
  };
  return (text) => mayHaveAbout(text) || text.includes(name) || (citations.length > 0 && isCited(text));
}
