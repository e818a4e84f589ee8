/**
 * Stores when a node last knew that it had missed no change to access. Without that, each restart would give a node
 * that is behind a new `--max-auth-age`.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { Freshness } from '../engine/freshness';
import { raftFolder } from './node-data';

const MIN_INTERVAL_MS = 1_000;
/** A node that crashes loses at most this part of `--max-auth-age`. */
const INTERVAL_SHARE = 0.1;

export class TrustFile {
  private readonly file: string;
  private savedAtMs = -Infinity;

  constructor(
    folder: string,
    private readonly freshness: Freshness,
    private readonly maxAuthAgeMs: number,
  ) {
    this.file = path.join(raftFolder(folder), 'trusted-at');
  }

  /** Call this before the node serves anything. A node without the file counts from its start. */
  load(): void {
    if (!fs.existsSync(this.file)) return;
    const trustedAtMs = Date.parse(fs.readFileSync(this.file, 'utf8').trim());
    this.freshness.resume(Number.isNaN(trustedAtMs) ? Infinity : Math.max(0, Date.now() - trustedAtMs));
  }

  saveIfDue(): void {
    const intervalMs = Math.max(this.maxAuthAgeMs * INTERVAL_SHARE, MIN_INTERVAL_MS);
    if (performance.now() - this.savedAtMs >= intervalMs) this.save();
  }

  save(): void {
    this.savedAtMs = performance.now();
    const trustedAtMs = Math.max(0, Date.now() - this.freshness.authAgeMs);
    try {
      fs.writeFileSync(this.file, `${new Date(trustedAtMs).toISOString()}\n`);
    } catch {
      // With an old or empty file, the next start only rejects tokens sooner. A full disk has its own alert.
    }
  }
}
