/**
 * An entry as readers get it. The CLI, the editor, the web UI and agents all show this result, and none adjusts it.
 * An entry's "text in effect" is that of its last version that isn't a draft.
 */

import { getRecordNumber, formatLabel } from '../../documents/records/number';
import type { TaskState } from '../../model/context-files/model';
import { findFutureSkew } from '../../model/entry/clock-skew';
import { type Flag, type StoredEntry, getTitle } from '../../model/entry/entry';
import type { EntryKind } from '../../model/entry/entry-kind';
import { formatEntryName } from '../../model/entry/entry-name';
import { getCreationTime, getIdTime, getEntryTime } from '../../model/entry/entry-time';
import type { EntryType } from '../../model/entry/entry-types';
import type { ProjectReplacement } from '../../model/entry/entry-warnings';
import type { HeldState } from '../../model/entry/held-files';
import { type ArrivedEntry, type News, toArrivedEntry } from '../../model/entry/read-mark';
import { RECORD_EXTENSION } from '../../model/entry/record-source';
import { type ShareFields, isLeftBehind } from '../../model/entry/share-notes';
import type { ShareState, NewerVersion } from '../../model/entry/share-state';
import { type LifecycleFields, type Stage, getStage } from '../../model/entry/stage';
import { getDeclaredStage } from '../../model/entry/status';
import type { Tally } from '../../model/entry/tally';
import { escapeLine, toSingleLine } from '../../model/entry/untrusted-text';
import { findOutcome } from '../../model/fields/outcome';
import { getSourcePath } from '../../model/fields/parse';
import { toPlainLine } from '../../model/fields/plain';
import { parseRecordContent } from '../../model/fields/record-content';
import type { DeclaredStage } from '../../model/fields/status';
import { decideStage, type StageFacts } from '../../model/lifecycle/decide-stage';
import { listDecidingVersions } from '../../model/lifecycle/entry-event';
import { type Replacement, type Lifecycle, type Version, toProjectReplacements } from '../../model/lifecycle/lifecycle';
import { countVoices, findFinisher, type StanceReply } from './count-stances';
import { describeStatus } from './status-remarks';

export interface RuleProvenance {
  /** Where the rule is defined or pinned, relative to the project. */
  readonly file: string;
  readonly isFollowed: boolean;
}

/** What a project's files say about an entry or rule. */
export interface FileEntry {
  /** The ID stored in the file, or an ID derived from the project, type and heading. */
  readonly id: string;
  readonly type: EntryType;
  readonly title: string;
  readonly content: string;
  /** The status declared in the text. See `getDeclaredStage`. */
  readonly declaredStage: DeclaredStage;
  /** The date as it is written. */
  readonly date: string | undefined;
  readonly tags: readonly string[];
  readonly section?: string | undefined;
  readonly state?: TaskState | undefined;
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
  readonly rule?: RuleProvenance | undefined;
  /** Set for a rule that the project follows. */
  readonly origin?: string | undefined;
  /** Set for a decision record that is read where its team keeps it, and not from `.context`. */
  readonly isRecord?: boolean | undefined;
  /** Set for a record of a mirrored project that the hub doesn't have. */
  readonly isMissingFromMirror?: boolean | undefined;
}

/**
 * An entry that was received from the hub has its text in effect. Its `file` is the Markdown export, in which `line` is
 * 0 if the entry is too old to be there. If an unconnected checkout has a record with the same text, `file` is that
 * record's instead.
 *
 * Names in snake case are those of `--json`, which `entry-json.ts` lists.
 */
