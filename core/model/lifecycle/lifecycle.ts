/**
 * Gives each entry its successor, number and author, and the facts for `decideStage`, from its versions and from the
 * entries that replace it. The CLI, the editor, agents and the web UI all show this result. Start reading at
 * `Lifecycles.describe`.
 *
 * Terms:
 * - A version is "final" if it isn't a draft, which is a version shared from an unmerged branch.
 * - A retirement is "premature" if it names a successor that is still a draft or a proposal.
 * - The version "in effect" is the last final one that isn't a premature retirement.
 * - A "claim" is an entry's statement, in its `Replaces` field, that it replaces another entry. The entry that makes it
 *   is the "claimant".
 * - A "step" leads from an entry to its successor. It comes from a claim, or from the entry's own "Superseded by"
 *   status.
 *
 * Invariants of this folder:
 * - The result depends only on the versions that the reader may see. Entries get the same result in whichever
 *   order they are asked about. Otherwise, a list and a search could disagree.
 * - A draft never changes what readers get as current, except for a mirror's demotion (`demotion.ts`). A retirement
 *   waits until its successor is neither a draft nor a proposal.
 * - A chain of replacements has one end, even if it is a cycle. If B replaces A, and later A replaces B, the latest
 *   step decides, and A "wins" the cycle. If A is only made current again, both are current, and A reports a conflict
 *   with B.
 * - Another project's replacement applies only in that project.
 */

import { type EntryMeta, type EntryType, getTitle, type StoredEntry } from '../entry/entry';
import type { ProjectReplacement } from '../entry/entry-warnings';
import { findBranchUrl } from '../entry/file-via';
import { parseMirrorMeta, isReread } from '../entry/mirror-meta';
import type { News } from '../entry/read-mark';
import { findMirroredRecord } from '../entry/record-source';
import {
  ACCEPT_TOOL,
  AGENT_TOOL,
  type DraftEnd,
  type LifecycleFields,
  type RelatedEntry,
  type Stage,
} from '../entry/stage';
import { getDeclaredStage } from '../entry/status';
import { REPLACES_MARKER } from '../fields/markers';
import { parseRecordContent } from '../fields/record-content';
import type { DeclaredStage } from '../fields/status';
import { decideStage, type StageFacts } from './decide-stage';
import { dropDemoted, isDemotion } from './demotion';
import { endsDraft, findDraftEnds, isWithdrawal } from './draft-ends';
import { findDraftStatus, findEvent } from './entry-event';
import { isImported } from './imports';
import { findNews } from './news';
import { findReplacedReferences, findSuccessorReference } from './references';
import { isRemoval, wasNeverRecord } from './verdicts';

export interface Version {
  readonly origin: string;
  readonly id: string;
  readonly type: EntryType;
  readonly content: string;
  /** `Infinity` for an entry that isn't shared. */
  readonly sequence: number;
  readonly timestamp: string;
  readonly client?: string | undefined;
  readonly received_at?: string | undefined;
  readonly supersedes?: string | undefined;
  readonly first?: StoredEntry['first'];
  readonly meta?: EntryMeta | undefined;
  /** The stage that the text's status declares, if the cache has it already. */
  readonly declaredStage?: DeclaredStage | undefined;
  /** Set for the text in the reader's own checkout, whose status applies whatever other entries say. */
  readonly isInFile?: boolean | undefined;
}

/** The versions of one entry that the reader may see, oldest first. */
export type Versions = readonly [Version, ...Version[]];
export type VersionName = Pick<Version, 'origin' | 'id'>;

export interface VersionSource {
  /** Finds an entry by the ID of any version. It must return the same array for all of them. */
  readonly findVersions: (name: VersionName) => Versions | undefined;
  /** Lists the entries in which any version has a `Replaces` field that names one of these versions. */
  readonly listClaimants: (versions: Versions) => readonly Versions[];
  /** Whether a mirror has published any of a project's entries. */
  readonly isMirrored?: (origin: string) => boolean;
}

