/**
 * Gathers what an entry's page, its hover or its card in a list shows: the text, the actions, and links to the entries
 * and files that it mentions. A "record" is an architecture decision record (ADR). `owner` is the entry's own project,
 * if that is open in this window, and `reader` is the project through which the user sees the entry.
 */

import type * as vscode from 'vscode';
import { blankFencedCode } from '../../../core/base/code-fence';
import { getErrorMessage, onHubError } from '../../../core/base/errors';
import type { Catalog, RelatedEntries } from '../../../core/client/catalog/catalog';
import { loadPathTargets } from '../../../core/client/catalog/local-paths';
import { NO_PAGES, type ProjectPages } from '../../../core/documents/guides/guide';
import { hashEntryPage } from '../../../core/machine/files/record-page-hash';
import { getTitle, type StoredEntry } from '../../../core/model/entry/entry';
import { getEntryKind, getPreviewText } from '../../../core/model/entry/entry-kind';
import type { Note } from '../../../core/model/entry/notes';
import { describeReplyCount } from '../../../core/model/entry/notes';
import type { ReadMark } from '../../../core/model/entry/read-mark';
import { getStage } from '../../../core/model/entry/stage';
import { getSourcePath } from '../../../core/model/fields/parse';
import { getRecordBody } from '../../../core/model/fields/record-content';
import type { Mention } from '../../../core/model/lifecycle/audience';
import { findReferences, findSuccessorReference } from '../../../core/model/lifecycle/references';
import type { ChainLink } from '../../../core/model/lifecycle/replacement-chain';
import { formatLabeledTitle } from '../../../core/reading/code-links/link-text';
import { withoutImage } from '../../../core/reading/page/links';
import { mayHaveImage } from '../../../core/reading/page/list-images';
import { markMentions } from '../../../core/reading/page/mark-mentions';
import { buildHref, type CardData } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { extractSummary } from '../../../core/reading/search/excerpts';
import type { EntryView, ReceivedView } from '../../../core/reading/view/entry-view';
import { previewMention } from '../../../core/reading/view/previews';
import { findRetirementReason } from '../../../core/reading/view/retirement-reason';
import { toMessageText } from '../../common/safe-text';
import { describeShare } from '../../language/share-states';
import { readAccess } from '../../project/query-access';
import { listStageActions } from '../entries/entry-actions';
import { awaitsShare, findOpenChange, hasUnsentText } from '../entries/entry-page';
import { loadPages, type ReadEntry, readEntry, type ReadingProject } from '../entries/entry-reader';
import { ENTRY_PAGE_EDITOR, MISSING_ENTRY_MESSAGE, parseEntryUri } from '../entries/entry-uri';
import { type CitingFiles, findCitingFiles } from './citing-files';
import { toHoverMarkdown } from './hover-markdown';
import { HubImages } from './hub-images';
import { describeListedChange } from './listed-change';
import { type ConversationPlace, loadConversation, onDidChangeQuestions, type PageServices } from './load-conversation';
import { type OpenPage, type PageContent, type PageLoader, providePages } from './page-editor';
import { buildEntryText, layOutEntry, layOutHeader, type PageExtras } from './page-layout';
import { buildActionHref, ACTION_TITLES, PAGE_COMMANDS, toFileHref } from './page-links';
import type { EntryLinks, LinkedEntry } from './page-sections';
import { SlowLookup } from './slow-lookup';
import { createMentionFinder, toPathLinks } from './text-links';

/** How long a page waits for the files that cite its record, before it appears without them. */
const CITING_WAIT_MS = 300;
/** How long a page waits for the project's guides. Without them, a link to one would open its file or the code host. */
const PAGES_WAIT_MS = 1_000;

/** In a list, a text that exceeds this length or the number of lines below is replaced with a summary. */
const MAX_LISTED_LENGTH = 1_200;
const MAX_LISTED_LINES = 24;

/** What takes a while to load. The page appears without it, and is drawn again when it arrives. */
interface SlowParts {
  readonly citing: SlowLookup<CitingFiles>;
  readonly pages: SlowLookup<ProjectPages>;
  readonly images: HubImages;
}

