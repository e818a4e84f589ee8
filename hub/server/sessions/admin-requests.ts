/** Declares each admin request once: who may send it, what it costs and what handles it. */

import { formatPublicAddress, type PublicAddress } from '../../../core/model/protocol/public-address';
import type { Request, RequestKind } from '../../../core/model/protocol/requests';
import type { Role } from '../../../core/model/protocol/roles';
import { reportUnconfirmedNodes } from '../../engine/log-engine';
import type { Sender } from '../../network/origin-guard';
import type { ProviderKeys } from '../../sign-in/provider-keys';
import type { AuditReader } from '../access/audit-reader';
import { acceptCheckout, findProjects } from '../access/checkout-requests';
import type { ClientAdmin } from '../access/client-admin';
import type { MirrorAdmin } from '../access/mirror-admin';
import type { AdminResponse, PeopleAdmin } from '../access/people-admin';
import { linkAccount, linkRepository } from '../access/sign-in-admin';
import type { Credential, Identity } from '../common/authenticator';
import { type ForYouContext, listUnsubscribed } from '../conversations/for-you';
import { listUserNames } from '../conversations/mention-names';
import { addDoneMentions, addPositions, listPositions } from '../conversations/positions';
import type { EntryMarker } from '../entries/entry-marker';
import { listHideNotices } from '../entries/hide-reports';

export interface AdminContext extends ForYouContext {
  readonly clientAdmin: ClientAdmin;
  readonly peopleAdmin: PeopleAdmin;
  readonly mirrorAdmin: MirrorAdmin;
  readonly entryMarker: EntryMarker;
  readonly auditReader: AuditReader;
  readonly keys: ProviderKeys;
  readonly getAddress: () => PublicAddress;
}

export interface AccessRule {
  /** The minimum role for each credential. Credentials that aren't listed are denied. */
  readonly permissions: Readonly<Partial<Record<Credential, Role>>>;
  /**
   * The rate limit cost, as an equivalent number of published entries. Some requests rewrite the client table or read
   * the audit log. Others append to the audit log, where a flood would rotate out older lines. The costs are low enough
   * for an operator to invite a large team all at once.
   */
  readonly cost?: number;
}

/** A request that a session doesn't handle itself is an admin request, and needs a row in {@link ADMIN_REQUESTS}. */
type AdminRequestKind = Exclude<RequestKind, 'publish' | 'listen' | 'sync' | 'status' | 'page_code' | 'register'>;
type AdminRequests = { readonly [K in AdminRequestKind]: Extract<Request, { kind: K }> };
export type HubAdminRequest = AdminRequests[AdminRequestKind];

interface AdminRequestRule<K extends AdminRequestKind> extends AccessRule {
  /** Whether an operator can also send the request from the web UI, over HTTP. */
  readonly isInWebUi?: true;
  readonly handle: (
    context: AdminContext,
    request: AdminRequests[K],
    caller: Identity,
    sender: Sender,
  ) => AdminResponse | Promise<AdminResponse>;
}

const WRITERS = { client: 'writer', machine: 'writer' } as const;
const OPERATORS = { client: 'operator', machine: 'operator', admin: 'operator' } as const;

