/**
 * An entry's lifecycle stage. `core/model/lifecycle/decide-stage.ts` decides it, `lifecycle.ts` there computes the other
 * fields, and every surface shows them.
 * A version is "in effect" if readers get it as the entry's text. A draft isn't, until it is merged or accepted.
 */

import type { DeclaredStage } from '../fields/status';
import type { EntryType } from './entry-types';
import type { HeldState } from './held-files';
import { findFinishedState, getDeclaredStage } from './status';

export const STAGES = ['draft', 'proposed', 'current', 'obsolete'] as const;
export type Stage = (typeof STAGES)[number];

/** What has happened to an entry, as `core/model/lifecycle/entry-event.ts` names it. */
export type EntryEvent =
  | DraftStatus
  | 'shared'
  | 'drafted'
  | 'updated'
  | 'merged'
  | 'retired'
  | 'replaced'
  | 'restored'
  | 'reopened';
/** The changes of status that readers are told of while they are still on a branch. */
export type DraftStatus = 'proposed' | 'accepted' | 'rejected' | 'done' | 'skipped';

/** The `meta.tool` of a version that an AI agent has shared. */
export const AGENT_TOOL = 'mcp';
/** The `meta.tool` of a version that puts a draft into effect although it wasn't merged. */
export const ACCEPT_TOOL = 'ctx-accept';
/** The `meta.tool` of a version from `ctx share --merged`, which no person has looked at. */
export const JOB_TOOL = 'ctx-job';
/** The `meta.tool` of a version that a sync sends to put a merged draft into effect. */
export const MERGE_TOOL = 'ctx-merge';
/** The `meta.tool` of a version that withdraws a draft. */
export const WITHDRAW_TOOL = 'ctx-withdraw';

/** Whether a `meta.tool` is {@link MERGE_TOOL}, with or without a suffix such as `-backlog`. */
export const isMergeTool = (tool = ''): boolean => tool.startsWith(MERGE_TOOL);

export interface RelatedEntry {
  readonly project: string;
  readonly id: string;
  readonly type: EntryType;
  /** Absent if the entry isn't shared. */
  readonly number?: number | undefined;
  /** What a record's team calls it, such as `ADR-41`. */
  readonly label?: string | undefined;
  /** Untrusted text. */
  readonly title: string;
}

/** One version's text, which is untrusted. */
export interface VersionText {
  readonly title: string;
  readonly content: string;
  readonly declaredStage: DeclaredStage;
}

/** Why readers are no longer shown a draft. It still takes effect if it is merged. */
export interface DraftEnd {
  readonly expired?: true | undefined;
  readonly withdrawn?: { readonly client: string; readonly at: string } | undefined;
}

interface Draft extends DraftEnd {
  readonly client: string;
  readonly branch?: string | undefined;
  readonly url?: string | undefined;
  readonly status?: DraftStatus | undefined;
}

/** What Git shows about a draft that is unlikely to be merged. */
export type Abandonment = 'branch_gone' | 'reverted';

/** The field names are those of `--json`. */
export interface LifecycleFields {
  readonly stage?: Stage | undefined;
  /** The sequence number of the earliest known version. */
  readonly number?: number | undefined;
  /** The ID of that version. Unlike the number, it stays the same if the hub is restored. */
  readonly first_id?: string | undefined;
  /** The client that shared the first version. Absent if the reader doesn't have that version. */
  readonly author?: string | undefined;
  /** The people who wrote a record. Untrusted text. */
  readonly authors?: readonly string[] | undefined;
  readonly imported?: true | undefined;
  /** Set if the author's AI agent has added it. */
  readonly by_agent?: true | undefined;
  /** Who wrote the text in effect, unless that is the first version's text. */
  readonly edited?: { readonly client: string; readonly at: string } | undefined;
  /** Set if the newest version does nothing but put a draft into effect. */
  readonly merged?: true | undefined;
  /**
   * Set if the newest version isn't in effect yet. It has no branch if it waits only for the successor that it names.
   */
  readonly draft?: Draft | undefined;
  /** The text of that version, if the entry has an earlier text in effect. In JSON, see `toReleasedText`. */
  readonly proposed?: VersionText | undefined;
  /** For an obsolete entry, the end of its chain of successors. */
  readonly successor?: RelatedEntry | undefined;
  /** Set if that successor was itself retired, so that neither applies. It isn't in the JSON. */
  readonly isSuccessorRetired?: true | undefined;
  /** For a restored entry, the entry that had replaced it, if that is still current too. */
  readonly conflicts_with?: RelatedEntry | undefined;
  /**
   * For an ADR whose status isn't obsolete, the sentence in its text that suggests that it is, or else the warning that
   * it opens with. Untrusted text.
   */
  readonly doubt?: string | undefined;
  /** The team's word for an obsolete entry that never applied, such as `rejected`. */
  readonly rejection?: string | undefined;
  /** What the team has recorded when it accepted a proposal. One line of untrusted text. */
  readonly outcome?: string | undefined;
  /** For an open task, the user who has replied that it is done, and the project that has yet to tick it. */
  readonly done_by?: { readonly user: string; readonly project: string } | undefined;
  /** The record whose text has retired this one, if this one doesn't say so itself. */
  readonly retired_by?: RelatedEntry | undefined;
  /** Set only where an entry is read in full. */
  readonly forgotten?: Forgotten | undefined;
  /** Set if a mirror publishes the entry's project, so that only a merge changes the text in effect. */
  readonly mirrored?: true | undefined;
  /** Set if the entry's project is archived. The stage is then the last one that its team gave it. */
  readonly archived?: true | undefined;
  /** Set if a mirror couldn't publish what has become of the entry's file. */
  readonly held?: HeldState | undefined;
  /** The path of the decision record that a mirror has converted the entry from. Untrusted text. */
  readonly record?: string | undefined;
  /** Set for an entry whose drafts have all expired or been withdrawn, or a mistaken record. It is listed only on request. */
  readonly dormant?: true | undefined;
}

