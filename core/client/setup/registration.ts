/**
 * Connects a project to a hub: requests a token, verifies it, and saves the signed connection.
 *
 * There are two ways to get a token: `registerWithAdminToken` and `registerWithJoinedHub`. Both run `saveRegistration`.
 */

import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { AskGit } from '../../base/ask-git';
import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { pluralize } from '../../base/units';
import type { Env } from '../../machine/files/platform';
import { rememberAnswers } from '../../machine/git/answers';
import { PROJECT_FILE } from '../../machine/git/project-settings';
import { readRepositoryIdentity } from '../../machine/git/repository-identity';
import { defaultDataDir } from '../../machine/local-hub/default-data-dir';
import { readHubFile } from '../../machine/local-hub/hub-file';
import { toUserAndMachine } from '../../model/entry/entry';
import { getRuleEntryId } from '../../model/entry/rule-id';
import { withSalt } from '../../model/entry/salts';
import { isLoopbackHost, parseHubAddress } from '../../model/protocol/hub-address';
import type { Subscription } from '../../model/protocol/read-access';
import type { RepositoryIdentity } from '../../model/protocol/repository-identity';
import { CERTIFICATE_AUTHORITY, splitTrust, type Trust } from '../../model/protocol/token';
import { replaceConnection } from '../cache/cache-lifecycle';
import { startReadMarks } from '../cache/read-marks';
import { readCachedRepositoryId } from '../history/provenance';
import { readVersions } from '../outbox/entry-versions';
import { Outbox } from '../outbox/outbox';
import type { SharedRecord } from '../outbox/share-ledger';
import type { ProjectPaths } from '../project/project-directory';
import { isProjectFileCommitted } from '../project/project-file';
import { suggestProjectName } from '../project/project-name';
import {
  buildFolderClientName,
  getClientId,
  filterOtherUsers,
  readOwnConnection,
  checkConnectionWritable,
  writeConnection,
  type Connection,
} from '../state/connection-file';
import { archiveLedger, ensureHubFolder } from '../state/hub-folder';
import type { JoinedHub } from '../state/joined-hubs';
import { openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession, openSession } from '../transport/hub-session';
import { carryRetractions, readProjectIds } from './carry-retractions';
import { chooseProject, type MatchingProject, type ProjectChoice, saveProjectChoice } from './choose-project';
import { openJoinedSession } from './join';
import { type FindProjectUse, findUseByClients, findUseByEntries } from './project-use';
import { readRemoteHostId } from './remote-host';

interface RegistrationOptions {
  /** The name that the user chose. For the default, see {@link chooseProject}. */
  readonly project?: string | undefined;
  /** Receives warnings about the project's name. */
  readonly onNotice?: ((message: string) => void) | undefined;
  /** Receives routine messages. */
  readonly log?: ((message: string) => void) | undefined;
  /** Changes to the subscription. Setting a field to `undefined` removes that filter. */
  readonly subscription?: Subscription;
  readonly signal?: AbortSignal | undefined;
  readonly askGit?: AskGit | undefined;
}

/** A registration that uses the admin token, which is never stored. Addresses must be normalized. */
export interface Registration extends RegistrationOptions {
  readonly address: string;
  /** The admin token exactly as issued by the hub, including the trust suffix. */
  readonly adminToken: string;
  /** The file that the admin token was read from. */
  readonly adminTokenFile?: string | undefined;
  /** The data directory in which this user's own hub runs, if it isn't the default one or has the token's file. */
  readonly dataDir?: string;
  readonly client: string;
  /**
   * The client name to use if another folder is already connected as `client`. Using a different name avoids revoking
   * that folder's token.
   */
  readonly fallbackClient?: string | undefined;
  /**
   * The client name to use instead if the hub already knows this project under it. Keeping that name lets the user
   * retract the entries that they shared before.
   */
  readonly formerClient?: string | undefined;
  /** Additional addresses for the same hub. */
  readonly peers?: readonly string[];
}

export interface RegistrationResult {
  readonly connection: Connection;
  readonly clientId: string;
  /** Whether this registration replaced another folder's registration and revoked that folder's token. */
  readonly replaced: boolean;
  /** Whether the client can't read until an operator approves it. */
  readonly isPending: boolean;
  /** Other users who share under the same project name. */
  readonly others: readonly string[];
  /** Set if another repository uses the same project name: its users, and a suggestion for another name. */
  readonly taken?: { readonly by: readonly string[]; readonly free: string } | undefined;
}

/** A token that the hub has issued for the project. */
interface IssuedToken extends Awaited<ReturnType<HubSession['register']>> {
  readonly choice: ProjectChoice;
  readonly client: string;
  readonly address: string;
  readonly peers: readonly string[];
  readonly trust: Trust;
  readonly wasRegistered: boolean;
  readonly adminTokenFile?: string | undefined;
}

