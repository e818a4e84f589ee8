/** Connects a project to the hub of this machine, or to another one with an invitation or the admin token. */
import * as vscode from 'vscode';
import { clientOfFolder, defaultNames } from '../../core/client/connection-file';
import { waitingElsewhere } from '../../core/client/earlier-folders';
import { describeInvitation, join } from '../../core/client/join';
import { type JoinedHub, joinedHubs } from '../../core/client/joined-hubs';
import { Outbox } from '../../core/client/outbox';
import {
  connectionBefore,
  register,
  type Registered,
  registerJoined,
  type Registration,
} from '../../core/client/registration';
import { isProjectName, titleOf } from '../../core/entry';
import { HubError, messageOf } from '../../core/errors';
import { parseHubAddress } from '../../core/hub-address';
import { parseInvitation } from '../../core/invitation';
import type { Project } from '../project/project';
import { confirm, inform, setting, tick } from '../shared/editor';
import { oneLine } from '../shared/one-line';
import { type App, requireProject, requireTrust } from './app';

const { env } = process;

type Register = (name?: string) => Promise<Registered>;

/** @param wanted another name than the usual one */
async function connect(app: App, project: Project, registerAs: Register, wanted?: string): Promise<void> {
  const { connection, taken } = await registerAs(wanted);
  const { hub_addr: address, project: name, hub_id: hubId } = connection;
  const left = project.connection;
  await app.sharing.nameHub(project, address);
  await project.refresh();
  app.log.info(`${project.name}: connected to ${address} as ${name}`);
  if (left === undefined || left.hubId === hubId) tick(`${name} is connected to ${address}`);
  else void inform(`${name} now shares with ${address}. What it has shared with ${left.address} stays there.`);
  if (taken !== undefined) {
    const { by, free } = taken;
    void inform(`${name} is also the name of another repository, which ${by.join(', ')} shares.`, {
      title: `Call This One ${free}`,
      run: () => connect(app, project, registerAs, free),
    });
  }
  void offerWhatWaited(project, name);
}

const connectWith = (app: App, project: Project, registration: Registration): Promise<void> =>
  connect(app, project, (name = registration.project) =>
    register(project.paths, env, { ...registration, project: name }),
  );

/** On a machine that has joined the hub, connects a project without asking for a secret. */
const connectJoined = (app: App, project: Project, hub: JoinedHub): Promise<void> =>
  connect(app, project, async (wanted) => {
    const name = wanted ?? (await namesOf(project)).project;
    return registerJoined(project.paths, env, hub, { project: name });
  });

/**
 * @param text the invitation: a line, a command or a link. Anybody can make a link, so the user sees first where it
 * leads.
 * @returns `undefined` if the user cancelled
 * @throws HubError when the invitation is damaged, was used or has expired
 */
async function joinHub(text: string): Promise<JoinedHub | undefined> {
  const invitation = parseInvitation(text);
  const { addresses, joined } = await describeInvitation(invitation, env);
  // It joins at the first address whose hub has the right key, which may be any of them.
  const places = oneLine(addresses.join(', '));
  const detail =
    joined === undefined
      ? 'Continue only if you know who invited you. Everybody on that hub can read what you share with it.'
      : `This machine has joined this hub before, as ${joined.client}.`;
  if (!(await confirm(`Join the hub at ${places}?`, detail, 'Join'))) return undefined;
  const progress = { location: vscode.ProgressLocation.Window, title: `Joining ${places}` };
  const hub = await vscode.window.withProgress(progress, () => join(invitation, { env }));
  tick(`You have joined ${oneLine(hub.addresses[0] ?? '')} as ${hub.client}`);
  return hub;
}

export async function followInvitation(app: App, invitation: string): Promise<void> {
  const hub = (await requireTrust()) ? await joinHub(invitation) : undefined;
  const project = hub === undefined || app.projects.all.length === 0 ? undefined : await requireProject(app);
  if (hub !== undefined && project !== undefined) await connectJoined(app, project, hub);
}