/** An entry that has taken the place of another. */
export interface Replacement extends RelatedEntry {
  /** `YYYY-MM-DD` */
  readonly date: string;
}

export interface Lifecycle {
  readonly fields: LifecycleFields & { readonly stage: Stage };
  /** What the stage in `fields` was decided from. A reader who has the entry's file knows more. */
  readonly stageFacts: StageFacts;
  /** The version whose text readers get: the one in effect, or the newest if the entry has only drafts. */
  readonly shown: Version;
  readonly versions: Versions;
  /** The entries of any project whose `Replaces` field names this one, and is in effect. */
  readonly replacements: readonly Replacement[];
  readonly news: News | undefined;
}

/** A step from an entry to its successor. */
interface Step {
  readonly target: Versions;
  /** The sequence number at which the step took effect. */
  readonly since: number;
}

/** Where following an entry's successors leads. */
interface Succession {
  /** The last successor, or the entry itself. */
  readonly end: Versions;
  /** Whether the entry is the end of a cycle of successors. It is then in effect, even if it says that it was replaced. */
  readonly hasWonCycle: boolean;
}

export const isDraft = ({ meta }: Pick<Version, 'meta'>): boolean => meta?.draft !== undefined;
const getNewest = (versions: Versions): Version => versions.at(-1) ?? versions[0];
const hasStage = (stage: DeclaredStage) => (version: Version) => getDeclaredStage(version) === stage;
const isAccepted = hasStage('current');
const isProposed = hasStage('proposed');
const isRetired = hasStage('obsolete');
/** Whether a version retires its entry without a reference to follow. Its status may name a successor in words. */
const isRetiredWithoutReference = (version: Version | undefined): boolean =>
  version !== undefined && isRetired(version) && findSuccessorReference(version.content) === undefined;
const listFinal = (versions: Versions): Version[] => dropDemoted(versions).filter((version) => !isDraft(version));

/** Whether an entry is or was more than a draft or a proposal. One that was turned down never was. */
function wasEverInEffect(versions: Versions): boolean {
  const finalVersions = listFinal(versions);
  const last = finalVersions.at(-1);
  if (last === undefined || isProposed(last)) return false;
  if (finalVersions.some(isAccepted)) return true;

  // It may have been obsolete already when it was imported, or replaced on the branch that it came from.
  const lastActive = versions.slice(0, versions.indexOf(last)).findLast((version) => !isRetired(version));
  return lastActive === undefined || (isAccepted(lastActive) && findSuccessorReference(last.content) !== undefined);
}

/** Returns the sequence number at which the latest unbroken run of matching versions began. */
function findRunStart(versions: readonly Version[], isMatch: (version: Version) => boolean): number {
  return versions[versions.findLastIndex((version) => !isMatch(version)) + 1]?.sequence ?? 0;
}

/** Returns the sequence number of the version that last made an obsolete entry current again, or 0. */
function findLastRestore(versions: Versions): number {
  const finalVersions = listFinal(versions);
  const restoring = finalVersions.findLast((version, index) => {
    const previous = finalVersions[index - 1];
    return previous !== undefined && isAccepted(version) && isRetired(previous);
  });
  return restoring?.sequence ?? 0;
}

/** Whether a version says what a draft says. Git gives a record its date and authors only once it is committed. */
function hasDraftText(version: Version, draft: Version): boolean {
  if (version.content === draft.content) return true;

  const document = isDraft(draft) ? parseRecordContent(draft.content)?.document : undefined;
  return (
    document !== undefined &&
    document === parseRecordContent(version.content)?.document &&
    getTitle(version.content) === getTitle(draft.content) &&
    getDeclaredStage(version) === getDeclaredStage(draft) &&
    isRemoval(version.content) === isRemoval(draft.content)
  );
}

