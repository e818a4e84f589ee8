/** The real model for semantic search, and a stand-in for the server that it's downloaded from. */

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { statusOf } from './cluster-clients';
import type { HubProcess } from './hub-process';
import { until } from './processes';

const MODEL_URL = 'https://huggingface.co/Xenova/all-MiniLM-L6-v2/resolve/main';
export const MODEL_DIR = path.resolve('node_modules/.cache/all-MiniLM-L6-v2');

/** Downloads the model once. Uses curl, because it follows the machine's proxy and certificate settings. */
export function ensureModel(): boolean {
  return ['tokenizer.json', 'onnx/model_quantized.onnx'].every((name) => {
    const file = path.join(MODEL_DIR, name);
    if (fs.existsSync(file)) return true;
    const partialFile = `${file}.${process.pid}`;
    const args = ['-fsSL', '--max-time', '120', '--create-dirs', '-o', partialFile, `${MODEL_URL}/${name}`];
    if (spawnSync('curl', args).status !== 0) return false;
    fs.renameSync(partialFile, file);
    return true;
  });
}

/** Skips the suite if the model can't be had. */
export function requireModel(this: Mocha.Context): void {
  if (ensureModel()) return;
  console.log(`      NOT RUN: the model can't be downloaded from ${MODEL_URL}`);
  this.skip();
}

/** Serves a folder as the model's repository. Pass `endpoint` as `HF_ENDPOINT`. */
export async function serveModel(folder: string, revision = '[0-9a-f]{40}', tlsOptions?: https.ServerOptions) {
  const requests: string[] = [];
  const logins = new Set<string>();
  const server: http.Server = tlsOptions === undefined ? http.createServer() : https.createServer(tlsOptions);
  server.on('request', ({ url = '', headers }, response) => {
    requests.push(url);
    logins.add(Buffer.from(headers.authorization?.replace('Basic ', '') ?? '', 'base64').toString());
    const file = path.join(folder, url.replace(new RegExp(`.*/Xenova/all-MiniLM-L6-v2/resolve/${revision}/`), ''));
    if (fs.existsSync(file)) response.end(fs.readFileSync(file));
    else response.writeHead(404).end();
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const scheme = tlsOptions === undefined ? 'http' : 'https';
  return { endpoint: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`, requests, logins };
}

/** The model process has a low priority, so it can take long on a busy machine. */
export const untilModelIs = (hub: HubProcess, state: string): Promise<unknown> =>
  until(
    `semantic search is ${state}`,
    async () => (await statusOf({ address: hub.address, hub })).semantic_search?.state === state,
    170_000,
  );
