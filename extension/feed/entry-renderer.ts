/** Describes an entry for its page or its hover, with links to the entries and files that it mentions. */
import { loadPathTargets } from '../../core/client/catalog/local-paths';
import { loadReferencedEntries } from '../../core/client/catalog/reference-titles';
import { CitedRecords } from '../../core/code-links/cited-records';
import { formatLabeledTitle } from '../../core/code-links/link-text';
import { isExternalNumber } from '../../core/code-links/mentions';
import { onHubError } from '../../core/base/errors';
import type { EntryView } from '../../core/view/entry-view';
import { findRetirementReason } from '../../core/view/retirement-reason';
import { getTitle, type StoredEntry } from '../../core/entry/entry';
import { getEntryKind } from '../../core/entry/entry-kind';
import { getStage } from '../../core/entry/stage';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { findReferences, findSuccessorReference } from '../../core/lifecycle/references';
import { toMessageText } from '../common/safe-text';
import { describeShare } from '../language/share-states';
import { listStageActions } from './entry-actions';
import type { CitingSearch } from './citing-search';
import type { EntryLinks } from './entry-markdown';
import { findOpenChange, hasUnsentText } from './entry-page';
import type { ReadingProject, ReadEntry } from './entry-reader';
import type { LinkTarget } from '../../core/page/links';
import type { PageLinks } from './entry-page-html';
import { createImageReader } from './page-images';
import { buildActionHref, buildFileHref, ACTION_TITLES, toFileHref } from './page-links';
import { layOutEntry, type PageExtras, type PageParts, toHoverMarkdown } from './page-markdown';
import type { ProjectRecord } from '../project/read-records';
import { getSourcePath } from '../../core/text/parse';

/** Looks up the entries that an entry refers to, among those that the project can read. */
async function loadReferences(
  reader: ReadingProject,
  { origin: owner, content }: Pick<StoredEntry, 'origin' | 'content'>,
): Promise<EntryLinks['resolve']> {
  const findReferenced = await loadReferencedEntries(reader.openCatalog(), findReferences(content), owner);
  return (reference) => {
    const referencedEntry = findReferenced(reference);
    return referencedEntry && { ...referencedEntry, origin: reference.origin ?? owner };
  };
}

/** A path leads to a record's page, or else to the local file, or else to the code host. */
async function loadPathLinks(
  { id: source, paths, origin: project }: ReadingProject,
  entry: Pick<StoredEntry, 'origin' | 'id' | 'content'>,
  entryFile: string | undefined,
  ownRecords: readonly ProjectRecord[] = [],
): Promise<ReadonlyMap<string, LinkTarget>> {
  const pathLinks = new Map<string, LinkTarget>();
  const readImage = createImageReader();
  for (const [text, target] of await loadPathTargets({ paths, project, env: process.env }, entry, entryFile)) {
    const { path, url, file } = target;
    const [own, other] = ownRecords.filter((candidate) => candidate.path === path);
    const isOtherRecord = own !== undefined && other === undefined && path !== getSourcePath(entry.content);
    const record = isOtherRecord ? { ...own.entry, origin: entry.origin } : target.record;
    const fileHref = buildFileHref(source, entry.origin, target);
    if (record !== undefined) {
      const title = getTitle(record.content);
      const href = buildActionHref('open', { source, entry: { ...record, title } });
      pathLinks.set(text, { href, tooltip: `Open the decision from ${path}`, title: toPlainTitle(title) });
    } else if (file !== undefined && fileHref !== undefined) {
      const tooltip = `Open ${path} in ${entry.origin}`;
      pathLinks.set(text, { href: fileHref, tooltip, readImage: () => readImage(file) });
    } else if (url !== undefined) pathLinks.set(text, { href: url, tooltip: url, host: new URL(url).host });
  }
  return pathLinks;
}

/** @param mentioned the entries that the text mentions, to which its numbers and file names lead */
function createMentionFinder(
  mentioned: readonly EntryView[],
  origin: string,
  getHref: NonNullable<PageLinks['getHref']>,
  file = '',
): PageLinks['findCited'] {
  if (mentioned.length === 0) return undefined;
  const records = new CitedRecords(mentioned);
  const folder = file.slice(0, file.lastIndexOf('/') + 1);
  return (citation, line) => {
    const [record, other] = isExternalNumber(citation, line, origin)
      ? []
      : records.find(citation, folder, { lines: [line] });
    if (record === undefined || other !== undefined) return undefined;
    return { href: getHref({ ...record, origin }), tooltip: toPlainTitle(record.title) };
  };
}

function listActions(entry: ReadEntry): (keyof typeof ACTION_TITLES)[] {
  const { shared, local, owner, record } = entry;
  const text = shared?.newest ?? local;
  if (text === undefined) return [];
  const facts = shared?.entry ?? { kind: getEntryKind(text), stage: getStage(text) };
  const stageActions = owner === undefined ? [] : listStageActions(facts, local !== undefined, entry.share);
  return [
    ...(findOpenChange(entry) === undefined ? [] : (['compare'] as const)),
    ...(local === undefined ? [] : (['edit'] as const)),
    // A draft is meant to be merged, so only its row's menu offers to accept it without that.
    ...(record?.actions.filter(
      (action) => action !== 'share' && (action !== 'restore' || facts.stage === 'obsolete'),
    ) ?? stageActions.filter((action) => action !== 'accept' || facts.stage === 'proposed')),
  ];
}

