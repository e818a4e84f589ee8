/**
 * The calls that the hub makes to the mirror process, and their results. That child process runs Git, and parses the
 * repositories' files (see `process/main.ts`). `MirrorCalls` lists the calls.
 *
 * A "pass" is one update of a mirror, and the "tip" is the branch's newest commit. A text is "held" (held back) if it
 * must wait for an operator. The "index" is the hub's store of the published guides.
 */

import type { ErrorCode } from '../../core/base/errors';
import type { FolderCount, OmissionCount } from '../../core/documents/guides/page-summary';
import type { EntryType, PublishedEntry } from '../../core/model/entry/entry';
import type { ImageFile, ListedImage } from '../../core/model/protocol/images';
import type { ReaderNote } from '../../core/model/protocol/mirror';
import type { Baseline, MirrorSettings } from '../data-dir/mirror-list';
import type { Chapter } from '../guides/guide-file';
import type { GuideChanges } from '../guides/guide-index';
import type { HashGroup } from '../state/erased-lines';
import type { GuideHold } from '../state/guide-holds';
import type { Hold } from '../withholding/gate';
import type { KeptLines } from '../withholding/kept-lines';
import { addReleaseAdvice } from '../withholding/release-command';
import type { PageBlobs, PageKey } from '../withholding/withheld-images';

export interface BranchTip {
  readonly branch: string;
  readonly commit: string;
  /** Set by a fetch that has brought commits which the runner hasn't published. */
  readonly hasUnpublished?: boolean;
}

export interface Remote {
  readonly url: string;
  /**
   * An organization's token, or '' for no credentials at all. Otherwise, Git uses the credentials of the hub's user.
   */
  readonly token?: string | undefined;
}

/** What a commit says about the project in one of its folders. */
export interface ProjectInfo {
  /** The IDs that the repository's clones may have registered with. The last one is the present one. */
  readonly repositories: readonly string[];
  /** The name that a fresh clone would get. */
  readonly defaultName: string;
  /** The name in `.context/project.yml`. */
  readonly recordedName: string | undefined;
  /** Whether that file describes another repository or folder, as it does in a fork or a copy of a template. */
  readonly isCopy: boolean;
  readonly defaultBranch: string | undefined;
}

export interface ProjectLog {
  /** The project's entries, as they are in `entries.jsonl`. */
  readonly lines: Uint8Array;
  /** The IDs of the versions that are retracted, redacted or hidden. */
  readonly withheldIds: readonly string[];
  /** The IDs of the hidden versions that a restore has lost. See `hub/engine/replay-hides.ts`. */
  readonly awaitedIds?: readonly string[];
  readonly erasedLines: readonly HashGroup[];
  readonly salt: string;
  /** The lines of a hidden guide hold back entries too. */
  readonly guideHolds?: readonly GuideHold[];
}

export interface FileProblem {
  /** Relative to the project. */
  readonly file: string;
  readonly message: string;
}

/** The reason for holding back text that repeats something retracted, redacted or hidden, as `--json` has it. */
const WITHHELD = 'withdrawn';

export interface HeldEntry {
  readonly id: string;
  readonly file: string;
  readonly reason: 'secret' | typeof WITHHELD;
  readonly message: string;
  /**
   * The release key, which identifies this text and the withheld versions that it is held back for. Releasing the entry
   * adds the key to the mirror's `allowed` list.
   */
  readonly key: string;
}

export interface HeldGuide extends FileProblem, Pick<HeldEntry, 'reason'> {
  /** The release keys of the reasons in `message`, separated by spaces. Missing if an operator can't release it. */
  readonly key?: string;
  /** Whether readers may know that it exists. A hidden or redacted guide is simply absent. */
  readonly isWaiting?: boolean;
}

export const toHoldReason = (hold: Hold): HeldEntry['reason'] => (hold.isOnlySecret ? 'secret' : WITHHELD);

/** Explains the hold of a guide or an image to the operator, with the command that releases it if there is one. */
export function toHeldFile(project: string, file: string, hold: Hold): HeldGuide {
  const reason = toHoldReason(hold);
  const key = hold.releaseKey;
  if (key === undefined) return { file, reason, message: hold.message };
  return { file, reason, key, message: addReleaseAdvice(hold.message, project, file, key) };
}

