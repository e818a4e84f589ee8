import fs from 'node:fs';
import path from 'node:path';

/** Lists the TypeScript files of all products, relative to the repository root and with forward slashes. */
export function listSourceFiles(): string[] {
  return ['core', 'hub', 'cli', 'extension'].flatMap((top) =>
    fs
      .readdirSync(top, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.tsx?$/.test(name))
      .map((name) => path.posix.join(top, name.replaceAll('\\', '/'))),
  );
}
