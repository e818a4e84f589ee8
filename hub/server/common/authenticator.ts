/** Resolves an `Authorization` header to an identity, without ever logging or returning the token. */

import { timingSafeEqual } from 'node:crypto';
import { HubError } from '../../../core/base/errors';
import { formatUtcTime } from '../../../core/base/units';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { type ClientAccess, NO_ACCESS, type ReadFilter, toReadFilter } from '../../../core/model/protocol/read-access';
import { repositoryClientName, type Role } from '../../../core/model/protocol/roles';
import { JOB_TOKEN_KINDS } from '../../../core/model/protocol/sign-in';
import { parseToken, splitTrust, type Token, type TokenKind } from '../../../core/model/protocol/token';
import type { LogEngine } from '../../engine/log-engine';
import type { ClientDirectory } from '../../state/client-directory';
import { formatSessionOwner } from '../../state/ended-sessions';
import { findUnconfirmedError } from '../../state/unconfirmed-access';

/** A stored token, consisting of its public ID and the hex-encoded SHA-256 of its secret. */
export interface StoredToken {
  readonly id: string;
  readonly digest: string;
}

/**
 * How a caller authenticated, which decides its permissions. An identity's `kind` only says which record it is from.
 * `page` is a web UI session.
 */
export type Credential = SessionIdentity['credential'];

/**
 * A token's owner, including the owner's role and token digest at the time the session opened. If the role or digest
 * changes, the session is closed.
 */
interface Owner extends StoredToken {
  readonly role: Role;
  /** Set for a CI job that signed in with an ID token. */
  readonly isJob?: true;
  /** When a web UI session started, in milliseconds. This tells the token's sessions apart. */
  readonly webSessionStartMs?: number;
  /** Set for a web UI session that started while such sessions couldn't reply. It gains no rights. */
  readonly isOldWebSession?: boolean;
  /** When a web UI session ends, in milliseconds. */
  readonly webSessionEndMs?: number;
  /** When the token stops working, in RFC 3339 format. Signing in again can extend a user's tokens. */
  readonly expiresAt?: string | undefined;
}

export interface ClientIdentity extends Owner {
  readonly kind: 'client';
  readonly credential: 'client' | 'repository' | 'page';
  readonly project: string;
  readonly client: string;
  /** The user's name. Undefined for a client registered with the admin token. */
  readonly person: string | undefined;
}

export interface MachineIdentity extends Owner {
  readonly kind: 'machine';
  /** `host` is anyone who can read hub.json. No user or machine is stored for it. */
  readonly credential: 'machine' | 'agent' | 'page' | 'host';
  /** Set for a browser that signed in without ctx. */
  readonly isBrowser?: true;
  readonly person: string;
  /** The client name for this machine's projects, such as `ada@laptop`. */
  readonly client: string;
}

/**
 * An operator on the hub's machine, authenticated by the secret in hub.json. Or another hub process (`node`), which can
 * only read the audit log.
 */
interface ControlIdentity {
  readonly kind: 'control';
  readonly credential: 'control' | 'node';
  readonly digest?: string;
  readonly expiresAt?: undefined;
  readonly person: undefined;
  readonly role: 'operator';
}

/** The holder of the admin token, or a web UI session that was started on the hub's machine. */
interface AdminIdentity extends Owner {
  readonly kind: 'admin';
  readonly credential: 'admin' | 'page';
  readonly person: undefined;
}

interface InvitationIdentity extends Owner {
  readonly kind: 'invitation';
  readonly credential: 'invitation';
  readonly person: string;
}

export type SessionIdentity = ClientIdentity | MachineIdentity | InvitationIdentity | AdminIdentity;
export type WebIdentity = ClientIdentity | MachineIdentity | AdminIdentity;
export type Identity = SessionIdentity | ControlIdentity;

type OwnerReference = Pick<SessionIdentity, 'kind' | 'id' | 'webSessionStartMs'>;

export const LOCAL_OPERATOR: ControlIdentity = {
  kind: 'control',
  credential: 'control',
  person: undefined,
  role: 'operator',
};

/** The identity behind the reader token in hub.json. No user can be named `operator`, so no read limits apply. */
const HOST_READER = {
  kind: 'machine',
  credential: 'host',
  person: 'operator',
  client: 'operator',
  role: 'reader',
} as const;

/**
 * Returns the name to record in the audit log. This is the user's name or, for an unnamed operator, the type of
 * credential.
 */
