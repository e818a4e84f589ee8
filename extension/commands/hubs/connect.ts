/**
 * Connects a project to the local hub, or to a remote hub using an invitation or the admin token.
 *
 * A machine "joins" a hub once, and can then connect any of its projects without a token. A "departed" hub is a local
 * hub that has moved to another address.
 */

import path from 'node:path';
import * as vscode from 'vscode';
import { HubError, getErrorMessage, onHubError } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { createHubDir } from '../../../core/client/project/hub-directory';
import { getDefaultProjectName } from '../../../core/client/project/project-directory';
import { readProjectFile, isProjectFileCommitted } from '../../../core/client/project/project-file';
import { ProjectChoiceError } from '../../../core/client/setup/choose-project';
import { describeInvitation, joinWithInvitation } from '../../../core/client/setup/join';
import { findOrphanedOutboxes } from '../../../core/client/setup/moved-project';
import {
  type PreviousHub,
  readPreviousConnection,
  readPreviousHub,
  registerWithAdminToken,
  type RegistrationResult,
  registerWithJoinedHub,
  type Registration,
} from '../../../core/client/setup/registration';
import { buildFolderClientName, getDefaultNames, requireConnection } from '../../../core/client/state/connection-file';
import { type DepartedHub, explainDepartedHub } from '../../../core/client/state/departed-hub';
import { type JoinedHub, readAvailableHubs } from '../../../core/client/state/joined-hubs';
import { listAddresses } from '../../../core/client/transport/address-failover';
import { findRenewalFailure } from '../../../core/client/transport/sign-in-renewal';
import { listDirectory } from '../../../core/machine/files/regular-file';
import { PROJECT_FILE } from '../../../core/machine/git/project-settings';
import { requireCheckedOut } from '../../../core/machine/git/sparse-checkout';
import { isProjectName, getTitle } from '../../../core/model/entry/entry';
import { nameRepositories } from '../../../core/model/entry/untrusted-text';
import { parseHubAddress } from '../../../core/model/protocol/hub-address';
import { parseInvitation } from '../../../core/model/protocol/invitation';
import { parsePublicAddress } from '../../../core/model/protocol/public-address';
import { queueNotification } from '../../common/notification-queue';
import { pickMany } from '../../common/pick-many';
import { toMessageText } from '../../common/safe-text';
import { showConfirmation, showInfo, getSetting, showSuccess } from '../../common/vscode-helpers';
import { isSignInExpired } from '../../project/connection-status';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { type App, chooseTrustedProject, createEntryFiles, requireTrust } from '../common/app';
import { followMovedHub } from './follow-move';
import { signInToHub } from './sign-in';

const { env } = process;

type Register = (options: Pick<Registration, 'project' | 'onNotice' | 'log'>) => Promise<RegistrationResult>;

/** @returns undefined if the user canceled */
async function askWhichProject({ problem, knownNames, newName }: ProjectChoiceError): Promise<string | undefined> {
  const items = [
    ...knownNames.map((label) => ({
      label,
      description: 'The same project, in a renamed repository or another clone',
    })),
    { label: newName, description: 'A new project, such as a fork or a copy of a template' },
  ];
  const options = { title: 'Connect to a Hub', placeHolder: problem, ignoreFocusOut: true };
  return (await vscode.window.showQuickPick(items, options))?.label;
}

/** @returns undefined if the user canceled */
async function register(
  app: App,
  project: Project,
  registerAs: Register,
  name?: string,
): Promise<RegistrationResult | undefined> {
  const onNotice = (message: string): void => void queueNotification(() => showInfo(toMessageText(message)));
  const log = (message: string): void => app.log.info(`${project.name}: ${message}`);
  return registerAs({ project: name, onNotice, log }).catch(async (error: unknown) => {
    if (!(error instanceof ProjectChoiceError)) throw error;
    const chosenName = await askWhichProject(error);
    return chosenName === undefined ? undefined : register(app, project, registerAs, chosenName);
  });
}

