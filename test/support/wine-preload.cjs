// Preloaded into every process under Wine.
const childProcess = require('node:child_process');
const { Socket } = require('node:net');

// Wine 8 rejects the TCP keep-alive options, which makes every `fetch` fail.
Socket.prototype.setKeepAlive = function () {
  return this;
};

/** Node needs these under Wine, even in a process that gets only selected variables, such as the hub's mirror process. */
function addNodeVariables(envPairs) {
  const isMissing = (name) => !envPairs.some((pair) => pair.startsWith(`${name}=`));
  const names = ['NODE_SKIP_PLATFORM_CHECK', 'NODE_OPTIONS'].filter(isMissing);
  return [...envPairs, ...names.map((name) => `${name}=${process.env[name] ?? ''}`)];
}

const { prototype } = childProcess.ChildProcess;
prototype.spawn = new Proxy(Reflect.get(prototype, 'spawn'), {
  apply(spawn, child, [options]) {
    const envPairs = options.file === process.execPath ? addNodeVariables(options.envPairs) : options.envPairs;
    // Wine starts a console host for each hidden process, which makes every Git command take half as long again.
    const result = spawn.call(child, { ...options, envPairs, windowsHide: false });
    // Node flushes a pipe on another thread before closing it, and Wine 8's server can crash if the child exits just then.
    if (child.stdin) Reflect.set(child.stdin, '_final', (done) => done());
    return result;
  },
});

// Now and then, Wine fails to create a process.
const { spawn, spawnSync } = childProcess;
childProcess.spawn = (...args) => {
  try {
    return spawn(...args);
  } catch (error) {
    if (error.code !== 'UNKNOWN') throw error;
    return spawn(...args);
  }
};
childProcess.spawnSync = (program, words, options) => {
  // This call would flush a pipe too.
  const stdio = [options?.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'];
  const run = () => spawnSync(program, words, { stdio, ...options });
  const result = run();
  return result.error?.code === 'UNKNOWN' ? run() : result;
};