export const getAuditName = (identity: Identity): string =>
  identity.person ?? (identity.kind === 'client' ? identity.client : identity.kind);

/**
 * A dummy token that is hashed in place of an invalid token, so that valid and invalid tokens take equally long to
 * check.
 */
const DUMMY_TOKEN: Token = { kind: 'cli', id: '0'.repeat(16), secret: '0'.repeat(64) };
/** A digest that matches no secret. */
const NO_DIGEST = 'f'.repeat(64);

const TOKEN_KINDS = { client: 'cli', machine: 'mac', invitation: 'inv', admin: 'adm' } as const;

/** Whether this is a CI job that signed in with an ID token. */
export const isJob = (identity: Identity): boolean => 'isJob' in identity;

export const hasExpired = (expiresAt: string | undefined): boolean =>
  expiresAt !== undefined && !(Date.parse(expiresAt) > Date.now());

const unlessExpired = (identity: Identity | undefined): Identity | undefined =>
  hasExpired(identity?.expiresAt) ? undefined : identity;

/**
 * Returns an error if this node may have missed that the caller's access has ended. The admin token and the control
 * secret aren't in the log, so an operator can still find out what is wrong.
 */
export function findTrustError(
  engine: Pick<LogEngine, 'getTokenTrustError' | 'clients'>,
  { kind, credential }: Identity,
): HubError | undefined {
  if (kind === 'admin' || kind === 'control') return undefined;
  const unconfirmedError = credential === 'host' ? undefined : findUnconfirmedError(engine.clients.table);
  return unconfirmedError ?? engine.getTokenTrustError();
}

export class Authenticator {
  constructor(
    private readonly clients: ClientDirectory,
    /** Returns the current admin token, which can be replaced while the hub is running. */
    private readonly getAdminToken: () => StoredToken | undefined,
    private readonly controlToken: StoredToken,
    private readonly getNodeToken?: () => StoredToken,
    private readonly readerToken?: StoredToken,
  ) {}

  /**
   * Authenticates a request.
   * @returns undefined for an invalid token, regardless of the reason
   */
  authenticate(authorization: string | undefined): Identity | undefined {
    return unlessExpired(this.authenticateEvenIfExpired(authorization));
  }

  /** Like {@link authenticate}, but only for renewing a token, or for telling its owner that it has expired. */
  authenticateEvenIfExpired(authorization: string | undefined): Identity | undefined {
    const bearerToken = authorization?.startsWith('Bearer ') === true ? authorization.slice('Bearer '.length) : '';
    // `curl` and Prometheus send the entire contents of admin.token, including the trust suffix.
    const token = parseToken(splitTrust(bearerToken).token);
    const { kind, id, secret } = token ?? DUMMY_TOKEN;
    const owner = this.findIdentity(kind, id);
    const isMatch = isSameDigest(sha256Hex(secret), owner?.digest ?? NO_DIGEST);
    return token !== undefined && isMatch ? owner : undefined;
  }

  /**
   * Returns a token's current owner without checking its secret. The caller must have already authenticated the request
   * some other way. A web UI session that was signed out has no owner.
   */
  findOwner(owner: OwnerReference): Identity | undefined {
    return unlessExpired(this.findOwnerEvenIfExpired(owner));
  }

  /** Like {@link findOwner}, but only for telling the owner that the token has expired. */
  findOwnerEvenIfExpired(owner: OwnerReference): Identity | undefined {
    const { kind, id, webSessionStartMs } = owner;
    if (webSessionStartMs !== undefined && this.clients.isSignedOut(formatSessionOwner(owner), webSessionStartMs))
      return undefined;
    return this.findIdentity(TOKEN_KINDS[kind], id);
  }

  /** Returns the current role of a session's owner. */
  role(identity: SessionIdentity): Role {
    return this.findOwner(identity)?.role ?? identity.role;
  }

  /** Returns a session's read limits, or undefined if it has none. */
  access(identity: SessionIdentity): ClientAccess | undefined {
    const job = this.findJob(identity);
    if (job !== undefined)
      return job.purpose === 'read' ? job.linkRecord.access : { origins: [job.linkRecord.project] };
    if (identity.kind === 'machine') return this.clients.person(identity.person)?.access;
    return identity.kind === 'client' ? this.clients.findActive(identity.id)?.access : undefined;
  }