/** Finds the entry that will replace this one once it is merged. */
async function findPendingSuccessor({ reader, shared, record }: ReadEntry): Promise<PageExtras['pendingSuccessor']> {
  if (shared === undefined || shared.entry.stage === 'obsolete') return undefined;
  const { origin, draft, proposed } = shared.entry;
  const reference = draft && proposed && findSuccessorReference(proposed.content);
  const successor =
    record?.unmergedSuccessor ??
    (reference && (await loadReferencedEntries(reader.openCatalog(), [reference], origin))(reference));
  return successor && { ...successor, origin: successor.origin ?? origin, title: formatLabeledTitle(successor) };
}

/** Says why an entry isn't on the hub, which of two texts the page shows, or how a teammate's text will reach the files. */
function explainText(entry: ReadEntry): string | undefined {
  const { shared, local, owner, share } = entry;
  if (shared === undefined && entry.record?.entry.stage === 'draft')
    return 'Not shared yet. Other projects get this record when you share or merge it.';
  if (shared === undefined)
    return share?.state === 'pending' || share?.state === 'rejected'
      ? toMessageText(describeShare(share), 400)
      : undefined;
  if (getEntryKind(shared.newest) === 'rule') return undefined;
  if (hasUnsentText(entry)) return 'This page shows your text.';
  if (shared.entry.draft !== undefined && shared.entry.proposed !== undefined)
    return 'This page shows the text that still applies. Select Compare to see the change.';
  if (share?.state === 'diverged') return 'This page shows the shared text. Select Compare to resolve the conflict.';
  if (shared.entry.record !== undefined || shared.entry.stage === 'draft') return undefined;
  if (owner !== undefined && local === undefined)
    return "This entry isn't in your files. It arrives through Git, so pull it before you accept or change it.";
  if (share?.state !== 'behind' || share.newerVersion?.draft !== undefined) return undefined;
  return `The new text arrives through Git. Pull${share.newerVersion?.merged === true ? ' to get it' : ' once it is merged'}.`;
}

/** Picks the text to show, and what is said about it. */
function describeEntry(entry: ReadEntry) {
  const { reader, owner, shared, local, share } = entry;
  const version = shared?.newest ?? (local && { ...local, origin: owner?.origin ?? reader.origin });
  if (version === undefined) return undefined;
  const { origin, type, id } = version;
  const fields = shared?.entry;
  const content = (hasUnsentText(entry) ? local?.content : undefined) ?? fields?.content ?? version.content;
  // The note on a draft already says what a newer version did.
  const isExplained = share?.state === 'behind' && fields?.draft !== undefined;
  const { doubt, rejection, retired_by } = entry.record?.entry ?? fields ?? {};
  const day = local?.date?.slice(0, 'YYYY-MM-DD'.length);
  return {
    ...(shared === undefined
      ? { ...(day !== undefined && { timestamp: day }) }
      : { ...shared.entry, timestamp: shared.newest.timestamp }),
    ...{ origin, type, id, content, doubt, rejection, retired_by },
    ...(!isExplained && { share_state: share?.state, newer_version: share?.newerVersion }),
  };
}

/** A hover can't follow a page's links. @param getExcerpt selects the part of the content to show */
export async function describeHover(
  entry: ReadEntry,
  getExcerpt: (content: string) => string,
  event?: string,
): Promise<string | undefined> {
  const shown = describeEntry(entry);
  if (shown === undefined) return undefined;
  const excerpt = { ...shown, content: getExcerpt(shown.content), reason: findRetirementReason(shown) };
  const links = { resolve: await loadReferences(entry.reader, excerpt) };
  return toHoverMarkdown(layOutEntry(excerpt, links), links, event);
}

/** Prefers the entry's own project, whose checkout also has the entries that were never shared. */
async function loadRelations(
  { reader, owner, shared, local, record }: ReadEntry,
  content: string,
  search: CitingSearch,
) {
  const project = owner ?? reader;
  const catalog = project.openCatalog();
  const findLocal = async () => (await catalog.get([local?.id ?? ''], { requiresFullId: true }))[0]?.entry;
  const view = record?.entry ?? shared?.entry ?? (await findLocal().catch(onHubError(() => undefined)));
  if (view === undefined) return undefined;
  const [related, citing] = await Promise.all([
    // The project reports files that can't be read.
    catalog.findRelated({ ...view, content }).catch(onHubError(() => undefined)),
    owner === undefined || (view.path ?? view.label) === undefined ? undefined : search.find(catalog, view),
  ]);
  const { forgotten } = await catalog.markForgotten(view).catch(onHubError(() => view));
  return related && { ...related, citing, forgotten, source: project.id, path: view.path };
}

export async function describePage(
  entry: ReadEntry,
  search: CitingSearch,
): Promise<{ readonly parts: PageParts; readonly links: PageLinks } | undefined> {
  const shown = describeEntry(entry);
  if (shown === undefined) return undefined;
  const { reader, owner, shared, local } = entry;
  const { origin, type, id, content } = shown;
  const related = await loadRelations(entry, content, search);
  const getHref: PageLinks['getHref'] = (linked) => buildActionHref('open', { source: reader.id, entry: linked });
  const links: PageLinks = {
    resolve: await loadReferences(reader, shown),
    getHref,
    paths: await loadPathLinks(reader, shown, owner?.id === reader.id ? local?.file : undefined, owner?.records.all),
    findCited: createMentionFinder(related?.mentioned ?? [], origin, getHref, related?.path),
  };
  const { number, first_id } = shared?.entry ?? {};
  const selected = {
    source: reader.id,
    entry: { origin, type, id, number, first_id, title: getTitle(shared?.shown.content ?? content) },
  };
  const extras: PageExtras = {
    notice: explainText(entry),
    pendingSuccessor: await findPendingSuccessor(entry),
    actions: listActions(entry).map((action) => [ACTION_TITLES[action], buildActionHref(action, selected)]),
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
  return { parts: layOutEntry({ ...shown, forgotten: related?.forgotten }, links, extras), links };
}
