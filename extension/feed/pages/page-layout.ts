/**
 * Lays out an entry or a guide from what this machine knows, for its page, its card or its hover. What a notice says is
 * left out of the text, so that nothing is said twice. In this file, a "record" is an ADR. This module has no side
 * effects.
 */

import { pluralize } from '../../../core/base/units';
import { describeLaterVersion, type GuideView, listGuideDetails } from '../../../core/documents/guides/guide';
import { DEPRECATED_NOTICE } from '../../../core/documents/guides/guide-facts';
import { toDocumentLine } from '../../../core/documents/guides/line-map';
import { getTitle, type StoredEntry } from '../../../core/model/entry/entry';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { formatKindAndName } from '../../../core/model/entry/entry-name';
import { getDisplayedBody } from '../../../core/model/entry/entry-tokens';
import { type EntryReports, getWarnings } from '../../../core/model/entry/entry-warnings';
import { listMentions } from '../../../core/model/entry/mentions';
import type { Note } from '../../../core/model/entry/notes';
import { getShareNote, type ShareFields } from '../../../core/model/entry/share-notes';
import { getStage, getStateLabel, isOpenProposal, type RelatedEntry } from '../../../core/model/entry/stage';
import { formatDraftName, getStageNotes, isDocument, listCredits } from '../../../core/model/entry/stage-notes';
import { findFinishedState } from '../../../core/model/entry/status';
import { escapeInvisible, escapeLine } from '../../../core/model/entry/untrusted-text';
import { omitFields } from '../../../core/model/fields/edit';
import type { Field } from '../../../core/model/fields/fields';
import { capitalize } from '../../../core/model/fields/labels';
import { getField, parseEntryText } from '../../../core/model/fields/parse';
import { listPageFields, parseRecordContent, splitDocument } from '../../../core/model/fields/record-content';
import { findSuccessorReference, splitAtReferences } from '../../../core/model/lifecycle/references';
import {
  describeVersionChange,
  type VersionChange,
  type VersionHistory,
} from '../../../core/model/lifecycle/version-history';
import { repositoryClientName } from '../../../core/model/protocol/roles';
import { formatLabeledTitle } from '../../../core/reading/code-links/link-text';
import { buildPage, buildTitle, type PageSource } from '../../../core/reading/page/build-page';
import { buildNotices } from '../../../core/reading/page/notices';
import {
  type ArticleData,
  buildHref,
  joinFacts,
  type PageHeader,
  type PageStatus,
  type PageText,
} from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { extractSummary } from '../../../core/reading/search/excerpts';
import { findRetirementReason } from '../../../core/reading/view/retirement-reason';
import {
  buildTitleLink,
  type EntryLinks,
  formatDay,
  type LinkedEntry,
  listRelatedSections,
  type PageRelations,
} from './page-sections';

/** The parts that aren't in the entry itself. */
export interface PageExtras {
  readonly notes?: readonly Note[] | undefined;
  readonly notice?: string | undefined;
  /** Set if a heading above the entry names its project. */
  readonly omitsProject?: boolean;
  /** Set if the label in the text, such as `ADR-3`, wouldn't open this entry. The byline then has its number. */
  readonly omitsLabel?: boolean | undefined;
  /** Set for a card in a list, where most entries may be drafts, and banners would bury their texts. */
  readonly isCard?: boolean;
  /** The entry that will replace this one once it is merged. */
  readonly pendingSuccessor?: LinkedEntry | undefined;
  readonly relations?: PageRelations | undefined;
  /** `getHref` leads to what a version has changed, or without an ID, to the list of all versions. */
  readonly history?: (VersionHistory & { readonly getHref: (versionId: string) => string }) | undefined;
}

/** An entry that isn't shared has none of the hub's fields. */
type ShownEntry = Pick<StoredEntry, 'id' | 'type' | 'origin' | 'content'> &
  Partial<Pick<StoredEntry, 'client' | 'sequence' | 'timestamp' | 'received_at'>> &
  EntryReports &
  ShareFields & {
    /** The reason for a retirement, in case the content is an excerpt that lacks it. */
    readonly reason?: string | undefined;
  };

const MAX_LISTED_VERSIONS = 10;

/** A warning is shown if the author's clock was ahead of the hub's clock by more than this threshold. */
const SKEW_THRESHOLD_MS = 5 * 60_000;