/** Shows the message about a move to another hub, and offers to share what that hub doesn't have yet. */
async function reportMove(app: App, project: Project, message: string, previousHub?: PreviousHub): Promise<void> {
  const findItems = async (hub: PreviousHub) => (await openEditorCheckout(project.paths)).listLeftBehind(hub);
  const items = previousHub === undefined ? [] : await findItems(previousHub).catch(onHubError(() => []));
  const ids = items.map(({ id }) => id);
  if (ids.length === 0) return showInfo(message);

  const title = `Share ${pluralize(ids.length, 'Entry', 'Entries')} with the New Hub`;
  const run = async () => app.sharing.share(project, await app.rules.plan(project.id, { kind: 'share', ids }));
  return showInfo(message, { title, run });
}

/** @param customName overrides the default project name */
async function connect(app: App, project: Project, registerAs: Register, customName?: string): Promise<void> {
  const { paths } = project;
  // A project is new if `.context` has at most the folder for the connection, which a failed attempt leaves behind.
  const isNew = listDirectory(paths.contextDir).every((name) => name === path.basename(paths.hubDir));
  if (isNew) await requireCheckedOut(paths.contextDir).then(() => createHubDir(paths));

  const previousHub = await readPreviousHub(paths, env);
  const result = await register(app, project, registerAs, customName);
  if (result === undefined) return;

  const { connection, taken } = result;
  const { hub_addr: address, project: name, hub_id: hubId } = connection;
  const previousConnection = project.connection;
  await app.sharing.trustHub(project, { address, trust: connection.trust });
  // In a mirrored project, empty files would make `git pull` fail once a teammate commits theirs.
  await (isNew && connection.mirrored !== true ? createEntryFiles(project) : project.refresh());

  app.log.info(`${project.name}: connected to ${address} as ${name}`);
  if (previousConnection === undefined || previousConnection.hubId === hubId)
    showSuccess(`${name} is connected to ${address}`);
  else
    void reportMove(
      app,
      project,
      `${name} now shares with ${address}. Entries already shared with ${previousConnection.address} stay there.`,
      previousHub,
    );

  if (taken !== undefined) {
    const { by: otherOwners, free: freeName } = taken;
    const renameAction = { title: `Rename to ${freeName}`, run: () => connect(app, project, registerAs, freeName) };
    const message = `Another repository, shared by ${otherOwners.join(', ')}, is also named ${name}.`;
    void queueNotification(() => showInfo(message, renameAction));
  }
  void offerOrphanedEntries(project, name);
}

const connectWithAdminToken = (app: App, project: Project, registration: Registration): Promise<void> =>
  connect(
    app,
    project,
    (options) => registerWithAdminToken(project.paths, env, { ...registration, ...options }),
    registration.project,
  );

/** Connects a project using this machine's existing hub credentials, so no token prompt is needed. */
const connectToJoinedHub = (app: App, project: Project, hub: JoinedHub): Promise<void> =>
  connect(app, project, (options) => registerWithJoinedHub(project.paths, env, hub, options));

/**
 * Joins a hub after confirming its address with the user, because anyone can craft an invite link.
 * @param text an invite code or public address, or a join command or link that contains one
 * @returns `undefined` if the user canceled
 * @throws HubError if the invitation is invalid, already used or expired
 */
async function joinHub(text: string): Promise<JoinedHub | undefined> {
  const publicAddress = parsePublicAddress(text);
  if (publicAddress !== undefined) return signInToHub(publicAddress);

  const invitation = parseInvitation(text);
  const { addresses, joined } = await describeInvitation(invitation, env);
  // Show every address, because the client will join through whichever one first presents the expected hub key.
  const addressList = toMessageText(addresses.join(', '));
  const detail =
    joined === undefined
      ? 'Continue only if you trust the user who invited you. Everyone on that hub can read the entries you share.'
      : `This machine has already joined this hub as ${nameRepositories(joined.client)}.`;
  if (!(await showConfirmation(`Join the hub at ${addressList}?`, detail, 'Join'))) return undefined;

  const progress = { location: vscode.ProgressLocation.Window, title: `Joining ${addressList}` };
  const hub = await vscode.window.withProgress(progress, () => joinWithInvitation(invitation, { env }));
  showSuccess(`Joined ${toMessageText(hub.addresses[0] ?? '')} as ${nameRepositories(hub.client)}`);
  await followMovedHub(hub).catch(
    onHubError(({ message }) => void showInfo(toMessageText(`Your existing projects were not moved. ${message}`))),
  );
  return hub;
}