const MAX_TAKEN_NAMES = 20;

/** The number of attempts to use a newly issued token, and the delay after the first attempt. */
const MAX_ATTEMPTS = 5;
const FIRST_RETRY_DELAY_MS = 200;

/** Verifies a new token, with retries. In a cluster, the token may take a moment to reach every node. */
async function verifyToken({ address, token, trust }: IssuedToken, signal: AbortSignal | undefined) {
  for (let attempt = 1; ; attempt++) {
    const sessionPromise = openSession({ address, token, trust, signal });
    const hello = await withSession(sessionPromise, (session) => Promise.resolve(session.hello)).catch(
      onHubError((error) => {
        if (attempt === MAX_ATTEMPTS) throw error;
      }, 'unauthenticated'),
    );
    if (hello !== undefined) return hello;
    await delay(FIRST_RETRY_DELAY_MS * 2 ** (attempt - 1), undefined, { signal });
  }
}

/**
 * Returns the folder's own connection. An unreadable connection is treated as missing, because it's about to be
 * replaced.
 */
export const readPreviousConnection = (paths: ProjectPaths, env: Env): Promise<Connection | undefined> =>
  readOwnConnection(paths, env).catch(onHubError(() => undefined, 'config'));

/** What a project has on its hub, which it leaves behind if it connects to another, such as its team's. */
export interface PreviousHub {
  readonly id: string;
  readonly address: string;
  /** The entries and rules that its readers have. A retracted one must not be offered to new readers. */
  readonly sharedIds: readonly string[];
}

/** Call this before registering, which archives the ledger. */
export async function readPreviousHub(paths: ProjectPaths, env: Env): Promise<PreviousHub | undefined> {
  const connection = await readPreviousConnection(paths, env);
  if (connection === undefined) return undefined;

  // Registering is also how a user recovers from damaged files.
  const versions = await readVersions(ensureHubFolder(paths, env)).catch(onHubError(() => undefined));
  const sharedIds: string[] = [];
  for (const chain of new Set(versions?.values())) {
    const [first] = chain;
    if (first?.sequence === undefined || chain.at(-1)?.redacted === true) continue;
    sharedIds.push(getRuleEntryId(first.id) ?? first.id);
  }
  return { id: connection.hub_id, address: connection.hub_addr, sharedIds };
}

/**
 * Carries retractions over from the former project.
 * @returns records for the new ledger
 */
async function protectRetractedText(
  paths: ProjectPaths,
  env: Env,
  { address, token, trust, choice: { name, formerName } }: IssuedToken,
  previousConnection: Connection | undefined,
  signal: AbortSignal | undefined,
): Promise<readonly SharedRecord[]> {
  if (formerName === undefined) return [];
  const versions = await readVersions(ensureHubFolder(paths, env));
  return withSession(openSession({ address, token, trust, signal }), async (session) => {
    // With read limits, only the former project's own token can read it.
    const formerIds =
      previousConnection &&
      (await withSession(openProjectSession({ paths, env }, previousConnection, REQUEST_TIMEOUT_MS, signal), (former) =>
        readProjectIds(former, formerName),
      ).catch(onHubError(() => undefined)));
    const ids = formerIds ?? (await readProjectIds(session, formerName));
    const former = { ...ids, name: formerName, versions, salts: previousConnection?.salts };
    return carryRetractions(session, paths, former, name, signal);
  });
}

/** Builds the connection to save. It keeps the previous subscription, apart from the changes in `subscription`. */
function buildConnection(
  issuedToken: IssuedToken,
  hello: HubSession['hello'],
  previousConnection: Connection | undefined,
  subscription: Subscription | undefined,
): Connection {
  const { choice, token, hub, client, address, peers, trust, others: sharingUsers } = issuedToken;
  return {
    hub_addr: address,
    token,
    project: choice.name,
    client,
    hub_id: hub,
    types: previousConnection?.types,
    origins: previousConnection?.origins,
    days: previousConnection?.days,
    ...subscription,
    peers: [...new Set([...peers, ...hello.cluster])].filter((peer) => peer !== address),
    trust,
    admin_token_file: issuedToken.adminTokenFile,
    semantic_machine: hello.semantic_search?.machine,
    guides_machine: hello.guide_search?.machine,
    mirrored: hello.mirrored === true ? true : undefined,
    salts: withSalt(previousConnection?.salts, hello.salt),
    ...(sharingUsers === undefined ? {} : { sharing: sharingUsers }),
  };
}

interface TokenRequest {
  readonly previousConnection: Connection | undefined;
  readonly identity: RepositoryIdentity;
  readonly choose: (session: HubSession, findUse: FindProjectUse) => Promise<ProjectChoice>;
}

/**
 * Saves a new connection with the previous subscription plus any changes. Archives the ledger if the hub or project
 * name has changed.
 */
