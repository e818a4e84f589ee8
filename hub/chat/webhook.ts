/** Checks a webhook's URL, and posts to it. The URL is a secret, so no message from this file has a part of it. */

import { HubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { parseRetryAfterMs } from '../../core/machine/api-client';
import { withTimeout } from '../../core/machine/deadline';
import { getErrno } from '../../core/machine/files/file-errors';
import { describeSocketError, toAddress } from '../../core/machine/outgoing-connection';
import { fetchUrl } from '../../core/machine/web-request';
import { isLoopbackHost } from '../../core/model/protocol/hub-address';
import { CHAT_KINDS, type ChatKind, type ChatSettings } from '../state/chats';
import type { ChatFormat } from './chat-format';
import { MATTERMOST } from './mattermost';
import { SLACK } from './slack';
import { TEAMS } from './teams';

export const CHAT_FORMATS: Readonly<Record<ChatKind, ChatFormat>> = {
  slack: SLACK,
  mattermost: MATTERMOST,
  teams: TEAMS,
};

/** Generous, because a chat that answers too late may have posted the message, and gets it again. */
export const POST_TIMEOUT_MS = 30_000;
const MAX_URL_LENGTH = 2_000;
const GATEWAY_TIMEOUT = 504;
/** Mattermost answers 400 or 403 while its own database is down, and a proxy 404 while the chat behind it is. */
const OUTAGE_STATUSES = [400, 403, 404];

export interface PostFailure {
  readonly problem: string;
  readonly isPermanent: boolean;
  /** Set if an error that seems permanent may also come from an outage. */
  readonly mayBeOutage?: boolean;
  /** Set if the chat may have got the message without saying so. */
  readonly mayHaveArrived?: boolean;
  readonly retryAfterMs?: number | undefined;
}

/** @throws HubError `invalid` */
export function parseWebhookUrl(text: string): URL {
  const createError = (problem: string): HubError =>
    new HubError('invalid', problem, { advice: "Copy the incoming webhook's URL from the chat's settings." });
  if (text.length > MAX_URL_LENGTH || /\s/.test(text) || !URL.canParse(text)) throw createError("That isn't a URL.");

  const url = new URL(text);
  const isLoopback = url.protocol === 'http:' && isLoopbackHost(toAddress(url).host);
  if (url.protocol !== 'https:' && !isLoopback) throw createError('The URL must start with https://.');
  if (url.username !== '' || url.password !== '') throw createError("The URL can't have a user name or password.");
  return url;
}

export const findChatKind = ({ pathname }: URL): ChatKind | undefined =>
  CHAT_KINDS.find((kind) => CHAT_FORMATS[kind].path.test(pathname));

/** Reads only the first bytes, so that an endless response can't fill the memory. */
async function readStart({ body }: Response): Promise<string> {
  for await (const chunk of body ?? []) return Buffer.from(chunk as Uint8Array).toString('utf8');
  return '';
}

/** Finds the service's name for an error, such as `channel_is_archived`. The rest of a response may repeat the URL. */
function findErrorName(body: string, url: string): string | undefined {
  const json = tryParseJson(body) as
    | { readonly id?: unknown; readonly error?: { readonly code?: unknown } }
    | undefined;
  const name = json?.id ?? json?.error?.code ?? body.trim();
  if (typeof name !== 'string' || !/^[A-Za-z_.]{1,80}$/.test(name)) return undefined;
  const urlParts = url.match(/[\w-]{12,}/g) ?? [];
  return url.includes(name) || urlParts.some((part) => name.includes(part)) ? undefined : name;
}

async function findFailure({ kind, url }: ChatSettings, response: Response): Promise<PostFailure | undefined> {
  const { name, isPermanent } = CHAT_FORMATS[kind];
  const { status, headers } = response;
  const body = await readStart(response).catch(() => '');
  if (response.ok) {
    const isWebPage = body.trimStart().startsWith('<');
    return isWebPage
      ? { problem: 'The URL leads to a web page, and not to a webhook.', isPermanent: false }
      : undefined;
  }
  if (status < 400)
    return { problem: `${name} responded with a redirect, which ctx doesn't follow.`, isPermanent: false };

  const errorName = findErrorName(body, url);
  return {
    problem: `${name} responded with HTTP ${status}${errorName === undefined ? '' : ` (${errorName})`}.`,
    isPermanent: isPermanent(status),
    mayBeOutage: OUTAGE_STATUSES.includes(status),
    mayHaveArrived: status === GATEWAY_TIMEOUT,
    retryAfterMs: parseRetryAfterMs(headers),
  };
}

/** @returns undefined if the chat has taken the message */
export async function postToWebhook(
  chat: ChatSettings,
  message: object,
  closing: AbortSignal,
): Promise<PostFailure | undefined> {
  const timeout = new Error(`no response within ${POST_TIMEOUT_MS / 1_000} seconds`);
  const post = async (signal: AbortSignal): Promise<PostFailure | undefined> => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(message) };
    try {
      return await findFailure(chat, await fetchUrl(chat.url, { ...request, redirect: 'manual', signal }));
    } catch (error) {
      const cause = describeSocketError(signal.aborted ? signal.reason : error);
      const mayHaveArrived = signal.aborted || getErrno(error) === 'ECONNRESET';
      return {
        problem: `The hub can't reach ${CHAT_FORMATS[chat.kind].name}: ${cause}.`,
        isPermanent: false,
        mayHaveArrived,
      };
    }
  };
  return withTimeout(POST_TIMEOUT_MS, () => timeout, closing, post);
}
