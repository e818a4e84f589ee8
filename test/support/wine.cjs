// Loaded by Mocha under Wine, to work around features that Wine lacks and Windows has.
const childProcess = require('node:child_process');
const fs = require('node:fs');
const { registerHooks } = require('node:module');
const path = require('node:path');
const { pathToFileURL } = require('node:url');
const { Runnable } = require('mocha');
const { dependencies } = require('../package.json');

// Wine shows a symbolic link as a plain folder. The test packages are linked into the root node_modules, and they can
// find their own dependencies only from their real location.
const toFolderUrl = (...parts) => `${pathToFileURL(path.join(__dirname, ...parts)).href}/`;
const linked = Object.keys(dependencies).map((name) => ({
  link: toFolderUrl('../../node_modules', name),
  target: toFolderUrl('../node_modules', name),
}));

registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context);
    const found = linked.find(({ link }) => resolved.url.startsWith(link));
    return found === undefined ? resolved : { ...resolved, url: found.target + resolved.url.slice(found.link.length) };
  },
});

/** The running test or hook. */
let current;
Runnable.prototype.run = new Proxy(Reflect.get(Runnable.prototype, 'run'), {
  apply(run, runnable, args) {
    current = runnable;
    return run.apply(runnable, args);
  },
});

/** Skips the running test, or the tests that the running hook prepares, and adds the reason to the title. */
function skipFor(feature) {
  const titled = current.type === 'hook' ? current.parent : current;
  const reason = ` (Wine has no ${feature})`;
  if (!titled.title.endsWith(reason)) titled.title += reason;
  current.skip();
}

/** What the cross-compiled Git lacks. It needs a shell for hooks, merge drivers and `git submodule`. */
const GIT_ERRORS = {
  shell: /cannot spawn (?:sh|.*hooks.*): No such file|'submodule' is not a git command/,
  iconv: /failed to encode .* from .* to/,
};

function skipIfMissing(program) {
  if (program === 'tar' && current !== undefined) skipFor(program);
}

const { execFileSync, spawn, spawnSync } = childProcess;
childProcess.execFileSync = (program, ...rest) => {
  skipIfMissing(program);
  return execFileSync(program, ...rest);
};
childProcess.spawn = (program, ...rest) => {
  skipIfMissing(program);
  if (program === 'sh') skipFor('shell');
  if (program === 'script') skipFor('pseudoterminal');
  return spawn(program, ...rest);
};
childProcess.spawnSync = (program, ...rest) => {
  skipIfMissing(program);
  const result = spawnSync(program, ...rest);
  if (program === 'git')
    for (const [feature, error] of Object.entries(GIT_ERRORS)) if (error.test(result.stderr)) skipFor(feature);
  return result;
};

// Wine 8 reports success, but creates no link.
fs.symlinkSync = () => skipFor('symbolic links');