async function saveRegistration(
  paths: ProjectPaths,
  env: Env,
  { project: requestedName, subscription, signal, onNotice, log, askGit = rememberAnswers() }: RegistrationOptions,
  issueToken: (request: TokenRequest) => Promise<IssuedToken>,
): Promise<RegistrationResult> {
  const previousConnection = await readPreviousConnection(paths, env);
  // Issuing a token revokes this folder's previous token and adds a client on the hub, so first check that the new
  // token can be saved.
  if (previousConnection === undefined) await checkConnectionWritable(paths, env);
  else await writeConnection(paths, env, previousConnection);

  const notify = (message: string | undefined): void => (message === undefined ? undefined : onNotice?.(message));
  const identity = {
    ...(await readRepositoryIdentity(paths.root, askGit)),
    host: await readRemoteHostId(paths.root, askGit),
  };
  const { repository } = identity;
  const takenNames: string[] = [];
  let doubtfulName: string | undefined;
  let lastChoice: ProjectChoice | undefined;
  const choose = async (session: HubSession, findUse: FindProjectUse): Promise<ProjectChoice> => {
    const listMirroredNames = async (): Promise<readonly string[]> => {
      if (repository === undefined) return [];
      const { mirrors = [] } = await session.status();
      return mirrors.filter((mirror) => mirror.repository === repository).map((mirror) => mirror.project);
    };
    const findMatches = async (): Promise<readonly MatchingProject[]> => {
      if (repository === undefined && identity.remote === undefined) return [];
      return (await session.request({ kind: 'project_find', checkout: identity }, 'projects_found')).projects;
    };
    lastChoice = await chooseProject({
      paths,
      env,
      askGit,
      requestedName,
      connectedName: previousConnection?.project,
      isSameHub: previousConnection?.hub_id === session.hello.hub,
      takenNames,
      doubtfulName,
      findUse,
      listMirroredNames,
      findMatches: lazy(findMatches),
    });
    return lastChoice;
  };

  const issueUnderFreeName = (): Promise<IssuedToken> =>
    issueToken({ previousConnection, identity, choose }).catch(
      onHubError((error) => {
        if (lastChoice === undefined || takenNames.length === MAX_TAKEN_NAMES) throw error;
        takenNames.push(lastChoice.name);
        if (error.subcode === 'other_remote') doubtfulName = lastChoice.name;
        return issueUnderFreeName();
      }, 'id_conflict'),
    );

  const issuedToken = await issueUnderFreeName();
  notify(issuedToken.choice.notice);
  const {
    choice: { name: project, formerName },
    hub,
    client,
    wasRegistered,
    others: sharingUsers,
    strangers: otherRepositoryUsers = [],
  } = issuedToken;
  const wasSameClient =
    previousConnection?.hub_id === hub &&
    previousConnection.project === project &&
    previousConnection.client === client;

  const hello = await verifyToken(issuedToken, signal);
  if (previousConnection?.hub_id !== hub) await startReadMarks(env, hello);
  const retractedRecords = await protectRetractedText(paths, env, issuedToken, previousConnection, signal);
  const isDifferentTarget =
    previousConnection !== undefined && (previousConnection.hub_id !== hub || previousConnection.project !== project);
  if (isDifferentTarget) archiveLedger(ensureHubFolder(paths, env), previousConnection);

  const connection = buildConnection(issuedToken, hello, previousConnection, subscription);

  await new Outbox(ensureHubFolder(paths, env)).recordRetracted(retractedRecords);
  await replaceConnection(paths, env, previousConnection, connection);
  // Save the ID now that Git has found it, so that the first share doesn't walk the history again.
  await readCachedRepositoryId({ ...ensureHubFolder(paths, env), askGit });
  if (retractedRecords.length > 0) {
    const subject = pluralize(retractedRecords.length, 'entry that was', 'entries that were');
    notify(
      `${subject} retracted in ${formerName} won't be shared in ${project}. To share a rewritten one: ctx share --id <id> --replace`,
    );
  }

  const otherUsers = filterOtherUsers(sharingUsers ?? [], connection);
  // Save the name in the project file only if the user chose it, or nobody else uses it: a project without readable
  // entries looks new, but its first user may be about to commit the file. A mirrored project needs no file, because
  // the hub tells clones the name, and an untracked file would block a pull that brings one.
  const isNamedByMirror = hello.mirrored === true && !(await isProjectFileCommitted(paths));
  const maySaveName = !isNamedByMirror && (requestedName !== undefined || otherUsers.length === 0);
  const wasNameSaved =
    maySaveName &&
    (await saveProjectChoice(paths, issuedToken.choice).catch(
      onHubError(({ message }) => notify(`Other clones won't know the name ${project}. ${message}`)),
    ));
  if (wasNameSaved === true)
    log?.(`Recorded the name ${project} in ${PROJECT_FILE}. Commit it, so that every clone uses this name.`);

  const nameConflict =
    otherRepositoryUsers.length === 0
      ? undefined
      : { by: otherRepositoryUsers, free: await suggestProjectName(paths.root, project) };
  const wasReplaced = wasRegistered && !wasSameClient;
  return {
    connection,
    clientId: issuedToken.client_id,
    replaced: wasReplaced,
    isPending: hello.access?.pending === true,
    others: otherUsers,
    taken: nameConflict,
  };
}