export async function followInvitation(app: App, invitation: string): Promise<void> {
  const hub = (await requireTrust()) ? await joinHub(invitation) : undefined;
  const project = hub === undefined || app.projects.all.length === 0 ? undefined : await chooseTrustedProject(app);
  if (hub !== undefined && project !== undefined) await connectToJoinedHub(app, project, hub);
}

/** Offers to share entries that were queued under a previous user key. The key changes when a container is rebuilt. */
async function offerOrphanedEntries(project: Project, origin: string): Promise<void> {
  const orphanedEntries = (await findOrphanedOutboxes(project.folder, origin)).flatMap(({ entries }) => entries);
  if (orphanedEntries.length === 0) return;

  const items = orphanedEntries.map((entry) => ({
    label: toMessageText(getTitle(entry.content)),
    description: entry.type,
    entry,
  }));
  const title = 'These entries were queued by a previous connection or another user. Share them now?';
  const pickedItems = (await pickMany(items, { title })) ?? [];
  if (pickedItems.length === 0) return;

  const checkout = await openEditorCheckout(project.paths);
  const { outcomes } = await checkout.change({ kind: 'resend', entries: pickedItems.map(({ entry }) => entry) });
  for (const outcome of outcomes)
    if (outcome.kind === 'refused') void showInfo(toMessageText(`Not shared: ${outcome.error.message}`));
  project.syncNow();
}

/** The default client names for a connection. */
async function getConnectionNames({ paths }: Project): Promise<Omit<Registration, 'address' | 'adminToken'>> {
  const previous = await readPreviousConnection(paths, env);
  const defaults = await getDefaultNames(paths, env);
  const { client } = previous ?? defaults;
  const formerClient = previous === undefined ? defaults.accountClient : undefined;
  return { client, formerClient, fallbackClient: buildFolderClientName(client, paths) };
}

const TEAM_AUDIENCE = 'Everyone on the hub can read the entries that you share.';

export async function connectToLocalHub(app: App, project: Project): Promise<void> {
  const { connection } = project;
  if (connection !== undefined) {
    showSuccess(`${connection.project} is already connected to ${connection.address}`);
    return;
  }
  // If the hub has moved away or is open to a team, the command's name doesn't say who can read the entries.
  if ((await app.hub.findDeparted()) !== undefined || (await app.hub.isShared())) await ensureConnected(app, project);
  else await registerWithLocalHub(app, project);
}

export async function registerWithLocalHub(app: App, project: Project, name?: string): Promise<void> {
  const { address } = await app.hub.start();
  const adminToken = await app.hub.adminToken();
  if (adminToken === undefined) {
    const problem = `The local hub's admin token wasn't found in ${app.hub.dataDir}.`;
    throw new HubError('config', `${problem} Run "Connect to a Hub…" to enter it manually.`);
  }
  await connectWithAdminToken(app, project, {
    address,
    adminToken,
    dataDir: app.hub.dataDir,
    project: name,
    ...(await getConnectionNames(project)),
  });
}

async function connectToDepartedHub(app: App, project: Project, hub: DepartedHub): Promise<void> {
  const { address, peers, adminToken } = hub;
  const registration = { address, peers, adminToken, ...(await getConnectionNames(project)) };
  await connectWithAdminToken(app, project, registration).catch(explainDepartedHub(hub));
}

/** Asks whether to join the team's hub. The team probably has one if the project's name is committed. */
async function offerTeamHub(app: App, project: Project): Promise<void> {
  const detail = `Your team probably has a hub, because ${PROJECT_FILE} is committed. Ask a teammate for an invitation. Without one, only this machine sees what you share.`;
  const choice = await vscode.window.showInformationMessage(
    "Join your team's hub?",
    { modal: true, detail },
    { title: 'Paste Invitation…', run: () => connectToRemoteHub(app, project) },
    { title: 'Use This Machine Only', run: () => connectToLocalHub(app, project) },
  );
  await choice?.run();
}

interface AvailableHubs {
  readonly joinedHubs: readonly JoinedHub[];
  readonly departedHub: DepartedHub | undefined;
  /** Whether this machine has neither joined a hub nor ever started one. */
  readonly hasNoHub: boolean;
  /** Whether other users can reach the local hub. */
  readonly isShared: boolean;
}

