/** What the sign-in handlers need from a running hub. */

import { HubError } from '../../core/base/errors';
import type { PublicAddress } from '../../core/model/protocol/public-address';
import { executeCommand, type LogEngine } from '../engine/log-engine';
import type { AuditLog } from '../monitoring/audit-log';
import type { ClientTable } from '../state/client-table';
import type { Command } from '../state/commands';
import type { ProviderKeys } from './provider-keys';

export interface SignInContext {
  readonly engine: Pick<LogEngine, 'hubId' | 'clients' | 'propose' | 'catchUp' | 'refreshClients' | 'addresses'>;
  readonly audit: Pick<AuditLog, 'note'>;
  readonly keys: ProviderKeys;
  readonly hubKey: string;
  /**
   * Counts an account's sign-in. Each one adds the user's record to the audit log, where a flood would rotate out older
   * lines.
   * @returns 0, or the milliseconds until the account may sign in again
   */
  readonly consumeSignIn: (subject: string) => number;
  readonly getAddress: () => PublicAddress;
  readonly now: () => Date;
}

/**
 * Tries a command on this node's table, and proposes it only if it would change the table. Otherwise, anyone who has a
 * used ID token could make the hub write to its log by sending the token again and again.
 * @param apply the state machine's function for the command
 * @returns whether the command was proposed
 */
export async function proposeIfEffective<C extends Command>(
  { engine }: SignInContext,
  command: C,
  apply: (table: ClientTable, command: C) => ClientTable | HubError,
  beforeProposing?: () => void,
): Promise<boolean> {
  const { table } = engine.clients;
  const newTable = apply(table, command);
  if (newTable instanceof HubError) throw newTable;
  if (newTable === table) return false;
  beforeProposing?.();
  await executeCommand(engine, command, command.kind === 'join' ? 'person' : 'applied');
  // A follower can get the result before it has applied the command.
  await engine.catchUp();
  return true;
}