export interface EntryView extends FileEntry, LifecycleFields, ShareFields {
  readonly source: 'local' | 'hub' | 'record';
  /** Set if its file is private, and differs from what was shared. */
  readonly isPrivate?: boolean;
  /** What a record's team calls it, such as `ADR-41`. An imported copy has it too. */
  readonly label?: string | undefined;
  /** The file of that record, relative to its project. Untrusted text. */
  readonly path?: string | undefined;
  /** The qualified name `project/id`. Set if another project has the same ID. */
  readonly name?: string | undefined;
  readonly kind: EntryKind;
  readonly stage: Stage;
  /** When the entry was written (RFC 3339, in UTC), if anything tells. */
  readonly createdAt: string | undefined;
  /** Absent unless the entry was shared, merged or replaced after its project's first import. */
  readonly news?: News | undefined;
  /** Set if a user has flagged the entry as outdated or wrong. */
  readonly flag?: Flag | undefined;
  /** Absent if it has no replies. */
  readonly reply_count?: number | undefined;
  /** Absent if no user has agreed or objected, or is awaited. */
  readonly tally?: Tally | undefined;
  /** Set only for an open proposal. */
  readonly lastReplyAt?: string | undefined;
  /** The entries of any project that have taken its place. */
  readonly replacements: readonly Replacement[];
  /** The other projects that use their own replacement. The entry still applies in the project that owns it. */
  readonly replaced_for?: readonly ProjectReplacement[] | undefined;
  /** The shared entries whose place it has taken, each with the sequence number of its newest version. */
  readonly predecessors: readonly {
    readonly number: number;
    readonly sequence: number;
    readonly label?: string | undefined;
  }[];
  /** For a local entry, the sequence numbers of its shared versions, oldest first. */
  readonly shared_as?: readonly number[] | undefined;

  // The remaining fields describe the version of a received entry.
  readonly client?: string | undefined;
  readonly sequence?: number | undefined;
  readonly received_at?: string | undefined;
  /** Set if the timestamp was in the future when the hub received it. */
  readonly clock_skew_ms?: number | undefined;
  readonly supersedes?: string | undefined;
  /** For an earlier version, the ID of the newest. */
  readonly superseded_by?: string | undefined;
}

export type ReceivedView = EntryView &
  ArrivedEntry & { readonly number: number; readonly first_id: string; readonly createdAt: string };

export type FlaggedView = ReceivedView & { readonly flag: Flag };

/** How one of the project's own entries relates to what was shared. */
export interface ShareFacts {
  readonly state: ShareState;
  readonly isMirrored?: true;
  readonly privateFile?: string | undefined;
  readonly newerVersion?: NewerVersion | undefined;
  /** The shared and queued versions, oldest first. */
  readonly versions: readonly {
    readonly id: string;
    readonly sequence?: number | undefined;
    readonly redacted?: boolean | undefined;
  }[];
}

export interface ReplyFacts {
  readonly count: number;
  readonly lastAt: string | undefined;
  readonly stances: readonly StanceReply[];
  /** The shared versions that the replies are on. */
  readonly versions: Lifecycle['versions'];
}

interface CommonFacts {
  /** The entry among the others, as far as the reader knows them. In a checkout, that includes its files. */
  readonly lifecycle: Lifecycle;
  readonly predecessors?: readonly Lifecycle[];
  readonly flag?: Flag | undefined;
  /** Absent if it has none. */
  readonly replies?: ReplyFacts | undefined;
  readonly share?: ShareFacts | undefined;
  readonly name?: string | undefined;
  readonly held?: HeldState | undefined;
  readonly isProjectArchived?: boolean | undefined;
}

interface FileFacts extends CommonFacts {
  readonly file: FileEntry;
  /** The entry's shared versions, as readers in other projects get them. */
  readonly shared?: Lifecycle | undefined;
}

export interface VersionFacts extends CommonFacts {
  readonly version: StoredEntry;
  /** Set for a record that the reader's checkout has too. An edit there changes its text, but not its stage. */
  readonly inCheckout?: { readonly editedContent?: string } | undefined;
  readonly location?: Pick<FileEntry, 'file' | 'line'> | undefined;
}

/** Lists the versions that have a number. A withheld version that this folder never received has the number 0. */
export const listNumberedVersions = (versions: ShareFacts['versions'] = []) =>
  versions.map(({ id, sequence = 0, redacted }) => ({ id, sequence, redacted })).filter(({ sequence }) => sequence > 0);

