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
import { DAY_MS } from '../core/base/units';
import { ctxHome, isOpenToOthers, PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../core/machine/files/platform';

/**
 * Cache files expire so that files from old versions don't pile up. Recreating a file that is still in use is cheap.
 */
const MAX_AGE_MS = 7 * DAY_MS;
const DIGEST_BYTES = 32;
/**
 * The exit codes after which the cache is written: success, and a check that found errors. After any other exit, the
 * command's usual functions may not have run.
 */
const COMPLETED_EXIT_CODES = [0, 1];
/** A command with one of these arguments is expected to leave nothing behind, so it creates no folder for the cache. */
const NO_TRACE_ARGUMENTS = ['doctor', 'completion', 'uninstall', '--uninstall', '--dry-run'];

/** Matches the name of a cache file, such as `check-0123456789abcdef.v8`. */
const CACHE_FILE_NAME = /^[a-z]+-[\da-f]{16}\.v8$/;

const computeDigest = (buildId: string, code: Buffer | string): Buffer =>
  createHash('sha256').update(buildId).update(code).digest();

/** Returns the cache folder. Anything but an absolute path disables the cache. */
function getCacheFolder(): string {
  const { CTX_CODE_CACHE: configuredFolder, CTX_HOME: configuredHome = '' } = process.env;
  if (configuredFolder !== undefined) return configuredFolder;
  // A relative path would leave a cache in every working directory.
  if (configuredHome !== '' && !path.isAbsolute(configuredHome)) return '';
  try {
    return ctxHome(process.env, 'compiled');
  } catch {
    // A container's user may have no home directory.
    return '';
  }
}

/**
 * Names a command's cache. Each command has its own, because it runs different functions. All help pages share one,
 * because they run almost none of those.
 */
const getCacheName = (argv: readonly string[]): string =>
  argv.includes('--help') || argv.includes('-h') ? 'help' : (argv[0] ?? '');

const isCurrentUser = (uid: number): boolean => process.getuid === undefined || uid === process.getuid();

/** Creates the cache folder, and the user folder around it. Never creates a home directory. */
function createCacheFolder(folder: string): void {
  if (process.env['CTX_CODE_CACHE'] !== undefined) return fs.mkdirSync(folder, PRIVATE_DIR_MODE);
  for (const missingFolder of [path.dirname(folder), folder].filter((candidate) => !fs.existsSync(candidate))) {
    // sudo can keep $HOME, and a `~/.ctx` that belongs to root would lock its user out.
    if (!isCurrentUser(fs.statSync(path.dirname(missingFolder)).uid)) return;
    fs.mkdirSync(missingFolder, PRIVATE_DIR_MODE);
  }
  // Some CI jobs have their home directory in the checkout.
  fs.writeFileSync(path.join(folder, '.gitignore'), '*\n', { mode: PRIVATE_FILE_MODE });
}

/**
 * Reads cached code and verifies its digest, which covers both the build and the code. V8 itself checks only the
 * source's length.
 */
function readCache(file: string, buildId: string): Buffer | undefined {
  try {
    const { uid, mode } = fs.statSync(file);
    if (!isCurrentUser(uid) || isOpenToOthers(mode)) return undefined;
    const bytes = fs.readFileSync(file);
    const code = bytes.subarray(DIGEST_BYTES);
    return computeDigest(buildId, code).equals(bytes.subarray(0, DIGEST_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(file: string, buildId: string, script: vm.Script, mayCreateFolder: boolean): void {
  const folder = path.dirname(file);
  try {
    if (mayCreateFolder && !fs.existsSync(folder)) createCacheFolder(folder);
    // With a read-only home, every run gets here, so stop before the work of serializing the code.
    fs.accessSync(folder, fs.constants.W_OK);
    for (const cacheName of fs.readdirSync(folder).filter((name) => CACHE_FILE_NAME.test(name))) {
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
    // The cache is only an optimization, and the command has already finished.
  }
}

/** Wraps a CommonJS file in its module function, starting on the first line so that line numbers match the file. */
function readModuleSource(filename: string): string {
  const header = Buffer.from('(function (module, exports, require, __filename, __dirname) {');
  // The build leaves only ASCII in this file, so it needs no decoding.
  return Buffer.concat([header, fs.readFileSync(filename), Buffer.from('\n})')]).toString('latin1');
}

/** Compiles a CommonJS file into a script that evaluates to its module function. */
function compile(filename: string, argv: readonly string[]): vm.Script {
  const { ino, size, ctimeMs } = fs.statSync(filename);
  const buildId = [filename, ino, size, ctimeMs, process.execPath, process.version].join();
  const folder = getCacheFolder();
  const cacheName = getCacheName(argv);
  const useCache = path.isAbsolute(folder) && /^[a-z]{1,20}$/.test(cacheName);
  const file = path.join(folder, `${cacheName}-${computeDigest(buildId, '').toString('hex', 0, 8)}.v8`);

  const cachedData = useCache ? readCache(file, buildId) : undefined;
  const script = new vm.Script(readModuleSource(filename), { filename, cachedData });

  if (useCache && (cachedData === undefined || script.cachedDataRejected === true)) {
    const mayCreateFolder = !argv.some((argument) => NO_TRACE_ARGUMENTS.includes(argument));
    process.once('exit', (exitCode) => {
      if (COMPLETED_EXIT_CODES.includes(exitCode)) writeCache(file, buildId, script, mayCreateFolder);
    });
  }
  return script;
}

/**
 * Returns the exports of `cli/run.ts`.
 * @param argv the command line, which selects the cache file. If it is omitted, nothing is cached.
 */
export function loadCommands(argv: readonly string[] = []): unknown {
  const filename = path.join(__dirname, 'commands.js');
  const moduleFunction = compile(filename, argv).runInThisContext() as (...args: unknown[]) => void;
  const bundle = { exports: {} };
  moduleFunction(bundle, bundle.exports, createRequire(filename), filename, __dirname);
  return bundle.exports;
}
