/** The one-time codes that sign a browser in. Behind a load balancer, the browser may reach any node. */

import { createHmac, randomBytes } from 'node:crypto';
import * as z from 'zod';
import { onHubError } from '../../core/base/errors';
import { canShare, type SharingEngine, updateSharedItem } from '../engine/shared-store';
import { findSharedItem } from '../state/shared-items';

const LIFETIME_MS = 60_000;
const MAX_LOCAL_CODES = 1_000;
/** Each shared code rewrites the client table. Beyond these limits, a code works only on its own node. */
const MAX_SHARED_CODES = 200;
const MAX_SHARED_CODES_PER_OWNER = 10;
/** A base-32 alphabet that omits easily confused letters. */
const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const LENGTH = 10;
const ITEM_KEY = 'codes';

const pendingCodeSchema = z.object({
  digest: z.string(),
  owner: z.object({ kind: z.enum(['client', 'machine', 'admin']), id: z.string() }),
  expiresAt: z.number(),
});
type PendingCode = z.infer<typeof pendingCodeSchema>;
export type CodeOwner = PendingCode['owner'];

const listValid = (value: unknown): readonly PendingCode[] =>
  (z.array(pendingCodeSchema).safeParse(value).data ?? []).filter(({ expiresAt }) => expiresAt >= Date.now());

/** Normalizes a code that a user entered, which may contain lowercase letters, spaces or look-alike characters. */
const normalizeCode = (text: string): string =>
  text.slice(0, 64).toUpperCase().replaceAll(/[\s-]/g, '').replaceAll('O', '0').replaceAll(/[IL]/g, '1');

export class SignInCodes {
  private readonly localCodes = new Map<string, PendingCode>();

  /** @param getSigningKey returns a key that all nodes share. Without it, a short code could be found from its digest. */
  constructor(
    private readonly engine: SharingEngine,
    private readonly getSigningKey: () => string,
  ) {}

  /** Creates a code such as `7K2QF-9MXTA`, valid for one minute. */
  async create(owner: CodeOwner): Promise<string> {
    // Each node has its own admin token.
    if (owner.kind !== 'admin' && canShare(this.engine)) {
      const { code, pending } = this.generate(owner);
      if (await this.share(pending).catch(onHubError(() => false))) return code;
    }
    // A new code, because the other may have been stored after all.
    const { code, pending } = this.generate(owner);
    for (const [digest, { expiresAt }] of this.localCodes)
      if (expiresAt < Date.now() || this.localCodes.size >= MAX_LOCAL_CODES) this.localCodes.delete(digest);
    this.localCodes.set(pending.digest, pending);
    return code;
  }

  /** @returns undefined if the code is wrong, expired or used */
  async redeem(text: string): Promise<CodeOwner | undefined> {
    const digest = this.toDigest(text);
    const local = this.localCodes.get(digest);
    this.localCodes.delete(digest);
    if (local !== undefined) return local.expiresAt < Date.now() ? undefined : local.owner;
    if (!canShare(this.engine)) return undefined;
    // Another node may just have created it.
    await this.engine.catchUp().catch(onHubError(() => undefined));
    const isMatch = (pending: PendingCode): boolean => pending.digest === digest;
    const found = listValid(findSharedItem(this.engine.clients.table, ITEM_KEY)?.value).find(isMatch);
    if (found === undefined) return undefined;
    const isFirst = await updateSharedItem(this.engine, ITEM_KEY, (value) =>
      listValid(value).some(isMatch) ? listValid(value).filter((pending) => !isMatch(pending)) : value,
    );
    return isFirst ? found.owner : undefined;
  }

  private share(pending: PendingCode): Promise<boolean> {
    return updateSharedItem(this.engine, ITEM_KEY, (value) => {
      const codes = listValid(value);
      const ownCount = codes.filter(({ owner }) => owner.id === pending.owner.id).length;
      return codes.length < MAX_SHARED_CODES && ownCount < MAX_SHARED_CODES_PER_OWNER ? [...codes, pending] : value;
    });
  }

  private generate({ kind, id }: CodeOwner): { readonly code: string; readonly pending: PendingCode } {
    const letters = Array.from(randomBytes(LENGTH), (byte) => ALPHABET.charAt(byte % ALPHABET.length)).join('');
    const code = `${letters.slice(0, LENGTH / 2)}-${letters.slice(LENGTH / 2)}`;
    return { code, pending: { digest: this.toDigest(code), owner: { kind, id }, expiresAt: Date.now() + LIFETIME_MS } };
  }

  private toDigest(text: string): string {
    return createHmac('sha256', this.getSigningKey())
      .update(`ctx-page-code.v1\n${normalizeCode(text)}`)
      .digest('base64url');
  }
}