/** Presents a file's text to `Lifecycles`, as the only version of an entry that isn't shared. */
export function toFileVersion({ id, type, content, declaredStage, date = '' }: FileEntry, origin: string): Version {
  return { origin, id, type, content, declaredStage, timestamp: date, sequence: Infinity, isInFile: true };
}

/** Returns when an entry was written. The hub's time is preferred, because a date in a file names no time zone. */
function findCreationTime({ id, date }: FileEntry, shared: Lifecycle | undefined): string | undefined {
  const newest = shared?.versions.at(-1);
  if (newest?.received_at !== undefined) return getCreationTime({ ...newest, received_at: newest.received_at });

  const hasTime = date !== undefined && date.length > 'YYYY-MM-DD'.length;
  const timeMs = date === undefined ? getIdTime(id) : getEntryTime({ id, date: hasTime ? date : `${date}-235959` });
  return timeMs === undefined ? undefined : new Date(timeMs).toISOString();
}

/** Whether a shared entry has replaced the one in a file, which it can do without changing that one's text. */
function isReplacedOnHub({ shared, share }: FileFacts): boolean {
  const { successor, draft, proposed } = shared?.fields ?? {};
  const hasDraft = draft !== undefined || proposed !== undefined;
  return share?.state === 'shared' && successor !== undefined && !hasDraft;
}

function gatherStageFacts(facts: FileFacts | VersionFacts): StageFacts {
  const isUnpublished = facts.held === 'unpublished';
  if (!('file' in facts))
    return { ...facts.lifecycle.stageFacts, isHeldAfterMerge: isUnpublished && facts.inCheckout !== undefined };

  const { file } = facts;
  return {
    declaredStage: file.declaredStage,
    isClosedTask: (file.state ?? 'open') !== 'open',
    isReplaced: isReplacedOnHub(facts),
    isMissingFromMirror: file.isMissingFromMirror === true,
    isHeldAfterMerge: isUnpublished && file.isRecord === true,
  };
}

/** Describes an entry in this checkout. Its file gives the text and status, and the hub adds authors and numbers. */
function describeFile(facts: FileFacts) {
  const { file, lifecycle, shared, share } = facts;
  const { id, type, title, content, declaredStage, date, tags, section, state, line, rule, origin } = file;
  const { author, imported, edited, draft, proposed } = shared?.fields ?? {};
  const hasNewestText = share?.state === 'shared';

  const isUnsharedRecord = file.isRecord === true && (share?.versions ?? []).length === 0;
  const source: EntryView['source'] = isUnsharedRecord ? 'record' : 'local';
  const kind: EntryView['kind'] = rule === undefined ? type : 'rule';

  const numberedVersions = listNumberedVersions(share?.versions);
  const first = numberedVersions.find(({ redacted }) => redacted !== true);
  const createdAt = findCreationTime(file, shared);
  // A mirror's versions outlive it, so only the share state knows whether a merge will publish an edit.
  const mirrored = hasNewestText ? (share.isMirrored ?? shared?.fields.mirrored) : share?.isMirrored;

  const isReplacedInFile = declaredStage === 'obsolete' && lifecycle.fields.successor !== undefined;
  const sharedReplacement = isReplacedOnHub(facts) ? shared?.fields : undefined;
  const replacement = isReplacedInFile ? lifecycle.fields : sharedReplacement;

  return {
    source,
    ...(file.isRecord === true && { isRecord: true }),
    kind,
    id,
    type,
    title,
    content,
    declaredStage,
    date,
    tags,
    section,
    state,
    file: file.file,
    line,
    rule,
    origin,
    number: first?.sequence,
    first_id: first?.id,
    author,
    imported,
    ...(shared?.fields.by_agent && { by_agent: true as const }),
    edited,
    mirrored,
    record: shared?.fields.record,
    createdAt,
    news: shared?.news,
    shared_as: numberedVersions.length === 0 ? undefined : numberedVersions.map(({ sequence }) => sequence),
    // Otherwise, the file has other text than the draft, and its share state says so.
    draft: hasNewestText && draft?.branch !== undefined ? draft : undefined,
    // In a mirrored project, a file with the merged text is up to date, whatever drafts follow it.
    proposed: hasNewestText && share.isMirrored && proposed?.content !== content ? proposed : undefined,
    successor: replacement?.successor,
    ...(replacement?.isSuccessorRetired && { isSuccessorRetired: true as const }),
  };
}

