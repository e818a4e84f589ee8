/**
 * A minimal Node log server, used as a lower bound. The server runs in its own process, receives fixed-size frames over
 * raw TCP, and acknowledges each frame with one byte. It appends each batch with a single fdatasync while collecting
 * the next batch. There is no parsing, validation, hashing or indexing. Arguments: frame size in bytes, file. Prints
 * `port <port>`.
 */

import fs from 'node:fs';
import net from 'node:net';

const frameBytes = Number(process.argv[2]);
const file = fs.openSync(process.argv[3] ?? '', 'a');
let gathered: Buffer[] = [];
let syncing = false;

function commit(socket: net.Socket): void {
  if (syncing || gathered.length === 0) return;
  syncing = true;
  const batch = gathered.length === 1 ? gathered[0] : Buffer.concat(gathered);
  gathered = [];
  if (batch === undefined) return;
  fs.writeSync(file, batch);
  fs.fdatasync(file, (error) => {
    if (error !== null) throw error;
    syncing = false;
    socket.write(Buffer.alloc(batch.length / frameBytes, '.'));
    commit(socket);
  });
}

const server = net.createServer({ noDelay: true }, (socket) => {
  let rest: Buffer = Buffer.alloc(0);
  socket.on('error', () => undefined);
  socket.on('data', (chunk) => {
    const bytes: Buffer = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    const whole = bytes.length - (bytes.length % frameBytes);
    rest = bytes.subarray(whole);
    if (whole > 0) gathered.push(bytes.subarray(0, whole));
    commit(socket);
  });
});

server.listen(0, '127.0.0.1', () => {
  const address = server.address();
  process.stdout.write(`port ${address !== null && typeof address === 'object' ? address.port : 0}\n`);
});