/** What readers are told about an image that awaits an operator. */
export const HELD_IMAGE = 'held back until an operator of the hub has checked it';

export interface ImageReport {
  /** How many files readers get, or would get with `--images`. */
  readonly count: number;
  readonly held: readonly HeldGuide[];
  /** How many entries have images that a repeated `--images` would add. */
  readonly awaitingCount?: number;
  /** The images that can't be shown. The `file` of each is the page that uses it. */
  readonly skipped: readonly FileProblem[];
}

export interface ImageRequest {
  /** What readers have, by blob. */
  readonly files: ReadonlyMap<string, ImageFile>;
  /** The images of withheld pages that have no hashes yet. */
  readonly withheld: PageBlobs;
}

export interface ImagePlan extends Pick<ImageRequest, 'withheld'> {
  /** The published pages that have images. For `record`, see `hashEntryPage`. */
  readonly pages: readonly {
    readonly key: PageKey;
    readonly record: string | undefined;
    readonly type: EntryType | undefined;
    readonly images: readonly ListedImage[];
    /** Also those that readers don't get now. */
    readonly blobs: readonly string[];
  }[];
}

export type GuideCheck = Pick<MirrorSettings, 'guideCommit' | 'pinnedPaths' | 'agreedGuides' | 'shadowedImages'>;

export interface GuideReport {
  /** How many guides readers get. For a mirror without `--guides`, how many files would be read. */
  readonly count: number;
  readonly isMoreThanReadme: boolean;
  /** This and the next two are missing if the pass couldn't choose any guides. */
  readonly folders?: readonly FolderCount[];
  readonly leftOut?: readonly OmissionCount[];
  /** How many more pages a repeated `--guides` would add. */
  readonly awaitingCount?: number;
  /** Where their links to the code host lead. */
  readonly filesUrl?: string | undefined;
  /** How many of them are new or changed. */
  readonly indexedCount: number;
  readonly held: readonly HeldGuide[];
  readonly skipped: readonly FileProblem[];
  /** Why none are published. */
  readonly errors: readonly string[];
  readonly notes: readonly string[];
  /** Only a preview counts them without `--images`. */
  readonly images?: ImageReport | undefined;
}

export interface GuideRequest {
  /** The hash of each guide in the index, by path. See `getHash` in `plan-guides.ts`. */
  readonly hashes: ReadonlyMap<string, string>;
  /** The chapters that the index has. */
  readonly chapters: readonly Chapter[];
  readonly indexFile: string;
  readonly keptLines: KeptLines | undefined;
  readonly holds: readonly GuideHold[];
  /** Why none may be published. */
  readonly refusal: string | undefined;
  /** Without this, the plan leaves images out. */
  readonly images?: ImageRequest | undefined;
}

export interface GuideUpdate extends GuideChanges {
  /** The guides that entries came from. */
  readonly sources: readonly GuideHold[];
  /** Missing if the pass couldn't read the guides. */
  readonly keptLines?: KeptLines | undefined;
  /** The held guides that readers may know of. */
  readonly waiting: readonly string[];
  /** Whether the index may not exist yet. */
  readonly isFirst: boolean;
  /** Without this, readers get no images. */
  readonly images?: ImagePlan | undefined;
}

export interface PassReport {
  /** What the tip has. */
  readonly found: Readonly<Record<'entries' | 'records' | 'rules', number>>;
  readonly recordFolders: readonly string[];
  /** The folders that may contain records, but aren't read. */
  readonly leftOut: readonly FileProblem[];
  readonly publishedIds: readonly string[];
  /** How many of them are unchanged records that readers had in the legacy layout. */
  readonly rereadCount: number;
  /** The files that wait for a reread. */
  readonly waiting: readonly string[];
  readonly baseline: Baseline;
  /** See `MirrorSettings`. */
  readonly templateLines: readonly string[];
  readonly unpublishedRecords: readonly string[];
  /** An entry has a `file` if that is still there, but the entry was never a record. */
  readonly retired: readonly { readonly id: string; readonly title: string; readonly file?: string }[];
  /** The entries that become drafts, because they were shared but never pushed. */
  readonly drafted?: readonly { readonly id: string; readonly title: string }[];
  readonly held: readonly HeldEntry[];
  readonly readerNotes: readonly ReaderNote[];
  /** Why readers may get something other than the tip. */
  readonly problems: readonly FileProblem[];
  /** Files that aren't records, and guesses that a conversion had to make. */
  readonly notes: readonly FileProblem[];
  readonly guides?: GuideReport;
  /** Missing if the pass couldn't check `excludeGuides`. */
  readonly guideCheck?: GuideCheck | undefined;
}

