/**
 * The current version opens the data of release 0.2.0 (`160c66d`): rule files, followed and shared rules, adoption
 * reports, one file per entry, agent hooks and a backup. The archive comes with a script that checks all of them.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { CACHED_CODE, CTX, hasGit, removeTempDirs, run } from '../support/processes';
import { takeReleasedPorts, unpackReleased } from '../support/released';

const CHECK_COUNT = 36;
/** The script uses GNU options of `stat` and `sed`. */
const canRunScript = process.platform === 'linux' && hasGit && spawnSync('jq', ['--version']).status === 0;

describe('data of release 160c66d', () => {
  let releasePorts: (() => void) | undefined;

  after(() => {
    removeTempDirs();
    releasePorts?.();
  });

  it("passes the release's checks (needs Linux, Git and jq)", async function () {
    if (!canRunScript) this.skip();
    this.timeout(400_000);
    const released = unpackReleased('160c66d');
    releasePorts = await takeReleasedPorts();
    const { cwd, env } = released.optionsOf('none', '.');
    const { code, stdout, stderr } = await run(['bash', 'check.sh'], {
      cwd,
      env: { ...env, ...CACHED_CODE, CTX: `${process.execPath} ${CTX}` },
    }).finished;
    assert.equal(code, 0, stdout + stderr);
    assert.equal(stdout.match(/^ok /gm)?.length, CHECK_COUNT, stdout);
  });
});
