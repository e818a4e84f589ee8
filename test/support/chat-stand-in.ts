/**
 * A loopback stand-in for the incoming webhooks of Slack, Mattermost and Teams Workflows. It rejects what their
 * documentation or source rejects, and reads a message as they would, so that a test sees its text, links and pings.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { marked, type MarkedToken } from 'marked';
import { tempDir, until } from './processes';

export const CHAT_KINDS = ['slack', 'mattermost', 'teams'] as const;
export type ChatKind = (typeof CHAT_KINDS)[number];

/** The part of each URL that must stay secret. Mattermost's IDs have 26 characters. */
export const WEBHOOK_SECRET = 'hushhushhushhushhushhushab';
const PATHS = {
  slack: `/services/T1/B2/${WEBHOOK_SECRET}`,
  mattermost: `/hooks/${WEBHOOK_SECRET}`,
  teams: `/workflows/1/triggers/manual/paths/invoke?api-version=1&sig=${WEBHOOK_SECRET}`,
};

export interface ShownMessage {
  /** What people read, without zero-width spaces. */
  text: string;
  links: string[];
  pings: string[];
}

const findAll = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map((match) => match[1] ?? '');
const BARE_LINK = /(\b[a-z]+:\/\/\S+|\b[\w-]+\.(?:com|org|example)\b)/g;
const unescape = (text: string): string =>
  text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');

/** Slack reads `<…>` and bare addresses everywhere, even in a code span. */
function readSlack({ text }: { text: string }): ShownMessage {
  assert.ok(text.length > 0 && text.length <= 4_000, 'msg_too_long');
  const commands = findAll(text, /<(.*?)>/g);
  const isPing = (command: string): boolean => /^[@!]/.test(command);
  const links = commands.filter((command) => !isPing(command)).map((link) => unescape(link.split('|')[0] ?? ''));
  return {
    text: unescape(text.replaceAll(/<(?:[^|>]*\|)?(.*?)>/g, '$1').replaceAll('`', '')),
    links: [...links, ...findAll(text.replaceAll(/<.*?>/g, ''), BARE_LINK)],
    pings: commands.filter(isPing).map((ping) => ping.replace('@', '')),
  };
}

/** Mattermost rewrites Slack's markup before it reads the Markdown. */
function readMattermost({ text }: { text: string }): ShownMessage {
  assert.ok(text.length > 0 && text.length <= 16_383, 'too long');
  const markdown = text
    .replaceAll(/<!(channel|here|all)>/g, '@$1')
    .replaceAll(/<@(\w+)>/g, '@$1')
    .replaceAll(/<([^\n<|>]+)\|([^|\n>]+)>/g, '[$2]($1)');
  const shown: ShownMessage = { text: '', links: [], pings: [] };
  void marked.walkTokens(marked.lexer(markdown), (anyToken) => {
    const token = anyToken as MarkedToken;
    if (token.type === 'link' || token.type === 'image') shown.links.push(token.href);
    if (token.type === 'list_item' || token.type === 'blockquote') shown.text += shown.text === '' ? '' : '\n';
    if (token.type === 'codespan') shown.text += token.text;
    if (token.type !== 'text' || token.tokens !== undefined) return;
    shown.text += token.text;
    shown.pings.push(...findAll(token.text, /@([\w.-]+)/g));
  });
  return shown;
}

interface CardElement {
  type: string;
  text?: string;
  inlines?: CardElement[];
  selectAction?: { type: string; url: string };
}

interface TeamsMessage {
  type: string;
  attachments: {
    contentType: string;
    content: {
      type: string;
      version: string;
      body: CardElement[];
      msteams?: { entities?: { type: string; text: string; mentioned: { id: string; name: string } }[] };
    };
  }[];
}

