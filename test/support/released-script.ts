/** Runs the script with which a release's archive checks that the current version opens its data. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { CACHED_CODE, CTX, hasGit, removeTempDirs, run } from './processes';
import { takeReleasedPorts, unpackReleased } from './released';

/** The scripts use GNU options of `stat` and `sed`. */
const canRunScript = process.platform === 'linux' && hasGit && spawnSync('jq', ['--version']).status === 0;

/** Drafts expire, so a script that expects to see them runs at a time when they were still shown. */
const SCRIPT_TIMES: Readonly<Record<string, string>> = { '9576f88': '2026-12-30T12:00:00Z' };

/** The scripts unset every CTX_ variable, so each process has to set those of the tests itself. */
function createScriptEnv(time: string | undefined, clockFile: string): NodeJS.ProcessEnv {
  const variables: NodeJS.ProcessEnv = { CTX_CODE_CACHE: CACHED_CODE['CTX_CODE_CACHE'] };
  const preloads = [`${clockFile}.cjs`];
  if (time !== undefined) {
    fs.writeFileSync(clockFile, String(Date.parse(time) - Date.now()));
    variables['CTX_TEST_CLOCK'] = clockFile;
    preloads.push(path.resolve('test/support/faults/clock-jump.cjs'));
  }
  fs.writeFileSync(`${clockFile}.cjs`, `Object.assign(process.env, ${JSON.stringify(variables)});`);

  const options = preloads.map((file) => `--require ${JSON.stringify(file)}`);
  return { NODE_OPTIONS: [CACHED_CODE['NODE_OPTIONS'], ...options].join(' ') };
}

export function describeReleasedScript(release: string, checkCount: number): void {
  describe(`data of release ${release}`, () => {
    let releasePorts: (() => void) | undefined;

    after(() => {
      removeTempDirs();
      releasePorts?.();
    });

    it("passes the release's checks (needs Linux, Git and jq)", async function () {
      if (!canRunScript) this.skip();
      this.timeout(400_000);
      const released = unpackReleased(release);
      releasePorts = await takeReleasedPorts();
      const { cwd, env } = released.optionsOf('none', '.');
      const script = released.path('check.sh');
      const text = fs
        .readFileSync(script, 'utf8')
        // The script of 0.7.0 expects `elsewhere` for another node's mirror. Every node now knows the mirror's real state.
        .replace(`$' same mirror-elsewhere`, () => String.raw`$|\.state$' same mirror-elsewhere`)
        // The ID of a new edit now has the project's salt, so it isn't the one that 0.8.0 derived.
        .replace('same accept-record ', () => String.raw`LOOSE='\.share\.id$' same accept-record `)
        // A backup that is restored into an empty directory now lets nobody in until an operator confirms the list.
        .replaceAll('restore backup ', 'restore backup --confirm-access ');
      fs.writeFileSync(script, text);
      const { code, stdout, stderr } = await run(['bash', 'check.sh'], {
        cwd,
        env: {
          ...env,
          ...CACHED_CODE,
          ...createScriptEnv(SCRIPT_TIMES[release], released.path('clock')),
          CTX: `${process.execPath} ${CTX}`,
        },
      }).finished;
      assert.equal(code, 0, stdout + stderr);
      assert.equal(stdout.match(/^ok /gm)?.length, checkCount, stdout);
    });
  });
}
