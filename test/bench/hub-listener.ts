/** A listener that counts entries by reading only each frame's cursor. Other tests verify the stream's contents. */

import { openHubSocket, type HubSocket } from './hub-socket';

const ENTRIES = Buffer.from('{"kind":"entries","cursor":{"sequence":');
const COMMA = 0x2c;

export interface HubListenerOptions {
  readonly port: number;
  readonly token: string;
  /** The cursor to start from. Defaults to the beginning of the log. */
  readonly cursor?: { readonly sequence: number; readonly digest: string };
  /** Called with the sequence number of the newest entry received. */
  readonly onSequence: (sequence: number) => void;
  readonly onEnd?: (error: Error) => void;
}

function sequenceOf(payload: Buffer): number | undefined {
  if (payload.length < ENTRIES.length || ENTRIES.compare(payload, 0, ENTRIES.length) !== 0) return undefined;
  const end = payload.indexOf(COMMA, ENTRIES.length);
  return Number(payload.toString('latin1', ENTRIES.length, end));
}

/** Opens a listener. Resolves when the hub responds with `listening`. */
export async function openHubListener(options: HubListenerOptions): Promise<HubSocket> {
  const { port, token, cursor, onSequence } = options;
  let isListening: () => void = () => undefined;
  let failed: (error: Error) => void = () => undefined;
  const listening = new Promise<void>((resolve, reject) => {
    isListening = resolve;
    failed = reject;
  });
  listening.catch(() => undefined); // Awaited below, but the connection may fail before then.
  const onText = (payload: Buffer): void => {
    const sequence = sequenceOf(payload);
    if (sequence === undefined) onOther(payload.toString());
    else onSequence(sequence);
  };
  const onOther = (text: string): void => {
    if (text.startsWith('{"kind":"listening"')) isListening();
    else if (text.startsWith('{"kind":"hello"')) {
      socket.send(JSON.stringify({ kind: 'listen', request: 1, ...(cursor && { cursor }) }));
    } else failed(new Error(`unexpected message from the hub: ${text}`));
  };
  const onEnd = (error: Error): void => {
    failed(error);
    options.onEnd?.(error);
  };
  const socket = await openHubSocket({ port, token, onText, onEnd });
  await listening;
  return socket;
}
