/**
 * Finds the erased or hidden version whose text a new version has. A lookup takes the same time however many there are.
 *
 * An erased version is known by the keyed hash of its body (`remember-lines.ts`), and by the hashes of its whole text
 * and of its file, which its line keeps. A hidden version still has its text, so nothing is stored about it.
 */

import { SerialQueue } from '../../core/base/serial-queue';
import { sha256, sha256Hex } from '../../core/machine/files/sha256';
import type { VersionName } from '../../core/model/lifecycle/lifecycle';
import { decodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import type { AcceptedEntry } from '../state/commands';
import { parseStoredEntry, streamLines } from '../store/log-reader';
import { reduceBody } from '../withholding/comparable-body';
import { ErasedHashes, listHashGroups } from '../withholding/erased-hashes';
import type { HiddenEntries } from './hidden-entries';
import type { LogEngine } from './log-engine';

export interface BodyMatch {
  readonly body: string;
  /** Undefined if the log has lost the erased version. */
  readonly original: VersionName | undefined;
}

interface ProjectIndex {
  readonly queue: SerialQueue;
  /** How many of the project's withheld lines were read. */
  readCount: number;
  /** The IDs of the versions that were ever withheld, by each of their hashes. */
  readonly idsByHash: Map<string, Set<string>>;
}

function listHashes(body: string, contentHash: string | undefined, sourceHash: string | undefined): string[] {
  const hashes: string[] = [];
  if (body !== '') hashes.push(`body ${sha256Hex(body)}`);
  if (contentHash !== undefined) hashes.push(`content ${contentHash}`);
  if (sourceHash !== undefined) hashes.push(`source ${sourceHash}`);
  return hashes;
}

/** An erasure has the ID of its version, which also serves as its name here. */
function listErasures(idsByHash: ProjectIndex['idsByHash']): ReadonlyMap<string, string> {
  const namesById = new Map<string, string>();
  for (const ids of idsByHash.values()) {
    for (const id of ids) namesById.set(id, id);
  }
  return namesById;
}

export class WithheldBodies {
  private readonly projects = new Map<string, ProjectIndex>();

  constructor(
    private readonly engine: LogEngine,
    private readonly hiddenEntries: HiddenEntries,
  ) {}

  /** Reads the withheld lines in the background, now and after each mark, so that no share waits for that. */
  follow(): void {
    const readAll = async (): Promise<void> => {
      for (const project of this.hiddenEntries.withheldLines.keys()) await this.catchUp(project);
    };
    // After a failure, the next lookup reads the same lines, and reports the error.
    const start = (): void => void readAll().catch(() => undefined);
    this.engine.onCommit((lines) => {
      if (lines.some(({ type }) => type === 'mark')) start();
    });
    start();
  }

  /** @throws HubError if the log can't be read */
  async find({ origin, content, meta }: AcceptedEntry): Promise<BodyMatch | undefined> {
    const body = reduceBody(decodeJsonString(content) ?? '');
    if (body === '') return undefined;

    const { idsByHash } = await this.catchUp(origin);
    for (const hash of listHashes(body, hashContent(sha256, content), meta?.source_hash)) {
      for (const id of idsByHash.get(hash) ?? [])
        if (this.hiddenEntries.isWithheld({ origin, id })) return { body, original: { origin, id } };
    }

    const groups = listHashGroups(this.engine.clients.table, origin);
    const erased = new ErasedHashes(groups, () => listErasures(idsByHash));
    if (!erased.has(`body ${body}`)) return undefined;
    const id = erased.findErasure(`body ${body}`);
    return { body, original: id === undefined ? undefined : { origin, id } };
  }

  private async catchUp(project: string): Promise<ProjectIndex> {
    const index = this.projects.get(project) ?? { queue: new SerialQueue(), readCount: 0, idsByHash: new Map() };
    this.projects.set(project, index);
    const sequences = this.hiddenEntries.withheldLines.get(project) ?? [];
    if (index.readCount < sequences.length) await index.queue.run(() => this.readNewLines(index, sequences));
    return index;
  }

  private async readNewLines(index: ProjectIndex, sequences: readonly number[]): Promise<void> {
    const count = sequences.length;
    const newSequences = [...new Set(sequences.slice(index.readCount))].sort((a, b) => a - b);
    for await (const line of streamLines(this.engine, newSequences)) {
      const { id, content, content_sha256, meta } = parseStoredEntry(line);
      for (const hash of listHashes(reduceBody(content), content_sha256, meta?.source_hash))
        index.idsByHash.set(hash, (index.idsByHash.get(hash) ?? new Set<string>()).add(id));
    }
    index.readCount = count;
  }
}
