// Writes the commands of `ctx` as tables of modules, which `cli/compiled-code.ts` loads. In one plain bundle, every
// process would set up the functions of all commands.
import fs from 'node:fs';
import path from 'node:path';
import vm from 'node:vm';

/** What people and agents wait for most often. These need no session while the hub has nothing new. */
const QUICK = ['cli/run.ts', 'cli/commands/search.ts', 'cli/commands/browse-entries.ts'];

/** One other character would make the file twice as large in memory. */
export function inAscii(code) {
  if (/\\[\x80-\uFFFF]/.test(code)) throw new Error('A bundle has a backslash before a character beyond ASCII.');
  return code.replaceAll(/[\x80-\uFFFF]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** The name of another module that esbuild has made, or of one of Node's. */
const NAME = String.raw`"(?:\./(?<ours>[\w-]+\.js)|(?<nodes>node:[\w/]+))"`;
const STATIC_IMPORT = new RegExp(String.raw`\bimport ?(?:(?:\* ?as )?(?<names>\{[^}]*\}|[\w$]+) ?from ?)?${NAME}`, 'g');
const DYNAMIC_IMPORT = new RegExp(String.raw`\bimport\(${NAME}\)`, 'g');
const EXPORTS = /\bexport ?\{([^}]*)\};(?=\s*(?:$|\/[*/]))/;

/**
 * Makes a function of an ES module that esbuild has written, because V8 keeps compiled code only of scripts. esbuild's
 * own conversion adds two functions for each export. They keep bindings live, but lint allows only constant exports.
 */
function asFunction(module) {
  // Only a build for developers has comments.
  const code = module.split('\n').filter((line) => !/^\s*(?:\*|\/\/)/.test(line));
  const [unfit] = /\b(?:__esm\(|__filename\b)/.exec(code.join('\n')) ?? [];
  if (unfit !== undefined) throw new Error(`A command has ${unfit}, which its modules cannot have.`);
  const loading = ({ ours, nodes }) => (ours === undefined ? `require("${nodes}")` : `__load("${ours}")`);
  const body = module
    .replaceAll(STATIC_IMPORT, (...found) => {
      const { names } = found.at(-1);
      return `${names === undefined ? '' : `const ${names.replaceAll(' as ', ':')}=`}${loading(found.at(-1))}`;
    })
    .replaceAll(DYNAMIC_IMPORT, (...found) => `Promise.resolve().then(()=>${loading(found.at(-1))})`)
    .replace(EXPORTS, (_, names) => `return{${names.replaceAll(/(?<![\w$])([\w$]+) as ([\w$]+)/g, '$2:$1')}};`);
  return `function(__load,require,__dirname){"use strict";${inAscii(body)}\n}`;
}

/** Writes `commands.js` with what {@link QUICK} needs, and `more-commands.js`, from a build with `splitting`. */
export function writeCommands(outdir, { outputFiles, metafile }) {
  const { outputs } = metafile;
  const quick = new Set(Object.keys(outputs).filter((file) => QUICK.includes(outputs[file].entryPoint)));
  for (const file of quick) {
    for (const { path: needed, kind, external } of outputs[file].imports)
      if (kind === 'import-statement' && !external) quick.add(needed);
  }
  const isQuick = ({ path: file }) => [...quick].some((each) => path.basename(each) === path.basename(file));
  const tables = {
    'commands.js': outputFiles.filter(isQuick),
    'more-commands.js': outputFiles.filter((file) => !isQuick(file)),
  };
  for (const [name, files] of Object.entries(tables)) {
    const modules = files.map(({ path: file, text }) => `"${path.basename(file)}":${asFunction(text)}`);
    const table = `({${modules.join(',\n')}})\n`;
    // Throws if an import or export is left.
    new vm.Script(table, { filename: name });
    fs.writeFileSync(path.join(outdir, name), table);
  }
}