export const ADMIN_REQUESTS: { readonly [K in AdminRequestKind]: AdminRequestRule<K> } = {
  mark: {
    // A machine token has no project, so it owns no entries.
    permissions: { ...OPERATORS, client: 'writer' },
    cost: 5,
    isInWebUi: true,
    handle: async ({ entryMarker }, request, caller) => ({
      kind: 'marked',
      ...(await entryMarker.mark(request, caller)),
    }),
  },
  unhide_notes: {
    permissions: OPERATORS,
    cost: 5,
    isInWebUi: true,
    handle: async ({ entryMarker }, { of }, caller) => ({
      kind: 'unhide_notes',
      ...(await entryMarker.listUnhideNotes(of, caller)),
    }),
  },
  reply: {
    permissions: WRITERS,
    cost: 5,
    handle: async ({ entryMarker }, { to, text, format, stance, note_id }, caller) => ({
      kind: 'replied',
      ...(await entryMarker.reply(to, { text, format, stance, note_id }, caller)),
    }),
  },
  notes_check: {
    permissions: { client: 'reader', machine: 'reader' },
    cost: 1,
    handle: async ({ entryMarker, engine }, { ids }, caller) => ({
      kind: 'note_states',
      notes: await entryMarker.checkNotes(ids, caller),
      head: engine.head().sequence,
    }),
  },
  note_resend: {
    permissions: WRITERS,
    cost: 1,
    handle: async ({ entryMarker, engine }, { id, text }, caller) => ({
      kind: 'note_states',
      notes: await entryMarker.resendNote(id, text, caller),
      head: engine.head().sequence,
    }),
  },
  note_erase: {
    permissions: WRITERS,
    cost: 5,
    handle: async ({ entryMarker }, { sequence }, caller) => ({
      kind: 'marked',
      ...(await entryMarker.eraseOwnNote(sequence, caller)),
    }),
  },
  retract_again: {
    permissions: { client: 'writer' },
    cost: 5,
    handle: async ({ entryMarker }, version, caller) => ({
      kind: 'marked',
      ...(await entryMarker.retractAgain(version, caller)),
    }),
  },
  hide_notices: {
    permissions: { client: 'reader' },
    cost: 5,
    handle: async (context, _request, caller) => {
      // Read the revision first, so that a client fetches again if the list changes meanwhile.
      const revision = caller.kind === 'client' ? context.hiddenEntries.getHideRevision(caller.project) : undefined;
      return { kind: 'hide_notices', revision: revision ?? '', notices: await listHideNotices(context, caller) };
    },
  },
  join: {
    permissions: { invitation: 'reader' },
    handle: ({ peopleAdmin }, { machine }, caller, sender) => peopleAdmin.redeemInvitation(machine, caller, sender),
  },
  project_find: {
    permissions: { machine: 'reader', admin: 'reader' },
    cost: 1,
    handle: async (context, { checkout }, caller) => ({
      kind: 'projects_found',
      projects: await findProjects(context, checkout, caller),
    }),
  },
  checkout_check: {
    permissions: { repository: 'writer' },
    cost: 5,
    handle: async (context, request, caller) => ({
      kind: 'checkout_checked',
      accepted: await acceptCheckout(context, request, caller),
    }),
  },
  client_list: {
    permissions: OPERATORS,
    handle: ({ clientAdmin }) => ({ kind: 'clients', ...clientAdmin.list() }),
  },
  client_revoke: {
    permissions: OPERATORS,
    cost: 5,
    handle: async ({ clientAdmin, engine }, { client_id }, caller) => {
      await clientAdmin.revokeIfAllowed(client_id, caller);
      return { kind: 'revoked', client_id, ...(await reportUnconfirmedNodes(engine)) };
    },
  },
  person_invite: {
    permissions: OPERATORS,
    cost: 5,
    isInWebUi: true,
    handle: ({ peopleAdmin }, request, caller, sender) => peopleAdmin.invite(request, caller, sender),
  },
  person_list: {
    permissions: OPERATORS,
    handle: ({ peopleAdmin }) => peopleAdmin.describePeople(),
  },
  user_names: {
    permissions: { client: 'reader', machine: 'reader' },
    cost: 1,
    handle: (context, { entry }, caller) => ({ kind: 'user_names', ...listUserNames(context, caller, entry) }),
  },
  positions_get: {
    permissions: { client: 'reader', machine: 'reader' },
    cost: 1,
    handle: (context, _request, caller) => ({ kind: 'positions', positions: listPositions(context, caller) }),
  },
  positions_add: {
    permissions: { client: 'reader', machine: 'reader' },
    cost: 1,
    handle: async (context, { positions }, caller) => {
      await addPositions(context, positions, caller);
      return { kind: 'positions_added' };
    },
  },
  mentions_done: {
    permissions: { client: 'reader', machine: 'reader' },
    cost: 5,
    handle: async (context, { done }, caller) => {
      await addDoneMentions(context, done, caller);
      return { kind: 'mentions_done' };
    },
  },
  for_you: {
    permissions: { client: 'reader', machine: 'reader' },
    cost: 5,
    handle: listUnsubscribed,
  },
  person_role: {
    permissions: OPERATORS,
    cost: 5,
    isInWebUi: true,
    handle: async ({ peopleAdmin, engine }, request, caller) => ({
      ...(await peopleAdmin.changeRole(request, caller)),
      ...(await reportUnconfirmedNodes(engine)),
    }),
  },
  person_remove: {
    permissions: OPERATORS,
    cost: 5,
    isInWebUi: true,
    handle: async ({ peopleAdmin, engine }, request, caller) => ({
      ...(await peopleAdmin.remove(request, caller)),
      ...(await reportUnconfirmedNodes(engine)),
    }),
  },
  person_identity: {
    permissions: { machine: 'operator' },
    cost: 5,
    handle: async (context, request, caller) => ({
      kind: 'identity',
      ...(await linkAccount(context, request, caller)),
    }),
  },
  link: {
    permissions: { machine: 'operator' },
    cost: 5,
    handle: async (context, request, caller) => ({
      kind: 'linked',
      ...(await linkRepository(context, request, caller)),
    }),
  },
  address: {
    permissions: { client: 'reader', machine: 'reader', admin: 'reader' },
    handle: ({ getAddress }) => ({ kind: 'address', address: formatPublicAddress(getAddress()) }),
  },
  audit: {
    permissions: OPERATORS,
    cost: 100,
    handle: async ({ auditReader }, query) => ({ kind: 'audit', ...(await auditReader.read(query)) }),
  },
};

export const isAdminRequest = (request: Request): request is HubAdminRequest =>
  Object.hasOwn(ADMIN_REQUESTS, request.kind);

/**
 * Handles a request. The caller must have checked permissions.
 * @throws HubError if the request is rejected
 */
export async function handleAdminRequest<K extends AdminRequestKind>(
  context: AdminContext,
  request: AdminRequests[K] & { readonly kind: K },
  caller: Identity,
  sender: Sender,
): Promise<AdminResponse> {
  return ADMIN_REQUESTS[request.kind].handle(context, request, caller, sender);
}