  getReadFilter(identity: Identity): ReadFilter {
    if (identity.kind === 'admin' || identity.kind === 'control') return {};
    if (isJob(identity)) return this.findJob(identity) === undefined ? NO_ACCESS : toReadFilter(this.access(identity));
    if (identity.kind === 'machine') return toReadFilter(this.clients.person(identity.person)?.access);
    const record = identity.kind === 'client' ? this.clients.findActive(identity.id) : undefined;
    if (record === undefined) return NO_ACCESS;
    return toReadFilter(record.access, record.is_guest === true ? undefined : record.project);
  }

  private findJob(identity: Identity) {
    return 'isJob' in identity ? this.clients.job(identity.id) : undefined;
  }

  /** A job that shares acts as a repository token, and a job that reads acts as an agent token. */
  private findJobIdentity(kind: TokenKind, id: string): Identity | undefined {
    const job = this.clients.job(id);
    if (job === undefined || kind !== JOB_TOKEN_KINDS[job.purpose]) return undefined;
    const { project, client } = job.linkRecord;
    const owner = { id, digest: job.token_digest, expiresAt: job.expires_at, client, isJob: true } as const;
    return job.purpose === 'share'
      ? { kind: 'client', credential: 'repository', ...owner, project, person: undefined, role: 'writer' }
      : { kind: 'machine', credential: 'agent', ...owner, person: client, role: 'reader' };
  }

  private findIdentity(kind: TokenKind, id: string): Identity | undefined {
    switch (kind) {
      case 'cli': {
        const record = this.clients.findActive(id);
        if (record === undefined) return this.findJobIdentity(kind, id);
        // A link or mirror has no secret, and its digest is public. So it must never authenticate, even for a web UI
        // cookie.
        if (record.link !== undefined || record.mirror !== undefined) return undefined;
        const { token_digest: digest, project, client, person } = record;
        // Clients registered with the admin token are writers.
        const role = (person === undefined ? undefined : this.clients.person(person)?.role) ?? 'writer';
        const credential = client === repositoryClientName(project) ? 'repository' : 'client';
        return {
          kind: 'client',
          credential,
          id,
          digest,
          project,
          client,
          person,
          role,
          expiresAt: this.clients.getExpiry(record),
        };
      }
      case 'mac': {
        if (id === this.readerToken?.id) return { ...HOST_READER, id, digest: this.readerToken.digest };
        const machine = this.clients.machine(id);
        if (machine === undefined) return this.findJobIdentity(kind, id);
        const { name: person, role } = machine.person;
        const client = `${person}@${machine.name}`;
        const { token_digest: digest, expires_at: expiresAt } = machine;
        if (machine.is_browser === true)
          return {
            kind: 'machine',
            credential: 'page',
            isBrowser: true,
            id,
            digest,
            person,
            role,
            client,
            expiresAt,
          };
        const credential = machine.is_agent === true ? 'agent' : 'machine';
        return { kind: 'machine', credential, id, digest, person, role, client, expiresAt };
      }
      case 'inv': {
        const invitation = this.clients.invitation(id);
        return (
          invitation && {
            kind: 'invitation',
            credential: 'invitation',
            id,
            digest: invitation.token_digest,
            person: invitation.person.name,
            role: 'reader',
          }
        );
      }
      case 'adm': {
        const adminToken = this.getAdminToken();
        return id === adminToken?.id
          ? { kind: 'admin', credential: 'admin', ...adminToken, person: undefined, role: 'operator' }
          : undefined;
      }
      case 'ctl': {
        const storedToken = [this.controlToken, this.getNodeToken?.()].find((token) => token?.id === id);
        const credential = storedToken === this.controlToken ? 'control' : 'node';
        return storedToken && { ...LOCAL_OPERATOR, credential, digest: storedToken.digest };
      }
    }
  }
}

/** Compares two 64-digit hex digests in constant time. */
const isSameDigest = (left: string, right: string): boolean =>
  left.length === right.length && timingSafeEqual(Buffer.from(left), Buffer.from(right));

/** Whether the header's bearer token equals the configured secret. */
export function hasBearerSecret(authorization: string | undefined, secret: string | undefined): boolean {
  return secret !== undefined && isSameDigest(sha256Hex(authorization ?? ''), sha256Hex(`Bearer ${secret}`));
}

export const createSignInExpiredError = (
  expiresAt: string,
  advice = `Run "ctx join" with the hub's public address.`,
): HubError => new HubError('sign_in_expired', `Your sign-in expired on ${formatUtcTime(expiresAt)}.`, { advice });
