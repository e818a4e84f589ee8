/** `ctx hub chat …`: lists, adds, resumes and removes the chats that the hub posts to, and links users to their chat IDs. */

import type { Command } from 'commander';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { type ChatStatus, chatStatusSchema } from '../chat/chat-status';
import { CHAT_FORMATS } from '../chat/webhook';
import { CHAT_KINDS } from '../state/chats';
import { addChat } from './chat-add';
import { addHubCommand, type CommandFlags, type CommandRun, type HubCommandContext } from './command-helpers';

function describeState({ name, state, error = '', stops_in_minutes: minutes }: ChatStatus): string[] {
  switch (state) {
    case 'ok':
      return [];
    case 'failing':
      return [
        `Failing: ${error}`,
        minutes === undefined
          ? 'The hub keeps trying, and then posts what the chat has missed.'
          : `This may be an outage, so the hub keeps trying for ${pluralize(minutes, 'more minute')}, and then stops the chat.`,
      ];
    case 'stopped':
      return [
        `Stopped: ${error}`,
        `Fix the webhook and run "ctx hub chat resume ${name}", or add the chat again with a new URL.`,
      ];
    case 'paused':
      return [
        'Paused, because the hub was restored or copied.',
        `To post again from now on: ctx hub chat resume ${name}`,
      ];
  }
}

function formatChat(chat: ChatStatus): string {
  const users = chat.users.map(({ name, id }) => `${name} (${id})`);
  const lines = [
    `Projects:   ${chat.projects?.join(', ') ?? 'all'}`,
    `Types:      ${chat.types?.join(', ') ?? 'all'}`,
    `Text:       ${chat.with_text === true ? 'titles and excerpts' : 'titles only'}`,
    `Pings:      ${users.join(', ') || 'no linked users'}`,
    `Last post:  ${chat.last_post}`,
    ...describeState(chat),
  ];
  return `${chat.name} (${CHAT_FORMATS[chat.kind].name})\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

async function listChats(run: CommandRun): Promise<void> {
  const { chats } = z
    .object({ chats: z.array(chatStatusSchema) })
    .parse(await requestLocalHub(run.dataDir, 'chat_list'));
  const emptyText = 'The hub posts to no chat. To add one: ctx hub chat add team --all-projects\n';
  run.printResult('hub_chats', { chats }, chats.map(formatChat).join('\n') || emptyText);
}

async function removeChat(run: CommandRun, typedName: string): Promise<void> {
  const name = typedName.toLowerCase();
  await requestLocalHub(run.dataDir, 'chat_remove', { name });
  const text = `Removed the chat ${name}. Its webhook still works, and is in your backups, so delete it in the chat too.\n`;
  run.printResult('hub_chat_removed', { name }, text);
}

async function resumeChats(run: CommandRun, name?: string): Promise<void> {
  const response = await requestLocalHub(run.dataDir, 'chat_resume', { name: name?.toLowerCase() });
  const { resumed } = z.object({ resumed: z.array(z.string()) }).parse(response);
  const text = resumed.length === 0 ? 'Nothing was paused or stopped.\n' : `Resumed ${resumed.join(', ')}.\n`;
  run.printResult('hub_chat_resumed', { resumed }, text);
}

async function linkUser(run: CommandRun<CommandFlags<'chat', 'remove'>>, user: string, id?: string): Promise<void> {
  const { flags } = run;
  if ((id !== undefined) === (flags.remove === true))
    throw new HubError('usage', "Give either the user's ID in the chat, or --remove.");

  const response = await requestLocalHub(run.dataDir, 'chat_user', { name: flags.chat?.toLowerCase(), user, id });
  const link = z.object({ chat: z.string(), user: z.string(), id: z.string().optional() }).parse(response);
  const effect = link.id === undefined ? 'no longer pings them' : `pings ${link.id}`;
  run.printResult('hub_chat_user', link, `A post for ${link.user} ${effect} in the chat ${link.chat}.\n`);
}

const HELP = {
  chat: `
The hub posts new entries, changes of stage, mentions and replies to Slack,
Mattermost or Microsoft Teams. A post has a title and a link, and an excerpt
only with --with-text. These commands work only on the hub's machine.

Examples:
  $ ctx hub chat add team --projects shop,billing
  $ ctx hub chat
`,
  list: '\nExample:\n  $ ctx hub chat list\n',
  add: `
Create an incoming webhook in the chat first. ctx asks for its URL, shows a
preview and posts a test. To change a chat's URL or limits, add it again.

Examples:
  $ ctx hub chat add team --projects shop,billing
  $ ctx hub chat add adrs --all-projects --types decision --url-file url --yes
`,
  user: `
The ID is a member ID in Slack, a username in Mattermost, and a sign-in name in
Teams. Posts name a user who has no ID, but don't ping them.

Examples:
  $ ctx hub chat user ada U012AB3CD --chat team
  $ ctx hub chat user ada --remove
`,
  resume: `
After an error, the chat gets what it has missed. After a restore, it gets only
what is shared from now on.

Example:
  $ ctx hub chat resume team
`,
  remove: '\nExample:\n  $ ctx hub chat remove team\n',
};

/** Runs before the arguments are parsed, because most usage errors would print the URL. */
function rejectUrlArgument({ args }: Command): void {
  if (!args.some((argument) => argument.includes('://'))) return;
  const advice = 'Enter it when "ctx hub chat add" asks, or put it in a file, and pass --url-file <file>.';
  throw new HubError('usage', "A webhook's URL is a secret, so it can't be an argument.", { advice });
}

/** `list` is the default, so it gets a mistyped command as its argument. */
function rejectUnknownCommand(_: Command, command: Command): void {
  if (command.args.length === 0) return;
  throw new HubError('usage', 'Put list, add, user, resume or remove right after "ctx hub chat".');
}

export function addChatCommands(hub: Command, context: HubCommandContext): void {
  const chat = hub.command('chat').description("Post news and mentions to your team's chat");
  chat.addHelpText('after', HELP.chat.trimEnd()).hook('preSubcommand', rejectUrlArgument);

  const list = addHubCommand(
    chat.createCommand(),
    context,
    'list',
    'List chats, their last post and errors',
    HELP.list,
    listChats,
  );
  list.copyInheritedSettings(chat).allowExcessArguments().hook('preAction', rejectUnknownCommand);
  chat.addCommand(list, { isDefault: true });
  addHubCommand(chat, context, 'add <name>', 'Add a chat, and post a test', HELP.add, addChat)
    .option('--projects <projects>', 'Post only these comma-separated projects')
    .option('--all-projects', 'Post all projects, including future ones')
    .option('--types <types>', 'Post only these comma-separated entry types')
    .option('--with-text', 'Also post an excerpt of each entry or reply')
    .option('--kind <kind>', `${CHAT_KINDS.join(', ')} (default: from the URL)`)
    .option('--url-file <file>', "File with the webhook's URL (- for standard input)")
    .option('-y, --yes', "Don't ask for confirmation");
  addHubCommand(chat, context, 'user <user> [id]', 'Link a user to their ID in a chat', HELP.user, linkUser)
    .option('--chat <name>', 'The chat, if the hub has several')
    .option('--remove', 'Stop pinging the user');
  addHubCommand(chat, context, 'resume [name]', 'Resume paused or stopped chats', HELP.resume, resumeChats);
  addHubCommand(chat, context, 'remove <name>', 'Stop posting to a chat', HELP.remove, removeChat);
}
