/** An update of VS Code, or of a package manager's Node.js, can delete the Node.js that a running hub started with. */

import fs from 'node:fs';
import { HubError } from '../../core/base/errors';
import { findRecentNode } from '../../core/machine/files/node-on-path';
import { ALERTS, type AlertCause } from '../monitoring/alerts';

export function listNodeAlerts(): readonly AlertCause[] {
  if (fs.existsSync(process.execPath)) return [];
  return [
    { name: 'node_deleted', what: `The hub's Node.js, ${process.execPath}, was deleted, probably by an update.` },
  ];
}

/**
 * Returns the Node.js for a child process: the hub's own, or else the one on the PATH, unless that is too old.
 * @throws HubError `config` if there is neither
 */
export function findNodeProgram(): string {
  const [alert] = listNodeAlerts();
  if (alert === undefined) return process.execPath;
  const onPath = findRecentNode(process.env);
  if (onPath !== undefined) return onPath;
  throw new HubError('config', alert.what, { advice: ALERTS.node_deleted });
}
