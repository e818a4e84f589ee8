/**
 * Lays out the page of an entry or a guide, and an entry's hover, as parts such as the byline, the banner of warnings
 * and the body. What the banner says is left out of the body, so that nothing is said twice. In this file, a "record"
 * is an ADR, and a "note" is the text of a flag. This module has no side effects.
 */

import { pluralize } from '../../../core/base/units';
import { describeLaterVersion, type GuideView, listGuideDetails } from '../../../core/documents/guides/guide';
import { DEPRECATED_NOTICE } from '../../../core/documents/guides/guide-facts';
import { toDocumentLine } from '../../../core/documents/guides/line-map';
import { getTitle, type StoredEntry } from '../../../core/model/entry/entry';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { formatKindAndName } from '../../../core/model/entry/entry-name';
import { getDisplayedBody } from '../../../core/model/entry/entry-tokens';
import { type EntryReports, type EntryWarning, getWarnings } from '../../../core/model/entry/entry-warnings';
import { describeNote, type EntryNotes, formatNoteText, type Note } from '../../../core/model/entry/notes';
import { getShareNote, type ShareFields } from '../../../core/model/entry/share-notes';
import { getStage, getStateLabel, type RelatedEntry } from '../../../core/model/entry/stage';
import { formatDraftName, getStageNotes, listCredits, type StageNote } from '../../../core/model/entry/stage-notes';
import { findFinishedState } from '../../../core/model/entry/status';
import { escapeInvisible, escapeLine } from '../../../core/model/entry/untrusted-text';
import { omitFields } from '../../../core/model/fields/edit';
import type { Field } from '../../../core/model/fields/fields';
import { capitalize, renderLabel } from '../../../core/model/fields/labels';
import { getField, parseEntryText } from '../../../core/model/fields/parse';
import { listPageFields, parseRecordContent, splitDocument } from '../../../core/model/fields/record-content';
import { findSuccessorReference } from '../../../core/model/lifecycle/references';
import {
  describeVersionChange,
  type VersionChange,
  type VersionHistory,
} from '../../../core/model/lifecycle/version-history';
import { repositoryClientName } from '../../../core/model/protocol/roles';
import { formatLabeledTitle } from '../../../core/reading/code-links/link-text';
import { extractSummary } from '../../../core/reading/search/excerpts';
import { findRetirementReason } from '../../../core/reading/view/retirement-reason';
import {
  type EntryLinks,
  escapeMarkdown,
  type LinkedEntry,
  NO_LINKS,
  renderTitleLink,
  sanitizeInlineMarkdown,
  sanitizeMarkdown,
  toCodeSpan,
  toLink,
} from './entry-markdown';
import { formatDay, listRelatedSections, type PageRelations, type PageSection } from './page-sections';

/** The author's text, with its invisible characters escaped. It isn't sanitized. */
interface EntryBody {
  /** Whether the text is a whole Markdown document, as for an ADR or a guide, rather than an entry's fields. */
  readonly isDocument: boolean;
  /** What ctx knows about a record that isn't in its text, such as its source. */
  readonly fields: readonly (readonly [name: string, value: string])[];
  readonly frontMatter: string;
  readonly text: string;
  /** The line of the text that a search has found, from 1. */
  readonly passageLine?: number | undefined;
}

/** What a reader wants to know first about a record, as plain text. */
interface RecordLead {
  readonly status: string;
  readonly tone: 'current' | 'uncertain' | 'obsolete';
  readonly sentence: string;
}

/** The strings are sanitized Markdown. A part that has nothing to say is empty. */
export interface PageParts extends Readonly<Record<'title' | 'byline' | 'banner' | 'actions', string>> {
  /** Only a record has one. Other entries are short enough to read whole. */
  readonly lead?: RecordLead | undefined;
  /** On a card, what the banner of a page says about a draft. It is plain text. */
  readonly draftLabel?: StageNote | undefined;
  readonly body: EntryBody;
  /** The replies, flags and answers, as HTML. */
  readonly conversation?: string | undefined;
  readonly replyCount?: number | undefined;
  readonly sections: readonly PageSection[];
}

