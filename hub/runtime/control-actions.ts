/** Local control: the actions available to an operator on the hub's machine (PROTOCOL.md, section "Wire"). */
import * as z from 'zod';
import { limitsSchema, parseWithSchema } from '../../core/protocol/schemas';
import type { StampedEntry } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { parseRequest } from '../../core/protocol/requests';
import type { AdminRequest } from '../cluster/cluster-admin';
import type { ClusterNode } from '../cluster/open';
import { importEntries, importSchema } from '../engine/propose-entries';
import type { ControlAction } from '../server/http-routes';
import { type PeopleRequest, ADMIN_REQUEST_KINDS } from '../server/people-admin';
import type { SessionContext } from '../server/session';
import type { AccessChange } from '../state/commands';
import type { OpenedEngine } from './open-engine';

const client = z.object({ client_id: z.string() });
const query = z.object({ since: z.string().optional(), person: z.string().optional() });

export interface ControlDeps extends Pick<SessionContext, 'people' | 'clients' | 'audit'> {
  readonly opened: OpenedEngine;
  /** Begins shutdown. The response is sent before the hub exits. */
  readonly stop: () => void;
  readonly rotateAdmin: () => Promise<{ readonly token: string; readonly file: string }>;
  /** Creates a one-time code that signs the operator in to the web UI. */
  readonly pageCode: () => { readonly code: string; readonly port: number };
}

const taking =
  <T>(schema: z.ZodType<T>, act: (parsed: T) => Promise<object>): ControlAction =>
  (parameters) =>
    act(parseWithSchema(schema, parameters, 'invalid', 'Invalid request'));

export const createStopAction =
  (stop: () => void): ControlAction =>
  () => {
    stop();
    return Promise.resolve({ stopping: true });
  };

export function createControlActions(parts: ControlDeps): ReadonlyMap<string, ControlAction> {
  const grant = async (client_id: string, change: AccessChange): Promise<object> => ({
    client_id,
    access: await parts.clients.grant(client_id, change, 'control'),
  });
  const orders = ADMIN_REQUEST_KINDS.filter((kind) => kind !== 'join').map((kind): [string, ControlAction] => [
    kind,
    (parameters) => {
      const order = parseRequest({ ...parameters, kind, request: 0 }) as PeopleRequest;
      const identity = { kind: 'control', person: undefined, role: 'operator' } as const;
      return parts.people.handle(order, identity, 'this machine');
    },
  ]);
  const cluster = (): ClusterNode => {
    if (parts.opened.cluster !== undefined) return parts.opened.cluster;
    throw new HubError(
      'invalid',
      'This hub is not part of a cluster. To create one, start it with --peers, --advertise and --cluster-secret-file.',
    );
  };
  const change = async (request: AdminRequest): Promise<object> => {
    const message = await cluster().admin.run(request);
    parts.audit.note('cluster', { ...request, message });
    return { message };
  };
  const actions: Readonly<Record<string, ControlAction>> = {
    stop: createStopAction(() => parts.stop()),
    client_approve: taking(client, ({ client_id }) => grant(client_id, { approve: true })),
    client_grant: taking(client.extend(limitsSchema.shape), ({ client_id, ...limits }) => grant(client_id, { limits })),
    audit_here: taking(query, async (asked) => ({ lines: await parts.audit.read(asked) })),
    // The log is append-only, so a backup can safely copy everything up to this position while the hub is running.
    backup_point: () => Promise.resolve(parts.opened.engine.durableEnd()),
    import: taking(importSchema, async ({ entries }) => ({
      results: await importEntries(parts.opened.engine, entries as readonly StampedEntry[]),
    })),
    token_rotate: () => parts.rotateAdmin(),
    page_code: () => Promise.resolve(parts.pageCode()),
    peer_list: async () => ({ cluster: cluster().identity.cluster, peers: await cluster().members() }),
    peer_add: taking(z.object({ address: z.string() }), ({ address }) => change({ action: 'add', address })),
    peer_remove: taking(z.object({ peer: z.string() }), ({ peer }) => change({ action: 'remove', peer })),
    stepdown: () => change({ action: 'stepdown' }),
  };
  return new Map([...orders, ...Object.entries(actions)]);
}
