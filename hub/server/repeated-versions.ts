/**
 * Keeps a user's new version from bringing back an erased version that came before it. The sender may not know of that:
 * a stale clone may have erased text only from Git. What a repository sends passes the gate instead
 * (`hub/withholding/gate.ts`), which is stricter, but lets an operator release it.
 */

import { HubError } from '../../core/base/errors';
import { lazy } from '../../core/base/lazy';
import { sha256 } from '../../core/machine/files/sha256';
import { isEntryId, type PublishedEntry } from '../../core/model/entry/entry';
import { encodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import { parseLineTail } from '../store/log-reader';
import type { HubContext } from './hub-context';

type Hub = Pick<HubContext, 'engine' | 'hiddenEntries'>;

/** Limits the lookups in the log for one new version. */
const MAX_EARLIER_VERSIONS = 100;

interface Version {
  readonly id: string;
  readonly supersedes?: string | undefined;
  /** Missing if the version is only in the batch. */
  readonly hash?: string | undefined;
}

/** Checks one batch. It remembers how the versions are linked, but not their texts, which may be large. */
class RepeatFinder {
  private readonly batch: ReadonlyMap<string, PublishedEntry>;
  private readonly versions = new Map<string, Version | undefined>();

  constructor(
    private readonly hub: Hub,
    private readonly origin: string,
    entries: readonly PublishedEntry[],
  ) {
    this.batch = new Map(entries.map((entry) => [entry.id, entry]));
  }

  async findRejection({ id, supersedes, content }: PublishedEntry): Promise<HubError | undefined> {
    if (supersedes === undefined || this.isWithheld(id)) return undefined;
    // After a restore, a client also resends the versions that the hub still has.
    if ((await this.findVersion(id))?.hash !== undefined) return undefined;

    const versions = await this.listVersions(supersedes);
    const firstId = versions.at(-1)?.id ?? supersedes;
    const getHash = lazy(() => hashContent(sha256, encodeJsonString(content)));
    if (versions.some((version) => this.isErased(version.id) && version.hash === getHash()))
      return new HubError('invalid', `This text of entry ${firstId} was retracted. Correct it, then share it again.`);
    return undefined;
  }

  /** Lists a version and those before it, newest first. */
  private async listVersions(id: string): Promise<Version[]> {
    const versions: Version[] = [];
    let version = await this.findVersion(id);
    while (version !== undefined && versions.length < MAX_EARLIER_VERSIONS) {
      versions.push(version);
      version = version.supersedes === undefined ? undefined : await this.findVersion(version.supersedes);
    }
    return versions;
  }

  private async findVersion(id: string): Promise<Version | undefined> {
    // The batch hasn't been validated yet.
    if (this.versions.has(id) || !isEntryId(id)) return this.versions.get(id);
    const line = await this.hub.engine.find({ origin: this.origin, id });
    const tail = line && parseLineTail(line);
    const version = tail ? { id, supersedes: tail.supersedes, hash: tail.content_sha256 } : this.batch.get(id);
    this.versions.set(id, version);
    return version;
  }

  private isWithheld(id: string): boolean {
    return this.hub.hiddenEntries.isWithheld({ origin: this.origin, id });
  }

  private isErased(id: string): boolean {
    return this.hub.hiddenEntries.isRedacted({ origin: this.origin, id });
  }
}

/** Returns the rejections of the new versions that have an erased version's exact text. */
export async function findRepeatedVersions(
  hub: Hub,
  origin: string,
  entries: readonly PublishedEntry[],
): Promise<ReadonlyMap<PublishedEntry, HubError>> {
  const rejections = new Map<PublishedEntry, HubError>();
  if (!hub.hiddenEntries.hasWithheld(origin)) return rejections;

  const finder = new RepeatFinder(hub, origin, entries);
  for (const entry of entries) {
    const rejection = await finder.findRejection(entry);
    if (rejection !== undefined) rejections.set(entry, rejection);
  }
  return rejections;
}
