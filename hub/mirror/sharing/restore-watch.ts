/**
 * Pauses all mirrors if a hub's PostgreSQL database has gone back in time. Such a database may lack redactions that
 * this node doesn't know of, so a mirror would publish their text again from Git.
 *
 * Each node saves the log position and the erased lines that it has seen. At its start, `runtime/lost-access.ts`
 * compares the position with the database, and this class compares the lines.
 */

import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { nodeDisk } from '../../data-dir/disk';
import { NodeCopy } from '../../data-dir/node-copy';
import { DATABASE_LOSS, SEEN_POSITION, type SeenPosition } from '../../data-dir/seen-database';
import { executeCommand } from '../../engine/log-engine';
import { type HashGroup, hashGroupSchema, listMissingHashes } from '../../state/erased-lines';
import { listRecordedLosses } from '../../store/replay/lost-restrictions';
import type { SharedState } from './shared-state';

/** This isn't part of the position's file, because that changes often, and the lines can take megabytes. */
const SEEN_LINES = new NodeCopy('seen-erased-lines', 'groups', z.array(hashGroupSchema).readonly());

export class RestoreWatch {
  private position: SeenPosition | undefined;
  private groups: readonly HashGroup[] = [];
  /** Undefined until this process has compared. A process exits if the database is restored while it runs. */
  private isRestored: boolean | undefined;

  /** @param pause pauses every mirror, organization and chat */
  constructor(
    private readonly state: SharedState,
    private readonly pause: () => Promise<void>,
  ) {}

  private get hasDatabase(): boolean {
    return this.state.engine.status().database !== undefined;
  }

  /** Calls the listener when the log gets a mark, such as a redaction. Other lines wait for the next {@link save}. */
  onMark(listener: () => void): void {
    if (!this.hasDatabase) return;
    this.state.engine.onCommit((lines) => {
      if (lines.some(({ type }) => type === 'mark')) listener();
    });
  }

  /** Finds out whether the database is behind what this node has seen. */
  async compare(): Promise<void> {
    const { engine, dataDir } = this.state;
    if (this.isRestored !== undefined || !this.hasDatabase) return;
    this.position = await SEEN_POSITION.read(nodeDisk, dataDir, engine.hubId);
    this.groups = (await SEEN_LINES.read(nodeDisk, dataDir, engine.hubId)) ?? [];
    const loss = await DATABASE_LOSS.read(nodeDisk, dataDir, engine.hubId);
    this.isRestored = this.listLostLines().length > 0 || loss?.has_paused_mirrors === false;
  }

  /** Pauses all mirrors after a restore, and stores the lost erased lines again, which no operator could redo. */
  async pauseIfRestored(): Promise<void> {
    if (this.isRestored !== true) return;
    await this.pause();
    for (const group of this.listLostLines())
      await executeCommand(this.state.engine, { kind: 'erased_lines', group }, 'applied');

    const { engine, dataDir } = this.state;
    const loss = await DATABASE_LOSS.read(nodeDisk, dataDir, engine.hubId);
    if (loss !== undefined)
      await DATABASE_LOSS.write(nodeDisk, dataDir, engine.hubId, { ...loss, has_paused_mirrors: true });
    this.isRestored = false;
  }

  /** Saves what this node has seen. After a restore, that waits until the mirrors are paused, in case of a crash. */
  async save(): Promise<void> {
    const { engine, dataDir } = this.state;
    if (this.isRestored !== false) return;
    const { sequence, digest } = engine.head();
    const { version: clientsVersion, erasedLines = [] } = engine.clients.table;
    const lossAt = listRecordedLosses(engine.clients.table).at(-1)?.at ?? '';
    const position = { sequence, digest, clientsVersion, lossAt };
    if (!isDeepStrictEqual(erasedLines, this.groups))
      await SEEN_LINES.write(nodeDisk, dataDir, engine.hubId, erasedLines);
    this.groups = erasedLines;
    if (!isDeepStrictEqual(position, this.position))
      await SEEN_POSITION.write(nodeDisk, dataDir, engine.hubId, position);
    this.position = position;
  }

  private listLostLines(): readonly HashGroup[] {
    return listMissingHashes(this.groups, this.state.engine.clients.table.erasedLines);
  }
}