function describeClockSkew({ timestamp = '', received_at: receivedAt = '' }: ShownEntry): string | undefined {
  const aheadMs = Date.parse(timestamp) - Date.parse(receivedAt);
  // An entry can be shared long after it was written, so only a timestamp in the future indicates clock skew.
  if (!(aheadMs > SKEW_THRESHOLD_MS)) return undefined;
  return `The author's clock was ${Math.round(aheadMs / 60_000)} minutes ahead of the hub's.`;
}

/**
 * Converts a related entry to a link's target. The title gets the label, because a record and its successor often have
 * the same title.
 */
const toLinked = (related: RelatedEntry): LinkedEntry => ({
  ...related,
  origin: related.project,
  title: formatLabeledTitle(related),
});

/** Finds the entry to use instead of an obsolete one. For one that isn't shared, only its status tells. */
function findSuccessor(entry: ShownEntry, { resolve }: EntryLinks): LinkedEntry | undefined {
  if (entry.successor !== undefined) return toLinked(entry.successor);
  const reference = getStage(entry) === 'obsolete' ? findSuccessorReference(entry.content) : undefined;
  return reference && resolve?.(reference);
}

/** Matches what ctx writes after "Retired" or after a successor's ID, such as ` on 2026-01-31: too slow`. */
const RETIREMENT_ENDING = /^(?: on \d{4}-\d\d-\d\d)?(?:(?::|, because) .+)?$/;

/**
 * Returns the entry's status if the page can leave it out, or else undefined. That is the case for:
 * - a plain "Accepted", which goes without saying,
 * - a plain "Proposed" or a finished task's state, which the banner shows,
 * - a retirement or replacement as ctx writes it, if the banner shows the whole reason.
 */
function findRedundantStatus(entry: ShownEntry, links: EntryLinks, reason: string | undefined): string | undefined {
  const stage = getStage(entry);
  const status = getField(entry.content, 'status') ?? '';
  if (
    /^accepted\.?$/i.test(status) ||
    (isOpenProposal({ ...entry, stage }) && /^(?:proposed|pending|draft)\.?$/i.test(status))
  )
    return status;
  if (stage !== 'obsolete') return undefined;
  if (entry.type === 'task' && status === findFinishedState(entry.content)) return status;

  const reference = findSuccessor(entry, links) && findSuccessorReference(entry.content);
  const verdict = reference === undefined ? capitalize(entry.rejection ?? 'retired') : `${reference.id})`;
  const start = status.indexOf(verdict);
  if (reference === undefined && start !== 0) return undefined;
  const isComplete = RETIREMENT_ENDING.test(status.slice(start + verdict.length)) && reason?.endsWith('…') !== true;
  return isComplete ? status : undefined;
}

/** Takes the place of the warning about a draft retirement, unless that waits for an acceptance and not for a merge. */
function describePendingSuccessor({ draft }: ShownEntry, link: PageNode): PageNode | undefined {
  if (draft !== undefined && draft.branch === undefined) return undefined;
  const source = draft?.branch === undefined ? '' : ` It is ${formatDraftName({ ...draft, branch: draft.branch })}.`;
  return [element('strong', {}, link), ` will replace this once it is merged.${source}`];
}

/** Says the stage unless it is current, how the files differ, and what others have reported. */
function describeState(
  entry: ShownEntry,
  links: EntryLinks,
  extras: PageExtras,
  reason: string | undefined,
): Pick<PageHeader, 'caveat' | 'notices'> {
  const { pendingSuccessor } = extras;
  const pendingNotice = pendingSuccessor && describePendingSuccessor(entry, buildTitleLink(pendingSuccessor, links));
  const omitsDraft = extras.isCard === true || pendingNotice !== undefined;
  const warnings = getWarnings({ ...entry, share_state: undefined, draft: omitsDraft ? undefined : entry.draft });
  const successor = findSuccessor(entry, links);

  const { caveat, notices } = buildNotices({
    ...entry,
    stage: getStage(entry),
    // Only an ADR is long enough to push its outcome out of view. A card has only the start of any text.
    outcome: extras.isCard === true || isDocument(entry) ? entry.outcome : undefined,
    finished: entry.type === 'task' ? findFinishedState(entry.content) : undefined,
    successor: successor && buildTitleLink(successor, links),
    reason: reason && escapeLine(reason),
    warnings: warnings.map(({ label, text, replacement }) => ({
      label,
      text,
      link: replacement && buildTitleLink(toLinked(replacement), links),
    })),
    notes: extras.notes ?? [],
  });
  const shareText = [getShareNote(entry)?.text, extras.notice].join(' ').trim();
  const allNotices = [pendingNotice, ...notices, shareText || undefined, describeClockSkew(entry)];
  return { caveat, notices: allNotices.filter((notice) => notice !== undefined) };
}