/** Looks up the entries that an entry refers to, among those that the project can read. */
async function loadReferences(
  reader: ReadingProject,
  { origin: owner, content }: Pick<StoredEntry, 'origin' | 'content'>,
): Promise<NonNullable<EntryLinks['resolve']>> {
  const references = findReferences(content);
  if (references.length === 0) return () => undefined;
  const findReferenced = await reader.openCatalog().loadReferenced(references, owner);
  return (reference) => {
    const referencedEntry = findReferenced(reference);
    return referencedEntry && { ...referencedEntry, origin: reference.origin ?? owner };
  };
}

function listActions(entry: ReadEntry): (keyof typeof ACTION_TITLES)[] {
  const { shared, local, owner, record } = entry;
  const text = shared?.newest ?? local;
  if (text === undefined) return [];
  const facts = shared?.entry ?? { kind: getEntryKind(text), stage: getStage(text) };
  const stageActions = owner === undefined ? [] : listStageActions(facts, local !== undefined, entry.share);
  const isOpenTask = facts.kind === 'task' && stageActions.includes('retire');

  const actions: (keyof typeof ACTION_TITLES)[] = [];
  if (shared !== undefined) actions.push('reply');
  if (owner !== undefined && shared?.entry.flag !== undefined) actions.push('answer');
  if (awaitsShare(entry)) actions.push('shareEntry');
  if (isOpenTask) actions.push('finish');
  if (findOpenChange(entry) !== undefined) actions.push('compare');
  if (local !== undefined) actions.push('edit');

  if (record === undefined) {
    // A draft normally takes effect by being merged, so the page offers Accept only for a proposal. To accept a draft
    // without a merge, the user has the menu of its row.
    return [...actions, ...stageActions.filter((action) => action !== 'accept' || facts.stage === 'proposed')];
  }
  const statusActions = record.actions
    .filter((action) => action !== 'share')
    .filter((action) => action !== 'restore' || facts.stage === 'obsolete');
  return [...actions, ...statusActions];
}

/** Loads the notes that a banner needs. Treats an unusable cache as empty, since the feed logs the reason. */
async function loadNotes(reader: ReadingProject, entry: EntryView | undefined): Promise<readonly Note[] | undefined> {
  const conversation =
    entry &&
    (await reader
      .openCatalog()
      .loadConversation(entry)
      .catch(onHubError(() => undefined)));
  return conversation?.notes;
}

/** Finds the entry that will replace this one once it is merged. */
async function findPendingSuccessor({ reader, shared, record }: ReadEntry): Promise<PageExtras['pendingSuccessor']> {
  if (shared === undefined || shared.entry.stage === 'obsolete') return undefined;
  const { origin, draft, proposed } = shared.entry;
  const reference = draft && proposed && findSuccessorReference(proposed.content);

  // Prefer a successor in this checkout. Otherwise, look up the one that the unmerged change refers to.
  const successor =
    record?.unmergedSuccessor ??
    (reference && (await reader.openCatalog().loadReferenced([reference], origin))(reference));
  if (successor === undefined) return undefined;
  return { ...successor, origin: successor.origin ?? origin, title: formatLabeledTitle(successor) };
}

/** Says why an entry isn't on the hub, which of two texts the page shows, or how a teammate's text will reach the files. */
function explainText(entry: ReadEntry): string | undefined {
  const { shared, local, owner, share } = entry;

  if (share?.privacy !== undefined) return toMessageText(share.privacy.explanation, 400);

  // The hub doesn't have the entry.
  if (shared === undefined && entry.record?.isPrivate === true) return 'This ADR is private, so it is never shared.';
  if (shared === undefined && entry.record?.entry.stage === 'draft')
    return 'Not shared yet. Other projects get this ADR when you share or merge it.';
  if (shared === undefined) {
    const isWaiting = share?.state === 'pending' || share?.state === 'rejected';
    return isWaiting ? toMessageText(describeShare(share), 400) : undefined;
  }

  // If there are two texts, say which one the page shows.
  if (getEntryKind(shared.newest) === 'rule') return undefined;
  if (hasUnsentText(entry)) return 'This page shows your text.';
  if (shared.entry.draft !== undefined && shared.entry.proposed !== undefined)
    return 'This page shows the text that still applies. Select Compare to see the change.';
  if (share?.state === 'diverged') return 'This page shows the shared text. Select Compare to resolve the conflict.';

  // The user's files lack the entry, or its newest version.
  if (shared.entry.record !== undefined || shared.entry.stage === 'draft') return undefined;
  if (owner !== undefined && local === undefined)
    return "This entry isn't in your files. It arrives through Git, so pull it before you accept or change it.";
  if (share?.newerVersion?.revertedTo !== undefined)
    return 'This page shows the shared text. Select Compare to see yours.';
  if (share?.state !== 'behind' || share.newerVersion?.draft !== undefined) return undefined;
  if (share.newerVersion?.merged === true) return 'The new text arrives through Git. Pull to get it.';
  return 'The new text arrives through Git. Pull once it is merged.';
}