/**
 * Describes a version from the hub. The newest one represents the whole entry, so it shows the text in effect. An
 * earlier one keeps its own text, and gets only the entry's author and import, and the ID of the newest.
 */
function describeReceived({ version, lifecycle, location, inCheckout }: VersionFacts) {
  const { shown, versions, news } = lifecycle;
  const { stage: _stage, ...fields } = lifecycle.fields;
  const { number = version.sequence, first_id: firstId = version.id, author, imported } = fields;
  const newestId = versions.at(-1)?.id;
  const isNewest = newestId === version.id;

  const text = isNewest ? shown : (versions.find(({ id }) => id === version.id) ?? version);
  // A mirrored entry keeps its date until a draft is merged.
  const { timestamp } = isNewest && fields.mirrored === true ? shown : version;
  const content = inCheckout?.editedContent ?? text.content;

  return {
    source: 'hub' as const,
    file: '',
    line: 0,
    ...location,
    ...toArrivedEntry(version, isNewest ? news : undefined),
    supersedes: version.supersedes,
    createdAt: getCreationTime({ timestamp, received_at: version.received_at }),
    ...(inCheckout && { isRecord: true }),
    ...findFutureSkew(version),
    ...(isNewest ? fields : { author, imported, superseded_by: newestId }),
    type: version.type,
    title: getTitle(content),
    content,
    declaredStage: getDeclaredStage(text),
    number,
    first_id: firstId,
    date: timestamp.slice(0, 'YYYY-MM-DD'.length),
    tags: [],
  };
}

/** Reads a record's label, path, authors and date. A copy, or a record that was mirrored as fields, has only a label and a path. */
export function describeRecord({ type, content }: Pick<FileEntry, 'type' | 'content'>) {
  if (type !== 'decision') return undefined;
  const record = parseRecordContent(content);
  if (record !== undefined) {
    const { label, path, authors, date } = record;
    return { label, path, authors, ...(date !== undefined && { date }) };
  }

  const source = getSourcePath(content) ?? '';
  const number = getRecordNumber(content);
  const isFile = RECORD_EXTENSION.test(source) && !source.includes('://');
  return {
    label: number && formatLabel(number),
    path: isFile ? source : undefined,
  };
}

function describeReplies(
  { count, lastAt, stances, versions }: ReplyFacts,
  { content, proposed }: Pick<FileEntry, 'content'> & LifecycleFields,
  stage: Stage,
): Pick<EntryView, 'reply_count' | 'lastReplyAt' | 'tally' | 'done_by'> {
  const tally = countVoices(stances, versions, proposed === undefined ? [content] : [content, proposed.content]);
  const finisher = stage === 'obsolete' ? undefined : findFinisher(stances, versions);
  return {
    reply_count: count,
    ...(lastAt !== undefined && { lastReplyAt: lastAt }),
    ...(tally && { tally }),
    ...(finisher !== undefined && { done_by: { user: finisher, project: versions[0].origin } }),
  };
}

const MAX_OUTCOME_LENGTH = 400;

/** A team's own section with that name isn't an outcome, unless the entry was a proposal. */
function describeOutcome(content: string, versions: readonly Version[]): Pick<EntryView, 'outcome'> | undefined {
  const outcome = versions.length > 1 ? findOutcome(content) : '';
  if (outcome === '' || listDecidingVersions(versions).length === 0) return undefined;
  return { outcome: toSingleLine(toPlainLine(outcome), MAX_OUTCOME_LENGTH) };
}

