/**
 * A minimal PostgreSQL-backed log server, used as a lower bound. It works like bare-log-server.ts, but inserts each
 * batch as rows, using the hub's tables, indexes and statement (hub/engine/postgres). It does no parsing, validation or
 * hashing. Arguments: frame size in bytes, database URL. Prints `port <port>`.
 */

import net from 'node:net';
import { Client } from 'pg';

const TABLES = `create schema bare;
  create table bare.hub (one bool primary key default true check (one), sequence bigint not null, digest text not null);
  insert into bare.hub values (true, 0, '0');
  create table bare.entries (
    sequence bigint primary key, origin text not null, id text not null, type text not null, digest text not null,
    line text not null, unique (id, origin));
  create index on bare.entries (sequence) where type = 'mark'`;
const COLUMNS = ['origin', 'id', 'type', 'digest', 'line'].map((_, i) => `string_to_array($${i + 6}, ',')`).join();
const APPEND = `with moved as (
    update bare.hub set sequence = $1, digest = $2 where sequence = $3 and digest = $4
    returning pg_notify('bare', '')),
  put as (
    insert into bare.entries select row.* from moved, unnest(string_to_array($5, ',')::bigint[], ${COLUMNS}) as row)
  select count(*)::int as moved from moved`;

/** Returns a fake digest that is as long as a SHA-256 digest. */
const digestOf = (sequence: number): string => sequence.toString(16).padStart(64, '0');

const frameBytes = Number(process.argv[2]);
const client = new Client({ connectionString: process.argv[3] ?? '' });
let waiting = 0;
let isWriting = false;
let sequence = 0;
let line = '';

async function commit(socket: net.Socket): Promise<void> {
  if (isWriting) return;
  isWriting = true;
  while (waiting > 0) {
    const before = sequence;
    const sequences = Array.from({ length: waiting }, () => ++sequence);
    waiting = 0;
    const column = (valueOf: (sequence: number) => string): string => sequences.map(valueOf).join();
    await client.query(APPEND, [
      ...[sequence, digestOf(sequence), before, before === 0 ? '0' : digestOf(before), sequences.join()],
      ...[column(() => 'bench'), column((index) => `0193f0a0-0000-7000-8000-${index.toString(16).padStart(12, '0')}`)],
      ...[column(() => 'decision'), column(digestOf), column(() => line)],
    ]);
    socket.write(Buffer.alloc(sequences.length, '.'));
  }
  isWriting = false;
}

const server = net.createServer({ noDelay: true }, (socket) => {
  let rest = 0;
  socket.on('error', () => undefined);
  socket.on('data', (chunk) => {
    rest += chunk.length;
    waiting += Math.floor(rest / frameBytes);
    rest %= frameBytes;
    void commit(socket);
  });
});

async function main(): Promise<void> {
  line = 'x'.repeat(frameBytes);
  await client.connect();
  await client.query(TABLES);
  server.listen(0, '127.0.0.1', () => {
    const address = server.address();
    process.stdout.write(`port ${address !== null && typeof address === 'object' ? address.port : 0}\n`);
  });
}

void main();
