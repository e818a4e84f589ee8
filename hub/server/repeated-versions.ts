/**
 * Keeps a user's new version from bringing back a withheld version that came before it. The sender may not know of that:
 * an author isn't told of a hide, and a stale clone may have erased text only from Git. What a repository sends passes the
 * gate instead (`hub/withholding/gate.ts`), which is stricter, but lets an operator release it.
 */

import { HubError } from '../../core/base/errors';
import { lazy } from '../../core/base/lazy';
import { sha256 } from '../../core/machine/files/sha256';
import { isEntryId, type PublishedEntry } from '../../core/model/entry/entry';
import { readLabelKey } from '../../core/model/fields/labels';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { encodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import { parseLineTail, parseStoredEntry } from '../store/log-reader';
import type { HubContext } from './hub-context';

type Hub = Pick<HubContext, 'engine' | 'hiddenEntries'>;

/** Limits the lookups in the log for one new version. */
const MAX_EARLIER_VERSIONS = 100;

/** The fields that ctx's commands change, without anyone reading the rest of the entry. */
const STATE_FIELDS: ReadonlySet<string> = new Set(['status', 'confirmed', 'date']);

/** Lists a text's lines, without what says only which state the entry is in. */
function listLines(content: string): string[] {
  const record = parseRecordContent(content);
  const status = record?.fields.get('Status')?.toLowerCase();
  return (record === undefined ? content : `${record.title}\n${record.document}`)
    .split('\n')
    .map((line) => line.trim().replace(/\[[xX]\]/, '[ ]'))
    .filter((line) => line !== '' && line.toLowerCase() !== status && !STATE_FIELDS.has(readLabelKey(line)));
}

/** Whether a text has only added to another one. Any other change counts as a correction. */
export function keepsAllLines(text: string, earlierText: string): boolean {
  const earlierLines = listLines(earlierText);
  let keptCount = 0;
  for (const line of listLines(text)) {
    const next = earlierLines[keptCount];
    if (next !== undefined && line.startsWith(next)) keptCount++;
  }
  return keptCount === earlierLines.length;
}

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
    if (!(await this.repeatsHidden(content, versions))) return undefined;

    const advice = `Correct the text, ask the operator to unhide it, or erase it with "ctx retract ${firstId}".`;
    return new HubError(
      'invalid',
      `An operator has hidden entry ${firstId}, and this version has all of its text. ${advice}`,
    );
  }

  private async repeatsHidden(content: string, versions: readonly Version[]): Promise<boolean> {
    // A hide covers every version, so a correction may well go back to an earlier one. Only the newest counts.
    const hidden = versions.find(({ id }) => this.isWithheld(id) && !this.isErased(id));
    if (hidden === undefined) return false;
    const hiddenText = await this.readText(hidden);
    if (!keepsAllLines(content, hiddenText)) return false;

    // The text hides nothing if readers have all of it in another version.
    for (const version of versions) {
      const isReadable = version.hash !== undefined && !this.isWithheld(version.id);
      if (isReadable && keepsAllLines(await this.readText(version), hiddenText)) return false;
    }
    return true;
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

  private async readText({ id }: Version): Promise<string> {
    const line = await this.hub.engine.find({ origin: this.origin, id });
    return (line === undefined ? this.batch.get(id) : parseStoredEntry(line))?.content ?? '';
  }

  private isWithheld(id: string): boolean {
    return this.hub.hiddenEntries.isWithheld({ origin: this.origin, id });
  }

  private isErased(id: string): boolean {
    return this.hub.hiddenEntries.isRedacted({ origin: this.origin, id });
  }
}

/** Returns the rejections of the new versions that have an erased version's exact text, or all of a hidden one's. */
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
