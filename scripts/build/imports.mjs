// Follows the relative imports between source files, without the cost of bundling them.

import fs from 'node:fs';
import path from 'node:path';

const TYPE_IMPORT = /^(?:import|export) type \{[^}]*\} from .*/gm;
const RELATIVE_IMPORT = /\b(?:from |import |import\(|require\()'(\.[^']+)'/g;

const importsByFile = new Map();

function readImports(file) {
  if (!fs.existsSync(file)) return [];
  const code = fs.readFileSync(file, 'utf8').replaceAll(TYPE_IMPORT, '');
  return [...code.matchAll(RELATIVE_IMPORT)].map(([, specifier]) => {
    const target = path.posix.join(path.posix.dirname(file), specifier);
    if (/\.(?:[cm]?js|json)$/.test(target)) return target;
    return fs.existsSync(`${target}.tsx`) ? `${target}.tsx` : `${target}.ts`;
  });
}

/** Lists the files whose code a file imports directly, including deleted ones. */
export function listImports(file) {
  if (!importsByFile.has(file)) importsByFile.set(file, readImports(file));
  return importsByFile.get(file);
}

/** Lists a file and everything that it imports, directly or not. */
export function listLoadedFiles(file) {
  const files = new Set([file]);
  for (const loaded of files) for (const imported of listImports(loaded)) files.add(imported);
  return [...files];
}