/** Finds the version that introduced a version's text. Merging, repeating or rereading it doesn't make anyone its editor. */
export function findIntroducingVersion(versions: readonly Version[], version: Version): Version {
  let introducing = version;
  for (let index = versions.indexOf(version) - 1; index >= 0; index--) {
    const earlier = versions[index] ?? version;
    const hasSameText = isReread(introducing) ? !isDraft(earlier) : hasDraftText(introducing, earlier);
    if (hasSameText) introducing = earlier;
    else if (!isDraft(earlier)) break;
  }
  return introducing;
}

function toNumber([oldest]: Versions): number | undefined {
  const { sequence } = oldest.first ?? oldest;
  return Number.isFinite(sequence) ? sequence : undefined;
}

function describeAuthorship(versions: Versions, shown: Version): LifecycleFields {
  // After a restore, an edit may have been resent before the first version.
  const first = versions.find(({ supersedes }) => supersedes === undefined) ?? versions[0];
  const writtenVersions = first === versions[0] ? versions : [first, ...versions.filter((other) => other !== first)];
  const newest = getNewest(versions);
  const introducing = findIntroducingVersion(writtenVersions, shown);
  const { client, received_at: at } = introducing;
  const hasFirstVersion = first.supersedes === undefined;
  const isEdit = introducing !== first || !hasFirstVersion;
  const number = toNumber(versions);
  const author = hasFirstVersion ? first.client : first.first?.client;

  return {
    ...(number !== undefined && { number, first_id: (versions[0].first && versions[0].supersedes) ?? versions[0].id }),
    ...(author !== undefined && { author }),
    ...(author !== undefined && isImported(first) && { imported: true }),
    ...(hasFirstVersion && first.meta?.tool === AGENT_TOOL && { by_agent: true }),
    ...(isEdit && client !== undefined && at !== undefined && { edited: { client, at } }),
    ...(isMerge(versions, newest) && newest.meta?.tool !== ACCEPT_TOOL && { merged: true }),
  };
}

/** Whether a version is the first final one with the text of a draft. */
export function isMerge(versions: readonly Version[], version: Version): boolean {
  const introducing = findIntroducingVersion(versions, version);
  if (!isDraft(introducing)) return false;
  const laterVersions = versions.slice(versions.indexOf(introducing));
  return laterVersions.find((later) => !isDraft(later)) === version;
}

/** A merge is the work of the draft's author, whether a mirror, a CI job or a teammate's clone has reported it. */
function findResponsibleClient(versions: readonly Version[], { id }: VersionName): string | undefined {
  const version = versions.findLast((candidate) => candidate.id === id);
  if (version === undefined) return undefined;
  const isMerged = isMerge(versions, version) && version.meta?.tool !== ACCEPT_TOOL;
  return (isMerged ? findIntroducingVersion(versions, version) : version).client;
}

/** Lists the drafts that may still be merged. Merging one leaves the drafts that were written after it open. */
export function listOpenDrafts([first, ...later]: Versions): readonly Version[] {
  const versions: Versions = [first, ...later.filter((version) => !endsDraft(version))];
  const last = listFinal(versions).at(-1);
  if (last === undefined) return isRemoval(getNewest(versions).content) ? [] : dropDemoted(versions);

  const index = versions.indexOf(last);
  const start = isMerge(versions, last) ? versions.indexOf(findIntroducingVersion(versions, last)) : index;
  const overtaken = versions.slice(start, index).filter((draft) => !hasDraftText(last, draft));
  const drafts = [...overtaken, ...versions.slice(index + 1)];
  if (parseMirrorMeta(last) === undefined) return drafts;

  // In a mirrored project, going back to the text in effect is a draft too. It ends its author's earlier drafts.
  const undoingDrafts = drafts.filter((draft) => hasDraftText(last, draft));
  const undoneAt = new Map(undoingDrafts.map(({ client, sequence }) => [client, sequence]));
  return drafts.filter(({ client, sequence }) => sequence > (undoneAt.get(client) ?? 0));
}

