/** Turns an `Authorization` header into an identity. It never logs or returns the token. */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { type ClientAccess, NO_ACCESS, type ReadFilter, toReadFilter } from '../../core/protocol/read-access';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { Role } from '../../core/protocol/roles';
import { formatToken, parseToken, splitTrust, type Token, type TokenKind } from '../../core/protocol/token';
import type { ClientDirectory } from '../state/client-directory';

/** Public id of a token, and the SHA-256 of its secret in hex, which is stored instead of the secret. */
export interface StoredToken {
  readonly id: string;
  readonly digest: string;
}

/** The role and digest are those at the start of a session. When they change, it ends. */
interface Owner extends StoredToken {
  readonly role: Role;
}

export interface ClientIdentity extends Owner {
  readonly kind: 'client';
  readonly project: string;
  readonly client: string;
  /** Undefined for a client that the admin token registered. */
  readonly person: string | undefined;
  /** Set when a browser sent the cookie of the hub's page instead of a token: when its right to read ends; ms. */
  readonly page?: number;
}

export interface MachineIdentity extends Owner {
  readonly kind: 'machine';
  readonly person: string;
  /** The name of its projects' clients, such as `ada@laptop`. */
  readonly client: string;
  /** Its token only reads. */
  readonly isAgent?: boolean | undefined;
}

/** The operator on the hub's own machine, who can read the secret in hub.json. */
interface ControlIdentity {
  readonly kind: 'control';
  readonly digest?: string;
  readonly person: undefined;
  readonly role: 'operator';
  /** Another process of the hub, which reads the audit log and does nothing else. */
  readonly isNode?: boolean;
}

/** `page`: see {@link ClientIdentity.page}. */
type AdminIdentity = Owner & { readonly kind: 'admin'; readonly person: undefined; readonly page?: number };
type InvitationIdentity = Owner & { readonly kind: 'invitation'; readonly person: string };
export type SessionIdentity = ClientIdentity | MachineIdentity | InvitationIdentity | AdminIdentity;
export type WebIdentity = ClientIdentity | AdminIdentity;
export type Identity = SessionIdentity | ControlIdentity;

/** The name for the audit log: a person, or how somebody without a name proved to be the operator. */
export const getAuditName = (identity: Identity): string =>
  identity.person ?? (identity.kind === 'client' ? identity.client : identity.kind);

/** Hashed in place of an invalid token, so that both take the same time. */
const NOBODY: Token = { kind: 'cli', id: '0'.repeat(16), secret: '0'.repeat(64) };
/** No secret has this digest. */
const NO_DIGEST = 'f'.repeat(64);

const KINDS = { client: 'cli', machine: 'mac', invitation: 'inv', admin: 'adm' } as const;

export class Authenticator {
  constructor(
    private readonly clients: ClientDirectory,
    /** It can be replaced while the hub runs. */
    private readonly admin: () => StoredToken | undefined,
    private readonly control: StoredToken,
    private readonly nodes?: StoredToken,
  ) {}

  /** @returns undefined for an invalid token, whatever the reason */
  authenticate(authorization: string | undefined): Identity | undefined {
    const presented = authorization?.startsWith('Bearer ') === true ? authorization.slice('Bearer '.length) : '';
    // `curl` and Prometheus send the whole content of admin.token, including the trust part.
    const parsed = parseToken(splitTrust(presented).token);
    const { kind, id, secret } = parsed ?? NOBODY;
    const owner = this.find(kind, id);
    const matches = sameDigest(sha256Hex(secret), owner?.digest ?? NO_DIGEST);
    return parsed !== undefined && matches ? owner : undefined;
  }

  /** Who has this token now, for a caller who has proved ownership by other means. */
  ownerOf({ kind, id }: Pick<SessionIdentity, 'kind' | 'id'>): Identity | undefined {
    return this.find(KINDS[kind], id);
  }

  isCurrent(identity: SessionIdentity): boolean {
    return this.ownerOf(identity)?.digest === identity.digest;
  }

  /** The role that the owner of an open session has now. */
  role(identity: SessionIdentity): Role {
    return this.ownerOf(identity)?.role ?? identity.role;
  }

  /** The operator's limits for an open session; undefined means none. */
  access(identity: SessionIdentity): ClientAccess | undefined {
    if (identity.kind === 'machine') return this.clients.person(identity.person)?.access;
    return identity.kind === 'client' ? this.clients.active(identity.id)?.access : undefined;
  }

  readable(identity: Identity): ReadFilter {
    if (identity.kind === 'admin' || identity.kind === 'control') return {};
    if (identity.kind === 'machine') return toReadFilter(this.clients.person(identity.person)?.access);
    const record = identity.kind === 'client' ? this.clients.active(identity.id) : undefined;
    if (record === undefined) return NO_ACCESS;
    return toReadFilter(record.access, record.is_guest === true ? undefined : record.project);
  }

  private find(kind: TokenKind, id: string): Identity | undefined {
    switch (kind) {
      case 'cli': {
        const record = this.clients.active(id);
        if (record === undefined) return undefined;
        const { token_digest: digest, project, client, person } = record;
        // Clients that the admin token registered are writers.
        const role = (person === undefined ? undefined : this.clients.person(person)?.role) ?? 'writer';
        return { kind: 'client', id, digest, project, client, person, role };
      }
      case 'mac': {
        const machine = this.clients.machine(id);
        if (machine === undefined) return undefined;
        const { name: person, role } = machine.person;
        const client = `${person}@${machine.name}`;
        const { token_digest: digest, is_agent: isAgent } = machine;
        return { kind: 'machine', id, digest, person, role, client, isAgent };
      }
      case 'inv': {
        const found = this.clients.invitation(id);
        return (
          found && { kind: 'invitation', id, digest: found.token_digest, person: found.person.name, role: 'reader' }
        );
      }
      case 'adm': {
        const admin = this.admin();
        return id === admin?.id ? { kind: 'admin', ...admin, person: undefined, role: 'operator' } : undefined;
      }
      case 'ctl': {
        const kept = [this.control, this.nodes].find((each) => each?.id === id);
        const isNode = kept === this.nodes;
        return kept && { kind: 'control', digest: kept.digest, person: undefined, role: 'operator', isNode };
      }
    }
  }
}

/** Only `text` has the secret. A client that registers again passes its old id, to keep that. */
export function mintToken(kind: TokenKind) {
  const id = randomBytes(8).toString('hex');
  const secret = randomBytes(32).toString('hex');
  return { id, digest: sha256Hex(secret), text: (own = id): string => formatToken({ kind, id: own, secret }) };
}

/** Compares in constant time; both are 64 hex digits. */
const sameDigest = (one: string, other: string): boolean =>
  one.length === other.length && timingSafeEqual(Buffer.from(one), Buffer.from(other));

/** Whether the header carries a secret that the operator has chosen. */
export function hasBearerSecret(authorization: string | undefined, secret: string | undefined): boolean {
  return secret !== undefined && sameDigest(sha256Hex(authorization ?? ''), sha256Hex(`Bearer ${secret}`));
}
