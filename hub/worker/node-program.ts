/** An update of VS Code, or of a package manager's Node.js, can delete the Node.js that a running hub started with. */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { canRunOnNode } from '../../core/base/node-version';
import { findCommand } from '../../core/machine/files/platform';
import { ALERTS, type AlertCause } from '../monitoring/alerts';

export function listNodeAlerts(): readonly AlertCause[] {
  if (fs.existsSync(process.execPath)) return [];
  return [
    { name: 'node_deleted', what: `The hub's Node.js, ${process.execPath}, was deleted, probably by an update.` },
  ];
}

const PROBE_TIMEOUT_MS = 5_000;

function isRecentNode(program: string): boolean {
  const options = { encoding: 'utf8', timeout: PROBE_TIMEOUT_MS, windowsHide: true } as const;
  const { status, stdout } = spawnSync(program, ['--version'], options);
  return status === 0 && canRunOnNode(stdout.trim().replace(/^v/, ''));
}

/**
 * Returns the Node.js for a child process: the hub's own, or else the one on the PATH, unless that is too old.
 * @throws HubError `config` if there is neither
 */
export function findNodeProgram(): string {
  const [alert] = listNodeAlerts();
  if (alert === undefined) return process.execPath;
  const onPath = findCommand('node', process.env);
  if (onPath !== undefined && path.isAbsolute(onPath) && isRecentNode(onPath)) return onPath;
  throw new HubError('config', alert.what, { advice: ALERTS.node_deleted });
}