/** @param namesEditor whether to name the last editor, which isn't needed if the page has a history */
function listFacts(entry: ShownEntry, namesEditor: boolean, { omitsProject, omitsLabel }: PageExtras): PageNode[] {
  const { origin, client, timestamp, sequence, number = sequence, author = client, imported, edited } = entry;
  const record = parseRecordContent(entry.content);
  const { label, authors, date = timestamp } = record ?? {};

  const details: PageNode[] = [
    formatKindAndName(getEntryKind(entry), { label: omitsLabel === true ? undefined : label, number }),
  ];
  if (omitsProject !== true) details.push(escapeLine(origin));
  // What the hub publishes from Git has the repository as its author, which isn't worth naming.
  const personalAuthor = author === repositoryClientName(origin) ? undefined : author;
  for (const credit of listCredits({ authors, imported, by_agent: entry.by_agent, author: personalAuthor }))
    details.push(credit);
  if (date !== undefined) details.push(formatDay(date));
  if (namesEditor) {
    for (const credit of listCredits({ edited }, new Date())) details.push(credit);
  }
  if (number === undefined && record === undefined) details.push('not shared yet');
  const branchUrl = entry.draft?.url;
  if (branchUrl !== undefined) details.push(buildHref(branchUrl, `Branch on ${new URL(branchUrl).host}`, branchUrl));
  return details;
}

function describeRecordStatus(entry: ShownEntry, links: EntryLinks): PageStatus {
  const { content, doubt, held } = entry;
  const isReplaced = findSuccessor(entry, links) !== undefined;
  const label = (isReplaced ? 'replaced' : getStateLabel(entry)) ?? (doubt === undefined ? undefined : 'check status');
  if (label !== undefined)
    return { label: capitalize(label), tone: getStage(entry) === 'obsolete' ? 'obsolete' : 'uncertain' };

  // A record without a status is current too, but has never been accepted.
  const status = /^accepted\b/i.test(getField(content, 'status') ?? '') ? 'Accepted' : 'Current';
  return { label: status, tone: held === undefined ? 'current' : 'uncertain' };
}

/** Lists the latest versions, newest first. A single version gets no list, because the byline already describes it. */
function listHistory({ type }: ShownEntry, { history }: PageExtras): PageNode[] {
  if (history === undefined || history.versions.length < 2) return [];
  const { versions, getHref } = history;
  const buildVersion = (version: VersionChange, index: number, listed: readonly VersionChange[]): PageNode => {
    const { id, received_at: receivedAt, added, removed } = version;
    const day = formatDay(receivedAt);
    const hasChange = version !== versions[0] && added.length + removed.length > 0;
    const parts: PageNode[] = [describeVersionChange(version, type)];
    if (day !== formatDay(listed[index - 1]?.received_at ?? '')) parts.push(day);
    if (hasChange) parts.push(buildHref(getHref(id), 'Show change'));
    return joinFacts(parts);
  };

  const lines = versions.slice(-MAX_LISTED_VERSIONS).toReversed().map(buildVersion);
  if (versions.length > MAX_LISTED_VERSIONS)
    lines.push(buildHref(getHref(''), `Show all ${pluralize(versions.length, 'version')}`));
  return lines;
}

/** Lists the status if the banner says as much, and the file that the entry is about if its code names that too. */
function listRedundantFields(text: string, status: string | undefined): Field[] {
  const parsed = parseEntryText(text);
  const namesCode = ({ value }: Field): boolean =>
    parsed.findAll('code').some((code) => code.value.startsWith(`${value}, `));
  const statusFields = status === undefined ? [] : parsed.findAll('status');
  const [about] = parsed.findAll('about');
  const aboutFields = about !== undefined && namesCode(about) ? [about] : [];
  return [...statusFields, ...aboutFields].sort((a, b) => a.span.start - b.span.start);
}

