/** `ctx hub chat add`: asks for a webhook's URL, shows what the chat will get, and has the hub post a test. */

import path from 'node:path';
import * as z from 'zod';
import { decodeStrictly } from '../../core/base/decode';
import { HubError } from '../../core/base/errors';
import { readSmallFileBytes } from '../../core/machine/files/regular-file';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { promptSecret } from '../../core/machine/terminal/process-io';
import { isProjectName } from '../../core/model/entry/entry';
import { type ChatPreview, chatPreviewSchema } from '../chat/chat-admin';
import { chatStatusSchema } from '../chat/chat-status';
import { CHAT_FORMATS, findChatKind, parseWebhookUrl, POST_TIMEOUT_MS } from '../chat/webhook';
import { CHAT_KINDS, type ChatKind, type ChatSettings } from '../state/chats';
import { type CommandFlags, type CommandRun, confirm } from './command-helpers';
import { parseProjectList, parseTypeList } from './list-flags';

type AddRun = CommandRun<CommandFlags<'projects' | 'types' | 'kind' | 'urlFile', 'allProjects' | 'withText' | 'yes'>>;

/** Leaves the hub time to say why the test failed. */
const ADD_TIMEOUT_MS = 2 * POST_TIMEOUT_MS;

const NO_LINKS_NOTICE = `The hub has no web address, so posts have a command such as "ctx show 12" instead of a link.
To get links, start the hub with --tls-cert and --tls-key, or with --behind-proxy and --public-address.
`;

function describeMissingLinks({ web_address: address, local_web_address: localAddress }: ChatPreview): string {
  if (address !== undefined) return '';
  if (localAddress === undefined) return NO_LINKS_NOTICE;
  return `${localAddress} works only on the hub's machine, so posts have a command such as "ctx show 12" instead of a link.
To get links, set --public-address to a name that other machines can reach, and that the certificate covers.
`;
}

function parseName(text: string): string {
  const name = text.toLowerCase();
  if (isProjectName(name)) return name;
  throw new HubError('usage', "A chat's name has only letters, digits, dots, dashes and underscores.");
}

function parseKind(text: string | undefined): ChatKind | undefined {
  const kind = CHAT_KINDS.find((name) => name === text?.toLowerCase());
  if (kind !== undefined || text === undefined) return kind;
  throw new HubError('usage', `--kind must be one of ${CHAT_KINDS.join(', ')}.`);
}

async function readUrl({ io, flags }: AddRun): Promise<string> {
  const { urlFile } = flags;
  if (urlFile === '-') return io.readStdin();
  if (urlFile !== undefined) return decodeStrictly(readSmallFileBytes(path.resolve(io.cwd, urlFile)));

  const typedUrl = io.stdinIsTty ? await promptSecret('Webhook URL (hidden): ', io.signal) : undefined;
  if (typedUrl === undefined) throw new HubError('usage', "Pass the webhook's URL with --url-file <file>.");
  return typedUrl;
}

async function readSettings(run: AddRun, typedName: string): Promise<ChatSettings> {
  const { flags } = run;
  const name = parseName(typedName);
  const origins = parseProjectList(flags.projects, '--projects');
  const types = parseTypeList(flags.types);
  const chosenKind = parseKind(flags.kind);
  if ((origins !== undefined) === (flags.allProjects === true))
    throw new HubError('usage', 'Choose whose titles the chat gets, with either --projects or --all-projects.');

  const url = parseWebhookUrl((await readUrl(run)).trim());
  const kind = chosenKind ?? findChatKind(url);
  if (kind !== undefined) return { name, kind, url: url.href, origins, types, withText: flags.withText };
  throw new HubError(
    'usage',
    "The URL doesn't look like an incoming webhook of Slack, Mattermost or Teams Workflows.",
    {
      advice: `If it is one, pass --kind with one of ${CHAT_KINDS.join(', ')}.`,
    },
  );
}

function formatPreview({ name, kind, origins, types, withText }: ChatSettings, preview: ChatPreview): string {
  const content = withText === true ? 'their titles and an excerpt of each entry or reply' : 'their titles';
  const lines = [
    `Chat:      ${name} (${CHAT_FORMATS[kind].name})${preview.replaces ? ', replacing the one with this name' : ''}`,
    `Projects:  ${origins?.join(', ') ?? 'all, including future ones'}`,
    `Types:     ${types?.join(', ') ?? 'all'}`,
    `Links to:  ${preview.web_address ?? 'none'}`,
    '',
    'The hub will post new entries, changes of stage, mentions and replies.',
    `Everyone in the channel will see ${content}, even without access to the hub. ctx can't erase a post.`,
  ];
  if (preview.examples.length > 0)
    lines.push(
      '',
      'Recent news would have looked like this:',
      ...preview.examples.map((example) => example.replaceAll(/^/gm, '  ')),
    );
  lines.push('');
  for (const project of preview.unknown_projects)
    lines.push(`ctx: warning: the hub has no project "${project}" yet. Check its spelling.`);
  return `${lines.join('\n')}\n${describeMissingLinks(preview)}`;
}

export async function addChat(run: AddRun, typedName: string): Promise<void> {
  const { io, dataDir } = run;
  const settings = await readSettings(run, typedName);
  const preview = chatPreviewSchema.parse(await requestLocalHub(dataDir, 'chat_preview', settings, ADD_TIMEOUT_MS));
  io.stderr(formatPreview(settings, preview));
  if (!(await confirm(run, 'Add the chat, and post a test?', 'add the chat'))) {
    io.stderr('Nothing was changed.\n');
    return;
  }

  const response = await requestLocalHub(dataDir, 'chat_add', settings, ADD_TIMEOUT_MS);
  const { chat } = z.object({ chat: chatStatusSchema }).parse(response);
  const text = `Added the chat ${chat.name}, and posted a test. Check that it has arrived.
To ping a user who is mentioned, link their chat ID: ctx hub chat user <user> <id> --chat ${chat.name}
`;
  run.printResult('hub_chat_added', { chat }, text);
}