/** Picks the text to show, and what is said about it. */
function describeEntry(entry: ReadEntry) {
  const { reader, owner, shared, local, share } = entry;
  const version = shared?.newest ?? (local && { ...local, origin: owner?.origin ?? reader.origin });
  if (version === undefined) return undefined;
  const { origin, type, id } = version;
  const sharedEntry = shared?.entry;
  const unsentContent = hasUnsentText(entry) ? local?.content : undefined;
  const content = unsentContent ?? sharedEntry?.content ?? version.content;

  const day = local?.date?.slice(0, 'YYYY-MM-DD'.length);
  const localFields = day === undefined ? {} : { timestamp: day };
  const baseFields = shared === undefined ? localFields : { ...shared.entry, timestamp: shared.newest.timestamp };
  const { doubt, rejection, retired_by } = entry.record?.entry ?? sharedEntry ?? {};
  // If the hub's newer version is a draft, the banner already says what the share state would.
  const isShareStateRedundant = share?.state === 'behind' && sharedEntry?.draft !== undefined;
  return {
    ...baseFields,
    origin,
    type,
    id,
    content,
    doubt,
    rejection,
    retired_by,
    ...(!isShareStateRedundant && { share_state: share?.state, newer_version: share?.newerVersion }),
  };
}

/**
 * Describes an entry as Markdown for a hover. References are shown as titles, because a hover can't follow a page's
 * links.
 * @param getExcerpt selects the part of the content to show
 */
export async function describeHover(
  entry: ReadEntry,
  getExcerpt: (content: string) => string,
  event?: string,
): Promise<string | undefined> {
  const shown = describeEntry(entry);
  if (shown === undefined) return undefined;
  const excerpt = { ...shown, content: getExcerpt(shown.content), reason: findRetirementReason(shown) };
  const links = { resolve: await loadReferences(entry.reader, excerpt) };
  const notes = await loadNotes(entry.reader, entry.shared?.entry);
  return toHoverMarkdown(layOutEntry(excerpt, links, { notes }), event);
}

/** Finds the related entries, and leaves out each label that wouldn't open its entry. */
async function findNamedRelations(catalog: Catalog, entry: EntryView): Promise<RelatedEntries> {
  const related = await catalog.findRelated(entry);
  const chain: ChainLink[] = [];
  for (const link of await catalog.withUsableRelatives(related.chain))
    chain.push({ ...link, successors: await catalog.withUsableRelatives(link.successors) });
  const mentioning = await Promise.all(related.mentioning.map((other) => catalog.withUsableNames(other)));
  return { ...related, chain, mentioning };
}

/**
 * Loads the entries and the code that are related to an entry. Prefers to read through the entry's own project, whose
 * checkout also has the entries that were never shared.
 */