/** @param status is left out, because the banner says as much */
function readBody(entry: ShownEntry, status: string | undefined): PageSource {
  const record = parseRecordContent(entry.content);
  if (record === undefined) {
    const text = getDisplayedBody(entry.content, getTitle(entry.content));
    const shownText = omitFields(text, listRedundantFields(text, status));
    return { form: 'fields', text: escapeInvisible(shownText) };
  }

  const { frontMatter, body: text } = splitDocument(escapeInvisible(record.document));
  const fields = listPageFields(record)
    .filter((name) => name !== 'Status' || status === undefined)
    .map((name) => [name, escapeLine(record.fields.get(name) ?? '')] as const);
  return { form: 'document', fields, frontMatter, text };
}

/** @returns the text as Markdown, because a card shows only a short one */
export function layOutHeader(
  entry: ShownEntry,
  links: EntryLinks,
  extras: PageExtras,
): PageHeader & { readonly source: PageSource } {
  const reason = entry.reason ?? findRetirementReason(entry);
  const source = readBody(entry, findRedundantStatus(entry, links, reason));
  const recordStatus = source.form === 'document' ? describeRecordStatus(entry, links) : undefined;
  const [draftNote] =
    extras.isCard === true ? getStageNotes({ stage: entry.stage, draft: entry.draft, proposed: entry.proposed }) : [];
  return {
    title: buildTitle(escapeLine(getTitle(entry.content))),
    status:
      draftNote === undefined
        ? recordStatus
        : { label: capitalize(draftNote.label), tone: 'uncertain', tooltip: draftNote.text },
    facts: listFacts(entry, (extras.history?.versions.length ?? 0) < 2, extras),
    ...describeState(entry, links, extras, reason),
    source,
  };
}

export function buildEntryText(source: PageSource, links: EntryLinks): PageText {
  const buildReferences = (name: string, value: string): PageNode | undefined =>
    splitAtReferences(name, value, (reference) => links.resolve?.(reference))?.map((part) =>
      typeof part === 'string' ? part : buildTitleLink(part, links),
    );
  return buildPage({ ...source, buildReferences }, { ...links, mentions: new Set(listMentions(source.text)) });
}

export function layOutEntry(entry: ShownEntry, links: EntryLinks = {}, extras: PageExtras = {}): ArticleData {
  const { source, ...header } = layOutHeader(entry, links, extras);
  return {
    ...header,
    // Other entries are short enough to read whole.
    lead: source.form === 'document' ? extractSummary(entry.content) : undefined,
    text: buildEntryText(source, links),
    sections: [
      ...listRelatedSections(extras.relations, links),
      { title: 'History', items: listHistory(entry, extras) },
    ],
  };
}

interface GuideExtras {
  /** The line of its file to highlight. */
  readonly line?: number | undefined;
  readonly sourceUrl?: string | undefined;
  readonly editHref?: string | undefined;
  /** The hub's version, if the checkout is behind. */
  readonly later?: { readonly guide: GuideView; readonly href: string } | undefined;
}

export function layOutGuide(
  guide: GuideView,
  links: EntryLinks,
  { line, sourceUrl, editHref, later }: GuideExtras,
): ArticleData {
  const { title, project, path, facts, document, lineMap } = guide;
  const actions: PageNode[] = [];
  if (editHref !== undefined) actions.push(buildHref(editHref, 'Edit'));
  if (sourceUrl !== undefined) actions.push(buildHref(sourceUrl, `Source on ${new URL(sourceUrl).host}`, sourceUrl));

  const passageLine = line && toDocumentLine(lineMap, line);
  return {
    title: escapeLine(title),
    facts: ['Guide', project, path, ...listGuideDetails(guide, formatDay)].map((fact) => escapeLine(fact)),
    caveat: facts?.deprecated && DEPRECATED_NOTICE,
    notices:
      later === undefined
        ? []
        : [[`${describeLaterVersion(later.guide)} `, buildHref(later.href, 'Read that version')]],
    actions,
    text: buildPage({ form: 'document', text: escapeInvisible(document), passageLine }, links),
  };
}
