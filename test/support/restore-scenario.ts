/** Makes access changes on a real hub and probes the permissions of the resulting tokens. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../core/base/errors';
import { type HubSession, openSession } from '../../core/client/transport/hub-session';
import { sha256Hex } from '../../core/machine/files/sha256';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { mintToken } from '../../core/machine/mint-token';
import { deriveInvitationToken, parseAccessString, parseInvitation } from '../../core/model/protocol/invitation';
import type { ReadLimits } from '../../core/model/protocol/read-access';
import type { HubResponse } from '../../core/model/protocol/responses';
import { includesRole, type Role, ROLES } from '../../core/model/protocol/roles';
import { formatToken, splitTrust, withTrust } from '../../core/model/protocol/token';
import { hubCommand, published } from './hub-log';
import type { HubProcess } from './hub-process';
import { tempDir } from './processes';

export interface Token {
  readonly kind: 'client' | 'machine' | 'invitation' | 'admin' | 'job';
  readonly label: string;
  readonly text: string;
  readonly id: string;
}

async function inSession<T>(hub: HubProcess, token: string, work: (session: HubSession) => Promise<T>): Promise<T> {
  const { trust = '' } = splitTrust(hub.adminToken);
  const session = await openSession({ address: hub.address, token: withTrust(splitTrust(token).token, trust) });
  return work(session).finally(() => session.terminate());
}

function newMachine() {
  const { id, digest, text } = mintToken('mac');
  return { machine: { id, name: 'laptop', token_digest: digest }, text: text() };
}

export class Scenario {
  readonly tokens: Token[] = [];

  /** @param hub the node to send the next change to */
  constructor(public hub: HubProcess) {}

  control<T>(action: string, parameters: object = {}): Promise<T> {
    return requestLocalHub(this.hub.dataDir, action, parameters) as Promise<T>;
  }

  keep(kind: Token['kind'], name: string, text: string, id = ''): Token {
    const token = { kind, label: `${this.tokens.length}: ${kind} ${name}`, text, id };
    this.tokens.push(token);
    return token;
  }

  async invite(name: string, role?: Role): Promise<Token> {
    const { line } = await this.control<{ line: string }>('person_invite', { name, role });
    return this.keep('invitation', name, formatToken(deriveInvitationToken(parseInvitation(line).code, sha256Hex)));
  }

  async join(invitation: Token): Promise<Token> {
    const { machine, text } = newMachine();
    const ask = (session: HubSession) => session.request({ kind: 'join', machine }, 'joined');
    return this.keep('machine', (await inSession(this.hub, invitation.text, ask)).client, text);
  }

  async inviteAgent(name: string): Promise<Token> {
    const { machine, text } = newMachine();
    await this.control('person_invite', { name, role: 'reader', machine });
    return this.keep('machine', name, text);
  }

  async inviteRepository(project: string): Promise<Token> {
    const { line } = await this.control<{ line: string }>('person_invite', { name: `repository@@${project}` });
    return this.keep('client', `repository ${project}`, parseAccessString(line)?.token ?? '');
  }

  /**
   * Registers a client.
   * @param by the machine token to register with. If omitted, the admin token registers `client`.
   */
  async register(project: string, options: { client?: string; client_id?: string }, by?: Token): Promise<Token> {
    const admin = fs.readFileSync(this.hub.adminTokenFile, 'utf8').trim();
    const made = await inSession(this.hub, by?.text ?? admin, (session) => session.register(project, options));
    return this.keep('client', project, made.token, made.client_id);
  }

  async rotateAdminToken(): Promise<void> {
    this.keep('admin', '', fs.readFileSync(this.hub.adminTokenFile, 'utf8').trim());
    await this.control('token_rotate');
  }

  async publish(project: string, id: string): Promise<void> {
    const { text } = await this.register(project, { client: 'author@desk' });
    await inSession(this.hub, text, (session) => session.publish([published(id)]));
  }

  async limit(id: string, limits: ReadLimits & { readonly all?: true }): Promise<void> {
    await this.control('client_grant', { client_id: id, ...limits });
  }

  /** Returns each machine's expiry. A machine that never expires has a value that sorts after every date. */
  async listExpiries(): Promise<ReadonlyMap<string, string>> {
    const { people } = await this.control<Extract<HubResponse, { kind: 'people' }>>('person_list');
    return new Map(
      people.flatMap(({ name, machines }) =>
        machines.map((machine) => [`${name}@${machine.name} ${machine.joined_at}`, machine.expires_at ?? 'never']),
      ),
    );
  }

  async backUp(flags: readonly string[] = []): Promise<string> {
    const folder = path.join(tempDir('ctx-backup'), 'backup');
    const { code, stderr } = await hubCommand(this.hub.dataDir, 'backup', folder, ...flags);
    assert.equal(code, 0, stderr);
    return folder;
  }
}

/**
 * Lists the token's permissions, such as `role writer` or `read shop/first`. If the token is an invitation, this check
 * uses it up.
 */
export function probeToken(hub: HubProcess, { kind, text }: Pick<Token, 'kind' | 'text'>): Promise<readonly string[]> {
  const probe = async (session: HubSession): Promise<readonly string[]> => {
    if (kind === 'admin') return ['administer'];
    if (kind === 'invitation') {
      await session.request({ kind: 'join', machine: newMachine().machine }, 'joined');
      return ['join'];
    }
    const { identity } = await session.helloReceived;
    const role = ('role' in identity ? identity.role : undefined) ?? 'reader';
    const { entries } = await session.syncPage({});
    return [
      ...ROLES.filter((includedRole) => includesRole(role, includedRole)).map((includedRole) => `role ${includedRole}`),
      ...entries.filter((line) => !('mark' in line)).map(({ origin, id }) => `read ${origin}/${id}`),
    ];
  };
  return inSession(hub, text, probe).catch(onHubError(() => [], 'unauthenticated', 'forbidden'));
}

/** Ignores a rejection, because a random change may be invalid in the hub's current state. */
export function ignoreRejection(error: unknown): void {
  if (!(error instanceof HubError) || !['invalid', 'forbidden', 'unauthenticated'].includes(error.code)) throw error;
}

export const readAuditLines = ({ dataDir }: HubProcess): readonly string[] =>
  fs.readFileSync(path.join(dataDir, 'audit.jsonl'), 'utf8').trimEnd().split('\n');

export function saveAuditLines(lines: readonly string[]): string {
  const file = path.join(tempDir('ctx-audit'), 'audit.jsonl');
  fs.writeFileSync(file, `${lines.join('\n')}\n`);
  return file;
}

export interface Restored {
  readonly dataDir: string;
  readonly redo: readonly { readonly code: string; readonly subject?: string; readonly message: string }[];
}

export async function restoreBackup(
  backup: string,
  auditFiles: readonly string[],
  dataDir = path.join(tempDir('ctx-restored'), 'data'),
): Promise<Restored> {
  const flags = [
    ...auditFiles.flatMap((file) => ['--audit-file', file]),
    '--force',
    '--yes',
    '--confirm-access',
    '--json',
  ];
  const { code, stdout, stderr } = await hubCommand(dataDir, 'restore', backup, ...flags);
  assert.equal(code, 0, stderr);
  return { dataDir, redo: (JSON.parse(stdout) as Restored).redo };
}
