/**
 * The two sides that a pass (one update of a mirror) compares. `read-clone.ts` builds both, and `planPass` compares
 * them.
 *
 * - A `TipItem` is an entry, a record (an ADR), a rule or an adoption report at the "tip", the branch's newest commit.
 * - A `Chain` is all versions of one of those in the hub's log. A version is "final" if it isn't a draft, and
 *   "withheld" if it was retracted, redacted or hidden.
 */

import { HubError } from '../../../core/base/errors';
import type { RecordName } from '../../../core/documents/records/identity';
import type { DecisionRecord, RecordLocation } from '../../../core/documents/records/record';
import { getAdoptionKey } from '../../../core/model/entry/adoption-id';
import type { EntryType, StoredEntry } from '../../../core/model/entry/entry';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { groupRuleVersions } from '../../../core/model/entry/rule-id';
import { buildVersionChains } from '../../../core/model/entry/version-chains';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { isRemoval } from '../../../core/model/lifecycle/verdicts';
import { isReviewedVersion } from '../../../core/rules/following/hub-rules';
import { MAX_ITEMS } from '../limits';

export type ItemKind = 'entry' | 'record' | 'rule' | 'adoption';

export interface TipItem {
  readonly kind: ItemKind;
  /** The ID of any of its versions, or the ID that its first one gets. For an adoption report, its key. */
  readonly id: string;
  readonly type: EntryType;
  readonly content: string;
  readonly file: string;
  readonly date?: string | undefined;
  /**
   * The ID that follows from its present path or heading. After a rename, `id` is still the one that the hub knows.
   * Always set for a record, and for an entry only if it differs from `id`.
   */
  readonly presentId?: string | undefined;
  /** The IDs that it had before the renames in Git's history, newest first. */
  readonly formerIds?: readonly string[] | undefined;
  /** See `findLinkFolder`. */
  readonly linkFolder?: string | undefined;
  /** An imported guideline stays in its project, unless a user has shared it. */
  readonly isGuideline?: boolean | undefined;
  /** See `private-pages.ts`. */
  readonly isPrivate?: boolean;
  readonly record?: DecisionRecord & RecordName;
  /** Its contents as a hub may have stored them, if those differ. See `DecisionRecord.formerReadings` and `TextForms`. */
  readonly formerContents?: readonly string[];
  /** Set if only the upgrade has changed it. It then waits until an operator asks for a reread. See `Upgrade`. */
  readonly waits?: boolean;
  /** Set if readers have the same record already, in an earlier layout. */
  readonly isReread?: boolean;
  /**
   * Set for an old record that an earlier pass missed. Readers don't see it as news.
   */
  readonly isOverdue?: boolean;
  /** The IDs of the withheld versions that may have been parts of its file. */
  readonly withheldParts?: readonly string[];
  /** Set if it was a chapter of an unpublished record that is now deleted. See `deleted-records.ts`. */
  readonly isFormerChapter?: boolean;
}

export const isPrivateItem = ({ isPrivate, record }: TipItem): boolean => (isPrivate ?? record?.isPrivate) === true;

/** Turns a record's location into a string that can be looked up in a `Map`. */
export const formatLocation = ({ path, key }: RecordLocation): string => `${path}\n${key}`;

export interface LoggedVersion extends StoredEntry {
  /** Whether it is retracted, redacted or hidden. Its content must then not be used. */
  readonly isWithheld: boolean;
  /** The text of a version that is hidden, and not erased. It must never be published. */
  readonly hiddenContent?: string | undefined;
}

/** The versions of one entry, rule or adoption report. */
export interface Chain {
  readonly kind: Exclude<ItemKind, 'record'>;
  /** The ID of the first version, or the key of an adoption report. */
  readonly id: string;
  /** Oldest first. */
  readonly versions: readonly LoggedVersion[];
  /** The last version that isn't a draft. It may be withheld. */
  readonly lastFinal: LoggedVersion | undefined;
  /** The version that readers see: the last one that is neither a draft nor withheld. */
  readonly shown: LoggedVersion | undefined;
}

/**
 * Returns the source file of a "legacy entry": a record that the hub has as fields, not as a whole document.
 * @returns undefined for any other entry, and for one that was retired because its file was deleted
 */
export function findLegacyPath({ shown }: Chain): string | undefined {
  if (shown === undefined) return undefined;
  if (parseRecordContent(shown.content) !== undefined || isRemoval(shown.content)) return undefined;
  return findRecordPath(shown);
}

function toChain(kind: Chain['kind'], id: string, versions: readonly LoggedVersion[]): Chain {
  // An adoption report has no `meta.draft`, so it is final only if it came from the repository.
  const finalVersions = versions.filter((version) =>
    kind === 'adoption' ? isReviewedVersion(version) : version.meta?.draft === undefined,
  );
  const shown = finalVersions.findLast(({ isWithheld }) => !isWithheld);
  return { kind, id, versions, lastFinal: finalVersions.at(-1), shown };
}

/** Groups a project's versions into chains, and finds a chain by the ID of any of its versions. */
export class ProjectChains {
  readonly all: readonly Chain[];
  private readonly entriesById = new Map<string, Chain>();
  private readonly adoptionsByKey = new Map<string, Chain>();
  private readonly usedIds: ReadonlySet<string>;

  /** @param versions a project's versions, in log order */
  constructor(readonly versions: readonly LoggedVersion[]) {
    const adoptions = new Map<string, LoggedVersion[]>();
    for (const version of versions) {
      const key = getAdoptionKey(version);
      if (key === undefined) continue;
      const reports = adoptions.get(key) ?? [];
      reports.push(version);
      adoptions.set(key, reports);
    }

    const rules = groupRuleVersions(versions);
    const otherVersions = new Set([...adoptions.values(), ...rules.values()].flat());
    const entries = new Set(buildVersionChains(versions.filter((version) => !otherVersions.has(version))).values());
    this.all = [
      ...[...entries].map((chain) => toChain('entry', chain[0]?.supersedes ?? chain[0]?.id ?? '', chain)),
      ...[...rules].map(([id, chain]) => toChain('rule', id, chain)),
      ...[...adoptions].map(([key, chain]) => toChain('adoption', key, chain)),
    ];

    for (const chain of this.all) {
      if (chain.kind === 'adoption') {
        this.adoptionsByKey.set(chain.id, chain);
        continue;
      }
      for (const { id, supersedes = id } of chain.versions) {
        this.entriesById.set(id, chain);
        this.entriesById.set(supersedes, chain);
      }
    }
    this.usedIds = new Set(versions.map(({ id }) => id));
  }

  find(id: string, kind: ItemKind = 'entry'): Chain | undefined {
    return (kind === 'adoption' ? this.adoptionsByKey : this.entriesById).get(id);
  }

  /** Whether a version has this ID. */
  isUsed(id: string): boolean {
    return this.usedIds.has(id);
  }
}

export function requireItemCount(count: number): void {
  if (count <= MAX_ITEMS) return;
  throw new HubError('too_large', `The project has more than ${MAX_ITEMS} entries, records and rules.`, {
    advice: 'Select fewer with --records or --folder.',
  });
}
