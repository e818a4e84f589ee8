/**
 * Keeps a version from bringing back its entry's erased text. The sender may not know of the erasure: an edit was queued
 * or lost before it, or a stale clone has the text from Git. Only the entrance (`entrance.ts`) uses this module.
 */

import { HubError } from '../../core/base/errors';
import { sha256 } from '../../core/machine/files/sha256';
import { entryKey } from '../../core/model/entry/entry';
import type { VersionName } from '../../core/model/lifecycle/lifecycle';
import { hashContent } from '../../core/model/protocol/log-line';
import type { AcceptedEntry, EntryResult } from '../state/commands';
import { SHARE_AGAIN_ADVICE } from '../state/erasures';
import { compareWithStored, type IndexedEntry } from '../state/hub-state';
import { toIndexedEntry } from '../store/log-ranges';
import { type LogLine, parseLineTail, StoredLine } from '../store/log-reader';
import type { HiddenEntries } from './hidden-entries';
import type { LogEngine } from './log-engine';
import type { LogSummary } from './log-summary';

export interface MarkedLog {
  readonly engine: LogEngine;
  readonly hiddenEntries: HiddenEntries;
  readonly summary: LogSummary;
}

interface BatchFacts {
  /** The versions that have passed the gate, which compares texts more strictly. */
  readonly gated: ReadonlySet<AcceptedEntry>;
  /** See `lost-versions.ts`. */
  readonly lostVersions: { readonly erased: ReadonlySet<AcceptedEntry> };
}

interface StoredVersion extends IndexedEntry {
  readonly sourceHash: string | undefined;
}

function toStoredVersion({ bytes }: LogLine): StoredVersion {
  const line = new StoredLine(bytes);
  return { ...toIndexedEntry(line), sourceHash: parseLineTail(line).meta?.source_hash };
}

/** Whether two versions have the same text, or were made from the same file, which two parsers may read differently. */
function hasSameText({ content, meta }: AcceptedEntry, stored: StoredVersion): boolean {
  if (stored.sourceHash !== undefined && stored.sourceHash === meta?.source_hash) return true;
  return stored.contentHash === hashContent(sha256, content);
}

/** Limits the lookups in the log for one new version. */
const MAX_EARLIER_VERSIONS = 100;

/** Checks one batch. It remembers how the stored versions are linked, but not their texts, which may be large. */
export class ErasureCheck {
  private readonly batch: ReadonlyMap<string, AcceptedEntry>;
  private readonly storedVersions = new Map<string, StoredVersion | undefined>();
  private readonly checkedVersions = new Set<AcceptedEntry>();
  private readonly results = new Map<AcceptedEntry, EntryResult>();

  constructor(
    private readonly log: MarkedLog,
    private readonly versions: readonly AcceptedEntry[],
    private readonly facts: BatchFacts,
  ) {
    this.batch = new Map(versions.map((version) => [entryKey(version), version]));
  }

  /** @returns the results of the versions whose text must not reach the engine */
  async run(): Promise<ReadonlyMap<AcceptedEntry, EntryResult>> {
    for (const version of this.versions) await this.check(version);
    return this.results;
  }

  private async check(version: AcceptedEntry): Promise<void> {
    if (this.checkedVersions.has(version)) return;
    this.checkedVersions.add(version);

    // A rejection extends to the edits that follow, and a file may list those first.
    const { origin, supersedes } = version;
    const previous = supersedes === undefined ? undefined : this.batch.get(entryKey({ origin, id: supersedes }));
    if (previous !== undefined) await this.check(previous);

    const result = await this.findResult(version);
    if (result !== undefined) this.results.set(version, result);
  }

  private async findResult(version: AcceptedEntry): Promise<EntryResult | undefined> {
    const { id } = version;
    if (this.log.hiddenEntries.isRedacted(version)) return this.answerErased(version);
    if (version.supersedes === undefined && !this.facts.lostVersions.erased.has(version)) return undefined;

    // After a restore, a client also resends the versions that the hub still has.
    const stored = await this.findStored(version);
    if (stored !== undefined) {
      const result = compareWithStored(version, stored);
      // Only the engine can confirm that a duplicate is durable.
      return result.kind === 'duplicate' ? undefined : result;
    }

    const error = await this.findRejection(version);
    return error && { kind: 'refused', id, error };
  }

  /** The log has a blank line for an erased ID, or a placeholder, or nothing if a repair has dropped the line. */
  private async answerErased(version: AcceptedEntry): Promise<EntryResult> {
    const { id } = version;
    const stored = await this.findStored(version);
    const result = stored && compareWithStored(version, stored);
    if (result?.kind === 'duplicate') return result;
    const message = `Entry ${id} was retracted or redacted. To share a correction, use a new ID that supersedes it.`;
    return { kind: 'refused', id, error: new HubError('id_conflict', message) };
  }

  private async findRejection(version: AcceptedEntry): Promise<HubError | undefined> {
    if (this.facts.lostVersions.erased.has(version)) {
      const problem = `A later version of entry ${version.id} was retracted or redacted while the hub lacked this one.`;
      return new HubError('invalid', `${problem} ${SHARE_AGAIN_ADVICE}`);
    }
    const repeatError = this.facts.gated.has(version) ? undefined : await this.findRepeatedText(version);
    const earlyEditError = this.log.hiddenEntries.checkVersion(version);
    return repeatError ?? earlyEditError;
  }

  /** Rejects a version that has the exact text of an erased one before it. */
  private async findRepeatedText(version: AcceptedEntry): Promise<HubError | undefined> {
    const { origin, supersedes } = version;
    let isRepeated = false;
    let firstId = supersedes;
    for (let id = supersedes, count = 0; id !== undefined && count < MAX_EARLIER_VERSIONS; count++) {
      const stored = await this.findStored({ origin, id });
      const earlier = stored ?? this.batch.get(entryKey({ origin, id }));
      if (earlier === undefined) break;
      const isErased = stored !== undefined && this.log.hiddenEntries.isRedacted({ origin, id });
      if (isErased && hasSameText(version, stored)) isRepeated = true;
      firstId = id;
      id = earlier.supersedes;
    }
    if (!isRepeated) return undefined;
    return new HubError('invalid', `This text of entry ${firstId} was retracted. Correct it, then share it again.`);
  }

  private async findStored(version: VersionName): Promise<StoredVersion | undefined> {
    const key = entryKey(version);
    if (!this.storedVersions.has(key)) {
      const line = await this.log.engine.find(version);
      this.storedVersions.set(key, line && toStoredVersion(line));
    }
    return this.storedVersions.get(key);
  }
}
