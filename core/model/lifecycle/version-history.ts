/** Lists an entry's versions with what each of them changed, for `ctx history` and the web UI. */

import { lazy } from '../../base/lazy';
import { type EntryType, getPersonName } from '../entry/entry';
import { ACCEPT_TOOL, type EntryEvent, getEndingVerb, type RelatedEntry } from '../entry/stage';
import { formatBranchSuffix } from '../entry/stage-notes';
import { getDeclaredStage } from '../entry/status';
import { isRepositoryClient, toSafeName } from '../entry/untrusted-text';
import { type Wording, WORDING } from '../entry/wording';
import { parseRecordContent, renderRecordFields, toReadableText } from '../fields/record-content';
import { isWithdrawal } from './draft-ends';
import { getEntryState, nameEvent } from './entry-event';
import { findIntroducingVersion, isDraft, isMerge, type Lifecycle, type Lifecycles, type Version } from './lifecycle';
import { findSuccessorReference } from './references';

type Change =
  | 'shared'
  | 'imported'
  | 'edited'
  | 'merged'
  | 'repeated'
  | 'proposed'
  | 'accepted'
  | 'retired'
  | 'withdrawn'
  | 'restored';

/** The field names are those of `--json`. The branch and the lines are untrusted text. */
export interface VersionChange {
  readonly sequence: number;
  readonly id: string;
  readonly client: string;
  readonly received_at: string;
  readonly change: Change;
  /** What the version has done to the status, which `change` tells less exactly. */
  readonly event?: EntryEvent | undefined;
  /** Set if the change is `retired`, and the entry has a successor. */
  readonly replaced?: true | undefined;
  /** Set for a draft. */
  readonly branch?: string | undefined;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

export interface VersionHistory {
  /** Oldest first. */
  readonly versions: readonly VersionChange[];
  readonly replaces: readonly RelatedEntry[];
  readonly replaced_by: readonly RelatedEntry[];
}

const splitLines = (text: string): string[] => text.split('\n').filter((line) => line.trim() !== '');

/** Lists the lines that the other text lacks. Unlike a diff, this ignores moved lines, and takes linear time. */
function listExtraLines(text: string, otherText: string): string[] {
  const counts = new Map<string, number>();
  for (const line of splitLines(otherText)) counts.set(line, (counts.get(line) ?? 0) + 1);
  return splitLines(text).filter((line) => {
    const count = counts.get(line) ?? 0;
    counts.set(line, count - 1);
    return count <= 0;
  });
}

/** Leaves out the facts that only repeat a record's document. */
function toWrittenText(content: string): string {
  const record = parseRecordContent(content);
  if (record === undefined) return content;
  const facts = renderRecordFields(record, ['Record', 'Confirmed', 'Not confirmed', 'Source']);
  return [record.title, ...facts, record.document].join('\n');
}

export type ChangedLines = Pick<VersionChange, 'removed' | 'added'>;

export function findChangedLines(base: string, content: string): ChangedLines {
  // A status can change without the document, such as when the file is deleted.
  const isSameDocument = parseRecordContent(base)?.document === parseRecordContent(content)?.document;
  const toText = isSameDocument ? toReadableText : toWrittenText;
  const before = toText(base);
  const after = toText(content);
  return { removed: listExtraLines(before, after), added: listExtraLines(after, before) };
}

/** The released values of `change`, for the events that change an entry's declared stage. */
const CHANGES: Readonly<Partial<Record<EntryEvent, Change>>> = {
  proposed: 'proposed',
  accepted: 'accepted',
  restored: 'restored',
  reopened: 'restored',
};

const findStatusEvent = (version: Version, base: Version | undefined): EntryEvent =>
  nameEvent(base && getEntryState(base), getEntryState(version));

function classifyEdit(version: Version, base: Version): Change {
  if (getDeclaredStage(version) === getDeclaredStage(base)) return 'edited';
  return CHANGES[findStatusEvent(version, base)] ?? 'retired';
}

/**
 * Returns the version that each version was based on: the previous draft from the same branch, or else the last version
 * that isn't a draft, or else simply the one before it.
 */
export function listBaseVersions(versions: readonly Version[]): (Version | undefined)[] {
  let lastFinal: Version | undefined;
  const laterDrafts = new Map<string | undefined, Version>();
  return versions.map((version, index) => {
    const base = laterDrafts.get(version.meta?.draft) ?? lastFinal ?? versions[index - 1];
    if (isDraft(version)) laterDrafts.set(version.meta?.draft, version);
    else {
      lastFinal = version;
      laterDrafts.clear();
    }
    return base;
  });
}

/** Finds the version that last changed the text in effect. A change of status or a merge doesn't count. */
export function findLastEdit({ versions, shown }: Lifecycle): Version {
  const bases = listBaseVersions(versions);
  const lastEdit = versions.findLast((version, index) => {
    const base = bases[index];
    if (base === undefined || (isDraft(version) && version !== shown)) return false;
    return version.content !== base.content && classifyEdit(version, base) === 'edited';
  });
  return findIntroducingVersion(versions, lastEdit ?? versions[0]);
}

/** Classifies a version that isn't a draft, and has the text of an earlier one. */
function classifyRepeat(versions: readonly Version[], version: Version): Change {
  if (version.meta?.tool === ACCEPT_TOOL) return 'accepted';
  return isMerge(versions, version) ? 'merged' : 'repeated';
}

function listChanges({ versions, shown, fields }: Lifecycle): VersionChange[] {
  const bases = listBaseVersions(versions);
  return versions.map((version, index) => {
    const { sequence, id, client = '', received_at = '', content, meta } = version;
    const base = bases[index];
    const header = { sequence, id, client, received_at, branch: meta?.draft };
    if (isWithdrawal(version)) return { ...header, change: 'withdrawn', removed: [], added: [] };

    if (base === undefined) {
      const isSharedRecord = !isRepositoryClient(client) && parseRecordContent(content) !== undefined;
      const firstChange = fields.imported === true && !isSharedRecord ? 'imported' : 'shared';
      const change = version.supersedes === undefined ? firstChange : 'edited';
      const isProposal = change === 'shared' && findStatusEvent(version, base) === 'proposed';
      const added = splitLines(toWrittenText(content));
      return { ...header, change, ...(isProposal && { event: 'proposed' }), removed: [], added };
    }

    if (!isDraft(version) && findIntroducingVersion(versions, version) !== version) {
      return { ...header, change: classifyRepeat(versions, version), removed: [], added: [] };
    }
    // A page lists only the last few of an entry's versions, and most other callers need no lines at all.
    const getLines = lazy(() => findChangedLines(base.content, content));
    const change = classifyEdit(version, base);
    // A successor may claim the entry without being named in it.
    const successor = (content === shown.content ? fields.successor : undefined) ?? findSuccessorReference(content);
    return {
      ...header,
      change,
      ...(change !== 'edited' && { event: findStatusEvent(version, base) }),
      replaced: change === 'retired' && successor !== undefined ? true : undefined,
      get removed() {
        return getLines().removed;
      },
      get added() {
        return getLines().added;
      },
    };
  });
}

export function buildVersionHistory(lifecycles: Lifecycles, lifecycle: Lifecycle): VersionHistory {
  const { replacements, fields } = lifecycle;
  const { successor } = fields;
  const isListed = replacements.some(({ project, id }) => project === successor?.project && id === successor.id);
  return {
    versions: listChanges(lifecycle),
    replaces: lifecycles.listPredecessors(lifecycle).map(({ versions }) => lifecycles.toRelated(versions)),
    replaced_by: successor === undefined || isListed ? replacements : [...replacements, successor],
  };
}

type DescribedChange = Pick<VersionChange, 'client' | 'change' | 'event' | 'branch' | 'replaced'>;

function describeAction({ change, event, replaced }: DescribedChange, type: EntryType, wording: Wording): string {
  if (change === 'repeated') return `went back to ${wording.currentText}`;
  if (replaced === true && type !== 'task') return wording.replacementVerb;
  // "Ada done" isn't a sentence, and a pipe keeps the released words.
  if (event !== undefined && event !== 'done' && wording === WORDING) return event;
  return change === 'retired' ? getEndingVerb(type) : change;
}

/** Says who did what, such as `bob edited, as a draft on the branch try-air`. */
export function describeVersionChange(version: DescribedChange, type: EntryType, wording = WORDING): string {
  const { client, change, branch } = version;
  // Whichever clone first sees a merge reports it, so its user is of no interest.
  if (change === 'merged') return change;
  if (change === 'repeated' && isRepositoryClient(client)) return 'published by the repository, unchanged';
  const name = toSafeName(getPersonName(client));
  if (change === 'withdrawn') return `${name} withdrew the draft${formatBranchSuffix(branch ?? '')}`;
  const draftSuffix = branch === undefined ? '' : `, as a draft${formatBranchSuffix(branch)}`;
  return `${name} ${describeAction(version, type, wording)}${draftSuffix}`;
}
