/**
 * Loads `commands.js` with a V8 code cache, because compilation accounts for a third of a short command's CPU time. The
 * cache is written on exit, so it includes every function that ran. Node's built-in cache is written earlier, so it
 * saves little time.
 */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import vm from 'node:vm';
import { ctxHome, isOpenToOthers, PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../core/machine/files/platform';
import { DAY_MS } from '../core/base/units';

/**
 * Cache files expire so that files from old versions don't pile up. Recreating a file that is still in use is cheap.
 */
const MAX_AGE_MS = 7 * DAY_MS;
const DIGEST_BYTES = 32;

const computeDigest = (buildId: string, code: Buffer | string): Buffer =>
  createHash('sha256').update(buildId).update(code).digest();

function getCacheFolder(): string {
  try {
    return process.env['CTX_CODE_CACHE'] ?? ctxHome(process.env, 'compiled');
  } catch {
    // A container's user may have no home directory.
    return '';
  }
}

/**
 * Reads cached code and verifies its digest, which covers both the build and the code. V8 itself checks only the
 * source's length.
 */
function readCache(file: string, buildId: string): Buffer | undefined {
  try {
    const { uid, mode } = fs.statSync(file);
    if (uid !== (process.getuid?.() ?? uid) || isOpenToOthers(mode)) return undefined;
    const bytes = fs.readFileSync(file);
    const code = bytes.subarray(DIGEST_BYTES);
    return computeDigest(buildId, code).equals(bytes.subarray(0, DIGEST_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(file: string, buildId: string, script: vm.Script): void {
  const folder = path.dirname(file);
  try {
    // Don't create parent directories: if `~/.ctx` doesn't exist, nothing should be cached.
    if (!fs.existsSync(folder)) fs.mkdirSync(folder, PRIVATE_DIR_MODE);
    for (const cacheName of fs.readdirSync(folder).filter((name) => /^[a-z]+-[\da-f]{16}\.v8$/.test(name))) {
      if (fs.statSync(path.join(folder, cacheName)).mtimeMs < Date.now() - MAX_AGE_MS)
        fs.rmSync(path.join(folder, cacheName));
    }
    const code = script.createCachedData();
    fs.rmSync(file, { force: true });
    fs.writeFileSync(file, Buffer.concat([computeDigest(buildId, code), code]), {
      mode: PRIVATE_FILE_MODE,
      flag: 'wx',
    });
  } catch {
    // The cache is only an optimization, and the command has already succeeded.
  }
}

/** Compiles a CommonJS file into a script that evaluates to its module function. */
function compile(filename: string, command: string): vm.Script {
  const { ino, size, ctimeMs } = fs.statSync(filename);
  const buildId = [filename, ino, size, ctimeMs, process.execPath, process.version].join();
  const folder = getCacheFolder();
  const useCache = path.isAbsolute(folder) && /^[a-z]{1,20}$/.test(command);
  const file = path.join(folder, `${command}-${computeDigest(buildId, '').toString('hex', 0, 8)}.v8`);
  const cachedData = useCache ? readCache(file, buildId) : undefined;
  // The wrapper stays on the first line, so that line numbers match the file.
  const source = `(function (module, exports, require, __filename, __dirname) {${fs.readFileSync(filename, 'utf8')}\n})`;
  const script = new vm.Script(source, { filename, cachedData });
  if (useCache && (cachedData === undefined || script.cachedDataRejected === true)) {
    // A failed command may have exited before calling the functions that it normally uses, so don't cache its code.
    process.once('exit', (exitCode) => exitCode === 0 && writeCache(file, buildId, script));
  }
  return script;
}

/**
 * Returns the exports of `cli/run.ts`.
 * @param command the command name, which selects the cache file, since each command runs different functions. If it is
 * omitted, nothing is cached.
 */
export function loadCommands(command = ''): unknown {
  const filename = path.join(__dirname, 'commands.js');
  const moduleFunction = compile(filename, command).runInThisContext() as (...args: unknown[]) => void;
  const bundle = { exports: {} };
  moduleFunction(bundle, bundle.exports, createRequire(filename), filename, __dirname);
  return bundle.exports;
}