/** The parts that aren't in the entry itself. */
export interface PageExtras {
  readonly flagNotes?: EntryNotes | undefined;
  /** See `conversation-html.ts`. */
  readonly conversation?: string | undefined;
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
  readonly actions?: readonly (readonly [title: string, href: string])[];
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
    readonly reply_count?: number | undefined;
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

const renderWarning = ({ text, replacement }: EntryWarning, links: EntryLinks): string =>
  escapeMarkdown(text) + (replacement === undefined ? '' : `: ${renderTitleLink(toLinked(replacement), links)}`);

/** Finds the entry to use instead of an obsolete one. For one that isn't shared, only its status tells. */
function findSuccessor(entry: ShownEntry, { resolve }: EntryLinks): LinkedEntry | undefined {
  if (entry.successor !== undefined) return toLinked(entry.successor);
  const reference = getStage(entry) === 'obsolete' ? findSuccessorReference(entry.content) : undefined;
  return reference && resolve(reference);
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
  if (/^accepted\.?$/i.test(status) || (stage === 'proposed' && /^(?:proposed|pending|draft)\.?$/i.test(status)))
    return status;
  if (stage !== 'obsolete') return undefined;
  if (entry.type === 'task' && status === findFinishedState(entry.content)) return status;

  const reference = findSuccessor(entry, links) && findSuccessorReference(entry.content);
  const verdict = reference === undefined ? 'Retired' : `${reference.id})`;
  const start = status.indexOf(verdict);
  if (reference === undefined && start !== 0) return undefined;
  const isComplete = RETIREMENT_ENDING.test(status.slice(start + verdict.length)) && reason?.endsWith('…') !== true;
  return isComplete ? status : undefined;
}

function describeStage(entry: ShownEntry, links: EntryLinks): string | undefined {
  const stage = getStage(entry);
  const successor = findSuccessor(entry, links);
  if (stage === 'proposed') return "**Proposed.** It doesn't apply until it is accepted.";
  if (stage !== 'obsolete') return undefined;
  if (entry.rejection !== undefined) return `**${capitalize(entry.rejection)}.** It doesn't apply.`;
  const finishedState = entry.type === 'task' ? findFinishedState(entry.content) : undefined;
  if (finishedState !== undefined) return `**${finishedState}.**`;
  if (successor === undefined) return '**Retired.** It no longer applies.';
  if (entry.isSuccessorRetired)
    return `**Replaced** by ${renderTitleLink(successor, links)}, which was retired. Neither applies.`;
  return `**Replaced.** Use ${renderTitleLink(successor, links)} instead.`;
}

function describeDraft({ stage, draft, proposed }: ShownEntry, successorLink: string | undefined): string | undefined {
  const [draftNotice] = getStageNotes({ stage, draft, proposed });
  const url = draft?.url;
  const link = url === undefined ? '' : ` ${toLink('Open the branch', url, url)} on ${toCodeSpan(new URL(url).host)}`;
  // A retirement in favor of a proposal has no branch, and waits for acceptance instead.
  if (successorLink !== undefined && (draft === undefined || draft.branch !== undefined)) {
    const source =
      draft?.branch === undefined
        ? ''
        : ` It is ${escapeMarkdown(formatDraftName({ ...draft, branch: draft.branch }))}.`;
    return `**${successorLink}** will replace this once it is merged.${source}${link}`;
  }
  return draftNotice && escapeMarkdown(draftNotice.text).replace(/^Draft(?: edit| retirement)?/, '**$&**') + link;
}

function renderNote(note: Note): string {
  const day = note.at === '' ? '' : ` · ${formatDay(note.at)}`;
  const text = note.text === '' ? '' : `\\\n${escapeMarkdown(formatNoteText(note.text))}`;
  return `**${escapeMarkdown(describeNote(note))}**${day}${text}`;
}

/** Lists the stage unless it is current, then how the files differ, and then what others have reported. */
function renderBanner(
  entry: ShownEntry,
  links: EntryLinks,
  extras: PageExtras & { readonly reason: string | undefined },
): string {
  const { flag, replaced_for, archived, held, forgotten, doubt, retired_by, conflicts_with: conflictingEntry } = entry;
  const shareText = [getShareNote(entry)?.text, extras.notice].filter((text) => text !== undefined).join(' ');
  const openNotes = extras.flagNotes?.notes.filter(({ isOpen }) => isOpen) ?? [];
  // The entry's `flag` field has only the start of the last note, so the full notes are shown instead if they are
  // loaded.
  const briefFlag = openNotes.length === 0 ? flag : undefined;

  const paragraphs = [
    describeStage(entry, links),
    held === 'unpublished' || extras.isCard === true
      ? undefined
      : describeDraft(entry, extras.pendingSuccessor && renderTitleLink(extras.pendingSuccessor, links)),
    extras.reason && escapeMarkdown(`Reason: ${escapeLine(extras.reason)}`),
    conflictingEntry &&
      `Restored, but its replacement is still current too: ${renderTitleLink(toLinked(conflictingEntry), links)}`,
    escapeMarkdown(shareText),
    ...openNotes.map(renderNote),
    ...getWarnings({ archived, held, forgotten, doubt, retired_by, flag: briefFlag, replaced_for }).map((warning) =>
      renderWarning(warning, links),
    ),
    describeClockSkew(entry),
  ];
  return paragraphs.filter((text) => text !== undefined && text !== '').join('\n\n');
}

/** @param namesEditor whether to name the last editor, which isn't needed if the page has a history */
function renderByline(entry: ShownEntry, namesEditor: boolean, { omitsProject, omitsLabel }: PageExtras): string {
  const { origin, client, timestamp, sequence, number = sequence, author = client, imported, edited } = entry;
  const record = parseRecordContent(entry.content);
  const { label, authors, date = timestamp } = record ?? {};

  const details = [formatKindAndName(getEntryKind(entry), { label: omitsLabel === true ? undefined : label, number })];
  if (omitsProject !== true) details.push(escapeLine(origin));
  // What the hub publishes from Git has the repository as its author, which isn't worth naming.
  const personalAuthor = author === repositoryClientName(origin) ? undefined : author;
  for (const credit of listCredits({ authors, imported, author: personalAuthor })) details.push(credit);
  if (date !== undefined) details.push(formatDay(date));
  if (namesEditor) {
    for (const credit of listCredits({ edited }, new Date())) details.push(credit);
  }
  if (number === undefined && record === undefined) details.push('not shared yet');
  return escapeMarkdown(details.join(' · '));
}

function describeLead(entry: ShownEntry, links: EntryLinks): RecordLead {
  const { content, doubt, held } = entry;
  const sentence = extractSummary(content);
  const isReplaced = findSuccessor(entry, links) !== undefined;
  const label = (isReplaced ? 'replaced' : getStateLabel(entry)) ?? (doubt === undefined ? undefined : 'check status');
  if (label !== undefined)
    return { status: capitalize(label), tone: getStage(entry) === 'obsolete' ? 'obsolete' : 'uncertain', sentence };

  // A record without a status is current too, but has never been accepted.
  const status = /^accepted\b/i.test(getField(content, 'status') ?? '') ? 'Accepted' : 'Current';
  return { status, tone: held === undefined ? 'current' : 'uncertain', sentence };
}

/** Lists the latest versions, newest first. A single version gets no list, because the byline already describes it. */
function renderHistory({ type }: ShownEntry, { history }: PageExtras): string {
  if (history === undefined || history.versions.length < 2) return '';
  const { versions, getHref } = history;
  const renderVersion = (version: VersionChange, index: number, listed: readonly VersionChange[]): string => {
    const { id, received_at: receivedAt, added, removed } = version;
    const day = formatDay(receivedAt);
    const hasChange = version !== versions[0] && added.length + removed.length > 0;
    const parts = [escapeMarkdown(describeVersionChange(version, type))];
    if (day !== formatDay(listed[index - 1]?.received_at ?? '')) parts.push(day);
    if (hasChange) parts.push(toLink('Show change', getHref(id), 'Show change'));
    return parts.join(' · ');
  };

  const lines = versions.slice(-MAX_LISTED_VERSIONS).toReversed().map(renderVersion);
  if (versions.length > MAX_LISTED_VERSIONS) {
    lines.push(toLink(`Show all ${pluralize(versions.length, 'version')}`, getHref(''), 'Show History'));
  }
  return lines.map((line) => `- ${line}`).join('\n');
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
function readBody(entry: ShownEntry, status: string | undefined): EntryBody {
  const record = parseRecordContent(entry.content);
  if (record === undefined) {
    const text = getDisplayedBody(entry.content, getTitle(entry.content));
    const shownText = omitFields(text, listRedundantFields(text, status));
    return { isDocument: false, fields: [], frontMatter: '', text: escapeInvisible(shownText) };
  }

  const { frontMatter, body: text } = splitDocument(escapeInvisible(record.document));
  const fields = listPageFields(record)
    .filter((name) => name !== 'Status' || status === undefined)
    .map((name) => [name, escapeLine(record.fields.get(name) ?? '')] as const);
  return { isDocument: true, fields, frontMatter, text };
}

export function layOutEntry(entry: ShownEntry, links = NO_LINKS, extras: PageExtras = {}): PageParts {
  const reason = entry.reason ?? findRetirementReason(entry);
  const body = readBody(entry, findRedundantStatus(entry, links, reason));
  const history = renderHistory(entry, extras);
  const [draftNote] = getStageNotes({ stage: entry.stage, draft: entry.draft, proposed: entry.proposed });
  return {
    title: sanitizeInlineMarkdown(escapeLine(getTitle(entry.content))),
    byline: renderByline(entry, history === '', extras),
    banner: renderBanner(entry, links, { ...extras, reason }),
    actions: (extras.actions ?? []).map(([label, href]) => toLink(label, href, label)).join(' '),
    lead: body.isDocument ? describeLead(entry, links) : undefined,
    draftLabel: extras.isCard === true ? draftNote : undefined,
    body,
    conversation: extras.conversation,
    replyCount: entry.reply_count,
    sections: [...listRelatedSections(extras.relations, links), { title: 'History', list: history }].filter(
      ({ list }) => list !== '',
    ),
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

export function layOutGuide(guide: GuideView, { line, sourceUrl, editHref, later }: GuideExtras): PageParts {
  const { title, project, path, facts, document, lineMap } = guide;
  const details = ['Guide', project, path, ...listGuideDetails(guide, formatDay)];
  const actions = [
    editHref && toLink('Edit', editHref, 'Edit'),
    sourceUrl && toLink(escapeMarkdown(`Source on ${new URL(sourceUrl).host}`), sourceUrl, sourceUrl),
  ];
  const warnings = [
    facts?.deprecated && DEPRECATED_NOTICE,
    later && `${describeLaterVersion(later.guide)} ${toLink('Read that version', later.href, 'Read that version')}`,
  ];

  const passageLine = line && toDocumentLine(lineMap, line);
  return {
    title: escapeMarkdown(escapeLine(title)),
    byline: escapeMarkdown(escapeLine(details.join(' · '))),
    banner: warnings.filter(Boolean).join(' '),
    actions: actions.filter(Boolean).join(' '),
    body: { isDocument: true, fields: [], frontMatter: '', text: escapeInvisible(document), passageLine },
    sections: [],
  };
}

/** @param event what has last happened to the entry, and when */
export function toHoverMarkdown({ title, byline, banner, body }: PageParts, links = NO_LINKS, event = ''): string {
  const quotedBanner = banner === '' ? '' : `⚠ ${banner}`.replaceAll(/^/gm, '> ');
  const fields = body.fields.map(([name, value]) => `${renderLabel(name)} ${value}\n\n`).join('');
  const text = sanitizeMarkdown(fields + body.text, links, body.isDocument);
  return [`### ${title}`, byline, escapeMarkdown(event), quotedBanner, text].filter((part) => part !== '').join('\n\n');
}
