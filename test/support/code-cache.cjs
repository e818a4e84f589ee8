// Loaded first into processes of the built `ctx` that tests start (`NODE_OPTIONS=--require`). ctx keeps the compiled
// code of its short commands, but tests also start thousands of hubs and servers. This keeps what V8 compiled for those,
// in dist-test/code-cache or $CTX_CODE_CACHE. The code that runs is the same.
const fs = require('node:fs');
const Module = require('node:module');
const path = require('node:path');
const vm = require('node:vm');

const FOLDER = process.env.CTX_CODE_CACHE ?? path.join(__dirname, '../../dist-test/code-cache');
/** Smaller files compile faster than their cache is found. */
const MIN_LENGTH = 100_000;

/** Commands use different functions: `hub-start`, `add-decision`. */
const command = process.argv
  .slice(2, 4)
  .filter((word) => /^[a-z-]+$/.test(word))
  .join('-');

/** V8 compares only the length of a source, so the name has to tell one build from the next. */
function cacheFile(filename) {
  const { mtimeMs, size, ino } = fs.statSync(filename);
  return path.join(FOLDER, `${path.basename(filename)}-${size}-${ino}-${mtimeMs}-${command}`);
}

function read(file) {
  try {
    return fs.readFileSync(file);
  } catch {
    return undefined;
  }
}

/** Another process may write the same file at the same time, and a process of another user may not write it at all. */
function write(file, data) {
  try {
    fs.mkdirSync(FOLDER, { recursive: true });
    fs.writeFileSync(`${file}.${process.pid}`, data);
    fs.renameSync(`${file}.${process.pid}`, file);
  } catch {}
}

const compile = Module.prototype._compile;
Module.prototype._compile = function (content, filename, ...more) {
  if (content.length < MIN_LENGTH || !filename.endsWith('.js')) return compile.call(this, content, filename, ...more);
  const file = cacheFile(filename);
  const cachedData = read(file);
  const script = new vm.Script(Module.wrap(content.replace(/^#!/, '//')), { filename, cachedData });
  // At the end it contains the functions that were needed.
  if (cachedData === undefined) process.once('exit', () => write(file, script.createCachedData()));
  const require = Module.createRequire(filename);
  return script.runInThisContext().call(this.exports, this.exports, require, this, filename, path.dirname(filename));
};