type ClientNames = Pick<Registration, 'client' | 'fallbackClient'>;

/** @param clientNames the names of the project's clients on the hub */
function chooseClientNames(
  paths: ProjectPaths,
  registration: Registration,
  clientNames: readonly string[],
): ClientNames {
  const { formerClient } = registration;
  if (formerClient === undefined || !clientNames.map(toUserAndMachine).includes(toUserAndMachine(formerClient)))
    return registration;
  return { client: formerClient, fallbackClient: buildFolderClientName(formerClient, paths) };
}

/** Returns the control token of the hub at this address, if that hub is this user's own. No other hub may get it. */
function findControlToken(
  { address, adminTokenFile, dataDir }: Registration,
  trust: Trust,
  env: Env,
): string | undefined {
  const { host, port } = parseHubAddress(address);
  for (const folder of [dataDir, adminTokenFile && path.dirname(adminTokenFile), defaultDataDir(env)]) {
    const hub = folder === undefined ? undefined : readHubFile(folder);
    const isAtAddress = hub?.address === address || (isLoopbackHost(host) && hub?.port === port);
    if (isAtAddress && hub.trust === trust) return hub.control_token;
  }
  return undefined;
}

/** Registers a project using the hub's admin token. */
export function registerWithAdminToken(
  paths: ProjectPaths,
  env: Env,
  registration: Registration,
): Promise<RegistrationResult> {
  const { address, adminToken, adminTokenFile, signal, peers = [] } = registration;
  const { trust = CERTIFICATE_AUTHORITY } = splitTrust(adminToken);
  return saveRegistration(paths, env, registration, ({ previousConnection, identity, choose }) =>
    withSession(openSession({ address, token: adminToken, trust, signal }), async (session) => {
      if (session.hello.identity.kind !== 'admin') {
        const problem = "That is a project token, not the hub's admin token";
        throw new HubError('forbidden', `${problem}. Ask the hub's operator for the admin token.`);
      }

      const allClients = await session.listClients();
      const choice = await choose(session, (name) =>
        Promise.resolve(findUseByClients(allClients, name, registration.client)),
      );
      const project = choice.name;

      const clients = allClients.filter((clientInfo) => clientInfo.project === project);
      const clientNames = clients.map((clientInfo) => clientInfo.client);
      const { client, fallbackClient } = chooseClientNames(paths, registration, clientNames);
      const isNameTaken = clients.some(
        (clientInfo) => clientInfo.client === client && clientInfo.revoked_at === undefined,
      );
      const isSameClient = previousConnection?.project === project && previousConnection.client === client;
      const fallbackName = isNameTaken && !isSameClient ? fallbackClient : undefined;
      const clientName = fallbackName ?? client;

      const control_token = findControlToken(registration, trust, env);
      const issuedToken = await session.register(project, {
        client: clientName,
        ...identity,
        control_token,
        unless_taken: choice.nameCheck,
      });
      const wasRegistered = isNameTaken && fallbackName === undefined;
      return { ...issuedToken, choice, client: clientName, address, peers, trust, wasRegistered, adminTokenFile };
    }),
  );
}

/** Registers a project from a machine that has joined the hub. */
export function registerWithJoinedHub(
  paths: ProjectPaths,
  env: Env,
  hub: JoinedHub,
  options: RegistrationOptions,
): Promise<RegistrationResult> {
  const { signal } = options;
  const { client, trust, addresses: peers } = hub;
  return saveRegistration(paths, env, options, ({ previousConnection, identity, choose }) =>
    withSession(openJoinedSession(hub, { env, signal }), async (session) => {
      const choice = await choose(session, (name) =>
        // If the hub won't tell, assume that the name is taken: then ctx asks instead of trusting the project file.
        findUseByEntries(session, paths, name, client).catch(onHubError(() => 'others' as const)),
      );
      const project = choice.name;
      const isSameProject = previousConnection?.hub_id === hub.hub_id && previousConnection.project === project;
      const previousClient = isSameProject ? { client_id: getClientId(previousConnection) } : {};
      const issuedToken = await session.register(project, {
        ...previousClient,
        ...identity,
        unless_taken: choice.nameCheck,
      });
      return { ...issuedToken, choice, client, address: session.address, peers, trust, wasRegistered: false };
    }),
  );
}
