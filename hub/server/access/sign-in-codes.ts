/** The one-time codes that sign a browser in. Behind a load balancer, the browser may reach any node. */

import { createHmac, randomBytes } from 'node:crypto';
import * as z from 'zod';
import { onHubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { type SharingEngine, updateSharedItem } from '../../engine/shared-store';
import { findSharedItem } from '../../state/shared-items';

const LIFETIME_MS = 60_000;
const MAX_LOCAL_CODES = 1_000;
/** Limits on the codes that all nodes know, because each rewrites the client table. Others work on one node only. */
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

/** Returns undefined to leave the codes as they are. */
type Edit = (codes: readonly PendingCode[]) => readonly PendingCode[] | undefined;

const listValid = (value: unknown): readonly PendingCode[] =>
  (z.array(pendingCodeSchema).safeParse(value).data ?? []).filter(({ expiresAt }) => expiresAt >= Date.now());

/** Normalizes a code that a user entered, which may contain lowercase letters, spaces or look-alike characters. */
const normalizeCode = (text: string): string =>
  text.slice(0, 64).toUpperCase().replaceAll(/[\s-]/g, '').replaceAll('O', '0').replaceAll(/[IL]/g, '1');

export class SignInCodes {
  private readonly localCodes = new Map<string, PendingCode>();
  private readonly writes = new SerialQueue();
  /** The edits that wait for the write in progress to end. */
  private nextWrite: { readonly edits: Edit[]; readonly applied: Promise<ReadonlySet<Edit>> } | undefined;

  /**
   * @param getSigningKey returns a key that all nodes share. Digests are keyed, because a code is short enough to guess
   * from a plain hash.
   */
  constructor(
    private readonly engine: SharingEngine,
    private readonly getSigningKey: () => string,
  ) {}

  /** Creates a code such as `7K2QF-9MXTA`, valid for one minute. */
  async create(owner: CodeOwner): Promise<string> {
    // An admin's code is never shared, because each node has its own admin token.
    if (owner.kind !== 'admin' && this.engine.nodeId !== undefined) {
      const { code, pending } = this.generate(owner);
      if (await this.share(pending).catch(onHubError(() => false))) return code;
    }
    // Fall back to a code for this node only. Use a new one, because a failed write may still have stored the first.
    const { code, pending } = this.generate(owner);
    for (const [digest, { expiresAt }] of this.localCodes)
      if (expiresAt < Date.now() || this.localCodes.size >= MAX_LOCAL_CODES) this.localCodes.delete(digest);
    this.localCodes.set(pending.digest, pending);
    return code;
  }

  /**
   * Uses up a code, and returns its owner.
   * @returns undefined if the code is wrong, expired or used
   * @throws HubError if this node is too far behind to tell
   */
  async redeem(text: string): Promise<CodeOwner | undefined> {
    const digest = this.toDigest(text);
    const local = this.localCodes.get(digest);
    this.localCodes.delete(digest);
    if (local !== undefined) return local.expiresAt < Date.now() ? undefined : local.owner;
    if (this.engine.nodeId === undefined) return undefined;
    // Another node may just have created it.
    await this.engine.catchUp();
    const isMatch = (pending: PendingCode): boolean => pending.digest === digest;
    const found = listValid(findSharedItem(this.engine.clients.table, ITEM_KEY)?.value).find(isMatch);
    if (found === undefined) return undefined;
    const isFirst = await this.editShared((codes) =>
      codes.some(isMatch) ? codes.filter((pending) => !isMatch(pending)) : undefined,
    );
    return isFirst ? found.owner : undefined;
  }

  private share(pending: PendingCode): Promise<boolean> {
    return this.editShared((codes) => {
      const ownerCodeCount = codes.filter(({ owner }) => owner.id === pending.owner.id).length;
      return codes.length < MAX_SHARED_CODES && ownerCodeCount < MAX_SHARED_CODES_PER_OWNER
        ? [...codes, pending]
        : undefined;
    });
  }

  /**
   * Edits that arrive together share one write, because separate writes would conflict with each other.
   * @returns whether the edit has changed the codes
   */
  private async editShared(edit: Edit): Promise<boolean> {
    if (this.nextWrite === undefined) {
      const edits: Edit[] = [];
      this.nextWrite = { edits, applied: this.writes.run(() => this.write(edits)) };
    }
    const { edits, applied } = this.nextWrite;
    edits.push(edit);
    return (await applied).has(edit);
  }

  /** @returns the edits that have changed the codes */
  private async write(edits: readonly Edit[]): Promise<ReadonlySet<Edit>> {
    this.nextWrite = undefined;
    const applied = new Set<Edit>();
    await updateSharedItem(this.engine, ITEM_KEY, (value) => {
      applied.clear();
      let codes = listValid(value);
      for (const edit of edits) {
        const edited = edit(codes);
        if (edited === undefined) continue;
        codes = edited;
        applied.add(edit);
      }
      return applied.size > 0 ? codes : value;
    });
    return applied;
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
