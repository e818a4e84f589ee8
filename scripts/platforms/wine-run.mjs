// `node wine-run.mjs <program> <argument>…`: runs a Windows program with its own Wine server, on the drive of
// $WINEPREFIX. Wine 8's server sometimes crashes, and its clients then hang. With a shared server, that would stop every
// test, so this script isolates the crash and runs the program again.

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const MAX_ATTEMPTS = 5;
const installedPrefix = process.env.WINEPREFIX;

/** Wine starts one server for each prefix. */
function createPrefix() {
  const prefix = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-wine-'));
  for (const name of ['system.reg', 'user.reg', 'userdef.reg', '.update-timestamp'])
    fs.copyFileSync(path.join(installedPrefix, name), path.join(prefix, name));
  fs.mkdirSync(path.join(prefix, 'dosdevices'));
  fs.symlinkSync(path.join(installedPrefix, 'drive_c'), path.join(prefix, 'dosdevices/c:'));
  fs.symlinkSync('/', path.join(prefix, 'dosdevices/z:'));
  return prefix;
}

/** Wine's services and ctx's daemons leave the process group, but they keep the environment. */
function killProcesses(prefix) {
  for (const pid of fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (fs.readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0').includes(`WINEPREFIX=${prefix}`))
        process.kill(Number(pid), 'SIGKILL');
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
}

/** @returns the exit code, or undefined if the server crashed */
async function runOnce(args) {
  const prefix = createPrefix();
  const env = { ...process.env, WINEPREFIX: prefix, NODE_OPTIONS: process.env.WINE_NODE_OPTIONS };
  // Under Wine, Node can't write to a pipe that a Linux process created.
  const outputFile = path.join(prefix, 'output');
  const output = fs.openSync(outputFile, 'a');
  const options = { env, stdio: ['ignore', output, output] };
  execFileSync('wineserver', ['--persistent'], options);
  const program = spawn('wine', args, options);
  const serverExit = once(spawn('wineserver', ['--wait'], options), 'exit');
  await Promise.race([once(program, 'exit'), serverExit]);
  program.kill('SIGKILL');
  const hasCrashed = spawnSync('wineserver', ['--kill'], options).status !== 0;
  killProcesses(prefix);
  process.stdout.write(fs.readFileSync(outputFile));
  fs.rmSync(prefix, { recursive: true, force: true });
  return hasCrashed ? undefined : (program.exitCode ?? 1);
}

let exitCode;
for (let attempt = 1; exitCode === undefined && attempt <= MAX_ATTEMPTS; attempt++) {
  exitCode = await runOnce(process.argv.slice(2));
  if (exitCode === undefined)
    console.log(`FLAKY  ${process.argv.at(-1)} (Wine's server crashed in attempt ${attempt} of ${MAX_ATTEMPTS})`);
}
process.exitCode = exitCode ?? 1;
