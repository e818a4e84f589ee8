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
import type { MarkedLog } from './marked-log';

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

  /**
   * Rejects a version that has the exact text of an erased version of its entry. Their IDs can differ even if they follow
   * the same version, because the project's salt may have changed.
   */
  private async findRepeatedText(version: AcceptedEntry): Promise<HubError | undefined> {
    const { origin } = version;
    const { hiddenEntries, summary } = this.log;
    for (const key of await summary.findVersions(this.findBaseKey(version))) {
      const name = { origin, id: key.slice(origin.length + 1) };
      const erased = hiddenEntries.isRedacted(name) ? await this.findStored(name) : undefined;
      if (erased === undefined || !hasSameText(version, erased)) continue;
      const problem = `This text of entry ${await this.findFirstId(name)} was retracted.`;
      return new HubError('invalid', `${problem} Correct it, then share it again.`);
    }
    return undefined;
  }

  /** Follows a version back through the batch, to the first one that the batch lacks or begins with. */
  private findBaseKey({ origin, id }: VersionName): string {
    // The set grows during the loop, and ends a cycle.
    const ids = new Set([id]);
    for (const current of ids) ids.add(this.batch.get(entryKey({ origin, id: current }))?.supersedes ?? current);
    return entryKey({ origin, id: [...ids].at(-1) ?? id });
  }

  private async findFirstId({ origin, id }: VersionName): Promise<string> {
    const ids = new Set([id]);
    for (const current of ids) ids.add((await this.findStored({ origin, id: current }))?.supersedes ?? current);
    return [...ids].at(-1) ?? id;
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
