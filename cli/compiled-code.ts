/**
 * Compiling is a third of the work of a short command, so what V8 has compiled for one is kept for the next time. Node's
 * own cache is written before any function has run, and saves little.
 */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import vm from 'node:vm';
import { lazy } from '../core/lazy';
import { ctxHome, isOpenToOthers, PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../core/machine/files/platform';
import { DAY_MS } from '../core/quantity';

/** Files of earlier versions must go some day, and the others are soon made again. */
const KEPT_MS = 7 * DAY_MS;
const DIGEST_BYTES = 32;

const digestOf = (build: string, code: Buffer | string): Buffer =>
  createHash('sha256').update(build).update(code).digest();

function keptFolder(): string {
  try {
    return process.env['CTX_CODE_CACHE'] ?? ctxHome(process.env, 'compiled');
  } catch {
    // The user of a container may have no home.
    return '';
  }
}

/** V8 only checks the length of the source, so we check a digest of the build and the code. */
function read(file: string, build: string): Buffer | undefined {
  try {
    const { uid, mode } = fs.statSync(file);
    if (uid !== (process.getuid?.() ?? uid) || isOpenToOthers(mode)) return undefined;
    const bytes = fs.readFileSync(file);
    const code = bytes.subarray(DIGEST_BYTES);
    return digestOf(build, code).equals(bytes.subarray(0, DIGEST_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

function write(file: string, build: string, script: vm.Script): void {
  const folder = path.dirname(file);
  try {
    // Not recursive: without a user folder this fails, and nothing is kept.
    if (!fs.existsSync(folder)) fs.mkdirSync(folder, PRIVATE_DIR_MODE);
    for (const old of fs.readdirSync(folder).filter((name) => /^[a-z]+-[\da-f]{16}\.v8$/.test(name))) {
      if (fs.statSync(path.join(folder, old)).mtimeMs < Date.now() - KEPT_MS) fs.rmSync(path.join(folder, old));
    }
    const code = script.createCachedData();
    fs.rmSync(file, { force: true });
    fs.writeFileSync(file, Buffer.concat([digestOf(build, code), code]), { mode: PRIVATE_FILE_MODE, flag: 'wx' });
  } catch {
    // The command has done its work, and will take as long again.
  }
}

type Modules = Partial<Record<string, (...given: unknown[]) => unknown>>;

/** @param word of the command, because each runs other functions; without one, nothing is kept */
function loadCompiled(filename: string, word: string): Modules {
  const { ino, size, ctimeMs } = fs.statSync(filename);
  const build = [filename, ino, size, ctimeMs, process.execPath, process.version].join();
  const folder = keptFolder();
  // An agent's server changes settings of V8, and no new process takes what is compiled after that.
  const isKept = path.isAbsolute(folder) && /^(?!mcp$)[a-z]{1,20}$/.test(word);
  const file = path.join(folder, `${word}-${digestOf(build, '').toString('hex', 0, 8)}.v8`);
  const cachedData = isKept ? read(file, build) : undefined;
  const script = new vm.Script(fs.readFileSync(filename, 'latin1'), { filename, cachedData });
  const isMissing = isKept && (cachedData === undefined || script.cachedDataRejected === true);
  // A command that has failed has not run the usual functions. The last one that was loaded is written first, and so
  // under the settings of V8 that it was loaded with: `sqlite.ts` may change them, and undoes that in the same order.
  if (isMissing) process.prependOnceListener('exit', (code) => code === 0 && write(file, build, script));
  return script.runInThisContext() as Modules;
}

/** Loads the modules that `scripts/command-modules.mjs` has written. @returns the exports of `cli/run.ts` */
export function loadCommands(word = ''): unknown {
  const quick = loadCompiled(path.join(__dirname, 'commands.js'), word);
  const more = lazy(() => loadCompiled(path.join(__dirname, 'more-commands.js'), word));
  const loaded = new Map<string, unknown>();
  const load = (name: string): unknown => {
    const run = quick[name] ?? more()[name];
    if (run === undefined) throw new Error(`The files in ${__dirname} are of two versions. Run the command again.`);
    if (!loaded.has(name)) loaded.set(name, run(load, require, __dirname));
    return loaded.get(name);
  };
  return load('commands.js');
}
