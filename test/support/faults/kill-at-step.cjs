// When preloaded, kills the process just before its Nth change to a file, where N is CTX_KILL_AT_STEP (1-based).
const fs = require('node:fs');

let left = Number(process.env.CTX_KILL_AT_STEP);

function countCalls(owner, names) {
  for (const name of names) {
    const real = owner[name];
    owner[name] = function (...given) {
      if (--left === 0) process.kill(process.pid, 'SIGKILL');
      return real.apply(this, given);
    };
  }
}

countCalls(fs, ['writeSync', 'renameSync', 'linkSync', 'copyFileSync', 'rmSync', 'unlinkSync']);
void fs.promises.open(__filename).then((handle) => {
  countCalls(Object.getPrototypeOf(handle), ['write', 'writeFile', 'truncate', 'datasync', 'sync']);
  return handle.close();
});