/**
 * Describes the newest version, if it isn't in effect yet.
 * @param isMoot whether a retirement would change nothing, so that it isn't announced as a draft
 */
function describePending(
  versions: Versions,
  live: Version,
  shown: Version,
  isMoot: boolean,
  end: DraftEnd | undefined,
): LifecycleFields {
  const newest = creditAuthor(versions, live);
  const { client = '', content, meta } = newest;
  const status = isDraft(live) ? findDraftStatus(versions, live) : undefined;
  const place = meta?.draft !== undefined && { branch: meta.draft, url: findBranchUrl(meta) };
  const draft = { client, ...place, ...(status && { status }), ...end };
  if (newest.sequence === shown.sequence && newest.id === shown.id) return isDraft(newest) ? { draft } : {};
  if (hasDraftText(shown, newest)) return {};

  const proposed = { title: getTitle(content), content, declaredStage: getDeclaredStage(newest) };
  return isMoot && isRetired(newest) ? { proposed } : { draft, proposed };
}

/** Finds the newest version that hasn't expired and wasn't withdrawn, or else the newest that has a text of its own. */
function findNewestLive(versions: Versions, draftEnds: ReadonlyMap<Version, DraftEnd>): Version {
  return (
    dropDemoted(versions).findLast((version) => !draftEnds.has(version)) ??
    versions.findLast((version) => !isWithdrawal(version)) ??
    versions[0]
  );
}

/** A demotion only repeats a user's text, so it is shown as that user's draft. */
const creditAuthor = (versions: Versions, version: Version): Version =>
  isDemotion(version) ? { ...version, client: findIntroducingVersion(versions, version).client } : version;

const isSameProject = (a: Versions, b: Versions): boolean => a[0].origin === b[0].origin;

function memoize<T>(compute: (versions: Versions) => T): (versions: Versions) => T {
  const results = new Map<Versions, T>();
  return (versions) => {
    if (!results.has(versions)) results.set(versions, compute(versions));
    return results.get(versions) as T;
  };
}

/** Use one instance per query. It asks its source only about entries that are related to those it describes. */
export class Lifecycles {
  /** The end of each entry's chain of successors. */
  private readonly ends = new Map<Versions, Versions>();

  /** @param nowMs without it, no draft is too old to show */
  constructor(
    private readonly source: VersionSource,
    private readonly nowMs = 0,
  ) {}

  find(name: VersionName): Lifecycle | undefined {
    const versions = this.source.findVersions(name);
    return versions && this.describe(versions);
  }

  readonly describe = memoize((versions): Lifecycle => {
    const succession = this.findSuccession(versions);
    const { hasWonCycle } = succession;
    const draftEnds = findDraftEnds(versions, this.nowMs);
    const newest = findNewestLive(versions, draftEnds);
    const lastAccepted = hasWonCycle ? listFinal(versions).findLast(isAccepted) : undefined;
    const shown = lastAccepted ?? this.findVersionInEffect(versions) ?? newest;
    const stageFacts = this.findStageFacts(versions, shown, succession);
    const { stage } = decideStage(stageFacts);
    const isDormant = draftEnds.has(shown);

    // There is nothing to announce about a retirement if the entry is obsolete anyway, or its successor was withdrawn.
    const successor = this.findNamedSuccessor(newest);
    const isAbandoned = successor !== undefined && isRetired(getNewest(successor)) && !wasEverInEffect(successor);
    const pending = describePending(
      versions,
      newest,
      shown,
      stage === 'obsolete' || isAbandoned,
      draftEnds.get(newest),
    );
    // The winner of a cycle shows an earlier text. Its newest version is a draft only if it came from a branch.
    const omitsDraft = hasWonCycle && pending.draft?.branch === undefined;

    const fields = {
      ...describeAuthorship(versions, shown),
      ...this.describeMirroring(shown),
      ...(isDormant && { dormant: true as const }),
      ...(omitsDraft ? { proposed: pending.proposed } : pending),
      ...this.describeRelatives(versions, stage, succession),
      stage,
    };
    const replacements = hasWonCycle ? [] : this.listReplacements(versions);

    // A draft replacement is one piece of news, although it also changes the entry that it replaces.
    const comesWithSuccessor = successor !== undefined && this.namesAsReplaced(getNewest(successor), versions);
    const isPending = pending.draft !== undefined && pending.proposed !== undefined && !comesWithSuccessor;
    const claim = stage === 'obsolete' ? this.findClaim(versions) : undefined;
    const findSharer = (version: VersionName): string | undefined =>
      findResponsibleClient((version === claim ? this.source.findVersions(claim) : versions) ?? [], version);
    const newsFacts = {
      versions,
      shown,
      pending: isPending ? newest : undefined,
      claim,
      findSharer,
      findEvent: (version: Version) => findEvent(versions, version, findIntroducingVersion(versions, version)),
    };
    return { fields, stageFacts, shown, versions, replacements, news: isDormant ? undefined : findNews(newsFacts) };
  });

