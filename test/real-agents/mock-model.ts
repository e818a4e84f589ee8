/**
 * A scripted model on loopback that records every request. It speaks four APIs: Anthropic Messages, OpenAI Responses,
 * OpenAI Chat Completions and Gemini.
 */

import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';

export interface ToolCall {
  readonly tool: string;
  /** A string is the input of a free-form tool. */
  readonly input: object | string;
  readonly namespace?: string;
}

/** Encodes a tool call, or the final answer if there is no call. */
type Encoder = (call: ToolCall | undefined, id: string, url: string) => string;

const ANSWER = 'Done.';

const toEvents = (events: readonly object[]): string =>
  events
    .map((event) => `${'type' in event ? `event: ${String(event.type)}\n` : ''}data: ${JSON.stringify(event)}\n\n`)
    .join('');

const encodeAnthropic: Encoder = (call, id) => {
  const usage = { input_tokens: 100, output_tokens: 1 };
  const block = call ? { type: 'tool_use', id, name: call.tool, input: {} } : { type: 'text', text: '' };
  const delta = call
    ? { type: 'input_json_delta', partial_json: JSON.stringify(call.input) }
    : { type: 'text_delta', text: ANSWER };
  return toEvents([
    { type: 'message_start', message: { id, type: 'message', role: 'assistant', model: 'mock', content: [], usage } },
    { type: 'content_block_start', index: 0, content_block: block },
    { type: 'content_block_delta', index: 0, delta },
    { type: 'content_block_stop', index: 0 },
    { type: 'message_delta', delta: { stop_reason: call ? 'tool_use' : 'end_turn' }, usage },
    { type: 'message_stop' },
  ]);
};

function toResponseItem(call: ToolCall | undefined, id: string): object {
  if (call === undefined)
    return { id, type: 'message', role: 'assistant', content: [{ type: 'output_text', text: ANSWER }] };
  const { tool: name, namespace, input } = call;
  return typeof input === 'string'
    ? { id, call_id: id, type: 'custom_tool_call', name, namespace, input }
    : { id, call_id: id, type: 'function_call', name, namespace, arguments: JSON.stringify(input) };
}

const encodeResponses: Encoder = (call, id) => {
  const response = { id, usage: { input_tokens: 100, output_tokens: 1, total_tokens: 101 } };
  return toEvents([
    { type: 'response.created', response },
    { type: 'response.output_item.done', output_index: 0, item: toResponseItem(call, id) },
    { type: 'response.completed', response },
  ]);
};

const encodeChat: Encoder = (call, id) => {
  const chunk = { id, object: 'chat.completion.chunk', created: 1, model: 'mock' };
  const called = call && { name: call.tool, arguments: JSON.stringify(call.input) };
  const content = called ? { tool_calls: [{ index: 0, id, type: 'function', function: called }] } : { content: ANSWER };
  const usage = { prompt_tokens: 100, completion_tokens: 1, total_tokens: 101 };
  return `${toEvents([
    { ...chunk, choices: [{ index: 0, delta: { role: 'assistant', ...content } }] },
    { ...chunk, choices: [{ index: 0, delta: {}, finish_reason: call ? 'tool_calls' : 'stop' }], usage },
  ])}data: [DONE]\n\n`;
};

const encodeGemini: Encoder = (call, _id, url) => {
  const parts = [call ? { functionCall: { name: call.tool, args: call.input } } : { text: ANSWER }];
  const answer = {
    candidates: [{ content: { role: 'model', parts }, finishReason: 'STOP' }],
    usageMetadata: { promptTokenCount: 100, candidatesTokenCount: 1, totalTokenCount: 101 },
  };
  return url.includes('stream') ? toEvents([answer]) : JSON.stringify(answer);
};

const APIS: readonly (readonly [RegExp, Encoder])[] = [
  [/\/messages(?:\?|$)/, encodeAnthropic],
  [/\/responses$/, encodeResponses],
  [/\/chat\/completions$/, encodeChat],
  [/generateContent/i, encodeGemini],
];

/** Requests for side tasks, such as naming the session, offer no tools. */
const OFFERS_TOOLS = '"tools":[{';

export interface MockModel {
  readonly url: string;
  /** The bodies of the main conversation's requests. Each one contains the whole conversation so far. */
  readonly turns: readonly string[];
  /** The bodies of all other requests that offer tools. */
  readonly subagentTurns: readonly string[];
  readonly close: () => void;
}

/**
 * Starts a model that makes one call per turn. After the last call, it answers every request with a final answer.
 * @param prompt identifies the main conversation
 */
export async function startMockModel(prompt: string, calls: readonly ToolCall[]): Promise<MockModel> {
  const turns: string[] = [];
  const subagentTurns: string[] = [];
  let requests = 0;
  const respond = async (request: http.IncomingMessage, response: http.ServerResponse): Promise<void> => {
    const { url = '' } = request;
    const received = await readText(request);
    const [, encode] = APIS.find(([route]) => route.test(url)) ?? [];
    if (encode === undefined) return void response.writeHead(404).end('{}');
    // Programs differ in how they escape and indent JSON.
    const body = JSON.stringify(JSON.parse(received));
    const isMain = body.includes(OFFERS_TOOLS) && body.includes(prompt);
    const answer = encode(isMain ? calls[turns.length] : undefined, `id_${++requests}`, url);
    if (body.includes(OFFERS_TOOLS)) (isMain ? turns : subagentTurns).push(body);
    response.writeHead(200, { 'content-type': answer.startsWith('{') ? 'application/json' : 'text/event-stream' });
    response.end(answer);
  };
  const server = http.createServer((request, response) => {
    respond(request, response).catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}`, turns, subagentTurns, close: () => void server.close() };
}
