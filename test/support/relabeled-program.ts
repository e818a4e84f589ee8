/** Makes the current program report another version, so that no test needs a released one. */

import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { CTX } from './processes';

const manifest = z.object({ version: z.string() });

export const CURRENT_VERSION = manifest.parse(JSON.parse(fs.readFileSync('package.json', 'utf8'))).version;

/** @returns the path of `ctx.js` in `dir` */
export function copyProgramAs(version: string, dir: string): string {
  fs.mkdirSync(dir, { recursive: true });
  const dist = path.dirname(CTX);
  for (const name of fs.readdirSync(dist).filter((candidate) => candidate.endsWith('.js'))) {
    const text = fs.readFileSync(path.join(dist, name), 'utf8');
    fs.writeFileSync(path.join(dir, name), text.replaceAll(`"${CURRENT_VERSION}"`, `"${version}"`));
  }
  return path.join(dir, 'ctx.js');
}
