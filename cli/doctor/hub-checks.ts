/** The checks of the connection to the hub, step by step, and of the difference between the clocks. */
import path from 'node:path';
import { clientIdOf, type Connection, earlierFolder } from '../../core/client/state/connection-file';
import { STEP_ADVICE } from '../../core/client/transport/connect';
import { type HubSession, inSession, openSession } from '../../core/client/transport/hub-session';
import { addressesOf, keepAddresses } from '../../core/client/transport/address-failover';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { cursorOf } from '../../core/client/cache/project-cache';
import { CONNECT_STEPS, HubError, onFault } from '../../core/base/errors';
import type { Cursor } from '../../core/protocol/log-line';
import { findLocalHub, ownDataDir, statusRequest } from '../../core/machine/local-hub/control-client';
import type { ProgramIo } from '../../core/base/program-io';
import { parseStatus } from '../../core/protocol/responses';
import { isSkewed, shown } from '../common/output';
import { failed, type Finding, type Findings, ok, skipped, unreadable, warning } from './check-result';

/** What happened. The advice has its own line. */
const factOf = (error: HubError): string => shown(error.fact.replace(/\.$/, ''));

export async function checkConnection(
  connection: Connection | HubError | undefined,
  paths: ProjectPaths,
  { env }: ProgramIo,
): Promise<Finding> {
  if (connection instanceof HubError)
    return failed(factOf(connection), 'Register again: ctx connection register.', connection.code);
  if (connection !== undefined)
    return ok(`project ${connection.project} as ${connection.client} at ${shown(connection.hub_addr)}`);
  const earlier = await earlierFolder(paths, env);
  if (earlier === undefined) return skipped('not connected to a hub', 'Connect: ctx connection register');
  const since = `since it was moved or copied from ${shown(earlier.place)}`;
  return skipped(`not connected to a hub ${since}`, 'Keep the connection: ctx connection move');
}

/** Checks the hub on this machine, if there is one. Its operator gets details that clients do not get. */
export async function checkLocalHub(
  connection: Connection | HubError | undefined,
  { env }: ProgramIo,
): Promise<Finding> {
  const usual = await findLocalHub(ownDataDir(env));
  const file = connection instanceof HubError ? undefined : connection?.admin_token_file;
  const hub = usual.kind === 'stopped' && file !== undefined ? await findLocalHub(path.dirname(file)) : usual;
  if (hub.kind === 'stopped') return skipped('none is running');
  const next = 'Look at "ctx hub status" and the log of the hub.';
  if (hub.kind !== 'running') return warning(`${shown(hub.file.address)} is not ready`, next);
  const { address, engine, database, problems } = parseStatus((await statusRequest(hub.file)).body);
  const [problem] = problems;
  if (problem !== undefined) return warning(shown(problem), next);
  return ok(shown(`${address}, engine ${engine}${database === undefined ? '' : `, ${database}`}`));
}

/** What a hub says of itself, and whether its log still has the last entry read here, which it knows by its digest. */
export async function askHub(session: HubSession, cursor: Cursor | undefined) {
  const { hello, address } = session;
  const status = await session.status().catch(onFault((fault) => fault));
  if (hello.access?.pending === true) return { hello, address, status, history: 'unknown' as const };
  const same = { hello, address, status, history: 'same' as const };
  if (cursor === undefined) return same;
  return session.syncPage({ cursor, to: cursor }).then(
    () => same,
    onFault((fault) => ({ ...same, history: fault })),
  );
}

export type HubFacts = Awaited<ReturnType<typeof askHub>>;

interface Reached {
  readonly session: HubSession;
  /** Errors of the addresses that did not answer. */
  readonly unreached: readonly HubError[];
}

/** Tries all addresses at the same time, so that several silent ones take no longer than one. */
async function reach(connection: Connection, { signal }: ProgramIo): Promise<Reached | HubError> {
  const { token, trust, hub_id: hubId } = connection;
  const unreached: HubError[] = [];
  const tries = addressesOf(connection).map((address) =>
    openSession({ address, token, trust, hubId, signal }).catch(onFault((fault) => fault)),
  );
  for (const [at, attempt] of tries.entries()) {
    const session = await attempt;
    if (!(session instanceof HubError)) {
      for (const rest of tries.slice(at + 1)) void rest.then((other) => other instanceof HubError || other.terminate());
      return { session, unreached };
    }
    unreached.push(session);
  }
  return unreached[0] ?? new HubError('config', 'The connection has no address.', { step: 'address' });
}

