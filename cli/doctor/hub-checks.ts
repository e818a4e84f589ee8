/** The `ctx doctor` checks that cover clock skew and each step of connecting to the hub. */

import path from 'node:path';
import { CONNECT_STEPS, HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import { readCursor } from '../../core/client/cache/project-cache';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import {
  getClientId,
  type Connection,
  findPreviousFolder,
  LOST_KEY_ADVICE,
  LOST_KEY_REASON,
  wasConnectedWithAnotherKey,
} from '../../core/client/state/connection-file';
import { findDepartedHub } from '../../core/client/state/departed-hub';
import { readAvailableHubs } from '../../core/client/state/joined-hubs';
import { listAddresses, saveAdvertisedAddresses } from '../../core/client/transport/address-failover';
import { STEP_ADVICE } from '../../core/client/transport/connect';
import { type HubSession, withSession, openSession } from '../../core/client/transport/hub-session';
import { openWithRenewal } from '../../core/client/transport/sign-in-renewal';
import { findLocalHub, localAddress, readLocalStatus } from '../../core/machine/local-hub/control-client';
import { defaultDataDir } from '../../core/machine/local-hub/default-data-dir';
import { LOCKOUT_ALERT } from '../../core/machine/local-hub/private-hub';
import { isClockSkewed } from '../../core/model/entry/clock-skew';
import { describeMirrorState } from '../../core/model/entry/mirror-notes';
import { escapeLine, formatAuthor } from '../../core/model/entry/untrusted-text';
import type { Cursor } from '../../core/model/protocol/log-line';
import type { PublicAddress } from '../../core/model/protocol/public-address';
import type { StatusInfo } from '../../core/model/protocol/responses';
import { sanitizeLine } from '../common/output';
import { explainWorktreeName } from '../common/worktree-name';
import {
  describeFailure,
  failedResult,
  type CheckResult,
  type CheckResults,
  okResult,
  skippedResult,
  unreadableResult,
  warningResult,
} from './check-result';

export async function checkConnection(
  connection: Connection | HubError | undefined,
  paths: ProjectPaths,
  { env }: ProgramIo,
): Promise<CheckResult> {
  if (connection instanceof HubError)
    return failedResult(describeFailure(connection), 'Register again: ctx connection register.', connection.code);
  const nameWarning = connection && explainWorktreeName(paths, connection.project);
  if (nameWarning !== undefined) return warningResult(nameWarning.problem, nameWarning.advice);
  if (connection !== undefined)
    return okResult(
      `project ${connection.project} as ${formatAuthor(connection.client)} at ${sanitizeLine(connection.hub_addr)}`,
    );
  const previousFolder = await findPreviousFolder(paths, env);
  if (previousFolder === undefined && (await wasConnectedWithAnotherKey(paths, env))) {
    const advice = `${LOST_KEY_ADVICE}. Register again: ctx connection register`;
    return warningResult(`not connected to a hub. ${LOST_KEY_REASON}`, advice);
  }
  if (previousFolder === undefined) return skippedResult('not connected to a hub', 'Connect: ctx init --share');
  const moveReason = `since it was moved or copied from ${sanitizeLine(previousFolder.realRoot)}`;
  return skippedResult(`not connected to a hub ${moveReason}`, 'Restore the connection: ctx connection move');
}

/** Returns the project's hub, or else a joined hub, or else the hub on this machine. */
export async function findHubToCheck(
  connection: Connection | HubError | undefined,
  { env }: ProgramIo,
): Promise<PublicAddress | undefined> {
  if (connection !== undefined && !(connection instanceof HubError))
    return { addresses: listAddresses(connection), trust: connection.trust };
  const [joinedHub] = await readAvailableHubs(env).catch(onHubError(() => []));
  if (joinedHub !== undefined) return joinedHub;
  const localHub = await findLocalHub(defaultDataDir(env)).catch(onHubError(() => undefined));
  return localHub?.kind === 'running'
    ? { addresses: [localAddress(localHub.file)], trust: localHub.file.trust }
    : undefined;
}

/**
 * Builds a warning that names each stale mirror. The hub's own alert only counts them, and may come after other alerts.
 */
function warnAboutMirrors({ mirrors = [], troubles = [] }: StatusInfo): CheckResult | undefined {
  const staleMirrors = mirrors.filter(({ stale }) => stale);
  if (staleMirrors.length === 0) return undefined;
  const problems = [
    ...troubles.filter(({ name }) => name !== 'mirror').map(({ what }) => what),
    staleMirrors.map((mirror) => `${mirror.project} is ${describeMirrorState(mirror)}`).join('; '),
  ];
  return warningResult(escapeLine(problems.join(' ')), "To see why, run this on the hub's machine: ctx hub mirror");
}

/** Checks the hub on this machine, if any. Local access reveals details that clients can't see. */
export async function checkLocalHub(
  connection: Connection | HubError | undefined,
  { env }: ProgramIo,
): Promise<CheckResult> {
  const defaultHub = await findLocalHub(defaultDataDir(env));
  const tokenFile = connection instanceof HubError ? undefined : connection?.admin_token_file;
  const isElsewhere = defaultHub.kind === 'stopped' && tokenFile !== undefined;
  const dataDir = isElsewhere ? path.dirname(tokenFile) : defaultDataDir(env);
  const hub = isElsewhere ? await findLocalHub(dataDir) : defaultHub;
  if (hub.kind === 'stopped') return skippedResult('not running');

  const departedHub = await findDepartedHub(env, dataDir);
  if (departedHub !== undefined)
    return warningResult(
      sanitizeLine(`${departedHub.notice} It is still running`),
      sanitizeLine(shellCommand`Stop it: ctx hub stop --data-dir ${dataDir}`),
    );

  const advice = 'Check "ctx hub status" and the hub log.';
  if (hub.kind !== 'running') return warningResult(`${sanitizeLine(hub.file.address)} is not ready`, advice);

  const status = await readLocalStatus(hub.file);
  const { address, engine, database, problems, troubles } = status;
  const lockout = troubles?.find(({ name }) => name === LOCKOUT_ALERT);
  if (lockout !== undefined) return warningResult(sanitizeLine(lockout.what), escapeLine(lockout.next));
  const [problem] = problems;
  if (problem !== undefined) return warnAboutMirrors(status) ?? warningResult(sanitizeLine(problem), advice);
  return okResult(sanitizeLine(`${address}, engine ${engine}${database === undefined ? '' : `, ${database}`}`));
}

/**
 * Fetches the hub's status, and compares digests to verify that the hub's log still contains the last entry that this
 * project received.
 */
export async function probeHub(session: HubSession, cursor: Cursor | undefined) {
  const { hello, address } = session;
  const status = await session.status().catch(onHubError((error) => error));
  if (hello.access?.pending === true) return { hello, address, status, history: 'unknown' as const };
  const matchingProbe = { hello, address, status, history: 'same' as const };
  if (cursor === undefined) return matchingProbe;
  return session.syncPage({ cursor, to: cursor }).then(
    () => matchingProbe,
    onHubError((error) => ({ ...matchingProbe, history: error })),
  );
}

export type HubProbe = Awaited<ReturnType<typeof probeHub>>;

interface ReachedHub {
  readonly session: HubSession;
  /** The errors from unreachable addresses. */
  readonly addressErrors: readonly HubError[];
}

/**
 * Connects to the first of the hub's addresses that works. All are tried concurrently, so that their timeouts overlap.
 */
async function reachHub(connection: Connection, { env, signal }: ProgramIo): Promise<ReachedHub | HubError> {
  const { token, trust, hub_id: hubId, move } = connection;
  const addressErrors: HubError[] = [];
  const attempts = listAddresses(connection).map((address) =>
    openWithRenewal({ env, signal }, connection, () =>
      openSession({ address, token, trust, hubId, move, signal }),
    ).catch(onHubError((error) => error)),
  );

  for (const [index, attempt] of attempts.entries()) {
    const session = await attempt;
    if (!(session instanceof HubError)) {
      for (const laterAttempt of attempts.slice(index + 1))
        void laterAttempt.then((otherSession) => {
          if (!(otherSession instanceof HubError)) otherSession.terminate();
        });
      return { session, addressErrors };
    }
    addressErrors.push(session);
  }
  return addressErrors[0] ?? new HubError('config', 'The connection has no address.', { step: 'address' });
}

/** Reports the steps before the failure as passed and the steps after it as skipped. */
function reportFailedSteps(error: HubError): CheckResults {
  const failedIndex = CONNECT_STEPS.indexOf(error.step ?? 'protocol');
  const steps = CONNECT_STEPS.map((step, index) => {
    if (index !== failedIndex)
      return [step, index < failedIndex ? okResult('passed') : skippedResult('not tried')] as const;
    return [step, failedResult(describeFailure(error), error.advice ?? STEP_ADVICE[step], error.code)] as const;
  });
  const notConnectedResult = skippedResult('no hub connection');
  return {
    ...Object.fromEntries(steps),
    role: notConnectedResult,
    history: notConnectedResult,
    clock: notConnectedResult,
  };
}

function reportPassedSteps({ session: { address, hello }, addressErrors: [addressError] }: ReachedHub): CheckResults {
  const warning = addressError && `one of the hub's addresses is unreachable: ${describeFailure(addressError)}`;
  return {
    address:
      warning === undefined ? okResult(address) : warningResult(warning, STEP_ADVICE[addressError?.step ?? 'tcp']),
    dns: okResult('hostname resolved'),
    tcp: okResult('connected'),
    tls: okResult('hub identity verified'),
    http: okResult('hub responded'),
    auth: okResult('token accepted'),
    protocol: okResult(`hub ${sanitizeLine(hello.hub)} uses protocol version ${hello.versions.join(', ')}`),
  };
}

function checkRole({ hello: { role }, status }: HubProbe): CheckResult {
  if (status instanceof HubError)
    return warningResult(`${role}; could not get the hub's status: ${sanitizeLine(status.message)}`, 'Try again.');
  const { version } = status;
  const [problem] = status.problems;
  const [alert] = status.troubles ?? [];
  if (problem === undefined) return okResult(`${role}, version ${sanitizeLine(version)}`);
  const mirrorWarning = warnAboutMirrors(status);
  if (mirrorWarning !== undefined) return mirrorWarning;
  if (alert === undefined)
    return warningResult(`the hub reports: ${sanitizeLine(problem)}`, 'Ask the hub operator to run "ctx hub status".');
  return warningResult(
    `the hub reports: ${sanitizeLine(alert.what)}`,
    `Tell the hub operator: ${sanitizeLine(alert.next)}`,
  );
}

function checkHistory({ hello, history }: HubProbe, connection: Connection, cursor: Cursor | undefined): CheckResult {
  const headLabel = `#${hello.head.sequence}`;
  if (history === 'unknown') {
    const advice = `Ask the operator to run this on the hub's machine: ctx hub client approve ${getClientId(connection)}`;
    return warningResult('this client is awaiting operator approval and can publish but not read', advice);
  }
  if (cursor === undefined) return okResult(`nothing read yet; the hub is at ${headLabel}`);
  if (history === 'same') return okResult(`read up to #${cursor.sequence}; the hub is at ${headLabel}`);
  const restoredMessage = `the hub was restored: it is at ${headLabel}, but this project had read up to #${cursor.sequence}`;
  return warningResult(
    history.code === 'diverged' ? restoredMessage : sanitizeLine(history.message),
    'Sync again: ctx sync',
  );
}

function checkClock({ clockOffsetMs }: HubSession): CheckResult {
  const offsetSeconds = Math.round(Math.abs(clockOffsetMs) / 1_000);
  const message = `this machine's clock is ${offsetSeconds} s ${clockOffsetMs > 0 ? 'behind' : 'ahead of'} the hub's`;
  if (!isClockSkewed(clockOffsetMs)) return okResult(message);
  return warningResult(message, 'Sync both clocks with NTP. No data is lost, but timestamps will be inconsistent.');
}

export async function checkHub(connection: Connection, paths: ProjectPaths, io: ProgramIo): Promise<CheckResults> {
  const reachedHub = await reachHub(connection, io);
  if (reachedHub instanceof HubError) return reportFailedSteps(reachedHub);
  await saveAdvertisedAddresses(paths, io.env, connection, reachedHub.session);
  return withSession(Promise.resolve(reachedHub.session), async (session) => {
    const cursor = await readCursor(paths, io.env).catch(onHubError((error) => error));
    const isCursorReadable = !(cursor instanceof HubError);
    const probe = await probeHub(session, isCursorReadable ? cursor : undefined);
    const history = isCursorReadable ? checkHistory(probe, connection, cursor) : unreadableResult(cursor);
    return { ...reportPassedSteps(reachedHub), role: checkRole(probe), history, clock: checkClock(session) };
  });
}
