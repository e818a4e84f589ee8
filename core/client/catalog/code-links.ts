/**
 * The one way to find a file's entries, for `ctx why`, editors, pull requests and agents. It needs no hub.
 *
 *     const { linked } = await findFileEntries(catalog, { file: 'src/pool.ts', lines });
 */

import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { listMainRemoteUrls } from '../../machine/git/default-branch';
import { readFolderPrefix } from '../../machine/git/file-history';
import { isSameRepository } from '../../machine/git/remote-url';
import type { ParsedEntryLink } from '../../model/protocol/entry-link';
import { findCitations, type Citation } from '../../reading/code-links/citations';
import type { CitationContext } from '../../reading/code-links/cited-records';
import {
  FileLinker,
  type FileLink,
  toCitationLink,
  createCandidateTest,
  groupByEntry,
  NEARBY_LINES,
  dropRepeatedLinks,
} from '../../reading/code-links/file-links';
import { findOnlyBlock, followLines, type LineRange, overlaps } from '../../reading/code-links/follow-lines';
import type { EntryQuery } from '../../reading/view/entry-query';
import type { EntryView } from '../../reading/view/entry-view';
import type { Catalog } from './catalog';
import { isLinkedHub } from './entry-links';
import { readFileAsNamed } from './named-lines';

/** A file, or a folder, whose entries are wanted. */
export interface CodeFile {
  /** Relative to the project, with forward slashes. */
  readonly file: string;
  /** The text as the user sees it. Empty for a folder, and for a file that can't be read as text. */
  readonly lines: readonly string[];
}

/** Each link to an entry costs a query. */
const MAX_ENTRY_LINKS = 100;

export class CodeLinks {
  readonly linker: FileLinker;
  private readonly oldLines = new Map<string, Promise<readonly string[] | undefined>>();
  private readonly linkedEntries = new Map<string, Promise<EntryView | undefined>>();
  private readonly readRemote = lazy(async () => {
    const { root } = this.catalog.paths;
    const urls = await listMainRemoteUrls(root);
    return { urls, prefix: urls.length === 0 ? '' : await readFolderPrefix(root) };
  });

  private constructor(
    private readonly catalog: Catalog,
    readonly entries: readonly EntryView[],
    private readonly followsLines: boolean,
  ) {
    this.linker = new FileLinker(entries, catalog.warn);
  }

  /**
   * Loads the project's entries: those in its files, its records, and what teammates have shared.
   * @param isCandidate skips the entries whose text fails it, which is much faster
   * @param followsLines whether to look in Git's history for lines that the entry doesn't quote
   */
  static async load(catalog: Catalog, { isCandidate, followsLines = true }: LoadOptions = {}): Promise<CodeLinks> {
    const { entries } = await catalog.list({ project: catalog.project, includesOlder: true, isCandidate });
    // A CI job reads the hub as another project, so it gets the hub's copies of its own entries too.
    const localIds = new Set(entries.filter(({ source }) => source === 'local').map(({ id }) => id));
    const isCopy = ({ source, first_id: firstId = '' }: EntryView): boolean =>
      source === 'hub' && localIds.has(firstId);
    const uniqueEntries = entries.filter((entry) => !isCopy(entry));
    return new CodeLinks(catalog, uniqueEntries, followsLines);
  }

  /** Finds every link of a file. Only a citation leads to an obsolete entry. */
  async find(code: CodeFile, citations = findCitations(code.lines)): Promise<FileLink[]> {
    const aboutLinks = await this.findByAbout(code);
    const directLinks = aboutLinks.filter(
      ({ kind, pending }) => (kind === 'lines' || kind === 'file') && pending !== 'draft edit',
    );
    const aboutEntries = new Set(directLinks.map(({ entry }) => entry));
    const textLinks = (await this.findByText(code.file)).filter(({ entry }) => !aboutEntries.has(entry));
    return dropRepeatedLinks([...aboutLinks, ...(await this.findCited(code.file, citations, code)), ...textLinks]);
  }