  /** Lists the entries that an entry has replaced, and that haven't been restored since. */
  listPredecessors({ shown, versions }: Lifecycle): readonly Lifecycle[] {
    if (!shown.content.includes(REPLACES_MARKER)) return [];
    const { project, id } = this.toRelated(versions);
    const named = findReplacedReferences(shown.content).map(({ origin = project, id: replacedId }) =>
      this.find({ origin, id: replacedId }),
    );
    const isReplacedByThis = (other: Lifecycle): boolean =>
      other.replacements.some((by) => by.id === id && by.project === project);
    return [...new Set(named)].filter((other) => other !== undefined).filter(isReplacedByThis);
  }

  toRelated(versions: Versions): RelatedEntry {
    const { origin: project, id, type } = getNewest(versions);
    const { content } = this.findVersionInEffect(versions) ?? getNewest(versions);
    const label = parseRecordContent(content)?.label;
    return { project, id, type, number: toNumber(versions), title: getTitle(content), ...(label && { label }) };
  }

  private findSuccession(versions: Versions): Succession {
    const inEffect = this.findVersionInEffect(versions);
    const end = this.findEnd(versions);
    const isCycleEnd = end === versions && this.findStep(versions) !== undefined;
    // Winning a cycle undoes a "Superseded by" status, but not a plain "Retired".
    return { end, hasWonCycle: isCycleEnd && !isRetiredWithoutReference(inEffect) };
  }

  /** Names a replaced entry's successor, or the entry with which a restored one conflicts. */
  private describeRelatives(versions: Versions, stage: Stage, { end }: Succession): LifecycleFields {
    if (stage === 'obsolete' && end !== versions) {
      const isSuccessorRetired = isRetiredWithoutReference(this.findVersionInEffect(end));
      return { successor: this.toRelated(end), ...(isSuccessorRetired && { isSuccessorRetired }) };
    }
    const conflicting = stage === 'current' ? this.findConflictingEntry(versions) : undefined;
    return conflicting === undefined ? {} : { conflicts_with: this.toRelated(conflicting) };
  }

  private listReplacements(versions: Versions): Replacement[] {
    // A replacement that has since been retired in favor of this entry has no effect.
    const steps = this.listReplacingSteps(versions).filter(({ target }) => this.findEnd(target) !== versions);
    return steps.map(({ target }) => {
      const { timestamp } = this.findVersionInEffect(target) ?? target[0];
      return { ...this.toRelated(target), date: timestamp.slice(0, 'YYYY-MM-DD'.length) };
    });
  }