/** Teams reads Markdown and mentions in a `TextBlock`, and neither in a `TextRun`. */
function readTeams({ type, attachments }: TeamsMessage, bytes: number): ShownMessage {
  assert.ok(bytes <= 28_000, 'RequestEntityTooLarge');
  const { contentType, content } = attachments[0] ?? assert.fail();
  assert.deepEqual(
    [type, contentType, content.type],
    ['message', 'application/vnd.microsoft.card.adaptive', 'AdaptiveCard'],
  );
  assert.equal(content.version, '1.2', 'The phone app shows no later card, and an earlier one has no TextRun');

  const runs = content.body.flatMap(({ inlines = [] }) => inlines);
  assert.ok(
    runs.every((run) => run.type === 'TextRun' && run.text !== '' && !/\{\{(?:DATE|TIME)/.test(run.text ?? '')),
  );
  const markdown = content.body.map((block) => (block.type === 'TextBlock' ? block.text : '')).join('\n');
  const entities = content.msteams?.entities ?? [];
  assert.ok(entities.every((entity) => entity.type === 'mention' && markdown.includes(entity.text)));
  assert.equal(new Set(findAll(markdown, /<at>(.*?)<\/at>/g)).size, entities.length);

  const lines = content.body.map(({ text, inlines = [] }) => text ?? inlines.map((run) => run.text).join(''));
  return {
    text: lines.join('\n').replaceAll(/<at>(.*?)<\/at>/g, '@$1'),
    links: [...runs.flatMap(({ selectAction }) => selectAction?.url ?? []), ...findAll(markdown, BARE_LINK)],
    pings: entities.map(({ mentioned }) => mentioned.id),
  };
}

/** @throws if the service would reject the body */
export function readMessage(kind: ChatKind, body: string): ShownMessage {
  const read = { slack: readSlack, mattermost: readMattermost, teams: readTeams }[kind];
  const shown = read(JSON.parse(body) as TeamsMessage & { text: string }, Buffer.byteLength(body));
  return { ...shown, text: shown.text.replaceAll('\u200B', '') };
}

/** Mattermost's errors name the webhook's ID. */
const ERRORS = {
  slack: 'no_service',
  mattermost: JSON.stringify({ id: 'web.incoming_webhook.invalid.app_error', message: `No hook ${WEBHOOK_SECRET}` }),
  teams: JSON.stringify({ error: { code: 'WorkflowNotFound', message: `No workflow for sig=${WEBHOOK_SECRET}` } }),
};

export class ChatStandIn {
  readonly messages: ShownMessage[] = [];
  /** Messages that the real service would have rejected or rate-limited. */
  readonly violations: string[] = [];
  requestCount = 0;
  /** While this is set, it answers every request. `hang` never does. */
  failure: { status: number; headers?: Record<string, string>; body?: string } | 'hang' | undefined;
  /** Holds back the response to a message that has arrived. */
  beforeResponse: Promise<void> | undefined;
  readonly urlFile = path.join(tempDir('ctx-chat'), 'url');
  url = '';
  private readonly server = http.createServer((request, response) => void this.respond(request, response));
  private readCount = 0;

  private constructor(private readonly kind: ChatKind) {}

  static async start(kind: ChatKind = 'slack'): Promise<ChatStandIn> {
    const chat = new ChatStandIn(kind);
    await once(chat.server.listen(0, '127.0.0.1').unref(), 'listening');
    chat.url = `http://127.0.0.1:${(chat.server.address() as AddressInfo).port}${PATHS[kind]}`;
    fs.writeFileSync(chat.urlFile, `${chat.url}\n`, { mode: 0o600 });
    return chat;
  }

  get hasUnread(): boolean {
    return this.messages.length > this.readCount;
  }

  /** Waits for the first message that the test hasn't read. */
  async next(): Promise<ShownMessage> {
    await until('the chat gets a message', () => this.hasUnread || this.violations.length > 0, 60_000);
    assert.deepEqual(this.violations, []);
    return this.messages[this.readCount++] ?? assert.fail();
  }

  close(): void {
    this.server.close().closeAllConnections();
  }

  private async respond(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const { kind, failure } = this;
    const body = await readText(request);
    this.requestCount++;
    if (failure === 'hang') return;
    if (failure !== undefined)
      return void response.writeHead(failure.status, failure.headers).end(failure.body ?? ERRORS[kind]);
    if (request.url !== PATHS[kind]) return void response.writeHead(404).end(ERRORS[kind]);
    try {
      assert.deepEqual([request.method, request.headers['content-type']], ['POST', 'application/json']);
      this.messages.push(readMessage(kind, body));
      await this.beforeResponse;
      if (kind === 'teams') response.writeHead(202).end();
      else response.end('ok');
    } catch (error) {
      this.violations.push(`${String(error)}: ${body}`);
      response.writeHead(400).end('invalid_payload');
    }
  }
}
