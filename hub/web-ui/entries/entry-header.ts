/** Turns what the hub says about an entry into the header and the history of its page. */

import type { Note } from '../../../core/model/entry/notes';
import type { RelatedEntry } from '../../../core/model/entry/stage';
import { listCredits } from '../../../core/model/entry/stage-notes';
import { toLatestVersionPath } from '../../../core/model/protocol/entry-link';
import type { EntryDetail } from '../../../core/model/protocol/web-api';
import { buildNotices, getStageTone } from '../../../core/reading/page/notices';
import { buildHref, type PageHeader, type PageSection, type PageStatus } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { formatFullDay, getWrittenTime } from '../common/components';
import * as state from '../state/state';
import { buildEntryHref } from '../text/text-links';

export const toNote = (row: EntryDetail['notes'][number]): Note => ({ ...row, isOpen: row.open });

/** Returns the status to show as a label. A status that is too long for a label is among the fields instead. */
export const getShortStatus = ({ status, fields }: EntryDetail): string | undefined =>
  fields.some(({ name }) => name === 'Status') ? undefined : status;

/** Matches a status that adds nothing to the notice on an obsolete entry, such as "Superseded by ADR-7". */
const STANDARD_STATUS = /^(?:Retired|Deprecated|Obsolete|Superseded|Accepted)/i;

function chooseStatus(entry: EntryDetail): PageStatus | undefined {
  const { stage, replaced_by: newerVersion } = entry;
  // This version's status, such as "Active", would contradict the newer one.
  if (newerVersion?.stage === 'obsolete') return { label: 'Earlier version', tone: 'obsolete' };
  // The entry's own text contradicts its status.
  if (stage === 'current' && entry.doubt !== undefined) return undefined;

  // If a notice gives the stage, the status is shown only if it is the team's own word, such as "Rejected", and the
  // entry has no `authors`, which only a record has.
  const hasStageNotice = newerVersion === undefined && (stage === 'draft' || stage === 'obsolete');
  const isOwnWord = stage === 'obsolete' && entry.authors === undefined && !STANDARD_STATUS.test(entry.status ?? '');
  const label = hasStageNotice && !isOwnWord ? undefined : getShortStatus(entry);
  if (label === undefined) return undefined;
  return { label, tone: getStageTone(stage ?? 'draft') };
}

const buildRelatedHref = ({ number = 0, title }: RelatedEntry): PageNode =>
  buildHref(toLatestVersionPath(number), element('bdi', {}, title));

function describeState(entry: EntryDetail): Pick<PageHeader, 'caveat' | 'notices'> {
  const { replaced_by: newerVersion } = entry;
  const warnings = entry.warnings.map((warning) => ({
    ...warning,
    link: warning.link && buildEntryHref(warning.link),
  }));
  // An earlier version has no warning that names its entry's successor.
  const laterSuccessor = newerVersion?.replaced && entry.history.replaced_by.at(-1);
  const successor =
    warnings.find(({ label }) => label === 'obsolete')?.link ?? (laterSuccessor && buildRelatedHref(laterSuccessor));
  const newerStage = successor === undefined ? undefined : 'obsolete';

  const { caveat, notices } = buildNotices({
    stage: newerVersion === undefined ? entry.stage : newerStage,
    rejection: entry.rejection,
    outcome: entry.authors === undefined ? undefined : entry.outcome,
    isSuccessorRetired: entry.successor_retired,
    finished: entry.finished,
    successor,
    reason: entry.reason,
    warnings,
    notes: entry.notes.map(toNote),
  });
  if (newerVersion === undefined) return { caveat, notices };

  const ending = newerVersion.stage === 'obsolete' ? `, in which it is ${newerVersion.state}` : '';
  const newerNotice = [`There is a newer version${ending}: `, buildEntryHref(newerVersion)];
  return caveat === undefined ? { caveat: newerNotice, notices } : { caveat, notices: [newerNotice, ...notices] };
}

export function buildHeader(entry: EntryDetail, title: PageNode): PageHeader {
  const { origin, replaces, draft } = entry;
  const facts: PageNode[] = [
    buildHref(state.projectHref(origin), origin),
    ...listCredits({ ...entry, edited: undefined }),
    formatFullDay(getWrittenTime(entry)),
    ...listCredits({ edited: entry.edited }, new Date()),
  ];
  if (draft?.url !== undefined) facts.push(buildHref(draft.url, `Branch on ${new URL(draft.url).host}`));

  // An entry that replaces one with the same title, ignoring Markdown marks, is shown as an edit of it.
  const isEdit = replaces?.title.replaceAll(/[`*]/g, '') === entry.title.replaceAll(/[`*]/g, '');
  if (isEdit) facts.push(buildHref(state.entryHref(replaces.sequence), 'Previous version'));
  else if (replaces !== undefined && entry.proposed_text === undefined)
    facts.push(['Replaces ', buildEntryHref(replaces)]);

  const { caveat, notices } = describeState(entry);
  const hiddenNotices = entry.flags.includes('hidden') ? ['Hidden: only operators can see this entry.'] : [];
  return { title, status: chooseStatus(entry), facts, caveat, notices: [...hiddenNotices, ...notices] };
}

function buildVersion(version: EntryDetail['history']['versions'][number]): PageNode {
  const { sequence, summary, received_at, removed, added } = version;
  const lines = [...removed.map((line) => element('del', {}, line)), ...added.map((line) => element('ins', {}, line))];
  const change = element(
    'details',
    {},
    element('summary', {}, 'Show change'),
    element('div', { class: 'diff' }, lines),
  );
  return [
    buildEntryHref({ sequence, title: summary }),
    ` · ${formatFullDay(received_at)} `,
    lines.length === 0 ? [] : change,
  ];
}

/** Lists the versions, newest first, and the replacements that the chain doesn't show: those across projects. */
export function buildHistory({ history, successor, chain }: EntryDetail): PageSection {
  const items: PageNode[] = [];
  for (const related of [...history.replaced_by, ...history.replaces]) {
    const { number, project } = related;
    // A notice already names the main successor.
    if (number === successor?.number || chain.some((link) => link.number === number)) continue;
    const verb = history.replaces.includes(related) ? 'Replaces' : 'Replaced by';
    items.push([`${verb} #${number} from ${project}: `, buildRelatedHref(related)]);
  }
  items.push(...history.versions.toReversed().map(buildVersion));
  if (history.omitted > 0)
    items.push(`The first ${history.omitted} versions aren’t shown. To see all, run “ctx history”.`);
  return { title: 'History', items: items.length < 2 ? [] : items };
}
