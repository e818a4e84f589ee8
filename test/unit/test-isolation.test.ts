import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';

describe("the tests' setup", () => {
  it("keeps Git commands out of the developer's repository, under a hook or git bisect run", () => {
    const names = ['GIT_DIR', 'GIT_WORK_TREE', 'GIT_INDEX_FILE', 'GIT_COMMON_DIR'];
    const env = {
      ...process.env,
      ...Object.fromEntries(names.map((name) => [name, 'elsewhere'])),
    };
    const script = `${JSON.stringify(names)}.filter((name) => name in process.env).join()`;
    const args = ['--require', path.resolve('test/support/setup.cjs'), '--print', script];
    assert.equal(execFileSync(process.execPath, args, { env, encoding: 'utf8' }).trim(), '');
  });
});
