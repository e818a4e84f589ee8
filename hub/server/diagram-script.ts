/** The diagram worker's script. It is larger than the rest of the hub, so it is read only when a page first needs it. */

import fs from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

export interface DiagramScript {
  readonly plain: Buffer;
  readonly gzipped: Buffer;
}

let script: Promise<DiagramScript> | undefined;

async function readScript(): Promise<DiagramScript> {
  const plain = await fs.readFile(path.join(__dirname, 'diagrams.js'));
  return { plain, gzipped: await promisify(gzip)(plain) };
}

export function loadDiagramScript(): Promise<DiagramScript> {
  script ??= readScript().catch((error: unknown) => {
    script = undefined;
    throw error;
  });
  return script;
}
