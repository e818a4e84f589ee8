/** A sign-in link is an invitation that only a browser can redeem. The browser becomes one of the user's machines. */

import { randomBytes, timingSafeEqual } from 'node:crypto';
import { sha256Hex } from '../../core/machine/files/sha256';
import { LINK_SECRET_PREFIX } from '../../core/model/protocol/browser-sign-in';
import type { Sender } from '../network/origin-guard';
import { withJoined } from '../state/people';
import type { InvitationRecord, MachineRecord } from '../state/records';
import { proposeIfEffective, type SignInContext } from './sign-in-context';

export const LINKS_DISABLED = 'This hub requires single sign-on, so sign-in links are disabled.';

export const createLinkSecret = (): string => LINK_SECRET_PREFIX + randomBytes(16).toString('hex');

/**
 * Derives the invitation record for a link. A token's digest is the hash of 64 hex digits, and this digest isn't. So no
 * token matches the invitation.
 */
export const deriveLinkRecord = (secret: string): Pick<InvitationRecord, 'id' | 'token_digest' | 'is_browser'> => ({
  id: sha256Hex(`ctx-browser-link-id.v1\n${secret}`).slice(0, 16),
  token_digest: sha256Hex(`ctx-browser-link.v1\n${secret}`),
  is_browser: true,
});

/** A browser has a session but no token, so its digest is random. */
export const createBrowserMachine = (now: Date): MachineRecord => ({
  id: randomBytes(8).toString('hex'),
  name: 'browser',
  token_digest: randomBytes(32).toString('hex'),
  joined_at: now.toISOString(),
  is_browser: true,
});

/** Whether a link has signed this very browser in. Opening it again then shows nothing suspicious. */
export const wasRedeemedBy = ({ engine }: SignInContext, secret: string, machineId: string): boolean =>
  engine.clients.invitation(deriveLinkRecord(secret).id)?.used?.machine === machineId;

/**
 * Redeems a sign-in link, which adds the browser to its user's machines.
 * @returns the new machine's ID, or undefined if the hub doesn't know the link
 * @throws HubError if the link was used or has expired
 */
export async function redeemLink(context: SignInContext, secret: string, sender: Sender): Promise<string | undefined> {
  const { engine, audit } = context;
  const { id, token_digest } = deriveLinkRecord(secret);
  // Another node may just have created the link.
  await engine.refreshClients?.();
  const invitation = engine.clients.invitation(id);
  if (invitation === undefined || !timingSafeEqual(Buffer.from(invitation.token_digest), Buffer.from(token_digest)))
    return undefined;
  const machine = createBrowserMachine(context.now());
  await proposeIfEffective(context, { kind: 'join', invitationId: id, machine, from: sender.from }, withJoined);
  const { name } = engine.clients.machine(machine.id) ?? machine;
  audit.note('join', { by: invitation.person.name, machine: name, ...sender });
  return machine.id;
}