export type StagedEntry = Parameters<typeof getDeclaredStage>[0] &
  Pick<LifecycleFields, 'stage' | 'archived' | 'rejection'>;

/** Returns the stage of a version. An earlier version is obsolete, whatever the stage of its entry. */
export const getStage = (entry: StagedEntry): Stage =>
  (entry.superseded_by === undefined ? entry.stage : undefined) ?? getDeclaredStage(entry);

/** Whether an entry waits for a decision, on a branch or merged. A plain draft only waits for its merge. */
export const isOpenProposal = ({ stage, draft, dormant }: LifecycleFields): boolean =>
  dormant !== true && (stage === 'proposed' || (stage === 'draft' && draft?.status === 'proposed'));

type LabeledStage = Pick<StagedEntry, 'superseded_by' | 'rejection' | 'archived'>;

function nameStage(stage: Stage, entry: LabeledStage): string | undefined {
  if (entry.superseded_by !== undefined) return 'earlier version';
  if (stage !== 'current') return entry.rejection ?? stage;
  return entry.archived === true ? 'archived' : undefined;
}

const findStage = (entry: Partial<StagedEntry>): Stage =>
  entry.stage ?? getDeclaredStage({ ...entry, content: entry.content ?? '' });

/** Returns the released word for a stage, which agents and pipes get, or nothing for an entry that applies. */
export const getStageLabel = (entry: Partial<StagedEntry>): string | undefined => nameStage(findStage(entry), entry);

/** Says what someone did to an entry that is now obsolete. */
export const getEndingVerb = (type: EntryType | undefined): string => (type === 'task' ? 'closed' : 'retired');

/** What decides an entry's label. A row that already has its stage needs no text. */
export interface StateFields extends Partial<StagedEntry>, Pick<LifecycleFields, 'draft' | 'dormant'> {
  /** Anything but `undefined` means that the entry was replaced. */
  readonly successor?: unknown;
  readonly source?: string | undefined;
  /** How a task has ended, for a row that lacks its text. */
  readonly finished?: string | undefined;
}

const describeUnmerged = (status: DraftStatus): string =>
  status === 'proposed' ? status : `${status}, not merged yet`;

/** Returns the words for the status that a draft brings, such as `done, not merged yet`. */
export const getDraftStatusLabel = ({ draft }: Pick<LifecycleFields, 'draft'>): string | undefined =>
  draft?.status && describeUnmerged(draft.status);

/**
 * Returns the word that people read for an entry's state on every surface, or nothing for an entry that applies. It reads
 * no text, so that the web UI's bundle needs no status words.
 */
export function nameState(stage: Stage, entry: StateFields): string | undefined {
  const { type, successor, source, finished } = entry;
  const label = nameStage(stage, entry);
  // An ADR becomes a draft only when it is shared.
  if (label === 'draft' && source === 'record') return 'not shared';
  if (label === 'draft' && entry.dormant !== true) return getDraftStatusLabel(entry) ?? label;
  if (label !== 'obsolete') return label;
  if (type === 'task' && finished !== undefined) return finished.toLowerCase();
  return successor === undefined ? 'retired' : 'replaced';
}

/** Like {@link nameState}, but reads from the entry's text what its fields don't say. */
export function getStateLabel(entry: StateFields): string | undefined {
  const { type, content = '' } = entry;
  const finished = type === 'task' ? (entry.finished ?? findFinishedState(content)) : undefined;
  return nameState(findStage(entry), { ...entry, finished });
}

/** Whether a draft edit or retirement is waiting to be merged. */
export const hasDraftChange = ({ draft, proposed }: LifecycleFields): boolean =>
  proposed !== undefined && draft?.branch !== undefined;

/** Why a proposal may have been forgotten: its age, and how many later records of its series are accepted. */
export type Forgotten = Readonly<Record<'days' | 'later', number>>;