export interface PassPlan extends PassReport {
  readonly guideUpdate?: GuideUpdate;
  /** The published records that have become private, and must be hidden. */
  readonly privateIds: readonly string[];
  readonly versions: readonly PublishedEntry[];
}

interface InClone {
  /** The folder of the private clone. */
  readonly clone: string;
}

export interface PlanRequest extends InClone {
  readonly settings: MirrorSettings;
  readonly log: ProjectLog;
  /** The release keys of the held-back texts that an operator has released. */
  readonly allowed: readonly string[];
  /** The last commit that any mirror of the project has published in full. */
  readonly lastCommit?: string | undefined;
  /** Without this, the plan leaves guides out. */
  readonly guides?: GuideRequest | undefined;
  readonly reread?: boolean | undefined;
  /** Whether the project's mirror may have had `--records`, which only the node that ran it knows. */
  readonly mayLackRecords?: boolean | undefined;
}

/** Whether a commit has anything to publish. */
export interface Survey {
  readonly isProject: boolean;
  /** Whether it has more guides than a README, if it has nothing else. */
  readonly hasGuides?: boolean;
  /** Why an operator may still want to mirror it. */
  readonly hint?: string | undefined;
  /** The blobs that decide it. If there are any, the survey must be repeated with them. */
  readonly missingBlobs?: readonly string[];
}

interface MirrorCalls {
  /** Asks the server for a branch's commit. Without a branch, asks for the default one. */
  readonly check: (request: InClone & Remote & { branch: string | undefined }) => Promise<BranchTip>;
  /** Makes the branch's tip the clone's `HEAD`. It may be newer than `commit`, unless `isExact` is set. */
  readonly fetch: (request: InClone & Remote & BranchTip & { isExact?: boolean }) => Promise<BranchTip>;
  /** Makes a new clone of the tip's list of files, without their content or history. With `blobs`, adds those to it. */
  readonly peek: (request: InClone & Remote & { branch: string; blobs?: readonly string[] }) => Promise<void>;
  /** Deletes what a forced push has left behind in the clone. */
  readonly prune: (request: InClone) => Promise<void>;
  /** Reads an image. Starting Git would block the hub's own thread. */
  readonly blob: (request: InClone & { blob: string }) => Promise<Buffer | undefined>;
  readonly survey: (request: InClone & { hasBlobs: boolean }) => Promise<Survey>;
  readonly inspect: (request: InClone & Pick<MirrorSettings, 'url' | 'folder'>) => Promise<ProjectInfo>;
  readonly plan: (request: PlanRequest) => Promise<PassPlan>;
}

export type CallName = keyof MirrorCalls;
export type CallRequest<Name extends CallName> = Parameters<MirrorCalls[Name]>[0];
export type CallResult<Name extends CallName> = Awaited<ReturnType<MirrorCalls[Name]>>;
export type Call = { [Name in CallName]: { readonly name: Name; readonly request: CallRequest<Name> } }[CallName];

export interface CallFailure {
  readonly code: ErrorCode;
  readonly problem: string;
  readonly advice?: string | undefined;
}

export type CallOutcome = { readonly result: unknown } | { readonly failure: CallFailure };

/** A message without a call cancels the call with that ID, which still responds. */
export interface HubMessage {
  readonly callId: number;
  readonly call?: Call;
}

export type ProcessMessage =
  | (CallOutcome & { readonly callId: number })
  /** The sessions of Git that are running, which the hub must stop if the process is killed. */
  | { readonly gitPids: readonly number[] };
