/** Decides what a user may send from the web UI. Each request is then handled as it is in a session. */

import { HubError } from '../../../core/base/errors';
import type { RequestKind } from '../../../core/model/protocol/requests';
import type { ReplyAccess } from '../../../core/model/protocol/web-api';
import type { SessionIdentity } from '../common/authenticator';
import { getUserName } from '../conversations/for-you';
import { hasPermission } from '../sessions/permissions';

const WEB_USER_REQUESTS: Partial<Record<RequestKind, 'page_reply' | 'page_done'>> = {
  reply: 'page_reply',
  note_erase: 'page_reply',
  user_names: 'page_reply',
  mentions_done: 'page_done',
  positions_add: 'page_done',
};

export function findReplyAccess(identity: SessionIdentity): ReplyAccess {
  if (getUserName(identity) === undefined) return 'no_user';
  if (identity.isOldWebSession === true) return 'old_session';
  return hasPermission(identity, 'page_reply') ? 'allowed' : 'reader';
}

const DENIALS: Readonly<Record<ReplyAccess, string>> = {
  allowed: "The web UI can't send this request.",
  reader: 'Your role is reader, so you can only read.',
  old_session: "This session can only read, because it started before the hub's upgrade. Sign in again.",
  no_user: 'This session has no user. Sign in as yourself.',
};

/** @throws HubError `forbidden` */
export function requireUserRequest(identity: SessionIdentity, kind: RequestKind): void {
  const access = findReplyAccess(identity);
  const action = WEB_USER_REQUESTS[kind];
  const hasUserRole = access === 'allowed' || access === 'reader';
  if (action === undefined || !hasUserRole || !hasPermission(identity, action))
    throw new HubError('forbidden', DENIALS[access]);
}
