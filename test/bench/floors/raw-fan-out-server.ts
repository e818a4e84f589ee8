/**
 * A minimal fan-out server, used as a lower bound. The server runs in its own process and writes every frame to each
 * listener separately over raw TCP. It imitates a hub's handshake, so that its listeners have the same overhead as a
 * hub's listeners. Argument: frame size in bytes. Prints `ports <publish> <listen>`.
 */

import net from 'node:net';

const frameBytes = Number(process.argv[2]);
const listeners = new Set<net.Socket>();

function textFrame(text: string): Buffer {
  return Buffer.concat([Buffer.from([0x81, text.length]), Buffer.from(text)]);
}

const WELCOME = Buffer.concat([Buffer.from('HTTP/1.1 101 Bare\r\n\r\n'), textFrame('{"kind":"hello"}')]);
const LISTENING = textFrame('{"kind":"listening"}');

const publishers = net.createServer({ noDelay: true }, (socket) => {
  let rest: Buffer = Buffer.alloc(0);
  socket.on('error', () => undefined);
  socket.on('data', (chunk) => {
    let bytes: Buffer = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (bytes.length >= frameBytes) {
      const frame = bytes.subarray(0, frameBytes);
      for (const listener of listeners) listener.write(frame);
      bytes = bytes.subarray(frameBytes);
    }
    rest = bytes;
  });
});

const subscriptions = net.createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => undefined);
  socket.once('close', () => listeners.delete(socket));
  // The upgrade request comes first, then the listen request. On a new local connection, each request arrives in a
  // single chunk.
  socket.once('data', () => {
    socket.write(WELCOME);
    socket.once('data', () => {
      socket.write(LISTENING);
      listeners.add(socket);
    });
  });
});

function portOf(server: net.Server): number {
  const address = server.address();
  return address !== null && typeof address === 'object' ? address.port : 0;
}

publishers.listen(0, '127.0.0.1', () => {
  subscriptions.listen(0, '127.0.0.1', () => {
    process.stdout.write(`ports ${portOf(publishers)} ${portOf(subscriptions)}\n`);
  });
});