/** Derives an entry from its versions, its flag and its file, if it has one. */
export function buildEntryView(facts: VersionFacts): ReceivedView;
export function buildEntryView(facts: FileFacts): EntryView;
export function buildEntryView(facts: FileFacts | VersionFacts): EntryView {
  const { lifecycle, predecessors = [], flag, replies, share, name, isProjectArchived, held } = facts;
  const otherReplacements = toProjectReplacements(lifecycle);
  const entry = 'file' in facts ? describeFile(facts) : describeReceived(facts);
  // `ctx check` enforces a rule in the project's files, whatever has become of its source.
  const isRuleInEffect = 'file' in facts && facts.file.rule !== undefined;
  const { stage, reason } = decideStage(gatherStageFacts(facts));

  return {
    ...entry,
    stage,
    ...(held && { held }),
    ...(reason === 'merged, but held back' && { draft: undefined }),
    ...describeRecord(entry),
    ...describeStatus({ ...entry, stage }, lifecycle.replacements),
    ...(isProjectArchived === true && !isRuleInEffect && { archived: true as const }),
    name,
    flag,
    ...(replies && describeReplies(replies, entry, stage)),
    ...describeOutcome(entry.content, ('file' in facts ? facts.shared : lifecycle)?.versions ?? []),
    share_state: share?.state,
    ...(share?.privateFile !== undefined && { isPrivate: true }),
    newer_version: share?.newerVersion,
    replacements: lifecycle.replacements,
    replaced_for: otherReplacements.length === 0 ? undefined : otherReplacements,
    predecessors: predecessors.map(({ versions }) => {
      const { sequence, content } = versions.at(-1) ?? versions[0];
      const label = parseRecordContent(content)?.label;
      return { number: versions[0].sequence, sequence, ...(label && { label }) };
    }),
  };
}

/** Returns the number by which people know an entry. That of a retracted version still identifies a local entry. */
export const getEntryNumber = ({ number, sequence, superseded_by, shared_as }: EntryView): number | undefined =>
  superseded_by === undefined ? (number ?? shared_as?.at(-1)) : sequence;

/**
 * Returns what people call an entry: `ADR-41`, `shop/ADR-41`, `#12` or a record's path. Any other entry has only its
 * ID.
 * @param project the reader's project
 */
export function getShortName(entry: EntryView, project: string): string {
  const { label, origin = project, source, path, id, name = id } = entry;
  if (label !== undefined && entry.superseded_by === undefined)
    return origin === project ? label : `${origin}/${label}`;
  const number = getEntryNumber(entry);
  return formatEntryName({ number }, source === 'record' && path !== undefined ? escapeLine(path) : name);
}

/** Returns the project to show beside an entry's name. It is empty for a name such as `shop/ADR-41`, which says it. */
export const getOriginBeside = (name: string, { origin = '', label }: EntryView): string =>
  label !== undefined && name.endsWith(label) ? '' : origin;

/** Returns the sequence number of the newest shared version, which read marks and the hub's requests use. */
export const getNewestSequence = ({ sequence, shared_as }: EntryView): number | undefined =>
  sequence ?? shared_as?.at(-1);

/**
 * Returns the name of an entry's first shared version.
 * @param project the reader's project
 */
export function getFirstVersionName(entry: EntryView, project: string): Pick<StoredEntry, 'origin' | 'id'> | undefined {
  // A rule in its file has no number, and its first version has the rule's ID.
  const id = entry.first_id ?? (entry.kind === 'rule' ? entry.id : undefined);
  return id === undefined ? undefined : { origin: entry.origin ?? project, id };
}

/** Whether the user's checkout has the entry. That includes a record there that is shown as the hub's entry for it. */
export const isInCheckout = ({ source, isRecord }: Partial<EntryView>): boolean =>
  source !== 'hub' || isRecord === true;

/** Whether an agent may act on the entry after reading only its title. */
export const isReliable = (entry: EntryView): boolean =>
  getStage(entry) === 'current' && entry.archived !== true && entry.flag === undefined && !isLeftBehind(entry);
