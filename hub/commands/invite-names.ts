/** Keeps `ctx hub invite` from handing an existing user's identity to a namesake unnoticed. */

import { HubError } from '../../core/base/errors';
import { createPrompter } from '../../core/machine/terminal/prompts';
import {
  describeExistingUser,
  type ExistingUser,
  findExistingUsers,
  suggestOtherName,
} from '../../core/model/protocol/existing-user';
import type { CommandRun } from './command-helpers';
import { type HubFlags, requestHub } from './hub-request';

type InviteRun = CommandRun<HubFlags<never, 'input'>>;

export async function fetchExistingUsers(run: InviteRun): Promise<Map<string, ExistingUser>> {
  const { people } = await requestHub(run, { kind: 'person_list' }, 'people');
  const { clients } = await requestHub(run, { kind: 'client_list' }, 'clients');
  return findExistingUsers(people, clients);
}

/**
 * Says that a name is in use, and asks in a terminal whether that user is meant.
 * @param role the role that the inviter has asked for
 * @throws HubError `usage` if the user isn't meant, or is an operator and nobody has confirmed that
 */
export async function confirmExistingUser(run: InviteRun, user: ExistingUser, role: string | undefined): Promise<void> {
  // The hub refuses another role, and says how to change it.
  if (role !== undefined && user.role !== undefined && role !== user.role) return;

  const { name } = user;
  const prompter = createPrompter(run.flags, run.io);
  if (prompter === undefined && user.role === 'operator' && role === undefined) {
    const advice = `To add a machine for the same ${name}, add --role operator. ${suggestOtherName(name)}`;
    throw new HubError('usage', `${name} is already a user, with the operator role. ${advice}`);
  }

  run.io.stderr(`${prompter === undefined ? 'ctx: ' : ''}${describeExistingUser(user)}\n`);
  if ((await prompter?.confirm(`Is this for the same ${name}?`)) === false)
    throw new HubError('usage', `The name ${name} is taken. ${suggestOtherName(name)}`);
}