async function loadRelations(
  { reader, owner, shared, local, record }: ReadEntry,
  content: string,
  citingLookup: SlowParts['citing'],
) {
  const project = owner ?? reader;
  const catalog = project.openCatalog();
  const findLocal = async () => {
    const [match] = await catalog.get([local?.id ?? ''], { requiresFullId: true });
    return match?.entry;
  };
  const entry = record?.entry ?? shared?.entry ?? (await findLocal().catch(onHubError(() => undefined)));
  if (entry === undefined) return undefined;

  const toProblem = (error: unknown): CitingFiles => ({ files: [], problem: getErrorMessage(error) });
  const findCiting = async (): Promise<CitingFiles> => {
    const citingFiles = await citingLookup.get(() => findCitingFiles(catalog, entry).catch(toProblem));
    return citingFiles ?? { files: [] };
  };
  const isCitable = entry.path !== undefined || entry.label !== undefined;
  const [related, citing] = await Promise.all([
    // The project reports files that can't be read.
    findNamedRelations(catalog, { ...entry, content }).catch(onHubError(() => undefined)),
    owner !== undefined && isCitable ? findCiting() : undefined,
  ]);
  const { forgotten } = await catalog.markForgotten(entry).catch(onHubError(() => entry));
  const { label, retired_by } = await catalog.withUsableNames(entry);
  const { successor, conflicts_with } = shared === undefined ? {} : await catalog.withUsableNames(shared.entry);
  const bannerFields = { forgotten, retired_by, successor, conflicts_with };
  return related && { ...related, citing, label, bannerFields, source: project.id, path: entry.path };
}

/** Loads an entry's images from the hub, unless its project is in this window, whose checkout has them. */
async function loadImages(
  { reader, owner }: ReadEntry,
  { origin, type, content }: Pick<StoredEntry, 'origin' | 'type' | 'content'>,
  images: HubImages,
) {
  if (owner !== undefined || !mayHaveImage(content)) return undefined;
  const page = { project: origin, record: hashEntryPage(type, content) };
  return images.load(await readAccess(reader, 'guide-search'), page);
}

async function describePage(
  services: PageServices,
  entry: ReadEntry,
  slow: SlowParts,
  place: ConversationPlace | undefined,
): Promise<PageContent | undefined> {
  const shown = describeEntry(entry);
  if (shown === undefined) return undefined;
  const { reader, owner, shared, local } = entry;
  const { origin, type, id, content } = shown;

  // Find out where the links in the text lead.
  const related = await loadRelations(entry, content, slow.citing);
  const page = { source: reader.id, origin, path: related?.path ?? getSourcePath(content), owner };
  const findPages = async () => {
    const pages = await slow.pages.get(() => loadPages(reader, origin, owner).catch(() => NO_PAGES));
    return pages ?? NO_PAGES;
  };
  const conversation = shared && (await loadConversation(services, reader, shared.entry, place));
  const targets = await loadPathTargets(
    { paths: reader.paths, project: reader.origin, openFolders: entry.openFolders, env: process.env },
    { ...shown, notes: conversation?.notes },
    owner?.id === reader.id ? local?.file : undefined,
    findPages,
  );
  const links: EntryLinks = {
    resolve: await loadReferences(reader, shown),
    getHref: (linked) => buildActionHref('open', { source: reader.id, entry: linked }),
    askedName: place?.askedName,
    paths: toPathLinks(targets, page),
    findImage: await loadImages(entry, shown, slow.images),
    findCited: createMentionFinder(related?.mentioned ?? [], page),
  };

  // Collect what surrounds the text: notices, actions, history and related entries.
  const { number, first_id } = shared?.entry ?? {};
  const selected = {
    source: reader.id,
    entry: { origin, type, id, number, first_id, title: getTitle(shared?.shown.content ?? content) },
  };
  const extras: PageExtras = {
    notice: explainText(entry),
    omitsLabel: related && related.label === undefined,
    notes: conversation?.notes,
    pendingSuccessor: await findPendingSuccessor(entry),
    history: shared && { ...shared.changes, getHref: (versionId) => buildActionHref('history', selected, versionId) },
    relations: related && {
      ...related,
      origin,
      citing: related.citing && {
        ...related.citing,
        getHref: ({ file, line }) => toFileHref({ source: related.source, origin, path: file, line }),
      },
    },
  };
  const laidOut = conversation?.layOut(links);
  const actions = listActions(entry)
    .filter((action) => action !== 'reply' || laidOut?.noReplyReason === undefined)
    .map((action) => buildHref(buildActionHref(action, selected), ACTION_TITLES[action]));
  const article = {
    ...layOutEntry({ ...shown, ...related?.bannerFields }, links, extras),
    actions,
    conversation: laidOut,
  };
  return { title: getTitle(content), article, markdown: getRecordBody(content) ?? content };
}