  /**
   * Finds the entries whose "About" field names the file. Line numbers are adjusted to where that code is now. If that
   * isn't clear, the link is to the whole file.
   */
  async findByAbout({ file, lines: newLines }: CodeFile): Promise<FileLink[]> {
    const links: FileLink[] = [];
    for (const link of this.linker.findByAbout(file)) {
      let lines = link.code && findOnlyBlock(link.code, newLines);
      if (link.lines !== undefined && lines === undefined) {
        const oldLines = await this.readOldLines(link, file);
        // The file may have been edited before the entry was committed.
        const oldRange = oldLines && (link.code === undefined ? link.lines : findOnlyBlock(link.code, oldLines));
        lines = oldLines && oldRange && followLines(oldRange, oldLines, newLines);
      }
      links.push({ ...link, lines, kind: link.kind === 'lines' && lines === undefined ? 'file' : link.kind });
    }
    return links;
  }

  async findCited(file: string, citations: readonly Citation[], context?: CitationContext): Promise<FileLink[]> {
    const links = this.linker.findCited(file, citations, context);
    const entryLinks = citations.filter(({ target }) => target.kind === 'link').slice(0, MAX_ENTRY_LINKS);
    for (const citation of entryLinks) {
      const { text, target } = citation;
      if (target.kind === 'link' && !this.linkedEntries.has(text))
        this.linkedEntries.set(text, this.findLinkedEntry(target.link));
      const entry = await this.linkedEntries.get(text);
      if (entry !== undefined) links.push(toCitationLink(entry, citation));
    }
    return links;
  }

  /** Finds the entries that have the file's path, or its address on the repository's code host. */
  private async findByText(file: string): Promise<FileLink[]> {
    const links = this.linker.findByText(file);
    for (const { repository, path, ...link } of this.linker.listHostLinks(file)) {
      if (links.some(({ entry, pending }) => entry === link.entry && pending === link.pending)) continue;
      const { urls, prefix } = await this.readRemote();
      if (path === prefix + file && urls.some((url) => isSameRepository(repository, url))) links.push(link);
    }
    return links;
  }

  private async findLinkedEntry(link: ParsedEntryLink): Promise<EntryView | undefined> {
    const { catalog } = this;
    const ignoreError = onHubError(() => undefined);
    // Another hub has the same numbers for other entries.
    const connection = link.id === undefined ? (await catalog.readSummary().catch(ignoreError))?.connection : undefined;
    const reference = link.id ?? (connection && isLinkedHub(connection, link) ? String(link.sequence) : '');
    const [found] = (await catalog.get([reference], { requiresFullId: true }).catch(ignoreError)) ?? [];
    const isSame = ({ id, origin }: EntryView): boolean => id === found?.entry.id && origin === found.entry.origin;
    return this.entries.find(isSame) ?? found?.entry;
  }

  private readOldLines(link: FileLink, file: string): Promise<readonly string[] | undefined> {
    if (!this.followsLines) return Promise.resolve(undefined);
    const key = [link.entry.id, link.text, file].join('\n');
    const lines =
      this.oldLines.get(key) ?? readFileAsNamed(this.catalog.paths.root, file, link).catch(onHubError(() => undefined));
    this.oldLines.set(key, lines);
    return lines;
  }
}

interface LoadOptions {
  readonly isCandidate?: EntryQuery['isCandidate'];
  readonly followsLines?: boolean;
}

/** Keeps the links to the whole file, and those at or near some lines. */
const keepLinksAt = (links: readonly FileLink[], { start, end }: LineRange): FileLink[] =>
  links.filter(({ kind, lines }) => {
    const margin = kind === 'citation' ? NEARBY_LINES : 0;
    return lines === undefined || overlaps(lines, { start: start - margin, end: end + margin });
  });

/**
 * Finds the entries about one file, without loading those that can't have a link to it.
 * @param range limits `linked`, but not `allLinks`
 */
export async function findFileEntries(catalog: Catalog, code: CodeFile, range?: LineRange) {
  const citations = findCitations(code.lines);
  const codeLinks = await CodeLinks.load(catalog, { isCandidate: createCandidateTest(code.file, citations) });
  const allLinks = await codeLinks.find(code, citations);
  const linked = groupByEntry(range === undefined ? allLinks : keepLinksAt(allLinks, range));
  const addChangedSource = await catalog.checkSources(linked.map(({ entry }) => entry));
  return { allLinks, linked: linked.map(({ entry, links }) => ({ entry: addChangedSource(entry), links })) };
}
