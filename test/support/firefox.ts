/**
 * Drives the installed Firefox over WebDriver BiDi. Playwright can't be used, because it needs commands that Debian's
 * Firefox lacks.
 */

import fs from 'node:fs';
import WebSocket from 'ws';
import { run, tempDir, until } from './processes';

/** The path to Firefox, or undefined if it isn't installed. */
export const FIREFOX = ['/usr/bin/firefox-esr', '/usr/bin/firefox'].find((file) => fs.existsSync(file));

export interface Firefox {
  readonly goTo: (url: string) => Promise<void>;
  /** Evaluates an expression in the page. */
  readonly value: <T>(expression: string) => Promise<T>;
  /** Waits until the expression is true. */
  readonly until: (expression: string) => Promise<unknown>;
  /** Types the text one key at a time. */
  readonly type: (text: string) => Promise<void>;
  readonly resize: (width: number, height: number) => Promise<void>;
  /** Takes a PNG screenshot. */
  readonly picture: () => Promise<Buffer>;
  /** The errors reported so far by all pages. */
  readonly errors: readonly string[];
  readonly close: () => Promise<void>;
}

interface Message {
  readonly id?: number;
  readonly type: 'success' | 'error' | 'event';
  readonly message?: string;
  readonly result?: unknown;
  readonly params?: { readonly level: string; readonly text: string };
}

export async function startFirefox(program: string): Promise<Firefox> {
  const home = tempDir('ctx-firefox');
  // Disable DNS, or Firefox would contact Mozilla's servers on every start.
  fs.writeFileSync(`${home}/user.js`, 'user_pref("network.dns.disabled", true);\n');
  const args = ['--headless', '--no-remote', '--remote-debugging-port', '0', '--profile', home];
  const browser = run([program, ...args], { cwd: home, env: { ...process.env, HOME: home } });
  const [, url = ''] = await browser.says(/WebDriver BiDi listening on (\S+)/, 60_000);
  const socket = new WebSocket(`${url}/session`);
  await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject));
  const waiting = new Map<number, (message: Message) => void>();
  const errors: string[] = [];
  socket.on('message', (data: Buffer) => {
    const message = JSON.parse(data.toString()) as Message;
    if (message.id !== undefined) waiting.get(message.id)?.(message);
    else if (message.params?.level === 'error') errors.push(message.params.text);
  });
  let asked = 0;
  const ask = async <T>(method: string, params: unknown): Promise<T> => {
    const id = ++asked;
    const answer = new Promise<Message>((resolve) => waiting.set(id, resolve));
    socket.send(JSON.stringify({ id, method, params }));
    const { type, message, result } = await answer;
    if (type === 'error') throw new Error(`${method}: ${message ?? ''}`);
    return result as T;
  };
  await ask('session.new', { capabilities: {} });
  await ask('session.subscribe', { events: ['log.entryAdded'] });
  const { contexts } = await ask<{ contexts: readonly { context: string }[] }>('browsingContext.getTree', {});
  const context = contexts[0]?.context ?? '';
  const value = async <T>(expression: string): Promise<T> => {
    const asJson = `Promise.resolve(${expression}).then((value) => JSON.stringify(value ?? null))`;
    const wanted = { expression: asJson, target: { context }, awaitPromise: true };
    const { result } = await ask<{ result?: { value: string } }>('script.evaluate', wanted);
    if (result === undefined) throw new Error(`${expression} failed`);
    return JSON.parse(result.value) as T;
  };
  return {
    value,
    errors,
    goTo: (to) => ask('browsingContext.navigate', { context, url: to, wait: 'complete' }),
    until: (expression) => until(expression, () => value<boolean>(expression), 20_000),
    type: (text) => {
      const actions = Array.from(text).flatMap((key) => ['keyDown', 'keyUp'].map((type) => ({ type, value: key })));
      return ask('input.performActions', { context, actions: [{ type: 'key', id: 'keyboard', actions }] });
    },
    resize: (width, height) => ask('browsingContext.setViewport', { context, viewport: { width, height } }),
    picture: async () =>
      Buffer.from((await ask<{ data: string }>('browsingContext.captureScreenshot', { context })).data, 'base64'),
    close: async () => {
      socket.terminate();
      browser.process.kill('SIGTERM');
      await browser.finished;
    },
  };
}
