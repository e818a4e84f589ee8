/**
 * Checks that all nodes of a hub run a version of ctx that can apply a command.
 *
 * A "command version" is a number that grows when a release adds a command. "Sharing" here means that the nodes keep
 * items such as mirrors in the client table (see `shared-store.ts`), and not that a user shares entries.
 */

import { HubError } from '../../core/base/errors';
import type { Hello } from '../../core/model/protocol/responses';
import type { ClientTable } from '../state/client-table';
import { type Command, DRAFT_VERSION, getCommandVersion, SHARING_VERSION } from '../state/commands';
import { findReportedVersion, getSharingMode, MODE_KEY } from '../state/shared-items';
import type { PendingCommand } from './batch';

export interface RunningNode {
  /** The node's `nodeId`. */
  readonly id?: string;
  /** Whether the node has been heard from in the last moments. */
  readonly isLive?: boolean;
  readonly address: string;
  /** The newest command version that the node supports. */
  readonly commandVersion: number;
  /**
   * Whether the node's version is unknown. If so, `commandVersion` is the oldest version that the node could be
   * running.
   */
  readonly isUnknown?: boolean;
}

function createUnsupportedError(nodes: readonly RunningNode[]): HubError {
  const outdatedAddresses = nodes.filter(({ isUnknown }) => isUnknown !== true).map(({ address }) => address);
  const uncheckedAddresses = nodes.filter(({ isUnknown }) => isUnknown === true).map(({ address }) => address);
  const outdated = outdatedAddresses.join(', ');
  const unchecked = uncheckedAddresses.join(', ');
  const sentences: string[] = [];
  if (outdatedAddresses.length === 1)
    sentences.push(`The node at ${outdated} runs an older ctx, which does not support this. Upgrade it.`);
  if (outdatedAddresses.length > 1)
    sentences.push(`The nodes at ${outdated} run an older ctx, which does not support this. Upgrade them.`);
  if (uncheckedAddresses.length > 0)
    sentences.push(
      `Cannot check the ctx version of ${unchecked}: not connected. Start or remove each unreachable node.`,
    );
  sentences.push('Then try again.');
  return new HubError('unsupported_version', sentences.join(' '));
}

/**
 * Assumes that an unreachable node still runs the version that all nodes have reported, or at least supports sharing
 * once all have shared their mirrors. Otherwise, nobody could reply while a node is down, and no other node could take
 * over its mirrors.
 */
export function assumeVersions(nodes: readonly RunningNode[], table: ClientTable): readonly RunningNode[] {
  if (!nodes.some(({ isUnknown }) => isUnknown === true)) return nodes;
  const commandVersion =
    findReportedVersion(table) ?? (getSharingMode(table) === 'shared' ? SHARING_VERSION : undefined);
  if (commandVersion === undefined) return nodes;
  return nodes.map((node) => (node.isUnknown === true ? { ...node, commandVersion } : node));
}

/**
 * Returns the command version that every node must support. A `publish` with an epoch needs a newer one: an older node
 * could decode it, but would ignore the epoch, and store entries that the other nodes refuse.
 */
export const getRequiredVersion = (command: Command): number =>
  command.kind === 'publish' && command.epoch !== undefined ? SHARING_VERSION : getCommandVersion(command);

function findVersionError(command: Command, nodes: readonly RunningNode[], table: ClientTable): HubError | undefined {
  const version = getRequiredVersion(command);
  const outdatedNodes = nodes.filter((node) => node.commandVersion < version);
  if (outdatedNodes.length > 0) return createUnsupportedError(outdatedNodes);
  if (version < SHARING_VERSION) return undefined;
  if (getSharingMode(table) !== 'rollback') return undefined;
  const changesSharingMode = command.kind === 'share' && command.item.key === MODE_KEY;
  if (changesSharingMode) return undefined;
  const message = "The hub is prepared for a rollback to a version that doesn't support this.";
  return new HubError('unsupported_version', message, { advice: 'To undo that: ctx hub prepare-rollback --cancel' });
}

/**
 * Rejects a command if any node is too old to apply it, or is about to be.
 * @returns the remaining commands
 */
export function rejectUnsupported<T extends PendingCommand>(
  batch: readonly T[],
  nodes: readonly RunningNode[],
  table: ClientTable,
): T[] {
  const assumedNodes = assumeVersions(nodes, table);
  const supportedCommands: T[] = [];
  for (const pendingCommand of batch) {
    const error = findVersionError(pendingCommand.command, assumedNodes, table);
    if (error === undefined) supportedCommands.push(pendingCommand);
    else pendingCommand.reject(error);
  }
  return supportedCommands;
}

/** Returns the `drafts` field of `hello`. */
export function getDraftSupport(nodes: readonly RunningNode[]): Hello['drafts'] {
  const olderNodes = nodes.filter(({ commandVersion }) => commandVersion < DRAFT_VERSION);
  if (olderNodes.length === 0) return 'supported';
  return olderNodes.every(({ isUnknown }) => isUnknown === true) ? 'unknown' : undefined;
}