/** The steps before the failed one succeeded. Those after it were not tried. */
function failedSteps(error: HubError): Findings {
  const at = CONNECT_STEPS.indexOf(error.step ?? 'protocol');
  const steps = CONNECT_STEPS.map((step, index) => {
    if (index !== at) return [step, index < at ? ok('worked') : skipped('not tried')] as const;
    return [step, failed(factOf(error), error.advice ?? STEP_ADVICE[step], error.code)] as const;
  });
  const none = skipped('no hub to ask');
  return { ...Object.fromEntries(steps), role: none, history: none, clock: none };
}

function workedSteps({ session: { address, hello }, unreached: [silent] }: Reached): Findings {
  const what = silent && `another address of this hub does not answer: ${factOf(silent)}`;
  return {
    address: what === undefined ? ok(address) : warning(what, STEP_ADVICE[silent?.step ?? 'tcp']),
    dns: ok('the name was resolved'),
    tcp: ok('connected'),
    tls: ok('it is the right hub'),
    http: ok('a hub answered'),
    auth: ok('the token is accepted'),
    protocol: ok(`hub ${shown(hello.hub)} uses protocol version ${hello.versions.join(', ')}`),
  };
}

function checkRole({ hello: { role }, status }: HubFacts): Finding {
  if (status instanceof HubError)
    return warning(`${role}; it did not report its status: ${shown(status.message)}`, 'Try again.');
  const [[problem], [trouble] = [], version] = [status.problems, status.troubles, status.version];
  if (problem === undefined) return ok(`${role}, version ${shown(version)}`);
  if (trouble === undefined)
    return warning(`the hub reports: ${shown(problem)}`, 'Ask its operator to run "ctx hub status".');
  return warning(`the hub reports: ${shown(trouble.what)}`, `Tell its operator: ${shown(trouble.next)}`);
}

function checkHistory({ hello, history }: HubFacts, connection: Connection, cursor: Cursor | undefined): Finding {
  const head = `#${hello.head.sequence}`;
  if (history === 'unknown') {
    const operator = `The hub's operator can approve it, on the hub's machine: ctx hub client approve ${clientIdOf(connection)}`;
    return warning("this client waits for the operator's approval: it can publish, but not read", operator);
  }
  if (cursor === undefined) return ok(`nothing read yet; the hub is at ${head}`);
  if (history === 'same') return ok(`read up to #${cursor.sequence}; the hub is at ${head}`);
  const restored = `the hub was restored: it is at ${head}, this project had read up to #${cursor.sequence}`;
  return warning(history.code === 'diverged' ? restored : shown(history.message), 'Read it again: ctx connection sync');
}

function checkClock({ clockOffsetMs }: HubSession): Finding {
  const seconds = Math.round(Math.abs(clockOffsetMs) / 1_000);
  const what = `this machine's clock is ${seconds} s ${clockOffsetMs > 0 ? 'behind' : 'ahead of'} the hub's`;
  if (!isSkewed(clockOffsetMs)) return ok(what);
  return warning(what, 'Set both clocks with NTP. Nothing is lost, but readers see that the times differ.');
}

export async function checkHub(connection: Connection, paths: ProjectPaths, io: ProgramIo): Promise<Findings> {
  const reached = await reach(connection, io);
  if (reached instanceof HubError) return failedSteps(reached);
  await keepAddresses(paths, io.env, connection, reached.session);
  return inSession(Promise.resolve(reached.session), async (session) => {
    const cursor = await cursorOf(paths, io.env).catch(onFault((fault) => fault));
    const isKnown = !(cursor instanceof HubError);
    const facts = await askHub(session, isKnown ? cursor : undefined);
    const history = isKnown ? checkHistory(facts, connection, cursor) : unreadable(cursor);
    return { ...workedSteps(reached), role: checkRole(facts), history, clock: checkClock(session) };
  });
}
