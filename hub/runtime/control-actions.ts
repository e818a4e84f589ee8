/** Local control: the actions available to an operator on the hub's machine (docs/reference/protocol/wire.md#wire). */

import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import type { StampedEntry } from '../../core/model/entry/entry';
import { parseRequest } from '../../core/model/protocol/requests';
import { limitsSchema, parseWithSchema } from '../../core/model/protocol/schemas';
import { createChatActions } from '../chat/chat-actions';
import type { ChatAdmin } from '../chat/chat-admin';
import type { AdminRequest } from '../cluster/cluster-admin';
import type { ClusterNode } from '../cluster/open';
import { importEntries, importNotes, importNotesSchema, importSchema } from '../engine/import-entries';
import { reportUnconfirmedNodes } from '../engine/log-engine';
import { createMirrorActions } from '../mirror/mirror-actions';
import type { MirrorService } from '../mirror/mirror-service';
import { createOrganizationActions } from '../mirror/organization/organization-actions';
import type { OrganizationService } from '../mirror/organization/organization-service';
import { LOCAL_OPERATOR } from '../server/common/authenticator';
import type { ControlAction } from '../server/http/http-routes';
import {
  ADMIN_REQUESTS,
  type AdminContext,
  handleAdminRequest,
  type HubAdminRequest,
} from '../server/sessions/admin-requests';
import type { AccessChange } from '../state/commands';
import { isAccessUnconfirmed, listAccess } from '../state/unconfirmed-access';
import { confirmAccess } from './confirm-access';
import type { OpenedEngine } from './open-engine';

const clientIdSchema = z.object({ client_id: z.string() });
const auditQuerySchema = z.object({ since: z.string().optional(), person: z.string().optional() });

export interface RotatedToken {
  readonly token: string;
  readonly file: string;
  readonly engine: string;
  /** The nodes whose admin token wasn't replaced, unless they read the same file. */
  readonly other_nodes: readonly string[];
}

export interface ControlDeps extends AdminContext {
  readonly openedEngine: OpenedEngine;
  readonly mirrors: MirrorService;
  readonly organizations: OrganizationService;
  readonly chats: ChatAdmin;
  /** Begins shutdown. The response is sent before the hub exits. */
  readonly stop: () => void;
  readonly dismissLoss: () => Promise<boolean>;
  readonly rotateAdminToken: () => Promise<RotatedToken>;
  /** Creates a one-time code that signs the operator in to the web UI. */
  readonly createSignInCode: () => Promise<{ readonly code: string; readonly port: number }>;
}

const createAction =
  <T>(schema: z.ZodType<T>, handle: (parameters: T) => Promise<object>): ControlAction =>
  (parameters) =>
    handle(parseWithSchema(schema, parameters, 'invalid', 'Invalid request'));

export const createStopAction =
  (stop: () => void): ControlAction =>
  () => {
    stop();
    return Promise.resolve({ stopping: true });
  };

export function createControlActions(deps: ControlDeps): ReadonlyMap<string, ControlAction> {
  const grant = async (client_id: string, change: AccessChange): Promise<object> => ({
    client_id,
    access: await deps.clientAdmin.grant(client_id, change, 'control'),
    ...(await reportUnconfirmedNodes(deps.engine)),
  });

  const adminKinds = Object.keys(ADMIN_REQUESTS).filter((kind) => kind !== 'join');
  const adminActions = adminKinds.map((kind): [string, ControlAction] => [
    kind,
    (parameters) => {
      const request = parseRequest({ ...parameters, kind, request: 0 }) as HubAdminRequest;
      return handleAdminRequest(deps, request, LOCAL_OPERATOR, { from: 'this machine' });
    },
  ]);

  const requireCluster = (): ClusterNode => {
    if (deps.openedEngine.cluster !== undefined) return deps.openedEngine.cluster;
    throw new HubError(
      'invalid',
      'This hub is not part of a cluster. To create one, start it with --peers, --advertise and --cluster-secret-file.',
    );
  };
  const changeCluster = async (request: AdminRequest): Promise<object> => {
    const message = await requireCluster().admin.run(request);
    deps.audit.note('cluster', { ...request, message });
    return { message };
  };

  const actions: Readonly<Record<string, ControlAction>> = {
    stop: createStopAction(() => deps.stop()),
    client_approve: createAction(clientIdSchema, ({ client_id }) => grant(client_id, { approve: true })),
    client_grant: createAction(clientIdSchema.extend(limitsSchema.shape), ({ client_id, ...limits }) =>
      grant(client_id, { limits }),
    ),
    audit_here: createAction(auditQuerySchema, async (query) => ({ lines: await deps.audit.read(query) })),
    // The log is append-only, so a backup can safely copy everything up to this position while the hub is running.
    backup_point: () => Promise.resolve(deps.openedEngine.engine.durableEnd()),
    import: createAction(importSchema, async ({ entries }) => ({
      results: await importEntries(deps, entries as readonly StampedEntry[]),
    })),
    import_notes: createAction(importNotesSchema, async ({ notes }) => ({ results: await importNotes(deps, notes) })),
    ...createMirrorActions(deps.mirrors),
    ...createOrganizationActions(deps.organizations, deps.mirrors),
    ...createChatActions(deps.chats),
    loss_dismiss: async () => {
      const dismissed = await deps.dismissLoss();
      if (dismissed) deps.audit.note('loss_dismissed');
      return { dismissed };
    },
    access_list: async () => {
      await deps.engine.catchUp();
      const { table } = deps.engine.clients;
      return { waiting: isAccessUnconfirmed(table), access: listAccess(table) };
    },
    access_confirm: async () => {
      if (await confirmAccess(deps.engine)) deps.audit.note('access_confirmed');
      return {};
    },
    token_rotate: () => deps.rotateAdminToken(),
    page_code: () => deps.createSignInCode(),
    peer_list: async () => ({ cluster: requireCluster().identity.cluster, peers: await requireCluster().members() }),
    peer_add: createAction(z.object({ address: z.string() }), ({ address }) =>
      changeCluster({ action: 'add', address }),
    ),
    peer_remove: createAction(z.object({ peer: z.string() }), ({ peer }) => changeCluster({ action: 'remove', peer })),
    stepdown: () => changeCluster({ action: 'stepdown' }),
  };
  return new Map([...adminActions, ...Object.entries(actions)]);
}
