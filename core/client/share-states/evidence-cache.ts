/**
 * Caches the "evidence" for `StateResolver`: what Git has shown about an entry, such as whether its text is based on
 * the newest shared version. Reading the history takes far longer than a search, and an entry can differ from its
 * shared version for weeks. The cache is dropped when any Git ref changes. Its file contains no text of any entry.
 */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import { readRefsStamp } from '../../machine/git/refs-stamp';
import type { Evidence } from '../../model/entry/share-state';
import type { HubFolder } from '../state/hub-folder';
import { SignedFile } from '../state/signed-file';

interface CacheContents {
  /** The state of the Git refs when the results were saved. See `readRefsStamp`. */
  readonly refs: string;
  /** By entry ID. `inputs` is a hash of everything else that the evidence depends on. */
  readonly results: Record<string, { readonly inputs: string; readonly evidence: Evidence } | undefined>;
}

/** The file outlasts an upgrade. Raise this when the same inputs give another result. */
const EVIDENCE_VERSION = 5;

export class EvidenceCache {
  private readonly file: SignedFile;
  private contents: Promise<CacheContents> | undefined;
  private hasChanged = false;

  constructor(
    private readonly folder: HubFolder,
    fileName: string,
  ) {
    this.file = new SignedFile(path.join(folder.dir, fileName), folder.signer);
  }

  /** Returns the cached evidence for an entry, or calls `gather` if its inputs have changed. */
  async get(id: string, inputValues: readonly unknown[], gather: () => Promise<Evidence>): Promise<Evidence> {
    this.contents ??= this.read();
    const { results } = await this.contents;
    const inputs = sha256Hex(JSON.stringify([EVIDENCE_VERSION, inputValues]));
    const cachedResult = results[id];
    if (cachedResult?.inputs === inputs) return cachedResult.evidence;

    const evidence = await gather();
    results[id] = { inputs, evidence };
    this.hasChanged = true;
    return evidence;
  }

  /** Ignores errors, because a read-only checkout must stay readable. */
  async save(): Promise<void> {
    const contents = await this.contents;
    if (contents !== undefined && this.hasChanged)
      await this.file.replace([contents], { isLockHeld: false }).catch(() => undefined);
  }

  private async read(): Promise<CacheContents> {
    const [refs, lines] = await Promise.all([
      readRefsStamp(this.folder.project.root, this.folder.askGit),
      this.file.read().catch(onHubError(() => undefined)),
    ]);
    const [contents] = (lines?.values ?? []) as readonly CacheContents[];
    // Use an object without a prototype, so that an ID such as "constructor" is an ordinary key.
    const results = Object.create(null) as CacheContents['results'];
    return { refs, results: Object.assign(results, contents?.refs === refs ? contents.results : {}) };
  }
}
