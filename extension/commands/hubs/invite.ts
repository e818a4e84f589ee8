/** Invite a Teammate: opens a private hub if its owner agrees, and copies a message with the invitation. */

import * as vscode from 'vscode';
import { formatUtcTime } from '../../../core/base/units';
import { takeOneFileOffer } from '../../../core/client/project/entry-files';
import { transliterate } from '../../../core/machine/lookup/typed-names';
import { sanitizeName } from '../../../core/model/entry/entry';
import {
  describeExistingUser,
  type ExistingUser,
  findExistingUsers,
  suggestOtherName,
} from '../../../core/model/protocol/existing-user';
import { formatInvitationMessage } from '../../../core/model/protocol/invitation-link';
import type { ClientInfo, PersonInfo } from '../../../core/model/protocol/responses';
import { isPersonName, RESERVED_NAMES } from '../../../core/model/protocol/roles';
import { queueNotification } from '../../common/notification-queue';
import { setContext, showInfo, showWarning } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import type { App } from '../common/app';
import { completeWalkthroughStep } from '../common/walkthrough';
import { ensureConnected } from './connect';
import { showOneFileOffer } from './one-file-offer';

const INVITE_TIMEOUT_MS = 30_000;
const MAX_NAME_LENGTH = 60;

/** The output of `ctx hub invite --json`. */
interface CreatedInvitation {
  readonly line: string;
  readonly role: string;
  readonly expires_at: string;
  readonly only_here: boolean;
}

const toUserName = (text: string): string => sanitizeName(transliterate(text), MAX_NAME_LENGTH);

function validateName(text: string): vscode.InputBoxValidationMessage | undefined {
  const { Error, Info } = vscode.InputBoxValidationSeverity;
  const name = toUserName(text);
  if (!isPersonName(name))
    return { message: 'Enter a name with Latin letters or digits, such as ada.', severity: Error };
  if (RESERVED_NAMES.has(name)) return { message: `The name ${name} is reserved.`, severity: Error };
  return name === text.trim() ? undefined : { message: `Press Enter to invite them as ${name}.`, severity: Info };
}

async function askForName(): Promise<string | undefined> {
  const text = await vscode.window.showInputBox({
    title: 'Invite a Teammate',
    prompt: 'Their name appears next to the entries that they share.',
    placeHolder: 'Name, such as ada',
    ignoreFocusOut: true,
    validateInput: validateName,
  });
  return text === undefined ? undefined : toUserName(text);
}

type RunHubCommand = <T>(...args: string[]) => Promise<T>;

async function findExistingUser(name: string, run: RunHubCommand): Promise<ExistingUser | undefined> {
  const [{ people }, { clients }] = await Promise.all([
    run<{ readonly people: PersonInfo[] }>('people'),
    run<{ readonly clients: ClientInfo[] }>('client', 'list'),
  ]);
  return findExistingUsers(people, clients).get(name);
}

async function confirmSameUser(user: ExistingUser): Promise<boolean> {
  const detail = `${describeExistingUser(user)} ${suggestOtherName(user.name)}`;
  const question = `Is this for the same ${user.name}?`;
  return (await vscode.window.showWarningMessage(question, { modal: true, detail }, 'Add a Machine')) !== undefined;
}

async function offerOneFilePerEntry({ paths }: Project): Promise<void> {
  if (await takeOneFileOffer(paths, process.env)) await showOneFileOffer(paths);
}

export async function inviteTeammate(app: App, project: Project): Promise<void> {
  const { hub } = app;
  const connection = (await ensureConnected(app, project)) ? project.connection : undefined;
  if (connection === undefined) return;

  const localHub = connection.isLocal ? await hub.start() : undefined;
  const opening = localHub?.isPrivate === true ? await hub.askToOpen(localHub) : undefined;
  if (localHub?.isPrivate === true && opening === undefined) return;
  const name = await askForName();
  if (name === undefined) return;

  const target = connection.isLocal ? ['--data-dir', hub.dataDir] : ['--addr', connection.address];
  const run: RunHubCommand = (...args) =>
    hub.runJsonCommand(project.paths.root, ['hub', ...args, ...target], INVITE_TIMEOUT_MS);
  const existingUser = await findExistingUser(name, run);
  if (existingUser !== undefined && !(await confirmSameUser(existingUser))) return;

  // Open the hub after the last question, so that canceling leaves it private.
  if (opening !== undefined) await hub.open(opening);
  const roleArguments = ['--role', existingUser?.role ?? 'writer'];
  const { line, role, expires_at, only_here } = await run<CreatedInvitation>('invite', name, ...roleArguments);

  const expiry = formatUtcTime(expires_at);
  const copy = (): Thenable<void> => vscode.env.clipboard.writeText(formatInvitationMessage(line, expiry));
  await copy();
  setContext('ctxHub.hasInvited', true);
  completeWalkthroughStep(app, 'invite');

  const copied = `Copied an invitation for ${name}, with the ${role} role.`;
  const copyAction = { title: 'Copy Again', run: copy };
  // Show this at once, because the user is waiting for it. Queue it too, so that the next offer comes after it.
  const shown = only_here
    ? showWarning(`${copied} It works only on the hub's machine, because the hub is private.`, copyAction)
    : showInfo(`${copied} Paste it into a private message, because anyone who has it can join.`, copyAction);
  void queueNotification(() => shown);
  void queueNotification(() => offerOneFilePerEntry(project));
}