interface CardOptions {
  /** Says which of the entry's versions the user has read, so that the card can show what changed since then. */
  readonly mark: ReadMark | undefined;
  /** A mention in the text, which the card leads with. */
  readonly mentioned: Mention | undefined;
  readonly omitsProject: boolean;
}

/** Lays out an entry for a list of many. It leaves out what is slow to find, and links to images instead of loading them. */
export async function layOutCard(
  reader: ReadingProject,
  entry: ReceivedView,
  { mark, omitsProject, mentioned }: CardOptions,
): Promise<Omit<CardData, 'tools'>> {
  const { origin, kind, createdAt: timestamp } = entry;
  const source = reader.id;
  const shown = { ...entry, timestamp, content: getPreviewText(kind, entry.content) };
  const getHref = (linked: LinkedEntry): string => buildActionHref('open', { source, entry: linked });
  const resolve = await loadReferences(reader, shown);
  const notes = entry.flag && (await loadNotes(reader, entry));
  const { source: body, ...header } = layOutHeader(shown, { resolve, getHref }, { isCard: true, omitsProject, notes });
  const href = getHref(entry);

  // A long text is replaced with a summary, so only a short one needs links to files.
  async function buildText(): Promise<PageNode> {
    const { form, text } = body;
    if (form === 'document' || text.length > MAX_LISTED_LENGTH || text.split('\n').length > MAX_LISTED_LINES)
      return element('p', {}, `${extractSummary(blankFencedCode(shown.content))} `, buildHref(href, 'Read more'));
    const targets = await loadPathTargets({ paths: reader.paths, project: reader.origin, env: process.env }, shown);
    const pathLinks = toPathLinks(targets, { source, origin, path: entry.path, owner: undefined });
    const paths = new Map([...pathLinks].map(([path, target]) => [path, withoutImage(target)]));
    return buildEntryText(body, { resolve, getHref, paths }).body;
  }

  const change = mark && (await describeListedChange(reader.openCatalog(), entry, mark));
  const changeLink = element('p', {}, buildHref(buildActionHref('compare', { source, entry }), 'Show change'));
  const question = mentioned && previewMention(mentioned, entry, MAX_LISTED_LENGTH);
  const addsNothing = change?.isEnough === true || question === body.text.trim();
  return {
    ...header,
    href,
    facts: entry.reply_count === undefined ? header.facts : [...header.facts, describeReplyCount(entry.reply_count)],
    quote: question && markMentions(question, { mentions: new Set([mentioned.name]) }),
    body: [addsNothing ? [] : await buildText(), change === undefined ? [] : [change.diff, changeLink]],
  };
}

export function createEntryLoader(services: PageServices, { uri, redraw }: Omit<OpenPage, 'panel'>): PageLoader {
  const slow: SlowParts = {
    citing: new SlowLookup(CITING_WAIT_MS, redraw),
    pages: new SlowLookup(PAGES_WAIT_MS, redraw),
    images: new HubImages(redraw),
  };
  return {
    async load(place) {
      const address = parseEntryUri(uri);
      const entry = address && (await readEntry(services.projects, address));
      return (entry && (await describePage(services, entry, slow, place))) ?? MISSING_ENTRY_MESSAGE;
    },
    invalidate() {
      slow.citing.invalidate();
      slow.pages.invalidate();
      slow.images.invalidate();
    },
    subscriptions: [
      services.projects.onFeedEvent(redraw),
      services.projects.onDidChange(redraw),
      onDidChangeQuestions(services, uri, redraw),
    ],
  };
}

export const provideEntryPages = (services: PageServices, dist: vscode.Uri): vscode.Disposable =>
  providePages({
    editor: ENTRY_PAGE_EDITOR,
    noun: 'entry',
    commands: PAGE_COMMANDS,
    dist,
    createLoader: (page) => createEntryLoader(services, page),
  });
