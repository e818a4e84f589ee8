/**
 * Records in the client table that all nodes run this version. A node learns another's version only when they connect,
 * so after a restart it would know nothing about one that is down.
 */

import { onHubError } from '../../core/base/errors';
import type { LogEngine } from '../engine/log-engine';
import { putSharedItem } from '../engine/shared-store';
import { COMMAND_VERSION } from '../state/commands';
import {
  findReportedVersion,
  findSharedItem,
  getModeRevision,
  getSharingMode,
  type ReportedVersion,
  VERSION_KEY,
} from '../state/shared-items';

/** Nothing announces that a node has been upgraded. */
const CHECK_MS = 500;

export class VersionMemory {
  private readonly timer: NodeJS.Timeout;
  private isWriting = false;

  constructor(
    private readonly engine: LogEngine,
    crash: (error: unknown) => void,
  ) {
    this.timer = setInterval(() => void this.update().catch(crash), CHECK_MS).unref();
  }

  close(): void {
    clearInterval(this.timer);
  }

  private async update(): Promise<void> {
    const { engine } = this;
    const { table } = engine.clients;
    const { role, writeFailure } = engine.status();
    if (this.isWriting || role !== 'leader' || writeFailure !== undefined || getSharingMode(table) === 'rollback')
      return;
    const nodes = engine.listRunningNodes?.() ?? [];
    if (nodes.some(({ isUnknown }) => isUnknown === true)) return;

    // A cluster with an older node gets no such item. But if it has one, an older node has joined, and lowers it.
    const commandVersion = Math.min(...nodes.map((node) => node.commandVersion));
    const reportedVersion = findReportedVersion(table);
    if (commandVersion === reportedVersion || (reportedVersion === undefined && commandVersion < COMMAND_VERSION))
      return;

    const value: ReportedVersion = { commandVersion, modeRevision: getModeRevision(table) };
    const base = findSharedItem(table, VERSION_KEY)?.revision ?? 0;
    this.isWriting = true;
    // The next check tries again.
    await putSharedItem(engine, VERSION_KEY, value, base).catch(onHubError(() => undefined));
    this.isWriting = false;
  }
}