  private describeMirroring(shown: Version): LifecycleFields {
    const isMirrored = isDraft(shown)
      ? this.source.isMirrored?.(shown.origin) === true
      : parseMirrorMeta(shown) !== undefined;
    if (!isMirrored) return {};
    const record = findMirroredRecord(shown);
    return {
      mirrored: true,
      ...(record !== undefined && { record }),
      ...(wasNeverRecord(shown.content) && { dormant: true }),
    };
  }

  private findStageFacts(versions: Versions, shown: Version, { end, hasWonCycle }: Succession): StageFacts {
    const declaredStage = getDeclaredStage(shown);
    if (shown.isInFile === true) return { declaredStage };
    return {
      declaredStage,
      isReplaced: end !== versions,
      awaitsSuccessor: this.isPremature(shown),
      hasWonCycle,
      isOnlyOnBranch: listFinal(versions).length === 0,
    };
  }

  private findNamedSuccessor(version: Version): Versions | undefined {
    const reference = isRetired(version) ? findSuccessorReference(version.content) : undefined;
    return reference && this.source.findVersions({ origin: reference.origin ?? version.origin, id: reference.id });
  }

  /** Whether a version retires its entry in favor of a draft or proposal, which the log may have. */
  isPremature(version: Version): boolean {
    const successor = version.isInFile === true ? undefined : this.findNamedSuccessor(version);
    // A mirror's retirement is merged, so it applies whether or not a user has shared a draft of the successor.
    if (successor === undefined || (parseMirrorMeta(version) !== undefined && successor.every(isDraft))) return false;
    return !wasEverInEffect(successor);
  }

  /** Finds the version that is in effect. Returns undefined if the entry has only drafts. */
  private readonly findVersionInEffect = memoize((versions): Version | undefined => {
    const finalVersions = listFinal(versions);
    return finalVersions.findLast((version) => !this.isPremature(version)) ?? finalVersions.at(-1);
  });

  private namesAsReplaced({ origin: project, content }: Version, replaced: Versions): boolean {
    return findReplacedReferences(content).some(
      ({ origin = project, id }) => this.source.findVersions({ origin, id }) === replaced,
    );
  }

  /** Lists the claims on an entry. A claimant must have been in effect, and its text in effect must make the claim. */
  private readonly listClaims = memoize((versions): readonly Step[] => {
    const claims: Step[] = [];
    for (const target of this.source.listClaimants(versions)) {
      const inEffect = this.findVersionInEffect(target);
      if (target === versions || inEffect === undefined || !wasEverInEffect(target)) continue;
      if (!this.namesAsReplaced(inEffect, versions)) continue;

      const isClaim = (version: Version): boolean => !isProposed(version) && this.namesAsReplaced(version, versions);
      const finalVersions = listFinal(target).filter(({ sequence }) => sequence <= inEffect.sequence);
      claims.push({ target, since: Math.max(findRunStart(finalVersions, isClaim), findLastRestore(target)) });
    }
    return claims;
  });

  private isRetiredAndUnreplaced(versions: Versions): boolean {
    if (!isRetiredWithoutReference(this.findVersionInEffect(versions))) return false;
    return !this.listClaims(versions).some(({ target }) => isSameProject(target, versions));
  }

  /** Lists the claims that are in effect. Restoring an entry ends the earlier ones from its own project. */
  private readonly listReplacingSteps = memoize((versions): readonly Step[] =>
    this.listClaims(versions).filter(
      ({ target, since }) =>
        !this.isRetiredAndUnreplaced(target) && (!isSameProject(target, versions) || since > findLastRestore(versions)),
    ),
  );

