/**
 * Hands out ports that stay free until a test uses them. A port from `listen(0)` doesn't, because the system gives it
 * to the next program that asks. So these ports lie below the system's range, in blocks that each belong to one process.
 */

import { randomInt } from 'node:crypto';
import net from 'node:net';
import os from 'node:os';

const FIRST_PORT = 20_000;
const BLOCK_SIZE = 16;
const BLOCKS = 750;

const reserved: number[] = [];

/** @returns undefined if the port is in use */
function tryListen(port: number): Promise<net.Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' || error.code === 'EACCES' ? resolve(undefined) : reject(error),
    );
    server.listen(port, '127.0.0.1', () => resolve(server.unref()));
  });
}

/** A process owns a block by listening on its first port until the process exits. */
async function reserveBlock(): Promise<void> {
  const offset = randomInt(BLOCKS);
  for (let block = 0; block < BLOCKS; block++) {
    const first = FIRST_PORT + ((offset + block) % BLOCKS) * BLOCK_SIZE;
    if ((await tryListen(first)) === undefined) continue;
    for (let port = first + 1; port < first + BLOCK_SIZE; port++) reserved.push(port);
    return;
  }
  throw new Error('Every block of test ports is in use.');
}

export async function freePort(): Promise<number> {
  for (;;) {
    const port = reserved.shift();
    if (port === undefined) {
      await reserveBlock();
      continue;
    }
    const server = await tryListen(port);
    if (server === undefined) continue;
    await new Promise((resolve) => server.close(resolve));
    return port;
  }
}

/** This machine's own network address. To a hub, a client that connects there is on another machine. */
export const NETWORK_ADDRESS = Object.values(os.networkInterfaces())
  .flatMap((addresses) => addresses ?? [])
  .find(({ internal, family }) => !internal && family === 'IPv4')?.address;