/** Lists a button for each hub that the user has joined, and one for the local hub, or for where that has moved. */
function listHubChoices(app: App, project: Project, { joinedHubs, departedHub, hasNoHub, isShared }: AvailableHubs) {
  const getAddress = ({ addresses }: JoinedHub): string => toMessageText(addresses[0] ?? '');
  const choices = joinedHubs.map((hub) => ({
    title: `Connect to ${getAddress(hub)}`,
    run: () => connectToJoinedHub(app, project, hub),
  }));
  if (departedHub === undefined) {
    const otherTitle = isShared ? 'Connect to Your Local Hub' : 'Use This Machine Only';
    const title = hasNoHub ? 'Start Sharing' : otherTitle;
    choices.push({ title, run: () => registerWithLocalHub(app, project) });
  } else if (!joinedHubs.some(({ addresses }) => addresses.includes(departedHub.address))) {
    const title = `Connect to ${toMessageText(departedHub.address)}`;
    choices.push({ title, run: () => connectToDepartedHub(app, project, departedHub) });
  }
  return choices;
}

export interface ConnectOptions {
  /** Whether the user has just been told that a local hub will start, which then needs no confirmation. */
  readonly isSetupExplained?: boolean;
  /** Called when the project starts to connect without a question, which may take a few seconds. */
  readonly onUnattended?: () => void;
}

/**
 * Connects a project to a hub that the user has joined, or to the local hub. It connects without a question only to a
 * private local hub that exists already, or whose setup was just explained. Otherwise, the user chooses a hub.
 * @returns whether the project is connected
 */
export async function ensureConnected(
  app: App,
  project: Project,
  { isSetupExplained = false, onUnattended }: ConnectOptions = {},
): Promise<boolean> {
  if (project.connection !== undefined) return true;

  const joinedHubs = await readAvailableHubs(env);
  // The user may have invited teammates to an existing hub.
  const departedHub = await app.hub.findDeparted();
  const isLocalHubNew = departedHub === undefined && (await app.hub.localId()) === undefined;
  const hasNoHub = isLocalHubNew && joinedHubs.length === 0;

  if (hasNoHub && (await isProjectFileCommitted(project.paths))) {
    await offerTeamHub(app, project);
    return project.status.kind === 'connected';
  }
  if (isSetupExplained && hasNoHub) {
    onUnattended?.();
    await connectToLocalHub(app, project);
    return project.status.kind === 'connected';
  }

  const isShared = await app.hub.isShared();
  const isPrivate = joinedHubs.length === 0 && departedHub === undefined && !isShared;
  if (isPrivate && !isLocalHubNew) {
    onUnattended?.();
    await registerWithLocalHub(app, project);
    return project.status.kind === 'connected';
  }

  const choices = listHubChoices(app, project, { joinedHubs, departedHub, hasNoHub, isShared });
  const [question, detail] = isPrivate
    ? ['your other projects', 'This starts a local hub. Nothing leaves your machine.']
    : ['your team', isShared ? `Other users can reach your local hub. ${TEAM_AUDIENCE}` : TEAM_AUDIENCE];
  const choice = await vscode.window.showInformationMessage(
    toMessageText(`Connect ${project.name} to ${question}?`),
    { modal: true, detail: `${detail} Entries are saved as Markdown in the project's .context folder.` },
    ...choices,
  );
  await choice?.run();
  return project.status.kind === 'connected';
}