  /** Finds an entry's direct successor. If several entries have taken its place, the latest is the successor. */
  private readonly findStep = memoize((versions): Step | undefined => {
    const inEffect = this.findVersionInEffect(versions);
    if (inEffect?.isInFile === true && !isRetired(inEffect)) return undefined;

    // Another project's replacement applies only there.
    const steps = this.listReplacingSteps(versions).filter(({ target }) => isSameProject(target, versions));
    const target = inEffect && !this.isPremature(inEffect) ? this.findNamedSuccessor(inEffect) : undefined;
    if (inEffect !== undefined && target !== undefined && target !== versions) {
      const finalVersions = listFinal(versions).filter(({ sequence }) => sequence <= inEffect.sequence);
      const since = findRunStart(finalVersions, (version) => this.findNamedSuccessor(version) === target);
      steps.push({ target, since });
    }

    let latest: Step | undefined;
    for (const step of steps) {
      if (latest === undefined || step.since >= latest.since) latest = step;
    }
    return latest;
  });

  /** Finds the version with which an entry's direct successor began to say that it replaces the entry. */
  private findClaim(versions: Versions): Version | undefined {
    const successor = this.findStep(versions)?.target;
    const step = this.listReplacingSteps(versions).find(({ target }) => target === successor);
    return step?.target.find(({ sequence }) => sequence === step.since);
  }

  /** Follows the successors. In a cycle, the entry that the latest step leads to is the end. */
  private findEnd(start: Versions): Versions {
    const path = new Set<Versions>();
    let current = start;
    let end = this.ends.get(start);
    while (end === undefined) {
      if (path.has(current)) {
        const members = [...path];
        end = this.findCycleEnd(members.slice(members.indexOf(current)));
        break;
      }
      path.add(current);

      const next = this.findStep(current)?.target;
      end = next === undefined ? current : this.ends.get(next);
      current = next ?? current;
    }

    for (const member of path) this.ends.set(member, end);
    return end;
  }

  private findCycleEnd(cycle: readonly Versions[]): Versions {
    const steps = cycle.map((member) => this.findStep(member)).filter((step) => step !== undefined);
    return steps.reduce((a, b) => (this.isLaterStep(a, b) ? a : b)).target;
  }

  /**
   * Whether one step of a cycle took effect after another. Both can come from one version, which replaces an entry and
   * also says that it was superseded. Its status then decides, so that the result doesn't depend on which entry is
   * described first. Unshared entries have no order in the log, so the later date decides, and then the ID.
   */
  private isLaterStep(step: Step, other: Step): boolean {
    if (step.since !== other.since) return step.since > other.since;
    if (!Number.isFinite(step.since)) {
      const target = getNewest(step.target);
      const otherTarget = getNewest(other.target);
      if (target.timestamp === otherTarget.timestamp) return target.id > otherTarget.id;
      return target.timestamp > otherTarget.timestamp;
    }
    return other.target.some(({ sequence }) => sequence === other.since);
  }

  /**
   * Finds the entry that a restored one conflicts with. If B replaced A, and A was then made current again, that is B,
   * or whichever current entry has since replaced B.
   */
  private findConflictingEntry(versions: Versions): Versions | undefined {
    if (findLastRestore(versions) === 0) return undefined;
    return this.listClaims(versions)
      .filter(({ target }) => isSameProject(target, versions))
      .map(({ target }) => this.findEnd(target))
      .find((end) => end !== versions && isAccepted(this.findVersionInEffect(end) ?? end[0]));
  }
}

const NO_OTHER_ENTRIES: VersionSource = { findVersions: () => undefined, listClaimants: () => [] };

/** Describes an entry as far as one version tells, if the reader has no others. */
export const describeVersion = (version: Version): Lifecycle => new Lifecycles(NO_OTHER_ENTRIES).describe([version]);

/**
 * Keeps the replacements that come from other projects. A fork repeats its original's entries, so each is kept only
 * once.
 */
export function toProjectReplacements({ replacements, shown }: Lifecycle): readonly ProjectReplacement[] {
  const isFirstCopy = (replacement: Replacement): boolean =>
    replacements.find(({ id, title }) => id === replacement.id && title === replacement.title) === replacement;
  return replacements
    .filter((replacement) => replacement.project !== shown.origin && isFirstCopy(replacement))
    .map(({ project, date, id, type, title }) => ({ project, date, id, type, title }));
}