/** A new container has a new user key. Entries may still be waiting under the old one, so ask whether to share them. */
async function offerWhatWaited(project: Project, origin: string): Promise<void> {
  const left = (await waitingElsewhere(project.folder, origin)).flatMap(({ entries }) => entries);
  if (left.length === 0) return;
  const items = left.map((entry) => ({ label: oneLine(titleOf(entry.content)), description: entry.type, entry }));
  const title = 'Entries from an earlier connection or another user are waiting here. Share them now?';
  const picked = (await vscode.window.showQuickPick(items, { title, canPickMany: true })) ?? [];
  if (picked.length === 0) return;
  await new Outbox(project.folder).add(picked.map(({ entry }) => entry));
  project.nudge();
}

/** The names under which the project connects, unless the user chooses another one. */
async function namesOf({ paths }: Project): Promise<Omit<Registration, 'address' | 'adminToken'>> {
  const [before, own] = [await connectionBefore(paths, env), await defaultNames(paths, env)];
  const { project, client } = before ?? own;
  return { project, client, otherClient: clientOfFolder(own.client, paths) };
}

export async function connectToLocalHub(app: App, project: Project): Promise<void> {
  const { connection } = project;
  if (connection !== undefined) {
    tick(`${connection.project} is already connected to ${connection.address}`);
    return;
  }
  const { address } = await app.hub.start();
  const adminToken = await app.hub.adminToken();
  if (adminToken === undefined) {
    const what = `There is no admin token of the local hub in ${app.hub.dataDir}.`;
    throw new HubError('config', `${what} Use "Connect to a Hub…" and enter it.`);
  }
  await connectWith(app, project, { address, adminToken, ...(await namesOf(project)) });
}

/** An invitation has a slash between the addresses and the code. */
const isInvitation = (text: string): boolean => text.replace(/^\s*wss?:\/\//i, '').includes('/');

function addressProblem(text: string): string | undefined {
  try {
    if (isInvitation(text)) parseInvitation(text);
    else parseHubAddress(text);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

const ask = (step: number, options: vscode.InputBoxOptions): Thenable<string | undefined> =>
  vscode.window.showInputBox({ title: `Connect to a Hub (${step}/3)`, ignoreFocusOut: true, ...options });

/** Asks again if the hub refuses the token. */
async function withToken(connectIt: (token: string) => Promise<void>): Promise<void> {
  let prompt = 'Admin token: ask the operator of the hub. It is used once and not stored.';
  for (;;) {
    const token = (await ask(3, { prompt, password: true }))?.trim() ?? '';
    if (token === '') return;
    try {
      await connectIt(token);
      return;
    } catch (error) {
      // The user may have another token.
      if (!(error instanceof HubError) || !['unauthenticated', 'forbidden'].includes(error.code)) throw error;
      prompt = `${oneLine(error.message)} Try another one.`;
    }
  }
}

/** Asks for an invitation or an address, and for a token if this machine has not joined the hub. Does not store it. */
export async function connectToHub(app: App, project: Project): Promise<void> {
  const joined = await joinedHubs(env);
  const usual = joined[0]?.addresses[0] ?? setting('ctxHub.connection.defaultAddress');
  const typed = await ask(1, {
    prompt: 'Your invitation, or the address of the hub: host or host:port',
    value: project.connection?.address ?? usual,
    placeHolder: 'hub.example.org:9900',
    validateInput: addressProblem,
  });
  if (typed === undefined) return;
  const address = isInvitation(typed) ? '' : parseHubAddress(typed).text;
  const known = joined.find(({ addresses }) => addresses.includes(address));
  const hub = address === '' ? await joinHub(typed) : known;
  if (hub !== undefined) return connectJoined(app, project, hub);
  if (address === '') return;
  const names = await namesOf(project);
  const name = await ask(2, {
    prompt: 'Name of this project, as others see it.',
    value: names.project,
    validateInput: (text) =>
      isProjectName(text.trim())
        ? undefined
        : 'Use 1 to 64 characters of a-z 0-9 . _ - and begin with a letter or digit.',
  });
  if (name === undefined) return;
  await withToken((adminToken) => connectWith(app, project, { ...names, address, project: name.trim(), adminToken }));
}