/** Distinguishes an invitation or a public address from a plain address by its slash. */
const isInvitation = (text: string): boolean => text.replace(/^\s*wss?:\/\//i, '').includes('/');

function validateAddress(text: string): string | undefined {
  try {
    if (!isInvitation(text)) parseHubAddress(text);
    else if (parsePublicAddress(text) === undefined) parseInvitation(text);
    return undefined;
  } catch (error) {
    return getErrorMessage(error);
  }
}

const promptStep = (step: number, options: vscode.InputBoxOptions): Thenable<string | undefined> =>
  vscode.window.showInputBox({ title: `Connect to a Hub (${step}/3)`, ignoreFocusOut: true, ...options });

/** Prompts for the admin token, and prompts again if the hub rejects it. */
async function promptForAdminToken(connectWithToken: (token: string) => Promise<void>): Promise<void> {
  let prompt = 'Enter the admin token from your hub operator. It is used once and never stored.';
  for (;;) {
    const token = (await promptStep(3, { prompt, password: true }))?.trim() ?? '';
    if (token === '') return;
    try {
      await connectWithToken(token);
      return;
    } catch (error) {
      // If the hub rejected the token, prompt again, because the user may have another one.
      if (!(error instanceof HubError) || !['unauthenticated', 'forbidden'].includes(error.code)) throw error;
      prompt = `${toMessageText(error.message)} Try another token.`;
    }
  }
}

/** Whether the project's sign-in has expired, or will because it could not be renewed. */
async function needsSignIn({ status, paths }: Project): Promise<boolean> {
  if (status.kind !== 'connected') return false;
  if (isSignInExpired(status)) return true;
  return (await findRenewalFailure(env, await requireConnection(paths, env))) !== undefined;
}

/** @param projectId a project that needs a new sign-in. The default is the current project, or else any such project. */
export async function signInAgain(app: App, projectId: unknown): Promise<void> {
  const { projects } = app;
  const preferredProject = typeof projectId === 'string' ? projects.byId(projectId) : projects.current;
  const candidates = preferredProject === undefined ? projects.all : [preferredProject, ...projects.all];
  const signInNeeds = await Promise.all(candidates.map(needsSignIn));
  const project = candidates.find((_, index) => signInNeeds[index]);
  if (project === undefined) {
    showSuccess('You are already signed in');
    return;
  }
  const connection = await requireConnection(project.paths, env);
  const hub = await signInToHub({ addresses: listAddresses(connection), trust: connection.trust });
  if (hub === undefined) return;
  // The project's token works again, unless the sign-in is for another client than the project's.
  if (hub.client !== connection.client) await connectToJoinedHub(app, project, hub);
  for (const openProject of projects.all) openProject.syncNow();
}

/**
 * Prompts for an invitation or a hub address. Also prompts for the admin token if this machine hasn't joined the hub.
 */
export async function connectToRemoteHub(app: App, project: Project): Promise<void> {
  const joinedHubs = await readAvailableHubs(env);
  const defaultAddress = joinedHubs[0]?.addresses[0] ?? getSetting('ctxHub.connection.defaultAddress');
  const input = await promptStep(1, {
    prompt: `Paste your invitation or your hub's public address, or enter its host name. ${TEAM_AUDIENCE}`,
    value: project.connection?.address ?? defaultAddress,
    placeHolder: 'hub.example.org:9900',
    validateInput: validateAddress,
  });
  if (input === undefined) return;

  if (isInvitation(input)) {
    const hub = await joinHub(input);
    return hub && connectToJoinedHub(app, project, hub);
  }

  const address = parseHubAddress(input).text;
  const joinedHub = joinedHubs.find(({ addresses }) => addresses.includes(address));
  if (joinedHub !== undefined) return connectToJoinedHub(app, project, joinedHub);

  const { connection } = project;
  if (connection !== undefined && address !== connection.address) {
    // If this isn't the project's hub at a new address, the admin token can still connect to it.
    const logError = ({ message }: HubError): void => app.log.info(message);
    if ((await followMovedHub({ addresses: [address] }).catch(onHubError(logError))) === connection.hubId) return;
  }
  await askForNameAndToken(app, project, address);
}

/** The second and third prompts of {@link connectToRemoteHub}. */
async function askForNameAndToken(app: App, project: Project, address: string): Promise<void> {
  const names = await getConnectionNames(project);
  const defaultName =
    project.connection?.project ??
    (await readProjectFile(project.paths).catch(() => undefined))?.name ??
    getDefaultProjectName(project.paths.root);
  const name = await promptStep(2, {
    prompt: 'Enter the project name that other users will see',
    value: defaultName,
    validateInput: (text) =>
      isProjectName(text.trim())
        ? undefined
        : 'Use 1 to 64 lowercase letters, digits, periods, underscores or hyphens, starting with a letter or digit.',
  });
  if (name === undefined) return;

  await promptForAdminToken((adminToken) =>
    connectWithAdminToken(app, project, { ...names, address, project: name.trim(), adminToken }),
  );
}
